//! The result of a check.

use serde::Serialize;

use crate::cause::{self, Suspect};
use crate::check::{Checker, Finding};
use crate::event::Event;
use crate::order::Order;
use crate::trace::Trace;
use crate::{completeness, explain, rules};

/// A safety property from Figure 3 of the Raft paper.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Property {
    /// A term has at most one leader.
    ElectionSafety,
    /// A leader never removes or replaces entries of its own log.
    LeaderAppendOnly,
    /// Two logs that share an entry's index and term are equal up to that entry.
    LogMatching,
    /// An entry that is committed in a term is in the log of every leader of a higher term.
    LeaderCompleteness,
    /// All nodes commit and apply the same entry at an index, and apply entries in order.
    StateMachineSafety,
}

/// The result of [`Trace::check`]. `Display` formats it for a failed test's output.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Report {
    /// Whether no violation was found.
    pub ok: bool,
    /// The first violation of each violated property, earliest first.
    pub violations: Vec<Violation>,
    /// The first breach of each broken rule in Figure 2, earliest first. It may not have done harm yet, so `ok` ignores it.
    pub warnings: Vec<Cause>,
    /// The reasons why some rules could not be checked.
    pub gaps: Vec<Gap>,
    /// The five properties, in the paper's order.
    pub properties: Vec<PropertyChecks>,
    /// The number of events.
    pub events: usize,
    /// The number of lines that are neither blank nor events.
    pub skipped_lines: usize,
    /// The nodes that printed events.
    pub nodes: Vec<String>,
    /// The source of the events' order.
    pub order: Order,
}

/// The amount of evidence that a trace has about a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct PropertyChecks {
    /// The property.
    pub property: Property,
    /// The number of events that were checked against it. With 0, the trace says nothing about the property.
    pub checks: usize,
}

/// A violation of a property.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Violation {
    /// The violated property.
    pub property: Property,
    /// The way in which it is violated.
    pub kind: ViolationKind,
    /// The number of the event that completes the violation.
    pub at: usize,
    /// The leader's term, or for Log Matching the shared entry's. `None` for State Machine Safety.
    pub term: Option<i64>,
    /// The entry's index. `None` for Election Safety.
    pub index: Option<i64>,
    /// For Leader Completeness, the missing entry's term.
    pub entry_term: Option<i64>,
    /// The index at which two logs differ, that an apply skipped, or that was applied before a repeated apply.
    pub other_index: Option<i64>,
    /// The two events that contradict each other, then any that support them.
    pub events: Vec<Event>,
    /// The violation in English.
    pub explanation: String,
    /// The likely cause, if the trace shows a classic mistake.
    pub cause: Option<Cause>,
}

/// A way in which a property is violated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum ViolationKind {
    /// Two nodes are leader in one term.
    TwoLeaders,
    /// A leader removed or replaced one of its entries.
    LeaderRemoved,
    /// Two logs, or one log at two moments, share an entry but differ before it or in its command.
    LogsDiffer,
    /// A leader lacks a committed entry.
    MissingEntry,
    /// Different entries are committed or applied at one index.
    EntriesDiffer,
    /// A node left out an entry that is applied elsewhere.
    ApplySkipped,
    /// A node applied an entry again, or after a later one.
    ApplyRepeated,
    /// A node applied another command than its log has at that index.
    ApplyDiffers,
}

/// A broken rule: a warning, or the likely cause of a violation.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Cause {
    /// The kind of mistake.
    pub kind: CauseKind,
    /// The events that show it: at least one, all of the same node.
    pub events: Vec<Event>,
    /// The mistake and the rule against it, in English.
    pub explanation: String,
}

