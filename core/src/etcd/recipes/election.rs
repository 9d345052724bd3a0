//! Leader election: candidates form a queue, and the first is the leader. Any client can read the leader's value.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::call::{CallFailure, Caller};
use super::output::{Failure, Output};
use super::queue::{QueueEntry, ReadHead, Step, ValueUpdate};
use super::session::Session;
use super::watchdog::Watchdog;
use crate::added::Added;
use crate::etcd::api::message::LeaderKey;
use crate::etcd::api::{
    Compare, Error, Event, EventType, KeyValue, RangeRequest, Request, Response, SortOrder, SortTarget,
    WatchCreateRequest, WatchResponse, prefix_end,
};

/// A candidate in a named leader election. It is driven like a [`Mutex`](super::Mutex).
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Election {
    name: Vec<u8>,
    #[cfg_attr(feature = "serde", serde(rename = "place"))]
    pub(super) entry: QueueEntry,
    /// The caller for proclamations.
    caller: Caller,
    outputs: VecDeque<Output>,
}

impl Election {
    /// Creates a candidate that uses a lease kept alive elsewhere. It sends nothing yet. With lease ID 0, a campaign
    /// fails.
    pub fn new(name: &[u8], lease: i64) -> Self {
        Self::with_entry(name, QueueEntry::new(name, lease, ReadHead::No))
    }

    /// Creates a candidate that owns a session, which runs from campaigning until resigning. If the session already has
    /// a lease, the candidate uses it.
    pub fn with_session(name: &[u8], session: Session) -> Self {
        Self::with_entry(name, QueueEntry::with_session(name, session, ReadHead::No))
    }

    fn with_entry(name: &[u8], entry: QueueEntry) -> Self {
        Self {
            name: name.into(),
            entry,
            caller: Caller::with_odd_ids(),
            outputs: VecDeque::new(),
        }
    }

    /// Sets the watch idle timeout in milliseconds. After waiting this long, the candidate reads the queue again, in
    /// case its watch is dead. Default 30,000.
    pub fn set_patience_ms(&mut self, milliseconds: u64) {
        self.entry.set_timeout(milliseconds);
    }

    /// Resumes leadership after a restart, from a saved [`leader_key`](Self::leader_key). If its lease ID is 0, the
    /// result is not a leader.
    pub fn resume(leader: LeaderKey) -> Self {
        let mut election = Self::new(&leader.name, leader.lease);
        election.entry.resume(leader.key, leader.rev);
        election
    }

    /// Joins the election with a value. [`Output::Elected`] follows when this candidate wins.
    pub fn campaign(&mut self, value: &[u8]) {
        self.entry.join(value, false);
    }

    /// Updates the leader's value without a new election. Emits [`Output::Proclaimed`], or [`Output::NotLeader`].
    pub fn proclaim(&mut self, value: &[u8]) {
        if !self.is_leader() {
            return self.outputs.push_back(Output::NotLeader);
        }
        self.entry.set_value(value);
        self.update_value();
    }

    fn update_value(&mut self) {
        let call = self.caller.call(Request::Txn(self.entry.put_if_own()));
        self.outputs.push_back(Output::Call(call));
    }

    fn lose_leadership(&mut self) {
        self.entry.reset();
        self.outputs.push_back(Output::NotLeader);
    }

    /// Gives up leadership, or withdraws the candidacy.
    pub fn resign(&mut self) {
        self.entry.leave();
    }

