//! Machines as bytes, as `quorate::saved` has them.

use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyType};
use quorate::saved;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::error::{self, ClusterError, ReplicationError, SentinelError};
use crate::raft::wire::Bytes;

/// A function, and what to call it with to have the machine again.
pub(crate) type Pickled<'py> = (Bound<'py, PyAny>, (Bound<'py, PyType>, Bound<'py, PyBytes>));

pub(crate) fn write<'py>(py: Python<'py>, kind: &str, hash: u64, machine: &impl Serialize) -> Bound<'py, PyBytes> {
    PyBytes::new(py, &saved::to_bytes(kind, hash, machine))
}

/// Reads what `write` wrote, in whichever language.
pub(crate) fn read<M: DeserializeOwned>(state: &Bytes<'_>, kind: &str, hash: fn(&M) -> u64) -> PyResult<M> {
    saved::from_bytes(kind, state.0.as_slice(), hash).map_err(|failed| {
        let what = (failed.to_string(), failed.code());
        match kind {
            "server" | "ledger" => ReplicationError::new_err(what),
            "store" | "client" | "auth" => error::not_of_etcd(&failed, failed.code()),
            "slot_map" | "router" | "shard_subscriptions" | "node" => ClusterError::new_err(what),
            _ => SentinelError::new_err(what),
        }
    })
}

pub(crate) fn pickled<'py>(class: Bound<'py, PyType>, state: Bound<'py, PyBytes>) -> PyResult<Pickled<'py>> {
    let again = class.py().import("quorate._raft")?.getattr("again")?;
    Ok((again, (class, state)))
}
