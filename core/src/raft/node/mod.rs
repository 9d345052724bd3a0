//! The [`Node`] interface: inputs are methods, and outputs are drained with [`Node::poll`].

pub(crate) mod dispatch;
pub(crate) mod ready;
pub(crate) mod saved;
pub(crate) mod state;

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem::{replace, take};

use super::broken_rules::{BrokenRule, Rules};
use super::config::{Config, Stored};
use super::error::Error;
use super::membership::configuration::Membership;
use super::membership::group_id;
use super::membership::unapplied_changes::ConfChangeUse;
use super::message::{
    ConfChangeV2, ConfState, Data, Entry, EntryKind, HardState, Message, MessageKind, NONE, NodeId, Snapshot,
};
use super::node::ready::{PreviousState, Write};
use super::node::saved::{Machine, Source, saved};
use super::node::state::{Raft, Role, SoftState};
use super::reads::pending::PendingReads;
use super::reads::read_index::ReadState;
use super::replication::entry_context::without_contexts;
use super::replication::log::{EntryId, LogSummary};
use super::replication::progress::Progress;
use super::storage::bootstrap::FirstWrite;
use super::trace::{Dropped, Trace};
use crate::added::Discarded;

/// The ID of one storage write. Writes must be reported as persisted in ticket order.
pub type Ticket = u64;

/// An action for the driver to carry out, or an event from the Raft node.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Output {
    /// A message to send to the member [`Message::to`]. It may be lost, delayed, duplicated or reordered.
    Send(Message),
    /// A write to make durable, in ticket order; then call [`Node::persisted`]. Write the snapshot first (it replaces
    /// the whole log), then the entries (they replace all stored entries from the first one's index on), then the hard
    /// state.
    Persist {
        /// The ticket to pass to `persisted` when the write is durable.
        ticket: Ticket,
        /// The hard state, if it changed.
        hard_state: Option<HardState>,
        /// A snapshot from the leader, or the empty one of [`Stored::group`]. Load it into the state machine before
        /// [`Node::persisted`].
        snapshot: Option<Snapshot>,
        /// The entries to write, with consecutive indexes.
        entries: Vec<Entry>,
        /// Whether the write must be synced to disk. False if only the commit index changed, and it covers no new
        /// membership change.
        must_sync: bool,
    },
    /// Committed entries to apply to the state machine; then call [`Node::applied`]. Before that call, pass each
    /// membership change ([`Entry::conf_change`]) to [`Node::apply_conf_change`].
    Apply(Vec<Entry>),
    /// A read that may be served now or at any later time. It is linearizable; with a [lease](super::ReadOnly), that
    /// guarantee depends on clock rates.
    ReadReady {
        /// The read index: the entry that the read had to wait for. It is already applied.
        index: u64,
        /// The context that was passed to `read_index`.
        context: Data,
    },
    /// A read that failed because the leader changed or did not respond in time. Retry it.
    ReadLost {
        /// The context that was passed to `read_index`.
        context: Data,
    },
    /// A change of the node's role or of its leader.
    RoleChanged {
        /// The node's new role.
        role: Role,
        /// The leader's ID, or [`NONE`] (0) if no leader is known.
        lead: NodeId,
        /// The current term.
        term: u64,
    },
    /// A request for compacted entries: a member needs entries that are no longer in memory, and no suitable snapshot
    /// is known. Pass them to [`Node::entries_fetched`], or take a snapshot and call [`Node::snapshot_taken`].
    /// If there is no entry at `previous`, only a snapshot helps: the member is new, or has requested one.
    Fetch {
        /// The ID of the member that needs the entries.
        to: NodeId,
        /// The index of the entry before the first missing one. Fetch it too, because its term is needed.
        previous: u64,
        /// The end of the range to fetch, exclusive: the first index that is still in memory.
        end: u64,
    },
    /// A diagnostic event that explains a decision of the node. Emitted only with [`Config::trace`].
    Trace(Trace),
}

/// The immediate result of a proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Proposed {
    /// The proposal was appended to this leader's log at this term and index. It is committed if the entry later
    /// applied at that index has that term, and lost otherwise.
    At(EntryId),
    /// The proposal was forwarded to the leader with this ID. The leader does not report the outcome.
    Forwarded(NodeId),
}

