//! The queue of keys used by locks and elections. The key with the lowest create revision is first
//! (`concurrency/key.go`).
//!
//! Each client watches only its predecessor, which avoids a thundering herd. A key is deleted only if its create
//! revision still matches, so that a delayed request cannot delete a key that was created again (`Election.Resign`).

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::format;
use alloc::vec::Vec;

use super::call::{Call, CallFailure, Caller};
use super::output::{EndReason, Failure, Output};
use super::session::Session;
use super::watchdog::Watchdog;
use crate::added::Added;
use crate::etcd::api::{
    Compare, CompareTarget, DeleteRangeRequest, Error, EventType, PutRequest, RangeRequest, Request, RequestOp,
    Response, ResponseOp, SortOrder, SortTarget, TxnRequest, TxnResponse, WatchCreateRequest, WatchFilter,
    WatchResponse, prefix_end,
};

/// The lowest call ID of an entry that owns a session. The session's calls have lower IDs.
const FIRST_CALL_ID: u64 = 1 << 48;

/// An output of a queue entry.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) enum Step {
    Call(Call),
    Watch(WatchCreateRequest),
    EndWatch,
    /// The entry is first. `token` is its key's create revision, and `revision` the revision to report with it.
    First {
        token: i64,
        revision: i64,
    },
    Left,
    Failed(Failure),
}

/// Whether the request that creates the key also reads the head of the queue. Locks do this; elections do not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) enum ReadHead {
    Yes,
    No,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
enum Phase {
    /// Not in the queue.
    Out,
    /// Creating the key.
    Joining,
    /// Updating the value of a key that already existed.
    #[cfg_attr(feature = "serde", serde(rename = "Saying"))]
    UpdatingValue,
    /// Reading the predecessor.
    #[cfg_attr(feature = "serde", serde(rename = "Looking"))]
    ReadingPredecessor,
    /// Waiting for the predecessor to be deleted.
    Waiting,
    /// Checking that the entry's own key still exists.
    Confirming,
    First,
    /// Deleting the key.
    Leaving,
    /// Reading the create revision of the key to delete, which an earlier run or a request of unknown outcome may have
    /// created.
    #[cfg_attr(feature = "serde", serde(rename = "Finding"))]
    FindingOwnKey,
}

/// The action to take once the request in flight completes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
enum Next {
    #[default]
    Nothing,
    Leave,
    Join,
}

/// The result of updating the key's value.
pub(super) enum ValueUpdate {
    /// The value was stored at this revision.
    Stored(i64),
    /// The key was modified in the meantime, so the update must be retried.
    Retry,
    /// The key was deleted, or created again by another client.
    Gone,
}

#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename = "Place"))]
pub(super) struct QueueEntry {
    prefix: Vec<u8>,
    pub(super) key: Vec<u8>,
    pub(super) lease: i64,
    value: Vec<u8>,
    #[cfg_attr(feature = "serde", serde(rename = "confirm"))]
    read_head: ReadHead,
    phase: Phase,
    /// The key's create revision: its position in the queue, and the fencing token.
    pub(super) token: i64,
    /// The revision to report when the entry becomes first.
    revision: i64,
    /// Whether to leave the queue instead of waiting, as `try_lock` does.
    #[cfg_attr(feature = "serde", serde(rename = "impatient"))]
    no_wait: bool,
    caller: Caller,
    steps: VecDeque<Step>,
    #[cfg_attr(feature = "serde", serde(default))]
    next: Added<Next>,
    /// The failure to report after leaving, if an error caused the entry to leave.
    #[cfg_attr(feature = "serde", serde(default))]
    failure: Added<Option<Failure>>,
    /// The key's last known mod revision; 0 if it is unmodified since creation.
    #[cfg_attr(feature = "serde", serde(default))]
    changed: Added<i64>,
    #[cfg_attr(feature = "serde", serde(default))]
    #[cfg_attr(feature = "serde", serde(rename = "silence"))]
    watchdog: Added<Watchdog>,
    /// The session that the entry owns, if any.
    #[cfg_attr(feature = "serde", serde(default))]
    session: Added<Option<Box<Session>>>,
}

