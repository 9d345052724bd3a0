//! HTTP/2 for the package's gateway, so that its port serves gRPC too.

use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::PyBytes;
use quorate_http2::{GatewayAt, Output};

use crate::data::Data;
use crate::lock::Lock;
use crate::revision::gateway::Gateway;

/// The client connections of a gateway. Those that speak HTTP/2 are served as gRPC, and the others pass through. `now`
/// is in milliseconds.
#[pyclass(frozen, module = "quorate._quorate")]
pub(crate) struct Connections {
    gateway: Py<Gateway>,
    connections: Lock<quorate_http2::Connections>,
}

#[pymethods]
impl Connections {
    #[new]
    fn new(gateway: Py<Gateway>) -> Self {
        let connections = Lock::new(quorate_http2::Connections::default());
        Self { gateway, connections }
    }

    /// Call this when a client connects. Returns the ID of the connection.
    fn accept(&self, py: Python<'_>) -> PyResult<u64> {
        let link = self.with_gateway(py, 0, |connections, gateway| connections.accept(1, gateway))?;
        link.ok_or_else(|| PyValueError::new_err("the gateway has refused a connection"))
    }

    /// Processes bytes read from a connection.
    fn received(&self, py: Python<'_>, link: u64, data: Data<'_>, now: u64) -> PyResult<()> {
        self.with_gateway(py, now, |connections, gateway| {
            connections.received(link, data.as_slice(), gateway);
        })
    }

    /// Takes the number of bytes that wait because a client does not read.
    fn report_unsent(&self, py: Python<'_>, link: u32, size: u64, now: u64) -> PyResult<()> {
        self.with_gateway(py, now, |_, backend| backend.gateway.report_unsent(link, size, now))
    }

    /// Call this when a connection closes or cannot be established.
    fn closed(&self, py: Python<'_>, link: u64, now: u64) -> PyResult<()> {
        self.with_gateway(py, now, |connections, gateway| connections.closed(link, gateway))
    }

    /// Returns the next output, or `None`: its kind (``"connect"``, ``"send"`` or ``"close"``), the connection ID, the
    /// bytes to send, and the member to connect to.
    #[expect(clippy::type_complexity, reason = "the stub shows the tuple")]
    fn poll<'py>(&self, py: Python<'py>, now: u64) -> PyResult<Option<(&'static str, u64, Bound<'py, PyBytes>, u32)>> {
        let output = self.with_gateway(py, now, |connections, gateway| connections.poll(gateway))?;
        Ok(output.map(|output| match output {
            Output::Connect { link, member } => ("connect", link, PyBytes::new(py, &[]), member),
            Output::Send { link, bytes } => ("send", link, PyBytes::new(py, &bytes), 0),
            Output::Close { link } => ("close", link, PyBytes::new(py, &[]), 0),
        }))
    }
}

impl Connections {
    fn with_gateway<T>(
        &self,
        py: Python<'_>,
        now: u64,
        call: impl FnOnce(&mut quorate_http2::Connections, &mut GatewayAt<'_>) -> T,
    ) -> PyResult<T> {
        let mut connections = self.connections.lock(py)?;
        let gateway = &mut *self.gateway.get().0.lock(py)?;
        Ok(call(&mut connections, &mut GatewayAt { gateway, now }))
    }
}
