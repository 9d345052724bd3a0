//! The encoder. JavaScript passes a batch of recorded calls at once, and they are replayed on the core's encoder.

use quorate::resp::{EncodeError, Encoder, Protocol};
use wasm_bindgen::prelude::wasm_bindgen;

use crate::{error, exchange};

/// The status codes that calls return.
const DONE: u32 = 0;
const REFUSED: u32 = 1;

/// An encoder.
#[wasm_bindgen]
pub struct RawEncoder {
    encoder: Encoder,
}

#[wasm_bindgen]
impl RawEncoder {
    /// Creates an encoder for RESP2 if `protocol` is 2, and otherwise for RESP3.
    #[wasm_bindgen(constructor)]
    pub fn new(protocol: u8) -> Self {
        Self {
            encoder: Encoder::new(protocol_of(protocol)),
        }
    }

    /// Replays the calls in the inbox. If one fails, reports the error and drops the rest. With `whole`, the calls
    /// before it are also undone.
    pub fn apply(&mut self, len: usize, whole: bool) -> u32 {
        let before = whole.then(|| self.encoder.clone());
        let result = exchange::read(len, |calls| replay(calls, &mut self.encoder));
        if let (Err(_), Some(before)) = (&result, before) {
            self.encoder = before;
        }
        status(result)
    }

    /// Moves the complete values to the outbox.
    pub fn take(&mut self) {
        exchange::set_outbox(self.encoder.take());
    }

    /// Copies the complete values to the outbox.
    pub fn peek(&self) {
        exchange::set_outbox(self.encoder.as_bytes().to_vec());
    }

    /// Drops everything that was written.
    pub fn clear(&mut self) {
        self.encoder.clear();
    }

    /// Returns the RESP version: 2 or 3.
    pub fn protocol(&self) -> u8 {
        self.encoder.protocol().number()
    }

    /// Sets the RESP version for later values. Fails if a value is incomplete.
    pub fn set_protocol(&mut self, protocol: u8) -> u32 {
        status(self.encoder.set_protocol(protocol_of(protocol)))
    }

    /// Returns whether every value that was started is complete.
    pub fn is_complete(&self) -> bool {
        self.encoder.is_complete()
    }
}

/// Replays the calls in the inbox on a new encoder, and writes the result to the outbox.
#[wasm_bindgen]
pub fn encode(len: usize, protocol: u8) -> u32 {
    let mut encoder = Encoder::new(protocol_of(protocol));
    let result = exchange::read(len, |calls| replay(calls, &mut encoder));
    status(result.map(|()| exchange::set_outbox(encoder.take())))
}

fn protocol_of(number: u8) -> Protocol {
    Protocol::from_number(number.into()).unwrap_or_default()
}

fn status(result: Result<(), EncodeError>) -> u32 {
    match result {
        Ok(()) => DONE,
        Err(refusal) => {
            error::report_plain(refusal.code(), &refusal);
            REFUSED
        }
    }
}

/// Replays calls. Each is an opcode byte (`Op` in `ts/resp/encoder.ts`) and its operands: a string is a 4-byte length
/// and its bytes, and a number is 8 bytes, all little-endian. The wrapper never truncates a batch; a truncated one
/// would end early.
fn replay(calls: &[u8], encoder: &mut Encoder) -> Result<(), EncodeError> {
    let mut calls = Calls(calls);
    while let Some([call]) = calls.take() {
        match call {
            1 => encoder.simple_string(calls.string())?,
            2 => encoder.simple_error(calls.string())?,
            3 => encoder.integer(i64::from_le_bytes(calls.number()))?,
            4 => encoder.bulk_string(calls.string())?,
            5 => encoder.null()?,
            7 => encoder.null_array()?,
            8 => encoder.boolean(calls.take() == Some([1]))?,
            // JavaScript formats doubles as the core does. The core's formatter would be a sixth of the module.
            9 => encoder.double_text(calls.string())?,
            10 => encoder.big_number(calls.string())?,
            11 => encoder.bulk_error(calls.string())?,
            12 => {
                let format = calls.take().unwrap_or_default();
                encoder.verbatim(format, calls.string())?;
            }
            13 => encoder.array(calls.count())?,
            14 => encoder.map(calls.count())?,
            15 => encoder.set(calls.count())?,
            16 => encoder.push(calls.count())?,
            17 => encoder.attributes(calls.count())?,
            18 => encoder.stream_string()?,
            19 => encoder.chunk(calls.string())?,
            20 => encoder.end()?,
            21 => encoder.end_string()?,
            22 => encoder.stream_array()?,
            23 => encoder.stream_map()?,
            24 => encoder.stream_set()?,
            _ => return Ok(()),
        }
    }
    Ok(())
}

struct Calls<'a>(&'a [u8]);

impl<'a> Calls<'a> {
    fn take<const N: usize>(&mut self) -> Option<[u8; N]> {
        let (first, rest) = self.0.split_first_chunk()?;
        self.0 = rest;
        Some(*first)
    }

    fn number(&mut self) -> [u8; 8] {
        self.take().unwrap_or_default()
    }

    /// Reads a count. It is passed as a double, which is exact in the range that the wrapper allows.
    fn count(&mut self) -> u64 {
        f64::from_le_bytes(self.number()) as u64
    }

    fn string(&mut self) -> &'a [u8] {
        let len = u32::from_le_bytes(self.take().unwrap_or_default()) as usize;
        let (string, rest) = self.0.split_at(len.min(self.0.len()));
        self.0 = rest;
        string
    }
}
