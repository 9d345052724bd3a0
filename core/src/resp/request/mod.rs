//! The server-side request decoder: arrays of bulk strings, or inline commands.
//!
//! The rules, limits and error texts are those of the server (`networking.c`: `processInputBuffer`,
//! `processInlineBuffer`, `processMultibulkBuffer`), with one difference: the server skips the two bytes after an
//! argument unchecked, and here they must be CR LF.

pub(crate) mod inline;

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;
use core::iter::FusedIterator;
use core::ops::Range;

use super::decoder::input::Input;
use super::error::CommitError;
use super::request::inline::split_inline;
use crate::hash::StateHasher;

/// The limits on one request.
///
/// `None` disables a limit. A whole request may take 1 GiB, like the server's `client-query-buffer-limit`, or twice
/// `max_bulk` if that is more. Each argument counts for 16 bytes besides its encoding.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct RequestLimits {
    /// The maximum number of arguments. Default 2^31 - 1, the server's own limit, which also caps any higher value.
    pub max_args: Option<u64>,
    /// The maximum length of an argument in bytes. Default 512 MiB, like the server's `proto-max-bulk-len`.
    pub max_bulk: Option<u64>,
    /// The maximum length of a header or inline command in bytes. Default 64 KiB, the server's own limit.
    pub max_line: Option<u64>,
    /// Whether the client is authenticated, or needs no authentication. Otherwise it may send at most 10 arguments of
    /// at most 16,384 bytes each (CVE-2021-32675). Default true.
    pub authenticated: bool,
}

impl Default for RequestLimits {
    fn default() -> Self {
        Self {
            max_args: Some(i32::MAX as u64),
            max_bulk: Some(512 << 20),
            max_line: Some(64 << 10),
            authenticated: true,
        }
    }
}

impl RequestLimits {
    fn max_request(&self) -> u64 {
        self.max_bulk
            .map_or(u64::MAX, |bulk| bulk.saturating_mul(2).max(1 << 30))
    }
}

/// The bytes that the decoder needs to remember an argument's position, on a 64-bit platform.
const ARGUMENT_BYTES: u64 = 16;

/// The limits on the argument count and on an argument's length before authentication.
const UNAUTHENTICATED_ARGS: u64 = 10;
const UNAUTHENTICATED_BULK: u64 = 16_384;

/// The kind of protocol error in a request. [`RequestError::code`] returns its code, which is the same in every
/// binding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum RequestErrorKind {
    /// An inline request is longer than `max_line`.
    TooBigInlineRequest,
    /// The quotes of an inline request do not match.
    UnbalancedQuotes,
    /// The header with the argument count is longer than `max_line`.
    TooBigCountString,
    /// The argument count is malformed or exceeds `max_args`.
    InvalidMultibulkLength,
    /// An unauthenticated client sent more than 10 arguments.
    UnauthenticatedMultibulkLength,
    /// The header with an argument's length is longer than `max_line`.
    TooBigBulkCountString,
    /// An argument starts with this byte instead of `$`.
    ExpectedBulk(u8),
    /// An argument's length is malformed or exceeds `max_bulk`.
    InvalidBulkLength,
    /// An unauthenticated client sent an argument of more than 16,384 bytes.
    UnauthenticatedBulkLength,
    /// An argument or a header is not followed by CR LF.
    MissingTerminator,
    /// The whole request exceeds 1 GiB and twice `max_bulk`.
    TooBigRequest,
}

/// A protocol error in a request, after which a server closes the connection. It persists until
/// [`reset`](RequestDecoder::reset).
///
/// `Display` prints the server's own error text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct RequestError {
    /// The kind of error.
    pub kind: RequestErrorKind,
    /// The stream offset of the error: the type byte of the header or argument, or the first byte of an inline request.
    /// For an invalid length it is the first digit, and for a missing terminator the first invalid byte.
    pub offset: u64,
}

impl RequestError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self.kind {
            RequestErrorKind::TooBigInlineRequest => "too_big_inline_request",
            RequestErrorKind::UnbalancedQuotes => "unbalanced_quotes",
            RequestErrorKind::TooBigCountString => "too_big_count_string",
            RequestErrorKind::InvalidMultibulkLength => "invalid_multibulk_length",
            RequestErrorKind::UnauthenticatedMultibulkLength => "unauthenticated_multibulk_length",
            RequestErrorKind::TooBigBulkCountString => "too_big_bulk_count_string",
            RequestErrorKind::ExpectedBulk(_) => "expected_bulk",
            RequestErrorKind::InvalidBulkLength => "invalid_bulk_length",
            RequestErrorKind::UnauthenticatedBulkLength => "unauthenticated_bulk_length",
            RequestErrorKind::MissingTerminator => "missing_terminator",
            RequestErrorKind::TooBigRequest => "too_big_request",
        }
    }
}

