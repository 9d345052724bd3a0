//! `WAIT` and `WAITAOF` on shared connections.
//!
//! A call starts once the earlier writes have ended, and goes to each primary that has [answered one](super::writes).
//! Equal calls share a send. The commands behind it stay unsent, and move to another connection if it takes long.
//! A call whose send has reached no primary starts again, because the primaries and the lost writes may have changed.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::writes::{Writes, is_same_server, sibling, writers};
use crate::client::cluster::state::Cluster;
use crate::client::connections::command_queue::{PendingRequest, RequestKind};
use crate::client::connections::connection::{Connection, Purpose};
use crate::client::connections::pending_outputs::Queued;
use crate::client::connections::pool::Connections;
use crate::client::connections::transaction::error_text;
use crate::client::context::Context;
use crate::client::reports::error::Error;
use crate::client::settings::config::Servers;
use crate::cluster::{Address, Redirect};
use crate::random::Random;
use crate::resp::{Value, View, write_command};

/// How long a `WAIT` may hold up other callers, in milliseconds. A healthy replica usually answers sooner.
const MAX_DELAY_MS: u64 = 20;

#[derive(Clone, Debug)]
struct Wait {
    pending: PendingRequest,
    command: Vec<u8>,
    /// The counts that it asks for, and the least of the replies so far.
    wanted: Vec<i64>,
    counts: Vec<i64>,
    /// The sockets of its pipeline's writes. Without any, it covers those of the whole client.
    links: Vec<u64>,
    /// The client's latest write when it started.
    latest: Option<u64>,
    parts: Vec<Part>,
    error: Option<Result<Value, Error>>,
    retry: Option<Retry>,
    /// When it was called, or last blocked on a primary.
    outage_start: u64,
}

/// A call's latest failed attempt to reach a primary.
#[derive(Clone, Debug)]
struct Retry {
    server: Address,
    cause: Option<String>,
    /// The end of the backoff, until the call has started again.
    at: Option<u64>,
}

#[derive(Clone, Debug)]
struct Part {
    server: Address,
    send: Option<u64>,
    /// The latest write on another socket that it must cover, or 0.
    required: u64,
}

impl Wait {
    fn part_of(&self, send: u64) -> Option<usize> {
        self.parts.iter().position(|part| part.send == Some(send))
    }

    fn is_complete(&self) -> bool {
        self.error.is_some() || (self.latest.is_some() && self.parts.is_empty() && self.restart_at().is_none())
    }

    /// Returns when it starts again. The other servers answer first, so that none is left blocked.
    fn restart_at(&self) -> Option<u64> {
        let is_waiting = self.parts.is_empty() && self.error.is_none();
        if is_waiting { self.retry.as_ref()?.at } else { None }
    }

    fn restart_if_due(&mut self, now: u64) {
        if self.restart_at().is_some_and(|at| at <= now)
            && let Some(retry) = &mut self.retry
        {
            retry.at = None;
            self.latest = None;
            self.counts.clear();
        }
    }

