//! Large arguments and replies, which stay in the driver's memory instead of being copied through the client.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::vec::Vec;
use core::ops::Range;

use super::connection::{Connection, Purpose};
use super::error::Error;
use super::machine::{Client, Queued, UNBOUNDED};
use super::queue::{INTERNAL, PendingRequest};
use crate::cluster::{CommandInfo, Waits, keys_of};
use crate::resp::{Decoder, View, with_slices, write_command};

/// The size in bytes from which a value costs less to pass by reference than to copy.
pub const LARGE_VALUE: usize = 32 << 10;

/// The arguments that the driver holds. Queues and the router have an empty string in the place of each.
#[derive(Clone, Debug, Default)]
pub(super) struct References {
    /// The index and length of each argument, by request.
    requests: BTreeMap<u64, Vec<(usize, usize)>>,
    /// The sum of those lengths.
    pub(super) bytes: usize,
}

fn total_length(references: &[(usize, usize)]) -> usize {
    references.iter().fold(0, |sum, (_, length)| length.saturating_add(sum))
}

impl References {
    pub(super) fn is_empty(&self) -> bool {
        self.requests.is_empty()
    }

    /// Returns the total length of a request's referenced arguments.
    pub(super) fn length_of(&self, request: u64) -> usize {
        self.requests
            .get(&request)
            .map_or(0, |references| total_length(references))
    }

    /// Forgets a request that has ended.
    #[inline]
    pub(super) fn remove(&mut self, request: u64) {
        if !self.is_empty()
            && let Some(references) = self.requests.remove(&request)
        {
            self.bytes = self.bytes.saturating_sub(total_length(&references));
        }
    }
}

/// Returns whether the client needs no more of a command than its name and its first argument.
fn has_opaque_arguments(argv: &[&[u8]]) -> bool {
    let is_plain_write = |info: &CommandInfo| info.has_fixed_keys() && !info.is_readonly();
    CommandInfo::find(argv).is_some_and(is_plain_write)
        && keys_of(argv).is_ok_and(|keys| matches!(&keys[..], [key] if key.index == 1))
}

impl Client {
    /// Submits a command like [`submit`](Self::submit), without copying its large arguments. `references` has the index
    /// and length of each, in ascending order; in `argv` they are empty. Keep them unchanged until the request has
    /// ended and [`poll`](Self::poll) has returned `None`: [`SendArgument`](super::Output::SendArgument) asks for them
    /// on every attempt. `now` is in milliseconds.
    ///
    /// Returns `None`, and submits nothing, unless the command is a non-blocking write to a single key and `references`
    /// names only arguments after that key. Use `submit` then.
    ///
    /// # Errors
    /// The same as for [`submit`](Self::submit).
    pub fn submit_by_reference<A: AsRef<[u8]>>(
        &mut self,
        argv: &[A],
        references: &[(usize, usize)],
        now: u64,
    ) -> Result<Option<u64>, Error> {
        self.now = now;
        with_slices(argv, |argv| {
            let traits = self.check(argv)?;
            let is_placeholder = |index: usize| index > 1 && argv.get(index).is_some_and(|word| word.is_empty());
            let is_valid = references.is_sorted_by(|one, next| one.0 < next.0)
                && references.iter().all(|(index, _)| is_placeholder(*index));
            if !is_valid || traits.waits != Waits::No || !has_opaque_arguments(argv) {
                return Ok(None);
            }
            let pending = PendingRequest {
                has_references: true,
                ..self.new_request(Some(0)).with_traits(&traits)
            };
            self.dispatch(pending, &traits, argv, None)?;
            let bytes = total_length(references);
            self.references.requests.insert(pending.request, references.to_vec());
            self.references.bytes = self.references.bytes.saturating_add(bytes);
            self.waiting_upper_bound = self.waiting_upper_bound.saturating_add(bytes);
            self.poll_router();
            Ok(Some(pending.request))
        })
    }

