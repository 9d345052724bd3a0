//! Builds Python objects directly from the core's token tape, without intermediate Rust values or recursion.
//!
//! References are counted by hand, because a reply may have millions of objects. The invariant is that every pointer in
//! `frames` and `values` is an owned reference, which is either passed to Python or released by `abandon`.

use std::ptr::{self, NonNull};

use pyo3::ffi;
use pyo3::prelude::*;
use quorate::resp::{Batch, Kind, RawToken};

use super::cache::Cache;
use super::classes::{Classes, RareClasses};
use super::number;
use super::text::{self, Text};

/// An owned reference to a Python object.
type Object = NonNull<ffi::PyObject>;

/// A Python exception is set in this thread.
#[derive(Debug)]
pub(super) struct Raised;

/// The Python types that a decoder uses where there is a choice.
#[derive(Default)]
pub(super) struct Shapes {
    pub(super) text: Option<Text>,
    /// The callable that creates an error reply's object from its message; `ReplyError` by default.
    pub(super) reply_error: Option<Py<PyAny>>,
    pub(super) maps_as_pairs: bool,
    pub(super) sets_as_sets: bool,
    pub(super) attributes: bool,
    /// Enables hiredis compatibility, and holds the callable that wraps a push's list. Verbatim strings and big numbers
    /// are then plain strings, error messages replace invalid UTF-8 with U+FFFD, and a repeated map key keeps its last
    /// value.
    pub(super) as_hiredis: Option<Py<PyAny>>,
}

/// Builds replies. It keeps its buffers and cached strings from one reply to the next.
pub(super) struct Builder {
    shapes: Shapes,
    cache: Cache,
    /// Aggregates that are being filled, outermost first. Empty between replies.
    frames: Vec<Frame>,
    /// The keys and values of all unfinished maps. Empty between replies.
    values: Vec<Object>,
    /// The buffer in which a streamed string's chunks are joined.
    scratch: Vec<u8>,
}

// SAFETY: the raw pointers are owned references, which any attached thread may use, and none remains between calls.
unsafe impl Send for Builder {}

/// An aggregate that is being filled.
struct Frame {
    shape: Shape,
    /// Whether an end marker follows the last element.
    streamed: bool,
    /// The list to fill, or null if the elements are in `values`.
    object: *mut ffi::PyObject,
    /// The number of elements so far, and in total. The reply is complete, so its size in bytes bounds the total.
    filled: u32,
    elements: u32,
    /// The index of its first element in `values`.
    base: usize,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Shape {
    List,
    Set,
    Push,
    Map,
    Attributes,
    /// The attributes are complete. Next comes the value that they decorate, or more attributes.
    Attributed,
}

/// The tape and the bytes of complete replies.
#[derive(Clone, Copy)]
pub(super) struct Source<'a> {
    pub(super) tape: &'a [RawToken],
    pub(super) bytes: &'a [u8],
    /// Whether strings become `str`, if the decoder has an encoding.
    pub(super) decode: bool,
}

impl<'a> Source<'a> {
    pub(super) fn of(batch: &Batch<'a>, decode: bool) -> Self {
        Self {
            tape: batch.tape(),
            bytes: batch.bytes(),
            decode,
        }
    }

    #[inline]
    fn payload(&self, token: &RawToken) -> &'a [u8] {
        &self.bytes[token.position()..token.position() + token.length()]
    }

    /// Returns the index after the last token of the reply that starts at `index`, including its attributes.
    pub(super) fn reply_end(&self, mut index: usize) -> usize {
        loop {
            let token = &self.tape[index];
            index = if token.kind().has_children() {
                token.end() as usize
            } else {
                index + 1
            };
            if token.kind() != Kind::Attribute {
                return index;
            }
        }
    }
}

impl Builder {
    pub(super) fn new(shapes: Shapes) -> Self {
        Self {
            shapes,
            cache: Cache::default(),
            frames: Vec::new(),
            values: Vec::new(),
            scratch: Vec::new(),
        }
    }

    /// Sets how later strings are decoded.
    pub(super) fn set_text(&mut self, text: Option<Text>) {
        self.shapes.text = text;
        self.cache = Cache::default();
    }

