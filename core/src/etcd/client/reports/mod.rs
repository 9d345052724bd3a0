//! What a client tells its operator: events, statistics, and the names and members of operations for spans.

mod events;
mod stats;

use alloc::collections::VecDeque;

pub use events::{Event, EventKind};
pub use stats::Stats;

use super::{ClusterClient, IdMap, Message, OperationId};
use crate::etcd::api::Request;
use crate::etcd::recipes::Client;

/// The number of unread events at which the oldest is dropped.
const MAX_EVENTS: usize = 1_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Reports {
    events: VecDeque<Event>,
    /// The counters. The gauges stay 0.
    pub(super) stats: Stats,
    /// The calls that have a span, each with the endpoint that has last got it.
    peers: IdMap<Option<u32>>,
}

impl Reports {
    /// Queues an event. One fault of many calls gives one event.
    pub(super) fn emit(&mut self, event: Event) {
        if self.events.iter().rev().take(2).any(|recent| *recent == event) && is_of_calls(event.kind) {
            return;
        }
        if self.events.len() == MAX_EVENTS {
            self.events.pop_front();
        }
        self.events.push_back(event);
    }

    pub(super) fn record_peer(&mut self, id: OperationId, endpoint: u32) {
        if let Some(peer) = self.peers.get_mut(&id) {
            *peer = Some(endpoint);
        }
    }
}

impl ClusterClient {
    /// Returns the next event for the program's log and listeners. Only the latest 1,000 are kept.
    pub fn take_event(&mut self) -> Option<Event> {
        self.reports.events.pop_front()
    }

    /// Returns the statistics.
    pub fn stats(&self) -> Stats {
        Stats {
            in_flight: self.calls.of_users(),
            leases: self
                .recipes
                .count(|recipe| recipe.any_session().is_some_and(|it| it.is_valid(self.now))),
            watches: self
                .recipes
                .count(|recipe| matches!(recipe, Client::WatchTracker(_) | Client::Observer(_))),
            ..self.reports.stats
        }
    }

    /// Returns the name for the span of an operation that was just started, or `None` if it is already done. The name
    /// has none of the caller's data. Call [`end_span`](Self::end_span) afterwards.
    pub fn start_span(&mut self, id: OperationId) -> Option<&'static str> {
        if let Ok(recipe) = self.recipe(id) {
            return Some(name_of_recipe(recipe));
        }
        let (name, member) = self.calls.describe(id)?;
        let peer = member.map(|member| self.members.route(member).endpoint);
        self.reports.peers.insert(id, peer);
        Some(name)
    }

    /// Returns the index of the member that has last got a call with a span, if any has.
    pub fn end_span(&mut self, id: OperationId) -> Option<u32> {
        self.reports.peers.remove(&id).flatten()
    }
}

/// Returns the name of a request's method in etcd's API.
pub(super) fn name_of(message: &Message) -> &'static str {
    let Message::Request(request) = message else {
        return "Call";
    };
    match request {
        Request::Range(_) => "Range",
        Request::Put(_) => "Put",
        Request::DeleteRange(_) => "DeleteRange",
        Request::Txn(_) => "Txn",
        Request::Compact(_) => "Compact",
        Request::LeaseGrant(_) => "LeaseGrant",
        Request::LeaseRevoke(_) => "LeaseRevoke",
        Request::LeaseTimeToLive(_) => "LeaseTimeToLive",
        Request::LeaseLeases(_) => "LeaseLeases",
        Request::HashKv(_) => "HashKV",
        Request::LeaseKeepAlive(_) => "LeaseKeepAlive",
    }
}

fn name_of_recipe(recipe: &Client) -> &'static str {
    match recipe {
        Client::Session(_) => "LeaseGrant",
        Client::Mutex(_) => "Lock",
        Client::Election(_) => "Campaign",
        Client::Observer(_) => "Observe",
        Client::Stm(_) => "STM",
        Client::WatchTracker(_) | Client::WatchCache(_) => "Watch",
        Client::Worker(_) => "Claim",
    }
}

fn is_of_calls(kind: EventKind) -> bool {
    matches!(kind, EventKind::Retry | EventKind::Timeout | EventKind::Relist)
}
