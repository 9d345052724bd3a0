//! Trace events that explain a node's decisions, for logs, visualizers and the comparison with etcd's test scripts.

use alloc::vec::Vec;

use super::election::voting::Campaign;
use super::membership::configuration::Membership;
use super::message::{ConfChangeV2, ConfState, EntryKind, MessageKind, NodeId};
use super::node::saved::saved;
use super::node::state::Role;
use super::replication::log::{EntryId, LogSummary};
use super::replication::progress::Progress;

/// A diagnostic event from inside a Raft node.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
#[allow(
    missing_docs,
    reason = "field names are self-explanatory; each variant is documented"
)]
pub enum Trace {
    /// The node started from its stored state.
    Started {
        voters: Vec<NodeId>,
        term: u64,
        committed: u64,
        applied: u64,
        last: EntryId,
    },
    /// The node became a follower. `lead` is 0 if no leader is known yet.
    BecameFollower { term: u64, lead: NodeId },
    /// The node became a pre-candidate and requests pre-votes.
    BecamePreCandidate { term: u64 },
    /// The node became a candidate and requests votes.
    BecameCandidate { term: u64 },
    /// The node became the leader.
    BecameLeader { term: u64 },
    /// No election was started, because the node is already the leader.
    HupIgnoredAsLeader,
    /// No election was started, because the node is not a voter or is installing a snapshot.
    HupUnpromotable,
    /// No election was started, because a committed membership change is not applied yet (rule 10).
    HupPendingConfChange { term: u64 },
    /// An election started.
    ElectionStarted { term: u64, campaign: Campaign },
    /// The node requested a vote or pre-vote from a voter.
    VoteRequested {
        kind: MessageKind,
        to: NodeId,
        term: u64,
        last: EntryId,
    },
    /// A response to a vote or pre-vote request arrived.
    VoteReceived {
        kind: MessageKind,
        from: NodeId,
        term: u64,
        granted: bool,
    },
    /// The tally of votes after a response.
    VotesCounted {
        kind: MessageKind,
        granted: usize,
        rejected: usize,
    },
    /// The node granted a vote or pre-vote.
    VoteCast {
        kind: MessageKind,
        to: NodeId,
        term: u64,
        vote: NodeId,
        last: EntryId,
        candidate: EntryId,
    },
    /// The node refused a vote or pre-vote, for the given reason.
    VoteRefused {
        kind: MessageKind,
        to: NodeId,
        term: u64,
        vote: NodeId,
        last: EntryId,
        candidate: EntryId,
        reason: VoteRefusal,
    },
    /// A vote request was ignored, because the leader was recently active (rule 5).
    VoteIgnoredInLease {
        kind: MessageKind,
        from: NodeId,
        term: u64,
        vote: NodeId,
        last: EntryId,
        candidate: EntryId,
        remaining: u64,
    },
    /// A message with a higher term arrived, and the node adopts that term.
    HigherTerm {
        kind: MessageKind,
        from: NodeId,
        term: u64,
        message_term: u64,
    },
    /// A message with a lower term was ignored.
    LowerTermIgnored {
        kind: MessageKind,
        from: NodeId,
        term: u64,
        message_term: u64,
    },
    /// A write completion from an earlier term was ignored, because its entries may have been replaced (rule 20).
    StaleAppendIgnored { term: u64, message_term: u64 },
    /// The node rejected an append whose previous entry does not match its log.
    AppendRejected {
        from: NodeId,
        ours: EntryId,
        theirs: EntryId,
    },
    /// A follower rejected an append, with a hint at where its log may match.
    RejectionReceived { from: NodeId, index: u64, hint: EntryId },
    /// The leader lowered a member's next index.
    ProgressDecreased { peer: NodeId, progress: Progress },
    /// The leader advanced a member's replication progress.
    ProgressAdvanced { peer: NodeId, progress: Progress },
    /// The leader sent a snapshot to a member.
    SnapshotSent {
        to: NodeId,
        first_index: u64,
        committed: u64,
        snapshot: EntryId,
        progress: Progress,
    },
    /// Replication to a member is paused while a snapshot is in flight.
    ReplicationPaused { to: NodeId, progress: Progress },
    /// A member no longer needs the pending snapshot, so replication resumes.
    SnapshotRecovered { peer: NodeId, progress: Progress },
    /// The application reported that sending a snapshot succeeded or failed.
    SnapshotReported { peer: NodeId, ok: bool, progress: Progress },
    /// A member needs a snapshot, but none was sent because it has not been active recently (rule 18).
    SnapshotNotSentInactive { to: NodeId },
    /// A member needs a snapshot, but the application has not taken a suitable one.
    SnapshotUnavailable { to: NodeId },
    /// The last message to a member could not be delivered.
    Unreachable { peer: NodeId, progress: Progress },
    /// The leader ignored a message from a node that is not a member.
    NoProgress { peer: NodeId },
    /// The node is about to replace its log with a snapshot.
    SnapshotRestoring { log: LogSummary, snapshot: EntryId },
    /// The node replaced its log with a snapshot.
    SnapshotRestored {
        committed: u64,
        last: EntryId,
        snapshot: EntryId,
    },
    /// The log already contains the snapshot's last entry, so only the commit index advanced.
    SnapshotFastForward {
        committed: u64,
        last: EntryId,
        snapshot: EntryId,
    },
    /// The node processed a snapshot message and responds to it.
    SnapshotHandled {
        committed: u64,
        snapshot: EntryId,
        restored: bool,
    },
    /// A snapshot was ignored, because its membership does not include this node.
    SnapshotWithoutSelf { state: ConfState },
    /// A node that is not a follower received a snapshot, which should never happen.
    SnapshotAsLeader,
    /// A received entry conflicts with an existing one and replaces it.
    ConflictFound { index: u64, existing_term: u64, term: u64 },
    /// All entries that are not yet durable were replaced.
    UnstableReplaced { index: u64 },
    /// Some of the entries that are not yet durable were replaced.
    UnstableTruncated { index: u64 },
    /// A write completion was ignored, because its entry no longer exists or is already durable.
    StableMissing { index: u64 },
    /// A write completion was ignored, because a snapshot covers its entry.
    StableInSnapshot { index: u64 },
    /// A write completion was ignored, because its entry was replaced by one of another term.
    StableMismatch { index: u64, term: u64, ours: u64 },
    /// The membership changed.
    ConfigSwitched { config: Membership },
    /// A membership change was refused and replaced by an empty entry (rule 24).
    ConfChangeIgnored {
        kind: EntryKind,
        change: ConfChangeV2,
        config: Membership,
        reason: ConfChangeRefusal,
    },
    /// The leader proposed to leave the joint configuration.
    AutoLeaveProposed { config: Membership },
    /// The leader's proposal to leave the joint configuration was dropped, and will be retried (rule 25).
    AutoLeaveDropped { config: Membership },
    /// A proposal was dropped.
    ProposalDropped { term: u64, reason: Dropped },
    /// A read was dropped, because no leader is known.
    ReadDropped { term: u64 },
    /// A read was postponed until the leader commits an entry of its term.
    ReadPostponed,
    /// The leader steps down, because no quorum was recently active (rule 33).
    QuorumLost,
    /// The leader steps down, because its own disk lacks entries that other voters have long stored (rule 45).
    DiskOverdue,
    /// A leadership transfer started.
    TransferStarted { to: NodeId, term: u64 },
    /// The leadership transfer to `from` was aborted by a new request.
    TransferReplaced { from: NodeId, term: u64 },
    /// A request was ignored, because a leadership transfer to the same node is in progress.
    TransferAlreadyRunning { to: NodeId, term: u64 },
    /// A leadership transfer was ignored, because the target is a learner or the leader itself.
    TransferIgnored { to: NodeId, learner: bool },
    /// A leadership transfer could not be forwarded, because no leader is known.
    TransferDropped { term: u64 },
    /// The leader sent `MsgTimeoutNow`, so that the transfer target starts an election.
    TimeoutNowSent { to: NodeId, at_once: bool },
    /// The node received `MsgTimeoutNow` and tries to start an election.
    TimeoutNowReceived { from: NodeId, term: u64 },
    /// The node ignored `MsgTimeoutNow`, because it is not a follower (rule 11).
    TimeoutNowIgnored { from: NodeId, term: u64, role: Role },
    /// The node forgot its leader.
    LeaderForgotten { lead: NodeId, term: u64 },
    /// The node refused to forget its leader, because reads rely on the lease.
    ForgetLeaderRefused,
    /// The driver has proposed membership changes, has applied none, and reported this one as applied. That declines it.
    ConfChangeSkipped { index: u64 },
}

