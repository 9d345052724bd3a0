//! `quorate.revision.client`: what clients of etcd do.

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
use crate::data::{Data, comes_out};
use crate::error::{self, StaleToken};
use crate::lock::{Lock, Locked};
use crate::raft::wire::Bytes;
use crate::state;

pub(crate) struct ClientOutput<'py>(Bound<'py, PyAny>);
comes_out!(
    ClientOutput,
    PyAny,
    type_hint_identifier!("quorate._revision", "ClientOutput")
);

/// A client of etcd, whichever it is: all are driven alike. See the module.
///
/// A session that was given to a lock or a candidate is a part of it: then two objects drive one machine.
#[pyclass(frozen, subclass, module = "quorate.revision.client")]
pub(crate) struct Client(Arc<Lock<client::Client>>);

#[pymethods]
impl Client {
    /// The answer to a `Call`: the JSON that etcd's gateway answered with, whatever the HTTP status was; `None` if there is none, because the
    /// connection failed or time ran out. An answer that came too late is passed over. Raises `RevisionError` (``invalid_message``) for what is
    /// no answer of the gateway: `None` is to be said then.
    #[pyo3(signature = (id, body, *, now))]
    fn answer(&self, py: Python<'_>, id: u64, body: Option<Data<'_>>, now: u64) -> PyResult<()> {
        let mut client = self.0.lock(py)?;
        let Some(request) = client.asked(id) else { return Ok(()) };
        let answer = match body {
            None => Err(CallFailure::Lost),
            Some(body) => request
                .read_answer(body.as_slice())
                .map_err(|failed| error::not_of_etcd(&failed, failed.code()))?,
        };
        client.answer(id, answer, now);
        Ok(())
    }

    /// News of the watch that was asked for last: a line of the gateway's stream, or a `WatchResponse`. Raises `RevisionError`
    /// (``invalid_message``) for what is none: the watch is lost then.
    #[pyo3(signature = (news, *, now))]
    fn watched(&self, py: Python<'_>, news: News, now: u64) -> PyResult<()> {
        self.0.lock(py)?.watched(&news.0, now);
        Ok(())
    }

    /// The stream of the watch is lost, or could not be made.
    #[pyo3(signature = (*, now))]
    fn watch_lost(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.watch_lost(now);
        Ok(())
    }

    /// The clock reads ``now``: milliseconds of any clock that does not go back.
    fn tick(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.tick(now);
        Ok(())
    }

    /// When `tick` has something to do next, or `None` while there is nothing.
    #[getter]
    fn next_tick_ms(&self, py: Python<'_>) -> PyResult<Option<u64>> {
        Ok(self.0.lock(py)?.next_tick_ms())
    }

    /// Whether requests wait for a new token: the last one was refused because its own is not valid any more. Get one from
    /// ``/v3/auth/authenticate``; they are sent again by themselves.
    #[getter]
    fn needs_token(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.0.lock(py)?.needs_token())
    }

    /// The next thing to do, or `None` when there is nothing.
    fn poll<'py>(&self, py: Python<'py>) -> PyResult<Option<ClientOutput<'py>>> {
        let output = self.0.lock(py)?.poll();
        output.map(|output| output_of(py, output)).transpose()
    }

    /// All that there is to do, in order: one call for a loop of them.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<Vec<ClientOutput<'py>>> {
        let mut client = self.0.lock(py)?;
        std::iter::from_fn(|| client.poll())
            .map(|output| output_of(py, output))
            .collect()
    }

    /// All that it knows, as bytes: for moving, showing and branching it. It is what a pickled one is, and later versions read it.
    fn state<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyBytes>> {
        let client = self.0.lock(py)?;
        Ok(state::write(py, &*client))
    }

    /// Makes one that goes on where the one that gave ``state`` was, of the same class. Raises `RevisionError` (``invalid_state``).
    #[staticmethod]
    fn from_state<'py>(py: Python<'py>, state: Bytes<'_>) -> PyResult<AnyClient<'py>> {
        object(py, state::read_revision(&state)?).map(AnyClient)
    }

    /// A hash of everything that it knows, the same on every platform and in every language.
    fn state_hash(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.state_hash())
    }

    /// One in the same state, which goes its own way from here.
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

