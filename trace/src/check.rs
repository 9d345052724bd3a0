//! Checks the properties other than Leader Completeness, in one pass.
//!
//! Each check compares facts that hold for a whole run, so the order of different nodes' events does not matter.
//! An unknown value is never evidence.

use std::collections::{HashMap, HashSet};
use std::hash::Hash;

use crate::applies;
use crate::event::{Change, Record, Role, Symbol};
use crate::replay::{Node, Replay};
use crate::report::ViolationKind;
use crate::trace::Trace;

/// A violation, as event numbers. The fields are those of [`Violation`](crate::Violation).
pub(crate) struct Finding {
    pub(crate) kind: ViolationKind,
    pub(crate) events: Vec<usize>,
    pub(crate) term: Option<i64>,
    pub(crate) index: Option<i64>,
    pub(crate) entry_term: Option<i64>,
    pub(crate) other_index: Option<i64>,
}

impl Finding {
    pub(crate) fn new(kind: ViolationKind, events: Vec<usize>) -> Self {
        Self {
            kind,
            events,
            term: None,
            index: None,
            entry_term: None,
            other_index: None,
        }
    }

    /// Returns the number of the event that completes the violation.
    pub(crate) fn at(&self) -> usize {
        self.events.iter().copied().max().unwrap_or_default()
    }
}

/// The result for one property.
#[derive(Default)]
pub(crate) struct Outcome {
    pub(crate) checks: usize,
    pub(crate) first: Option<Finding>,
}

impl Outcome {
    fn fail(&mut self, finding: Finding) {
        self.first.get_or_insert(finding);
    }
}

#[derive(Default)]
pub(crate) struct Checker {
    pub(crate) election_safety: Outcome,
    pub(crate) leader_append_only: Outcome,
    pub(crate) log_matching: Outcome,
    pub(crate) state_machine_safety: Outcome,
    /// By term.
    leaders: Facts<i64, Symbol>,
    /// By index and term.
    commands: Facts<(i64, i64), Symbol>,
    previous_terms: Facts<(i64, i64), i64>,
    /// By index.
    applied_commands: Facts<i64, Symbol>,
    committed_terms: Facts<i64, i64>,
    /// The events whose entries have been compared with `committed_terms`.
    compared: HashSet<usize>,
    /// By symbol: whether it is the command of an `append`.
    is_appended: Vec<bool>,
}

impl Checker {
    pub(crate) fn run(trace: &Trace) -> Self {
        let (mut checker, mut replay) = (Self::default(), Replay::new(trace));
        checker.is_appended = vec![false; trace.strings.len()];
        for record in &trace.records {
            if let Change::Append {
                command: Some(command), ..
            } = record.change
            {
                checker.is_appended[command] = true;
            }
        }
        for (event, record) in trace.records.iter().enumerate() {
            let node = replay.node(record);
            checker.check_election(record, event);
            checker.check_append_only(record.change, node, event);
            checker.check_log_matching(record.change, node, event);
            let node = replay.step(record, event);
            checker.check_state_machine(record.change, node, event);
            checker.check_applied_command(record.change, node, event);
        }
        let found = &mut checker.state_machine_safety.first;
        *found = found
            .take()
            .into_iter()
            .chain(applies::check(trace))
            .min_by_key(Finding::at);
        checker
    }

    fn check_election(&mut self, record: &Record, event: usize) {
        let Change::State {
            term,
            role: Role::Leader,
            ..
        } = record.change
        else {
            return;
        };
        self.election_safety.checks += 1;
        if let Comparison::Differs([other, _]) = self.leaders.compare(term, Some(record.node), [event; 2]) {
            self.election_safety.fail(Finding {
                term: Some(term),
                ..Finding::new(ViolationKind::TwoLeaders, vec![other, event])
            });
        }
    }

    fn check_append_only(&mut self, change: Change, node: &Node, event: usize) {
        let (Some(elected), Change::Append { index, .. } | Change::Truncate { index }) = (node.elected, change) else {
            return;
        };
        self.leader_append_only.checks += 1;
        // Printing the same entry again keeps it, but still drops the later ones.
        let is_repeated = matches!((change, node.log.get(index)), (Change::Append { term, command, .. }, Some(old))
            if old.term == term && (old.command == command || old.command.is_none() || command.is_none()));
        let removed = index + i64::from(is_repeated);
        if node.log.reaches(removed) {
            self.leader_append_only.fail(Finding {
                term: node.term,
                index: Some(removed),
                ..Finding::new(ViolationKind::LeaderRemoved, vec![elected, event])
            });
        }
    }

