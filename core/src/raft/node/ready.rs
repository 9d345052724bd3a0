//! The interface of etcd's `RawNode`: take a [`Ready`], process it, advance.
//!
//! [`Node`](crate::raft::Node) is safer, because it holds back messages until the writes they depend on are durable. This
//! interface is for porting code, and for scripts that compare with etcd message by message.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::Status;
use super::saved::{Machine, Source, saved};
use super::state::{Raft, Role, SoftState};
use crate::raft::broken_rules::{BrokenRule, Rules};
use crate::raft::config::{Config, Stored};
use crate::raft::error::Error;
use crate::raft::membership::unapplied_changes::ConfChangeUse;
use crate::raft::message::{
    APPEND_THREAD, APPLY_THREAD, ConfChangeV2, ConfState, Data, Entry, EntryKind, HardState, Message, MessageKind,
    NodeId, Snapshot,
};
use crate::raft::reads::read_index::ReadState;
use crate::raft::replication::entry_context::without_contexts;
use crate::raft::replication::log::{EntryId, payload_sizes};
use crate::raft::trace::Trace;
use crate::raft::wire;

/// A batch of work for the driver, like etcd's `Ready`. Process it in this order: write the snapshot, the entries and
/// then the hard state; send the messages; apply the committed entries.
///
/// With asynchronous storage, only send the messages: those for the append and apply threads carry the writes and the
/// entries to apply.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Ready {
    /// The node's role and leader, if either changed.
    pub soft_state: Option<SoftState>,
    /// The hard state to write before the messages are sent, if it changed.
    pub hard_state: Option<HardState>,
    /// The confirmed reads. Each may be served once its index is applied.
    pub read_states: Vec<ReadState>,
    /// The entries to write to the log.
    pub entries: Vec<Entry>,
    /// A snapshot to write. It replaces all stored entries.
    pub snapshot: Option<Snapshot>,
    /// The committed entries to apply to the state machine.
    pub committed_entries: Vec<Entry>,
    /// The messages to send. With asynchronous storage, some are addressed to the append and apply threads.
    pub messages: Vec<Message>,
    /// Whether the write must be synced to disk before the messages are sent.
    pub must_sync: bool,
}

impl Ready {
    /// Returns whether the batch contains no work.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// The soft and hard state of the previous [`Ready`], so that only changes are emitted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct PreviousState {
    pub(crate) soft: SoftState,
    pub(crate) hard: HardState,
}

/// One write to storage. The snapshot is boxed, because it is large to move and rarely there.
pub(crate) struct Write {
    pub(crate) hard_state: Option<HardState>,
    pub(crate) snapshot: Option<Box<Snapshot>>,
    pub(crate) entries: Vec<Entry>,
    pub(crate) must_sync: bool,
}

impl Raft {
    /// Returns whether there is pending work.
    #[inline(always)]
    pub(crate) fn has_ready(&self, previous_state: &PreviousState, apply_unstable: bool) -> bool {
        let hard = self.hard_state();
        self.append_pending
            || self.soft_state() != previous_state.soft
            || (!hard.is_empty() && hard != previous_state.hard)
            || self.log.next_snapshot().is_some()
            || !self.messages.is_empty()
            || !self.after_append.is_empty()
            || self.log.has_next_unstable()
            || self.log.has_next_committed(apply_unstable)
            || !self.read_states.is_empty()
            || self.has_unsent_read_round()
    }

    /// Queues the messages that the inputs since the last call share.
    #[inline]
    pub(crate) fn flush(&mut self) {
        if self.has_unsent_read_round() {
            self.send_read_round();
        }
        self.flush_appends();
    }

