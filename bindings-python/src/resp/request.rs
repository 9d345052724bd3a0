//! `quorate.resp.RequestDecoder` and `split_inline`: the decoding of clients' requests.

use pyo3::exceptions::PyStopIteration;
use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyList, PyMemoryView};
use pyo3::{type_hint_identifier, type_hint_subscript};
use quorate::resp;

use super::classes::{Classes, RequestLimits, need_more};
use super::tail::{self, Loan};
use crate::data::{Data, typed_result};
use crate::error;
use crate::lock::{Lock, Locked};

/// An incremental decoder of clients' requests, as in a Redis server: arrays of bulk strings, and inline commands.
///
/// Inline commands follow Redis's quoting rules. Empty requests are skipped. Iterating yields the complete requests.
///
/// - `limits`: the size limits for one request, or `None` for the default `RequestLimits`.
///
/// >>> from quorate.resp import RequestDecoder
/// >>> decoder = RequestDecoder()
/// >>> decoder.feed(b"*2\r\n$3\r\nGET\r\n$1\r\nk\r\nPING\r\n")
/// >>> decoder.poll_all()
/// [Request([b'GET', b'k'], inline=False, offset=0), Request([b'PING'], inline=True, offset=20)]
#[pyclass(frozen, module = "quorate.resp")]
pub(crate) struct RequestDecoder {
    machine: Lock<Machine>,
    /// `None` stands for the defaults.
    limits: Option<Py<PyAny>>,
}

struct Machine {
    core: resp::RequestDecoder,
    loan: Option<Loan>,
}

#[pymethods]
impl RequestDecoder {
    #[new]
    #[pyo3(signature = (*, limits=None))]
    fn new(limits: Option<RequestLimits<'_>>) -> PyResult<Self> {
        let core_limits = limits.as_ref().map(RequestLimits::to_core).transpose()?;
        Ok(Self {
            machine: Lock::new(Machine {
                core: resp::RequestDecoder::new(core_limits.unwrap_or_default()),
                loan: None,
            }),
            limits: limits.map(RequestLimits::unbind),
        })
    }

    /// Appends a copy of `data` to the input. It may be a chunk of any size. A `str` is encoded as UTF-8.
    ///
    /// After a `RequestError`, input is discarded until `reset`. Raises `BufferError` while a buffer from `reserve` is
    /// in use.
    fn feed(&self, py: Python<'_>, data: Data<'_>) -> PyResult<()> {
        self.machine(py)?.core.feed(data.as_slice());
        Ok(())
    }

    /// Returns a writable buffer of at least `n` bytes, so that a socket can be read without an intermediate copy.
    ///
    /// Call `commit` afterwards. `Decoder.reserve` has the details.
    fn reserve<'py>(slf: &Bound<'py, Self>, n: usize) -> PyResult<Bound<'py, PyMemoryView>> {
        let mut machine = slf.get().machine.lock(slf.py())?;
        tail::check_size(n)?;
        if let Some(loan) = &machine.loan {
            loan.end(slf.py())?;
        }
        machine.loan = None;
        let (loan, view) = Loan::new(slf.as_any().clone(), machine.core.reserve(n))?;
        machine.loan = Some(loan);
        Ok(view)
    }

    /// Adds the first `n` bytes of the buffer from `reserve` to the input, and releases the buffer.
    ///
    /// Raises `CommitError` if `n` exceeds the buffer's size, and `BufferError` if another view of the buffer is in
    /// use.
    fn commit(&self, py: Python<'_>, n: usize) -> PyResult<()> {
        let mut machine = self.machine.lock(py)?;
        let machine = &mut *machine;
        Loan::commit(&mut machine.loan, py, n, || machine.core.commit(n))
    }

    /// Returns the next `Request`, or the falsy `NEED_MORE` if none is complete.
    ///
    /// Raises `RequestError` if the input is not a request or exceeds a limit, and again at every call until `reset`.
    fn poll<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        let request = self.machine(py)?.poll(py)?;
        match request {
            Some(request) => Ok(request),
            None => need_more(py),
        }
    }

    /// Returns a list of all complete requests, in order.
    ///
    /// Raises `RequestError` like `poll`. If valid requests precede the error, it returns those, and the next call
    /// raises.
    fn poll_all<'py>(&self, py: Python<'py>) -> PyResult<Requests<'py>> {
        let mut machine = self.machine(py)?;
        let requests = PyList::empty(py);
        loop {
            match machine.poll(py) {
                Ok(Some(request)) => requests.append(request)?,
                Err(error) if requests.is_empty() => return Err(error),
                Ok(None) | Err(_) => return Ok(Requests(requests)),
            }
        }
    }

    /// Returns the decoder itself. Iterating over it yields the complete requests.
    fn __iter__(slf: PyRef<'_, Self>) -> PyRef<'_, Self> {
        slf
    }

    fn __next__<'py>(&self, py: Python<'py>) -> PyResult<OneRequest<'py>> {
        let request = self.machine(py)?.poll(py)?;
        match request {
            Some(request) => Ok(OneRequest(request)),
            None => Err(PyStopIteration::new_err(())),
        }
    }

    /// Discards all input and any error, as for a new connection. Offsets start at 0 again.
    ///
    /// Raises `BufferError` while a buffer from `reserve` is in use.
    fn reset(&self, py: Python<'_>) -> PyResult<()> {
        self.machine(py)?.core.reset();
        Ok(())
    }

    /// Whether the client has authenticated. Until you set this, much smaller limits apply to its requests, as in
    /// Redis.
    #[getter]
    fn authenticated(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.machine.lock(py)?.core.limits().authenticated)
    }

    #[setter]
    fn set_authenticated(&self, py: Python<'_>, authenticated: bool) -> PyResult<()> {
        self.machine.lock(py)?.core.set_authenticated(authenticated);
        Ok(())
    }

    /// The minimum number of further bytes needed to finish the next part of a request: at least 1, or 0 after an
    /// error.
    #[getter]
    fn needed(&self, py: Python<'_>) -> PyResult<usize> {
        Ok(self.machine.lock(py)?.core.needed())
    }

    /// The number of bytes that were fed and not yet returned as requests.
    #[getter]
    fn buffered(&self, py: Python<'_>) -> PyResult<usize> {
        Ok(self.machine.lock(py)?.core.buffered())
    }

    /// The number of bytes that were returned as requests since the decoder was created or reset.
    #[getter]
    fn offset(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.machine.lock(py)?.core.offset())
    }

    /// The `RequestError` that every poll raises until `reset`, or `None` if there is none.
    #[getter]
    fn error<'py>(&self, py: Python<'py>) -> PyResult<Option<RequestFailure<'py>>> {
        let error = self.machine.lock(py)?.core.error().cloned();
        Ok(error.map(|error| RequestFailure(error::request(&error).into_value(py).into_bound(py).into_any())))
    }

    /// Returns a 64-bit hash of the decoder's state, which is the same on every platform and in every language.
    fn state_hash(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.machine(py)?.core.state_hash())
    }

    /// The `RequestLimits` that the decoder was created with.
    #[getter]
    fn limits<'py>(&self, py: Python<'py>) -> PyResult<RequestLimits<'py>> {
        RequestLimits::or_default(py, self.limits.as_ref())
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let machine = self.machine.lock(py)?;
        let core = &machine.core;
        Ok(match core.error() {
            Some(error) => format!("<RequestDecoder offset={} error={}>", core.offset(), error.code()),
            None => format!("<RequestDecoder offset={} buffered={}>", core.offset(), core.buffered()),
        })
    }
}

