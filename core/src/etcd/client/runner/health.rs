//! Tells whether a watch can be trusted to be current.

use crate::etcd::client::members::PROBE_TIMEOUT_MS;
use crate::etcd::client::{ClusterClient, OperationId};

impl ClusterClient {
    /// Returns whether a recipe's watch is established on a member that has a quorum, at `now` in milliseconds. After a
    /// fault this is false within the health interval plus two seconds, even if no timer has run since.
    pub fn is_live(&self, id: OperationId, now: u64) -> bool {
        let watch = self.recipes.all.get(&id).and_then(|running| running.watch);
        let max_age = self.config.health_interval_ms.saturating_add(PROBE_TIMEOUT_MS);
        watch.and_then(|watch| self.calls.watching_on(watch)) == Some(self.members.target())
            && self
                .members
                .confirmed_at()
                .is_some_and(|at| now.saturating_sub(at) <= max_age)
    }
}
