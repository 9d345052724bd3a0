//! Sentinel support: discovery queries the sentinels over its own connections, and hands over a socket to the master.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::config::{Config, Servers};
use super::connection::{Purpose, Socket, State};
use super::credentials::NO_ANSWER_YET;
use super::error::Error;
use super::events::{Event, EventKind, Level};
use super::machine::Client;
use super::queue::{PendingRequest, RequestKind};
use crate::cluster::Address;
use crate::resp::{Value, write_command};
use crate::sentinel::discovery::{self, Discovery, Failure, Output, ReadPreference};
use crate::sentinel::{self, Millis};
use crate::sorted_map::SortedMap;

#[derive(Clone, Debug)]
pub(super) struct Sentinels {
    pub(super) discovery: Discovery,
    name: String,
    /// The connection that waits for each of discovery's requests.
    waiting: SortedMap<u64, usize>,
    /// The connection of each of discovery's links.
    links: SortedMap<u64, usize>,
    /// The latest refusal, and whether it came from a sentinel.
    pub(super) refusal: Option<(Error, bool)>,
    /// Why one of discovery's connections last failed.
    last_failure: Option<String>,
    /// The settings for handshakes with sentinels.
    pub(super) config: Config,
}

impl Sentinels {
    /// Returns `None` unless the settings list sentinels and a master name.
    pub(super) fn new(config: &Config) -> Option<Self> {
        let Servers::Sentinels { name, sentinels } = &config.servers else {
            return None;
        };
        let sentinels = sentinels.iter().map(|at| sentinel::Address::new(&at.host, at.port));
        let mut settings = discovery::Config::new(name, &sentinels.collect::<Vec<_>>());
        settings.give_up_after_ms = Some(millis(config.connect_timeout_ms));
        settings.seed = config.seed;
        settings.sentinel_timeout_ms = millis(config.sentinel_timeout_ms.max(1));
        settings.node_timeout_ms = settings.sentinel_timeout_ms.saturating_mul(2);
        let (backoff_ms, max_backoff_ms) = config.changed_backoff();
        settings.backoff_ms = backoff_ms.map_or(settings.backoff_ms, |ms| millis(ms.max(1)));
        settings.max_backoff_ms = millis(max_backoff_ms.unwrap_or(config.recovery.sentinel_interval_ms));
        let mut discovery = Discovery::new(settings).ok()?;
        discovery.set_first_turn(config.seed as u32);
        Some(Self {
            discovery,
            name: name.clone(),
            waiting: SortedMap::new(),
            links: SortedMap::new(),
            refusal: None,
            last_failure: None,
            config: config.for_sentinels(),
        })
    }

    pub(super) fn name(&self) -> &str {
        &self.name
    }

    /// Returns the configured and the discovered sentinels.
    pub(super) fn addresses(&self) -> Vec<Address> {
        self.discovery.sentinels().iter().map(address_of).collect()
    }

    pub(super) fn next_tick_ms(&self) -> Option<u64> {
        let next = self.discovery.next_tick_ms()?;
        Some(u64::try_from(next).unwrap_or(0))
    }
}

fn address_of(address: &sentinel::Address) -> Address {
    Address::new(&address.host, address.port)
}

fn millis(time: u64) -> Millis {
    Millis::try_from(time).unwrap_or(Millis::MAX)
}

impl Client {
    /// Asks discovery for a socket to the master, or to a replica.
    pub(super) fn discover(&mut self, index: usize) {
        let Some(sentinels) = &mut self.sentinels else { return };
        let preference = match self.connections[index].purpose {
            Purpose::Reader => ReadPreference::ReplicaOrPrimary,
            _ => ReadPreference::Primary,
        };
        self.connections[index].state = match sentinels.discovery.request(preference, millis(self.now)) {
            Ok(request) => {
                sentinels.waiting.insert(request, index);
                State::Resolving
            }
            // Too many requests are pending.
            Err(_) => State::Disconnected {
                retry_at: self.now.saturating_add(self.config.max_backoff_ms),
            },
        };
        self.poll_discovery();
    }

    /// Passes an input to discovery, and processes its outputs. Discovery rejects inputs for links that it has
    /// abandoned.
    fn feed_discovery<T>(&mut self, input: impl FnOnce(&mut Discovery, Millis) -> T) {
        if let Some(sentinels) = &mut self.sentinels {
            input(&mut sentinels.discovery, millis(self.now));
            self.poll_discovery();
        }
    }

