//! A lock that queues behind those of etcd's other clients, and the token that keeps a late holder out.

use super::call::CallFailure;
use super::output::Output;
use super::queue::{Confirm, Place, Step};
use super::session::Session;
use crate::hash::{self, pinned, serde_names};
use crate::revision::message::{Compare, WatchResponse};
use crate::revision::request::{Request, Response};

/// A lock over a name. It is held by a lease, which has to be kept alive.
///
/// Give it a [`Session`], and it does that itself: it waits for the lease, says [`Failure::SessionExpired`](super::Failure::SessionExpired) when
/// that can have ended, and gives it back with the lock.
///
/// ```
/// use quorate::revision::client::{Mutex, Output, Session, SessionConfig};
/// use quorate::revision::{Config, Store};
///
/// let mut store = Store::new(Config::default());                                    // here in place of etcd
/// let session = Session::new(SessionConfig { ttl_s: 10, ..SessionConfig::default() });
/// let mut mutex = Mutex::with_session(b"queue", session);
/// mutex.lock();
/// while let Some(output) = mutex.poll() {
///     match output {
///         Output::Call(call) => mutex.answer(call.id, store.apply(&call.request, 0).map_err(Into::into), 0),
///         Output::Held { token, .. } => assert_eq!(token, 2),
///         other => panic!("nobody else is there: {other:?}"),
///     }
/// }
/// assert!(mutex.is_held());
/// ```
///
/// Several locks can share a lease: make each by its number, as soon as the session has said [`Output::Started`], and tell them when it ends
/// ([`session_ended`](Self::session_ended)).
#[pinned("Mutex place")]
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Mutex {
    pub(super) place: Place,
}

impl Mutex {
    /// A lock over `name` for a lease that somebody else keeps alive. Nothing is asked yet.
    ///
    /// Lease 0 is none, which a session has that has not started. Such a lock cannot be taken: it says
    /// [`Failure::NoLease`](super::Failure::NoLease).
    pub fn new(name: &[u8], lease: i64) -> Self {
        Self {
            place: Place::new(name, lease, Confirm::Yes),
        }
    }

    /// A lock over `name` with a session of its own, which lasts as long as the lock is wanted. A lease that the session has already is taken
    /// along.
    pub fn with_session(name: &[u8], session: Session) -> Self {
        Self {
            place: Place::with_session(name, session, Confirm::Yes),
        }
    }

    /// Sets after how many milliseconds without news it looks whether it is its turn: the watch by which it would hear of that may be dead.
    /// 30,000 if nobody does.
    pub fn set_patience_ms(&mut self, milliseconds: u64) {
        self.place.set_patience(milliseconds);
    }

    /// Takes the lock, and waits for it if somebody has it. Who has it already by the same lease has it again.
    pub fn lock(&mut self) {
        self.place.join(b"", false);
    }

    /// Takes the lock if nobody has it; else fails with [`Failure::Locked`](super::Failure::Locked).
    pub fn try_lock(&mut self) {
        self.place.join(b"", true);
    }

    /// Gives the lock back, or stops to wait for it. It is not held from now on, and [`Output::Released`] says that others can have it.
    pub fn unlock(&mut self) {
        self.place.leave();
    }

    /// The answer to an [`Output::Call`]. One that came too late is passed over.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        self.place.answer(id, answer, now);
    }

    /// News of the watch that was asked for last.
    pub fn watched(&mut self, response: &WatchResponse) {
        self.place.watched(response);
    }

    /// The connection of the watch is lost.
    pub fn watch_lost(&mut self) {
        self.place.watch_lost();
    }

    /// The session has ended, or must be thought to have: the lock is lost.
    pub fn session_ended(&mut self) {
        self.place.session_ended();
    }

    /// The clock reads `now`.
    pub fn tick(&mut self, now: u64) {
        self.place.tick(now);
    }

    /// When [`tick`](Self::tick) has something to do.
    pub fn next_tick_ms(&self) -> Option<u64> {
        self.place.next_tick_ms()
    }

    /// The next thing to do, or `None` when there is nothing.
    pub fn poll(&mut self) -> Option<Output> {
        Some(match self.place.poll()? {
            Step::Call(call) => Output::Call(call),
            Step::Watch(request) => Output::Watch(request),
            Step::EndWatch => Output::EndWatch,
            Step::First { token, revision } => Output::Held { token, revision },
            Step::Left => Output::Released,
            Step::Failed(error) => Output::Failed(error),
        })
    }

    /// The request of that number, while it has no answer.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.place.asked(id)
    }

    /// Whether requests wait for a new token: the last one was refused because its own is not valid any more.
    pub fn needs_token(&self) -> bool {
        self.place.needs_token()
    }

    /// Whether the lock is held, as far as is known.
    pub fn is_held(&self) -> bool {
        self.place.is_first()
    }

    /// The key that stands for this holder. Empty as long as there is no lease.
    pub fn key(&self) -> &[u8] {
        &self.place.key
    }

    /// A condition for transactions: they do nothing if the lock is not held any more.
    pub fn guard(&self) -> Compare {
        self.place.guard()
    }

    /// A hash of everything that it knows, the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        hash::of_text(self)
    }
}

/// What a resource that a lock protects has to do, if it is not etcd itself: remember the greatest token, and refuse lesser ones.
#[serde_names("Fence greatest")]
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Fence {
    greatest: i64,
}

/// Somebody who held the lock later was here already.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("token {token} is stale: {greatest} was here")]
pub struct StaleToken {
    /// The one that came.
    pub token: i64,
    /// The greatest so far.
    pub greatest: i64,
}

impl StaleToken {
    /// A stable name, the same in every binding.
    pub fn code(&self) -> &'static str {
        "stale_token"
    }
}

impl Fence {
    /// One that has seen no token.
    pub fn new() -> Self {
        Self::default()
    }

    /// The greatest token so far. Keep it with what is protected; after a restart, [`admit`](Self::admit) it to a new fence.
    pub fn greatest(&self) -> i64 {
        self.greatest
    }

    /// Lets a holder in, and keeps out all who held the lock before it.
    ///
    /// # Errors
    /// [`StaleToken`].
    pub fn admit(&mut self, token: i64) -> Result<(), StaleToken> {
        let greatest = self.greatest;
        if token < greatest {
            return Err(StaleToken { token, greatest });
        }
        self.greatest = token;
        Ok(())
    }
}
