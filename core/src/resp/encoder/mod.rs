//! The server-side reply encoder, for RESP2 and RESP3.

pub(crate) mod argument;
pub(crate) mod command;

use alloc::vec::Vec;

use super::decoder::tape::Kind;
use super::decoder::view::{Data, View};
use super::encoder::command::{push_bulk, push_header};
use super::number;
use super::value::Value;
use super::value::event::{Event, value_events, view_events};

/// A version of the Redis protocol.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[repr(u8)]
pub enum Protocol {
    /// RESP2, which every connection starts with: strings, errors, integers, arrays and nulls.
    Resp2 = 2,
    /// RESP3, which `HELLO 3` enables. It adds types such as maps, sets, doubles and pushes.
    #[default]
    Resp3 = 3,
}

impl Protocol {
    /// Returns the protocol for a version number as used by `HELLO`, or `None` unless it is 2 or 3.
    pub fn from_number(number: u64) -> Option<Self> {
        match number {
            2 => Some(Self::Resp2),
            3 => Some(Self::Resp3),
            _ => None,
        }
    }

    /// Returns the version number, 2 or 3.
    pub fn number(self) -> u8 {
        self as u8
    }
}

/// The reason why a value could not be encoded. The encoder is unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, thiserror::Error)]
#[non_exhaustive]
pub enum EncodeError {
    /// A simple string or error contains a CR or LF.
    #[error("a simple string or error cannot contain a line break; use a bulk string or bulk error")]
    LineBreak,
    /// A big number is not an optional sign and decimal digits.
    #[error("a big number must be an optional sign and decimal digits")]
    InvalidBigNumber,
    /// The text of a double is malformed.
    #[error("a double must be a decimal number, inf, -inf or nan")]
    InvalidDouble,
    /// A push was started inside another value.
    #[error("a push is only allowed at top level")]
    NestedPush,
    /// `end` or `end_string` was called without a matching open stream.
    #[error("no open stream to end")]
    UnexpectedEnd,
    /// A streamed map ends between a key and its value.
    #[error("the last key of the map has no value")]
    OddMap,
    /// Attributes are not followed by a value.
    #[error("attributes must be followed by a value")]
    DanglingAttribute,
    /// A streamed value was started in RESP2, which has none.
    #[error("streams need RESP3")]
    NotInResp2,
    /// A streamed string was given something other than a chunk, or a chunk was written outside a streamed string.
    #[error("chunks are required inside a streamed string and invalid outside")]
    ChunkExpected,
    /// A chunk is empty, which on the wire would end the string.
    #[error("an empty chunk would end the string")]
    EmptyChunk,
    /// A value was started and is not yet complete.
    #[error("the current value is incomplete")]
    Incomplete,
    /// The element count does not fit in a signed 64-bit integer.
    #[error("a value cannot exceed 2^63 - 1 elements")]
    TooManyElements,
}

impl EncodeError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(self) -> &'static str {
        match self {
            Self::LineBreak => "line_break",
            Self::InvalidBigNumber => "invalid_big_number",
            Self::InvalidDouble => "invalid_double",
            Self::NestedPush => "nested_push",
            Self::UnexpectedEnd => "unexpected_end",
            Self::OddMap => "odd_map",
            Self::DanglingAttribute => "dangling_attribute",
            Self::NotInResp2 => "not_in_resp2",
            Self::ChunkExpected => "chunk_expected",
            Self::EmptyChunk => "empty_chunk",
            Self::Incomplete => "incomplete",
            Self::TooManyElements => "too_many_elements",
        }
    }
}

/// An encoder for RESP replies. Its output is always well-formed: a call that would make it malformed fails.
///
/// A header ([`array`](Self::array), [`map`](Self::map), ...) declares a count, and the values written next become its
/// elements.
///
/// In RESP2, each value is downgraded as by a Redis server (`networking.c`, `addReply*`): maps to arrays of keys and
/// values; sets and pushes to arrays; doubles, big numbers and verbatim strings to bulk strings; booleans to 1 and 0;
/// bulk errors to simple errors with spaces for line breaks. Attributes are omitted, including their keys and values.
///
/// ```
/// use quorate::resp::{Encoder, Protocol};
///
/// let mut encoder = Encoder::new(Protocol::Resp2);
/// encoder.map(1)?;
/// encoder.bulk_string(b"ratio")?;
/// encoder.double(0.5)?;
/// assert_eq!(encoder.take(), b"*2\r\n$5\r\nratio\r\n$3\r\n0.5\r\n");
/// # Ok::<(), quorate::resp::EncodeError>(())
/// ```
#[derive(Clone, Debug, Default)]
pub struct Encoder {
    protocol: Protocol,
    out: Vec<u8>,
    /// The offset in `out` at which the last complete value ends.
    complete: usize,
    /// The open aggregates, outermost first.
    open: Vec<Open>,
    /// While an attribute is being omitted for RESP2, its depth in `open`.
    muted: Option<usize>,
    /// Whether attributes were written and their value is still missing.
    after_attribute: bool,
}