    /// Builds the reply that starts at `*index`, and advances `*index` past it, even on failure.
    ///
    /// # Errors
    /// Any Python exception, such as `UnicodeDecodeError` or `MemoryError`.
    #[inline]
    pub(super) fn build<'py>(
        &mut self,
        py: Python<'py>,
        source: Source<'_>,
        index: &mut usize,
    ) -> PyResult<Bound<'py, PyAny>> {
        let start = *index;
        let classes = Classes::get(py)?;
        match self.reply(py, classes, source, index) {
            // SAFETY: `reply` returns an owned reference.
            Ok(object) => Ok(unsafe { Bound::from_owned_ptr(py, object.as_ptr()) }),
            Err(Raised) => {
                let error = PyErr::fetch(py);
                self.abandon();
                *index = source.reply_end(start);
                Err(error)
            }
        }
    }

    /// Builds a token that the decoder's `poll_leaf` returned.
    ///
    /// # Errors
    /// Those of [`build`](Self::build).
    #[inline(always)]
    #[expect(clippy::wildcard_enum_match_arm, reason = "these kinds of value are handled alike")]
    pub(super) fn build_leaf<'py>(
        &mut self,
        py: Python<'py>,
        token: &RawToken,
        bytes: &[u8],
        decode: bool,
    ) -> PyResult<Bound<'py, PyAny>> {
        let source = Source {
            tape: &[],
            bytes,
            decode,
        };
        let object = match token.kind() {
            Kind::BulkString => self.string(py, source.payload(token), decode),
            Kind::SimpleString => self.repeated(py, source, token),
            // SAFETY: the thread is attached, and the call takes only an integer.
            _ => unsafe { owned(ffi::PyLong_FromLongLong(token.integer())) },
        };
        // SAFETY: the pointer is an owned reference, or null with an exception set.
        unsafe { Bound::from_owned_ptr_or_err(py, object.map_or(ptr::null_mut(), NonNull::as_ptr)) }
    }

    /// Releases the references that a failed reply left behind.
    #[cold]
    fn abandon(&mut self) {
        for frame in self.frames.drain(..) {
            // SAFETY: a frame's object is an owned reference, or null, which `Py_XDECREF` ignores.
            unsafe { ffi::Py_XDECREF(frame.object) };
        }
        for value in self.values.drain(..) {
            // SAFETY: each of `values` is an owned reference.
            unsafe { ffi::Py_DECREF(value.as_ptr()) };
        }
    }

    #[inline]
    #[expect(clippy::wildcard_enum_match_arm, reason = "these kinds of value are handled alike")]
    fn reply(
        &mut self,
        py: Python<'_>,
        classes: &Classes,
        source: Source<'_>,
        index: &mut usize,
    ) -> Result<Object, Raised> {
        let mut next = *index;
        loop {
            let token = &source.tape[next];
            next += 1;
            let mut value = match token.kind() {
                Kind::Attribute if !self.shapes.attributes => {
                    next = token.end() as usize;
                    continue;
                }
                Kind::Array | Kind::Set | Kind::Push | Kind::Map | Kind::Attribute => {
                    let frame = self.open(token)?;
                    if frame.filled < frame.elements {
                        self.frames.push(frame);
                        continue;
                    }
                    match self.finish(py, classes, frame, &mut next)? {
                        Some(value) => value,
                        None => continue,
                    }
                }
                Kind::StreamedString => {
                    let value = self.streamed_string(py, source, next..token.end() as usize)?;
                    next = token.end() as usize;
                    value
                }
                _ => self.leaf(py, classes, source, token)?,
            };
            // Add the value to its parent. If that completes the parent, repeat with the parent as the value.
            loop {
                let Some(frame) = self.frames.last_mut() else {
                    *index = next;
                    return Ok(value);
                };
                match frame.shape {
                    Shape::List | Shape::Set | Shape::Push => {
                        // SAFETY: the list has `elements` slots, and slot `filled` is the first empty one. It steals
                        // the reference.
                        unsafe {
                            ffi::PyList_SetItem(frame.object, frame.filled as ffi::Py_ssize_t, value.as_ptr());
                        }
                    }
                    Shape::Map | Shape::Attributes | Shape::Attributed => self.values.push(value),
                }
                frame.filled += 1;
                if frame.filled < frame.elements {
                    break;
                }
                let Some(frame) = self.frames.pop() else {
                    break;
                };
                match self.finish(py, classes, frame, &mut next)? {
                    Some(finished) => value = finished,
                    None => break,
                }
            }
        }
    }

    /// Creates a frame for the aggregate that `token` begins.
    #[inline]
    #[expect(clippy::wildcard_enum_match_arm, reason = "these kinds of value are handled alike")]
    fn open(&mut self, token: &RawToken) -> Result<Frame, Raised> {
        let shape = match token.kind() {
            Kind::Map => Shape::Map,
            Kind::Attribute => Shape::Attributes,
            Kind::Set if self.shapes.sets_as_sets => Shape::Set,
            Kind::Push => Shape::Push,
            _ => Shape::List,
        };
        let elements = token.elements();
        if shape == Shape::Attributes
            && let Some(before) = self.frames.pop_if(|frame| frame.shape == Shape::Attributed)
        {
            // Attributes right after attributes decorate the same value.
            let filled = (self.values.len() - before.base) as u32;
            return Ok(Frame {
                shape,
                streamed: token.streamed(),
                object: ptr::null_mut(),
                filled,
                elements: filled + elements,
                base: before.base,
            });
        }
        let object = match shape {
            Shape::Map | Shape::Attributes | Shape::Attributed => ptr::null_mut(),
            // SAFETY: the thread is attached, and the length is not negative.
            Shape::List | Shape::Set | Shape::Push => unsafe {
                owned(ffi::PyList_New(elements as ffi::Py_ssize_t))?.as_ptr()
            },
        };
        Ok(Frame {
            shape,
            streamed: token.streamed(),
            object,
            filled: 0,
            elements,
            base: self.values.len(),
        })
    }

    /// Returns the Python object for a complete aggregate, or `None` for attributes, which wait for their value.
    #[inline]
    fn finish(
        &mut self,
        py: Python<'_>,
        classes: &Classes,
        frame: Frame,
        next: &mut usize,
    ) -> Result<Option<Object>, Raised> {
        if frame.streamed {
            // The end marker.
            *next += 1;
        }
        match frame.shape {
            Shape::List => owned(frame.object).map(Some),
            Shape::Push => {
                let make = self
                    .shapes
                    .as_hiredis
                    .as_ref()
                    .map_or(classes.push.as_ptr(), Py::as_ptr);
                call(make, owned(frame.object)?).map(Some)
            }
            Shape::Set => set(owned(frame.object)?).map(Some),
            Shape::Map => self.map(classes, frame.base).map(Some),
            Shape::Attributes => {
                self.frames.push(Frame {
                    shape: Shape::Attributed,
                    streamed: false,
                    object: ptr::null_mut(),
                    filled: 0,
                    elements: 1,
                    base: frame.base,
                });
                Ok(None)
            }
            Shape::Attributed => {
                let rare = RareClasses::get(py).map_err(|error| {
                    error.restore(py);
                    Raised
                })?;
                let value = self.values.pop().ok_or(Raised)?;
                let attributes = self.map(classes, frame.base);
                // SAFETY: the class, the value and the attributes are alive. The last two are owned, and released once.
                unsafe {
                    let object = match &attributes {
                        Ok(attributes) => ffi::PyObject_CallFunctionObjArgs(
                            rare.attributed.as_ptr(),
                            value.as_ptr(),
                            attributes.as_ptr(),
                            ptr::null_mut::<ffi::PyObject>(),
                        ),
                        Err(Raised) => ptr::null_mut(),
                    };
                    ffi::Py_DECREF(value.as_ptr());
                    if let Ok(attributes) = attributes {
                        ffi::Py_DECREF(attributes.as_ptr());
                    }
                    owned(object).map(Some)
                }
            }
        }
    }

    /// Returns a `dict` of the keys and values from `base` on, or a `Pairs` if a `dict` would lose an entry.
    #[inline]
    fn map(&mut self, classes: &Classes, base: usize) -> Result<Object, Raised> {
        let dict = if self.shapes.maps_as_pairs {
            None
        } else {
            dict(&self.values[base..], self.shapes.as_hiredis.is_some())?
        };
        let map = match dict {
            Some(dict) => dict,
            None => call(classes.pairs.as_ptr(), pairs(&self.values[base..])?)?,
        };
        for value in self.values.drain(base..) {
            // SAFETY: each of `values` is an owned reference, and the map holds its own.
            unsafe { ffi::Py_DECREF(value.as_ptr()) };
        }
        Ok(map)
    }

    #[inline]
    #[expect(clippy::wildcard_enum_match_arm, reason = "these kinds of value are handled alike")]
    fn leaf(
        &mut self,
        py: Python<'_>,
        classes: &Classes,
        source: Source<'_>,
        token: &RawToken,
    ) -> Result<Object, Raised> {
        // SAFETY (for each block): the thread is attached, and the calls take only numbers or immortal singletons.
        match token.kind() {
            Kind::BulkString => {
                let is_key = self
                    .frames
                    .last()
                    .is_some_and(|frame| frame.shape == Shape::Map && frame.filled % 2 == 0);
                if is_key {
                    self.repeated(py, source, token)
                } else {
                    self.string(py, source.payload(token), source.decode)
                }
            }
            Kind::SimpleString => self.repeated(py, source, token),
            Kind::Integer => unsafe { owned(ffi::PyLong_FromLongLong(token.integer())) },
            Kind::Double => unsafe { owned(ffi::PyFloat_FromDouble(token.double())) },
            Kind::Boolean => unsafe {
                let singleton = if token.boolean() {
                    ffi::Py_True()
                } else {
                    ffi::Py_False()
                };
                owned(ffi::Py_NewRef(singleton))
            },
            Kind::SimpleError | Kind::BulkError => {
                let message = match self.shapes.as_hiredis {
                    Some(_) => text::replaced(py, source.payload(token)),
                    None => text::escaped(py, source.payload(token)),
                };
                let message = owned(message)?;
                let make = match &self.shapes.reply_error {
                    Some(make) => make.as_ptr(),
                    None => classes.reply_error.as_ptr(),
                };
                call(make, message)
            }
            Kind::BigNumber | Kind::Verbatim if self.shapes.as_hiredis.is_some() => {
                self.string(py, source.payload(token), source.decode)
            }
            Kind::BigNumber => match number::from_digits(py, source.payload(token)) {
                Ok(number) => owned(number.into_ptr()),
                Err(error) => {
                    error.restore(py);
                    Err(Raised)
                }
            },
            Kind::Verbatim => self.verbatim(py, classes, source, token),
            // The nulls. Aggregates, and tokens that only occur inside streams, never reach this function.
            _ => unsafe { owned(ffi::Py_NewRef(ffi::Py_None())) },
        }
    }

    #[inline]
    fn string(&self, py: Python<'_>, bytes: &[u8], decode: bool) -> Result<Object, Raised> {
        match &self.shapes.text {
            Some(text) if decode => owned(text.decode(py, bytes)),
            // SAFETY: the pointer and length are those of `bytes`, which the call copies.
            _ => unsafe {
                owned(ffi::PyBytes_FromStringAndSize(
                    bytes.as_ptr().cast(),
                    bytes.len() as ffi::Py_ssize_t,
                ))
            },
        }
    }

    /// Builds a string that is likely to recur in many replies, through the cache.
    #[inline]
    fn repeated(&mut self, py: Python<'_>, source: Source<'_>, token: &RawToken) -> Result<Object, Raised> {
        let bytes = source.payload(token);
        let text = self.shapes.text.as_ref().filter(|_| source.decode);
        let object = self.cache.get(py, bytes, text.is_some(), || {
            let object = match text {
                Some(text) => text.decode(py, bytes),
                // SAFETY: the pointer and length are those of `bytes`, which the call copies.
                None => unsafe {
                    ffi::PyBytes_FromStringAndSize(bytes.as_ptr().cast(), bytes.len() as ffi::Py_ssize_t)
                },
            };
            // SAFETY: `object` is a new reference, and `owned` has checked that it is not null.
            Ok(unsafe { Bound::from_owned_ptr(py, owned(object)?.as_ptr()) }.unbind())
        })?;
        owned(object.into_ptr())
    }

    fn streamed_string(
        &mut self,
        py: Python<'_>,
        source: Source<'_>,
        chunks: std::ops::Range<usize>,
    ) -> Result<Object, Raised> {
        let mut joined = std::mem::take(&mut self.scratch);
        joined.clear();
        for chunk in &source.tape[chunks] {
            joined.extend_from_slice(source.payload(chunk));
        }
        let string = self.string(py, &joined, source.decode);
        self.scratch = joined;
        string
    }

    fn verbatim(
        &self,
        py: Python<'_>,
        classes: &Classes,
        source: Source<'_>,
        token: &RawToken,
    ) -> Result<Object, Raised> {
        // The format precedes the data: three bytes and a colon.
        let format = &source.bytes[token.position() - 4..token.position() - 1];
        let decode = source.decode && self.shapes.text.is_some();
        let class = if decode {
            classes.verbatim_str.as_ptr()
        } else {
            classes.verbatim.as_ptr()
        };
        let data = self.string(py, source.payload(token), source.decode)?;
        // SAFETY: `format` has three bytes. `data` and the decoded format are owned, and released once.
        unsafe {
            let format = ffi::PyUnicode_DecodeLatin1(format.as_ptr().cast(), 3, ptr::null());
            let object = if format.is_null() {
                ptr::null_mut()
            } else {
                ffi::PyObject_CallFunctionObjArgs(class, data.as_ptr(), format, ptr::null_mut::<ffi::PyObject>())
            };
            ffi::Py_DECREF(data.as_ptr());
            ffi::Py_XDECREF(format);
            owned(object)
        }
    }
}

