//! Tells the parts of a lost socket, fails or keeps its requests, and schedules the next attempt.
//!
//! A read that loses its connection twice in a row backs off, because its reply may exceed the server's output buffer.
//! Outside a cluster it also gets its own connection.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Client;
use super::servers::Sign;
use crate::client::cluster::slot_map_refresh::MAP_REQUEST;
use crate::client::connections::command_queue::{INTERNAL, PendingRequest, RequestKind};
use crate::client::connections::connection::{Purpose, Socket, State};
use crate::client::connections::pending_outputs::Queued;
use crate::client::context::context;
use crate::client::reports::error::Error;
use crate::client::subscriptions::resubscribe;
use crate::cluster::Address;
use crate::command::Binding;

impl Client {
    /// Fails a request with an error.
    pub(super) fn fail(&mut self, pending: &PendingRequest, error: Error) {
        match (pending.kind, &mut self.cache) {
            (RequestKind::Ttl(read), Some(cache)) => cache.cancel(read),
            (RequestKind::Wait(request), _) => self.end_wait(request, Err(error)),
            _ => self.outbox.fail(pending, error),
        }
    }

    /// Fails all requests in a connection's queue.
    pub(super) fn fail_all(&mut self, index: usize, error: &Error) {
        self.connections[index].release_held_replies(&mut self.outbox);
        for pending in self.connections[index].queue.clear() {
            self.fail(&pending, error.clone());
        }
    }

    /// Closes a connection's socket, and handles it as a disconnect.
    pub(super) fn close(&mut self, index: usize) {
        if self.connections[index].close_socket(&mut self.outbox) {
            self.handle_disconnect(index, self.connections.was_connected, None);
        }
    }

    pub(super) fn close_with_cause(&mut self, index: usize, cause: String) {
        let connection = &mut self.connections[index];
        connection.last_failure = Some(cause);
        connection.socket.has_failed = connection.socket.link.is_some();
        self.close(index);
    }

    /// Closes a connection after an error that a retry would not fix.
    pub(super) fn close_with_error(&mut self, index: usize, error: Error) {
        let cause = error.to_string();
        match (self.connections[index].purpose, &mut self.sentinels) {
            (purpose @ Purpose::Discovery { .. }, Some(sentinels)) => sentinels.refused(purpose, error),
            (Purpose::Node { .. }, _) => self.node_refused(index, error),
            _ => {
                self.subscriptions
                    .connection_refused(&mut context!(self), index, &error);
                self.fail_all(index, &error);
            }
        }
        self.close_with_cause(index, cause);
        // The server is there, and the next caller should get its answer.
        self.end_outage(index);
    }

    /// Handles a close that the driver has reported.
    pub(super) fn closed_by_peer(&mut self, index: usize) {
        let has_tls = self.config_of(index).tls;
        let connection = &mut self.connections[index];
        self.scans.closed_by_peer(connection);
        let will_reconnect = connection.closed_by_peer(has_tls, &self.config) || self.connections.was_connected;
        self.handle_disconnect(index, will_reconnect, None);
    }

