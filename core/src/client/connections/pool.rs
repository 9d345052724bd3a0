//! The connection table: finds a connection for a request, and limits those that serve one caller each.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::format;
use alloc::vec::Vec;
use core::ops::{Deref, DerefMut};

use super::command_queue::{PendingRequest, RequestKind};
use super::connection::{Connection, Purpose, Socket, State};
use crate::client::reports::error::Error;
use crate::client::settings::config::{Config, Servers};
use crate::cluster::Address;
use crate::resp::{Limits, write_command};

/// Without `max_connections`: the number of short-lived callers on a server from which further ones wait, and for how
/// long. A program whose sessions wait for each other must still get its connections.
const SOFT_LIMIT: usize = 32;
const SOFT_WAIT_MS: u64 = 1_000;

/// How a connection gets its socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Admission {
    Connect,
    /// It takes the socket of this idle connection.
    Reuse(usize),
}

#[derive(Clone, Debug)]
pub(crate) struct Connections {
    all: Vec<Connection>,
    /// Maps each link ID to the index of its connection.
    links: BTreeMap<u64, usize>,
    /// The highest link ID so far. IDs are never reused.
    last_link: u64,
    /// The connections that have something to read or to write.
    scheduled: VecDeque<usize>,
    /// The connections in the state `Queued`, oldest first. Some may have left that state.
    queued: VecDeque<usize>,
    /// When all of them were last allowed to connect.
    grown_at: u64,
    /// How often that has happened since the backlog was last empty.
    pub(crate) growths: u32,
    /// The index in `all` of the connection that callers share.
    shared: usize,
    /// The name that a caller has given that connection.
    pub(crate) shared_name: Option<Vec<u8>>,
    reader: Option<usize>,
    /// A cluster's shared connections, by node. Those that read from a replica are at index 1.
    nodes: [BTreeMap<Address, usize>; 2],
    limits: Limits,
    first_address: Address,
    is_cluster: bool,
    /// An upper bound on the bytes that await replies, so that a submission need not visit every connection.
    pub(crate) max_bytes: usize,
    /// Whether a handshake has ever succeeded. Until then, requests do not wait for a second attempt.
    pub(crate) was_connected: bool,
    /// Whether a handshake for the callers' commands has ever found a primary.
    pub(crate) has_seen_primary: bool,
    /// Whether a server has ever accepted a write.
    pub(crate) has_written: bool,
    /// The idle time after which a connection is checked before its next command.
    health_check_ms: u64,
}

impl Deref for Connections {
    type Target = [Connection];

    fn deref(&self) -> &[Connection] {
        &self.all
    }
}

impl DerefMut for Connections {
    fn deref_mut(&mut self) -> &mut [Connection] {
        &mut self.all
    }
}

impl Connections {
    pub(crate) fn new(config: &Config) -> Self {
        let first_address = config.servers.first().clone();
        Self {
            all: alloc::vec![Connection::new(&config.limits, Purpose::Shared, first_address.clone())],
            links: BTreeMap::new(),
            last_link: 0,
            scheduled: VecDeque::new(),
            queued: VecDeque::new(),
            grown_at: 0,
            growths: 0,
            shared: 0,
            shared_name: None,
            reader: None,
            nodes: Default::default(),
            limits: config.limits.clone(),
            first_address,
            is_cluster: matches!(config.servers, Servers::Cluster { .. }),
            max_bytes: 0,
            was_connected: false,
            has_seen_primary: false,
            has_written: false,
            health_check_ms: config.health_check_ms,
        }
    }

    // ---- the table

    pub(crate) fn find(&self, predicate: impl Fn(&Connection) -> bool) -> Option<usize> {
        self.all.iter().position(predicate)
    }

    pub(crate) fn indexes(&self, predicate: impl Fn(&Connection) -> bool) -> Vec<usize> {
        let indexes = 0..self.all.len();
        indexes.filter(|index| predicate(&self.all[*index])).collect()
    }