    /// Records its timeout, and returns the error. `sends` has the connection of each send.
    fn time_out(&self, cx: &mut Context<'_>, sends: &BTreeMap<u64, usize>) -> Error {
        let index = self.parts.iter().find_map(|part| sends.get(&part.send?));
        let Connection { address, queue, .. } = &cx.connections[index.copied().unwrap_or(cx.connections.shared())];
        let is_sent = index.is_some() && queue.shared_wait().is_some_and(|send| queue.is_sent(send));
        let (server, is_sent, cause) = match &self.retry {
            Some(retry) if !is_sent || retry.at.is_some() => (&retry.server, false, retry.cause.clone()),
            _ => (address, is_sent, None),
        };
        let error = Error::timed_out(self.pending.name, server.clone(), is_sent);
        let error = error.with_cause(cause);
        cx.outbox.record_timeout(Some(server), self.pending.name, &error);
        error
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct SharedWaits {
    pub(crate) writes: Writes,
    calls: Vec<Wait>,
    /// The connection of each send in flight.
    sends: BTreeMap<u64, usize>,
    last_send: u64,
}

/// Returns the error with which a server that is no primary has ended or refused a `WAIT`.
pub(crate) fn replica_error(reply: &View<'_>) -> Option<String> {
    let error = String::from_utf8_lossy(error_text(reply)?);
    let is_unblocked = Redirect::parse(error.as_bytes()) == Some(Redirect::Unblocked);
    (is_unblocked || error.contains("cannot be used with replica")).then(|| error.into_owned())
}

/// Returns the oldest write that may still be answered on a shared connection.
fn oldest_write(cx: &Context<'_>) -> u64 {
    let queued = cx
        .connections
        .iter()
        .filter(|other| other.purpose == Purpose::Shared)
        .flat_map(Connection::requests);
    let routed = cx.cluster.iter().flat_map(|cluster| cluster.routed.requests());
    let writes = queued
        .chain(routed)
        .filter(|pending| pending.may_write && !pending.may_block);
    writes.map(|pending| pending.request).min().unwrap_or(u64::MAX)
}

impl SharedWaits {
    pub(crate) fn submit(&mut self, cx: &mut Context<'_>, pending: PendingRequest, argv: &[&[u8]]) {
        let mut command = Vec::new();
        write_command(argv, &mut command);
        let numbers = argv
            .iter()
            .take(argv.len() - 1)
            .filter_map(|word| str::from_utf8(word).ok()?.parse().ok());
        let links = cx
            .cluster
            .as_mut()
            .and_then(|cluster| cluster.pipelines.written(&pending));
        self.calls.push(Wait {
            pending: PendingRequest {
                queued_at: cx.now,
                ..pending
            },
            command,
            wanted: numbers.collect(),
            counts: Vec::new(),
            links: links.cloned().unwrap_or_default(),
            latest: None,
            parts: Vec::new(),
            error: None,
            retry: None,
            outage_start: cx.now,
        });
        if cx.map().is_some_and(|map| map.nodes().is_empty()) {
            cx.refresh_map();
        }
    }

    pub(crate) fn cancel(&mut self, request: u64) -> Option<PendingRequest> {
        let position = self.calls.iter().position(|call| call.pending.request == request)?;
        Some(self.calls.remove(position).pending)
    }

    pub(crate) fn extend_deadlines(&mut self, until: u64) {
        for call in &mut self.calls {
            call.pending.deadline = call.pending.deadline.max(until);
        }
    }

    pub(crate) fn contains(&self, request: u64) -> bool {
        self.calls.iter().any(|call| call.pending.request == request)
    }

    pub(crate) fn len(&self) -> usize {
        self.calls.len()
    }

    #[inline]
    pub(crate) fn is_idle(&self) -> bool {
        self.calls.is_empty() && self.sends.is_empty()
    }

    /// Starts, sends and ends calls. Returns a connection to close, because it is blocked for no caller.
    pub(crate) fn advance(&mut self, cx: &mut Context<'_>) -> Option<usize> {
        self.calls.iter_mut().for_each(|call| call.restart_if_due(cx.now));
        self.start_ready(cx);
        self.finish(cx);
        for (&send, &index) in self.sends.iter() {
            if self
                .detach_at(cx.connections, send, index)
                .is_some_and(|at| at <= cx.now)
            {
                cx.connections.detach(index, cx.now);
            }
        }
        self.send_parts(cx);
        // A sibling takes over the record of its writes.
        let is_surplus =
            |index: usize| cx.connections[index].is_dedicated() && sibling(cx.connections, index).is_some();
        self.sends
            .iter()
            .find(|(send, index)| !self.has_caller(**send) && is_surplus(**index))
            .map(|(_, index)| *index)
    }

    pub(crate) fn callers(&self, send: u64) -> impl Iterator<Item = u64> {
        self.calls
            .iter()
            .filter_map(move |call| call.part_of(send).map(|_| call.pending.request))
    }

    pub(crate) fn has_caller(&self, send: u64) -> bool {
        self.callers(send).next().is_some()
    }

    fn start_ready(&mut self, cx: &mut Context<'_>) {
        let awaits_map = cx
            .cluster
            .as_ref()
            .is_some_and(|cluster| cluster.map().nodes().is_empty() && cluster.topology.is_fetching());
        if awaits_map || self.calls.iter().all(|call| call.latest.is_some()) {
            return;
        }
        let primaries = cx
            .cluster
            .as_deref()
            .map_or_else(|| [cx.config.servers.first().clone()].into(), Cluster::primaries);
        let mut written = BTreeSet::new();
        if cx.cluster.is_some() {
            written.extend(writers(cx.connections).map(|other| other.address.clone()));
        }
        // A primary that imports its first slot is in no map.
        let is_replaced =
            |node: &&Address| !primaries.contains(node) && cx.map().is_some_and(|map| map.find_address(node).is_some());
        for server in Vec::from_iter(written.iter().filter(is_replaced).cloned()) {
            self.primary_replaced(cx.connections, &server);
            written.remove(&server);
        }
        let written = Vec::from_iter(written);
        let oldest = oldest_write(cx);
        for call in self.calls.iter_mut().filter(|call| call.latest.is_none()) {
            let servers = match (&call.links[..], &cx.cluster) {
                (_, Some(cluster)) if primaries.is_empty() => Err(cluster.no_map_error(cx.config, cx.now)),
                ([], _) if oldest < call.pending.request || self.writes.may_recover(cx.connections) => continue,
                ([], _) => self
                    .writes
                    .check(call.pending.queued_at)
                    .map(|()| if written.is_empty() { &primaries } else { &written }.clone()),
                (links, _) => {
                    let servers = links
                        .iter()
                        .map(|link| Some(cx.connections[cx.connections.index_of(*link).ok()?].address.clone()));
                    servers
                        .collect::<Option<_>>()
                        .ok_or_else(|| Error::Unconfirmed("their connection has ended".into()))
                }
            };
            call.latest = Some(self.writes.latest());
            match servers {
                Ok(servers) => call.parts.extend(servers.into_iter().map(|server| Part {
                    server,
                    send: None,
                    required: 0,
                })),
                Err(error) => call.error = Some(Err(error)),
            }
        }
    }

    /// Sends the parts whose shared connection has no `WAIT` in flight.
    fn send_parts(&mut self, cx: &mut Context<'_>) {
        // For each connection: the send, its first call, and whether a pipeline needs a barrier.
        let mut batches: BTreeMap<usize, (u64, &Wait, bool)> = BTreeMap::new();
        let mut assigned = Vec::new();
        for (position, call) in self.calls.iter().enumerate() {
            for (number, part) in call.parts.iter().enumerate().filter(|(_, part)| part.send.is_none()) {
                let index = match cx.cluster {
                    Some(_) => cx.connections.node(part.server.clone(), false, false),
                    None => cx.connections.shared(),
                };
                if self.sends.values().any(|busy| *busy == index) {
                    continue;
                }
                self.last_send += 1;
                let (send, first, is_forced) = batches.entry(index).or_insert((self.last_send, call, false));
                if first.command == call.command {
                    let is_here = |other: usize| other == index || cx.connections[other].address != part.server;
                    let is_spread = !call
                        .links
                        .iter()
                        .all(|link| cx.connections.index_of(*link).is_ok_and(is_here));
                    *is_forced |= is_spread;
                    assigned.push((position, number, *send, is_spread));
                }
            }
        }
        let mut required = BTreeMap::new();
        for (&index, &(send, call, is_forced)) in batches.iter() {
            // A name may lead to another server by the time that a second connection is needed.
            if self.writes.latest() > 0 && matches!(cx.config.servers, Servers::One(_)) {
                cx.request_server_id(index);
            }
            required.insert(send, self.writes.cover(cx, index, is_forced));
            let pending = PendingRequest {
                name: call.pending.name,
                may_block: true,
                blocks_ms: call.pending.blocks_ms,
                is_fence: true,
                ..PendingRequest::internal(RequestKind::Wait(send))
            };
            cx.push_bytes(index, pending, &call.command);
            self.sends.insert(send, index);
        }
        for (position, number, send, is_spread) in assigned {
            let call = &mut self.calls[position];
            call.parts[number].send = Some(send);
            call.parts[number].required = match call.links[..] {
                [] => required.get(&send).copied(),
                _ if is_spread => call.latest,
                _ => None,
            }
            .unwrap_or(0);
        }
    }

    /// Returns when a send has held up other callers for too long.
    fn detach_at(&self, connections: &Connections, send: u64, index: usize) -> Option<u64> {
        let connection = &connections[index];
        let is_shared = connection.is_established() && !connection.is_dedicated() && !connection.is_retired;
        let first = connection
            .queue
            .first()
            .filter(|first| is_shared && first.is_shared_wait() && connection.queue.is_sent(first))?;
        let mut unsent = self
            .calls
            .iter()
            .flat_map(|call| &call.parts)
            .filter(|part| part.send.is_none());
        let is_wanted =
            connection.queue.has_unsent() || unsent.any(|part| connections.leads_to(connection, &part.server));
        is_wanted.then(|| {
            first
                .queued_at
                .saturating_add(MAX_DELAY_MS * u64::from(self.has_caller(send)))
        })
    }

    pub(crate) fn next_tick_ms(&self, connections: &Connections) -> Option<u64> {
        let deadlines = self
            .calls
            .iter()
            .map(|call| call.pending.deadline.min(call.restart_at().unwrap_or(u64::MAX)))
            .filter(|at| *at < u64::MAX);
        deadlines
            .chain(
                self.sends
                    .iter()
                    .filter_map(|(send, index)| self.detach_at(connections, *send, *index)),
            )
            .min()
    }

    /// Handles the last reply of a connection, which answers a send.
    pub(crate) fn replied(&mut self, cx: &mut Context<'_>, random: &mut Random, index: usize, send: u64) {
        self.sends.remove(&send);
        let connection = &cx.connections[index];
        let (server, reply) = (
            connection.address.clone(),
            connection.reply().map_or(Value::Null, |reply| reply.to_value()),
        );
        if let Some(error) = connection.reply().and_then(|reply| replica_error(&reply)) {
            let has_blocked = Redirect::parse(error.as_bytes()) == Some(Redirect::Unblocked);
            self.primary_replaced(cx.connections, &server);
            // Only a new slot map shows which primaries remain to be asked.
            if cx.cluster.is_some() {
                for call in &mut self.calls {
                    if has_blocked && call.part_of(send).is_some() {
                        call.outage_start = cx.now;
                    }
                }
                return self.retry(cx, random, send, &server, Some(&error));
            }
            for call in self.calls.iter_mut().filter(|call| call.part_of(send).is_some()) {
                call.error
                    .get_or_insert_with(|| self.writes.check(call.pending.queued_at).map(|()| reply.clone()));
            }
            return;
        }
        let is_elsewhere = |other: &Connection| {
            other.socket.link != connection.socket.link
                && cx.connections.leads_to(other, &server)
                && !is_same_server(connection, other)
        };
        let mut loss = writers(cx.connections)
            .any(is_elsewhere)
            .then(|| format!("{server} is not the primary that answered them"));
        let numbers = core::iter::once(&reply).chain(reply.items());
        let counts = Vec::from_iter(numbers.filter_map(|value| match value {
            Value::Integer(count) => Some(*count),
            _ => None,
        }));
        let is_replaced = loss.is_some();
        for call in &mut self.calls {
            while let Some(part) = call.part_of(send).map(|position| call.parts.swap_remove(position)) {
                if counts.is_empty() {
                    call.error = Some(Ok(reply.clone()));
                } else if let Some(reason) = connection
                    .socket
                    .writes
                    .gap(part.required)
                    .or_else(|| if is_replaced { loss.clone() } else { None })
                {
                    call.error = Some(Err(Error::Unconfirmed(reason.clone())));
                    loss = Some(reason);
                }
                call.counts.resize(counts.len(), i64::MAX);
                call.counts
                    .iter_mut()
                    .zip(&counts)
                    .for_each(|(least, count)| *least = (*least).min(*count));
            }
        }
        if let Some(reason) = loss {
            self.lose(cx.connections, &server, reason, true);
        }
    }

    /// Call this when a send will get no reply.
    pub(crate) fn send_failed(&mut self, send: u64, error: &Error) {
        self.sends.remove(&send);
        for call in self.calls.iter_mut().filter(|call| call.part_of(send).is_some()) {
            call.error.get_or_insert_with(|| Err(error.clone()));
        }
    }

    /// Lets the calls of a send that has reached no primary start again. The first retry has no backoff.
    pub(crate) fn retry(
        &mut self,
        cx: &Context<'_>,
        random: &mut Random,
        send: u64,
        server: &Address,
        cause: Option<&str>,
    ) {
        self.sends.remove(&send);
        for call in self.calls.iter_mut().filter(|call| call.part_of(send).is_some()) {
            call.parts.retain(|part| part.send != Some(send));
            let waited_ms = cx.now.saturating_sub(call.outage_start);
            if call.pending.deadline == u64::MAX && call.retry.is_some() && cx.config.is_outage_too_long(waited_ms) {
                call.pending.deadline = cx.now;
            }
            let backoff = call.pending.tries.checked_sub(1).map_or(0, |failures| {
                random.backoff(cx.config.backoff_ms, cx.config.max_backoff_ms, failures)
            });
            call.pending.tries = call.pending.tries.saturating_add(1);
            call.retry = Some(Retry {
                server: server.clone(),
                cause: cause.map(Into::into),
                at: Some(cx.now.saturating_add(backoff)),
            });
        }
    }

    /// Call this before a socket is discarded.
    pub(crate) fn socket_closed(&mut self, connections: &mut Connections, index: usize) {
        let is_lost = Writes::is_lost_with(connections, index);
        self.writes.count_orphans(&connections[index], is_lost);
        if is_lost {
            let server = connections[index].address.clone();
            self.lose(
                connections,
                &server,
                format!("the connection to {server} has ended since; a WAIT in a pipeline needs only its own writes"),
                false,
            );
        }
    }

    pub(crate) fn primary_replaced(&mut self, connections: &mut Connections, server: &Address) {
        self.lose(connections, server, format!("{server} is no longer a primary"), true);
    }

    fn lose(&mut self, connections: &mut Connections, server: &Address, reason: String, is_replaced: bool) {
        let error = Error::Unconfirmed(reason);
        let is_unconfirmed = self.writes.lose(connections, server, &error, is_replaced);
        for call in &mut self.calls {
            // An unsent part may use the next socket, which does not cover even the confirmed writes.
            let has_unsent = call.parts.iter().any(|part| part.send.is_none());
            let is_concerned = match call.links[..] {
                [] => (is_unconfirmed || has_unsent) && self.writes.check(0).is_err(),
                _ => call.parts.iter().any(|part| part.server == *server),
            };
            if is_concerned {
                call.error.get_or_insert_with(|| Err(error.clone()));
            }
        }
    }

    fn finish(&mut self, cx: &mut Context<'_>) {
        let now = cx.now;
        for call in self
            .calls
            .extract_if(.., |call| call.is_complete() || call.pending.deadline <= now)
        {
            let result = if call.is_complete() {
                call.error.unwrap_or_else(|| {
                    let is_met = call
                        .counts
                        .iter()
                        .zip(&call.wanted)
                        .all(|(count, wanted)| count >= wanted);
                    if is_met && call.links.is_empty() && call.wanted.iter().any(|count| *count > 0) {
                        self.writes.confirm(call.latest.unwrap_or(0));
                    }
                    Ok(match call.counts[..] {
                        [count] => Value::Integer(count),
                        _ => Value::Array(call.counts.iter().copied().map(Value::Integer).collect()),
                    })
                })
            } else {
                Err(call.time_out(cx, &self.sends))
            };
            if let Some(cluster) = &mut cx.cluster {
                cluster.pipelines.finished(&call.pending);
            }
            match (result, &mut cx.cluster) {
                (Ok(reply), _) => cx.outbox.push(Queued::reply(call.pending.request, &reply)),
                (Err(error), Some(cluster)) => cluster.fail(&call.pending, error, cx.outbox),
                (Err(error), None) => cx.outbox.fail(&call.pending, error),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::context::fixture::{Fixture, request};

    #[test]
    fn identical_waits_share_a_send_and_a_different_one_uses_the_next_connection() {
        let (mut fixture, mut waits) = (Fixture::new("redis://a"), SharedWaits::default());
        for (id, command) in (1..).zip(["WAIT 2 0", "WAIT 1 0", "WAIT 2 0"]) {
            let (pending, argv) = request(id, command);
            waits.submit(&mut fixture.cx(), pending, &argv);
        }
        for expected in ["WAIT 2 0", "WAIT 1 0"] {
            waits.advance(&mut fixture.cx());
            assert_eq!(fixture.send(fixture.connections.shared()), expected);
            fixture.now += MAX_DELAY_MS;
        }
        fixture.receive(0, ":2\r\n");
        waits.replied(&mut fixture.cx(), &mut Random::new(0), 0, 1);
        waits.advance(&mut fixture.cx());
        assert_eq!((fixture.outbox.count_outcomes(), waits.len()), (2, 1));
    }
}