/// A client as an object of its own class.
pub(crate) struct AnyClient<'py>(Bound<'py, PyAny>);
comes_out!(AnyClient, PyAny, type_hint_identifier!("typing", "Any"));

/// News as text or as a message.
pub(crate) struct News(WatchResponse);

impl FromPyObject<'_, '_> for News {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = type_hint_union!(
        type_hint_identifier!("quorate._revision", "WatchResponse"),
        <Data<'static> as FromPyObject<'static, 'static>>::INPUT_TYPE
    );

    fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
        match Data::get(object)? {
            Some(line) => WatchResponse::from_json(line.as_slice())
                .map(Self)
                .map_err(|failed| error::not_of_etcd(&failed, failed.code())),
            None => from_python(&object).map(Self),
        }
    }
}

fn output_of<'py>(py: Python<'py>, output: Output) -> PyResult<ClientOutput<'py>> {
    let class = |name: &str| py.import(super::message::MODULE)?.getattr(name);
    let made = match output {
        Output::Call(call) => class("Call")?.call1((call.id, call.path(), call.body()))?,
        Output::Watch(request) => class("Watch")?.call1((request.to_json(),))?,
        Output::Failed(failure) => {
            let error = if let client::Failure::Refused(refused) = failure {
                error::revision(refused)
            } else {
                error::not_of_etcd(&failure, failure.code())
            };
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
    Ok(ClientOutput(made))
}

macro_rules! clients {
    ($($(#[$doc:meta])+ $name:ident;)+) => {
        $(
            $(#[$doc])+
            #[pyclass(frozen, extends = Client, module = "quorate.revision.client")]
            pub(crate) struct $name;

            impl Of for $name {
                type Core = client::$name;

                fn of(client: &mut client::Client) -> Option<&mut client::$name> {
                    match client {
                        client::Client::$name(client) => Some(client),
                        client => Part::of(client),
                    }
                }
            }
        )+

        /// The client as an object of its class.
        fn object<'py>(py: Python<'py>, client: client::Client) -> PyResult<Bound<'py, PyAny>> {
            match &client {
                $(client::Client::$name(_) => Bound::new(py, new($name, client)).map(Bound::into_any),)+
                other => Err(pyo3::exceptions::PyNotImplementedError::new_err(format!("{other:?}"))),
            }
        }
    };
}

/// How a class finds its own in the client that it is.
pub(super) trait Of: PyClass<BaseType = Client, Frozen = pyo3::pyclass::boolean_struct::True> {
    type Core;

    fn of(client: &mut client::Client) -> Option<&mut Self::Core>;
}

/// What may be a part of another client.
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
    /// A lease of one's own, which is kept alive three times in its life. It says `Started`, and in the end `Ended`, or `Failed` if the server refused
    /// it. It ends for its holder before it can end for the server.
    ///
    /// ``ttl_s`` is how many seconds the lease lasts when it is not kept alive; ``lease`` its number, 0 to have one chosen; ``margin_ms`` how long before
    /// it can end its holder must think it lost: more than clocks drift in that time, and than it takes to stop what the holder does.
    Session;
    /// A lock over a name, held by a lease. It says `Held`, `Released` or `Failed`.
    ///
    /// Give it a `Session`, and that is a part of the lock: it is begun and ended with it, kept alive by the same loop, and when it ends the lock says
    /// so. Several locks can share a lease by its number, as soon as the session has said `Started`; tell them when it ends (`session_ended`).
    ///
    /// ``patience_ms`` is after how long without news it looks whether it is its turn: its watch may be dead.
    ///
    /// >>> from quorate.revision import Store
    /// >>> from quorate.revision.client import Call, Held, Mutex, Session
    /// >>> store = Store()                                                    # here in place of etcd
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
    /// A candidate for a name, by a lease or a session of its own, as a `Mutex`. It says `Elected`, `Proclaimed`, `Resigned`, `NotLeader` or `Failed`.
    Election;
    /// Somebody who wants to know who leads, without being a candidate. It says `Leader`.
    Observer;
    /// A transaction that reads first and writes later. Read, write and commit; at `Conflict`, do the same again. It says `Answered`, `Committed`,
    /// `Conflict`, `Unknown` or `Failed`.
    ///
    /// ``isolation`` is what it may see of others: ``"serializable_snapshot"``, ``"serializable"``, ``"repeatable_reads"`` or ``"read_committed"``.
    Stm;
    /// A watch that misses nothing, repeats nothing and splits nothing, whatever becomes of its connection. It begins with what there is. It says
    /// `Changed`, `Progress`, `Relisting`, `Restarted` or `Failed`.
    WatchTracker;
    /// A copy of a range of keys that follows etcd: reads and watches of one's own, without asking. Drive it as a `WatchTracker`; what it says changed is in
    /// the copy already.
    ///
    /// ``window`` is how many revisions are kept, for reads of the past and for watches that are behind.
    WatchCache;
    /// The least free number under a name, for as long as its own lease lives, and ids that are made with it. It says `Held`, `Released` and
    /// `Failed`. No id comes twice, whatever clocks and pauses do.
    Worker;
}

/// The core's client below an object of a class.
pub(super) fn with<T: Of, R>(object: &Bound<'_, T>, act: impl FnOnce(&mut T::Core) -> R) -> PyResult<R> {
    let mut client: Locked<'_, client::Client> = object.as_super().get().0.lock(object.py())?;
    let core = T::of(&mut client).ok_or_else(|| pyo3::exceptions::PyTypeError::new_err("another client"))?;
    Ok(act(core))
}

pub(super) fn new<T: PyClass<BaseType = Client>>(class: T, client: impl Into<client::Client>) -> PyClassInitializer<T> {
    PyClassInitializer::from(Client(Arc::new(Lock::new(client.into())))).add_subclass(class)
}

/// By what a lock is held.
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

/// A lock or a candidate: by a lease, or in place of a session, whose object stays one for the same machine.
fn by_lease<T: PyClass<BaseType = Client>>(
    py: Python<'_>,
    class: T,
    lease: &Lease<'_, '_>,
    patience_ms: u64,
    of_number: impl FnOnce(i64) -> client::Client,
    of_session: impl FnOnce(&mut client::Client) -> Result<(), client::Failure>,
) -> PyResult<PyClassInitializer<T>> {
    let refuse = |failure: client::Failure| error::not_of_etcd(&failure, failure.code());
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

    /// Asks for the lease.
    #[pyo3(signature = (*, now))]
    fn start(slf: &Bound<'_, Self>, now: u64) -> PyResult<()> {
        with(slf, |session| session.start(now))
    }

    /// Ends the lease, and with it all keys that live by it.
    #[pyo3(signature = (*, now))]
    fn close(slf: &Bound<'_, Self>, now: u64) -> PyResult<()> {
        with(slf, |session| session.close(now))
    }

    /// The lease's number; 0 if there is none yet.
    #[getter]
    fn lease(slf: &Bound<'_, Self>) -> PyResult<i64> {
        with(slf, |session| session.lease())
    }

    /// Up to when its holder may act on what rests on the lease.
    #[getter]
    fn valid_until_ms(slf: &Bound<'_, Self>) -> PyResult<u64> {
        with(slf, |session| session.valid_until_ms())
    }

    /// Whether its holder may act now.
    #[pyo3(signature = (*, now))]
    fn is_valid(slf: &Bound<'_, Self>, now: u64) -> PyResult<bool> {
        with(slf, |session| session.is_valid(now))
    }
}

#[pymethods]
impl Mutex {
    /// Raises `RevisionError` (``no_lease``) for lease 0, which a session has that has not started.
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

    /// Takes the lock, and waits for it if somebody has it. Who has it already by the same lease has it again.
    fn lock(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::Mutex::lock)
    }

    /// Takes the lock if nobody has it; else says `Failed` (code ``locked``).
    fn try_lock(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::Mutex::try_lock)
    }

    /// Gives the lock back, or stops to wait for it. It is not held from now on; `Released` says that others can have it.
    fn unlock(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::Mutex::unlock)
    }

    /// The session has ended, or must be thought to have: the lock is lost.
    fn session_ended(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::Mutex::session_ended)
    }

    /// Whether the lock is held, as far as is known.
    #[getter]
    fn is_held(slf: &Bound<'_, Self>) -> PyResult<bool> {
        with(slf, |mutex| mutex.is_held())
    }

    /// The key that stands for this holder; empty as long as there is no lease.
    #[getter]
    fn key<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyBytes>> {
        with(slf, |mutex| PyBytes::new(slf.py(), mutex.key()))
    }

    /// A condition for transactions: they do nothing if the lock is not held any more.
    fn guard<'py>(slf: &Bound<'py, Self>) -> PyResult<Compare<'py>> {
        let guard = with(slf, |mutex| mutex.guard())?;
        to_python(slf.py(), &guard).map(Compare)
    }
}