impl Drop for Builder {
    fn drop(&mut self) {
        debug_assert!(self.frames.is_empty() && self.values.is_empty());
    }
}

/// Converts the result of a C API call, which is null on failure.
#[inline]
fn owned(object: *mut ffi::PyObject) -> Result<Object, Raised> {
    NonNull::new(object).ok_or(Raised)
}

/// Calls `class(argument)`, and releases `argument`.
fn call(class: *mut ffi::PyObject, argument: Object) -> Result<Object, Raised> {
    // SAFETY: the class and the argument are alive. The argument is owned, and released once.
    unsafe {
        let object = ffi::PyObject_CallFunctionObjArgs(class, argument.as_ptr(), ptr::null_mut::<ffi::PyObject>());
        ffi::Py_DECREF(argument.as_ptr());
        owned(object)
    }
}

/// Returns a `dict` of alternating keys and values, or `None` if a key is unhashable or repeated. Borrows the items.
///
/// With `last_value_wins`, repeated keys are allowed.
#[inline]
fn dict(items: &[Object], last_value_wins: bool) -> Result<Option<Object>, Raised> {
    // SAFETY: the items are alive, and `dict` is owned until it is returned or released.
    unsafe {
        let dict = owned(ffi::PyDict_New())?;
        for [key, value] in items.as_chunks().0 {
            if ffi::PyDict_SetItem(dict.as_ptr(), key.as_ptr(), value.as_ptr()) != 0 {
                ffi::Py_DECREF(dict.as_ptr());
                return unhashable().map(|()| None);
            }
        }
        // The dict is smaller if a key replaced an equal one.
        if last_value_wins || ffi::PyDict_Size(dict.as_ptr()) as usize == items.len() / 2 {
            return Ok(Some(dict));
        }
        ffi::Py_DECREF(dict.as_ptr());
        Ok(None)
    }
}

