//! Reconnection: decides which requests fail when a socket is lost, which are retried, and when to reconnect.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};

use super::connection::{Purpose, Socket, State};
use super::error::Error;
use super::machine::{Client, Queued};
use super::queue::{INTERNAL, PendingRequest, RequestKind};

/// Adds the likely causes to a close that happened before TLS was established. A server at `maxclients` cannot send its
/// error at that point.
fn explain_tls_failure(cause: Option<&str>) -> String {
    let cause = cause.unwrap_or("connection closed");
    let words = cause.to_ascii_lowercase();
    match ["closed", "reset", "eof"].iter().any(|word| words.contains(word)) {
        true => format!("{cause} (before TLS was established; the server may be full, or not use TLS)"),
        false => cause.into(),
    }
}

impl Client {
    /// Fails a request with an error.
    pub(super) fn fail(&mut self, pending: &PendingRequest, error: Error) {
        match (pending.kind, &mut self.cache) {
            (RequestKind::Ttl(read), Some(cache)) => cache.cancel(read),
            _ if pending.request == INTERNAL => {}
            // With `retry_writes`, a write can fail while waiting to be retried.
            _ if pending.may_have_run && !pending.is_idempotent && !error.may_be_done() => {
                let error = Error::Resent(Box::new(error));
                self.outputs.push_back(Queued::Failed(pending.request, error));
            }
            (RequestKind::Pipeline { is_partly_done, .. }, _) if is_partly_done && !error.may_be_done() => {
                let error = Error::Pipeline(Box::new(error));
                self.outputs.push_back(Queued::Failed(pending.request, error));
            }
            _ => self.outputs.push_back(Queued::Failed(pending.request, error)),
        }
    }

    /// Fails all requests in a connection's queue.
    pub(super) fn fail_all(&mut self, index: usize, error: &Error) {
        self.release_held_replies(index);
        for pending in self.connections[index].queue.clear() {
            self.fail(&pending, error.clone());
        }
    }

    pub(super) fn with_cause(&self, error: Error, cause: Option<String>) -> Error {
        match cause.filter(|_| self.config.names_causes) {
            Some(cause) => error.caused_by(cause),
            None => error,
        }
    }

    /// Closes a connection's socket, and handles it as a disconnect.
    pub(super) fn close(&mut self, index: usize) {
        if self.close_socket(index) {
            self.handle_disconnect(index, self.was_connected, None);
        }
    }

