//! Replaces the passwords in the bytes that a guest writes to a Redis server or a sentinel.

use alloc::vec::Vec;
use core::fmt;

use quorate::resp::{RequestDecoder, RequestErrorKind, encode_command};

use super::secrets::{Secrets, may_have_password};

/// Passes on whole requests, because a part of one may be a part of a password.
#[derive(Clone, Default)]
pub(super) struct RequestFilter {
    requests: RequestDecoder,
    /// The bytes that the decoder has not returned as requests.
    unread: Vec<u8>,
}

impl RequestFilter {
    /// Takes the connection's next bytes, split at any point, and returns those to record.
    pub(super) fn filter(&mut self, bytes: &[u8], secrets: &mut Secrets) -> Vec<u8> {
        let mut output = Vec::new();
        if self.requests.error().is_some() {
            return output;
        }
        self.requests.feed(bytes);
        self.unread.extend_from_slice(bytes);
        let (first_offset, mut start) = (self.requests.offset(), 0);
        loop {
            let argv = match self.requests.poll() {
                Ok(Some(request)) if may_have_password(request.args().next()) => {
                    Vec::from_iter(request.args().map(Vec::from))
                }
                Ok(Some(_)) => Vec::new(),
                Ok(None) => break,
                // The server needs only what makes the request invalid.
                Err(error) if error.kind == RequestErrorKind::UnbalancedQuotes => {
                    return [&output, &b"\"\r\n"[..]].concat();
                }
                Err(error) => {
                    let at = error.offset.saturating_sub(first_offset) as usize;
                    let line = self.unread.iter().skip(at).position(|byte| *byte == b'\n');
                    let end = line.map_or(self.unread.len(), |length| at + length + 1);
                    return [&output, &self.unread[start..end]].concat();
                }
            };
            let end = self.unread.len() - self.requests.buffered();
            let mut hidden = argv.clone();
            secrets.in_command(&mut hidden);
            match hidden == argv {
                true => output.extend_from_slice(&self.unread[start..end]),
                false => encode_command(&Vec::from_iter(hidden.iter().map(Vec::as_slice)), &mut output),
            }
            start = end;
        }
        // Empty lines are no requests, but the decoder has consumed them.
        let end = self.unread.len() - self.requests.buffered();
        if end > 0 {
            output.extend_from_slice(&self.unread[start..end]);
            self.unread = self.unread.split_off(end);
        }
        output
    }
}

impl fmt::Debug for RequestFilter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RequestFilter").finish_non_exhaustive()
    }
}