/// Returns a list of pairs from alternating keys and values. Borrows the items.
fn pairs(items: &[Object]) -> Result<Object, Raised> {
    // SAFETY: the list has a slot for each tuple, and steals it. `list` is owned until it is returned or released.
    unsafe {
        let list = owned(ffi::PyList_New((items.len() / 2) as ffi::Py_ssize_t))?;
        for (index, [key, value]) in items.as_chunks().0.iter().enumerate() {
            let tuple = ffi::PyTuple_Pack(2, key.as_ptr(), value.as_ptr());
            if tuple.is_null() {
                ffi::Py_DECREF(list.as_ptr());
                return Err(Raised);
            }
            ffi::PyList_SetItem(list.as_ptr(), index as ffi::Py_ssize_t, tuple);
        }
        Ok(list)
    }
}

/// Converts a list to a `set`, or returns the list itself if an element is unhashable or repeated.
fn set(list: Object) -> Result<Object, Raised> {
    // SAFETY: the list and the set are owned, and each is either returned or released once.
    unsafe {
        let set = ffi::PySet_New(list.as_ptr());
        if set.is_null() {
            if let Err(raised) = unhashable() {
                ffi::Py_DECREF(list.as_ptr());
                return Err(raised);
            }
            return Ok(list);
        }
        let (lost, kept) = if ffi::PySet_Size(set) == ffi::PyList_Size(list.as_ptr()) {
            (list.as_ptr(), set)
        } else {
            (set, list.as_ptr())
        };
        ffi::Py_DECREF(lost);
        owned(kept)
    }
}

/// Clears the exception that was raised because a value cannot be hashed or compared.
///
/// # Errors
/// `MemoryError`, and exceptions such as `KeyboardInterrupt` that do not derive from `Exception`, stay set.
#[cold]
fn unhashable() -> Result<(), Raised> {
    // SAFETY: an exception is set; the classes live as long as the interpreter.
    unsafe {
        if ffi::PyErr_ExceptionMatches(ffi::PyExc_MemoryError) != 0
            || ffi::PyErr_ExceptionMatches(ffi::PyExc_Exception) == 0
        {
            return Err(Raised);
        }
        ffi::PyErr_Clear();
        Ok(())
    }
}
