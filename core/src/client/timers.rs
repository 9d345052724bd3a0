//! A connection's timers: deadlines, silence, idleness and retries.

use alloc::format;
use alloc::string::ToString;

use super::connection::{Connection, Purpose, State};
use super::error::Error;
use super::machine::Client;
use super::queue::{INTERNAL, PendingRequest, RequestKind};

/// The slowest upload that is not taken for a dead server: about 1 Mbit/s.
const MIN_UPLOAD_BYTES_PER_MS: u64 = 131;

/// Returns the earlier of two timers. Drivers query the next timer after every read, and an iterator costs about twice
/// as much.
#[inline(always)]
pub(super) fn earlier(one: Option<u64>, other: Option<u64>) -> Option<u64> {
    match (one, other) {
        (Some(one), Some(other)) => Some(one.min(other)),
        _ => one.or(other),
    }
}

impl Client {
    /// Returns when [`tick_connection`](Self::tick_connection) or a health check is next due for a connection.
    pub(super) fn next_timer(&self, connection: &Connection) -> Option<u64> {
        let state_timer = match connection.state {
            State::Disconnected { retry_at } => (!connection.queue.is_empty()).then_some(retry_at),
            State::Connecting { deadline } | State::Handshaking { deadline } => Some(deadline),
            State::Resolving => None,
            State::Ready | State::Draining => self.silent_at(connection).or_else(|| self.idle_at(connection)),
        };
        let request_timer = earlier(connection.queue.next_deadline(), connection.retries.due_at());
        let suspicion_timer = earlier(self.lookup_at(connection), self.abandon_at(connection));
        let server_timer = earlier(suspicion_timer, self.health_check_at(connection));
        earlier(earlier(state_timer, request_timer), server_timer)
    }

    pub(super) fn tick_connection(&mut self, index: usize) {
        let now = self.now;
        let is_due = |at: Option<u64>| at.is_some_and(|at| at <= now);
        let connection = &self.connections[index];
        let limit = self.config.connect_timeout_ms;
        match connection.state {
            _ if is_due(self.abandon_at(connection)) => {
                self.close_with_cause(index, "no reply, and a failover has replaced the server".into());
            }
            State::Connecting { deadline } if deadline <= now => {
                self.unresponsive(index, format!("not connected within {limit} ms"));
            }
            State::Handshaking { deadline } if deadline <= now => {
                self.unresponsive(index, self.explain_slow_handshake(index));
            }
            State::Ready | State::Draining if is_due(self.silent_at(connection)) => self.handle_silence(index),
            State::Ready if is_due(self.idle_at(connection)) => self.close(index),
            _ => {}
        }
        if is_due(self.connections[index].queue.next_deadline()) {
            self.expire(index);
        }
        self.open(index);
        for (pending, bytes) in self.connections[index].retries.take_due(now) {
            if pending.deadline <= now {
                let connection = &self.connections[index];
                let error = Error::timed_out(pending.name, connection.address.clone(), false);
                let error = self.with_cause(error, connection.retries.cause.clone());
                self.time_out(index, &pending, error);
            } else if pending.kind != RequestKind::Resubscribe || self.is_subscribed(index, &bytes) {
                self.push_bytes(index, pending, &bytes);
            }
        }
    }

    /// Fails the requests whose deadline has passed.
    fn expire(&mut self, index: usize) {
        let expired = self.connections[index].queue.expire(self.now);
        if expired
            .iter()
            .any(|(pending, sent)| *sent && pending.pipeline().is_some())
        {
            self.release_held_replies(index);
        }
        for (pending, sent) in &expired {
            self.time_out(index, pending, self.timeout_error(index, pending, *sent));
        }
        if expired.iter().any(|(_, sent)| !sent) {
            self.session_skipped_command(index);
        }
        // Otherwise the server could pop an element for a caller that has timed out.
        if self.connections[index].purpose == Purpose::Dedicated && expired.iter().any(|(_, sent)| *sent) {
            self.close(index);
        }
    }

    fn time_out(&mut self, index: usize, pending: &PendingRequest, error: Error) {
        let error = match pending.request {
            INTERNAL => error,
            _ => self.record_timeout(Some(index), pending, error),
        };
        self.fail(pending, error);
    }

