//! The clients, all behind one class: the facade knows which is which.
#![allow(missing_docs, reason = "each does what the core's method of its name does")]

use quorate::revision::client::{
    CacheConfig, CallFailure, Client, Election, Failure, Fence, Isolation, LeaderKey, Mutex, Observer, Output, Read,
    Session, SessionConfig, Stm, TrackerConfig, WatchCache, WatchTracker,
};
use quorate::revision::{RangeRequest, WatchCreateRequest, WatchResponse};
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;

use super::store::report;
use super::{given, leave};
use crate::macros::state_methods;
use crate::parts::Arguments;
use crate::{error, exchange, saved};

/// A client.
#[wasm_bindgen]
pub struct RawClient {
    pub(super) client: Client,
}

fn raw(client: impl Into<Client>) -> RawClient {
    RawClient { client: client.into() }
}

#[wasm_bindgen]
pub fn session_of(len: usize) -> Option<RawClient> {
    given::<SessionConfig>(len).map(|config| raw(Session::new(config)))
}

/// The inbox is the name.
#[wasm_bindgen]
pub fn mutex_of(len: usize, lease: i64) -> Option<RawClient> {
    by_lease(lease).then(|| raw(exchange::read(len, |name| Mutex::new(name, lease))))
}

/// The inbox is the name.
#[wasm_bindgen]
pub fn election_of(len: usize, lease: i64) -> Option<RawClient> {
    by_lease(lease).then(|| raw(exchange::read(len, |name| Election::new(name, lease))))
}

/// Whether that is a lease; else it is reported.
fn by_lease(lease: i64) -> bool {
    taken(if lease == 0 { Err(Failure::NoLease) } else { Ok(()) })
}

fn taken(result: Result<(), Failure>) -> bool {
    result
        .map_err(|failure| error::report_plain(failure.code(), &failure))
        .is_ok()
}

/// The inbox is a `LeaderKey`.
#[wasm_bindgen]
pub fn election_resumed(len: usize) -> Option<RawClient> {
    given::<LeaderKey>(len).map(|leader| raw(Election::resume(leader)))
}

/// The inbox is the name.
#[wasm_bindgen]
pub fn observer_of(len: usize) -> RawClient {
    raw(exchange::read(len, Observer::new))
}

#[wasm_bindgen]
pub fn stm_of(isolation: u8) -> RawClient {
    raw(Stm::new(match isolation {
        0 => Isolation::SerializableSnapshot,
        1 => Isolation::Serializable,
        2 => Isolation::RepeatableReads,
        _ => Isolation::ReadCommitted,
    }))
}

#[wasm_bindgen]
pub fn tracker_of(len: usize) -> Option<RawClient> {
    given::<TrackerConfig>(len).map(|config| raw(WatchTracker::new(config)))
}

#[wasm_bindgen]
pub fn cache_of(len: usize) -> Option<RawClient> {
    given::<CacheConfig>(len).map(|config| raw(WatchCache::new(config)))
}

/// Makes a client of the state in the inbox.
#[wasm_bindgen]
pub fn client_from_state(len: usize) -> Option<RawClient> {
    saved::read(len).map(|client| RawClient { client })
}

