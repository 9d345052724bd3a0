//! The connection pools behind `quorate.aio.Etcd`.

use pyo3::prelude::*;
use pyo3::{IntoPyObjectExt, intern};
use quorate::revision::cluster;
use quorate::revision::gateway::HttpClient;
use quorate_http2::client::{Output, Pools};

use super::cluster::{ClusterClient, exception, outcome};
use super::message::word;
use crate::lock::Lock;
use crate::raft::wire::Bytes;

/// An etcd client with its HTTP connections, but without sockets. It takes its settings from `settings`.
#[pyclass(frozen, module = "quorate._quorate")]
pub(crate) struct EtcdPools {
    /// The client. Take its outputs from `drain` here.
    #[pyo3(get)]
    machine: Py<ClusterClient>,
    pools: Lock<Pools>,
}

#[pymethods]
impl EtcdPools {
    #[new]
    fn new(py: Python<'_>, settings: &ClusterClient, protocol: &str) -> PyResult<Self> {
        let config = settings.0.lock(py)?.client().config().clone();
        Self::of(
            py,
            cluster::ClusterClient::with_pools(config, word(protocol)?).map_err(exception)?,
        )
    }

    /// Returns a client without operations or connections that has this one's auth token and member.
    fn sibling(&self, py: Python<'_>, seed: u64) -> PyResult<Self> {
        Self::of(py, self.with(py, |_, http| http.client().sibling(seed))?)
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
        let (outputs, next_tick, log) = self.with(py, |pools, http| {
            (
                Vec::from_iter(std::iter::from_fn(|| pools.poll(http))),
                pools.next_tick_ms(http),
                http.client_mut().take_log(),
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
        let log = log.map(|line| match line {
            cluster::Log::Info(line) => ("info", 0, line).into_bound_py_any(py),
            cluster::Log::Warning(line) => ("warning", 0, line).into_bound_py_any(py),
        });
        Ok((outputs.chain(log).collect::<PyResult<_>>()?, next_tick))
    }
}

impl EtcdPools {
    fn of(py: Python<'_>, client: cluster::ClusterClient) -> PyResult<Self> {
        let http = HttpClient::new(client);
        Ok(Self {
            pools: Lock::new(Pools::new(&http).map_err(exception)?),
            machine: Py::new(py, ClusterClient(Lock::new(http)))?,
        })
    }

    fn with<R>(&self, py: Python<'_>, work: impl FnOnce(&mut Pools, &mut HttpClient) -> R) -> PyResult<R> {
        Ok(work(&mut *self.pools.lock(py)?, &mut *self.machine.get().0.lock(py)?))
    }
}
