//! Every version of every key: an append-only log of changes, with links from each version to earlier ones.
//!
//! A version links to its predecessor and has a skip link to an older version, so the state at any revision is found in
//! a logarithmic number of steps (Myers, "An applicative random-access stack", 1983). Compaction visits only the
//! changes that it removes, and never an unchanged key.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::hint::select_unpredictable;

use super::index::Keys;
use super::slab::{NONE, Slab, Slot};

/// The state of a key from one revision on.
#[derive(Clone, Debug, Default)]
pub(crate) struct Version {
    /// The revision (`main`), and the index of the change within it (`sub`).
    pub(crate) main: i64,
    pub(crate) sub: u32,
    /// 0 if the key was deleted.
    pub(crate) version: i64,
    pub(crate) create: i64,
    pub(crate) lease: i64,
    pub(crate) value: Arc<[u8]>,
    pub(crate) key: Slot,
    pub(crate) links: Links,
}

/// The links from a version to earlier versions of its key.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Links {
    /// The previous version, which may be a deletion.
    previous: Slot,
    /// An older version, with revision `skip_main`. Valid only while that revision is not compacted.
    skip: Slot,
    skip_main: i64,
    /// The number of versions that the skip link spans.
    skip_len: u32,
    /// The `skip_len` of the skip target, cached so that the target is loaded only when needed.
    next_skip_len: u32,
}

impl Version {
    /// Estimates the bytes that this version takes in a snapshot.
    fn size(&self, keys: &Keys) -> u64 {
        const NUMBERS: usize = 8;
        (NUMBERS + keys.get(self.key).bytes.len() + self.value.len()) as u64
    }

    pub(crate) fn is_deletion(&self) -> bool {
        self.version == 0
    }

    /// Returns the next version to visit when searching back to an earlier `revision`.
    #[inline]
    fn step_to(&self, revision: i64) -> Slot {
        select_unpredictable(self.links.skip_main > revision, self.links.skip, self.links.previous)
    }
}

/// The number of keys looked up in one batch.
pub(crate) const BATCH: usize = 64;

#[derive(Clone, Debug, Default)]
pub(crate) struct History {
    versions: Slab<Version>,
    /// The versions in creation order, from the compacted revision on. [`NONE`] marks a dropped version of exactly that
    /// revision.
    log: VecDeque<Slot>,
    /// The revision of the entries that are [`NONE`].
    dropped_main: i64,
    /// The number of entries of the compacted revision, at the front of the log, that have been pruned.
    pruned: usize,
    /// The total [size](Version::size) of the versions.
    size: u64,
}

/// Whether compaction keeps the deletions at exactly the compacted revision.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AtCompaction {
    Keep,
    Drop,
}

impl History {
    #[inline]
    pub(crate) fn get(&self, version: Slot) -> &Version {
        &self.versions[version]
    }