    fn timeout_error(&self, index: usize, pending: &PendingRequest, is_sent: bool) -> Error {
        let connection = &self.connections[index];
        let may_have_run = is_sent || (pending.may_have_run && self.config.names_causes);
        let error = Error::timed_out(pending.name, connection.address.clone(), may_have_run);
        let cause = match self.pending_discovery_error(index) {
            // The address is still that of a sentinel.
            Some(error) if !self.was_connected && self.config.names_causes => return error,
            Some(error) => Some(error.to_string()),
            None if pending.may_have_run && connection.peer_closes > 1 => Some(format!(
                "the server closed the connection {} times instead; the reply may exceed its client-output-buffer-limit",
                connection.peer_closes
            )),
            None if is_sent => None,
            None => connection.last_failure.clone(),
        };
        self.with_cause(error, cause)
    }

    /// Returns when an established connection will have been silent for too long.
    fn silent_at(&self, connection: &Connection) -> Option<u64> {
        let limit = self.config.silence_ms;
        let recovery = &self.config.recovery;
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
            Purpose::Node { .. } if !recovery.times_nodes => return None,
            // Messages may be rare, so the server gets a `PING` at half the limit.
            Purpose::Subscriptions if !connection.queue.has_in_flight() && !connection.subscribed.is_empty() => {
                limit.div_ceil(2)
            }
            _ if !connection.queue.has_in_flight() => return None,
            Purpose::Session(_) | Purpose::Direct
                if connection.queue.iter().any(|pending| self.outlasts_silence(pending)) =>
            {
                return None;
            }
            // A read that takes longer than the limit would otherwise be repeated until its deadline.
            _ => limit.saturating_mul(1 << connection.silence_timeouts.min(recovery.max_silence_doublings)),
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
                .length_of(self.caller_request(connection, first).request);
            (connection.queue.bytes(first).len() as u64).saturating_add(referenced as u64) / MIN_UPLOAD_BYTES_PER_MS
        })
    }

    /// Returns whether a sent request stays on a silent socket, because closing it would fail the request before its
    /// deadline or its blocking timeout.
    pub(super) fn outlasts_silence(&self, pending: &PendingRequest) -> bool {
        let config = &self.config;
        let would_fail = pending.request != INTERNAL && !pending.can_resend() && !config.retry_writes;
        would_fail && (config.timeout_ms != 0 || pending.may_block) && config.recovery.keeps_silent_writes
    }

    fn handle_silence(&mut self, index: usize) {
        let connection = &self.connections[index];
        if !connection.queue.has_in_flight() {
            return self.send_ping(index);
        }
        let outlasts = |pending: &PendingRequest| {
            connection.queue.is_sent(pending) && self.outlasts_silence(&self.caller_request(connection, pending))
        };
        // A draining connection's server has already been replaced.
        if connection.state == State::Ready && connection.queue.iter().any(outlasts) {
            return self.retire(index);
        }
        self.connections[index].silence_timeouts += 1;
        self.unresponsive(index, format!("no reply for {} ms", self.config.silence_ms));
    }

    /// Leaves the writes in flight on a silent connection until their deadlines. Everything else moves to a new
    /// connection.
    fn retire(&mut self, index: usize) {
        let old = &mut self.connections[index];
        (old.state, old.is_retired) = (State::Draining, true);
        if let Purpose::Node { .. } = old.purpose {
            return self.retire_node(index);
        }
        let is_resent = |pending: &PendingRequest| pending.request != INTERNAL && pending.can_resend();
        let ((first, count), address) = (old.queue.summarize_sent(is_resent), old.address.clone());
        let moved = old.queue.extract(|pending, is_sent| !is_sent || pending.can_resend());
        let retries = core::mem::take(&mut old.retries);
        self.record_retry(&address, first, count, Some("no reply in time"));
        self.shared = self.existing_or_new(None, Purpose::Shared);
        self.connections[self.shared].retries = retries;
        for (pending, bytes) in moved {
            self.push_bytes(self.shared, pending, &bytes);
        }
    }

    /// Returns when an idle connection is closed. The shared connection to each server stays open.
    fn idle_at(&self, connection: &Connection) -> Option<u64> {
        let is_unsubscribed = connection.purpose == Purpose::Subscriptions && connection.subscribed.is_empty();
        let is_surplus = connection.is_dedicated() || is_unsubscribed || connection.purpose == Purpose::Direct;
        let limit = self.config.idle_timeout_ms;
        (is_surplus && connection.is_idle() && limit > 0).then(|| connection.last_activity.saturating_add(limit))
    }
}
