//! Large arguments and replies, which bypass the client's buffers.

use std::sync::Arc;

use quorate::client::{Client, Error, LARGE_VALUE};
use quorate::resp::Value;

use crate::shared::State;

/// A command's large arguments, with their indexes.
pub(crate) type Arguments = Vec<(usize, Arc<[u8]>)>;

/// Copies a command's large arguments. The IO task cannot borrow them, since the caller's future may be dropped.
pub(crate) fn copy_large<A: AsRef<[u8]>>(argv: &[A]) -> Arguments {
    let arguments = argv.iter().map(AsRef::as_ref).enumerate();
    let large = arguments.filter(|(_, argument)| argument.len() >= LARGE_VALUE);
    large.map(|(index, argument)| (index, argument.into())).collect()
}

/// Submits a command with `large` by reference. Empties `large` if the client has copied those arguments instead.
pub(crate) fn submit<A: AsRef<[u8]>>(
    client: &mut Client,
    argv: &[A],
    large: &mut Arguments,
    now: u64,
) -> Result<u64, Error> {
    if large.is_empty() {
        return client.submit(argv, now);
    }
    let (request, referenced) = client.submit_large(argv, |_| true, now)?;
    large.retain(|(index, _)| referenced.binary_search(index).is_ok());
    Ok(request)
}

/// A string reply that is read straight into the memory that its caller gets.
pub(crate) struct LargeReply {
    /// The string so far, and at last its CR LF.
    pub(crate) bytes: Vec<u8>,
    length: usize,
    /// The number of its first bytes that the client has too.
    known: usize,
}

impl LargeReply {
    /// Takes over the reply that a connection is receiving, if the client offers it.
    pub(crate) fn begin(client: &Client, link: u64) -> Option<Self> {
        let (length, start) = client.partial_string(link)?;
        let mut bytes = Vec::new();
        bytes.try_reserve_exact(length.checked_add(2)?).ok()?;
        bytes.extend_from_slice(start);
        let known = start.len();
        Some(Self { bytes, length, known })
    }

    pub(crate) fn missing(&self) -> usize {
        self.length + 2 - self.bytes.len()
    }

    /// Gives the complete reply to its caller, or else to the client.
    pub(crate) fn finish(mut self, state: &mut State, link: u64, now: u64) {
        let terminator = self.bytes.last_chunk().copied().unwrap_or_default();
        match state.client.string_received(link, terminator, now) {
            Some(request) => {
                self.bytes.truncate(self.length);
                state.complete(request, Ok(Value::BulkString(self.bytes.into())), now);
            }
            None => _ = state.client.received(link, &self.bytes[self.known..], now),
        }
    }
}
