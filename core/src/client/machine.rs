//! The client's state, its inputs from sockets and the clock, and its outputs.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use super::cache::Cache;
use super::cluster::Cluster;
use super::cluster_scan::ClusterScans;
use super::config::Config;
use super::connection::{Connection, Purpose, State};
use super::credentials::Provider;
use super::diagnosis::Survey;
use super::endpoint::{ConnectOptions, Endpoint};
use super::error::Error;
use super::events::{Event, Level};
use super::large_values::References;
use super::maintenance::Maintenance;
use super::nodes::{NodeLists, list_nodes};
use super::output::Output;
use super::pubsub::{self, Subscribed, Subscription};
use super::queue::INTERNAL;
use super::replies::Processed;
use super::scan::Scans;
use super::scripts::Scripts;
use super::sentinel::Sentinels;
use super::stats::Stats;
use super::timers::earlier;
use crate::cluster::{CommandCache, SlotMap};
use crate::random::Random;
use crate::resp::{Decoder, Encoder, Limits, Value, View};
use crate::sorted_map::SortedMap;

/// An output that owns its data. These are emitted before any connection is processed.
#[derive(Clone, Debug)]
pub(super) enum Queued {
    Connect(u64, Box<Endpoint>),
    Send(u64, Vec<u8>),
    /// The link, the request and the argument's index.
    SendArgument(u64, u64, usize),
    Close(u64),
    Failed(u64, Error),
    /// An encoded reply that was cached, held back, or merged from several nodes.
    Reply(u64, Vec<u8>),
    Interrupted,
    Ended(u64),
    Invalidated(Option<Vec<u8>>),
    Event(Box<Event>),
    CredentialsNeeded,
}

impl Queued {
    pub(super) fn reply(request: u64, reply: &Value) -> Self {
        Self::Reply(request, encoded(reply))
    }
}

fn encoded(reply: &Value) -> Vec<u8> {
    let mut encoder = Encoder::default();
    // It consists of decoded replies, so encoding cannot fail.
    _ = encoder.value(reply);
    encoder.take()
}

/// For bytes that have passed the configured limits already, or that the client encoded itself.
pub(super) const UNBOUNDED: Limits = Limits {
    max_depth: None,
    max_bulk: None,
    max_line: None,
    max_elements: None,
    max_reply: None,
};

/// The data that the last output borrows.
#[derive(Clone, Debug)]
pub(super) struct OutputBuffers {
    pub(super) endpoint: Endpoint,
    event: Option<Box<Event>>,
    decoder: Decoder,
    bytes: Vec<u8>,
}

impl OutputBuffers {
    fn decode(&mut self, reply: &[u8]) -> Option<View<'_>> {
        self.decoder.reset();
        self.decoder.feed(reply);
        self.decoder.poll().ok()?
    }
}

/// A Redis client that does no IO, for a standalone server, Sentinel or a cluster. See the [module](super) for the
/// contract.
#[derive(Clone, Debug)]
pub struct Client {
    pub(super) config: Config,
    pub(super) connections: Vec<Connection>,
    /// Maps each link ID to the index of its connection.
    pub(super) links: SortedMap<u64, usize>,
    /// The connections that have something to read or to write.
    pub(super) scheduled: VecDeque<usize>,
    pub(super) outputs: VecDeque<Queued>,
    /// The indexes of the `Shared`, `Reader` and `Subscriptions` connections.
    pub(super) shared: usize,
    pub(super) reader: Option<usize>,
    pub(super) subscriber: Option<usize>,
    pub(super) sessions: SortedMap<u64, usize>,
    pub(super) sentinels: Option<Sentinels>,
    pub(super) cluster: Option<Cluster>,
    pub(super) cache: Option<Cache>,
    pub(super) scans: Scans,
    pub(super) cluster_scans: ClusterScans,
    pub(super) scripts: Scripts,
    pub(super) references: References,
    pub(super) node_lists: NodeLists,
    pub(super) provider: Provider,
    pub(super) maintenance: Maintenance,
    pub(super) survey: Survey,
    pub(super) event_level: Option<Level>,
    /// The counters of [`stats`](Self::stats), which fills in the gauges.
    pub(super) counters: Stats,
    /// The subscriptions that callers have requested and not ended.
    pub(super) wanted_subscriptions: Subscribed,
    /// Why subscriptions cannot be resumed.
    pub(super) subscription_errors: BTreeMap<Subscription, Error>,
    pub(super) recent: CommandCache,
    pub(super) random: Random,
    pub(super) now: u64,
    /// Requests and sessions share one sequence of IDs.
    pub(super) last_request: u64,
    pub(super) last_link: u64,
    /// An upper bound on [`waiting`](Self::waiting), so that a submission need not visit every connection.
    pub(super) waiting_upper_bound: usize,
    pub(super) last_health_check: u64,
    /// When a silent connection last made the client look up the primary.
    pub(super) last_lookup: u64,
    /// Incremented whenever the credentials change.
    pub(super) credentials_version: u64,
    /// Whether a handshake has ever succeeded. Until then, requests do not wait for a second attempt.
    pub(super) was_connected: bool,
    /// Whether a tick is deferred until `poll` has read the buffered replies.
    is_tick_deferred: bool,
    pub(super) output_buffers: OutputBuffers,
}

