//! The node's state and its role transitions (§5.1 of the paper; etcd's `raft` and `become*`).

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::dispatch::LIMIT;
use super::saved::saved;
use crate::raft::broken_rules::{BrokenRule, Rules};
use crate::raft::config::{Config, Stored};
use crate::raft::error::Error;
use crate::raft::membership::configuration::Members;
use crate::raft::message::{Entry, HardState, Message, MessageKind, NONE, NodeId};
use crate::raft::random::Random;
use crate::raft::reads::lease::Lease;
use crate::raft::reads::read_index::{ReadState, Reads};
use crate::raft::replication::log::{Conflict, EntryId, Log};
use crate::raft::replication::progress::Window;
use crate::raft::snapshots::install::SnapshotTimer;
use crate::raft::snapshots::superseded_entries::Overtaken;
use crate::raft::trace::{Trace, Tracer};

/// A leader's wait for its disk (rule 45), or a follower's for a snapshot that it has requested (rule 43). It has its
/// default value while neither waits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Wait {
    pub(crate) ticks: u64,
    /// The index of the empty entry with which a leader times the others' disks, or 0.
    pub(crate) probe: u64,
}

saved!(struct Wait { ticks, probe });

/// The role of a Raft node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Role {
    /// A node that receives entries from a leader, or waits for one.
    #[default]
    Follower,
    /// A node that requests pre-votes to learn whether it could win an election.
    PreCandidate,
    /// A node that requests votes in an election.
    Candidate,
    /// The node that accepts proposals and replicates the log.
    Leader,
}

/// A node's role and the leader that it knows of. This state is not persisted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct SoftState {
    /// The leader's ID, or [`NONE`] (0) if no leader is known.
    pub lead: NodeId,
    /// The node's role.
    pub role: Role,
}

/// The complete protocol state. [`Node`](crate::raft::Node) and [`ReadyNode`](crate::raft::ReadyNode) wrap it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Raft {
    pub(crate) config: Config,
    /// Never decreases. It is durable before any vote or acknowledgement of this term is sent.
    pub(crate) term: u64,
    /// The candidate that has this node's vote in `term`, or `NONE`. Once set, it changes only with the term.
    pub(crate) vote: NodeId,
    /// The leader of `term`, or `NONE`. It is this node exactly while `role` is `Leader`.
    pub(crate) lead: NodeId,
    pub(crate) role: Role,
    pub(crate) log: Log,
    /// The configuration of the last applied change, not of the last appended one.
    pub(crate) members: Members,
    /// The votes of this election, by voter. Only a voter's first response counts.
    pub(crate) votes: Vec<(NodeId, bool)>,
    /// Whether `members` has this node as a learner.
    pub(crate) is_learner: bool,
    /// Messages that may be sent immediately.
    pub(crate) messages: Vec<Message>,
    /// Votes and acknowledgements, which are sent only once the state they depend on is durable (rule 2).
    pub(crate) after_append: Vec<Message>,
    pub(crate) reads: Reads,
    pub(crate) read_states: Vec<ReadState>,
    /// The target of the leadership transfer in progress, or `NONE`.
    pub(crate) transferee: NodeId,
    /// The next membership change is accepted only once this index is applied: one change at a time (rule 24).
    pub(crate) pending_conf_index: u64,
    /// The payload bytes that are proposed and not applied. An estimate: it is reset to 0 in each term.
    pub(crate) uncommitted_size: u64,
    /// The ticks since the last message from the leader or, on a leader, since the last quorum check.
    pub(crate) election_elapsed: u64,
    /// On a leader, the ticks since its last heartbeat.
    pub(crate) heartbeat_elapsed: u64,
    /// Drawn at each change of role or term: at least `Config::election_tick`, and less than twice that.
    pub(crate) election_timeout: u64,
    pub(crate) random: Random,
    /// Not 0 from a call of `request_snapshot` until a snapshot arrives.
    pub(crate) request_snapshot: u64,
    /// Whether there may be new entries or a new commit index to send when outputs are next drained.
    pub(crate) append_pending: bool,
    /// Members that wait for entries from outside the window.
    pub(crate) fetches: VecDeque<NodeId>,
    /// The safety violation that fenced the node, and its last log index at that time.
    pub(crate) fenced: Option<(Conflict, u64)>,
    pub(crate) tracer: Tracer,
    pub(crate) rules: Rules,
    pub(crate) overtaken: Option<Overtaken>,
    pub(crate) snapshot_timers: Vec<SnapshotTimer>,
    pub(crate) lease: Lease,
    pub(crate) wait: Wait,
}

