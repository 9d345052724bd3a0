//! The reply decoder. A batch stays in the core's buffers, and JavaScript gets only its addresses.

use quorate::resp::{Decoder, Kind, Limits, RawToken, Token};
use wasm_bindgen::prelude::wasm_bindgen;

use super::text;
use crate::ascii::is_ascii;
use crate::error::{self, report_protocol};
use crate::exchange;

/// The results of [`RawDecoder::poll`].
const NOTHING: u32 = 0;
const BATCH: u32 = 1;
const ERROR: u32 = 2;
const STRING: u32 = 3;
/// A batch with no buffered input after it.
const LAST: u32 = 4;

/// A string that still needs at least this many bytes is read outside WebAssembly memory, which never shrinks.
const LONG: usize = 1 << 14;

/// The value of `max` that means no limit.
const ALL: u32 = u32::MAX;

/// A decoder and the addresses of its last batch.
#[wasm_bindgen]
pub struct RawDecoder {
    decoder: Decoder,
    /// Values for JavaScript: the tape's address, the token count, the batch's address, the end of the input, the
    /// addresses of `classes` and `table`, whether the input was moved, and the address of the unread input.
    ///
    /// For a long string: its declared length, and the address and length of the part received so far.
    report: Box<[u32; 8]>,
    /// The encoding class of each token's string. Empty if all bytes are ASCII.
    classes: Vec<u8>,
    table: Vec<f64>,
    reserved: usize,
}

#[wasm_bindgen]
impl RawDecoder {
    /// Creates a decoder. Each limit is a non-negative number, -1 for the default, or -2 for no limit.
    #[wasm_bindgen(constructor)]
    pub fn new(max_depth: f64, max_bulk: f64, max_line: f64, max_elements: f64, max_reply: f64) -> Self {
        let default = Limits::default();
        Self {
            decoder: Decoder::new(Limits {
                // A depth that needs more than 32 bits cannot fit in memory.
                max_depth: limit(max_depth, default.max_depth.map(u64::from))
                    .and_then(|depth| u32::try_from(depth).ok()),
                max_bulk: limit(max_bulk, default.max_bulk),
                max_line: limit(max_line, default.max_line),
                max_elements: limit(max_elements, default.max_elements),
                max_reply: limit(max_reply, default.max_reply),
            }),
            report: Box::default(),
            classes: Vec::new(),
            table: Vec::new(),
            reserved: 0,
        }
    }

    /// Returns the address of the report array, which never moves.
    pub fn report(&self) -> *const u32 {
        self.report.as_ptr()
    }

    /// Reserves `len` bytes for input, and returns the address to write them to.
    pub fn reserve(&mut self, len: usize) -> *mut u8 {
        let tail = self.decoder.reserve(len);
        self.reserved = tail.len();
        tail.as_mut_ptr()
    }

    /// Returns the number of bytes that the last `reserve` made available.
    pub fn reserved(&self) -> usize {
        self.reserved
    }

    /// Appends the first `len` reserved bytes to the input. Returns false and reports an error if fewer were reserved.
    pub fn commit(&mut self, len: usize) -> bool {
        match self.decoder.commit(len) {
            Ok(()) => true,
            Err(error) => {
                error::report_plain(error.code(), &error);
                false
            }
        }
    }

    /// Decodes up to `max` replies, and stores their addresses in the report array. With `as_bytes`, only map keys,
    /// errors and verbatim strings will be converted to text.
    pub fn poll(&mut self, max: u32, as_bytes: bool) -> u32 {
        let max = if max == ALL { usize::MAX } else { max as usize };
        let batch = match self.decoder.poll_up_to(max) {
            Ok(batch) => batch,
            Err(error) => {
                report_protocol(&error);
                return ERROR;
            }
        };
        let (tape, bytes) = (batch.tape(), batch.bytes());
        if tape.is_empty() {
            return self.waiting();
        }
        self.classes.clear();
        let has_text = !as_bytes || tape.iter().any(|token| is_text_in_bytes(token.kind()));
        if has_text && !is_ascii(bytes) {
            self.classes.extend(tape.iter().map(|token| class(token, bytes)));
        }
        let classes = if self.classes.is_empty() {
            0
        } else {
            address(&self.classes)
        };
        let (tape_at, bytes_at) = (address(tape), address(bytes));
        let (tokens, end) = (tape.len(), bytes.len());
        *self.report = [
            tape_at,
            tokens as u32,
            bytes_at,
            bytes_at + (end + self.decoder.buffered()) as u32,
            classes,
            0,
            u32::from(self.decoder.has_moved()),
            bytes_at + end as u32,
        ];
        if self.decoder.buffered() == 0 { LAST } else { BATCH }
    }

