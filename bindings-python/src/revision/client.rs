//! `quorate.revision.client`: etcd's client recipes, such as sessions, locks, elections and watches.

use std::collections::BTreeMap;
use std::sync::Arc;

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::types::PyBytes;
use pyo3::{IntoPyObjectExt, PyClass, PyClassInitializer, type_hint_identifier, type_hint_union};
use quorate::revision::client::{self, CallFailure, Output, Read};
use quorate::revision::{RangeRequest, WatchCreateRequest, WatchResponse};

use super::message::{from_python, to_python, word};
use super::store::{RangeResponse, StoreOutput, arguments};
use crate::data::{Data, typed_result};
use crate::error::{self, StaleToken};
use crate::lock::{Lock, Locked};
use crate::raft::wire::Bytes;
use crate::state;

pub(crate) struct ClientOutput<'py>(Bound<'py, PyAny>);
typed_result!(
    ClientOutput,
    PyAny,
    type_hint_identifier!("quorate._records.revision", "ClientOutput")
);

/// The base class of the etcd client recipes, such as `Session` and `Mutex`. They do no IO, and are all driven alike.
///
/// The documentation of `quorate.revision.client` explains how. All times, such as `now`, are milliseconds of a
/// monotonic clock. A `Session` that is passed to a `Mutex` or an `Election` becomes part of it: both objects then
/// drive the same state machine.
#[pyclass(frozen, subclass, module = "quorate.revision.client")]
pub(crate) struct Client(pub(super) Arc<Lock<client::Client>>);

#[pymethods]
impl Client {
    /// Handles the response to the `Call` with this `id`. The response to a superseded call is ignored.
    ///
    /// `body` is the JSON from etcd's gateway, whatever the HTTP status, or `None` if the connection failed or timed
    /// out. Raises `RevisionError` (code ``invalid_message``) if it is not a gateway response; call this again with
    /// `None` then.
    #[pyo3(signature = (id, body, *, now))]
    fn answer(&self, py: Python<'_>, id: u64, body: Option<Data<'_>>, now: u64) -> PyResult<()> {
        let mut client = self.0.lock(py)?;
        let Some(request) = client.asked(id) else { return Ok(()) };
        let answer = match body {
            None => Err(CallFailure::Lost),
            Some(body) => request
                .read_answer(body.as_slice())
                .map_err(|failed| error::revision_without_grpc(&failed, failed.code()))?,
        };
        client.answer(id, answer, now);
        Ok(())
    }

    /// Handles a response on the stream of the latest `Watch`: a JSON line from the gateway, or a `WatchResponse`.
    ///
    /// Raises `RevisionError` (code ``invalid_message``) if the line is not a watch response; call `watch_lost` then.
    #[pyo3(signature = (news, *, now))]
    fn watched(&self, py: Python<'_>, news: WatchInput, now: u64) -> PyResult<()> {
        self.0.lock(py)?.watched(&news.0, now);
        Ok(())
    }

    /// Call this when the watch stream breaks or cannot be opened.
    #[pyo3(signature = (*, now))]
    fn watch_lost(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.watch_lost(now);
        Ok(())
    }

    /// Runs the timers that are due at `now`, in milliseconds of a monotonic clock. Call this at `next_tick_ms`.
    fn tick(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.tick(now);
        Ok(())
    }

    /// The time in milliseconds at which `tick` is next due, or `None` if no timer is set.
    #[getter]
    fn next_tick_ms(&self, py: Python<'_>) -> PyResult<Option<u64>> {
        Ok(self.0.lock(py)?.next_tick_ms())
    }