    pub(super) fn tick_discovery(&mut self) {
        self.feed_discovery(Discovery::tick);
    }

    /// Asks the sentinels whether the master has changed.
    pub(super) fn check_master(&mut self) {
        self.feed_discovery(Discovery::check);
    }

    pub(super) fn discovery_connected(&mut self, link: u64) {
        self.feed_discovery(|discovery, now| discovery.connected(link, now));
    }

    pub(super) fn discovery_replied(&mut self, index: usize, link: u64, mut reply: Value) {
        let connection = &mut self.connections[index];
        let is_info = connection.queue.first().is_some_and(|pending| pending.name == "info");
        connection.pop();
        // An ACL without `@dangerous` forbids both `ROLE` and `INFO`, so use the role from `HELLO`.
        if is_info && reply.is_error() {
            reply = match connection.socket.handshake.is_master {
                Some(true) => Value::bulk("role:master"),
                Some(false) => Value::bulk("role:slave\r\nmaster_link_status:up"),
                None => reply,
            };
        }
        self.feed_discovery(|discovery, now| discovery.reply(link, &reply, now));
    }

    /// Handles the loss of one of discovery's own connections.
    pub(super) fn discovery_lost(&mut self, index: usize, link: u64) {
        let connection = &self.connections[index];
        if let (Some(sentinels), Some(cause)) = (&mut self.sentinels, &connection.last_failure) {
            sentinels.last_failure = Some(format!("{}: {cause}", connection.address));
        }
        self.release(index);
        self.discovery_disconnected(link);
    }

    pub(super) fn discovery_disconnected(&mut self, link: u64) {
        if let Some(sentinels) = &mut self.sentinels {
            sentinels.links.remove(&link);
        }
        self.feed_discovery(|discovery, now| discovery.disconnected(link, now));
    }

    fn poll_discovery(&mut self) {
        while let Some(sentinels) = &mut self.sentinels
            && let Some(output) = sentinels.discovery.poll()
        {
            match output {
                Output::Connect { link, address, purpose } => {
                    let is_sentinel = purpose != discovery::Purpose::Node;
                    let has_tls = if is_sentinel {
                        sentinels.config.tls
                    } else {
                        self.config.tls
                    };
                    // Certificates are issued for host names, not for resolved addresses.
                    let host = if has_tls { &address.host } else { address.target() };
                    self.connect_for_discovery(link, Address::new(host, address.port), is_sentinel);
                }
                Output::Send { link, argv } => {
                    if let Some(&index) = sentinels.links.get(&link) {
                        let argv: Vec<&[u8]> = argv.iter().map(|argument| &**argument).collect();
                        let pending = PendingRequest {
                            name: if argv.first() == Some(&&b"INFO"[..]) {
                                "info"
                            } else {
                                ""
                            },
                            ..PendingRequest::internal(RequestKind::Command)
                        };
                        self.push(index, pending, |buffer| write_command(&argv, buffer));
                    }
                }
                Output::Resolved { request, link, .. } => {
                    (sentinels.refusal, sentinels.last_failure) = (None, None);
                    let waiting = sentinels.waiting.remove(&request);
                    if let (Some(to), Some(&from)) = (waiting, sentinels.links.get(&link)) {
                        sentinels.links.insert(link, to);
                        self.hand_over(from, to, link);
                    }
                }
                Output::Failed { request, failure } => self.discovery_failed(request, failure),
                Output::Invalidate { link, .. } => {
                    if let Some(index) = sentinels.links.remove(&link) {
                        self.master_replaced(index);
                    }
                }
                Output::PrimaryChanged { from: Some(from), to } => {
                    self.record_failover(&address_of(&from), &address_of(&to));
                }
                Output::Close { link } => {
                    if let Some(index) = sentinels.links.remove(&link) {
                        self.record_abandoned_probe(index);
                        self.close_socket(index);
                        self.release(index);
                    }
                }
                _ => {}
            }
        }
    }

