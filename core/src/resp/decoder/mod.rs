//! The incremental reply decoder.

pub(crate) mod input;
pub(crate) mod push;
pub(crate) mod scan;
pub(crate) mod tape;
pub(crate) mod view;

use alloc::vec::Vec;

use super::decoder::input::Input;
use super::decoder::push::{Moved, becomes_element, nested_pushes};
use super::decoder::scan::{Caps, Item, Scan};
use super::decoder::tape::{Kind, OPEN, RawToken, Tokens, wire_end};
use super::decoder::view::View;
use super::error::{CommitError, Error, ErrorKind};
use super::limits::Limits;
use crate::hash::StateHasher;

/// An incremental decoder for RESP2 and RESP3 replies. Input may be split at any byte. See the [module](super) for the
/// contract.
///
/// It accepts both protocols at all times, because a server switches between them at `HELLO`, and proxies mix them.
///
/// # Complexity
/// Linear in the bytes fed, however they are split. The decoder keeps the bytes of the incomplete reply, and 16 bytes
/// for each of its values. Nothing recurses.
#[derive(Clone, Debug)]
pub struct Decoder {
    limits: Limits,
    caps: Caps,
    source: Source,
    returned: Returned,
    /// The window offsets of the incomplete reply and of its next token.
    start: usize,
    position: usize,
    /// The window length below which decoding cannot make progress.
    needed_len: usize,
    /// The offset up to which the incomplete line at `position` was searched for its end.
    searched: usize,
    /// The open aggregates, outermost first.
    open: Vec<Open>,
    /// The number of values that the incomplete reply has declared so far.
    declared: u64,
    /// The total size of the chunks of the open streamed string, if there is one.
    streamed_bytes: usize,
    /// The tape length when the last attribute was completed. No aggregate may end at that point.
    attribute_end: usize,
    /// The index in `open` of the most recently opened push. If a push is at that index, it is still open.
    push: usize,
    /// Whether the incomplete reply contains a push.
    has_push: bool,
    error: Option<Error>,
}

/// The input and the tape, which all views borrow.
#[derive(Clone, Debug, Default)]
pub(crate) struct Source {
    pub(super) input: Input,
    /// The tokens of the replies that were last returned, then the complete tokens of the next reply.
    pub(super) tape: Vec<RawToken>,
    /// The original offsets of input that was reordered.
    pub(super) moved: Moved,
}

/// The extent of the replies that the last poll returned. They stay readable until the next input.
#[derive(Clone, Copy, Debug, Default)]
struct Returned {
    replies: usize,
    tokens: usize,
    bytes: usize,
}

/// The result of a scan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Progress {
    /// A reply is complete.
    Reply,
    /// More bytes are needed.
    Incomplete,
    /// Decoding failed; the reason is in `Decoder::error`.
    Failed,
}

/// An aggregate or streamed string that is not yet complete.
#[derive(Clone, Copy, Debug)]
struct Open {
    /// The number of values still to come, or `STREAM` if no count was declared.
    remaining: u32,
    elements: u32,
    index: u32,
    kind: Kind,
}

const STREAM: u32 = u32::MAX;

/// The number of tokens at which a batch ends, well below the range of the tape's 32-bit indexes.
const BATCH_TOKENS: usize = 1 << 26;

impl Default for Decoder {
    fn default() -> Self {
        Self::new(Limits::default())
    }
}

impl Decoder {
    /// Creates an empty decoder with the given limits.
    pub fn new(limits: Limits) -> Self {
        Self {
            caps: Caps::new(&limits),
            limits,
            source: Source::default(),
            returned: Returned::default(),
            start: 0,
            position: 0,
            needed_len: 0,
            searched: 0,
            open: Vec::new(),
            declared: 0,
            streamed_bytes: 0,
            attribute_end: 0,
            push: 0,
            has_push: false,
            error: None,
        }
    }

    /// Appends a copy of `bytes` to the input. After an error, input is discarded until [`reset`](Self::reset).
    ///
    /// This invalidates earlier views, which the borrow checker enforces.
    pub fn feed(&mut self, bytes: &[u8]) {
        self.release();
        if self.error.is_none() {
            self.source.input.push(bytes);
        }
    }

    /// Returns a writable buffer of at least `len` bytes, for reading from a socket without an extra copy. Its initial
    /// content is unspecified. The bytes become input only with [`commit`](Self::commit).
    pub fn reserve(&mut self, len: usize) -> &mut [u8] {
        self.release();
        self.source.input.tail(len)
    }

