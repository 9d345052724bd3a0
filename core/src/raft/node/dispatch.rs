//! Message dispatch: the term check, then the handler for the node's role.

use super::state::{Raft, Role, Wait};
use crate::raft::config::ReadOnly;
use crate::raft::error::Error;
use crate::raft::message::{Message, MessageKind, NONE};
use crate::raft::replication::log::{EntryId, encoded_sizes, payload_sizes};
use crate::raft::trace::{Dropped, Trace};

/// An upper bound that no real term or log index reaches. Larger values are invalid, and incrementing them could
/// overflow.
pub(crate) const LIMIT: u64 = 1 << 63;

/// The same bound for a message. It is lower, so that a node's own elections and appends cannot reach [`LIMIT`].
pub(crate) const MESSAGE_LIMIT: u64 = LIMIT / 2;

/// The error text for a message with a term or index of [`MESSAGE_LIMIT`] or more.
pub(crate) const OUT_OF_RANGE: &str = "a term or index is 2^62 or more";

const MISDELIVERED: &str = "it is addressed to another member, whose address this node may have taken over";

const NO_FIRST_VOTERS: &str =
    "its log does not name the group's first voters; start this member with the conf_state that they started with";

impl Raft {
    /// Processes a message from another member. Rejects local-only kinds.
    #[inline]
    pub(crate) fn step_from_network(&mut self, message: &mut Message) -> Result<(), Error> {
        self.check_fence()?;
        if message.kind.is_local() {
            return Err(Error::LocalMessage(message.kind));
        }
        // Rule 44: a leader's commit index holds only for the log of the member that it is sent to. A proposal is meant
        // for whichever member leads.
        let is_proposal_for_leader = message.kind == MessageKind::Prop && self.role == Role::Leader;
        if message.to != NONE && message.to != self.id() && !is_proposal_for_leader {
            return Err(Error::InvalidMessage(message.kind, MISDELIVERED));
        }
        if message.kind.is_response() && self.members.get(message.from).is_none() {
            return Err(Error::UnknownPeer(message.from));
        }
        // Without a term, a vote or acknowledgement would skip the term check and count in any term.
        let refusal = message.kind == MessageKind::PreVoteResp && message.reject;
        if message.term == 0 && message.kind.needs_term() && !refusal {
            return Err(Error::InvalidMessage(message.kind, "it has no term"));
        }
        if message.index == 0 && message.kind == MessageKind::App && self.would_miss_first_voters(message) {
            return Err(Error::InvalidMessage(message.kind, NO_FIRST_VOTERS));
        }
        if message.reject && message.term < MESSAGE_LIMIT {
            self.compare_commit_indexes(message);
        }
        self.step(message)
    }

    /// Returns whether this node knows no voters, and the start of the log does not add any, as that of etcd's `Bootstrap`
    /// does. The node would take the members that are added later for the whole group, and could elect itself.
    fn would_miss_first_voters(&self, append: &Message) -> bool {
        self.members.config.incoming.is_empty() && append.entries.first().is_some_and(|entry| !entry.is_conf_change())
    }

    /// Takes the message's entries, snapshot and context if it needs them. A message is too large to move cheaply.
    pub(crate) fn step(&mut self, message: &mut Message) -> Result<(), Error> {
        self.check_fence()?;
        let numbers = [message.term, message.index, message.commit, message.reject_hint];
        if numbers.iter().any(|&number| number >= MESSAGE_LIMIT) {
            return Err(Error::InvalidMessage(message.kind, OUT_OF_RANGE));
        }
        if message.term != 0 && message.term != self.term && !self.accept_term(message)? {
            return Ok(());
        }
        match message.kind {
            MessageKind::Hup => self.hup(),
            MessageKind::StorageAppendResp => self.handle_storage_append(message),
            MessageKind::StorageApplyResp => self.handle_storage_apply(message),
            MessageKind::Vote | MessageKind::PreVote => self.handle_vote(message),
            _ => match self.role {
                Role::Leader => self.step_leader(message),
                Role::Follower => self.step_follower(message),
                Role::PreCandidate | Role::Candidate => self.step_candidate(message),
            },
        }
    }

    /// Handles a message of another term (§5.1 of the paper). Returns whether it should be processed further.
    fn accept_term(&mut self, message: &Message) -> Result<bool, Error> {
        use MessageKind as Kind;

        let (kind, from, term) = (message.kind, message.from, self.term);
        let message_term = message.term;
        if message_term > term {
            let is_vote_request = matches!(kind, Kind::Vote | Kind::PreVote);
            if is_vote_request && self.ignores_in_lease(message) {
                return Ok(false);
            }
            // Rule 7: a pre-vote and its grant carry a future term. Only a rejection shows that a higher term exists.
            let about_future = kind == Kind::PreVote || (kind == Kind::PreVoteResp && !message.reject);
            if !about_future {
                self.tracer.emit(|| Trace::HigherTerm {
                    kind,
                    from,
                    term,
                    message_term,
                });
                let from_leader = matches!(kind, Kind::App | Kind::Heartbeat | Kind::Snap);
                let timer = (self.election_elapsed, self.election_timeout);
                let keeps_timer = kind == Kind::Vote && self.role != Role::Leader;
                let is_vote_overdue = self.awaits_own_vote() && self.election_elapsed >= self.election_timeout;
                self.become_follower(message_term, if from_leader { from } else { NONE });
                if is_vote_overdue {
                    self.postpone_campaign();
                } else if keeps_timer && self.vote_refusal(message).is_some() {
                    // Rule 41: only a granted vote restarts the timer, or a candidate that cannot win would delay the others.
                    (self.election_elapsed, self.election_timeout) = timer;
                }
            }
            return Ok(true);
        }
        match kind {
            // Rule 6: a node that cannot campaign sends nothing else from which the sender could learn the term.
            Kind::Heartbeat | Kind::App => {
                self.send(Kind::AppResp, from);
            }
            Kind::PreVote | Kind::Vote => self.refuse_stale_request(message),
            Kind::StorageAppendResp => {
                // Rule 20: the written entries may have been replaced since.
                if message.index != 0 {
                    self.tracer.emit(|| Trace::StaleAppendIgnored { term, message_term });
                }
                if let Some(snapshot) = &message.snapshot {
                    self.applied_snapshot(snapshot.metadata.index)?;
                }
            }
            _ => self.tracer.emit(|| Trace::LowerTermIgnored {
                kind,
                from,
                term,
                message_term,
            }),
        }
        Ok(false)
    }