impl QueueEntry {
    /// Creates an entry that is not in the queue yet. Its key is `name/LEASE`, with the lease ID in lowercase hex.
    pub(super) fn new(name: &[u8], lease: i64, read_head: ReadHead) -> Self {
        let mut entry = Self {
            key: Vec::new(),
            prefix: [name, b"/"].concat(),
            lease: 0,
            value: Vec::new(),
            read_head,
            phase: Phase::Out,
            token: 0,
            revision: 0,
            no_wait: false,
            caller: Caller::default(),
            steps: VecDeque::new(),
            next: Added::default(),
            failure: Added::default(),
            changed: Added::default(),
            watchdog: Added::default(),
            session: Added::default(),
        };
        entry.set_lease(lease);
        entry
    }

    /// Creates an entry that owns a session, which runs from joining until leaving.
    pub(super) fn with_session(name: &[u8], session: Session, read_head: ReadHead) -> Self {
        let lease = if session.is_alive() { session.lease() } else { 0 };
        Self {
            session: Added(Some(Box::new(session))),
            caller: Caller::numbered_from(FIRST_CALL_ID),
            ..Self::new(name, lease, read_head)
        }
    }

    /// Restores the entry as first in the queue, with an existing key.
    pub(super) fn resume(&mut self, key: Vec<u8>, token: i64) {
        // A key without a lease would never expire.
        if self.lease != 0 {
            self.key = key;
            self.token = token;
            self.phase = Phase::First;
        }
    }

    pub(super) fn set_timeout(&mut self, milliseconds: u64) {
        self.watchdog.set_timeout(milliseconds);
    }

    fn set_lease(&mut self, lease: i64) {
        self.lease = lease;
        self.token = 0;
        self.changed.0 = 0;
        self.key = match lease {
            0 => Vec::new(),
            lease => [&*self.prefix, format!("{lease:x}").as_bytes()].concat(),
        };
    }

    fn call(&mut self, phase: Phase, request: Request) {
        self.phase = phase;
        let call = self.caller.call(request);
        self.steps.push_back(Step::Call(call));
    }

    /// Returns the name of the lock or the election.
    pub(super) fn name(&self) -> &[u8] {
        self.prefix.strip_suffix(b"/").unwrap_or_default()
    }

    pub(super) fn is_first(&self) -> bool {
        self.phase == Phase::First
    }

    // ---- joining

    /// Joins the queue with a value. If the key already exists, it keeps its position. `no_wait` fails instead of
    /// waiting.
    pub(super) fn join(&mut self, value: &[u8], no_wait: bool) {
        if self.lease == 0 && self.session.is_none() {
            return self.steps.push_back(Step::Failed(Failure::NoLease));
        }
        self.value = value.into();
        self.no_wait = no_wait;
        if self.phase == Phase::Joining && self.next.0 == Next::Leave {
            // The caller left and rejoined while the key was being created. Report the leave.
            self.steps.push_back(Step::Left);
        }
        self.next.0 = Next::Join;
        self.continue_join();
    }

    /// Continues a requested join, once any leave has finished and there is a lease.
    fn continue_join(&mut self) {
        if self.next.0 != Next::Join || matches!(self.phase, Phase::Leaving | Phase::FindingOwnKey) {
            return;
        }
        match self.session.as_deref_mut() {
            Some(session) if !session.is_alive() => {
                if !session.is_active() {
                    session.start_untimed();
                }
            }
            _ => {
                self.next.0 = Next::Nothing;
                self.create_key();
            }
        }
    }

