//! A lease that is kept alive, and the time up to which its holder may rely on it.

use alloc::collections::VecDeque;

use super::call::{CallFailure, Caller};
use super::output::{EndReason, Output};
use crate::added::Added;
use crate::hash::{self, pinned};
use crate::revision::error::Error;
use crate::revision::message::{LeaseGrantRequest, LeaseKeepAliveRequest, LeaseRevokeRequest};
use crate::revision::request::{Request, Response};

/// Settings of a [`Session`].
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct SessionConfig {
    /// How long the lease lasts when it is not kept alive, in seconds. Default 60.
    pub ttl_s: i64,
    /// The lease's number. Default 0: the server chooses.
    pub lease: i64,
    /// How many milliseconds before the lease can end its holder must think it lost: more than clocks drift in that time, and than it takes to
    /// stop what the holder does. Default 1,000.
    pub margin_ms: u64,
}

impl Default for SessionConfig {
    fn default() -> Self {
        Self {
            ttl_s: 60,
            lease: 0,
            margin_ms: 1_000,
        }
    }
}

#[pinned("New, Granting, Alive, Revoking, Over")]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
enum Phase {
    New,
    Granting,
    Alive,
    Revoking,
    Over,
}

/// A lease of one's own. It is kept alive three times in its life. It says [`Output::Started`], and is over with [`Output::Ended`], or
/// [`Output::Failed`] if the server refused it.
#[pinned("Session config phase lease ttl_ms asked heard caller outputs untimed")]
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Session {
    config: SessionConfig,
    phase: Phase,
    lease: i64,
    ttl_ms: u64,
    /// When the request left that is under way.
    asked: u64,
    /// When the last one left that was answered: the lease lives at least its time from there.
    heard: u64,
    caller: Caller,
    outputs: VecDeque<Output>,
    /// Whether the request under way left at a time that is not known.
    #[cfg_attr(feature = "serde", serde(default))]
    untimed: Added<bool>,
}

impl Session {
    /// A session that has not begun.
    pub fn new(config: SessionConfig) -> Self {
        Self {
            lease: config.lease,
            config,
            phase: Phase::New,
            ttl_ms: 0,
            asked: 0,
            heard: 0,
            caller: Caller::default(),
            outputs: VecDeque::new(),
            untimed: Added::default(),
        }
    }

    /// Asks for the lease, at a time that is not known.
    pub(super) fn begin(&mut self) {
        self.start(0);
        self.untimed.0 = true;
    }

    /// Whether there is a lease, or may be one soon.
    pub(super) fn has_begun(&self) -> bool {
        !matches!(self.phase, Phase::New | Phase::Over)
    }

    pub(super) fn is_alive(&self) -> bool {
        self.phase == Phase::Alive
    }

    /// Asks for the lease, if there is none yet; for a new one, if the last has ended.
    pub fn start(&mut self, now: u64) {
        if self.has_begun() {
            return;
        }
        let request = LeaseGrantRequest {
            ttl: self.config.ttl_s,
            id: self.config.lease,
        };
        self.call(Phase::Granting, Request::LeaseGrant(request), now);
    }

    /// Ends the lease, and with it all keys that live by it.
    pub fn close(&mut self, now: u64) {
        match self.phase {
            Phase::Alive => {
                let request = LeaseRevokeRequest { id: self.lease };
                self.call(Phase::Revoking, Request::LeaseRevoke(request), now);
            }
            Phase::Over | Phase::Revoking => {}
            Phase::New | Phase::Granting => self.end(EndReason::Closed),
        }
    }

    fn call(&mut self, phase: Phase, request: Request, now: u64) {
        (self.phase, self.asked, self.untimed.0) = (phase, now, false);
        let call = self.caller.call(request);
        self.outputs.push_back(Output::Call(call));
    }

    fn end(&mut self, reason: EndReason) {
        self.is_over(Output::Ended { reason });
    }

    fn is_over(&mut self, output: Output) {
        self.phase = Phase::Over;
        self.caller.forget();
        self.outputs.push_back(output);
    }

