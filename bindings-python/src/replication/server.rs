//! `quorate.replication.Server`.

use pyo3::prelude::*;
use pyo3::types::PyBytes;
use quorate::replication::{self, Access, PrimaryAddress};

use super::output::{Config, History, Output, Replica, Stored};
use crate::data::{Data, Keys, word};
use crate::error;
use crate::lock::Lock;
use crate::object::snake_case;
use crate::state;

/// The replication logic of one Redis server, without IO: a primary, a replica, or a replica with its own replicas.
///
/// It starts as a primary without data. The documentation of `quorate.replication` explains how to drive it.
///
/// - `config`: the server's settings.
/// - `now_ms`: the Unix time in milliseconds on the server's own clock, which may jump.
///
/// Raises `ReplicationError` (code ``invalid_config``) if a setting is out of range.
#[pyclass(frozen, module = "quorate.replication")]
pub(crate) struct Server(Lock<replication::Server>);

type Address = (String, u16);

#[pymethods]
impl Server {
    #[new]
    fn new(config: Config, now_ms: u64) -> PyResult<Self> {
        let server = replication::Server::new(config.0, now_ms).map_err(error::replication)?;
        Ok(Self(Lock::new(server)))
    }

    /// Creates a server that restarts from a snapshot on disk, as a primary or as a replica of `primary`, a host and
    /// port.
    ///
    /// A replica requests a partial resynchronization from the stored offset. A primary generates a new replication ID
    /// and keeps the stored one as its second ID, so that its replicas can resynchronize partially. Raises
    /// `ReplicationError` if a setting or the offset is out of range.
    #[staticmethod]
    #[pyo3(signature = (config, stored, now_ms, primary=None))]
    fn restore(config: Config, stored: Stored, now_ms: u64, primary: Option<Address>) -> PyResult<Self> {
        let primary = primary.map(|(host, port)| PrimaryAddress { host, port });
        let server = replication::Server::restore(config.0, stored.0, primary, now_ms);
        Ok(Self(Lock::new(server.map_err(error::replication)?)))
    }

    /// Returns the next output, or `None` if there is none.
    fn poll(&self, py: Python<'_>) -> PyResult<Option<Output>> {
        Ok(self.0.lock(py)?.poll().map(Output))
    }

    /// Returns all pending outputs in order, like calling `poll` until it returns `None`.
    fn drain(&self, py: Python<'_>) -> PyResult<Vec<Output>> {
        let mut outputs = Vec::new();
        self.0.lock(py)?.drain(&mut outputs);
        Ok(outputs.into_iter().map(Output).collect())
    }

    /// Runs the timers that are due at `now_ms`, in milliseconds of Unix time. Call this at `next_tick_ms`, or every
    /// 100 ms.
    fn tick(&self, py: Python<'_>, now_ms: u64) -> PyResult<()> {
        self.0.lock(py)?.tick(now_ms);
        Ok(())
    }

    // ---- Connections from replicas

    /// Registers a replica's connection from `ip` under the ID `replica`, which you choose.
    ///
    /// Raises `ReplicationError` (code ``duplicate_replica`` or ``too_many_replicas``).
    fn accept(&self, py: Python<'_>, replica: u64, ip: &str, now_ms: u64) -> PyResult<()> {
        let mut server = self.0.lock(py)?;
        server.accept(replica, ip, now_ms).map_err(error::replication)
    }

    /// Handles a ``PING``, ``REPLCONF``, ``PSYNC`` or ``SYNC`` from a replica. `args` includes the command name.
    ///
    /// Pass empty `args` when bytes arrive that contain no command. A replica sends empty lines while it loads a
    /// snapshot, and would otherwise time out.
    ///
    /// Raises `ReplicationError` with code ``unknown_replica``, or with ``not_replication`` for any other command,
    /// which you must answer yourself.
    fn request(&self, py: Python<'_>, replica: u64, args: Keys<'_>, now_ms: u64) -> PyResult<()> {
        let args = args.to_vecs()?;
        let mut server = self.0.lock(py)?;
        server
            .request(replica, &borrowed(&args), now_ms)
            .map_err(error::replication)
    }

