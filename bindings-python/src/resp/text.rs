//! Decodes byte strings to `str`.

use std::ffi::{CStr, CString, c_char};

use pyo3::exceptions::{PyLookupError, PyValueError};
use pyo3::prelude::*;
use pyo3::{ffi, intern};

/// A codec and its error handler.
pub(super) struct Text {
    codec: Codec,
    errors: CString,
}

enum Codec {
    Utf8,
    Other(CString),
}

impl Text {
    /// Looks up the codec and the error handler.
    ///
    /// # Errors
    /// `LookupError` for an unknown codec, one that is not a text encoding, or an unknown error handler.
    pub(super) fn new(py: Python<'_>, encoding: &str, errors: &str) -> PyResult<Self> {
        let codecs = py.import("codecs")?;
        let codec = codecs.call_method1(intern!(py, "lookup"), (encoding,))?;
        let is_text = codec.getattr_opt(intern!(py, "_is_text_encoding"))?;
        if is_text.is_some_and(|is_text| !is_text.is_truthy().unwrap_or(true)) {
            return Err(PyLookupError::new_err(format!("{encoding:?} is not a text encoding")));
        }
        check_errors(py, errors)?;
        let name: String = codec.getattr(intern!(py, "name"))?.extract()?;
        Ok(Self {
            codec: if name == "utf-8" {
                Codec::Utf8
            } else {
                Codec::Other(c_string(&name)?)
            },
            errors: c_string(errors)?,
        })
    }

    /// Like [`new`](Self::new), but returns `None` without an encoding. It still checks the error handler, which
    /// defaults to `"strict"`.
    ///
    /// # Errors
    /// Those of [`new`](Self::new).
    pub(super) fn optional(py: Python<'_>, encoding: Option<&str>, errors: Option<&str>) -> PyResult<Option<Self>> {
        let errors = errors.unwrap_or("strict");
        match encoding {
            Some(encoding) => Self::new(py, encoding, errors).map(Some),
            None => check_errors(py, errors).map(|()| None),
        }
    }

    /// Returns a new `str`, or null with an exception set.
    #[inline]
    pub(super) fn decode(&self, _: Python<'_>, bytes: &[u8]) -> *mut ffi::PyObject {
        let (start, length) = (bytes.as_ptr().cast(), bytes.len() as ffi::Py_ssize_t);
        // SAFETY: `start` points to `length` bytes, and the names are NUL-terminated.
        unsafe {
            match &self.codec {
                // CPython's decoder has a fast path that copies ASCII eight bytes at a time.
                Codec::Utf8 => ffi::PyUnicode_DecodeUTF8(start, length, self.errors.as_ptr()),
                Codec::Other(name) => ffi::PyUnicode_Decode(start, length, name.as_ptr(), self.errors.as_ptr()),
            }
        }
    }
}

/// # Errors
/// `LookupError` for an unknown error handler.
pub(super) fn check_errors(py: Python<'_>, errors: &str) -> PyResult<()> {
    py.import("codecs")?
        .call_method1(intern!(py, "lookup_error"), (errors,))
        .map(drop)
}

fn c_string(name: &str) -> PyResult<CString> {
    CString::new(name).map_err(|_| PyValueError::new_err("embedded null character"))
}

/// Decodes UTF-8 to a new `str`. Invalid bytes become lone surrogates, so nothing is lost (PEP 383).
pub(super) fn escaped(py: Python<'_>, bytes: &[u8]) -> *mut ffi::PyObject {
    utf8(py, bytes, c"surrogateescape")
}

/// Decodes UTF-8 to a new `str`. Invalid bytes become U+FFFD.
pub(super) fn replaced(py: Python<'_>, bytes: &[u8]) -> *mut ffi::PyObject {
    utf8(py, bytes, c"replace")
}

fn utf8(_: Python<'_>, bytes: &[u8], errors: &CStr) -> *mut ffi::PyObject {
    // SAFETY: the pointer and length are those of `bytes`, and `errors` is NUL-terminated.
    unsafe {
        ffi::PyUnicode_DecodeUTF8(
            bytes.as_ptr().cast::<c_char>(),
            bytes.len() as ffi::Py_ssize_t,
            errors.as_ptr(),
        )
    }
}