impl fmt::Display for RequestError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Protocol error: ")?;
        f.write_str(match self.kind {
            RequestErrorKind::TooBigInlineRequest => "too big inline request",
            RequestErrorKind::UnbalancedQuotes => "unbalanced quotes in request",
            RequestErrorKind::TooBigCountString => "too big mbulk count string",
            RequestErrorKind::InvalidMultibulkLength => "invalid multibulk length",
            RequestErrorKind::UnauthenticatedMultibulkLength => "unauthenticated multibulk length",
            RequestErrorKind::TooBigBulkCountString => "too big bulk count string",
            RequestErrorKind::ExpectedBulk(byte) => return write!(f, "expected '$', got '{}'", byte.escape_ascii()),
            RequestErrorKind::InvalidBulkLength => "invalid bulk length",
            RequestErrorKind::UnauthenticatedBulkLength => "unauthenticated bulk length",
            RequestErrorKind::MissingTerminator => "expected CR LF",
            RequestErrorKind::TooBigRequest => "request exceeds 1 GiB and twice the maximum bulk length",
        })
    }
}

impl core::error::Error for RequestError {}

/// An incremental decoder for client requests, for servers, proxies and recorders. Input may be split at any byte.
///
/// ```
/// use quorate::resp::RequestDecoder;
///
/// let mut decoder = RequestDecoder::default();
/// decoder.feed(b"*2\r\n$3\r\nGET\r\n$3\r\nkey\r\nPING\r\n");
/// let mut seen = Vec::new();
/// while let Some(request) = decoder.poll()? {
///     seen.push(request.args().map(|arg| String::from_utf8_lossy(arg).into_owned()).collect::<Vec<_>>());
/// }
/// assert_eq!(seen, [vec!["GET", "key"], vec!["PING"]]);
/// # Ok::<(), quorate::resp::RequestError>(())
/// ```
///
/// # Complexity
/// Linear in the bytes fed, however they are split. No memory is allocated for a declared length.
#[derive(Clone, Debug)]
pub struct RequestDecoder {
    limits: RequestLimits,
    input: Input,
    /// The ranges of the request's arguments: in the window, or in `unquoted` for an inline request.
    args: Vec<Range<usize>>,
    unquoted: Vec<u8>,
    is_inline: bool,
    /// The size in bytes of the request that was last returned.
    returned: usize,
    /// The window offset at which scanning continues.
    position: usize,
    /// The number of arguments still to come in the current multibulk request, once its header is read.
    remaining: Option<u64>,
    /// The window length below which decoding cannot make progress.
    needed_len: usize,
    /// The offset up to which the incomplete line at `position` was searched for its end.
    searched: usize,
    error: Option<RequestError>,
}

impl Default for RequestDecoder {
    fn default() -> Self {
        Self::new(RequestLimits::default())
    }
}

impl RequestDecoder {
    /// Creates an empty decoder with the given limits.
    pub fn new(limits: RequestLimits) -> Self {
        Self {
            limits,
            input: Input::default(),
            args: Vec::new(),
            unquoted: Vec::new(),
            is_inline: false,
            returned: 0,
            position: 0,
            remaining: None,
            needed_len: 1,
            searched: 0,
            error: None,
        }
    }

    /// Appends a copy of `bytes` to the input. After an error, input is discarded until [`reset`](Self::reset).
    pub fn feed(&mut self, bytes: &[u8]) {
        self.release();
        if self.error.is_none() {
            self.input.push(bytes);
        }
    }

    /// Returns a writable buffer of at least `len` bytes. The bytes become input only with [`commit`](Self::commit).
    pub fn reserve(&mut self, len: usize) -> &mut [u8] {
        self.release();
        self.input.tail(len)
    }

    /// Appends the first `len` bytes of the buffer from [`reserve`](Self::reserve) to the input.
    ///
    /// # Errors
    /// [`CommitError`] if `len` is more than was reserved. The input is then unchanged.
    pub fn commit(&mut self, len: usize) -> Result<(), CommitError> {
        self.release();
        let taken = if self.error.is_some() { 0 } else { len };
        self.input.commit(len, taken)
    }

