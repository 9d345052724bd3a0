//! Leases, locks, leaderships and worker numbers, from their acquisition to their loss or release.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::{Running, presence, revocation};
use crate::etcd::api::{Compare, Namespace, RangeRequest, RangeResponse, Request};
use crate::etcd::client::calls::Owner;
use crate::etcd::client::revisions::Revisions;
use crate::etcd::client::{ClusterClient, Error, Event, EventKind, Message, OperationId};
use crate::etcd::recipes::{Client, Failure, IdError, Output, RelistReason, Session};

/// The suggested retry delay in milliseconds while a worker claims a number again.
const CLAIM_MS: u64 = 20;
/// The owner of a revocation that no operation waits for. No operation has this ID.
const NO_OPERATION: OperationId = 0;

/// What a recipe has held.
#[derive(Clone, Debug)]
pub(super) struct Tenure {
    /// The revision that its fencing token must exceed.
    floor: i64,
    pub(super) has_held: bool,
    /// The time of the loss that was reported, unless a worker has a number again.
    lost_at: Option<u64>,
    /// The error of the latest keep-alive, if it had one.
    pub(super) refusal: Option<Error>,
}

impl Tenure {
    pub(super) fn new(recipe: &Client, revisions: Revisions) -> Self {
        // A lease that exists already may have an older key.
        let has_lease = recipe.session().is_some_and(|session| session.lease() != 0);
        Self {
            floor: if has_lease { 0 } else { revisions.highest() },
            has_held: false,
            lost_at: None,
            refusal: None,
        }
    }
}

impl Running {
    /// Returns the error by which a stopped recipe has lost what it held. A worker's IDs are unique all the same.
    pub(super) fn into_loss(self) -> Option<Error> {
        let is_lost = self.tenure.has_held && self.error != Some(Error::Closed);
        if is_lost && !matches!(self.recipe, Client::Worker(_)) {
            self.error
        } else {
            None
        }
    }
}

impl ClusterClient {
    /// Returns whether a recipe holds its lease, lock, leadership or worker number at `now`, in milliseconds. This is
    /// false from the moment that the lease may have expired, even if no timer has run since.
    pub fn is_held(&self, id: OperationId, now: u64) -> bool {
        let Ok(recipe) = self.recipe(id) else { return false };
        let is_first = match recipe {
            Client::Mutex(mutex) => mutex.is_held(),
            Client::Election(election) => election.is_leader(),
            Client::Worker(worker) => worker.number().is_some(),
            _ => true,
        };
        let now = now.max(self.now);
        is_first && recipe.any_session().is_some_and(|session| session.is_valid(now))
    }

    /// Returns the next ID of a running worker. `unix_ms` is the wall clock, and `now` the client's, in milliseconds.
    ///
    /// # Errors
    /// The inner result has those of [`Worker::next_id`](crate::etcd::recipes::Worker::next_id), and
    /// [`IdError::Wait`] while the worker claims a number again. The outer one has [`Error::Unreachable`] while that has
    /// taken longer than the timeout, or the recipe's [`error`](Self::error) if it no longer runs.
    pub fn generate_id(&mut self, id: OperationId, unix_ms: u64, now: u64) -> Result<Result<u64, IdError>, Error> {
        self.set_time(now);
        self.end_if_expired(id);
        let generate = |recipe: &mut Client| match recipe {
            Client::Worker(worker) => Ok(worker.next_id(unix_ms, now)),
            _ => Err(Error::InvalidArgument("only a worker generates IDs")),
        };
        let result = self.update(id, now, generate)??;
        match self.recipes.live(id).and_then(|running| running.tenure.lost_at) {
            None => Ok(result),
            Some(lost_at) if self.now - lost_at < self.config.timeout_ms => Ok(Err(IdError::Wait(CLAIM_MS))),
            Some(_) => Err(Error::Unreachable(match self.describe_members() {
                causes if causes.is_empty() => "the worker has lost its number, and has no other yet".into(),
                causes => format!("the worker has lost its number; {causes}"),
            })),
        }
    }

    /// Records and reports a recipe's event.
    ///
    /// # Errors
    /// [`Error::StaleToken`] if the recipe must not hold what it has acquired.
    pub(super) fn observe_event(&mut self, id: OperationId, event: &Output) -> Result<(), Error> {
        let Some(running) = self.recipes.live(id) else {
            return Ok(());
        };
        let token = match (event, &running.recipe) {
            (Output::Held { token, .. }, Client::Mutex(_)) => Some(*token),
            (Output::Elected { leader, .. }, _) => Some(leader.rev),
            (Output::Held { .. } | Output::Started { .. }, _) => None,
            (&Output::Relisting { reason }, _) => {
                self.report_relist(reason);
                return Ok(());
            }
            _ => return Ok(()),
        };
        let seen = running.tenure.floor.max(self.revisions.lost());
        if let Some(token) = token.filter(|token| *token <= seen) {
            return Err(Error::StaleToken { token, seen });
        }
        running.tenure.has_held = true;
        if running.tenure.lost_at.take().is_some() {
            self.reports
                .emit(event_of(&running.recipe, EventKind::NumberClaimed, None));
        }
        Ok(())
    }

    /// Fails a holder whose lease may have expired, even if its timer has not run yet.
    pub(super) fn end_if_expired(&mut self, id: OperationId) {
        let Some(running) = self.recipes.live(id).filter(|running| running.tenure.has_held) else {
            return;
        };
        let session = running.recipe.any_session();
        if session.is_some_and(|session| session.is_alive() && !session.is_valid(self.now)) {
            self.fail_recipe(id, Failure::SessionExpired.into());
        }
    }

