//! Keeps `etcd grpc-proxy` from skipping the events of a watch that is behind.
//!
//! etcd sends history in batches. After the first, the proxy takes a watch to have reached the header's revision, and
//! merges it into a current one (`bcast` in `watch_broadcast.go`). So the watch is reopened after such a batch. It may
//! share an earlier watch's request, and then sees only the end of a full batch, or nothing of it.

use crate::etcd::api::WatchResponse;

/// The most revisions in a batch (`watchBatchMaxRevs`).
const MAX_BATCH: usize = 1_000;
/// The most reopenings in a row without a full batch. In a busy cluster, each new watch starts with a short one.
const MAX_DOUBTS: u8 = 3;

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct CatchUp {
    /// The revision of the event that the reopened watch must repeat first; otherwise 0.
    repeat: i64,
    doubts: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    Deliver,
    DeliverAndReopen,
    Reopen,
}

impl CatchUp {
    /// Decides what to do with a response.
    pub(super) fn judge(&mut self, response: &WatchResponse) -> Action {
        let (Some(first), Some(last)) = (response.events.first(), response.events.last()) else {
            return Action::Deliver;
        };
        let may_doubt = self.doubts < MAX_DOUBTS;
        if may_doubt && (1..first.kv.mod_revision).contains(&self.repeat) {
            self.doubts += 1;
            return Action::Reopen;
        }
        let is_batch = last.kv.mod_revision < response.header.revision;
        let revisions = response.events.chunk_by(|a, b| a.kv.mod_revision == b.kv.mod_revision);
        let is_full = revisions.count() >= MAX_BATCH;
        if !(is_batch && (is_full || may_doubt)) {
            *self = Self::default();
            return Action::Deliver;
        }
        self.repeat = last.kv.mod_revision;
        self.doubts = if is_full { 0 } else { self.doubts + 1 };
        Action::DeliverAndReopen
    }
}
