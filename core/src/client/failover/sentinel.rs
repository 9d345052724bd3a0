//! Sentinel support: discovery queries the sentinels over its own connections, and hands over a socket to the master.
//!
//! The client listens to every sentinel, because any of them may lead a failover. It holds writes from the leader's
//! election on. The other events only prompt a lookup: a write goes to a server once the sentinels name it.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::client::connections::command_queue::{PendingRequest, RequestKind};
use crate::client::connections::connection::{Purpose, State};
use crate::client::connections::pool::Connections;
use crate::client::context::Context;
use crate::client::credentials::NO_ANSWER_YET;
use crate::client::reports::error::Error;
use crate::client::reports::events::{Event, EventKind, Level};
use crate::client::settings::config::{Config, LOOKUP_INTERVAL_MS, Servers};
use crate::cluster::Address;
use crate::resp::Value;
use crate::sentinel::discovery::{self, Discovery, Failure, Output, ReadPreference};
use crate::sentinel::{self, Millis};

#[derive(Clone, Debug)]
pub(crate) struct Sentinels {
    pub(crate) discovery: Discovery,
    name: String,
    /// The connection that waits for each of discovery's requests.
    waiting: BTreeMap<u64, usize>,
    /// The connection of each of discovery's links.
    links: BTreeMap<u64, usize>,
    at_sentinels: Failures,
    at_servers: Failures,
    /// The settings for handshakes with sentinels.
    pub(crate) config: Config,
}

/// The failures of discovery's connections to one kind of peer, since it last found a server.
#[derive(Clone, Debug, Default)]
struct Failures {
    /// The latest refusal.
    refusal: Option<Error>,
    /// Why a connection last failed.
    last_cause: Option<String>,
}

impl Sentinels {
    /// Returns `None` unless the settings list sentinels and a master name.
    pub(crate) fn new(config: &Config) -> Option<Self> {
        let Servers::Sentinels { name, sentinels } = &config.servers else {
            return None;
        };
        let sentinels = sentinels.iter().map(|at| sentinel::Address::new(&at.host, at.port));
        let mut settings = discovery::Config::new(name, &sentinels.collect::<Vec<_>>());
        settings.give_up_after_ms = Some(if config.fail_fast {
            0
        } else {
            millis(config.connect_timeout_ms)
        });
        settings.seed = config.seed;
        settings.sentinel_timeout_ms = millis(config.sentinel_timeout_ms.max(1));
        settings.node_timeout_ms = settings.sentinel_timeout_ms.saturating_mul(2);
        let (backoff_ms, max_backoff_ms) = config.changed_backoff();
        settings.backoff_ms = backoff_ms.map_or(settings.backoff_ms, |ms| millis(ms.max(1)));
        settings.max_backoff_ms = millis(max_backoff_ms.unwrap_or(LOOKUP_INTERVAL_MS));
        let mut discovery = Discovery::new(settings).ok()?;
        discovery.set_first_turn(config.seed as u32);
        discovery.follow_promotions();
        Some(Self {
            discovery,
            name: name.clone(),
            waiting: BTreeMap::new(),
            links: BTreeMap::new(),
            at_sentinels: Failures::default(),
            at_servers: Failures::default(),
            config: config.for_sentinels(),
        })
    }

    pub(crate) fn name(&self) -> &str {
        &self.name
    }

    /// Returns the configured and the discovered sentinels.
    pub(crate) fn addresses(&self) -> Vec<Address> {
        self.discovery.sentinels().iter().map(address_of).collect()
    }

    pub(crate) fn next_tick_ms(&self) -> Option<u64> {
        let next = self.discovery.next_tick_ms()?;
        Some(u64::try_from(next).unwrap_or(0))
    }
}

fn address_of(address: &sentinel::Address) -> Address {
    Address::new(&address.host, address.port)
}

pub(crate) fn millis(time: u64) -> Millis {
    Millis::try_from(time).unwrap_or(Millis::MAX)
}

/// The part of one of discovery's outputs that concerns the rest of the client.
pub(crate) enum Discovered {
    Connect(usize),
    /// The socket of `from` leads to the server for which `to` waits.
    Verified {
        from: usize,
        to: usize,
    },
    Failed(usize, Failure),
    /// A failover has replaced this connection's server.
    Replaced(usize),
}

