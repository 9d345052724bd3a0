//! Keep-alives without a response. Several of one lease may be in flight, and the first response counts.
//!
//! A follower forwards a keep-alive to the leader, and keeps waiting for one that has frozen. So it is copied. The
//! original stays in flight, because on a slow link it may still be the first to be answered.

use super::{Owner, Priority};
use crate::etcd::client::message::Message;
use crate::etcd::client::{ClusterClient, OperationId};

impl ClusterClient {
    /// Copies the keep-alives that later requests have overtaken. Call this before sending, so that a copy gets the
    /// HTTP/1 connection that has just reached a healthy member.
    pub(super) fn copy_overtaken_keep_alives(&mut self) {
        while let Some(&(sent_at, id)) = self.calls.uncopied.first()
            && self.members.confirmed_at() >= Some(sent_at.saturating_add(self.stall_ms()))
        {
            self.calls.uncopied.pop_first();
            if let Some(&Owner::Recipe { id, call }) = self.calls.all.get(&id).map(|call| &call.owner) {
                self.copy_recipe_call(id, call);
            }
        }
    }

    /// Lets a keep-alive in flight answer its recipe's next call, if that is the same. Returns whether it will.
    pub(crate) fn carry_over(&mut self, id: OperationId, next: &Owner, message: &Message) -> bool {
        let call = self.calls.all.get_mut(&id);
        let same =
            call.filter(|it| it.priority() == Priority::KeepAlive && it.flight.is_some() && it.message == *message);
        same.map(|call| call.owner = next.clone()).is_some()
    }
}