    /// Appends the first `len` bytes of the buffer from [`reserve`](Self::reserve) to the input. After an error, they
    /// are discarded.
    ///
    /// # Errors
    /// [`CommitError`] if `len` is more than was reserved. The input is then unchanged.
    pub fn commit(&mut self, len: usize) -> Result<(), CommitError> {
        self.release();
        let taken = if self.error.is_some() { 0 } else { len };
        self.source.input.commit(len, taken)
    }

    /// Returns the next reply or push, or `None` if more bytes are needed.
    ///
    /// # Errors
    /// [`Error`] if the input is not valid RESP or exceeds a limit. Every later poll returns it again until
    /// [`reset`](Self::reset), because the stream cannot be resynchronized.
    #[inline]
    pub fn poll(&mut self) -> Result<Option<View<'_>>, Error> {
        if !self.next_reply() {
            return self.failed().map(|()| None);
        }
        Ok(View::at(&self.source, 0))
    }

    /// Returns all complete replies and pushes, in order, parsed onto one tape. A batch ends early at 2^26 tokens, so
    /// call this until it returns an empty batch.
    ///
    /// # Errors
    /// Those of [`poll`](Self::poll). If replies precede the error, this call returns them and the next call returns
    /// the error.
    pub fn poll_all(&mut self) -> Result<Batch<'_>, Error> {
        self.poll_up_to(usize::MAX)
    }

    /// Returns up to `max` complete replies and pushes, like [`poll_all`](Self::poll_all).
    ///
    /// # Errors
    /// Those of [`poll_all`](Self::poll_all).
    pub fn poll_up_to(&mut self, max: usize) -> Result<Batch<'_>, Error> {
        self.release();
        let mut replies = 0;
        while replies < max && self.source.tape.len() < BATCH_TOKENS {
            // Pipelines produce runs of short replies.
            if replies > 0 {
                let Source { input, tape, .. } = &mut self.source;
                let before = tape.len();
                let max_tokens = (max - replies).min(BATCH_TOKENS - before);
                self.position = scan::run(input.window(), None, &self.caps, self.position, max_tokens, tape);
                replies += tape.len() - before;
                self.mark_returned(replies);
                if replies == max {
                    break;
                }
            }
            match self.scan() {
                Progress::Reply => {
                    replies += 1;
                    self.mark_returned(replies);
                }
                Progress::Failed if replies == 0 => self.failed()?,
                Progress::Incomplete | Progress::Failed => break,
            }
        }
        Ok(self.last())
    }

    /// Returns the next reply if it is a complete string or integer that the fast path can read: its token, and the
    /// bytes that the token's position refers to. On `None`, use a regular poll. The reply bypasses the tape, so this
    /// is for bindings that do not need [`last`](Self::last).
    #[doc(hidden)]
    #[inline(always)]
    pub fn poll_leaf(&mut self) -> Option<(RawToken, &[u8])> {
        self.release();
        // A regular poll has already started on this reply, or has failed.
        if self.needed_len > 1 || self.error.is_some() {
            return None;
        }
        let data = self.source.input.window();
        let (token, size) = scan::short(data, 0, &self.caps, 0, *data.first()?)?;
        Some((token, self.source.input.take(size)))
    }

    /// Returns the batch of the last poll again. It is empty after further input and after `reset`.
    #[inline]
    pub fn last(&self) -> Batch<'_> {
        Batch {
            source: &self.source,
            tokens: self.returned.tokens,
            bytes: self.returned.bytes,
            index: 0,
            replies: self.returned.replies,
        }
    }

    /// Discards all state except the limits, as for a new connection. Offsets restart at 0.
    pub fn reset(&mut self) {
        self.source.input.clear();
        self.source.tape.clear();
        self.source.moved = Moved::default();
        self.open.clear();
        self.returned = Returned::default();
        self.source.input.base = 0;
        self.begin(0);
        self.error = None;
    }

    /// Resets the decoder, and makes a copy of `reply` the result of its last poll, without parsing it again. For
    /// bindings whose callers read a reply after its decoder has moved on.
    #[doc(hidden)]
    pub fn hold(&mut self, reply: &View<'_>) {
        self.reset();
        let raw = reply.raw();
        self.source.input.push(raw);
        self.source.tape.extend(reply.rebased_tokens());
        self.position = raw.len();
        self.mark_returned(1);
    }

    /// Undoes the last poll from tape index `first` on, which must start a reply. Later polls return those replies
    /// again. For bindings that read ahead.
    #[doc(hidden)]
    pub fn take_back(&mut self, first: usize) {
        if first >= self.returned.tokens {
            return;
        }
        let replies = self.last().take_while(|view| view.span().end <= first).count();
        let Source { input, tape, .. } = &mut self.source;
        tape.truncate(first);
        self.position = tape.last().map_or(0, |last| wire_end(last, input.window()));
        self.open.clear();
        self.error = None;
        self.mark_returned(replies);
    }

    /// Returns the declared length and the received part of the top-level bulk string that a poll is waiting for, if
    /// any. For bindings that read long strings outside the decoder, and then [skip](Self::skip_to) them.
    #[doc(hidden)]
    pub fn waiting_string(&self) -> Option<(usize, &[u8])> {
        let window = self.source.input.window();
        if self.error.is_some() || !self.source.tape.is_empty() || window.first() != Some(&b'$') {
            return None;
        }
        let start = memchr::memchr(b'\n', window)? + 1;
        let length = self.needed_len.checked_sub(start + 2)?;
        Some((length, &window[start..window.len().min(start + length)]))
    }

    /// Discards all input, and continues at the given stream offset.
    #[doc(hidden)]
    pub fn skip_to(&mut self, offset: u64) {
        self.reset();
        self.source.input.base = offset;
    }

    /// Returns whether input was reordered because a reply contained a push. For bindings that keep a copy of the
    /// input, which is then stale.
    #[doc(hidden)]
    pub fn has_moved(&self) -> bool {
        self.source.moved.is_any()
    }

    /// Returns the minimum number of further bytes that a poll needs to make progress: at least 1, or 0 after an error.
    /// It is exact inside a bulk string, so that a driver can read the rest at once.
    pub fn needed(&self) -> usize {
        match self.error {
            Some(_) => 0,
            None => self.needed_len.saturating_sub(self.source.input.window().len()).max(1),
        }
    }

    /// Returns the number of bytes that were fed and not yet returned as replies.
    pub fn buffered(&self) -> usize {
        self.source.input.window().len() - self.returned.bytes
    }

    /// Returns the bytes that were fed and not yet returned as replies, for example to switch the connection to another
    /// protocol. A push that arrived inside a reply may have been moved in front of it.
    pub fn unread(&self) -> &[u8] {
        &self.source.input.window()[self.returned.bytes..]
    }

    /// Returns the stream offset of the first byte that was not yet returned as a reply.
    pub fn offset(&self) -> u64 {
        self.source.input.base + self.returned.bytes as u64
    }

    /// Returns the decoder's limits.
    pub fn limits(&self) -> &Limits {
        &self.limits
    }

    /// Returns the error that stopped the decoder, if any.
    pub fn error(&self) -> Option<&Error> {
        self.error.as_ref()
    }

    /// Iterates over the tokens of the incomplete reply, as far as the last poll read it. For protocol inspectors.
    pub fn tokens(&self) -> Tokens<'_> {
        Tokens::new(
            &self.source,
            self.returned.bytes,
            self.returned.tokens..self.source.tape.len(),
        )
    }

    /// Returns the decoder's state as plain data. It omits replies that were already returned, and the original offsets
    /// of pushes that arrived inside a reply.
    pub fn state(&self) -> State {
        State {
            limits: self.limits.clone(),
            offset: self.offset(),
            pending: self.unread().to_vec(),
            failed: self.error.is_some(),
        }
    }

    /// Restores a decoder from the result of [`state`](Self::state).
    pub fn from_state(state: State) -> Self {
        let mut decoder = Self::new(state.limits);
        decoder.source.input.base = state.offset;
        decoder.source.input.push(&state.pending);
        if state.failed {
            // Scanning the bytes reproduces the error. Skip any reply before it, which only a forged state can contain.
            while decoder.scan() == Progress::Reply {
                decoder.mark_returned(1);
                decoder.release();
            }
        }
        decoder
    }

    /// Returns a hash of [`state`](Self::state), which is the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        let mut hasher = StateHasher::new();
        let limits = &self.limits;
        hasher.option(limits.max_depth.map(u64::from));
        hasher.option(limits.max_bulk);
        hasher.option(limits.max_header());
        hasher.option(limits.max_elements);
        hasher.option(limits.max_reply);
        hasher.u64(self.offset());
        hasher.bytes(self.unread());
        hasher.u64(u64::from(self.error.is_some()));
        hasher.finish()
    }

    /// Marks everything scanned so far, `replies` in total, as returned to the caller.
    #[inline]
    fn mark_returned(&mut self, replies: usize) {
        self.returned = Returned {
            replies,
            tokens: self.source.tape.len(),
            bytes: self.position,
        };
        self.begin(self.position);
    }

    /// Starts a new reply at `position`.
    #[inline]
    fn begin(&mut self, position: usize) {
        self.start = position;
        self.position = position;
        self.needed_len = position + 1;
        self.searched = 0;
        self.declared = 0;
        self.attribute_end = 0;
        self.has_push = false;
    }

    /// Discards the replies that were returned.
    #[inline(always)]
    fn release(&mut self) {
        let Returned { tokens, bytes, .. } = self.returned;
        if bytes == 0 {
            return;
        }
        self.returned = Returned::default();
        self.source.input.consume(bytes);
        self.source.moved.forget_before(self.source.input.base);
        if tokens == self.source.tape.len() {
            self.source.tape.clear();
            self.position -= bytes;
            self.begin(self.position);
        } else {
            self.move_unfinished(bytes, tokens);
        }
    }

    /// Moves the incomplete reply's tokens to the front of the tape. Each moves at most once, so the cost stays linear.
    #[cold]
    fn move_unfinished(&mut self, bytes: usize, tokens: usize) {
        self.start -= bytes;
        self.position -= bytes;
        self.needed_len -= bytes;
        self.searched = self.searched.saturating_sub(bytes);
        self.attribute_end = self.attribute_end.saturating_sub(tokens);
        self.source.tape.drain(..tokens);
        for token in &mut self.source.tape {
            token.rebase(bytes, tokens as u32);
        }
        for open in &mut self.open {
            open.index -= tokens as u32;
        }
    }

    /// Scans until a reply is complete or the input runs out.
    #[inline(always)]
    fn scan(&mut self) -> Progress {
        if self.error.is_some() {
            return Progress::Failed;
        }
        let data = self.source.input.window();
        if data.len() < self.needed_len {
            return Progress::Incomplete;
        }
        // Most replies are a single short token, and need none of the aggregate handling.
        if self.position == self.start
            && let Some(&byte) = data.get(self.position)
            && let Some((token, next)) = scan::short(data, self.start, &self.caps, self.position, byte)
        {
            self.source.tape.push(token);
            self.position = next;
            return Progress::Reply;
        }
        match self.scan_tokens() {
            Ok(true) => Progress::Reply,
            Ok(false) => Progress::Incomplete,
            Err(error) => {
                self.error = Some(error);
                Progress::Failed
            }
        }
    }

    /// Scans the next reply, and marks it as returned if it is complete. Returns whether it is.
    #[inline]
    fn next_reply(&mut self) -> bool {
        self.release();
        let complete = self.scan() == Progress::Reply;
        if complete {
            self.mark_returned(1);
        }
        complete
    }

    #[cold]
    fn failed(&self) -> Result<(), Error> {
        match &self.error {
            Some(error) => Err(error.clone()),
            None => Ok(()),
        }
    }

    #[inline(never)]
    fn scan_tokens(&mut self) -> Result<bool, Error> {
        let Self {
            source: Source { input, tape, .. },
            caps,
            open,
            declared,
            attribute_end,
            push,
            has_push,
            ..
        } = self;
        let data = input.window();
        let mut scan = Scan {
            data,
            base: input.base,
            start: self.start,
            caps,
            streamed_bytes: self.streamed_bytes,
            searched: self.searched,
        };
        let mut position = self.position;
        let complete = loop {
            // The last value closes its aggregate, so it takes the general path below.
            if let Some(open) = open.last_mut()
                && open.remaining != STREAM
            {
                let before = tape.len();
                position = scan::run(
                    data,
                    Some(scan.start),
                    caps,
                    position,
                    open.remaining as usize - 1,
                    tape,
                );
                open.remaining -= (tape.len() - before) as u32;
            }
            let Some(&byte) = data.get(position) else {
                self.needed_len = position + 1;
                break false;
            };
            let in_stream = matches!(open.last(), Some(open) if open.remaining == STREAM);
            if in_stream || matches!(byte, b'>' | b'.' | b';') {
                let after_attribute = *attribute_end == tape.len();
                let in_push = matches!(open.get(*push), Some(open) if open.kind == Kind::Push);
                check_allowed(&scan, position, byte, open, after_attribute, in_push)?;
            }
            // In a streamed aggregate, each value counts as it arrives. Ends, attributes, chunks and pushes are not
            // values.
            let declares = u64::from(in_stream && !matches!(byte, b'.' | b'|' | b';' | b'>'));
            if in_stream {
                check_elements(&scan, position, *declared + declares, &[byte])?;
            }
            let item = match scan::short(data, scan.start, caps, position, byte) {
                Some((token, next)) => Item::Leaf(token, next),
                None => scan.token(position)?,
            };
            if let Item::Incomplete(needed_len) = item {
                self.needed_len = needed_len;
                break false;
            }
            *declared += declares;
            match item {
                Item::Incomplete(_) => {}
                Item::Leaf(token, next) => {
                    tape.push(token);
                    position = next;
                    if token.kind() == Kind::Chunk {
                        if token.length() > 0 {
                            scan.streamed_bytes += token.length();
                            count_in_stream(tape, open);
                            continue;
                        }
                        close(tape, open);
                    }
                }
                Item::Open {
                    kind,
                    position: next,
                    elements,
                    streamed,
                } => {
                    if kind != Kind::StreamedString && open.len() >= caps.depth {
                        let limit = caps.depth as u64;
                        return Err(scan.over_limit(ErrorKind::DepthLimit, position, limit, &[byte]));
                    }
                    let is_nested_push = kind == Kind::Push && !open.is_empty();
                    // Empty attributes and empty nested pushes count as one, or any number of them would pass the
                    // limit.
                    let own = u64::from((kind == Kind::Attribute || is_nested_push) && elements == 0);
                    *declared = declared.saturating_add(elements + own);
                    check_elements(&scan, position, *declared, &data[position + 1..next - 2])?;
                    let elements = elements as u32; // `Caps::elements` has at most 30 bits
                    let index = tape.len() as u32;
                    tape.push(RawToken::open(kind, next, elements, streamed));
                    position = next;
                    if kind == Kind::Push {
                        *push = open.len();
                        *has_push |= is_nested_push;
                    }
                    if streamed || elements > 0 {
                        let remaining = if streamed { STREAM } else { elements };
                        scan.streamed_bytes = 0;
                        open.push(Open {
                            remaining,
                            elements,
                            index,
                            kind,
                        });
                        continue;
                    }
                    tape[index as usize].close(0, index + 1);
                    if kind == Kind::Attribute {
                        *attribute_end = tape.len();
                        continue;
                    }
                    if is_nested_push {
                        continue;
                    }
                }
                Item::End(payload) => {
                    tape.push(RawToken::new(Kind::End, payload, 0));
                    position = payload + 2;
                    close(tape, open);
                }
            }
            if finish_value(data, tape, open, attribute_end) {
                break true;
            }
        };
        self.position = position;
        self.searched = scan.searched;
        self.streamed_bytes = scan.streamed_bytes;
        if complete && self.has_push && self.bring_pushes_forward() {
            return self.scan_tokens();
        }
        Ok(complete)
    }

    /// Moves the pushes that a server wrote inside the complete reply in front of it, and rewinds to scan them
    /// separately. No reply contains a push after that, so the cost stays linear. Returns whether there were any.
    #[cold]
    fn bring_pushes_forward(&mut self) -> bool {
        let Source { input, tape, moved } = &mut self.source;
        let first = self.returned.tokens;
        let nested_pushes = nested_pushes(tape, first, input.window());
        if nested_pushes.is_empty() {
            return false;
        }
        moved.bring_forward(input.base, self.start..self.position, &nested_pushes);
        input.bring_forward(self.start..self.position, &nested_pushes);
        tape.truncate(first);
        self.begin(self.start);
        true
    }
}