    /// Call this when a replica's connection closes. Raises `ReplicationError` (code ``unknown_replica``).
    fn replica_closed(&self, py: Python<'_>, replica: u64, now_ms: u64) -> PyResult<()> {
        let mut server = self.0.lock(py)?;
        server.replica_closed(replica, now_ms).map_err(error::replication)
    }

    /// Call this when the snapshot that `TakeSnapshot` requested is taken, or with `ok` false if that failed.
    ///
    /// Raises `ReplicationError` (code ``no_snapshot_wanted``) if no request is pending.
    #[pyo3(signature = (*, ok, now_ms))]
    fn snapshot_taken(&self, py: Python<'_>, ok: bool, now_ms: u64) -> PyResult<()> {
        let mut server = self.0.lock(py)?;
        server.snapshot_taken(ok, now_ms).map_err(error::replication)
    }

    /// Call this when the snapshot that `SendSnapshot` requested is sent, or with `ok` false if the transfer failed.
    ///
    /// Raises `ReplicationError` (code ``unknown_replica`` or ``not_sending``).
    #[pyo3(signature = (replica, *, ok, now_ms))]
    fn snapshot_sent(&self, py: Python<'_>, replica: u64, ok: bool, now_ms: u64) -> PyResult<()> {
        let mut server = self.0.lock(py)?;
        server.snapshot_sent(replica, ok, now_ms).map_err(error::replication)
    }

    // ---- Commands from clients

    /// Checks whether replication allows a client's command. Raises `Refused`, with Redis's error reply, if it does
    /// not.
    ///
    /// `access` is ``"read"`` or ``"write"``. A script or transaction that may write counts as a write.
    fn check(&self, py: Python<'_>, access: &Bound<'_, PyAny>) -> PyResult<()> {
        let access = word(access, "Access", &[("read", Access::Read), ("write", Access::Write)])?;
        self.0.lock(py)?.check(access).map_err(error::refused)
    }

    /// Propagates a client's write to the replicas. Call this before executing it.
    ///
    /// Returns the replication offset after the write, to pass to `wait` or to a `Ledger`. Raises `Refused` if the
    /// server does not accept writes; do not execute the write then.
    fn write(&self, py: Python<'_>, database: u32, args: Keys<'_>, now_ms: u64) -> PyResult<u64> {
        let args = args.to_vecs()?;
        let mut server = self.0.lock(py)?;
        server
            .write(database, &borrowed(&args), now_ms)
            .map_err(error::replication)
    }

    /// Propagates a command that the write checks do not apply to, such as ``PUBLISH`` or the deletion of an expired
    /// key.
    ///
    /// Returns the replication offset after it.
    fn propagate(&self, py: Python<'_>, database: u32, args: Keys<'_>, now_ms: u64) -> PyResult<u64> {
        let args = args.to_vecs()?;
        Ok(self.0.lock(py)?.propagate(database, &borrowed(&args), now_ms))
    }

    /// Executes ``WAIT replicas timeout`` for a client. `offset` is the result of its last `write`.
    ///
    /// A `Waited` output follows once enough replicas have acknowledged the offset, or after `timeout_ms` (0 means no
    /// timeout). Raises `ReplicationError` (code ``wait_on_replica`` or ``duplicate_wait``).
    fn wait(
        &self,
        py: Python<'_>,
        client: u64,
        offset: u64,
        replicas: u64,
        timeout_ms: u64,
        now_ms: u64,
    ) -> PyResult<()> {
        let mut server = self.0.lock(py)?;
        server
            .wait(client, offset, replicas, timeout_ms, now_ms)
            .map_err(error::replication)
    }

    /// Cancels a client's ``WAIT``. Call this when a waiting client disconnects.
    ///
    /// Raises `ReplicationError` (code ``unknown_wait``) if the client is not waiting.
    fn cancel_wait(&self, py: Python<'_>, client: u64) -> PyResult<()> {
        self.0.lock(py)?.cancel_wait(client).map_err(error::replication)
    }

    /// Executes ``FAILOVER [TO host port [FORCE]] [TIMEOUT ms]`` or ``FAILOVER ABORT``. `args` includes the command
    /// name.
    ///
    /// The primary swaps roles with a replica that has caught up. Hold back writes while `is_failing_over` is true.
    /// Raises `ReplicationError` (code ``failover_refused``) if the arguments are invalid or a failover is not possible
    /// now.
    fn failover(&self, py: Python<'_>, args: Keys<'_>, now_ms: u64) -> PyResult<()> {
        let args = args.to_vecs()?;
        self.0
            .lock(py)?
            .failover(&borrowed(&args), now_ms)
            .map_err(error::replication)
    }

