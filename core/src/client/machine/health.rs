//! Health checks, on a second connection to each server from which a reply is long in coming.
//!
//! A `PING` there shows only that the server is alive: it may still hold a write, as after `CLIENT PAUSE WRITE`, or be
//! receiving it. So the client asks what the server knows of the silent connections.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Client;
use crate::client::connections::command_queue::{PendingRequest, RequestKind};
use crate::client::connections::connection::{Connection, Purpose};
use crate::client::connections::transaction::error_text;
use crate::client::context::context;
use crate::client::timeouts::client_list::{ClientList, Finding};
use crate::client::timeouts::timers::GRACE_MS;
use crate::cluster::Address;
use crate::resp::{with_slices, write_command};

impl Client {
    /// Starts a round of health checks if one is due, and closes the connections that are no longer needed.
    pub(super) fn check_health(&mut self) {
        let is_due = |at: Option<u64>| at.is_some_and(|at| at <= self.now);
        if !self
            .connections
            .iter()
            .any(|it| is_due(self.timers().health_check_at(it)))
        {
            return;
        }
        self.last_checks.health = self.now;
        let is_unused = |connection: &Connection| connection.is_retired && !self.timers().has_caller(connection);
        for index in self.connections.indexes(is_unused) {
            self.close(index);
        }
        // For each server, the connections to ask it about.
        let mut servers: BTreeMap<Address, Vec<usize>> = BTreeMap::new();
        for (index, connection) in self.connections.iter().enumerate() {
            let is_in_doubt = self.timers().inquiry_at(connection).is_some_and(|at| at <= self.now);
            if is_in_doubt || connection.is_blocked() {
                let doubtful = servers.entry(connection.address.clone()).or_default();
                doubtful.extend(is_in_doubt.then_some(index));
            }
        }
        for index in self.connections.indexes(|other| other.purpose == Purpose::HealthCheck) {
            match servers.remove(&self.connections[index].address) {
                Some(doubtful) => self.ask_about(index, &doubtful),
                None => self.close(index),
            }
        }
        for (address, doubtful) in servers {
            let index = self.connections.add(Purpose::HealthCheck, address);
            self.ask_about(index, &doubtful);
        }
    }

    /// The question is put once the health check has its own ID, so a new connection first gets a `PING`.
    fn ask_about(&mut self, index: usize, doubtful: &[usize]) {
        if !self.connections[index].queue.is_empty() {
            return;
        }
        for other in doubtful {
            self.connections[*other].socket.is_in_doubt = true;
        }
        if !self.inquire(index) {
            self.send_ping(index);
        }
    }

    /// Asks a health check's server about the connections that are in doubt. Returns whether it did.
    pub(super) fn inquire(&mut self, index: usize) -> bool {
        let witness = &self.connections[index];
        let (Purpose::HealthCheck, Some(own_id)) = (witness.purpose, witness.socket.handshake.client_id) else {
            return false;
        };
        let doubtful = self
            .connections
            .indexes(|other| other.socket.is_in_doubt && other.address == witness.address);
        if doubtful.is_empty() {
            return false;
        }
        let mut argv = Vec::from(["CLIENT", "LIST", "ID", &own_id.to_string()].map(String::from));
        for other in doubtful {
            let socket = &mut self.connections[other].socket;
            socket.is_in_doubt = false;
            socket.asked_about_at = Some(self.now);
            argv.extend(socket.handshake.client_id.map(|id| id.to_string()));
        }
        context!(self).request_server_id(index);
        let inquiry = PendingRequest::internal(RequestKind::Inquiry);
        self.push(index, inquiry, |buffer| {
            with_slices(&argv, |argv| write_command(argv, buffer));
        });
        true
    }

    /// Handles a health check's last reply, which answers `CLIENT LIST`.
    pub(super) fn inquiry_replied(&mut self, index: usize, asked_at: u64) {
        let witness = &self.connections[index];
        let Some(reply) = witness.reply() else { return };
        if let Some(error) = error_text(&reply) {
            // Further attempts would fill the server's ACL log.
            self.last_checks.is_inquiry_refused |= error.starts_with(b"NOPERM") || error.starts_with(b"ERR");
            return;
        }
        let Some(list) = ClientList::parse(reply.as_bytes()) else {
            return;
        };
        let is_lost = |other: &Connection| {
            if other.address != witness.address || other.socket.asked_about_at != Some(asked_at) {
                return false;
            }
            let finding = match other.socket.server_id.differs(&witness.socket.server_id) {
                true => Finding::Unknown,
                false => list.find(&other.socket, &self.config, asked_at, self.now),
            };
            match finding {
                Finding::Busy => false,
                Finding::Idle => true,
                Finding::Unknown
                    if list.is_complete(&witness.socket) && other.socket.handshake.is_master == Some(true) =>
                {
                    true
                }
                // Another proxy may hold it, so a blocked command gets its time.
                Finding::Unknown => self.timers().reply_due_at(other).is_some_and(|at| at < asked_at),
            }
        };
        for other in self.connections.indexes(is_lost) {
            self.give_up_after(
                other,
                GRACE_MS,
                "no reply, and the server holds no command of the connection",
            );
        }
    }

    /// Asks a connection's server for its `run_id`, which later tells whether a health check has reached the same one.
    pub(super) fn identify_before_send(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        // A proxy that may close the connection on `INFO` gives no ID.
        let is_unidentified =
            !connection.socket.server_id.is_requested && connection.socket.handshake.client_id.is_some();
        if !is_unidentified || !connection.is_reusable() {
            return;
        }
        if connection.is_dedicated() {
            // A blocked command would hold it up.
            let commands = connection.queue.take_unsent();
            context!(self).request_server_id(index);
            for (pending, bytes) in commands {
                self.connections[index]
                    .queue
                    .push(pending, |buffer| buffer.extend(bytes));
            }
        } else if connection.queue.has_had_write {
            context!(self).request_server_id(index);
        }
    }

    /// Sends `PING`, unless a connection waits for a reply anyway.
    pub(super) fn ping(&mut self, index: usize) {
        if self.connections[index].queue.is_empty() {
            self.send_ping(index);
        }
    }

    pub(super) fn send_ping(&mut self, index: usize) {
        let ping = PendingRequest {
            // A write behind it would be in doubt if the connection is dead.
            is_fence: !self.connections[index].is_subscriber(),
            ..PendingRequest::internal(RequestKind::Ping)
        };
        self.push(index, ping, |buffer| write_command(&[b"PING"], buffer));
    }
}
