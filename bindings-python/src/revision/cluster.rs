//! `quorate.revision.cluster.ClusterClient`.

use pyo3::exceptions::PyNotImplementedError;
use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::sync::PyOnceLock;
use pyo3::types::IntoPyDict;
use pyo3::{IntoPyObjectExt, type_hint_identifier};
use quorate::revision::cluster::{self, Config, Error, Outcome, Output};
use quorate::revision::gateway::{HttpClient, HttpRequest};
use quorate::revision::{Namespace, PutRequest};

use super::client::{AnyClient, Client, ClientOutput, object, output_of};
use super::message::{to_python, word};
use super::store::Request;
use crate::data::{Data, typed_result};
use crate::error::{EtcdConnectionError, RevisionError};
use crate::lock::Lock;
use crate::raft::wire::Bytes;
use crate::record::Record;

pub(crate) struct ClusterOutput<'py>(Bound<'py, PyAny>);
typed_result!(
    ClusterOutput,
    PyAny,
    type_hint_identifier!("quorate._etcd.outputs", "ClusterOutput")
);

/// An instance of `RevisionError`, as a result.
pub(crate) struct Reason<'py>(Bound<'py, PyAny>);
typed_result!(Reason, PyAny, type_hint_identifier!("quorate._errors", "RevisionError"));

/// A client of an etcd cluster without IO, with failover, login and retries. `quorate.aio.Etcd` is a driver for it.
///
/// After every input, carry out the outputs of `drain`. Call `tick` at `next_tick_ms`. All times, such as `now`, are
/// milliseconds of a clock that never goes back, and that keeps running while the machine is suspended.
///
/// - `endpoints`: the members' addresses, in order of preference. Outputs refer to them by index, and errors quote them.
/// - `user`, `password`: the login, if etcd has authentication enabled.
/// - `timeout_ms`: the time that a call may take, including all its retries.
/// - `health_interval_ms`: how often the member is checked while a watch is open and there are no other responses.
/// - `max_in_flight`: the maximum number of calls in flight to one member. Further ones wait. At most 128 are sent.
/// - `seed`: the seed for the jitter of backoffs.
///
/// Raises `RevisionError` (code ``invalid_argument``) for an invalid setting.
#[pyclass(frozen, module = "quorate.revision.cluster")]
pub(crate) struct ClusterClient(pub(super) Lock<HttpClient>);