impl Sentinels {
    /// Asks discovery for a socket to the master, or to a replica.
    pub(crate) fn request(&mut self, cx: &mut Context<'_>, index: usize) {
        let preference = match cx.connections[index].purpose {
            Purpose::Reader => ReadPreference::ReplicaOrPrimary,
            _ => ReadPreference::Primary,
        };
        cx.connections[index].state = match self.discovery.request(preference, millis(cx.now)) {
            Ok(request) => {
                self.waiting.insert(request, index);
                State::Resolving
            }
            // Too many requests are pending.
            Err(_) => State::Disconnected {
                retry_at: cx.now.saturating_add(cx.config.max_backoff_ms),
            },
        };
    }

    pub(crate) fn replied(&mut self, cx: &mut Context<'_>, index: usize, link: u64, mut reply: Value) {
        let connection = &mut cx.connections[index];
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
        _ = self.discovery.reply(link, &reply, millis(cx.now));
    }

    /// Records that another connection has the socket of one of discovery's links.
    pub(crate) fn moved(&mut self, link: u64, index: usize) {
        self.links.insert(link, index);
    }

    /// Frees one of discovery's own connections, which has lost its socket.
    pub(crate) fn probe_lost(&mut self, connections: &mut Connections, index: usize) {
        let connection = &connections[index];
        if let Some(cause) = &connection.last_failure {
            self.failures_of(connection.purpose).last_cause = Some(format!("{}: {cause}", connection.address));
        }
        connections.release(index);
    }

    /// Records that the peer of one of discovery's connections has refused it.
    pub(crate) fn refused(&mut self, purpose: Purpose, error: Error) {
        self.failures_of(purpose).refusal = Some(error);
    }

    fn failures_of(&mut self, purpose: Purpose) -> &mut Failures {
        match purpose.is_sentinel() {
            true => &mut self.at_sentinels,
            false => &mut self.at_servers,
        }
    }

    pub(crate) fn disconnected(&mut self, link: u64, now: u64) {
        self.links.remove(&link);
        _ = self.discovery.disconnected(link, millis(now));
    }

    /// Carries out discovery's outputs, up to one that needs the client.
    pub(crate) fn poll(&mut self, cx: &mut Context<'_>) -> Option<Discovered> {
        while let Some(output) = self.discovery.poll() {
            match output {
                Output::Connect { link, address, purpose } => {
                    let is_sentinel = purpose != discovery::Purpose::Node;
                    let has_tls = if is_sentinel { self.config.tls } else { cx.config.tls };
                    // Certificates are issued for host names, not for resolved addresses.
                    let host = if has_tls { &address.host } else { address.target() };
                    let index = cx.connections.add(
                        Purpose::Discovery { link, is_sentinel },
                        Address::new(host, address.port),
                    );
                    // Discovery reads the replies of sentinels as RESP2.
                    cx.connections[index].skips_hello = is_sentinel;
                    cx.connections[index].down_since = cx.now;
                    self.links.insert(link, index);
                    return Some(Discovered::Connect(index));
                }
                Output::Send { link, argv } => {
                    if let Some(&index) = self.links.get(&link) {
                        let argv: Vec<&[u8]> = argv.iter().map(|argument| &**argument).collect();
                        let pending = PendingRequest {
                            name: if argv.first() == Some(&&b"INFO"[..]) {
                                "info"
                            } else {
                                ""
                            },
                            ..PendingRequest::internal(RequestKind::Command)
                        };
                        cx.push(index, pending, &argv);
                    }
                }
                Output::Resolved { request, link, .. } => {
                    self.at_sentinels = Failures::default();
                    self.at_servers = Failures::default();
                    let waiting = self.waiting.remove(&request);
                    if let (Some(to), Some(&from)) = (waiting, self.links.get(&link)) {
                        cx.connections[from].socket.discovery_link = Some(link);
                        return Some(Discovered::Verified { from, to });
                    }
                }
                Output::Failed { request, failure } => {
                    if let Some(index) = self.waiting.remove(&request) {
                        return Some(Discovered::Failed(index, failure));
                    }
                }
                Output::Invalidate { link, .. } => {
                    if let Some(index) = self.links.remove(&link) {
                        return Some(Discovered::Replaced(index));
                    }
                }
                Output::PrimaryChanged { from: Some(from), to } => {
                    cx.outbox.record_failover(&address_of(&from), &address_of(&to));
                }
                Output::Close { link } => {
                    if let Some(index) = self.links.remove(&link) {
                        self.record_abandoned_probe(cx, index);
                        cx.connections[index].close_socket(cx.outbox);
                        cx.connections.release(index);
                    }
                }
                _ => {}
            }
        }
        None
    }

