//! The outputs that wait for the driver, and the counters of what they report.

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::string::ToString;
use alloc::vec::Vec;
use core::ops::Range;

use super::command_queue::{INTERNAL, PendingRequest};
use super::connection::Connection;
use super::effects::Effects;
use super::endpoint::Endpoint;
use crate::client::reports::error::Error;
use crate::client::reports::events::{Event, EventKind, Level};
use crate::client::reports::stats::Stats;
use crate::cluster::{Address, Redirect};
use crate::command::CommandName;
use crate::resp::{Encoder, Limits, Value};

/// An output that owns its data. These are emitted before any connection is processed.
#[derive(Clone, Debug)]
pub(crate) enum Queued {
    Connect(u64, Box<Endpoint>),
    Send(u64, Vec<u8>),
    /// The link, the request and the argument's index.
    SendArgument(u64, u64, usize),
    Close(u64),
    Failed(u64, Error),
    /// An encoded reply that was cached, held back, or merged from several nodes.
    Reply(u64, Vec<u8>),
    Interrupted,
    Ended(u64),
    Invalidated(Option<Vec<u8>>),
    Event(Box<Event>),
    CredentialsNeeded,
}

impl Queued {
    pub(crate) fn reply(request: u64, reply: &Value) -> Self {
        Self::Reply(request, encoded(reply))
    }
}

pub(crate) fn encoded(reply: &Value) -> Vec<u8> {
    let mut encoder = Encoder::default();
    // It consists of decoded replies, so encoding cannot fail.
    _ = encoder.value(reply);
    encoder.take()
}

/// For bytes that have passed the configured limits already, or that the client encoded itself.
pub(crate) const UNBOUNDED: Limits = Limits {
    max_depth: None,
    max_bulk: None,
    max_line: None,
    max_elements: None,
    max_reply: None,
};

/// The least time between two events about dropped messages, in milliseconds.
const DROP_INTERVAL_MS: u64 = 1_000;

#[derive(Clone, Debug, Default)]
pub(crate) struct Outbox {
    queue: VecDeque<Queued>,
    pub(crate) effects: Effects,
    pub(crate) event_level: Option<Level>,
    /// The gauges are filled in on request.
    pub(crate) counters: Stats,
    /// The dropped messages that no event has reported, and the earliest time for the next such event.
    dropped: u64,
    drop_event_at: u64,
}

impl Outbox {
    pub(crate) fn push(&mut self, output: Queued) {
        self.queue.push_back(output);
    }

    pub(crate) fn extend(&mut self, outputs: impl IntoIterator<Item = Queued>) {
        self.queue.extend(outputs);
    }

    #[inline]
    pub(crate) fn pop(&mut self) -> Option<Queued> {
        self.queue.pop_front()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.queue.is_empty()
    }

    pub(crate) fn count_outcomes(&self) -> usize {
        self.queue
            .iter()
            .filter(|queued| matches!(queued, Queued::Reply(..) | Queued::Failed(..)))
            .count()
    }

    pub(crate) fn withdraw_replies(&mut self, requests: &Range<u64>) {
        self.queue
            .retain(|queued| !matches!(queued, Queued::Reply(request, _) if requests.contains(request)));
    }

    /// Fails a caller's request. The error also covers its earlier attempts, and the rest of its pipeline.
    pub(crate) fn fail(&mut self, pending: &PendingRequest, error: Error) {
        if pending.request != INTERNAL {
            self.push(Queued::Failed(pending.request, self.effects.widen(pending, error)));
        }
    }

    /// Emits an event if its level is enabled. `build` does not run while events are off.
    pub(crate) fn emit(&mut self, build: impl FnOnce() -> Event) {
        if let Some(lowest) = self.event_level {
            let event = build();
            self.extend((event.level >= lowest).then(|| Queued::Event(Box::new(event))));
        }
    }