/// A member of a Raft group. See the [module](super) for the contract.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Node {
    pub(super) raft: Raft,
    previous_state: PreviousState,
    outputs: VecDeque<Output>,
    next_ticket: Ticket,
    /// The outstanding tickets, each with the messages that are held until its write is durable (rule 2).
    tickets: VecDeque<(Ticket, Vec<Message>)>,
    reads: PendingReads,
    /// Stored states have a switch here.
    unused: Discarded,
    /// The group ID, or 0 for none.
    group_id: u64,
    first_write: FirstWrite,
    conf_changes: ConfChangeUse,
}

impl Node {
    /// Creates a node like [`with_group_id`](Self::with_group_id), in a group that was started without an ID or has
    /// members of etcd or raft-rs. It cannot tell another group's disk from its own.
    ///
    /// # Errors
    /// [`Error::Config`], [`Error::Stored`], [`Error::Membership`].
    pub fn without_group_id(config: Config, stored: Stored) -> Result<Self, Error> {
        Self::start(config, stored, None, Rules::default())
    }

    /// Creates a node from its stored state: [`Stored::group`] for the initial members of a new group,
    /// [`Stored::default`] for one that joins later, and the persisted state for one that restarts.
    ///
    /// The group has an ID from 1 to [`MAX_GROUP_ID`](super::MAX_GROUP_ID).
    /// Pass the ID to every member at every start. Stored state and messages of other groups are then rejected.
    ///
    /// The ID is encoded in the term numbers, so it needs no storage of its own.
    ///
    /// ```
    /// use quorate::raft::{Config, Node, Stored};
    ///
    /// let node = Node::with_group_id(Config::new(1, 42), Stored::group(&[1, 2, 3]), 7)?;
    /// assert_eq!(node.term(), 7_000_000_001);
    /// # Ok::<(), quorate::raft::Error>(())
    /// ```
    ///
    /// # Errors
    /// [`Error::Config`], [`Error::Membership`], and [`Error::Stored`], also if `stored` was written with another group
    /// ID or without one.
    pub fn with_group_id(config: Config, stored: Stored, group_id: u64) -> Result<Self, Error> {
        Self::start(config, stored, Some(group_id), Rules::default())
    }

    /// Creates a node without a group ID that violates the given safety rules from the start. For tests and
    /// teaching.
    ///
    /// # Errors
    /// [`Error::Config`], [`Error::Stored`], [`Error::Membership`].
    #[cfg(feature = "broken-rules")]
    pub fn with_broken_rules(config: Config, stored: Stored, broken: &[BrokenRule]) -> Result<Self, Error> {
        let mut rules = Rules::default();
        broken.iter().for_each(|rule| rules.set(*rule, true));
        Self::start(config, stored, None, rules)
    }

    fn start(config: Config, mut stored: Stored, group_id: Option<u64>, rules: Rules) -> Result<Self, Error> {
        let mut first_write = FirstWrite::new(&stored, group_id.is_some())?;
        if let Some(group_id) = group_id {
            group_id::claim(&mut stored, group_id)?;
        }
        let raft = Raft::new(config, stored, rules)?;
        let previous_state = PreviousState {
            soft: raft.soft_state(),
            hard: raft.hard_state(),
        };
        first_write.started(&raft.log, previous_state.hard);
        Ok(Self {
            raft,
            previous_state,
            outputs: VecDeque::new(),
            next_ticket: 1,
            tickets: VecDeque::new(),
            reads: PendingReads::default(),
            unused: Discarded,
            group_id: group_id.unwrap_or(0),
            first_write,
            conf_changes: ConfChangeUse::None,
        })
    }

    /// Returns the next output, or `None` if there is none.
    ///
    /// Entries to apply have only their commands in `data`. [`context_at`](Self::context_at) returns their contexts.
    #[inline(never)]
    pub fn poll(&mut self) -> Option<Output> {
        self.fill_outputs();
        // Edited in the queue, because an output is large and each move of it is a `memcpy`.
        if let Some(Output::Apply(entries)) = self.outputs.front_mut() {
            without_contexts(entries);
        }
        self.outputs.pop_front()
    }

    /// Returns the next output like [`poll`](Self::poll), but keeps the contexts of the entries to apply. Read each
    /// such entry with [`content`](Entry::content) and [`context`](Entry::context).
    pub fn poll_with_contexts(&mut self) -> Option<Output> {
        self.fill_outputs();
        self.outputs.pop_front()
    }

