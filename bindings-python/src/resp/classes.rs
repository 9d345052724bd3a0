//! The cached RESP classes that are defined in Python.

use pyo3::inspect::PyStaticExpr;
use pyo3::intern;
use pyo3::prelude::*;
use pyo3::sync::PyOnceLock;
use pyo3::types::{PyList, PyType};
use pyo3::{type_hint_identifier, type_hint_subscript};
use quorate::resp;

use crate::data::typed_result;
use crate::error;

/// The classes for values that have no matching built-in type.
pub(super) struct Classes {
    pub(super) pairs: Py<PyType>,
    pub(super) push: Py<PyType>,
    pub(super) verbatim: Py<PyType>,
    pub(super) verbatim_str: Py<PyType>,
    pub(super) reply_error: Py<PyType>,
    pub(super) request: Py<PyType>,
}

impl Classes {
    /// Returns the classes. The first call imports their modules.
    #[inline]
    pub(super) fn get(py: Python<'_>) -> PyResult<&Self> {
        static CLASSES: PyOnceLock<Classes> = PyOnceLock::new();
        cached(py, &CLASSES, |py| {
            let replies = py.import("quorate._replies")?;
            Ok(Self {
                pairs: class(&replies, "Pairs")?,
                push: class(&replies, "Push")?,
                verbatim: class(&replies, "Verbatim")?,
                verbatim_str: class(&replies, "VerbatimStr")?,
                reply_error: class(py.import("quorate._errors")?.as_any(), "ReplyError")?,
                request: class(&replies, "Request")?,
            })
        })
    }
}

/// The classes that the default settings do not need. Their module is slow to import.
pub(super) struct RareClasses {
    pub(super) attributed: Py<PyType>,
    limits: Py<PyType>,
    request_limits: Py<PyType>,
    kind: Py<PyType>,
    token: Py<PyType>,
}

impl RareClasses {
    /// Returns the classes. The first call imports their module.
    pub(super) fn get(py: Python<'_>) -> PyResult<&Self> {
        static CLASSES: PyOnceLock<RareClasses> = PyOnceLock::new();
        cached(py, &CLASSES, |py| {
            let values = py.import("quorate._records.resp")?;
            Ok(Self {
                attributed: class(&values, "Attributed")?,
                limits: class(&values, "Limits")?,
                request_limits: class(&values, "RequestLimits")?,
                kind: class(&values, "Kind")?,
                token: class(&values, "Token")?,
            })
        })
    }

    /// Converts a token to a Python `Token`.
    fn token<'py>(&self, py: Python<'py>, token: &resp::Token) -> PyResult<Bound<'py, PyAny>> {
        self.token.bind(py).call1((
            self.kind.bind(py).call1((token.kind.name(),))?,
            token.streamed,
            token.offset,
            token.depth,
            token.header,
            token.length,
            token.elements,
            token.size,
        ))
    }
}

/// Imports all classes that replies can have. An import that failed while a reply is built would lose that reply.
pub(super) fn load_reply_classes(py: Python<'_>, has_attributes: bool) -> PyResult<()> {
    Classes::get(py)?;
    if has_attributes {
        RareClasses::get(py)?;
    }
    Ok(())
}

/// Returns `NEED_MORE`.
#[inline]
pub(super) fn need_more(py: Python<'_>) -> PyResult<Bound<'_, PyAny>> {
    static VALUE: PyOnceLock<Py<PyAny>> = PyOnceLock::new();
    let value = cached(py, &VALUE, |py| {
        Ok(py.import("quorate._need_more")?.getattr("NEED_MORE")?.unbind())
    })?;
    Ok(value.bind(py).clone())
}

/// Returns the cell's value, which `make` provides at first. Unlike `get_or_try_init`, it holds no lock during `make`:
/// a signal handler or a forked child would wait for that lock for ever.
#[inline]
fn cached<T>(
    py: Python<'_>,
    cell: &'static PyOnceLock<T>,
    make: fn(Python<'_>) -> PyResult<T>,
) -> PyResult<&'static T> {
    if let Some(value) = cell.get(py) {
        return Ok(value);
    }
    let value = make(py)?;
    Ok(cell.get_or_init(py, || value))
}

fn class(module: &Bound<'_, PyAny>, name: &str) -> PyResult<Py<PyType>> {
    Ok(module.getattr(name)?.cast_into::<PyType>()?.unbind())
}

/// `list[Token]`
pub(crate) struct Tokens<'py>(pub(super) Bound<'py, PyList>);

