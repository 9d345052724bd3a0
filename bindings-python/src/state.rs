//! Machines as bytes, as `quorate::saved` has them.

use pyo3::PyTypeInfo;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyType};
use quorate::saved::{InvalidState, Saved};

use crate::raft::wire::Bytes;

/// A function, and what to call it with to have the machine again.
pub(crate) type Pickled<'py> = (Bound<'py, PyAny>, (Bound<'py, PyType>, Bound<'py, PyBytes>));

pub(crate) fn write<'py>(py: Python<'py>, machine: &impl Saved) -> Bound<'py, PyBytes> {
    PyBytes::new(py, &machine.state())
}

/// Restores a machine. An invalid state raises `E`, with the message and the code as its arguments.
pub(crate) fn read<M: Saved, E: PyTypeInfo>(state: &Bytes<'_>) -> PyResult<M> {
    read_or(state, |failed| PyErr::new::<E, _>((failed.to_string(), failed.code())))
}

/// Restores a machine of `quorate.revision`, whose errors have more arguments.
pub(crate) fn read_revision<M: Saved>(state: &Bytes<'_>) -> PyResult<M> {
    read_or(state, |failed| crate::error::not_of_etcd(&failed, failed.code()))
}

fn read_or<M: Saved>(state: &Bytes<'_>, error: fn(InvalidState) -> PyErr) -> PyResult<M> {
    M::from_state(state.0.as_slice()).map_err(error)
}

pub(crate) fn pickled<'py>(class: Bound<'py, PyType>, state: Bound<'py, PyBytes>) -> PyResult<Pickled<'py>> {
    let again = class.py().import("quorate._raft")?.getattr("again")?;
    Ok((again, (class, state)))
}
