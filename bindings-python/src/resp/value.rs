//! Converts complete replies between the core's `Value` and the objects of `quorate.resp` or another client library.

use pyo3::prelude::*;
use pyo3::types::{PyBool, PyBytes, PyDict, PyFloat, PyInt, PyList, PyString, PyTuple};
use pyo3::{IntoPyObjectExt, ffi};
use quorate::resp::{self, Protocol, Value};

use super::build::{Builder, Shapes, Source};
use super::classes::{Classes, load_reply_classes};
use super::decoder::{Maps, Sets};
use super::encoder::write_value;
use super::text::{self, Text};
use crate::error;

/// The maximum depth to which values of plain types are converted directly. Everything else goes through the codec,
/// which supports all types and does not recurse.
const SHALLOW: u32 = 16;

/// Converts a Python object to the core's value. Strings become bulk strings.
pub(crate) fn to_core(object: &Bound<'_, PyAny>) -> PyResult<Value> {
    if let Some(value) = plain(object, SHALLOW)? {
        return Ok(value);
    }
    let mut encoder = resp::Encoder::new(Protocol::Resp3);
    write_value(&mut encoder, object)?;
    let mut decoder = resp::Decoder::new(resp::Limits::off());
    decoder.feed(encoder.as_bytes());
    match decoder.poll() {
        Ok(Some(view)) => Ok(view.to_value()),
        Ok(None) => Err(error::encode(resp::EncodeError::Incomplete)),
        Err(failed) => Err(error::protocol(&failed)),
    }
}

/// Converts plain types directly, or returns `None`. It checks exact types, because subclasses such as `Push` and
/// `Verbatim` are different RESP types.
fn plain(object: &Bound<'_, PyAny>, depth: u32) -> PyResult<Option<Value>> {
    if let Ok(bytes) = object.cast_exact::<PyBytes>() {
        return Ok(Some(Value::bulk(bytes.as_bytes())));
    }
    if let Ok(number) = object.cast_exact::<PyInt>() {
        let mut overflow = 0;
        // SAFETY: `number` is a live `int`.
        let small = unsafe { ffi::PyLong_AsLongLongAndOverflow(number.as_ptr(), &mut overflow) };
        return Ok((overflow == 0).then_some(Value::Integer(small)));
    }
    if let Ok(text) = object.cast_exact::<PyString>() {
        return Ok(Some(Value::bulk(text.to_cow()?.as_bytes())));
    }
    if object.is_none() {
        return Ok(Some(Value::Null));
    }
    if let Ok(value) = object.cast_exact::<PyBool>() {
        return Ok(Some(Value::Boolean(value.is_true())));
    }
    if let Ok(value) = object.cast_exact::<PyFloat>() {
        return Ok(Some(Value::Double(value.value())));
    }
    let Some(depth) = depth.checked_sub(1) else {
        return Ok(None);
    };
    if let Ok(list) = object.cast_exact::<PyList>() {
        return items(list.len(), list.iter(), depth);
    }
    if let Ok(tuple) = object.cast_exact::<PyTuple>() {
        return items(tuple.len(), tuple.iter(), depth);
    }
    let Ok(dict) = object.cast_exact::<PyDict>() else {
        return Ok(None);
    };
    let mut pairs = Vec::with_capacity(dict.len());
    for (key, value) in dict {
        let (Some(key), Some(value)) = (plain(&key, depth)?, plain(&value, depth)?) else {
            return Ok(None);
        };
        pairs.push((key, value));
    }
    Ok(Some(Value::Map(pairs.into())))
}

fn items<'py>(length: usize, objects: impl Iterator<Item = Bound<'py, PyAny>>, depth: u32) -> PyResult<Option<Value>> {
    let mut values = Vec::with_capacity(length);
    for object in objects {
        let Some(value) = plain(&object, depth)? else {
            return Ok(None);
        };
        values.push(value);
    }
    Ok(Some(Value::Array(values.into())))
}

/// The settings of a `Decoder` that determine the Python types of replies.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Settings {
    pub(crate) encoding: Option<String>,
    pub(crate) errors: String,
    pub(crate) maps: Maps,
    pub(crate) sets: Sets,
    pub(crate) attributes: bool,
}

impl Settings {
    pub(crate) fn new(encoding: Option<&str>, errors: &str, maps: Maps, sets: Sets, attributes: bool) -> Self {
        Self {
            encoding: encoding.map(str::to_owned),
            errors: errors.to_owned(),
            maps,
            sets,
            attributes,
        }
    }
}

/// Converts replies to Python as a `Decoder` with the given settings does.
pub(crate) struct Replies {
    settings: Settings,
    text: Option<Text>,
    builder: Builder,
}

