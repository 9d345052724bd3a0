//! Leases, their attached keys and their expiry (`lease/lessor.go`).
//!
//! An expired lease is revoked by an ordinary command, so the members of a group agree without synchronized clocks.
//! Only the primary checks its clock and proposes the revocation. A standalone store is its own primary.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::keys::slab::Slot;
use crate::etcd::api::Error;

/// The maximum TTL in seconds. In nanoseconds it must still fit 64 bits.
const MAX_TTL: i64 = 9_000_000_000;
/// The interval between expiry checks, in milliseconds.
const CHECK_EVERY: u64 = 500;
/// The maximum number of expired leases reported per check.
const MAX_EXPIRED_PER_CHECK: usize = 500;
/// The delay in milliseconds before an expiry is reported again: the proposal may be lost in a leader change.
const RETRY_AFTER: u64 = 3_000;
/// The interval between checkpoints of long leases, in milliseconds (`defaultLeaseCheckpointInterval`).
const CHECKPOINT_EVERY: u64 = 300_000;

#[derive(Clone, Debug, Default)]
pub(crate) struct Lease {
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
pub(crate) struct Leases {
    all: BTreeMap<i64, Lease>,
    due: BTreeSet<(u64, i64)>,
    /// Whether this store tracks expiry.
    primary: bool,
    /// Whether `primary` was set explicitly rather than inferred.
    pub(super) role_is_explicit: bool,
    now: u64,
    next_check: u64,
    /// The last generated lease ID.
    pub(super) last_generated_id: i64,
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
            0 => self.generate_id(),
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
    fn generate_id(&mut self) -> i64 {
        loop {
            // An odd stride visits all positive numbers, and yields IDs that look unlike hand-picked ones.
            self.last_generated_id = self.last_generated_id.wrapping_add(0x1e37_79b9_7f4a_7c15) & i64::MAX;
            if self.last_generated_id != 0 && !self.all.contains_key(&self.last_generated_id) {
                return self.last_generated_id;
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
        let is_expired = |lease: &Lease| lease.proposed || self.primary && lease.due <= self.now;
        let ttl = self.all.get(&id).filter(|lease| !is_expired(lease))?.ttl;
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
                if let Some(lease) = self.all.get_mut(&id) {
                    lease.checkpointed = true;
                }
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
        let duration_ms = seconds.unsigned_abs().saturating_mul(1_000).saturating_add(extra);
        self.set_due(id, self.now.saturating_add(duration_ms), false);
    }

    fn set_due(&mut self, id: i64, due: u64, proposed: bool) {
        if let Some(lease) = self.all.get_mut(&id) {
            self.due.remove(&(lease.due, id));
            lease.due = due;
            lease.proposed = proposed;
            self.due.insert((due, id));
        }
    }

    /// Returns a lease's remaining TTL in seconds, rounded down.
    pub(super) fn remaining_ttl(&self, lease: &Lease) -> i64 {
        match lease.proposed {
            true => 0,
            false => (lease.due.saturating_sub(self.now) / 1_000) as i64,
        }
    }

    /// Starts or stops tracking expiry. A new primary does not know the last keep-alives, so it restarts every lease
    /// with `extra` more milliseconds.
    pub(super) fn set_primary(&mut self, primary: bool, extra: u64) {
        self.role_is_explicit = true;
        self.reset_role(primary, extra);
    }

    fn reset_role(&mut self, primary: bool, extra: u64) {
        self.primary = primary;
        self.checkpoints.clear();
        self.checkpoints_at = self.now.saturating_add(CHECKPOINT_EVERY);
        let ids: Vec<i64> = self.all.keys().copied().collect();
        ids.into_iter().for_each(|id| self.renew(id, extra));
    }

    /// Infers the role: a standalone store is the primary, and a group member is not. Does nothing if the role was set
    /// explicitly.
    pub(super) fn set_standalone(&mut self, standalone: bool) {
        if !self.role_is_explicit && self.primary != standalone {
            self.reset_role(standalone, 0);
        }
    }

    #[cfg(feature = "serde")]
    pub(crate) fn is_primary(&self) -> bool {
        self.primary
    }

    /// Inherits the clock and role of the leases that these replace. The last keep-alives are unknown, so every lease
    /// restarts.
    pub(super) fn inherit_role(&mut self, before: &Self) {
        self.set_clock(before.now);
        self.role_is_explicit = before.role_is_explicit;
        self.reset_role(before.primary, 0);
    }

    /// Returns the expired leases that have not been reported recently.
    pub(super) fn expired(&mut self) -> Vec<i64> {
        if !self.primary || self.now < self.next_check {
            return Vec::new();
        }
        self.next_check = self.now.saturating_add(CHECK_EVERY);
        let due = self.due.iter().take_while(|(due, _)| *due <= self.now);
        let expired: Vec<i64> = due.take(MAX_EXPIRED_PER_CHECK).map(|(_, id)| *id).collect();
        let retry_at = self.now.saturating_add(RETRY_AFTER);
        expired.iter().for_each(|id| self.set_due(*id, retry_at, true));
        expired
    }

    /// Returns the time of the next useful expiry check.
    pub(super) fn next_check(&self) -> Option<u64> {
        if !self.primary {
            return None;
        }
        let (due, _) = self.due.first()?;
        Some((*due).max(self.next_check))
    }
}