#[pymethods]
impl ClusterClient {
    #[new]
    #[pyo3(signature = (
        endpoints, *, user=None, password=None, timeout_ms=10_000, health_interval_ms=3_000, max_in_flight=1_024, seed=0
    ))]
    fn new(
        endpoints: Vec<String>,
        user: Option<String>,
        password: Option<String>,
        timeout_ms: u64,
        health_interval_ms: u64,
        max_in_flight: u32,
        seed: u64,
    ) -> PyResult<Self> {
        let mut config = Config::new(endpoints);
        (config.user, config.password, config.seed) = (user, password, seed);
        (config.timeout_ms, config.health_interval_ms) = (timeout_ms, health_interval_ms);
        config.max_in_flight = max_in_flight;
        let client = cluster::ClusterClient::new(config).map_err(exception)?;
        Ok(Self(Lock::new(HttpClient::new(client))))
    }

    /// Changes the password for all later logins. Without `user`, the user stays the same.
    #[pyo3(signature = (password, user=None, *, now))]
    fn login(&self, py: Python<'_>, password: &str, user: Option<&str>, now: u64) -> PyResult<()> {
        self.0
            .lock(py)?
            .client_mut()
            .login(user, password, now)
            .map_err(exception)
    }

    /// Starts a request, whose keys are relative to the prefix `namespace`, and returns its ID. `Done` follows within
    /// the timeout.
    #[pyo3(signature = (request, namespace=None, *, now))]
    fn call(&self, py: Python<'_>, request: Request, namespace: Option<Data<'_>>, now: u64) -> PyResult<u64> {
        Ok(self.0.lock(py)?.client_mut().call(request.0, &prefix(namespace), now))
    }

    /// Starts a put whose key is deleted after `ttl_s` seconds, and returns its ID. It first grants a lease for the key.
    #[pyo3(signature = (key, value, ttl_s, namespace=None, *, now))]
    fn put_with_ttl(
        &self,
        py: Python<'_>,
        key: Data<'_>,
        value: Data<'_>,
        ttl_s: i64,
        namespace: Option<Data<'_>>,
        now: u64,
    ) -> PyResult<u64> {
        let put = PutRequest {
            key: key.as_slice().into(),
            value: value.as_slice().into(),
            ..PutRequest::default()
        };
        Ok(self
            .0
            .lock(py)?
            .client_mut()
            .put_with_ttl(put, ttl_s, &prefix(namespace), now))
    }

    /// Starts a request to any gateway path, with a JSON body, and returns its ID. `Done` follows within the timeout.
    ///
    /// It is treated as a write, unless the path is known to be idempotent.
    #[pyo3(signature = (path, body, *, now))]
    fn call_raw(&self, py: Python<'_>, path: &str, body: Data<'_>, now: u64) -> PyResult<u64> {
        Ok(self
            .0
            .lock(py)?
            .client_mut()
            .call_raw(path, body.as_slice().into(), now))
    }

    /// Runs a copy of `recipe` until `cancel`, and returns its ID. Its keys are relative to the prefix `namespace`.
    ///
    /// Start the recipe first, for example with `Mutex.lock`. Raises `RevisionError` (code ``invalid_argument``) for a
    /// `WatchCache`, and for a lock or a candidate that does not own its `Session`.
    #[pyo3(signature = (recipe, namespace=None, *, now))]
    fn start(&self, py: Python<'_>, recipe: &Client, namespace: Option<Data<'_>>, now: u64) -> PyResult<u64> {
        let recipe = recipe.0.lock(py)?.clone();
        let started = self.0.lock(py)?.client_mut().start(recipe, &prefix(namespace), now);
        started.map_err(exception)
    }

    /// Makes a lock that was just started fail with the code ``locked`` if another still holds it after `wait_ms`.
    fn limit_wait(&self, py: Python<'_>, id: u64, wait_ms: u64) -> PyResult<()> {
        self.0.lock(py)?.client_mut().limit_wait(id, wait_ms).map_err(exception)
    }

    /// Returns a copy of a running recipe, for example to get a lock's key. Raises its `error` if it no longer runs.
    fn recipe<'py>(&self, py: Python<'py>, id: u64) -> PyResult<AnyClient<'py>> {
        let recipe = self.0.lock(py)?.client().recipe(id).cloned();
        object(py, recipe.map_err(exception)?).map(AnyClient)
    }

    /// Replaces a running recipe by a copy of `recipe`. Raises its `error` if it no longer runs.
    ///
    /// To proclaim a value, or to read in a transaction, get the recipe from `recipe`, change it, and pass it here before
    /// any other input.
    #[pyo3(signature = (id, recipe, *, now))]
    fn update(&self, py: Python<'_>, id: u64, recipe: &Client, now: u64) -> PyResult<()> {
        let changed = recipe.0.lock(py)?.clone();
        let updated = self
            .0
            .lock(py)?
            .client_mut()
            .update(id, now, |recipe| *recipe = changed);
        updated.map_err(exception)
    }

    /// Returns a recipe's next event, or `None` until the next `Ready`. Raises its `error` if it no longer runs.
    ///
    /// If 16 MiB of a watch's events are unread, its stream is closed until they are read. It then resumes.
    #[pyo3(signature = (id, *, now))]
    fn next_event<'py>(&self, py: Python<'py>, id: u64, now: u64) -> PyResult<Option<ClientOutput<'py>>> {
        let event = self.0.lock(py)?.client_mut().next_event(id, now);
        event.map_err(exception)?.map(|event| output_of(py, event)).transpose()
    }

    /// Returns a running worker's next ID. Raises `IdNotDue` if the caller must wait and retry.
    fn _generate_id(&self, py: Python<'_>, id: u64, unix_ms: u64, now: u64) -> PyResult<u64> {
        let result = self.0.lock(py)?.client_mut().generate_id(id, unix_ms, now);
        result.map_err(exception)?.map_err(super::ids::refused)
    }

    /// Returns the reason that a recipe no longer runs, or `None` while it does. After `cancel`, its code is ``closed``.
    fn error<'py>(&self, py: Python<'py>, id: u64) -> PyResult<Option<Reason<'py>>> {
        let error = self.0.lock(py)?.client().error(id);
        error
            .map(|error| exception(error).into_bound_py_any(py).map(Reason))
            .transpose()
    }

    /// Returns whether a recipe holds its lease, lock, leadership or worker number at `now`.
    ///
    /// This is false from the moment that the lease may have expired, even if no timer has run since.
    #[pyo3(signature = (id, *, now))]
    fn is_held(&self, py: Python<'_>, id: u64, now: u64) -> PyResult<bool> {
        Ok(self.0.lock(py)?.client().is_held(id, now))
    }

    /// Returns whether a recipe's watch is known to be current at `now`.
    #[pyo3(signature = (id, *, now))]
    fn is_live(&self, py: Python<'_>, id: u64, now: u64) -> PyResult<bool> {
        Ok(self.0.lock(py)?.client_mut().is_live(id, now))
    }

    /// Cancels a call or stops a recipe. `Done` follows, unless the operation was already done.
    ///
    /// A write that was not sent yet never will be. A recipe's lease is revoked first. If it had lost its lease,
    /// lock or leadership, `Done` has that error.
    #[pyo3(signature = (id, *, now))]
    fn cancel(&self, py: Python<'_>, id: u64, now: u64) -> PyResult<()> {
        self.0.lock(py).map(|mut http| http.client_mut().cancel(id, now))
    }

    /// Cancels all operations, and refuses new ones. `Closed` follows once the leases are revoked.
    #[pyo3(signature = (*, now))]
    fn close(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py).map(|mut http| http.client_mut().close(now))
    }

    /// Handles a piece of the response body of an `HttpRequest`, split at any point. `status` is the HTTP status.
    #[pyo3(signature = (stream, status, data, *, now))]
    fn received(&self, py: Python<'_>, stream: u64, status: u16, data: Bytes<'_>, now: u64) -> PyResult<()> {
        let mut http = self.0.lock(py)?;
        http.received(stream, status, data.0.as_slice(), now);
        Ok(())
    }

    /// Call this when the response to an `HttpRequest` is complete. `status` is its HTTP status.
    #[pyo3(signature = (stream, status, *, now))]
    fn ended(&self, py: Python<'_>, stream: u64, status: u16, now: u64) -> PyResult<()> {
        self.0.lock(py).map(|mut http| http.ended(stream, status, now))
    }

    /// Call this when an `HttpRequest` fails. `cause` appears in error messages.
    ///
    /// `failure` is ``"not_sent"`` if no connection was established, ``"rejected"`` if one side rejected the other's
    /// certificate or protocol in the TLS handshake, ``"exhausted"`` if the process may open no further file, and
    /// ``"lost"`` in any other case.
    #[pyo3(signature = (stream, failure, cause, *, now))]
    fn failed(&self, py: Python<'_>, stream: u64, failure: &str, cause: &str, now: u64) -> PyResult<()> {
        let failure = word(failure)?;
        self.0.lock(py).map(|mut http| http.failed(stream, failure, cause, now))
    }

    /// Runs the timers that are due at `now`. Call this at `next_tick_ms`.
    fn tick(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py).map(|mut http| http.client_mut().tick(now))
    }

    /// The time in milliseconds at which `tick` is next due, or `None` if no timer is set.
    #[getter]
    fn next_tick_ms(&self, py: Python<'_>) -> PyResult<Option<u64>> {
        Ok(self.0.lock(py)?.client().next_tick_ms())
    }

    /// The index of the member that currently gets new requests.
    #[getter]
    fn member(&self, py: Python<'_>) -> PyResult<u32> {
        Ok(self.0.lock(py)?.client().member())
    }

    /// Returns all pending outputs in order.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<Vec<ClusterOutput<'py>>> {
        let mut http = self.0.lock(py)?;
        let outputs = std::iter::from_fn(|| http.poll());
        outputs.map(|output| convert(py, output).map(ClusterOutput)).collect()
    }
}

