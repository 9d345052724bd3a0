//! A node's settings and its stored state at startup.

use super::message::{
    APPEND_THREAD, APPLY_THREAD, ConfState, Entry, HardState, NONE, NodeId, Snapshot, SnapshotMetadata,
};
use super::node::saved::saved;

/// The method that makes reads linearizable (§6.4 of the Raft dissertation).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum ReadOnly {
    /// The leader confirms its leadership with a quorum before it answers reads (ReadIndex).
    #[default]
    Safe,
    /// The leader relies on its lease, and asks a quorum only while it has none. Requires [`Config::check_quorum`].
    /// Reads are linearizable only if all members use this mode, with the same `election_tick`, and tick at nearly the
    /// same rate.
    LeaseBased,
}

/// The settings of a Raft node. [`Config::new`] returns the defaults.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Config {
    /// The node ID. Must not be 0, or one of the two reserved thread IDs, 2^64 - 1 and 2^64 - 2.
    pub id: NodeId,
    /// The seed for randomized election timeouts. Should differ between the nodes of a group.
    pub seed: u64,
    /// The minimum number of ticks without a message from the leader before a follower starts an election. The actual
    /// timeout is random, from `election_tick` to just under twice that. Must be greater than `heartbeat_tick`.
    /// Default 10.
    pub election_tick: u64,
    /// The number of ticks between heartbeats. Default 1.
    pub heartbeat_tick: u64,
    /// Whether to run a pre-vote before each election, so that a partitioned node does not disrupt the group when it
    /// rejoins (§9.6 of the Raft dissertation). Default off.
    pub pre_vote: bool,
    /// Whether a leader steps down after an election timeout without contact to a quorum, and followers ignore
    /// candidates while their leader is active (§6.2 of the Raft dissertation). Default off.
    pub check_quorum: bool,
    /// The method that makes reads linearizable. Default [`ReadOnly::Safe`].
    pub read_only: ReadOnly,
    /// Whether followers reject proposals instead of forwarding them to the leader. Default off.
    pub disable_proposal_forwarding: bool,
    /// Whether to skip the checks on proposed membership changes. The application must then validate them. Default off.
    pub disable_conf_change_validation: bool,
    /// Whether a leader steps down as soon as it is removed or demoted to learner. Default off: a removed leader
    /// steps down after `election_tick` ticks, and a demoted one leads until another is elected.
    pub step_down_on_removal: bool,
    /// The maximum size of the entries in one append message, in bytes. At least one entry is always sent, so 0 means
    /// one entry per message. Default 1 MiB.
    pub max_size_per_msg: u64,
    /// The maximum number of unacknowledged append messages per member. At least 1. Default 256.
    pub max_inflight_msgs: usize,
    /// The maximum size of the unacknowledged entries per member, in bytes: 0 for no limit, otherwise at least
    /// `max_size_per_msg`. Default 0.
    pub max_inflight_bytes: u64,
    /// The maximum size of the commands that a leader has accepted and not yet applied, in bytes. Further proposals are
    /// dropped. Default 0, for no limit.
    pub max_uncommitted_size: u64,
    /// The maximum size of the entries that were emitted for applying and are not yet reported as applied, in bytes.
    /// Default 0, which means `max_size_per_msg`.
    pub max_committed_size: u64,
    /// Whether the entries that are appended between two polls share one message per member, and the reads one round of
    /// heartbeats. Default on. When off, each has its own, as in etcd.
    pub coalesce_appends: bool,
    /// The election priority. A voter rejects a candidate whose priority is lower than its own, if their logs are
    /// equal. This is only a preference: other voters can outweigh it, and a leader does not yield to a higher
    /// priority. To choose the leader, transfer leadership. A raft-rs extension. Default 0.
    pub priority: i64,
    /// Whether vote messages carry the commit index, so that a new leader learns it sooner. A raft-rs extension.
    /// Default off.
    pub commit_by_vote: bool,
    /// Whether an entry commits only once voters of two commit groups have it. A raft-rs extension. Default off.
    pub group_commit: bool,
    /// Whether to emit [`Trace`](super::Trace) events. Default off.
    pub trace: bool,
}

impl Config {
    /// Returns the default settings for the given node ID and random seed.
    pub fn new(id: NodeId, seed: u64) -> Self {
        Self {
            id,
            seed,
            election_tick: 10,
            heartbeat_tick: 1,
            pre_vote: false,
            check_quorum: false,
            read_only: ReadOnly::Safe,
            disable_proposal_forwarding: false,
            disable_conf_change_validation: false,
            step_down_on_removal: false,
            max_size_per_msg: 1 << 20,
            max_inflight_msgs: 256,
            max_inflight_bytes: 0,
            max_uncommitted_size: 0,
            max_committed_size: 0,
            coalesce_appends: true,
            priority: 0,
            commit_by_vote: false,
            group_commit: false,
            trace: false,
        }
    }

