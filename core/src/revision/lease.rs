//! Leases: what keys live by, and when they end (`lease/lessor.go`).
//!
//! That a lease ends is a command like others, so that all members of a group agree without agreeing on the time. Only one of them, the
//! primary, looks at its clock, and proposes it. A store that stands alone is its own primary.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::error::Error;
use super::slab::Slot;

/// What a lease lasts at the most, in seconds: it must be a number of nanoseconds too.
const MAX_TTL: i64 = 9_000_000_000;
/// How often leases are looked at, in milliseconds.
const CHECK_EVERY: u64 = 500;
/// How many ends are proposed at a time at the most.
const MOST_ENDS: usize = 500;
/// When an end is proposed again, in milliseconds: a proposal may be lost with a leader.
const AGAIN_AFTER: u64 = 3_000;
/// How often what is left of long leases is written down (`defaultLeaseCheckpointInterval`).
const CHECKPOINT_EVERY: u64 = 300_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Lease {
    pub(super) ttl: i64,
    pub(super) keys: BTreeSet<Slot>,
    /// When it ends by the primary's clock, or when its end is proposed again.
    due: u64,
    proposed: bool,
    /// The seconds that its last checkpoint left it; 0 if there is none.
    pub(super) remaining: i64,
    /// Whether a checkpoint may be on its way into the log.
    checkpointed: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Leases {
    all: BTreeMap<i64, Lease>,
    due: BTreeSet<(u64, i64)>,
    /// Whether this store looks at the clock.
    primary: bool,
    /// Whether that was said, and not found by itself.
    pub(super) said: bool,
    now: u64,
    next_check: u64,
    /// The last number that was chosen.
    pub(super) chosen: i64,
    /// Checkpoints that are yet to be proposed, and when the next ones are made.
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

    /// Grants a lease, and says its number and how long it lasts.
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

    /// A number that no lease has: the same on all members, for it follows from what was chosen before.
    fn choose(&mut self) -> i64 {
        loop {
            // An odd step through all positive numbers, so that they look unlike those that people give.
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

    /// Says how long it lasts from now on. One whose time is over is as good as ended, whether that is proposed yet or not (`lessor.Renew`).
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

    /// How many seconds a lease has left, rounded down.
    pub(super) fn left(&self, lease: &Lease) -> i64 {
        match lease.proposed {
            true => 0,
            false => (lease.due.saturating_sub(self.now) / 1_000) as i64,
        }
    }

    /// Starts or stops to look at the clock. A new primary does not know when leases were kept alive last, so each begins anew, and lasts
    /// `extra` milliseconds longer.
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

    /// Whether the store is one of a group or stands alone, as far as that shows: unless it was said who looks at the clock, one that stands alone
    /// does.
    pub(super) fn set_alone(&mut self, alone: bool) {
        if !self.said && self.primary != alone {
            self.look_at_clock(alone, 0);
        }
    }

    #[cfg(feature = "serde")]
    pub(super) fn is_primary(&self) -> bool {
        self.primary
    }

    /// Looks at the clock if the leases before it did. When these were kept alive last nobody knows, so each begins anew.
    pub(super) fn take_over(&mut self, before: &Self) {
        self.set_clock(before.now);
        self.said = before.said;
        self.look_at_clock(before.primary, 0);
    }

    /// The leases whose time is over, as far as they were not told of just now.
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

    /// When there is something to look at next.
    pub(super) fn next_check(&self) -> Option<u64> {
        let (due, _) = self.due.first().filter(|_| self.primary)?;
        Some((*due).max(self.next_check))
    }
}
