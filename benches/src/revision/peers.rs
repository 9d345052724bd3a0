//! Two common designs of a multi-version map: a sorted map of vectors, and a concurrent skip list of vectors like
//! Xline's index (`crates/xline/src/storage/index.rs`). As in Quorate, keys and values are shared rather than copied.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::{Arc, RwLock};

use crossbeam_skiplist::SkipMap;

/// A key's state from one revision on. `value` is `None` for a deletion.
#[derive(Clone)]
pub(super) struct Version {
    revision: i64,
    created: i64,
    version: i64,
    value: Option<Arc<[u8]>>,
}

/// A read's result: key, value, modification revision, creation revision and version.
pub(super) type Found = (Arc<[u8]>, Arc<[u8]>, i64, i64, i64);

/// The operations of both peers.
pub(super) trait Peer: Default {
    const NAME: &'static str;

    fn put(&mut self, key: &[u8], value: &[u8]) -> i64;
    fn get(&self, key: &[u8], revision: i64) -> Option<Found>;
    fn range(&self, from: &[u8], to: &[u8], revision: i64) -> Vec<Found>;
    fn compact(&mut self, revision: i64);
}

fn push(versions: &mut Vec<Version>, revision: i64, value: &[u8]) {
    let last = versions.last().filter(|last| last.value.is_some());
    versions.push(Version {
        revision,
        created: last.map_or(revision, |last| last.created),
        version: last.map_or(0, |last| last.version) + 1,
        value: Some(value.into()),
    });
}

fn find(key: &Arc<[u8]>, versions: &[Version], revision: i64) -> Option<Found> {
    let index = versions
        .partition_point(|version| version.revision <= revision)
        .checked_sub(1)?;
    let version = &versions[index];
    let value = version.value.clone()?;
    Some((key.clone(), value, version.revision, version.created, version.version))
}

fn compact_versions(versions: &mut Vec<Version>, revision: i64) {
    let newest = versions.partition_point(|version| version.revision <= revision);
    let gone = newest
        .checked_sub(1)
        .map_or(0, |last| last + usize::from(versions[last].value.is_none()));
    versions.drain(..gone);
}

#[derive(Default)]
pub(super) struct MapOfVectors {
    keys: BTreeMap<Arc<[u8]>, Vec<Version>>,
    revision: i64,
}

impl Peer for MapOfVectors {
    const NAME: &'static str = "a map of vectors";

    fn put(&mut self, key: &[u8], value: &[u8]) -> i64 {
        self.revision += 1;
        match self.keys.get_mut(key) {
            Some(versions) => push(versions, self.revision, value),
            None => {
                let mut versions = Vec::new();
                push(&mut versions, self.revision, value);
                self.keys.insert(key.into(), versions);
            }
        }
        self.revision
    }

    fn get(&self, key: &[u8], revision: i64) -> Option<Found> {
        let (key, versions) = self.keys.get_key_value(key)?;
        find(key, versions, revision)
    }

    fn range(&self, from: &[u8], to: &[u8], revision: i64) -> Vec<Found> {
        let keys = self.keys.range::<[u8], _>((Bound::Included(from), Bound::Excluded(to)));
        keys.filter_map(|(key, versions)| find(key, versions, revision))
            .collect()
    }

    fn compact(&mut self, revision: i64) {
        self.keys.retain(|_, versions| {
            compact_versions(versions, revision);
            !versions.is_empty()
        });
    }
}

#[derive(Default)]
pub(super) struct SkipList {
    keys: SkipMap<Arc<[u8]>, RwLock<Vec<Version>>>,
    revision: i64,
}

impl Peer for SkipList {
    const NAME: &'static str = "a skip list of vectors";

    fn put(&mut self, key: &[u8], value: &[u8]) -> i64 {
        self.revision += 1;
        let entry = match self.keys.get(key) {
            Some(entry) => entry,
            None => self.keys.insert(key.into(), RwLock::default()),
        };
        push(
            &mut entry.value().write().expect("the lock is not poisoned"),
            self.revision,
            value,
        );
        self.revision
    }

    fn get(&self, key: &[u8], revision: i64) -> Option<Found> {
        let entry = self.keys.get(key)?;
        let versions = entry.value().read().expect("the lock is not poisoned");
        find(entry.key(), &versions, revision)
    }

    fn range(&self, from: &[u8], to: &[u8], revision: i64) -> Vec<Found> {
        let keys = self.keys.range::<[u8], _>((Bound::Included(from), Bound::Excluded(to)));
        let found = |entry: crossbeam_skiplist::map::Entry<'_, Arc<[u8]>, RwLock<Vec<Version>>>| {
            find(
                entry.key(),
                &entry.value().read().expect("the lock is not poisoned"),
                revision,
            )
        };
        keys.filter_map(found).collect()
    }

    fn compact(&mut self, revision: i64) {
        for entry in &self.keys {
            let mut versions = entry.value().write().expect("the lock is not poisoned");
            compact_versions(&mut versions, revision);
            if versions.is_empty() {
                drop(versions);
                entry.remove();
            }
        }
    }
}
