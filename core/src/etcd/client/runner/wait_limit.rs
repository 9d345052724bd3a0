//! Limits the wait for a lock.

use crate::etcd::client::members::{NO_RESPONSE, PROBE_TIMEOUT_MS};
use crate::etcd::client::{ClusterClient, Error, OperationId};
use crate::etcd::recipes::{Client, Failure};

#[derive(Clone, Copy, Debug)]
pub(super) struct WaitLimit {
    /// The end of the wait for another holder, and that of the wait for the cluster.
    ends_at: u64,
    deadline: u64,
    has_seen_holder: bool,
    /// Whether the wait is over, so that the next read of the queue decides.
    is_final: bool,
}

impl WaitLimit {
    pub(super) fn due_at(self) -> u64 {
        if self.has_seen_holder {
            self.ends_at
        } else {
            self.deadline
        }
    }
}

impl ClusterClient {
    /// Makes a lock that was just [started](Self::start) fail with `locked` if another still holds it after `wait_ms`
    /// milliseconds. A free lock is acquired even with 0, because the cluster always gets a call's timeout to answer.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] if the recipe is no lock, or its [`error`](Self::error) if it no longer runs.
    pub fn limit_wait(&mut self, id: OperationId, wait_ms: u64) -> Result<(), Error> {
        if !matches!(self.recipe(id)?, Client::Mutex(_)) {
            return Err(Error::InvalidArgument("only the wait for a lock can be limited"));
        }
        self.recipes.live(id).ok_or(Error::Closed)?.wait_limit = Some(WaitLimit {
            ends_at: self.now.saturating_add(wait_ms),
            deadline: self.now.saturating_add(wait_ms.max(self.config.timeout_ms)),
            has_seen_holder: false,
            is_final: false,
        });
        self.update(id, self.now, |_| ())
    }

    pub(super) fn check_wait_limit(&mut self, id: OperationId) {
        let Some(running) = self.recipes.live(id) else { return };
        if matches!(&running.recipe, Client::Mutex(mutex) if mutex.is_held()) {
            running.wait_limit = None;
        }
        let Some(limit) = &mut running.wait_limit else { return };
        limit.is_final |= !limit.has_seen_holder && limit.ends_at <= self.now;
        limit.has_seen_holder |= running.watch.is_some();
        let is_decided = limit.is_final && running.watch.is_some();
        if limit.due_at() > self.now && !is_decided {
            return;
        }
        // Without an established watch, the holder may be long gone. A proxy may hold back every watch.
        let watch = running
            .watch
            .and_then(|watch| self.calls.watching_on(watch, self.members.target()));
        if !limit.is_final && watch.is_none() && self.members.confirmed_at().is_some() {
            limit.is_final = true;
            limit.ends_at = self.now.saturating_add(PROBE_TIMEOUT_MS);
            return self.lose_watch(id);
        }
        let error = match (limit.has_seen_holder, self.describe_members()) {
            (true, _) => Failure::Locked.into(),
            (false, causes) if causes.is_empty() => Error::Unreachable(NO_RESPONSE.into()),
            (false, causes) => Error::Unreachable(causes),
        };
        self.fail_recipe(id, error);
    }
}