/// A condition.
pub(crate) struct Compare<'py>(Bound<'py, PyAny>);
comes_out!(Compare, PyAny, type_hint_identifier!("quorate._revision", "Compare"));

/// The key by which somebody leads.
pub(crate) struct LeaderKey<'py>(Bound<'py, PyAny>);
comes_out!(
    LeaderKey,
    PyAny,
    type_hint_identifier!("quorate._revision", "LeaderKey")
);

arguments!(Leader: client::LeaderKey = type_hint_identifier!("quorate._revision", "LeaderKey"));

#[pymethods]
impl Election {
    /// As `Mutex`.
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

    /// Goes on as the leader that `leader_key` named: for a program that was started anew.
    #[staticmethod]
    fn resume(py: Python<'_>, leader: Leader) -> PyResult<Bound<'_, Self>> {
        Bound::new(py, new(Self, client::Election::resume(leader.0)))
    }

    /// Becomes a candidate with a value, and waits until it is elected.
    fn campaign(slf: &Bound<'_, Self>, value: Data<'_>) -> PyResult<()> {
        with(slf, |election| election.campaign(value.as_slice()))
    }

    /// Puts another value in place of the leader's.
    fn proclaim(slf: &Bound<'_, Self>, value: Data<'_>) -> PyResult<()> {
        with(slf, |election| election.proclaim(value.as_slice()))
    }

    /// Stops to lead, or to be a candidate.
    fn resign(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::Election::resign)
    }