    /// Whether a `failover` is in progress.
    #[getter]
    fn is_failing_over(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.0.lock(py)?.is_failing_over())
    }

    // ---- The connection to the primary

    /// Executes ``REPLICAOF host port``. Returns false, and does nothing, if that is already the primary.
    ///
    /// A demoted primary requests a partial resynchronization from its own ID and offset, so it keeps its data if the
    /// new primary has all of it.
    fn replicate_from(&self, py: Python<'_>, host: &str, port: u16, now_ms: u64) -> PyResult<bool> {
        Ok(self.0.lock(py)?.replicate_from(host, port, now_ms))
    }

    /// Tells primaries, from the next connection on, that the driver can load the snapshots of this Valkey version.
    ///
    /// Otherwise Valkey sends RDB version 11, and fails while a hash field has a TTL. Redis ignores the announcement.
    fn announce_version(&self, py: Python<'_>, major: u8, minor: u8, patch: u8) -> PyResult<()> {
        self.0.lock(py)?.announce_version(major, minor, patch);
        Ok(())
    }

    /// Executes ``REPLICAOF NO ONE``. Returns false, and does nothing, if the server is already a primary.
    ///
    /// The server generates a new replication ID, and keeps the old one as its second ID up to the current offset.
    fn promote(&self, py: Python<'_>, now_ms: u64) -> PyResult<bool> {
        Ok(self.0.lock(py)?.promote(now_ms))
    }

    /// Call this when the connection to the primary that `Connect` requested is established.
    ///
    /// Raises `StaleAttempt` if `attempt` is not the current attempt, or is already connected.
    fn connected(&self, py: Python<'_>, attempt: u64, now_ms: u64) -> PyResult<()> {
        let mut server = self.0.lock(py)?;
        server.connected(attempt, now_ms).map_err(error::replication)
    }

    /// Call this when the connection to the primary closes, or could not be established.
    ///
    /// Raises `StaleAttempt` if `attempt` is not the current attempt.
    fn closed(&self, py: Python<'_>, attempt: u64, now_ms: u64) -> PyResult<()> {
        self.0.lock(py)?.closed(attempt, now_ms).map_err(error::replication)
    }

    /// Processes bytes received from the primary. They may arrive in chunks of any size.
    ///
    /// Raises `StaleAttempt` if `attempt` is not the current attempt.
    fn received(&self, py: Python<'_>, attempt: u64, data: Data<'_>, now_ms: u64) -> PyResult<()> {
        let mut server = self.0.lock(py)?;
        server
            .received(attempt, data.as_slice(), now_ms)
            .map_err(error::replication)
    }

    /// Call this when the snapshot has replaced all data, as `LoadSnapshot` requested, or with `ok` false if that
    /// failed.
    ///
    /// Raises `ReplicationError` (code ``not_loading``) if no load is pending.
    #[pyo3(signature = (*, ok, now_ms))]
    fn snapshot_loaded(&self, py: Python<'_>, ok: bool, now_ms: u64) -> PyResult<()> {
        let mut server = self.0.lock(py)?;
        server.snapshot_loaded(ok, now_ms).map_err(error::replication)
    }

    /// Sets the database that the primary's stream has selected, from a snapshot's ``repl-stream-db``.
    ///
    /// Call this before `snapshot_loaded`, or after `restore`.
    fn set_stream_database(&self, py: Python<'_>, database: u32) -> PyResult<()> {
        self.0.lock(py)?.set_stream_database(database);
        Ok(())
    }

    /// Replaces the settings, like ``CONFIG SET``. Raises `ReplicationError` (code ``invalid_config``) if one is out of
    /// range.
    fn configure(&self, py: Python<'_>, config: Config, now_ms: u64) -> PyResult<()> {
        let mut server = self.0.lock(py)?;
        server.configure(config.0, now_ms).map_err(error::replication)
    }

    // ---- Queries

    /// Whether the server is a primary.
    #[getter]
    fn is_primary(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.0.lock(py)?.is_primary())
    }

    /// The server's replication IDs and offset.
    #[getter]
    fn history(&self, py: Python<'_>) -> PyResult<History> {
        Ok(History(*self.0.lock(py)?.history()))
    }

    /// The replication ID and offset to store in a snapshot, for `restore`.
    #[getter]
    fn stored(&self, py: Python<'_>) -> PyResult<Stored> {
        Ok(Stored(self.0.lock(py)?.stored()))
    }

    /// The offsets of the backlog's oldest byte and of its next byte.
    ///
    /// `None` if there is no backlog, as before the first replica attaches.
    #[getter]
    fn backlog(&self, py: Python<'_>) -> PyResult<Option<(u64, u64)>> {
        let server = self.0.lock(py)?;
        Ok(server.backlog().map(|backlog| (backlog.first(), backlog.next())))
    }

    /// The replicas that have sent ``PSYNC`` or ``SYNC``, in the order in which they did.
    #[getter]
    fn replicas(&self, py: Python<'_>) -> PyResult<Vec<Replica>> {
        Ok(self.0.lock(py)?.replicas().cloned().map(Replica).collect())
    }

    /// The number of good replicas at the last count, which `Config.min_replicas_to_write` is compared with.
    #[getter]
    fn good_replicas(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.good_replicas())
    }

    /// Returns the number of online replicas that have acknowledged at least `offset`.
    fn count_acknowledged(&self, py: Python<'_>, offset: u64) -> PyResult<u64> {
        Ok(self.0.lock(py)?.count_acknowledged(offset))
    }

    /// The primary's host and port, or `None` if this server is a primary.
    #[getter]
    fn primary(&self, py: Python<'_>) -> PyResult<Option<Address>> {
        let server = self.0.lock(py)?;
        Ok(server.primary().map(|primary| (primary.host.clone(), primary.port)))
    }

    /// The state of the link to the primary.
    ///
    /// One of ``none``, ``connect``, ``connecting``, ``ping``, ``auth``, ``port``, ``ip``, ``capa``, ``psync``,
    /// ``transfer`` and ``connected``.
    #[getter]
    fn link_state(&self, py: Python<'_>) -> PyResult<String> {
        Ok(snake_case(&format!("{:?}", self.0.lock(py)?.link_state())))
    }

    /// The database that the replication stream has selected.
    ///
    /// Store it in each snapshot, as ``repl-stream-db``: a replica forwards the stream unchanged, so its own replicas
    /// get no ``SELECT``.
    #[getter]
    fn stream_database(&self, py: Python<'_>) -> PyResult<u32> {
        Ok(self.0.lock(py)?.stream_database())
    }

    /// Whether the link to the primary is up (``master_link_status:up``).
    #[getter]
    fn link_is_up(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.0.lock(py)?.link_is_up())
    }

    /// The seconds since the link to the primary went down, or `None` if it is up or has never been up.
    #[getter]
    fn link_down_s(&self, py: Python<'_>) -> PyResult<Option<i64>> {
        Ok(self.0.lock(py)?.link_down_s())
    }

    /// Returns the encoded reply to ``ROLE``, which is the same in RESP2 and RESP3.
    fn role<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyBytes>> {
        Ok(PyBytes::new(py, &self.0.lock(py)?.role().encode()))
    }

    /// Returns the text of ``INFO replication``, with the fields of Redis 7.0.
    fn info(&self, py: Python<'_>) -> PyResult<String> {
        Ok(self.0.lock(py)?.info())
    }

    /// The time at which `tick` is next due, in milliseconds of Unix time.
    #[getter]
    fn next_tick_ms(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.next_tick_ms())
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let server = self.0.lock(py)?;
        let history = server.history();
        Ok(format!(
            "<Server {} id={} offset={}>",
            if server.is_primary() { "primary" } else { "replica" },
            &history.id.to_string()[..8],
            history.offset,
        ))
    }
}

state::lifecycle! {
    /// The state includes unpolled outputs. Use it to move, inspect or branch a running server.
    Server,
    read: state::read::<_, crate::error::ReplicationError>,
    raises: ReplicationError,
}

fn borrowed(args: &[Vec<u8>]) -> Vec<&[u8]> {
    args.iter().map(Vec::as_slice).collect()
}
