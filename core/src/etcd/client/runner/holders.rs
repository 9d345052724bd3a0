//! Leases, locks, leaderships and worker numbers, from their acquisition to their loss or release.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::proof::Proof;
use super::{Running, presence, revocation};
use crate::etcd::api::{Compare, KeyValue, Namespace, RangeRequest, RangeResponse, Request};
use crate::etcd::client::calls::Owner;
use crate::etcd::client::revisions::Revisions;
use crate::etcd::client::{ClusterClient, Error, Event, EventKind, Message, OperationId};
use crate::etcd::recipes::{Client, Failure, Output, RelistReason, Session};

/// The owner of a revocation that no operation waits for. No operation has this ID.
const NO_OPERATION: OperationId = 0;

/// What a recipe has held.
#[derive(Clone, Debug)]
pub(super) struct Tenure {
    /// The revision that its fencing token must exceed.
    floor: i64,
    pub(super) has_held: bool,
    /// The time of the loss that was reported, unless a worker has a number again.
    pub(super) lost_at: Option<u64>,
    pub(super) proof: Proof,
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
            proof: Proof::default(),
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
        running.tenure.proof = Proof::of_claim(self.now);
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
        if let Some(call) = running.key_check.take() {
            self.remove_call(call);
        }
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

    /// Handles the response to that read and the time at which it was sent, or its failure.
    pub(crate) fn finish_key_check(&mut self, id: OperationId, result: Option<(&RangeResponse, u64)>) {
        let Some(running) = self.recipes.live(id) else { return };
        running.key_check = None;
        let (Some((found, sent_at)), Some(guard)) = (result, presence(&running.recipe)) else {
            return;
        };
        let lease = running.recipe.any_session().map(Session::lease);
        let is_own = |kv: &KeyValue| kv.create_revision == guard.create_revision && Some(kv.lease) == lease;
        if found.kvs.iter().any(is_own) {
            running.tenure.proof.renew(sent_at, self.now, &self.members);
        // A recipe that has acquired its lock again since the read has a later key.
        } else if found.header.revision >= guard.create_revision {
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
