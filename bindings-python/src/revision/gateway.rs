//! `quorate.revision.gateway.Gateway`.

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::type_hint_identifier;
use quorate::revision::gateway::{self, Output};
use quorate::revision::proxy::{Config, Proxy};

use super::store::Store;
use crate::data::comes_out;
use crate::lock::Lock;
use crate::raft::wire::Bytes;

pub(crate) struct GatewayOutput<'py>(Bound<'py, PyAny>);
comes_out!(
    GatewayOutput,
    PyAny,
    type_hint_identifier!("quorate._gateway", "GatewayOutput")
);

/// A server of etcd's JSON gateway without its sockets. Say `accept` for each connection of a client, hand over what is read, `tick` at
/// `next_tick_ms`, and do what `drain` says.
#[pyclass(frozen, module = "quorate.revision.gateway")]
pub(crate) struct Gateway(Lock<gateway::Gateway>);

#[pymethods]
impl Gateway {
    /// Answers from a copy of a store, as a cluster of one member that clients find at `url`.
    #[staticmethod]
    fn of_store(py: Python<'_>, store: &Store, url: &str) -> PyResult<Self> {
        Ok(Self(Lock::new(gateway::Gateway::of_store(
            store.0.lock(py)?.clone(),
            url,
        ))))
    }

    /// Answers by asking so many members, each of which may take `timeout_ms`. Serializable reads are cached for `cache_ms`.
    #[staticmethod]
    #[pyo3(signature = (members, *, timeout_ms=5_000, cache_ms=1_000))]
    fn of_proxy(members: u32, timeout_ms: u64, cache_ms: u64) -> Self {
        let mut config = Config::new(members);
        (config.timeout_ms, config.cache_ms) = (timeout_ms, cache_ms);
        Self(Lock::new(gateway::Gateway::of_proxy(Proxy::new(config))))
    }

    /// A client has connected. Says what the connection is called.
    fn accept(&self, py: Python<'_>) -> PyResult<u32> {
        Ok(self.0.lock(py)?.accept())
    }

    /// A connection to a member stands.
    fn connected(&self, py: Python<'_>, link: u32) -> PyResult<()> {
        self.0.lock(py).map(|mut gateway| gateway.connected(link))
    }

    /// Bytes came, in whatever pieces.
    fn received(&self, py: Python<'_>, link: u32, data: Bytes<'_>, now: u64) -> PyResult<()> {
        self.0
            .lock(py)
            .map(|mut gateway| gateway.received(link, data.0.as_slice(), now))
    }

    /// A connection is gone, or did not come about.
    fn closed(&self, py: Python<'_>, link: u32, now: u64) -> PyResult<()> {
        self.0.lock(py).map(|mut gateway| gateway.closed(link, now))
    }

    /// The clock reads `now`: milliseconds of any clock that does not go back.
    fn tick(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py).map(|mut gateway| gateway.tick(now))
    }

    /// When `tick` has something to do.
    #[getter]
    fn next_tick_ms(&self, py: Python<'_>) -> PyResult<Option<u64>> {
        Ok(self.0.lock(py)?.next_tick_ms())
    }

    /// All that is to be done, in order.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<Vec<GatewayOutput<'py>>> {
        let (classes, mut gateway) = (py.import("quorate._gateway")?, self.0.lock(py)?);
        let outputs = std::iter::from_fn(|| gateway.poll()).map(|output| match output {
            Output::Connect { link, member } => classes.call_method1("Connect", (link, member)),
            Output::Send { link, bytes } => classes.call_method1("Send", (link, bytes)),
            Output::Close { link } => classes.call_method1("Close", (link,)),
        });
        outputs.map(|output| output.map(GatewayOutput)).collect()
    }
}
