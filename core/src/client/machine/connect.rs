//! Opens connections: finds their servers, and runs their handshakes with the current credentials.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::Client;
use super::servers::Sign;
use crate::client::connections::command_queue::{PendingRequest, RequestKind};
use crate::client::connections::connection::{Purpose, State};
use crate::client::connections::endpoint::Endpoint;
use crate::client::connections::handshake::{Handshake, HandshakeStatus};
use crate::client::connections::pending_outputs::Queued;
use crate::client::connections::pool::Admission;
use crate::client::context::{Context, context};
use crate::client::credentials::is_other_user;
use crate::client::failover::sentinel::{Discovered, Sentinels, config_for, millis};
use crate::client::reports::error::Error;
use crate::client::reports::events::{Event, EventKind, Level};
use crate::client::settings::config::Config;
use crate::sentinel::discovery::Failure;

impl Client {
    /// Queues a command on a connection, and opens that if necessary.
    #[inline(always)]
    pub(super) fn push(&mut self, index: usize, pending: PendingRequest, write: impl FnOnce(&mut Vec<u8>)) {
        self.connections.push(index, pending, self.now, write);
        if self.connections[index].state != State::Ready {
            self.open(index);
        }
    }

    /// Queues an already encoded command, like [`push`](Self::push).
    pub(super) fn push_bytes(&mut self, index: usize, pending: PendingRequest, bytes: &[u8]) {
        self.push(index, pending, |buffer| buffer.extend_from_slice(bytes));
    }

    /// Starts to open a connection that has requests and no socket, unless it is backing off.
    pub(super) fn open(&mut self, index: usize) {
        let connection = &self.connections[index];
        let is_due = matches!(connection.state, State::Disconnected { retry_at } if retry_at <= self.now);
        if !is_due || connection.queue.is_empty() {
            return;
        }
        // In a cluster, a session goes to the node of its first key, and a subscriber to any node.
        match (connection.purpose, &mut self.cluster) {
            (Purpose::HealthCheck | Purpose::Direct | Purpose::Survey | Purpose::NodeEvents, _) => {
                return self.connect(index);
            }
            (Purpose::Node { .. }, _) | (_, None) => {}
            _ if connection.is_owner_known => {}
            (_, Some(cluster)) => {
                let owner = connection.slot.and_then(|slot| cluster.owner_of(slot));
                let Some(address) = owner.or_else(|| cluster.any_node(connection, self.config.seed)) else {
                    self.connections[index].state = State::Resolving;
                    cluster.topology.add_waiting(index);
                    cluster.refresh(self.now);
                    return self.poll_router();
                };
                self.connections[index].address = address;
            }
        }
        if let Some(admission) = self.connections.admit(index, &self.config, self.now) {
            self.admitted(index, admission);
        }
    }

    pub(super) fn admitted(&mut self, index: usize, admission: Admission) {
        self.connections[index].opened_at = self.now;
        match admission {
            Admission::Reuse(idle) => {
                self.move_socket(idle, index);
                let connection = &mut self.connections[index];
                connection.state = State::Ready;
                connection.last_activity = self.now;
                connection.failures = 0;
                connection.last_failure = None;
            }
            Admission::Connect if self.sentinels.is_some() => {
                self.feed_discovery(|sentinels, cx| sentinels.request(cx, index));
            }
            Admission::Connect => self.connect(index),
        }
    }

    fn move_socket(&mut self, from: usize, to: usize) {
        self.connections.move_socket(from, to);
        if let (Some(sentinels), Some(link)) = (&mut self.sentinels, self.connections[to].socket.discovery_link) {
            sentinels.moved(link, to);
        }
    }

    /// Asks the driver for a socket to the connection's address.
    fn connect(&mut self, index: usize) {
        let link = self
            .connections
            .connect(index, self.now.saturating_add(self.config.connect_timeout_ms));
        self.connections[index].socket.requested_at = self.now;
        let connection = &self.connections[index];
        let moved = self.maintenance.endpoint(&connection.address, self.now);
        let endpoint = Endpoint::of(connection, self.config_of(index), moved);
        self.outbox.push(Queued::Connect(link, Box::new(endpoint)));
    }

    // ---- sentinels