    /// Returns the last batch to the unread input, from the token at tape index `first`.
    pub fn take_back(&mut self, first: usize) {
        self.decoder.take_back(first);
    }

    fn waiting(&mut self) -> u32 {
        if self.decoder.needed() < LONG {
            return NOTHING;
        }
        let Some((length, start)) = self.decoder.waiting_string() else {
            return NOTHING;
        };
        self.report[..3].copy_from_slice(&[length as u32, address(start), start.len() as u32]);
        STRING
    }

    /// Discards all input and continues at `offset`. The caller reads the bytes before it.
    pub fn skip_to(&mut self, offset: f64) {
        self.decoder.skip_to(offset as u64);
        self.reserved = 0;
    }

    /// Returns the state hash as if the bytes in the inbox, which start at `offset`, preceded the buffered input.
    pub fn state_hash_behind(&self, offset: f64, len: usize) -> u64 {
        exchange::read(len, |before| {
            let mut state = self.decoder.state();
            state.offset = offset as u64;
            state.pending.splice(0..0, before.iter().copied());
            Decoder::from_state(state).state_hash()
        })
    }

    /// Resets everything except the limits.
    pub fn reset(&mut self) {
        self.decoder.reset();
        self.reserved = 0;
    }

    /// Returns the minimum number of bytes needed to make progress.
    pub fn needed(&self) -> usize {
        self.decoder.needed()
    }

    /// Returns the number of unread bytes.
    pub fn buffered(&self) -> usize {
        self.decoder.buffered()
    }

    /// Stores the address of the unread bytes in the report array.
    pub fn unread(&mut self) {
        self.report[0] = address(self.decoder.unread());
    }

    /// Returns the stream offset of the first unread byte. Exact up to 2^53.
    pub fn offset(&self) -> f64 {
        self.decoder.offset() as f64
    }

    /// Returns whether decoding has failed, and if so reports the error.
    pub fn failed(&self) -> bool {
        self.decoder.error().is_some_and(|error| {
            report_protocol(error);
            true
        })
    }

    /// Returns the hash of the decoder's state.
    pub fn state_hash(&self) -> u64 {
        self.decoder.state_hash()
    }

    /// Builds a table with eight doubles per token, stores its address in the report array, and returns the token
    /// count. It covers the last batch if `last` is set, and otherwise the incomplete reply.
    pub fn tokens(&mut self, last: bool) -> usize {
        self.table.clear();
        if last {
            for view in self.decoder.last() {
                self.table.extend(view.tokens().flat_map(row));
            }
        } else {
            self.table.extend(self.decoder.tokens().flat_map(row));
        }
        self.report[5] = address(&self.table);
        self.table.len() / 8
    }
}

fn row(token: Token) -> [f64; 8] {
    [
        f64::from(token.kind.number()),
        f64::from(u8::from(token.streamed)),
        token.offset as f64,
        f64::from(token.depth),
        f64::from(token.header),
        token.length as f64,
        token.elements as f64,
        token.size as f64,
    ]
}

#[expect(clippy::wildcard_enum_match_arm, reason = "these kinds of value are handled alike")]
fn class(token: &RawToken, bytes: &[u8]) -> u8 {
    match token.kind() {
        Kind::SimpleString | Kind::SimpleError | Kind::BulkString | Kind::BulkError | Kind::Verbatim => {
            let start = token.position();
            text::classify(bytes.get(start..start + token.length()).unwrap_or(&[]))
        }
        _ => 0,
    }
}

/// Returns whether a value of this kind contains text even when strings are returned as bytes.
fn is_text_in_bytes(kind: Kind) -> bool {
    matches!(
        kind,
        Kind::Map | Kind::Attribute | Kind::SimpleError | Kind::BulkError | Kind::Verbatim
    )
}

/// Returns a slice's address, which has 32 bits on WebAssembly.
pub(super) fn address<T>(slice: &[T]) -> u32 {
    slice.as_ptr() as usize as u32
}

/// Decodes a limit: -1 is the default, and -2 is no limit.
pub(super) fn limit(value: f64, default: Option<u64>) -> Option<u64> {
    match value {
        -1.0 => default,
        -2.0 => None,
        value => Some(value as u64),
    }
}
