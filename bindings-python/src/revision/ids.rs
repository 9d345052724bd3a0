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

arguments!(Layout: SnowflakeConfig = type_hint_identifier!("quorate._revision", "SnowflakeConfig"));

/// Makes ids that only grow, for a worker whose number is given. `after_ms` is the `last_ms` of its last life.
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

    /// The next id, when the wall clock reads `unix_ms`. Raises `IdNotDue`, and `RevisionError` (``clock_went_back``, ``time_out_of_range``).
    fn next_id(&self, py: Python<'_>, unix_ms: u64) -> PyResult<u64> {
        self.0.lock(py)?.next_id(unix_ms).map_err(refused)
    }

    /// The Unix time in the last id.
    #[getter]
    fn last_ms(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.last_ms())
    }

    /// The Unix time, the worker and the sequence of an id.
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

    /// Claims a number. `unix_ms` is the wall clock, `now` the clock that does not go back.
    #[pyo3(signature = (unix_ms, *, now))]
    fn claim(slf: &Bound<'_, Self>, unix_ms: u64, now: u64) -> PyResult<()> {
        with(slf, |worker| worker.claim(unix_ms, now))
    }

    /// Gives the number back, so that the next holder need not wait.
    #[pyo3(signature = (*, now))]
    fn release(slf: &Bound<'_, Self>, now: u64) -> PyResult<()> {
        with(slf, |worker| worker.release(now))
    }

    /// As `Snowflake.next_id`; raises with the code ``no_number`` if it has none, or its lease may have ended. After `IdNotDue`, drain it.
    #[pyo3(signature = (unix_ms, *, now))]
    fn next_id(slf: &Bound<'_, Self>, unix_ms: u64, now: u64) -> PyResult<u64> {
        with(slf, |worker| worker.next_id(unix_ms, now))?.map_err(refused)
    }

    /// Its number, while it holds one.
    #[getter]
    fn number(slf: &Bound<'_, Self>) -> PyResult<Option<u32>> {
        with(slf, |worker| worker.number())
    }
}

#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
fn refused(failed: IdError) -> PyErr {
    match failed {
        IdError::Wait(wait_ms) => IdNotDue::new_err((failed.to_string(), failed.code(), wait_ms)),
        _ => error::not_of_etcd(&failed, failed.code()),
    }
}