#[derive(Clone, Copy, Debug)]
struct Open {
    kind: Kind,
    /// The number of values still to come or, in a stream, the number written so far.
    count: u64,
    streamed: bool,
}

impl Encoder {
    /// Creates an empty encoder for the given protocol.
    pub fn new(protocol: Protocol) -> Self {
        Self {
            protocol,
            ..Self::default()
        }
    }

    /// Returns the protocol that the encoder writes.
    pub fn protocol(&self) -> Protocol {
        self.protocol
    }

    /// Switches to `protocol`, as a server does after `HELLO`.
    ///
    /// # Errors
    /// [`EncodeError::Incomplete`] inside a value.
    pub fn set_protocol(&mut self, protocol: Protocol) -> Result<(), EncodeError> {
        if !self.is_complete() {
            return Err(EncodeError::Incomplete);
        }
        self.protocol = protocol;
        Ok(())
    }

    /// Returns whether every value that was started is complete.
    pub fn is_complete(&self) -> bool {
        self.open.is_empty() && !self.after_attribute
    }

    /// Returns the bytes of the complete values, without those of an incomplete one.
    pub fn as_bytes(&self) -> &[u8] {
        &self.out[..self.complete]
    }

    /// Removes and returns the bytes of the complete values. An incomplete value stays, and can still be finished.
    pub fn take(&mut self) -> Vec<u8> {
        let unfinished = self.out.split_off(self.complete);
        self.complete = 0;
        core::mem::replace(&mut self.out, unfinished)
    }

    /// Discards everything that was written, including an incomplete value.
    pub fn clear(&mut self) {
        self.out.clear();
        self.complete = 0;
        self.open.clear();
        self.muted = None;
        self.after_attribute = false;
    }

    /// Writes a simple string, such as `OK`. It must not contain line breaks.
    ///
    /// # Errors
    /// [`EncodeError::LineBreak`], [`EncodeError::ChunkExpected`].
    pub fn simple_string(&mut self, text: &[u8]) -> Result<(), EncodeError> {
        self.line(b'+', text)
    }

    /// Writes a simple error, which must not contain line breaks. By convention its first word is an uppercase code,
    /// such as `ERR`.
    ///
    /// # Errors
    /// [`EncodeError::LineBreak`], [`EncodeError::ChunkExpected`].
    pub fn simple_error(&mut self, message: &[u8]) -> Result<(), EncodeError> {
        self.line(b'-', message)
    }

    /// Writes an integer.
    ///
    /// # Errors
    /// [`EncodeError::ChunkExpected`].
    pub fn integer(&mut self, value: i64) -> Result<(), EncodeError> {
        self.leaf(|out, _| {
            out.push(b':');
            number::push_i64(out, value);
            out.extend_from_slice(b"\r\n");
        })
    }

    /// Writes a bulk string, which may contain any bytes.
    ///
    /// # Errors
    /// [`EncodeError::ChunkExpected`].
    pub fn bulk_string(&mut self, bytes: &[u8]) -> Result<(), EncodeError> {
        self.leaf(|out, _| push_bulk(bytes, out))
    }

    /// Writes a null: `_`, or `$-1` in RESP2.
    ///
    /// # Errors
    /// [`EncodeError::ChunkExpected`].
    pub fn null(&mut self) -> Result<(), EncodeError> {
        self.leaf(|out, protocol| {
            out.extend_from_slice(match protocol {
                Protocol::Resp2 => b"$-1\r\n",
                Protocol::Resp3 => b"_\r\n",
            });
        })
    }

    /// Writes a null array: `_`, or `*-1` in RESP2.
    ///
    /// # Errors
    /// [`EncodeError::ChunkExpected`].
    pub fn null_array(&mut self) -> Result<(), EncodeError> {
        self.leaf(|out, protocol| {
            out.extend_from_slice(match protocol {
                Protocol::Resp2 => b"*-1\r\n",
                Protocol::Resp3 => b"_\r\n",
            });
        })
    }

