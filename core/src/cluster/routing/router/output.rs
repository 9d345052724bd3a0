//! What a router wants done, and why a command has no reply.

use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::address::Address;
use crate::cluster::command::Instead;
use crate::cluster::diff::Change;
use crate::cluster::routing::merge::MergeError;
use crate::cluster::routing::plan::PlanError;
use crate::hash::pinned;
use crate::resp::Value;

/// What a [`Router`](super::Router) wants done, in order.
#[pinned]
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum RouterOutput {
    /// Write these bytes to a node in one go, and hand each of so many replies to [`Router::reply`](super::Router::reply); or call
    /// [`Router::lost`](super::Router::lost). If [`Router::is_blocking`](super::Router::is_blocking) says so of it, over a connection of its own.
    Send {
        /// What to answer with.
        id: u64,
        /// Who gets it.
        node: Address,
        /// Encoded commands.
        bytes: Vec<u8>,
        /// How many replies come.
        replies: u32,
        /// Whether the connection must have said `READONLY`: the node is a replica.
        readonly: bool,
    },
    /// Ask one of these, best first, for `CLUSTER SLOTS`, `SHARDS` or `NODES`, and hand the map to
    /// [`Router::topology`](super::Router::topology); or call [`Router::topology_failed`](super::Router::topology_failed).
    Refresh {
        /// Whom to ask.
        nodes: Vec<Address>,
    },
    /// A request is over.
    Done {
        /// Which.
        request: u64,
        /// What the nodes replied, errors of theirs too; or why there is no reply.
        reply: Result<Value, RouteError>,
    },
    /// The map changed.
    Changed(Vec<Change>),
    /// The connections to a node lead to a server that is another by now: behind a name or a proxy, only a new one reaches the new server.
    /// What is sent there from now on goes over new ones. The old ones are closed once all that is under way on them is answered.
    Reconnect {
        /// Which node.
        node: Address,
    },
    /// Nobody waits for a send any more, and its connection is of no use: close it, and call [`Router::lost`](super::Router::lost) for all
    /// that is under way on it.
    Close {
        /// Which send.
        id: u64,
    },
}

/// Why a command has no reply.
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum RouteError {
    /// There is nowhere to ask for the map.
    #[error("there are no seeds to ask for the map")]
    NoSeeds,
    /// It cannot be sent.
    #[error(transparent)]
    Plan(#[from] PlanError),
    /// Its parts' replies do not make one.
    #[error(transparent)]
    Merge(#[from] MergeError),
    /// It was sent elsewhere too often.
    #[error("sent elsewhere {0} times, and still not served")]
    TooManyRedirects(u32),
    /// It was tried too often. The last error is with it; none if nobody answered.
    #[error("tried {tries} times, and still not served")]
    TooManyRetries {
        /// How often.
        tries: u32,
        /// What was answered last.
        last: Option<Value>,
    },
    /// The connection was lost behind a write, or nobody answered it in time: it may have been done, and may not.
    #[error("the connection was lost behind a write, which may have been done")]
    Unknown,
    /// There is no send of that number under way.
    #[error("there is no send {0} under way")]
    UnknownSend(u64),
    /// There is no such slot.
    #[error("a slot is from 0 to 16383, found {0}")]
    UnknownSlot(u16),
    /// It changes the connection that it goes over, for all who share it.
    #[error("{command} changes the connection that it goes over, which others share: {instead}")]
    ChangesConnection {
        /// Its name, in capital letters.
        command: String,
        /// What is right.
        instead: Instead,
    },
    /// There is no request of that number that is not over.
    #[error("there is no request {0} that is not over")]
    UnknownRequest(u64),
    /// Its deadline came before a node served it. Nothing was done.
    #[error("not served before its deadline")]
    TimedOut,
}

impl RouteError {
    /// A stable name, the same in every binding.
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