    /// Handles the loss of a connection's socket, or a failed discovery of its server.
    ///
    /// If `will_reconnect`, retryable requests stay queued for the next socket. Of the others, the unsent ones fail
    /// with `error`.
    pub(super) fn handle_disconnect(&mut self, index: usize, will_reconnect: bool, error: Option<&Error>) {
        let old = self.discard_socket(index);
        if self.connections[index].is_short_lived()
            && self.connections.wait_for_full_server(index, &self.config, self.now)
        {
            return;
        }
        self.begin_outage(index, &old, error);
        if old.is_closed || old.has_failed || !self.connections[index].is_established() {
            self.learn(index, Sign::Lost);
        }
        let connection = &mut self.connections[index];
        let was_established = connection.is_established();
        match connection.purpose {
            Purpose::Discovery { link, .. } => {
                return self.feed_discovery(|sentinels, cx| {
                    sentinels.probe_lost(cx.connections, index);
                    sentinels.disconnected(link, cx.now);
                });
            }
            Purpose::Node { .. } => return self.node_lost(index),
            // The next round of health checks opens another connection if one is still needed.
            Purpose::HealthCheck | Purpose::Survey | Purpose::Probe => {
                self.connections.release(index);
                return self.poll_router();
            }
            _ => {}
        }
        // A chosen node has no replacement to wait for.
        let will_reconnect = match connection.purpose {
            Purpose::Direct => was_established || (connection.skips_hello && connection.failures == 0),
            _ => will_reconnect,
        };
        if connection.failures == 0 {
            connection.down_since = self.now;
        }
        connection.failures = connection.failures.saturating_add(1);
        connection.is_owner_known = false;
        let (failures, is_retired) = (connection.failures.max(connection.peer_closes), connection.is_retired);
        // A session that has sent nothing waits for its server, as any command does.
        let ends_session = connection.session().is_some() && (connection.has_sent || !will_reconnect);
        self.fail_lost_requests(index, will_reconnect, ends_session, error);
        match self.connections[index].purpose {
            Purpose::Session(_) if ends_session => self.sessions.interrupt(&mut context!(self), index),
            Purpose::Subscriptions | Purpose::NodeEvents => resubscribe(&mut context!(self), index, was_established),
            Purpose::Shared | Purpose::Reader if was_established => self.isolate_first_read(index),
            Purpose::Dedicated if was_established && old.is_closed && old.pong_end == Some(old.decoder.offset()) => {
                self.fail_unsupported(index);
            }
            _ => {}
        }
        self.connections[index].limit_outage(&self.config, self.now);
        // After losing an established connection, the first attempt has no backoff.
        let backoff = if failures > 1 { self.backoff(failures - 2) } else { 0 };
        self.connections[index].state = State::Disconnected {
            retry_at: self.now.saturating_add(backoff),
        };
        let connection = &self.connections[index];
        if is_retired || (connection.purpose == Purpose::Direct && connection.queue.is_empty()) {
            self.connections.release(index);
        }
        if let Some(link) = old.discovery_link {
            self.feed_discovery(|sentinels, cx| sentinels.disconnected(link, cx.now));
        }
        self.open(index);
        self.poll_router();
    }

    /// Moves the first read off a connection that its server keeps closing, so that the other callers do not lose their
    /// replies each time. Its reply may exceed the server's output buffer limit, or a proxy may not support it.
    fn isolate_first_read(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        let is_proxy = connection.skips_hello && connection.has_retried_hello;
        let is_suspect = connection.peer_closes > u32::from(!is_proxy);
        let first = connection.queue.first();
        let Some(&first) = first.filter(|first| is_suspect && first.may_have_run && first.can_resend()) else {
            return;
        };
        for (pending, bytes) in connection.queue.extract(|pending, _| pending.request == first.request) {
            let own = self.connections.dedicated();
            self.identify_server_for(own, pending.request);
            if is_proxy {
                self.connections[own].skips_hello = true;
                self.connections[own].has_retried_hello = true;
                let ping = PendingRequest {
                    is_fence: true,
                    ..PendingRequest::internal(RequestKind::Ping)
                };
                context!(self).push(own, ping, &[b"PING"]);
            }
            self.push_bytes(own, pending, &bytes);
        }
    }

    /// Fails an isolated read on which a proxy has closed the connection again, right after it has answered `PING`.
    fn fail_unsupported(&mut self, index: usize) {
        let connection = &self.connections[index];
        if let Some(first) = connection
            .queue
            .first()
            .filter(|first| first.may_have_run && !first.may_block)
        {
            let error = Error::unknown(first.name, connection.address.clone());
            let cause = "the server answers PING, and may be a proxy that does not support the command";
            self.fail_all(index, &error.caused_by(cause.into()));
        }
    }

    /// Resets a connection's socket, and drops the cache entries that depended on it. Returns the old socket.
    fn discard_socket(&mut self, index: usize) -> Socket {
        self.outbox.record_disconnect(&mut self.connections[index]);
        let old = self.connections.take_socket(index);
        if let (Some(link), Some(cache)) = (old.link, &mut self.cache) {
            let dropped = cache.disconnected(link);
            self.outbox.record_cache_flush(dropped, "their connection was closed");
            self.outbox
                .extend(old.handshake.is_tracking.then_some(Queued::Invalidated(None)));
        }
        old
    }