    #[inline]
    fn fill_outputs(&mut self) {
        // Messages that are released immediately may produce further outputs.
        while self.outputs.is_empty() {
            self.fail_reads_of_old_leader();
            let Raft {
                tracer, reads, fetches, ..
            } = &self.raft;
            if !tracer.events.is_empty() || !reads.lost.is_empty() || !fetches.is_empty() {
                self.emit_notices();
            }
            if !self.raft.has_ready(&self.previous_state, false) {
                return;
            }
            self.emit_work();
        }
    }

    /// Appends all pending outputs to `into`. Equivalent to calling [`poll`](Self::poll) until it returns `None`.
    pub fn drain(&mut self, into: &mut Vec<Output>) {
        while let Some(output) = self.poll() {
            into.push(output);
        }
    }

    #[inline(never)]
    fn emit_notices(&mut self) {
        self.outputs
            .extend(self.raft.tracer.events.drain(..).map(Output::Trace));
        let lost = self.raft.reads.lost.drain(..);
        self.outputs.extend(lost.map(|context| Output::ReadLost { context }));
        while let Some(to) = self.raft.fetches.pop_front() {
            if let Some((previous, end)) = self.raft.take_fetch(to) {
                self.emit(|| Output::Fetch { to, previous, end });
            }
        }
    }

    #[inline]
    fn fail_reads_of_old_leader(&mut self) {
        let leader = (self.raft.term, self.raft.lead);
        self.reads.check_leader(leader, &mut self.raft.reads.lost);
    }

    /// Rule 38: reports the reads whose index is now applied, ahead of the other outputs. Until a snapshot is loaded,
    /// the driver may have reported entries that it has skipped.
    #[inline]
    fn release_reads(&mut self) {
        if self.reads.has_released(self.raft.log.applied) && !self.raft.log.has_incoming_snapshot() {
            for ReadState { index, context } in self.reads.release(self.raft.log.applied).rev() {
                self.outputs.push_front(Output::ReadReady { index, context });
            }
        }
    }

    /// Builds an output in the queue, which `push_back` would copy it to.
    #[inline(always)]
    fn emit(&mut self, output: impl FnOnce() -> Output) {
        self.outputs.extend(core::iter::once_with(output));
    }

    /// Converts the node's pending work into outputs.
    #[inline(never)]
    fn emit_work(&mut self) {
        self.raft.flush();
        let (soft @ SoftState { role, lead }, hard) = (self.raft.soft_state(), self.raft.hard_state());
        let previous = replace(&mut self.previous_state, PreviousState { soft, hard });
        if soft != previous.soft {
            self.emit(|| Output::RoleChanged {
                role,
                lead,
                term: hard.term,
            });
        }
        if !self.raft.read_states.is_empty() {
            self.emit_reads();
        }
        let messages = self.raft.messages.iter_mut();
        self.outputs
            .extend(messages.map(|message| Output::Send(message.take())));
        self.raft.messages.clear();
        let committed = self.raft.log.take_committed(false);
        if hard != previous.hard || self.raft.log.has_next_unstable() || self.raft.log.next_snapshot().is_some() {
            self.emit_write(previous.hard);
        } else if let Some((_, waiting)) = self.tickets.back_mut() {
            // These messages need no write of their own, but may depend on one that is still in flight.
            waiting.append(&mut self.raft.after_append);
        } else if !self.raft.after_append.is_empty() {
            let held = take(&mut self.raft.after_append);
            self.release(held);
        }
        if !committed.is_empty() {
            self.emit(|| Output::Apply(committed));
        }
    }

    fn emit_reads(&mut self) {
        for read in self.raft.read_states.drain(..) {
            let is_applied = read.index <= self.raft.log.applied && !self.raft.log.has_incoming_snapshot();
            if is_applied || self.raft.rules.broken(BrokenRule::ReadBeforeApplied) {
                let ReadState { index, context } = read;
                self.outputs.push_back(Output::ReadReady { index, context });
            } else {
                self.reads.hold(read);
            }
        }
    }

    /// Emits the write of all that has changed since the hard state `stored`.
    fn emit_write(&mut self, stored: HardState) {
        let mut write = self.raft.next_write(stored);
        if self.next_ticket == 1
            && let Some(earlier) =
                take(&mut self.first_write).prepare(&mut write, &self.raft.log, stored, self.raft.hard_state())
        {
            self.emit_persist(earlier, Vec::new());
        }
        let held = self.raft.start_write();
        self.emit_persist(write, held);
    }

