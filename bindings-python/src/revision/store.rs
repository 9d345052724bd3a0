//! `quorate.revision.Store`.

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::type_hint_identifier;
use pyo3::types::PyBytes;
use quorate::revision;

use super::message::{from_python, to_python, word};
use crate::data::{Data, typed_result};
use crate::error;
use crate::lock::Lock;
use crate::raft::wire::Bytes;
use crate::state;

/// Defines wrappers of returned objects, each with the class of the same name as its type in the stubs.
macro_rules! messages {
    ($($name:ident),+ $(,)?) => { $(
        pub(super) struct $name<'py>(pub(super) Bound<'py, PyAny>);
        typed_result!($name, PyAny, type_hint_identifier!("quorate._records.revision", stringify!($name)));
    )+ };
}

messages!(
    RangeResponse,
    PutResponse,
    DeleteRangeResponse,
    TxnResponse,
    CompactionResponse,
    HashKvResponse,
    LeaseGrantResponse,
    LeaseRevokeResponse,
    LeaseKeepAliveResponse,
    LeaseTimeToLiveResponse,
    LeaseLeasesResponse,
    Response,
    StoreOutput,
);

/// Returns the `range_end` that selects all keys starting with `prefix`.
///
/// For the empty prefix, use a single zero byte as the start key.
///
/// >>> from quorate.revision import prefix_end
/// >>> prefix_end("queue/")
/// b'queue0'
#[pyfunction]
pub(crate) fn prefix_end<'py>(py: Python<'py>, prefix: Data<'_>) -> Bound<'py, PyBytes> {
    PyBytes::new(py, &revision::prefix_end(prefix.as_slice()))
}

/// etcd's multi-version key-value store, with watches and leases, in memory and without IO.
///
/// The documentation of `quorate.revision` explains how to use it. All times, such as `now`, are milliseconds of a
/// monotonic clock. They only affect leases and progress notifications.
#[pyclass(frozen, module = "quorate.revision")]
pub(crate) struct Store(pub(super) Lock<revision::Store>);

/// Defines wrappers of arguments that are read through serde, each with its type in the stubs.
macro_rules! arguments {
    ($($name:ident: $type:ty = $hint:expr),+ $(,)?) => { $(
        pub(crate) struct $name(pub(super) $type);

        impl FromPyObject<'_, '_> for $name {
            type Error = PyErr;

            const INPUT_TYPE: PyStaticExpr = $hint;

            fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
                from_python(&object).map(Self)
            }
        }
    )+ };
}
pub(super) use arguments;

arguments!(
    Config: revision::Config = type_hint_identifier!("quorate._records.revision", "Config"),
    Compares: Vec<revision::Compare> = pyo3::type_hint_subscript!(
        type_hint_identifier!("collections.abc", "Sequence"),
        type_hint_identifier!("quorate._records.revision", "Compare")
    ),
    Ops: Vec<revision::RequestOp> = pyo3::type_hint_subscript!(
        type_hint_identifier!("collections.abc", "Sequence"),
        type_hint_identifier!("quorate._records.revision", "RequestOp")
    ),
    Request: revision::Request = type_hint_identifier!("quorate._records.revision", "Request"),
    Filters: Vec<revision::WatchFilter> = pyo3::type_hint_subscript!(
        type_hint_identifier!("collections.abc", "Sequence"),
        type_hint_identifier!("builtins", "str")
    ),
);

impl Store {
    /// Runs a request on the locked store, and converts its response.
    fn execute<'py, T: serde::Serialize>(
        &self,
        py: Python<'py>,
        execute: impl FnOnce(&mut revision::Store) -> Result<T, revision::Error>,
    ) -> PyResult<Bound<'py, PyAny>> {
        let response = execute(&mut *self.0.lock(py)?).map_err(error::revision)?;
        to_python(py, &response)
    }
}

#[pymethods]
impl Store {
    #[new]
    #[pyo3(signature = (config=None))]
    fn new(config: Option<Config>) -> Self {
        let config = config.map_or_else(revision::Config::default, |config| config.0);
        Self(Lock::new(revision::Store::new(config)))
    }

    /// Returns the next lease checkpoint for the primary to propose, or `None`: a lease ID and its remaining seconds.
    ///
    /// Without checkpoints, each new leader resets leases to their full TTL. Call this after each tick. Also call it
    /// after each keep-alive, and apply the checkpoint before you respond.
    #[pyo3(signature = (*, now))]
    fn next_lease_checkpoint(&self, py: Python<'_>, now: u64) -> PyResult<Option<(i64, i64)>> {
        Ok(self.0.lock(py)?.next_lease_checkpoint(now))
    }