    /// Checks that every setting is within its range.
    ///
    /// # Errors
    /// [`ConfigError`].
    pub fn validate(&self) -> Result<(), ConfigError> {
        if self.id == NONE || self.id == APPEND_THREAD || self.id == APPLY_THREAD {
            Err(ConfigError::Id)
        } else if self.heartbeat_tick == 0 {
            Err(ConfigError::HeartbeatTick)
        } else if self.election_tick <= self.heartbeat_tick || self.election_tick > u64::MAX / 4 {
            Err(ConfigError::ElectionTick)
        } else if self.max_inflight_msgs == 0 {
            Err(ConfigError::MaxInflightMsgs)
        } else if self.max_inflight_bytes != 0 && self.max_inflight_bytes < self.max_size_per_msg {
            Err(ConfigError::MaxInflightBytes)
        } else if self.read_only == ReadOnly::LeaseBased && !self.check_quorum {
            Err(ConfigError::LeaseWithoutCheckQuorum)
        } else {
            Ok(())
        }
    }

    pub(super) fn applying_limit(&self) -> u64 {
        match self.max_committed_size {
            0 => self.max_size_per_msg.max(1),
            limit => limit,
        }
    }
}

/// A setting that is outside its range.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, thiserror::Error)]
#[non_exhaustive]
pub enum ConfigError {
    /// `id` is 0 or one of the reserved thread IDs.
    #[error("id must not be 0, 2^64 - 1 or 2^64 - 2")]
    Id,
    /// `heartbeat_tick` is 0.
    #[error("heartbeat_tick must be at least 1")]
    HeartbeatTick,
    /// `election_tick` is not greater than `heartbeat_tick`, or is 2^62 or more.
    #[error("election_tick must be more than heartbeat_tick")]
    ElectionTick,
    /// `max_inflight_msgs` is 0.
    #[error("max_inflight_msgs must be at least 1")]
    MaxInflightMsgs,
    /// `max_inflight_bytes` is below `max_size_per_msg`.
    #[error("max_inflight_bytes must be 0 or at least max_size_per_msg")]
    MaxInflightBytes,
    /// Lease-based reads are enabled without `check_quorum`.
    #[error("lease-based reads require check_quorum")]
    LeaseWithoutCheckQuorum,
    /// The group ID is 0 or above [`MAX_GROUP_ID`](super::MAX_GROUP_ID).
    #[error("a group id must be from 1 to 9000000")]
    GroupId,
}

/// The persistent state that a Raft node starts from.
///
/// - [`Stored::group`]: for the initial members of a new group.
/// - [`Stored::default`], which is empty: for a member that is added later. It waits for a snapshot that lists it as a
///   member. If the leader has none, it requests one with [`Output::Fetch`](super::Output::Fetch).
/// - The persisted state: for any member that restarts.
///
/// A group may also start without a snapshot, as with etcd's `Bootstrap`: `conf_state` lists the voters, and everything
/// else is empty. A member that is added later must then be given the same `conf_state`. An empty one refuses a log that
/// does not begin with membership changes, with [`Error::InvalidMessage`](super::Error::InvalidMessage). No write holds
/// that `conf_state`, so pass it again at each restart until there is a snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Stored {
    /// The last persisted hard state. Its commit index may lag. A commit index beyond the last entry is rejected,
    /// because it means that entries were lost.
    pub hard_state: HardState,
    /// The membership as of `applied`. Leave it empty to use the snapshot's.
    pub conf_state: ConfState,
    /// The last snapshot; empty if there is none.
    pub snapshot: Snapshot,
    /// The durable entries, in order. Those that the snapshot covers are ignored.
    pub entries: alloc::vec::Vec<Entry>,
    /// The index of the last entry that a durable state machine has applied. Leave it 0 if the state machine starts
    /// from the snapshot.
    pub applied: u64,
}

impl Stored {
    /// Returns the initial state of a new group with these voters. Pass it to each initial member.
    ///
    /// It holds a snapshot of the empty state machine at index 1 and term 1, which lists the voters and has empty
    /// `data`. The first leader is elected in term 2, its empty entry has index 2, and the first command has index 3.
    /// The first [`Output::Persist`](super::Output::Persist) carries the snapshot.
    ///
    /// A member that joins later may start from this state too, if it knows the initial voters. Otherwise it lacks that
    /// snapshot and must receive one before any entries, so it cannot end up with a wrong membership.
    pub fn group(voters: &[NodeId]) -> Self {
        let conf_state = ConfState {
            voters: voters.to_vec(),
            ..ConfState::default()
        };
        let metadata = SnapshotMetadata {
            conf_state,
            index: 1,
            term: 1,
        };
        Self {
            hard_state: HardState {
                term: 1,
                vote: NONE,
                commit: 1,
            },
            ..Self::snapshot(Snapshot {
                data: Default::default(),
                metadata,
            })
        }
    }

    /// Returns a stored state that holds only `snapshot`, with no entries after it.
    pub fn snapshot(snapshot: Snapshot) -> Self {
        Self {
            conf_state: snapshot.metadata.conf_state.clone(),
            applied: snapshot.metadata.index,
            snapshot,
            ..Self::default()
        }
    }
}

saved!(enum ReadOnly { 0 => Safe, 1 => LeaseBased });
saved!(struct Config {
    id, seed, election_tick, heartbeat_tick, pre_vote, check_quorum, read_only, disable_proposal_forwarding,
    disable_conf_change_validation, step_down_on_removal, max_size_per_msg, max_inflight_msgs, max_inflight_bytes,
    max_uncommitted_size, max_committed_size, coalesce_appends, priority, commit_by_vote, group_commit, trace
});