    /// Issues a ticket for a write, and holds the messages in `held` until that write is durable.
    #[inline(always)]
    fn emit_persist(&mut self, write: Write, held: Vec<Message>) {
        let Write {
            hard_state,
            snapshot,
            entries,
            must_sync,
        } = write;
        let ticket = self.next_ticket;
        self.next_ticket += 1;
        self.tickets.push_back((ticket, held));
        let output = |snapshot| Output::Persist {
            ticket,
            hard_state,
            snapshot,
            entries,
            must_sync,
        };
        match snapshot {
            None => self.emit(|| output(None)),
            Some(snapshot) => self.emit(|| output(Some(*snapshot))),
        }
    }

    /// Delivers messages whose write has become durable.
    fn release(&mut self, mut messages: Vec<Message>) {
        for message in &mut messages {
            if message.to == self.raft.id() {
                // A fenced node reports the error on its next input.
                let _ = self.raft.step(message);
            } else {
                self.emit(|| Output::Send(message.take()));
            }
        }
        messages.clear();
        if self.raft.after_append.capacity() == 0 {
            self.raft.after_append = messages;
        }
    }

    // ---- inputs

    /// Advances the node's logical clock by one tick.
    ///
    /// # Errors
    /// [`Error::Corrupt`].
    pub fn tick(&mut self) -> Result<(), Error> {
        self.raft.check_fence()?;
        self.reads.tick(&mut self.raft.reads.lost);
        self.raft.tick()
    }

    /// Processes a message from another member.
    ///
    /// # Errors
    /// Only [`Error::Corrupt`] is fatal: the node must then be stopped. All other errors reject just the message, and
    /// the driver should continue:
    ///
    /// - [`Error::UnknownPeer`]: a response from a removed member. This is normal and harmless.
    /// - [`Error::ProposalDropped`], [`Error::ReadDropped`]: a forwarded proposal or read was dropped. This happens
    ///   during leader changes, and the originator retries.
    /// - [`Error::LocalMessage`], [`Error::InvalidMessage`], [`Error::Membership`]: the sender or the transport is faulty,
    ///   the message is addressed to another member, or this node [lacks the first voters](Stored). That is worth logging.
    /// - [`Error::SnapshotOverdue`]: see [`request_snapshot`](Self::request_snapshot). That is worth logging too.
    #[inline]
    pub fn step(&mut self, mut message: Message) -> Result<(), Error> {
        self.receive(&mut message)
    }

    #[inline]
    fn receive(&mut self, message: &mut Message) -> Result<(), Error> {
        if self.group_id != 0 {
            self.raft.check_fence()?;
            group_id::check(message, self.group_id)?;
        }
        match message.kind {
            MessageKind::ReadIndex | MessageKind::ReadIndexResp => self.step_read(message),
            _ => self.raft.step_from_network(message),
        }
    }

    /// Rule 38: a read completes once, even if its messages are duplicated.
    #[inline(never)]
    fn step_read(&mut self, message: &mut Message) -> Result<(), Error> {
        // This node's own request was forwarded back to it. That takes a leader change, so the read is already lost.
        if message.kind == MessageKind::ReadIndex && message.from == self.id() {
            return self.raft.check_fence();
        }
        let known = self.raft.read_states.len();
        let is_answer = message.kind == MessageKind::ReadIndexResp;
        self.raft.step_from_network(message)?;
        let answered = self.raft.read_states.get(known).filter(|_| is_answer);
        if answered.is_some_and(|read| !self.reads.answer(&read.context)) {
            self.raft.read_states.pop();
        }
        Ok(())
    }

    /// Processes several messages from other members. An error does not stop the remaining messages.
    ///
    /// # Errors
    /// The first error that [`step`](Self::step) returned.
    pub fn step_many(&mut self, messages: impl IntoIterator<Item = Message>) -> Result<(), Error> {
        let mut result = Ok(());
        let mut messages = messages.into_iter();
        while let Some(message) = &mut messages.next() {
            result = result.and(self.receive(message));
        }
        result
    }

