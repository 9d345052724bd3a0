//! The etcd client recipes. They share one exported class, and the wrapper tracks each one's kind.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::revision::client::{
    CacheConfig, CallFailure, Client, Election, Failure, Fence, Isolation, LeaderKey, Mutex, Observer, Output, Read,
    Session, SessionConfig, Stm, TrackerConfig, WatchCache, WatchTracker,
};
use quorate::revision::{RangeRequest, WatchCreateRequest, WatchResponse};
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;

use super::store::report;
use super::{read_encoded, write_encoded};
use crate::macros::state_methods;
use crate::marshal::Arguments;
use crate::{error, exchange, saved};

/// A client of any kind.
#[wasm_bindgen]
pub struct RawClient {
    pub(super) client: Client,
}

fn raw(client: impl Into<Client>) -> RawClient {
    RawClient { client: client.into() }
}

#[wasm_bindgen]
pub fn session_of(len: usize) -> Option<RawClient> {
    read_encoded::<SessionConfig>(len).map(|config| raw(Session::new(config)))
}

/// The inbox holds the name.
#[wasm_bindgen]
pub fn mutex_of(len: usize, lease: i64) -> Option<RawClient> {
    check_lease(lease).then(|| raw(exchange::read(len, |name| Mutex::new(name, lease))))
}

/// The inbox holds the name.
#[wasm_bindgen]
pub fn election_of(len: usize, lease: i64) -> Option<RawClient> {
    check_lease(lease).then(|| raw(exchange::read(len, |name| Election::new(name, lease))))
}

/// Returns whether `lease` is a lease ID, and reports an error if it is 0.
fn check_lease(lease: i64) -> bool {
    succeeded(if lease == 0 { Err(Failure::NoLease) } else { Ok(()) })
}

fn succeeded(result: Result<(), Failure>) -> bool {
    result
        .map_err(|failure| error::report_plain(failure.code(), &failure))
        .is_ok()
}

/// The inbox holds a `LeaderKey`.
#[wasm_bindgen]
pub fn election_resumed(len: usize) -> Option<RawClient> {
    read_encoded::<LeaderKey>(len).map(|leader| raw(Election::resume(leader)))
}

/// The inbox holds the name.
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
    read_encoded::<TrackerConfig>(len).map(|config| raw(WatchTracker::new(config)))
}

#[wasm_bindgen]
pub fn cache_of(len: usize) -> Option<RawClient> {
    read_encoded::<CacheConfig>(len).map(|config| raw(WatchCache::new(config)))
}

/// Restores a client from the state in the inbox.
#[wasm_bindgen]
pub fn client_from_state(len: usize) -> Option<RawClient> {
    saved::read(len).map(|client| RawClient { client })
}

