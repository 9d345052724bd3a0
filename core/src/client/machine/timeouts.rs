//! Acts on the timers that are due.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Client;
use super::servers::Sign;
use crate::client::cluster::state::caller_request;
use crate::client::connections::command_queue::{INTERNAL, PendingRequest, RequestKind};
use crate::client::connections::connection::{Connection, Purpose, State, earlier};
use crate::client::context::context;
use crate::client::failover::sentinel::{config_for, millis};
use crate::client::reports::error::Error;
use crate::client::subscriptions::is_subscribed;
use crate::client::timeouts::diagnosis::Diagnosis;
use crate::client::timeouts::timers::{REPLICA_SILENCE_MS, Timers};

impl Client {
    /// Runs the timers that are due. Call this at [`next_tick_ms`](Self::next_tick_ms). Replies that were already
    /// [received](Self::received) do not time out. `now` is in milliseconds.
    pub fn tick(&mut self, now: u64) {
        self.now = now;
        self.is_tick_deferred = self.connections.has_unread_bytes();
        if self.is_tick_deferred {
            return;
        }
        self.expire_held();
        self.check_health();
        self.outbox.record_dropped(0, now);
        self.subscriptions.tick(&mut context!(self));
        self.provider.tick(&mut context!(self));
        self.maintenance.tick(&mut context!(self));
        for index in 0..self.connections.len() {
            self.tick_connection(index);
        }
        self.tick_lookup();
        self.election.tick(&mut context!(self));
        self.outages.tick(&mut context!(self));
        self.tick_survey();
        if self.sentinels.is_none() && self.cluster.is_none() {
            self.role_check.tick(&mut context!(self));
        }
        self.feed_discovery(|sentinels, cx| sentinels.discovery.tick(millis(cx.now)));
        self.tick_router();
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is set. Any
    /// input may change it.
    pub fn next_tick_ms(&self) -> Option<u64> {
        let routing_timer = match (&self.sentinels, &self.cluster) {
            (Some(sentinels), _) => earlier(
                sentinels.next_tick_ms(),
                self.survey.next_tick_ms(&self.connections, &self.config),
            ),
            (None, Some(cluster)) => earlier(
                earlier(cluster.next_tick_ms(), self.election.next_tick_ms()),
                self.subscriptions.next_tick_ms(),
            ),
            (None, None) => self.role_check.next_tick_ms(&self.connections),
        };
        let timers = (0..self.connections.len()).map(|index| {
            earlier(
                self.timers().next(&self.connections[index]),
                self.leaves_replica_at(index),
            )
        });
        let mut other_timer = earlier(
            earlier(self.provider.renewal_at(&self.connections), self.backlog.next_tick_ms()),
            earlier(self.maintenance.next_tick_ms(), self.outbox.next_tick_ms()),
        );
        other_timer = earlier(
            other_timer,
            earlier(self.outages.next_tick_ms(), self.requests.lookups.next_tick_ms()),
        );
        timers.fold(earlier(routing_timer, other_timer), earlier)
    }

    pub(super) fn timers(&self) -> Timers<'_> {
        Timers {
            config: &self.config,
            cluster: self.cluster.as_ref(),
            references: &self.requests.references,
            last: self.last_checks,
        }
    }

