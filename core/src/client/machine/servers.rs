//! The one place for what the client learns about a server.
//!
//! Any connection reports a [`Sign`] here, whichever way of calling it serves. The consequences apply to all connections
//! to that server. The other modules only decide about the requests of the connection at hand.

use alloc::string::String;

use super::Client;
use crate::client::cluster::state::caller_request;
use crate::client::connections::command_queue::{INTERNAL, RequestKind};
use crate::client::connections::connection::{Connection, Purpose, State};
use crate::client::context::context;
use crate::client::failover::sentinel::millis;
use crate::client::settings::config::{SUSPECT_AFTER_MS, Servers};
use crate::client::timeouts::timers::GRACE_MS;
use crate::cluster::Address;

/// What a connection has shown about its server.
pub(super) enum Sign<'a> {
    /// The connection, or the attempt to open it, has failed.
    Lost,
    /// A reply is late enough to check whether a failover has replaced the server.
    Slow,
    /// The connection is given up for its silence, with this cause.
    Silent(&'a str),
    /// The server has answered as a replica.
    Demoted,
    /// The server is a replica that cannot answer reads now.
    Unreadable,
    /// The handshake has succeeded, or the server has said again that it is a primary.
    Ready,
    /// The server has answered with `MOVED`, and named this node for this slot.
    Redirected(u16, &'a Address),
}

impl Client {
    /// Call this before the connection's state changes, and [`poll_router`](Self::poll_router) afterwards.
    pub(super) fn learn(&mut self, index: usize, sign: Sign<'_>) {
        if !self.connections[index].follows_servers() {
            return;
        }
        match sign {
            Sign::Lost => self.server_lost(index),
            Sign::Slow => self.look_for_successor(index),
            Sign::Silent(cause) => self.server_silent(index, cause),
            Sign::Demoted => self.server_demoted(index),
            Sign::Unreadable => self.avoid_for_reads(index),
            Sign::Ready => self.server_ready(index),
            Sign::Redirected(slot, node) => self.slot_redirected(slot, node),
        }
    }

    fn server_lost(&mut self, index: usize) {
        let connection = &self.connections[index];
        let is_attempt = !connection.is_established();
        let has_work = !connection.queue.is_empty() || !connection.subscribed.is_empty();
        // Any node can serve a channel, so its subscriber first tries another.
        let has_choice =
            connection.purpose == Purpose::Subscriptions && connection.slot.is_none() && connection.failures == 0;
        // The router asks for a map when it learns of its lost sends. Its request for one must not cause the next.
        let is_routed = !connection.has_callers() && connection.reserved_by.is_none();
        if has_work && !has_choice && !is_routed {
            self.refresh_map();
        }
        if is_attempt {
            self.follow_election(index);
        }
    }

    fn look_for_successor(&mut self, index: usize) {
        self.last_checks.lookup = self.now;
        self.follow_election(index);
        self.feed_discovery(|sentinels, cx| sentinels.discovery.check(millis(cx.now)));
        self.refresh_map();
    }

    fn follow_election(&mut self, index: usize) {
        let node = self.connections[index].address.clone();
        self.election.suspect(&context!(self), &node);
    }

    fn avoid_for_reads(&mut self, index: usize) {
        if let (Some(sentinels), Some(link)) = (&mut self.sentinels, self.connections[index].socket.discovery_link) {
            sentinels.discovery.avoid(link, millis(self.now));
        }
    }

    fn server_silent(&mut self, index: usize, cause: &str) {
        if self.connections[index].purpose == Purpose::Reader {
            self.avoid_for_reads(index);
        }
        // Blocked connections are silent on purpose, so the health check speaks for them.
        if self.connections[index].purpose == Purpose::HealthCheck {
            let server = &self.connections[index].address;
            let is_stuck = |other: &Connection| other.address == *server && self.awaits_only_its_server(other);
            for other in self.connections.indexes(is_stuck) {
                self.close_with_cause(other, cause.into());
            }
        }
        // A network that has dropped one connection has often dropped all. Each would cost its next caller the same wait.
        if self.connections[index].is_established() {
            for other in self
                .connections
                .indexes(|other| other.is_reusable() && other.queue.is_empty())
            {
                self.send_ping(other);
                self.give_up_after(other, 0, "no reply to PING, after another connection had gone silent");
            }
        }
    }

    /// Returns whether a connection is blocked for a caller.
    fn awaits_only_its_server(&self, connection: &Connection) -> bool {
        let requests = || {
            let all = connection.queue.iter();
            all.map(|pending| caller_request(self.cluster.as_ref(), connection, pending))
        };
        connection.is_blocked() && requests().any(|it| it.may_block && it.request != INTERNAL)
    }

    fn server_demoted(&mut self, index: usize) {
        let connection = &self.connections[index];
        let is_news = connection.state == State::Ready && !connection.socket.is_outdated;
        if !is_news {
            return;
        }
        // A socket that has led to a replica from the start says nothing about the others, which may be newer.
        let was_primary = connection.needs_primary() && connection.socket.handshake.is_master != Some(false);
        let is_affected = |other: &Connection| {
            other.socket.link == connection.socket.link
                || (was_primary
                    && (other.needs_primary() || (other.is_subscriber() && self.cluster.is_none()))
                    && other.is_established()
                    && other.address == connection.address)
        };
        // A subscriber that was only asked for the role has no better place yet.
        let was_refused = connection
            .queue
            .first()
            .is_none_or(|first| first.kind != RequestKind::Role);
        for other in self.connections.indexes(is_affected) {
            match self.connections[other].purpose {
                // Its caller gets the server's replies, and decides when it ends.
                Purpose::Session(_) => self.connections[other].socket.is_outdated = true,
                Purpose::Subscriptions if other != index || !was_refused => {
                    self.connections[other].socket.is_outdated = true;
                }
                _ => self.connections.drain(other),
            }
        }
        self.refresh_map();
    }

    /// A demoted primary delivers messages only once it has caught up with its successor. Until the address leads to
    /// that, its subscribers have no better place.
    fn server_ready(&mut self, index: usize) {
        let connection = &self.connections[index];
        let is_master = connection.socket.handshake.is_master;
        let is_on_replica = is_master == Some(false)
            && connection
                .queue
                .first()
                .is_none_or(|first| first.kind != RequestKind::Role);
        if connection.purpose == Purpose::Subscriptions && matches!(self.config.servers, Servers::One(_)) {
            self.connections.has_seen_primary |= is_master == Some(true);
            return;
        }
        if !connection.needs_primary() || is_on_replica {
            return;
        }
        self.connections.has_seen_primary |= is_master.is_some();
        for other in self
            .connections
            .indexes(|other| other.is_subscriber() && other.socket.is_outdated)
        {
            self.connections.drain(other);
        }
    }

    fn slot_redirected(&mut self, slot: u16, node: &Address) {
        if context!(self).owner_of(slot).as_ref() != Some(node) {
            self.refresh_map();
        }
    }

    /// Leaves a cluster's primary that a new slot map shows to be replaced.
    pub(super) fn node_replaced(&mut self, node: &Address) {
        let all = self
            .connections
            .indexes(|other| other.follows_servers() && other.address == *node);
        let is_suspected = |index: &usize| self.timers().is_suspected(&self.connections[*index], self.now);
        // A primary that is alive unblocks its clients with a redirect, once it has learned of the failover.
        let blocked_grace_ms = match all.iter().any(is_suspected) {
            true => GRACE_MS,
            false => SUSPECT_AFTER_MS,
        };
        for index in all {
            self.leave(index, blocked_grace_ms);
        }
    }

    /// Leaves a master that the sentinels have replaced. They report each of its connections.
    pub(super) fn master_replaced(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        connection.socket.discovery_link = None;
        // Nothing tells an old master of the failover for several seconds, so it unblocks no command.
        if connection.is_retired || connection.queue.first().is_some_and(|first| first.may_block) {
            return self.close(index);
        }
        self.leave(index, GRACE_MS);
        self.connections.drain(index);
    }

    /// Limits the wait of a connection whose server is replaced. A reply ends that limit.
    fn leave(&mut self, index: usize, blocked_grace_ms: u64) {
        let (connection, now) = (&self.connections[index], self.now);
        let is_waiting = self.timers().waiting_since(connection).is_some();
        if !connection.is_established() {
            match connection.state {
                // The router has its own backoff.
                State::Disconnected { .. } if connection.has_callers() => {
                    self.connections[index].state = State::Disconnected { retry_at: now };
                }
                _ if is_waiting => self.close(index),
                _ => {}
            }
            return;
        }
        let grace_ms = match connection.purpose {
            Purpose::Subscriptions => 0,
            _ if connection.is_blocked() && !connection.is_retired => blocked_grace_ms,
            Purpose::Session(_) => GRACE_MS,
            _ if is_waiting => GRACE_MS,
            _ => return,
        };
        let is_silent = connection.is_shared() && self.timers().is_suspected(connection, now);
        let purpose = connection.purpose;
        self.give_up_after(index, grace_ms, "no reply, and a failover has replaced the server");
        match purpose {
            // A cluster's old primary still delivers messages if it is alive.
            Purpose::Subscriptions if self.cluster.is_some() => self.ping(index),
            Purpose::Node { .. } if is_silent => self.move_sends(index),
            Purpose::Shared if is_silent => self.retire(index),
            _ => {}
        }
    }

    /// Closes a connection after `grace_ms`, unless it receives something.
    pub(super) fn give_up_after(&mut self, index: usize, grace_ms: u64, cause: &'static str) {
        let until = self.now.saturating_add(grace_ms);
        self.connections[index].socket.kept_until.get_or_insert((until, cause));
    }

    /// Closes a connection whose server has not answered in time.
    pub(super) fn unresponsive(&mut self, index: usize, cause: String) {
        self.learn(index, Sign::Silent(&cause));
        self.close_with_cause(index, cause);
    }
}
