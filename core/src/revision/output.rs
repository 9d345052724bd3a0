//! The outputs of a store.

use super::message::WatchResponse;
use super::watch::StreamId;

/// An action that a [`Store`](super::Store) asks its driver to perform. Handle outputs in order.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Output {
    /// Send a response on a watch stream.
    News {
        /// The ID of the watch stream.
        stream: StreamId,
        /// The watch response to send.
        response: WatchResponse,
    },
    /// A lease has expired. Revoke it, through the Raft log if the store is replicated. This output repeats until the
    /// lease is revoked.
    LeaseEnded {
        /// The lease ID.
        id: i64,
    },
}