    /// If equal index and term always imply an equal command and an equal previous term, then by induction they imply
    /// equal prefixes.
    fn check_log_matching(&mut self, change: Change, node: &Node, event: usize) {
        let Change::Append { index, term, command } = change else {
            return;
        };
        let previous = node.log.get(index - 1).filter(|entry| entry.term > 0);
        let events = [event, previous.map_or(event, |entry| entry.event)];
        let commands = self.commands.compare((index, term), command, events);
        let prefixes = self
            .previous_terms
            .compare((index, term), previous.map(|entry| entry.term), events);
        self.log_matching.checks += usize::from(commands.is_made() || prefixes.is_made());
        let (events, other_index) = match (commands, prefixes) {
            (Comparison::Differs([other, _]), _) => (vec![other, event], index),
            (_, Comparison::Differs([other, its_previous])) => (vec![other, event, its_previous, events[1]], index - 1),
            _ => return,
        };
        self.log_matching.fail(Finding {
            term: Some(term),
            index: Some(index),
            other_index: Some(other_index),
            ..Finding::new(ViolationKind::LogsDiffer, events)
        });
    }

    /// A program may print commands in another form when it applies them, so only a command that is appended somewhere
    /// is compared with the log.
    fn check_applied_command(&mut self, change: Change, node: &Node, event: usize) {
        if let Change::Apply {
            index,
            command: Some(command),
        } = change
            && let Some(entry) = node.log.get(index)
            && entry.command.is_some_and(|stored| stored != command)
            && self.is_appended[command]
        {
            self.state_machine_safety.fail(Finding {
                index: Some(index),
                ..Finding::new(ViolationKind::ApplyDiffers, vec![entry.event, event])
            });
        }
    }

    /// A node applies what it commits, so a commit counts even if the trace ends before the apply.
    fn check_state_machine(&mut self, change: Change, node: &Node, event: usize) {
        let last = match change {
            // The new entry takes the place of one that the node has committed.
            Change::Append { index, .. } if Some(index) <= node.commit_index => Some(index),
            _ => change.committed_index(),
        };
        let Some(last) = last else { return };
        let mut comparisons = Vec::new();
        match change {
            Change::Apply { command, .. } => {
                comparisons.push((last, self.applied_commands.compare(last, command, [event; 2]), event));
            }
            Change::Snapshot { term, .. } if term > 0 && node.log.get(last).is_none() => {
                comparisons.push((last, self.committed_terms.compare(last, Some(term), [event; 2]), event));
            }
            _ => {}
        }
        // The earlier entries are committed too. Each is compared once.
        let entries = (-1..=last).rev().map_while(|index| Some((index, node.log.get(index)?)));
        for (index, entry) in entries.take_while(|(_, entry)| entry.term > 0 && self.compared.insert(entry.event)) {
            let comparison = self
                .committed_terms
                .compare(index, Some(entry.term), [event, entry.event]);
            comparisons.push((index, comparison, entry.event));
        }
        self.state_machine_safety.checks += usize::from(comparisons.iter().any(|(_, result, _)| result.is_made()));
        for (index, comparison, stored) in comparisons.into_iter().rev() {
            if let Comparison::Differs([other, other_stored]) = comparison {
                let mut events = vec![other, event];
                events.extend(
                    [other_stored, stored]
                        .iter()
                        .filter(|stored| ![other, event].contains(stored)),
                );
                self.state_machine_safety.fail(Finding {
                    index: Some(index),
                    ..Finding::new(ViolationKind::EntriesDiffer, events)
                });
            }
        }
    }
}

/// The event that stated a fact, and an event that supports it.
type Witnesses = [usize; 2];

/// Values that must be the same whenever they are seen for the same key.
#[derive(Default)]
struct Facts<K, V>(HashMap<K, (V, Witnesses)>);

impl<K: Eq + Hash, V: Copy + Eq> Facts<K, V> {
    /// Compares `value` with the first value that was seen for `key`, or records it as that.
    fn compare(&mut self, key: K, value: Option<V>, events: Witnesses) -> Comparison {
        let Some(value) = value else { return Comparison::Unknown };
        match *self.0.entry(key).or_insert((value, events)) {
            (_, first) if first == events => Comparison::Unknown,
            (known, _) if known == value => Comparison::Equal,
            (_, first) => Comparison::Differs(first),
        }
    }
}

#[derive(Clone, Copy)]
enum Comparison {
    Unknown,
    Equal,
    Differs(Witnesses),
}

impl Comparison {
    fn is_made(self) -> bool {
        !matches!(self, Self::Unknown)
    }
}