    fn tick_connection(&mut self, index: usize) {
        let now = self.now;
        let is_due = |at: Option<u64>| at.is_some_and(|at| at <= now);
        let connection = &self.connections[index];
        let limit = self.config.connect_timeout_ms;
        let abandoned = self.timers().abandon_at(connection).filter(|(at, _)| *at <= now);
        match (connection.state, abandoned) {
            (_, Some((_, cause))) => self.unresponsive(index, cause.into()),
            (State::Connecting { deadline }, _) if deadline <= now => {
                // A server without TLS waits silently for the end of the handshake's first "line".
                let has_tls = config_for(connection.purpose, &self.config, self.sentinels.as_ref()).tls;
                let how = if has_tls { " with TLS" } else { "" };
                self.unresponsive(index, format!("not connected{how} within {limit} ms"));
            }
            (State::Handshaking { deadline }, _) if deadline <= now => {
                self.unresponsive(index, self.explain_slow_handshake(index));
            }
            (State::Ready | State::Draining, _) if is_due(self.timers().silent_at(connection)) => {
                self.handle_silence(index);
            }
            (State::Ready | State::Draining, _) if is_due(self.timers().idle_at(connection)) => self.close(index),
            _ => {}
        }
        if is_due(self.leaves_replica_at(index)) {
            self.move_sends(index);
        }
        if is_due(self.connections[index].expires_at()) {
            self.expire(index);
        }
        self.open(index);
        for (pending, bytes) in self.connections[index].retries.take_due(now) {
            if pending.deadline <= now {
                let connection = &self.connections[index];
                let error = Error::timed_out(pending.name, connection.address.clone(), false);
                let error = error.with_cause(connection.retries.cause.clone());
                self.time_out(index, &pending, error);
            } else if pending.kind != RequestKind::Resubscribe || is_subscribed(&self.connections[index], &bytes) {
                self.push_bytes(index, pending, &bytes);
            }
        }
    }

    /// Returns when reads stop waiting for a connection to a cluster's replica. The attempt goes on without them.
    fn leaves_replica_at(&self, index: usize) -> Option<u64> {
        let connection = &self.connections[index];
        if connection.is_established() || connection.has_callers() || !self.connections.is_for_replica(index) {
            return None;
        }
        let first = connection.queue.iter().find(|send| send.request != INTERNAL)?;
        Some(first.queued_at.saturating_add(REPLICA_SILENCE_MS))
    }

    /// Describes a handshake that has timed out.
    fn explain_slow_handshake(&self, index: usize) -> String {
        let limit = self.config.connect_timeout_ms;
        match self.connections[index].socket.handshake.awaits_credentials {
            true => format!("no answer from the credential provider within {limit} ms"),
            false => format!("no reply to the handshake within {limit} ms"),
        }
    }

    /// Fails the requests whose deadline has passed.
    fn expire(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        let is_routed = matches!(connection.purpose, Purpose::Node { .. });
        let mut expired = connection.queue.expire(self.now, is_routed);
        // The router then fails their requests, and knows that they have not run.
        let unsent = Vec::from_iter(expired.extract_if(.., |(send, _)| is_routed && send.request != INTERNAL));
        if let (Some(cluster), [_, ..]) = (&mut self.cluster, &unsent[..]) {
            let node = connection.address.clone();
            cluster.record_failure(
                &node,
                connection.last_failure.as_deref().unwrap_or("no connection yet"),
                self.now,
            );
            self.report_lost_sends(&node, unsent);
        }
        if expired
            .iter()
            .any(|(pending, sent)| *sent && pending.pipeline().is_some())
        {
            self.connections[index].release_held_replies(&mut self.outbox);
        }
        for (pending, sent) in &expired {
            self.time_out(index, pending, self.timeout_error(index, pending, *sent));
        }
        if expired.iter().any(|(_, sent)| !sent) {
            self.sessions.interrupt(&mut context!(self), index);
        }
        // Otherwise the server could pop an element for a caller that has timed out.
        let connection = &self.connections[index];
        let may_pop = |pending: &PendingRequest| {
            connection.purpose == Purpose::Dedicated || (connection.session().is_some() && pending.waits_for_data())
        };
        if expired.iter().any(|(pending, sent)| *sent && may_pop(pending)) {
            self.close(index);
        }
    }

    fn time_out(&mut self, index: usize, pending: &PendingRequest, error: Error) {
        let error = match (pending.request, pending.kind) {
            (INTERNAL, kind) if !matches!(kind, RequestKind::Wait(_)) => error,
            _ => self.record_timeout(Some(index), pending, error),
        };
        self.fail(pending, error);
    }