fn prefix(namespace: Option<Data<'_>>) -> Namespace {
    namespace.map_or_else(Namespace::default, |prefix| Namespace::new(prefix.as_slice()))
}

pub(super) fn exception(error: Error) -> PyErr {
    let (message, code, grpc_code) = (error.to_string(), error.code(), error.grpc_code());
    if !matches!(
        error,
        Error::Unreachable(_) | Error::UnknownOutcome(_) | Error::Rejected(_)
    ) {
        return RevisionError::new_err((message, code, grpc_code, error.compact_revision()));
    }
    let exception = EtcdConnectionError::new_err((message, code));
    if let Some(cause) = error.server_cause() {
        Python::attach(|py| exception.set_cause(py, Some(crate::error::revision(cause))));
    }
    exception
}

/// Returns a response and an error, of which at least one is `None`.
pub(super) fn outcome(
    py: Python<'_>,
    result: Result<Outcome, Error>,
) -> PyResult<(Bound<'_, PyAny>, Bound<'_, PyAny>)> {
    let none = || py.None().into_bound(py);
    Ok(match result {
        Ok(Outcome::Response(response)) => (to_python(py, &response)?, none()),
        Ok(Outcome::Raw(body)) => (body.into_bound_py_any(py)?, none()),
        Ok(_) => (none(), none()),
        Err(error) => (none(), exception(error).into_bound_py_any(py)?),
    })
}

