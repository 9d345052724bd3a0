//! Diagnostic events that explain a node's decisions.

use alloc::string::String;

use super::output::ClusterState;
use crate::cluster::bus::NodeId;
use crate::cluster::node::machine::Millis;

/// A diagnostic event that explains what a cluster node did, or why it did not act.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Trace {
    /// A node's first pong arrived, so its real ID is known.
    HandshakeCompleted {
        /// The ID of the node that completed the handshake.
        node: NodeId,
    },
    /// A node was added because a known node gossiped about it.
    NodeAdded {
        /// The ID of the added node.
        node: NodeId,
        /// The ID of the node that sent the gossip.
        by: NodeId,
    },
    /// A node was removed from the known nodes.
    NodeRemoved {
        /// The ID of the removed node.
        node: NodeId,
    },
    /// A node's address changed.
    AddressChanged {
        /// The ID of the node that moved.
        node: NodeId,
        /// The node's new IP address.
        ip: String,
        /// The node's new client port.
        port: u16,
    },
    /// A node has been silent for too long (PFAIL).
    Suspected {
        /// The ID of the suspected node.
        node: NodeId,
        /// The duration of the silence, in milliseconds.
        silent_ms: Millis,
    },
    /// A suspected node replied, so its PFAIL flag was cleared.
    SuspicionCleared {
        /// The ID of the node that replied.
        node: NodeId,
    },
    /// A master newly reported that it cannot reach a node.
    FailureReported {
        /// The ID of the unreachable node.
        node: NodeId,
        /// The ID of the reporting master.
        by: NodeId,
    },
    /// A master withdrew its failure report.
    ReportWithdrawn {
        /// The ID of the node that the report was about.
        node: NodeId,
        /// The ID of the reporting master.
        by: NodeId,
    },
    /// A node is suspected, but there are too few failure reports to mark it as failed.
    FailureNotAgreed {
        /// The ID of the suspected node.
        node: NodeId,
        /// The number of failure reports, including this node's own if it counts.
        reports: u32,
        /// The number of reports required: a majority of the masters with slots.
        needed: u32,
    },
    /// A node was marked as failed (FAIL).
    Failed {
        /// The ID of the failed node.
        node: NodeId,
        /// The ID of the node that sent the `FAIL` message. Absent if this node counted enough reports itself.
        by: Option<NodeId>,
        /// The number of failure reports at that time.
        reports: u32,
    },
    /// A failed node is reachable again, so its FAIL flag was cleared.
    FailureCleared {
        /// The ID of the recovered node.
        node: NodeId,
    },
    /// The cluster went up or down, as this node sees it.
    StateChanged {
        /// The new cluster state.
        state: ClusterState,
        /// The number of reachable masters with slots.
        reachable: u32,
        /// The total number of masters with slots.
        size: u32,
    },
    /// This replica scheduled an election.
    ElectionScheduled {
        /// The delay until the election starts, in milliseconds.
        delay_ms: Millis,
        /// This replica's rank: the number of sibling replicas that are ahead of it.
        rank: u32,
        /// This replica's replication offset, in bytes.
        offset: u64,
    },
    /// The election was postponed, because another replica or shard turned out to rank ahead of this one.
    RankGrew {
        /// This replica's new rank: the number of sibling replicas that are ahead of it.
        rank: u32,
        /// The additional delay, in milliseconds.
        added_ms: Millis,
    },
    /// This replica requested votes.
    ElectionStarted {
        /// The epoch of the election.
        epoch: u64,
        /// The number of votes required to win.
        needed: u32,
    },
    /// This replica received a vote.
    VoteReceived {
        /// The voter's node ID.
        from: NodeId,
        /// The number of votes received so far.
        votes: u32,
    },
    /// A vote was ignored: it is from an earlier election, or from a node that cannot vote.
    VoteIgnored {
        /// The voter's node ID.
        from: NodeId,
    },
    /// This replica won the election.
    ElectionWon {
        /// The epoch of the election.
        epoch: u64,
        /// The number of votes received.
        votes: u32,
    },
    /// Another node won this or a later epoch first, so the election restarts (Valkey only).
    ElectionOvertaken {
        /// The winner's node ID.
        by: NodeId,
        /// The winner's config epoch.
        epoch: u64,
    },
    /// This replica cannot replace its master at the moment.
    CannotFailOver {
        /// The condition that blocks the failover.
        reason: CannotFailOver,
    },
    /// This node voted for a replica.
    VoteGranted {
        /// The candidate's node ID.
        to: NodeId,
        /// The epoch of the election.
        epoch: u64,
    },
    /// This node refused to vote for a candidate.
    VoteRefused {
        /// The candidate's node ID.
        to: NodeId,
        /// The reason for the refusal.
        reason: VoteRefusal,
    },
    /// This node's config epoch changed.
    ConfigEpochChanged {
        /// The new config epoch.
        epoch: u64,
        /// The ID of the master that had the same config epoch and keeps it, if a collision caused the change.
        collided_with: Option<NodeId>,
    },
    /// Slots changed owner.
    SlotsMoved {
        /// The new owner's node ID.
        to: NodeId,
        /// The new owner's config epoch.
        epoch: u64,
        /// The number of slots that moved.
        count: u32,
    },
    /// An `UPDATE` was sent to a node that claims another node's slots.
    UpdateSent {
        /// The ID of the node with the stale claim.
        to: NodeId,
        /// The ID of the slots' owner.
        about: NodeId,
    },
    /// This node became a replica of another node.
    ReplicaOf {
        /// The new master's node ID.
        node: NodeId,
    },
    /// This replica migrated to a master that had no working replica.
    Migrated {
        /// The new master's node ID.
        to: NodeId,
    },
    /// A manual failover started.
    ManualFailoverStarted,
    /// The master paused writes for a manual failover, and reported its final offset.
    ManualFailoverOffset {
        /// The replication offset that this replica must reach, in bytes.
        offset: u64,
    },
    /// This replica caught up with its paused master, so the manual failover can proceed.
    ManualFailoverReady,
    /// A manual failover timed out.
    ManualFailoverTimedOut,
}

