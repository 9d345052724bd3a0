//! Byte arguments, which accept any buffer or a `str` as UTF-8, and the macros for other conversions.

use std::ffi::c_char;
use std::slice;

use pyo3::buffer::PyBuffer;
use pyo3::exceptions::{PyTypeError, PyUnicodeEncodeError};
use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::types::PyBytes;
use pyo3::{ffi, type_hint_identifier, type_hint_subscript, type_hint_union};

/// The bytes of an argument, borrowed for the duration of the call.
pub(crate) enum Data<'a> {
    /// Borrowed from an immutable object that the caller keeps alive: `bytes` or `str`.
    Fixed(&'a [u8]),
    /// Borrowed from any other object through the buffer protocol, which keeps them from being moved or freed.
    Held(Held),
    /// Copied from a `str` with surrogate escapes.
    Escaped(Vec<u8>),
}

/// A buffer that is released when dropped.
pub(crate) struct Held(Box<ffi::Py_buffer>);

impl Data<'_> {
    /// Returns the bytes.
    #[inline]
    pub(crate) fn as_slice(&self) -> &[u8] {
        match self {
            Self::Fixed(bytes) => bytes,
            Self::Held(held) => held.as_slice(),
            Self::Escaped(bytes) => bytes,
        }
    }
}

impl Held {
    fn as_slice(&self) -> &[u8] {
        let length = usize::try_from(self.0.len).unwrap_or(0);
        if length == 0 {
            return &[];
        }
        // SAFETY: the exporter keeps `buf` readable for `len` bytes until the release in `drop`. Another Python thread
        // may change the bytes meanwhile, as for any user of the buffer protocol, so no caller relies on reading the
        // same byte twice.
        unsafe { slice::from_raw_parts(self.0.buf.cast::<u8>(), length) }
    }
}

impl Drop for Held {
    fn drop(&mut self) {
        // SAFETY: `get` filled the buffer, and `Held` lives within one call from Python, so the thread is attached.
        unsafe { ffi::PyBuffer_Release(&mut *self.0) }
    }
}

impl<'a, 'py> Data<'a> {
    /// Returns the bytes of `object`, or `None` without setting an exception if it is neither a buffer nor a `str`.
    ///
    /// # Errors
    /// `UnicodeEncodeError` for a `str` with lone surrogates that do not escape a byte.
    #[inline]
    pub(crate) fn get(object: Borrowed<'a, 'py, PyAny>) -> PyResult<Option<Self>> {
        if let Some(bytes) = fixed(object)? {
            return Ok(Some(Self::Fixed(bytes)));
        }
        let pointer = object.as_ptr();
        // SAFETY: `object` is alive, and the buffer is released when `Held` is dropped.
        unsafe {
            if ffi::PyUnicode_Check(pointer) != 0 {
                return escaped(object).map(Some);
            }
            if ffi::PyObject_CheckBuffer(pointer) == 0 {
                return Ok(None);
            }
            let mut buffer = Box::new(ffi::Py_buffer::new());
            if ffi::PyObject_GetBuffer(pointer, &mut *buffer, ffi::PyBUF_SIMPLE) != 0 {
                return Err(PyErr::fetch(object.py()));
            }
            Ok(Some(Self::Held(Held(buffer))))
        }
    }
}

/// Encodes a `str` with lone surrogates. `os.fsdecode` and the error handler `surrogateescape` represent invalid UTF-8
/// that way, so this restores the original bytes.
#[cold]
fn escaped<'a>(object: Borrowed<'_, '_, PyAny>) -> PyResult<Data<'a>> {
    // SAFETY: `object` is a live `str` and both names are NUL-terminated. The call returns a new `bytes` or NULL.
    let bytes = unsafe {
        let bytes = ffi::PyUnicode_AsEncodedString(object.as_ptr(), c"utf-8".as_ptr(), c"surrogateescape".as_ptr());
        Bound::from_owned_ptr_or_err(object.py(), bytes)?
    };
    Ok(Data::Escaped(bytes.cast::<PyBytes>()?.as_bytes().to_vec()))
}