    /// Handles the result of the [`Output::Call`] with this `id`. The result of a superseded call is ignored.
    /// `now` is in milliseconds.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        if !Caller::is_odd(id) {
            return self.entry.answer(id, answer, now);
        }
        self.entry.expire(now);
        match self.caller.handle_result(id, answer, now) {
            Some(Ok(Response::Txn(_))) if !self.is_leader() => self.outputs.push_back(Output::NotLeader),
            Some(Ok(Response::Txn(response))) => match self.entry.handle_value_update(&response) {
                ValueUpdate::Stored(revision) => self.outputs.push_back(Output::Proclaimed { revision }),
                ValueUpdate::Retry => self.update_value(),
                ValueUpdate::Gone => self.lose_leadership(),
            },
            Some(Err(Error::LeaseNotFound)) => self.lose_leadership(),
            Some(Err(error)) => self.outputs.push_back(Output::Failed(error.into())),
            _ => {}
        }
    }

    /// Handles a response on the stream of the latest [`Output::Watch`].
    pub fn watched(&mut self, response: &WatchResponse) {
        self.entry.watched(response);
    }

    /// Call this when the watch stream breaks or cannot be opened.
    pub fn watch_lost(&mut self) {
        self.entry.watch_lost();
    }

    /// Call this when the lease's session has ended, or may have. Leadership or candidacy is lost.
    pub fn session_ended(&mut self) {
        self.entry.session_ended();
    }

    /// Advances the clock to `now`, in milliseconds, and handles the timers that are due.
    pub fn tick(&mut self, now: u64) {
        self.entry.tick(now);
        if let Some(call) = self.caller.due(now) {
            self.outputs.push_back(Output::Call(call));
        }
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        self.entry
            .next_tick_ms()
            .into_iter()
            .chain(self.caller.next_tick_ms())
            .min()
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        if let Some(output) = self.outputs.pop_front() {
            return Some(output);
        }
        Some(match self.entry.poll()? {
            Step::Call(call) => Output::Call(call),
            Step::Watch(request) => Output::Watch(request),
            Step::EndWatch => Output::EndWatch,
            Step::First { revision, .. } => Output::Elected {
                leader: self.leader_key(),
                revision,
            },
            Step::Left => Output::Resigned,
            Step::Failed(error) => Output::Failed(error),
        })
    }

    /// Returns the request of the call with this `id`, if it is still pending.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.entry.asked(id).or_else(|| self.caller.asked(id))
    }

    /// Returns whether the last request was rejected for a missing or invalid auth token, and needs a new one.
    pub fn needs_token(&self) -> bool {
        self.entry.needs_token() || self.caller.needs_token()
    }

    /// Returns whether this candidate is the leader, as far as it knows.
    pub fn is_leader(&self) -> bool {
        self.entry.is_first()
    }

    /// Returns the key that identifies this candidate as the leader, now or once it is elected.
    pub fn leader_key(&self) -> LeaderKey {
        LeaderKey {
            name: self.name.clone(),
            key: self.entry.key.clone(),
            rev: self.entry.token,
            lease: self.entry.lease,
        }
    }

    /// Returns a transaction comparison that holds only while this candidate is the leader.
    pub fn guard(&self) -> Compare {
        self.entry.guard()
    }

    /// Returns the comparison that this client's key still exists, while it is in the queue.
    pub(crate) fn presence(&self) -> Option<Compare> {
        self.entry.presence()
    }

    /// Returns a hash of the state, which is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }
}

/// A client that follows the leader of an election without being a candidate.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Observer {
    prefix: Vec<u8>,
    leader: Option<KeyValue>,
    /// Whether a leader, or the absence of one, has been reported yet.
    #[cfg_attr(feature = "serde", serde(rename = "known"))]
    has_reported: bool,
    caller: Caller,
    outputs: VecDeque<Output>,
    #[cfg_attr(feature = "serde", serde(default))]
    #[cfg_attr(feature = "serde", serde(rename = "silence"))]
    watchdog: Added<Watchdog>,
    /// Whether the observer stopped after a permanent error.
    #[cfg_attr(feature = "serde", serde(default))]
    failed: Added<bool>,
}

impl Observer {
    /// Creates an observer of the election `name`. It starts immediately.
    pub fn new(name: &[u8]) -> Self {
        let mut observer = Self {
            prefix: [name, b"/"].concat(),
            leader: None,
            has_reported: false,
            caller: Caller::default(),
            outputs: VecDeque::new(),
            watchdog: Added::default(),
            failed: Added::default(),
        };
        observer.read_leader();
        observer
    }

