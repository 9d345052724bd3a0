//! An election: candidates queue, and whoever is first leads. Its value is there for all to see.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::call::{CallFailure, Caller};
use super::output::Output;
use super::queue::{Confirm, Place, Said, Step};
use super::session::Session;
use super::silence::Silence;
use crate::added::Added;
use crate::hash::{self, pinned};
use crate::revision::error::Error;
use crate::revision::message::{
    Compare, Event, EventType, KeyValue, LeaderKey, RangeRequest, SortOrder, SortTarget, WatchCreateRequest,
    WatchResponse,
};
use crate::revision::range::prefix_end;
use crate::revision::request::{Request, Response};

/// A candidate for a name. See [`Mutex`](super::Mutex): it works alike.
#[pinned("Election name place caller outputs")]
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Election {
    name: Vec<u8>,
    pub(super) place: Place,
    /// For what a leader says.
    caller: Caller,
    outputs: VecDeque<Output>,
}

impl Election {
    /// A candidate by a lease that somebody else keeps alive. Nothing is asked yet. Without a lease, which is 0, it cannot become one.
    pub fn new(name: &[u8], lease: i64) -> Self {
        Self::of(name, Place::new(name, lease, Confirm::No))
    }

    /// A candidate with a session of its own, which lasts as long as it is one. A lease that the session has already is taken along.
    pub fn with_session(name: &[u8], session: Session) -> Self {
        Self::of(name, Place::with_session(name, session, Confirm::No))
    }

    fn of(name: &[u8], place: Place) -> Self {
        Self {
            name: name.into(),
            place,
            caller: Caller::with_odd_ids(),
            outputs: VecDeque::new(),
        }
    }

    /// As [`Mutex::set_patience_ms`](super::Mutex::set_patience_ms).
    pub fn set_patience_ms(&mut self, milliseconds: u64) {
        self.place.set_patience(milliseconds);
    }

    /// Goes on as the leader that [`leader_key`](Self::leader_key) named: for a program that was started anew. Without a lease it leads nobody.
    pub fn resume(leader: LeaderKey) -> Self {
        let mut election = Self::new(&leader.name, leader.lease);
        election.place.resume(leader.key, leader.rev);
        election
    }

    /// Becomes a candidate with a value, and waits until it is elected.
    pub fn campaign(&mut self, value: &[u8]) {
        self.place.join(value, false);
    }

    /// Puts another value in place of the leader's.
    pub fn proclaim(&mut self, value: &[u8]) {
        if !self.is_leader() {
            return self.outputs.push_back(Output::NotLeader);
        }
        self.place.set_value(value);
        self.say();
    }

    fn say(&mut self) {
        let call = self.caller.call(Request::Txn(self.place.put_if_own()));
        self.outputs.push_back(Output::Call(call));
    }

    fn is_not_leader(&mut self) {
        self.place.is_gone();
        self.outputs.push_back(Output::NotLeader);
    }

    /// Stops to lead, or to be a candidate.
    pub fn resign(&mut self) {
        self.place.leave();
    }

    /// The answer to an [`Output::Call`]. One that came too late is passed over.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        if !Caller::is_odd(id) {
            return self.place.answer(id, answer, now);
        }
        self.place.expire(now);
        match self.caller.answered(id, answer, now) {
            Some(Ok(Response::Txn(_))) if !self.is_leader() => self.outputs.push_back(Output::NotLeader),
            Some(Ok(Response::Txn(response))) => match self.place.has_said(&response) {
                Said::Yes(revision) => self.outputs.push_back(Output::Proclaimed { revision }),
                Said::Again => self.say(),
                Said::Gone => self.is_not_leader(),
            },
            Some(Err(Error::LeaseNotFound)) => self.is_not_leader(),
            Some(Err(error)) => self.outputs.push_back(Output::Failed(error.into())),
            _ => {}
        }
    }

    /// News of the watch that was asked for last.
    pub fn watched(&mut self, response: &WatchResponse) {
        self.place.watched(response);
    }

    /// The connection of the watch is lost.
    pub fn watch_lost(&mut self) {
        self.place.watch_lost();
    }

    /// The session has ended, or must be thought to have: it leads no more.
    pub fn session_ended(&mut self) {
        self.place.session_ended();
    }

    /// The clock reads `now`.
    pub fn tick(&mut self, now: u64) {
        self.place.tick(now);
        if let Some(call) = self.caller.due(now) {
            self.outputs.push_back(Output::Call(call));
        }
    }

    /// When [`tick`](Self::tick) has something to do.
    pub fn next_tick_ms(&self) -> Option<u64> {
        self.place
            .next_tick_ms()
            .into_iter()
            .chain(self.caller.next_tick_ms())
            .min()
    }

    /// The next thing to do, or `None` when there is nothing.
    pub fn poll(&mut self) -> Option<Output> {
        if let Some(output) = self.outputs.pop_front() {
            return Some(output);
        }
        Some(match self.place.poll()? {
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

    /// The request of that number, while it has no answer.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.place.asked(id).or_else(|| self.caller.asked(id))
    }

    /// As [`Mutex::needs_token`](super::Mutex::needs_token).
    pub fn needs_token(&self) -> bool {
        self.place.needs_token() || self.caller.needs_token()
    }

    /// Whether it leads, as far as is known.
    pub fn is_leader(&self) -> bool {
        self.place.is_first()
    }

    /// The key by which it leads, or will.
    pub fn leader_key(&self) -> LeaderKey {
        LeaderKey {
            name: self.name.clone(),
            key: self.place.key.clone(),
            rev: self.place.token,
            lease: self.place.lease,
        }
    }

    /// A condition for transactions: they do nothing if it does not lead any more.
    pub fn guard(&self) -> Compare {
        self.place.guard()
    }

    /// A hash of everything that it knows, the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        hash::of_text(self)
    }
}