/// Returns the bytes of a `bytes` or `str` object. Returns `None` for other objects, and for a `str` with surrogates.
#[inline(always)]
pub(crate) fn fixed<'a>(object: Borrowed<'a, '_, PyAny>) -> PyResult<Option<&'a [u8]>> {
    let pointer = object.as_ptr();
    let mut length: ffi::Py_ssize_t = 0;
    // SAFETY: `pointer` is alive for 'a, and its type is checked before each call. Neither `bytes` nor the cached UTF-8
    // of a `str` changes or moves while the object lives. An object's length is never negative.
    unsafe {
        let class = ffi::Py_TYPE(pointer);
        let start: *const c_char = if class == &raw mut ffi::PyBytes_Type {
            length = ffi::PyBytes_Size(pointer);
            ffi::PyBytes_AsString(pointer)
        } else if class == &raw mut ffi::PyUnicode_Type || ffi::PyUnicode_Check(pointer) != 0 {
            ffi::PyUnicode_AsUTF8AndSize(pointer, &mut length)
        } else {
            return Ok(None);
        };
        if start.is_null() {
            return without_utf8(object.py());
        }
        Ok(Some(slice::from_raw_parts(start.cast(), length as usize)))
    }
}

#[cold]
fn without_utf8<'a>(py: Python<'_>) -> PyResult<Option<&'a [u8]>> {
    match PyErr::fetch(py) {
        error if error.is_instance_of::<PyUnicodeEncodeError>(py) => Ok(None),
        error => Err(error),
    }
}

const BUFFER: PyStaticExpr = <PyBuffer<u8> as FromPyObject<'static, 'static>>::INPUT_TYPE;
const DATA: PyStaticExpr = type_hint_union!(BUFFER, type_hint_identifier!("builtins", "str"));

impl<'a, 'py> FromPyObject<'a, 'py> for Data<'a> {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = DATA;

    #[inline]
    fn extract(object: Borrowed<'a, 'py, PyAny>) -> PyResult<Self> {
        Self::get(object)?.ok_or_else(|| wrong_type(&object, "bytes-like or str"))
    }
}

/// Returns the `TypeError` for an object that is not of the `expected` type.
#[cold]
pub(crate) fn wrong_type(object: &Bound<'_, PyAny>, expected: &str) -> PyErr {
    match object.get_type().qualname() {
        Ok(name) => PyTypeError::new_err(format!("expected {expected}, found {name}")),
        Err(error) => error,
    }
}

/// An iterable of keys, or of other byte strings.
pub(crate) struct Keys<'py>(pub(crate) Bound<'py, PyAny>);

impl<'py> FromPyObject<'_, 'py> for Keys<'py> {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = type_hint_subscript!(type_hint_identifier!("collections.abc", "Iterable"), DATA);

    fn extract(object: Borrowed<'_, 'py, PyAny>) -> PyResult<Self> {
        // A single string is iterable too, but passing one is always a mistake.
        if Data::get(object)?.is_some() {
            return Err(PyTypeError::new_err("expected an iterable of keys, found one key"));
        }
        Ok(Self(object.to_owned()))
    }
}

impl<'py> Keys<'py> {
    /// Returns the keys as a tuple, which other code cannot modify.
    pub(crate) fn to_tuple(&self) -> PyResult<Bound<'py, pyo3::types::PyTuple>> {
        // SAFETY: `PySequence_Tuple` accepts any live object, and returns a new tuple or NULL.
        unsafe {
            Bound::from_owned_ptr_or_err(self.0.py(), ffi::PySequence_Tuple(self.0.as_ptr()))
                .map(|tuple| tuple.cast_into_unchecked())
        }
    }

    /// Copies the bytes of each item.
    pub(crate) fn to_vecs(&self) -> PyResult<Vec<Vec<u8>>> {
        let copy = |item: Bound<'_, PyAny>| Ok(item.extract::<Data<'_>>()?.as_slice().to_vec());
        self.to_tuple()?.iter().map(copy).collect()
    }
}

/// Implements `IntoPyObject` for a wrapper of a Python object, to give it a more precise type in the stubs.
macro_rules! typed_result {
    ($type:ident, $target:ty, $hint:expr) => {
        impl<'py> IntoPyObject<'py> for $type<'py> {
            type Target = $target;
            type Output = Bound<'py, $target>;
            type Error = std::convert::Infallible;

            const OUTPUT_TYPE: PyStaticExpr = $hint;

            fn into_pyobject(self, _: Python<'py>) -> Result<Self::Output, Self::Error> {
                Ok(self.0)
            }
        }
    };
}
pub(crate) use typed_result;

