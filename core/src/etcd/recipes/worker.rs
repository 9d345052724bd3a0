//! Claims the lowest free worker number under a name with a lease, and generates Snowflake IDs with it.
//!
//! `NAME/number/N` is attached to the holder's lease. `NAME/until/N` outlives the lease, and stores the highest
//! timestamp that the holder may use in an ID. It is written before any such ID is generated, and only while the number
//! is held. The next holder starts after that timestamp, so IDs are unique despite clock skew and pauses.

use alloc::collections::{BTreeSet, VecDeque};
use alloc::format;
use alloc::vec::Vec;

use super::call::{CallFailure, Caller};
use super::output::{Failure, Output};
use super::session::{Session, SessionConfig};
use super::snowflake::{IdError, Snowflake, SnowflakeConfig, max_value};
use crate::etcd::api::{
    Compare, CompareResult, CompareTarget, DeleteRangeRequest, KeyValue, PutRequest, RangeRequest, Request, RequestOp,
    Response, ResponseOp, TxnRequest, TxnResponse, prefix_end,
};

/// The suggested retry delay in milliseconds while timestamps are being reserved.
const ROUND_TRIP_MS: u64 = 10;

#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
enum Phase {
    Idle,
    /// Waiting for the lease, or for the list of taken numbers.
    #[cfg_attr(feature = "serde", serde(rename = "Looking"))]
    Listing,
    Claiming(u32),
    /// Holding the number, with no timestamps reserved yet.
    Claimed,
    Held,
    /// Revoking the lease. Holds the output to emit afterwards.
    Leaving(Output),
}

/// A Snowflake ID generator that leases its worker number from etcd, with its own session. After [`claim`](Self::claim)
/// it emits [`Output::Held`]. It then has a [`number`](Self::number) and generates IDs, until it emits
/// [`Output::Released`] or [`Output::Failed`].
///
/// ```
/// use quorate::revision::client::{Output, SnowflakeConfig, Worker};
/// use quorate::revision::{Config, Store};
///
/// let mut store = Store::new(Config::default()); // a stand-in for etcd
/// let mut worker = Worker::new(b"orders", 10, SnowflakeConfig::default())?;
/// worker.claim(1_800_000_000_000, 0);
/// while let Some(Output::Call(call)) = worker.poll() {
///     worker.answer(call.id, store.apply(&call.request, 0).map_err(Into::into), 0);
/// }
/// assert_eq!(worker.number(), Some(0));
/// assert!(worker.next_id(1_800_000_000_001, 1)? < worker.next_id(1_800_000_000_001, 1)?);
/// # Ok::<(), quorate::revision::client::IdError>(())
/// ```
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Worker {
    pub(super) name: Vec<u8>,
    phase: Phase,
    pub(super) session: Session,
    ids: Snowflake,
    /// The create revision of the number's key.
    token: i64,
    /// The last Unix time passed in, and the monotonic time at that moment.
    clock: (u64, u64),
    /// How far ahead timestamps are reserved: one lease TTL, so that the reservation has passed when the number is
    /// free.
    ahead_ms: u64,
    reserved_ms: u64,
    /// The timestamp in the last reservation request. The next request is due at `reserves_at`.
    wanted_ms: u64,
    reserves_at: u64,
    caller: Caller,
    outputs: VecDeque<Output>,
}

impl Worker {
    /// Creates a worker that has no number yet. `name` is its key prefix, and `ttl_s` its lease TTL in seconds.
    ///
    /// # Errors
    /// [`IdError::Config`].
    pub fn new(name: &[u8], ttl_s: i64, config: SnowflakeConfig) -> Result<Self, IdError> {
        Ok(Self {
            name: name.into(),
            phase: Phase::Idle,
            session: Session::new(SessionConfig {
                ttl_s,
                ..SessionConfig::default()
            }),
            ids: Snowflake::new(config, 0, 0)?,
            token: 0,
            clock: (0, 0),
            ahead_ms: ttl_s.clamp(1, 3_600).unsigned_abs() * 1_000,
            reserved_ms: 0,
            wanted_ms: 0,
            reserves_at: 0,
            caller: Caller::with_odd_ids(),
            outputs: VecDeque::new(),
        })
    }

    /// Replaces the worker's session with a new one that has these settings. Call this before claiming a number.
    #[must_use]
    pub fn with_session(self, config: SessionConfig) -> Self {
        Self {
            session: Session::new(config),
            phase: Phase::Idle,
            ..self
        }
    }

    /// Claims a worker number, unless the worker has one or is claiming one. `unix_ms` is the wall clock and `now` the
    /// monotonic clock, both in milliseconds.
    pub fn claim(&mut self, unix_ms: u64, now: u64) {
        if self.phase == Phase::Idle {
            self.phase = Phase::Listing;
            self.clock = (unix_ms, now);
            self.session.start(now);
            self.drain_session();
        }
    }

    /// Abandons the number and its lease, and claims a number again. `now` is the monotonic clock, in milliseconds.
    pub(crate) fn claim_again(&mut self, now: u64) {
        self.phase = Phase::Idle;
        self.session = self.session.successor();
        self.caller.cancel();
        self.outputs.clear();
        self.claim(self.unix_ms(now), now);
    }

