//! Health checks. A blocked connection is expected to be silent, so a second connection sends `PING` to its server.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::connection::{Connection, Purpose};
use super::machine::Client;
use super::queue::{INTERNAL, PendingRequest, RequestKind};
use crate::cluster::Address;
use crate::resp::write_command;

/// Returns whether a connection is waiting for a reply that may legitimately take long.
fn is_blocked(connection: &Connection) -> bool {
    let may_block = connection.queue.first().is_some_and(|first| first.may_block);
    let is_session = matches!(connection.purpose, Purpose::Session(_));
    connection.queue.has_in_flight()
        && (connection.is_dedicated() || connection.is_retired || (is_session && may_block))
}

impl Client {
    /// Returns when this connection next needs a round of health checks.
    pub(super) fn health_check_at(&self, connection: &Connection) -> Option<u64> {
        let since = match connection.purpose {
            _ if self.config.silence_ms == 0 => return None,
            Purpose::HealthCheck => self.last_health_check,
            _ if is_blocked(connection) => self.last_health_check.max(connection.last_activity),
            _ => return None,
        };
        Some(since.saturating_add(self.config.silence_ms.div_ceil(2)))
    }

    /// Pings the servers of blocked connections if a round is due, and closes the connections that are no longer
    /// needed.
    pub(super) fn check_health(&mut self) {
        let is_due = |connection: &Connection| self.health_check_at(connection).is_some_and(|at| at <= self.now);
        if !self.connections.iter().any(is_due) {
            return;
        }
        self.last_health_check = self.now;
        for index in self.indexes(|connection| connection.is_retired && self.callers(connection).next().is_none()) {
            self.close(index);
        }
        let blocked = self.connections.iter().filter(|connection| is_blocked(connection));
        let mut servers: BTreeSet<Address> = blocked.map(|connection| connection.address.clone()).collect();
        for index in self.indexes(|connection| connection.purpose == Purpose::HealthCheck) {
            match servers.remove(&self.connections[index].address) {
                true => self.ping(index),
                false => self.close(index),
            }
        }
        for address in servers {
            let index = self.add_connection(Purpose::HealthCheck, address);
            self.ping(index);
        }
    }

    fn ping(&mut self, index: usize) {
        if self.connections[index].queue.is_empty() {
            self.send_ping(index);
        }
    }

    pub(super) fn send_ping(&mut self, index: usize) {
        let ping = PendingRequest::internal(RequestKind::Ping);
        self.push(index, ping, |buffer| write_command(&[b"PING"], buffer));
    }

    /// Closes a connection whose server has not answered in time. For a health check, also closes the connections that
    /// are blocked on that server.
    pub(super) fn unresponsive(&mut self, index: usize, cause: String) {
        let connection = &self.connections[index];
        if connection.purpose == Purpose::HealthCheck {
            let blocks = |other: &Connection| self.callers(other).any(|pending| pending.may_block);
            for other in self.indexes(|other| other.address == connection.address && is_blocked(other) && blocks(other))
            {
                self.close_with_cause(other, cause.clone());
            }
        }
        self.close_with_cause(index, cause);
    }

    /// Frees a health check's connection. The next round opens another if it is still needed.
    pub(super) fn health_check_lost(&mut self, index: usize) {
        let has_failed = self.connections[index].last_failure.is_some();
        self.release(index);
        if has_failed {
            self.refresh_map();
            self.poll_router();
        }
    }

    /// Returns the requests on a connection that a caller still waits for.
    fn callers<'a>(&'a self, connection: &'a Connection) -> impl Iterator<Item = PendingRequest> {
        let requests = connection
            .queue
            .iter()
            .map(|pending| self.caller_request(connection, pending));
        requests.filter(|pending| pending.request != INTERNAL)
    }

    pub(super) fn indexes(&self, predicate: impl Fn(&Connection) -> bool) -> Vec<usize> {
        let indexes = 0..self.connections.len();
        indexes.filter(|index| predicate(&self.connections[*index])).collect()
    }
}