    /// Adds a connection to the table, and returns its index.
    pub(crate) fn add(&mut self, purpose: Purpose, address: Address) -> usize {
        let mut new = Connection::new(&self.limits, purpose, address);
        let Some(index) = self.find(|connection| connection.purpose == Purpose::Unused) else {
            self.all.push(new);
            return self.all.len() - 1;
        };
        new.is_scheduled = self.all[index].is_scheduled;
        self.all[index] = new;
        index
    }

    pub(crate) fn existing_or_new(&mut self, existing: Option<usize>, purpose: Purpose) -> usize {
        existing.unwrap_or_else(|| self.add(purpose, self.first_address.clone()))
    }

    /// Frees a connection's entry and buffers. Its socket is gone, or belongs to another connection.
    pub(crate) fn release(&mut self, index: usize) {
        self.forget_node(index);
        let old = &mut self.all[index];
        if let Some(link) = old.socket.link {
            self.links.remove(&link);
        }
        *old = Connection {
            is_scheduled: old.is_scheduled,
            ..Connection::new(&self.limits, Purpose::Unused, Address::new("", 0))
        };
    }

    pub(crate) fn shared(&self) -> usize {
        self.shared
    }

    pub(crate) fn reader(&mut self) -> usize {
        let index = self.existing_or_new(self.reader, Purpose::Reader);
        *self.reader.insert(index)
    }

    /// Returns an idle dedicated connection, or a new one. Prefers open ones at low indexes, so that surplus ones reach
    /// their idle timeout. In a cluster, and behind others in the queue, it gets its socket on
    /// [admission](Self::admit).
    pub(crate) fn dedicated(&mut self) -> usize {
        let may_be_open = !self.is_cluster && self.queued.is_empty();
        let is_free = |other: &Connection| {
            let is_closed = matches!(other.state, State::Disconnected { .. });
            other.purpose == Purpose::Dedicated && other.is_idle() && (may_be_open || is_closed)
        };
        let open = self.find(|other| is_free(other) && other.state == State::Ready);
        let free = open.or_else(|| self.find(is_free));
        let index = self.existing_or_new(free, Purpose::Dedicated);
        self.all[index].is_for_wait = false;
        index
    }

    /// Returns a connection for the router's sends to a node.
    pub(crate) fn node(&mut self, node: Address, is_reader: bool, is_dedicated: bool) -> usize {
        let purpose = Purpose::Node { is_dedicated };
        if is_dedicated {
            let free = self.find(|other| other.purpose == purpose && other.is_idle() && other.address == node);
            let index = free.unwrap_or_else(|| self.add(purpose, node));
            self.all[index].is_for_wait = false;
            return index;
        }
        self.existing_node(&node, is_reader).unwrap_or_else(|| {
            let index = self.add(purpose, node.clone());
            self.nodes[usize::from(is_reader)].insert(node, index);
            index
        })
    }

    /// Returns the connection to a node that a pipeline with `WAIT` keeps for itself.
    pub(crate) fn reserved_node(&mut self, node: Address, pipeline: u64) -> usize {
        let reserved = self.find(|other| other.reserved_by == Some(pipeline) && other.address == node);
        let index = reserved.unwrap_or_else(|| self.node(node, false, true));
        (self.all[index].reserved_by, self.all[index].is_for_wait) = (Some(pipeline), true);
        index
    }

    pub(crate) fn existing_node(&self, node: &Address, is_reader: bool) -> Option<usize> {
        self.nodes[usize::from(is_reader)].get(node).copied()
    }

    /// Lets the next send to a node open another connection than this one.
    pub(crate) fn forget_node(&mut self, index: usize) {
        for nodes in &mut self.nodes {
            nodes.retain(|_, shared| *shared != index);
        }
    }

    /// Returns whether a connection is for reads from a cluster's replica. A dedicated one is not, since it may serve
    /// writes later.
    pub(crate) fn is_for_replica(&self, index: usize) -> bool {
        let Connection { address, purpose, .. } = &self.all[index];
        self.is_cluster && (*purpose == Purpose::Direct || self.existing_node(address, true) == Some(index))
    }

