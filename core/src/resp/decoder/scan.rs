//! The tokenizer: the grammar of RESP.
//!
//! The fast path, [`short`], reads tokens that are common, complete and valid, and gives up on anything else. The slow
//! path, [`Scan::token`], then reads the same token again and reports missing or invalid bytes. Its decisions depend
//! only on the preceding bytes, never on how many arrived at once, so any split of the input gives the same values,
//! errors and offsets.

use alloc::vec::Vec;

use super::tape::{Kind, RawToken};
use crate::resp::error::{Error, ErrorKind};
use crate::resp::limits::Limits;
use crate::resp::number::{self, Length};

/// The limits as plain numbers, so that a check is one comparison.
#[derive(Clone, Debug)]
pub(crate) struct Caps {
    pub(crate) depth: usize,
    pub(crate) bulk: usize,
    pub(crate) line: usize,
    /// The limit for simple strings and errors. Never less than `line`.
    pub(crate) text: usize,
    pub(crate) elements: u64,
    pub(crate) reply: usize,
}

/// The tape's indices have 32 bits, and a value takes at most two tokens.
const MAX_ELEMENTS: u64 = 1 << 30;

impl Caps {
    pub(crate) fn new(limits: &Limits) -> Self {
        // Leaves headroom for adding a header and a two-byte terminator without overflow.
        const MAX_BYTES: usize = usize::MAX / 4;
        let bytes = |limit: Option<u64>| {
            limit.map_or(MAX_BYTES, |limit| {
                usize::try_from(limit).unwrap_or(MAX_BYTES).min(MAX_BYTES)
            })
        };
        Self {
            depth: limits.max_depth.map_or(usize::MAX, |limit| limit as usize),
            bulk: bytes(limits.max_bulk),
            line: bytes(limits.max_header()),
            text: bytes(limits.max_text()),
            elements: limits.max_elements.unwrap_or(MAX_ELEMENTS).min(MAX_ELEMENTS),
            reply: bytes(limits.max_reply),
        }
    }
}

/// The result of scanning one token.
pub(crate) enum Item {
    /// A value without children, or a chunk: its token, and the offset of the next one.
    Leaf(RawToken, usize),
    /// The header of an aggregate or streamed string. `elements` counts values, so a pair counts as two.
    Open {
        kind: Kind,
        position: usize,
        elements: u64,
        streamed: bool,
    },
    /// The end marker `.`, with the offset after its type byte.
    End(usize),
    /// An incomplete token, with the input length that is needed to make progress.
    Incomplete(usize),
}

/// The context for scanning a token.
pub(crate) struct Scan<'a> {
    /// The available input. Positions are offsets into it.
    pub(crate) data: &'a [u8],
    /// The absolute offset of the first byte.
    pub(crate) base: u64,
    /// The position at which the reply starts.
    pub(crate) start: usize,
    pub(crate) caps: &'a Caps,
    /// The total size of the earlier chunks, while a streamed string is open.
    pub(crate) streamed_bytes: usize,
    /// The offset up to which an incomplete line was already searched for its end, so that no byte is scanned twice.
    pub(crate) searched: usize,
}

/// A complete line: the position of its CR.
struct Line(usize);

macro_rules! complete {
    ($line:expr) => {
        match $line? {
            Ok(found) => found,
            Err(needed_len) => return Ok(Item::Incomplete(needed_len)),
        }
    };
}

impl<'a> Scan<'a> {
    pub(crate) fn error(&self, kind: ErrorKind, position: usize, found: &[u8]) -> Error {
        Error::new(kind, self.base + position as u64, found)
    }

    pub(crate) fn over_limit(&self, kind: ErrorKind, position: usize, limit: u64, found: &[u8]) -> Error {
        Error::limit(kind, self.base + position as u64, limit, found)
    }