    /// Passes an input to discovery, and processes its outputs. Discovery rejects inputs for links that it has
    /// abandoned.
    pub(super) fn feed_discovery<T>(&mut self, input: impl FnOnce(&mut Sentinels, &mut Context<'_>) -> T) {
        if let Some(sentinels) = &mut self.sentinels {
            let was_failing_over = sentinels.discovery.is_failing_over();
            input(sentinels, &mut context!(self));
            let releases_writes = was_failing_over && !sentinels.discovery.is_failing_over();
            self.poll_discovery();
            if releases_writes {
                (0..self.connections.len()).for_each(|index| self.connections.schedule(index));
            }
        }
    }

    fn poll_discovery(&mut self) {
        while let Some(discovered) = self
            .sentinels
            .as_mut()
            .and_then(|sentinels| sentinels.poll(&mut context!(self)))
        {
            match discovered {
                Discovered::Connect(index) => self.connect(index),
                Discovered::Verified { from, to } => {
                    self.move_socket(from, to);
                    self.become_ready(to);
                }
                Discovered::Failed(index, failure) => self.discovery_failed(index, failure),
                Discovered::Replaced(index) => self.master_replaced(index),
            }
        }
    }

    fn discovery_failed(&mut self, index: usize, failure: Failure) {
        let Some(sentinels) = &mut self.sentinels else { return };
        let is_final = sentinels.has_server_refused();
        // The sentinels know the master, so the settings are right, and a failover may bring a server that answers.
        let awaits_failover = matches!(failure, Failure::NodeUnreachable { .. } | Failure::WrongRole { .. })
            && !is_final
            && !self.provider.is_unanswered;
        let error = sentinels.take_error(failure);
        if matches!(error, Error::Refused { .. }) {
            self.subscriptions
                .connection_refused(&mut context!(self), index, &error);
        }
        self.connections[index].last_failure = Some(error.to_string());
        let will_reconnect = awaits_failover || (self.connections.was_connected && !is_final);
        self.handle_disconnect(index, will_reconnect, Some(&error));
    }

    // ---- handshakes

    pub(super) fn config_of(&self, index: usize) -> &Config {
        config_for(self.connections[index].purpose, &self.config, self.sentinels.as_ref())
    }

    /// Starts a connection's handshake, or lets it wait for the provider.
    pub(super) fn begin_handshake(&mut self, index: usize) {
        if self.config_of(index).has_credential_provider && self.provider.must_wait(&mut context!(self)) {
            self.connections[index].socket.handshake.awaits_credentials = true;
        } else {
            self.start_handshake(index, false);
        }
    }

    /// Sends the handshake. `has_waited` is whether the credential provider has just answered for it.
    fn start_handshake(&mut self, index: usize, has_waited: bool) {
        let is_reader = self.connections.is_for_replica(index);
        let connection = &mut self.connections[index];
        let config = config_for(connection.purpose, &self.config, self.sentinels.as_ref());
        let handshake = &mut connection.socket.handshake;
        *handshake = Handshake::new(config, is_reader, self.provider.version(), has_waited);
        let progress = handshake.start(config, connection.purpose, connection.skips_hello);
        self.advance_handshake(index, progress);
    }

    /// Passes the decoder's last reply to the handshake.
    pub(super) fn handshake_replied(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        let config = config_for(connection.purpose, &self.config, self.sentinels.as_ref());
        let socket = &mut connection.socket;
        match socket.decoder.last().next() {
            Some(reply) if reply.is_push() => self.handle_notice(index),
            Some(reply) => {
                let progress = socket.handshake.reply(&reply, config);
                self.advance_handshake(index, progress);
            }
            None => {}
        }
    }

    fn advance_handshake(&mut self, index: usize, progress: HandshakeStatus) {
        let connection = &mut self.connections[index];
        let is_discovery = matches!(
            connection.purpose,
            Purpose::Discovery { .. } | Purpose::Survey | Purpose::Probe
        );
        match progress {
            HandshakeStatus::Waiting => {}
            HandshakeStatus::Outdated => {
                self.provider
                    .handshake_refused(connection.socket.handshake.credentials_version);
                self.begin_handshake(index);
            }
            // The server may just have been down when `HELLO` was sent, and RESP2 would change the reply types.
            HandshakeStatus::Done if connection.skips_hello && !connection.has_retried_hello && !is_discovery => {
                connection.skips_hello = false;
                connection.has_retried_hello = true;
                connection.failures = 0;
                self.connections.was_connected = true;
                self.close(index);
            }
            HandshakeStatus::Done => {
                connection.socket.ready_at = self.now;
                connection.has_retried_hello &= connection.skips_hello;
                match connection.purpose {
                    Purpose::Discovery { link, .. } => {
                        connection.state = State::Ready;
                        self.feed_discovery(|sentinels, cx| sentinels.discovery.connected(link, millis(cx.now)));
                    }
                    Purpose::Survey | Purpose::Probe => connection.state = State::Ready,
                    _ => self.become_ready(index),
                }
            }
            // The credentials changed during the handshake.
            HandshakeStatus::Refused(_)
                if connection.socket.handshake.credentials_version != self.provider.version() =>
            {
                self.close(index);
            }
            HandshakeStatus::Busy(message) => self.close_with_cause(index, message),
            HandshakeStatus::Refused(mut message) => {
                if connection.purpose.is_sentinel() {
                    message.push_str(" (the login at sentinels is set by sentinel_username and sentinel_password)");
                }
                let address = connection.address.clone();
                self.close_with_error(index, Error::Refused { address, message });
            }
        }
    }

    /// Lets commands use a connection whose handshake has succeeded.
    fn become_ready(&mut self, index: usize) {
        self.end_outage(index);
        if let Some(name) = self.connections.shared_name.clone()
            && index == self.connections.shared()
        {
            let pending = PendingRequest::internal(RequestKind::Command);
            context!(self).push(index, pending, &[b"CLIENT", b"SETNAME", &name]);
        }
        let is_moving = self.maintenance.is_on_old_endpoint(&self.connections[index]);
        // A chosen node's answer says nothing about the configured servers.
        self.connections.was_connected |= self.connections[index].purpose != Purpose::Direct;
        self.learn(index, Sign::Ready);
        let connection = &mut self.connections[index];
        let level = if connection.was_lost { Level::Info } else { Level::Debug };
        connection.socket.is_announced = true;
        connection.was_lost = false;
        connection.failures = 0;
        connection.last_failure = None;
        connection.last_activity = self.now;
        // A session would not survive a reconnect, so it keeps its old credentials, as open sessions do.
        let is_outdated = connection.socket.handshake.credentials_version != self.provider.version();
        connection.state = match (is_outdated || is_moving) && !matches!(connection.purpose, Purpose::Session(_)) {
            true => State::Draining,
            false => State::Ready,
        };
        let (address, handshake) = (Some(&connection.address), &connection.socket.handshake);
        self.outbox
            .emit(|| Event::new(EventKind::Connect, level, address, None));
        if self.cache.is_some() && connection.is_shared() && !handshake.is_tracking {
            let cause = handshake.tracking_error.as_deref().or(Some("the server lacks RESP3"));
            self.outbox
                .emit(|| Event::new(EventKind::CacheDisabled, Level::Warning, address, cause));
        }
    }

    // ---- credentials

    /// Updates the credentials of open and future connections, except for open sessions and sentinels. Without
    /// `username`, the user stays the same. A connection that rejects them is replaced, so later commands report the
    /// error. `now` is in milliseconds.
    pub fn login(&mut self, username: Option<&str>, password: &str, now: u64) {
        self.now = now;
        let is_same_user = !is_other_user(&self.config, username);
        // Another user may not have permission to read the cached keys.
        if let (false, Some(cache)) = (is_same_user, &mut self.cache) {
            cache.flush("the user has changed", &mut self.outbox);
        }
        self.config.username = username.map(Into::into).or(self.config.username.take());
        self.config.password = Some(password.into());
        self.provider.changed(&mut context!(self), is_same_user);
    }

    /// Call this with the provider's answer to [`CredentialsNeeded`](crate::client::Output::CredentialsNeeded). Without
    /// `username`, the user stays the same. With `lifetime_ms`, the client asks again before the credentials expire,
    /// and updates its connections as [`login`](Self::login) does. `now` is in milliseconds.
    pub fn credentials_provided(&mut self, username: Option<&str>, password: &str, lifetime_ms: Option<u64>, now: u64) {
        self.now = now;
        if self.provider.answered(&context!(self), username, password, lifetime_ms) {
            self.login(username, password, now);
        }
        for index in self.awaiting_credentials() {
            self.start_handshake(index, true);
            self.connections.schedule(index);
        }
    }

    /// Call this when the provider could not answer [`CredentialsNeeded`](crate::client::Output::CredentialsNeeded).
    /// The connection attempts that wait for it fail with `cause`, which must not contain a secret. `now` is in
    /// milliseconds.
    pub fn credentials_failed(&mut self, cause: &str, now: u64) {
        self.now = now;
        self.provider.failed(&mut context!(self), cause);
        for index in self.awaiting_credentials() {
            self.close_with_cause(index, format!("the credential provider failed: {cause}"));
        }
    }

    fn awaiting_credentials(&self) -> Vec<usize> {
        self.connections
            .indexes(|connection| connection.socket.handshake.awaits_credentials)
    }
}