    /// Asks the driver to close a connection's socket. Returns whether there was one.
    pub(super) fn close_socket(&mut self, index: usize) -> bool {
        let socket = &self.connections[index].socket;
        self.outputs
            .extend(socket.link.filter(|_| !socket.is_closed).map(Queued::Close));
        socket.link.is_some()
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
            (Purpose::Discovery { is_sentinel, .. }, Some(sentinels)) => sentinels.refusal = Some((error, is_sentinel)),
            (Purpose::Node { .. }, _) => self.node_refused(index, error),
            _ => {
                self.report_subscriptions(index, &error);
                self.fail_all(index, &error);
            }
        }
        self.close_with_cause(index, cause);
    }

    /// Handles a close that the driver has reported.
    pub(super) fn closed_by_peer(&mut self, index: usize) {
        let has_tls = self.config_of(index).tls;
        let connection = &mut self.connections[index];
        let decoder = &connection.socket.decoder;
        let has_received_nothing = decoder.offset() == 0 && decoder.buffered() == 0;
        // Some proxies (twemproxy) answer `HELLO` by closing, and may accept a handshake without it.
        let closed_on_hello = has_received_nothing && matches!(connection.state, State::Handshaking { .. });
        connection.skips_hello ^= closed_on_hello;
        if closed_on_hello {
            let hint = if has_tls { "a client certificate" } else { "TLS" };
            let cause = connection.last_failure.as_deref().unwrap_or("connection closed");
            connection.last_failure = Some(format!("{cause} (before any reply; the server may require {hint})"));
        }
        if has_tls && matches!(connection.state, State::Connecting { .. }) {
            connection.last_failure = Some(explain_tls_failure(connection.last_failure.as_deref()));
        }
        let is_dropped = connection.is_established() && connection.queue.has_in_flight();
        connection.peer_closes +=
            u32::from(is_dropped && connection.peer_closes < self.config.recovery.max_peer_closes);
        let will_reconnect = self.was_connected || (closed_on_hello && connection.skips_hello);
        self.handle_disconnect(index, will_reconnect, None);
    }

    /// Handles the loss of a connection's socket, or a failed discovery of its server.
    ///
    /// If `will_reconnect`, retryable requests stay queued for the next socket. Of the others, the unsent ones fail
    /// with `error`.
    pub(super) fn handle_disconnect(&mut self, index: usize, will_reconnect: bool, error: Option<&Error>) {
        let old = self.discard_socket(index);
        let connection = &mut self.connections[index];
        let was_established = connection.is_established();
        match connection.purpose {
            Purpose::Discovery { link, .. } => return self.discovery_lost(index, link),
            Purpose::Node { .. } => return self.node_lost(index),
            Purpose::HealthCheck => return self.health_check_lost(index),
            Purpose::Survey => return self.release(index),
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
        self.fail_lost_requests(index, will_reconnect && !is_retired, error);
        match self.connections[index].purpose {
            Purpose::Session(_) => self.break_session(index),
            Purpose::Subscriptions => self.resubscribe(index, was_established),
            Purpose::Shared | Purpose::Reader if was_established => self.isolate_first_read(index),
            _ => {}
        }
        self.limit_outage(index);
        // After losing an established connection, the first attempt has no backoff.
        let backoff = if failures > 1 { self.backoff(failures - 2) } else { 0 };
        self.connections[index].state = State::Disconnected {
            retry_at: self.now.saturating_add(backoff),
        };
        let connection = &self.connections[index];
        if is_retired || (connection.purpose == Purpose::Direct && connection.queue.is_empty()) {
            self.release(index);
        }
        if let Some(link) = old.discovery_link {
            self.discovery_disconnected(link);
        }
        self.open(index);
        self.poll_router();
    }

    /// Moves the first read off a connection that its server keeps closing. A reply that exceeds the server's output
    /// buffer limit causes that, and would make the other callers lose their replies each time.
    fn isolate_first_read(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        let first = connection.queue.first();
        let Some(&first) = first.filter(|first| connection.peer_closes > 1 && first.may_have_run && first.can_resend())
        else {
            return;
        };
        for (pending, bytes) in connection.queue.extract(|pending, _| pending.request == first.request) {
            let own = self.dedicated_connection();
            self.identify_server_for(own, pending.request);
            self.push_bytes(own, pending, &bytes);
        }
    }

    /// Expires the requests without a deadline, such as `BLPOP key 0`, that have had no connection for too long.
    fn limit_outage(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        let is_too_long = |since: u64| self.config.is_outage_too_long(self.now.saturating_sub(since));
        if is_too_long(connection.down_since) {
            connection.queue.expire_stalled(is_too_long, self.now);
        }
    }

    /// Resets a connection's socket, and drops the cache entries that depended on it. Returns the old socket.
    pub(super) fn discard_socket(&mut self, index: usize) -> Socket {
        self.record_disconnect(index);
        let old = core::mem::replace(&mut self.connections[index].socket, Socket::new(&self.config.limits));
        if let Some(link) = old.link {
            self.links.remove(&link);
            if let Some(cache) = &mut self.cache {
                let dropped = cache.disconnected(link);
                self.record_cache_flush(dropped, "their connection was closed");
                self.outputs
                    .extend(old.handshake.is_tracking.then_some(Queued::Invalidated(None)));
            }
        }
        old
    }

    fn fail_lost_requests(&mut self, index: usize, will_reconnect: bool, error: Option<&Error>) {
        self.release_held_replies(index);
        let connection = &mut self.connections[index];
        let is_session = matches!(connection.purpose, Purpose::Session(_));
        let retry_writes = self.config.retry_writes;
        let stays = |pending: &PendingRequest, was_sent: bool| {
            let can_stay = will_reconnect && !is_session && pending.request != INTERNAL;
            can_stay && (!was_sent || pending.can_resend() || retry_writes)
        };
        let (first, count) = connection.queue.summarize_sent(|pending| stays(pending, true));
        let lost = connection.queue.rewind(stays);
        let (address, cause) = (connection.address.clone(), connection.last_failure.clone());
        let was_established = connection.is_established();
        self.record_retry(&address, first, count, cause.as_deref());
        for (pending, was_sent) in lost {
            let address = address.clone();
            let error = match error {
                _ if was_sent => Error::unknown(pending.name, address),
                _ if is_session && will_reconnect => {
                    self.with_cause(Error::SessionLost(address), cause.clone().filter(|_| !was_established))
                }
                Some(error) => error.clone(),
                None => self.with_cause(Error::Unreachable(address), cause.clone()),
            };
            self.fail(&pending, error);
        }
    }

    /// Returns the backoff in milliseconds: exponential in `failures`, with 50% jitter.
    pub(super) fn backoff(&mut self, failures: u32) -> u64 {
        self.random
            .backoff(self.config.backoff_ms, self.config.max_backoff_ms, failures)
    }
}
