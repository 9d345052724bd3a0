//! Finds out whether watches and holders can be trusted to be current.

use crate::etcd::client::members::PROBE_TIMEOUT_MS;
use crate::etcd::client::{ClusterClient, OperationId};
use crate::etcd::recipes::{Client, Failure};
#[cfg(feature = "grpc")]
use crate::etcd::{
    api::{StreamId, WatchResponse},
    client::{Incoming, calls::Owner, machine::Stream, runner::catch_up::Action},
    recipes::WatchTracker,
};

impl ClusterClient {
    /// Returns whether a recipe's watch is established on a member that has a quorum, at `now` in milliseconds. After a
    /// fault this is false within the health interval plus two seconds, even if no timer has run since.
    pub fn is_live(&self, id: OperationId, now: u64) -> bool {
        let running = self.recipes.all.get(&id).filter(|running| !running.is_mute);
        let watch = running.and_then(|running| running.watch);
        let max_age = self.config.health_interval_ms.saturating_add(PROBE_TIMEOUT_MS);
        watch.is_some_and(|watch| self.calls.watching_on(watch, self.members.target()).is_some())
            && self
                .members
                .confirmed_at()
                .is_some_and(|at| now.saturating_sub(at) <= max_age)
    }

    /// Ends every lock, candidacy and worker number, and lists every watch again, because the cluster has gone back to
    /// an earlier revision.
    pub(crate) fn handle_restore(&mut self) {
        for id in self.recipes.ids() {
            let has_key = self.drive(id, |recipe| match recipe {
                Client::WatchTracker(tracker) => {
                    tracker.start_over();
                    false
                }
                Client::Worker(worker) => worker.number().is_some(),
                other => super::presence(other).is_some(),
            });
            if has_key == Some(true) {
                self.fail_recipe(id, Failure::SessionExpired.into());
            }
        }
    }

    /// Checks a recipe's silent watch: with a progress request if its stream is open for one, or else with a read.
    pub(super) fn check_quiet_watch(&mut self, id: OperationId) {
        let Some(running) = self.recipes.live(id) else { return };
        let target = self.members.target();
        let flight = running.watch.and_then(|watch| self.calls.watching_on(watch, target));
        if let (Some(flight), Some(quiet)) = (flight.filter(|flight| flight.is_grpc), &mut self.quiet_watches) {
            quiet.push((flight.stream, true));
        } else if let Client::WatchTracker(tracker) = &mut running.recipe {
            tracker.check_by_read();
        }
    }

    /// Handles a watch's response from `etcd grpc-proxy`. Other recipes than trackers read the keys before each watch.
    #[cfg(feature = "grpc")]
    pub(crate) fn received_from_proxy(&mut self, stream: StreamId, response: WatchResponse, now: u64) {
        let action = match self.watcher(stream).and_then(|id| self.recipes.live(id)) {
            Some(running) if matches!(running.recipe, Client::WatchTracker(_)) => running.catch_up.judge(&response),
            _ => Action::Deliver,
        };
        self.set_time(now);
        if action != Action::Reopen {
            self.received(stream, Incoming::Watch(response), now);
        }
        if action != Action::Deliver {
            self.with_tracker(stream, WatchTracker::reopen);
        }
    }

    /// Returns the recipe whose watch has this stream.
    #[cfg(feature = "grpc")]
    fn watcher(&self, stream: StreamId) -> Option<OperationId> {
        if let Some(&Stream::Call(call)) = self.streams.get(&stream)
            && let Some(&Owner::Watch(id)) = self.calls.owner(call)
        {
            return Some(id);
        }
        None
    }

    /// Passes an input to the tracker whose watch has this stream.
    #[cfg(feature = "grpc")]
    pub(crate) fn with_tracker(&mut self, stream: StreamId, input: impl FnOnce(&mut WatchTracker)) {
        if let Some(id) = self.watcher(stream) {
            self.drive(id, |recipe| {
                if let Client::WatchTracker(tracker) = recipe {
                    input(tracker);
                }
            });
            self.dispatch();
        }
    }
}