    /// Reads the token at `position` on the slow path. Its type byte must be available.
    pub(crate) fn token(&mut self, position: usize) -> Result<Item, Error> {
        let kind = match self.data[position] {
            b'+' => Kind::SimpleString,
            b'-' => Kind::SimpleError,
            b':' => Kind::Integer,
            b'$' => Kind::BulkString,
            b'_' => Kind::Null,
            b'#' => Kind::Boolean,
            b',' => Kind::Double,
            b'(' => Kind::BigNumber,
            b'!' => Kind::BulkError,
            b'=' => Kind::Verbatim,
            b'*' => Kind::Array,
            b'%' => Kind::Map,
            b'~' => Kind::Set,
            b'>' => Kind::Push,
            b'|' => Kind::Attribute,
            b';' => Kind::Chunk,
            b'.' => Kind::End,
            byte => return Err(self.error(ErrorKind::UnknownType, position, &[byte])),
        };
        let Line(cr) = complete!(self.line(position));
        let first = position + 1;
        let text = &self.data[first..cr];
        let next = cr + 2;
        let wrong = |kind| self.error(kind, first, text);
        let leaf = |kind, word1| Ok(Item::Leaf(RawToken::new(kind, first, word1), next));
        match kind {
            Kind::SimpleString | Kind::SimpleError => leaf(kind, text.len() as u64),
            Kind::Integer => match number::integer(text) {
                Some(value) => leaf(kind, value as u64),
                None => Err(wrong(ErrorKind::InvalidInteger)),
            },
            Kind::Double => match number::double(text) {
                Some(value) => leaf(kind, value.to_bits()),
                None => Err(wrong(ErrorKind::InvalidDouble)),
            },
            Kind::Boolean => match text {
                b"t" => leaf(kind, 1),
                b"f" => leaf(kind, 0),
                _ => Err(wrong(ErrorKind::InvalidBoolean)),
            },
            Kind::Null if text.is_empty() => leaf(kind, 0),
            Kind::Null => Err(wrong(ErrorKind::InvalidNull)),
            Kind::BigNumber if number::is_big_number(text) => leaf(kind, text.len() as u64),
            Kind::BigNumber => Err(wrong(ErrorKind::InvalidBigNumber)),
            Kind::End if text.is_empty() => Ok(Item::End(first)),
            Kind::End => Err(wrong(ErrorKind::MissingTerminator)),
            Kind::BulkString | Kind::BulkError | Kind::Verbatim | Kind::Chunk => match (kind, number::length(text)) {
                (_, Some(Length::Known(length))) => self.payload(kind, position, next, length, text),
                (Kind::BulkString, Some(Length::Null)) => leaf(Kind::NullBulk, 0),
                (Kind::BulkString, Some(Length::Streamed)) => Ok(Item::Open {
                    kind: Kind::StreamedString,
                    position: next,
                    elements: 0,
                    streamed: true,
                }),
                _ => Err(wrong(ErrorKind::InvalidLength)),
            },
            _ => match (kind, number::length(text)) {
                (Kind::Array, Some(Length::Null)) => leaf(Kind::NullArray, 0),
                (Kind::Array | Kind::Map | Kind::Set, Some(Length::Streamed)) => Ok(Item::Open {
                    kind,
                    position: next,
                    elements: 0,
                    streamed: true,
                }),
                (_, Some(Length::Known(count))) => {
                    let each = if matches!(kind, Kind::Map | Kind::Attribute) {
                        2
                    } else {
                        1
                    };
                    Ok(Item::Open {
                        kind,
                        position: next,
                        elements: count.saturating_mul(each),
                        streamed: false,
                    })
                }
                _ => Err(wrong(ErrorKind::InvalidLength)),
            },
        }
    }

    /// Reads the payload of declared length that starts at `payload`, its terminator and, in a verbatim string, its
    /// format tag.
    fn payload(&self, kind: Kind, position: usize, payload: usize, length: u64, text: &[u8]) -> Result<Item, Error> {
        let caps = self.caps;
        let before = if kind == Kind::Chunk { self.streamed_bytes } else { 0 };
        let length = match usize::try_from(length) {
            Ok(length) if length <= caps.bulk - before => length,
            _ => {
                let limit = caps.bulk as u64;
                return Err(self.over_limit(ErrorKind::BulkLimit, position, limit, text));
            }
        };
        // Both are at most a quarter of the address space, so the sum fits.
        let end = payload + length + 2;
        if end - self.start > caps.reply {
            let limit = caps.reply as u64;
            return Err(self.over_limit(ErrorKind::ReplyLimit, position, limit, text));
        }
        if kind == Kind::Chunk && length == 0 {
            return Ok(Item::Leaf(RawToken::new(kind, payload, 0), payload));
        }
        if kind == Kind::Verbatim && length < 4 {
            return Err(self.error(ErrorKind::InvalidVerbatim, payload, text));
        }
        let Some(bytes) = self.data.get(payload..end) else {
            return Ok(Item::Incomplete(end));
        };
        let (bytes, terminator) = bytes.split_at(length);
        if terminator != b"\r\n" {
            let wrong = usize::from(terminator[0] == b'\r');
            return Err(self.error(ErrorKind::MissingTerminator, end - 2 + wrong, &terminator[wrong..]));
        }
        if kind == Kind::Verbatim {
            if bytes[3] != b':' {
                return Err(self.error(ErrorKind::InvalidVerbatim, payload, &bytes[..4]));
            }
            return Ok(Item::Leaf(RawToken::new(kind, payload + 4, length as u64 - 4), end));
        }
        Ok(Item::Leaf(RawToken::new(kind, payload, length as u64), end))
    }