    /// Sets whether the client is authenticated. It takes effect from the next request header or argument.
    pub fn set_authenticated(&mut self, authenticated: bool) {
        self.limits.authenticated = authenticated;
    }

    /// Returns the next request, or `None` if more bytes are needed. Like the server, it skips requests without
    /// arguments.
    ///
    /// # Errors
    /// [`RequestError`] if a server would report a protocol error. Every later poll returns it again until
    /// [`reset`](Self::reset).
    pub fn poll(&mut self) -> Result<Option<Request<'_>>, RequestError> {
        self.release();
        if let Some(error) = self.error {
            return Err(error);
        }
        match self.scan() {
            Ok(true) => {
                self.returned = self.position;
                Ok(Some(Request { decoder: self }))
            }
            Ok(false) => Ok(None),
            Err(error) => {
                self.error = Some(error);
                Err(error)
            }
        }
    }

    /// Discards all state except the limits, as for a new connection. Offsets restart at 0.
    pub fn reset(&mut self) {
        self.input.clear();
        self.returned = 0;
        self.consume(0);
        self.input.base = 0;
        self.error = None;
    }

    /// Returns the minimum number of further bytes that a poll needs to make progress: at least 1, or 0 after an error.
    pub fn needed(&self) -> usize {
        match self.error {
            Some(_) => 0,
            None => self.needed_len.saturating_sub(self.input.window().len()).max(1),
        }
    }

    /// Returns the number of bytes that were fed and not yet returned as requests.
    pub fn buffered(&self) -> usize {
        self.input.window().len() - self.returned
    }

    /// Returns the stream offset of the first byte that was not yet returned as a request.
    pub fn offset(&self) -> u64 {
        self.input.base + self.returned as u64
    }

    /// Returns the decoder's limits, including whether the client is currently authenticated.
    pub fn limits(&self) -> &RequestLimits {
        &self.limits
    }

    /// Returns the error that stopped the decoder, if any.
    pub fn error(&self) -> Option<&RequestError> {
        self.error.as_ref()
    }

    /// Returns the decoder's state as plain data.
    pub fn state(&self) -> RequestState {
        RequestState {
            limits: self.limits.clone(),
            offset: self.offset(),
            pending: self.input.window()[self.returned..].to_vec(),
            error: self.error,
        }
    }

    /// Restores a decoder from the result of [`state`](Self::state).
    pub fn from_state(state: RequestState) -> Self {
        let mut decoder = Self::new(state.limits);
        decoder.input.base = state.offset;
        decoder.input.push(&state.pending);
        decoder.error = state.error;
        decoder
    }

    /// Returns a hash of [`state`](Self::state), which is the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        let mut hasher = StateHasher::new();
        hasher.option(self.limits.max_args);
        hasher.option(self.limits.max_bulk);
        hasher.option(self.limits.max_line);
        hasher.u64(u64::from(self.limits.authenticated));
        hasher.u64(self.offset());
        hasher.bytes(&self.input.window()[self.returned..]);
        hasher.bytes(self.error.map_or("", |error| error.code()).as_bytes());
        hasher.option(self.error.map(|error| error.offset));
        hasher.finish()
    }

    fn release(&mut self) {
        let bytes = core::mem::take(&mut self.returned);
        if bytes > 0 {
            self.consume(bytes);
        }
    }

    /// Discards the first `bytes` of the window, and starts a new request after them.
    fn consume(&mut self, bytes: usize) {
        self.input.consume(bytes);
        self.position = 0;
        self.remaining = None;
        self.needed_len = 1;
        self.searched = 0;
        self.args.clear();
        self.unquoted.clear();
    }

    fn error_at(&self, kind: RequestErrorKind, position: usize) -> RequestError {
        RequestError {
            kind,
            offset: self.input.base + position as u64,
        }
    }

    /// Scans until a request is complete (`true`) or the input runs out (`false`).
    fn scan(&mut self) -> Result<bool, RequestError> {
        loop {
            if self.input.window().len() < self.needed_len {
                return Ok(false);
            }
            let complete = match (self.remaining, self.input.window().get(self.position)) {
                (_, None) => {
                    self.needed_len = self.position + 1;
                    return Ok(false);
                }
                (Some(_), Some(_)) => self.scan_argument()?,
                (None, Some(b'*')) => self.scan_header()?,
                (None, Some(_)) => self.scan_inline()?,
            };
            match complete {
                None => return Ok(false),
                Some(true) if !self.args.is_empty() => return Ok(true),
                // The server ignores a request without arguments.
                Some(true) => self.consume(self.position),
                Some(false) => {}
            }
        }
    }

    /// Scans the argument count. Returns `None` if more bytes are needed; otherwise, whether the request is complete.
    fn scan_header(&mut self) -> Result<Option<bool>, RequestError> {
        let start = self.position;
        let Some(cr) = self.line(RequestErrorKind::TooBigCountString)? else {
            return Ok(None);
        };
        let count = strict_integer(&self.input.window()[start + 1..cr]);
        let limit = self
            .limits
            .max_args
            .map_or(i32::MAX as u64, |limit| limit.min(i32::MAX as u64));
        let count = match count {
            Some(count) if count <= limit as i64 => u64::try_from(count).unwrap_or(0),
            _ => return Err(self.error_at(RequestErrorKind::InvalidMultibulkLength, start + 1)),
        };
        if count > UNAUTHENTICATED_ARGS && !self.limits.authenticated {
            return Err(self.error_at(RequestErrorKind::UnauthenticatedMultibulkLength, start));
        }
        self.position = cr + 2;
        self.needed_len = self.position + 1;
        self.remaining = Some(count);
        self.is_inline = false;
        Ok(Some(count == 0))
    }

    /// Scans one argument, with the same result as `scan_header`.
    fn scan_argument(&mut self) -> Result<Option<bool>, RequestError> {
        let start = self.position;
        let Some(cr) = self.line(RequestErrorKind::TooBigBulkCountString)? else {
            return Ok(None);
        };
        let window = self.input.window();
        if window[start] != b'$' {
            return Err(self.error_at(RequestErrorKind::ExpectedBulk(window[start]), start));
        }
        let limit = self.limits.max_bulk.unwrap_or(u64::MAX);
        let length = strict_integer(&window[start + 1..cr])
            .and_then(|length| u64::try_from(length).ok())
            .filter(|&length| length <= limit);
        if length.is_some_and(|length| length > UNAUTHENTICATED_BULK) && !self.limits.authenticated {
            return Err(self.error_at(RequestErrorKind::UnauthenticatedBulkLength, start));
        }
        let payload = cr + 2;
        // A length that overflows the address space is rejected like one over the limit.
        let end = length
            .and_then(|length| usize::try_from(length).ok())
            .and_then(|length| payload.checked_add(length))
            .filter(|end| end.checked_add(2).is_some());
        let Some(end) = end else {
            return Err(self.error_at(RequestErrorKind::InvalidBulkLength, start + 1));
        };
        if (end as u64).saturating_add(self.args.len() as u64 * ARGUMENT_BYTES) > self.limits.max_request() {
            return Err(self.error_at(RequestErrorKind::TooBigRequest, start));
        }
        let Some(terminator) = window.get(end..end + 2) else {
            self.needed_len = end + 2;
            return Ok(None);
        };
        if terminator != b"\r\n" {
            let wrong = end + usize::from(terminator[0] == b'\r');
            return Err(self.error_at(RequestErrorKind::MissingTerminator, wrong));
        }
        self.args.push(payload..end);
        self.position = end + 2;
        self.needed_len = self.position + 1;
        self.searched = 0;
        let remaining = self.remaining.unwrap_or(1) - 1;
        self.remaining = Some(remaining);
        Ok(Some(remaining == 0))
    }

    /// Scans an inline request, with the same result as `scan_header`.
    fn scan_inline(&mut self) -> Result<Option<bool>, RequestError> {
        let start = self.position;
        let window = self.input.window();
        let from = self.searched.max(start);
        let newline = memchr::memchr(b'\n', &window[from..]).map(|at| from + at);
        let limit = self
            .limits
            .max_line
            .and_then(|limit| usize::try_from(limit).ok())
            .unwrap_or(usize::MAX);
        if newline.unwrap_or(window.len()) - start > limit {
            return Err(self.error_at(RequestErrorKind::TooBigInlineRequest, start));
        }
        let Some(newline) = newline else {
            self.searched = window.len();
            self.needed_len = window.len() + 1;
            return Ok(None);
        };
        let line = &window[start..newline];
        let line = line.strip_suffix(b"\r").unwrap_or(line);
        let Ok(words) = split_inline(line) else {
            return Err(self.error_at(RequestErrorKind::UnbalancedQuotes, start));
        };
        for word in words {
            let at = self.unquoted.len();
            self.unquoted.extend_from_slice(&word);
            self.args.push(at..self.unquoted.len());
        }
        self.is_inline = true;
        self.position = newline + 1;
        self.searched = 0;
        Ok(Some(true))
    }

    /// Returns the offset of the CR that ends the line at `position`, or `None` if more bytes are needed.
    fn line(&mut self, too_big: RequestErrorKind) -> Result<Option<usize>, RequestError> {
        let start = self.position;
        let window = self.input.window();
        let from = self.searched.max(start);
        let found = memchr::memchr(b'\r', window.get(from..).unwrap_or(&[])).map(|at| from + at);
        let limit = self
            .limits
            .max_line
            .and_then(|limit| usize::try_from(limit).ok())
            .unwrap_or(usize::MAX);
        if found.unwrap_or(window.len()) - start > limit {
            return Err(self.error_at(too_big, start));
        }
        let Some(cr) = found else {
            self.searched = window.len();
            self.needed_len = window.len() + 1;
            return Ok(None);
        };
        match window.get(cr + 1) {
            None => {
                self.searched = cr;
                self.needed_len = cr + 2;
                Ok(None)
            }
            Some(b'\n') => Ok(Some(cr)),
            Some(_) => Err(self.error_at(RequestErrorKind::MissingTerminator, cr + 1)),
        }
    }
}