    /// Releases the worker number and its unused timestamps, so that the next holder need not wait.
    /// `now` is the monotonic clock, in milliseconds.
    pub fn release(&mut self, now: u64) {
        match self.phase {
            Phase::Idle | Phase::Leaving(_) => {}
            Phase::Held => {
                self.phase = Phase::Leaving(Output::Released);
                self.reserved_ms = 0;
                let key = self.key("number", self.ids.worker);
                let delete = RequestOp::DeleteRange(DeleteRangeRequest {
                    key,
                    ..Default::default()
                });
                self.while_held([RequestOp::Put(self.until(self.ids.last_ms())), delete].into());
            }
            _ => self.leave(Output::Released, now),
        }
    }

    /// Returns the next ID. `unix_ms` is the wall clock and `now` the monotonic clock, both in milliseconds. After
    /// [`IdError::Wait`], drain [`poll`](Self::poll): the worker may need to reserve more timestamps.
    ///
    /// # Errors
    /// [`IdError::NoNumber`], and those of [`Snowflake::next_id`].
    pub fn next_id(&mut self, unix_ms: u64, now: u64) -> Result<u64, IdError> {
        if self.phase != Phase::Held || !self.session.is_valid(now) {
            return Err(IdError::NoNumber);
        }
        let mut ids = self.ids;
        let id = ids.next_id(unix_ms)?;
        self.clock = (unix_ms, now);
        if ids.last_ms() > self.reserved_ms {
            if !self.caller.is_pending() {
                self.reserve(now);
            }
            return Err(IdError::Wait(ROUND_TRIP_MS));
        }
        self.ids = ids;
        Ok(id)
    }