    /// Returns the end of the line whose type byte is at `position`, or the input length that is needed to make
    /// progress.
    fn line(&mut self, position: usize) -> Result<Result<Line, usize>, Error> {
        let first = position + 1;
        let longest = match self.data[position] {
            b'+' | b'-' => self.caps.text,
            _ => self.caps.line,
        };
        // The last position at which the CR is allowed. The limit that is reached first is reported.
        let by_line = first + longest;
        let by_reply = (self.start + self.caps.reply).saturating_sub(2);
        let last = by_line.min(by_reply);
        let from = self.searched.max(first);
        let rest = self.data.get(from..).unwrap_or(&[]);
        let found = memchr::memchr2(b'\r', b'\n', rest).map(|at| from + at);
        if found.unwrap_or(self.data.len()) > last {
            // Quote only the part of the line that is available however the input was split.
            let line = &self.data[position..=last.max(position)];
            return Err(if by_line <= by_reply {
                self.over_limit(ErrorKind::LineLimit, position, longest as u64, line)
            } else {
                self.over_limit(ErrorKind::ReplyLimit, position, self.caps.reply as u64, line)
            });
        }
        let Some(at) = found else {
            self.searched = self.data.len();
            return Ok(Err(self.data.len() + 1));
        };
        match self.data[at..] {
            [b'\r', b'\n', ..] => {
                self.searched = 0;
                Ok(Ok(Line(at)))
            }
            [b'\r'] => {
                self.searched = at;
                Ok(Err(at + 2))
            }
            _ => Err(self.error(ErrorKind::LineBreakInLine, at, &self.data[at..=at])),
        }
    }
}

/// Reads up to `max_tokens` tokens onto the tape on the fast path, and returns the position of the next one. They
/// belong to the reply that begins at `start`; if that is `None`, each is a reply of its own.
#[inline(always)]
pub(crate) fn run(
    data: &[u8],
    start: Option<usize>,
    caps: &Caps,
    mut position: usize,
    mut max_tokens: usize,
    tape: &mut Vec<RawToken>,
) -> usize {
    while max_tokens > 0
        && let Some(&byte) = data.get(position)
        && let Some((token, next)) = short(data, start.unwrap_or(position), caps, position, byte)
    {
        tape.push(token);
        position = next;
        max_tokens -= 1;
    }
    position
}

/// Reads the token at `position`, which starts with `byte`, on the fast path. Returns the token and the position of the
/// next one. The reply begins at `start`.
#[inline(always)]
pub(crate) fn short(data: &[u8], start: usize, caps: &Caps, position: usize, byte: u8) -> Option<(RawToken, usize)> {
    let first = position + 1;
    let tail = &data[first..];
    let (token, line, next) = match byte {
        b'$' => {
            let (length, used) = number::short_length(tail)?;
            let length = length as usize;
            let payload = first + used;
            let next = payload + length + 2;
            if length > caps.bulk || !matches!(data.get(next - 2..), Some([b'\r', b'\n', ..])) {
                return None;
            }
            (RawToken::new(Kind::BulkString, payload, length as u64), used - 2, next)
        }
        b':' => {
            let (value, used) = number::short_integer(tail)?;
            (
                RawToken::new(Kind::Integer, first, value as u64),
                used - 2,
                first + used,
            )
        }
        b'+' => {
            let line = short_line(tail)?;
            (
                RawToken::new(Kind::SimpleString, first, line as u64),
                line,
                first + line + 2,
            )
        }
        _ => return None,
    };
    (line <= caps.line && next - start <= caps.reply).then_some((token, next))
}

/// Returns the offset in `tail` of the CR that ends a short line of text.
#[inline(always)]
fn short_line(tail: &[u8]) -> Option<usize> {
    if let [b'O', b'K', b'\r', b'\n', ..] = tail {
        return Some(2);
    }
    for (i, &byte) in tail.iter().take(32).enumerate() {
        if byte == b'\r' || byte == b'\n' {
            return (byte == b'\r' && tail.get(i + 1) == Some(&b'\n')).then_some(i);
        }
    }
    None
}