    /// Reports the end of a connection's socket, before it is discarded.
    pub(crate) fn record_disconnect(&mut self, connection: &mut Connection) {
        let socket = &connection.socket;
        let has_failed = socket.is_closed || socket.has_failed;
        let kind = match socket.is_announced {
            true => EventKind::Disconnect,
            false if has_failed && !connection.is_established() => EventKind::ConnectFailed,
            false => return,
        };
        connection.was_lost |= has_failed;
        self.counters.connection_failures += u64::from(has_failed);
        self.emit(|| {
            let (level, cause) = match connection.last_failure.as_deref() {
                _ if !has_failed => (Level::Debug, "the client no longer needs this connection"),
                cause => (Level::Warning, cause.unwrap_or("connection closed")),
            };
            Event::new(kind, level, Some(&connection.address), Some(cause))
        });
    }

    /// Reports that `count` commands, of which `first` is the first, are sent again.
    pub(crate) fn record_retry(&mut self, address: &Address, first: CommandName, count: usize, cause: Option<&str>) {
        if count > 0 {
            self.counters.retries += count as u64;
            let cause = Some(cause.unwrap_or("connection lost"));
            self.emit(|| {
                let event = Event::new(EventKind::Retry, Level::Info, Some(address), cause);
                event.with_command(first).with_count(count)
            });
        }
    }

    pub(crate) fn record_redirect(&mut self, address: &Address, name: CommandName, redirect: &Redirect) {
        let (cause, slot, target) = match redirect.clone().seen_at(address) {
            Redirect::Moved { slot, address } => ("MOVED", slot, address),
            Redirect::Ask { slot, address } => ("ASK", slot, address),
            _ => return,
        };
        self.counters.redirects += 1;
        self.emit(|| Event {
            slot: Some(slot),
            target: Some(target),
            ..Event::new(EventKind::Redirect, Level::Debug, Some(address), Some(cause)).with_command(name)
        });
    }

    pub(crate) fn record_failover(&mut self, from: &Address, to: &Address) {
        self.counters.failovers += 1;
        self.emit(|| Event {
            target: Some(to.clone()),
            ..Event::new(EventKind::Failover, Level::Warning, Some(from), None)
        });
    }

    pub(crate) fn record_cache_flush(&mut self, count: usize, cause: &str) {
        if count > 0 {
            self.emit(|| Event::new(EventKind::CacheFlush, Level::Info, None, Some(cause)).with_count(count));
        }
    }

    pub(crate) fn record_timeout(&mut self, address: Option<&Address>, name: CommandName, error: &Error) {
        self.counters.timeouts += 1;
        self.emit(|| {
            let cause = match error {
                Error::WithCause { cause, .. } => cause.clone(),
                error => error.to_string(),
            };
            Event::new(EventKind::Timeout, Level::Warning, address, Some(&cause)).with_command(name)
        });
    }

    /// Counts dropped messages, and reports them if that is due.
    pub(crate) fn record_dropped(&mut self, count: u64, now: u64) {
        self.dropped = self.dropped.saturating_add(count);
        if self.next_tick_ms().is_some_and(|at| at <= now) {
            let count = Some(core::mem::take(&mut self.dropped));
            self.drop_event_at = now.saturating_add(DROP_INTERVAL_MS);
            self.emit(|| Event {
                count,
                ..Event::new(EventKind::MessagesDropped, Level::Warning, None, None)
            });
        }
    }

    pub(crate) fn next_tick_ms(&self) -> Option<u64> {
        (self.dropped > 0).then_some(self.drop_event_at)
    }
}

#[cfg(test)]
mod tests {
    use core::assert_matches;

    use super::*;

    #[test]
    fn dropped_messages_are_reported_at_once_and_then_once_a_second() {
        let mut outbox = Outbox {
            event_level: Some(Level::Warning),
            ..Outbox::default()
        };
        (0..5).for_each(|now| outbox.record_dropped(1, now));
        outbox.record_dropped(0, outbox.next_tick_ms().expect("a timer"));
        for count in [1, 4] {
            assert_matches!(outbox.pop(), Some(Queued::Event(event)) if event.count == Some(count));
        }
        assert!(outbox.is_empty() && outbox.next_tick_ms().is_none());
    }
}
