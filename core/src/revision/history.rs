//! Every version of every key: an append log of changes, and the way from each version to the ones before it.
//!
//! A version knows the one before it and one that is further back, so that the state at any revision is found in as many steps as the
//! number of versions has digits (Myers, "An applicative random-access stack", 1983). Forgetting touches what is dropped, and no key that
//! has nothing to lose.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::hint::select_unpredictable;

use super::index::Keys;
use super::slab::{NONE, Slab, Slot};

/// A key as it was from one revision on.
#[derive(Clone, Debug, Default)]
pub(super) struct Version {
    /// The revision, and the place within it.
    pub(super) main: i64,
    pub(super) sub: u32,
    /// 0 if the key was deleted.
    pub(super) version: i64,
    pub(super) create: i64,
    pub(super) lease: i64,
    pub(super) value: Arc<[u8]>,
    pub(super) key: Slot,
    pub(super) way: Way,
}

/// The way from a version to those before it.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Way {
    /// The version before it, deletions too.
    previous: Slot,
    /// One that is further back, at that revision. It is there as long as its revision is not forgotten.
    further: Slot,
    further_main: i64,
    /// How many versions back that one is.
    back: u32,
    /// The same of that one, which is so looked at only when it matters.
    next_back: u32,
}

impl Version {
    pub(super) fn is_deletion(&self) -> bool {
        self.version == 0
    }

    /// The next one on the way back to a revision that is before it.
    #[inline]
    fn step_to(&self, revision: i64) -> Slot {
        select_unpredictable(self.way.further_main > revision, self.way.further, self.way.previous)
    }
}

/// How many keys are looked up together.
pub(super) const TOGETHER: usize = 64;

#[derive(Clone, Debug, Default)]
pub(super) struct History {
    versions: Slab<Version>,
    /// The versions in the order in which they were made, from the compacted revision on. [`NONE`] where one of that very revision is
    /// dropped.
    log: VecDeque<Slot>,
    /// The revision of those that are [`NONE`].
    dropped_main: i64,
    /// How many of the compacted revision, at the front of the log, are settled.
    settled: usize,
}

/// What becomes of deletions at the very revision up to which history is forgotten.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AtCompaction {
    Keep,
    Drop,
}

impl History {
    #[inline]
    pub(super) fn get(&self, version: Slot) -> &Version {
        &self.versions[version]
    }

    pub(super) fn len(&self) -> usize {
        self.versions.len()
    }

    /// Appends a version, which becomes the latest of its key. `compacted` is the revision up to which history is forgotten.
    pub(super) fn append(&mut self, keys: &mut Keys, version: Version, compacted: i64) -> Slot {
        let slot = self.link(keys, version, compacted);
        self.log.push_back(slot);
        slot
    }

    /// The same, for a version that is older than all that the log holds.
    pub(super) fn link(&mut self, keys: &mut Keys, mut version: Version, compacted: i64) -> Slot {
        let (key, revision, exists) = (version.key, version.main, !version.is_deletion());
        version.way = self.way(keys.get(key).latest, compacted);
        let slot = self.versions.insert(version);
        keys.set_latest(key, slot, revision, exists);
        slot
    }

    /// The way from a version to `previous` and those before it.
    fn way(&self, previous: Slot, compacted: i64) -> Way {
        let mut way = Way {
            previous,
            further: previous,
            ..Way::default()
        };
        if previous == NONE {
            return way;
        }
        let Version { main, way: near, .. } = &self.versions[previous];
        (way.further_main, way.back, way.next_back) = (*main, 1, near.back);
        // Two steps of one length make one of twice the length, and one more.
        if near.back > 0 && near.back == near.next_back && near.further_main > compacted {
            let far = &self.versions[near.further].way;
            if far.further_main > compacted {
                (way.further, way.further_main, way.next_back) = (far.further, far.further_main, far.next_back);
                way.back = near.back.saturating_add(far.back).saturating_add(1);
            }
        }
        way
    }

    /// The version of a key that holds at a revision, which must not be forgotten. Deletions are none.
    #[inline]
    pub(super) fn at(&self, keys: &Keys, key: Slot, revision: i64) -> Option<Slot> {
        let newest = self.newest(keys, key, revision);
        (newest != NONE && !self.versions[newest].is_deletion()).then_some(newest)
    }

    /// The same, deletions included.
    #[inline]
    fn newest(&self, keys: &Keys, key: Slot, revision: i64) -> Slot {
        let mut slot = keys.get(key).latest;
        while slot != NONE {
            let version = &self.versions[slot];
            if version.main <= revision {
                break;
            }
            slot = version.step_to(revision);
        }
        slot
    }

    /// The versions of keys that hold at a revision, which must not be forgotten. Deletions are none.
    pub(super) fn all_at(&self, keys: &Keys, of: impl Iterator<Item = Slot>, revision: i64) -> Vec<Slot> {
        let mut slots: Vec<Slot> = of.collect();
        for some in slots.chunks_mut(TOGETHER) {
            self.some_at(keys, some, revision);
        }
        slots.retain(|slot| *slot != NONE);
        slots
    }