    /// Writes a boolean; in RESP2, the integer 1 or 0.
    ///
    /// # Errors
    /// [`EncodeError::ChunkExpected`].
    pub fn boolean(&mut self, value: bool) -> Result<(), EncodeError> {
        self.leaf(|out, protocol| {
            out.extend_from_slice(match (protocol, value) {
                (Protocol::Resp2, true) => b":1\r\n",
                (Protocol::Resp2, false) => b":0\r\n",
                (Protocol::Resp3, true) => b"#t\r\n",
                (Protocol::Resp3, false) => b"#f\r\n",
            });
        })
    }

    /// Writes a double as the shortest text that parses back to the same value; in RESP2, as a bulk string.
    ///
    /// # Errors
    /// [`EncodeError::ChunkExpected`].
    pub fn double(&mut self, value: f64) -> Result<(), EncodeError> {
        self.leaf(|out, protocol| match protocol {
            Protocol::Resp2 => {
                let mut text = Vec::with_capacity(24);
                number::push_double(&mut text, value);
                push_bulk(&text, out);
            }
            Protocol::Resp3 => {
                out.push(b',');
                number::push_double(out, value);
                out.extend_from_slice(b"\r\n");
            }
        })
    }

    /// Writes a double from its text, unchanged; in RESP2, as a bulk string. Use it if the caller formats numbers
    /// itself, or forwards a double that it received.
    ///
    /// # Errors
    /// [`EncodeError::InvalidDouble`], [`EncodeError::ChunkExpected`].
    pub fn double_text(&mut self, text: &[u8]) -> Result<(), EncodeError> {
        if number::double(text).is_none() {
            return Err(EncodeError::InvalidDouble);
        }
        match self.protocol {
            Protocol::Resp2 => self.bulk_string(text),
            Protocol::Resp3 => self.line(b',', text),
        }
    }

    /// Writes an integer of any size, given as decimal digits with an optional sign; in RESP2, as a bulk string.
    ///
    /// # Errors
    /// [`EncodeError::InvalidBigNumber`], [`EncodeError::ChunkExpected`].
    pub fn big_number(&mut self, digits: &[u8]) -> Result<(), EncodeError> {
        if !number::is_big_number(digits) {
            return Err(EncodeError::InvalidBigNumber);
        }
        match self.protocol {
            Protocol::Resp2 => self.bulk_string(digits),
            Protocol::Resp3 => self.line(b'(', digits),
        }
    }

    /// Writes a bulk error, which may contain any bytes; in RESP2, a simple error with spaces for line breaks.
    ///
    /// # Errors
    /// [`EncodeError::ChunkExpected`].
    pub fn bulk_error(&mut self, message: &[u8]) -> Result<(), EncodeError> {
        self.leaf(|out, protocol| match protocol {
            Protocol::Resp2 => {
                out.push(b'-');
                out.extend(
                    message
                        .iter()
                        .map(|&byte| if is_line_break(byte) { b' ' } else { byte }),
                );
                out.extend_from_slice(b"\r\n");
            }
            Protocol::Resp3 => {
                push_header(b'!', message.len(), out);
                out.extend_from_slice(message);
                out.extend_from_slice(b"\r\n");
            }
        })
    }

    /// Writes a verbatim string with a format tag, such as `txt` or `mkd`; in RESP2, a bulk string without the tag.
    ///
    /// # Errors
    /// [`EncodeError::ChunkExpected`].
    pub fn verbatim(&mut self, format: [u8; 3], text: &[u8]) -> Result<(), EncodeError> {
        self.leaf(|out, protocol| match protocol {
            Protocol::Resp2 => push_bulk(text, out),
            Protocol::Resp3 => {
                push_header(b'=', text.len() + 4, out);
                out.extend_from_slice(&format);
                out.push(b':');
                out.extend_from_slice(text);
                out.extend_from_slice(b"\r\n");
            }
        })
    }

    /// Writes an array header. The next `count` values are its elements.
    ///
    /// # Errors
    /// [`EncodeError::ChunkExpected`], [`EncodeError::TooManyElements`].
    pub fn array(&mut self, count: u64) -> Result<(), EncodeError> {
        self.begin(Kind::Array, b'*', count, 1)
    }