    /// Sets the watch idle timeout in milliseconds. After watching this long, the observer reads the leader again, in
    /// case its watch is dead. Default 30,000.
    pub fn set_patience_ms(&mut self, milliseconds: u64) {
        self.watchdog.set_timeout(milliseconds);
    }

    fn read_leader(&mut self) {
        let first = RangeRequest {
            key: self.prefix.clone(),
            range_end: prefix_end(&self.prefix),
            limit: 1,
            sort_order: SortOrder::Ascend,
            sort_target: SortTarget::Create,
            ..RangeRequest::default()
        };
        let call = self.caller.call(Request::Range(first));
        self.outputs.push_back(Output::Call(call));
    }

    fn report(&mut self, leader: Option<KeyValue>) {
        if !core::mem::replace(&mut self.has_reported, true) || leader != self.leader {
            self.leader.clone_from(&leader);
            self.outputs.push_back(Output::Leader { kv: leader });
        }
    }

    /// Handles the result of the [`Output::Call`] with this `id`. The result of a superseded call is ignored.
    /// `now` is in milliseconds.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        let response = match self.caller.handle_result(id, answer, now) {
            Some(Ok(Response::Range(response))) => response,
            Some(Err(error)) => {
                self.failed.0 = true;
                return self.outputs.push_back(Output::Failed(error.into()));
            }
            _ => return,
        };
        let leader = response.kvs.into_iter().next();
        if let Some(data) = leader.as_ref().filter(|leader| leader.lease == 0) {
            self.failed.0 = true;
            return self
                .outputs
                .push_back(Output::Failed(Failure::KeyWithoutLease(data.key.to_vec())));
        }
        // Watch the leader's key for a new value or its deletion. Without a leader, watch for any candidate.
        let (key, range_end) = match &leader {
            Some(leader) => (leader.key.to_vec(), Vec::new()),
            None => (self.prefix.clone(), prefix_end(&self.prefix)),
        };
        self.report(leader);
        self.watchdog.start(now);
        self.outputs.push_back(Output::Watch(WatchCreateRequest {
            key,
            range_end,
            start_revision: response.header.revision.saturating_add(1),
            ..WatchCreateRequest::default()
        }));
    }

    /// Handles a response on the stream of the latest [`Output::Watch`].
    pub fn watched(&mut self, response: &WatchResponse) {
        if response.canceled {
            return self.watch_lost();
        }
        if response.created {
            self.watchdog.reset_backoff();
        }
        let of_leader = |event: &&Event| self.leader.as_ref().is_some_and(|leader| leader.key == event.kv.key);
        let last = response.events.iter().rfind(of_leader);
        match last {
            Some(event) if event.kind == EventType::Put => self.report(Some(event.kv.clone())),
            None if response.events.is_empty() => {}
            _ => self.read_leader(),
        }
    }

    /// Call this when the watch stream breaks or cannot be opened.
    pub fn watch_lost(&mut self) {
        if self.is_watching() && self.watchdog.record_failure() {
            self.read_leader();
        }
    }

    /// Advances the clock to `now`, in milliseconds, and handles the timers that are due.
    pub fn tick(&mut self, now: u64) {
        if let Some(call) = self.caller.due(now) {
            self.outputs.push_back(Output::Call(call));
        }
        if self.is_watching() && self.watchdog.has_expired(now) {
            self.read_leader();
        }
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        match self.is_watching() {
            true => Some(self.watchdog.next_tick_ms()),
            false => self.caller.next_tick_ms(),
        }
    }

    fn is_watching(&self) -> bool {
        !self.caller.is_pending() && !*self.failed
    }

    /// Returns whether the last request was rejected for a missing or invalid auth token, and needs a new one.
    pub fn needs_token(&self) -> bool {
        self.caller.needs_token()
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// Returns the request of the call with this `id`, if it is still pending.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.caller.asked(id)
    }

    /// Returns the last known leader's key and value, or `None` if no leader is known.
    pub fn leader(&self) -> Option<&KeyValue> {
        self.leader.as_ref()
    }

    /// Returns a hash of the state, which is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }
}