impl Raft {
    pub(crate) fn new(config: Config, stored: Stored, rules: Rules) -> Result<Self, Error> {
        config.validate().map_err(Error::Config)?;
        let window = Window {
            messages: config.max_inflight_msgs,
            bytes: config.max_inflight_bytes,
        };
        let stored = stored.recovered(!config.disable_conf_change_validation, rules)?;
        let tracer = Tracer {
            on: config.trace,
            ..Tracer::default()
        };
        let log = Log::new(stored.snapshot, stored.entries, config.applying_limit());
        let last = log.last_index();
        let mut raft = Self {
            term: 0,
            vote: NONE,
            lead: NONE,
            role: Role::Follower,
            log,
            members: Members::with_window(window),
            votes: Vec::new(),
            is_learner: false,
            messages: Vec::new(),
            after_append: Vec::new(),
            reads: Reads::new(),
            read_states: Vec::new(),
            transferee: NONE,
            pending_conf_index: 0,
            uncommitted_size: 0,
            election_elapsed: 0,
            heartbeat_elapsed: 0,
            election_timeout: 0,
            random: Random::new(config.seed ^ config.id.rotate_left(32)),
            request_snapshot: 0,
            append_pending: false,
            fetches: VecDeque::new(),
            fenced: None,
            tracer,
            rules,
            overtaken: None,
            snapshot_timers: Vec::new(),
            lease: Lease::default(),
            wait: Wait::default(),
            config,
        };
        let members = match Members::restore(window, &stored.conf_state, last) {
            Ok(members) => members,
            Err(_) if stored.conf_state.voters.contains(&NONE) => {
                return Err(Error::Stored("a voter has the node id 0, but ids start at 1"));
            }
            Err(error) => return Err(Error::Membership(error)),
        };
        raft.switch_members(members);
        let HardState { term, vote, commit } = stored.hard_state;
        (raft.term, raft.vote, raft.log.committed) = (term, vote, commit);
        raft.log.applied = raft.log.applied.max(stored.applied);
        raft.log.applying = raft.log.applied;
        raft.become_follower(raft.term, NONE);
        raft.restore_lease_promise();
        let (term, committed, applied) = (raft.term, raft.log.committed, raft.log.applied);
        let (voters, last) = (raft.members.config.voters(), raft.log.last());
        raft.tracer.emit(|| Trace::Started {
            voters: voters.as_slice().to_vec(),
            term,
            committed,
            applied,
            last,
        });
        Ok(raft)
    }

    pub(crate) fn id(&self) -> NodeId {
        self.config.id
    }

    pub(crate) fn hard_state(&self) -> HardState {
        HardState {
            term: self.term,
            vote: self.vote,
            commit: self.log.committed,
        }
    }

    pub(crate) fn soft_state(&self) -> SoftState {
        SoftState {
            lead: self.lead,
            role: self.role,
        }
    }

    /// Queues a message of the current term, and returns it for its other fields to be set in place.
    ///
    /// Rule 2: votes and acknowledgements wait until the state they depend on is durable. This includes rejections,
    /// and the node's votes and acknowledgements to itself.
    #[inline]
    pub(crate) fn send(&mut self, kind: MessageKind, to: NodeId) -> &mut Message {
        let (from, term) = (self.id(), self.term);
        let queue = match kind {
            MessageKind::AppResp
            | MessageKind::VoteResp
            | MessageKind::PreVoteResp
            | MessageKind::StorageAppendResp => &mut self.after_append,
            _ => &mut self.messages,
        };
        let position = queue.len();
        // Unlike `push`, this builds the message in the queue.
        queue.extend(core::iter::once_with(|| Message {
            from,
            term,
            ..Message::to(kind, to)
        }));
        &mut queue[position]
    }

