//! `quorate.resp.Decoder`.

use std::borrow::Cow;

use pyo3::exceptions::PyValueError;
use pyo3::ffi;
use pyo3::inspect::{PyStaticConstant, PyStaticExpr};
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyList, PyMemoryView};
use pyo3::{PyTraverseError, PyVisit};
use pyo3::{type_hint_identifier, type_hint_subscript};
use quorate::resp;

use super::build::{Builder, Shapes, Source};
use super::classes::{Limits, StickyError, Tokens, load_reply_classes, need_more};
use super::tail::{self, Loan};
use super::text::Text;
use crate::data::{Data, typed_result};
use crate::error;
use crate::lock::{Lock, Locked};

/// An incremental decoder of RESP2 and RESP3 replies. Input may arrive in chunks of any size.
///
/// It always accepts both protocols. Time is linear in the bytes fed, however they are split. Memory is a small
/// multiple of the size of the unfinished reply, whatever lengths its headers declare.
///
/// - `limits`: the size limits for one reply, or `None` for the default `Limits`.
/// - `encoding`: the codec with which strings are decoded to `str`. By default they stay `bytes`.
/// - `errors`: the codec's error handler, as in `bytes.decode`. With the default, ``"strict"``, polling an undecodable
///   reply raises `UnicodeDecodeError` and skips it; the next poll returns the following reply.
/// - `maps`: ``"dict"`` (the default) returns a map as a `dict`, or as `Pairs` if it has duplicate or unhashable keys.
///   ``"pairs"`` always returns `Pairs`.
/// - `sets`: ``"list"`` (the default) returns a set as a `list`. ``"set"`` returns a `set`, or a `list` if it has
///   duplicate or unhashable elements.
/// - `reply_error`: a callable that creates the object for an error reply; `ReplyError` by default. It gets the message
///   as a `str`, with invalid UTF-8 as lone surrogates, and must not call the decoder. If it raises, the poll raises
///   and the reply is skipped.
/// - `attributes`: whether to return a value with attributes as an `Attributed`. By default, attributes are dropped.
///
/// Raises `LookupError` for an unknown encoding or error handler.
///
/// >>> from quorate.resp import Decoder
/// >>> decoder = Decoder(encoding="utf-8")
/// >>> decoder.feed(b"%1\r\n$4\r\nname\r\n$4\r\nKurt\r\n+OK\r\n")
/// >>> decoder.poll_all()
/// [{'name': 'Kurt'}, 'OK']
#[pyclass(frozen, module = "quorate.resp")]
pub(crate) struct Decoder {
    machine: Lock<Machine>,
    /// `None` stands for the defaults.
    limits: Option<Py<PyAny>>,
    /// The only object here that may refer back to the decoder. The builder holds a second reference.
    reply_error: Option<Py<PyAny>>,
}

struct Machine {
    core: resp::Decoder,
    builder: Builder,
    /// The rest of a batch in which a reply could not be built.
    pending: Option<Pending>,
    loan: Option<Loan>,
    /// The token and the size of the latest poll's reply, if that has bypassed the core's tape.
    last_leaf: Option<(resp::RawToken, usize)>,
}

/// Replies that were polled from the core, but not yet returned to Python.
struct Pending {
    /// The error of the reply before them, which must be raised first.
    error: Option<PyErr>,
    tape: Vec<resp::RawToken>,
    bytes: Vec<u8>,
    index: usize,
}

#[pymethods]
impl Decoder {
    #[new]
    #[expect(clippy::too_many_arguments, reason = "they are keywords in Python")]
    #[pyo3(signature = (*, limits=None, encoding=None, errors="strict", maps=Maps::Dict, sets=Sets::List, reply_error=None, attributes=false))]
    fn new(
        py: Python<'_>,
        limits: Option<Limits<'_>>,
        encoding: Option<&str>,
        errors: &str,
        maps: Maps,
        sets: Sets,
        reply_error: Option<ReplyError>,
        attributes: bool,
    ) -> PyResult<Self> {
        let reply_error = reply_error.map(|make| make.0);
        let core_limits = limits.as_ref().map(Limits::to_core).transpose()?;
        let text = Text::optional(py, encoding, Some(errors))?;
        load_reply_classes(py, attributes)?;
        Ok(Self {
            machine: Lock::new(Machine {
                core: resp::Decoder::new(core_limits.unwrap_or_default()),
                builder: Builder::new(Shapes {
                    text,
                    reply_error: reply_error.as_ref().map(|make| make.clone_ref(py)),
                    maps_as_pairs: maps == Maps::Pairs,
                    sets_as_sets: sets == Sets::Set,
                    attributes,
                    as_hiredis: None,
                }),
                pending: None,
                loan: None,
                last_leaf: None,
            }),
            limits: limits.map(Limits::unbind),
            reply_error,
        })
    }

