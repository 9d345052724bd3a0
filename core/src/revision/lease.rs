//! Leases, their attached keys and their expiry (`lease/lessor.go`).
//!
//! An expired lease is revoked by an ordinary command, so the members of a group agree without synchronized clocks.
//! Only the primary checks its clock and proposes the revocation. A standalone store is its own primary.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::error::Error;
use super::slab::Slot;

/// The maximum TTL in seconds. In nanoseconds it must still fit 64 bits.
const MAX_TTL: i64 = 9_000_000_000;
/// The interval between expiry checks, in milliseconds.
const CHECK_EVERY: u64 = 500;
/// The maximum number of expired leases reported per check.
const MOST_ENDS: usize = 500;
/// The delay in milliseconds before an expiry is reported again: the proposal may be lost in a leader change.
const AGAIN_AFTER: u64 = 3_000;
/// The interval between checkpoints of long leases, in milliseconds (`defaultLeaseCheckpointInterval`).
const CHECKPOINT_EVERY: u64 = 300_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Lease {
    pub(super) ttl: i64,
    pub(super) keys: BTreeSet<Slot>,
    /// The expiry time on the primary's clock or, once `proposed`, the time to report the expiry again.
    due: u64,
    proposed: bool,
    /// The remaining TTL in seconds at the last checkpoint; 0 if there is none.
    pub(super) remaining: i64,
    /// Whether a checkpoint may have been proposed but not yet applied.
    checkpointed: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Leases {
    all: BTreeMap<i64, Lease>,
    due: BTreeSet<(u64, i64)>,
    /// Whether this store tracks expiry.
    primary: bool,
    /// Whether `primary` was set explicitly rather than inferred.
    pub(super) said: bool,
    now: u64,
    next_check: u64,
    /// The last generated lease ID.
    pub(super) chosen: i64,
    /// The checkpoints still to be proposed, by lease ID. The next batch is due at `checkpoints_at`.
    checkpoints: BTreeMap<i64, i64>,
    checkpoints_at: u64,
}

impl Leases {
    pub(super) fn set_clock(&mut self, now: u64) {
        self.now = self.now.max(now);
    }

    pub(super) fn get(&self, id: i64) -> Option<&Lease> {
        self.all.get(&id)
    }

    pub(super) fn get_mut(&mut self, id: i64) -> Option<&mut Lease> {
        self.all.get_mut(&id)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (i64, &Lease)> {
        self.all.iter().map(|(id, lease)| (*id, lease))
    }

    /// Grants a lease. Returns its ID and its TTL in seconds.
    pub(super) fn grant(&mut self, id: i64, ttl: i64, min_ttl: i64) -> Result<(i64, i64), Error> {
        if ttl > MAX_TTL {
            return Err(Error::LeaseTtlTooLarge);
        }
        if self.all.contains_key(&id) {
            return Err(Error::LeaseExists);
        }
        let id = match id {
            0 => self.choose(),
            _ => id,
        };
        let ttl = ttl.max(min_ttl);
        self.all.insert(
            id,
            Lease {
                ttl,
                ..Lease::default()
            },
        );
        self.renew(id, 0);
        Ok((id, ttl))
    }

    /// Generates an unused lease ID. It depends only on earlier IDs, so it is the same on all members.
    fn choose(&mut self) -> i64 {
        loop {
            // An odd stride visits all positive numbers, and yields IDs that look unlike hand-picked ones.
            self.chosen = self.chosen.wrapping_add(0x1e37_79b9_7f4a_7c15) & i64::MAX;
            if self.chosen != 0 && !self.all.contains_key(&self.chosen) {
                return self.chosen;
            }
        }
    }

    pub(super) fn remove(&mut self, id: i64) -> Option<Lease> {
        let lease = self.all.remove(&id)?;
        self.checkpoints.remove(&id);
        self.due.remove(&(lease.due, id));
        Some(lease)
    }

    /// Renews a lease and returns its TTL. An expired lease cannot be renewed, even if its revocation has not been
    /// proposed yet (`lessor.Renew`).
    pub(super) fn keep_alive(&mut self, id: i64) -> Option<i64> {
        let is_over = |lease: &Lease| lease.proposed || self.primary && lease.due <= self.now;
        let ttl = self.all.get(&id).filter(|lease| !is_over(lease))?.ttl;
        self.set_due(
            id,
            self.now.saturating_add(ttl.unsigned_abs().saturating_mul(1_000)),
            false,
        );
        let lease = self.all.get_mut(&id)?;
        if core::mem::take(&mut lease.checkpointed) || lease.remaining != 0 {
            self.checkpoints.insert(id, 0);
        }
        Some(ttl)
    }

    pub(super) fn next_checkpoint(&mut self) -> Option<(i64, i64)> {
        if self.primary && self.now >= self.checkpoints_at {
            self.checkpoints_at = self.now.saturating_add(CHECKPOINT_EVERY);
            for &(due, id) in self.due.range((self.checkpoints_at, i64::MAX)..) {
                self.all.entry(id).and_modify(|lease| lease.checkpointed = true);
                self.checkpoints.insert(id, (due - self.now).div_ceil(1_000) as i64);
            }
        }
        self.checkpoints.pop_first()
    }

    fn renew(&mut self, id: i64, extra: u64) {
        let Some(lease) = self.all.get(&id) else { return };
        let seconds = if lease.remaining == 0 {
            lease.ttl
        } else {
            lease.remaining
        };
        let lasts = seconds.unsigned_abs().saturating_mul(1_000).saturating_add(extra);
        self.set_due(id, self.now.saturating_add(lasts), false);
    }

    fn set_due(&mut self, id: i64, due: u64, proposed: bool) {
        if let Some(lease) = self.all.get_mut(&id) {
            self.due.remove(&(lease.due, id));
            (lease.due, lease.proposed) = (due, proposed);
            self.due.insert((due, id));
        }
    }

    /// Returns a lease's remaining TTL in seconds, rounded down.
    pub(super) fn left(&self, lease: &Lease) -> i64 {
        match lease.proposed {
            true => 0,
            false => (lease.due.saturating_sub(self.now) / 1_000) as i64,
        }
    }

    /// Starts or stops tracking expiry. A new primary does not know the last keep-alives, so it restarts every lease
    /// with `extra` more milliseconds.
    pub(super) fn set_primary(&mut self, primary: bool, extra: u64) {
        self.said = true;
        self.look_at_clock(primary, extra);
    }

    fn look_at_clock(&mut self, primary: bool, extra: u64) {
        self.primary = primary;
        self.checkpoints.clear();
        self.checkpoints_at = self.now.saturating_add(CHECKPOINT_EVERY);
        let ids: Vec<i64> = self.all.keys().copied().collect();
        ids.into_iter().for_each(|id| self.renew(id, extra));
    }

    /// Infers the role: a standalone store is the primary, and a group member is not. Does nothing if the role was set
    /// explicitly.
    pub(super) fn set_alone(&mut self, alone: bool) {
        if !self.said && self.primary != alone {
            self.look_at_clock(alone, 0);
        }
    }

    #[cfg(feature = "serde")]
    pub(super) fn is_primary(&self) -> bool {
        self.primary
    }

    /// Inherits the clock and role of the leases that these replace. The last keep-alives are unknown, so every lease
    /// restarts.
    pub(super) fn take_over(&mut self, before: &Self) {
        self.set_clock(before.now);
        self.said = before.said;
        self.look_at_clock(before.primary, 0);
    }

    /// Returns the expired leases that have not been reported recently.
    pub(super) fn ended(&mut self) -> Vec<i64> {
        if !self.primary || self.now < self.next_check {
            return Vec::new();
        }
        self.next_check = self.now.saturating_add(CHECK_EVERY);
        let due = self.due.iter().take_while(|(due, _)| *due <= self.now);
        let ended: Vec<i64> = due.take(MOST_ENDS).map(|(_, id)| *id).collect();
        let again = self.now.saturating_add(AGAIN_AFTER);
        ended.iter().for_each(|id| self.set_due(*id, again, true));
        ended
    }

    /// Returns the time of the next useful expiry check.
    pub(super) fn next_check(&self) -> Option<u64> {
        let (due, _) = self.due.first().filter(|_| self.primary)?;
        Some((*due).max(self.next_check))
    }
}