    /// Replaces a version's value with `value`, if they are equal.
    pub(crate) fn share_value(&mut self, version: Slot, value: &Arc<[u8]>) {
        let own = &mut self.versions[version].value;
        if own == value {
            *own = Arc::clone(value);
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.versions.len()
    }

    /// Estimates the size of the store's snapshot in bytes, without writing it.
    #[cfg(feature = "gateway")]
    pub(crate) fn snapshot_size(&self) -> u64 {
        const HEAD_AND_HASH: u64 = 32;
        HEAD_AND_HASH + self.size
    }

    /// Appends a version to the log and makes it the latest of its key. `compacted` is the compacted revision.
    pub(crate) fn append(&mut self, keys: &mut Keys, version: Version, compacted: i64) -> Slot {
        let slot = self.link(keys, version, compacted);
        self.log.push_back(slot);
        slot
    }

    /// Makes a version the latest of its key without logging it. Use directly for versions older than the whole log.
    pub(crate) fn link(&mut self, keys: &mut Keys, mut version: Version, compacted: i64) -> Slot {
        let (key, revision, exists) = (version.key, version.main, !version.is_deletion());
        version.links = self.links(keys.get(key).latest, compacted);
        self.size += version.size(keys);
        let slot = self.versions.insert(version);
        keys.set_latest(key, slot, revision, exists);
        slot
    }

    /// Computes the links for a new version that follows `previous`.
    fn links(&self, previous: Slot, compacted: i64) -> Links {
        let mut links = Links {
            previous,
            skip: previous,
            ..Links::default()
        };
        if previous == NONE {
            return links;
        }
        let Version { main, links: near, .. } = &self.versions[previous];
        links.skip_main = *main;
        links.skip_len = 1;
        links.next_skip_len = near.skip_len;
        // Two consecutive skips of length n merge into one of length 2n + 1.
        if near.skip_len > 0 && near.skip_len == near.next_skip_len && near.skip_main > compacted {
            let far = &self.versions[near.skip].links;
            if far.skip_main > compacted {
                links.skip = far.skip;
                links.skip_main = far.skip_main;
                links.next_skip_len = far.next_skip_len;
                links.skip_len = near.skip_len.saturating_add(far.skip_len).saturating_add(1);
            }
        }
        links
    }

    /// Returns a key's version at `revision`, which must not be compacted, or `None` if the key did not exist then.
    #[inline]
    pub(crate) fn at(&self, keys: &Keys, key: Slot, revision: i64) -> Option<Slot> {
        let newest = self.newest(keys, key, revision);
        (newest != NONE && !self.versions[newest].is_deletion()).then_some(newest)
    }

    /// Returns a key's newest version at or before `revision`, which may be a deletion, or [`NONE`].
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

    /// Returns the versions of the given keys at `revision`, which must not be compacted. Skips keys that did not
    /// exist.
    pub(crate) fn all_at(&self, keys: &Keys, key_slots: impl Iterator<Item = Slot>, revision: i64) -> Vec<Slot> {
        let mut slots: Vec<Slot> = key_slots.collect();
        for batch in slots.chunks_mut(BATCH) {
            self.batch_at(keys, batch, revision);
        }
        slots.retain(|slot| *slot != NONE);
        slots
    }

    /// Replaces each key slot with the key's version at `revision`, or with [`NONE`].
    ///
    /// All lookups advance in lockstep, so that their cache misses overlap.
    fn batch_at(&self, keys: &Keys, slots: &mut [Slot], revision: i64) {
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

    /// Returns the log index of the first change at or after `revision`. Gallops from the end, because the revision is
    /// usually recent.
    pub(crate) fn position(&self, revision: i64) -> usize {
        let is_before = |slot: Slot| match slot {
            NONE => self.dropped_main < revision,
            _ => self.versions[slot].main < revision,
        };
        let (mut last, mut step) = (self.log.len(), 1);
        let first = loop {
            match last.checked_sub(step) {
                None => break 0,
                Some(index) if is_before(self.log[index]) => break index + 1,
                Some(index) => (last, step) = (index, 2 * step),
            }
        };
        // Entries before `first` precede the revision, and entries from `last` on do not.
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

    pub(crate) fn log_len(&self) -> usize {
        self.log.len()
    }

    /// Returns a version's revision, and its index within that revision.
    pub(crate) fn revision_of(&self, version: Slot) -> (i64, u32) {
        (self.versions[version].main, self.versions[version].sub)
    }

    /// Returns a key's versions from `revision` on, newest first. `revision` must be after the compacted one.
    pub(crate) fn since(&self, keys: &Keys, key: Slot, revision: i64) -> impl Iterator<Item = Slot> {
        let recent = move |slot: Slot| (slot != NONE && self.versions[slot].main >= revision).then_some(slot);
        core::iter::successors(recent(keys.get(key).latest), move |slot| {
            recent(self.versions[*slot].links.previous)
        })
    }

    /// Returns the changes from a log index on, in order.
    pub(crate) fn log_from(&self, position: usize) -> impl Iterator<Item = Slot> + Clone + '_ {
        self.log
            .range(position.min(self.log.len())..)
            .copied()
            .filter(|slot| *slot != NONE)
    }

    /// Removes the versions that no revision from `compacted` on can see, visiting at most `limit` changes in each of
    /// two passes. Returns whether the sweep is complete.
    ///
    /// Each change is visited once, to free its predecessor. A deletion that is still the latest version is removed
    /// together with its key.
    pub(crate) fn sweep(&mut self, keys: &mut Keys, compacted: i64, at: AtCompaction, limit: usize) -> bool {
        for _ in 0..limit {
            let Some(&slot) = self.log.front() else { return true };
            if slot != NONE && self.versions[slot].main >= compacted {
                break;
            }
            self.log.pop_front();
            self.pruned = self.pruned.saturating_sub(1);
            if slot != NONE {
                self.prune(keys, slot);
            }
        }
        // Finish older revisions first: pruning the compacted revision frees versions that their log entries refer to.
        if self
            .log
            .front()
            .is_some_and(|&slot| slot == NONE || self.versions[slot].main < compacted)
        {
            return false;
        }
        for _ in 0..limit {
            let Some(&slot) = self.log.get(self.pruned) else {
                return true;
            };
            if slot != NONE {
                let version = &self.versions[slot];
                if version.main != compacted {
                    return version.main > compacted;
                }
                self.prune_at_compaction(keys, slot, at);
            }
            self.pruned += 1;
        }
        false
    }

    /// Frees the predecessor of `slot`, which no readable revision can see any more.
    fn prune(&mut self, keys: &mut Keys, slot: Slot) {
        let version = &mut self.versions[slot];
        let (key, previous) = (version.key, core::mem::replace(&mut version.links.previous, NONE));
        if version.is_deletion() {
            keys.in_order.compact(keys.get(key).leaf, version.main);
        }
        let gone = version.is_deletion() && keys.get(key).latest == slot;
        if previous != NONE {
            self.free(keys, previous);
        }
        // A deletion that has a successor is freed when that successor is pruned.
        if gone {
            self.free(keys, slot);
            keys.remove(key);
        }
    }

    fn free(&mut self, keys: &Keys, slot: Slot) {
        self.size -= self.versions.remove(slot).size(keys);
    }

    /// Like `prune`, for a change at exactly the compacted revision, which watches may still request.
    fn prune_at_compaction(&mut self, keys: &mut Keys, slot: Slot, at: AtCompaction) {
        let version = &self.versions[slot];
        let (main, sub, previous, deletion) =
            (version.main, version.sub, version.links.previous, version.is_deletion());
        self.dropped_main = main;
        if previous != NONE && self.versions[previous].main == main {
            // Both belong to one transaction, whose log entries are consecutive.
            let distance = (sub - self.versions[previous].sub) as usize;
            if let Some(index) = self.pruned.checked_sub(distance) {
                self.log[index] = NONE;
            }
        }
        match deletion && at == AtCompaction::Drop {
            true => {
                self.log[self.pruned] = NONE;
                self.prune(keys, slot);
            }
            false => {
                let version = &mut self.versions[slot];
                let previous = core::mem::replace(&mut version.links.previous, NONE);
                if previous != NONE {
                    self.free(keys, previous);
                }
            }
        }
    }

    /// Returns the versions that survive compaction, in revision order, whether or not the sweep has finished.
    pub(crate) fn rows(&self, keys: &Keys, compacted: i64, at: AtCompaction) -> Vec<Slot> {
        let kept = |slot: Slot| {
            let version = &self.versions[slot];
            version.main > compacted
                || self.newest(keys, version.key, compacted) == slot
                    && (!version.is_deletion() || version.main == compacted && at == AtCompaction::Keep)
        };
        let logged = self.log_from(0);
        let revision_of = |slot: Slot| self.revision_of(slot);
        // The log may start in the middle of a revision.
        let first = logged.clone().next().map_or((i64::MAX, 0), revision_of);
        let older = keys.all(compacted).filter_map(|key| self.at(keys, key, compacted));
        let mut rows: Vec<Slot> = older.filter(|&slot| revision_of(slot) < first).collect();
        rows.sort_unstable_by_key(|&slot| revision_of(slot));
        rows.extend(logged.filter(|&slot| kept(slot)));
        rows
    }
}