    /// Writes a map header. The next `2 * pairs` values are its alternating keys and values.
    ///
    /// # Errors
    /// [`EncodeError::ChunkExpected`], [`EncodeError::TooManyElements`].
    pub fn map(&mut self, pairs: u64) -> Result<(), EncodeError> {
        self.begin(Kind::Map, b'%', pairs, 2)
    }

    /// Writes a set header. The next `count` values are its elements.
    ///
    /// # Errors
    /// [`EncodeError::ChunkExpected`], [`EncodeError::TooManyElements`].
    pub fn set(&mut self, count: u64) -> Result<(), EncodeError> {
        self.begin(Kind::Set, b'~', count, 1)
    }

    /// Writes a push header. The next `count` values are its elements, and the first names the kind of push.
    ///
    /// # Errors
    /// [`EncodeError::NestedPush`], [`EncodeError::ChunkExpected`], [`EncodeError::TooManyElements`].
    pub fn push(&mut self, count: u64) -> Result<(), EncodeError> {
        if !self.open.is_empty() {
            return Err(EncodeError::NestedPush);
        }
        self.begin(Kind::Push, b'>', count, 1)
    }

    /// Writes an attribute header. The next `2 * pairs` values are its alternating keys and values, and the value after
    /// those is the one that they describe. RESP2 omits attributes.
    ///
    /// # Errors
    /// [`EncodeError::ChunkExpected`], [`EncodeError::TooManyElements`].
    pub fn attributes(&mut self, pairs: u64) -> Result<(), EncodeError> {
        self.begin(Kind::Attribute, b'|', pairs, 2)
    }

    /// Starts a string of unknown length. Write each [`chunk`](Self::chunk), then call
    /// [`end_string`](Self::end_string).
    ///
    /// # Errors
    /// [`EncodeError::NotInResp2`], [`EncodeError::ChunkExpected`].
    pub fn stream_string(&mut self) -> Result<(), EncodeError> {
        self.begin_stream(Kind::StreamedString, b"$?\r\n")
    }

    /// Starts an array of unknown length. Write its elements, then call [`end`](Self::end).
    ///
    /// # Errors
    /// [`EncodeError::NotInResp2`], [`EncodeError::ChunkExpected`].
    pub fn stream_array(&mut self) -> Result<(), EncodeError> {
        self.begin_stream(Kind::Array, b"*?\r\n")
    }

    /// Starts a set of unknown length. Write its elements, then call [`end`](Self::end).
    ///
    /// # Errors
    /// [`EncodeError::NotInResp2`], [`EncodeError::ChunkExpected`].
    pub fn stream_set(&mut self) -> Result<(), EncodeError> {
        self.begin_stream(Kind::Set, b"~?\r\n")
    }

    /// Starts a map of unknown length. Write alternating keys and values, then call [`end`](Self::end).
    ///
    /// # Errors
    /// [`EncodeError::NotInResp2`], [`EncodeError::ChunkExpected`].
    pub fn stream_map(&mut self) -> Result<(), EncodeError> {
        self.begin_stream(Kind::Map, b"%?\r\n")
    }

    /// Writes one chunk of a streamed string.
    ///
    /// # Errors
    /// [`EncodeError::ChunkExpected`] outside a streamed string, [`EncodeError::EmptyChunk`].
    pub fn chunk(&mut self, bytes: &[u8]) -> Result<(), EncodeError> {
        if !self.in_string() {
            return Err(EncodeError::ChunkExpected);
        }
        if bytes.is_empty() {
            return Err(EncodeError::EmptyChunk);
        }
        push_header(b';', bytes.len(), &mut self.out);
        self.out.extend_from_slice(bytes);
        self.out.extend_from_slice(b"\r\n");
        Ok(())
    }

    /// Ends a streamed string.
    ///
    /// # Errors
    /// [`EncodeError::UnexpectedEnd`] outside a streamed string.
    pub fn end_string(&mut self) -> Result<(), EncodeError> {
        if !self.in_string() {
            return Err(EncodeError::UnexpectedEnd);
        }
        self.out.extend_from_slice(b";0\r\n");
        self.open.pop();
        self.finish_value();
        Ok(())
    }