/// Records a complete value, and closes the aggregates that it completes. Returns whether the reply is complete.
#[inline]
fn finish_value(data: &[u8], tape: &mut [RawToken], stack: &mut Vec<Open>, attribute_end: &mut usize) -> bool {
    loop {
        let Some(open) = stack.last_mut() else {
            return true;
        };
        if open.remaining == STREAM {
            count_in_stream(tape, stack);
            return false;
        }
        open.remaining -= 1;
        if open.remaining > 0 {
            return false;
        }
        let index = open.index as usize;
        match close(tape, stack) {
            Some(Kind::Attribute) => {
                // The attribute's value is still to come.
                *attribute_end = tape.len();
                return false;
            }
            // A nested push is not an element, so the element is still to come.
            Some(Kind::Push) if !stack.is_empty() && !becomes_element(tape, index, data) => return false,
            _ => {}
        }
    }
}

/// Counts one more value or chunk in the innermost streamed value.
fn count_in_stream(tape: &mut [RawToken], stack: &mut [Open]) {
    if let Some(open) = stack.last_mut() {
        open.elements += 1;
        tape[open.index as usize].close(open.elements, OPEN);
    }
}

/// Closes the innermost aggregate, and returns its kind.
fn close(tape: &mut [RawToken], stack: &mut Vec<Open>) -> Option<Kind> {
    let open = stack.pop()?;
    let end = tape.len() as u32;
    tape[open.index as usize].close(open.elements, end);
    Some(open.kind)
}

