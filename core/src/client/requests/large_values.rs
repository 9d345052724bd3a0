//! Large arguments and replies, which stay in the driver's memory instead of being copied through the client.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::vec::Vec;
use core::ops::Range;

use crate::client::cluster::state::caller_request;
use crate::client::connections::pending_outputs::{Queued, UNBOUNDED};
use crate::client::context::Context;
use crate::command::{CommandInfo, keys_of};
use crate::resp::{Decoder, View, write_command};

/// The size in bytes from which a value costs less to pass by reference than to copy.
pub const LARGE_VALUE: usize = 32 << 10;

/// The arguments that the driver holds. Queues and the router have an empty string in the place of each.
#[derive(Clone, Debug, Default)]
pub(crate) struct References {
    /// The index and length of each argument, by request.
    requests: BTreeMap<u64, Vec<(usize, usize)>>,
    /// The sum of those lengths.
    pub(crate) bytes: usize,
}

fn total_length(references: &[(usize, usize)]) -> usize {
    references.iter().fold(0, |sum, (_, length)| length.saturating_add(sum))
}

impl References {
    pub(crate) fn is_empty(&self) -> bool {
        self.requests.is_empty()
    }

    /// Returns the total length of a request's referenced arguments.
    pub(crate) fn length_of(&self, request: u64) -> usize {
        self.requests
            .get(&request)
            .map_or(0, |references| total_length(references))
    }

    /// Records a request's references, and returns their total length.
    pub(crate) fn insert(&mut self, request: u64, references: &[(usize, usize)]) -> usize {
        self.requests.insert(request, references.to_vec());
        self.bytes = self.bytes.saturating_add(total_length(references));
        total_length(references)
    }

    /// Queues the outputs that write `range` of a connection's queue, with the driver's arguments in their places.
    pub(crate) fn send(&self, cx: &mut Context<'_>, index: usize, range: Range<usize>) {
        let connection = &cx.connections[index];
        let Some(link) = connection.socket.link else { return };
        let mut bytes = Vec::new();
        for pending in connection.queue.starting_at(range.start) {
            let encoded = connection.queue.bytes(pending);
            if !pending.has_references {
                bytes.extend_from_slice(encoded);
                continue;
            }
            let mut decoder = Decoder::new(UNBOUNDED);
            decoder.feed(encoded);
            // `ASKING` may precede the command.
            let Some(command) = decoder.poll_all().ok().and_then(Iterator::last) else {
                continue;
            };
            bytes.extend_from_slice(&encoded[..encoded.len() - command.raw().len()]);
            let request = caller_request(cx.cluster.as_deref(), connection, pending).request;
            let Some(references) = self.requests.get(&request) else {
                // The request has ended, so its arguments are gone. A reply is still expected in its place.
                write_command(&[b"PING"], &mut bytes);
                continue;
            };
            encode_around(&command, references, &mut bytes, |before, index| {
                cx.outbox
                    .extend([Queued::Send(link, before), Queued::SendArgument(link, request, index)]);
            });
        }
        cx.outbox.push(Queued::Send(link, bytes));
    }

    /// Forgets a request that has ended.
    #[inline]
    pub(crate) fn remove(&mut self, request: u64) {
        if !self.is_empty()
            && let Some(references) = self.requests.remove(&request)
        {
            self.bytes = self.bytes.saturating_sub(total_length(&references));
        }
    }
}

/// Returns whether the client needs no more of a command than its name and its first argument.
pub(crate) fn has_opaque_arguments(argv: &[&[u8]]) -> bool {
    let is_plain_write = |info: &CommandInfo| info.has_fixed_keys() && !info.is_readonly();
    CommandInfo::find(argv).is_some_and(is_plain_write)
        && keys_of(argv).is_ok_and(|keys| matches!(&keys[..], [key] if key.index == 1))
}

/// Appends a command to `bytes`. At each referenced argument, passes the bytes so far and its index to `gap`.
fn encode_around(
    command: &View<'_>,
    references: &[(usize, usize)],
    bytes: &mut Vec<u8>,
    mut gap: impl FnMut(Vec<u8>, usize),
) {
    bytes.extend_from_slice(format!("*{}\r\n", command.items().count()).as_bytes());
    let mut references = references.iter().peekable();
    for (position, argument) in command.items().enumerate() {
        match references.next_if(|(index, _)| *index == position) {
            Some((index, length)) => {
                bytes.extend_from_slice(format!("${length}\r\n").as_bytes());
                gap(core::mem::replace(bytes, b"\r\n".to_vec()), *index);
            }
            None => bytes.extend_from_slice(argument.raw()),
        }
    }
}