typed_result!(
    Tokens,
    PyList,
    type_hint_subscript!(
        type_hint_identifier!("builtins", "list"),
        type_hint_identifier!("quorate._records.resp", "Token")
    )
);

impl<'py> Tokens<'py> {
    pub(super) fn of(py: Python<'py>, tokens: &[resp::Token]) -> PyResult<Self> {
        let classes = RareClasses::get(py)?;
        let tokens = tokens.iter().map(|token| classes.token(py, token));
        PyList::new(py, tokens.collect::<PyResult<Vec<_>>>()?).map(Self)
    }
}

/// A Python `Limits`, as an argument or a result.
pub(crate) struct Limits<'py>(Bound<'py, PyAny>);

/// A Python `RequestLimits`, as an argument or a result.
pub(crate) struct RequestLimits<'py>(Bound<'py, PyAny>);

impl Limits<'_> {
    pub(super) fn to_core(&self) -> PyResult<resp::Limits> {
        let py = self.0.py();
        let max_depth: Option<u64> = self.0.getattr(intern!(py, "max_depth"))?.extract()?;
        let max_line = match self.0.getattr(intern!(py, "_has_default_line"))?.extract()? {
            true => Some(resp::Limits::DEFAULT_LINE),
            false => self.0.getattr(intern!(py, "max_line"))?.extract()?,
        };
        Ok(resp::Limits {
            // No reply that fits in memory is nested deeper than `u32::MAX`.
            max_depth: max_depth.map(|depth| u32::try_from(depth).unwrap_or(u32::MAX)),
            max_bulk: self.0.getattr(intern!(py, "max_bulk"))?.extract()?,
            max_line,
            max_elements: self.0.getattr(intern!(py, "max_elements"))?.extract()?,
            max_reply: self.0.getattr(intern!(py, "max_reply"))?.extract()?,
        })
    }
}

impl RequestLimits<'_> {
    pub(super) fn to_core(&self) -> PyResult<resp::RequestLimits> {
        let py = self.0.py();
        Ok(resp::RequestLimits {
            max_args: self.0.getattr(intern!(py, "max_args"))?.extract()?,
            max_bulk: self.0.getattr(intern!(py, "max_bulk"))?.extract()?,
            max_line: self.0.getattr(intern!(py, "max_line"))?.extract()?,
            authenticated: self.0.getattr(intern!(py, "authenticated"))?.extract()?,
        })
    }
}

/// Implements the conversions for a wrapper of a settings class of `quorate._records.resp`.
macro_rules! settings {
    ($type:ident, $class:ident, $name:literal) => {
        impl<'py> $type<'py> {
            /// Returns the Python object.
            pub(super) fn unbind(self) -> Py<PyAny> {
                self.0.unbind()
            }

            /// Wraps a stored Python object, or creates the defaults if none was given.
            pub(super) fn or_default(py: Python<'py>, given: Option<&Py<PyAny>>) -> PyResult<Self> {
                match given {
                    Some(given) => Ok(Self(given.bind(py).clone())),
                    None => Ok(Self(RareClasses::get(py)?.$class.bind(py).call0()?)),
                }
            }
        }

        impl<'py> FromPyObject<'_, 'py> for $type<'py> {
            type Error = PyErr;

            const INPUT_TYPE: PyStaticExpr = type_hint_identifier!("quorate._records.resp", $name);

            fn extract(object: Borrowed<'_, 'py, PyAny>) -> PyResult<Self> {
                if object.is_instance(RareClasses::get(object.py())?.$class.bind(object.py()))? {
                    Ok(Self(object.to_owned()))
                } else {
                    Err(crate::data::wrong_type(&object, $name))
                }
            }
        }

        typed_result!(
            $type,
            PyAny,
            type_hint_identifier!("quorate._records.resp", $name)
        );
    };
}

settings!(Limits, limits, "Limits");
settings!(RequestLimits, request_limits, "RequestLimits");

/// The `ProtocolError` of a failed decoder, as a return value.
pub(crate) struct StickyError<'py>(Bound<'py, PyAny>);

impl<'py> StickyError<'py> {
    pub(super) fn of(py: Python<'py>, error: &resp::Error) -> Self {
        Self(error::protocol(error).into_value(py).into_bound(py).into_any())
    }
}

typed_result!(
    StickyError,
    PyAny,
    type_hint_identifier!("quorate._errors", "ProtocolError")
);
