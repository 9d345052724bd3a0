//! The keys of one database.

use alloc::sync::Arc;
use core::ops::{Deref, Range};

use rpds::RedBlackTreeMapSync;
use serde::{Deserialize, Deserializer, Serialize};

use super::collections::BTreeMap;
use super::{Entry, Item};

type Entries = RedBlackTreeMapSync<Item, Entry>;

/// The keys of one database. It dereferences to all of them, including those that have expired.
///
/// Expired keys stay until they are overwritten, because state hashes cover them. An index keeps them from slowing down
/// the commands that list or count keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub(in crate::redis) struct Table {
    entries: Entries,
    #[serde(skip)]
    by_deadline: BTreeMap<(i64, Item)>,
}

impl Table {
    pub(in crate::redis) fn insert(&mut self, key: Item, entry: Entry) {
        let before = self.entries.get(&key).map(Entry::deadline);
        if before != Some(entry.deadline()) {
            before.and_then(|before| self.by_deadline.remove(&(before, key.clone())));
            self.by_deadline.insert((entry.deadline(), key.clone()), ());
        }
        self.entries.insert_mut(key, entry);
    }

    pub(in crate::redis) fn remove(&mut self, key: &[u8]) {
        if let Some((key, entry)) = self.entries.get_key_value(key) {
            self.by_deadline.remove(&(entry.deadline(), key.clone()));
        }
        self.entries.remove_mut(key);
    }

    pub(super) fn object_mut(&mut self, key: &[u8]) -> Option<&mut super::Object> {
        self.entries.get_mut(key).map(|entry| Arc::make_mut(&mut entry.object))
    }

    /// Returns the number of keys that have not expired, in logarithmic time.
    pub(in crate::redis) fn count_live(&self, now_ms: i64) -> usize {
        self.live_ranks(now_ms).len()
    }

    /// Returns the keys that have not expired, in the order of their deadlines, without the first `skip`.
    pub(super) fn live_keys(&self, now_ms: i64, skip: usize) -> impl Iterator<Item = &[u8]> {
        let ranks = self.live_ranks(now_ms);
        let keys = self.by_deadline.range(ranks.start + skip..ranks.end);
        keys.map(|((_, key), ())| &**key)
    }

    /// Returns the keys that were live at `since_ms` and have expired by the later time `now_ms`.
    pub(in crate::redis) fn expired_keys(&self, since_ms: i64, now_ms: i64) -> impl Iterator<Item = &[u8]> {
        let ranks = self.live_ranks(since_ms).start..self.live_ranks(now_ms).start;
        self.by_deadline.range(ranks).map(|((_, key), ())| &**key)
    }

    fn live_ranks(&self, now_ms: i64) -> Range<usize> {
        self.by_deadline.partition_point(|((at, _), ())| *at <= now_ms)..self.by_deadline.len()
    }
}

impl Deref for Table {
    type Target = Entries;

    fn deref(&self) -> &Entries {
        &self.entries
    }
}

impl<'de> Deserialize<'de> for Table {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let entries = Entries::deserialize(deserializer)?;
        let deadlines = entries.iter().map(|(key, entry)| ((entry.deadline(), key.clone()), ()));
        Ok(Self {
            by_deadline: deadlines.collect(),
            entries,
        })
    }
}
