//! Zero-copy access to a decoded reply.

use alloc::borrow::Cow;
use alloc::vec::Vec;
use core::fmt;
use core::iter::FusedIterator;

use super::Source;
use super::push::is_confirmation;
use super::tape::{Kind, RawToken, Tokens, next_sibling, wire_end};
use crate::resp::value::Value;

/// A RESP value, borrowed from the decoder that read it.
///
/// `Display` prints the canonical text that all languages share: `["foo", 1, null]`.
#[derive(Clone, Copy)]
pub struct View<'a> {
    source: &'a Source,
    /// The tape index of the value's first attribute, or of the value itself. Indexes have 32 bits so that a view fits
    /// in two registers: moves dominate the cost of reading a short reply.
    first: u32,
    index: u32,
}

/// The type and content of a [`View`]. The RESP3 null and the RESP2 null bulk string are both `Null`; the RESP2 null
/// array is separate.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Data<'a> {
    /// A simple string, such as `OK`. It contains no line breaks.
    SimpleString(&'a [u8]),
    /// A simple error. By convention its first word is an uppercase code, such as `ERR`.
    SimpleError(&'a [u8]),
    /// A signed 64-bit integer.
    Integer(i64),
    /// A binary-safe string.
    BulkString(&'a [u8]),
    /// A binary-safe string that was streamed in chunks, without a declared length.
    StreamedString(Chunks<'a>),
    /// The null of RESP3, or the null bulk string of RESP2.
    Null,
    /// The null array of RESP2, `*-1`.
    NullArray,
    /// A boolean.
    Boolean(bool),
    /// A double, which may be infinite or NaN.
    Double(f64),
    /// An integer of any size, as decimal text.
    BigNumber(&'a [u8]),
    /// A binary-safe error.
    BulkError(&'a [u8]),
    /// A verbatim string: text with a three-byte format tag.
    Verbatim {
        /// The format tag, such as `txt` or `mkd`.
        format: [u8; 3],
        /// The text.
        data: &'a [u8],
    },
    /// An array of values.
    Array(Items<'a>),
    /// A map, as key-value pairs in wire order. Keys may repeat.
    Map(Pairs<'a>),
    /// A set, as values in wire order. Values may repeat.
    Set(Items<'a>),
    /// An out-of-band push message. Its first element names the kind of push.
    Push(Items<'a>),
}

impl<'a> View<'a> {
    /// Returns the value that starts at tape index `first`, after its attributes if it has any.
    #[inline]
    pub(crate) fn at(source: &'a Source, first: usize) -> Option<Self> {
        let mut index = first;
        while source.tape.get(index)?.kind() == Kind::Attribute {
            index = next_sibling(&source.tape, index);
        }
        Some(Self {
            source,
            first: first as u32,
            index: index as u32,
        })
    }

    #[inline]
    fn tape(&self) -> &'a [RawToken] {
        &self.source.tape
    }

    #[inline]
    fn bytes(&self) -> &'a [u8] {
        self.source.input.window()
    }

    #[inline]
    fn index(&self) -> usize {
        self.index as usize
    }

    #[inline]
    fn first(&self) -> usize {
        self.first as usize
    }

    /// Returns the tape range of the value's tokens, including its attributes.
    #[inline]
    pub(crate) fn span(&self) -> core::ops::Range<usize> {
        self.first()..next_sibling(self.tape(), self.index())
    }

    #[inline]
    pub(crate) fn token_at(&self, index: usize) -> Option<&'a RawToken> {
        self.tape().get(index)
    }

    /// Returns the value at `index`, and ignores any attributes before it.
    #[inline]
    pub(crate) fn value_at(&self, index: usize) -> Self {
        Self {
            first: index as u32,
            index: index as u32,
            ..*self
        }
    }

    /// Returns whether all children are single-token leaves without attributes.
    #[inline]
    pub(crate) fn is_flat(&self) -> bool {
        let token = self.token();
        token.end() as usize - self.index() - 1 == token.elements() as usize && !token.streamed()
    }

    #[inline]
    pub(crate) fn token(&self) -> &'a RawToken {
        &self.tape()[self.index()]
    }

    #[inline]
    pub(crate) fn payload(&self, token: &RawToken) -> &'a [u8] {
        let start = token.position();
        self.bytes().get(start..start + token.length()).unwrap_or(&[])
    }

    pub(crate) fn source(&self) -> &'a Source {
        self.source
    }

    /// Returns the value's RESP type.
    #[inline]
    pub fn kind(&self) -> Kind {
        self.token().kind()
    }

    /// Returns the value's type and content, for pattern matching.
    #[inline]
    pub fn data(&self) -> Data<'a> {
        let token = self.token();
        match token.kind() {
            Kind::SimpleString => Data::SimpleString(self.payload(token)),
            Kind::SimpleError => Data::SimpleError(self.payload(token)),
            Kind::Integer => Data::Integer(token.integer()),
            Kind::BulkString | Kind::Chunk => Data::BulkString(self.payload(token)),
            Kind::StreamedString => Data::StreamedString(self.chunks()),
            Kind::Null | Kind::NullBulk | Kind::End => Data::Null,
            Kind::NullArray => Data::NullArray,
            Kind::Boolean => Data::Boolean(token.boolean()),
            Kind::Double => Data::Double(token.double()),
            Kind::BigNumber => Data::BigNumber(self.payload(token)),
            Kind::BulkError => Data::BulkError(self.payload(token)),
            Kind::Verbatim => Data::Verbatim {
                format: self.format().unwrap_or_default(),
                data: self.payload(token),
            },
            Kind::Array => Data::Array(self.items()),
            Kind::Map | Kind::Attribute => Data::Map(self.pairs()),
            Kind::Set => Data::Set(self.items()),
            Kind::Push => Data::Push(self.items()),
        }
    }

    /// Returns whether this is a push. A push is not the reply to a command, unless it [confirms a
    /// subscription](Self::is_confirmation).
    pub fn is_push(&self) -> bool {
        self.kind() == Kind::Push
    }

    /// Returns whether this is a push that replies to `SUBSCRIBE`, `UNSUBSCRIBE`, `PSUBSCRIBE`, `PUNSUBSCRIBE`,
    /// `SSUBSCRIBE` or `SUNSUBSCRIBE`. These commands have no other reply, except for an error.
    ///
    /// The server sends one confirmation per channel in the command. An unsubscribe command without channels gets one
    /// per existing subscription, or a single one if there was none. In RESP2, confirmations are arrays.
    ///
    /// ```
    /// use quorate::resp::Decoder;
    ///
    /// let mut decoder = Decoder::default();
    /// decoder.feed(b">3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n>3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$2\r\nhi\r\n");
    /// let answers = decoder.poll_all()?.map(|push| push.is_confirmation());
    /// assert_eq!(answers.collect::<Vec<_>>(), [true, false]);
    /// # Ok::<(), quorate::resp::Error>(())
    /// ```
    pub fn is_confirmation(&self) -> bool {
        let kind = self.items().next().and_then(|kind| kind.as_bytes());
        self.is_push() && kind.is_some_and(is_confirmation)
    }

    /// Returns whether this is a simple error or a bulk error.
    pub fn is_error(&self) -> bool {
        matches!(self.kind(), Kind::SimpleError | Kind::BulkError)
    }

    /// Returns whether this is a null, a null bulk string or a null array.
    pub fn is_null(&self) -> bool {
        matches!(self.kind(), Kind::Null | Kind::NullBulk | Kind::NullArray)
    }

    /// Returns the bytes of a string, error, verbatim string (without its format tag) or big number. Returns `None` for
    /// other types, and for a streamed string, whose bytes are not contiguous.
    #[inline]
    pub fn as_bytes(&self) -> Option<&'a [u8]> {
        let token = self.token();
        match token.kind() {
            Kind::SimpleString
            | Kind::SimpleError
            | Kind::BulkString
            | Kind::BigNumber
            | Kind::BulkError
            | Kind::Verbatim => Some(self.payload(token)),
            _ => None,
        }
    }

    /// Returns the bytes like [`as_bytes`](Self::as_bytes), but also joins the chunks of a streamed string into a copy.
    pub fn to_bytes(&self) -> Option<Cow<'a, [u8]>> {
        if self.kind() != Kind::StreamedString {
            return self.as_bytes().map(Cow::Borrowed);
        }
        let mut joined = Vec::with_capacity(self.chunks().map(<[u8]>::len).sum());
        self.chunks().for_each(|chunk| joined.extend_from_slice(chunk));
        Some(Cow::Owned(joined))
    }

    /// Returns the value of an integer, or `None` for other types.
    pub fn as_int(&self) -> Option<i64> {
        let token = self.token();
        (token.kind() == Kind::Integer).then(|| token.integer())
    }

    /// Returns the value of a double, or `None` for other types.
    pub fn as_f64(&self) -> Option<f64> {
        let token = self.token();
        (token.kind() == Kind::Double).then(|| token.double())
    }

    /// Returns the value of a boolean, or `None` for other types.
    pub fn as_bool(&self) -> Option<bool> {
        let token = self.token();
        (token.kind() == Kind::Boolean).then(|| token.boolean())
    }

    /// Returns the format tag of a verbatim string, such as `txt`, or `None` for other types.
    pub fn format(&self) -> Option<[u8; 3]> {
        let token = self.token();
        let colon = token.position().checked_sub(1)?;
        let format = self.bytes().get(colon.checked_sub(3)?..colon)?;
        (token.kind() == Kind::Verbatim).then(|| [format[0], format[1], format[2]])
    }

    /// Returns the number of elements of an array, set or push, or the number of pairs of a map. Returns 0 for other
    /// types.
    pub fn len(&self) -> usize {
        let token = self.token();
        match token.kind() {
            Kind::Array | Kind::Set | Kind::Push => token.elements() as usize,
            Kind::Map | Kind::Attribute => token.elements() as usize / 2,
            _ => 0,
        }
    }

    /// Returns whether [`len`](Self::len) is 0.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Iterates over the elements of an array, set or push, or over a map's alternating keys and values. Empty for
    /// other types.
    pub fn items(&self) -> Items<'a> {
        let token = self.token();
        let remaining = match token.kind() {
            Kind::Array | Kind::Set | Kind::Push | Kind::Map | Kind::Attribute => token.elements(),
            _ => 0,
        };
        Items {
            source: self.source,
            index: self.index() + 1,
            remaining: remaining as usize,
        }
    }

    /// Iterates over the key-value pairs of a map. Empty for other types.
    pub fn pairs(&self) -> Pairs<'a> {
        let mut items = self.items();
        if !matches!(self.kind(), Kind::Map | Kind::Attribute) {
            items.remaining = 0;
        }
        Pairs(items)
    }

    /// Iterates over the chunks of a streamed string. Empty for other types.
    pub fn chunks(&self) -> Chunks<'a> {
        let token = self.token();
        let streamed = token.kind() == Kind::StreamedString;
        Chunks {
            view: *self,
            index: self.index() + 1,
            remaining: if streamed { token.elements() as usize } else { 0 },
        }
    }

    /// Iterates over the key-value pairs of the value's attributes, in wire order.
    pub fn attributes(&self) -> Attributes<'a> {
        Attributes {
            value: *self,
            next: self.first(),
            pairs: Pairs(Items {
                remaining: 0,
                ..self.items()
            }),
        }
    }

    /// Returns whether the value has attributes.
    #[inline]
    pub fn has_attributes(&self) -> bool {
        self.first != self.index
    }

    /// Returns the stream offset of the value's first byte, or of its attributes if it has any.
    pub fn offset(&self) -> u64 {
        let Source { input, moved, .. } = self.source;
        moved.origin(input.base + self.wire_start() as u64)
    }

    /// Returns the value's encoded bytes as they were received, including its attributes.
    pub fn raw(&self) -> &'a [u8] {
        let last = next_sibling(self.tape(), self.index()) - 1;
        let end = wire_end(&self.tape()[last], self.bytes());
        self.bytes().get(self.wire_start()..end).unwrap_or(&[])
    }

    /// Iterates over the value's tokens, including its attributes. Depths are relative to the value.
    pub fn tokens(&self) -> Tokens<'a> {
        Tokens::new(self.source, self.wire_start(), self.span())
    }

    /// Returns an owned copy of the value.
    #[inline]
    pub fn to_value(&self) -> Value {
        Value::from_view(self)
    }

    /// Returns the value's tokens, with positions relative to [`raw`](Self::raw).
    #[inline]
    pub(crate) fn rebased_tokens(&self) -> impl Iterator<Item = RawToken> + use<'a> {
        let (bytes, tokens) = (self.wire_start(), self.first);
        self.tape()[self.span()].iter().copied().map(move |mut token| {
            token.rebase(bytes, tokens);
            token
        })
    }

    /// Returns where the value starts in the window. Tokens are contiguous, so that is the end of the previous token.
    fn wire_start(&self) -> usize {
        match self.first().checked_sub(1) {
            Some(before) => wire_end(&self.tape()[before], self.bytes()),
            None => 0,
        }
    }
}

