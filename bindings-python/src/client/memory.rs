//! Views of the bytes inside `str` and `bytes` objects, which sockets write from and read into.

use std::ffi::c_int;
use std::ptr;

use pyo3::ffi;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyMemoryView};

use crate::data;

/// A `bytes` object that is being filled. Python code sees only its unfilled end, in order to write there.
///
/// Its memory is not initialized, so the system provides the pages only as they are filled.
pub(super) struct Unfinished {
    bytes: Py<PyBytes>,
    length: usize,
    filled: usize,
}

impl Unfinished {
    /// Allocates `length` bytes, or returns `None` if the system refuses.
    pub(super) fn new(py: Python<'_>, length: usize) -> Option<Self> {
        let size = ffi::Py_ssize_t::try_from(length).ok()?;
        // SAFETY: without a source, the call returns a new, uninitialized `bytes`, or NULL.
        let bytes = unsafe {
            let bytes = Bound::from_owned_ptr_or_err(py, ffi::PyBytes_FromStringAndSize(ptr::null(), size));
            bytes.ok()?.cast_into_unchecked().unbind()
        };
        Some(Self {
            bytes,
            length,
            filled: 0,
        })
    }

    /// Empties it for another string, or returns `None` if its allocation is smaller than `length`.
    pub(super) fn reused(self, py: Python<'_>, length: usize) -> Option<Self> {
        (length <= self.capacity(py)).then_some(Self {
            length,
            filled: 0,
            ..self
        })
    }

    /// Copies as much of `data` as is missing, and returns the rest.
    pub(super) fn append<'a>(&mut self, py: Python<'_>, data: &'a [u8]) -> &'a [u8] {
        let (taken, rest) = data.split_at(data.len().min(self.missing()));
        // SAFETY: `missing` bytes follow the filled ones, and `copy` allows an overlap.
        unsafe { ptr::copy(taken.as_ptr(), self.start(py).add(self.filled), taken.len()) };
        self.filled += taken.len();
        rest
    }

    /// Returns a writable view of the missing bytes. It must not be used after [`advance`](Self::advance).
    pub(super) fn unfilled<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyMemoryView>> {
        let memory = Memory {
            _owner: self.bytes.clone_ref(py).into_any(),
            start: self.start(py).wrapping_add(self.filled),
            length: self.missing(),
            is_read_only: false,
        };
        PyMemoryView::from(Bound::new(py, memory)?.as_any())
    }

    /// Records that `count` bytes were written to [`unfilled`](Self::unfilled).
    pub(super) fn advance(&mut self, count: usize) {
        self.filled += count.min(self.missing());
    }

    pub(super) fn missing(&self) -> usize {
        self.length - self.filled
    }

    pub(super) fn capacity(&self, py: Python<'_>) -> usize {
        // SAFETY: the object is a live `bytes`, whose size is not negative.
        unsafe { ffi::PyBytes_Size(self.bytes.bind(py).as_ptr()) as usize }
    }

    pub(super) fn filled(&self, py: Python<'_>) -> &[u8] {
        // SAFETY: the first `filled` bytes were written, and no view covers them any more.
        unsafe { std::slice::from_raw_parts(self.start(py), self.filled) }
    }

    /// Returns the filled bytes, without a copy if they are the whole allocation.
    pub(super) fn into_bytes(self, py: Python<'_>) -> Bound<'_, PyBytes> {
        match self.filled == self.capacity(py) {
            true => self.bytes.into_bound(py),
            false => PyBytes::new(py, self.filled(py)),
        }
    }

    fn start(&self, py: Python<'_>) -> *mut u8 {
        // SAFETY: the object is a live `bytes`.
        unsafe { ffi::PyBytes_AsString(self.bytes.bind(py).as_ptr()).cast() }
    }
}

/// Returns an object that a socket can write: `value` itself if it is `bytes`, or a view of the UTF-8 of a `str`.
pub(super) fn as_buffer<'py>(value: &Bound<'py, PyAny>) -> PyResult<Bound<'py, PyAny>> {
    if value.is_exact_instance_of::<PyBytes>() {
        return Ok(value.clone());
    }
    let bytes = data::fixed(value.as_borrowed())?.ok_or_else(|| data::wrong_type(value, "bytes or str"))?;
    let memory = Memory {
        _owner: value.clone().unbind(),
        start: bytes.as_ptr().cast_mut(),
        length: bytes.len(),
        is_read_only: true,
    };
    PyMemoryView::from(Bound::new(value.py(), memory)?.as_any()).map(Bound::into_any)
}

/// Exports a range of bytes that live as long as their owner, and never move.
#[pyclass(frozen, module = "quorate._quorate")]
struct Memory {
    _owner: Py<PyAny>,
    start: *mut u8,
    length: usize,
    is_read_only: bool,
}

// SAFETY: the pointer is only passed to Python, and the owner keeps it valid on every thread.
unsafe impl Send for Memory {}
// SAFETY: no field changes.
unsafe impl Sync for Memory {}

#[pymethods]
impl Memory {
    unsafe fn __getbuffer__(slf: Bound<'_, Self>, view: *mut ffi::Py_buffer, flags: c_int) -> PyResult<()> {
        let memory = slf.get();
        let (start, length) = (memory.start.cast(), memory.length as ffi::Py_ssize_t);
        // SAFETY: Python supplies `view`, which takes a reference to this object, and so to the memory's owner.
        match unsafe { ffi::PyBuffer_FillInfo(view, slf.as_ptr(), start, length, memory.is_read_only.into(), flags) } {
            0 => Ok(()),
            _ => Err(PyErr::fetch(slf.py())),
        }
    }
}