    fn create_key(&mut self) {
        self.token = 0;
        let mut txn = TxnRequest {
            compare: Vec::from([self.created_at(0)]),
            success: Vec::from([RequestOp::Put(self.put(&self.value))]),
            failure: Vec::from([RequestOp::Range(self.own_key_request())]),
        };
        if self.read_head == ReadHead::Yes {
            // Read the head of the queue in the same transaction.
            let first = RequestOp::Range(self.queue_request(SortOrder::Ascend, 0));
            txn.success.push(first.clone());
            txn.failure.push(first);
        }
        self.call(Phase::Joining, Request::Txn(txn));
    }

    fn own_key_request(&self) -> RangeRequest {
        RangeRequest {
            key: self.key.clone(),
            ..RangeRequest::default()
        }
    }

    /// Returns a comparison that the key was created at `revision`; for 0, that it does not exist.
    pub(super) fn created_at(&self, revision: i64) -> Compare {
        Compare {
            key: self.key.clone(),
            target: CompareTarget::Create,
            create_revision: revision,
            ..Compare::default()
        }
    }

    /// Returns a comparison that the entry is still first. It always fails if the entry is not known to be first.
    pub(super) fn guard(&self) -> Compare {
        self.created_at(if self.is_first() { self.token } else { -1 })
    }

    /// Returns the comparison that the key still exists, while the entry waits or is first.
    pub(super) fn presence(&self) -> Option<Compare> {
        (self.is_first() || self.phase == Phase::Waiting).then(|| self.created_at(self.token))
    }

    /// Returns a read of the first or last key in the queue that was created at or before `max_create_revision`.
    fn queue_request(&self, sort_order: SortOrder, max_create_revision: i64) -> RangeRequest {
        RangeRequest {
            key: self.prefix.clone(),
            range_end: prefix_end(&self.prefix),
            limit: 1,
            sort_order,
            sort_target: SortTarget::Create,
            max_create_revision,
            ..RangeRequest::default()
        }
    }

    // ---- leaving

    /// Leaves the queue, from any position.
    pub(super) fn leave(&mut self) {
        self.next.0 = Next::Nothing;
        match self.phase {
            // Wait for the response: otherwise the delete could overtake the request that creates the key.
            Phase::Joining if self.session.is_none() => self.next.0 = Next::Leave,
            Phase::Leaving | Phase::FindingOwnKey => {}
            _ => self.start_leave(),
        }
    }

    fn start_leave(&mut self) {
        if self.phase == Phase::Waiting {
            self.steps.push_back(Step::EndWatch);
        }
        self.watchdog.stop();
        if self.session.is_some() {
            // Revoking the lease deletes the key, and no delayed request can create it again.
            self.phase = Phase::Leaving;
            self.caller.cancel();
            self.close_session();
            if self.phase == Phase::Leaving && !self.session.as_deref().is_some_and(Session::is_active) {
                self.finish_leave();
            }
            return;
        }
        if self.token == 0 {
            return self.call(Phase::FindingOwnKey, Request::Range(self.own_key_request()));
        }
        let deletion = DeleteRangeRequest {
            key: self.key.clone(),
            ..DeleteRangeRequest::default()
        };
        let txn = TxnRequest {
            compare: Vec::from([self.created_at(self.token)]),
            success: Vec::from([RequestOp::DeleteRange(deletion)]),
            failure: Vec::new(),
        };
        self.call(Phase::Leaving, Request::Txn(txn));
    }

    fn finish_leave(&mut self) {
        self.phase = Phase::Out;
        self.steps.push_back(match self.failure.0.take() {
            Some(failure) => Step::Failed(failure),
            None => Step::Left,
        });
        self.continue_join();
    }

    /// Deletes the key, so that it does not block successors, and then reports `failure`.
    fn leave_with(&mut self, failure: Failure) {
        self.failure.0 = Some(failure);
        self.start_leave();
    }

