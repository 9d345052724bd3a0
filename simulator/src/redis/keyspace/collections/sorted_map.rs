//! A persistent sorted map that also finds entries by rank.

use alloc::vec::Vec;
use core::borrow::Borrow;
use core::ops::{Deref, Range};

use serde::{Deserialize, Deserializer, Serialize};

use super::Sequence;

/// A map, or a set if `V` is `()`. It dereferences to its entries in the order of their keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub(in crate::redis::keyspace) struct BTreeMap<K, V = ()>(Sequence<(K, V)>);

impl<K: Ord + Clone, V: Clone> BTreeMap<K, V> {
    /// Returns the value that was replaced.
    pub(crate) fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.search(&key) {
            Ok(rank) => self.0.get_mut(rank).map(|(_, old)| core::mem::replace(old, value)),
            Err(rank) => {
                self.0.insert(rank, (key, value));
                None
            }
        }
    }

    pub(crate) fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let rank = self.search(key).ok()?;
        self.0.remove(rank).map(|(_, value)| value)
    }

    pub(crate) fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let rank = self.search(key).ok()?;
        self.0.get_mut(rank).map(|(_, value)| value)
    }

    pub(crate) fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.0.get(self.search(key).ok()?).map(|(_, value)| value)
    }

    pub(crate) fn contains<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.search(key).is_ok()
    }

    /// Returns the rank of a key, or else the rank that it would have, as [`slice::binary_search`] does.
    pub(crate) fn search<Q: Ord + ?Sized>(&self, key: &Q) -> Result<usize, usize>
    where
        K: Borrow<Q>,
    {
        let rank = self.0.partition_point(|(other, _)| other.borrow() < key);
        match self.0.get(rank) {
            Some((found, _)) if found.borrow() == key => Ok(rank),
            _ => Err(rank),
        }
    }

    /// Returns the ranks of the keys from `first` to `last` inclusive.
    pub(crate) fn ranks(&self, first: &K, last: &K) -> Range<usize> {
        self.0.partition_point(|(key, _)| key < first)..self.0.partition_point(|(key, _)| key <= last)
    }

    pub(crate) fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + Clone {
        self.0.iter().map(|(key, _)| key)
    }
}

impl<K, V> Default for BTreeMap<K, V> {
    fn default() -> Self {
        Self(Sequence::default())
    }
}

impl<K, V> Deref for BTreeMap<K, V> {
    type Target = Sequence<(K, V)>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl<K: Ord + Clone, V: Clone> FromIterator<(K, V)> for BTreeMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::default();
        for (key, value) in entries {
            map.insert(key, value);
        }
        map
    }
}

impl<'de, K: Ord + Clone + Deserialize<'de>, V: Clone + Deserialize<'de>> Deserialize<'de> for BTreeMap<K, V> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::deserialize(deserializer).map(Self::from_iter)
    }
}
