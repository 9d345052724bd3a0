//! One request at a time, retried with backoff until it gets a response.

use crate::added::Added;
use crate::etcd::api::{Error, ErrorClass, Request, Response};

/// A request for the driver to send to etcd.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Call {
    /// The call ID, to pass to `answer` with the result.
    pub id: u64,
    /// The request to send.
    pub request: Request,
}

/// The reason that a call has no successful response.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum CallFailure {
    /// The connection failed or timed out, so the request may or may not have been applied. It is retried after a
    /// delay.
    #[error("the request got no response")]
    Lost,
    /// The server rejected the request.
    #[error(transparent)]
    Refused(#[from] Error),
}

/// The first backoff in milliseconds. It doubles with each retry, up to [`MAX_BACKOFF_MS`].
const MIN_BACKOFF_MS: u64 = 50;
const MAX_BACKOFF_MS: u64 = 2_000;

/// A machine's pending request and its retry timer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Caller {
    /// The ID of the last call. IDs advance by 2, so that two callers in one machine can use the odd and the even IDs.
    #[cfg_attr(feature = "serde", serde(rename = "last"))]
    last_id: u64,
    pending: Option<Request>,
    #[cfg_attr(feature = "serde", serde(rename = "again_at"))]
    retry_at: Option<u64>,
    #[cfg_attr(feature = "serde", serde(rename = "wait"))]
    backoff_ms: u64,
    /// Whether the last response rejected the auth token.
    #[cfg_attr(feature = "serde", serde(default))]
    needs_token: Added<bool>,
}

impl Caller {
    pub(super) fn with_odd_ids() -> Self {
        Self::numbered_from(1)
    }

    pub(super) fn numbered_from(last_id: u64) -> Self {
        Self {
            last_id,
            ..Self::default()
        }
    }

    pub(super) fn is_odd(id: u64) -> bool {
        id % 2 == 1
    }

    /// Starts a call, superseding any pending one.
    pub(super) fn call(&mut self, request: Request) -> Call {
        self.pending = Some(request.clone());
        self.retry_at = None;
        self.backoff_ms = 0;
        self.last_id += 2;
        Call {
            id: self.last_id,
            request,
        }
    }

    /// Returns the result of the pending call. Returns `None` for a stale `id`, and after a retryable error, for which
    /// it schedules a retry.
    pub(super) fn handle_result(
        &mut self,
        id: u64,
        answer: Result<Response, CallFailure>,
        now: u64,
    ) -> Option<Result<Response, Error>> {
        self.handle_result_with(id, answer, now, |error| error.class() == ErrorClass::Final)
    }

    /// Like `handle_result`, but `is_final` decides which errors end the call.
    pub(super) fn handle_result_with(
        &mut self,
        id: u64,
        answer: Result<Response, CallFailure>,
        now: u64,
        is_final: impl FnOnce(Error) -> bool,
    ) -> Option<Result<Response, Error>> {
        if id != self.last_id || self.pending.is_none() {
            return None;
        }
        self.needs_token.0 = false;
        match answer {
            Ok(response) => {
                self.pending = None;
                return Some(Ok(response));
            }
            Err(CallFailure::Refused(error)) if is_final(error) => {
                self.pending = None;
                return Some(Err(error));
            }
            Err(CallFailure::Refused(error)) => self.needs_token.0 = error.class() == ErrorClass::NeedsToken,
            Err(CallFailure::Lost) => {}
        }
        self.backoff_ms = (self.backoff_ms * 2).clamp(MIN_BACKOFF_MS, MAX_BACKOFF_MS);
        self.retry_at = Some(now.saturating_add(self.backoff_ms));
        None
    }

    /// Returns whether a request is pending.
    pub(super) fn is_pending(&self) -> bool {
        self.pending.is_some()
    }

    /// Returns whether an attempt of the last request had an unknown outcome.
    pub(super) fn is_in_doubt(&self) -> bool {
        self.backoff_ms != 0
    }

    pub(super) fn needs_token(&self) -> bool {
        *self.needs_token
    }

    pub(super) fn set_needs_token(&mut self, needs_token: bool) {
        self.needs_token.0 = needs_token;
    }

    /// Returns the retry of the pending request, if it is due.
    pub(super) fn due(&mut self, now: u64) -> Option<Call> {
        self.retry_at.take_if(|at| *at <= now)?;
        self.last_id += 2;
        let request = self.pending.clone()?;
        Some(Call {
            id: self.last_id,
            request,
        })
    }

    /// Returns the request of the call with this `id`, if it is still pending.
    pub(super) fn asked(&self, id: u64) -> Option<&Request> {
        if id == self.last_id {
            self.pending.as_ref()
        } else {
            None
        }
    }

    pub(super) fn next_tick_ms(&self) -> Option<u64> {
        self.retry_at
    }

    pub(super) fn cancel(&mut self) {
        self.pending = None;
        self.retry_at = None;
    }
}