/// The reason why a vote was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum VoteRefusal {
    /// The node already voted for another candidate in this term.
    VotedForAnother,
    /// A leader is known in this term.
    LeaderKnown,
    /// The candidate's log is less up to date than the voter's.
    LogBehind,
    /// The candidate's priority is lower, and its log is not longer.
    LowerPriority,
    /// The request is from an earlier term.
    EarlierTerm,
}

impl VoteRefusal {
    /// Returns a stable code, which is the same in every binding.
    pub fn code(self) -> &'static str {
        match self {
            Self::VotedForAnother => "voted_for_another",
            Self::LeaderKnown => "leader_known",
            Self::LogBehind => "log_behind",
            Self::LowerPriority => "lower_priority",
            Self::EarlierTerm => "earlier_term",
        }
    }
}

/// The reason why a membership change was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[allow(missing_docs, reason = "field names are self-explanatory")]
pub enum ConfChangeRefusal {
    /// An earlier membership change may not be applied yet.
    Pending { index: u64, applied: u64 },
    /// The configuration is joint, so the only valid change is to leave it.
    Joint,
    /// There is no joint configuration to leave.
    NotJoint,
}

impl ConfChangeRefusal {
    /// Returns a stable code, which is the same in every binding.
    pub fn code(self) -> &'static str {
        match self {
            Self::Pending { .. } => "conf_change_pending",
            Self::Joint => "joint",
            Self::NotJoint => "not_joint",
        }
    }

    /// Returns the reason as human-readable text.
    pub fn text(self) -> &'static str {
        match self {
            Self::Pending { .. } => "an earlier membership change may not be applied yet; try again later",
            Self::Joint => "the configuration is joint; leave it first",
            Self::NotJoint => "there is no joint configuration to leave",
        }
    }
}