/// Implements `IntoPyObject` for a wrapper of a core value, which becomes an instance of the given Python class.
macro_rules! convert_to_python {
    ($type:ident($core:ty), $module:literal, $class:literal, |$py:ident, $value:ident| $build:expr) => {
        impl<'py> IntoPyObject<'py> for $type {
            type Target = PyAny;
            type Output = Bound<'py, PyAny>;
            type Error = PyErr;

            const OUTPUT_TYPE: PyStaticExpr = type_hint_identifier!($module, $class);

            fn into_pyobject(self, $py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
                let $value: $core = self.0;
                $build
            }
        }
    };
}
pub(crate) use convert_to_python;

/// Implements `FromPyObject` for a wrapper of a core value, which is read from an instance of the given Python class.
macro_rules! convert_from_python {
    ($type:ident, $module:literal, $class:literal, |$object:ident| $read:expr) => {
        impl FromPyObject<'_, '_> for $type {
            type Error = PyErr;

            const INPUT_TYPE: PyStaticExpr = type_hint_identifier!($module, $class);

            fn extract($object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
                let class = $object.py().import($module)?.getattr($class)?;
                if !$object.is_instance(&class)? {
                    return Err(crate::data::wrong_type(&$object, $class));
                }
                Ok(Self($read))
            }
        }
    };
}
pub(crate) use convert_from_python;

/// Looks up a Python string in a table of enum values. `class` names the enum in errors.
pub(crate) fn word<T: Copy>(object: &Bound<'_, PyAny>, class: &str, words: &[(&str, T)]) -> PyResult<T> {
    let word = object
        .extract::<std::borrow::Cow<'_, str>>()
        .map_err(|_| wrong_type(object, class))?;
    let found = words.iter().find(|(known, _)| *known == word);
    found
        .map(|&(_, value)| value)
        .ok_or_else(|| pyo3::exceptions::PyValueError::new_err(format!("expected a {class}, found {word:?}")))
}

/// Defines a wrapper of a returned `str`, whose type in the stubs is a `Literal` of its possible values.
macro_rules! word_out {
    ($type:ident, $($word:literal),+ $(,)?) => {
        pub(crate) struct $type(&'static str);

        impl<'py> IntoPyObject<'py> for $type {
            type Target = pyo3::types::PyString;
            type Output = Bound<'py, pyo3::types::PyString>;
            type Error = std::convert::Infallible;

            const OUTPUT_TYPE: pyo3::inspect::PyStaticExpr = pyo3::type_hint_subscript!(
                pyo3::type_hint_identifier!("typing", "Literal"),
                $(pyo3::inspect::PyStaticExpr::Constant { value: pyo3::inspect::PyStaticConstant::Str($word) }),+
            );

            fn into_pyobject(self, py: Python<'py>) -> Result<Self::Output, Self::Error> {
                self.0.into_pyobject(py)
            }
        }
    };
}
pub(crate) use word_out;

/// Defines the value of a `__match_args__`. Type checkers need its field names as literal types.
macro_rules! match_args {
    ($type:ident, $($name:literal),+) => {
        pub(crate) struct $type;

        impl<'py> IntoPyObject<'py> for $type {
            type Target = pyo3::types::PyTuple;
            type Output = Bound<'py, pyo3::types::PyTuple>;
            type Error = PyErr;

            const OUTPUT_TYPE: pyo3::inspect::PyStaticExpr = pyo3::type_hint_subscript!(
                pyo3::type_hint_identifier!("builtins", "tuple"),
                $(pyo3::type_hint_subscript!(
                    pyo3::type_hint_identifier!("typing", "Literal"),
                    pyo3::inspect::PyStaticExpr::Constant { value: pyo3::inspect::PyStaticConstant::Str($name) }
                )),+
            );

            fn into_pyobject(self, py: Python<'py>) -> PyResult<Bound<'py, pyo3::types::PyTuple>> {
                pyo3::types::PyTuple::new(py, [$($name),+])
            }
        }
    };
}
pub(crate) use match_args;