    /// Whether the last request was rejected for a missing or invalid auth token.
    ///
    /// Get a new token from ``/v3/auth/authenticate``. The request is retried automatically.
    #[getter]
    fn needs_token(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.0.lock(py)?.needs_token())
    }

    /// Returns the next output, or `None` if there is none.
    fn poll<'py>(&self, py: Python<'py>) -> PyResult<Option<ClientOutput<'py>>> {
        let output = self.0.lock(py)?.poll();
        output.map(|output| output_of(py, output)).transpose()
    }

    /// Returns all pending outputs in order, like calling `poll` until it returns `None`.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<Vec<ClientOutput<'py>>> {
        let mut client = self.0.lock(py)?;
        std::iter::from_fn(|| client.poll())
            .map(|output| output_of(py, output))
            .collect()
    }

    /// Returns the client's state as bytes, for `from_state`. Pickling uses the same bytes.
    ///
    /// Use it to move, inspect or branch a running client.
    fn state<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyBytes>> {
        let client = self.0.lock(py)?;
        Ok(state::write(py, &*client))
    }

    /// Restores a client from the bytes that `state` returned, as an instance of its original class.
    ///
    /// The bytes may come from this release or an earlier one. Raises `RevisionError` (code ``invalid_state``) if they
    /// are not a valid state.
    #[staticmethod]
    fn from_state<'py>(py: Python<'py>, state: Bytes<'_>) -> PyResult<AnyClient<'py>> {
        object(py, state::read_revision(&state)?).map(AnyClient)
    }

    /// Returns a 64-bit hash of the client's state, which is the same on every platform and in every language.
    fn state_hash(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.state_hash())
    }

    /// Returns an independent copy in the same state.
    fn __copy__<'py>(&self, py: Python<'py>) -> PyResult<AnyClient<'py>> {
        let client = self.0.lock(py)?.clone();
        object(py, client).map(AnyClient)
    }

    #[pyo3(signature = (memo, /))]
    fn __deepcopy__<'py>(&self, py: Python<'py>, memo: &Bound<'_, PyAny>) -> PyResult<AnyClient<'py>> {
        let _ = memo;
        self.__copy__(py)
    }

    fn __reduce__<'py>(slf: &Bound<'py, Self>) -> PyResult<state::Pickled<'py>> {
        state::pickled(slf.get_type(), slf.get().state(slf.py())?)
    }
}

/// An instance of any subclass of `Client`.
pub(crate) struct AnyClient<'py>(pub(super) Bound<'py, PyAny>);
typed_result!(AnyClient, PyAny, type_hint_identifier!("typing", "Any"));

/// An argument that is a watch response, as JSON or as a `WatchResponse`.
pub(crate) struct WatchInput(WatchResponse);

impl FromPyObject<'_, '_> for WatchInput {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = type_hint_union!(
        type_hint_identifier!("quorate._records.revision", "WatchResponse"),
        <Data<'static> as FromPyObject<'static, 'static>>::INPUT_TYPE
    );

    fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
        match Data::get(object)? {
            Some(line) => WatchResponse::from_json(line.as_slice())
                .map(Self)
                .map_err(|failed| error::revision_without_grpc(&failed, failed.code())),
            None => from_python(&object).map(Self),
        }
    }
}

pub(super) fn output_of<'py>(py: Python<'py>, output: Output) -> PyResult<ClientOutput<'py>> {
    let class = |name: &str| py.import(super::message::MODULE)?.getattr(name);
    let instance = match output {
        Output::Call(call) => class("Call")?.call1((call.id, call.path(), call.body()))?,
        Output::Watch(request) => class("Watch")?.call1((request.to_json(),))?,
        Output::Failed(failure) => {
            let error = super::cluster::exception(failure.into());
            class("Failed")?.call1((error.into_bound_py_any(py)?,))?
        }
        // Each needs a dataclass of the same name.
        Output::RequestProgress
        | Output::EndWatch
        | Output::Started { .. }
        | Output::Ended { .. }
        | Output::Held { .. }
        | Output::Released
        | Output::Elected { .. }
        | Output::Proclaimed { .. }
        | Output::Resigned
        | Output::NotLeader
        | Output::Leader { .. }
        | Output::Answered
        | Output::Committed { .. }
        | Output::Conflict
        | Output::Unknown
        | Output::Relisting { .. }
        | Output::Changed { .. }
        | Output::Progress { .. }
        | Output::Restarted { .. } => to_python(py, &output)?,
        other => return Err(pyo3::exceptions::PyNotImplementedError::new_err(format!("{other:?}"))),
    };
    Ok(ClientOutput(instance))
}