    /// Submits a command, [by reference](Self::submit_by_reference) if that is possible and saves copies. `can_keep`
    /// says whether the driver can keep the large argument with that index unchanged. Returns the request, and the
    /// indexes of the arguments to keep. `now` is in milliseconds.
    ///
    /// # Errors
    /// The same as for [`submit`](Self::submit).
    pub fn submit_large<A: AsRef<[u8]>>(
        &mut self,
        argv: &[A],
        mut can_keep: impl FnMut(usize) -> bool,
        now: u64,
    ) -> Result<(u64, Vec<usize>), Error> {
        let lengths = argv.iter().map(|argument| argument.as_ref().len()).enumerate();
        let large = lengths.filter(|&(index, length)| length >= LARGE_VALUE && index > 1 && can_keep(index));
        let references: Vec<_> = large.collect();
        if !references.is_empty() {
            let mut rest: Vec<&[u8]> = argv.iter().map(AsRef::as_ref).collect();
            references.iter().for_each(|(index, _)| rest[*index] = &[]);
            if let Some(request) = self.submit_by_reference(&rest, &references, now)? {
                return Ok((request, references.iter().map(|(index, _)| *index).collect()));
            }
        }
        Ok((self.submit(argv, now)?, Vec::new()))
    }

    /// Queues the outputs that write `range` of a connection's queue, with the driver's arguments in their places.
    pub(super) fn send_with_references(&mut self, index: usize, range: Range<usize>) {
        let connection = &self.connections[index];
        let Some(link) = connection.socket.link else { return };
        let mut outputs = Vec::new();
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
            let request = self.caller_request(connection, pending).request;
            let Some(references) = self.references.requests.get(&request) else {
                // The request has ended, so its arguments are gone. A reply is still expected in its place.
                write_command(&[b"PING"], &mut bytes);
                continue;
            };
            encode_around(&command, references, &mut bytes, |before, index| {
                outputs.extend([Queued::Send(link, before), Queued::SendArgument(link, request, index)]);
            });
        }
        self.outputs.extend(outputs);
        self.outputs.push_back(Queued::Send(link, bytes));
    }

    /// Returns the length and the received start of the string that a connection is receiving as a reply, if at least
    /// [`LARGE_VALUE`] bytes of it are missing. Call this after [`poll`](Self::poll) has returned `None`.
    ///
    /// The driver may then read the rest into its own memory, and call [`string_received`](Self::string_received).
    /// Meanwhile it reports progress by passing no bytes to [`received`](Self::received).
    pub fn partial_string(&self, link: u64) -> Option<(usize, &[u8])> {
        let connection = &self.connections[*self.links.get(&link)?];
        let decoder = &connection.socket.decoder;
        if decoder.needed() < LARGE_VALUE || self.direct_recipient(connection).is_none() {
            return None;
        }
        decoder.waiting_string()
    }

    /// Call this when the driver has read the rest of a [partial string](Self::partial_string), with the two bytes that
    /// follow it. Returns the request that the string answers, which gets no [`Done`](super::Output::Done). `now` is
    /// in milliseconds.
    ///
    /// Returns `None` if the client needs the string after all, as when the request has timed out. Then pass everything
    /// that was held back to [`received`](Self::received), including `terminator`.
    pub fn string_received(&mut self, link: u64, terminator: [u8; 2], now: u64) -> Option<u64> {
        self.now = now;
        self.partial_string(link).filter(|_| terminator == *b"\r\n")?;
        let index = *self.links.get(&link)?;
        let request = self.direct_recipient(&self.connections[index])?;
        let connection = &mut self.connections[index];
        if let (Purpose::Node { .. }, Some(cluster)) = (connection.purpose, &mut self.cluster) {
            cluster.answered(connection.queue.first()?.request, now)?;
        }
        let decoder = &mut connection.socket.decoder;
        decoder.skip_to(decoder.offset() + (decoder.buffered() + decoder.needed()) as u64);
        (connection.last_activity, connection.last_received) = (now, now);
        connection.pop();
        self.references.remove(request);
        self.counters.replies += 1;
        self.schedule(index);
        Some(request)
    }

    /// Returns the request that gets a connection's next reply, if nothing in the client has to read that reply.
    fn direct_recipient(&self, connection: &Connection) -> Option<u64> {
        let queue = &connection.queue;
        let first = queue.first().filter(|first| queue.is_sent(first) && first.skip == 0)?;
        let is_direct = match (connection.purpose, &self.cluster) {
            (Purpose::Node { .. }, Some(cluster)) => {
                cluster.pipelines.is_in_order()
                    && !cluster.routed.router().is_split(first.request)
                    && !self.is_scanning()
            }
            (Purpose::Shared | Purpose::Reader | Purpose::Dedicated | Purpose::Session(_) | Purpose::Direct, _) => true,
            _ => false,
        };
        let request = self.caller_request(connection, first).request;
        let is_direct = is_direct && connection.is_established() && connection.held.is_empty() && self.cache.is_none();
        (is_direct && request != INTERNAL && !self.may_replace_reply(request)).then_some(request)
    }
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
