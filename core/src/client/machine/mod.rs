//! The client, which passes inputs and outputs between its parts. Only this module sees them all, and no
//! part may import it.

mod connect;
mod disconnect;
mod fail_fast;
mod health;
mod lookups;
mod poll;
mod prefixed;
mod replies;
mod routing;
mod scripts;
mod servers;
mod sessions;
mod submit;
mod timeouts;

use alloc::string::String;
use core::ops::Range;

use super::cluster::state::Cluster;
use super::connections::connection::{Connection, Purpose, State};
use super::connections::endpoint::ConnectOptions;
use super::connections::pending_outputs::Outbox;
use super::connections::pool::Connections;
use super::failover::election::Election;
use super::failover::maintenance::Maintenance;
use super::failover::outages::Outages;
use super::failover::role_check::RoleCheck;
use super::failover::sentinel::Sentinels;
use super::reports::error::Error;
use super::reports::events::Level;
use super::reports::stats::Stats;
use super::requests::cache::Cache;
use super::requests::scan::Scans;
use super::requests::table::Requests;
use super::sessions::backlog::Backlog;
use super::sessions::session::Sessions;
use super::sessions::transactions::Transactions;
use super::settings::config::Config;
use super::timeouts::diagnosis::Survey;
use super::timeouts::timers::LastChecks;
use crate::client::credentials::Provider;
use crate::client::subscriptions::Subscriptions;
use crate::cluster::{Address, SlotMap};
use crate::random::Random;
use crate::secrets::debug_only;
use poll::OutputBuffers;

/// A Redis client that does no IO, for a standalone server, Sentinel or a cluster. See the [module](crate::client) for
/// the contract.
#[derive(Clone)]
pub struct Client {
    config: Config,
    /// The driver's clock at the latest input, in milliseconds.
    now: u64,
    random: Random,
    connections: Connections,
    requests: Requests,
    /// `Some` exactly if `config.servers` names sentinels.
    sentinels: Option<Sentinels>,
    /// `Some` exactly if `config.servers` names a cluster.
    cluster: Option<Cluster>,
    subscriptions: Subscriptions,
    sessions: Sessions,
    transactions: Transactions,
    backlog: Backlog,
    /// `Some` exactly if `config.cache_bytes` is above 0.
    cache: Option<Cache>,
    scans: Scans,
    provider: Provider,
    maintenance: Maintenance,
    survey: Survey,
    outages: Outages,
    election: Election,
    role_check: RoleCheck,
    last_checks: LastChecks,
    /// Whether a tick is deferred until `poll` has read the buffered replies.
    is_tick_deferred: bool,
    /// Whether the driver only waits for the pending requests.
    is_closing: bool,
    outbox: Outbox,
    buffers: OutputBuffers,
}

debug_only!(Client { config });

impl Client {
    /// Creates a client. It connects when the first command is submitted.
    ///
    /// Pass a random number as `seed`, so that clients do not reconnect in step or choose the same replica. A
    /// [`Config::seed`] other than 0 takes its place.
    pub fn with_seed(mut config: Config, seed: u64) -> Self {
        if config.seed == 0 {
            config.seed = seed;
        }
        Self {
            now: 0,
            random: Random::new(config.seed),
            connections: Connections::new(&config),
            requests: Requests::new(&config),
            sentinels: Sentinels::new(&config),
            cluster: Cluster::new(&config),
            subscriptions: Subscriptions::default(),
            sessions: Sessions::default(),
            transactions: Transactions::default(),
            backlog: Backlog::new(&config),
            cache: (config.cache_bytes > 0).then(|| Cache::new(&config)),
            scans: Scans::default(),
            provider: Provider::default(),
            maintenance: Maintenance::default(),
            survey: Survey::default(),
            outages: Outages::default(),
            election: Election::default(),
            role_check: RoleCheck::default(),
            last_checks: LastChecks::default(),
            is_tick_deferred: false,
            is_closing: false,
            outbox: Outbox::default(),
            buffers: OutputBuffers::new(config.servers.first().clone()),
            config,
        }
    }

    // ---- inputs

    /// Takes over state from the client that this new one replaces, as when a driver has lost track of its sockets. It
    /// copies the cursors of unfinished scans, the slot map, the counters, and whether requests wait for a server that
    /// is down. Requests and connections are not transferred. `now` is in milliseconds.
    pub fn inherit(&mut self, previous: &Self, now: u64) {
        self.now = now;
        self.connections.was_connected |= previous.connections.was_connected;
        self.connections.has_seen_primary |= previous.connections.has_seen_primary;
        self.connections.has_written |= previous.connections.has_written;
        self.outbox.counters = previous.stats();
        self.scans.inherit(&previous.scans);
        if let (Some(cluster), Some(previous)) = (&mut self.cluster, &previous.cluster) {
            cluster.routed.router_mut().inherit_cursors(previous.routed.router());
        }
        if let (Some(cluster), Some(map)) = (&mut self.cluster, previous.map().filter(|map| !map.nodes().is_empty())) {
            cluster.routed.router_mut().topology(map.clone(), now);
            self.poll_router();
        }
    }

    /// Makes requests wait for a server that is down, as they do once the client has connected. Call this if an earlier
    /// client has shown that the settings are right.
    pub fn trust_settings(&mut self) {
        self.connections.was_connected = true;
    }

    /// Call this when a connection is established. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the connection is unknown or closed.
    pub fn connected(&mut self, link: u64, now: u64) -> Result<(), Error> {
        self.now = now;
        let index = self.connections.index_of(link)?;
        if let State::Connecting { deadline } = self.connections[index].state {
            self.connections[index].state = State::Handshaking { deadline };
            self.begin_handshake(index);
            self.connections.schedule(index);
        }
        Ok(())
    }

