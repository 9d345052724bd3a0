//! What each pipeline has sent that can change something. That decides [`Error::may_be_done`].

use alloc::boxed::Box;
use alloc::collections::BTreeMap;

use super::command_queue::{PendingRequest, RequestKind};
use crate::client::reports::error::Error;

/// For each pipeline, by its last request: the number of its sends with an effect that no server has rejected.
#[derive(Clone, Debug, Default)]
pub(crate) struct Effects(BTreeMap<u64, usize>);

impl Effects {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn begin(&mut self, last: u64) {
        self.0.insert(last, 0);
    }

    /// Call this when any request ends.
    #[inline]
    pub(crate) fn end(&mut self, request: u64) {
        if !self.is_empty() {
            self.0.remove(&request);
        }
    }

    /// Records that a command was sent, or that a server has rejected it without running it.
    pub(crate) fn record(&mut self, pending: &PendingRequest, is_rejected: bool) {
        if let (RequestKind::Pipeline(pipeline), true) = (pending.kind, pending.has_effect)
            && let Some(count) = self.0.get_mut(&pipeline.last())
        {
            *count = count.saturating_add_signed(if is_rejected { -1 } else { 1 });
        }
    }

    /// Widens the error of a request's latest attempt to its earlier attempts and the rest of its pipeline.
    pub(crate) fn widen(&self, pending: &PendingRequest, error: Error) -> Error {
        match pending.kind {
            _ if error.may_be_done() => error,
            // With `retry_writes`, a write can fail while waiting to be retried.
            _ if pending.may_have_run && pending.has_effect => Error::Resent(Box::new(error)),
            // Once a pipeline's last request has ended, nothing shows that the others have had no effect.
            RequestKind::Pipeline(pipeline) if self.0.get(&pipeline.last()) != Some(&0) => {
                Error::Pipeline(Box::new(error))
            }
            _ => error,
        }
    }
}