macro_rules! clients {
    ($($(#[$doc:meta])+ $name:ident;)+) => {
        $(
            $(#[$doc])+
            #[pyclass(frozen, extends = Client, module = "quorate.revision.client")]
            pub(crate) struct $name;

            impl Recipe for $name {
                type Core = client::$name;

                fn of(client: &mut client::Client) -> Option<&mut client::$name> {
                    match client {
                        client::Client::$name(client) => Some(client),
                        client => Part::of(client),
                    }
                }
            }
        )+

        /// Wraps a client in an instance of the matching subclass.
        pub(super) fn object<'py>(py: Python<'py>, client: client::Client) -> PyResult<Bound<'py, PyAny>> {
            match &client {
                $(client::Client::$name(_) => Bound::new(py, new($name, client)).map(Bound::into_any),)+
                other => Err(pyo3::exceptions::PyNotImplementedError::new_err(format!("{other:?}"))),
            }
        }
    };
}

/// Maps a subclass of `Client` to its core type, and finds that in the shared machine.
pub(super) trait Recipe: PyClass<BaseType = Client, Frozen = pyo3::pyclass::boolean_struct::True> {
    type Core;

    fn of(client: &mut client::Client) -> Option<&mut Self::Core>;
}

/// A recipe that another client may own. Only a session can be owned.
trait Part: Sized {
    fn of(_: &mut client::Client) -> Option<&mut Self> {
        None
    }
}

impl Part for client::Session {
    fn of(client: &mut client::Client) -> Option<&mut Self> {
        client.session_mut()
    }
}

impl Part for client::Mutex {}
impl Part for client::Election {}
impl Part for client::Observer {}
impl Part for client::Stm {}
impl Part for client::Worker {}
impl Part for client::WatchTracker {}
impl Part for client::WatchCache {}

clients! {
    /// An etcd lease that is kept alive, with three keep-alives per TTL.
    ///
    /// It emits `Started` when it has the lease, and finishes with `Ended`, or with `Failed` if the server rejects it.
    /// It always ends for its holder before the lease can expire on the server.
    ///
    /// - `ttl_s`: the lease's TTL in seconds.
    /// - `lease`: the lease ID to request, or 0 to let the server choose.
    /// - `margin_ms`: how many milliseconds before its possible expiry the lease counts as lost. It must cover clock
    ///   drift and the time that the holder needs to stop.
    Session;
    /// A named distributed lock, which is held through a lease. It emits `Held`, `Released` or `Failed`.
    ///
    /// - `name`: the lock's name, which is the prefix of its keys.
    /// - `lease`: a `Session` or a lease ID. The lock starts a `Session`, keeps it alive, ends it on unlock, and fails
    ///   if it expires. To share one lease among several locks, pass its ID once the session has emitted `Started`, and
    ///   call `session_ended` on each lock when the session ends.
    /// - `patience_ms`: after waiting this many milliseconds, the lock reads the queue again, in case its watch is
    ///   dead.
    ///
    /// >>> from quorate.revision import Store
    /// >>> from quorate.revision.client import Call, Held, Mutex, Session
    /// >>> store = Store()                                                    # instead of a real etcd
    /// >>> mutex = Mutex("queue", Session(ttl_s=10))
    /// >>> mutex.lock()
    /// >>> while output := mutex.poll():
    /// ...     match output:
    /// ...         case Call(id, path, body):
    /// ...             _, answer = store.serve(path, body)
    /// ...             mutex.answer(id, answer, now=0)
    /// ...         case Held(token):
    /// ...             print("held", token)
    /// held 2
    Mutex;
    /// A candidate in a named leader election. It emits `Elected`, `Proclaimed`, `Resigned`, `NotLeader` or `Failed`.
    ///
    /// - `name`: the election's name, which is the prefix of its keys.
    /// - `lease`: a `Session`, which the candidate then manages, or the ID of a lease that is kept alive elsewhere.
    /// - `patience_ms`: after waiting this many milliseconds, it reads the queue again, in case its watch is dead.
    Election;
    /// A client that follows the leader of the election `name` without being a candidate. It emits `Leader`.
    Observer;
    /// An optimistic transaction (software transactional memory). Read, write and commit, and repeat after a
    /// `Conflict`.
    ///
    /// It emits `Answered`, `Committed`, `Conflict`, `Unknown` or `Failed`. `isolation` is the isolation level:
    /// ``"serializable_snapshot"``, ``"serializable"``, ``"repeatable_reads"`` or ``"read_committed"``.
    Stm;
    /// A watch on a key or range that survives reconnects. It never misses or repeats a change, or splits a revision.
    ///
    /// It starts by listing the existing keys, and emits `Changed`, `Progress`, `Relisting`, `Restarted` or `Failed`.
    ///
    /// - `key`, `range_end`: the keys to watch, as in `quorate.revision.Store.range`.
    /// - `prev_kv`: whether events include the previous value.
    /// - `progress_ms`: the idle time in milliseconds after which it requests a progress notification, or `None` for
    ///   never.
    /// - `patience_ms`: how many milliseconds it waits for a response before it gives up on the watch.
    WatchTracker;
    /// A local copy of a range of etcd's keys, kept current by a watch. It serves reads and watches without a request.
    ///
    /// Create and drive it like a `WatchTracker`. The changes that it reports are already in the copy. `window` is the
    /// number of revisions to keep, for reads of past revisions and for local watches that fall behind.
    WatchCache;
    /// A Snowflake ID generator that leases its worker number from etcd. IDs stay unique despite clock jumps and
    /// pauses.
    ///
    /// After `claim`, it takes the lowest free number and emits `Held`. It generates IDs until it emits `Released` or
    /// `Failed`.
    ///
    /// - `name`: the key prefix that all workers share.
    /// - `config`: the layout of the IDs, or `None` for the default `SnowflakeConfig`.
    /// - `ttl_s`: the TTL of its lease, in seconds.
    Worker;
}

/// Locks the machine behind `object`, and calls `act` with its core client.
pub(super) fn with<T: Recipe, R>(object: &Bound<'_, T>, act: impl FnOnce(&mut T::Core) -> R) -> PyResult<R> {
    let mut client: Locked<'_, client::Client> = object.as_super().get().0.lock(object.py())?;
    let core =
        T::of(&mut client).ok_or_else(|| pyo3::exceptions::PyTypeError::new_err("the client is of another class"))?;
    Ok(act(core))
}

pub(super) fn new<T: PyClass<BaseType = Client>>(class: T, client: impl Into<client::Client>) -> PyClassInitializer<T> {
    PyClassInitializer::from(Client(Arc::new(Lock::new(client.into())))).add_subclass(class)
}

/// The `lease` argument of a lock or a candidate: an ID or a session.
pub(crate) enum Lease<'a, 'py> {
    Number(i64),
    Session(Borrowed<'a, 'py, Session>),
}

impl<'a, 'py> FromPyObject<'a, 'py> for Lease<'a, 'py> {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = type_hint_union!(
        type_hint_identifier!("builtins", "int"),
        type_hint_identifier!("quorate._quorate", "Session")
    );

    fn extract(object: Borrowed<'a, 'py, PyAny>) -> PyResult<Self> {
        match object.cast::<Session>() {
            Ok(session) => Ok(Self::Session(session)),
            Err(_) => object.extract().map(Self::Number),
        }
    }
}

/// Creates a lock or a candidate. A session is converted in place, so its Python object refers to the same machine.
fn by_lease<T: PyClass<BaseType = Client>>(
    py: Python<'_>,
    class: T,
    lease: &Lease<'_, '_>,
    patience_ms: u64,
    of_number: impl FnOnce(i64) -> client::Client,
    of_session: impl FnOnce(&mut client::Client) -> Result<(), client::Failure>,
) -> PyResult<PyClassInitializer<T>> {
    let refuse = |failure: client::Failure| error::revision_without_grpc(&failure, failure.code());
    let client = match lease {
        Lease::Number(0) => return Err(refuse(client::Failure::NoLease)),
        Lease::Number(number) => Arc::new(Lock::new(of_number(*number))),
        Lease::Session(session) => {
            let session = &session.as_super().get().0;
            of_session(&mut *session.lock(py)?).map_err(refuse)?;
            Arc::clone(session)
        }
    };
    client.lock(py)?.set_patience_ms(patience_ms);
    Ok(PyClassInitializer::from(Client(client)).add_subclass(class))
}

#[pymethods]
impl Session {
    #[new]
    #[pyo3(signature = (ttl_s=60, *, lease=0, margin_ms=1_000))]
    fn new(ttl_s: i64, lease: i64, margin_ms: u64) -> PyClassInitializer<Self> {
        let config = client::SessionConfig {
            ttl_s,
            lease,
            margin_ms,
        };
        new(Self, client::Session::new(config))
    }

    /// Requests a lease, unless the session has one or is requesting one. An ended session gets a new lease.
    #[pyo3(signature = (*, now))]
    fn start(slf: &Bound<'_, Self>, now: u64) -> PyResult<()> {
        with(slf, |session| session.start(now))
    }

    /// Revokes the lease, which deletes all keys attached to it.
    #[pyo3(signature = (*, now))]
    fn close(slf: &Bound<'_, Self>, now: u64) -> PyResult<()> {
        with(slf, |session| session.close(now))
    }

    /// The lease ID. Before the first grant, this is the configured ID, which is 0 by default.
    #[getter]
    fn lease(slf: &Bound<'_, Self>) -> PyResult<i64> {
        with(slf, |session| session.lease())
    }

    /// The time in milliseconds until which the holder may rely on the lease. It is always before the lease can expire.
    #[getter]
    fn valid_until_ms(slf: &Bound<'_, Self>) -> PyResult<u64> {
        with(slf, |session| session.valid_until_ms())
    }

    /// Returns whether the holder may rely on the lease at `now`, in milliseconds.
    #[pyo3(signature = (*, now))]
    fn is_valid(slf: &Bound<'_, Self>, now: u64) -> PyResult<bool> {
        with(slf, |session| session.is_valid(now))
    }
}

#[pymethods]
impl Mutex {
    /// Raises `RevisionError` (code ``no_lease``) for lease ID 0, which a session has before it starts.
    #[new]
    #[pyo3(signature = (name, lease, *, patience_ms=30_000))]
    fn new(
        py: Python<'_>,
        name: Data<'_>,
        lease: Lease<'_, '_>,
        patience_ms: u64,
    ) -> PyResult<PyClassInitializer<Self>> {
        let name = name.as_slice();
        let of_number = |lease| client::Mutex::new(name, lease).into();
        by_lease(py, Self, &lease, patience_ms, of_number, |session| {
            session.become_mutex(name)
        })
    }

    /// Starts acquiring the lock. `Held` follows once no other session holds it.
    ///
    /// There is no wait if the same lease already holds it.
    fn lock(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::Mutex::lock)
    }

    /// Starts acquiring the lock without waiting. Emits `Held` if it is free, and otherwise `Failed` (code ``locked``).
    fn try_lock(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::Mutex::try_lock)
    }

    /// Releases the lock, or stops waiting for it.
    ///
    /// The lock counts as not held immediately; `Released` follows once others can acquire it.
    fn unlock(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::Mutex::unlock)
    }

    /// Call this when the lease's session has ended, or may have. The lock is lost.
    fn session_ended(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::Mutex::session_ended)
    }

    /// Whether the lock is held, as far as this client knows.
    #[getter]
    fn is_held(slf: &Bound<'_, Self>) -> PyResult<bool> {
        with(slf, |mutex| mutex.is_held())
    }

    /// This client's key in the lock's queue. It is empty until there is a lease.
    #[getter]
    fn key<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyBytes>> {
        with(slf, |mutex| PyBytes::new(slf.py(), mutex.key()))
    }

    /// Returns a transaction comparison that holds only while this client holds the lock.
    fn guard<'py>(slf: &Bound<'py, Self>) -> PyResult<Compare<'py>> {
        let guard = with(slf, |mutex| mutex.guard())?;
        to_python(slf.py(), &guard).map(Compare)
    }
}