    /// Handles the result of the [`Output::Call`] with this `id`. The result of a superseded call is ignored.
    /// `now` is in milliseconds.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        if !Caller::is_odd(id) {
            self.session.answer(id, answer, now);
            return self.drain_session();
        }
        self.session.expire(now);
        self.drain_session();
        let Some(answer) = self.caller.handle_result(id, answer, now) else {
            return;
        };
        match (self.phase.clone(), answer) {
            (Phase::Leaving(last), _) => self.leave(last, now),
            (_, Err(error)) => self.leave(Output::Failed(error.into()), now),
            (Phase::Listing, Ok(Response::Range(taken))) => self.choose(&taken.kvs, now),
            (Phase::Claiming(number), Ok(Response::Txn(found))) => self.handle_claim(number, &found, now),
            (Phase::Claimed | Phase::Held, Ok(Response::Txn(done))) if done.succeeded => {
                self.reserved_ms = self.wanted_ms;
                if core::mem::replace(&mut self.phase, Phase::Held) == Phase::Claimed {
                    let (token, revision) = (self.token, done.header.revision);
                    self.outputs.push_back(Output::Held { token, revision });
                }
            }
            _ => self.leave(Output::Failed(Failure::SessionExpired), now),
        }
    }

    /// Advances the clock to `now`, in milliseconds, and handles the timers that are due.
    pub fn tick(&mut self, now: u64) {
        self.session.tick(now);
        self.drain_session();
        self.outputs.extend(self.caller.due(now).map(Output::Call));
        if self.phase == Phase::Held && now >= self.reserves_at {
            self.reserve(now);
        }
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        let reserves = (self.phase == Phase::Held).then_some(self.reserves_at);
        [self.session.next_tick_ms(), self.caller.next_tick_ms(), reserves]
            .into_iter()
            .flatten()
            .min()
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// Returns the worker number, or `None` if none is held.
    pub fn number(&self) -> Option<u32> {
        (self.phase == Phase::Held).then_some(self.ids.worker)
    }

    /// Returns the comparison that the number's key still exists, if one is held.
    pub(crate) fn presence(&self) -> Option<Compare> {
        Some(self.created(self.number()?, self.token))
    }

    /// Returns the request of the call with this `id`, if it is still pending.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.caller.asked(id).or(self.session.asked(id))
    }

    /// Returns whether the last request was rejected for a missing or invalid auth token, and needs a new one.
    pub fn needs_token(&self) -> bool {
        self.caller.needs_token() || self.session.needs_token()
    }

    /// Returns a hash of the state, which is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }

    fn drain_session(&mut self) {
        while let Some(output) = self.session.poll() {
            match output {
                Output::Call(_) => self.outputs.push_back(output),
                Output::Started { .. } => self.list_numbers(),
                end => {
                    self.caller.cancel();
                    self.outputs
                        .push_back(match (core::mem::replace(&mut self.phase, Phase::Idle), end) {
                            (Phase::Leaving(last), _) | (_, last @ Output::Failed(_)) => last,
                            _ => Output::Failed(Failure::SessionExpired),
                        });
                }
            }
        }
    }

    fn leave(&mut self, last: Output, now: u64) {
        self.phase = Phase::Leaving(last);
        self.caller.cancel();
        self.session.close(now);
        self.drain_session();
    }

    fn list_numbers(&mut self) {
        self.phase = Phase::Listing;
        let key = self.key("number", "");
        self.call(Request::Range(RangeRequest {
            range_end: prefix_end(&key),
            key,
            keys_only: true,
            ..Default::default()
        }));
    }

    fn choose(&mut self, taken: &[KeyValue], now: u64) {
        let taken: BTreeSet<&[u8]> = taken.iter().map(|kv| &*kv.key).collect();
        // With the number that it has lost, a worker need not wait for another's reserved timestamps to pass.
        let lost = (self.reserved_ms != 0).then_some(self.ids.worker);
        let mut numbers = lost
            .into_iter()
            .chain(0..=max_value(self.ids.config.worker_bits) as u32);
        let Some(number) = numbers.find(|number| !taken.contains(&*self.key("number", number))) else {
            return self.leave(Output::Failed(Failure::NoNumber), now);
        };
        self.phase = Phase::Claiming(number);
        let get = |kind| {
            RequestOp::Range(RangeRequest {
                key: self.key(kind, number),
                ..Default::default()
            })
        };
        let put = PutRequest {
            key: self.key("number", number),
            lease: self.session.lease(),
            ..Default::default()
        };
        self.call(Request::Txn(TxnRequest {
            compare: [self.created(number, 0)].into(),
            success: [RequestOp::Put(put), get("number"), get("until")].into(),
            // An earlier attempt of this request may have claimed the number, and its response was lost.
            failure: [get("number"), get("until")].into(),
        }));
    }

    fn handle_claim(&mut self, number: u32, found: &TxnResponse, now: u64) {
        let [.., ResponseOp::Range(holder), ResponseOp::Range(until)] = &found.responses[..] else {
            return self.list_numbers();
        };
        let Some(own) = holder.kvs.first().filter(|kv| kv.lease == self.session.lease()) else {
            return self.list_numbers();
        };
        let until = until
            .kvs
            .first()
            .map_or(Some(0), |kv| core::str::from_utf8(&kv.value).ok()?.parse::<u64>().ok());
        // Any later holder would have changed the reservation. So one that is unchanged covers only this worker's IDs.
        let is_own = |until: u64| number == self.ids.worker && until == self.reserved_ms;
        let until = until.map(|until| if is_own(until) { 0 } else { until });
        // This worker's own IDs must keep increasing too.
        match until.and_then(|until| Snowflake::new(self.ids.config, number, until.max(self.ids.last_ms())).ok()) {
            Some(ids) => {
                self.phase = Phase::Claimed;
                self.ids = ids;
                self.reserved_ms = 0;
                self.token = own.create_revision;
                self.reserve(now);
            }
            None => self.leave(Output::Failed(Failure::NoNumber), now),
        }
    }

    fn reserve(&mut self, now: u64) {
        let unix_ms = self.unix_ms(now);
        // IDs can be ahead of the clock. Add only a little to that lead, or it would grow with each new holder.
        self.wanted_ms = unix_ms
            .saturating_add(self.ahead_ms)
            .max(self.ids.last_ms().saturating_add(self.ahead_ms / 10));
        self.reserves_at = now.saturating_add(self.ahead_ms / 3);
        let put = self.until(self.wanted_ms);
        // A delayed request must not lower a later reservation.
        let is_later = Compare {
            key: put.key.clone(),
            value: put.value.clone(),
            target: CompareTarget::Value,
            result: CompareResult::Greater,
            ..Compare::default()
        };
        let raise = TxnRequest {
            compare: [is_later].into(),
            success: Vec::new(),
            failure: [RequestOp::Put(put)].into(),
        };
        self.while_held([RequestOp::Txn(raise)].into());
    }

    /// Estimates the wall clock from its last reading.
    fn unix_ms(&self, now: u64) -> u64 {
        self.clock.0.saturating_add(now.saturating_sub(self.clock.1))
    }

    /// Returns the put that stores a reservation. Timestamps are zero-padded, so that byte order is numeric order.
    fn until(&self, unix_ms: u64) -> PutRequest {
        PutRequest {
            key: self.key("until", self.ids.worker),
            value: format!("{unix_ms:020}").into(),
            ..Default::default()
        }
    }

    fn while_held(&mut self, success: Vec<RequestOp>) {
        let created = self.created(self.ids.worker, self.token);
        // After a restore from backup, another worker's key may have the same revision.
        let leased = Compare {
            key: created.key.clone(),
            target: CompareTarget::Lease,
            lease: self.session.lease(),
            ..Compare::default()
        };
        self.call(Request::Txn(TxnRequest {
            compare: [created, leased].into(),
            success,
            failure: Vec::new(),
        }));
    }

    fn created(&self, number: u32, create_revision: i64) -> Compare {
        Compare {
            key: self.key("number", number),
            target: CompareTarget::Create,
            create_revision,
            ..Compare::default()
        }
    }

    fn key(&self, kind: &str, number: impl core::fmt::Display) -> Vec<u8> {
        [&self.name, format!("/{kind}/{number}").as_bytes()].concat()
    }

    fn call(&mut self, request: Request) {
        self.outputs.push_back(Output::Call(self.caller.call(request)));
    }
}
