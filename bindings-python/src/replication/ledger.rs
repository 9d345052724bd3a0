//! `quorate.replication.Ledger`.

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::type_hint_identifier;
use quorate::replication::{self, Risk};

use super::MODULE;
use super::output::{Cause, History, id};
use crate::data::convert_to_python;
use crate::error::ReplicationError;
use crate::lock::Lock;
use crate::state;

struct Status(replication::WriteStatus);

convert_to_python!(
    Status(replication::WriteStatus),
    "quorate._records.replication",
    "WriteStatus",
    |py, status| {
        use replication::WriteStatus;

        let module = py.import(MODULE)?;
        match status {
            WriteStatus::Replicated { servers } => module.getattr("Replicated")?.call1((servers,)),
            WriteStatus::AtRisk(risk) => module.getattr("AtRisk")?.call1((match risk {
                Risk::OneCopy => "one_copy",
                Risk::Forked => "forked",
            },)),
            WriteStatus::Lost { at_ms } => module.getattr("Lost")?.call1((at_ms,)),
        }
    }
);

struct Counts(replication::Counts);

convert_to_python!(
    Counts(replication::Counts),
    "quorate._records.replication",
    "Counts",
    |py, counts| {
        let class = py.import(MODULE)?.getattr("Counts")?;
        class.call1((counts.acknowledged, counts.replicated, counts.at_risk, counts.lost))
    }
);

struct Loss(replication::Loss);

convert_to_python!(
    Loss(replication::Loss),
    "quorate._records.replication",
    "Loss",
    |py, loss| {
        let class = py.import(MODULE)?.getattr("Loss")?;
        class.call1((
            loss.history.to_string(),
            loss.server,
            loss.writes,
            loss.first_offset,
            loss.last_offset,
            loss.first_ack_ms,
            loss.last_ack_ms,
            loss.lost_at_ms,
        ))
    }
);

/// A record of acknowledged writes, which classifies each as replicated, at risk or lost.
///
/// The ledger observes the servers from outside. Report each acknowledged write (`acknowledged`) and each server's
/// position (`at`, `changed`, `gone`). A server has a write if it reached the write's offset in the same history, or in
/// one that forked off after the write. All times are milliseconds of one clock, the caller's.
///
/// >>> from quorate.replication import History, Ledger
/// >>> old, new = "a" * 40, "b" * 40
/// >>> ledger = Ledger()
/// >>> ledger.at(1, History(old, 100), now_ms=0)
/// >>> ledger.at(2, History(old, 100), now_ms=0)
/// >>> ledger.acknowledged(7, server=1, id=old, offset=142, now_ms=10)    # the replica lacks these 42 bytes
/// >>> ledger.status(7)
/// AtRisk(risk='one_copy')
/// >>> ledger.at(2, History(old, 100).fork(new), now_ms=3000)             # it is promoted without them
/// >>> ledger.status(7)
/// AtRisk(risk='forked')
/// >>> ledger.gone(1, now_ms=13000)                                       # the old primary discards its data
/// >>> ledger.status(7)
/// Lost(at_ms=13000)
#[pyclass(frozen, module = "quorate.replication")]
pub(crate) struct Ledger(Lock<replication::Ledger>);

#[pymethods]
impl Ledger {
    #[new]
    fn new() -> Self {
        Self(Lock::new(replication::Ledger::new()))
    }

    /// Records that `server` acknowledged the write with the ID `write` to a client.
    ///
    /// `id` is the server's replication ID, and `offset` is the result of `Server.write`. Raises `ReplicationError`
    /// (code ``duplicate_write`` or ``invalid_replication_id``).
    #[pyo3(signature = (write, *, server, id, offset, now_ms))]
    fn acknowledged(
        &self,
        py: Python<'_>,
        write: u64,
        server: u64,
        id: &str,
        offset: u64,
        now_ms: u64,
    ) -> PyResult<()> {
        let id = self::id(id)?;
        let result = self.0.lock(py)?.acknowledged(write, server, id, offset, now_ms);
        result.map_err(|refused| ReplicationError::new_err((refused.to_string(), refused.code())))
    }

    /// Records a server's current replication ID and offset. Writes that it no longer has may become lost.
    fn at(&self, py: Python<'_>, server: u64, history: History, now_ms: u64) -> PyResult<()> {
        self.0.lock(py)?.at(server, &history.0, now_ms);
        Ok(())
    }

    /// Records that a server's replication ID changed. Call this with the fields of each `HistoryChanged` output.
    fn changed(&self, py: Python<'_>, server: u64, history: History, cause: Cause, now_ms: u64) -> PyResult<()> {
        self.0.lock(py)?.changed(server, &history.0, cause.0, now_ms);
        Ok(())
    }

    /// Records that a server lost its data: it restarted empty, or discarded the data for a `LoadSnapshot`.
    ///
    /// Do not call this for a server that is down but will return with its data.
    fn gone(&self, py: Python<'_>, server: u64, now_ms: u64) -> PyResult<()> {
        self.0.lock(py)?.gone(server, now_ms);
        Ok(())
    }

    /// Returns whether a write is replicated, at risk or lost, or `None` if it was never recorded.
    fn status(&self, py: Python<'_>, write: u64) -> PyResult<Option<Status>> {
        Ok(self.0.lock(py)?.status(write).map(Status))
    }

    /// Returns the number of writes in each status. The cost is proportional to the writes times the servers.
    fn counts(&self, py: Python<'_>) -> PyResult<Counts> {
        Ok(Counts(self.0.lock(py)?.counts()))
    }

    /// Returns the groups of writes that were lost together, oldest first.
    fn losses(&self, py: Python<'_>) -> PyResult<Vec<Loss>> {
        Ok(self.0.lock(py)?.losses().iter().copied().map(Loss).collect())
    }

    /// Returns the IDs of the lost writes, sorted by replication ID and then by offset.
    fn lost(&self, py: Python<'_>) -> PyResult<Vec<u64>> {
        Ok(self.0.lock(py)?.lost().collect())
    }

    /// Returns the number of servers that have the history with the replication ID `id` up to `offset`.
    ///
    /// Raises `ReplicationError` (code ``invalid_replication_id``) unless `id` is 40 hexadecimal digits.
    fn copies(&self, py: Python<'_>, id: &str, offset: u64) -> PyResult<u64> {
        let id = self::id(id)?;
        Ok(self.0.lock(py)?.copies(id, offset))
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let counts = self.0.lock(py)?.counts();
        Ok(format!(
            "<Ledger acknowledged={} replicated={} at_risk={} lost={}>",
            counts.acknowledged, counts.replicated, counts.at_risk, counts.lost
        ))
    }
}

state::lifecycle! {
    /// Use it to move, inspect or branch the ledger.
    Ledger,
    read: state::read::<_, crate::error::ReplicationError>,
    raises: ReplicationError,
}
