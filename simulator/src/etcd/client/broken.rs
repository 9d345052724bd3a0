//! The behavior of clients under broken rules. Without the feature `broken-rules`, these methods have no effect.

#[cfg(feature = "broken-rules")]
use quorate::revision::RequestOp;
use quorate::revision::client::CallFailure;
use quorate::revision::{Request, Response};

use super::Client;
use super::driver::{Caller, Part};
#[cfg(feature = "broken-rules")]
use crate::etcd::config::BrokenRevision as Broken;

#[cfg_attr(
    not(feature = "broken-rules"),
    allow(clippy::unused_self, reason = "no rule can be broken")
)]
impl Client {
    pub(super) fn is_deaf(&self, part: Part) -> bool {
        #[cfg(feature = "broken-rules")]
        if self.settings.broken.contains(&Broken::DeafLocks) {
            return part == Part::Queue;
        }
        let _ = part;
        false
    }

    /// Returns whether the client abandons its session on this reply.
    pub(super) fn abandons_session(&self, part: Part, answer: &Result<Response, CallFailure>) -> bool {
        #[cfg(feature = "broken-rules")]
        if self.settings.broken.contains(&Broken::EndAtRefusal) {
            return part == Part::Session && matches!(answer, Err(CallFailure::Refused(_)));
        }
        let _ = (part, answer);
        false
    }

    /// Returns the request to send, altered by any broken rules.
    pub(super) fn apply_broken_rules(&self, caller: Caller, request: Request) -> Request {
        #[cfg(feature = "broken-rules")]
        if let (Caller::Part(Part::Queue, _), Request::Txn(mut txn)) = (caller, request.clone()) {
            let broken = |rule| self.settings.broken.contains(&rule);
            let deletes = txn.success.iter().any(|op| matches!(op, RequestOp::DeleteRange(_)));
            if deletes && broken(Broken::DeleteBlindly) {
                txn.compare.clear();
            }
            for op in &mut txn.success {
                if let RequestOp::Put(put) = op
                    && broken(Broken::KeysWithoutLease)
                {
                    put.lease = 0;
                }
            }
            return Request::Txn(txn);
        }
        let _ = caller;
        request
    }
}