    /// Call this when the write with this ticket, and every earlier write, is durable.
    ///
    /// # Errors
    /// [`Error::UnknownTicket`], [`Error::Corrupt`].
    pub fn persisted(&mut self, ticket: Ticket) -> Result<(), Error> {
        self.raft.check_fence()?;
        let known = self.tickets.front().is_some_and(|(first, _)| *first <= ticket) && ticket < self.next_ticket;
        if !known {
            return Err(Error::UnknownTicket(ticket));
        }
        while let Some((first, _)) = self.tickets.front() {
            if *first > ticket {
                break;
            }
            if let Some((_, messages)) = self.tickets.pop_front() {
                self.release(messages);
            }
        }
        self.release_reads();
        self.raft.check_fence()
    }

    /// Call this when the state machine has applied all entries up to `index`. Reporting entries that a snapshot has
    /// since replaced is optional.
    ///
    /// # Errors
    /// [`Error::NotApplying`], [`Error::ConfChangeSkipped`], [`Error::Corrupt`].
    pub fn applied(&mut self, index: u64) -> Result<(), Error> {
        self.raft.check_fence()?;
        let (from, to) = (self.raft.log.applied, self.raft.log.applying);
        if index < from && self.raft.overtaken.is_some() {
            self.raft.forget_overtaken_entries(index);
            return Ok(());
        }
        if index < from || index > to {
            return Err(Error::NotApplying { index, from, to });
        }
        self.raft.check_joint_left(index)?;
        self.conf_changes.trace_skipped(&mut self.raft, index);
        let (size, payload) = self.raft.log.sizes(from + 1, index + 1);
        self.raft.forget_overtaken_entries(index);
        self.raft.applied_to(index, size, payload)?;
        self.release_reads();
        Ok(())
    }

    /// Proposes a command.
    ///
    /// # Errors
    /// [`Error::ProposalDropped`], [`Error::Corrupt`].
    pub fn propose(&mut self, data: impl Into<Data>) -> Result<Proposed, Error> {
        self.propose_entries(Vec::from([Entry::normal(data)]))
    }

    /// Proposes several commands as consecutive entries, either all or none. The result refers to the last entry.
    ///
    /// # Errors
    /// [`Error::ProposalDropped`], [`Error::Corrupt`].
    pub fn propose_batch<D: Into<Data>>(&mut self, commands: impl IntoIterator<Item = D>) -> Result<Proposed, Error> {
        self.propose_entries(commands.into_iter().map(Entry::normal).collect())
    }

    /// Proposes a membership change. An empty change leaves a joint configuration. A forwarded change has succeeded
    /// only once it appears in [`Output::Apply`].
    ///
    /// # Errors
    /// [`Error::ProposalDropped`], also for a change that the leader cannot make now. [`Error::Membership`] on a leader,
    /// for an invalid change. [`Error::Corrupt`].
    pub fn propose_conf_change(&mut self, change: &ConfChangeV2) -> Result<Proposed, Error> {
        self.propose_entries(Vec::from([Entry {
            kind: EntryKind::ConfChangeV2,
            ..Entry::normal(super::wire::encode_change_v2(change))
        }]))
    }

    /// Proposes consecutive entries, either all or none: commands and encoded membership changes, with or without a
    /// [context](Entry::with_context). Their terms and indexes are ignored. The result refers to the last entry.
    ///
    /// # Errors
    /// Those of [`propose_conf_change`](Self::propose_conf_change). [`Error::InvalidMessage`] for a membership change
    /// that cannot be decoded.
    pub fn propose_entries(&mut self, entries: Vec<Entry>) -> Result<Proposed, Error> {
        if entries.is_empty() {
            return Err(Error::ProposalDropped(Dropped::Empty));
        }
        let changes_members = entries.iter().any(Entry::is_conf_change);
        if changes_members {
            self.raft.check_own_conf_changes(&entries)?;
        }
        self.raft.propose(entries)?;
        if changes_members {
            self.conf_changes.proposed();
        }
        if self.raft.role == Role::Leader {
            return Ok(Proposed::At(self.raft.last()));
        }
        self.stamp_forwarded();
        Ok(Proposed::Forwarded(self.raft.lead))
    }

    /// Names the group in the request that was just forwarded, because it may reach another group's leader.
    fn stamp_forwarded(&mut self) {
        if let Some(request) = self.raft.messages.last_mut() {
            group_id::stamp(request, self.group_id);
        }
    }

