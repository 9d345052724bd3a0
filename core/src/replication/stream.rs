//! Parsing of the data that follows a `PSYNC` reply: a snapshot, then the replication stream.

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::id::ReplicationId;
use crate::resp::{RequestDecoder, RequestLimits};

/// The length of the marker that ends a snapshot of unknown length.
const MARK: usize = 40;

/// A snapshot transfer from the primary.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Transfer {
    history: Option<(ReplicationId, u64)>,
    end: Option<End>,
    loading: bool,
}

/// The way to detect the end of a snapshot.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
enum End {
    /// The number of bytes that remain.
    Bytes(u64),
    /// An end marker. `tail` holds the last bytes received, which may be the start of the marker.
    Mark { mark: Vec<u8>, tail: Vec<u8> },
}

impl Transfer {
    pub(super) fn new(id: ReplicationId, offset: u64) -> Self {
        Self {
            history: Some((id, offset)),
            end: None,
            loading: false,
        }
    }

    /// Returns the snapshot's replication ID and offset.
    pub(super) fn history(&self) -> Option<(ReplicationId, u64)> {
        self.history
    }

    /// Returns whether the snapshot's header was received.
    pub(super) fn has_begun(&self) -> bool {
        self.end.is_some()
    }

    /// Returns whether the snapshot is complete and being loaded.
    pub(super) fn is_loading(&self) -> bool {
        self.loading
    }

    pub(super) fn is_marked(&self) -> bool {
        matches!(self.end, Some(End::Mark { .. }))
    }

    /// Parses the snapshot's header line, and returns the length if it has one.
    pub(super) fn parse_header(&mut self, line: &[u8]) -> Result<Option<u64>, String> {
        let text = String::from_utf8_lossy(line);
        if let Some(mark) = line.strip_prefix(b"$EOF:") {
            let mark = mark
                .get(..MARK)
                .ok_or_else(|| alloc::format!("expected $EOF: and 40 bytes, found {text:?}"))?;
            self.end = Some(End::Mark {
                mark: mark.to_vec(),
                tail: Vec::new(),
            });
            return Ok(None);
        }
        let size = line.strip_prefix(b"$").and_then(super::primary::integer);
        match size.and_then(|size| u64::try_from(size).ok()) {
            Some(size) => {
                self.end = Some(End::Bytes(size));
                Ok(Some(size))
            }
            None => Err(alloc::format!("expected the length of a snapshot, found {text:?}")),
        }
    }

    /// Consumes snapshot bytes. Returns the bytes that are certain to be snapshot data, and the input after the
    /// snapshot's end.
    pub(super) fn consume<'a>(&mut self, bytes: &'a [u8]) -> (Vec<u8>, &'a [u8]) {
        match &mut self.end {
            None => (Vec::new(), bytes),
            Some(End::Bytes(left)) => {
                // The minimum is at most the input's length, so it fits in `usize`.
                let taken = (*left).min(bytes.len() as u64) as usize;
                *left -= taken as u64;
                self.loading = *left == 0;
                (bytes[..taken].to_vec(), &bytes[taken..])
            }
            Some(End::Mark { mark, tail }) => {
                let before = tail.len();
                tail.extend(bytes);
                match memchr::memmem::find(tail, mark) {
                    Some(index) => {
                        // The marker ends in the new bytes, because the old ones were already searched.
                        let rest = (index + MARK).saturating_sub(before).min(bytes.len());
                        tail.truncate(index);
                        self.loading = true;
                        (core::mem::take(tail), &bytes[rest..])
                    }
                    None => {
                        let certain = tail.len().saturating_sub(MARK - 1);
                        (tail.drain(..certain).collect(), &[])
                    }
                }
            }
        }
    }
}

/// A command of the stream.
pub(super) struct Command {
    pub(super) args: Vec<Vec<u8>>,
    /// The command's bytes, including any ignored bytes before it. All of them count towards the offset.
    pub(super) raw: Vec<u8>,
}

/// Splits the stream into commands. Holds a transaction back until `EXEC`, so that no offset falls inside one.
#[derive(Clone)]
pub(super) struct Stream {
    decoder: RequestDecoder,
    /// The bytes fed to the decoder, kept until their command is returned.
    pending: Vec<u8>,
    /// The number of bytes at the start of `pending` that were already returned.
    returned: usize,
    /// The commands that are decoded but not returned yet, each with its length in bytes.
    decoded: VecDeque<(Vec<Vec<u8>>, usize)>,
    /// The sum of their lengths.
    decoded_bytes: usize,
    in_transaction: bool,
}

impl Default for Stream {
    fn default() -> Self {
        // A replica must accept any argument size that its primary accepted.
        let limits = RequestLimits {
            max_bulk: None,
            ..RequestLimits::default()
        };
        Self {
            decoder: RequestDecoder::new(limits),
            pending: Vec::new(),
            returned: 0,
            decoded: VecDeque::new(),
            decoded_bytes: 0,
            in_transaction: false,
        }
    }
}

impl Stream {
    pub(super) fn feed(&mut self, bytes: &[u8]) {
        self.pending.drain(..self.returned);
        self.returned = 0;
        self.pending.extend(bytes);
        self.decoder.feed(bytes);
    }

    /// Returns the next command, if it is complete.
    pub(super) fn next(&mut self) -> Result<Option<Command>, String> {
        while self.decoded.is_empty() || self.in_transaction {
            if !self.decode()? {
                return Ok(None);
            }
        }
        Ok(self.decoded.pop_front().map(|(args, length)| {
            let raw = self.rest()[..length].to_vec();
            self.returned += length;
            self.decoded_bytes -= length;
            Command { args, raw }
        }))
    }

    /// Decodes one command, and returns whether there was one.
    fn decode(&mut self) -> Result<bool, String> {
        let request = self.decoder.poll().map_err(|error| alloc::format!("{error}"))?;
        let Some(args) = request.map(|request| request.args().map(<[u8]>::to_vec).collect::<Vec<_>>()) else {
            return Ok(false);
        };
        let is = |name: &[u8]| args.first().is_some_and(|first| first.eq_ignore_ascii_case(name));
        self.in_transaction = is(b"MULTI") || (self.in_transaction && !is(b"EXEC") && !is(b"DISCARD"));
        // The undecoded bytes are at the end of both buffers.
        let length = self
            .rest()
            .len()
            .saturating_sub(self.decoded_bytes + self.decoder.buffered());
        self.decoded_bytes += length;
        self.decoded.push_back((args, length));
        Ok(true)
    }

    /// Returns the number of bytes that were fed but not returned yet.
    pub(super) fn pending(&self) -> u64 {
        self.rest().len() as u64
    }

    fn rest(&self) -> &[u8] {
        &self.pending[self.returned..]
    }

    #[cfg_attr(not(feature = "serde"), allow(dead_code, reason = "only deserialization uses it"))]
    fn from_pending(rest: &[u8]) -> Self {
        let mut stream = Self::default();
        stream.feed(rest);
        stream
    }
}

/// The bytes that are not returned yet determine the whole state.
impl PartialEq for Stream {
    fn eq(&self, other: &Self) -> bool {
        self.rest() == other.rest()
    }
}

impl Eq for Stream {}

impl fmt::Debug for Stream {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Stream({})", self.rest().escape_ascii())
    }
}

#[cfg(feature = "serde")]
impl serde::Serialize for Stream {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.rest().serialize(serializer)
    }
}

#[cfg(feature = "serde")]
impl<'de> serde::Deserialize<'de> for Stream {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::<u8>::deserialize(deserializer).map(|rest| Self::from_pending(&rest))
    }
}