    /// Puts in place of each key what holds of it, or [`NONE`].
    ///
    /// All take a step before any takes the next: so the memory of many is on its way at once, and none is waited for alone.
    fn some_at(&self, keys: &Keys, slots: &mut [Slot], revision: i64) {
        for slot in slots.iter_mut() {
            *slot = keys.get(*slot).latest;
        }
        let mut moved = true;
        while moved {
            moved = false;
            for slot in slots.iter_mut().filter(|slot| **slot != NONE) {
                let version = &self.versions[*slot];
                let is_later = version.main > revision;
                *slot = select_unpredictable(is_later, version.step_to(revision), *slot);
                moved |= is_later;
            }
        }
        for slot in slots.iter_mut() {
            if *slot != NONE && self.versions[*slot].is_deletion() {
                *slot = NONE;
            }
        }
    }

    /// Where in the log the first change of a revision, or of a later one, stands. It is looked for from the end, for mostly it is of late.
    pub(super) fn position(&self, revision: i64) -> usize {
        let is_before = |slot: Slot| match slot {
            NONE => self.dropped_main < revision,
            _ => self.versions[slot].main < revision,
        };
        let (mut last, mut step) = (self.log.len(), 1);
        let first = loop {
            match last.checked_sub(step) {
                None => break 0,
                Some(place) if is_before(self.log[place]) => break place + 1,
                Some(place) => (last, step) = (place, 2 * step),
            }
        };
        // All from `last` on are not before it, and all before `first` are.
        let (mut low, mut high) = (first, last);
        while low < high {
            let middle = low.midpoint(high);
            match is_before(self.log[middle]) {
                true => low = middle + 1,
                false => high = middle,
            }
        }
        low
    }

    /// The changes from a place in the log on, in order.
    pub(super) fn log_from(&self, position: usize) -> impl Iterator<Item = Slot> + Clone + '_ {
        self.log
            .range(position.min(self.log.len())..)
            .copied()
            .filter(|slot| *slot != NONE)
    }

    /// Drops what no revision from `compacted` on can see: at most `limit` changes are looked at. Says whether all is done.
    ///
    /// A change is looked at once: then the version before it is of no use any more. One that was deleted for good goes with its key.
    pub(super) fn sweep(&mut self, keys: &mut Keys, compacted: i64, at: AtCompaction, limit: usize) -> bool {
        for _ in 0..limit {
            let Some(&slot) = self.log.front() else { return true };
            if slot != NONE && self.versions[slot].main >= compacted {
                break;
            }
            self.log.pop_front();
            self.settled = self.settled.saturating_sub(1);
            if slot != NONE {
                self.settle(keys, slot);
            }
        }
        // Older ones go first: these drop what the log of those still names.
        if self
            .log
            .front()
            .is_some_and(|&slot| slot == NONE || self.versions[slot].main < compacted)
        {
            return false;
        }
        for _ in 0..limit {
            let Some(&slot) = self.log.get(self.settled) else {
                return true;
            };
            if slot != NONE {
                let version = &self.versions[slot];
                if version.main != compacted {
                    return version.main > compacted;
                }
                self.settle_at(keys, slot, at);
            }
            self.settled += 1;
        }
        false
    }

    /// The version before `slot` is superseded for all that can be asked.
    fn settle(&mut self, keys: &mut Keys, slot: Slot) {
        let version = &mut self.versions[slot];
        let (key, previous) = (version.key, core::mem::replace(&mut version.way.previous, NONE));
        if version.is_deletion() {
            keys.in_order.forget(keys.get(key).leaf, version.main);
        }
        let gone = version.is_deletion() && keys.get(key).latest == slot;
        if previous != NONE {
            self.versions.remove(previous);
        }
        // One that a later version stands behind is dropped with that.
        if gone {
            keys.remove(key);
            self.versions.remove(slot);
        }
    }

    /// The same, for a change of the compacted revision itself, which watches may still ask for.
    fn settle_at(&mut self, keys: &mut Keys, slot: Slot, at: AtCompaction) {
        let version = &self.versions[slot];
        let (main, sub, previous, deletion) = (version.main, version.sub, version.way.previous, version.is_deletion());
        self.dropped_main = main;
        if previous != NONE && self.versions[previous].main == main {
            // Both are of one transaction, in which places follow each other.
            let back = (sub - self.versions[previous].sub) as usize;
            if let Some(place) = self.settled.checked_sub(back) {
                self.log[place] = NONE;
            }
        }
        match deletion && at == AtCompaction::Drop {
            true => {
                self.log[self.settled] = NONE;
                self.settle(keys, slot);
            }
            false => {
                let version = &mut self.versions[slot];
                let previous = core::mem::replace(&mut version.way.previous, NONE);
                if previous != NONE {
                    self.versions.remove(previous);
                }
            }
        }
    }

    /// All that is stored when what is forgotten has gone, in order, whether it has or not.
    pub(super) fn rows(&self, keys: &Keys, compacted: i64, at: AtCompaction) -> Vec<Slot> {
        let kept = |slot: Slot| {
            let version = &self.versions[slot];
            version.main > compacted
                || self.newest(keys, version.key, compacted) == slot
                    && (!version.is_deletion() || version.main == compacted && at == AtCompaction::Keep)
        };
        let logged = self.log_from(0);
        let place = |slot: Slot| (self.versions[slot].main, self.versions[slot].sub);
        // The log may begin within a revision.
        let first = logged.clone().next().map_or((i64::MAX, 0), place);
        let older = keys.all(compacted).filter_map(|key| self.at(keys, key, compacted));
        let mut rows: Vec<Slot> = older.filter(|&slot| place(slot) < first).collect();
        rows.sort_unstable_by_key(|&slot| place(slot));
        rows.extend(logged.filter(|&slot| kept(slot)));
        rows
    }
}