impl Client {
    /// Creates a client. It connects when the first command is submitted.
    ///
    /// Pass a random number as `seed`, so that clients do not reconnect in step or choose the same replica. A
    /// [`Config::seed`] other than 0 takes its place. Errors [name their causes](Error::WithCause).
    pub fn with_seed(config: Config, seed: u64) -> Self {
        Self::from_config(config.for_driver(seed))
    }

    /// Creates a client with exactly these settings. By default its errors name no causes, and its seed is 0.
    #[deprecated(note = "all such clients share a seed, and their errors name no causes; use `Client::with_seed`")]
    pub fn new(config: Config) -> Self {
        Self::from_config(config)
    }

    pub(super) fn from_config(config: Config) -> Self {
        let first = config.servers.first().clone();
        Self {
            connections: alloc::vec![Connection::new(&config.limits, Purpose::Shared, first.clone())],
            links: SortedMap::new(),
            scheduled: VecDeque::new(),
            outputs: VecDeque::new(),
            shared: 0,
            reader: None,
            subscriber: None,
            sessions: SortedMap::new(),
            sentinels: Sentinels::new(&config),
            cluster: Cluster::new(&config),
            cache: (config.cache_bytes > 0).then(|| Cache::new(&config)),
            scans: Scans::default(),
            cluster_scans: ClusterScans::default(),
            scripts: Scripts::new(),
            references: References::default(),
            node_lists: NodeLists::new(),
            provider: Provider::default(),
            maintenance: Maintenance::default(),
            survey: Survey::default(),
            event_level: None,
            counters: Stats::default(),
            wanted_subscriptions: Subscribed::new(),
            subscription_errors: BTreeMap::new(),
            recent: CommandCache::default(),
            random: Random::new(config.seed),
            now: 0,
            last_request: INTERNAL,
            last_link: 0,
            waiting_upper_bound: 0,
            last_health_check: 0,
            last_lookup: 0,
            credentials_version: 0,
            was_connected: false,
            is_tick_deferred: false,
            output_buffers: OutputBuffers {
                endpoint: Endpoint {
                    address: first,
                    tls: false,
                    options: ConnectOptions::default(),
                },
                event: None,
                decoder: Decoder::new(UNBOUNDED),
                bytes: Vec::new(),
            },
            config,
        }
    }

    // ---- inputs

    /// Takes over state from the client that this new one replaces, as when a driver has lost track of its sockets. It
    /// copies the cursors of unfinished scans, the slot map, the counters, and whether requests wait for a server that is down.
    /// Requests and connections are not transferred. `now` is in milliseconds.
    pub fn inherit(&mut self, previous: &Self, now: u64) {
        self.now = now;
        self.was_connected |= previous.was_connected;
        self.counters = previous.stats();
        self.scans.inherit(&previous.scans);
        self.cluster_scans.inherit(&previous.cluster_scans);
        if let (Some(cluster), Some(map)) = (&mut self.cluster, previous.map().filter(|map| !map.nodes().is_empty())) {
            cluster.routed.router_mut().topology(map.clone(), now);
            self.poll_router();
        }
    }

    /// Call this when a connection is established. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the connection is unknown or closed.
    pub fn connected(&mut self, link: u64, now: u64) -> Result<(), Error> {
        self.now = now;
        let index = self.index_of(link)?;
        if let State::Connecting { deadline } = self.connections[index].state {
            self.connections[index].state = State::Handshaking { deadline };
            self.begin_handshake(index);
            self.schedule(index);
        }
        Ok(())
    }

    /// Call this with the bytes that were read from a connection. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the connection is unknown or closed.
    pub fn received(&mut self, link: u64, bytes: &[u8], now: u64) -> Result<(), Error> {
        self.now = now;
        let index = self.index_of(link)?;
        let connection = &mut self.connections[index];
        (connection.last_activity, connection.last_received) = (now, now);
        connection.socket.kept_until = None;
        connection.socket.decoder.feed(bytes);
        self.schedule(index);
        Ok(())
    }

