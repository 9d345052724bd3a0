//! A lease that is kept alive, and the deadline until which its holder may rely on it.

use alloc::collections::VecDeque;

use super::call::{CallFailure, Caller};
use super::output::{EndReason, Output};
use crate::added::Added;
use crate::etcd::api::defaults::DEFAULT_TTL_S;
use crate::etcd::api::{Error, LeaseGrantRequest, LeaseKeepAliveRequest, LeaseRevokeRequest, Request, Response};

/// Settings of a [`Session`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct SessionConfig {
    /// The lease TTL in seconds. Default 60.
    pub ttl_s: i64,
    /// The lease ID. Default 0, which lets the server choose.
    pub lease: i64,
    /// The safety margin in milliseconds: the holder treats the lease as lost this long before it can expire. It should
    /// exceed the clock drift over one TTL plus the time needed to stop work. At most half the TTL is used. Default
    /// 1,000.
    pub margin_ms: u64,
}

impl Default for SessionConfig {
    fn default() -> Self {
        Self {
            ttl_s: DEFAULT_TTL_S,
            lease: 0,
            margin_ms: 1_000,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
enum Phase {
    New,
    Granting,
    Alive,
    Revoking,
    #[cfg_attr(feature = "serde", serde(rename = "Over"))]
    Ended,
}

/// A lease that is kept alive, with three keep-alives per TTL. It emits [`Output::Started`] when it has the lease, and
/// finishes with [`Output::Ended`], or with [`Output::Failed`] if the server rejects it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Session {
    config: SessionConfig,
    phase: Phase,
    lease: i64,
    ttl_ms: u64,
    /// The time at which the latest request was sent.
    #[cfg_attr(feature = "serde", serde(rename = "asked"))]
    sent_at: u64,
    /// The send time of the last acknowledged request. The lease lasts at least one TTL from then.
    #[cfg_attr(feature = "serde", serde(rename = "heard"))]
    renewed_at: u64,
    caller: Caller,
    outputs: VecDeque<Output>,
    /// Whether the send time of the request in flight is unknown.
    #[cfg_attr(feature = "serde", serde(default))]
    #[cfg_attr(feature = "serde", serde(rename = "untimed"))]
    sent_at_unknown: Added<bool>,
}

impl Session {
    /// Creates a session. It sends nothing until [`start`](Self::start).
    pub fn new(config: SessionConfig) -> Self {
        Self {
            lease: config.lease,
            config,
            phase: Phase::New,
            ttl_ms: 0,
            sent_at: 0,
            renewed_at: 0,
            caller: Caller::default(),
            outputs: VecDeque::new(),
            sent_at_unknown: Added::default(),
        }
    }

    /// Returns a new session with the same settings.
    pub(super) fn successor(&self) -> Self {
        Self::new(self.config.clone())
    }

    /// Requests the lease when the current time is unknown.
    pub(super) fn start_untimed(&mut self) {
        self.start(0);
        self.sent_at_unknown.0 = true;
    }

    /// Returns whether the session has a lease or is requesting one.
    pub(super) fn is_active(&self) -> bool {
        !matches!(self.phase, Phase::New | Phase::Ended)
    }

    pub(crate) fn is_alive(&self) -> bool {
        self.phase == Phase::Alive
    }

    /// Requests a lease, unless the session has one or is requesting one. An ended session gets a new lease.
    /// `now` is in milliseconds.
    pub fn start(&mut self, now: u64) {
        if self.is_active() {
            return;
        }
        let request = LeaseGrantRequest {
            ttl: self.config.ttl_s,
            id: self.config.lease,
        };
        self.call(Phase::Granting, Request::LeaseGrant(request), now);
    }

    /// Revokes the lease, which deletes all keys attached to it. `now` is in milliseconds.
    pub fn close(&mut self, now: u64) {
        match self.phase {
            Phase::Alive => {
                let request = LeaseRevokeRequest { id: self.lease };
                self.call(Phase::Revoking, Request::LeaseRevoke(request), now);
            }
            Phase::Ended | Phase::Revoking => {}
            Phase::New | Phase::Granting => self.end(EndReason::Closed),
        }
    }

    fn call(&mut self, phase: Phase, request: Request, now: u64) {
        self.phase = phase;
        self.sent_at = now;
        self.sent_at_unknown.0 = false;
        let call = self.caller.call(request);
        self.outputs.push_back(Output::Call(call));
    }

    /// Records that the call with this `id` was held back or retried, and that the attempt which is about to be
    /// answered was sent at `sent_at`.
    pub(crate) fn call_sent(&mut self, id: u64, sent_at: u64) {
        if self.caller.asked(id).is_some() {
            self.sent_at = sent_at;
            self.sent_at_unknown.0 = false;
        }
    }

    fn end(&mut self, reason: EndReason) {
        self.finish(Output::Ended { reason });
    }

    fn finish(&mut self, output: Output) {
        self.phase = Phase::Ended;
        self.caller.cancel();
        self.outputs.push_back(output);
    }

    /// Handles the result of the [`Output::Call`] with this `id`. The result of a superseded call is ignored.
    /// `now` is in milliseconds.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        // The Go client retries keep-alives after any error, until the lease can have expired (`lease.go`,
        // `recvKeepAliveLoop`).
        let answer = match self.phase {
            Phase::Alive => self
                .caller
                .handle_result_with(id, answer, now, |error| error == Error::LeaseNotFound),
            _ => self.caller.handle_result(id, answer, now),
        };
        if let Some(answer) = answer {
            self.handle_response(answer, now);
        }
        // After a pause, the driver may read its sockets before it calls `tick`.
        self.expire(now);
    }

    fn handle_response(&mut self, answer: Result<Response, Error>, now: u64) {
        match (self.phase, answer) {
            (Phase::Granting, Ok(Response::LeaseGrant(granted))) if self.sent_at_unknown.0 => {
                self.lease = granted.id;
                // The start of the TTL is unknown, so renew the lease before relying on it.
                self.keep_alive(Phase::Granting, now);
            }
            (Phase::Granting, Ok(Response::LeaseGrant(granted))) => {
                self.phase = Phase::Alive;
                self.lease = granted.id;
                self.renewed_at = self.sent_at;
                self.ttl_ms = granted.ttl.unsigned_abs().saturating_mul(1_000);
                self.outputs.push_back(Output::Started { lease: self.lease });
            }
            // An earlier attempt succeeded, but its response was lost. The caller chose the ID, so the lease belongs to
            // this session. The start of its TTL is unknown.
            (Phase::Granting, Err(Error::LeaseExists)) if self.config.lease != 0 => {
                self.keep_alive(Phase::Granting, now);
            }
            (Phase::Granting, Ok(Response::LeaseKeepAlive(kept))) if kept.ttl > 0 => {
                self.phase = Phase::Alive;
                self.renewed_at = self.sent_at;
                self.ttl_ms = kept.ttl.unsigned_abs().saturating_mul(1_000);
                self.outputs.push_back(Output::Started { lease: self.lease });
            }
            (Phase::Granting, Ok(Response::LeaseKeepAlive(_))) => self.end(EndReason::Expired),
            (Phase::Alive, Ok(Response::LeaseKeepAlive(kept))) => match kept.ttl > 0 {
                true => self.renewed_at = self.sent_at,
                false => self.end(EndReason::Expired),
            },
            (Phase::Alive, Err(Error::LeaseNotFound)) => self.end(EndReason::Expired),
            (Phase::Revoking, Ok(_) | Err(Error::LeaseNotFound)) => self.end(EndReason::Closed),
            (_, Err(error)) => self.finish(Output::Failed(error.into())),
            (_, Ok(_)) => {}
        }
    }

    fn keep_alive(&mut self, phase: Phase, now: u64) {
        let request = LeaseKeepAliveRequest { id: self.lease };
        self.call(phase, Request::LeaseKeepAlive(request), now);
    }

    /// Ends the session if the lease may have expired by `now`.
    pub(super) fn expire(&mut self, now: u64) {
        if matches!(self.phase, Phase::Alive | Phase::Revoking) && now >= self.valid_until_ms() {
            self.end(EndReason::Unsure);
        }
    }

    /// Advances the clock to `now`, in milliseconds, and handles the timers that are due.
    pub fn tick(&mut self, now: u64) {
        self.expire(now);
        if let Some(call) = self.caller.due(now) {
            self.sent_at = now;
            self.sent_at_unknown.0 = false;
            self.outputs.push_back(Output::Call(call));
        } else if self.phase == Phase::Alive && now >= self.next_keep_alive() {
            self.keep_alive(Phase::Alive, now);
        }
    }

    fn next_keep_alive(&self) -> u64 {
        self.sent_at.saturating_add((self.ttl_ms / 3).max(1))
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        let next = match self.phase {
            Phase::Alive => Some(self.next_keep_alive().min(self.valid_until_ms())),
            Phase::Revoking => Some(self.valid_until_ms()),
            _ => None,
        };
        next.into_iter().chain(self.caller.next_tick_ms()).min()
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// Returns the request of the call with this `id`, if it is still pending.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.caller.asked(id)
    }

    /// Returns the lease ID. Before the first grant, this is the configured ID, which is 0 by default.
    pub fn lease(&self) -> i64 {
        self.lease
    }

    /// Returns the time in milliseconds until which the holder may rely on the lease. This is always before the lease
    /// can expire, because the TTL is counted from when the last acknowledged keep-alive was sent.
    pub fn valid_until_ms(&self) -> u64 {
        let margin = self.config.margin_ms.min(self.ttl_ms / 2);
        self.renewed_at.saturating_add(self.ttl_ms - margin)
    }

    /// Returns whether the holder may rely on the lease at `now`.
    pub fn is_valid(&self, now: u64) -> bool {
        self.phase == Phase::Alive && now < self.valid_until_ms()
    }

    /// Returns whether the last request was rejected for a missing or invalid auth token, and needs a new one.
    pub fn needs_token(&self) -> bool {
        self.caller.needs_token()
    }

    /// Returns a hash of the state, which is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }
}
