//! The outputs of a store.

use alloc::collections::{BTreeMap, VecDeque};

use crate::etcd::api::{StreamId, WatchResponse};

/// An action that a [`Store`](crate::revision::Store) asks its driver to perform. Handle outputs in order.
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

/// A store's pending outputs. Those of closed streams are removed in batches, so that closing is cheap.
#[derive(Clone, Debug, Default)]
pub(super) struct Outputs {
    queue: VecDeque<Output>,
    /// The number of outputs that have left the queue, which makes positions in it stable.
    removed: u64,
    /// For each closed stream, the position before which its outputs are discarded. Its ID may be in use again.
    closed: BTreeMap<StreamId, u64>,
}

impl Outputs {
    pub(super) fn push_back(&mut self, output: Output) {
        self.queue.push_back(output);
    }

    pub(super) fn pop_front(&mut self) -> Option<Output> {
        while let Some(output) = self.queue.pop_front() {
            self.removed += 1;
            let end = match &output {
                Output::News { stream, .. } => self.closed.get(stream),
                Output::LeaseEnded { .. } => None,
            };
            if end.is_none_or(|end| self.removed > *end) {
                return Some(output);
            }
        }
        self.closed.clear();
        None
    }

    pub(super) fn discard_stream(&mut self, stream: StreamId) {
        self.closed.insert(stream, self.removed + self.queue.len() as u64);
        if self.closed.len() * 8 >= self.queue.len() {
            self.queue = core::iter::from_fn(|| self.pop_front()).collect();
        }
    }
}