/// Parses an integer like the server's `string2ll`: no plus sign, no leading zeros, no minus zero.
fn strict_integer(text: &[u8]) -> Option<i64> {
    match text {
        b"0" => Some(0),
        [b'1'..=b'9', ..] | [b'-', b'1'..=b'9', ..] => super::number::integer(text),
        _ => None,
    }
}

/// A request, borrowed from the decoder that read it.
#[derive(Clone, Copy)]
pub struct Request<'a> {
    decoder: &'a RequestDecoder,
}

impl<'a> Request<'a> {
    /// Returns the number of arguments, including the command name, so at least 1.
    pub fn len(&self) -> usize {
        self.decoder.args.len()
    }

    /// Always returns false, because a request has at least a command name.
    pub fn is_empty(&self) -> bool {
        self.decoder.args.is_empty()
    }

    /// Returns the argument at `index`, or `None` if there is none. Argument 0 is the command name.
    pub fn get(&self, index: usize) -> Option<&'a [u8]> {
        let range = self.decoder.args.get(index)?.clone();
        if self.decoder.is_inline {
            self.decoder.unquoted.get(range)
        } else {
            self.decoder.input.window().get(range)
        }
    }

    /// Iterates over the arguments, starting with the command name.
    pub fn args(&self) -> Args<'a> {
        Args {
            request: *self,
            index: 0,
        }
    }

    /// Returns whether this was an inline request: a line of space-separated words.
    pub fn is_inline(&self) -> bool {
        self.decoder.is_inline
    }

    /// Returns the stream offset of the request's first byte.
    pub fn offset(&self) -> u64 {
        self.decoder.input.base
    }

    /// Returns the request's encoded bytes as they were received.
    pub fn raw(&self) -> &'a [u8] {
        &self.decoder.input.window()[..self.decoder.returned]
    }
}

