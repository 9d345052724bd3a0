//! Computes when a connection is due for a deadline, a retry, a health check or a close.
//!
//! A blocked connection is expected to be silent, so a second one sends `PING` to its server. A frozen primary closes
//! no connection and sends no redirect, so the client asks the sentinels or the other nodes while it waits.

use alloc::vec::Vec;

use crate::client::cluster::state::{Cluster, caller_request};
use crate::client::connections::command_queue::{INTERNAL, PendingRequest, RequestKind};
use crate::client::connections::connection::{Connection, Purpose, State, earlier};
use crate::client::connections::pool::Connections;
use crate::client::requests::large_values::References;
use crate::client::settings::config::{Config, LOOKUP_INTERVAL_MS, SUSPECT_AFTER_MS, Servers};
use crate::cluster::Address;

/// The slowest upload that is not taken for a dead server: about 1 Mbit/s.
const MIN_UPLOAD_BYTES_PER_MS: u64 = 131;

/// The silence after which reads leave a replica, in milliseconds.
pub(crate) const REPLICA_SILENCE_MS: u64 = 700;
/// How often the silence limit may double for a slow read.
const MAX_SILENCE_DOUBLINGS: u32 = 8;

/// How long a replaced server has to answer in any case, in milliseconds. A manual failover holds commands, and answers
/// them with redirects at about the time that the other nodes learn of it.
pub(crate) const GRACE_MS: u64 = 100;

/// When the client last sent health checks, and last looked up a silent primary.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LastChecks {
    pub(crate) health: u64,
    pub(crate) lookup: u64,
    /// Whether a server has refused `CLIENT LIST`.
    pub(crate) is_inquiry_refused: bool,
}

pub(crate) struct Timers<'a> {
    pub(crate) config: &'a Config,
    pub(crate) cluster: Option<&'a Cluster>,
    pub(crate) references: &'a References,
    pub(crate) last: LastChecks,
}