    /// Reports a connection that discovery closes, if that is because its server has not answered in time.
    fn record_abandoned_probe(&mut self, cx: &mut Context<'_>, index: usize) {
        let connection = &cx.connections[index];
        let has_tls = config_for(connection.purpose, cx.config, Some(self)).tls;
        let waited = cx.now.saturating_sub(connection.down_since);
        let cause = match connection.state {
            _ if connection.socket.handshake.awaits_credentials => NO_ANSWER_YET.into(),
            _ if waited < cx.config.sentinel_timeout_ms => return,
            State::Connecting { .. } if has_tls => format!("not connected with TLS within {waited} ms"),
            _ if connection.is_established() && !connection.queue.has_in_flight() => return,
            _ => format!("no answer within {waited} ms"),
        };
        let address = connection.address.clone();
        let failures = self.failures_of(connection.purpose);
        failures.last_cause.get_or_insert_with(|| format!("{address}: {cause}"));
        cx.outbox.counters.connection_failures += 1;
        cx.outbox
            .emit(|| Event::new(EventKind::ConnectFailed, Level::Warning, Some(&address), Some(&cause)));
    }

    /// Returns whether a server that the sentinels named has refused a connection. Asking them again would not help.
    pub(crate) fn has_server_refused(&self) -> bool {
        self.at_servers.refusal.is_some()
    }

    /// Returns the error for a request that discovery has given up, and forgets the refusals.
    pub(crate) fn take_error(&mut self, failure: Failure) -> Error {
        let error = self.explain(failure);
        self.at_sentinels.refusal = None;
        self.at_servers.refusal = None;
        error
    }

    /// Returns the error for a failure. Once a sentinel has named a server, other sentinels' failures are not its cause.
    fn explain(&self, failure: Failure) -> Error {
        if let Some(refusal) = &self.at_servers.refusal {
            return refusal.clone();
        }
        let cause = match (&failure, &self.at_sentinels.refusal) {
            (Failure::NodeUnreachable { .. }, _) => self.at_servers.last_cause.as_ref(),
            (Failure::WrongRole { .. } | Failure::NoReplica { .. }, _) => None,
            (_, Some(refusal)) => return refusal.clone(),
            (Failure::SentinelRefused { .. }, None) => None,
            (_, None) => self
                .at_sentinels
                .last_cause
                .as_ref()
                .or(self.at_servers.last_cause.as_ref()),
        };
        let (name, failure) = (self.name.clone(), failure.into());
        Error::NoMaster { name, failure }.with_cause(cause.cloned())
    }

    /// Returns the error that a connection waiting for discovery would get if discovery gave up now, or `None` if no
    /// attempt has failed yet.
    pub(crate) fn pending_error(&self, index: usize) -> Option<Error> {
        let (request, _) = self.waiting.iter().find(|(_, waiting)| **waiting == index)?;
        match self.discovery.failure_of(*request) {
            Some(failure) => Some(self.explain(failure.clone())),
            None => self.at_servers.refusal.clone().or(self.at_sentinels.refusal.clone()),
        }
    }
}

/// Returns the settings for a connection's server: sentinels have their own.
pub(crate) fn config_for<'a>(purpose: Purpose, config: &'a Config, sentinels: Option<&'a Sentinels>) -> &'a Config {
    match sentinels {
        Some(sentinels) if purpose.is_sentinel() => &sentinels.config,
        _ => config,
    }
}
