//! `quorate.revision.Store`.

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::type_hint_identifier;
use pyo3::types::PyBytes;
use quorate::revision;

use super::message::{from_python, to_python, word};
use crate::data::{Data, comes_out};
use crate::error;
use crate::lock::Lock;
use crate::raft::wire::Bytes;
use crate::state;

/// Declares what goes out: an object, and the class that the stub says it has.
macro_rules! messages {
    ($($name:ident),+ $(,)?) => { $(
        pub(super) struct $name<'py>(pub(super) Bound<'py, PyAny>);
        comes_out!($name, PyAny, type_hint_identifier!("quorate._revision", stringify!($name)));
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

/// The range end for all keys that begin with ``prefix``: for the empty prefix together with a key of one zero byte.
///
/// >>> from quorate.revision import prefix_end
/// >>> prefix_end("queue/")
/// b'queue0'
#[pyfunction]
pub(crate) fn prefix_end<'py>(py: Python<'py>, prefix: Data<'_>) -> Bound<'py, PyBytes> {
    PyBytes::new(py, &revision::prefix_end(prefix.as_slice()))
}

/// etcd's history of every key, as a plain value. See the module for how to use it.
///
/// Times are milliseconds of any clock that does not go back. They matter to leases and to progress alone.
#[pyclass(frozen, module = "quorate.revision")]
pub(crate) struct Store(pub(super) Lock<revision::Store>);

/// What is read of an argument, of which the stub says the class.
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
    Config: revision::Config = type_hint_identifier!("quorate._revision", "Config"),
    Compares: Vec<revision::Compare> = pyo3::type_hint_subscript!(
        type_hint_identifier!("collections.abc", "Sequence"),
        type_hint_identifier!("quorate._revision", "Compare")
    ),
    Ops: Vec<revision::RequestOp> = pyo3::type_hint_subscript!(
        type_hint_identifier!("collections.abc", "Sequence"),
        type_hint_identifier!("quorate._revision", "RequestOp")
    ),
    Request: revision::Request = type_hint_identifier!("quorate._revision", "Request"),
    Filters: Vec<revision::WatchFilter> = pyo3::type_hint_subscript!(
        type_hint_identifier!("collections.abc", "Sequence"),
        type_hint_identifier!("builtins", "str")
    ),
);

impl Store {
    /// Asks the core for something, and gives its answer.
    fn ask<'py, T: serde::Serialize>(
        &self,
        py: Python<'py>,
        ask: impl FnOnce(&mut revision::Store) -> Result<T, revision::Error>,
    ) -> PyResult<Bound<'py, PyAny>> {
        let answer = ask(&mut *self.0.lock(py)?).map_err(error::revision)?;
        to_python(py, &answer)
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

    /// The next checkpoint for the primary of a group to propose: a lease, and the seconds that it has left. Ask after each tick, and after each
    /// keep-alive, which is answered when its checkpoint is applied. Without them each new leader gives a lease its whole time again.
    #[pyo3(signature = (*, now))]
    fn next_lease_checkpoint(&self, py: Python<'_>, now: u64) -> PyResult<Option<(i64, i64)>> {
        Ok(self.0.lock(py)?.next_lease_checkpoint(now))
    }

    /// Applies a checkpoint of the group's log.
    fn checkpoint_lease(&self, py: Python<'_>, id: i64, remaining_s: i64) -> PyResult<()> {
        self.0.lock(py)?.checkpoint_lease(id, remaining_s);
        Ok(())
    }

    /// Reads a key, or a range of them, as they are or as they were. Raises `RevisionError` (``empty_key``, ``future_revision``,
    /// ``compacted``, ``invalid_sort_option``).
    ///
    /// ``range_end`` is the key behind the last one: empty for a single key, one zero byte for all keys from ``key`` on; see
    /// `prefix_end`. ``revision`` is the one that is asked about, 0 for the present one.
    #[pyo3(signature = (
        key, range_end=None, *, revision=0, limit=0, sort_order="NONE", sort_target="KEY", keys_only=false, count_only=false,
        min_mod_revision=0, max_mod_revision=0, min_create_revision=0, max_create_revision=0
    ))]
    #[allow(clippy::too_many_arguments, reason = "they are named where it is called")]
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
        self.ask(py, |store| store.range(&request)).map(RangeResponse)
    }

    /// The value of a key as it is or as it was; `None` if there is none. Raises as `range`.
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

    /// Writes a key. Raises `RevisionError` (``empty_key``, ``value_provided``, ``lease_provided``, ``lease_not_found``,
    /// ``key_not_found``).
    #[pyo3(signature = (key, value=None, *, lease=0, prev_kv=false, ignore_value=false, ignore_lease=false))]
    #[allow(clippy::too_many_arguments, reason = "they are named where it is called")]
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
        self.ask(py, |store| store.put(&request)).map(PutResponse)
    }

    /// Deletes a key, or a range of them. Raises `RevisionError` (``empty_key``).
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
        self.ask(py, |store| store.delete_range(&request))
            .map(DeleteRangeResponse)
    }

    /// Carries out several requests as one, in one revision: those of ``success`` if all conditions hold, else those of ``failure``.
    /// Raises `RevisionError`: what its requests can raise, ``too_many_ops``, ``duplicate_key``. Nothing of it is done then.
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
        self.ask(py, |store| store.txn(&request)).map(TxnResponse)
    }

    /// Forgets what was superseded before a revision. It is so at once for all who ask; what is dropped goes bit by bit, with later
    /// writes and ticks, unless it is wanted at once (``physical``). Raises `RevisionError` (``compacted``, ``future_revision``).
    #[pyo3(signature = (revision, *, physical=false))]
    fn compact<'py>(&self, py: Python<'py>, revision: i64, physical: bool) -> PyResult<CompactionResponse<'py>> {
        let request = revision::CompactionRequest { revision, physical };
        self.ask(py, |store| store.compact(&request)).map(CompactionResponse)
    }

    /// The hash of all that is stored up to a revision, as etcd has it: members that have forgotten the same have the same. Raises
    /// `RevisionError` (``compacted``, ``future_revision``).
    #[pyo3(signature = (revision=0))]
    fn hash_kv<'py>(&self, py: Python<'py>, revision: i64) -> PyResult<HashKvResponse<'py>> {
        let request = revision::HashKvRequest { revision };
        self.ask(py, |store| store.hash_kv(&request)).map(HashKvResponse)
    }

    /// Grants a lease for so many seconds; ``id`` 0 has a number chosen. Raises `RevisionError` (``lease_exists``,
    /// ``lease_ttl_too_large``).
    ///
    /// When its time is over, `drain` gives `LeaseEnded`: have it revoked then. Only members of a Raft group, who `apply` what their log
    /// says, leave that to the primary.
    #[pyo3(signature = (ttl, id=0, *, now))]
    fn lease_grant<'py>(&self, py: Python<'py>, ttl: i64, id: i64, now: u64) -> PyResult<LeaseGrantResponse<'py>> {
        let request = revision::LeaseGrantRequest { ttl, id };
        self.ask(py, |store| store.lease_grant(&request, now))
            .map(LeaseGrantResponse)
    }

    /// Ends a lease, and deletes its keys in one revision. Raises `RevisionError` (``lease_not_found``).
    fn lease_revoke<'py>(&self, py: Python<'py>, id: i64) -> PyResult<LeaseRevokeResponse<'py>> {
        let request = revision::LeaseRevokeRequest { id };
        self.ask(py, |store| store.lease_revoke(&request))
            .map(LeaseRevokeResponse)
    }

    /// Keeps a lease alive. Its ``TTL`` is 0 if there is no such lease any more, or its time is over.
    #[pyo3(signature = (id, *, now))]
    fn lease_keep_alive<'py>(&self, py: Python<'py>, id: i64, now: u64) -> PyResult<LeaseKeepAliveResponse<'py>> {
        self.ask(py, |store| Ok(store.lease_keep_alive(id, now)))
            .map(LeaseKeepAliveResponse)
    }

    /// Says how a lease stands, and if wanted which keys live by it. Its ``TTL`` is -1 if there is no such lease.
    #[pyo3(signature = (id, *, keys=false, now))]
    fn lease_time_to_live<'py>(
        &self,
        py: Python<'py>,
        id: i64,
        keys: bool,
        now: u64,
    ) -> PyResult<LeaseTimeToLiveResponse<'py>> {
        let request = revision::LeaseTimeToLiveRequest { id, keys };
        self.ask(py, |store| Ok(store.lease_time_to_live(&request, now)))
            .map(LeaseTimeToLiveResponse)
    }

    /// All leases.
    fn lease_leases<'py>(&self, py: Python<'py>) -> PyResult<LeaseLeasesResponse<'py>> {
        self.ask(py, |store| Ok(store.lease_leases())).map(LeaseLeasesResponse)
    }

    /// Carries out any request: what a member of a Raft group does with an entry of its log. Raises what the request's own method does.
    /// Leases that are granted so end only where `set_primary` said so.
    #[pyo3(signature = (request, *, now=0))]
    fn apply<'py>(&self, py: Python<'py>, request: Request, now: u64) -> PyResult<Response<'py>> {
        self.ask(py, |store| store.apply(&request.0, now)).map(Response)
    }

    // ---- the gateway

    /// Answers as etcd's JSON gateway does to a ``POST`` of ``body`` at ``path``: the HTTP status, and the JSON. With an HTTP server
    /// around it, or without one, a client of etcd finds a store in place of a cluster. Requests of more than 1.5 MiB are refused, as there.
    ///
    /// >>> from quorate.revision import Store
    /// >>> Store().serve("/v3/kv/put", '{"key": "Zm9v", "value": "YmFy"}')
    /// (200, '{"header":{"revision":"2"}}')
    #[pyo3(signature = (path, body, *, now=0))]
    fn serve(&self, py: Python<'_>, path: &str, body: Data<'_>, now: u64) -> PyResult<(u16, String)> {
        let served = self.0.lock(py)?.serve(path, body.as_slice(), now);
        Ok((served.status, served.body))
    }

    /// Takes what a client sends over a stream of watches (``/v3/watch``): JSON with a ``create_request``, a ``cancel_request`` or a
    /// ``progress_request``. Raises `RevisionError` (``invalid_message``).
    fn serve_watch(&self, py: Python<'_>, stream: u64, body: Data<'_>) -> PyResult<()> {
        let taken = self.0.lock(py)?.serve_watch(stream, body.as_slice());
        taken.map_err(|failed| error::not_of_etcd(&failed, failed.code()))
    }

    // ---- watches

    /// Makes a watch on a stream: from now on, `drain` gives what changes. ``start_revision`` is the first revision whose changes are
    /// wanted, 0 for those to come. The first answer says that it was made, and its number; or why not.
    #[pyo3(signature = (
        stream, key, range_end=None, *, start_revision=0, prev_kv=false, progress_notify=false, filters=None, watch_id=0,
        fragment=false
    ))]
    #[allow(clippy::too_many_arguments, reason = "they are named where it is called")]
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

    /// Ends a watch. Says whether there was one; then an answer comes.
    fn cancel_watch(&self, py: Python<'_>, stream: u64, watch_id: i64) -> PyResult<bool> {
        Ok(self.0.lock(py)?.cancel_watch(stream, watch_id))
    }

    /// Asks how far the watches of a stream are. If one of them is behind, no answer comes: ask again.
    fn request_progress(&self, py: Python<'_>, stream: u64) -> PyResult<()> {
        self.0.lock(py)?.request_progress(stream);
        Ok(())
    }

    /// A stream takes nothing for a while. Its watches keep their places, and cost nothing until `resume_stream`.
    fn pause_stream(&self, py: Python<'_>, stream: u64) -> PyResult<()> {
        self.0.lock(py)?.pause_stream(stream);
        Ok(())
    }

    /// A stream takes news again: what it missed comes first, or word that it is forgotten.
    fn resume_stream(&self, py: Python<'_>, stream: u64) -> PyResult<()> {
        self.0.lock(py)?.resume_stream(stream);
        Ok(())
    }

    /// A stream has ended, and its watches with it. Nothing more comes for it.
    fn close_stream(&self, py: Python<'_>, stream: u64) -> PyResult<()> {
        self.0.lock(py)?.close_stream(stream);
        Ok(())
    }

    /// The next thing to do, or `None` when there is nothing.
    fn poll<'py>(&self, py: Python<'py>) -> PyResult<Option<StoreOutput<'py>>> {
        let output = self.0.lock(py)?.poll();
        output.map(|output| convert_output(py, &output)).transpose()
    }

    /// All that there is to do, in order: one call for a loop of them.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<Vec<StoreOutput<'py>>> {
        let mut outputs = Vec::new();
        self.0.lock(py)?.drain(&mut outputs);
        outputs.iter().map(|output| convert_output(py, output)).collect()
    }

    // ---- time, and what it is to others

    /// The clock reads ``now``: leases end, watches hear how far they are, and what is forgotten is dropped.
    fn tick(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.tick(now);
        Ok(())
    }

    /// When `tick` has something to do, or `None` while there is nothing.
    #[getter]
    fn next_tick_ms(&self, py: Python<'_>) -> PyResult<Option<u64>> {
        Ok(self.0.lock(py)?.next_tick_ms())
    }

    /// Makes this store the one that looks at the clock for leases, or has it stop: in a group the leader's does. One that stands alone does
    /// from its first `lease_grant` on, and needs to be told only after `restore`. ``extra_ms`` is what leases last longer at first, because
    /// nobody knows when they were kept alive last: an election's time.
    #[pyo3(signature = (primary, *, extra_ms=0, now))]
    fn set_primary(&self, py: Python<'_>, primary: bool, extra_ms: u64, now: u64) -> PyResult<()> {
        self.0.lock(py)?.set_primary(primary, extra_ms, now);
        Ok(())
    }

    /// The term of the Raft group that the store applies to, which answers carry beside the revision.
    fn set_term(&self, py: Python<'_>, term: u64) -> PyResult<()> {
        self.0.lock(py)?.set_term(term);
        Ok(())
    }

    // ---- questions

    /// The present revision.
    #[getter]
    fn revision(&self, py: Python<'_>) -> PyResult<i64> {
        Ok(self.0.lock(py)?.revision())
    }

    /// Up to which revision history is forgotten; -1 if it never was.
    #[getter]
    fn compact_revision(&self, py: Python<'_>) -> PyResult<i64> {
        Ok(self.0.lock(py)?.compact_revision())
    }

    /// How many versions are kept, and how many keys have any.
    #[getter]
    fn size(&self, py: Python<'_>) -> PyResult<(usize, usize)> {
        Ok(self.0.lock(py)?.size())
    }

    // ---- as a whole

    /// Everything that members of a group have in common, as bytes: keys with their history, revisions, leases. Stores that applied the
    /// same requests give the same bytes, in every language.
    fn snapshot<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyBytes>> {
        Ok(PyBytes::new(py, &self.0.lock(py)?.snapshot()))
    }

    /// Takes over what a snapshot has, in place of what is here. Watches stay, and are told what they did not hear of yet, or that it is
    /// forgotten; if it is older than what is here, they end. Raises `RevisionError` (``invalid_snapshot``).
    fn restore(&self, py: Python<'_>, snapshot: Bytes<'_>) -> PyResult<()> {
        let restored = self.0.lock(py)?.restore(snapshot.0.as_slice());
        restored.map_err(|failed| error::not_of_etcd(&failed, failed.code()))
    }

    /// A hash of all that a snapshot has, the same on every platform and in every language.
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
    /// The state holds a snapshot, the settings, the clock and the store's identity. It leaves out watches, which belong
    /// to connections. `copy.copy` keeps them.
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
