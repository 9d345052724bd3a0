//! The driver of a simulated node: when it polls, applies, and reports writes and applied entries.

use alloc::boxed::Box;
use alloc::string::ToString;
use alloc::vec::Vec;

use quorate::raft::{Entry, EntryKind, HardState, Node, Output, Snapshot, SnapshotMetadata, Ticket};

use super::disk::Write;
use super::reasons;
use super::restart::DurableState;
use crate::base::event::What;
use crate::base::network::Address;
use crate::base::random::Random;
use crate::raft::payload::Payload;
use crate::raft::{Fact, Logged, RaftMachine, Replicated, describe_entry, send};
use crate::scene::effects::Effects;

/// The longest stall of the worst driver's state machine, in ticks.
const LONGEST_STALL: u64 = 50;

/// The timing with which a driver does its work.
#[derive(Clone, Debug)]
pub(crate) enum Pace {
    Prompt,
    /// Applies entries only in steps of the exhaustive search.
    Stepped,
    Worst(Box<Worst>),
}

/// A driver that uses all the freedom of its contract, at random.
#[derive(Clone, Debug)]
pub(crate) struct Worst {
    pub(crate) random: Random,
    /// The state machine's state that survived the last crash, if it has a disk of its own.
    pub(super) durable_state: Option<DurableState>,
    /// Whether the driver has stopped deferring work.
    is_prompt: bool,
    incarnation: Incarnation,
}

/// The worst driver's state that a crash resets.
#[derive(Clone, Debug, Default)]
struct Incarnation {
    reports_snapshots: bool,
    stalled_ticks: u64,
    has_unpolled: bool,
    unreported_write: Option<Ticket>,
    unreported_apply: Option<u64>,
}

impl Worst {
    pub(crate) fn new(seed: u64, node: u64) -> Self {
        Self {
            random: Random::new(seed, 0xd0 << 32 | node),
            durable_state: None,
            is_prompt: false,
            incarnation: Incarnation::default(),
        }
    }

    pub(crate) fn restart(&mut self) {
        self.incarnation = Incarnation {
            reports_snapshots: self.random.below(4) != 0,
            ..Incarnation::default()
        };
    }
}

impl Pace {
    pub(crate) fn reports_snapshots(&self) -> bool {
        !matches!(self, Self::Worst(worst) if !worst.incarnation.reports_snapshots)
    }

    pub(super) fn worst(&mut self) -> Option<&mut Worst> {
        match self {
            Self::Worst(worst) => Some(worst),
            Self::Prompt | Self::Stepped => None,
        }
    }

    /// Decides whether the worst driver defers some work, with a probability of 1 in `times`. If so, returns its state.
    fn delays(&mut self, times: u64) -> Option<&mut Incarnation> {
        let worst = self.worst()?;
        (!worst.is_prompt && worst.random.below(times) == 0).then_some(&mut worst.incarnation)
    }

    /// Returns how many of the waiting entries to apply now.
    fn entries_to_apply(&mut self, waiting: usize) -> usize {
        match self {
            Self::Prompt => waiting,
            Self::Stepped => 0,
            Self::Worst(worst) if worst.is_prompt => waiting,
            Self::Worst(worst) if worst.incarnation.stalled_ticks > 0 => 0,
            Self::Worst(worst) => (worst.random.below(2 * waiting as u64 + 1) as usize).min(waiting),
        }
    }
}

impl<S: Replicated> RaftMachine<S> {
    /// Handles the node's outputs after an input. The worst driver may first let more inputs come.
    pub(crate) fn drain(&mut self, effects: &mut Effects) {
        match self.pace.delays(6) {
            Some(incarnation) => {
                incarnation.has_unpolled = true;
                effects.facts.raft.push(Fact::Unpolled(true));
            }
            None => self.drain_now(effects),
        }
    }

