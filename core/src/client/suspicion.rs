//! Finds out early that a silent primary has been replaced. A frozen server closes no connection and sends no redirect,
//! so the client asks the sentinels or the other nodes while it waits.

use alloc::vec::Vec;

use super::connection::{Connection, Purpose, State};
use super::machine::Client;
use super::queue::RequestKind;
use super::recovery::LOOKUP_INTERVAL_MS;
use crate::cluster::Address;

/// How long a replaced server has to answer in any case, in milliseconds. A manual failover holds commands, and answers
/// them with redirects at about the time that the other nodes learn of it.
const GRACE_MS: u64 = 100;

impl Client {
    /// Returns from when a connection's server is suspected, if it stays silent.
    fn suspected_at(&self, connection: &Connection) -> Option<u64> {
        let can_be_replaced = match connection.purpose {
            Purpose::Shared => self.sentinels.is_some(),
            Purpose::Node { is_dedicated } => !is_dedicated,
            _ => false,
        };
        let since = match connection.state {
            _ if !can_be_replaced || connection.queue.is_empty() => return None,
            _ if self.config.silence_ms == 0 => return None,
            State::Connecting { deadline } | State::Handshaking { deadline } => {
                deadline.saturating_sub(self.config.connect_timeout_ms)
            }
            State::Ready | State::Draining => connection.last_activity,
            State::Disconnected { .. } | State::Resolving => return None,
        };
        Some(since.saturating_add(self.config.recovery.suspect_after_ms?))
    }

    /// Returns when a connection's silence next makes the client look up the primary.
    pub(super) fn lookup_at(&self, connection: &Connection) -> Option<u64> {
        let suspected_at = self.suspected_at(connection)?;
        // `WAIT` is silent on purpose, and no caller waits for a health check.
        let (first, last) = (connection.queue.first()?, connection.queue.last()?);
        if last.kind == RequestKind::Ping || self.caller_request(connection, first).may_block {
            return None;
        }
        Some(suspected_at.max(self.last_lookup.saturating_add(LOOKUP_INTERVAL_MS)))
    }

    pub(super) fn tick_lookup(&mut self) {
        let is_due = |connection: &Connection| self.lookup_at(connection).is_some_and(|at| at <= self.now);
        if self.connections.iter().any(is_due) {
            self.last_lookup = self.now;
            self.check_master();
            self.refresh_map();
        }
    }

    /// Moves the suspected nodes to the end of those that are asked for the slot map.
    pub(super) fn suspected_last(&self, nodes: Vec<Address>) -> Vec<Address> {
        let is_suspected = |connection: &&Connection| self.suspected_at(connection).is_some_and(|at| at <= self.now);
        let suspected: Vec<&Connection> = self.connections.iter().filter(is_suspected).collect();
        let (mut first, last): (Vec<_>, Vec<_>) = nodes
            .into_iter()
            .partition(|node| suspected.iter().all(|connection| connection.address != *node));
        first.extend(last);
        first
    }

    /// Limits the wait for a connection whose server a failover has replaced.
    pub(super) fn limit_wait(&mut self, index: usize) {
        let suspected_at = self.suspected_at(&self.connections[index]);
        let earliest = self.now.saturating_add(GRACE_MS);
        let socket = &mut self.connections[index].socket;
        if suspected_at.is_some() && socket.link.is_some() {
            socket.kept_until.get_or_insert(earliest);
        }
    }

    /// Returns when a connection to a replaced server is closed, if it stays silent.
    pub(super) fn abandon_at(&self, connection: &Connection) -> Option<u64> {
        Some(connection.socket.kept_until?.max(self.suspected_at(connection)?))
    }
}