impl RequestDecoder {
    /// Locks the machine for a call that moves input.
    ///
    /// # Errors
    /// `BufferError` while a buffer from `reserve` is in use.
    #[inline]
    fn machine(&self, py: Python<'_>) -> PyResult<Locked<'_, Machine>> {
        let mut machine = self.machine.lock(py)?;
        Loan::check_ended(&mut machine.loan)?;
        Ok(machine)
    }
}

impl Machine {
    fn poll<'py>(&mut self, py: Python<'py>) -> PyResult<Option<Bound<'py, PyAny>>> {
        let Some(request) = self.core.poll().map_err(|error| error::request(&error))? else {
            return Ok(None);
        };
        let arguments = PyList::new(
            py,
            request
                .args()
                .map(|argument| PyBytes::new(py, argument))
                .collect::<Vec<_>>(),
        )?;
        let class = Classes::get(py)?.request.bind(py);
        class
            .call1((arguments, request.is_inline(), request.offset()))
            .map(Some)
    }
}

/// Splits a line into arguments as a Redis server and redis-cli do: at white space, except inside quotes.
///
/// Double quotes support escapes, as in ``"\x00\n"``; single quotes only escape a quote. Raises `UnbalancedQuotes` if a
/// quote is not closed, or if a closing quote is not followed by white space.
///
/// >>> from quorate.resp import split_inline
/// >>> split_inline(r'set "a\x62c" hello')
/// [b'set', b'abc', b'hello']
#[pyfunction]
pub(crate) fn split_inline<'py>(py: Python<'py>, line: Data<'_>) -> PyResult<Arguments<'py>> {
    let arguments = resp::split_inline(line.as_slice()).map_err(error::unbalanced_quotes)?;
    let arguments = arguments.iter().map(|argument| PyBytes::new(py, argument));
    Ok(Arguments(PyList::new(py, arguments)?))
}

const LIST: PyStaticExpr = type_hint_identifier!("builtins", "list");
const REQUEST: PyStaticExpr = type_hint_identifier!("quorate._records.resp", "Request");

/// `list[bytes]`
pub(crate) struct Arguments<'py>(Bound<'py, PyList>);
/// `list[Request]`
pub(crate) struct Requests<'py>(Bound<'py, PyList>);
/// `Request`
pub(crate) struct OneRequest<'py>(Bound<'py, PyAny>);

/// `RequestError`
pub(crate) struct RequestFailure<'py>(Bound<'py, PyAny>);

typed_result!(
    Arguments,
    PyList,
    type_hint_subscript!(LIST, type_hint_identifier!("builtins", "bytes"))
);
typed_result!(Requests, PyList, type_hint_subscript!(LIST, REQUEST));
typed_result!(OneRequest, PyAny, REQUEST);
typed_result!(
    RequestFailure,
    PyAny,
    type_hint_identifier!("quorate._errors", "RequestError")
);