    /// Ends a streamed array, set or map.
    ///
    /// # Errors
    /// [`EncodeError::UnexpectedEnd`], [`EncodeError::OddMap`], [`EncodeError::DanglingAttribute`].
    pub fn end(&mut self) -> Result<(), EncodeError> {
        match self.open.last() {
            Some(open) if open.streamed && open.kind != Kind::StreamedString => {
                if self.after_attribute {
                    return Err(EncodeError::DanglingAttribute);
                }
                if open.kind == Kind::Map && open.count % 2 == 1 {
                    return Err(EncodeError::OddMap);
                }
            }
            _ => return Err(EncodeError::UnexpectedEnd),
        }
        self.out.extend_from_slice(b".\r\n");
        self.open.pop();
        self.finish_value();
        Ok(())
    }

    /// Writes an owned value, including its elements and attributes.
    ///
    /// # Errors
    /// Any error from writing one of its parts. The encoder is then unchanged.
    pub fn value(&mut self, value: &Value) -> Result<(), EncodeError> {
        self.events(value_events(value))
    }

    /// Writes a decoded value, for example in a proxy that speaks the other protocol to its client.
    ///
    /// # Errors
    /// Any error from writing one of its parts. The encoder is then unchanged.
    pub fn view(&mut self, view: &View<'_>) -> Result<(), EncodeError> {
        self.events(view_events(view))
    }

    fn events<'a>(&mut self, events: impl Iterator<Item = Event<'a>>) -> Result<(), EncodeError> {
        let written = self.out.len();
        let before = (self.complete, self.open.clone(), self.muted, self.after_attribute);
        for event in events {
            let result = match event {
                Event::Open(kind, count) => {
                    let count = count as u64;
                    match kind {
                        Kind::Map => self.map(count / 2),
                        Kind::Set => self.set(count),
                        Kind::Push => self.push(count),
                        Kind::Attribute => self.attributes(count / 2),
                        _ => self.array(count),
                    }
                }
                Event::Leaf(data) => self.data(data),
            };
            if let Err(error) = result {
                self.out.truncate(written);
                (self.complete, self.open, self.muted, self.after_attribute) = before;
                return Err(error);
            }
        }
        Ok(())
    }

    fn data(&mut self, data: Data<'_>) -> Result<(), EncodeError> {
        match data {
            Data::SimpleString(text) => self.simple_string(text),
            Data::SimpleError(message) => self.simple_error(message),
            Data::Integer(value) => self.integer(value),
            Data::BulkString(bytes) => self.bulk_string(bytes),
            Data::StreamedString(chunks) => {
                let bytes: Vec<u8> = chunks.flatten().copied().collect();
                self.bulk_string(&bytes)
            }
            Data::Null => self.null(),
            Data::NullArray => self.null_array(),
            Data::Boolean(value) => self.boolean(value),
            Data::Double(value) => self.double(value),
            Data::BigNumber(digits) => self.big_number(digits),
            Data::BulkError(message) => self.bulk_error(message),
            Data::Verbatim { format, data } => self.verbatim(format, data),
            Data::Array(items) => self.array(items.len() as u64),
            Data::Set(items) => self.set(items.len() as u64),
            Data::Push(items) => self.push(items.len() as u64),
            Data::Map(pairs) => self.map(pairs.len() as u64),
        }
    }

    fn line(&mut self, kind: u8, text: &[u8]) -> Result<(), EncodeError> {
        if text.iter().any(|&byte| is_line_break(byte)) {
            return Err(EncodeError::LineBreak);
        }
        self.leaf(|out, _| {
            out.push(kind);
            out.extend_from_slice(text);
            out.extend_from_slice(b"\r\n");
        })
    }

    fn leaf(&mut self, write: impl FnOnce(&mut Vec<u8>, Protocol)) -> Result<(), EncodeError> {
        if self.in_string() {
            return Err(EncodeError::ChunkExpected);
        }
        if self.muted.is_none() {
            write(&mut self.out, self.protocol);
        }
        self.after_attribute = false;
        self.finish_value();
        Ok(())
    }

    fn begin(&mut self, kind: Kind, byte: u8, count: u64, each: u64) -> Result<(), EncodeError> {
        if self.in_string() {
            return Err(EncodeError::ChunkExpected);
        }
        let values = count
            .checked_mul(each)
            .filter(|&values| i64::try_from(values).is_ok())
            .ok_or(EncodeError::TooManyElements)?;
        let is_attribute = kind == Kind::Attribute;
        let resp2 = self.protocol == Protocol::Resp2;
        if resp2 && is_attribute && self.muted.is_none() && values > 0 {
            self.muted = Some(self.open.len());
        }
        if self.muted.is_none() && !(resp2 && is_attribute) {
            let (byte, count) = if resp2 { (b'*', values) } else { (byte, count) };
            self.out.push(byte);
            number::push_u64(&mut self.out, count);
            self.out.extend_from_slice(b"\r\n");
        }
        self.after_attribute = is_attribute && values == 0;
        if values > 0 {
            self.open.push(Open {
                kind,
                count: values,
                streamed: false,
            });
        } else if !is_attribute {
            self.finish_value();
        }
        Ok(())
    }

    fn begin_stream(&mut self, kind: Kind, header: &[u8]) -> Result<(), EncodeError> {
        if self.protocol == Protocol::Resp2 {
            return Err(EncodeError::NotInResp2);
        }
        if self.in_string() {
            return Err(EncodeError::ChunkExpected);
        }
        self.out.extend_from_slice(header);
        self.after_attribute = false;
        self.open.push(Open {
            kind,
            count: 0,
            streamed: true,
        });
        Ok(())
    }

    fn in_string(&self) -> bool {
        self.open.last().is_some_and(|open| open.kind == Kind::StreamedString)
    }

    /// Records a complete value, and closes the aggregates that it completes.
    fn finish_value(&mut self) {
        while let Some(open) = self.open.last_mut() {
            if open.streamed {
                open.count += 1;
                return;
            }
            open.count -= 1;
            if open.count > 0 {
                return;
            }
            let kind = open.kind;
            self.open.pop();
            if self.muted == Some(self.open.len()) {
                self.muted = None;
            }
            if kind == Kind::Attribute {
                self.after_attribute = true;
                return;
            }
        }
        self.complete = self.out.len();
    }
}

