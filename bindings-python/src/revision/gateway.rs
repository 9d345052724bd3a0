//! `quorate.revision.gateway.Gateway`.

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::type_hint_identifier;
use quorate::revision::gateway::{self, Output};
use quorate::revision::proxy::{Config, Proxy};

use super::store::Store;
use crate::data::typed_result;
use crate::lock::Lock;
use crate::raft::wire::Bytes;

pub(crate) struct GatewayOutput<'py>(Bound<'py, PyAny>);
typed_result!(
    GatewayOutput,
    PyAny,
    type_hint_identifier!("quorate._records.gateway", "GatewayOutput")
);

/// An HTTP server for etcd's JSON gateway, without sockets. Create one with `of_store` or `of_proxy_at`.
///
/// Call `accept` for each client connection, pass incoming bytes to `received`, call `tick` at `next_tick_ms`, and
/// carry out the outputs of `drain`. All times, such as `now`, are milliseconds of a monotonic clock.
#[pyclass(frozen, module = "quorate.revision.gateway")]
pub(crate) struct Gateway(pub(crate) Lock<gateway::Gateway>);

#[pymethods]
impl Gateway {
    /// Creates a gateway that serves a copy of `store` as a single-member cluster. `url` is the client URL that it
    /// advertises.
    #[staticmethod]
    fn of_store(py: Python<'_>, store: &Store, url: &str) -> PyResult<Self> {
        Ok(Self(Lock::new(gateway::Gateway::of_store(
            store.0.lock(py)?.clone(),
            url,
        ))))
    }

    /// Creates a gateway that forwards requests to the members at `member_urls`.
    ///
    /// Each request has its member's host and path prefix. The member list names `url`, the gateway's own client URL.
    /// A member has `timeout_ms` milliseconds to respond. Serializable reads are cached for `cache_ms` milliseconds.
    ///
    /// It refuses web pages, and any host name but ``localhost`` and that of `url`, unless `allow` has that origin or name.
    #[staticmethod]
    #[pyo3(signature = (url, member_urls, *, timeout_ms=5_000, cache_ms=1_000, allow=Vec::new()), text_signature = "(url, member_urls, *, timeout_ms=5000, cache_ms=1000, allow=...)")]
    fn of_proxy_at(url: &str, member_urls: Vec<String>, timeout_ms: u64, cache_ms: u64, allow: Vec<String>) -> Self {
        let proxy = proxy(member_urls.len() as u32, timeout_ms, cache_ms);
        let mut gateway = gateway::Gateway::of_proxy_at(proxy, url, member_urls);
        allow.iter().for_each(|name| gateway.allow(name));
        Self(Lock::new(gateway))
    }

    /// Call this when a client connects. Returns the ID of the connection.
    fn accept(&self, py: Python<'_>) -> PyResult<u32> {
        Ok(self.0.lock(py)?.accept())
    }

    /// Call this when the connection to a member that a `Connect` requested is established.
    fn connected(&self, py: Python<'_>, link: u32) -> PyResult<()> {
        self.0.lock(py).map(|mut gateway| gateway.connected(link))
    }

    /// Processes bytes read from a connection. They may arrive in chunks of any size.
    fn received(&self, py: Python<'_>, link: u32, data: Bytes<'_>, now: u64) -> PyResult<()> {
        self.0
            .lock(py)
            .map(|mut gateway| gateway.received(link, data.0.as_slice(), now))
    }

    /// Call this when a connection closes or cannot be established.
    fn closed(&self, py: Python<'_>, link: u32, now: u64) -> PyResult<()> {
        self.0.lock(py).map(|mut gateway| gateway.closed(link, now))
    }

    /// Runs the timers that are due at `now`, in milliseconds of a monotonic clock. Call this at `next_tick_ms`.
    fn tick(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py).map(|mut gateway| gateway.tick(now))
    }

    /// The time in milliseconds at which `tick` is next due, or `None` if no timer is set.
    #[getter]
    fn next_tick_ms(&self, py: Python<'_>) -> PyResult<Option<u64>> {
        Ok(self.0.lock(py)?.next_tick_ms())
    }

    /// Returns all pending outputs in order.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<Vec<GatewayOutput<'py>>> {
        let (classes, mut gateway) = (py.import("quorate._records.gateway")?, self.0.lock(py)?);
        let outputs = std::iter::from_fn(|| gateway.poll()).map(|output| match output {
            Output::Connect { link, member } => classes.call_method1("Connect", (link, member)),
            Output::Send { link, bytes } => classes.call_method1("Send", (link, bytes)),
            Output::Close { link } => classes.call_method1("Close", (link,)),
        });
        outputs.map(|output| output.map(GatewayOutput)).collect()
    }
}

fn proxy(members: u32, timeout_ms: u64, cache_ms: u64) -> Proxy {
    let mut config = Config::new(members);
    (config.timeout_ms, config.cache_ms) = (timeout_ms, cache_ms);
    Proxy::new(config)
}
