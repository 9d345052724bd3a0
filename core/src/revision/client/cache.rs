//! A copy of a range of keys that follows etcd: reads and watches of one's own, without asking.

use super::call::{CallFailure, Caller};
use super::output::Output;
use super::tracker::{TrackerConfig, WatchTracker};
use crate::added::Added;
use crate::hash::{StateHasher, Unicode, of_text_in, pinned, serde_names};
use crate::revision::config::Config;
use crate::revision::message::{WatchCreateRequest, WatchResponse};
use crate::revision::output::Output as News;
use crate::revision::request::{Request, Response};
use crate::revision::store::Store;
use crate::revision::watch::StreamId;

/// Settings of a [`WatchCache`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct CacheConfig {
    /// What is followed.
    pub tracker: TrackerConfig,
    /// How many revisions are kept, for reads of the past and for watches that are behind. Default 2,048.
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

/// How old what is read may be before it is asked whether there is more.
const FRESH_MS: u64 = 1_000;

/// A store that follows etcd's for a range of keys. It reads as [`Store`] does, at each revision of its window, and has watches of its own:
/// one that does not keep up is told that what it wants is forgotten, and holds nobody up.
///
/// Drive it as a [`WatchTracker`]. What it says changed is in the store already. Each second without news it asks how far etcd is, or more often
/// if [`TrackerConfig::progress_ms`] says so: so what is read is hardly older, also while nothing happens to its keys.
#[serde_names("WatchCache window tracker store refresh")]
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct WatchCache {
    window: i64,
    tracker: WatchTracker,
    store: Store,
    #[cfg_attr(feature = "serde", serde(default))]
    refresh: Added<Option<Refresh>, 3>,
}

/// How often the watch is asked how far it is while somebody waits: etcd does not answer while it is catching up.
const HURRY_MS: u64 = 100;

/// The wish to be as far as etcd is.
#[pinned("Refresh caller wanted output")]
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Refresh {
    caller: Caller,
    /// The revision that is waited for, and when the watch is asked next.
    wanted: Option<(i64, u64)>,
    output: Option<Output>,
}

impl WatchCache {
    /// Begins to follow. Until [`as_of`](Self::as_of) gives a revision of more than 0 there is nothing.
    pub fn new(config: CacheConfig) -> Self {
        let tracker = TrackerConfig {
            progress_ms: config.tracker.progress_ms.map(|every| every.min(FRESH_MS)),
            ..config.tracker
        };
        Self {
            window: config.window.max(1),
            tracker: WatchTracker::new(tracker),
            store: Store::mirror(Config::default()),
            refresh: Added::default(),
        }
    }

    /// Has it catch up with etcd, also if nothing happens to its keys. After [`Output::Answered`], a read sees every write that was done before
    /// the last call of this. The driver has to carry out [`Output::RequestProgress`].
    pub fn refresh(&mut self) {
        let refresh = self.refresh.get_or_insert_with(|| Refresh {
            caller: Caller::with_odd_ids(),
            ..Refresh::default()
        });
        refresh.wanted = None;
        refresh.output = Some(Output::Call(refresh.caller.call(self.tracker.probe())));
    }

    fn hurry(&mut self, now: u64) {
        if let Some(Refresh {
            wanted: Some((revision, at)),
            ..
        }) = &mut *self.refresh
            && *at <= now
            && self.tracker.revision() < *revision
        {
            *at = now.saturating_add(HURRY_MS);
            self.tracker.hurry(now);
        }
    }

    /// As [`WatchTracker::answer`].
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        let Some(refresh) = self.refresh.as_mut().filter(|_| Caller::is_odd(id)) else {
            return self.tracker.answer(id, answer, now);
        };
        match refresh.caller.answered(id, answer, now) {
            Some(Ok(response)) => refresh.wanted = Some((response.header().revision, now)),
            Some(Err(error)) => refresh.output = Some(Output::Failed(error.into())),
            None => {}
        }
        self.hurry(now);
    }

    /// As [`WatchTracker::watched`].
    pub fn watched(&mut self, response: &WatchResponse, now: u64) {
        self.tracker.watched(response, now);
    }

    /// As [`WatchTracker::watch_lost`].
    pub fn watch_lost(&mut self, now: u64) {
        self.tracker.watch_lost(now);
    }

    /// As [`WatchTracker::tick`].
    pub fn tick(&mut self, now: u64) {
        self.tracker.tick(now);
        self.store.tick(now);
        if let Some(refresh) = self.refresh.as_mut()
            && let Some(call) = refresh.caller.due(now)
        {
            refresh.output = Some(Output::Call(call));
        }
        self.hurry(now);
    }

    /// As [`WatchTracker::next_tick_ms`].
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

    /// As [`Mutex::needs_token`](super::Mutex::needs_token).
    pub fn needs_token(&self) -> bool {
        self.tracker.needs_token()
            || self
                .refresh
                .as_ref()
                .is_some_and(|refresh| refresh.caller.needs_token())
    }

    /// As [`WatchTracker::asked`].
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.tracker
            .asked(id)
            .or_else(|| self.refresh.as_ref()?.caller.asked(id))
    }

    /// The next thing to do, or `None` when there is nothing. What changed is in the copy when it is given out.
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
                // What is waited for is of another history.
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

    /// The copy, to be read.
    pub fn store(&self) -> &Store {
        &self.store
    }

    /// Up to which revision of etcd's it goes, and when that was heard: how old what is read can be.
    pub fn as_of(&self) -> (i64, u64) {
        (self.store.revision(), self.tracker.heard_ms())
    }

    /// Whether a read sees everything up to a revision. To read what is true now, [`refresh`](Self::refresh) first.
    pub fn has(&self, revision: i64) -> bool {
        self.store.revision() >= revision
    }

    /// Makes a watch on the copy, as [`Store::watch`].
    pub fn watch(&mut self, stream: StreamId, request: &WatchCreateRequest) {
        self.store.watch(stream, request);
    }

    /// As [`Store::close_stream`].
    pub fn close_stream(&mut self, stream: StreamId) {
        self.store.close_stream(stream);
    }

    /// As [`Store::pause_stream`].
    pub fn pause_stream(&mut self, stream: StreamId) {
        self.store.pause_stream(stream);
    }

    /// As [`Store::resume_stream`].
    pub fn resume_stream(&mut self, stream: StreamId) {
        self.store.resume_stream(stream);
    }

    /// What the watches on the copy are told.
    pub fn poll_watches(&mut self) -> Option<News> {
        self.store.poll()
    }

    /// A hash of everything that it knows, the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        self.state_hash_in(Unicode::V17)
    }

    pub(super) fn state_hash_in(&self, unicode: Unicode) -> u64 {
        let mut hash = StateHasher::new();
        hash.u64(of_text_in(&self.tracker, unicode));
        hash.u64(self.store.state_hash());
        if let Some(refresh) = &*self.refresh {
            hash.u64(of_text_in(refresh, unicode));
        }
        hash.finish()
    }
}