    /// Appends a copy of `data` to the input. It may be a chunk of any size. A `str` is encoded as UTF-8.
    ///
    /// After a `ProtocolError`, input is discarded until `reset`. Raises `BufferError` while a buffer from `reserve` is
    /// in use.
    fn feed(&self, py: Python<'_>, data: Data<'_>) -> PyResult<()> {
        let mut machine = self.machine(py)?;
        machine.last_leaf = None;
        machine.core.feed(data.as_slice());
        Ok(())
    }

    /// Returns a writable buffer of at least `n` bytes, so that a socket can be read without an intermediate copy.
    ///
    /// Its bytes become input only with `commit`, which also releases it. While it is in use, other methods that read
    /// or move input raise `BufferError`. To abandon it, call its `release` or drop all references to it.
    ///
    /// >>> import socket
    /// >>> from quorate.resp import Decoder
    /// >>> ours, theirs = socket.socketpair()
    /// >>> theirs.sendall(b":42\r\n")
    /// >>> decoder = Decoder()
    /// >>> received = ours.recv_into(decoder.reserve(65536))
    /// >>> decoder.commit(received)
    /// >>> decoder.poll()
    /// 42
    /// >>> ours.close(), theirs.close()
    /// (None, None)
    fn reserve<'py>(slf: &Bound<'py, Self>, n: usize) -> PyResult<Bound<'py, PyMemoryView>> {
        let mut machine = slf.get().machine.lock(slf.py())?;
        tail::check_size(n)?;
        if let Some(loan) = &machine.loan {
            loan.end(slf.py())?;
        }
        machine.loan = None;
        machine.last_leaf = None;
        let (loan, view) = Loan::new(slf.as_any().clone(), machine.core.reserve(n))?;
        machine.loan = Some(loan);
        Ok(view)
    }

    /// Adds the first `n` bytes of the buffer from `reserve` to the input, and releases the buffer.
    ///
    /// Raises `CommitError` if `n` exceeds the buffer's size, and `BufferError` if another view of the buffer is in
    /// use. Nothing is added then.
    fn commit(&self, py: Python<'_>, n: usize) -> PyResult<()> {
        let mut machine = self.machine.lock(py)?;
        let machine = &mut *machine;
        Loan::commit(&mut machine.loan, py, n, || machine.core.commit(n))
    }

    /// Returns the next reply or push, or the falsy `NEED_MORE` if none is complete.
    ///
    /// With ``decode=False``, its strings are `bytes` even if the decoder has an encoding.
    ///
    /// Raises `ProtocolError` if the input is not RESP or exceeds a limit, and again at every call until `reset`.
    #[pyo3(signature = (*, decode=true))]
    fn poll<'py>(&self, py: Python<'py>, decode: bool) -> PyResult<Bound<'py, PyAny>> {
        let reply = self.machine(py)?.poll(py, decode)?;
        match reply {
            Some(reply) => Ok(reply),
            None => need_more(py),
        }
    }

    /// Returns a list of all complete replies and pushes, in order. This is faster than calling `poll` for each.
    ///
    /// With ``decode=False``, strings are `bytes` even if the decoder has an encoding.
    ///
    /// Raises the exceptions of `poll`. If valid replies precede the error, it returns those, and the next call raises.
    #[pyo3(signature = (*, decode=true))]
    fn poll_all<'py>(&self, py: Python<'py>, decode: bool) -> PyResult<List<'py>> {
        self.machine(py)?.poll_up_to(py, usize::MAX, decode).map(List)
    }

    /// Returns a list of at most `max` complete replies and pushes. Otherwise it behaves like `poll_all`.
    #[pyo3(signature = (max, *, decode=true))]
    fn poll_up_to<'py>(&self, py: Python<'py>, max: usize, decode: bool) -> PyResult<List<'py>> {
        self.machine(py)?.poll_up_to(py, max, decode).map(List)
    }

    /// Returns the decoder itself. Iterating over it yields the complete replies.
    fn __iter__(slf: PyRef<'_, Self>) -> PyRef<'_, Self> {
        slf
    }

    fn __next__<'py>(&self, py: Python<'py>) -> PyResult<Option<Bound<'py, PyAny>>> {
        self.machine(py)?.poll(py, true)
    }

    /// Discards all input and any error, as for a new connection. Offsets start at 0 again.
    ///
    /// Raises `BufferError` while a buffer from `reserve` is in use.
    fn reset(&self, py: Python<'_>) -> PyResult<()> {
        let mut machine = self.machine(py)?;
        machine.core.reset();
        machine.pending = None;
        machine.last_leaf = None;
        Ok(())
    }

    /// Returns the finished tokens of the incomplete reply, as far as the latest poll has read it. For protocol
    /// inspectors.
    ///
    /// >>> from quorate.resp import Decoder
    /// >>> decoder = Decoder()
    /// >>> decoder.feed(b"*2\r\n:1\r\n")
    /// >>> decoder.poll()
    /// NEED_MORE
    /// >>> [(str(token.kind), token.offset, token.depth) for token in decoder.tokens()]
    /// [('array', 0, 0), ('integer', 4, 1)]
    fn tokens<'py>(&self, py: Python<'py>) -> PyResult<Tokens<'py>> {
        let tokens: Vec<resp::Token> = self.machine.lock(py)?.core.tokens().collect();
        Tokens::of(py, &tokens)
    }

    /// Returns the tokens of the replies that the latest poll returned, in order. For protocol inspectors.
    ///
    /// The list is empty after `feed`, `reserve` or `reset`.
    fn last_tokens<'py>(&self, py: Python<'py>) -> PyResult<Tokens<'py>> {
        let tokens = self.machine(py)?.last_tokens();
        Tokens::of(py, &tokens)
    }

    /// Returns a 64-bit hash of the decoder's state, which is the same on every platform and in every language.
    fn state_hash(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.machine(py)?.core.state_hash())
    }

    /// The minimum number of further bytes needed to finish the next token: at least 1, or 0 after an error.
    ///
    /// Inside a bulk string it is exact, so the rest can be read at once.
    #[getter]
    fn needed(&self, py: Python<'_>) -> PyResult<usize> {
        Ok(self.machine.lock(py)?.core.needed())
    }

    /// The number of bytes that were fed and not yet returned as replies.
    #[getter]
    fn buffered(&self, py: Python<'_>) -> PyResult<usize> {
        Ok(self.machine.lock(py)?.core.buffered())
    }

    /// Returns the bytes that were fed and not yet returned as replies, as when a connection switches to another
    /// protocol.
    ///
    /// >>> from quorate.resp import Decoder
    /// >>> decoder = Decoder()
    /// >>> decoder.feed(b"+OK\r\nwhat follows")
    /// >>> decoder.poll(), decoder.unread()
    /// (b'OK', b'what follows')
    fn unread<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyBytes>> {
        Ok(PyBytes::new(py, self.machine.lock(py)?.core.unread()))
    }

    /// The number of bytes that were returned as replies since the decoder was created or reset.
    #[getter]
    fn offset(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.machine.lock(py)?.core.offset())
    }

    /// The decoder's `Limits`.
    #[getter]
    fn limits<'py>(&self, py: Python<'py>) -> PyResult<Limits<'py>> {
        Limits::or_default(py, self.limits.as_ref())
    }

    /// The `ProtocolError` that every poll raises until `reset`, or `None` if there is none.
    #[getter]
    fn error<'py>(&self, py: Python<'py>) -> PyResult<Option<StickyError<'py>>> {
        let error = self.machine.lock(py)?.core.error().cloned();
        Ok(error.map(|error| StickyError::of(py, &error)))
    }

    fn __traverse__(&self, visit: PyVisit<'_>) -> Result<(), PyTraverseError> {
        // Once per reference: the builder always holds one to the same object.
        visit.call(&self.reply_error)?;
        visit.call(&self.reply_error)
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let machine = self.machine.lock(py)?;
        let core = &machine.core;
        Ok(match core.error() {
            Some(error) => format!("<Decoder offset={} error={}>", core.offset(), error.code()),
            None => format!("<Decoder offset={} buffered={}>", core.offset(), core.buffered()),
        })
    }
}

