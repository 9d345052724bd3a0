//! Converts serializable values to plain Python objects: dicts, lists, strings and numbers.

use std::borrow::Cow;
use std::fmt::Display;

use pyo3::IntoPyObjectExt;
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyDict, PyList};
pub(crate) use quorate_bindings::snake_case;
use quorate_bindings::{Builder, Container, Part, Scalar, Shape, build};
use serde::{Serialize, de, ser};

/// The options of a conversion.
#[derive(Clone, Copy)]
pub(crate) struct Style {
    /// Converts the name of a variant.
    pub(crate) variant: fn(&'static str) -> Cow<'static, str>,
    /// The field, if any, that serde sees as a list of numbers and that becomes `bytes`.
    pub(crate) bytes: Option<&'static str>,
}

impl Style {
    /// The same structure and names as the value's JSON.
    pub(crate) const JSON: Self = Self {
        variant: |name| Cow::Borrowed(name),
        bytes: None,
    };

    /// Variant names in snake case, like the values of the Python enums.
    pub(crate) const SNAKE: Self = Self {
        variant: |name| Cow::Owned(snake_case(name)),
        bytes: None,
    };
}

/// Returns the name of an enum variant, and its fields.
pub(crate) fn event<'py, T: Serialize>(
    py: Python<'py>,
    event: &T,
    style: Style,
) -> PyResult<(String, Bound<'py, PyDict>)> {
    let object = object(py, event, style)?;
    // A variant with fields is `{name: fields}`; one without is just its name.
    match object.cast::<PyDict>() {
        Ok(dict) => match dict.iter().next() {
            Some((name, fields)) => Ok((name.extract()?, fields.cast_into::<PyDict>()?)),
            None => Err(PyValueError::new_err("an event without a name")),
        },
        Err(_) => Ok((object.extract()?, PyDict::new(py))),
    }
}

/// Converts a value to Python objects.
pub(crate) fn object<'py, T: Serialize + ?Sized>(
    py: Python<'py>,
    value: &T,
    style: Style,
) -> PyResult<Bound<'py, PyAny>> {
    build(ToPython { py, style }, value).map_err(|failed| failed.0)
}

/// A Python exception, wrapped as a serde error.
#[derive(Debug)]
pub(crate) struct Failed(pub(crate) PyErr);

impl Display for Failed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        Display::fmt(&self.0, f)
    }
}

impl std::error::Error for Failed {}

impl ser::Error for Failed {
    fn custom<T: Display>(message: T) -> Self {
        Self(PyValueError::new_err(message.to_string()))
    }
}

impl de::Error for Failed {
    fn custom<T: Display>(message: T) -> Self {
        ser::Error::custom(message)
    }
}

impl From<PyErr> for Failed {
    fn from(error: PyErr) -> Self {
        Self(error)
    }
}

pub(crate) type Built<'py> = Result<Bound<'py, PyAny>, Failed>;

/// Converts a scalar to a Python object.
#[inline]
pub(crate) fn scalar<'py>(py: Python<'py>, scalar: Scalar<'_>) -> Built<'py> {
    Ok(match scalar {
        Scalar::Null => py.None().into_bound(py),
        Scalar::Bool(value) => value.into_bound_py_any(py)?,
        Scalar::Signed(value) => value.into_bound_py_any(py)?,
        Scalar::Unsigned(value) => value.into_bound_py_any(py)?,
        Scalar::Float(value) => value.into_bound_py_any(py)?,
        Scalar::Text(value) => value.into_bound_py_any(py)?,
        Scalar::Bytes(value) => PyBytes::new(py, value).into_any(),
    })
}

#[derive(Clone, Copy)]
struct ToPython<'py> {
    py: Python<'py>,
    style: Style,
}

impl<'py> Builder for ToPython<'py> {
    type Value = Bound<'py, PyAny>;
    type Error = Failed;
    type Container = Parts<'py>;

    fn scalar(self, value: Scalar<'_>) -> Built<'py> {
        scalar(self.py, value)
    }

    fn unit_variant(self, _: &'static str, variant: &'static str) -> Built<'py> {
        self.scalar(Scalar::Text(&(self.style.variant)(variant)))
    }

    fn open(self, shape: Shape) -> Parts<'py> {
        Parts {
            builder: self,
            shape,
            elements: Vec::new(),
            entries: None,
        }
    }
}

struct Parts<'py> {
    builder: ToPython<'py>,
    shape: Shape,
    /// The elements of a list, or the key that waits for its value.
    elements: Vec<Bound<'py, PyAny>>,
    entries: Option<Bound<'py, PyDict>>,
}

impl<'py> Parts<'py> {
    fn entries(&mut self) -> &Bound<'py, PyDict> {
        self.entries.get_or_insert_with(|| PyDict::new(self.builder.py))
    }

    fn push(&mut self, part: Part, value: Bound<'py, PyAny>) -> PyResult<()> {
        match part {
            Part::Element | Part::Key => self.elements.push(value),
            Part::Field(name) if self.builder.style.bytes == Some(name) => {
                let bytes = PyBytes::new(self.builder.py, &value.extract::<Vec<u8>>()?);
                self.entries().set_item(name, bytes)?;
            }
            Part::Field(name) => self.entries().set_item(name, value)?,
            Part::Value => {
                let key = self.elements.pop();
                self.entries().set_item(key, value)?;
            }
        }
        Ok(())
    }
}

impl<'py> Container for Parts<'py> {
    type Value = Bound<'py, PyAny>;
    type Error = Failed;

    fn add<T: Serialize + ?Sized>(&mut self, part: Part, value: &T) -> Result<(), Failed> {
        Ok(self.push(part, build(self.builder, value)?)?)
    }

    /// A variant with fields becomes `{name: fields}`.
    fn close(mut self) -> Built<'py> {
        let ToPython { py, style } = self.builder;
        let value = match self.shape {
            Shape::List | Shape::TupleVariant(_) => PyList::new(py, self.elements)?.into_any(),
            Shape::NewtypeVariant(_) => self.elements.pop().into_bound_py_any(py)?,
            Shape::Map | Shape::FlattenedStruct | Shape::Struct(_) | Shape::StructVariant(_) => {
                self.entries().clone().into_any()
            }
        };
        let (Shape::NewtypeVariant(name) | Shape::TupleVariant(name) | Shape::StructVariant(name)) = self.shape else {
            return Ok(value);
        };
        let tagged = PyDict::new(py);
        tagged.set_item((style.variant)(name), value)?;
        Ok(tagged.into_any())
    }
}
