//! The set of watches and their positions in the log (`mvcc/watchable_store.go`, `mvcc/watcher_group.go`).
//!
//! A watch is a cursor into the log. Synced watches are looked up by the keys that change, so idle ones cost nothing.
//! An unsynced watch, which started in the past or whose stream was paused, catches up from the log.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use foldhash::fast::FixedState;
use hashbrown::HashMap;

use crate::etcd::api::range::End;
use crate::etcd::api::{StreamId, WatchCreateRequest, WatchFilter, prefix_end};
use crate::etcd::store::keys::slab::{Slab, Slot};

#[derive(Clone, Debug, Default)]
pub(crate) struct Watch {
    pub(crate) stream: StreamId,
    pub(crate) id: i64,
    pub(super) key: Vec<u8>,
    pub(super) range_end: Vec<u8>,
    pub(super) no_put: bool,
    pub(super) no_delete: bool,
    pub(super) prev_kv: bool,
    pub(super) fragment: bool,
    pub(super) progress_notify: bool,
    /// The requested start revision; 0 for future events only.
    pub(super) start: i64,
    /// The first revision that has not been sent to the watch.
    pub(super) next: i64,
    /// Whether the watch gets events as they happen. Otherwise it must catch up from the log.
    pub(super) synced: bool,
    /// The time of the last response to the watch, or of its creation.
    pub(super) last_sent_ms: u64,
    /// The time of its entry in `progress_checks`, if it has `progress_notify`.
    progress_check_ms: u64,
}

impl Watch {
    /// Returns whether the watch is synced and has started by `revision`, so that it may get a progress notification
    /// (`progressIfSync`).
    pub(super) fn is_at(&self, revision: i64) -> bool {
        self.synced && self.start <= revision
    }
}

/// An index of watches by the keys that they cover.
#[derive(Clone, Debug, Default)]
struct WatchIndex {
    keys: HashMap<Vec<u8>, BTreeSet<Slot>, FixedState>,
    prefixes: HashMap<Vec<u8>, BTreeSet<Slot>, FixedState>,
    /// The number of watched prefixes of each length.
    lengths: BTreeMap<usize, usize>,
    /// The ranges that are neither a key nor a prefix, by start key.
    ranges: BTreeMap<(Vec<u8>, Slot), Vec<u8>>,
}

/// The kind of range that a watch covers.
enum Scope<'a> {
    Key,
    Prefix(&'a [u8]),
    Range,
}

fn scope<'a>(key: &'a [u8], range_end: &[u8]) -> Scope<'a> {
    match End::new(range_end) {
        End::Single => Scope::Key,
        // This covers all keys, because no key is empty.
        End::Open if key <= &[0][..] => Scope::Prefix(&[]),
        _ if prefix_end(key) == range_end => Scope::Prefix(key),
        _ => Scope::Range,
    }
}

impl WatchIndex {
    fn insert(&mut self, watch: Slot, key: &[u8], range_end: &[u8]) {
        match scope(key, range_end) {
            Scope::Key => _ = self.keys.entry(key.into()).or_default().insert(watch),
            Scope::Prefix(prefix) => {
                let watches = self.prefixes.entry(prefix.into()).or_default();
                if watches.is_empty() {
                    *self.lengths.entry(prefix.len()).or_default() += 1;
                }
                watches.insert(watch);
            }
            Scope::Range => _ = self.ranges.insert((key.into(), watch), range_end.into()),
        }
    }

    fn remove(&mut self, watch: Slot, key: &[u8], range_end: &[u8]) {
        let remove_from = |map: &mut HashMap<Vec<u8>, BTreeSet<Slot>, FixedState>, key: &[u8]| {
            let Some(watches) = map.get_mut(key) else { return false };
            watches.remove(&watch);
            let empty = watches.is_empty();
            if empty {
                map.remove(key);
            }
            empty
        };
        match scope(key, range_end) {
            Scope::Key => _ = remove_from(&mut self.keys, key),
            Scope::Prefix(prefix) => {
                if remove_from(&mut self.prefixes, prefix)
                    && let Some(count) = self.lengths.get_mut(&prefix.len())
                {
                    *count -= 1;
                    if *count == 0 {
                        self.lengths.remove(&prefix.len());
                    }
                }
            }
            Scope::Range => _ = self.ranges.remove(&(key.into(), watch)),
        }
    }

    /// Appends the watches that cover `key` to `found`.
    fn at(&self, key: &[u8], found: &mut Vec<Slot>) {
        found.extend(self.keys.get(key).into_iter().flatten());
        for &length in self.lengths.keys().take_while(|length| **length <= key.len()) {
            found.extend(self.prefixes.get(&key[..length]).into_iter().flatten());
        }
        if self.ranges.is_empty() {
            return;
        }
        let started = self.ranges.range(..=(key.to_vec(), Slot::MAX));
        found.extend(
            started
                .filter(|(_, end)| **end == [0] || key < &end[..])
                .map(|((_, watch), _)| *watch),
        );
    }
}

/// The watches of all streams.
#[derive(Clone, Debug, Default)]
pub(crate) struct Watches {
    all: Slab<Watch>,
    by_id: BTreeMap<(StreamId, i64), Slot>,
    /// The next automatic watch ID of each stream.
    next_ids: BTreeMap<StreamId, i64>,
    synced: WatchIndex,
    /// The number of synced watches.
    synced_count: usize,
    /// The number of times that any watch has become synced.
    pub(crate) synced_ever: u64,
    /// The unsynced watches of the streams that are not paused.
    catching_up: BTreeSet<Slot>,
    /// The streams that currently accept no events.
    paused: BTreeSet<StreamId>,
    /// The watches with `progress_notify`, by the time of their next check.
    progress_checks: BTreeSet<(u64, Slot)>,
}