/// The reason why a replica cannot replace its master at the moment (`clusterLogCantFailover`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum CannotFailOver {
    /// The replica has been disconnected from its master for too long.
    DataAge,
    /// The delay before the election has not elapsed.
    WaitingDelay,
    /// The election timed out, and the next one is not due yet.
    Expired,
    /// The replica has too few votes so far.
    WaitingVotes,
}

/// The reason why a node refused to vote (`clusterSendFailoverAuthIfNeeded`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum VoteRefusal {
    /// This node cannot vote, because it is not a master with slots.
    NotVoting,
    /// The request's epoch is older than this node's current epoch.
    OldEpoch {
        /// The epoch in the request.
        requested: u64,
        /// This node's current epoch.
        current: u64,
    },
    /// This node has already voted in this epoch.
    AlreadyVoted {
        /// The epoch of the vote.
        epoch: u64,
    },
    /// The candidate is a master.
    IsMaster,
    /// The candidate's master is unknown.
    UnknownMaster,
    /// The candidate's master has not failed, and the request is not for a manual failover.
    MasterIsUp,
    /// This node voted for a replica of the same master within the last two node timeouts.
    TooSoon {
        /// The time until it can vote for one again, in milliseconds.
        wait_ms: Millis,
    },
    /// The candidate claims a slot whose owner has a higher config epoch.
    StaleSlots {
        /// The hash slot, from 0 to 16383.
        slot: u16,
        /// The config epoch of the slot's owner.
        owner_epoch: u64,
        /// The config epoch in the request.
        requested_epoch: u64,
    },
}

impl VoteRefusal {
    /// Returns the stable code of the reason, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::NotVoting => "not_voting",
            Self::OldEpoch { .. } => "old_epoch",
            Self::AlreadyVoted { .. } => "already_voted",
            Self::IsMaster => "is_master",
            Self::UnknownMaster => "unknown_master",
            Self::MasterIsUp => "master_is_up",
            Self::TooSoon { .. } => "too_soon",
            Self::StaleSlots { .. } => "stale_slots",
        }
    }
}