impl Replies {
    /// # Errors
    /// `LookupError` for an unknown encoding or error handler.
    pub(crate) fn new(py: Python<'_>, settings: Settings) -> PyResult<Self> {
        load_reply_classes(py, settings.attributes)?;
        let text = || Text::optional(py, settings.encoding.as_deref(), Some(&settings.errors));
        let shapes = Shapes {
            text: text()?,
            reply_error: None,
            maps_as_pairs: settings.maps == Maps::Pairs,
            sets_as_sets: settings.sets == Sets::Set,
            attributes: settings.attributes,
            as_hiredis: None,
        };
        Ok(Self {
            text: text()?,
            builder: Builder::new(shapes),
            settings,
        })
    }

    pub(crate) fn settings(&self) -> &Settings {
        &self.settings
    }

    /// Converts a reply that was polled on its own, directly from its tape.
    ///
    /// # Errors
    /// Those of [`convert`](Self::give).
    pub(crate) fn read<'py>(&mut self, py: Python<'py>, reply: &resp::View<'_>) -> PyResult<Bound<'py, PyAny>> {
        first(py, &reply.batch(), &mut self.builder)
    }

    /// Converts a string.
    ///
    /// # Errors
    /// Those of [`convert`](Self::give).
    pub(crate) fn text<'py>(&self, py: Python<'py>, bytes: &[u8]) -> PyResult<Bound<'py, PyAny>> {
        string(py, bytes, self.text.as_ref())
    }

    /// Converts a value.
    ///
    /// # Errors
    /// `UnicodeDecodeError`, if the error handler raises it.
    pub(crate) fn convert<'py>(&mut self, py: Python<'py>, value: &Value) -> PyResult<Bound<'py, PyAny>> {
        match is_plain(value, SHALLOW) {
            true => object(py, value, self.text.as_ref()),
            false => through_the_codec(py, value, &mut self.builder),
        }
    }
}

/// Converts a value as a `Decoder` with default settings does.
pub(crate) fn to_python<'py>(py: Python<'py>, value: &Value) -> PyResult<Bound<'py, PyAny>> {
    match is_plain(value, SHALLOW) {
        true => object(py, value, None),
        false => through_the_codec(py, value, &mut Builder::new(Shapes::default())),
    }
}

fn through_the_codec<'py>(py: Python<'py>, value: &Value, builder: &mut Builder) -> PyResult<Bound<'py, PyAny>> {
    let mut encoder = resp::Encoder::new(Protocol::Resp3);
    encoder.value(value).map_err(error::encode)?;
    let mut decoder = resp::Decoder::new(resp::Limits::off());
    decoder.feed(encoder.as_bytes());
    let batch = decoder.poll_up_to(1).map_err(|failed| error::protocol(&failed))?;
    first(py, &batch, builder)
}

/// Builds the first reply of a batch.
fn first<'py>(py: Python<'py>, batch: &resp::Batch<'_>, builder: &mut Builder) -> PyResult<Bound<'py, PyAny>> {
    let source = Source::of(batch, true);
    builder.build(py, source, &mut 0)
}

#[expect(clippy::wildcard_enum_match_arm, reason = "these kinds of value are handled alike")]
fn is_plain(value: &Value, depth: u32) -> bool {
    match value {
        Value::Array(items) => depth > 0 && items.iter().all(|item| is_plain(item, depth - 1)),
        Value::BigNumber(_) | Value::Verbatim { .. } | Value::Map(_) | Value::Set(_) | Value::Push(_) => false,
        Value::Attributed(_) => false,
        _ => true,
    }
}

#[expect(clippy::wildcard_enum_match_arm, reason = "these kinds of value are handled alike")]
fn object<'py>(py: Python<'py>, value: &Value, text: Option<&Text>) -> PyResult<Bound<'py, PyAny>> {
    match value {
        Value::SimpleString(bytes) | Value::BulkString(bytes) => string(py, bytes, text),
        Value::Integer(number) => number.into_bound_py_any(py),
        Value::Boolean(value) => value.into_bound_py_any(py),
        Value::Double(value) => value.into_bound_py_any(py),
        Value::SimpleError(message) | Value::BulkError(message) => {
            // SAFETY: `escaped` returns a new reference, or null with an exception set.
            let message = unsafe { Bound::from_owned_ptr_or_err(py, text::escaped(py, message))? };
            Classes::get(py)?.reply_error.bind(py).call1((message,))
        }
        Value::Array(items) => {
            let items = items.iter().map(|item| object(py, item, text));
            Ok(PyList::new(py, items.collect::<PyResult<Vec<_>>>()?)?.into_any())
        }
        _ => Ok(py.None().into_bound(py)),
    }
}

fn string<'py>(py: Python<'py>, bytes: &[u8], text: Option<&Text>) -> PyResult<Bound<'py, PyAny>> {
    match text {
        // SAFETY: `decode` returns a new reference, or null with an exception set.
        Some(text) => unsafe { Bound::from_owned_ptr_or_err(py, text.decode(py, bytes)) },
        None => Ok(PyBytes::new(py, bytes).into_any()),
    }
}