impl Decoder {
    /// Locks the machine for a call that moves input.
    ///
    /// # Errors
    /// `BufferError` while a buffer from `reserve` is in use.
    #[inline(always)]
    fn machine(&self, py: Python<'_>) -> PyResult<Locked<'_, Machine>> {
        let mut machine = self.machine.lock(py)?;
        Loan::check_ended(&mut machine.loan)?;
        Ok(machine)
    }
}

impl Machine {
    #[inline(always)]
    fn poll<'py>(&mut self, py: Python<'py>, decode: bool) -> PyResult<Option<Bound<'py, PyAny>>> {
        if self.pending.is_some() {
            return Ok(self.poll_up_to(py, 1, decode)?.iter().next());
        }
        if let Some((token, bytes)) = self.core.poll_leaf() {
            self.last_leaf = Some((token, bytes.len()));
            return self.builder.build_leaf(py, &token, bytes, decode).map(Some);
        }
        self.poll_tape(py, decode)
    }

    /// Kept out of [`poll`](Self::poll), whose cost for a short reply is mostly that of the call.
    #[inline(never)]
    fn poll_tape<'py>(&mut self, py: Python<'py>, decode: bool) -> PyResult<Option<Bound<'py, PyAny>>> {
        self.last_leaf = None;
        let batch = self.core.poll_up_to(1).map_err(|error| error::protocol(&error))?;
        if batch.tape().is_empty() {
            return Ok(None);
        }
        let source = Source::of(&batch, decode);
        self.builder.build(py, source, &mut 0).map(Some)
    }

    fn poll_up_to<'py>(&mut self, py: Python<'py>, max: usize, decode: bool) -> PyResult<Bound<'py, PyList>> {
        let mut replies = Replies::new(py, max);
        if let Some(pending) = &mut self.pending
            && max > 0
        {
            if let Some(error) = pending.error.take() {
                return Err(error);
            }
            let source = Source {
                tape: &pending.tape,
                bytes: &pending.bytes,
                decode,
            };
            if let Err(error) = replies.fill(&mut self.builder, source, &mut pending.index) {
                if replies.is_empty() {
                    return Err(error);
                }
                pending.error = Some(error);
                return replies.into_list();
            }
            if pending.index == pending.tape.len() {
                self.pending = None;
            }
        }
        while replies.room() > 0 {
            self.last_leaf = None;
            let batch = match self.core.poll_up_to(replies.room()) {
                Ok(batch) => batch,
                Err(error) if replies.is_empty() => return Err(error::protocol(&error)),
                Err(_) => break,
            };
            replies.reserve(batch.len())?;
            let source = Source::of(&batch, decode);
            let mut index = 0;
            if let Err(error) = replies.fill(&mut self.builder, source, &mut index) {
                let pending = self.pending.insert(Pending {
                    error: None,
                    tape: source.tape.to_vec(),
                    bytes: source.bytes.to_vec(),
                    index,
                });
                if replies.is_empty() {
                    return Err(error);
                }
                pending.error = Some(error);
                break;
            }
            if source.tape.len() < LARGE {
                break;
            }
        }
        replies.into_list()
    }

    fn last_tokens(&self) -> Vec<resp::Token> {
        let Some((token, size)) = self.last_leaf else {
            return self.core.last().flat_map(|reply| reply.tokens()).collect();
        };
        vec![resp::Token {
            kind: token.kind(),
            streamed: false,
            offset: self.core.offset() - size as u64,
            depth: 0,
            header: token.position() as u32,
            length: (size - token.position() - 2) as u64,
            elements: 0,
            size: size as u64,
        }]
    }
}