fn convert(py: Python<'_>, output: Output<HttpRequest>) -> PyResult<Bound<'_, PyAny>> {
    static CLASSES: PyOnceLock<[Record; 5]> = PyOnceLock::new();
    let [send, abort, done, ready, closed] = CLASSES.get_or_try_init(py, || {
        let module = py.import("quorate._etcd.outputs")?;
        let class = |name| Record::of(&module, name);
        PyResult::Ok([
            class("HttpRequest")?,
            class("Abort")?,
            class("Done")?,
            class("Ready")?,
            class("Closed")?,
        ])
    })?;
    match output {
        Output::Send(request) => {
            let fields = [
                request.stream.into_bound_py_any(py)?,
                request.member.into_bound_py_any(py)?,
                request.is_urgent.into_bound_py_any(py)?,
                request.is_watch.into_bound_py_any(py)?,
                request.path.into_bound_py_any(py)?,
                request.headers.into_py_dict(py)?.into_any(),
                request.body.into_bound_py_any(py)?,
            ];
            send.make_of(py, &fields)
        }
        Output::Abort { stream } => abort.make_of(py, &[stream.into_bound_py_any(py)?]),
        Output::Done { id, result } => {
            let (response, error) = outcome(py, result)?;
            done.make_of(py, &[id.into_bound_py_any(py)?, response, error])
        }
        Output::Ready { id } => ready.make_of(py, &[id.into_bound_py_any(py)?]),
        Output::Closed => closed.make_of(py, &[]),
        // Only `EtcdPools` keeps streams open.
        other @ (Output::Write { .. } | _) => Err(PyNotImplementedError::new_err(format!("{other:?}"))),
    }
}
