//! Converts the replies and commands on a machine's links.

use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyList};
use quorate::resp::{self, NotTaken, Value};

use crate::error;
use crate::resp::value::to_core;

/// Converts the error of `received`: `ProtocolError` for bytes that are not RESP, and otherwise the machine's own.
pub(super) fn refusal<E>(failed: NotTaken<E>, convert: fn(E) -> PyErr) -> PyErr {
    match failed {
        NotTaken::Protocol(failed) => error::protocol(&failed),
        NotTaken::Refused(failed) => convert(failed),
    }
}

/// Converts a decoded Python reply to the core's value. Nested strings become bulk strings, but a top-level string of
/// one line, such as `PONG`, becomes a simple string.
#[expect(clippy::wildcard_enum_match_arm, reason = "these kinds of value are handled alike")]
pub(super) fn value(object: &Bound<'_, PyAny>) -> PyResult<Value> {
    Ok(match to_core(object)? {
        Value::BulkString(text) if !text.contains(&b'\n') => Value::SimpleString(text),
        value => value,
    })
}

/// Converts a command's name and arguments to a list of `bytes`.
pub(super) fn argv<'py>(py: Python<'py>, argv: &[resp::Bytes]) -> PyResult<Bound<'py, PyList>> {
    PyList::new(py, argv.iter().map(|arg| PyBytes::new(py, arg)))
}