fn is_line_break(byte: u8) -> bool {
    byte == b'\r' || byte == b'\n'
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resp2_omits_attributes_and_their_contents() {
        let mut encoder = Encoder::new(Protocol::Resp2);
        encoder.array(2).unwrap();
        encoder.attributes(1).unwrap();
        encoder.simple_string(b"deep").unwrap();
        encoder.array(1).unwrap();
        encoder.attributes(1).unwrap();
        encoder.integer(8).unwrap();
        encoder.integer(9).unwrap();
        encoder.integer(10).unwrap();
        assert_eq!(encoder.take(), b"");
        assert_eq!(encoder.set_protocol(Protocol::Resp3), Err(EncodeError::Incomplete));
        encoder.integer(1).unwrap();
        encoder.attributes(0).unwrap();
        encoder.integer(2).unwrap();
        assert_eq!(encoder.take(), b"*2\r\n:1\r\n:2\r\n");
    }

    #[test]
    fn a_rejected_value_leaves_the_encoder_unchanged() {
        let mut encoder = Encoder::default();
        encoder.array(2).unwrap();
        let bad = Value::Array([Value::Integer(1), Value::SimpleString("a\nb".into())].into());
        assert_eq!(encoder.value(&bad), Err(EncodeError::LineBreak));
        let push = Value::Push([Value::Null].into());
        assert_eq!(encoder.value(&push), Err(EncodeError::NestedPush));
        encoder.integer(1).unwrap();
        encoder.integer(2).unwrap();
        assert_eq!(encoder.take(), b"*2\r\n:1\r\n:2\r\n");
    }

    #[test]
    fn double_text_is_written_unchanged() {
        let mut encoder = Encoder::default();
        encoder.double_text(b"+1.50e3").unwrap();
        assert_eq!(encoder.double_text(b"0x1"), Err(EncodeError::InvalidDouble));
        assert_eq!(encoder.double_text(b"1\r\n"), Err(EncodeError::InvalidDouble));
        encoder.set_protocol(Protocol::Resp2).unwrap();
        encoder.double_text(b"-inf").unwrap();
        assert_eq!(encoder.take(), b",+1.50e3\r\n$4\r\n-inf\r\n");
    }

    #[test]
    fn attributes_require_a_value() {
        let mut encoder = Encoder::default();
        encoder.stream_array().unwrap();
        encoder.attributes(0).unwrap();
        assert_eq!(encoder.end(), Err(EncodeError::DanglingAttribute));
        encoder.null().unwrap();
        encoder.end().unwrap();
        encoder.attributes(1).unwrap();
        encoder.null().unwrap();
        encoder.null().unwrap();
        assert!(!encoder.is_complete());
        encoder.push(0).unwrap();
        assert!(encoder.is_complete());
    }
}