/// Checks that a token starting with `byte` is allowed at this point.
#[cold]
fn check_allowed(
    scan: &Scan<'_>,
    position: usize,
    byte: u8,
    stack: &[Open],
    after_attribute: bool,
    in_push: bool,
) -> Result<(), Error> {
    let stream = stack.last().filter(|open| open.remaining == STREAM);
    let in_string = stream.is_some_and(|open| open.kind == Kind::StreamedString);
    let wrong = match byte {
        b';' if in_string => return Ok(()),
        _ if in_string => ErrorKind::InvalidChunk,
        b';' => ErrorKind::UnexpectedEnd,
        b'>' if in_push || (after_attribute && !stack.is_empty()) => ErrorKind::NestedPush,
        b'.' => match stream {
            None => ErrorKind::UnexpectedEnd,
            Some(_) if after_attribute => ErrorKind::DanglingAttribute,
            Some(open) if open.kind == Kind::Map && open.elements % 2 == 1 => ErrorKind::OddMap,
            Some(_) => return Ok(()),
        },
        _ => return Ok(()),
    };
    Err(scan.error(wrong, position, &[byte]))
}

#[inline]
fn check_elements(scan: &Scan<'_>, position: usize, declared: u64, found: &[u8]) -> Result<(), Error> {
    let limit = scan.caps.elements;
    if declared > limit {
        return Err(scan.over_limit(ErrorKind::ElementsLimit, position, limit, found));
    }
    Ok(())
}