    /// Call this when a connection attempt fails or a connection closes. Replies that were already received are still
    /// delivered. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the connection is unknown or already closed.
    pub fn closed(&mut self, link: u64, now: u64) -> Result<(), Error> {
        self.closed_with_cause(link, "", now)
    }

    /// Reports a failed or closed connection like [`closed`](Self::closed), with the operating system's or TLS
    /// library's error message. With [`Config::names_causes`], errors include `cause`. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the connection is unknown or already closed.
    pub fn closed_with_cause(&mut self, link: u64, cause: &str, now: u64) -> Result<(), Error> {
        self.now = now;
        let index = self.index_of(link)?;
        self.links.remove(&link);
        let connection = &mut self.connections[index];
        connection.socket.is_closed = true;
        connection.last_failure = (!cause.is_empty()).then(|| String::from(cause));
        // After reading the buffered reply, discovery would hand over a closed socket.
        let is_probe = matches!(connection.purpose, Purpose::Discovery { .. }) && connection.is_established();
        match connection.socket.decoder.buffered() > 0 && !is_probe {
            true => self.schedule(index),
            false => self.closed_by_peer(index),
        }
        Ok(())
    }

    /// Runs the timers that are due. Call this at [`next_tick_ms`](Self::next_tick_ms). Replies that were already
    /// [received](Self::received) do not time out. `now` is in milliseconds.
    pub fn tick(&mut self, now: u64) {
        self.now = now;
        let has_unread = |index: &usize| self.connections[*index].socket.decoder.buffered() > 0;
        self.is_tick_deferred = self.scheduled.iter().any(has_unread);
        if self.is_tick_deferred {
            return;
        }
        self.check_health();
        self.tick_provider();
        self.tick_maintenance();
        for index in 0..self.connections.len() {
            self.tick_connection(index);
        }
        self.tick_lookup();
        self.tick_survey();
        self.tick_discovery();
        self.tick_router();
    }

    // ---- outputs

