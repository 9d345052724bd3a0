//! HTTP/2 for the package's servers, so that their ports serve gRPC too.

use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::PyBytes;
use quorate_http2::{GatewayAt, Output};

use crate::data::Data;
use crate::lock::Lock;
use crate::revision::gateway::Gateway;
use crate::sim::World;

/// The client connections of a world or a gateway. Those that speak HTTP/2 are served as gRPC, and the others pass
/// through. Only a gateway needs `now`, which is in milliseconds.
#[pyclass(frozen, module = "quorate._quorate")]
pub(crate) struct Connections {
    backend: Backend,
    connections: Lock<quorate_http2::Connections>,
}

enum Backend {
    World(Py<World>),
    Gateway(Py<Gateway>),
}

/// Evaluates an expression with the locked connections and their backend.
macro_rules! with_backend {
    ($self:ident, $py:ident, $now:ident, |$connections:ident, $backend:ident| $body:expr) => {{
        let mut $connections = $self.connections.lock($py)?;
        match &$self.backend {
            Backend::World(world) => {
                let $backend = &mut *world.get().0.lock($py)?;
                $body
            }
            Backend::Gateway(gateway) => {
                let gateway = &mut *gateway.get().0.lock($py)?;
                let $backend = &mut GatewayAt { gateway, now: $now };
                $body
            }
        }
    }};
}

#[pymethods]
impl Connections {
    /// Creates the table for a world's guests.
    #[staticmethod]
    fn of_world(world: Py<World>) -> Self {
        Self::new(Backend::World(world))
    }

    /// Creates the table for a gateway's clients.
    #[staticmethod]
    fn of_gateway(gateway: Py<Gateway>) -> Self {
        Self::new(Backend::Gateway(gateway))
    }

    /// Call this when a client connects. Returns the ID of the connection.
    #[pyo3(signature = (machine=1, now=0))]
    fn accept(&self, py: Python<'_>, machine: u64, now: u64) -> PyResult<u64> {
        let link = with_backend!(self, py, now, |connections, backend| connections
            .accept(machine, backend));
        link.ok_or_else(|| PyValueError::new_err(format!("there is no machine {machine}")))
    }

    /// Processes bytes read from a connection.
    #[pyo3(signature = (link, data, now=0))]
    fn received(&self, py: Python<'_>, link: u64, data: Data<'_>, now: u64) -> PyResult<()> {
        with_backend!(self, py, now, |connections, backend| connections.received(
            link,
            data.as_slice(),
            backend
        ));
        Ok(())
    }

    /// Call this when a connection closes or cannot be established.
    #[pyo3(signature = (link, now=0))]
    fn closed(&self, py: Python<'_>, link: u64, now: u64) -> PyResult<()> {
        with_backend!(self, py, now, |connections, backend| connections.closed(link, backend));
        Ok(())
    }

    /// Returns the next output, or `None`: its kind (``"connect"``, ``"send"`` or ``"close"``), the connection ID, the
    /// bytes to send, and the member to connect to.
    #[pyo3(signature = (now=0))]
    #[expect(clippy::type_complexity, reason = "the stub shows the tuple")]
    fn poll<'py>(&self, py: Python<'py>, now: u64) -> PyResult<Option<(&'static str, u64, Bound<'py, PyBytes>, u32)>> {
        let output = with_backend!(self, py, now, |connections, backend| connections.poll(backend));
        Ok(output.map(|output| match output {
            Output::Connect { link, member } => ("connect", link, PyBytes::new(py, &[]), member),
            Output::Send { link, bytes } => ("send", link, PyBytes::new(py, &bytes), 0),
            Output::Close { link } => ("close", link, PyBytes::new(py, &[]), 0),
        }))
    }
}

impl Connections {
    fn new(backend: Backend) -> Self {
        let connections = Lock::new(quorate_http2::Connections::default());
        Self { backend, connections }
    }
}
