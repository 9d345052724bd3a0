//! A map in a sorted vector, for collections that the number of nodes, links or slots keeps small.
//!
//! Each `BTreeMap` type costs several times as much code and compile time. Insertion and removal are linear here, so
//! keys, leases, requests and anything else that grows with the workload stay in B-trees.
#![allow(dead_code, reason = "each feature uses only some of the methods")]

use alloc::vec::Vec;
use core::borrow::Borrow;
use core::cmp::Ordering;
use core::fmt::{self, Debug};

use crate::hash::{Pinned, Text};

/// A map with the iteration order, `Debug` text, state hash and serde form of a `BTreeMap`.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct SortedMap<K, V>(Vec<(K, V)>);

impl<K, V> SortedMap<K, V> {
    pub(crate) const fn new() -> Self {
        Self(Vec::new())
    }

    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn clear(&mut self) {
        self.0.clear();
    }

    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = (&K, &V)> + Clone {
        self.0.iter().map(|(key, value)| (key, value))
    }

    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = (&K, &mut V)> {
        self.0.iter_mut().map(|(key, value)| (&*key, value))
    }

    pub(crate) fn keys(&self) -> impl Iterator<Item = &K> + Clone {
        self.0.iter().map(|(key, _)| key)
    }

    pub(crate) fn key_at(&self, index: usize) -> Option<&K> {
        self.0.get(index).map(|(key, _)| key)
    }

    /// Returns the value whose key `compare` finds equal. It must order keys as the map does.
    pub(crate) fn get_by(&self, compare: impl Fn(&K) -> Ordering) -> Option<&V> {
        let index = self.0.binary_search_by(|(key, _)| compare(key)).ok()?;
        Some(&self.0[index].1)
    }

    pub(crate) fn values(&self) -> impl Iterator<Item = &V> + Clone {
        self.0.iter().map(|(_, value)| value)
    }

    pub(crate) fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        self.0.iter_mut().map(|(_, value)| value)
    }

    pub(crate) fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.0.retain_mut(|(key, value)| keep(key, value));
    }
}

impl<K: Ord, V> SortedMap<K, V> {
    pub(crate) fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.search(key).is_ok()
    }

    pub(crate) fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.search(key).ok().map(|index| &self.0[index].1)
    }

    pub(crate) fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        self.search(key).ok().map(|index| &mut self.0[index].1)
    }

    pub(crate) fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        self.search(key).ok().map(|index| self.0.remove(index).1)
    }

    /// Inserts a value, and returns the one that it replaces.
    pub(crate) fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.search(&key) {
            Ok(index) => Some(core::mem::replace(&mut self.0[index].1, value)),
            Err(index) => {
                self.0.insert(index, (key, value));
                None
            }
        }
    }

    /// Returns the value of `key`, after inserting `default` if there is none.
    pub(crate) fn get_or_insert(&mut self, key: K, default: V) -> &mut V {
        let index = self.search(&key).unwrap_or_else(|index| {
            self.0.insert(index, (key, default));
            index
        });
        &mut self.0[index].1
    }

    /// Returns the index of `key`, or the index at which to insert it.
    fn search<Q: Ord + ?Sized>(&self, key: &Q) -> Result<usize, usize>
    where
        K: Borrow<Q>,
    {
        self.0.binary_search_by(|(known, _)| known.borrow().cmp(key))
    }
}

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K, V> IntoIterator for SortedMap<K, V> {
    type Item = (K, V);
    type IntoIter = alloc::vec::IntoIter<(K, V)>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl<K: Debug, V: Debug> Debug for SortedMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

impl<K: Pinned, V: Pinned> Pinned for SortedMap<K, V> {
    fn write(&self, text: &mut Text) {
        let entries = self.iter();
        text.map(&mut entries.map(|(key, value)| (key as &dyn Pinned, value as &dyn Pinned)));
    }
}

#[cfg(feature = "serde")]
mod serialization {
    use core::fmt;

    use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
    use serde::ser::{Serialize, Serializer};

    use super::SortedMap;

    impl<K: Serialize, V: Serialize> Serialize for SortedMap<K, V> {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            serializer.collect_map(self.iter())
        }
    }

    impl<'de, K: Deserialize<'de> + Ord, V: Deserialize<'de>> Deserialize<'de> for SortedMap<K, V> {
        fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
            deserializer.deserialize_map(Self::new())
        }
    }

    impl<'de, K: Deserialize<'de> + Ord, V: Deserialize<'de>> Visitor<'de> for SortedMap<K, V> {
        type Value = Self;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a map")
        }

        fn visit_map<A: MapAccess<'de>>(mut self, mut entries: A) -> Result<Self, A::Error> {
            while let Some((key, value)) = entries.next_entry()? {
                self.insert(key, value);
            }
            Ok(self)
        }
    }
}

#[cfg(all(test, feature = "serde"))]
mod tests {
    use alloc::collections::BTreeMap;
    use alloc::format;

    use proptest::prelude::*;

    use super::*;
    use crate::hash::of_text;

    proptest! {
        #[test]
        fn behaves_and_is_stored_like_a_b_tree(steps in prop::collection::vec((0..4, 0..16_u8, any::<u8>()), 0..64)) {
            let (mut ours, mut tree) = (SortedMap::new(), BTreeMap::new());
            for (operation, key, value) in steps {
                match operation {
                    0 => prop_assert_eq!(ours.insert(key, value), tree.insert(key, value)),
                    1 => prop_assert_eq!(ours.remove(&key), tree.remove(&key)),
                    2 => prop_assert_eq!(ours.get_or_insert(key, value), tree.entry(key).or_insert(value)),
                    _ => prop_assert_eq!(ours.get(&key), tree.get(&key)),
                }
            }
            prop_assert_eq!(format!("{ours:#?}"), format!("{tree:#?}"));
            prop_assert_eq!(of_text(&ours), of_text(&tree));
            let json = serde_json::to_string(&tree)?;
            prop_assert_eq!(&serde_json::to_string(&ours)?, &json);
            prop_assert_eq!(serde_json::from_str::<SortedMap<u8, u8>>(&json)?, ours);
        }
    }
}