    /// Returns the next output, or `None` if there is none. Call this after every input, until it returns `None`.
    pub fn poll(&mut self) -> Option<Output<'_>> {
        loop {
            if let Some(queued) = self.outputs.pop_front() {
                if matches!(&queued, Queued::Reply(request, reply) if self.resend_script(*request, reply)) {
                    continue;
                }
                return self.borrow_as_output(queued);
            }
            let Some(&index) = self.scheduled.front() else {
                if self.is_tick_deferred {
                    self.tick(self.now);
                // This comes last, so that a caller can cancel a whole pipeline without starting its next command.
                } else if !self.resume_pipeline() {
                    return None;
                }
                continue;
            };
            match self.process(index) {
                Processed::Reply(request) if self.may_replace_reply(request) => {
                    let connection = &self.connections[index];
                    if let Some((_, server)) = self.node_lists.get_mut(&request) {
                        server.clone_from(&connection.address);
                    }
                    self.scans.answered(request, connection);
                    let reply = connection.socket.decoder.last().next()?;
                    self.outputs.push_back(Queued::Reply(request, reply.raw().to_vec()));
                }
                Processed::Reply(request) => {
                    let socket = &self.connections[index].socket;
                    let reply = socket.decoder.last().next()?;
                    if let Some(cache) = &mut self.cache {
                        match socket
                            .link
                            .filter(|_| socket.handshake.is_tracking && !reply.is_error())
                        {
                            Some(link) => cache.replied(request, link, &reply),
                            None => cache.cancel(request),
                        }
                    }
                    self.references.remove(request);
                    self.counters.replies += 1;
                    return Some(Output::Done { request, reply });
                }
                Processed::Monitored(session) => {
                    let reply = self.connections[index].socket.decoder.last().next()?;
                    let line = reply.as_bytes().unwrap_or_default();
                    return Some(Output::Monitored { session, line });
                }
                Processed::Message => {
                    let reply = self.connections[index].socket.decoder.last().next()?;
                    return pubsub::message(&reply);
                }
                Processed::Send(range) => {
                    let connection = &self.connections[index];
                    let (link, bytes) = (connection.socket.link?, connection.queue.slice(range));
                    return Some(Output::Send { link, bytes });
                }
                Processed::SendHandshake => {
                    let socket = &mut self.connections[index].socket;
                    self.output_buffers.bytes = core::mem::take(&mut socket.handshake.output);
                    let (link, bytes) = (socket.link?, &self.output_buffers.bytes);
                    return Some(Output::Send { link, bytes });
                }
                Processed::Continue => {}
                Processed::Idle => {
                    self.connections[index].is_scheduled = false;
                    self.scheduled.pop_front();
                }
            }
        }
    }

    /// Returns whether a request's caller may get something other than the server's reply.
    pub(super) fn may_replace_reply(&self, request: u64) -> bool {
        self.scans.contains(request) || self.scripts.contains_key(&request) || self.node_lists.contains_key(&request)
    }

    fn borrow_as_output(&mut self, queued: Queued) -> Option<Output<'_>> {
        Some(match queued {
            Queued::Connect(link, endpoint) => {
                self.output_buffers.endpoint = *endpoint;
                let (address, tls) = (&self.output_buffers.endpoint.address, self.output_buffers.endpoint.tls);
                Output::Connect { link, address, tls }
            }
            Queued::Reply(request, reply) => {
                let reply = self.output_buffers.decode(&reply)?;
                let changed = match self.node_lists.remove(&request) {
                    Some(list) => Some(list_nodes(&reply, list, self.cluster.is_some())),
                    None => self.scans.finish(request, &reply),
                };
                self.counters.replies += 1;
                if let Some(changed) = changed {
                    self.output_buffers.decode(&encoded(&changed));
                }
                let reply = self.output_buffers.decoder.last().next()?;
                self.cluster_scans.forget(request);
                self.references.remove(request);
                if let Some(cache) = &mut self.cache {
                    cache.cancel(request);
                }
                Output::Done { request, reply }
            }
            Queued::Send(link, bytes) => {
                self.output_buffers.bytes = bytes;
                let bytes = &self.output_buffers.bytes;
                Output::Send { link, bytes }
            }
            Queued::SendArgument(link, request, index) => Output::SendArgument { link, request, index },
            Queued::Close(link) => Output::Close { link },
            Queued::Failed(request, error) => {
                self.forget(request);
                self.counters.failures += 1;
                Output::Failed { request, error }
            }
            Queued::Event(event) => Output::Event(self.output_buffers.event.insert(event)),
            Queued::CredentialsNeeded => Output::CredentialsNeeded,
            Queued::Interrupted => Output::Interrupted,
            Queued::Ended(session) => Output::Ended { session },
            Queued::Invalidated(key) => {
                let has_key = key.is_some();
                self.output_buffers.bytes = key.unwrap_or_default();
                let key = has_key.then_some(&*self.output_buffers.bytes);
                Output::Invalidated { key }
            }
        })
    }

    // ---- queries

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is set. Any
    /// input may change it.
    pub fn next_tick_ms(&self) -> Option<u64> {
        let routing_timer = match (&self.sentinels, &self.cluster) {
            (Some(sentinels), _) => earlier(sentinels.next_tick_ms(), self.survey_at()),
            (None, Some(cluster)) => earlier(cluster.next_tick_ms(), self.cluster_scans.next_tick_ms()),
            (None, None) => None,
        };
        let timers = self.connections.iter().map(|connection| self.next_timer(connection));
        let other_timer = earlier(self.renewal_at(), self.maintenance.next_tick_ms());
        timers.fold(earlier(routing_timer, other_timer), earlier)
    }

    /// Returns the settings, with the current credentials.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the latest known slot map, or `None` if this is not a cluster client.
    pub fn map(&self) -> Option<&SlotMap> {
        self.cluster.as_ref().map(|cluster| cluster.routed.router().map())
    }

    /// Returns the total size in bytes of the commands awaiting replies. A driver can use it for backpressure.
    pub fn waiting(&self) -> usize {
        // Commands queued on node connections are already counted with the router's requests.
        let others = self
            .connections
            .iter()
            .filter(|other| !matches!(other.purpose, Purpose::Node { .. }));
        let queued: usize = others.map(|connection| connection.queue.waiting()).sum();
        (queued + self.cluster.as_ref().map_or(0, Cluster::waiting)).saturating_add(self.references.bytes)
    }

    fn index_of(&self, link: u64) -> Result<usize, Error> {
        self.links.get(&link).copied().ok_or(Error::UnknownLink(link))
    }

    /// Drops the state that is kept for the reply to a request that ends without one.
    pub(super) fn forget(&mut self, request: u64) {
        self.scripts.remove(&request);
        self.references.remove(request);
        self.node_lists.remove(&request);
        self.scans.forget(request);
        self.cluster_scans.forget(request);
        if let Some(cache) = &mut self.cache {
            cache.cancel(request);
        }
    }
}