    /// Returns whether a connection is for this node. Outside a cluster, all are for the same primary.
    pub(crate) fn leads_to(&self, connection: &Connection, node: &Address) -> bool {
        !self.is_cluster || connection.address == *node
    }

    /// Returns a new shared connection, which has the retries of the old one.
    pub(crate) fn renew_shared(&mut self) -> usize {
        let retries = core::mem::take(&mut self.all[self.shared].retries);
        self.shared = self.existing_or_new(None, Purpose::Shared);
        self.all[self.shared].retries = retries;
        self.shared
    }

    // ---- commands

    /// Queues a command, which `write` encodes.
    #[inline(always)]
    pub(crate) fn push(&mut self, index: usize, pending: PendingRequest, now: u64, write: impl FnOnce(&mut Vec<u8>)) {
        let connection = &mut self.all[index];
        if !connection.queue.has_in_flight() {
            if self.health_check_ms > 0 && pending.kind != RequestKind::Ping {
                check_first(connection, self.health_check_ms, now);
            }
            connection.last_activity = now;
        }
        let added = connection.queue.push(
            PendingRequest {
                queued_at: now,
                ..pending
            },
            write,
        );
        self.count_queued(added);
        self.schedule(index);
    }

    pub(crate) fn count_queued(&mut self, bytes: usize) {
        self.max_bytes = self.max_bytes.saturating_add(bytes);
    }

    /// Schedules a connection for `poll`, because it has something to read or to write.
    pub(crate) fn schedule(&mut self, index: usize) {
        if !core::mem::replace(&mut self.all[index].is_scheduled, true) {
            self.scheduled.push_back(index);
        }
    }

    /// Closes a connection once its requests in flight are answered. Unsent requests move to a new socket.
    pub(crate) fn drain(&mut self, index: usize) {
        if self.all[index].state == State::Ready {
            self.all[index].state = State::Draining;
            self.schedule(index);
        }
    }

    /// Closes the router's connections to a node after their last replies.
    pub(crate) fn drain_node(&mut self, node: &Address) {
        for index in self.indexes(|other| matches!(other.purpose, Purpose::Node { .. }) && other.address == *node) {
            self.drain(index);
        }
    }

    pub(crate) fn first_scheduled(&self) -> Option<usize> {
        self.scheduled.front().copied()
    }

    pub(crate) fn unschedule_first(&mut self) {
        if let Some(index) = self.scheduled.pop_front() {
            self.all[index].is_scheduled = false;
        }
    }

    pub(crate) fn has_unread_bytes(&self) -> bool {
        self.scheduled
            .iter()
            .any(|index| self.all[*index].socket.decoder.buffered() > 0)
    }

    // ---- sockets

    pub(crate) fn index_of(&self, link: u64) -> Result<usize, Error> {
        self.links.get(&link).copied().ok_or(Error::UnknownLink(link))
    }

    pub(crate) fn has_sockets(&self) -> bool {
        !self.links.is_empty()
    }

    pub(crate) fn last_link(&self) -> u64 {
        self.last_link
    }

    /// Gives a connection a new link, and returns it.
    pub(crate) fn connect(&mut self, index: usize, deadline: u64) -> u64 {
        self.last_link += 1;
        self.all[index].socket.link = Some(self.last_link);
        self.all[index].state = State::Connecting { deadline };
        self.links.insert(self.last_link, index);
        self.last_link
    }

    /// Accepts no more input for a link.
    pub(crate) fn forget_link(&mut self, link: u64) {
        self.links.remove(&link);
    }

    pub(crate) fn take_socket(&mut self, index: usize) -> Socket {
        let socket = core::mem::replace(&mut self.all[index].socket, Socket::new(&self.limits));
        socket.link.inspect(|link| self.forget_link(*link));
        socket
    }

