//! With `fail_fast`: the servers whose last connection attempt failed. The client tries them in the background.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::client::connections::command_queue::{PendingRequest, RequestKind};
use crate::client::connections::connection::{Connection, Purpose};
use crate::client::context::Context;
use crate::client::reports::error::Error;
use crate::cluster::Address;

/// The least time in milliseconds between two background attempts. A connection's own backoff may be longer.
const RETRY_MS: u64 = 250;
/// The milliseconds after its last caller at which an outage is forgotten. The next caller then waits for an attempt.
const FORGET_MS: u64 = 60_000;
/// A timer that is this many milliseconds late shows that the driver has paused, and with it the background attempts.
const PAUSE_MS: u64 = 500;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Target {
    /// The only server, or the master that sentinels name.
    Primary,
    /// With Sentinel, any server that may answer reads.
    Reader,
    Node(Address),
}

impl Target {
    /// Returns `None` for a connection that carries no ordinary commands.
    pub(crate) fn of(connection: &Connection, is_cluster: bool) -> Option<Self> {
        match connection.purpose {
            Purpose::Node { .. } | Purpose::Session(_) if is_cluster => Some(Self::Node(connection.address.clone())),
            Purpose::Shared | Purpose::Dedicated | Purpose::Session(_) if !is_cluster => Some(Self::Primary),
            Purpose::Reader => Some(Self::Reader),
            _ => None,
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Outages {
    /// Each one's latest error, and when it last had a caller.
    all: BTreeMap<Target, (Error, u64)>,
    retry_at: u64,
    resumed_at: Option<u64>,
}

impl Outages {
    pub(crate) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Forgets all outages if the driver has paused.
    fn notice_pause(&mut self, now: u64) {
        if self.next_tick_ms().is_some_and(|at| now.saturating_sub(at) > PAUSE_MS) {
            self.all = BTreeMap::new();
            self.resumed_at = Some(now);
        }
    }

    /// Records the failure of an attempt that began at `since`, unless a pause may have caused it.
    pub(crate) fn begin(&mut self, target: Target, error: Error, since: u64, now: u64) {
        self.notice_pause(now);
        if Some(since.saturating_add(PAUSE_MS)) < self.resumed_at {
            return;
        }
        if self.is_empty() {
            self.retry_at = now.saturating_add(RETRY_MS);
        }
        let wanted_at = self.all.get(&target).map_or(now, |(_, at)| *at);
        self.all.insert(target, (error, wanted_at));
    }

    pub(crate) fn end(&mut self, target: &Target) {
        self.all.remove(target);
    }

    /// Records that a caller needs the target, and returns the error if that is down.
    pub(crate) fn refuse(&mut self, target: &Target, now: u64) -> Option<Error> {
        self.notice_pause(now);
        let (error, wanted_at) = self.all.get_mut(target)?;
        *wanted_at = now;
        Some(error.clone())
    }

    pub(crate) fn next_tick_ms(&self) -> Option<u64> {
        (!self.is_empty()).then_some(self.retry_at)
    }

    /// Queues a `PING` for each target if that is due, which opens its connection.
    pub(crate) fn tick(&mut self, cx: &mut Context<'_>) {
        self.notice_pause(cx.now);
        if self.next_tick_ms().is_none_or(|at| at > cx.now) {
            return;
        }
        self.retry_at = cx.now.saturating_add(RETRY_MS);
        for (target, wanted_at) in Vec::from_iter(self.all.iter().map(|(target, (_, at))| (target.clone(), *at))) {
            let index = match &target {
                Target::Primary => cx.connections.shared(),
                Target::Reader => cx.connections.reader(),
                Target::Node(node) => cx.connections.node(node.clone(), false, false),
            };
            let connection = &cx.connections[index];
            // An attempt in progress would begin a forgotten outage again.
            let is_idle = connection.queue.is_empty() && connection.socket.link.is_none();
            if connection.is_established() || (is_idle && cx.now.saturating_sub(wanted_at) >= FORGET_MS) {
                self.end(&target);
            } else if is_idle {
                cx.push(index, PendingRequest::internal(RequestKind::Ping), &[b"PING"]);
            }
        }
    }
}