    /// Returns all that has changed since the write of the hard state `stored`.
    #[inline(always)]
    pub(crate) fn next_write(&self, stored: HardState) -> Write {
        let (hard, snapshot) = (self.hard_state(), self.log.next_snapshot());
        Write {
            hard_state: (hard != stored).then_some(hard),
            snapshot: snapshot.map(|snapshot| Box::new(snapshot.clone())),
            entries: self.log.next_unstable(),
            // Rule 23: a snapshot is acknowledged like entries.
            must_sync: (snapshot.is_some() && !self.rules.broken(BrokenRule::SnapshotWithoutSync))
                || self.log.has_next_unstable()
                || (hard.term, hard.vote) != (stored.term, stored.vote)
                // A restart that forgot this commit would need the votes of members that have since been stopped.
                || self.log.has_conf_change(stored.commit, hard.commit),
        }
    }

    /// Marks the next write as in progress. Returns the messages to deliver once it is durable.
    ///
    /// Rule 20: the report to the node itself carries the log's last entry as of the write, and the term, because
    /// entries may be replaced before the write completes.
    #[inline(always)]
    pub(crate) fn start_write(&mut self) -> Vec<Message> {
        let last = self.log.has_unstable().then(|| self.last());
        let snapshot = self.log.next_snapshot().map(|snapshot| Box::new(snapshot.clone()));
        if last.is_some() || snapshot.is_some() {
            let EntryId { term, index } = last.unwrap_or_default();
            let report = self.send(MessageKind::StorageAppendResp, self.id());
            (report.from, report.index, report.log_term, report.snapshot) = (APPEND_THREAD, index, term, snapshot);
        }
        self.log.accept_unstable();
        core::mem::take(&mut self.after_append)
    }

    fn apply_response(&self, entries: Vec<Entry>) -> Message {
        Message {
            from: APPLY_THREAD,
            entries,
            ..Message::to(MessageKind::StorageApplyResp, self.id())
        }
    }

    pub(crate) fn propose(&mut self, entries: Vec<Entry>) -> Result<(), Error> {
        if self.role == Role::Leader {
            self.check_fence()?;
            return self.propose_as_leader(entries);
        }
        let mut message = Message::new(MessageKind::Prop);
        message.from = self.id();
        message.entries = entries;
        self.step(&mut message)
    }

    pub(crate) fn propose_change(&mut self, change: &ConfChangeV2) -> Result<(), Error> {
        let entry = Entry {
            kind: EntryKind::ConfChangeV2,
            ..Entry::normal(wire::encode_change_v2(change))
        };
        let entries = Vec::from([entry]);
        self.check_own_conf_changes(&entries)?;
        self.propose(entries)
    }

    pub(crate) fn local(&mut self, kind: MessageKind, from: NodeId) -> Result<(), Error> {
        self.step(&mut Message {
            from,
            ..Message::new(kind)
        })
    }
}

/// A Raft node with the interface of etcd's `RawNode`, driven by [`Ready`] batches. [`Node`](crate::raft::Node) is safer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReadyNode {
    raft: Raft,
    previous_state: PreviousState,
    async_storage: bool,
    /// The messages that the node delivers to itself when the driver calls `advance`.
    on_advance: Vec<Message>,
    conf_changes: ConfChangeUse,
}

impl ReadyNode {
    /// Creates a node from its stored state. With `async_storage`, writes and entries to apply are messages to the
    /// append and apply threads, which respond on completion. Without it, [`advance`](Self::advance) reports their
    /// completion.
    ///
    /// Like etcd's node and [`Node::without_group_id`](crate::raft::Node::without_group_id), it cannot tell another group's
    /// disk from its own.
    ///
    /// # Errors
    /// [`Error::Config`], [`Error::Stored`], [`Error::Membership`].
    pub fn new(config: Config, stored: Stored, async_storage: bool) -> Result<Self, Error> {
        let raft = Raft::new(config, stored, Rules::default())?;
        let previous_state = PreviousState {
            soft: raft.soft_state(),
            hard: raft.hard_state(),
        };
        Ok(Self {
            raft,
            previous_state,
            async_storage,
            on_advance: Vec::new(),
            conf_changes: ConfChangeUse::None,
        })
    }