    /// Applies a committed membership change from [`Output::Apply`], and returns the new membership. To decline a
    /// change, leave out this call or pass a change of node 0, on every member. The empty change with which the
    /// leader itself leaves a joint configuration cannot be declined.
    ///
    /// # Errors
    /// [`Error::Membership`], [`Error::Corrupt`].
    pub fn apply_conf_change(&mut self, change: &ConfChangeV2) -> Result<ConfState, Error> {
        self.raft.check_fence()?;
        self.conf_changes = ConfChangeUse::Applied;
        self.raft.apply_conf_change(change)
    }

    /// Starts a linearizable read. It ends with exactly one [`Output::ReadReady`] or [`Output::ReadLost`] that carries
    /// `context`. A follower's read is lost if the leader changes, or does not respond within twice
    /// [`Config::election_tick`].
    ///
    /// `context` must be unique among all reads of this node, including those before a restart. Otherwise the leader's
    /// response to an earlier read could be mistaken for the response to a later one, which could then be stale. A
    /// random prefix per start, followed by a counter, is enough.
    ///
    /// # Errors
    /// [`Error::ReadDropped`], [`Error::Corrupt`].
    pub fn read_index(&mut self, context: impl Into<Data>) -> Result<(), Error> {
        let context: Data = context.into();
        let mut message = Message::new(MessageKind::ReadIndex);
        let forwarded = (self.raft.role != Role::Leader).then(|| context.clone());
        message.entries = Vec::from([Entry::normal(context)]);
        self.raft.step(&mut message)?;
        if let Some(context) = forwarded {
            self.stamp_forwarded();
            self.fail_reads_of_old_leader();
            let ticks = 2 * self.raft.config.election_tick;
            self.reads.forward(context, (self.raft.term, self.raft.lead), ticks);
        }
        Ok(())
    }

    /// Starts a leadership transfer to `to`. A follower forwards the request to the leader.
    ///
    /// # Errors
    /// [`Error::Corrupt`].
    pub fn transfer_leader(&mut self, to: NodeId) -> Result<(), Error> {
        self.raft.local(MessageKind::TransferLeader, to)
    }

    /// Starts an election now. With lease-based reads, it is delayed until the leader's lease has certainly expired.
    ///
    /// # Errors
    /// [`Error::Corrupt`].
    pub fn campaign(&mut self) -> Result<(), Error> {
        self.raft.local(MessageKind::Hup, NONE)
    }

    /// Makes a follower forget its leader, so that it may vote for another candidate immediately. Has no effect with
    /// lease-based reads.
    ///
    /// # Errors
    /// [`Error::Corrupt`].
    pub fn forget_leader(&mut self) -> Result<(), Error> {
        self.raft.local(MessageKind::ForgetLeader, NONE)
    }

    /// Call this when the last message to `peer` could not be delivered.
    ///
    /// # Errors
    /// [`Error::Corrupt`].
    pub fn report_unreachable(&mut self, peer: NodeId) -> Result<(), Error> {
        self.raft.local(MessageKind::Unreachable, peer)
    }

    /// Call this when sending a snapshot to `peer` has succeeded or failed. Without this report, the leader pauses
    /// replication to `peer` for ten times [`Config::election_tick`] and then resends the snapshot.
    /// The wait doubles with each
    /// attempt.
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

    /// Call this when the application has taken a snapshot at an applied index. The node sends it to members that are
    /// too far behind.
    ///
    /// # Errors
    /// [`Error::UselessSnapshot`], [`Error::Corrupt`]. [`Error::InvalidSnapshot`] unless the snapshot's term equals
    /// [`term_at`](Self::term_at) for its index, and its membership is the one as of that index.
    pub fn snapshot_taken(&mut self, snapshot: Snapshot) -> Result<(), Error> {
        self.raft.check_fence()?;
        self.raft.snapshot_taken(snapshot)
    }

    /// Drops the entries up to and including `index` from the in-memory log. They must be applied and durable.
    ///
    /// # Errors
    /// [`Error::NotCompactable`], [`Error::Corrupt`].
    pub fn compact(&mut self, index: u64) -> Result<(), Error> {
        self.raft.check_fence()?;
        self.raft
            .log
            .compact(index)
            .then_some(())
            .ok_or(Error::NotCompactable(index))
    }

    /// Passes the entries that [`Output::Fetch`] requested: the one at `previous` first, then as many of the following
    /// ones as are available. Pass an empty list if they no longer exist.
    ///
    /// # Errors
    /// [`Error::InvalidMessage`] if the entries are not consecutive, [`Error::Corrupt`].
    pub fn entries_fetched(&mut self, to: NodeId, entries: Vec<Entry>) -> Result<(), Error> {
        self.raft.check_fence()?;
        self.raft.entries_fetched(to, entries)
    }