/// A client's output as the wrapper decodes it, with requests as JSON text.
#[derive(Serialize)]
pub(super) enum JsOutput<'a> {
    Call { id: u64, path: &'a str, body: String },
    Watch { body: String },
    Failed { code: &'a str, message: String },
    Else(&'a Output),
}

pub(super) fn to_js(output: &Output) -> JsOutput<'_> {
    match output {
        Output::Call(call) => JsOutput::Call {
            id: call.id,
            path: call.path(),
            body: call.body(),
        },
        Output::Watch(request) => JsOutput::Watch {
            body: request.to_json(),
        },
        Output::Failed(failure) => JsOutput::Failed {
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
        | Output::Restarted { .. } => JsOutput::Else(output),
        _ => JsOutput::Else(output),
    }
}

/// Evaluates `$act` if the client is of this kind. Returns `None` for other kinds.
macro_rules! if_kind {
    ($self:ident, $kind:ident($client:ident) => $act:expr) => {
        match &mut $self.client {
            Client::$kind($client) => Some($act),
            _ => None,
        }
    };
}

/// Times and call IDs are exact up to 2^53.
#[wasm_bindgen]
impl RawClient {
    /// Returns the client's kind, as an index into the wrapper's list.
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

    /// The inbox holds the response body.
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

    /// The inbox holds a line of the gateway's stream.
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

    /// The inbox holds a `WatchResponse`.
    pub fn news(&mut self, len: usize, now: f64) -> bool {
        let response = read_encoded::<WatchResponse>(len);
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

    /// Returns NaN if no tick is needed.
    pub fn next_tick_ms(&self) -> f64 {
        self.client.next_tick_ms().map_or(f64::NAN, |at| at as f64)
    }

    pub fn set_patience_ms(&mut self, milliseconds: f64) {
        self.client.set_patience_ms(milliseconds as u64);
    }

    pub fn needs_token(&self) -> bool {
        self.client.needs_token()
    }

    /// Turns a session into a mutex that owns it. The inbox holds the lock's name.
    pub fn become_mutex(&mut self, len: usize) -> bool {
        succeeded(exchange::read(len, |name| self.client.become_mutex(name)))
    }

    /// Turns a session into a candidate that owns it. The inbox holds the election's name.
    pub fn become_election(&mut self, len: usize) -> bool {
        succeeded(exchange::read(len, |name| self.client.become_election(name)))
    }

    /// Writes up to `max` outputs to the outbox.
    pub fn drain(&mut self, max: usize) {
        let outputs: Vec<Output> = std::iter::from_fn(|| self.client.poll()).take(max).collect();
        write_encoded(&outputs.iter().map(to_js).collect::<Vec<_>>());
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
        if_kind!(self, Mutex(mutex) => mutex.lock());
    }

    pub fn start_at(&mut self, revision: f64) {
        if_kind!(self, WatchTracker(tracker) => tracker.start_at(revision as i64));
    }

    pub fn try_lock(&mut self) {
        if_kind!(self, Mutex(mutex) => mutex.try_lock());
    }

    /// The inbox holds the value.
    pub fn campaign(&mut self, len: usize) {
        exchange::read(
            len,
            |value| if_kind!(self, Election(election) => election.campaign(value)),
        );
    }

    /// The inbox holds the value.
    pub fn proclaim(&mut self, len: usize) {
        exchange::read(
            len,
            |value| if_kind!(self, Election(election) => election.proclaim(value)),
        );
    }

    /// Releases a lock, or resigns from an election.
    pub fn leave(&mut self) {
        if_kind!(self, Mutex(mutex) => mutex.unlock());
        if_kind!(self, Election(election) => election.resign());
    }

    pub fn is_first(&mut self) -> bool {
        let held = if_kind!(self, Mutex(mutex) => mutex.is_held());
        let leads = if_kind!(self, Election(election) => election.is_leader());
        held.or(leads).unwrap_or(false)
    }

    /// Writes the lock's key to the outbox.
    pub fn key(&mut self) {
        let key = if_kind!(self, Mutex(mutex) => mutex.key().to_vec());
        exchange::set_outbox(key.unwrap_or_default());
    }

    /// Writes a `LeaderKey` to the outbox.
    pub fn leader_key(&mut self) {
        write_encoded(&if_kind!(self, Election(election) => election.leader_key()).unwrap_or_default());
    }

    /// Writes a `Compare` to the outbox.
    pub fn guard(&mut self) {
        let held = if_kind!(self, Mutex(mutex) => mutex.guard());
        let leads = if_kind!(self, Election(election) => election.guard());
        write_encoded(&held.or(leads).unwrap_or_default());
    }

    // ---- transactions

    /// The inbox holds the key. Returns 0 if it must be fetched first, 1 if it does not exist, or 2 if its value is in
    /// the outbox.
    pub fn read(&mut self, len: usize) -> u32 {
        match exchange::read(len, |key| if_kind!(self, Stm(stm) => stm.read(key))) {
            Some(Read::Value(Some(value))) => {
                exchange::set_outbox(value);
                2
            }
            Some(Read::Value(None)) => 1,
            _ => 0,
        }
    }

    /// The inbox holds the key and the value.
    pub fn write(&mut self, len: usize, lease: i64) {
        Arguments::read(len, |arguments| {
            let key = arguments.next().unwrap_or_default();
            let value = arguments.next().unwrap_or_default();
            if_kind!(self, Stm(stm) => stm.write(key, value, lease));
        });
    }

    /// The inbox holds the key.
    pub fn delete(&mut self, len: usize) {
        exchange::read(len, |key| if_kind!(self, Stm(stm) => stm.delete(key)));
    }

    /// The inbox holds the key and the range end. Writes the key-value pairs to the outbox, if they were already
    /// fetched.
    pub fn read_range(&mut self, len: usize) {
        let found = Arguments::read(
            len,
            |range| if_kind!(self, Stm(stm) => stm.read_range(range.next().unwrap_or_default(), range.next().unwrap_or_default())),
        );
        write_encoded(&found.flatten());
    }

    pub fn delete_range(&mut self, len: usize) {
        Arguments::read(
            len,
            |range| if_kind!(self, Stm(stm) => stm.delete_range(range.next().unwrap_or_default(), range.next().unwrap_or_default())),
        );
    }

    pub fn commit(&mut self) {
        if_kind!(self, Stm(stm) => stm.commit());
    }

    // ---- watches

    pub fn revision(&mut self) -> f64 {
        let tracked = if_kind!(self, WatchTracker(tracker) => tracker.revision());
        let cached = if_kind!(self, WatchCache(cache) => cache.as_of().0);
        tracked.or(cached).unwrap_or(0) as f64
    }

    pub fn heard_ms(&mut self) -> f64 {
        let tracked = if_kind!(self, WatchTracker(tracker) => tracker.heard_ms());
        let cached = if_kind!(self, WatchCache(cache) => cache.as_of().1);
        tracked.or(cached).unwrap_or(0) as f64
    }

    pub fn is_live(&mut self) -> bool {
        if_kind!(self, WatchTracker(tracker) => tracker.is_live()).unwrap_or(false)
    }

    /// The inbox holds a `RangeRequest`. Writes the response to the outbox.
    pub fn range(&mut self, len: usize) -> bool {
        let Some(request) = read_encoded::<RangeRequest>(len) else {
            return false;
        };
        match if_kind!(self, WatchCache(cache) => cache.store().range(&request)) {
            Some(Ok(response)) => write_encoded(&response),
            Some(Err(error)) => {
                report(error);
                return false;
            }
            None => {}
        }
        true
    }

    /// The inbox holds a `WatchCreateRequest`.
    pub fn watch(&mut self, stream: f64, len: usize) -> bool {
        let Some(request) = read_encoded::<WatchCreateRequest>(len) else {
            return false;
        };
        if_kind!(self, WatchCache(cache) => cache.watch(stream as u64, &request)).is_some()
    }

    pub fn refresh(&mut self) {
        if_kind!(self, WatchCache(cache) => cache.refresh());
    }

    pub fn claim(&mut self, unix_ms: f64, now: f64) {
        if_kind!(self, Worker(worker) => worker.claim(unix_ms as u64, now as u64));
    }

    pub fn release(&mut self, now: f64) {
        if_kind!(self, Worker(worker) => worker.release(now as u64));
    }

    pub fn next_id(&mut self, unix_ms: f64, now: f64) -> Option<u64> {
        super::ids::or_report(if_kind!(self, Worker(worker) => worker.next_id(unix_ms as u64, now as u64))?)
    }

    pub fn number(&mut self) -> Option<u32> {
        if_kind!(self, Worker(worker) => worker.number())?
    }

    pub fn close_stream(&mut self, stream: f64) {
        if_kind!(self, WatchCache(cache) => cache.close_stream(stream as u64));
    }

    /// Writes the outputs of the cache's watches to the outbox.
    pub fn drain_watches(&mut self) {
        let outputs =
            if_kind!(self, WatchCache(cache) => std::iter::from_fn(|| cache.poll_watches()).collect::<Vec<_>>());
        write_encoded(&outputs.unwrap_or_default());
    }
}

state_methods!(RawClient, client);

/// The fencing token check for a resource that a lock protects.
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
