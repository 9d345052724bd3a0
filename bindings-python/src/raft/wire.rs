//! The `raftpb` encoding of hard states, snapshots and membership changes, for their classes in `quorate._records.raft`.

use pyo3::buffer::PyBuffer;
use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::type_hint_identifier;
use pyo3::types::PyBytes;
use quorate::raft::wire;

use super::classes::{Classes, convert_to_python, word};
use super::message::{ConfChange, ConfChangeV1, HardState, Snapshot};
use crate::data::Data;
use crate::error;

fn dialect(number: usize) -> Option<wire::Dialect> {
    [wire::Dialect::Etcd, wire::Dialect::RaftRs].get(number).copied()
}

word!(
    Dialect(wire::Dialect),
    dialects,
    "Dialect",
    |value| value as usize,
    dialect
);

/// A bytes-like argument. Unlike [`Data`], it rejects `str`.
pub(crate) struct Bytes<'a>(pub(crate) Data<'a>);

impl<'a, 'py> FromPyObject<'a, 'py> for Bytes<'a> {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = <PyBuffer<u8> as FromPyObject<'static, 'static>>::INPUT_TYPE;

    fn extract(object: Borrowed<'a, 'py, PyAny>) -> PyResult<Self> {
        if object.is_instance_of::<pyo3::types::PyString>() {
            return Err(crate::data::wrong_type(&object, "bytes-like"));
        }
        Data::get(object)?
            .map(Self)
            .ok_or_else(|| crate::data::wrong_type(&object, "bytes-like"))
    }
}

/// Implements `HardState.encode`.
#[pyfunction]
pub(crate) fn encode_hard_state<'py>(py: Python<'py>, state: HardState) -> Bound<'py, PyBytes> {
    PyBytes::new(py, &wire::encode_hard_state(&state.0))
}

/// Implements `HardState.decode`.
#[pyfunction]
pub(crate) fn decode_hard_state(data: Bytes<'_>) -> PyResult<HardState> {
    wire::decode_hard_state(data.0.as_slice())
        .map(HardState)
        .map_err(error::wire)
}

/// Implements `Snapshot.encode`.
#[pyfunction]
pub(crate) fn encode_snapshot<'py>(py: Python<'py>, snapshot: Snapshot) -> Bound<'py, PyBytes> {
    PyBytes::new(py, &wire::encode_snapshot(&snapshot.0))
}

/// Implements `Snapshot.decode`.
#[pyfunction]
pub(crate) fn decode_snapshot(data: Bytes<'_>) -> PyResult<Snapshot> {
    wire::decode_snapshot(data.0.as_slice())
        .map(Snapshot)
        .map_err(error::wire)
}

/// Implements `ConfChange.encode`.
#[pyfunction]
pub(crate) fn encode_conf_change<'py>(py: Python<'py>, change: ConfChange) -> Bound<'py, PyBytes> {
    PyBytes::new(py, &wire::encode_change_v2(&change.0))
}

/// Implements `ConfChange.decode`.
#[pyfunction]
pub(crate) fn decode_conf_change(data: Bytes<'_>) -> PyResult<ConfChange> {
    wire::decode_change_v2(data.0.as_slice())
        .map(ConfChange)
        .map_err(error::wire)
}

/// Implements `ConfChangeV1.encode`.
#[pyfunction]
pub(crate) fn encode_conf_change_v1<'py>(py: Python<'py>, change: ConfChangeV1) -> Bound<'py, PyBytes> {
    PyBytes::new(py, &wire::encode_change_v1(&change.0))
}

/// Implements `ConfChangeV1.decode`.
#[pyfunction]
pub(crate) fn decode_conf_change_v1(data: Bytes<'_>) -> PyResult<ConfChangeV1> {
    wire::decode_change_v1(data.0.as_slice())
        .map(ConfChangeV1)
        .map_err(error::wire)
}
