//! Any client, for those who drive several kinds alike.

use super::cache::WatchCache;
use super::call::CallFailure;
use super::election::{Election, Observer};
use super::mutex::Mutex;
use super::output::{Failure, Output};
use super::session::{Session, SessionConfig};
use super::stm::Stm;
use super::tracker::WatchTracker;
use super::worker::Worker;
use crate::hash::{Unicode, of_text_in};
use crate::revision::message::WatchResponse;
use crate::revision::request::{Request, Response};

/// A client, whichever it is: all are driven alike.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[allow(missing_docs, reason = "each is what it is called")]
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
    /// The answer to an [`Output::Call`]. One that came too late is passed over.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        each!(self, client => client.answer(id, answer, now));
    }

    /// The request of that number, while it has no answer.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        each!(self, client => client.asked(id))
    }

    /// News of the watch that was asked for last. It is nothing to a client that has none.
    pub fn watched(&mut self, response: &WatchResponse, now: u64) {
        match self {
            Self::Session(_) | Self::Stm(_) | Self::Worker(_) => {}
            Self::Mutex(client) => {
                client.place.expire(now);
                client.watched(response);
            }
            Self::Election(client) => {
                client.place.expire(now);
                client.watched(response);
            }
            Self::Observer(client) => client.watched(response),
            Self::WatchTracker(client) => client.watched(response, now),
            Self::WatchCache(client) => client.watched(response, now),
        }
    }

    /// The stream of the watch is lost, or could not be made.
    pub fn watch_lost(&mut self, now: u64) {
        match self {
            Self::Session(_) | Self::Stm(_) | Self::Worker(_) => {}
            Self::Mutex(client) => {
                client.place.expire(now);
                client.watch_lost();
            }
            Self::Election(client) => {
                client.place.expire(now);
                client.watch_lost();
            }
            Self::Observer(client) => client.watch_lost(),
            Self::WatchTracker(client) => client.watch_lost(now),
            Self::WatchCache(client) => client.watch_lost(now),
        }
    }

    /// The session that a lock or a candidate rests on has ended, or must be thought to have.
    pub fn session_ended(&mut self) {
        match self {
            Self::Mutex(client) => client.session_ended(),
            Self::Election(client) => client.session_ended(),
            _ => {}
        }
    }

    /// The clock reads `now`.
    pub fn tick(&mut self, now: u64) {
        each!(self, client => client.tick(now));
    }

    /// When [`tick`](Self::tick) has something to do.
    pub fn next_tick_ms(&self) -> Option<u64> {
        each!(self, client => client.next_tick_ms())
    }

    /// Makes a lock over `name` of a session, as [`Mutex::with_session`]: for who drives it already.
    ///
    /// # Errors
    /// [`Failure::NoSession`] if it is something else.
    pub fn become_mutex(&mut self, name: &[u8]) -> Result<(), Failure> {
        *self = Mutex::with_session(name, self.take_session()?).into();
        Ok(())
    }

    /// Makes a candidate of a session, likewise.
    ///
    /// # Errors
    /// [`Failure::NoSession`] if it is something else.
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

    /// As [`Mutex::set_patience_ms`], of locks, candidates and observers. Trackers have it in their settings.
    pub fn set_patience_ms(&mut self, milliseconds: u64) {
        match self {
            Self::Mutex(client) => client.set_patience_ms(milliseconds),
            Self::Election(client) => client.set_patience_ms(milliseconds),
            Self::Observer(client) => client.set_patience_ms(milliseconds),
            _ => {}
        }
    }

    /// The session that it is, or that a lock or a candidate has of its own.
    pub fn session(&self) -> Option<&Session> {
        match self {
            Self::Session(session) => Some(session),
            Self::Mutex(client) => client.place.session(),
            Self::Election(client) => client.place.session(),
            _ => None,
        }
    }

    /// As [`session`](Self::session), to be begun or closed.
    pub fn session_mut(&mut self) -> Option<&mut Session> {
        match self {
            Self::Session(session) => Some(session),
            Self::Mutex(client) => client.place.session_mut(),
            Self::Election(client) => client.place.session_mut(),
            _ => None,
        }
    }

    /// Whether requests wait for a new token: the last one was refused because its own is not valid any more. Get one with
    /// `/v3/auth/authenticate`; they are sent again by themselves.
    pub fn needs_token(&self) -> bool {
        each!(self, client => client.needs_token())
    }

    /// The next thing to do, or `None` when there is nothing.
    pub fn poll(&mut self) -> Option<Output> {
        each!(self, client => client.poll())
    }

    /// A hash of everything that it knows, the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        self.state_hash_in(Unicode::V17)
    }

    pub(crate) fn state_hash_in(&self, unicode: Unicode) -> u64 {
        match self {
            Self::Session(client) => of_text_in(client, unicode),
            Self::Mutex(client) => of_text_in(client, unicode),
            Self::Election(client) => of_text_in(client, unicode),
            Self::Observer(client) => of_text_in(client, unicode),
            Self::Stm(client) => of_text_in(client, unicode),
            Self::WatchTracker(client) => of_text_in(client, unicode),
            Self::WatchCache(client) => client.state_hash_in(unicode),
            Self::Worker(client) => of_text_in(client, unicode),
        }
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