/// A transaction comparison.
pub(crate) struct Compare<'py>(Bound<'py, PyAny>);
typed_result!(
    Compare,
    PyAny,
    type_hint_identifier!("quorate._records.revision", "Compare")
);

/// The key that identifies a leader.
pub(crate) struct LeaderKey<'py>(Bound<'py, PyAny>);
typed_result!(
    LeaderKey,
    PyAny,
    type_hint_identifier!("quorate._records.revision", "LeaderKey")
);

arguments!(Leader: client::LeaderKey = type_hint_identifier!("quorate._records.revision", "LeaderKey"));

#[pymethods]
impl Election {
    /// Raises `RevisionError` (code ``no_lease``) for lease ID 0, which a session has before it starts.
    #[new]
    #[pyo3(signature = (name, lease, *, patience_ms=30_000))]
    fn new(
        py: Python<'_>,
        name: Data<'_>,
        lease: Lease<'_, '_>,
        patience_ms: u64,
    ) -> PyResult<PyClassInitializer<Self>> {
        let name = name.as_slice();
        let of_number = |lease| client::Election::new(name, lease).into();
        by_lease(py, Self, &lease, patience_ms, of_number, |session| {
            session.become_election(name)
        })
    }

    /// Creates a candidate that resumes its leadership after a restart, from a saved `leader_key`.
    #[staticmethod]
    fn resume(py: Python<'_>, leader: Leader) -> PyResult<Bound<'_, Self>> {
        Bound::new(py, new(Self, client::Election::resume(leader.0)))
    }

    /// Joins the election with a value. `Elected` follows when this candidate wins.
    fn campaign(slf: &Bound<'_, Self>, value: Data<'_>) -> PyResult<()> {
        with(slf, |election| election.campaign(value.as_slice()))
    }

    /// Updates the leader's value without a new election. Emits `Proclaimed`, or `NotLeader`.
    fn proclaim(slf: &Bound<'_, Self>, value: Data<'_>) -> PyResult<()> {
        with(slf, |election| election.proclaim(value.as_slice()))
    }

    /// Gives up leadership, or withdraws the candidacy.
    fn resign(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::Election::resign)
    }