impl Watches {
    pub(super) fn get(&self, watch: Slot) -> &Watch {
        &self.all[watch]
    }

    pub(super) fn get_mut(&mut self, watch: Slot) -> &mut Watch {
        &mut self.all[watch]
    }

    /// Returns whether any watch is synced.
    pub(crate) fn any_synced(&self) -> bool {
        self.synced_count > 0
    }

    pub(super) fn find(&self, stream: StreamId, id: i64) -> Option<Slot> {
        self.by_id.get(&(stream, id)).copied()
    }

    /// Returns the watches of a stream.
    pub(super) fn of_stream(&self, stream: StreamId) -> Vec<Slot> {
        let watches = self.by_id.range((stream, i64::MIN)..=(stream, i64::MAX));
        watches.map(|(_, watch)| *watch).collect()
    }

    /// Returns the watches of all streams.
    pub(crate) fn all(&self) -> Vec<Slot> {
        self.by_id.values().copied().collect()
    }

    /// Returns an unused watch ID for the stream. Automatic IDs are never reused, because responses for a canceled
    /// watch may still be in flight (`nextID` in `mvcc/watcher.go`).
    pub(super) fn choose_id(&mut self, stream: StreamId) -> i64 {
        let next = self.next_ids.entry(stream).or_default();
        while self.by_id.contains_key(&(stream, *next)) {
            *next += 1;
        }
        *next += 1;
        *next - 1
    }

    /// Clears the state of a closed stream, so that its ID can be reused.
    pub(super) fn remove_stream(&mut self, stream: StreamId) {
        self.paused.remove(&stream);
        self.next_ids.remove(&stream);
    }

    pub(super) fn insert(
        &mut self,
        stream: StreamId,
        id: i64,
        request: &WatchCreateRequest,
        next: i64,
        now: u64,
    ) -> Slot {
        let has = |filter| request.filters.contains(&filter);
        let watch = self.all.insert(Watch {
            stream,
            id,
            key: request.key.clone(),
            range_end: request.range_end.clone(),
            no_put: has(WatchFilter::NoPut),
            no_delete: has(WatchFilter::NoDelete),
            prev_kv: request.prev_kv,
            fragment: request.fragment,
            progress_notify: request.progress_notify,
            start: request.start_revision,
            next,
            synced: false,
            last_sent_ms: now,
            progress_check_ms: now,
        });
        self.by_id.insert((stream, id), watch);
        if !self.is_paused(stream) {
            self.catching_up.insert(watch);
        }
        if request.progress_notify {
            self.progress_checks.insert((now, watch));
        }
        watch
    }

    pub(crate) fn remove(&mut self, watch: Slot) -> Watch {
        self.set_unsynced(watch, 0);
        self.catching_up.remove(&watch);
        let removed = self.all.remove(watch);
        if removed.progress_notify {
            self.progress_checks.remove(&(removed.progress_check_ms, watch));
        }
        self.by_id.remove(&(removed.stream, removed.id));
        removed
    }

    /// Returns the next watch with `progress_notify` that has been idle for `every` milliseconds, and reschedules its
    /// check.
    pub(super) fn next_progress_due(&mut self, now: u64, every: u64) -> Option<Slot> {
        while let Some(&(at, watch)) = self.progress_checks.first().filter(|(at, _)| *at <= now) {
            self.progress_checks.remove(&(at, watch));
            let due = self.all[watch].last_sent_ms.saturating_add(every);
            self.all[watch].progress_check_ms = due.max(now + 1);
            self.progress_checks.insert((self.all[watch].progress_check_ms, watch));
            if due <= now {
                return Some(watch);
            }
        }
        None
    }

    /// Returns the time of the next progress check.
    pub(crate) fn next_progress_ms(&self) -> Option<u64> {
        self.progress_checks.first().map(|(at, _)| *at)
    }

    /// Marks a watch as synced, so that it gets events as they happen.
    pub(super) fn set_synced(&mut self, watch: Slot) {
        let found = &mut self.all[watch];
        if !core::mem::replace(&mut found.synced, true) {
            self.synced_count += 1;
            self.synced_ever += 1;
            self.catching_up.remove(&watch);
            self.synced.insert(watch, &found.key, &found.range_end);
        }
    }

    /// Marks a synced watch as unsynced. It already has all events before `next`, and catches up from there or later.
    pub(crate) fn set_unsynced(&mut self, watch: Slot, next: i64) {
        let found = &mut self.all[watch];
        if core::mem::take(&mut found.synced) {
            found.next = found.next.max(next);
            self.synced_count -= 1;
            self.synced.remove(watch, &found.key, &found.range_end);
            self.catching_up.insert(watch);
        }
    }

    /// Returns an unsynced watch whose stream is not paused.
    pub(super) fn next_unsynced(&self) -> Option<Slot> {
        self.catching_up.first().copied()
    }

    pub(super) fn is_paused(&self, stream: StreamId) -> bool {
        self.paused.contains(&stream)
    }

    /// Pauses a stream, whose synced watches already have all events before `next`.
    pub(super) fn pause(&mut self, stream: StreamId, next: i64) {
        self.paused.insert(stream);
        for watch in self.of_stream(stream) {
            self.set_unsynced(watch, next);
            self.catching_up.remove(&watch);
        }
    }

    pub(super) fn resume(&mut self, stream: StreamId) {
        if self.paused.remove(&stream) {
            self.catching_up.extend(self.of_stream(stream));
        }
    }

    /// Appends the synced watches that cover `key` to `found`.
    pub(super) fn at(&self, key: &[u8], found: &mut Vec<Slot>) {
        self.synced.at(key, found);
    }
}
