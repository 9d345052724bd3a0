//! The sessions, and the pipelines with `WAIT`, that wait behind many others. They get no entry in the connection table
//! yet, because most inputs visit all its entries.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::session::controls_transaction;
use crate::client::connections::command_queue::{PendingRequest, command_size};
use crate::client::connections::connection::{Connection, State};
use crate::client::connections::pool::Connections;
use crate::client::settings::config::Config;

/// The most entries of the table that wait for a socket before new callers join the backlog. It doubles each time that
/// the pool has to grow.
const MAX_WAITING: usize = 128;

#[derive(Clone, Debug, Default)]
pub(crate) struct Caller {
    pub(crate) is_pipeline: bool,
    /// Whether a command that later ones rely on was cancelled.
    pub(crate) lacks_command: bool,
    pub(crate) commands: Vec<(PendingRequest, Vec<Vec<u8>>)>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Backlog {
    /// By session, or by a pipeline's first request.
    callers: BTreeMap<u64, Caller>,
    /// The caller of each request.
    owners: BTreeMap<u64, u64>,
    /// When the requests must leave at the latest, each with its caller.
    deadlines: BTreeSet<(u64, u64)>,
    bytes: usize,
    /// Whether there is no `max_connections`, so that every caller must get a connection in time.
    is_unlimited: bool,
}

fn has_room(connections: &Connections) -> bool {
    let is_waiting =
        |other: &&Connection| matches!(other.state, State::Queued { .. } | State::Resolving) && !other.queue.is_empty();
    connections.iter().filter(is_waiting).count() < MAX_WAITING << connections.growths.min(16)
}

impl Backlog {
    pub(crate) fn new(config: &Config) -> Self {
        Self {
            is_unlimited: config.max_connections.is_none(),
            ..Self::default()
        }
    }

    fn leaves_at(&self, pending: &PendingRequest) -> u64 {
        match self.is_unlimited && pending.deadline < u64::MAX {
            true => pending.queued_at.midpoint(pending.deadline),
            false => pending.deadline,
        }
    }

    /// Takes a new caller if it has to wait here, and returns whether it does.
    pub(crate) fn takes(&mut self, connections: &Connections, id: u64) -> bool {
        (!self.callers.is_empty() || !has_room(connections)) && self.callers.insert(id, Caller::default()).is_none()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.callers.is_empty()
    }

    pub(crate) fn has_session(&self, id: u64) -> bool {
        self.callers.get(&id).is_some_and(|caller| !caller.is_pipeline)
    }

    pub(crate) fn push(&mut self, id: u64, mut pending: PendingRequest, argv: &[&[u8]]) {
        self.owners.insert(pending.request, id);
        self.deadlines.insert((self.leaves_at(&pending), id));
        self.bytes += command_size(argv);
        let caller = self.callers.entry(id).or_default();
        caller.is_pipeline = pending.pipeline().is_some();
        pending.is_in_multi = caller.commands.last().is_some_and(|(last, _)| {
            let is_open = last.is_in_multi || (last.name == "multi" && self.owners.contains_key(&last.request));
            is_open && !matches!(last.name, "exec" | "discard")
        });
        caller
            .commands
            .push((pending, argv.iter().map(|word| word.to_vec()).collect()));
    }

    /// Cancels a request. Returns whether it was found.
    pub(crate) fn cancel(&mut self, request: u64) -> bool {
        let Some(caller) = self.owners.remove(&request).and_then(|id| self.callers.get_mut(&id)) else {
            return false;
        };
        let index = caller.commands.partition_point(|(it, _)| it.request < request);
        let (cancelled, is_followed) = (&caller.commands[index].0, index + 1 < caller.commands.len());
        caller.lacks_command |= cancelled.is_in_multi || (is_followed && controls_transaction(cancelled.name));
        true
    }

    /// Removes a caller, and returns it with the commands that were not cancelled.
    pub(crate) fn remove(&mut self, id: u64) -> Option<Caller> {
        let mut caller = self.callers.remove(&id)?;
        for (pending, argv) in &caller.commands {
            self.deadlines.remove(&(self.leaves_at(pending), id));
            self.bytes -= command_size(argv);
        }
        caller
            .commands
            .retain(|(pending, _)| self.owners.remove(&pending.request).is_some());
        Some(caller)
    }

    /// Removes a caller whose time here is up, or else the oldest if the table has room for it.
    #[inline]
    pub(crate) fn pop(&mut self, connections: &Connections, now: u64) -> Option<(u64, Caller)> {
        let oldest = *self.callers.keys().next()?;
        let id = match self.deadlines.first() {
            Some(&(deadline, late)) if deadline <= now => late,
            _ => has_room(connections).then_some(oldest)?,
        };
        Some((id, self.remove(id)?))
    }

    pub(crate) fn next_tick_ms(&self) -> Option<u64> {
        self.deadlines.first().map(|(at, _)| *at).filter(|at| *at < u64::MAX)
    }

    pub(crate) fn requests(&self) -> impl Iterator<Item = &PendingRequest> {
        let commands = self.callers.values().flat_map(|caller| &caller.commands);
        commands
            .map(|(pending, _)| pending)
            .filter(|pending| self.owners.contains_key(&pending.request))
    }

    pub(crate) fn count_requests(&self) -> usize {
        self.owners.len()
    }

    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::connections::connection::Purpose;
    use crate::client::context::fixture::{Fixture, request};

    #[test]
    fn a_backlogged_session_is_released_at_its_deadline_or_once_there_is_room() {
        let (mut fixture, mut backlog, (ping, argv)) =
            (Fixture::new("redis://a"), Backlog::default(), request(1, "PING"));
        while !backlog.takes(&fixture.connections, 9) {
            let index = fixture.open(Purpose::Dedicated);
            fixture.connections[index].state = State::Queued { until: None };
            fixture.cx().push(index, ping, &argv);
        }
        (1..3).for_each(|request| backlog.push(9, PendingRequest { request, ..ping }, &argv));
        assert!(backlog.cancel(1) && backlog.pop(&fixture.connections, 0).is_none());
        backlog.push(
            10,
            PendingRequest {
                request: 3,
                deadline: 7,
                ..ping
            },
            &argv,
        );
        assert_eq!(backlog.next_tick_ms(), Some(7));
        assert_eq!(backlog.pop(&fixture.connections, 7).map(|(id, _)| id), Some(10));
        fixture.establish(MAX_WAITING);
        let (_, Caller { commands, .. }) = backlog.pop(&fixture.connections, 0).expect("a session");
        assert_eq!(
            (commands[0].0.request, backlog.count_requests(), backlog.bytes()),
            (2, 0, 0)
        );
    }
}
