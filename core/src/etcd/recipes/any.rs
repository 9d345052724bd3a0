//! One enum for all client recipes, so that one driver can run any of them.

use super::cache::WatchCache;
use super::call::CallFailure;
use super::election::{Election, Observer};
use super::mutex::Mutex;
use super::output::{Failure, Output};
use super::session::{Session, SessionConfig};
use super::stm::Stm;
use super::tracker::WatchTracker;
use super::worker::Worker;
use crate::etcd::api::{Request, Response, WatchResponse};

/// Any client recipe, with the driver methods that all recipes share.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[allow(missing_docs, reason = "each variant is named after its type")]
#[non_exhaustive]
pub enum Client {
    Session(Session),
    Mutex(Mutex),
    Election(Election),
    Observer(Observer),
    Stm(Stm),
    WatchTracker(WatchTracker),
    WatchCache(alloc::boxed::Box<WatchCache>),
    Worker(Worker),
}

macro_rules! each {
    ($client:expr, $each:ident => $value:expr) => {
        match $client {
            Client::Session($each) => $value,
            Client::Mutex($each) => $value,
            Client::Election($each) => $value,
            Client::Observer($each) => $value,
            Client::Stm($each) => $value,
            Client::WatchTracker($each) => $value,
            Client::WatchCache($each) => $value,
            Client::Worker($each) => $value,
        }
    };
}

impl Client {
    /// Handles the result of the [`Output::Call`] with this `id`. The result of a superseded call is ignored.
    /// `now` is in milliseconds.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        each!(self, client => client.answer(id, answer, now));
    }

    /// Returns the request of the call with this `id`, if it is still pending.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        each!(self, client => client.asked(id))
    }

    /// Handles a response on the stream of the latest [`Output::Watch`]. Recipes that do not watch ignore it.
    /// `now` is in milliseconds.
    pub fn watched(&mut self, response: &WatchResponse, now: u64) {
        match self {
            Self::Session(_) | Self::Stm(_) | Self::Worker(_) => {}
            Self::Mutex(client) => {
                client.entry.expire(now);
                client.watched(response);
            }
            Self::Election(client) => {
                client.entry.expire(now);
                client.watched(response);
            }
            Self::Observer(client) => client.watched(response),
            Self::WatchTracker(client) => client.watched(response, now),
            Self::WatchCache(client) => client.watched(response, now),
        }
    }

    /// Call this when the watch stream breaks or cannot be opened. `now` is in milliseconds.
    pub fn watch_lost(&mut self, now: u64) {
        match self {
            Self::Session(_) | Self::Stm(_) | Self::Worker(_) => {}
            Self::Mutex(client) => {
                client.entry.expire(now);
                client.watch_lost();
            }
            Self::Election(client) => {
                client.entry.expire(now);
                client.watch_lost();
            }
            Self::Observer(client) => client.watch_lost(),
            Self::WatchTracker(client) => client.watch_lost(now),
            Self::WatchCache(client) => client.watch_lost(now),
        }
    }

    /// Call this when the session of a lock or a candidate has ended, or may have. Other recipes ignore it.
    pub fn session_ended(&mut self) {
        match self {
            Self::Mutex(client) => client.session_ended(),
            Self::Election(client) => client.session_ended(),
            _ => {}
        }
    }

    /// Advances the clock to `now`, in milliseconds, and handles the timers that are due.
    pub fn tick(&mut self, now: u64) {
        each!(self, client => client.tick(now));
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        each!(self, client => client.next_tick_ms())
    }

    /// Converts a session into a lock on `name`, like [`Mutex::with_session`], for a driver that already runs the
    /// session.
    ///
    /// # Errors
    /// [`Failure::NoSession`] if the client is not a session.
    pub fn become_mutex(&mut self, name: &[u8]) -> Result<(), Failure> {
        *self = Mutex::with_session(name, self.take_session()?).into();
        Ok(())
    }

    /// Converts a session into a candidate in the election `name`, like [`Election::with_session`].
    ///
    /// # Errors
    /// [`Failure::NoSession`] if the client is not a session.
    pub fn become_election(&mut self, name: &[u8]) -> Result<(), Failure> {
        *self = Election::with_session(name, self.take_session()?).into();
        Ok(())
    }

    fn take_session(&mut self) -> Result<Session, Failure> {
        match self {
            Self::Session(session) => Ok(core::mem::replace(session, Session::new(SessionConfig::default()))),
            _ => Err(Failure::NoSession),
        }
    }

    /// Sets the watch idle timeout of a lock, candidate or observer, in milliseconds; see [`Mutex::set_patience_ms`].
    /// Other recipes ignore it. Trackers have their own setting.
    pub fn set_patience_ms(&mut self, milliseconds: u64) {
        match self {
            Self::Mutex(client) => client.set_patience_ms(milliseconds),
            Self::Election(client) => client.set_patience_ms(milliseconds),
            Self::Observer(client) => client.set_patience_ms(milliseconds),
            _ => {}
        }
    }

    /// Returns the client itself if it is a session, or the session that a lock or a candidate owns.
    pub fn session(&self) -> Option<&Session> {
        match self {
            Self::Session(session) => Some(session),
            Self::Mutex(client) => client.entry.session(),
            Self::Election(client) => client.entry.session(),
            _ => None,
        }
    }

    /// Returns the [`session`](Self::session) mutably, so that it can be started or closed.
    pub fn session_mut(&mut self) -> Option<&mut Session> {
        match self {
            Self::Session(session) => Some(session),
            Self::Mutex(client) => client.entry.session_mut(),
            Self::Election(client) => client.entry.session_mut(),
            _ => None,
        }
    }

    /// Returns the name of a lock, an election or a worker.
    pub(crate) fn name(&self) -> Option<&[u8]> {
        match self {
            Self::Mutex(client) => Some(client.entry.name()),
            Self::Election(client) => Some(client.entry.name()),
            Self::Worker(worker) => Some(&worker.name),
            _ => None,
        }
    }

    /// Like [`session`](Self::session), but includes a worker's session, which users must not start or close.
    pub(crate) fn any_session(&self) -> Option<&Session> {
        match self {
            Self::Worker(worker) => Some(&worker.session),
            _ => self.session(),
        }
    }

    pub(crate) fn any_session_mut(&mut self) -> Option<&mut Session> {
        match self {
            Self::Worker(worker) => Some(&mut worker.session),
            _ => self.session_mut(),
        }
    }

    /// Returns whether the last request was rejected for a missing or invalid auth token. Get a new token from
    /// `/v3/auth/authenticate`; the request is retried automatically.
    pub fn needs_token(&self) -> bool {
        each!(self, client => client.needs_token())
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        each!(self, client => client.poll())
    }

    /// Returns a hash of the state, which is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        each!(self, client => client.state_hash())
    }
}

macro_rules! from {
    ($($client:ident),+) => { $(impl From<$client> for Client {
        fn from(client: $client) -> Self {
            Self::$client(client)
        }
    })+ };
}

from!(Session, Mutex, Election, Observer, Stm, WatchTracker, Worker);

impl From<WatchCache> for Client {
    fn from(client: WatchCache) -> Self {
        Self::WatchCache(alloc::boxed::Box::new(client))
    }
}