/// The core only ends a batch before the end of its input if the batch has at least this many tokens.
const LARGE: usize = 1 << 20;

/// The list of replies that a call returns, preallocated if their number is known.
struct Replies<'py> {
    list: Option<Bound<'py, PyList>>,
    /// The number of preallocated slots in the list.
    slots: usize,
    filled: usize,
    max: usize,
    py: Python<'py>,
}

impl<'py> Replies<'py> {
    fn new(py: Python<'py>, max: usize) -> Self {
        Self {
            list: None,
            slots: 0,
            filled: 0,
            max,
            py,
        }
    }

    fn is_empty(&self) -> bool {
        self.filled == 0
    }

    /// Returns how many more replies may be added.
    fn room(&self) -> usize {
        self.max - self.filled
    }

    /// Creates the list with `more` slots, unless it exists. `more` counts finished replies, so the input bounds it.
    fn reserve(&mut self, more: usize) -> PyResult<()> {
        if self.list.is_none() {
            // SAFETY: `PyList_New` returns a new list or NULL. Its slots are filled before Python sees it, or removed
            // in `into_list`.
            let list = unsafe {
                Bound::from_owned_ptr_or_err(self.py, ffi::PyList_New(more as ffi::Py_ssize_t))?.cast_into_unchecked()
            };
            self.list = Some(list);
            self.slots = more;
        }
        Ok(())
    }