    fn fail_lost_requests(&mut self, index: usize, will_reconnect: bool, ends_session: bool, error: Option<&Error>) {
        self.connections[index].release_held_replies(&mut self.outbox);
        let connection = &mut self.connections[index];
        let keeps_requests = will_reconnect && !ends_session && !connection.is_retired;
        let stays = |pending: &PendingRequest, was_sent: bool| {
            keeps_requests && pending.request != INTERNAL && (!was_sent || pending.survives_loss(&self.config))
        };
        // The commands of a session's transaction share the outcome of its `EXEC`.
        let is_harmless = ends_session && connection.queue.summarize_sent(|pending| pending.has_effect).1 == 0;
        connection.has_written |= ends_session && !is_harmless;
        let (first, count) = connection.queue.summarize_sent(|pending| stays(pending, true));
        let lost = connection.queue.rewind(stays);
        let (address, cause) = (connection.address.clone(), connection.last_failure.clone());
        let was_established = connection.is_established();
        self.outbox.record_retry(&address, first, count, cause.as_deref());
        for (pending, was_sent) in lost {
            let address = address.clone();
            let error = match error {
                _ if was_sent && is_harmless && pending.binding != Binding::Connection => Error::SessionLost(address),
                _ if was_sent => Error::unknown(pending.name, address),
                _ if ends_session && will_reconnect => {
                    let cause = if was_established { None } else { cause.clone() };
                    Error::SessionLost(address).with_cause(cause)
                }
                Some(error) => error.clone(),
                None => Error::Unreachable(address).with_cause(cause.clone()),
            };
            self.fail(&pending, self.connections[index].ending(error));
        }
    }

    /// Fails the requests that wait for a node which refuses the handshake or does not speak RESP.
    fn node_refused(&mut self, index: usize, error: Error) {
        let connection = &self.connections[index];
        let Some(cluster) = &mut self.cluster else { return };
        cluster.topology.refusal = Some(error.clone());
        // Other parts of a split command may have run, which only the router knows.
        let sends = connection
            .queue
            .iter()
            .filter(|send| !cluster.routed.router().is_split(send.request));
        let requests = sends.filter_map(|send| cluster.request_of(send.request));
        for pending in requests.copied().collect::<Vec<_>>() {
            if cluster.cancel(pending.request, &mut self.connections).is_some() {
                cluster.fail(&pending, error.clone(), &mut self.connections, &mut self.outbox);
            }
        }
    }

    /// Handles the loss of a node's socket. The router decides whether its sends are retried.
    pub(super) fn node_lost(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        let Some(cluster) = &mut self.cluster else { return };
        connection.state = State::Disconnected { retry_at: self.now };
        let cause = connection.last_failure.take();
        if let Some(cause) = &cause {
            cluster.record_failure(&connection.address, cause, self.now);
        }
        let (lost, address) = (connection.queue.rewind(|_, _| false), connection.address.clone());
        let is_member = cluster.map().find_address(&connection.address).is_some();
        if connection.is_retired || connection.is_dedicated() || !(is_member || connection.skips_hello) {
            self.connections.release(index);
        }
        self.report_lost_sends(&address, lost);
    }

    /// Moves the retryable sends off a node's silent connection.
    pub(super) fn move_sends(&mut self, index: usize) {
        let address = self.connections[index].address.clone();
        let queue = &mut self.connections[index].queue;
        let Some(cluster) = &mut self.cluster else { return };
        let can_resend =
            |send: u64| send == MAP_REQUEST || cluster.request_of(send).is_some_and(PendingRequest::can_resend);
        let moved = queue.extract(|send, is_sent| !is_sent || can_resend(send.request));
        cluster.refresh(self.now);
        self.report_lost_sends(&address, moved.into_iter().map(|(send, _)| (send, false)).collect());
    }

    pub(super) fn report_lost_sends(&mut self, node: &Address, sends: Vec<(PendingRequest, bool)>) {
        let mut has_lost_map = false;
        let mut resent = Vec::new();
        for (send, was_sent) in sends {
            if !was_sent
                && send.request != INTERNAL
                && let Some(error) = self.node_outage(node)
            {
                self.give_up(send.request, error);
            }
            match (send.request, &mut self.cluster) {
                (MAP_REQUEST, _) => has_lost_map = true,
                // Only a `WAIT` has a caller to see this error.
                (INTERNAL, _) | (_, None) => self.fail(&send, Error::unknown(send.name, node.clone())),
                (id, Some(cluster)) => {
                    let name = cluster.lost(id, was_sent, &self.config, self.now);
                    if was_sent || send.may_have_run {
                        resent.extend(name);
                    }
                }
            }
        }
        self.outbox
            .record_retry(node, resent.first().unwrap_or(&""), resent.len(), None);
        if has_lost_map {
            self.query_next_node();
        }
        self.poll_router();
    }

    /// Returns the backoff in milliseconds: exponential in `failures`, with 50% jitter.
    pub(super) fn backoff(&mut self, failures: u32) -> u64 {
        self.random
            .backoff(self.config.backoff_ms, self.config.max_backoff_ms, failures)
    }
}
