//! The request decoder. JavaScript reads the arguments in place, through a table of their addresses.

use std::cell::RefCell;

use quorate::resp::{RequestDecoder, RequestError, RequestLimits, split_inline as split};
use wasm_bindgen::prelude::wasm_bindgen;

use super::decoder::{address, limit};
use super::text;
use crate::error::{self, Report};
use crate::exchange;

/// The results of [`RawRequestDecoder::poll`].
const NOTHING: u32 = 0;
const REQUEST: u32 = 1;
const ERROR: u32 = 2;

/// A request decoder and the addresses of its last request.
#[wasm_bindgen]
pub struct RawRequestDecoder {
    decoder: RequestDecoder,
    /// Values for JavaScript: the address of `table`, the argument count, and whether the request was inline.
    report: Box<[u32; 3]>,
    /// Address, length and class of each argument.
    table: Vec<u32>,
    offset: u64,
    reserved: usize,
}

#[wasm_bindgen]
impl RawRequestDecoder {
    /// Creates a decoder. Each limit is a non-negative number, -1 for the default, or -2 for no limit.
    #[wasm_bindgen(constructor)]
    pub fn new(max_args: f64, max_bulk: f64, max_line: f64, authenticated: bool) -> Self {
        let default = RequestLimits::default();
        let limits = RequestLimits {
            max_args: limit(max_args, default.max_args),
            max_bulk: limit(max_bulk, default.max_bulk),
            max_line: limit(max_line, default.max_line),
            authenticated,
        };
        Self {
            decoder: RequestDecoder::new(limits),
            report: Box::default(),
            table: Vec::new(),
            offset: 0,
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

    /// Decodes the next request, and stores the address of its argument table in the report array.
    pub fn poll(&mut self) -> u32 {
        let request = match self.decoder.poll() {
            Ok(Some(request)) => request,
            Ok(None) => return NOTHING,
            Err(error) => {
                report(&error);
                return ERROR;
            }
        };
        list(request.args(), &mut self.table);
        self.offset = request.offset();
        *self.report = [address(&self.table), request.len() as u32, request.is_inline().into()];
        REQUEST
    }

    /// Returns the stream offset of the last request. Exact up to 2^53.
    pub fn request_offset(&self) -> f64 {
        self.offset as f64
    }

    /// Sets whether the client is authenticated.
    pub fn set_authenticated(&mut self, authenticated: bool) {
        self.decoder.set_authenticated(authenticated);
    }

    /// Resets everything except the limits, as for a new connection.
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

    /// Returns the stream offset of the first unread byte. Exact up to 2^53.
    pub fn offset(&self) -> f64 {
        self.decoder.offset() as f64
    }

    /// Returns whether decoding has failed, and if so reports the error.
    pub fn failed(&self) -> bool {
        self.decoder.error().is_some_and(|error| {
            report(error);
            true
        })
    }

    /// Returns the hash of the decoder's state.
    pub fn state_hash(&self) -> u64 {
        self.decoder.state_hash()
    }
}

thread_local! {
    /// The words of the last line that was split, and the table of their addresses.
    static WORDS: RefCell<(Vec<Vec<u8>>, Vec<u32>)> = const { RefCell::new((Vec::new(), Vec::new())) };
}

/// Splits the line in the inbox, and returns the word count. Returns -1 and reports an error for unbalanced quotes.
#[wasm_bindgen]
pub fn split_inline(len: usize) -> i32 {
    let words = match exchange::read(len, split) {
        Ok(words) => words,
        Err(error) => {
            error::report_plain(error.code(), &error);
            return -1;
        }
    };
    WORDS.with_borrow_mut(|(kept, table)| {
        *kept = words;
        list(kept.iter().map(Vec::as_slice), table);
        kept.len() as i32
    })
}

/// Returns the address of the table of the last line's words.
#[wasm_bindgen]
pub fn words() -> *const u32 {
    WORDS.with_borrow(|(_, table)| table.as_ptr())
}

fn list<'a>(args: impl Iterator<Item = &'a [u8]>, table: &mut Vec<u32>) {
    table.clear();
    for arg in args {
        table.extend([address(arg), arg.len() as u32, text::classify(arg).into()]);
    }
}

fn report(error: &RequestError) {
    error::report(Report {
        code: error.code(),
        message: error.to_string(),
        offset: error.offset,
        ..Report::default()
    });
}