    /// Gives an established socket to another connection, and frees the entry that had it.
    pub(crate) fn move_socket(&mut self, from: usize, to: usize) {
        let mut socket = self.take_socket(from);
        let (address, last_received) = (self.all[from].address.clone(), self.all[from].last_received);
        self.release(from);
        socket.link.map(|link| self.links.insert(link, to));
        let connection = &mut self.all[to];
        // Its queue may already hold a scan's `INFO`.
        socket.server_id = core::mem::take(&mut connection.socket.server_id);
        connection.socket = socket;
        connection.address = address;
        connection.last_received = last_received;
        self.schedule(to);
    }

    // ---- the limit

    fn idle_to(&self, node: &Address) -> Option<usize> {
        self.find(|other| {
            let is_open = other.state == State::Ready && !other.socket.is_closed;
            is_open && other.is_dedicated() && other.is_idle() && self.leads_to(other, node)
        })
    }

    /// Decides how a connection gets a socket. If it has to wait, it joins the queue.
    pub(crate) fn admit(&mut self, index: usize, config: &Config, now: u64) -> Option<Admission> {
        let connection = &self.all[index];
        if !is_limited(connection, config) {
            return Some(Admission::Connect);
        }
        let admission = self
            .queued
            .is_empty()
            .then(|| self.admission(index, config, now))
            .flatten();
        if admission.is_none() {
            let cause = |limit| format!("waited for a free connection; max_connections is {limit}");
            self.all[index].last_failure = config.max_connections.map(cause);
            // It keeps half of its remaining time for connecting.
            let halfway = self.all[index]
                .queue
                .next_deadline()
                .map_or(u64::MAX, |at| now.midpoint(at));
            let until = soft_deadline(config, now).min(halfway);
            self.enqueue(index, config.max_connections.is_none().then_some(until));
        }
        admission
    }

    /// Lets a caller whose server has turned it away wait for another's socket. Returns whether there is one.
    pub(crate) fn wait_for_full_server(&mut self, index: usize, config: &Config, now: u64) -> bool {
        let connection = &self.all[index];
        let is_turned_away = matches!(connection.state, State::Handshaking { .. }) && connection.failures == 0;
        let is_open = |other: &Connection| {
            other.is_pooled()
                && (other.is_established() || (is_turned_away && other.socket.link.is_some()))
                && self.leads_to(other, &connection.address)
        };
        let can_wait = !connection.is_established() && !connection.queue.is_empty() && self.all.iter().any(is_open);
        if can_wait {
            self.all[index].failures = 1;
            self.all[index].skips_hello = false;
            self.enqueue(index, Some(soft_deadline(config, now)));
        }
        can_wait
    }

    /// Lets the whole queue connect, if a caller has spent too long in the backlog behind it.
    pub(crate) fn grow_if_slow(&mut self, waiting_since: u64, config: &Config, now: u64) {
        if soft_deadline(config, waiting_since.max(self.grown_at)) > now {
            return;
        }
        self.grown_at = now;
        self.growths += u32::from(config.max_connections.is_none());
        for connection in self.all.iter_mut().filter(|other| other.failures == 0) {
            if let State::Queued { until: Some(until) } = &mut connection.state {
                *until = now;
            }
        }
    }

    fn enqueue(&mut self, index: usize, until: Option<u64>) {
        self.all[index].state = State::Queued { until };
        self.queued.push_back(index);
    }

    fn admission(&self, index: usize, config: &Config, now: u64) -> Option<Admission> {
        let connection = &self.all[index];
        let has_socket = |other: &&Connection| {
            let is_discovering = other.state == State::Resolving && !self.is_cluster;
            is_limited(other, config)
                && (other.socket.link.is_some() || is_discovering)
                && self.leads_to(other, &connection.address)
        };
        let may_connect = || match connection.state {
            State::Queued { until: Some(until) } if until <= now && config.max_connections.is_none() => true,
            State::Queued { until: Some(until) } if until > now && connection.failures > 0 => false,
            _ => self.all.iter().filter(has_socket).count() < config.max_connections.unwrap_or(SOFT_LIMIT),
        };
        let idle = self.idle_to(&connection.address).map(Admission::Reuse);
        idle.or_else(|| may_connect().then_some(Admission::Connect))
    }