    /// Serializes the node's complete state. See [`Node::state`](crate::raft::Node::state).
    pub fn state(&self) -> Vec<u8> {
        self.to_bytes()
    }

    /// Restores a node from the bytes that [`state`](Self::state) returned.
    ///
    /// # Errors
    /// [`Error::State`].
    pub fn from_state(state: &[u8]) -> Result<Self, Error> {
        Self::from_bytes(state)
    }

    /// Returns a hash of [`state`](Self::state), which is the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        self.hash()
    }

    /// Returns whether [`ready`](Self::ready) has work to return.
    pub fn has_ready(&self) -> bool {
        self.raft.has_ready(&self.previous_state, !self.async_storage)
    }

    /// Takes all pending work as one batch.
    pub fn ready(&mut self) -> Ready {
        let mut ready = self.ready_with_contexts();
        without_contexts(&mut ready.committed_entries);
        for message in ready.messages.iter_mut().filter(|message| message.to == APPLY_THREAD) {
            without_contexts(&mut message.entries);
        }
        ready
    }

    /// Takes all pending work like [`ready`](Self::ready), but keeps the contexts of the entries to apply. See
    /// [`Node::poll_with_contexts`](crate::raft::Node::poll_with_contexts).
    pub fn ready_with_contexts(&mut self) -> Ready {
        // A `Ready` does not report lost reads.
        self.raft.reads.lost.clear();
        self.raft.flush();
        let (soft, hard) = (self.raft.soft_state(), self.raft.hard_state());
        let previous = core::mem::replace(&mut self.previous_state, PreviousState { soft, hard });
        let write = self.raft.next_write(previous.hard);
        let mut ready = Ready {
            soft_state: (soft != previous.soft).then_some(soft),
            hard_state: write.hard_state,
            read_states: core::mem::take(&mut self.raft.read_states),
            entries: write.entries,
            snapshot: write.snapshot.map(|snapshot| *snapshot),
            committed_entries: self.raft.log.take_committed(!self.async_storage),
            messages: core::mem::take(&mut self.raft.messages),
            must_sync: write.must_sync,
        };
        if self.async_storage {
            self.storage_messages(&mut ready);
        } else {
            let (own, others): (Vec<_>, Vec<_>) = self
                .raft
                .start_write()
                .into_iter()
                .partition(|message| message.to == self.raft.id());
            ready.messages.extend(others);
            self.on_advance.extend(own);
            if !ready.committed_entries.is_empty() {
                self.on_advance
                    .push(self.raft.apply_response(ready.committed_entries.clone()));
            }
        }
        ready
    }

    fn storage_messages(&mut self, ready: &mut Ready) {
        let writes = !ready.entries.is_empty() || ready.hard_state.is_some() || ready.snapshot.is_some();
        if writes || !self.raft.after_append.is_empty() {
            let hard = ready.hard_state.unwrap_or_default();
            let responses = self.raft.start_write();
            ready.messages.push(Message {
                from: self.raft.id(),
                term: hard.term,
                vote: hard.vote,
                commit: hard.commit,
                entries: ready.entries.clone(),
                snapshot: ready.snapshot.clone().map(Box::new),
                responses,
                ..Message::to(MessageKind::StorageAppend, APPEND_THREAD)
            });
        }
        if !ready.committed_entries.is_empty() {
            let entries = ready.committed_entries.clone();
            ready.messages.push(Message {
                from: self.raft.id(),
                responses: Vec::from([self.raft.apply_response(entries.clone())]),
                entries,
                ..Message::to(MessageKind::StorageApply, APPLY_THREAD)
            });
        }
    }

    /// Call this when the last [`Ready`] has been written, sent and applied. Not used with asynchronous storage.
    ///
    /// # Errors
    /// [`Error::ConfChangeSkipped`], [`Error::Corrupt`].
    pub fn advance(&mut self) -> Result<(), Error> {
        if !self.on_advance.is_empty() {
            self.raft.check_joint_left(self.raft.log.applying)?;
        }
        core::mem::take(&mut self.on_advance)
            .into_iter()
            .try_for_each(|report| self.step_report(report))
    }

    fn step_report(&mut self, mut report: Message) -> Result<(), Error> {
        if let (MessageKind::StorageApplyResp, Some(last)) = (report.kind, report.entries.last()) {
            self.raft.check_joint_left(last.index)?;
            self.conf_changes.trace_skipped(&mut self.raft, last.index);
        }
        self.raft.step(&mut report)
    }

    /// Processes a message from another member, or a response from the append or apply thread.
    ///
    /// # Errors
    /// Those of [`Node::step`](crate::raft::Node::step).
    pub fn step(&mut self, mut message: Message) -> Result<(), Error> {
        let from_thread = message.from == APPEND_THREAD || message.from == APPLY_THREAD;
        if self.async_storage && from_thread {
            return self.step_report(message);
        }
        self.raft.step_from_network(&mut message)
    }

    /// Advances the node's logical clock by one tick.
    ///
    /// # Errors
    /// [`Error::Corrupt`].
    pub fn tick(&mut self) -> Result<(), Error> {
        self.raft.check_fence()?;
        self.raft.tick()
    }

    /// Starts an election now.
    ///
    /// # Errors
    /// [`Error::Corrupt`].
    pub fn campaign(&mut self) -> Result<(), Error> {
        self.raft.local(MessageKind::Hup, 0)
    }

    /// Proposes a command.
    ///
    /// # Errors
    /// [`Error::ProposalDropped`], [`Error::Corrupt`].
    pub fn propose(&mut self, data: impl Into<Data>) -> Result<(), Error> {
        self.raft.propose(Vec::from([Entry::normal(data)]))
    }

    /// Proposes entries that are already encoded: commands or membership changes of either version, with or without a
    /// [context](Entry::with_context). As in etcd, a membership change that cannot be made now is replaced by an empty
    /// entry, without an error.
    ///
    /// # Errors
    /// [`Error::ProposalDropped`], [`Error::Corrupt`].
    pub fn propose_entries(&mut self, entries: Vec<Entry>) -> Result<(), Error> {
        let changes_members = entries.iter().any(Entry::is_conf_change);
        self.raft.propose(entries)?;
        if changes_members {
            self.conf_changes.proposed();
        }
        Ok(())
    }

    /// Proposes a membership change. An empty change leaves a joint configuration.
    ///
    /// # Errors
    /// Those of [`Node::propose_conf_change`](crate::raft::Node::propose_conf_change).
    pub fn propose_conf_change(&mut self, change: &ConfChangeV2) -> Result<(), Error> {
        self.raft.propose_change(change)?;
        self.conf_changes.proposed();
        Ok(())
    }

    /// Applies a committed membership change from [`Ready::committed_entries`], and returns the new membership.
    ///
    /// # Errors
    /// [`Error::Membership`].
    pub fn apply_conf_change(&mut self, change: &ConfChangeV2) -> Result<ConfState, Error> {
        self.conf_changes = ConfChangeUse::Applied;
        self.raft.apply_conf_change(change)
    }

    /// Starts a leadership transfer to `to`.
    ///
    /// # Errors
    /// [`Error::Corrupt`].
    pub fn transfer_leader(&mut self, to: NodeId) -> Result<(), Error> {
        self.raft.local(MessageKind::TransferLeader, to)
    }

    /// Makes a follower forget its leader, so that it may vote for another candidate immediately.
    ///
    /// # Errors
    /// [`Error::Corrupt`].
    pub fn forget_leader(&mut self) -> Result<(), Error> {
        self.raft.local(MessageKind::ForgetLeader, 0)
    }

    /// Call this when the last message to `peer` could not be delivered.
    ///
    /// # Errors
    /// [`Error::Corrupt`].
    pub fn report_unreachable(&mut self, peer: NodeId) -> Result<(), Error> {
        self.raft.local(MessageKind::Unreachable, peer)
    }

    /// Call this when sending a snapshot to `peer` has succeeded or failed.
    ///
    /// # Errors
    /// [`Error::Corrupt`].
    pub fn report_snapshot(&mut self, peer: NodeId, ok: bool) -> Result<(), Error> {
        self.raft.step(&mut Message {
            from: peer,
            reject: !ok,
            ..Message::new(MessageKind::SnapStatus)
        })
    }

    /// Requests the index for a linearizable read. The result arrives in [`Ready::read_states`]. `context` must be
    /// unique among all reads of this node: see [`Node::read_index`](crate::raft::Node::read_index).
    ///
    /// # Errors
    /// [`Error::ReadDropped`], [`Error::Corrupt`].
    pub fn read_index(&mut self, context: impl Into<Data>) -> Result<(), Error> {
        let mut message = Message::new(MessageKind::ReadIndex);
        message.entries = Vec::from([Entry::normal(context)]);
        self.raft.step(&mut message)
    }

    /// Call this when the application has taken a snapshot. The node sends it to members that are too far behind.
    ///
    /// # Errors
    /// [`Error::UselessSnapshot`], [`Error::InvalidSnapshot`].
    pub fn snapshot_taken(&mut self, snapshot: Snapshot) -> Result<(), Error> {
        self.raft.snapshot_taken(snapshot)
    }

    /// Drops the entries up to and including `index` from the in-memory log. They must be applied and durable.
    ///
    /// # Errors
    /// [`Error::NotCompactable`].
    pub fn compact(&mut self, index: u64) -> Result<(), Error> {
        self.raft
            .log
            .compact(index)
            .then_some(())
            .ok_or(Error::NotCompactable(index))
    }

    /// Overrides the randomized election timeout, in ticks, until the node next draws one.
    pub fn set_election_timeout(&mut self, ticks: u64) {
        self.raft.election_timeout = ticks;
    }

    /// Returns a copy of the node's status, for monitoring and tests.
    pub fn status(&self) -> Status {
        Status::of(&self.raft)
    }

    /// Takes the trace events since the last call. There are none unless [`Config::trace`] is on.
    pub fn traces(&mut self) -> Vec<Trace> {
        core::mem::take(&mut self.raft.tracer.events)
    }

    /// Returns the total payload size of `entries` in bytes, as counted for [`Config::max_uncommitted_size`].
    pub fn payload_size(entries: &[Entry]) -> u64 {
        payload_sizes(entries)
    }
}

impl Machine for ReadyNode {
    const KIND: u8 = b'R';

    fn is_valid(&self) -> bool {
        self.raft.is_valid()
    }

    fn raft(&self) -> &Raft {
        &self.raft
    }

    fn raft_mut(&mut self) -> &mut Raft {
        &mut self.raft
    }

    fn save_later(&self, to: &mut Vec<u8>) {
        self.raft.save_later_fields(to);
        self.save_later_fields(to);
    }

    fn load_later(&mut self, from: &mut Source<'_>) -> Result<(), Error> {
        self.raft.load_later_fields(from)?;
        self.load_later_fields(from)
    }
}

saved!(struct PreviousState { soft, hard });
saved!(struct ReadyNode { raft, previous_state, async_storage, on_advance } later { conf_changes });

#[cfg(feature = "serde")]
impl serde::Serialize for ReadyNode {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        super::saved::as_serde::serialize(self, serializer)
    }
}

#[cfg(feature = "serde")]
impl<'de> serde::Deserialize<'de> for ReadyNode {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        super::saved::as_serde::deserialize(deserializer)
    }
}
