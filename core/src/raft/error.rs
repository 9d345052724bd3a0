//! The errors of the Raft node.

use super::config::ConfigError;
use super::membership::configuration::MembershipError;
use super::message::{MessageKind, NodeId};
use super::trace::Dropped;

/// The reason why a Raft node rejected an input. The node's state is unchanged, except after [`Error::Corrupt`] and
/// [`Error::SnapshotOverdue`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// A setting is outside its range.
    #[error("{0}")]
    Config(ConfigError),
    /// The stored state is inconsistent.
    #[error("inconsistent stored state: {0}")]
    Stored(&'static str),
    /// A proposal was dropped. It may be retried, possibly on another node.
    #[error("proposal dropped: {}", .0.text())]
    ProposalDropped(Dropped),
    /// The change with which the leader itself leaves a joint configuration was reported as applied without a call of
    /// `apply_conf_change`. Unlike other changes, it cannot be declined.
    #[error(
        "entry {0} leaves a joint configuration and cannot be declined: pass it to apply_conf_change before you report it as applied"
    )]
    ConfChangeSkipped(u64),
    /// A snapshot's metadata contradicts the log. Has the same error code as
    /// [`UselessSnapshot`](Self::UselessSnapshot).
    #[error("invalid snapshot at index {index}: {reason}")]
    InvalidSnapshot {
        /// The index of the last entry that the snapshot covers.
        index: u64,
        /// A description of the problem and its fix.
        reason: &'static str,
    },
    /// The snapshot that `request_snapshot` asked for has not arrived within 20 election timeouts, and the node has
    /// dropped an append. It goes on waiting, and the append still counts as contact with the leader.
    #[error(
        "the requested snapshot is overdue, and this node falls behind until it arrives or the node restarts: the leader is slow to send it, or is an etcd member, which ignores request_snapshot"
    )]
    SnapshotOverdue,
    /// A read was dropped because no leader is known.
    #[error("read dropped: no leader is known")]
    ReadDropped,
    /// A message of a local-only kind was passed in as a message from a peer.
    #[error("{0} is a local message and cannot come from a peer")]
    LocalMessage(MessageKind),
    /// A response came from a node that is not a member.
    #[error("node {0} is not a member")]
    UnknownPeer(NodeId),
    /// A message is malformed, is addressed to another member, or does not fit this node's log or group.
    #[error("invalid {0} message: {1}")]
    InvalidMessage(MessageKind, &'static str),
    /// A membership change cannot be applied.
    #[error("{0}")]
    Membership(MembershipError),
    /// The write ticket was never issued, or was already reported as persisted.
    #[error("ticket {0} is unknown or already persisted")]
    UnknownTicket(u64),
    /// The index reported as applied was not yet emitted for applying, or is below the applied index.
    #[error("applied index {index} is out of range; expected {from} to {to}")]
    NotApplying {
        /// The index that was reported as applied.
        index: u64,
        /// The lowest valid index.
        from: u64,
        /// The highest valid index.
        to: u64,
    },
    /// The index cannot be compacted: it is not applied, not durable, or below the last compacted index.
    #[error("index {0} cannot be compacted")]
    NotCompactable(u64),
    /// The snapshot is older than the previous one, or covers entries that were not yet emitted for applying.
    #[error("snapshot at index {0} is outdated or not yet applied")]
    UselessSnapshot(u64),
    /// The bytes are not a valid saved state of this type of node, or have an unsupported version.
    #[error("invalid saved state at byte {offset}: expected {expected}")]
    State {
        /// The byte offset of the error.
        offset: usize,
        /// A description of the data expected at that offset.
        expected: &'static str,
    },
    /// An input contradicts the committed log: a disk was lost, two nodes share an ID, or a peer is faulty. The node is
    /// fenced and rejects all further input. It must be rebuilt under a new node ID.
    #[error(
        "index {index} contradicts the log, which is committed to {committed} and ends at {last}: this node is fenced"
    )]
    Corrupt {
        /// The conflicting log index.
        index: u64,
        /// The node's commit index.
        committed: u64,
        /// The index of the node's last entry.
        last: u64,
    },
}

impl Error {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Config(_) => "invalid_config",
            Self::Stored(_) => "invalid_stored",
            Self::ProposalDropped(_) => "proposal_dropped",
            Self::ConfChangeSkipped(_) => "conf_change_skipped",
            Self::SnapshotOverdue => "snapshot_overdue",
            Self::ReadDropped => "read_dropped",
            Self::LocalMessage(_) => "local_message",
            Self::UnknownPeer(_) => "unknown_peer",
            Self::InvalidMessage(..) => "invalid_message",
            Self::Membership(error) => error.code(),
            Self::UnknownTicket(_) => "unknown_ticket",
            Self::NotApplying { .. } => "not_applying",
            Self::NotCompactable(_) => "not_compactable",
            Self::UselessSnapshot(_) | Self::InvalidSnapshot { .. } => "useless_snapshot",
            Self::State { .. } => "invalid_state",
            Self::Corrupt { .. } => "corrupt",
        }
    }
}