/// A classic mistake.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum CauseKind {
    /// A node voted for two candidates in one term.
    DoubleVote,
    /// A leader advanced its commit index to an entry of an earlier term.
    OldTermCommit,
    /// A node removed an entry, although no new entry conflicted with its log.
    Truncation,
    /// A node removed an entry with a snapshot that ends before it.
    SnapshotTruncation,
    /// A node lost an entry in a restart.
    LostInRestart,
    /// A node's term fell: it was not saved, or the trace holds several runs.
    TermWentBack,
    /// A node became leader, although at least half of the nodes had not voted for it.
    TooFewVotes,
    /// A follower committed an entry that differs from its leader's.
    StaleCommit,
    /// A node cleared its vote within a term, or lost it in a restart.
    ForgottenVote,
    /// A node voted for a candidate whose log is behind its own.
    OutdatedVote,
    /// A leader took a higher term, and went on leading.
    NoStepDown,
    /// A follower appended an entry, although the one before it is not the leader's.
    UnmatchedAppend,
    /// A follower replaced an entry of its current term by one of an earlier term.
    StaleAppend,
    /// A leader committed an entry that at least half of the nodes had not stored.
    MinorityCommit,
    /// A node's commit index fell.
    CommitWentBack,
    /// A node's commit index passed the end of its log.
    CommitBeyondLog,
    /// A node applied an entry beyond its commit index.
    UncommittedApply,
}

/// A reason why a trace is too incomplete for some rules to be checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Gap {
    /// No node becomes leader.
    NoLeader,
    /// No node prints a vote for another.
    NoVotes,
    /// No follower prints `append`.
    NoEntries,
    /// No node prints `commit`.
    NoCommits,
    /// There are fewer than three nodes, or a candidate, voter or leader is missing.
    MissingNodes,
    /// A node's lines are in several files.
    SplitNode,
    /// A node's first `state` is after term 1, or it has none.
    LateStart,
}

impl Trace {
    /// Checks the five properties and the rules.
    ///
    /// This takes a few passes over the events. Locating a violation of Leader Completeness takes up to 20 more.
    ///
    /// To avoid false warnings, the rules allow for lines that are printed early or late:
    ///
    /// - Term, role and vote may change in separate lines.
    /// - A node counts as absent from a majority only once it has printed a later term.
    /// - A leader that takes a higher term counts as leading in it only if it changes its log, commit index or term
    ///   before it steps down.
    /// - A crash may lose a printed vote or term. It counts as saved once the node sends a message to that candidate,
    ///   or applies an entry of that term.
    pub fn check(&self) -> Report {
        let checker = Checker::run(self);
        let (completeness, commit) = completeness::check(self);
        let (breaches, gaps) = rules::check(self);
        let (mut properties, mut violations) = (Vec::new(), Vec::new());
        for (property, outcome) in [
            (Property::ElectionSafety, checker.election_safety),
            (Property::LeaderAppendOnly, checker.leader_append_only),
            (Property::LogMatching, checker.log_matching),
            (Property::LeaderCompleteness, completeness),
            (Property::StateMachineSafety, checker.state_machine_safety),
        ] {
            properties.push(PropertyChecks {
                property,
                checks: outcome.checks,
            });
            let Some(finding) = outcome.first else { continue };
            let suspect = cause::find(self, &finding, commit, &breaches);
            violations.push(self.violation(property, &finding, suspect));
        }
        violations.sort_by_key(|violation| violation.at);
        let mut warnings: Vec<Cause> = Vec::new();
        for breach in breaches {
            if warnings.iter().all(|warning| warning.kind != breach.kind) {
                warnings.push(self.cause((breach.kind, breach.events), None));
            }
        }
        Report {
            ok: violations.is_empty(),
            violations,
            warnings,
            gaps,
            properties,
            events: self.records.len(),
            skipped_lines: self.skipped_lines,
            nodes: self.nodes.iter().map(|&node| self.strings[node].clone()).collect(),
            order: self.order,
        }
    }

    fn violation(&self, property: Property, finding: &Finding, suspect: Option<Suspect>) -> Violation {
        let events: Vec<Event> = finding.events.iter().map(|&number| self.event(number)).collect();
        Violation {
            property,
            kind: finding.kind,
            at: finding.at(),
            term: finding.term,
            index: finding.index,
            entry_term: finding.entry_term,
            other_index: finding.other_index,
            explanation: explain::violation(finding, &events),
            events,
            cause: suspect.map(|suspect| self.cause(suspect, finding.index)),
        }
    }

    fn cause(&self, (kind, numbers): Suspect, index: Option<i64>) -> Cause {
        let events: Vec<Event> = numbers.into_iter().map(|number| self.event(number)).collect();
        Cause {
            kind,
            explanation: explain::cause(kind, &events, index),
            events,
        }
    }
}