/// The replies that one poll returned, in order. They stay readable until the decoder's next input.
#[derive(Clone, Debug)]
pub struct Batch<'a> {
    source: &'a Source,
    tokens: usize,
    bytes: usize,
    index: usize,
    replies: usize,
}

impl<'a> Batch<'a> {
    /// Returns the tokens of all replies in the batch, in order.
    #[inline]
    pub fn tape(&self) -> &'a [RawToken] {
        &self.source.tape[..self.tokens]
    }

    /// Returns the bytes of all replies in the batch. Token positions are offsets into them.
    #[inline]
    pub fn bytes(&self) -> &'a [u8] {
        &self.source.input.window()[..self.bytes]
    }

    /// Returns the stream offset at which [`bytes`](Self::bytes) starts.
    pub fn offset(&self) -> u64 {
        self.source.input.base
    }

    /// Returns the value whose first token, which may be an attribute, is at tape index `first`, or `None` past the end
    /// of the tape. For bindings, which refer to values by tape index.
    pub fn view(&self, first: usize) -> Option<View<'a>> {
        (first < self.tokens).then(|| View::at(self.source, first)).flatten()
    }
}

impl<'a> View<'a> {
    /// Returns the tape up to the end of this value, with its bytes. For bindings, which build native values from them.
    /// A reply that was polled singly starts at tape index 0.
    pub fn batch(&self) -> Batch<'a> {
        let source = self.source();
        let span = self.span();
        Batch {
            source,
            tokens: span.end,
            bytes: source.input.window().len(),
            index: span.start,
            replies: 1,
        }
    }
}

impl<'a> Iterator for Batch<'a> {
    type Item = View<'a>;

    #[inline]
    fn next(&mut self) -> Option<View<'a>> {
        let view = self.view(self.index)?;
        self.replies -= 1;
        self.index = view.span().end;
        Some(view)
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.replies, Some(self.replies))
    }
}

impl ExactSizeIterator for Batch<'_> {}

/// The saved state of a reply decoder. See [`Decoder::state`] and [`Decoder::from_state`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct State {
    /// The decoder's limits.
    #[cfg_attr(feature = "serde", serde(with = "super::limits::stored"))]
    pub limits: Limits,
    /// The stream offset of the first pending byte.
    pub offset: u64,
    /// The bytes that were fed and not yet returned as replies.
    pub pending: Vec<u8>,
    /// Whether the decoder has stopped with an error.
    pub failed: bool,
}