impl fmt::Display for View<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        crate::resp::value::text::write_view(f, self)
    }
}

impl fmt::Debug for View<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "View({self})")
    }
}

/// An iterator over the elements of a value. Returned by [`View::items`].
#[derive(Clone)]
pub struct Items<'a> {
    source: &'a Source,
    index: usize,
    remaining: usize,
}

impl<'a> Iterator for Items<'a> {
    type Item = View<'a>;

    #[inline]
    fn next(&mut self) -> Option<View<'a>> {
        self.remaining = self.remaining.checked_sub(1)?;
        let view = View::at(self.source, self.index)?;
        self.index = view.span().end;
        Some(view)
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.remaining, Some(self.remaining))
    }
}

impl ExactSizeIterator for Items<'_> {}
impl FusedIterator for Items<'_> {}

impl fmt::Debug for Items<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Items({} left)", self.remaining)
    }
}

/// An iterator over the key-value pairs of a map. Returned by [`View::pairs`].
#[derive(Clone)]
pub struct Pairs<'a>(Items<'a>);

impl<'a> Iterator for Pairs<'a> {
    type Item = (View<'a>, View<'a>);

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        Some((self.0.next()?, self.0.next()?))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.0.remaining / 2, Some(self.0.remaining / 2))
    }
}

impl ExactSizeIterator for Pairs<'_> {}
impl FusedIterator for Pairs<'_> {}