    /// The answer to an [`Output::Call`]. One that came too late is passed over.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        // Go's client goes on whatever a keep-alive is refused with, as long as the lease can live (`lease.go`, `recvKeepAliveLoop`).
        let answer = match self.phase {
            Phase::Alive => self
                .caller
                .answered_unless(id, answer, now, |error| error == Error::LeaseNotFound),
            _ => self.caller.answered(id, answer, now),
        };
        if let Some(answer) = answer {
            self.take(answer, now);
        }
        // Who slept may read its sockets before it looks at its clock.
        self.expire(now);
    }

    fn take(&mut self, answer: Result<Response, Error>, now: u64) {
        match (self.phase, answer) {
            (Phase::Granting, Ok(Response::LeaseGrant(granted))) if self.untimed.0 => {
                self.lease = granted.id;
                // Since when it lives is not known, so it is kept alive first.
                self.keep_alive(Phase::Granting, now);
            }
            (Phase::Granting, Ok(Response::LeaseGrant(granted))) => {
                self.phase = Phase::Alive;
                (self.lease, self.heard) = (granted.id, self.asked);
                self.ttl_ms = granted.ttl.unsigned_abs().saturating_mul(1_000);
                self.outputs.push_back(Output::Started { lease: self.lease });
            }
            // It was granted, and the answer was lost: the number is the caller's own, so it is this session's. Since when is not known.
            (Phase::Granting, Err(Error::LeaseExists)) if self.config.lease != 0 => {
                self.keep_alive(Phase::Granting, now);
            }
            (Phase::Granting, Ok(Response::LeaseKeepAlive(kept))) if kept.ttl > 0 => {
                (self.phase, self.heard) = (Phase::Alive, self.asked);
                self.ttl_ms = kept.ttl.unsigned_abs().saturating_mul(1_000);
                self.outputs.push_back(Output::Started { lease: self.lease });
            }
            (Phase::Granting, Ok(Response::LeaseKeepAlive(_))) => self.end(EndReason::Expired),
            (Phase::Alive, Ok(Response::LeaseKeepAlive(kept))) => match kept.ttl > 0 {
                true => self.heard = self.asked,
                false => self.end(EndReason::Expired),
            },
            (Phase::Alive, Err(Error::LeaseNotFound)) => self.end(EndReason::Expired),
            (Phase::Revoking, Ok(_) | Err(Error::LeaseNotFound)) => self.end(EndReason::Closed),
            (_, Err(error)) => self.is_over(Output::Failed(error.into())),
            (_, Ok(_)) => {}
        }
    }

    fn keep_alive(&mut self, phase: Phase, now: u64) {
        let request = LeaseKeepAliveRequest { id: self.lease };
        self.call(phase, Request::LeaseKeepAlive(request), now);
    }

    /// Ends if the lease can have ended by now.
    pub(super) fn expire(&mut self, now: u64) {
        if matches!(self.phase, Phase::Alive | Phase::Revoking) && now >= self.valid_until_ms() {
            self.end(EndReason::Unsure);
        }
    }

    /// The clock reads `now`.
    pub fn tick(&mut self, now: u64) {
        self.expire(now);
        if let Some(call) = self.caller.due(now) {
            (self.asked, self.untimed.0) = (now, false);
            self.outputs.push_back(Output::Call(call));
        } else if self.phase == Phase::Alive && now >= self.next_keep_alive() {
            self.keep_alive(Phase::Alive, now);
        }
    }

    fn next_keep_alive(&self) -> u64 {
        self.asked.saturating_add((self.ttl_ms / 3).max(1))
    }

    /// When [`tick`](Self::tick) has something to do.
    pub fn next_tick_ms(&self) -> Option<u64> {
        let next = match self.phase {
            Phase::Alive => Some(self.next_keep_alive().min(self.valid_until_ms())),
            Phase::Revoking => Some(self.valid_until_ms()),
            _ => None,
        };
        next.into_iter().chain(self.caller.next_tick_ms()).min()
    }

    /// The next thing to do, or `None` when there is nothing.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// The request of that number, while it has no answer.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.caller.asked(id)
    }

    /// The lease's number; 0 if there is none yet.
    pub fn lease(&self) -> i64 {
        self.lease
    }

    /// Up to when its holder may act on what rests on the lease: always before the lease can end, because its time is counted from when the
    /// request left that kept it alive last.
    pub fn valid_until_ms(&self) -> u64 {
        let margin = self.config.margin_ms.min(self.ttl_ms / 2);
        self.heard.saturating_add(self.ttl_ms - margin)
    }

    /// Whether its holder may act now.
    pub fn is_valid(&self, now: u64) -> bool {
        self.phase == Phase::Alive && now < self.valid_until_ms()
    }

    /// As [`Mutex::needs_token`](super::Mutex::needs_token).
    pub fn needs_token(&self) -> bool {
        self.caller.needs_token()
    }

    /// A hash of everything that it knows, the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        hash::of_text(self)
    }
}
