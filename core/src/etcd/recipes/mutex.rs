//! A distributed lock that shares its queue with etcd's other clients, and fencing tokens that keep stale holders out.

use super::call::CallFailure;
use super::output::Output;
use super::queue::{QueueEntry, ReadHead, Step};
use super::session::Session;
use crate::etcd::api::{Compare, Request, Response, WatchResponse};

/// A named distributed lock. It is held through a lease, which must be kept alive.
///
/// A lock that owns a [`Session`] manages the lease itself. It waits for the lease, fails with
/// [`Failure::SessionExpired`](super::Failure::SessionExpired) when the lease may have expired, and revokes it on
/// unlock.
///
/// ```
/// use quorate::revision::client::{Mutex, Output, Session, SessionConfig};
/// use quorate::revision::{Config, Store};
///
/// let mut store = Store::new(Config::default()); // a stand-in for etcd
/// let session = Session::new(SessionConfig { ttl_s: 10, ..SessionConfig::default() });
/// let mut mutex = Mutex::with_session(b"queue", session);
/// mutex.lock();
/// while let Some(output) = mutex.poll() {
///     match output {
///         Output::Call(call) => mutex.answer(call.id, store.apply(&call.request, 0).map_err(Into::into), 0),
///         Output::Held { token, .. } => assert_eq!(token, 2),
///         other => panic!("unexpected without contention: {other:?}"),
///     }
/// }
/// assert!(mutex.is_held());
/// ```
///
/// Several locks can share a lease. Create each with the lease ID once the session has emitted [`Output::Started`], and
/// call [`session_ended`](Self::session_ended) on each when the session ends.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Mutex {
    #[cfg_attr(feature = "serde", serde(rename = "place"))]
    pub(super) entry: QueueEntry,
}

impl Mutex {
    /// Creates a lock on `name` that uses a lease kept alive elsewhere. It sends nothing yet.
    ///
    /// Lease ID 0, which a session has before it starts, is invalid: locking fails with
    /// [`Failure::NoLease`](super::Failure::NoLease).
    pub fn new(name: &[u8], lease: i64) -> Self {
        Self {
            entry: QueueEntry::new(name, lease, ReadHead::Yes),
        }
    }

    /// Creates a lock on `name` that owns a session, which runs from locking until unlocking. If the session already
    /// has a lease, the lock uses it.
    pub fn with_session(name: &[u8], session: Session) -> Self {
        Self {
            entry: QueueEntry::with_session(name, session, ReadHead::Yes),
        }
    }

    /// Sets the watch idle timeout in milliseconds. After waiting this long, the lock reads the queue again, in case
    /// its watch is dead. Default 30,000.
    pub fn set_patience_ms(&mut self, milliseconds: u64) {
        self.entry.set_timeout(milliseconds);
    }

    /// Acquires the lock, waiting if another session holds it. Succeeds without waiting if the same lease already holds
    /// it.
    pub fn lock(&mut self) {
        self.entry.join(b"", false);
    }

    /// Acquires the lock if it is free, and otherwise fails with [`Failure::Locked`](super::Failure::Locked).
    pub fn try_lock(&mut self) {
        self.entry.join(b"", true);
    }

    /// Releases the lock, or stops waiting for it. The lock counts as not held immediately; [`Output::Released`]
    /// follows once others can acquire it.
    pub fn unlock(&mut self) {
        self.entry.leave();
    }

    /// Handles the result of the [`Output::Call`] with this `id`. The result of a superseded call is ignored.
    /// `now` is in milliseconds.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        self.entry.answer(id, answer, now);
    }

    /// Handles a response on the stream of the latest [`Output::Watch`].
    pub fn watched(&mut self, response: &WatchResponse) {
        self.entry.watched(response);
    }

    /// Call this when the watch stream breaks or cannot be opened.
    pub fn watch_lost(&mut self) {
        self.entry.watch_lost();
    }

    /// Call this when the lease's session has ended, or may have. The lock is lost.
    pub fn session_ended(&mut self) {
        self.entry.session_ended();
    }

    /// Advances the clock to `now`, in milliseconds, and handles the timers that are due.
    pub fn tick(&mut self, now: u64) {
        self.entry.tick(now);
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        self.entry.next_tick_ms()
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        Some(match self.entry.poll()? {
            Step::Call(call) => Output::Call(call),
            Step::Watch(request) => Output::Watch(request),
            Step::EndWatch => Output::EndWatch,
            Step::First { token, revision } => Output::Held { token, revision },
            Step::Left => Output::Released,
            Step::Failed(error) => Output::Failed(error),
        })
    }

    /// Returns the request of the call with this `id`, if it is still pending.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.entry.asked(id)
    }

    /// Returns whether the last request was rejected for a missing or invalid auth token, and needs a new one.
    pub fn needs_token(&self) -> bool {
        self.entry.needs_token()
    }

    /// Returns whether the lock is held, as far as this client knows.
    pub fn is_held(&self) -> bool {
        self.entry.is_first()
    }

    /// Returns this client's key in the lock's queue. It is empty until there is a lease.
    pub fn key(&self) -> &[u8] {
        &self.entry.key
    }

    /// Returns a transaction comparison that holds only while this client holds the lock.
    pub fn guard(&self) -> Compare {
        self.entry.guard()
    }

    /// Returns the comparison that this client's key still exists, while it is in the queue.
    pub(crate) fn presence(&self) -> Option<Compare> {
        self.entry.presence()
    }

    /// Returns a hash of the state, which is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }
}

/// The fencing check for a lock-protected resource outside etcd. It remembers the highest token, and rejects lower
/// ones.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Fence {
    greatest: i64,
}

/// The error for a fencing token that is lower than one already admitted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("stale fencing token {token}; the highest seen is {greatest}")]
pub struct StaleToken {
    /// The rejected token.
    pub token: i64,
    /// The highest token admitted so far.
    pub greatest: i64,
}

impl StaleToken {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        "stale_token"
    }
}

impl Fence {
    /// Creates a fence that has seen no token.
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the highest token admitted so far. Persist it with the protected data, and [`admit`](Self::admit) it to
    /// a new fence after a restart.
    pub fn greatest(&self) -> i64 {
        self.greatest
    }

    /// Admits a lock holder's token. From then on, the tokens of earlier holders are rejected.
    ///
    /// # Errors
    /// [`StaleToken`] if a higher token was already admitted.
    pub fn admit(&mut self, token: i64) -> Result<(), StaleToken> {
        let greatest = self.greatest;
        if token < greatest {
            return Err(StaleToken { token, greatest });
        }
        self.greatest = token;
        Ok(())
    }
}