    /// Takes a connection from the queue that can have a socket now.
    #[inline]
    pub(crate) fn next_admitted(&mut self, config: &Config, now: u64) -> Option<(usize, Admission)> {
        let (mut full, mut position) = (Vec::new(), 0);
        while let Some(&index) = self.queued.get(position) {
            let connection = &self.all[index];
            let State::Queued { until } = connection.state else {
                self.queued.remove(position);
                continue;
            };
            let is_due = until.is_some_and(|until| until <= now);
            if connection.queue.is_empty() {
                self.all[index].state = State::Disconnected { retry_at: 0 };
            } else if !is_due && full.iter().any(|node| self.leads_to(connection, node)) {
                position += 1;
            } else if let Some(admission) = self.admission(index, config, now) {
                self.queued.remove(position);
                return Some((index, admission));
            } else {
                full.push(connection.address.clone());
                self.all[index].state = State::Queued {
                    until: if is_due { None } else { until },
                };
            }
        }
        None
    }
}

/// Lets a `PING` go ahead on a connection whose health check is overdue, as after a pause of the driver.
#[cold]
fn check_first(connection: &mut Connection, interval_ms: u64, now: u64) {
    if connection.is_reusable()
        && connection.queue.is_empty()
        && now.saturating_sub(connection.last_activity) >= interval_ms
    {
        let ping = PendingRequest {
            is_fence: true,
            queued_at: now,
            ..PendingRequest::internal(RequestKind::Ping)
        };
        connection.queue.push(ping, |buffer| write_command(&[b"PING"], buffer));
    }
}

fn is_limited(connection: &Connection, config: &Config) -> bool {
    connection.is_short_lived() || (connection.is_pooled() && config.max_connections.is_some())
}

fn soft_deadline(config: &Config, now: u64) -> u64 {
    now.saturating_add(match config.timeout_ms {
        0 => SOFT_WAIT_MS,
        timeout_ms => timeout_ms.div_ceil(4).min(SOFT_WAIT_MS),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::context::fixture::{Fixture, request};

    #[test]
    fn sessions_past_the_limit_get_freed_sockets_in_their_order() {
        let mut fixture = Fixture::new("redis://a?max_connections=1");
        let busy = fixture.open(Purpose::Session(1));
        let mut cx = fixture.cx();
        let [first, _] = [2, 3].map(|id| {
            let (index, (pending, argv)) = (
                cx.connections.existing_or_new(None, Purpose::Session(id)),
                request(id, "PING"),
            );
            cx.push(index, pending, &argv);
            assert_eq!(cx.connections.admit(index, cx.config, 0), None);
            index
        });
        assert_eq!(cx.connections.next_admitted(cx.config, 60_000), None);
        cx.connections[busy].purpose = Purpose::Dedicated;
        assert_ne!(cx.connections.dedicated(), busy);
        assert_eq!(
            cx.connections.next_admitted(cx.config, 60_000),
            Some((first, Admission::Reuse(busy)))
        );
    }

    #[test]
    fn the_pool_grows_past_its_soft_limit_once_the_backlog_is_a_second_old() {
        let mut fixture = Fixture::new("redis://a");
        (1..=SOFT_LIMIT as u64).for_each(|id| _ = fixture.open(Purpose::Session(id)));
        let (mut cx, (pending, argv)) = (fixture.cx(), request(99, "PING"));
        let index = cx.connections.existing_or_new(None, Purpose::Session(99));
        cx.push(index, pending, &argv);
        assert_eq!(cx.connections.admit(index, cx.config, 900), None);
        for (now, admitted) in [(999, None), (1_000, Some((index, Admission::Connect)))] {
            cx.connections.grow_if_slow(0, cx.config, now);
            assert_eq!(cx.connections.next_admitted(cx.config, now), admitted);
        }
    }
}
