//! The flat tape that a reply is parsed into: a fixed-size token for each header, leaf and chunk, in wire order.
//!
//! The tape holds positions, never bytes; together with the input it represents the whole reply. Views, owned values,
//! the bindings and protocol inspectors all read it.

use alloc::vec::Vec;

use super::Source;

/// The RESP type of a token. The numbers are stable and the same in every binding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[repr(u8)]
#[non_exhaustive]
pub enum Kind {
    /// A simple string: `+OK\r\n`.
    SimpleString = 1,
    /// A simple error: `-ERR message\r\n`.
    SimpleError = 2,
    /// An integer: `:1\r\n`.
    Integer = 3,
    /// A bulk string: `$5\r\nhello\r\n`.
    BulkString = 4,
    /// The null of RESP3: `_\r\n`.
    Null = 5,
    /// The null bulk string of RESP2: `$-1\r\n`.
    NullBulk = 6,
    /// The null array of RESP2: `*-1\r\n`.
    NullArray = 7,
    /// A boolean: `#t\r\n`.
    Boolean = 8,
    /// A double: `,1.5\r\n`.
    Double = 9,
    /// A big number: `(12345678901234567890\r\n`.
    BigNumber = 10,
    /// A bulk error: `!8\r\nERR a\r\nb\r\n`.
    BulkError = 11,
    /// A verbatim string: `=7\r\ntxt:abc\r\n`.
    Verbatim = 12,
    /// An array: `*1\r\n`, followed by its elements.
    Array = 13,
    /// A map: `%1\r\n`, followed by its keys and values.
    Map = 14,
    /// A set: `~1\r\n`, followed by its elements.
    Set = 15,
    /// A push: `>1\r\n`, followed by its elements.
    Push = 16,
    /// An attribute: `|1\r\n`, followed by its keys and values, and then by the value that it describes.
    Attribute = 17,
    /// A streamed string: `$?\r\n`, followed by its chunks.
    StreamedString = 18,
    /// A chunk of a streamed string: `;3\r\nabc\r\n`. A chunk of length 0 ends the string.
    Chunk = 19,
    /// The end of a streamed aggregate: `.\r\n`.
    End = 20,
}

impl Kind {
    /// Returns the kind with this number. Numbers outside 1 to 20, which no token has, map to `End`.
    #[inline]
    fn from_bits(number: u64) -> Self {
        match number {
            1 => Self::SimpleString,
            2 => Self::SimpleError,
            3 => Self::Integer,
            4 => Self::BulkString,
            5 => Self::Null,
            6 => Self::NullBulk,
            7 => Self::NullArray,
            8 => Self::Boolean,
            9 => Self::Double,
            10 => Self::BigNumber,
            11 => Self::BulkError,
            12 => Self::Verbatim,
            13 => Self::Array,
            14 => Self::Map,
            15 => Self::Set,
            16 => Self::Push,
            17 => Self::Attribute,
            18 => Self::StreamedString,
            19 => Self::Chunk,
            _ => Self::End,
        }
    }

    /// Returns the kind's stable number, from 1 to 20.
    pub fn number(self) -> u8 {
        self as u8
    }

    /// Returns the kind's stable name in snake case, which is the same in every binding.
    pub fn name(self) -> &'static str {
        match self {
            Self::SimpleString => "simple_string",
            Self::SimpleError => "simple_error",
            Self::Integer => "integer",
            Self::BulkString => "bulk_string",
            Self::Null => "null",
            Self::NullBulk => "null_bulk",
            Self::NullArray => "null_array",
            Self::Boolean => "boolean",
            Self::Double => "double",
            Self::BigNumber => "big_number",
            Self::BulkError => "bulk_error",
            Self::Verbatim => "verbatim",
            Self::Array => "array",
            Self::Map => "map",
            Self::Set => "set",
            Self::Push => "push",
            Self::Attribute => "attribute",
            Self::StreamedString => "streamed_string",
            Self::Chunk => "chunk",
            Self::End => "end",
        }
    }

    /// Returns whether a token of this kind is followed by child tokens: aggregates, attributes and streamed strings.
    #[inline]
    pub fn has_children(self) -> bool {
        matches!(
            self,
            Self::Array | Self::Map | Self::Set | Self::Push | Self::Attribute | Self::StreamedString
        )
    }
}