    fn handle_storage_append(&mut self, message: &Message) -> Result<(), Error> {
        if message.index != 0 {
            let id = EntryId {
                term: message.log_term,
                index: message.index,
            };
            self.log.stable_to(id, &mut self.tracer);
            if self.role == Role::Leader {
                self.wait = Wait::default();
            }
        }
        match &message.snapshot {
            Some(snapshot) => self.applied_snapshot(snapshot.metadata.index),
            None => Ok(()),
        }
    }

    fn handle_storage_apply(&mut self, message: &Message) -> Result<(), Error> {
        let Some(last) = message.entries.last() else {
            return Ok(());
        };
        let (size, payload) = (encoded_sizes(&message.entries), payload_sizes(&message.entries));
        self.forget_overtaken_entries(last.index);
        self.applied_to(last.index, size, payload)
    }

    #[inline(always)]
    fn step_leader(&mut self, message: &mut Message) -> Result<(), Error> {
        match message.kind {
            MessageKind::Beat => self.broadcast_heartbeat(),
            MessageKind::CheckQuorum => self.check_quorum(),
            MessageKind::Prop => return self.propose_as_leader(core::mem::take(&mut message.entries)),
            MessageKind::ReadIndex => self.handle_read(message),
            MessageKind::ForgetLeader => {}
            _ if self.members.get(message.from).is_none() => {
                self.tracer.emit(|| Trace::NoProgress { peer: message.from });
            }
            MessageKind::AppResp if message.index > self.log.last_index() => {
                return Err(Error::InvalidMessage(
                    message.kind,
                    "its index is beyond the leader's last index",
                ));
            }
            MessageKind::AppResp => self.handle_append_response(message),
            MessageKind::HeartbeatResp => self.handle_heartbeat_response(message),
            MessageKind::SnapStatus => self.handle_snapshot_status(message),
            MessageKind::Unreachable => self.handle_unreachable(message),
            MessageKind::TransferLeader => self.handle_transfer(message),
            _ => {}
        }
        Ok(())
    }

    #[inline(always)]
    fn step_follower(&mut self, message: &mut Message) -> Result<(), Error> {
        match message.kind {
            MessageKind::Prop => self.forward_proposal(message),
            MessageKind::App | MessageKind::Heartbeat | MessageKind::Snap => {
                self.election_elapsed = 0;
                self.lead = message.from;
                self.step_from_leader(message)
            }
            MessageKind::TransferLeader => self.forward_transfer(message),
            MessageKind::ForgetLeader => {
                self.forget_leader();
                Ok(())
            }
            MessageKind::TimeoutNow => self.handle_timeout_now(message),
            MessageKind::ReadIndex => {
                message.term = 0;
                self.forward_read(message)
            }
            MessageKind::ReadIndexResp => self.handle_read_response(message),
            _ => Ok(()),
        }
    }

    #[inline(always)]
    fn step_candidate(&mut self, message: &mut Message) -> Result<(), Error> {
        // Rule 8: pre-votes and votes are counted separately.
        let awaited = match self.role {
            Role::PreCandidate => MessageKind::PreVoteResp,
            _ => MessageKind::VoteResp,
        };
        match message.kind {
            MessageKind::Prop => Err(self.dropped(Dropped::NoLeader)),
            MessageKind::ReadIndex => self.forward_read(message),
            // Another node has won this term.
            MessageKind::App | MessageKind::Heartbeat | MessageKind::Snap => {
                self.become_follower(message.term, message.from);
                self.step_from_leader(message)
            }
            MessageKind::TimeoutNow => self.handle_timeout_now(message),
            kind if kind == awaited => self.handle_vote_response(message),
            _ => Ok(()),
        }
    }

    #[inline(always)]
    fn step_from_leader(&mut self, message: &mut Message) -> Result<(), Error> {
        self.promise_lease();
        match message.kind {
            MessageKind::App => self.handle_append(message),
            MessageKind::Heartbeat => self.handle_heartbeat(message),
            _ => self.handle_snapshot(message),
        }
    }

    fn forward_proposal(&mut self, message: &Message) -> Result<(), Error> {
        if self.lead == NONE {
            return Err(self.dropped(Dropped::NoLeader));
        }
        if self.config.disable_proposal_forwarding {
            return Err(self.dropped(Dropped::NotForwarded { lead: self.lead }));
        }
        self.forward(message);
        Ok(())
    }

    /// Forgets a leader that the application knows to be down, so that this node may vote for another immediately.
    pub(crate) fn forget_leader(&mut self) {
        // The old leader may still serve reads under its lease.
        if self.config.read_only == ReadOnly::LeaseBased {
            self.tracer.emit(|| Trace::ForgetLeaderRefused);
        } else if self.lead != NONE && self.role == Role::Follower {
            let (lead, term) = (self.lead, self.term);
            self.tracer.emit(|| Trace::LeaderForgotten { lead, term });
            self.lead = NONE;
        }
    }
}
