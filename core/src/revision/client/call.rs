//! One request at a time, tried again until it is answered.

use crate::added::Added;
use crate::hash::pinned;
use crate::revision::error::{Error, ErrorClass};
use crate::revision::request::{Request, Response};

/// A request to be sent.
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Call {
    /// What to answer with.
    pub id: u64,
    /// What to send.
    pub request: Request,
}

/// Why a request has no answer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum CallFailure {
    /// The connection failed, or time ran out: it may have been carried out, and may not. It is sent again after a while.
    #[error("the request has no answer")]
    Lost,
    /// The server refused it.
    #[error(transparent)]
    Refused(#[from] Error),
}

/// The first wait, in milliseconds. Each is twice as long as the one before, up to [`LONGEST`].
const FIRST: u64 = 50;
const LONGEST: u64 = 2_000;

/// What a machine has asked, and when it asks again.
#[pinned("Caller last pending again_at wait needs_token")]
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Caller {
    /// The number of the last call. One machine may have two callers: then one has the odd ones, the other the even ones.
    last: u64,
    pending: Option<Request>,
    again_at: Option<u64>,
    wait: u64,
    /// Whether the last answer was that the token is not valid any more.
    #[cfg_attr(feature = "serde", serde(default))]
    needs_token: Added<bool>,
}

impl Caller {
    pub(super) fn with_odd_ids() -> Self {
        Self::numbered_from(1)
    }

    pub(super) fn numbered_from(last: u64) -> Self {
        Self {
            last,
            ..Self::default()
        }
    }

    pub(super) fn is_odd(id: u64) -> bool {
        id % 2 == 1
    }

    /// Sends a request. Whatever was asked before is of no account any more.
    pub(super) fn call(&mut self, request: Request) -> Call {
        (self.pending, self.again_at, self.wait) = (Some(request.clone()), None, 0);
        self.last += 2;
        Call { id: self.last, request }
    }

    /// The answer, unless it is to a question that is over, or there is none yet: what passes by itself is asked again.
    pub(super) fn answered(
        &mut self,
        id: u64,
        answer: Result<Response, CallFailure>,
        now: u64,
    ) -> Option<Result<Response, Error>> {
        self.answered_unless(id, answer, now, |error| error.class() == ErrorClass::Final)
    }

    /// The same, where only some refusals end it.
    pub(super) fn answered_unless(
        &mut self,
        id: u64,
        answer: Result<Response, CallFailure>,
        now: u64,
        is_final: impl FnOnce(Error) -> bool,
    ) -> Option<Result<Response, Error>> {
        if id != self.last || self.pending.is_none() {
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
        self.wait = (self.wait * 2).clamp(FIRST, LONGEST);
        self.again_at = Some(now.saturating_add(self.wait));
        None
    }

    /// Whether a request has no answer yet.
    pub(super) fn is_asking(&self) -> bool {
        self.pending.is_some()
    }

    /// Whether some try of the last request has no answer that says what became of it.
    pub(super) fn is_in_doubt(&self) -> bool {
        self.wait != 0
    }

    pub(super) fn needs_token(&self) -> bool {
        *self.needs_token
    }

    /// The request again, if its time has come.
    pub(super) fn due(&mut self, now: u64) -> Option<Call> {
        self.again_at.take_if(|at| *at <= now)?;
        self.last += 2;
        let request = self.pending.clone()?;
        Some(Call { id: self.last, request })
    }

    /// The request of that number, while it has no answer.
    pub(super) fn asked(&self, id: u64) -> Option<&Request> {
        self.pending.as_ref().filter(|_| id == self.last)
    }

    pub(super) fn next_tick_ms(&self) -> Option<u64> {
        self.again_at
    }

    pub(super) fn forget(&mut self) {
        (self.pending, self.again_at) = (None, None);
    }
}