    /// Sends a request on to the leader, under its original sender. Proposals and reads have no term.
    pub(crate) fn forward(&mut self, message: &Message) {
        self.messages.push(Message {
            to: self.lead,
            from: if message.from == NONE { self.id() } else { message.from },
            term: if message.kind == MessageKind::TransferLeader {
                self.term
            } else {
                message.term
            },
            ..message.clone()
        });
    }

    /// Rule 12: resets all state that belongs to a term or a role.
    fn reset(&mut self, term: u64) {
        if self.term != term {
            self.term = term;
            self.vote = NONE;
        }
        self.lead = NONE;
        self.election_elapsed = 0;
        self.heartbeat_elapsed = 0;
        self.draw_election_timeout();
        self.transferee = NONE;
        self.votes.clear();
        let (id, last) = (self.id(), self.log.last_index());
        for (member, progress) in self.members.iter_mut() {
            progress.state = crate::raft::replication::progress::ProgressState::Probe;
            progress.matched = if member == id { last } else { 0 };
            progress.next = last + 1;
            progress.sent_commit = 0;
            progress.pending_snapshot = 0;
            progress.recent_active = false;
            progress.flow_paused = false;
            progress.inflights.clear();
        }
        self.pending_conf_index = 0;
        self.uncommitted_size = 0;
        self.append_pending = false;
        self.fetches.clear();
        self.snapshot_timers.clear();
        self.wait = Wait::default();
        self.drop_reads();
    }

    pub(crate) fn become_follower(&mut self, term: u64, lead: NodeId) {
        self.reset(term);
        self.lead = lead;
        self.role = Role::Follower;
        self.tracer.emit(|| Trace::BecameFollower { term, lead });
    }

    /// Keeps the term and the vote: a pre-vote changes no persistent state (§9.6).
    pub(crate) fn become_pre_candidate(&mut self) {
        self.votes.clear();
        self.lead = NONE;
        self.role = Role::PreCandidate;
        let term = self.term;
        self.tracer.emit(|| Trace::BecamePreCandidate { term });
    }

    pub(crate) fn become_candidate(&mut self) {
        self.reset(self.term + 1);
        self.vote = self.id();
        self.role = Role::Candidate;
        let term = self.term;
        self.tracer.emit(|| Trace::BecameCandidate { term });
    }

    pub(crate) fn become_leader(&mut self) {
        self.reset(self.term);
        self.lead = self.id();
        self.role = Role::Leader;
        self.start_lease();
        if let Some(progress) = self.members.get_mut(self.config.id) {
            progress.become_replicate();
            progress.recent_active = true;
        }
        if self.rules.broken(BrokenRule::LeaderRewrites) {
            self.log.drop_uncommitted();
        }
        // The log may hold an unapplied membership change, so accept none until all of it is applied (rule 24).
        self.pending_conf_index = self.log.last_index();
        // Rule 1: entries of earlier terms are committed together with the first entry of this term (§5.4.2).
        let empty = Entry::normal(Vec::new());
        let _ = self.append_entries(Vec::from([empty]));
        let term = self.term;
        self.tracer.emit(|| Trace::BecameLeader { term });
    }

    /// Assigns terms and indexes to the entries and appends them. Returns false if they exceed the uncommitted size
    /// limit.
    pub(crate) fn append_entries(&mut self, mut entries: Vec<Entry>) -> bool {
        let mut index = self.log.last_index();
        for entry in &mut entries {
            index += 1;
            entry.term = self.term;
            entry.index = index;
        }
        if !self.reserve_uncommitted(&entries) {
            return false;
        }
        for entry in entries {
            self.log.push(entry);
        }
        // The leader's own acknowledgement counts once its entries are durable (rules 2 and 22). Entries of one batch
        // share one write, and so one acknowledgement.
        let (id, term) = (self.id(), self.term);
        if self.config.coalesce_appends
            && let Some(last) = self.after_append.last_mut()
            && (last.kind, last.to, last.term) == (MessageKind::AppResp, id, term)
        {
            last.index = index;
            return true;
        }
        self.send(MessageKind::AppResp, self.id()).index = index;
        true
    }

