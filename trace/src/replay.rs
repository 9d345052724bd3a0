//! Reconstructs each node's state from its events.

use crate::event::{Change, Record, Role, Symbol};
use crate::log::{Entry, Log};
use crate::trace::Trace;

/// The state of a node. `None` means that the trace has not told it yet.
#[derive(Clone, Debug, Default)]
pub(crate) struct Node {
    pub(crate) term: Option<i64>,
    pub(crate) role: Option<Role>,
    pub(crate) voted_for: Option<Symbol>,
    /// The number of the event that made it leader, while it is one.
    pub(crate) elected: Option<usize>,
    pub(crate) log: Log,
    pub(crate) commit_index: Option<i64>,
    pub(crate) last_applied: Option<i64>,
    pub(crate) snapshot_index: Option<i64>,
    pub(crate) is_down: bool,
}

impl Node {
    fn update(&mut self, change: Change, event: usize) {
        self.is_down = matches!(change, Change::Crash);
        match change {
            Change::State {
                term, role, voted_for, ..
            } => {
                let elected = self.elected.filter(|_| self.term == Some(term));
                self.elected = (role == Role::Leader).then(|| elected.unwrap_or(event));
                (self.term, self.role, self.voted_for) = (Some(term), Some(role), voted_for);
                if term <= 0 {
                    self.log.start_empty();
                }
            }
            Change::Append { index, term, command } => self.log.append(index, Entry { term, command, event }),
            Change::Truncate { index } => self.log.truncate(index),
            Change::Commit { index } => self.commit_index = Some(index),
            Change::Apply { index, .. } => self.last_applied = Some(index),
            Change::Snapshot { index, term, is_loaded } => {
                if is_loaded {
                    self.last_applied = Some(index);
                }
                self.log.install(index, Entry::of_term(term, event));
                self.snapshot_index = Some(index);
            }
            Change::Crash => self.elected = None,
            Change::Restart { last_index, last_term } => {
                *self = Self {
                    role: Some(Role::Follower),
                    log: std::mem::take(&mut self.log),
                    snapshot_index: self.snapshot_index,
                    ..Self::default()
                };
                self.log
                    .restart(last_index, last_term.map(|term| Entry::of_term(term, event)));
            }
            Change::Send(_) | Change::Receive(_) => {}
        }
    }
}

/// The state of every stream of a trace, as its events are applied in order.
pub(crate) struct Replay(Vec<Node>);

impl Replay {
    pub(crate) fn new(trace: &Trace) -> Self {
        Self(vec![Node::default(); trace.streams])
    }

    /// Applies an event, and returns its node's new state.
    pub(crate) fn step(&mut self, record: &Record, event: usize) -> &Node {
        let node = &mut self.0[record.stream];
        node.update(record.change, event);
        node
    }

    /// Returns the present state of the node that printed `record`.
    pub(crate) fn node(&self, record: &Record) -> &Node {
        &self.0[record.stream]
    }
}
