//! The connections of an etcd client, without sockets. They turn its requests into HTTP/1.1 or HTTP/2.

mod connection;
mod exchange;
mod request;

use std::collections::{BTreeMap, BTreeSet};

use connection::Connection;
use quorate::revision::cluster::{self, Endpoint, Error, OperationId, Outcome};
use quorate::revision::defaults::IDLE_MS;
use quorate::revision::gateway::{HttpClient, HttpFailure, HttpRequest};

/// The streams that a server should allow at least (RFC 9113, section 6.5.2).
const USUAL_STREAMS: usize = 100;

/// An action or an event for the driver. Handle outputs in order.
pub enum Output {
    /// Open a connection, and call [`Pools::connected`] or [`Pools::failed`].
    Connect {
        /// The ID of the new connection.
        link: u64,
        /// The argument for [`Pools::endpoint`].
        member: u32,
        /// The index of the host's address to try first, modulo their number.
        first_address: u32,
        /// Whether TLS must offer the protocol `h2`.
        is_http2: bool,
    },
    /// Write these bytes to this connection.
    Send(u64, Vec<u8>),
    /// Close this connection at once.
    Close(u64),
    /// See [`cluster::Output::Done`].
    Done(OperationId, Result<Outcome, Error>),
    /// See [`cluster::Output::Ready`].
    Ready(OperationId),
    /// The client is closed. Close all its connections.
    Closed,
}

/// The connection pools of a client from [`with_pools`](cluster::ClusterClient::with_pools). Pass that client to every
/// method, and drain [`poll`](Self::poll) after any input to it. Times are in milliseconds.
pub struct Pools {
    endpoints: Vec<Endpoint>,
    links: BTreeMap<u64, Link>,
    last_link: u64,
    /// The links that may have bytes to write, or may have to be closed.
    active: BTreeSet<u64>,
    /// No unused link expires before this time.
    sweep_at: Option<u64>,
}

struct Link {
    connection: Connection,
    pool: u32,
    generation: u32,
    /// The time at which it is closed if it is unused; `None` once its pool has a later generation.
    expires_at: Option<u64>,
}

impl Pools {
    /// Creates empty pools. `has_tls_settings` is whether the user has given the driver any.
    ///
    /// # Errors
    /// Those of [`parse_endpoints`](cluster::Config::parse_endpoints).
    pub fn new(client: &HttpClient, has_tls_settings: bool) -> Result<Self, Error> {
        Ok(Self {
            endpoints: client.client().config().parse_endpoints(has_tls_settings)?,
            links: BTreeMap::new(),
            last_link: 0,
            active: BTreeSet::new(),
            sweep_at: None,
        })
    }

    /// Call this when a connection is established, after its TLS handshake.
    pub fn connected(&mut self, link: u64, client: &mut HttpClient, now: u64) {
        if let Some(connection) = self.activate(link) {
            connection.connected(client, now);
        }
    }

    /// Handles bytes read from a connection, split at any point.
    pub fn received(&mut self, link: u64, bytes: &[u8], client: &mut HttpClient, now: u64) {
        if let Some(connection) = self.activate(link) {
            connection.received(bytes, client, now);
        }
    }

    /// Call this when a connection ends or cannot be opened. [`HttpFailure::Lost`] covers both.
    pub fn closed(&mut self, link: u64, failure: HttpFailure, cause: &str, client: &mut HttpClient, now: u64) {
        if let Some(link) = self.links.remove(&link) {
            link.connection.closed(failure, cause, client, now);
        }
    }

    /// Like [`closed`](Self::closed), but takes the failure's name for [`HttpFailure::classify`].
    pub fn failed(&mut self, link: u64, name: &str, cause: &str, client: &mut HttpClient, now: u64) {
        let was_connected = self.links.get(&link).is_some_and(|it| it.connection.is_connected());
        self.closed(link, HttpFailure::classify(name, was_connected), cause, client, now);
    }

    /// Returns the next output, or `None` if there is none. Writes come last, so that each has many requests.
    pub fn poll(&mut self, client: &mut HttpClient) -> Option<Output> {
        let now = client.client().now();
        if self.sweep_at.take_if(|at| *at <= now).is_some() {
            self.active.extend(self.links.keys());
        }
        loop {
            let output = match client.poll() {
                Some(cluster::Output::Send(request)) => self.send(request, client, now),
                Some(cluster::Output::Write { stream, bytes }) => {
                    let mut links = self.links.iter_mut();
                    self.active
                        .extend(links.find_map(|(id, link)| link.connection.write(stream, &bytes).then_some(*id)));
                    None
                }
                Some(cluster::Output::Abort { stream }) => {
                    let mut links = self.links.iter_mut();
                    self.active
                        .extend(links.find_map(|(id, link)| link.connection.abort(stream).then_some(*id)));
                    None
                }
                Some(cluster::Output::Done { id, result }) => Some(Output::Done(id, result)),
                Some(cluster::Output::Ready { id }) => Some(Output::Ready(id)),
                Some(cluster::Output::Closed) => {
                    (self.links, self.sweep_at) = Default::default();
                    Some(Output::Closed)
                }
                Some(_) => None,
                None => {
                    let link = self.active.pop_first()?;
                    self.flush(link, client, now)
                }
            };
            if output.is_some() {
                return output;
            }
        }
    }

