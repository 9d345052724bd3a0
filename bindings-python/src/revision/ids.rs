//! `Snowflake` and `Worker`.

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::{PyClassInitializer, type_hint_identifier};
use quorate::revision::client::{self, IdError, SnowflakeConfig};

use super::client::{Worker, new, with};
use super::message::from_python;
use super::store::arguments;
use crate::data::Data;
use crate::error::{self, IdNotDue};
use crate::lock::Lock;

arguments!(Layout: SnowflakeConfig = type_hint_identifier!("quorate._records.revision", "SnowflakeConfig"));

/// A generator of strictly increasing IDs for a fixed worker number. A `Worker` gets the number from etcd instead.
///
/// - `worker`: the worker number.
/// - `config`: the layout of the IDs, or `None` for the default `SnowflakeConfig`.
/// - `after_ms`: the `last_ms` of the previous generator with this number, or 0. All IDs have later timestamps.
///
/// Raises `RevisionError` if the layout is invalid or the number does not fit into it.
#[pyclass(frozen, module = "quorate.revision.client")]
pub(crate) struct Snowflake(Lock<client::Snowflake>);

#[pymethods]
impl Snowflake {
    #[new]
    #[pyo3(signature = (worker, config=None, *, after_ms=0))]
    fn new(worker: u32, config: Option<Layout>, after_ms: u64) -> PyResult<Self> {
        let ids = client::Snowflake::new(config.map(|config| config.0).unwrap_or_default(), worker, after_ms);
        Ok(Self(Lock::new(ids.map_err(refused)?)))
    }

    /// Returns the next ID. `unix_ms` is the current Unix time in milliseconds.
    ///
    /// Raises `IdNotDue` if you must wait and retry, or `RevisionError` (code ``clock_went_back`` or
    /// ``time_out_of_range``).
    fn next_id(&self, py: Python<'_>, unix_ms: u64) -> PyResult<u64> {
        self.0.lock(py)?.next_id(unix_ms).map_err(refused)
    }

    /// The timestamp of the last ID, as Unix time in milliseconds.
    #[getter]
    fn last_ms(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.last_ms())
    }

    /// Splits an ID into its Unix time in milliseconds, its worker number and its sequence number.
    fn parts(&self, py: Python<'_>, id: u64) -> PyResult<(u64, u32, u64)> {
        Ok(self.0.lock(py)?.parts(id))
    }
}

#[pymethods]
impl Worker {
    #[new]
    #[pyo3(signature = (name, config=None, *, ttl_s=60))]
    fn new(name: Data<'_>, config: Option<Layout>, ttl_s: i64) -> PyResult<PyClassInitializer<Self>> {
        let worker = client::Worker::new(
            name.as_slice(),
            ttl_s,
            config.map(|config| config.0).unwrap_or_default(),
        );
        Ok(new(Self, worker.map_err(refused)?))
    }

    /// Claims a worker number. `unix_ms` is the wall clock and `now` the monotonic clock, both in milliseconds.
    #[pyo3(signature = (unix_ms, *, now))]
    fn claim(slf: &Bound<'_, Self>, unix_ms: u64, now: u64) -> PyResult<()> {
        with(slf, |worker| worker.claim(unix_ms, now))
    }

    /// Releases the worker number and its unused timestamps, so that the next holder need not wait.
    #[pyo3(signature = (*, now))]
    fn release(slf: &Bound<'_, Self>, now: u64) -> PyResult<()> {
        with(slf, |worker| worker.release(now))
    }

    /// Returns the next ID. `unix_ms` is the wall clock and `now` the monotonic clock, both in milliseconds.
    ///
    /// Raises `RevisionError` (code ``no_number``) if the worker has no number or its lease may have expired, and the
    /// exceptions of `Snowflake.next_id`. After `IdNotDue`, call `drain`: the worker may need to reserve more
    /// timestamps.
    #[pyo3(signature = (unix_ms, *, now))]
    fn next_id(slf: &Bound<'_, Self>, unix_ms: u64, now: u64) -> PyResult<u64> {
        with(slf, |worker| worker.next_id(unix_ms, now))?.map_err(refused)
    }

    /// The worker number, or `None` if none is held.
    #[getter]
    fn number(slf: &Bound<'_, Self>) -> PyResult<Option<u32>> {
        with(slf, |worker| worker.number())
    }
}

#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
pub(super) fn refused(failed: IdError) -> PyErr {
    match failed {
        IdError::Wait(wait_ms) => IdNotDue::new_err((failed.to_string(), failed.code(), wait_ms)),
        _ => error::revision_without_grpc(&failed, failed.code()),
    }
}