    /// Call this when the lease's session has ended, or may have. Leadership or candidacy is lost.
    fn session_ended(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::Election::session_ended)
    }

    /// Whether this candidate is the leader, as far as it knows.
    #[getter]
    fn is_leader(slf: &Bound<'_, Self>) -> PyResult<bool> {
        with(slf, |election| election.is_leader())
    }

    /// The key that identifies this candidate as the leader, now or once it is elected.
    #[getter]
    fn leader_key<'py>(slf: &Bound<'py, Self>) -> PyResult<LeaderKey<'py>> {
        let leader = with(slf, |election| election.leader_key())?;
        to_python(slf.py(), &leader).map(LeaderKey)
    }

    /// Returns a transaction comparison that holds only while this candidate is the leader.
    fn guard<'py>(slf: &Bound<'py, Self>) -> PyResult<Compare<'py>> {
        let guard = with(slf, |election| election.guard())?;
        to_python(slf.py(), &guard).map(Compare)
    }
}

#[pymethods]
impl Observer {
    #[new]
    fn new(name: Data<'_>) -> PyClassInitializer<Self> {
        new(Self, client::Observer::new(name.as_slice()))
    }
}

/// The result of `Stm.read`: bytes, `None` or `ASKED`.
pub(crate) struct Found<'py>(Bound<'py, PyAny>);
typed_result!(
    Found,
    PyAny,
    type_hint_union!(
        type_hint_identifier!("builtins", "bytes"),
        type_hint_identifier!("quorate._records.revision", "Asked"),
        PyStaticExpr::Constant {
            value: pyo3::inspect::PyStaticConstant::None
        }
    )
);

