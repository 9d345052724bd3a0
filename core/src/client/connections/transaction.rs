//! Derives a transaction's outcome from the replies between `MULTI` and `EXEC`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::pending_outputs::UNBOUNDED;
use crate::client::reports::error::Error;
use crate::cluster::Redirect;
use crate::command::{CommandName, CommandTraits};
use crate::resp::{Decoder, Value, View};

/// Returns the text of an error reply.
pub(crate) fn error_text<'a>(reply: &View<'a>) -> Option<&'a [u8]> {
    reply.is_error().then(|| reply.as_bytes()).flatten()
}

/// Returns whether an element of `EXEC`'s reply says that the server is a replica. It refuses other writes when they are
/// queued, but a script only when that writes.
pub(crate) fn is_read_only(reply: &View<'_>) -> bool {
    error_text(reply).and_then(|error| Redirect::rejection(error, true)) == Some(Redirect::ReadOnly)
}

/// Returns whether a replica has run an encoded transaction without any effect, and refused one of its scripts.
pub(crate) fn is_rejected_inside(transaction: &[u8], reply: &View<'_>) -> bool {
    if !reply.items().any(|item| is_read_only(&item)) {
        return false;
    }
    let mut decoder = Decoder::new(UNBOUNDED);
    decoder.feed(transaction);
    let commands = decoder.poll_all().into_iter().flatten().skip(1);
    commands.zip(reply.items()).all(|(command, reply)| {
        let argv = Vec::from_iter(command.items().filter_map(|word| word.as_bytes()));
        is_read_only(&reply) || CommandTraits::of(&argv).is_idempotent
    })
}

/// The replies that precede a request's final one.
#[derive(Clone, Debug, Default)]
pub(crate) struct QueuedReplies {
    pub(crate) count: u32,
    first_error: Option<Vec<u8>>,
    /// Whether a command was queued, which shows that `MULTI` succeeded.
    has_queued: bool,
    /// Whether a command succeeded after an error, without being queued.
    has_run: bool,
}

pub(crate) enum Outcome {
    /// The final reply is the complete result.
    Replied,
    /// The transaction was discarded. This reply adds the reason.
    Aborted(Value),
    /// `MULTI` failed and commands ran one by one, or the keys of a `WAIT` have moved.
    Failed(Error),
}

impl QueuedReplies {
    pub(crate) fn push(&mut self, reply: &View<'_>) {
        self.count += 1;
        match error_text(reply) {
            Some(error) => _ = self.first_error.get_or_insert_with(|| error.to_vec()),
            None if reply.as_bytes() == Some(b"QUEUED") => self.has_queued = true,
            None => self.has_run |= self.first_error.is_some(),
        }
    }

    /// Returns the outcome, given the final reply and the name of its command.
    pub(crate) fn outcome(&self, last: &View<'_>, name: CommandName) -> Outcome {
        let Some(first_error) = &self.first_error else {
            return Outcome::Replied;
        };
        if matches!(name, "wait" | "waitaof") {
            let error = String::from_utf8_lossy(first_error);
            return Outcome::Failed(Error::Unconfirmed(format!(
                "EXISTS does not show their keys on this node: {error}"
            )));
        }
        // A cluster session sends its `MULTI` together with the next command.
        let has_run = self.has_run || (!matches!(name, "" | "exec") && !last.is_error());
        if has_run && !self.has_queued {
            return Outcome::Failed(Error::NotAtomic(String::from_utf8_lossy(first_error).into_owned()));
        }
        match error_text(last).filter(|text| text.starts_with(b"EXECABORT")) {
            Some(text) => Outcome::Aborted(Value::SimpleError(
                [text, b" First error: ", first_error].concat().into(),
            )),
            None => Outcome::Replied,
        }
    }

    /// Returns the redirect or temporary error that rejected a request, if any. In that case no part of the request has
    /// run.
    pub(crate) fn redirect(&self, last: &View<'_>, has_user_errors: bool) -> Option<Redirect> {
        let last = error_text(last)?;
        // A server that rejects `EXEC` itself gives its reason after this prefix (`execCommandAbort`).
        let reason = last.strip_prefix(b"EXECABORT Transaction discarded because of: ");
        Redirect::rejection(self.first_error.as_deref().or(reason).unwrap_or(last), has_user_errors)
    }
}
