//! Linearizable reads with ReadIndex: a read waits for an index that covers every write acknowledged before it (§6.4 of
//! the dissertation).

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use crate::raft::broken_rules::BrokenRule;
use crate::raft::error::Error;
use crate::raft::message::{Data, Entry, Message, MessageKind, NONE, NodeId};
use crate::raft::node::dispatch::LIMIT;
use crate::raft::node::saved::saved;
use crate::raft::node::state::{Raft, Role};
use crate::raft::trace::Trace;

/// A confirmed read, which may be served as soon as `index` is applied.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ReadState {
    /// The leader's commit index when it handled the read.
    pub index: u64,
    /// The context that was passed to `read_index`.
    pub context: Data,
}

/// The reads that wait for a quorum to confirm the leadership.
///
/// Rule 30: the leader numbers the rounds itself. If a client's context identified a round, a late response to an
/// earlier round with the same context would confirm a later one, and a read could be stale (etcd #20418).
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Reads {
    pub(crate) round: u64,
    /// The latest round that each member has acknowledged.
    answered: Vec<(NodeId, u64)>,
    waiting: VecDeque<Waiting>,
    /// Reads from before the first commit of the term.
    postponed: Vec<Message>,
    /// The contexts of local reads that failed because leadership ended first.
    pub(crate) lost: Vec<Data>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Waiting {
    round: u64,
    index: u64,
    from: NodeId,
    context: Data,
}

impl Reads {
    pub(crate) fn new() -> Self {
        Self {
            round: 0,
            answered: Vec::new(),
            waiting: VecDeque::new(),
            postponed: Vec::new(),
            lost: Vec::new(),
        }
    }

    /// Checks the invariants that the code relies on.
    pub(crate) fn is_valid(&self) -> bool {
        self.round < LIMIT && self.waiting.iter().all(|read| read.round <= self.round)
    }

    pub(crate) fn answered(&self, id: NodeId) -> u64 {
        self.answered
            .iter()
            .find(|(other, _)| *other == id)
            .map_or(0, |(_, round)| *round)
    }

    fn answer(&mut self, id: NodeId, round: u64) {
        match self.answered.iter_mut().find(|(other, _)| *other == id) {
            Some((_, last)) => *last = round.max(*last),
            None => self.answered.push((id, round)),
        }
    }
}

fn context(message: &Message) -> Data {
    message
        .entries
        .first()
        .map_or_else(|| Data::from([]), |entry| entry.data.clone())
}

impl Raft {
    /// Returns the context for heartbeats: the current round, if a read or the lease needs the responses.
    pub(crate) fn heartbeat_context(&self) -> Vec<u8> {
        match self.uses_lease() || !self.reads.waiting.is_empty() {
            true => self.reads.round.to_le_bytes().to_vec(),
            false => Vec::new(),
        }
    }

    /// Handles a read request on the leader.
    pub(crate) fn handle_read(&mut self, message: &Message) {
        // Rule 31: even a single voter waits for the term's first commit. An entry that was acknowledged before a
        // restart may be in the log without being known as committed.
        if !self.committed_in_term() {
            self.tracer.emit(|| Trace::ReadPostponed);
            self.reads.postponed.push(message.clone());
            return;
        }
        let (from, index, context) = (message.from, self.log.committed, context(message));
        if self.members.config.is_singleton() && self.members.config.is_voter(self.id())
            || self.holds_lease()
            || self.rules.broken(BrokenRule::ReadWithoutAsking)
        {
            self.answer_read(from, index, context);
            return;
        }
        // Rule 30: a read may join a round only before the round's first heartbeat has left.
        self.reads.round += u64::from(!self.has_unsent_read_round());
        self.reads.waiting.push_back(Waiting {
            round: self.reads.round,
            index,
            from,
            context,
        });
        if !self.config.coalesce_appends {
            self.send_read_round();
        }
    }

    /// Returns whether reads wait for a round that is sent when outputs are next drained. The leader acknowledges a
    /// round itself when it sends it.
    #[inline]
    pub(crate) fn has_unsent_read_round(&self) -> bool {
        self.reads
            .waiting
            .back()
            .is_some_and(|read| read.round > self.reads.answered(self.id()))
    }

    pub(crate) fn send_read_round(&mut self) {
        self.reads.answer(self.id(), self.reads.round);
        self.broadcast_heartbeat();
        // A sole voter needs no response, even in a joint configuration.
        if self.members.config.incoming.as_slice() == [self.id()] {
            self.answer_confirmed_reads();
        }
    }

    /// Resumes the postponed reads once an entry of the current term is committed.
    pub(crate) fn release_postponed_reads(&mut self) {
        if self.reads.postponed.is_empty() || !self.committed_in_term() {
            return;
        }
        for message in core::mem::take(&mut self.reads.postponed) {
            self.handle_read(&message);
        }
    }

    /// Handles a heartbeat response, which acknowledges its read round and all earlier ones.
    pub(crate) fn handle_read_acknowledgement(&mut self, message: &Message) {
        let Ok(round) = <[u8; 8]>::try_from(message.context.as_slice()) else {
            return;
        };
        let round = u64::from_le_bytes(round);
        if round > self.reads.round {
            return;
        }
        self.reads.answer(message.from, round);
        self.answer_confirmed_reads();
    }

    /// Answers the reads whose round a quorum has acknowledged.
    pub(crate) fn answer_confirmed_reads(&mut self) {
        let confirmed = self.members.config.committed(|id| self.reads.answered(id));
        while self.reads.waiting.front().is_some_and(|read| read.round <= confirmed)
            && let Some(read) = self.reads.waiting.pop_front()
        {
            self.answer_read(read.from, read.index, read.context);
        }
    }

    fn answer_read(&mut self, from: NodeId, index: u64, context: Data) {
        if from == NONE || from == self.id() {
            self.read_states.push(ReadState { index, context });
            return;
        }
        let sent = self.send(MessageKind::ReadIndexResp, from);
        sent.index = index;
        sent.entries = Vec::from([Entry::normal(context)]);
    }

    /// Handles the leader's response to a read that this node forwarded.
    pub(crate) fn handle_read_response(&mut self, message: &Message) -> Result<(), Error> {
        if message.entries.len() != 1 {
            return Err(Error::InvalidMessage(message.kind, "expected exactly one entry"));
        }
        self.read_states.push(ReadState {
            index: message.index,
            context: context(message),
        });
        Ok(())
    }

    /// Forwards a read from a follower to the leader.
    pub(crate) fn forward_read(&mut self, message: &Message) -> Result<(), Error> {
        if self.lead == NONE || self.role == Role::Candidate || self.role == Role::PreCandidate {
            let term = self.term;
            self.tracer.emit(|| Trace::ReadDropped { term });
            return Err(Error::ReadDropped);
        }
        self.forward(message);
        Ok(())
    }

    /// Drops all waiting reads when leadership ends. Local reads are reported as lost.
    pub(crate) fn drop_reads(&mut self) {
        let me = self.id();
        let own = |from| from == NONE || from == me;
        let reads = &mut self.reads;
        let waiting = reads.waiting.drain(..).map(|read| (read.from, read.context));
        let postponed = reads
            .postponed
            .drain(..)
            .map(|message| (message.from, context(&message)));
        let lost = waiting
            .chain(postponed)
            .filter(|(from, _)| own(*from))
            .map(|(_, context)| context);
        reads.lost.extend(lost);
        reads.answered.clear();
    }
}

saved!(struct ReadState { index, context });
saved!(struct Reads { round, answered, waiting, postponed, lost });
saved!(struct Waiting { round, index, from, context });