    /// Reports that a recipe has lost what it held because of `error`, unless that was reported before.
    pub(super) fn report_loss(&mut self, id: OperationId, error: &Error) {
        let Some(running) = self.recipes.all.get_mut(&id) else {
            return;
        };
        let (tenure, is_expiry) = (&mut running.tenure, *error == Failure::SessionExpired.into());
        if !tenure.has_held || (is_expiry && tenure.lost_at.is_some()) {
            return;
        }
        let is_late = running.recipe.any_session().map(Session::valid_until_ms) <= Some(self.now);
        let cause = match &tenure.refusal {
            _ if !is_expiry => error.to_string(),
            _ if !is_late => "its lease or its key is gone".into(),
            Some(refusal) => format!("its keep-alives were refused: {refusal}"),
            None => "no keep-alive was acknowledged in time".into(),
        };
        let kind = match running.recipe {
            Client::Mutex(_) => EventKind::LockLost,
            Client::Election(_) => EventKind::LeadershipLost,
            Client::Worker(_) => EventKind::NumberLost,
            _ => EventKind::LeaseLost,
        };
        self.reports.stats.leases_lost += u64::from(tenure.lost_at.replace(self.now).is_none());
        self.reports.emit(event_of(&running.recipe, kind, Some(&cause)));
    }

    /// Lets a worker that has lost its number claim one again. Returns whether the recipe is such a worker.
    pub(super) fn claim_again(&mut self, id: OperationId) -> bool {
        let Some(running) = self
            .recipes
            .live(id)
            .filter(|it| it.tenure.has_held && !it.is_cancelled)
        else {
            return false;
        };
        let lease = running.recipe.any_session().map_or(0, Session::lease);
        let Client::Worker(worker) = &mut running.recipe else {
            return false;
        };
        worker.claim_again(self.now);
        self.remove_recipe_calls(id, |_, _| true);
        if lease != 0 {
            self.revoke_lease(NO_OPERATION, lease);
        }
        self.drive(id, |_| ());
        true
    }

    /// Reads the key of a holder or a waiter. If someone deletes it, it has lost its place although its lease lives on.
    pub(super) fn start_key_check(&mut self, id: OperationId) {
        let Some(running) = self.recipes.live(id).filter(|running| running.key_check.is_none()) else {
            return;
        };
        let Some(Compare { key, .. }) = presence(&running.recipe) else {
            return;
        };
        let read = key_check(key, &running.namespace);
        let call = self.add_call(Owner::KeyCheck(id), read);
        if let Some(running) = self.recipes.live(id) {
            running.key_check = Some(call);
        }
    }

    pub(crate) fn finish_key_check(&mut self, id: OperationId, found: Option<&RangeResponse>) {
        let Some(running) = self.recipes.live(id) else { return };
        running.key_check = None;
        // A recipe that has acquired its lock again since the read has a later key.
        if let (Some(found), Some(guard)) = (found, presence(&running.recipe))
            && found.header.revision >= guard.create_revision
            && !found.kvs.iter().any(|kv| kv.create_revision == guard.create_revision)
        {
            self.fail_recipe(id, Failure::SessionExpired.into());
        }
    }

    /// Reads a holder's key before its lease is revoked. Someone may have deleted it since the last keep-alive.
    pub(super) fn start_last_check(&mut self, id: OperationId, own_key: Compare, lease: i64) {
        if let Some(running) = self.recipes.all.get(&id) {
            let token = own_key.create_revision;
            let read = key_check(own_key.key, &running.namespace);
            self.add_call(Owner::LastCheck { id, token, lease }, read);
        }
    }

    /// Revokes the lease within the `deadline` of that read.
    pub(crate) fn finish_last_check(&mut self, id: OperationId, lease: i64, is_gone: bool, deadline: u64) {
        if is_gone {
            self.lose_at_release(id);
        }
        match self.now < deadline {
            true => _ = self.add_call_until(Owner::Cleanup(id), revocation(lease), deadline),
            false => self.finish_cleanup(id),
        }
    }

    /// Records that a release has found the lease or the key gone. A worker deletes its key itself.
    pub(crate) fn lose_at_release(&mut self, id: OperationId) {
        if let Some(running) = self.recipes.all.get_mut(&id)
            && running.error == Some(Error::Closed)
            && !matches!(running.recipe, Client::Worker(_))
        {
            let error = running.error.insert(Failure::SessionExpired.into()).clone();
            self.report_loss(id, &error);
        }
    }

    fn report_relist(&mut self, reason: RelistReason) {
        let cause = match reason {
            RelistReason::Start => return,
            RelistReason::Compacted => "the changes that it has missed are compacted",
            RelistReason::Behind => "the store or its member lacks what it has reported",
            RelistReason::OtherCluster => "the cluster's ID has changed",
        };
        self.reports.stats.relists += 1;
        self.reports.emit(Event::new(EventKind::Relist, None, Some(cause)));
    }
}

fn key_check(key: Vec<u8>, namespace: &Namespace) -> Message {
    Message::Request(namespace.request(Request::Range(RangeRequest {
        key,
        keys_only: true,
        ..RangeRequest::default()
    })))
}

fn event_of(recipe: &Client, kind: EventKind, cause: Option<&str>) -> Event {
    Event {
        name: recipe.name().map(|name| String::from_utf8_lossy(name).into()),
        lease: recipe.any_session().map(Session::lease),
        ..Event::new(kind, None, cause)
    }
}