    /// Reports a connection that discovery closes, if that is because its server has not answered in time.
    fn record_abandoned_probe(&mut self, index: usize) {
        let (connection, has_tls) = (&self.connections[index], self.config_of(index).tls);
        let waited = self.now.saturating_sub(connection.down_since);
        let cause = match connection.state {
            _ if connection.socket.handshake.awaits_credentials => NO_ANSWER_YET.into(),
            _ if waited < self.config.sentinel_timeout_ms => return,
            State::Connecting { .. } if has_tls => format!("not connected with TLS within {waited} ms"),
            _ if connection.is_established() && !connection.queue.has_in_flight() => return,
            _ => format!("no answer within {waited} ms"),
        };
        let address = connection.address.clone();
        if let Some(sentinels) = &mut self.sentinels {
            sentinels
                .last_failure
                .get_or_insert_with(|| format!("{address}: {cause}"));
        }
        self.counters.connection_failures += 1;
        self.emit(|_| Event::new(EventKind::ConnectFailed, Level::Warning, Some(&address), Some(&cause)));
    }

    fn connect_for_discovery(&mut self, link: u64, address: Address, is_sentinel: bool) {
        let index = self.add_connection(Purpose::Discovery { link, is_sentinel }, address);
        // Discovery reads the replies of sentinels as RESP2.
        self.connections[index].skips_hello = is_sentinel;
        self.connections[index].down_since = self.now;
        if let Some(sentinels) = &mut self.sentinels {
            sentinels.links.insert(link, index);
        }
        self.connect(index);
    }

    /// Moves the socket that discovery has verified to the connection that waits for it.
    fn hand_over(&mut self, from: usize, to: usize, link: u64) {
        let probe = &mut self.connections[from];
        let mut socket = core::mem::replace(&mut probe.socket, Socket::new(&self.config.limits));
        let (address, last_received) = (probe.address.clone(), probe.last_received);
        self.release(from);
        socket.discovery_link = Some(link);
        if let Some(link) = socket.link {
            self.links.insert(link, to);
        }
        let connection = &mut self.connections[to];
        // Its queue may already hold a scan's `INFO`.
        socket.server_id = core::mem::take(&mut connection.socket.server_id);
        (connection.socket, connection.address, connection.last_received) = (socket, address, last_received);
        self.become_ready(to);
        self.schedule(to);
    }

    fn no_master_error(&self, failure: Failure) -> Error {
        let Some(sentinels) = &self.sentinels else {
            return Error::NoServers;
        };
        let (name, failure) = (sentinels.name.clone(), failure.into());
        self.with_cause(Error::NoMaster { name, failure }, sentinels.last_failure.clone())
    }

    /// Returns the error that a connection waiting for discovery would get if discovery gave up now, or `None` if no
    /// attempt has failed yet.
    pub(super) fn pending_discovery_error(&self, index: usize) -> Option<Error> {
        let sentinels = self.sentinels.as_ref()?;
        let (request, _) = sentinels.waiting.iter().find(|(_, waiting)| **waiting == index)?;
        let failure = sentinels.discovery.failure_of(*request).cloned();
        let refusal = sentinels.refusal.clone().map(|(refusal, _)| refusal);
        refusal.or_else(|| Some(self.no_master_error(failure?)))
    }

    fn discovery_failed(&mut self, request: u64, failure: Failure) {
        let Some(sentinels) = &mut self.sentinels else { return };
        let Some(index) = sentinels.waiting.remove(&request) else {
            return;
        };
        // The sentinels know the master, so the settings are right, and a failover may bring a server that answers.
        let awaits_failover = matches!(failure, Failure::NodeUnreachable { .. } | Failure::WrongRole { .. })
            && sentinels.refusal.is_none()
            && !self.provider.is_unanswered
            && self.config.recovery.awaits_first_failover
            && !matches!(self.connections[index].purpose, Purpose::Session(_));
        let (error, is_final) = match sentinels.refusal.take() {
            // Another sentinel may still return the master's address.
            Some((refusal, is_sentinel)) => (refusal, !is_sentinel),
            None => (self.no_master_error(failure), false),
        };
        if matches!(error, Error::Refused { .. }) {
            self.report_subscriptions(index, &error);
        }
        self.connections[index].last_failure = Some(error.to_string());
        let will_reconnect = awaits_failover || (self.was_connected && !is_final);
        self.handle_disconnect(index, will_reconnect, Some(&error));
    }

    /// Disconnects from a master that a failover has replaced. A blocked command could wait there forever, so its
    /// connection is closed instead of drained.
    fn master_replaced(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        connection.socket.discovery_link = None;
        match connection.is_retired || connection.queue.first().is_some_and(|first| first.may_block) {
            true => self.close(index),
            false => {
                self.limit_wait(index);
                self.drain(index);
            }
        }
    }
}