#[pymethods]
impl Stm {
    #[new]
    #[pyo3(signature = (isolation="serializable_snapshot"))]
    fn new(isolation: &str) -> PyResult<PyClassInitializer<Self>> {
        Ok(new(Self, client::Stm::new(word(isolation)?)))
    }

    /// Returns a key's value, or `None` if it does not exist. The transaction sees its own writes.
    ///
    /// Returns `ASKED`, which is falsy, while the key is being fetched. Read it again after `Answered`.
    fn read<'py>(slf: &Bound<'py, Self>, key: Data<'_>) -> PyResult<Found<'py>> {
        let py = slf.py();
        let found = with(slf, |stm| stm.read(key.as_slice()))?;
        Ok(Found(match found {
            Read::Value(Some(value)) => PyBytes::new(py, &value).into_any(),
            Read::Value(None) => py.None().into_bound(py),
            Read::Asked => py.import(super::message::MODULE)?.getattr("ASKED")?,
        }))
    }

    /// Buffers a put until the commit. `lease` is a lease ID, or 0 for none.
    #[pyo3(signature = (key, value, *, lease=0))]
    fn write(slf: &Bound<'_, Self>, key: Data<'_>, value: Data<'_>, lease: i64) -> PyResult<()> {
        with(slf, |stm| stm.write(key.as_slice(), value.as_slice(), lease))
    }