    pub(super) fn drain_now(&mut self, effects: &mut Effects) {
        if self
            .pace
            .worst()
            .is_some_and(|worst| core::mem::take(&mut worst.incarnation.has_unpolled))
        {
            effects.facts.raft.push(Fact::Unpolled(false));
        }
        while let Some(output) = self.node.as_mut().and_then(Node::poll) {
            self.handle(output, effects);
        }
        self.record_changes(effects);
    }

    fn handle(&mut self, output: Output, effects: &mut Effects) {
        match output {
            Output::Send(message) => send(Address::Node(message.to), Payload::Message(Box::new(message)), effects),
            Output::Persist {
                ticket,
                hard_state,
                snapshot,
                entries,
                must_sync,
            } => {
                if let Some(&SnapshotMetadata { index, term, .. }) = snapshot.as_ref().map(|it| &it.metadata) {
                    effects.facts.raft.push(Fact::Restored { index, term });
                }
                if let Some(first) = entries.first().map(|entry| entry.index) {
                    let entries = entries.iter().map(Logged::of).collect();
                    effects.facts.raft.push(Fact::Logged { first, entries });
                }
                effects.writes += 1;
                self.disk.write(Write {
                    ticket,
                    hard_state,
                    snapshot,
                    entries,
                    must_sync,
                });
            }
            Output::Apply(entries) => {
                self.applies.extend(entries);
                let count = self.pace.entries_to_apply(self.applies.len());
                self.apply(count, effects);
            }
            Output::ReadReady { context, .. } => self.state.read(&context, effects),
            Output::Fetch { .. } => self.take_snapshot(effects),
            Output::Trace(trace) => reasons::explain(self.id, &trace, effects),
            _ => {}
        }
    }

    /// Ends the worst driver's delays, which are too long for short leases and timeouts.
    pub(crate) fn stop_delaying(&mut self) {
        if let Some(worst) = self.pace.worst() {
            worst.is_prompt = true;
        }
    }

    /// Does some of the work that the worst driver has deferred. Called on each tick.
    pub(crate) fn catch_up(&mut self, effects: &mut Effects) {
        let Some(Worst {
            random, incarnation, ..
        }) = self.pace.worst()
        else {
            return;
        };
        incarnation.stalled_ticks = match incarnation.stalled_ticks {
            0 if random.below(30) == 0 => random.below(LONGEST_STALL),
            ticks => ticks.saturating_sub(1),
        };
        let (write, apply) = (incarnation.unreported_write.take(), incarnation.unreported_apply.take());
        if let Some(index) = apply {
            self.notify_node(|node| node.applied(index), effects);
        }
        if let Some(ticket) = write {
            self.notify_node(|node| node.persisted(ticket), effects);
        }
        let count = self.pace.entries_to_apply(self.applies.len());
        self.apply(count, effects);
        self.drain_now(effects);
    }

    /// Gives the node an input that the contract allows, so any error is a bug in the node.
    fn notify_node(
        &mut self,
        input: impl FnOnce(&mut Node) -> Result<(), quorate::raft::Error>,
        effects: &mut Effects,
    ) {
        if let Some(Err(error)) = self.node.as_mut().map(input) {
            effects.facts.raft.push(Fact::Broken(error.to_string()));
        }
    }

    /// Handles the completion of the oldest write.
    pub(crate) fn durable(&mut self, effects: &mut Effects) {
        let Some(write) = self.disk.complete() else {
            return;
        };
        effects.record(|| What::Durable { node: self.id });
        if let Some(HardState { term, vote, .. }) = write.hard_state {
            effects.facts.raft.push(Fact::Voted { term, vote });
        }
        let skipped = write.snapshot.as_ref().map(|snapshot| self.load(snapshot, effects));
        if let Some(incarnation) = self.pace.delays(4) {
            incarnation.unreported_write = Some(write.ticket);
        } else {
            // This ticket covers the earlier ones too.
            self.pace
                .worst()
                .and_then(|worst| worst.incarnation.unreported_write.take());
            self.notify_node(|node| node.persisted(write.ticket), effects);
        }
        if let Some(skipped) = skipped {
            self.report_skipped(&skipped, effects);
            self.emit_loaded(&self.members, effects);
        }
        self.drain(effects);
    }

