//! The sessions that wait behind many others. They get no entry in the connection table yet, because most inputs visit
//! all its entries. They need no timers: those ahead of them time out first.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::connection::{Connection, State};
use super::pool::Connections;
use super::queue::{PendingRequest, command_size};

/// The most entries of the table that wait for a socket before new sessions join the backlog.
const MAX_WAITING: usize = 128;

type Commands = Vec<(PendingRequest, Vec<Vec<u8>>)>;

#[derive(Clone, Debug, Default)]
pub(super) struct SessionBacklog {
    sessions: BTreeMap<u64, Commands>,
    /// The session of each request.
    owners: BTreeMap<u64, u64>,
    bytes: usize,
}

fn has_room(connections: &Connections) -> bool {
    let is_waiting =
        |other: &&Connection| matches!(other.state, State::Queued { .. } | State::Resolving) && !other.queue.is_empty();
    connections.iter().filter(is_waiting).count() < MAX_WAITING
}

impl SessionBacklog {
    /// Takes a new session if it has to wait here, and returns whether it does.
    pub(super) fn takes(&mut self, connections: &Connections, id: u64) -> bool {
        (!self.sessions.is_empty() || !has_room(connections)) && self.sessions.insert(id, Vec::new()).is_none()
    }

    pub(super) fn contains(&self, id: u64) -> bool {
        self.sessions.contains_key(&id)
    }

    pub(super) fn push(&mut self, id: u64, pending: PendingRequest, argv: &[&[u8]]) {
        self.owners.insert(pending.request, id);
        self.bytes += command_size(argv);
        self.sessions
            .entry(id)
            .or_default()
            .push((pending, argv.iter().map(|word| word.to_vec()).collect()));
    }

    /// Cancels a request. Returns whether it was found.
    pub(super) fn cancel(&mut self, request: u64) -> bool {
        self.owners.remove(&request).is_some()
    }

    /// Removes a session, and returns its commands that were not cancelled.
    pub(super) fn remove(&mut self, id: u64) -> Option<Commands> {
        let mut commands = self.sessions.remove(&id)?;
        self.bytes -= commands.iter().map(|(_, argv)| command_size(argv)).sum::<usize>();
        commands.retain(|(pending, _)| self.cancel(pending.request));
        Some(commands)
    }

    /// Removes the oldest session, if the table has room for it.
    #[inline]
    pub(super) fn pop(&mut self, connections: &Connections) -> Option<(u64, Commands)> {
        let id = *self.sessions.keys().next().filter(|_| has_room(connections))?;
        Some((id, self.remove(id)?))
    }

    pub(super) fn count_requests(&self) -> usize {
        self.owners.len()
    }

    pub(super) fn bytes(&self) -> usize {
        self.bytes
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::connection::Purpose;
    use crate::client::context::fixture::{Fixture, request};

    #[test]
    fn a_session_leaves_with_its_remaining_commands_once_there_is_room() {
        let (mut fixture, mut backlog, (ping, argv)) =
            (Fixture::new("redis://a"), SessionBacklog::default(), request(1, "PING"));
        while !backlog.takes(&fixture.connections, 9) {
            let index = fixture.open(Purpose::Dedicated);
            fixture.connections[index].state = State::Queued { until: None };
            fixture.cx().push(index, ping, &argv);
        }
        (1..3).for_each(|request| backlog.push(9, PendingRequest { request, ..ping }, &argv));
        assert!(backlog.cancel(1) && backlog.pop(&fixture.connections).is_none());
        fixture.establish(MAX_WAITING);
        let (_, commands) = backlog.pop(&fixture.connections).expect("a session");
        assert_eq!(
            (commands[0].0.request, backlog.count_requests(), backlog.bytes()),
            (2, 0, 0)
        );
    }
}