    /// Buffers the deletion of a key until the commit.
    fn delete(slf: &Bound<'_, Self>, key: Data<'_>) -> PyResult<()> {
        with(slf, |stm| stm.delete(key.as_slice()))
    }

    /// Returns the keys and values from `key` up to but excluding `range_end`, in key order.
    ///
    /// Returns `None` while the range is being fetched; read it again after `Answered`. The commit conflicts if a key
    /// in the range is created, deleted or changed.
    fn read_range(
        slf: &Bound<'_, Self>,
        key: Data<'_>,
        range_end: Data<'_>,
    ) -> PyResult<Option<BTreeMap<Vec<u8>, Vec<u8>>>> {
        with(slf, |stm| {
            stm.read_range(key.as_slice(), range_end.as_slice())
                .map(BTreeMap::from_iter)
        })
    }

    /// Buffers the deletion of a range until the commit. Keys that the transaction writes into the range later are
    /// kept.
    fn delete_range(slf: &Bound<'_, Self>, key: Data<'_>, range_end: Data<'_>) -> PyResult<()> {
        with(slf, |stm| stm.delete_range(key.as_slice(), range_end.as_slice()))
    }

    /// Commits the buffered writes. Emits `Committed`, or `Conflict` if the isolation level detects one.
    fn commit(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::Stm::commit)
    }
}

fn tracker_config(
    key: &Data<'_>,
    range_end: Option<Data<'_>>,
    prev_kv: bool,
    progress_ms: Option<u64>,
    patience_ms: u64,
) -> client::TrackerConfig {
    client::TrackerConfig {
        key: key.as_slice().into(),
        range_end: range_end.map_or_else(Vec::new, |end| end.as_slice().into()),
        prev_kv,
        progress_ms,
        patience_ms,
    }
}

#[pymethods]
impl WatchTracker {
    #[new]
    #[pyo3(signature = (key, range_end=None, *, prev_kv=false, progress_ms=60_000, patience_ms=30_000))]
    fn new(
        key: Data<'_>,
        range_end: Option<Data<'_>>,
        prev_kv: bool,
        progress_ms: Option<u64>,
        patience_ms: u64,
    ) -> PyClassInitializer<Self> {
        let config = tracker_config(&key, range_end, prev_kv, progress_ms, patience_ms);
        new(Self, client::WatchTracker::new(config))
    }

    /// Starts over with the changes from `revision` on, in place of the existing keys.
    ///
    /// It fails with ``compacted`` or ``future_revision`` if the server lacks the revision before that one.
    fn start_at(slf: &Bound<'_, Self>, revision: i64) -> PyResult<()> {
        with(slf, |tracker| tracker.start_at(revision))
    }

    /// The revision up to which all changes have been reported, or -1 before the first listing.
    #[getter]
    fn revision(slf: &Bound<'_, Self>) -> PyResult<i64> {
        with(slf, |tracker| tracker.revision())
    }

    /// Whether the watch is established, so that changes are reported as they happen.
    #[getter]
    fn is_live(slf: &Bound<'_, Self>) -> PyResult<bool> {
        with(slf, |tracker| tracker.is_live())
    }
}

#[pymethods]
impl WatchCache {
    #[new]
    #[pyo3(signature = (key, range_end=None, *, window=2_048, progress_ms=60_000, patience_ms=30_000))]
    fn new(
        key: Data<'_>,
        range_end: Option<Data<'_>>,
        window: i64,
        progress_ms: Option<u64>,
        patience_ms: u64,
    ) -> PyClassInitializer<Self> {
        let tracker = tracker_config(&key, range_end, false, progress_ms, patience_ms);
        new(Self, client::WatchCache::new(client::CacheConfig { tracker, window }))
    }

