//! The router's outputs and errors.

use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::address::Address;
use crate::cluster::diff::Change;
use crate::cluster::routing::merge::MergeError;
use crate::cluster::routing::plan::PlanError;
use crate::command::Instead;
use crate::resp::Value;
use crate::secrets::debug_variants;

/// An output of a [`Router`](super::Router). Carry out the outputs in order.
#[derive(Clone, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum RouterOutput {
    /// Write these bytes to a node in one piece, and pass each reply to [`Router::reply`](super::Router::reply). If the
    /// connection fails, call [`Router::lost`](super::Router::lost). Use a dedicated connection if
    /// [`Router::is_blocking`](super::Router::is_blocking) returns true for this send.
    Send {
        /// The send ID, to pass back with each reply or with the loss of the connection.
        id: u64,
        /// The address of the node to send to.
        node: Address,
        /// The RESP-encoded commands.
        bytes: Vec<u8>,
        /// The number of replies to expect.
        replies: u32,
        /// Whether the connection must have sent `READONLY`, because the node is a replica.
        readonly: bool,
    },
    /// Query one of these nodes with `CLUSTER SLOTS`, `SHARDS` or `NODES`, and pass the slot map to
    /// [`Router::topology`](super::Router::topology). If none replies, call
    /// [`Router::topology_failed`](super::Router::topology_failed).
    Refresh {
        /// The nodes to try, in order of preference.
        nodes: Vec<Address>,
    },
    /// A request has completed.
    Done {
        /// The request ID that was returned when the command was submitted.
        request: u64,
        /// The reply, which may be a server error, or the reason why there is no reply.
        reply: Result<Value, RouteError>,
    },
    /// The slot map changed in these ways.
    Changed(Vec<Change>),
    /// A node's address now refers to a different server, as can happen with a DNS name or a proxy. Only a new
    /// connection reaches that server. Use new connections for later sends to the node, and close the old ones once all
    /// their sends are answered.
    Reconnect {
        /// The address of the node.
        node: Address,
    },
    /// A send was abandoned, and its connection is no longer usable. Close the connection, and call
    /// [`Router::lost`](super::Router::lost) for every send in flight on it.
    Close {
        /// The ID of the abandoned send.
        id: u64,
    },
}

debug_variants! {
    RouterOutput: Send { id, node, replies, readonly; bytes }, Refresh { nodes }, Done { request, reply },
    Reconnect { node }, Close { id };
    Changed
}

/// An error from a cluster router: a request failed, or a call was invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum RouteError {
    /// The configuration has no seed nodes from which to fetch the slot map.
    #[error("no seed nodes are configured")]
    NoSeeds,
    /// The command cannot be routed.
    #[error(transparent)]
    Plan(#[from] PlanError),
    /// The replies to the command's parts cannot be merged.
    #[error(transparent)]
    Merge(#[from] MergeError),
    /// The command was redirected more often than this limit, `max_redirects`.
    #[error("too many redirects; the limit is {0}")]
    TooManyRedirects(u32),
    /// The command was still not served after `max_retries` retries.
    #[error("request failed after {tries} attempts")]
    TooManyRetries {
        /// The number of attempts.
        tries: u32,
        /// The last error reply. Absent if the node did not reply.
        last: Option<Value>,
    },
    /// The connection was lost or timed out after a write was sent. The write may or may not have been executed.
    #[error("the connection was lost after sending a write; it may have run")]
    Unknown,
    /// No send with this ID is in flight.
    #[error("send {0} is not in flight")]
    UnknownSend(u64),
    /// This slot number is not between 0 and 16383.
    #[error("slots are numbered 0 to 16383, found {0}")]
    UnknownSlot(u16),
    /// The command would change the state of a connection that other requests share.
    #[error("{command} would change the state of a shared connection: {instead}")]
    ChangesConnection {
        /// The command name, in uppercase.
        command: String,
        /// The alternative to sending the command.
        instead: Instead,
    },
    /// The request with this ID is unknown or already complete.
    #[error("request {0} is unknown or already complete")]
    UnknownRequest(u64),
    /// The request's deadline passed before a node served it. It had no effect.
    #[error("request timed out before it was served")]
    TimedOut,
}

impl RouteError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::NoSeeds => "no_seeds",
            Self::Plan(error) => error.code(),
            Self::Merge(error) => error.code(),
            Self::TooManyRedirects(_) => "too_many_redirects",
            Self::TooManyRetries { .. } => "too_many_retries",
            Self::Unknown => "unknown_outcome",
            Self::UnknownSend(_) => "unknown_send",
            Self::UnknownSlot(_) => "unknown_slot",
            Self::ChangesConnection { .. } => "changes_connection",
            Self::UnknownRequest(_) => "unknown_request",
            Self::TimedOut => "timed_out",
        }
    }
}
