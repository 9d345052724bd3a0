//! The key index: a hash table for point lookups and a tree for ranges.

use alloc::sync::Arc;
use core::hash::BuildHasher;

use foldhash::fast::FixedState;
use hashbrown::HashTable;
use hashbrown::hash_table::Entry;

use super::order::Order;
use super::slab::{NONE, Slab, Slot};
use crate::etcd::api::range::End;

/// A key that has a history.
#[derive(Clone, Debug)]
pub(crate) struct Key {
    pub(crate) bytes: Arc<[u8]>,
    /// Cached, so that growing the table does not rehash every key.
    hash: u64,
    /// The key's latest version.
    pub(crate) latest: Slot,
    /// Whether the latest version is a put rather than a deletion.
    pub(super) exists: bool,
    /// The leaf of the [`Order`] that holds the key.
    pub(super) leaf: Slot,
    /// The value of `synced_ever` when the key was last found to have no watch. While the two are equal, no watch has
    /// been added, so the key is still unwatched.
    pub(crate) unwatched: u64,
}

impl Default for Key {
    fn default() -> Self {
        Self {
            bytes: Arc::default(),
            hash: 0,
            latest: NONE,
            exists: false,
            leaf: NONE,
            unwatched: 0,
        }
    }
}

/// All keys that have a history, including deleted keys until they are compacted.
#[derive(Clone, Debug, Default)]
pub(crate) struct Keys {
    keys: Slab<Key>,
    /// Never iterated, so its order does not affect determinism.
    by_hash: HashTable<Slot>,
    hasher: FixedState,
    pub(crate) in_order: Order,
}

impl Keys {
    pub(crate) fn len(&self) -> usize {
        self.keys.len()
    }

    #[inline]
    pub(crate) fn get(&self, key: Slot) -> &Key {
        &self.keys[key]
    }

    pub(super) fn set_latest(&mut self, key: Slot, version: Slot, revision: i64, exists: bool) {
        let entry = &mut self.keys[key];
        entry.latest = version;
        if core::mem::replace(&mut entry.exists, exists) != exists {
            self.in_order
                .record(key, entry.leaf, revision, if exists { 1 } else { -1 });
        }
    }

    pub(crate) fn set_unwatched(&mut self, key: Slot, watches: u64) {
        self.keys[key].unwatched = watches;
    }

    pub(crate) fn find(&self, bytes: &[u8]) -> Option<Slot> {
        let hash = self.hasher.hash_one(bytes);
        self.by_hash.find(hash, |&key| *self.keys[key].bytes == *bytes).copied()
    }

    pub(crate) fn find_or_insert(&mut self, bytes: &[u8]) -> Slot {
        let keys = &mut self.keys;
        let hash = self.hasher.hash_one(bytes);
        let is_match = |key: &Slot| *keys[*key].bytes == *bytes;
        match self.by_hash.entry(hash, is_match, |key| keys[*key].hash) {
            Entry::Occupied(found) => *found.get(),
            Entry::Vacant(vacant) => {
                let key = keys.insert(Key {
                    bytes: bytes.into(),
                    hash,
                    ..Key::default()
                });
                vacant.insert(key);
                self.in_order.insert(key, keys);
                key
            }
        }
    }

    /// Removes a key from both indexes.
    pub(super) fn remove(&mut self, key: Slot) {
        let Key { leaf, hash, .. } = self.keys.remove(key);
        if let Ok(found) = self.by_hash.find_entry(hash, |&found| found == key) {
            found.remove();
        }
        self.in_order.remove(key, leaf);
    }

    /// Returns the keys of a range in order: all that existed at `revision`, and possibly some that did not.
    pub(crate) fn range(&self, key: &[u8], end: End<'_>, revision: i64) -> impl Iterator<Item = Slot> {
        self.range_at(key, end, Some(revision))
    }

    /// Returns all keys of a range that have a history, in order.
    pub(crate) fn range_with_deleted(&self, key: &[u8], end: End<'_>) -> impl Iterator<Item = Slot> {
        self.range_at(key, end, None)
    }

    fn range_at(&self, key: &[u8], end: End<'_>, revision: Option<i64>) -> impl Iterator<Item = Slot> {
        let (single, range) = match end {
            End::Single => (self.find(key), None),
            End::Open => (None, Some(self.in_order.range(key, None, revision))),
            End::Before(end) => (None, Some(self.in_order.range(key, Some(end), revision))),
        };
        single.into_iter().chain(range.into_iter().flatten())
    }

    /// Like `range`, over all keys.
    pub(crate) fn all(&self, revision: i64) -> impl Iterator<Item = Slot> {
        self.in_order.range(&[], None, Some(revision))
    }
}