/// The reason why a proposal was dropped. It may be retried.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Dropped {
    /// No leader is known.
    NoLeader,
    /// This node is not the leader, and proposal forwarding is disabled.
    NotForwarded {
        /// The leader's ID.
        lead: NodeId,
    },
    /// This node is the leader, but was removed from the group.
    Removed,
    /// A leadership transfer is in progress.
    Transferring {
        /// The ID of the transfer target.
        to: NodeId,
    },
    /// The uncommitted proposals would exceed `max_uncommitted_size`.
    UncommittedLimit,
    /// The proposal has no entries.
    Empty,
    /// The leader cannot accept this membership change now.
    ConfChange(ConfChangeRefusal),
    /// The leader itself has requested a snapshot.
    IsLeader,
    /// A snapshot was requested while one is being installed.
    InstallingSnapshot,
}

impl Dropped {
    /// Returns a stable code, which is the same in every binding.
    pub fn code(self) -> &'static str {
        match self {
            Self::NoLeader => "no_leader",
            Self::NotForwarded { .. } => "not_forwarded",
            Self::Removed => "removed",
            Self::Transferring { .. } => "transferring",
            Self::UncommittedLimit => "uncommitted_limit",
            Self::Empty => "empty",
            Self::ConfChange(refusal) => refusal.code(),
            Self::IsLeader => "is_leader",
            Self::InstallingSnapshot => "installing_snapshot",
        }
    }

    /// Returns the reason as human-readable text.
    pub fn text(self) -> &'static str {
        match self {
            Self::NoLeader => "no leader is known",
            Self::NotForwarded { .. } => "not the leader, and forwarding is disabled",
            Self::Removed => "this leader was removed from the group",
            Self::Transferring { .. } => "leadership transfer in progress",
            Self::UncommittedLimit => "max_uncommitted_size exceeded",
            Self::Empty => "it has no entries",
            Self::ConfChange(refusal) => refusal.text(),
            Self::IsLeader => "this node is the leader; transfer leadership, then request the snapshot",
            Self::InstallingSnapshot => "this node is already installing a snapshot",
        }
    }

    /// Returns the ID of the node to propose to instead: the leader, or the target of a transfer. Otherwise it is 0.
    pub fn node(self) -> NodeId {
        match self {
            Self::NotForwarded { lead: node } | Self::Transferring { to: node } => node,
            _ => super::message::NONE,
        }
    }
}