    /// Requests a snapshot from the leader, for when this node's own state is unusable. A raft-rs extension.
    ///
    /// The request lasts until the snapshot arrives or the node restarts, and is repeated to each later leader. Until
    /// then the node refuses entries once it has one of the leader's term. It may still apply entries and win an
    /// election, so serve nothing from its state, and transfer leadership away if it leads.
    ///
    /// An etcd leader never answers. If a leader still sends entries after 20 election timeouts, [`step`](Self::step)
    /// reports that with [`Error::SnapshotOverdue`].
    ///
    /// # Errors
    /// [`Error::ProposalDropped`] on the leader, while no leader is known, or while a snapshot is being installed.
    pub fn request_snapshot(&mut self) -> Result<(), Error> {
        self.raft.check_fence()?;
        self.raft.request_snapshot()
    }

    /// Assigns members to commit groups for [`Config::group_commit`]. Each pair is a node ID and a group; group 0 means
    /// none.
    pub fn assign_commit_groups(&mut self, groups: &[(NodeId, u64)]) {
        self.raft.assign_commit_groups(groups);
    }

    /// Overrides the randomized election timeout, in ticks, until the node next draws one. For tests and teaching, to
    /// control which node starts an election first.
    pub fn set_election_timeout(&mut self, ticks: u64) {
        self.raft.election_timeout = ticks.max(1);
    }

    /// Makes the node violate a safety rule, or follow it again. For tests and teaching, to show the consequences.
    #[cfg(feature = "broken-rules")]
    pub fn break_rule(&mut self, rule: BrokenRule, broken: bool) {
        self.raft.rules.set(rule, broken);
    }

    // ---- queries

    /// Returns the node ID.
    pub fn id(&self) -> NodeId {
        self.raft.id()
    }

    /// Returns the node's role and the leader that it knows of.
    pub fn soft_state(&self) -> SoftState {
        self.raft.soft_state()
    }

    /// Returns the current term: the latest that the node has seen.
    pub fn term(&self) -> u64 {
        self.raft.term
    }

    /// Returns the current term, vote and commit index, which may not be durable yet.
    pub fn hard_state(&self) -> HardState {
        self.raft.hard_state()
    }

    /// Returns the term and index of the last log entry.
    pub fn last(&self) -> EntryId {
        self.raft.last()
    }

    /// Returns the current membership: voters and learners.
    pub fn membership(&self) -> &Membership {
        &self.raft.members.config
    }

    /// Returns the current membership in the form in which a snapshot stores it.
    pub fn conf_state(&self) -> ConfState {
        self.membership().conf_state()
    }

    /// Returns a copy of the node's status, for monitoring and tests.
    pub fn status(&self) -> Status {
        Status::of(&self.raft)
    }

    /// Returns the in-memory entries from `low` up to but excluding `high`, in their stored form, with contexts. The
    /// result is empty if `low` is compacted.
    pub fn entries(&self, low: u64, high: u64) -> Vec<Entry> {
        self.raft.log.slice(low, high, u64::MAX)
    }

    /// Returns the [context](Entry::with_context) of the entry at `index`, which is empty if it has none. The result is
    /// `None` if the entry is beyond the end of the log, or a compaction or a snapshot has replaced it.
    pub fn context_at(&self, index: u64) -> Option<&[u8]> {
        self.raft.log.entry(index).map(Entry::context)
    }

    /// Returns the term of the entry at `index`, or `None` if it is compacted or beyond the end of the log.
    pub fn term_at(&self, index: u64) -> Option<u64> {
        self.raft.log.term(index)
    }

    // ---- saving and restoring

    /// Serializes the node's complete state, including unpolled outputs and outstanding tickets.
    /// [`from_state`](Self::from_state) restores a node that behaves identically, in any language, on any platform,
    /// and in later releases.
    ///
    /// Use it to move, inspect or branch a running node. After a crash, restart from [`Stored`] instead: only that is
    /// sure to hold the votes and acknowledgements that were sent.
    pub fn state(&self) -> Vec<u8> {
        self.to_bytes()
    }

