//! Keeps a pipeline in order when one server rejects some of its commands.
//!
//! The commands after a rejected one are already in flight, so replies are held until the pipeline's last one arrives.
//! If no later write has run, the pipeline is retried from the rejected command on. Otherwise the caller gets the
//! replies unchanged.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::command_queue::{INTERNAL, PendingRequest};
use super::connection::Connection;
use super::pending_outputs::{Outbox, Queued};
use crate::cluster::Redirect;
use crate::command::Binding;

#[derive(Clone, Debug)]
pub(crate) struct HeldReply {
    pending: PendingRequest,
    command: Vec<u8>,
    reply: Vec<u8>,
    rejection: Option<Redirect>,
}

impl HeldReply {
    pub(crate) fn request(&self) -> &PendingRequest {
        &self.pending
    }

    /// Detaches the reply from its caller if it belongs to `request`. Returns whether it does.
    pub(crate) fn cancel(&mut self, request: u64) -> bool {
        let is_found = self.pending.request == request;
        if is_found {
            self.pending.request = INTERNAL;
        }
        is_found
    }
}

/// Commands to send again.
pub(crate) struct Retry {
    pub(crate) commands: Vec<(PendingRequest, Vec<u8>)>,
    pub(crate) must_reconnect: bool,
    pub(crate) cause: Option<String>,
}

impl Connection {
    /// Holds the last reply, which answers `pending`. Returns the retry, once that is decided.
    pub(crate) fn hold_reply(
        &mut self,
        pending: PendingRequest,
        rejection: Option<&Redirect>,
        outbox: &mut Outbox,
    ) -> Option<Retry> {
        self.held.push(HeldReply {
            pending,
            command: self.queue.bytes(&pending).to_vec(),
            reply: self.reply().map(|reply| reply.raw().to_vec()).unwrap_or_default(),
            rejection: rejection.cloned(),
        });
        self.pop();
        let first = pending.pipeline()?;
        let rejections = || self.held.iter().filter_map(|held| held.rejection.as_ref());
        let can_repeat = match pending.binding {
            // `WAIT` is repeated only together with all the writes before it.
            Binding::Connection => self.socket.last_write < first,
            _ => rejection.is_some() || pending.is_idempotent,
        };
        if can_repeat && self.queue.first().and_then(PendingRequest::pipeline) == Some(first) {
            return None;
        }
        let must_reconnect = rejections().any(Redirect::is_replica_error);
        let cause = rejections().next().map(ToString::to_string);
        if !can_repeat {
            self.release_held_replies(outbox);
            return None;
        }
        let wanted = self.held.drain(..).filter(|held| held.pending.request != INTERNAL);
        let commands = wanted.map(|held| (held.pending, held.command)).collect();
        Some(Retry {
            commands,
            must_reconnect,
            cause,
        })
    }

    /// Delivers the held replies to their callers.
    pub(crate) fn release_held_replies(&mut self, outbox: &mut Outbox) {
        let held = core::mem::take(&mut self.held).into_iter();
        let held = held.filter(|held| held.pending.request != INTERNAL);
        outbox.extend(held.map(|held| Queued::Reply(held.pending.request, held.reply)));
    }
}