    /// Reports `failure` without deleting the key, which is already gone or will expire with its lease.
    fn fail(&mut self, failure: Failure) {
        if self.phase == Phase::Waiting {
            self.steps.push_back(Step::EndWatch);
        }
        self.next.0 = Next::Nothing;
        self.failure.0 = None;
        // An acquisition that has not been polled yet is no longer true.
        self.steps.retain(|step| !matches!(step, Step::First { .. }));
        self.steps.push_back(Step::Failed(failure));
        self.reset();
    }

    /// Fails the entry, because its lease has expired or may have.
    pub(super) fn session_ended(&mut self) {
        if self.phase != Phase::Out {
            self.fail(Failure::SessionExpired);
        }
    }

    /// Resets the entry after its key has disappeared.
    pub(super) fn reset(&mut self) {
        self.phase = Phase::Out;
        self.watchdog.stop();
        self.caller.cancel();
        self.close_session();
    }

    // ---- the owned session

    fn close_session(&mut self) {
        if let Some(session) = self.session.as_deref_mut() {
            // The time matters only for keep-alives.
            session.close(0);
            self.drain_session();
        }
    }

    /// Processes the outputs of the owned session.
    fn drain_session(&mut self) {
        while let Some(output) = self.session.as_deref_mut().and_then(Session::poll) {
            match output {
                Output::Call(call) => self.steps.push_back(Step::Call(call)),
                Output::Started { lease } => {
                    self.set_lease(lease);
                    self.continue_join();
                }
                Output::Failed(failure) => self.handle_session_end(failure),
                Output::Ended {
                    reason: EndReason::Expired,
                } => self.handle_session_end(Failure::SessionExpired),
                // Outside the queue, the session was closed on purpose.
                Output::Ended { .. } if self.phase == Phase::Out => self.continue_join(),
                Output::Ended { .. } => self.handle_session_end(Failure::SessionExpired),
                _ => {}
            }
        }
    }

    fn handle_session_end(&mut self, failure: Failure) {
        match self.phase {
            Phase::Leaving => self.finish_leave(),
            Phase::Out if self.next.0 != Next::Join => {}
            _ => self.fail(failure),
        }
    }

    // ---- inputs

    /// Ends the owned session if its lease may have expired by `now`. Call this before handling any input.
    pub(super) fn expire(&mut self, now: u64) {
        if let Some(session) = self.session.as_deref_mut() {
            session.expire(now);
            self.drain_session();
        }
    }