impl fmt::Debug for Pairs<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Pairs({} left)", self.0.remaining / 2)
    }
}

/// An iterator over the chunks of a streamed string. Returned by [`View::chunks`].
#[derive(Clone)]
pub struct Chunks<'a> {
    view: View<'a>,
    index: usize,
    remaining: usize,
}

impl<'a> Iterator for Chunks<'a> {
    type Item = &'a [u8];

    fn next(&mut self) -> Option<&'a [u8]> {
        self.remaining = self.remaining.checked_sub(1)?;
        let token = self.view.tape().get(self.index)?;
        self.index += 1;
        Some(self.view.payload(token))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.remaining, Some(self.remaining))
    }
}

impl ExactSizeIterator for Chunks<'_> {}
impl FusedIterator for Chunks<'_> {}

impl fmt::Debug for Chunks<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Chunks({} left)", self.remaining)
    }
}

/// An iterator over the key-value pairs of all attributes of a value. Returned by [`View::attributes`].
#[derive(Clone, Debug)]
pub struct Attributes<'a> {
    value: View<'a>,
    next: usize,
    pairs: Pairs<'a>,
}

impl<'a> Iterator for Attributes<'a> {
    type Item = (View<'a>, View<'a>);

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some(pair) = self.pairs.next() {
                return Some(pair);
            }
            if self.next >= self.value.index() {
                return None;
            }
            self.pairs = self.value.value_at(self.next).pairs();
            self.next = next_sibling(self.value.tape(), self.next);
        }
    }
}

impl FusedIterator for Attributes<'_> {}