/// Collects trace events when enabled. Costs one branch when disabled.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Tracer {
    pub(super) on: bool,
    pub(super) events: Vec<Trace>,
}

impl Tracer {
    #[inline]
    pub(super) fn emit(&mut self, event: impl FnOnce() -> Trace) {
        if self.on {
            self.events.push(event());
        }
    }
}

saved!(enum Trace {
    0 => Started { voters, term, committed, applied, last },
    1 => BecameFollower { term, lead },
    2 => BecamePreCandidate { term },
    3 => BecameCandidate { term },
    4 => BecameLeader { term },
    5 => HupIgnoredAsLeader,
    6 => HupUnpromotable,
    7 => HupPendingConfChange { term },
    8 => ElectionStarted { term, campaign },
    9 => VoteRequested { kind, to, term, last },
    10 => VoteReceived { kind, from, term, granted },
    11 => VotesCounted { kind, granted, rejected },
    12 => VoteCast { kind, to, term, vote, last, candidate },
    13 => VoteRefused { kind, to, term, vote, last, candidate, reason },
    14 => VoteIgnoredInLease { kind, from, term, vote, last, candidate, remaining },
    15 => HigherTerm { kind, from, term, message_term },
    16 => LowerTermIgnored { kind, from, term, message_term },
    17 => StaleAppendIgnored { term, message_term },
    18 => AppendRejected { from, ours, theirs },
    19 => RejectionReceived { from, index, hint },
    20 => ProgressDecreased { peer, progress },
    21 => ProgressAdvanced { peer, progress },
    22 => SnapshotSent { to, first_index, committed, snapshot, progress },
    23 => ReplicationPaused { to, progress },
    24 => SnapshotRecovered { peer, progress },
    25 => SnapshotReported { peer, ok, progress },
    26 => SnapshotNotSentInactive { to },
    27 => SnapshotUnavailable { to },
    28 => Unreachable { peer, progress },
    29 => NoProgress { peer },
    30 => SnapshotRestoring { log, snapshot },
    31 => SnapshotRestored { committed, last, snapshot },
    32 => SnapshotFastForward { committed, last, snapshot },
    33 => SnapshotHandled { committed, snapshot, restored },
    34 => SnapshotWithoutSelf { state },
    35 => SnapshotAsLeader,
    36 => ConflictFound { index, existing_term, term },
    37 => UnstableReplaced { index },
    38 => UnstableTruncated { index },
    39 => StableMissing { index },
    40 => StableInSnapshot { index },
    41 => StableMismatch { index, term, ours },
    42 => ConfigSwitched { config },
    43 => ConfChangeIgnored { kind, change, config, reason },
    44 => AutoLeaveProposed { config },
    45 => AutoLeaveDropped { config },
    46 => ProposalDropped { term, reason },
    47 => ReadDropped { term },
    48 => ReadPostponed,
    49 => QuorumLost,
    50 => TransferStarted { to, term },
    51 => TransferReplaced { from, term },
    52 => TransferAlreadyRunning { to, term },
    53 => TransferIgnored { to, learner },
    54 => TransferDropped { term },
    55 => TimeoutNowSent { to, at_once },
    56 => TimeoutNowReceived { from, term },
    57 => TimeoutNowIgnored { from, term, role },
    58 => LeaderForgotten { lead, term },
    59 => ForgetLeaderRefused,
    60 => ConfChangeSkipped { index },
    61 => DiskOverdue,
});
saved!(enum VoteRefusal { 0 => VotedForAnother, 1 => LeaderKnown, 2 => LogBehind, 3 => LowerPriority, 4 => EarlierTerm });
saved!(enum ConfChangeRefusal { 0 => Pending { index, applied }, 1 => Joint, 2 => NotJoint });
saved!(enum Dropped {
    0 => NoLeader,
    1 => NotForwarded { lead },
    2 => Removed,
    3 => Transferring { to },
    4 => UncommittedLimit,
    5 => Empty,
    6 => ConfChange(refusal),
    7 => IsLeader,
    8 => InstallingSnapshot,
});
saved!(struct Tracer { on, events });