/// Somebody who wants to know who leads, without being a candidate.
#[pinned("Observer prefix leader known caller outputs silence failed")]
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Observer {
    prefix: Vec<u8>,
    leader: Option<KeyValue>,
    /// Whether anything was said yet.
    known: bool,
    caller: Caller,
    outputs: VecDeque<Output>,
    #[cfg_attr(feature = "serde", serde(default))]
    silence: Added<Silence>,
    /// Whether it gave up.
    #[cfg_attr(feature = "serde", serde(default))]
    failed: Added<bool>,
}

impl Observer {
    /// Observes an election from now on.
    pub fn new(name: &[u8]) -> Self {
        let mut observer = Self {
            prefix: [name, b"/"].concat(),
            leader: None,
            known: false,
            caller: Caller::default(),
            outputs: VecDeque::new(),
            silence: Added::default(),
            failed: Added::default(),
        };
        observer.look();
        observer
    }

    /// As [`Mutex::set_patience_ms`](super::Mutex::set_patience_ms).
    pub fn set_patience_ms(&mut self, milliseconds: u64) {
        self.silence.set_patience(milliseconds);
    }

    fn look(&mut self) {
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

    fn tell(&mut self, leader: Option<KeyValue>) {
        if !core::mem::replace(&mut self.known, true) || leader != self.leader {
            self.leader.clone_from(&leader);
            self.outputs.push_back(Output::Leader { kv: leader });
        }
    }

    /// The answer to an [`Output::Call`]. One that came too late is passed over.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        let response = match self.caller.answered(id, answer, now) {
            Some(Ok(Response::Range(response))) => response,
            Some(Err(error)) => {
                self.failed.0 = true;
                return self.outputs.push_back(Output::Failed(error.into()));
            }
            _ => return,
        };
        let leader = response.kvs.into_iter().next();
        // Whoever leads may say something else, or go; if nobody does, anybody may come.
        let (key, range_end) = match &leader {
            Some(leader) => (leader.key.to_vec(), Vec::new()),
            None => (self.prefix.clone(), prefix_end(&self.prefix)),
        };
        self.tell(leader);
        self.silence.begin(now);
        self.outputs.push_back(Output::Watch(WatchCreateRequest {
            key,
            range_end,
            start_revision: response.header.revision.saturating_add(1),
            ..WatchCreateRequest::default()
        }));
    }

    /// News of the watch that was asked for last.
    pub fn watched(&mut self, response: &WatchResponse) {
        if response.canceled {
            return self.watch_lost();
        }
        if response.created {
            self.silence.stands();
        }
        let of_leader = |event: &&Event| self.leader.as_ref().is_some_and(|leader| leader.key == event.kv.key);
        let last = response.events.iter().rfind(of_leader);
        match last {
            Some(event) if event.kind == EventType::Put => self.tell(Some(event.kv.clone())),
            None if response.events.is_empty() => {}
            _ => self.look(),
        }
    }

    /// The connection of the watch is lost.
    pub fn watch_lost(&mut self) {
        if self.is_watching() && self.silence.is_lost() {
            self.look();
        }
    }

    /// The clock reads `now`.
    pub fn tick(&mut self, now: u64) {
        if let Some(call) = self.caller.due(now) {
            self.outputs.push_back(Output::Call(call));
        }
        if self.is_watching() && self.silence.is_over(now) {
            self.look();
        }
    }

    /// When [`tick`](Self::tick) has something to do.
    pub fn next_tick_ms(&self) -> Option<u64> {
        match self.is_watching() {
            true => Some(self.silence.next_tick_ms()),
            false => self.caller.next_tick_ms(),
        }
    }

    fn is_watching(&self) -> bool {
        !self.caller.is_asking() && !*self.failed
    }

    /// As [`Mutex::needs_token`](super::Mutex::needs_token).
    pub fn needs_token(&self) -> bool {
        self.caller.needs_token()
    }

    /// The next thing to do, or `None` when there is nothing.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// The request of that number, while it has no answer.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.caller.asked(id)
    }

    /// Who leads, as far as is known.
    pub fn leader(&self) -> Option<&KeyValue> {
        self.leader.as_ref()
    }

    /// A hash of everything that it knows, the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        hash::of_text(self)
    }
}