    /// Restores a node from the bytes that [`state`](Self::state) returned.
    ///
    /// Arbitrary bytes are safe to pass, but the checksum does not authenticate them: forged bytes with a valid
    /// checksum control the node's state.
    ///
    /// # Errors
    /// [`Error::State`].
    pub fn from_state(state: &[u8]) -> Result<Self, Error> {
        Self::from_bytes(state)
    }

    /// Returns a hash of [`state`](Self::state), which is the same on every platform and in every language. It equals
    /// the state's last eight bytes, read as little-endian.
    pub fn state_hash(&self) -> u64 {
        self.hash()
    }
}

impl Machine for Node {
    const KIND: u8 = b'N';

    fn is_valid(&self) -> bool {
        self.raft.is_valid()
            && self.tickets.iter().is_sorted_by(|(one, _), (next, _)| one < next)
            && self.tickets.back().is_none_or(|(last, _)| *last < self.next_ticket)
            && self.next_ticket < super::node::dispatch::LIMIT
            && self.reads.is_valid()
            && !self
                .outputs
                .iter()
                .any(|output| matches!(output, Output::Apply(entries) if entries.is_empty()))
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

saved!(enum Output {
    0 => Send(message),
    1 => Persist { ticket, hard_state, snapshot, entries, must_sync },
    2 => Apply(entries),
    3 => ReadReady { index, context },
    4 => ReadLost { context },
    5 => RoleChanged { role, lead, term },
    6 => Fetch { to, previous, end },
    7 => Trace(trace),
});
saved!(struct Node { raft, previous_state, outputs, next_ticket, tickets } later {
    reads, unused, group_id, first_write, conf_changes
});

#[cfg(feature = "serde")]
impl serde::Serialize for Node {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        super::node::saved::as_serde::serialize(self, serializer)
    }
}

#[cfg(feature = "serde")]
impl<'de> serde::Deserialize<'de> for Node {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        super::node::saved::as_serde::deserialize(deserializer)
    }
}

/// The status of a Raft node, for monitoring and tests.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Status {
    /// The node ID.
    pub id: NodeId,
    /// The node's role.
    pub role: Role,
    /// The leader's ID, or [`NONE`] (0) if no leader is known.
    pub lead: NodeId,
    /// The current term, vote and commit index, which may not be durable yet.
    pub hard_state: HardState,
    /// The log's durable, committed and applied positions.
    pub log: LogSummary,
    /// The index of the first entry that is still in memory.
    pub first_index: u64,
    /// The term and index of the last log entry.
    pub last: EntryId,
    /// The current membership: voters and learners.
    pub config: Membership,
    /// The replication progress of each member. Empty unless this node is the leader.
    pub progress: Vec<(NodeId, Progress)>,
    /// The votes received so far in the current election: each voter's ID, and whether it granted the vote.
    pub votes: Vec<(NodeId, bool)>,
    /// The target of the leadership transfer in progress, or [`NONE`] (0).
    pub transferee: NodeId,
    /// The ticks since the last message from the leader or, on a leader, since the last quorum check.
    pub election_elapsed: u64,
    /// The current randomized election timeout, in ticks.
    pub election_timeout: u64,
    /// The error message if the node is fenced and rejects all input.
    pub fenced: Option<String>,
}

impl Status {
    pub(super) fn of(raft: &Raft) -> Self {
        let leads = raft.role == Role::Leader;
        let progress = raft.members.iter().filter(|_| leads);
        Self {
            id: raft.id(),
            role: raft.role,
            lead: raft.lead,
            hard_state: raft.hard_state(),
            log: raft.log.summary(),
            first_index: raft.log.first_index(),
            last: raft.log.last(),
            config: raft.members.config.clone(),
            progress: progress.map(|(id, progress)| (id, progress.clone())).collect(),
            votes: raft.votes.clone(),
            transferee: raft.transferee,
            election_elapsed: raft.election_elapsed,
            election_timeout: raft.election_timeout,
            fenced: raft.check_fence().err().map(|error| alloc::format!("{error}")),
        }
    }
}

#[cfg(test)]
mod tests {
    use core::assert_matches;

    use super::*;

    #[test]
    fn a_state_with_an_empty_batch_to_apply_is_refused() {
        let mut node = Node::without_group_id(Config::new(1, 1), Stored::group(&[1])).unwrap();
        assert!(Node::from_state(&node.state()).is_ok());
        node.outputs.push_back(Output::Apply(Vec::new()));
        assert_matches!(Node::from_state(&node.state()), Err(Error::State { .. }));
    }
}