    fn timeout_error(&self, index: usize, pending: &PendingRequest, is_sent: bool) -> Error {
        let connection = &self.connections[index];
        let may_have_run = is_sent || pending.may_have_run;
        let error = Error::timed_out(pending.name, connection.address.clone(), may_have_run);
        let cause = match self
            .sentinels
            .as_ref()
            .and_then(|sentinels| sentinels.pending_error(index))
        {
            // The address is still that of a sentinel.
            Some(error) if !self.connections.was_connected => return error,
            Some(error) => Some(error.to_string()),
            None if pending.may_have_run && connection.peer_closes > 1 => Some(format!(
                "the server closed the connection {} times instead; the reply may exceed its \
                 client-output-buffer-limit, or a proxy may not support the command",
                connection.peer_closes
            )),
            None if is_sent => None,
            None => connection.last_failure.clone(),
        };
        error.with_cause(cause)
    }

    fn handle_silence(&mut self, index: usize) {
        let connection = &self.connections[index];
        if !connection.queue.has_in_flight() {
            return self.send_ping(index);
        }
        let outlasts = |pending: &PendingRequest| {
            connection.queue.is_sent(pending)
                && self
                    .timers()
                    .outlasts_silence(&caller_request(self.cluster.as_ref(), connection, pending))
        };
        let silence_ms = if connection.reads_from_replica() {
            self.now.saturating_sub(connection.last_activity)
        } else {
            self.config.silence_ms
        };
        let cause = format!("no reply for {silence_ms} ms");
        // A demoted server may still answer. A connection whose server has a known successor gets less time, in `leave`.
        if connection.queue.iter().any(outlasts) {
            self.learn(index, Sign::Silent(&cause));
            return self.retire(index);
        }
        self.connections[index].silence_timeouts += 1;
        self.unresponsive(index, cause);
    }

    /// Leaves the writes in flight on a silent connection until their deadlines. Everything else moves to a new
    /// connection.
    pub(super) fn retire(&mut self, index: usize) {
        let old = &mut self.connections[index];
        old.state = State::Draining;
        old.is_retired = true;
        if let Purpose::Node { .. } = old.purpose {
            self.connections.forget_node(index);
            return self.move_sends(index);
        }
        let is_resent = |pending: &PendingRequest| pending.request != INTERNAL && pending.can_resend();
        let ((first, count), address) = (old.queue.summarize_sent(is_resent), old.address.clone());
        let moved = old.queue.extract(|pending, is_sent| !is_sent || pending.can_resend());
        self.outbox
            .record_retry(&address, first, count, Some("no reply in time"));
        let shared = self.connections.renew_shared();
        for (pending, bytes) in moved {
            self.push_bytes(shared, pending, &bytes);
        }
    }

    fn tick_lookup(&mut self) {
        let is_due = |connection: &Connection| self.timers().lookup_at(connection).is_some_and(|at| at <= self.now);
        if let Some(index) = self.connections.find(is_due) {
            self.learn(index, Sign::Slow);
        }
    }

    fn tick_survey(&mut self) {
        if self.sentinels.is_none()
            || self
                .survey
                .next_tick_ms(&self.connections, &self.config)
                .is_none_or(|at| at > self.now)
        {
            return;
        }
        for index in self.connections.indexes(|other| other.purpose == Purpose::Survey) {
            self.close(index);
        }
        if let Some(sentinels) = &self.sentinels {
            self.survey.start(&mut context!(self), sentinels);
        }
    }

    pub(super) fn record_timeout(&mut self, index: Option<usize>, pending: &PendingRequest, error: Error) -> Error {
        let diagnosis = Diagnosis {
            config: &self.config,
            now: self.now,
            connections: &self.connections,
            survey: &self.survey,
        };
        diagnosis.record_timeout(&mut self.outbox, index, pending, error)
    }
}