    /// Loads a snapshot into the state machine. The waiting entries that it supersedes are applied first, or skipped
    /// and returned.
    fn load(&mut self, snapshot: &Snapshot, effects: &mut Effects) -> Vec<Entry> {
        if self.pace.delays(2).is_none() {
            self.apply(self.applies.len(), effects);
        }
        self.state.load(&snapshot.data);
        self.applied = snapshot.metadata.index;
        self.members = snapshot.metadata.conf_state.clone();
        let (node, index) = (self.id, self.applied);
        effects.record(|| What::Snapshot { node, index });
        self.applies.drain(..).collect()
    }

    /// Sometimes reports the skipped entries to the node. The contract allows a driver to report them or not.
    fn report_skipped(&mut self, skipped: &[Entry], effects: &mut Effects) {
        let Some(last) = skipped.last() else {
            return;
        };
        if self.pace.delays(2).is_none() {
            return;
        }
        for change in skipped.iter().filter_map(|entry| entry.conf_change().ok()?) {
            let _ = self.node.as_mut().map(|node| node.apply_conf_change(&change));
        }
        self.report_applied(last.index, effects);
        self.compare_members(effects);
    }

    /// Applies the oldest `count` of the waiting entries.
    pub(crate) fn apply(&mut self, count: usize, effects: &mut Effects) {
        if count == 0 {
            return;
        }
        for _ in 0..count {
            if let Some(entry) = self.applies.pop_front() {
                self.apply_entry(&entry, effects);
            }
        }
        self.report_applied(self.applied, effects);
        self.compare_members(effects);
        let every = self.config.snapshot_every;
        if every != 0 && self.applied >= self.disk.snapshot_index().saturating_add(every) {
            self.take_snapshot(effects);
        }
    }

    fn report_applied(&mut self, index: u64, effects: &mut Effects) {
        if let Some(incarnation) = self.pace.delays(4) {
            incarnation.unreported_apply = Some(index);
        } else {
            self.pace
                .worst()
                .and_then(|worst| worst.incarnation.unreported_apply.take());
            self.notify_node(|node| node.applied(index), effects);
        }
    }

    fn apply_entry(&mut self, entry: &Entry, effects: &mut Effects) {
        let (id, index) = (self.id, entry.index);
        self.applied = index;
        effects.record(|| What::Applied {
            node: id,
            index,
            text: describe_entry(entry),
        });
        if entry.kind == EntryKind::Normal {
            if !entry.data.is_empty() {
                self.state.apply(index, &entry.data, effects);
            }
        } else if let (Ok(Some(change)), Some(node)) = (entry.conf_change(), &mut self.node)
            // An invalid change is a no-op, on every node alike.
            && let Ok(members) = node.apply_conf_change(&change)
        {
            let config = crate::raft::membership(&members);
            self.members = members;
            effects.record(|| What::Configured {
                node: id,
                index,
                text: config.to_string(),
            });
            effects.facts.raft.push(Fact::Configured {
                index,
                applied: true,
                config,
            });
        }
        effects.facts.raft.push(Fact::Applied {
            index,
            entry: Logged::of(entry),
            state: self.state.hash_at(index),
        });
    }

    /// Emits a fact to check that the node's membership is that of the last applied entry, unless a snapshot is ahead
    /// of the state machine.
    fn compare_members(&self, effects: &mut Effects) {
        let node = if matches!(self.pace, Pace::Prompt) {
            None
        } else {
            self.node.as_ref()
        };
        if let Some(node) = node.filter(|node| node.term_at(self.applied).is_some()) {
            effects.facts.raft.push(Fact::Configured {
                index: self.applied,
                applied: false,
                config: node.membership().clone(),
            });
        }
    }
}