/// A token in its tape representation: 16 bytes, little-endian when exported.
///
/// | word | bits | meaning |
/// |---|---|---|
/// | 0 | 0..56 | the offset of the payload from the first byte of the batch |
/// | 0 | 56..61 | the [`Kind`] |
/// | 0 | 61 | whether the value is streamed, without a declared length |
/// | 1 | strings, errors, big numbers, chunks | the payload's length (for a verbatim string, length and offset exclude `fmt:`) |
/// | 1 | integers, doubles, booleans | the value; a double's bits |
/// | 1 | with children | low 32: the number of children (`2n` in maps and attributes); high 32: the index after its last descendant |
///
/// A streamed aggregate's [`Kind::End`] and a streamed string's last, empty [`Kind::Chunk`] are descendants, but do not
/// count as children.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub struct RawToken {
    word0: u64,
    word1: u64,
}

const POSITION: u64 = (1 << 56) - 1;
const KIND: u64 = 31 << 56;
const STREAMED: u64 = 1 << 61;
/// The end index of an aggregate that is still open.
pub(crate) const OPEN: u32 = u32::MAX;

impl RawToken {
    #[inline]
    pub(crate) fn new(kind: Kind, position: usize, word1: u64) -> Self {
        Self {
            word0: position as u64 | (kind as u64) << 56,
            word1,
        }
    }

    #[inline]
    pub(crate) fn open(kind: Kind, position: usize, elements: u32, streamed: bool) -> Self {
        let mut token = Self::new(kind, position, u64::from(OPEN) << 32 | u64::from(elements));
        token.word0 |= if streamed { STREAMED } else { 0 };
        token
    }

    #[inline]
    pub(crate) fn close(&mut self, elements: u32, end: u32) {
        self.word1 = u64::from(end) << 32 | u64::from(elements);
    }

    #[inline]
    pub(crate) fn set_kind(&mut self, kind: Kind) {
        self.word0 = self.word0 & !KIND | (kind as u64) << 56;
    }

    /// Adjusts the token's positions after `bytes` bytes and `tokens` tokens before it were removed.
    pub(crate) fn rebase(&mut self, bytes: usize, tokens: u32) {
        self.word0 -= bytes as u64;
        if self.kind().has_children() && self.end() != OPEN {
            self.word1 -= u64::from(tokens) << 32;
        }
    }

    /// Returns the token's RESP type.
    #[inline]
    pub fn kind(&self) -> Kind {
        Kind::from_bits(self.word0 >> 56 & 31)
    }

    /// Returns whether this is a streamed aggregate or string, without a declared length.
    #[inline]
    pub fn streamed(&self) -> bool {
        self.word0 & STREAMED != 0
    }

    /// Returns the offset of the payload in the bytes of the batch.
    #[inline]
    pub fn position(&self) -> usize {
        (self.word0 & POSITION) as usize
    }

    /// Returns the payload's length in bytes. Only valid for strings, errors, big numbers and chunks.
    #[inline]
    pub fn length(&self) -> usize {
        self.word1 as usize
    }

    /// Returns the value of an integer. Only valid for that kind.
    #[inline]
    pub fn integer(&self) -> i64 {
        self.word1 as i64
    }

    /// Returns the value of a double. Only valid for that kind.
    #[inline]
    pub fn double(&self) -> f64 {
        f64::from_bits(self.word1)
    }

    /// Returns the value of a boolean. Only valid for that kind.
    #[inline]
    pub fn boolean(&self) -> bool {
        self.word1 != 0
    }

    /// Returns the number of child values (`2n` in maps and attributes) or chunks. Only valid for kinds with children.
    #[inline]
    pub fn elements(&self) -> u32 {
        self.word1 as u32
    }

    /// Returns the tape index after the token's last descendant. Only valid for kinds with children.
    #[inline]
    pub fn end(&self) -> u32 {
        (self.word1 >> 32) as u32
    }

    /// Returns the token's two words, as they are exported.
    #[inline]
    pub fn words(&self) -> [u64; 2] {
        [self.word0, self.word1]
    }
}