    /// Applies a lease checkpoint from the Raft log. `remaining_s` is in seconds. Unknown leases are ignored.
    fn checkpoint_lease(&self, py: Python<'_>, id: i64, remaining_s: i64) -> PyResult<()> {
        self.0.lock(py)?.checkpoint_lease(id, remaining_s);
        Ok(())
    }

    /// Reads a key or a range of keys, at the current or a past revision.
    ///
    /// `range_end` is the exclusive end of the range: `None` or empty for a single key, a single zero byte for all keys
    /// from `key` on, or the result of `prefix_end`. `revision` is the revision to read, or 0 for the current one. The
    /// other arguments are the fields of `RangeRequest`.
    ///
    /// Raises `RevisionError` (code ``empty_key``, ``future_revision``, ``compacted`` or ``invalid_sort_option``).
    #[pyo3(signature = (
        key, range_end=None, *, revision=0, limit=0, sort_order="NONE", sort_target="KEY", keys_only=false, count_only=false,
        min_mod_revision=0, max_mod_revision=0, min_create_revision=0, max_create_revision=0
    ))]
    #[allow(clippy::too_many_arguments, reason = "they are keywords in Python")]
    fn range<'py>(
        &self,
        py: Python<'py>,
        key: Data<'_>,
        range_end: Option<Data<'_>>,
        revision: i64,
        limit: i64,
        sort_order: &str,
        sort_target: &str,
        keys_only: bool,
        count_only: bool,
        min_mod_revision: i64,
        max_mod_revision: i64,
        min_create_revision: i64,
        max_create_revision: i64,
    ) -> PyResult<RangeResponse<'py>> {
        let request = revision::RangeRequest {
            key: key.as_slice().into(),
            range_end: bytes(range_end),
            limit,
            revision,
            sort_order: word(sort_order)?,
            sort_target: word(sort_target)?,
            serializable: false,
            keys_only,
            count_only,
            min_mod_revision,
            max_mod_revision,
            min_create_revision,
            max_create_revision,
        };
        self.execute(py, |store| store.range(&request)).map(RangeResponse)
    }

    /// Returns a key's value at `revision` (0 for the current one), or `None` if the key does not exist.
    ///
    /// Raises `RevisionError` (code ``empty_key``, ``future_revision`` or ``compacted``).
    #[pyo3(signature = (key, *, revision=0))]
    fn get<'py>(&self, py: Python<'py>, key: Data<'_>, revision: i64) -> PyResult<Option<Bound<'py, PyBytes>>> {
        let request = revision::RangeRequest {
            key: key.as_slice().into(),
            revision,
            ..revision::RangeRequest::default()
        };
        let found = self.0.lock(py)?.range(&request).map_err(error::revision)?;
        Ok(found.kvs.first().map(|kv| PyBytes::new(py, &kv.value)))
    }

    /// Writes a key. The keyword arguments are the fields of `PutRequest`.
    ///
    /// Raises `RevisionError` (code ``empty_key``, ``value_provided``, ``lease_provided``, ``lease_not_found`` or
    /// ``key_not_found``).
    #[pyo3(signature = (key, value=None, *, lease=0, prev_kv=false, ignore_value=false, ignore_lease=false))]
    #[allow(clippy::too_many_arguments, reason = "they are keywords in Python")]
    fn put<'py>(
        &self,
        py: Python<'py>,
        key: Data<'_>,
        value: Option<Data<'_>>,
        lease: i64,
        prev_kv: bool,
        ignore_value: bool,
        ignore_lease: bool,
    ) -> PyResult<PutResponse<'py>> {
        let request = revision::PutRequest {
            key: key.as_slice().into(),
            value: bytes(value),
            lease,
            prev_kv,
            ignore_value,
            ignore_lease,
        };
        self.execute(py, |store| store.put(&request)).map(PutResponse)
    }

    /// Deletes a key, or the keys from `key` up to but excluding `range_end`. Raises `RevisionError` (code
    /// ``empty_key``).
    #[pyo3(signature = (key, range_end=None, *, prev_kv=false))]
    fn delete_range<'py>(
        &self,
        py: Python<'py>,
        key: Data<'_>,
        range_end: Option<Data<'_>>,
        prev_kv: bool,
    ) -> PyResult<DeleteRangeResponse<'py>> {
        let request = revision::DeleteRangeRequest {
            key: key.as_slice().into(),
            range_end: bytes(range_end),
            prev_kv,
        };
        self.execute(py, |store| store.delete_range(&request))
            .map(DeleteRangeResponse)
    }

    /// Runs a transaction atomically: the requests of `success` if all comparisons hold, and otherwise those of
    /// `failure`.
    ///
    /// All its writes share one revision. Raises `RevisionError` with the code of a failing request, ``too_many_ops``
    /// or ``duplicate_key``. Nothing is applied then.
    #[pyo3(signature = (compare, success, failure=None))]
    fn txn<'py>(
        &self,
        py: Python<'py>,
        compare: Compares,
        success: Ops,
        failure: Option<Ops>,
    ) -> PyResult<TxnResponse<'py>> {
        let request = revision::TxnRequest {
            compare: compare.0,
            success: success.0,
            failure: failure.map_or_else(Vec::new, |ops| ops.0),
        };
        self.execute(py, |store| store.txn(&request)).map(TxnResponse)
    }

    /// Compacts the history, so that revisions before `revision` can no longer be read or watched.
    ///
    /// This takes effect immediately. The memory is freed incrementally by later writes and ticks, or at once if
    /// `physical` is true. Raises `RevisionError` (code ``compacted`` or ``future_revision``).
    #[pyo3(signature = (revision, *, physical=false))]
    fn compact<'py>(&self, py: Python<'py>, revision: i64, physical: bool) -> PyResult<CompactionResponse<'py>> {
        let request = revision::CompactionRequest { revision, physical };
        self.execute(py, |store| store.compact(&request))
            .map(CompactionResponse)
    }

    /// Returns etcd's hash of the stored keys and their history up to `revision` (0 for the current one).
    ///
    /// Members that have compacted to the same revision return the same hash. Raises `RevisionError` (code
    /// ``compacted`` or ``future_revision``).
    #[pyo3(signature = (revision=0))]
    fn hash_kv<'py>(&self, py: Python<'py>, revision: i64) -> PyResult<HashKvResponse<'py>> {
        let request = revision::HashKvRequest { revision };
        self.execute(py, |store| store.hash_kv(&request)).map(HashKvResponse)
    }

    /// Grants a lease with a TTL of `ttl` seconds. If `id` is 0, the store chooses the lease ID.
    ///
    /// When the lease expires, the store emits `LeaseEnded`; call `lease_revoke` then. Members of a Raft group use
    /// `apply` instead, and leave expiry to the primary. Raises `RevisionError` (code ``lease_exists`` or
    /// ``lease_ttl_too_large``).
    #[pyo3(signature = (ttl, id=0, *, now))]
    fn lease_grant<'py>(&self, py: Python<'py>, ttl: i64, id: i64, now: u64) -> PyResult<LeaseGrantResponse<'py>> {
        let request = revision::LeaseGrantRequest { ttl, id };
        self.execute(py, |store| store.lease_grant(&request, now))
            .map(LeaseGrantResponse)
    }

    /// Revokes a lease, and deletes its keys in one revision. Raises `RevisionError` (code ``lease_not_found``).
    fn lease_revoke<'py>(&self, py: Python<'py>, id: i64) -> PyResult<LeaseRevokeResponse<'py>> {
        let request = revision::LeaseRevokeRequest { id };
        self.execute(py, |store| store.lease_revoke(&request))
            .map(LeaseRevokeResponse)
    }

    /// Renews a lease. The response's ``TTL`` is 0 if the lease is unknown or has expired.
    #[pyo3(signature = (id, *, now))]
    fn lease_keep_alive<'py>(&self, py: Python<'py>, id: i64, now: u64) -> PyResult<LeaseKeepAliveResponse<'py>> {
        self.execute(py, |store| Ok(store.lease_keep_alive(id, now)))
            .map(LeaseKeepAliveResponse)
    }

    /// Returns a lease's remaining and granted TTL in seconds, and its keys if `keys` is true.
    ///
    /// The response's ``TTL`` is -1 for an unknown lease.
    #[pyo3(signature = (id, *, keys=false, now))]
    fn lease_time_to_live<'py>(
        &self,
        py: Python<'py>,
        id: i64,
        keys: bool,
        now: u64,
    ) -> PyResult<LeaseTimeToLiveResponse<'py>> {
        let request = revision::LeaseTimeToLiveRequest { id, keys };
        self.execute(py, |store| Ok(store.lease_time_to_live(&request, now)))
            .map(LeaseTimeToLiveResponse)
    }

    /// Lists all leases, sorted by ID.
    fn lease_leases<'py>(&self, py: Python<'py>) -> PyResult<LeaseLeasesResponse<'py>> {
        self.execute(py, |store| Ok(store.lease_leases()))
            .map(LeaseLeasesResponse)
    }

    /// Applies any request, as a member of a Raft group does with a committed entry, and returns its response.
    ///
    /// Leases granted this way expire only on a store that `set_primary` made the primary. Raises `RevisionError`, like
    /// the request's own method.
    #[pyo3(signature = (request, *, now=0))]
    fn apply<'py>(&self, py: Python<'py>, request: Request, now: u64) -> PyResult<Response<'py>> {
        self.execute(py, |store| store.apply(&request.0, now)).map(Response)
    }

    // ---- The gateway

    /// Handles a ``POST`` of `body` to `path` as etcd's JSON gateway does. Returns the HTTP status and the JSON
    /// response.
    ///
    /// This lets a store replace a cluster for an etcd client, with or without an HTTP server. Requests over 1.5 MiB
    /// are rejected, as in etcd.
    ///
    /// >>> from quorate.revision import Store
    /// >>> Store().serve("/v3/kv/put", '{"key": "Zm9v", "value": "YmFy"}')
    /// (200, '{"header":{"revision":"2"}}')
    #[pyo3(signature = (path, body, *, now=0))]
    fn serve(&self, py: Python<'_>, path: &str, body: Data<'_>, now: u64) -> PyResult<(u16, String)> {
        let served = self.0.lock(py)?.serve(path, body.as_slice(), now);
        Ok((served.status, served.body))
    }

    /// Handles a client's JSON on a ``/v3/watch`` stream: a ``create_request``, ``cancel_request`` or
    /// ``progress_request``.
    ///
    /// Responses come from `drain`. Raises `RevisionError` (code ``invalid_message``) for other JSON.
    fn serve_watch(&self, py: Python<'_>, stream: u64, body: Data<'_>) -> PyResult<()> {
        let taken = self.0.lock(py)?.serve_watch(stream, body.as_slice());
        taken.map_err(|failed| error::revision_without_grpc(&failed, failed.code()))
    }

    // ---- Watches

    /// Creates a watch on a key or range. `stream` is an ID of your choice. The responses come from `drain`.
    ///
    /// `start_revision` is the first revision to report, or 0 for future changes only. The first response either
    /// confirms the watch and has its ID, or has ``canceled`` set and gives the reason.
    #[pyo3(signature = (
        stream, key, range_end=None, *, start_revision=0, prev_kv=false, progress_notify=false, filters=None, watch_id=0,
        fragment=false
    ))]
    #[allow(clippy::too_many_arguments, reason = "they are keywords in Python")]
    fn watch(
        &self,
        py: Python<'_>,
        stream: u64,
        key: Data<'_>,
        range_end: Option<Data<'_>>,
        start_revision: i64,
        prev_kv: bool,
        progress_notify: bool,
        filters: Option<Filters>,
        watch_id: i64,
        fragment: bool,
    ) -> PyResult<()> {
        let request = revision::WatchCreateRequest {
            key: key.as_slice().into(),
            range_end: bytes(range_end),
            start_revision,
            progress_notify,
            filters: filters.map_or_else(Vec::new, |filters| filters.0),
            prev_kv,
            watch_id,
            fragment,
        };
        self.0.lock(py)?.watch(stream, &request);
        Ok(())
    }

    /// Cancels a watch. Returns whether it existed; if so, a response with ``canceled`` set follows.
    fn cancel_watch(&self, py: Python<'_>, stream: u64, watch_id: i64) -> PyResult<bool> {
        Ok(self.0.lock(py)?.cancel_watch(stream, watch_id))
    }

    /// Requests a progress notification for a stream. If one of its watches is behind, there is no response: request
    /// again.
    fn request_progress(&self, py: Python<'_>, stream: u64) -> PyResult<()> {
        self.0.lock(py)?.request_progress(stream);
        Ok(())
    }

    /// Pauses a stream, for backpressure. Its watches keep their positions, and cost nothing until `resume_stream`.
    fn pause_stream(&self, py: Python<'_>, stream: u64) -> PyResult<()> {
        self.0.lock(py)?.pause_stream(stream);
        Ok(())
    }

    /// Resumes a paused stream. Each watch first gets the events that it missed, or is canceled if they have been
    /// compacted.
    fn resume_stream(&self, py: Python<'_>, stream: u64) -> PyResult<()> {
        self.0.lock(py)?.resume_stream(stream);
        Ok(())
    }

    /// Closes a stream: removes its watches and drops its pending outputs.
    fn close_stream(&self, py: Python<'_>, stream: u64) -> PyResult<()> {
        self.0.lock(py)?.close_stream(stream);
        Ok(())
    }

    /// Returns the next output, or `None` if there is none.
    fn poll<'py>(&self, py: Python<'py>) -> PyResult<Option<StoreOutput<'py>>> {
        let output = self.0.lock(py)?.poll();
        output.map(|output| convert_output(py, &output)).transpose()
    }

    /// Returns all pending outputs in order, like calling `poll` until it returns `None`.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<Vec<StoreOutput<'py>>> {
        let mut outputs = Vec::new();
        self.0.lock(py)?.drain(&mut outputs);
        outputs.iter().map(|output| convert_output(py, output)).collect()
    }

    // ---- Time and role

    /// Advances the clock to `now`, in milliseconds. Call this at `next_tick_ms`.
    ///
    /// It reports expired leases, sends progress notifications and frees compacted history.
    fn tick(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.tick(now);
        Ok(())
    }

    /// The time in milliseconds at which `tick` is next due, or `None` if no timer is set.
    #[getter]
    fn next_tick_ms(&self, py: Python<'_>) -> PyResult<Option<u64>> {
        Ok(self.0.lock(py)?.next_tick_ms())
    }

    /// Sets whether this store is the primary, which tracks lease expiry. In a Raft group, that is the leader's store.
    ///
    /// A standalone store is the primary from its first `lease_grant` on, and needs this call only after `restore`. The
    /// last keep-alives are unknown, so every lease restarts with `extra_ms` more milliseconds; pass the election
    /// timeout.
    #[pyo3(signature = (primary, *, extra_ms=0, now))]
    fn set_primary(&self, py: Python<'_>, primary: bool, extra_ms: u64, now: u64) -> PyResult<()> {
        self.0.lock(py)?.set_primary(primary, extra_ms, now);
        Ok(())
    }

    /// Sets the Raft term that response headers report.
    fn set_term(&self, py: Python<'_>, term: u64) -> PyResult<()> {
        self.0.lock(py)?.set_term(term);
        Ok(())
    }

    // ---- Queries

    /// The current revision.
    #[getter]
    fn revision(&self, py: Python<'_>) -> PyResult<i64> {
        Ok(self.0.lock(py)?.revision())
    }

    /// The revision of the last compaction, or -1 if there was none.
    #[getter]
    fn compact_revision(&self, py: Python<'_>) -> PyResult<i64> {
        Ok(self.0.lock(py)?.compact_revision())
    }

    /// The number of stored versions, and the number of keys that have at least one.
    #[getter]
    fn size(&self, py: Python<'_>) -> PyResult<(usize, usize)> {
        Ok(self.0.lock(py)?.size())
    }

    // ---- Snapshots

    /// Returns the replicated state as bytes: keys with their history, revisions and leases.
    ///
    /// Stores that applied the same requests return the same bytes, in every language.
    fn snapshot<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyBytes>> {
        Ok(PyBytes::new(py, &self.0.lock(py)?.snapshot()))
    }

    /// Replaces the store's contents with bytes that `snapshot` returned.
    ///
    /// Watches continue with the events that they missed, or are canceled if those have been compacted. If the snapshot
    /// is older than the store, all watches are canceled. Raises `RevisionError` (code ``invalid_snapshot``).
    fn restore(&self, py: Python<'_>, snapshot: Bytes<'_>) -> PyResult<()> {
        let restored = self.0.lock(py)?.restore(snapshot.0.as_slice());
        restored.map_err(|failed| error::revision_without_grpc(&failed, failed.code()))
    }

    /// Returns a 64-bit hash of the store's `snapshot`, which is the same on every platform and in every language.
    fn state_hash(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.state_hash())
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let store = self.0.lock(py)?;
        let (versions, keys) = store.size();
        let revision = store.revision();
        Ok(format!("<Store revision={revision} keys={keys} versions={versions}>"))
    }
}

state::saved! {
    /// The state holds a snapshot, the settings, the clock, the term and whether the store is the primary. It leaves
    /// out watches, which belong to connections; `copy.copy` keeps them.
    Store,
    read: state::read_revision,
    raises: RevisionError,
}
state::copyable!(Store);

pub(super) fn bytes(data: Option<Data<'_>>) -> Vec<u8> {
    data.map_or_else(Vec::new, |data| data.as_slice().into())
}

fn convert_output<'py>(py: Python<'py>, output: &revision::Output) -> PyResult<StoreOutput<'py>> {
    match output {
        // Each needs a dataclass of the same name.
        revision::Output::News { .. } | revision::Output::LeaseEnded { .. } => to_python(py, output).map(StoreOutput),
        other => Err(pyo3::exceptions::PyNotImplementedError::new_err(format!("{other:?}"))),
    }
}
