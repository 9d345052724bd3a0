//! The servers that can stand behind HTTP/2.

use quorate::revision::gateway::{self, Gateway};
#[cfg(feature = "simulator")]
use quorate_simulator::{GuestOutput, Kind, World};

/// An action for the driver to perform. Handle outputs in order, and ignore those for a link without a socket.
#[derive(Clone, PartialEq, Eq)]
pub enum Output {
    /// Connect to a member, as [`gateway::Output::Connect`] describes. Only a proxy emits this.
    Connect {
        /// The ID of the new connection.
        link: u64,
        /// The member's index, from 0.
        member: u32,
    },
    /// Write bytes to a connection.
    Send {
        /// The connection ID.
        link: u64,
        /// The bytes to write.
        bytes: Vec<u8>,
    },
    /// Close a connection after writing all its pending bytes.
    Close {
        /// The connection ID.
        link: u64,
    },
}

/// Omits the bytes to send, which can hold a password.
impl std::fmt::Debug for Output {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Connect { link, member } => write!(f, "Connect {{ link: {link}, member: {member} }}"),
            Self::Send { link, .. } => write!(f, "Send {{ link: {link}, bytes: .. }}"),
            Self::Close { link } => write!(f, "Close {{ link: {link} }}"),
        }
    }
}

/// A server without sockets, whose connections carry either its usual protocol or [one gRPC call](gateway::grpc).
pub trait Backend {
    /// Opens a connection to a machine, and returns its ID. Returns `None` if there is no such machine.
    fn open(&mut self, machine: u64) -> Option<u64>;

    /// Passes on a connection's input. A closed connection's is ignored.
    fn write(&mut self, link: u64, bytes: &[u8]);

    /// Reports that the other side has closed a connection.
    fn close(&mut self, link: u64);

    /// Returns the next output, or `None` if there is none.
    fn poll(&mut self) -> Option<Output>;

    /// Returns whether it serves gRPC. If not, all connections pass through.
    fn speaks_grpc(&self) -> bool {
        true
    }

    /// Returns the machines that must not answer now, not even a `PING`.
    fn silent_machines(&self) -> Vec<u64> {
        Vec::new()
    }
}

/// A gateway with the present time, as a [`Backend`]. It ignores the numbers of machines.
#[derive(Debug)]
pub struct GatewayAt<'a> {
    /// The gateway. Call its `connected` and `tick` directly.
    pub gateway: &'a mut Gateway,
    /// The time in milliseconds.
    pub now: u64,
}

impl Backend for GatewayAt<'_> {
    fn open(&mut self, _: u64) -> Option<u64> {
        Some(self.gateway.accept().into())
    }

    fn write(&mut self, link: u64, bytes: &[u8]) {
        if let Ok(link) = link.try_into() {
            self.gateway.received(link, bytes, self.now);
        }
    }

    fn close(&mut self, link: u64) {
        if let Ok(link) = link.try_into() {
            self.gateway.closed(link, self.now);
        }
    }

    fn poll(&mut self) -> Option<Output> {
        Some(match self.gateway.poll()? {
            gateway::Output::Connect { link, member } => Output::Connect {
                link: link.into(),
                member,
            },
            gateway::Output::Send { link, bytes } => Output::Send {
                link: link.into(),
                bytes,
            },
            gateway::Output::Close { link } => Output::Close { link: link.into() },
        })
    }
}

/// A world refuses only links that it has never opened, so those errors are ignored.
#[cfg(feature = "simulator")]
impl Backend for World {
    fn open(&mut self, machine: u64) -> Option<u64> {
        self.connect(&machine.to_string()).ok()
    }

    fn write(&mut self, link: u64, bytes: &[u8]) {
        _ = World::write(self, link, bytes);
    }

    fn close(&mut self, link: u64) {
        _ = self.disconnect(link);
    }

    fn poll(&mut self) -> Option<Output> {
        loop {
            match self.poll_guests()? {
                GuestOutput::Connected(_) => {}
                GuestOutput::Data(link, bytes) => return Some(Output::Send { link, bytes }),
                GuestOutput::Closed(link) => return Some(Output::Close { link }),
            }
        }
    }

    fn speaks_grpc(&self) -> bool {
        self.kind() == Kind::Revision
    }

    fn silent_machines(&self) -> Vec<u64> {
        World::silent_machines(self)
    }
}
