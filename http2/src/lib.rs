//! HTTP/2 without sockets, in front of a [`Backend`] that speaks etcd's protocols.
//!
//! ```
//! use quorate::revision::gateway::Gateway;
//! use quorate::revision::{Config, Store};
//! use quorate_http2::{Connections, GatewayAt, Output};
//!
//! let mut gateway = Gateway::of_store(Store::new(Config::default()), "http://127.0.0.1:2379");
//! let mut backend = GatewayAt { gateway: &mut gateway, now: 0 };
//! let mut connections = Connections::default();
//! let link = connections.accept(1, &mut backend).expect("a gateway accepts every connection");
//! connections.received(link, b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", &mut backend);
//! let Some(Output::Send { bytes, .. }) = connections.poll(&mut backend) else { panic!("expected a frame") };
//! assert_eq!(bytes[3], 4, "the server's first frame is SETTINGS");
//! ```
#![forbid(unsafe_code)]

mod backend;
mod call;
#[cfg(feature = "client")]
pub mod client;
mod pipe;
mod session;

use std::collections::{BTreeSet, HashMap, VecDeque};

pub use backend::{Backend, GatewayAt, Output};
use session::Session;

/// The first bytes of every HTTP/2 connection (RFC 9113, section 3.4).
const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

/// The client connections of one backend. Each gRPC call becomes a further connection to the backend, which the driver
/// never sees. Pass the same backend to every method, and drain [`poll`](Self::poll) after any input to it.
#[derive(Default)]
pub struct Connections {
    clients: HashMap<u64, Client>,
    /// The client connection of each call, by the call's link.
    calls: HashMap<u64, u64>,
    /// The HTTP/2 connections that may have work to do, or bytes to write.
    active: BTreeSet<u64>,
    outputs: VecDeque<Output>,
}

struct Client {
    machine: u64,
    protocol: Protocol,
}

enum Protocol {
    /// The bytes so far, which are the beginning of the preface.
    Unknown(Vec<u8>),
    Other,
    Http2(Box<Session>),
}

impl Connections {
    /// Call this when a client connects to a machine's port. Returns the ID of the connection, or `None` if the backend
    /// has no such machine.
    pub fn accept(&mut self, machine: u64, backend: &mut impl Backend) -> Option<u64> {
        let link = backend.open(machine)?;
        let protocol = match backend.speaks_grpc() {
            true => Protocol::Unknown(Vec::new()),
            false => Protocol::Other,
        };
        self.clients.insert(link, Client { machine, protocol });
        Some(link)
    }

    /// Handles bytes read from a connection, split at any point. That includes a proxy's connections to its members.
    pub fn received(&mut self, link: u64, bytes: &[u8], backend: &mut impl Backend) {
        let Some(Client { protocol, .. }) = self.clients.get_mut(&link) else {
            return backend.write(link, bytes);
        };
        match protocol {
            Protocol::Other => backend.write(link, bytes),
            Protocol::Http2(session) => {
                session.received(bytes);
                self.drive(link, backend);
            }
            Protocol::Unknown(start) => {
                start.extend_from_slice(bytes);
                if start.len() < PREFACE.len() && PREFACE.starts_with(start) {
                    return;
                }
                let start = std::mem::take(start);
                *protocol = match start.starts_with(PREFACE) {
                    true => Protocol::Http2(Box::new(Session::new())),
                    false => Protocol::Other,
                };
                self.received(link, &start, backend);
            }
        }
    }

    /// Call this when a connection closes. It cancels the connection's calls.
    pub fn closed(&mut self, link: u64, backend: &mut impl Backend) {
        self.remove(link, backend);
        backend.close(link);
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self, backend: &mut impl Backend) -> Option<Output> {
        while self.outputs.is_empty() {
            match backend.poll() {
                Some(output) => self.route(output, backend),
                // Flushing last puts all responses to one client into one write.
                None if self.flush(backend) => {}
                None => return None,
            }
        }
        self.outputs.pop_front()
    }

    fn route(&mut self, output: Output, backend: &mut impl Backend) {
        match output {
            Output::Send { link, bytes } if self.calls.contains_key(&link) => {
                if let Some(session) = self.session_of(link) {
                    session.backend_sent(link, &bytes);
                }
            }
            Output::Close { link } if self.calls.contains_key(&link) => {
                if let Some(session) = self.session_of(link) {
                    session.backend_closed(link);
                }
                self.calls.remove(&link);
            }
            Output::Close { link } => {
                self.remove(link, backend);
                self.outputs.push_back(output);
            }
            Output::Send { .. } | Output::Connect { .. } => self.outputs.push_back(output),
        }
    }

    /// Returns the session that a call belongs to, and marks it as active.
    fn session_of(&mut self, call: u64) -> Option<&mut Session> {
        let link = *self.calls.get(&call)?;
        let Protocol::Http2(session) = &mut self.clients.get_mut(&link)?.protocol else {
            return None;
        };
        self.active.insert(link);
        Some(session)
    }

    /// Lets a session do all that it can. Returns whether it gave the backend any input.
    fn drive(&mut self, link: u64, backend: &mut impl Backend) -> bool {
        let Some(Client {
            machine,
            protocol: Protocol::Http2(session),
        }) = self.clients.get_mut(&link)
        else {
            return false;
        };
        self.active.insert(link);
        let mut calls = session::Calls {
            backend,
            machine: *machine,
            link,
            owners: &mut self.calls,
            has_input: false,
        };
        session.drive(&mut calls);
        calls.has_input
    }

    /// Queues the bytes of the active sessions. Returns whether there may be new outputs.
    fn flush(&mut self, backend: &mut impl Backend) -> bool {
        if self.active.is_empty() {
            return false;
        }
        let (silent, mut has_input) = (backend.silent_machines(), false);
        for link in std::mem::take(&mut self.active) {
            has_input |= self.drive(link, backend);
            let Some(Client {
                machine,
                protocol: Protocol::Http2(session),
            }) = self.clients.get_mut(&link)
            else {
                continue;
            };
            if silent.contains(machine) {
                continue;
            }
            self.active.remove(&link);
            let bytes = session.take_output();
            self.outputs
                .extend((!bytes.is_empty()).then_some(Output::Send { link, bytes }));
            if session.is_over() {
                self.closed(link, backend);
                self.outputs.push_back(Output::Close { link });
            }
        }
        has_input || !self.outputs.is_empty()
    }

    fn remove(&mut self, link: u64, backend: &mut impl Backend) {
        self.active.remove(&link);
        if let Some(Protocol::Http2(session)) = self.clients.remove(&link).map(|client| client.protocol) {
            for call in session.calls() {
                self.calls.remove(&call);
                backend.close(call);
            }
        }
    }
}

impl std::fmt::Debug for Connections {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Connections")
            .field("clients", &self.clients.len())
            .field("calls", &self.calls.len())
            .finish()
    }
}