impl Timers<'_> {
    /// Returns when a connection's first timer is due.
    pub(crate) fn next(&self, connection: &Connection) -> Option<u64> {
        let state_timer = match connection.state {
            State::Disconnected { retry_at } => (!connection.queue.is_empty()).then_some(retry_at),
            State::Connecting { deadline } | State::Handshaking { deadline } => Some(deadline),
            State::Resolving => None,
            State::Queued { until } => until,
            State::Ready | State::Draining => self.silent_at(connection).or_else(|| self.idle_at(connection)),
        };
        let request_timer = earlier(connection.expires_at(), connection.retries.due_at());
        let abandon_at = self.abandon_at(connection).map(|(at, _)| at);
        let suspicion_timer = earlier(self.lookup_at(connection), abandon_at);
        let server_timer = earlier(suspicion_timer, self.health_check_at(connection));
        earlier(earlier(state_timer, request_timer), server_timer)
    }

    /// Returns when an established connection will have been silent for too long.
    pub(crate) fn silent_at(&self, connection: &Connection) -> Option<u64> {
        let limit = self.config.silence_ms;
        if self.config.health_check_ms > 0 && connection.is_shared() && !connection.queue.has_in_flight() {
            return Some(connection.last_activity.saturating_add(self.config.health_check_ms));
        }
        // A dedicated connection's commands may block, but an `AUTH` between them does not, nor does a read that was
        // moved there.
        let may_block = || {
            let is_read = |pending: &PendingRequest| pending.can_resend() && !pending.may_block;
            let mut requests = connection.queue.iter().peekable();
            let is_logging_in = requests.peek().is_some_and(|first| first.kind == RequestKind::Login);
            !is_logging_in && !requests.all(|pending| pending.kind == RequestKind::ServerId || is_read(pending))
        };
        let limit = match connection.purpose {
            _ if limit == 0 || connection.is_retired || (connection.is_dedicated() && may_block()) => return None,
            // Discovery has its own timers.
            Purpose::Discovery { .. } => return None,
            // Messages may be rare, so the server gets a `PING` at half the limit.
            Purpose::Subscriptions | Purpose::NodeEvents
                if !connection.queue.has_in_flight() && !connection.subscribed.is_empty() =>
            {
                limit.div_ceil(2)
            }
            _ if !connection.queue.has_in_flight() => return None,
            Purpose::Session(_) | Purpose::Direct
                if connection.queue.iter().any(|pending| self.outlasts_silence(pending)) =>
            {
                return None;
            }
            // Another server has the same data.
            _ if connection.reads_from_replica() => {
                limit.min(REPLICA_SILENCE_MS) << connection.silence_timeouts.min(MAX_SILENCE_DOUBLINGS)
            }
            // A read that takes longer than the limit would otherwise be repeated until its deadline.
            _ => limit.saturating_mul(1 << connection.silence_timeouts.min(MAX_SILENCE_DOUBLINGS)),
        };
        let silent_at = connection
            .last_activity
            .saturating_add(limit.max(self.upload_ms(connection)));
        Some(silent_at.max(connection.socket.may_be_silent_until))
    }

    /// Returns how long a connection's oldest command may take to reach its server. Only commands without a deadline
    /// need this time: other writes [outlast silence](Self::outlasts_silence).
    fn upload_ms(&self, connection: &Connection) -> u64 {
        if self.config.timeout_ms != 0 {
            return 0;
        }
        connection.queue.first().map_or(0, |first| {
            let referenced = self
                .references
                .length_of(caller_request(self.cluster, connection, first).request);
            (connection.queue.bytes(first).len() as u64).saturating_add(referenced as u64) / MIN_UPLOAD_BYTES_PER_MS
        })
    }

    /// Returns whether a sent request stays on a silent socket, because closing it would fail the request before its
    /// deadline or its blocking timeout.
    pub(crate) fn outlasts_silence(&self, pending: &PendingRequest) -> bool {
        let config = &self.config;
        let would_fail = pending.request != INTERNAL && !pending.survives_loss(config);
        would_fail && (config.timeout_ms != 0 || pending.may_block || pending.deadline < u64::MAX)
    }

    /// Returns when an idle connection is closed. The shared connection to each server stays open.
    ///
    /// A dedicated connection also counts as idle while it awaits only replies that no caller needs. They never come if
    /// it is half-open, and it has no limit on silence.
    pub(crate) fn idle_at(&self, connection: &Connection) -> Option<u64> {
        let is_unsubscribed = connection.is_subscriber() && connection.subscribed.is_empty();
        let is_surplus = connection.is_dedicated() || is_unsubscribed || connection.purpose == Purpose::Direct;
        let limit = self.config.idle_timeout_ms;
        let is_abandoned = || connection.is_dedicated() && connection.is_blocked() && !self.has_caller(connection);
        (is_surplus && limit > 0 && (connection.is_idle() || is_abandoned()))
            .then(|| connection.last_activity.saturating_add(limit))
    }

    /// Returns whether a caller still waits for a reply on a connection.
    pub(crate) fn has_caller(&self, connection: &Connection) -> bool {
        connection
            .queue
            .iter()
            .any(|pending| caller_request(self.cluster, connection, pending).request != INTERNAL)
    }

    /// Returns when this connection next needs a round of health checks.
    pub(crate) fn health_check_at(&self, connection: &Connection) -> Option<u64> {
        let after = |since: u64| since.saturating_add(self.config.silence_ms.div_ceil(2));
        let regular = match connection.purpose {
            _ if self.config.silence_ms == 0 => return None,
            Purpose::HealthCheck => Some(after(self.last.health)),
            _ if connection.is_blocked() => Some(after(self.last.health.max(connection.last_activity))),
            _ => None,
        };
        let inquiry = self.inquiry_at(connection).map(|at| match at > self.last.health {
            true => at.max(self.last.health.saturating_add(LOOKUP_INTERVAL_MS)),
            false => after(self.last.health),
        });
        earlier(regular, inquiry)
    }

    /// Returns from when a connection's server is asked about it.
    pub(crate) fn inquiry_at(&self, connection: &Connection) -> Option<u64> {
        let is_waiting = connection.queue.has_in_flight() && connection.is_established();
        if !is_waiting || !connection.follows_servers() || self.last.is_inquiry_refused {
            return None;
        }
        connection.socket.handshake.client_id?;
        let half = self.config.silence_ms.div_ceil(2);
        let silent_at = match connection.purpose {
            Purpose::HealthCheck => return None,
            // Its `PING` has followed a silence.
            _ if connection.is_subscriber() => {
                let ping_late_at = connection.last_activity.saturating_add(LOOKUP_INTERVAL_MS);
                ping_late_at.max(connection.last_received.saturating_add(half))
            }
            _ => connection.last_activity.saturating_add(half),
        };
        Some(silent_at.max(connection.socket.may_be_silent_until))
    }

    /// Returns since when a connection has waited for its server.
    pub(crate) fn waiting_since(&self, connection: &Connection) -> Option<u64> {
        if connection.queue.is_empty() || self.config.silence_ms == 0 || !connection.follows_servers() {
            return None;
        }
        match connection.state {
            State::Connecting { deadline } | State::Handshaking { deadline } => {
                Some(deadline.saturating_sub(self.config.connect_timeout_ms))
            }
            State::Ready | State::Draining => Some(connection.last_activity),
            State::Disconnected { .. } | State::Resolving | State::Queued { .. } => None,
        }
    }

    /// Returns from when a healthy server has no reason to be silent on a connection.
    pub(crate) fn reply_due_at(&self, connection: &Connection) -> Option<u64> {
        let since = self.waiting_since(connection)?;
        let blocks_ms = match connection.queue.first() {
            Some(first) if connection.is_established() => first.blocks_ms,
            _ => 0,
        };
        (blocks_ms < u32::MAX).then(|| since.saturating_add(blocks_ms.into()))
    }

    /// Returns from when a connection's server is suspected of having been replaced, if it stays silent.
    fn suspected_at(&self, connection: &Connection) -> Option<u64> {
        if matches!(self.config.servers, Servers::One(_)) {
            return None;
        }
        let due_at = self.reply_due_at(connection)?;
        Some(due_at.saturating_add(SUSPECT_AFTER_MS))
    }

    pub(crate) fn is_suspected(&self, connection: &Connection, now: u64) -> bool {
        self.suspected_at(connection).is_some_and(|at| at <= now)
    }

    /// Returns when a connection's silence next makes the client look up the primary.
    pub(crate) fn lookup_at(&self, connection: &Connection) -> Option<u64> {
        let suspected_at = self.suspected_at(connection)?;
        // No caller depends on the `PING` or the `AUTH` of an idle connection.
        if connection.needs_primary() && matches!(connection.queue.last()?.kind, RequestKind::Ping | RequestKind::Login)
        {
            return None;
        }
        Some(suspected_at.max(self.last.lookup.saturating_add(LOOKUP_INTERVAL_MS)))
    }

    /// Moves the suspected nodes to the end of those that are asked for the slot map.
    pub(crate) fn suspected_last(&self, nodes: Vec<Address>, connections: &Connections, now: u64) -> Vec<Address> {
        let suspected: Vec<&Connection> = connections.iter().filter(|it| self.is_suspected(it, now)).collect();
        let (mut first, last): (Vec<_>, Vec<_>) = nodes
            .into_iter()
            .partition(|node| suspected.iter().all(|connection| connection.address != *node));
        first.extend(last);
        first
    }

    /// Returns when and why a connection from which no reply is to be expected is closed, if it stays silent.
    pub(crate) fn abandon_at(&self, connection: &Connection) -> Option<(u64, &'static str)> {
        let (kept_until, cause) = connection.socket.kept_until?;
        let since = self.waiting_since(connection)?;
        let late_at = since.saturating_add(SUSPECT_AFTER_MS);
        Some((kept_until.max(late_at), cause))
    }
}