    /// Records that the entries up to `index` are applied. `size` is their encoded size and `payload` their payload
    /// size.
    pub(crate) fn applied_to(&mut self, index: u64, size: u64, payload: u64) -> Result<(), Error> {
        let index = index.max(self.log.applied);
        self.log
            .applied_to(index, size)
            .map_err(|conflict| self.fence(conflict))?;
        if !self.rules.broken(BrokenRule::KeepOvertakenSize) {
            self.log.settle_applying_size();
        }
        self.uncommitted_size = self.uncommitted_size.saturating_sub(payload);
        self.maybe_leave_joint(index);
        Ok(())
    }

    /// Records that the snapshot at `index` is durable and applied.
    pub(crate) fn applied_snapshot(&mut self, index: u64) -> Result<(), Error> {
        self.log.stable_snapshot_to(index);
        self.applied_to(index, 0, 0)
    }

    /// Stops the node after a safety violation.
    pub(crate) fn fence(&mut self, conflict: Conflict) -> Error {
        let last = self.log.last_index();
        self.fenced = Some((conflict, last));
        corrupt((conflict, last))
    }

    pub(crate) fn check_fence(&self) -> Result<(), Error> {
        self.fenced.map_or(Ok(()), |fenced| Err(corrupt(fenced)))
    }

    /// Checks the invariants that the code relies on.
    pub(crate) fn is_valid(&self) -> bool {
        let numbers = [
            self.term,
            self.election_elapsed,
            self.heartbeat_elapsed,
            self.election_timeout,
            self.pending_conf_index,
            self.wait.ticks,
        ];
        self.config.validate().is_ok()
            && self.tracer.on == self.config.trace
            && numbers.iter().all(|&number| number < LIMIT)
            && self.log.is_valid()
            && self.members.is_valid()
            && self.reads.is_valid()
            && self.lease.is_valid()
            && self.overtaken.as_ref().is_none_or(Overtaken::is_valid)
    }

    /// Returns whether the node may start an election: it is a voter and is not installing a snapshot (rule 9).
    pub(crate) fn is_promotable(&self) -> bool {
        let member = self.members.get(self.id());
        member.is_some_and(|progress| !progress.is_learner) && !self.log.has_incoming_snapshot()
    }

    /// Rule 45: returns whether the disk has been given this candidate's vote, and has not stored it yet. If it hangs,
    /// each further election would take the others' votes from a member that can win.
    pub(crate) fn awaits_own_vote(&self) -> bool {
        let is_counted = self.votes.iter().any(|(voter, _)| *voter == self.id());
        let is_unpolled = self.after_append.iter().any(|message| message.to == self.id());
        self.role == Role::Candidate && !is_counted && !is_unpolled
    }

    /// Rule 30: returns whether an entry of the current term is committed.
    pub(crate) fn committed_in_term(&self) -> bool {
        self.log.term(self.log.committed) == Some(self.term) && self.term != 0
    }

    pub(crate) fn last(&self) -> EntryId {
        self.log.last()
    }
}

fn corrupt((conflict, last): (Conflict, u64)) -> Error {
    Error::Corrupt {
        index: conflict.index,
        committed: conflict.committed,
        last,
    }
}

saved!(enum Role { 0 => Follower, 1 => PreCandidate, 2 => Candidate, 3 => Leader });
saved!(struct SoftState { lead, role });
saved!(struct Raft {
    config, term, vote, lead, role, log, members, votes, is_learner, messages, after_append, reads, read_states, transferee,
    pending_conf_index, uncommitted_size, election_elapsed, heartbeat_elapsed, election_timeout, random, request_snapshot,
    append_pending, fetches, fenced, tracer, rules
} later { overtaken, snapshot_timers, lease } last { wait });
