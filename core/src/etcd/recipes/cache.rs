//! A local copy of a key range, kept current by a watch. It serves reads and watches without a round trip to etcd.

use super::call::{CallFailure, Caller};
use super::output::Output;
use super::tracker::{TrackerConfig, WatchTracker};
use crate::added::Added;
use crate::etcd::api::{Request, Response, StreamId, WatchCreateRequest, WatchResponse};
use crate::etcd::store::{Config, Output as News, Store};

/// Settings of a [`WatchCache`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct CacheConfig {
    /// The key range to cache, and the settings of its watch.
    pub tracker: TrackerConfig,
    /// The number of revisions kept, for historical reads and lagging watches. Default 2,048.
    pub window: i64,
}

impl Default for CacheConfig {
    fn default() -> Self {
        Self {
            tracker: TrackerConfig::default(),
            window: 2_048,
        }
    }
}

/// The maximum idle time in milliseconds before the cache sends a progress request.
const MAX_IDLE_MS: u64 = 1_000;

/// A local copy of a range of etcd's keys, kept current by a watch. It serves reads like a [`Store`], at any revision
/// in its window, and serves local watches. A local watch that falls behind the window is canceled as compacted, and
/// does not delay others.
///
/// Drive it like a [`WatchTracker`]. Reported changes are already in the copy. It sends a progress request after each
/// idle second, or sooner if [`TrackerConfig::progress_ms`] is lower, so reads are only about that stale even while its
/// keys do not change.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct WatchCache {
    window: i64,
    tracker: WatchTracker,
    store: Store,
    #[cfg_attr(feature = "serde", serde(default))]
    refresh: Added<Option<Refresh>, 3>,
}

/// The interval in milliseconds between progress requests during a refresh. etcd ignores them while a watch catches up.
const REFRESH_POLL_MS: u64 = 100;

/// The state of a request to catch up with etcd's current revision.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Refresh {
    caller: Caller,
    /// The revision to reach, and the time of the next progress request.
    wanted: Option<(i64, u64)>,
    output: Option<Output>,
}

impl WatchCache {
    /// Creates a cache and starts loading it. It is empty until [`as_of`](Self::as_of) returns a revision above 0.
    pub fn new(config: CacheConfig) -> Self {
        let tracker = TrackerConfig {
            progress_ms: config.tracker.progress_ms.map(|every| every.min(MAX_IDLE_MS)),
            ..config.tracker
        };
        Self {
            window: config.window.max(1),
            tracker: WatchTracker::new(tracker),
            store: Store::mirror(Config::default()),
            refresh: Added::default(),
        }
    }

    /// Catches up with etcd's current revision, even if the cached keys have not changed. After [`Output::Answered`],
    /// reads see every write that completed before the last call to this method. The driver must handle
    /// [`Output::RequestProgress`].
    pub fn refresh(&mut self) {
        let refresh = self.refresh.get_or_insert_with(|| Refresh {
            caller: Caller::with_odd_ids(),
            ..Refresh::default()
        });
        refresh.wanted = None;
        refresh.output = Some(Output::Call(refresh.caller.call(self.tracker.probe())));
    }

    fn force_progress(&mut self, now: u64) {
        if let Some(Refresh {
            wanted: Some((revision, at)),
            ..
        }) = &mut *self.refresh
            && *at <= now
            && self.tracker.revision() < *revision
        {
            *at = now.saturating_add(REFRESH_POLL_MS);
            self.tracker.force_progress(now);
        }
    }