    pub(super) fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        self.expire(now);
        if id < FIRST_CALL_ID
            && let Some(session) = self.session.as_deref_mut()
        {
            session.answer(id, answer, now);
            return self.drain_session();
        }
        match self.caller.handle_result(id, answer, now) {
            Some(Ok(response)) => self.handle_response(response, now),
            Some(Err(error)) => self.handle_error(error),
            None => {}
        }
    }

    fn handle_error(&mut self, error: Error) {
        let left = core::mem::take(&mut self.next.0) == Next::Leave;
        match self.phase {
            // The lease is gone, and so is any key attached to it.
            Phase::Joining if left && error == Error::LeaseNotFound => self.finish_leave(),
            _ if error == Error::LeaseNotFound => self.fail(Failure::SessionExpired),
            // The key cannot be deleted, so only report the error.
            Phase::Leaving | Phase::FindingOwnKey => self.fail(error.into()),
            // Skip the cleanup only if no earlier attempt can have created the key.
            Phase::Joining if !self.caller.is_in_doubt() => self.fail(error.into()),
            _ => self.leave_with(error.into()),
        }
    }

    fn handle_response(&mut self, response: Response, now: u64) {
        match (self.phase, response) {
            (Phase::Joining, Response::Txn(response)) => self.handle_join(&response),
            (Phase::UpdatingValue, Response::Txn(response)) => match self.handle_value_update(&response) {
                ValueUpdate::Stored(_) => self.read_predecessor(),
                ValueUpdate::Retry => self.update_value(),
                ValueUpdate::Gone => self.fail(Failure::SessionExpired),
            },
            (Phase::ReadingPredecessor, Response::Range(response)) => match response.kvs.first() {
                Some(data) if data.lease == 0 => self.leave_with(Failure::KeyWithoutLease(data.key.to_vec())),
                Some(predecessor) => {
                    self.phase = Phase::Waiting;
                    self.watchdog.start(now);
                    self.steps.push_back(Step::Watch(WatchCreateRequest {
                        key: predecessor.key.to_vec(),
                        start_revision: response.header.revision,
                        filters: Vec::from([WatchFilter::NoPut]),
                        ..WatchCreateRequest::default()
                    }));
                }
                None => self.call(Phase::Confirming, Request::Range(self.own_key_request())),
            },
            (Phase::Confirming, Response::Range(response)) => {
                if self.read_head == ReadHead::Yes {
                    self.revision = response.header.revision;
                }
                // The lease may have expired during the wait.
                match response.kvs.iter().any(|kv| kv.create_revision == self.token) {
                    true => self.become_first(),
                    false => self.fail(Failure::SessionExpired),
                }
            }
            (Phase::FindingOwnKey, Response::Range(response)) => match response.kvs.first() {
                Some(own) => {
                    self.token = own.create_revision;
                    self.start_leave();
                }
                None => self.finish_leave(),
            },
            (Phase::Leaving, Response::Txn(_)) => self.finish_leave(),
            // States saved by the first release may have a plain delete in flight, also after a failed `try_lock`.
            (Phase::Leaving, Response::DeleteRange(_)) => {
                let locked = core::mem::take(&mut self.no_wait);
                self.failure.0 = locked.then_some(Failure::Locked);
                self.finish_leave();
            }
            // Ignore a response that does not match the request.
            _ => {}
        }
    }

    fn handle_join(&mut self, response: &TxnResponse) {
        self.revision = response.header.revision;
        let kvs = |index: usize| match response.responses.get(index) {
            Some(ResponseOp::Range(range)) => range.kvs.as_slice(),
            _ => &[],
        };
        let own = if response.succeeded { None } else { kvs(0).first() };
        self.token = own.map_or(self.revision, |own| own.create_revision);
        self.changed.0 = own.map_or(0, |own| self.stored_mod_revision(own.mod_revision));
        if core::mem::take(&mut self.next.0) == Next::Leave {
            return self.start_leave();
        }
        let differs = own.is_some_and(|own| *own.value != *self.value);
        let first = kvs(1).first().is_none_or(|first| first.create_revision == self.token);
        match self.read_head {
            ReadHead::Yes if first => self.become_first(),
            ReadHead::Yes if self.no_wait => self.leave_with(match kvs(1).first() {
                Some(data) if data.lease == 0 => Failure::KeyWithoutLease(data.key.to_vec()),
                _ => Failure::Locked,
            }),
            _ if differs => self.update_value(),
            _ => self.read_predecessor(),
        }
    }

    fn become_first(&mut self) {
        self.phase = Phase::First;
        self.watchdog.stop();
        self.no_wait = false;
        let (token, revision) = (self.token, self.revision);
        self.steps.push_back(Step::First { token, revision });
    }

    /// Converts a mod revision to the form stored in `changed`.
    fn stored_mod_revision(&self, revision: i64) -> i64 {
        if revision == self.token { 0 } else { revision }
    }

    fn update_value(&mut self) {
        let txn = self.put_if_own();
        self.call(Phase::UpdatingValue, Request::Txn(txn));
    }

    pub(super) fn set_value(&mut self, value: &[u8]) {
        self.value = value.into();
    }

    /// Returns a transaction that puts the value if the key's create and mod revisions still match, so that a delayed
    /// request cannot restore an older value.
    pub(super) fn put_if_own(&self) -> TxnRequest {
        let unchanged = Compare {
            key: self.key.clone(),
            target: CompareTarget::Mod,
            mod_revision: if *self.changed == 0 { self.token } else { *self.changed },
            ..Compare::default()
        };
        TxnRequest {
            compare: Vec::from([self.created_at(self.token), unchanged]),
            success: Vec::from([RequestOp::Put(self.put(&self.value))]),
            failure: Vec::from([RequestOp::Range(self.own_key_request())]),
        }
    }

    /// Handles the response to [`put_if_own`](Self::put_if_own).
    pub(super) fn handle_value_update(&mut self, response: &TxnResponse) -> ValueUpdate {
        if response.succeeded {
            self.changed.0 = response.header.revision;
            return ValueUpdate::Stored(response.header.revision);
        }
        let own = match response.responses.first() {
            Some(ResponseOp::Range(range)) => range.kvs.first(),
            _ => None,
        };
        let changed = own
            .filter(|own| own.create_revision == self.token)
            .map(|own| self.stored_mod_revision(own.mod_revision));
        match changed {
            Some(changed) if changed != *self.changed => {
                self.changed.0 = changed;
                ValueUpdate::Retry
            }
            _ => ValueUpdate::Gone,
        }
    }

    fn put(&self, value: &[u8]) -> PutRequest {
        PutRequest {
            key: self.key.clone(),
            value: value.into(),
            lease: self.lease,
            ..PutRequest::default()
        }
    }

    fn read_predecessor(&mut self) {
        let predecessor = self.queue_request(SortOrder::Descend, self.token.saturating_sub(1));
        self.call(Phase::ReadingPredecessor, Request::Range(predecessor));
    }

    /// Handles a response from the watch on the predecessor.
    pub(super) fn watched(&mut self, response: &WatchResponse) {
        if self.phase != Phase::Waiting {
            return;
        }
        if response.canceled {
            return self.watch_lost();
        }
        if response.created {
            self.watchdog.reset_backoff();
        }
        if response.events.iter().any(|event| event.kind == EventType::Delete) {
            self.steps.push_back(Step::EndWatch);
            // The predecessor may have been a waiter too, so there may be another one.
            self.read_predecessor();
        }
    }

    /// Handles a broken watch stream by reading the predecessor again, now or after a backoff.
    pub(super) fn watch_lost(&mut self) {
        if self.phase == Phase::Waiting && self.watchdog.record_failure() {
            self.read_predecessor();
        }
    }

    pub(super) fn poll(&mut self) -> Option<Step> {
        self.drain_session();
        self.steps.pop_front()
    }

    pub(super) fn tick(&mut self, now: u64) {
        self.expire(now);
        if let Some(session) = self.session.as_deref_mut() {
            session.tick(now);
            self.drain_session();
        }
        if let Some(call) = self.caller.due(now) {
            self.steps.push_back(Step::Call(call));
        }
        if self.phase == Phase::Waiting && self.watchdog.has_expired(now) {
            self.steps.push_back(Step::EndWatch);
            self.read_predecessor();
        }
    }

    pub(super) fn asked(&self, id: u64) -> Option<&Request> {
        match self.session.as_deref() {
            Some(session) if id < FIRST_CALL_ID => session.asked(id),
            _ => self.caller.asked(id),
        }
    }

    pub(super) fn session(&self) -> Option<&Session> {
        self.session.as_deref()
    }

    pub(super) fn session_mut(&mut self) -> Option<&mut Session> {
        self.session.as_deref_mut()
    }

    pub(super) fn needs_token(&self) -> bool {
        self.caller.needs_token() || self.session.as_deref().is_some_and(Session::needs_token)
    }

    pub(super) fn next_tick_ms(&self) -> Option<u64> {
        let session = self.session.as_deref().and_then(Session::next_tick_ms);
        let watch_deadline = (self.phase == Phase::Waiting).then(|| self.watchdog.next_tick_ms());
        let others = session.into_iter().chain(watch_deadline);
        others.chain(self.caller.next_tick_ms()).min()
    }
}