    /// Returns the time at which to call the client's `tick`, or `None` if no timer is pending.
    pub fn next_tick_ms(&self, client: &HttpClient) -> Option<u64> {
        [self.sweep_at, client.client().next_tick_ms()]
            .into_iter()
            .flatten()
            .min()
    }

    /// Returns the endpoint of a member.
    ///
    /// # Panics
    /// If the client has no such member.
    pub fn endpoint(&self, member: u32) -> &Endpoint {
        &self.endpoints[member as usize]
    }

    fn activate(&mut self, link: u64) -> Option<&mut Connection> {
        self.active.insert(link);
        Some(&mut self.links.get_mut(&link)?.connection)
    }

    fn send(&mut self, request: HttpRequest, client: &mut HttpClient, now: u64) -> Option<Output> {
        let (link, output) = match self.find_room(&request, now) {
            Ok(link) => (link, None),
            Err(capacity) => (self.last_link + 1, self.open(&request, capacity, now)),
        };
        let stream = request.stream;
        let endpoint = self.endpoint(request.member);
        match request::address(request, endpoint) {
            Ok(request) => self.activate(link)?.send(stream, request, client, now),
            Err(error) => client.failed(stream, HttpFailure::NotSent, &error.to_string(), now),
        }
        output
    }

    /// Returns a link that can take a request, or else the capacity to assume for a new one. Retires outdated links.
    fn find_room(&mut self, request: &HttpRequest, now: u64) -> Result<u64, usize> {
        let mut known = None;
        for (id, link) in self.links.iter_mut().filter(|(_, link)| link.pool == request.pool) {
            let (load, capacity) = (link.connection.load(), link.connection.capacity());
            if link.generation != request.generation || (load == 0 && link.expires_at <= Some(now)) {
                self.active.extend(link.expires_at.take().map(|_| *id));
            } else if load < capacity {
                return Ok(*id);
            } else if capacity > 0 {
                known = Some(capacity);
            }
        }
        Err(known.unwrap_or(USUAL_STREAMS))
    }

    fn open(&mut self, request: &HttpRequest, capacity: usize, now: u64) -> Option<Output> {
        let link = Link {
            connection: if request.is_grpc {
                Connection::http2(capacity)?
            } else {
                Connection::http1()?
            },
            pool: request.pool,
            generation: request.generation,
            expires_at: Some(now.saturating_add(IDLE_MS)),
        };
        self.last_link += 1;
        self.links.insert(self.last_link, link);
        Some(Output::Connect {
            link: self.last_link,
            member: request.member,
            first_address: request.generation,
            is_http2: request.is_grpc,
        })
    }

    fn flush(&mut self, id: u64, client: &mut HttpClient, now: u64) -> Option<Output> {
        let link = self.links.get_mut(&id)?;
        let (bytes, is_used) = (link.connection.flush(client, now), link.connection.load() > 0);
        if link.connection.is_over() || (!is_used && link.expires_at <= Some(now)) {
            self.closed(id, HttpFailure::Lost, "the connection was closed", client, now);
            return Some(Output::Close(id));
        }
        match &mut link.expires_at {
            Some(at) if is_used => *at = now.saturating_add(IDLE_MS),
            Some(at) => self.sweep_at = Some(self.sweep_at.unwrap_or(*at).min(*at)),
            None => {}
        }
        (!bytes.is_empty()).then_some(Output::Send(id, bytes))
    }
}

/// Omits the bytes to send, which can hold a password.
impl std::fmt::Debug for Output {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Connect { link, member, .. } => write!(f, "Connect {{ link: {link}, member: {member}, .. }}"),
            Self::Send(link, bytes) => write!(f, "Send({link}, {} bytes)", bytes.len()),
            Self::Close(link) => write!(f, "Close({link})"),
            Self::Done(id, result) => write!(f, "Done({id}, {result:?})"),
            Self::Ready(id) => write!(f, "Ready({id})"),
            Self::Closed => f.write_str("Closed"),
        }
    }
}

impl std::fmt::Debug for Pools {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Pools")
            .field("links", &self.links.len())
            .finish_non_exhaustive()
    }
}