    /// Call this with the bytes that were read from a connection. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the connection is unknown or closed.
    pub fn received(&mut self, link: u64, bytes: &[u8], now: u64) -> Result<(), Error> {
        self.now = now;
        let index = self.connections.index_of(link)?;
        let connection = &mut self.connections[index];
        connection.last_activity = now;
        connection.last_received = now;
        connection.catch_up(bytes.len(), now);
        connection.socket.kept_until = None;
        connection.socket.is_in_doubt = false;
        connection.socket.asked_about_at = None;
        connection.socket.decoder.feed(bytes);
        self.connections.schedule(index);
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
    /// library's error message. Errors include `cause`. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the connection is unknown or already closed.
    pub fn closed_with_cause(&mut self, link: u64, cause: &str, now: u64) -> Result<(), Error> {
        self.now = now;
        let index = self.connections.index_of(link)?;
        self.connections.forget_link(link);
        let connection = &mut self.connections[index];
        connection.socket.is_closed = true;
        connection.last_failure = (!cause.is_empty()).then(|| String::from(cause));
        // After reading the buffered reply, discovery would hand over a closed socket.
        let is_probe = matches!(connection.purpose, Purpose::Discovery { .. }) && connection.is_established();
        match connection.socket.decoder.buffered() > 0 && !is_probe {
            true => self.connections.schedule(index),
            false => self.closed_by_peer(index),
        }
        Ok(())
    }

    /// Call this to close gracefully, and again after each round of polling. Returns whether the sockets can be closed.
    ///
    /// That is so once every command has got its reply or reached its deadline, apart from those that block without a
    /// limit.
    pub fn wind_down(&mut self) -> bool {
        self.is_closing = true;
        let direct = self
            .connections
            .iter()
            .filter(|it| !it.is_subscriber())
            .flat_map(Connection::requests);
        let routed = self.cluster.iter().flat_map(Cluster::requests);
        let mut requests = direct.chain(routed).chain(self.backlog.requests());
        requests.all(|pending| pending.may_block && pending.deadline == u64::MAX)
            && self.outbox.count_outcomes() + self.requests.lookups.count_requests() == 0
    }

    /// Sets the timeout in milliseconds of the requests that are submitted from now on. It includes the time for which
    /// a command blocks. With `None`, [`Config::timeout_ms`] applies again.
    ///
    /// To give one request its own deadline, call this before and after submitting it.
    pub fn set_timeout(&mut self, timeout_ms: Option<u64>) {
        self.requests.timeout_ms = timeout_ms;
    }

    /// Sets the lowest level of the [`Event`](crate::client::Output::Event) outputs. With `None`, the default, there
    /// are none.
    pub fn set_event_level(&mut self, level: Option<Level>) {
        self.outbox.event_level = level;
    }

    /// Reports that the driver has dropped `count` messages, because a reader was too far behind. That becomes an
    /// event, at most once a second. `now` is in milliseconds.
    pub fn messages_dropped(&mut self, count: u64, now: u64) {
        self.outbox.record_dropped(count, now);
    }

    /// Makes the client remember the server of each request, for [`take_peer`](Self::take_peer).
    pub fn track_peers(&mut self) {
        self.requests.track_peers();
    }

    /// Returns the server to which these requests were last sent, unless there were several, and forgets them. The
    /// latest 65,536 requests are kept.
    pub fn take_peer(&mut self, requests: Range<u64>) -> Option<Address> {
        self.requests.take_peer(requests)
    }

    // ---- queries

    /// Returns the settings, with the current credentials.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the connect timeout in milliseconds, for [`Attempts::new`](crate::client::Attempts::new).
    pub fn connect_timeout_ms(&self) -> u64 {
        self.config.connect_timeout_ms
    }

    /// Returns the options for the latest [`Connect`](crate::client::Output::Connect) output.
    pub fn connect_options(&self) -> &ConnectOptions {
        &self.buffers.endpoint.options
    }

    /// Returns the latest known slot map, or `None` if this is not a cluster client.
    pub fn map(&self) -> Option<&SlotMap> {
        self.cluster.as_ref().map(Cluster::map)
    }

    /// Returns the total size in bytes of the commands awaiting replies. A driver can use it for backpressure.
    pub fn waiting(&self) -> usize {
        // Commands queued on node connections are already counted with the router's requests.
        let others = self
            .connections
            .iter()
            .filter(|other| !matches!(other.purpose, Purpose::Node { .. }));
        let queued: usize = others.map(|connection| connection.queue.waiting()).sum();
        (queued + self.backlog.bytes() + self.cluster.as_ref().map_or(0, Cluster::waiting))
            .saturating_add(self.requests.references.bytes + self.requests.lookups.bytes)
    }

    /// Returns the current statistics. The cost grows with the number of requests in flight.
    pub fn stats(&self) -> Stats {
        let established = self.connections.iter().filter(|other| other.is_established());
        let in_flight = self.connections.iter().flat_map(Connection::requests).count()
            + self.backlog.count_requests()
            + self.requests.lookups.count_requests()
            + self.cluster.as_ref().map_or(0, |cluster| cluster.count_requests())
            + self.outbox.count_outcomes();
        let mut stats = Stats {
            connections: established.count() as u64,
            in_flight: in_flight as u64,
            in_flight_bytes: self.waiting() as u64,
            ..self.outbox.counters
        };
        if let Some(cache) = &self.cache {
            cache.add_to(&mut stats);
        }
        stats
    }
}