    #[inline]
    fn push(&mut self, reply: Bound<'py, PyAny>) -> PyResult<()> {
        let Some(list) = &self.list else {
            self.reserve(0)?;
            return self.push(reply);
        };
        if self.filled < self.slots {
            // SAFETY: the slot exists and is empty. The list steals the reference.
            unsafe {
                ffi::PyList_SetItem(list.as_ptr(), self.filled as ffi::Py_ssize_t, reply.into_ptr());
            }
        } else {
            list.append(reply)?;
        }
        self.filled += 1;
        Ok(())
    }

    /// Adds the replies of `source` from `*index` on while there is room, and advances `*index` past each.
    ///
    /// # Errors
    /// That of the first reply that cannot be built. `*index` is then past that reply.
    fn fill(&mut self, builder: &mut Builder, source: Source<'_>, index: &mut usize) -> PyResult<()> {
        while *index < source.tape.len() && self.room() > 0 {
            self.push(builder.build(self.py, source, index)?)?;
        }
        Ok(())
    }

    fn into_list(mut self) -> PyResult<Bound<'py, PyList>> {
        self.reserve(0)?;
        let Some(list) = self.list else {
            return Ok(PyList::empty(self.py));
        };
        if self.filled < self.slots {
            list.del_slice(self.filled, self.slots)?;
        }
        Ok(list)
    }
}

/// `list[Any]`
pub(crate) struct List<'py>(pub(crate) Bound<'py, PyList>);

typed_result!(
    List,
    PyList,
    type_hint_subscript!(
        type_hint_identifier!("builtins", "list"),
        type_hint_identifier!("typing", "Any")
    )
);

/// `Callable[[str], object]`
pub(crate) struct ReplyError(Py<PyAny>);

impl FromPyObject<'_, '_> for ReplyError {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = type_hint_subscript!(
        type_hint_identifier!("collections.abc", "Callable"),
        PyStaticExpr::List {
            elts: &[type_hint_identifier!("builtins", "str")]
        },
        type_hint_identifier!("builtins", "object")
    );

    fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
        if object.is_callable() {
            Ok(Self(object.to_owned().unbind()))
        } else {
            Err(crate::data::wrong_type(&object, "a callable"))
        }
    }
}

/// Defines an option whose value is one of two strings.
macro_rules! choice {
    ($(#[$doc:meta])* $type:ident, $first:ident = $first_word:literal, $second:ident = $second_word:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq)]
        pub(crate) enum $type {
            $first,
            $second,
        }

        impl $type {
            /// Returns the option's string.
            #[allow(dead_code, reason = "not every option is converted back to a string")]
            pub(crate) fn word(self) -> &'static str {
                match self {
                    Self::$first => $first_word,
                    Self::$second => $second_word,
                }
            }
        }

        impl FromPyObject<'_, '_> for $type {
            type Error = PyErr;

            const INPUT_TYPE: PyStaticExpr = type_hint_subscript!(
                type_hint_identifier!("typing", "Literal"),
                PyStaticExpr::Constant {
                    value: PyStaticConstant::Str($first_word)
                },
                PyStaticExpr::Constant {
                    value: PyStaticConstant::Str($second_word)
                }
            );

            fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
                match &*object.extract::<Cow<'_, str>>()? {
                    $first_word => Ok(Self::$first),
                    $second_word => Ok(Self::$second),
                    other => Err(PyValueError::new_err(format!(
                        "expected {:?} or {:?}, found {other:?}",
                        $first_word, $second_word
                    ))),
                }
            }
        }
    };
}

choice!(
    /// The Python type that RESP3 maps become.
    Maps,
    Dict = "dict",
    Pairs = "pairs"
);
choice!(
    /// The Python type that RESP3 sets become.
    Sets,
    List = "list",
    Set = "set"
);