    /// Handles the result of the [`Output::Call`] with this `id`. The result of a superseded call is ignored.
    /// `now` is in milliseconds.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        let refresh = if Caller::is_odd(id) {
            self.refresh.as_mut()
        } else {
            None
        };
        let Some(refresh) = refresh else {
            return self.tracker.answer(id, answer, now);
        };
        match refresh.caller.handle_result(id, answer, now) {
            Some(Ok(response)) => refresh.wanted = Some((response.header().revision, now)),
            Some(Err(error)) => refresh.output = Some(Output::Failed(error.into())),
            None => {}
        }
        self.force_progress(now);
    }

    /// Handles a response on the stream of the latest [`Output::Watch`]. `now` is in milliseconds.
    pub fn watched(&mut self, response: &WatchResponse, now: u64) {
        self.tracker.watched(response, now);
    }

    /// Call this when the watch stream breaks or cannot be opened. `now` is in milliseconds.
    pub fn watch_lost(&mut self, now: u64) {
        self.tracker.watch_lost(now);
    }

    /// Advances the clock to `now`, in milliseconds, and handles the timers that are due.
    pub fn tick(&mut self, now: u64) {
        self.tracker.tick(now);
        self.store.tick(now);
        if let Some(refresh) = self.refresh.as_mut()
            && let Some(call) = refresh.caller.due(now)
        {
            refresh.output = Some(Output::Call(call));
        }
        self.force_progress(now);
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        self.tracker
            .next_tick_ms()
            .into_iter()
            .chain(self.store.next_tick_ms())
            .chain(
                self.refresh
                    .as_ref()
                    .and_then(|it| it.wanted.map(|(_, at)| at).or(it.caller.next_tick_ms())),
            )
            .min()
    }

    /// Returns whether the last request was rejected for a missing or invalid auth token, and needs a new one.
    pub fn needs_token(&self) -> bool {
        self.tracker.needs_token()
            || self
                .refresh
                .as_ref()
                .is_some_and(|refresh| refresh.caller.needs_token())
    }

    /// Returns the request of the call with this `id`, if it is still pending.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.tracker
            .asked(id)
            .or_else(|| self.refresh.as_ref()?.caller.asked(id))
    }

    /// Returns the next output, or `None` if there is none. Changes are applied to the copy before they are returned.
    pub fn poll(&mut self) -> Option<Output> {
        let Some(output) = self.tracker.poll() else {
            let refresh = self.refresh.as_mut()?;
            let reached = refresh
                .wanted
                .take_if(|(revision, _)| *revision <= self.store.revision());
            return reached.map(|_| Output::Answered).or_else(|| refresh.output.take());
        };
        match &output {
            Output::Restarted { .. } => {
                self.store.restart_mirror();
                // The awaited revision belongs to the old history.
                if self.refresh.as_ref().is_some_and(|refresh| refresh.wanted.is_some()) {
                    self.refresh();
                }
            }
            Output::Changed {
                revision,
                events,
                relisted,
            } => self.store.follow(*revision, events, *relisted, self.window),
            Output::Progress { revision } => self.store.follow(*revision, &[], false, self.window),
            _ => {}
        }
        Some(output)
    }

    /// Returns the local copy, for reading.
    pub fn store(&self) -> &Store {
        &self.store
    }

    /// Returns the copy's revision, and the time in milliseconds at which it was last known to be current.
    pub fn as_of(&self) -> (i64, u64) {
        (self.store.revision(), self.tracker.heard_ms())
    }

    /// Returns whether reads see all changes up to `revision`. For a linearizable read, [`refresh`](Self::refresh)
    /// first.
    pub fn has(&self, revision: i64) -> bool {
        self.store.revision() >= revision
    }

    /// Creates a local watch on the copy, like [`Store::watch`]. Its responses come from
    /// [`poll_watches`](Self::poll_watches).
    pub fn watch(&mut self, stream: StreamId, request: &WatchCreateRequest) {
        self.store.watch(stream, request);
    }

    /// Closes a local watch stream, like [`Store::close_stream`].
    pub fn close_stream(&mut self, stream: StreamId) {
        self.store.close_stream(stream);
    }

    /// Pauses a local watch stream, like [`Store::pause_stream`].
    pub fn pause_stream(&mut self, stream: StreamId) {
        self.store.pause_stream(stream);
    }

    /// Resumes a paused local watch stream, like [`Store::resume_stream`].
    pub fn resume_stream(&mut self, stream: StreamId) {
        self.store.resume_stream(stream);
    }

    /// Returns the next response for the local watches, or `None` if there is none.
    pub fn poll_watches(&mut self) -> Option<News> {
        self.store.poll()
    }

    /// Returns a hash of the state, which is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }
}
