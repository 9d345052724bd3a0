//! The connection pools behind `quorate.aio.Etcd`.

use std::collections::HashMap;

use pyo3::prelude::*;
use pyo3::{IntoPyObjectExt, intern};
use quorate::revision::cluster;
use quorate::revision::gateway::HttpClient;
use quorate_http2::client::{Output, Pools};

use super::cluster::{ClusterClient, exception, outcome};
use super::message::word;
use crate::lock::Lock;
use crate::raft::wire::Bytes;

/// An etcd client with its HTTP connections, but without sockets.
#[pyclass(frozen, module = "quorate._quorate")]
pub(crate) struct EtcdPools {
    /// The client. Take its outputs from `drain` here.
    #[pyo3(get)]
    machine: Py<ClusterClient>,
    pools: Lock<Pools>,
}

#[pymethods]
impl EtcdPools {
    /// Parses the URLs of a proxy's members, by the client's rules. Returns what `endpoint` would for each.
    #[staticmethod]
    fn parse_endpoints(urls: Vec<String>, has_tls: bool) -> PyResult<Vec<(String, u16, Option<String>)>> {
        let endpoints = cluster::Config::new(urls).parse_endpoints(has_tls).map_err(exception)?;
        Ok(endpoints.iter().map(parts).collect())
    }

    #[new]
    #[pyo3(signature = (endpoints, protocol, has_tls, *, user, password, timeout_ms, tls_name=None))]
    #[expect(clippy::too_many_arguments, reason = "they are the arguments of `Etcd`")]
    fn new(
        py: Python<'_>,
        endpoints: Vec<String>,
        protocol: &str,
        has_tls: bool,
        user: Option<String>,
        password: Option<String>,
        timeout_ms: u64,
        tls_name: Option<String>,
    ) -> PyResult<Self> {
        let mut config = cluster::Config::new(endpoints);
        config.user = user;
        config.password = password;
        config.timeout_ms = timeout_ms;
        config.tls_name = tls_name;
        // Errors and events then name the port too.
        let endpoints = config.parse_endpoints(has_tls).map_err(exception)?;
        config.endpoints = endpoints.iter().map(ToString::to_string).collect();
        Self::of(
            py,
            cluster::ClusterClient::with_pools(config, word(protocol)?).map_err(exception)?,
        )
    }

    /// Returns a client without operations or connections that has this one's auth token and member.
    fn sibling(&self, py: Python<'_>, seed: u64) -> PyResult<Self> {
        Self::of(py, self.with(py, |_, http| http.client().sibling(seed))?)
    }

    /// Returns a member's host, its port, and the name that its certificate must have if it has TLS.
    fn endpoint(&self, py: Python<'_>, member: u32) -> PyResult<(String, u16, Option<String>)> {
        self.with(py, |pools, _| parts(pools.endpoint(member)))
    }

    /// Returns the name for the span of an operation that was just started.
    fn start_span(&self, py: Python<'_>, id: u64) -> PyResult<Option<&'static str>> {
        self.with(py, |_, http| http.client_mut().start_span(id))
    }

    /// Returns the member that has last got that operation.
    fn end_span(&self, py: Python<'_>, id: u64) -> PyResult<Option<u32>> {
        self.with(py, |_, http| http.client_mut().end_span(id))
    }

    /// Returns the statistics by their names.
    fn stats(&self, py: Python<'_>) -> PyResult<HashMap<&'static str, u64>> {
        self.with(py, |_, http| http.client().stats().fields().collect())
    }

    /// Call this when a connection is established.
    fn connected(&self, py: Python<'_>, link: u64, now: u64) -> PyResult<()> {
        self.with(py, |pools, http| pools.connected(link, http, now))
    }

    /// Handles bytes read from a connection.
    fn received(&self, py: Python<'_>, link: u64, data: Bytes<'_>, now: u64) -> PyResult<()> {
        self.with(py, |pools, http| pools.received(link, data.0.as_slice(), http, now))
    }

    /// Call this when a connection ends or cannot be opened. `name` is that of its `errno` or of OpenSSL's reason.
    fn closed(&self, py: Python<'_>, link: u64, name: &str, cause: &str, now: u64) -> PyResult<()> {
        self.with(py, |pools, http| pools.failed(link, name, cause, http, now))
    }

    /// Returns the outputs, each as its kind, its link or operation, and its data; and the time of the next tick.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<(Vec<Bound<'py, PyAny>>, Option<u64>)> {
        let (outputs, next_tick, events) = self.with(py, |pools, http| {
            (
                Vec::from_iter(std::iter::from_fn(|| pools.poll(http))),
                pools.next_tick_ms(http),
                Vec::from_iter(std::iter::from_fn(|| http.client_mut().take_event())),
            )
        })?;
        let outputs = outputs.into_iter().map(|output| match output {
            Output::Connect {
                link,
                member,
                first_address,
                is_http2,
            } => ("connect", link, (member, first_address, is_http2)).into_bound_py_any(py),
            Output::Send(link, bytes) => (intern!(py, "send"), link, bytes).into_bound_py_any(py),
            Output::Close(link) => ("close", link, ()).into_bound_py_any(py),
            Output::Done(id, result) => (intern!(py, "done"), id, outcome(py, result)?).into_bound_py_any(py),
            Output::Ready(id) => (intern!(py, "ready"), id, ()).into_bound_py_any(py),
            Output::Closed => ("closed", 0, ()).into_bound_py_any(py),
        });
        let events = events.into_iter().map(|event| {
            let (kind, level, message) = (event.kind.as_str(), event.level.as_str(), event.to_string());
            let fields = (
                kind,
                level,
                message,
                event.endpoint,
                event.name,
                event.lease,
                event.cause,
            );
            ("event", 0, fields).into_bound_py_any(py)
        });
        Ok((events.chain(outputs).collect::<PyResult<_>>()?, next_tick))
    }
}

impl EtcdPools {
    fn of(py: Python<'_>, client: cluster::ClusterClient) -> PyResult<Self> {
        let http = HttpClient::new(client);
        Ok(Self {
            pools: Lock::new(Pools::new(&http, false).map_err(exception)?),
            machine: Py::new(py, ClusterClient(Lock::new(http)))?,
        })
    }

    fn with<R>(&self, py: Python<'_>, work: impl FnOnce(&mut Pools, &mut HttpClient) -> R) -> PyResult<R> {
        Ok(work(&mut *self.pools.lock(py)?, &mut *self.machine.get().0.lock(py)?))
    }
}

fn parts(endpoint: &cluster::Endpoint) -> (String, u16, Option<String>) {
    (endpoint.host.clone(), endpoint.port, endpoint.tls_name.clone())
}