/// Returns the tape index after the token at `index` and its descendants. An attribute counts as a sibling.
#[inline]
pub(crate) fn next_sibling(tape: &[RawToken], index: usize) -> usize {
    let token = &tape[index];
    if token.kind().has_children() {
        (token.end() as usize).min(tape.len())
    } else {
        index + 1
    }
}

/// Returns the offset after the token's own bytes: its line, or its header, payload and terminator.
pub(crate) fn wire_end(token: &RawToken, bytes: &[u8]) -> usize {
    let position = token.position();
    match token.kind() {
        Kind::SimpleString
        | Kind::SimpleError
        | Kind::BulkString
        | Kind::BigNumber
        | Kind::BulkError
        | Kind::Verbatim => position + token.length() + 2,
        Kind::Integer | Kind::Double => position + line_length(bytes, position) + 2,
        Kind::Boolean => position + 3,
        Kind::Null | Kind::End => position + 2,
        Kind::NullBulk | Kind::NullArray => position + 4,
        // The last chunk has no payload, and so no payload terminator.
        Kind::Chunk if token.length() == 0 => position,
        Kind::Chunk => position + token.length() + 2,
        Kind::Array | Kind::Map | Kind::Set | Kind::Push | Kind::Attribute | Kind::StreamedString => position,
    }
}

fn line_length(bytes: &[u8], position: usize) -> usize {
    let line = bytes.get(position..).unwrap_or(&[]);
    memchr::memchr(b'\r', line).unwrap_or(line.len())
}

/// A RESP token with its position and size on the wire, for protocol inspectors.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Token {
    /// The token's RESP type.
    pub kind: Kind,
    /// Whether this is a streamed aggregate or string, without a declared length.
    pub streamed: bool,
    /// The stream offset of the token's type byte.
    pub offset: u64,
    /// The nesting depth: the number of enclosing aggregates, attributes and streamed strings.
    pub depth: u32,
    /// The number of bytes from the type byte to the payload.
    pub header: u32,
    /// The payload's length in bytes, without its CR LF. 0 for a token with children.
    pub length: u64,
    /// The number of child values (`2n` in maps and attributes) or chunks: as declared or, if streamed, as counted so
    /// far.
    pub elements: u64,
    /// The token's own size on the wire in bytes, without its children.
    pub size: u64,
}

/// An iterator over the tokens of a reply, in wire order. Returned by [`View::tokens`](crate::resp::View::tokens) and
/// [`Decoder::tokens`](crate::resp::Decoder::tokens).
#[derive(Clone, Debug)]
pub struct Tokens<'a> {
    source: &'a Source,
    index: usize,
    stop: usize,
    /// The offset of the next token's type byte, which directly follows the previous token.
    start: usize,
    /// The end indexes of the aggregates that enclose the next token.
    ends: Vec<u32>,
}

impl<'a> Tokens<'a> {
    pub(crate) fn new(source: &'a Source, start: usize, range: core::ops::Range<usize>) -> Self {
        Self {
            source,
            index: range.start,
            stop: range.end,
            start,
            ends: Vec::new(),
        }
    }
}

impl Iterator for Tokens<'_> {
    type Item = Token;

    fn next(&mut self) -> Option<Token> {
        if self.index >= self.stop {
            return None;
        }
        while self.ends.last().is_some_and(|&end| end as usize <= self.index) {
            self.ends.pop();
        }
        let Source { input, tape, moved } = self.source;
        let raw = tape.get(self.index)?;
        let kind = raw.kind();
        let end = wire_end(raw, input.window());
        let payload = match kind {
            // On the wire the format is part of the payload.
            Kind::Verbatim => raw.position() - 4,
            _ => raw.position(),
        };
        let (length, elements) = if kind.has_children() {
            (0, raw.elements())
        } else if kind == Kind::Chunk && raw.length() == 0 {
            (0, 0)
        } else {
            (end - payload - 2, 0)
        };
        let token = Token {
            kind,
            streamed: raw.streamed(),
            offset: moved.origin(input.base + self.start as u64),
            depth: self.ends.len() as u32,
            header: u32::try_from(payload - self.start).unwrap_or(u32::MAX),
            length: length as u64,
            elements: u64::from(elements),
            size: (end - self.start) as u64,
        };
        if kind.has_children() {
            self.ends.push(raw.end());
        }
        self.index += 1;
        self.start = end;
        Some(token)
    }
}
