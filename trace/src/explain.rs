//! Puts a report into English.

use std::fmt::{self, Display, Formatter};

use crate::check::Finding;
use crate::event::Event;
use crate::report::{CauseKind, Property, Report, ViolationKind};

pub(crate) fn violation(finding: &Finding, events: &[Event]) -> String {
    let (a, b) = (node(events, 0), node(events, 1));
    let [term, index, entry_term, other] =
        [finding.term, finding.index, finding.entry_term, finding.other_index].map(Option::unwrap_or_default);
    match finding.kind {
        ViolationKind::TwoLeaders => format!("Node {a} and node {b} both became leader in term {term}."),
        ViolationKind::LeaderRemoved => {
            format!("Node {a} removed or replaced entry {index} of its log while it was the leader of term {term}.")
        }
        ViolationKind::LogsDiffer if a == b => {
            format!("Node {a} stored entry {index} of term {term} twice, in logs that differ at index {other}.")
        }
        ViolationKind::LogsDiffer => format!(
            "Node {a} and node {b} both stored entry {index} of term {term}, but their logs differ at index {other}."
        ),
        ViolationKind::MissingEntry => format!(
            "Node {b} is the leader of term {term} without entry {index} of term {entry_term}, which node {a} \
             committed in an earlier term."
        ),
        ViolationKind::EntriesDiffer if a == b => {
            format!("Node {a} committed or applied an entry at index {index}, and later had a different one there.")
        }
        ViolationKind::EntriesDiffer => {
            format!("Node {a} and node {b} committed or applied different entries at index {index}.")
        }
        ViolationKind::ApplySkipped => format!("Node {a} skipped entry {other} when it applied entry {index}."),
        ViolationKind::ApplyRepeated => {
            format!("Node {a} applied entry {index}, although its state machine had already reached entry {other}.")
        }
        ViolationKind::ApplyDiffers => {
            format!("Node {a} applied another command at index {index} than its log has there.")
        }
    }
}

pub(crate) fn cause(kind: CauseKind, finding: &Finding, events: &[Event]) -> String {
    let node = node(events, 0);
    let [term, index] = [finding.term, finding.index].map(Option::unwrap_or_default);
    match kind {
        CauseKind::DoubleVote => format!(
            "Node {node} voted for both in term {term}. A node must save votedFor before it replies, and keep it \
             until its term changes (§5.2)."
        ),
        CauseKind::OldTermCommit => format!(
            "Node {node} advanced commitIndex to entry {index}, which is from an earlier term than its own. A leader \
             may count replicas only for entries of its current term (§5.4.2)."
        ),
        CauseKind::Truncation => format!(
            "Node {node} removed entry {index}, although no new entry conflicted with its log. A delayed \
             AppendEntries must not shorten a log that it matches (§5.3)."
        ),
        CauseKind::SnapshotTruncation => format!(
            "Node {node} removed entry {index} after a snapshot. If a log has the snapshot's last entry, the entries \
             after it must stay (§7)."
        ),
        CauseKind::LostInRestart => format!(
            "Node {node} lost entry {index} in a restart. A node must save entries before it acknowledges them \
             (Figure 2)."
        ),
        CauseKind::TermWentBack => format!(
            "The term of node {node} went back. If the trace holds several runs, check each one separately. \
             Otherwise, a node must save currentTerm and never lower it (Figure 2)."
        ),
        CauseKind::TooFewVotes => format!(
            "Node {node} became leader in term {term} without the votes of a majority of the trace's nodes. A \
             candidate must count each voter once, and only replies of its current term (§5.2)."
        ),
        CauseKind::StaleCommit => format!(
            "Node {node} committed its own entry {index}, which is not its leader's. A follower may commit only as far \
             as an AppendEntries has shown its log to match (Figure 2)."
        ),
    }
}

fn node(events: &[Event], position: usize) -> &str {
    events.get(position).map_or("", |event| &event.node)
}

impl Display for Property {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::ElectionSafety => "Election Safety",
            Self::LeaderAppendOnly => "Leader Append-Only",
            Self::LogMatching => "Log Matching",
            Self::LeaderCompleteness => "Leader Completeness",
            Self::StateMachineSafety => "State Machine Safety",
        })
    }
}

impl Display for Report {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if let Some(first) = self.violations.first() {
            writeln!(f, "{} is violated. {}", first.property, first.explanation)?;
            write_events(f, &first.events)?;
            if let Some(cause) = &first.cause {
                writeln!(f, "Likely cause: {}", cause.explanation)?;
                write_events(f, &cause.events)?;
            }
        }
        let (events, nodes, skipped) = (self.events, self.nodes.len(), self.skipped_lines);
        write!(f, "Events: {events}. Nodes: {nodes}. Other lines skipped: {skipped}.")?;
        for entry in &self.properties {
            write!(f, "\n{}: ", entry.property)?;
            match entry.checks {
                _ if self.violations.iter().any(|found| found.property == entry.property) => write!(f, "violated")?,
                0 => write!(f, "nothing to check")?,
                1 => write!(f, "passed 1 check")?,
                checks => write!(f, "passed {checks} checks")?,
            }
        }
        Ok(())
    }
}

fn write_events(f: &mut Formatter<'_>, events: &[Event]) -> fmt::Result {
    events
        .iter()
        .try_for_each(|event| writeln!(f, "  {}:{}: {}", event.file, event.line, event.text))
}