impl fmt::Debug for Request<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let args: Vec<String> = self
            .args()
            .map(|arg| alloc::format!("{}", arg.escape_ascii()))
            .collect();
        f.debug_tuple("Request").field(&args).finish()
    }
}

/// An iterator over the arguments of a request. Returned by [`Request::args`].
#[derive(Clone, Debug)]
pub struct Args<'a> {
    request: Request<'a>,
    index: usize,
}

impl<'a> Iterator for Args<'a> {
    type Item = &'a [u8];

    fn next(&mut self) -> Option<&'a [u8]> {
        let arg = self.request.get(self.index)?;
        self.index += 1;
        Some(arg)
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        let left = self.request.len() - self.index;
        (left, Some(left))
    }
}

impl ExactSizeIterator for Args<'_> {}
impl FusedIterator for Args<'_> {}

/// The saved state of a request decoder. See [`RequestDecoder::state`] and [`RequestDecoder::from_state`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct RequestState {
    /// The decoder's limits, including whether the client is authenticated.
    pub limits: RequestLimits,
    /// The stream offset of the first pending byte.
    pub offset: u64,
    /// The bytes that were fed and not yet returned as requests.
    pub pending: Vec<u8>,
    /// The error that stopped the decoder, if any.
    pub error: Option<RequestError>,
}
