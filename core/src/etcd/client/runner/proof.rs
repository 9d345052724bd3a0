//! Lets a worker make IDs only on recent proof that the number is its own.
//!
//! A restore from backup can erase a claim while its lease still seems valid, and the next claimant cannot tell. So a
//! read of the number's key counts only for [`PROOF_MS`], and a claimant waits that long before its first ID.

use alloc::format;

use crate::etcd::client::members::Members;
use crate::etcd::client::{ClusterClient, Error, OperationId};
use crate::etcd::recipes::{Client, IdError};

/// The time in milliseconds for which a read proves a number.
const PROOF_MS: u64 = 1_000;
/// The longest suggested delay in milliseconds while a worker waits for etcd.
const MAX_DELAY_MS: u64 = 20;

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Proof {
    /// The time at which any earlier holder's proof has run out.
    usable_at: u64,
    /// The time at which the latest successful read was sent.
    read_at: Option<u64>,
    /// The time from which a caller has waited for the next.
    wanted_at: Option<u64>,
}

impl Proof {
    pub(super) fn of_claim(now: u64) -> Self {
        Self {
            usable_at: now.saturating_add(PROOF_MS),
            ..Self::default()
        }
    }

    /// Records a successful read. One that has taken too long to count does not end a caller's wait.
    pub(super) fn renew(&mut self, read_at: u64, now: u64, members: &Members) {
        self.read_at = Some(read_at);
        if self.is_valid(now, members) {
            self.wanted_at = None;
        }
    }

    /// No restore is over within a round trip, so a slow link may add one.
    fn is_valid(self, now: u64, members: &Members) -> bool {
        self.is_within(members.with_round_trips(PROOF_MS, 1), now)
    }

    fn is_within(self, age_ms: u64, now: u64) -> bool {
        self.read_at.is_some_and(|at| now - at < age_ms)
    }
}

impl ClusterClient {
    /// Returns the next ID of a running worker. `unix_ms` is the wall clock, and `now` the client's, in milliseconds.
    /// Poll afterwards: a worker in use reads its key twice a second.
    ///
    /// # Errors
    /// The inner result has those of [`Worker::next_id`](crate::etcd::recipes::Worker::next_id), and
    /// [`IdError::Wait`] in the first second of a number, or while etcd has to confirm or replace it. The outer one has
    /// [`Error::Unreachable`] while that has taken longer than the timeout, or the recipe's [`error`](Self::error) if it
    /// no longer runs.
    pub fn generate_id(&mut self, id: OperationId, unix_ms: u64, now: u64) -> Result<Result<u64, IdError>, Error> {
        self.set_time(now);
        self.end_if_expired(id);
        if let Some(wait_ms) = self.await_proof(id)? {
            self.dispatch();
            return Ok(Err(IdError::Wait(wait_ms)));
        }
        self.update(id, now, |recipe| match recipe {
            Client::Worker(worker) => Ok(worker.next_id(unix_ms, now)),
            _ => Err(Error::InvalidArgument("only a worker generates IDs")),
        })?
    }

    /// Renews a worker's proof in time. Returns a delay in milliseconds unless it is valid.
    fn await_proof(&mut self, id: OperationId) -> Result<Option<u64>, Error> {
        let (now, running) = (self.now, self.recipes.live(id));
        let Some(running) = running.filter(|it| it.tenure.has_held && matches!(it.recipe, Client::Worker(_))) else {
            return Ok(None);
        };
        let (lost_at, proof) = (running.tenure.lost_at, &mut running.tenure.proof);
        if lost_at.is_none() && now < proof.usable_at {
            return Ok(Some(proof.usable_at - now));
        }
        if !proof.is_valid(now, &self.members) {
            proof.wanted_at.get_or_insert(now);
        }
        let waiting_since = [lost_at, proof.wanted_at].into_iter().flatten().min();
        if !proof.is_within(PROOF_MS / 2, now) {
            self.start_key_check(id);
        }
        match waiting_since.map(|since| now - since) {
            Some(waited_ms) if waited_ms >= self.config.timeout_ms => {
                self.dispatch();
                Err(Error::Unreachable(match self.describe_members() {
                    causes if causes.is_empty() => "etcd has not confirmed a number for the worker".into(),
                    causes => format!("etcd has not confirmed a number for the worker; {causes}"),
                }))
            }
            waited_ms => Ok(waited_ms.map(|waited_ms| (waited_ms / 2).clamp(1, MAX_DELAY_MS))),
        }
    }
}