    /// Reads a key or a range from the local copy, like `quorate.revision.Store.range`.
    ///
    /// Raises `RevisionError`, for example with code ``compacted`` for a revision before the window.
    #[pyo3(signature = (key, range_end=None, *, revision=0, limit=0))]
    fn range<'py>(
        slf: &Bound<'py, Self>,
        key: Data<'_>,
        range_end: Option<Data<'_>>,
        revision: i64,
        limit: i64,
    ) -> PyResult<RangeResponse<'py>> {
        let request = RangeRequest {
            key: key.as_slice().into(),
            range_end: range_end.map_or_else(Vec::new, |end| end.as_slice().into()),
            revision,
            limit,
            ..RangeRequest::default()
        };
        let found = with(slf, |cache| cache.store().range(&request))?.map_err(error::revision)?;
        to_python(slf.py(), &found).map(RangeResponse)
    }

    /// The copy's revision, and the time in milliseconds at which it was last known to be current.
    #[getter]
    fn as_of(slf: &Bound<'_, Self>) -> PyResult<(i64, u64)> {
        with(slf, |cache| cache.as_of())
    }

    /// Catches up with etcd's current revision. After `Answered`, reads see every write that completed before this
    /// call.
    ///
    /// The driver must handle the `RequestProgress` output.
    fn refresh(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::WatchCache::refresh)
    }

    /// Creates a local watch on the copy, like `quorate.revision.Store.watch`. Its responses come from `drain_watches`.
    #[pyo3(signature = (stream, key, range_end=None, *, start_revision=0))]
    fn watch(
        slf: &Bound<'_, Self>,
        stream: u64,
        key: Data<'_>,
        range_end: Option<Data<'_>>,
        start_revision: i64,
    ) -> PyResult<()> {
        let request = WatchCreateRequest {
            key: key.as_slice().into(),
            range_end: range_end.map_or_else(Vec::new, |end| end.as_slice().into()),
            start_revision,
            ..WatchCreateRequest::default()
        };
        with(slf, |cache| cache.watch(stream, &request))
    }

    /// Closes a local watch stream, and removes its watches.
    fn close_stream(slf: &Bound<'_, Self>, stream: u64) -> PyResult<()> {
        with(slf, |cache| cache.close_stream(stream))
    }

    /// Returns all pending responses for the local watches, in order.
    fn drain_watches<'py>(slf: &Bound<'py, Self>) -> PyResult<Vec<StoreOutput<'py>>> {
        let outputs = with(slf, |cache| {
            std::iter::from_fn(|| cache.poll_watches()).collect::<Vec<_>>()
        })?;
        outputs
            .iter()
            .map(|output| to_python(slf.py(), output).map(StoreOutput))
            .collect()
    }
}

/// The fencing check for a lock-protected resource outside etcd. It remembers the highest token, and rejects lower
/// ones.
///
/// >>> from quorate.revision.client import Fence
/// >>> fence = Fence()
/// >>> fence.admit(3)
/// >>> fence.admit(2)
/// Traceback (most recent call last):
/// quorate.revision.client.StaleToken: stale fencing token 2; the highest seen is 3
#[pyclass(frozen, module = "quorate.revision.client")]
pub(crate) struct Fence(Lock<client::Fence>);

#[pymethods]
impl Fence {
    #[new]
    fn new() -> Self {
        Self(Lock::new(client::Fence::new()))
    }

    /// The highest token admitted so far. Persist it with the protected data, and `admit` it to a new fence after a
    /// restart.
    #[getter]
    fn greatest(&self, py: Python<'_>) -> PyResult<i64> {
        Ok(self.0.lock(py)?.greatest())
    }

    /// Admits a lock holder's token. From then on, the tokens of earlier holders are rejected.
    ///
    /// Raises `StaleToken` if a higher token was already admitted.
    fn admit(&self, py: Python<'_>, token: i64) -> PyResult<()> {
        let admitted = self.0.lock(py)?.admit(token);
        admitted.map_err(|stale| StaleToken::new_err((stale.to_string(), stale.code(), stale.token, stale.greatest)))
    }
}