/// What a client says, with its requests as text.
#[derive(Serialize)]
enum Said<'a> {
    Call { id: u64, path: &'a str, body: String },
    Watch { body: String },
    Failed { code: &'a str, message: String },
    Else(&'a Output),
}

fn said(output: &Output) -> Said<'_> {
    match output {
        Output::Call(call) => Said::Call {
            id: call.id,
            path: call.path(),
            body: call.body(),
        },
        Output::Watch(request) => Said::Watch {
            body: request.to_json(),
        },
        Output::Failed(failure) => Said::Failed {
            code: Failure::code(failure),
            message: failure.to_string(),
        },
        // Each needs an entry in the TypeScript codec.
        Output::RequestProgress
        | Output::EndWatch
        | Output::Started { .. }
        | Output::Ended { .. }
        | Output::Held { .. }
        | Output::Released
        | Output::Elected { .. }
        | Output::Proclaimed { .. }
        | Output::Resigned
        | Output::NotLeader
        | Output::Leader { .. }
        | Output::Answered
        | Output::Committed { .. }
        | Output::Conflict
        | Output::Unknown
        | Output::Relisting { .. }
        | Output::Changed { .. }
        | Output::Progress { .. }
        | Output::Restarted { .. } => Said::Else(output),
        _ => Said::Else(output),
    }
}

/// What only one kind of client does is nothing to the others; the facade asks none for it.
macro_rules! each {
    ($self:ident, $kind:ident($client:ident) => $act:expr) => {
        match &mut $self.client {
            Client::$kind($client) => Some($act),
            _ => None,
        }
    };
}

/// Times and numbers of calls are exact up to 2^53.
#[wasm_bindgen]
impl RawClient {
    /// Which kind it is: its place in the facade's list.
    pub fn kind(&self) -> u8 {
        match &self.client {
            Client::Session(_) => 0,
            Client::Mutex(_) => 1,
            Client::Election(_) => 2,
            Client::Observer(_) => 3,
            Client::Stm(_) => 4,
            Client::WatchTracker(_) => 5,
            Client::WatchCache(_) => 6,
            Client::Worker(_) => 7,
            _ => 6,
        }
    }

    /// The inbox is the body of the answer.
    pub fn answer(&mut self, id: f64, len: usize, now: f64) -> bool {
        let Some(request) = self.client.asked(id as u64) else {
            return true;
        };
        match exchange::read(len, |body| request.read_answer(body)) {
            Ok(answer) => self.client.answer(id as u64, answer, now as u64),
            Err(failed) => {
                error::report_plain(failed.code(), &failed);
                return false;
            }
        }
        true
    }

    pub fn lost(&mut self, id: f64, now: f64) {
        self.client.answer(id as u64, Err(CallFailure::Lost), now as u64);
    }

    /// The inbox is a line of the gateway's stream.
    pub fn watched(&mut self, len: usize, now: f64) -> bool {
        match exchange::read(len, WatchResponse::from_json) {
            Ok(response) => self.client.watched(&response, now as u64),
            Err(failed) => {
                error::report_plain(failed.code(), &failed);
                return false;
            }
        }
        true
    }

    /// The inbox is a `WatchResponse`.
    pub fn news(&mut self, len: usize, now: f64) -> bool {
        let response = given::<WatchResponse>(len);
        response
            .map(|response| self.client.watched(&response, now as u64))
            .is_some()
    }

    pub fn watch_lost(&mut self, now: f64) {
        self.client.watch_lost(now as u64);
    }

    pub fn session_ended(&mut self) {
        self.client.session_ended();
    }

    pub fn tick(&mut self, now: f64) {
        self.client.tick(now as u64);
    }

    /// Not a number for nothing.
    pub fn next_tick_ms(&self) -> f64 {
        self.client.next_tick_ms().map_or(f64::NAN, |at| at as f64)
    }

    pub fn set_patience_ms(&mut self, milliseconds: f64) {
        self.client.set_patience_ms(milliseconds as u64);
    }

    pub fn needs_token(&self) -> bool {
        self.client.needs_token()
    }

    /// A session becomes a part of a lock. The inbox is the name.
    pub fn become_mutex(&mut self, len: usize) -> bool {
        taken(exchange::read(len, |name| self.client.become_mutex(name)))
    }

    /// A session becomes a part of a candidate. The inbox is the name.
    pub fn become_election(&mut self, len: usize) -> bool {
        taken(exchange::read(len, |name| self.client.become_election(name)))
    }

    /// Leaves the next `max` outputs.
    pub fn drain(&mut self, max: usize) {
        let outputs: Vec<Output> = std::iter::from_fn(|| self.client.poll()).take(max).collect();
        leave(&outputs.iter().map(said).collect::<Vec<_>>());
    }

    // ---- sessions

    pub fn start(&mut self, now: f64) {
        if let Some(session) = self.client.session_mut() {
            session.start(now as u64);
        }
    }

    pub fn close(&mut self, now: f64) {
        if let Some(session) = self.client.session_mut() {
            session.close(now as u64);
        }
    }

    pub fn lease(&mut self) -> i64 {
        self.client.session_mut().map_or(0, |session| session.lease())
    }

    pub fn valid_until_ms(&mut self) -> f64 {
        self.client
            .session_mut()
            .map_or(0.0, |session| session.valid_until_ms() as f64)
    }

    pub fn is_valid(&mut self, now: f64) -> bool {
        self.client
            .session_mut()
            .is_some_and(|session| session.is_valid(now as u64))
    }

    // ---- locks and elections

    pub fn lock(&mut self) {
        each!(self, Mutex(mutex) => mutex.lock());
    }

    pub fn try_lock(&mut self) {
        each!(self, Mutex(mutex) => mutex.try_lock());
    }

    /// The inbox is the value.
    pub fn campaign(&mut self, len: usize) {
        exchange::read(len, |value| each!(self, Election(election) => election.campaign(value)));
    }

    /// The inbox is the value.
    pub fn proclaim(&mut self, len: usize) {
        exchange::read(len, |value| each!(self, Election(election) => election.proclaim(value)));
    }

    /// Gives back a lock, or stops to lead.
    pub fn leave(&mut self) {
        each!(self, Mutex(mutex) => mutex.unlock());
        each!(self, Election(election) => election.resign());
    }

    pub fn is_first(&mut self) -> bool {
        let held = each!(self, Mutex(mutex) => mutex.is_held());
        let leads = each!(self, Election(election) => election.is_leader());
        held.or(leads).unwrap_or(false)
    }

    /// Leaves a lock's key.
    pub fn key(&mut self) {
        let key = each!(self, Mutex(mutex) => mutex.key().to_vec());
        exchange::leave(key.unwrap_or_default());
    }

    /// Leaves a `LeaderKey`.
    pub fn leader_key(&mut self) {
        leave(&each!(self, Election(election) => election.leader_key()).unwrap_or_default());
    }

    /// Leaves a `Compare`.
    pub fn guard(&mut self) {
        let held = each!(self, Mutex(mutex) => mutex.guard());
        let leads = each!(self, Election(election) => election.guard());
        leave(&held.or(leads).unwrap_or_default());
    }

    // ---- transactions

    /// The inbox is the key. 0 if it has to be asked for, 1 if there is none, 2 if its value was left.
    pub fn read(&mut self, len: usize) -> u32 {
        match exchange::read(len, |key| each!(self, Stm(stm) => stm.read(key))) {
            Some(Read::Value(Some(value))) => {
                exchange::leave(value);
                2
            }
            Some(Read::Value(None)) => 1,
            _ => 0,
        }
    }

    /// The inbox is the key and the value.
    pub fn write(&mut self, len: usize, lease: i64) {
        Arguments::read(len, |arguments| {
            let key = arguments.next().unwrap_or_default();
            let value = arguments.next().unwrap_or_default();
            each!(self, Stm(stm) => stm.write(key, value, lease));
        });
    }

    /// The inbox is the key.
    pub fn delete(&mut self, len: usize) {
        exchange::read(len, |key| each!(self, Stm(stm) => stm.delete(key)));
    }

    /// The inbox is the key and the range end. Leaves the pairs, if they are known.
    pub fn read_range(&mut self, len: usize) {
        let found = Arguments::read(
            len,
            |range| each!(self, Stm(stm) => stm.read_range(range.next().unwrap_or_default(), range.next().unwrap_or_default())),
        );
        leave(&found.flatten());
    }

    pub fn delete_range(&mut self, len: usize) {
        Arguments::read(
            len,
            |range| each!(self, Stm(stm) => stm.delete_range(range.next().unwrap_or_default(), range.next().unwrap_or_default())),
        );
    }

    pub fn commit(&mut self) {
        each!(self, Stm(stm) => stm.commit());
    }

    // ---- watches

    pub fn revision(&mut self) -> f64 {
        let told = each!(self, WatchTracker(tracker) => tracker.revision());
        let copied = each!(self, WatchCache(cache) => cache.as_of().0);
        told.or(copied).unwrap_or(0) as f64
    }

    pub fn heard_ms(&mut self) -> f64 {
        let told = each!(self, WatchTracker(tracker) => tracker.heard_ms());
        let copied = each!(self, WatchCache(cache) => cache.as_of().1);
        told.or(copied).unwrap_or(0) as f64
    }

    pub fn is_live(&mut self) -> bool {
        each!(self, WatchTracker(tracker) => tracker.is_live()).unwrap_or(false)
    }

    /// The inbox is a `RangeRequest`; leaves the answer.
    pub fn range(&mut self, len: usize) -> bool {
        let Some(request) = given::<RangeRequest>(len) else {
            return false;
        };
        match each!(self, WatchCache(cache) => cache.store().range(&request)) {
            Some(Ok(response)) => leave(&response),
            Some(Err(error)) => {
                report(error);
                return false;
            }
            None => {}
        }
        true
    }

    /// The inbox is a `WatchCreateRequest`.
    pub fn watch(&mut self, stream: f64, len: usize) -> bool {
        let Some(request) = given::<WatchCreateRequest>(len) else {
            return false;
        };
        each!(self, WatchCache(cache) => cache.watch(stream as u64, &request)).is_some()
    }

    pub fn refresh(&mut self) {
        each!(self, WatchCache(cache) => cache.refresh());
    }

    pub fn claim(&mut self, unix_ms: f64, now: f64) {
        each!(self, Worker(worker) => worker.claim(unix_ms as u64, now as u64));
    }

    pub fn release(&mut self, now: f64) {
        each!(self, Worker(worker) => worker.release(now as u64));
    }

    pub fn next_id(&mut self, unix_ms: f64, now: f64) -> Option<u64> {
        super::ids::made(each!(self, Worker(worker) => worker.next_id(unix_ms as u64, now as u64))?)
    }

    pub fn number(&mut self) -> Option<u32> {
        each!(self, Worker(worker) => worker.number())?
    }

    pub fn close_stream(&mut self, stream: f64) {
        each!(self, WatchCache(cache) => cache.close_stream(stream as u64));
    }

    /// Leaves what the watches on the copy are told.
    pub fn drain_watches(&mut self) {
        let told = each!(self, WatchCache(cache) => std::iter::from_fn(|| cache.poll_watches()).collect::<Vec<_>>());
        leave(&told.unwrap_or_default());
    }
}

state_methods!(RawClient, client);

/// What a resource that a lock protects has to do.
#[wasm_bindgen]
#[derive(Default)]
pub struct RawFence {
    fence: Fence,
}

#[wasm_bindgen]
pub fn fence_of() -> RawFence {
    RawFence::default()
}

#[wasm_bindgen]
impl RawFence {
    pub fn greatest(&self) -> f64 {
        self.fence.greatest() as f64
    }

    pub fn admit(&mut self, token: i64) -> bool {
        let report = |stale: quorate::revision::client::StaleToken| {
            error::report(error::Report {
                code: stale.code(),
                message: stale.to_string(),
                details: crate::json::text(&[stale.token, stale.greatest], ""),
                ..error::Report::default()
            });
        };
        self.fence.admit(token).map_err(report).is_ok()
    }
}
