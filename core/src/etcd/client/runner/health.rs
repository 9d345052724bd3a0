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

/// The interval in milliseconds at which the events of a watch behind `etcd grpc-proxy` are compared with the store.
#[cfg(feature = "grpc")]
const AUDIT_MS: u64 = 60_000;

impl ClusterClient {
    /// Returns whether a recipe's watch is known to be current at `now`, in milliseconds: it is established on a member
    /// that has a quorum, and the store still has the history that it has reported. After a fault this is false within
    /// the health interval plus two seconds, even if no timer has run since.
    ///
    /// Behind `etcd grpc-proxy`, only reads can show that. The first call starts them, and may be false until they do.
    pub fn is_live(&mut self, id: OperationId, now: u64) -> bool {
        let Some(running) = self.recipes.live(id) else {
            return false;
        };
        running.is_asked = true;
        let max_age = self.config.health_interval_ms.saturating_add(PROBE_TIMEOUT_MS);
        let is_recent = |at: u64| now.saturating_sub(at) <= max_age;
        let is_proven = match &running.recipe {
            Client::WatchTracker(tracker) => {
                tracker.is_live() && (running.audited_at.is_none() || is_recent(tracker.heard_ms()))
            }
            _ => running.audited_at.is_none(),
        };
        let watch = running.watch.filter(|_| is_proven && !running.is_mute);
        watch.is_some_and(|watch| self.calls.watching_on(watch, self.members.target()).is_some())
            && self.members.confirmed_at().is_some_and(is_recent)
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

    /// Records that `etcd grpc-proxy` has created the watch on this stream.
    #[cfg(feature = "grpc")]
    pub(crate) fn note_proxy(&mut self, stream: StreamId) {
        if let Some(running) = self.watcher(stream).and_then(|id| self.recipes.live(id)) {
            running.audited_at = Some(self.now);
        }
    }

    /// Compares a watch behind that proxy with the store: often if its user relies on `is_live`, and otherwise only to
    /// find skipped events.
    #[cfg(feature = "grpc")]
    pub(crate) fn audit_if_due(&mut self, stream: StreamId) {
        let Some(running) = self.watcher(stream).and_then(|id| self.recipes.live(id)) else {
            return;
        };
        let interval_ms = match &running.recipe {
            _ if running.is_asked => self.config.health_interval_ms / 2,
            Client::WatchTracker(tracker) if tracker.has_unchecked_events() => AUDIT_MS,
            _ => return,
        };
        if let Some(audited_at) = running.audited_at.as_mut().filter(|at| self.now - **at >= interval_ms) {
            *audited_at = self.now;
            self.with_tracker(stream, WatchTracker::audit);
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