    /// The session has ended, or must be thought to have: it leads no more.
    fn session_ended(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::Election::session_ended)
    }

    /// Whether it leads, as far as is known.
    #[getter]
    fn is_leader(slf: &Bound<'_, Self>) -> PyResult<bool> {
        with(slf, |election| election.is_leader())
    }

    /// The key by which it leads, or will.
    #[getter]
    fn leader_key<'py>(slf: &Bound<'py, Self>) -> PyResult<LeaderKey<'py>> {
        let leader = with(slf, |election| election.leader_key())?;
        to_python(slf.py(), &leader).map(LeaderKey)
    }

    /// A condition for transactions: they do nothing if it does not lead any more.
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

/// What a transaction reads: bytes, `None`, or `ASKED`.
pub(crate) struct Found<'py>(Bound<'py, PyAny>);
comes_out!(
    Found,
    PyAny,
    type_hint_union!(
        type_hint_identifier!("builtins", "bytes"),
        type_hint_identifier!("quorate._revision", "Asked"),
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

    /// Reads a key: as this transaction wrote it, or as it is in the store; `None` if there is none. `ASKED`, which is false, says that it has to be
    /// asked for first: read again when `Answered` has come.
    fn read<'py>(slf: &Bound<'py, Self>, key: Data<'_>) -> PyResult<Found<'py>> {
        let py = slf.py();
        let found = with(slf, |stm| stm.read(key.as_slice()))?;
        Ok(Found(match found {
            Read::Value(Some(value)) => PyBytes::new(py, &value).into_any(),
            Read::Value(None) => py.None().into_bound(py),
            Read::Asked => py.import(super::message::MODULE)?.getattr("ASKED")?,
        }))
    }

    /// Writes a key, once the transaction is committed.
    #[pyo3(signature = (key, value, *, lease=0))]
    fn write(slf: &Bound<'_, Self>, key: Data<'_>, value: Data<'_>, lease: i64) -> PyResult<()> {
        with(slf, |stm| stm.write(key.as_slice(), value.as_slice(), lease))
    }

    /// Deletes a key, once the transaction is committed.
    fn delete(slf: &Bound<'_, Self>, key: Data<'_>) -> PyResult<()> {
        with(slf, |stm| stm.delete(key.as_slice()))
    }

    /// The keys of a range with their values, in order; `None` if it has to be asked for first. It is a conflict if one comes, goes or changes.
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

    /// Deletes a range, once the transaction is committed. What is written into it afterwards stays.
    fn delete_range(slf: &Bound<'_, Self>, key: Data<'_>, range_end: Data<'_>) -> PyResult<()> {
        with(slf, |stm| stm.delete_range(key.as_slice(), range_end.as_slice()))
    }

    /// Does it, if what it read still holds.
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
    /// `progress_ms` is after how long without news it is asked how far the watch is, `None` for never; `patience_ms` how long an answer may take.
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

    /// Up to which revision everything was told; -1 before anything was.
    #[getter]
    fn revision(slf: &Bound<'_, Self>) -> PyResult<i64> {
        with(slf, |tracker| tracker.revision())
    }

    /// Whether the watch stands, so that what is told is new.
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

    /// Reads the copy, as `Store.range`.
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

    /// Up to which revision of etcd's the copy goes, and when that was heard: how old what is read can be.
    #[getter]
    fn as_of(slf: &Bound<'_, Self>) -> PyResult<(i64, u64)> {
        with(slf, |cache| cache.as_of())
    }

    /// Has it catch up with etcd. After `Answered`, a read sees every write that was done before. The driver has to carry out `RequestProgress`.
    fn refresh(slf: &Bound<'_, Self>) -> PyResult<()> {
        with(slf, client::WatchCache::refresh)
    }

    /// Makes a watch on the copy, as `Store.watch`. What it is told comes from `drain_watches`.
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

    /// A stream of watches on the copy has ended.
    fn close_stream(slf: &Bound<'_, Self>, stream: u64) -> PyResult<()> {
        with(slf, |cache| cache.close_stream(stream))
    }

    /// What the watches on the copy are told.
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

/// What a resource that a lock protects has to do, if it is not etcd itself: remember the greatest token, and refuse lesser ones.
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

    /// The greatest token so far. Keep it with what is protected; after a restart, `admit` it to a new fence.
    #[getter]
    fn greatest(&self, py: Python<'_>) -> PyResult<i64> {
        Ok(self.0.lock(py)?.greatest())
    }

    /// Lets a holder in, and keeps out all who held the lock before it. Raises `StaleToken`.
    fn admit(&self, py: Python<'_>, token: i64) -> PyResult<()> {
        let admitted = self.0.lock(py)?.admit(token);
        admitted.map_err(|stale| StaleToken::new_err((stale.to_string(), stale.code(), stale.token, stale.greatest)))
    }
}
