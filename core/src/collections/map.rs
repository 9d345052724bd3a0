//! An ordered map.

use alloc::vec::Vec;
use core::borrow::Borrow;
use core::cmp::Ordering;
use core::fmt::{self, Debug};
use core::ops::{Index, IndexMut, RangeBounds};
use core::slice;

use super::order::{Gap, Indexes, release_spare};
use super::set::{self, SortedSet};

/// A map with the methods, iteration order, `Debug` text and serde form of a `BTreeMap`.
///
/// Lookups, insertions and removals are logarithmic. Iterating mutably or by value takes linear time to start.
#[derive(Clone)]
pub struct SortedMap<K, V> {
    /// The keys are apart from the values, so that all maps with one type of key share the code that searches.
    set: SortedSet<K>,
    /// Has the value of each key, at the key's index.
    values: Vec<V>,
}

impl<K, V> SortedMap<K, V> {
    pub const fn new() -> Self {
        Self {
            set: SortedSet::new(),
            values: Vec::new(),
        }
    }

    pub fn clear(&mut self) {
        *self = Self::new();
    }

    pub fn pop_first(&mut self) -> Option<(K, V)> {
        Some(self.remove_at(self.set.order.first()?))
    }

    /// Removes the first entry if its key passes a test.
    pub fn pop_first_if(&mut self, test: impl FnOnce(&K) -> bool) -> Option<(K, V)> {
        if test(self.set.first()?) {
            self.pop_first()
        } else {
            None
        }
    }

    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.retain_dyn(&mut keep);
    }

    pub fn iter_mut(&mut self) -> Pairs<slice::Iter<'_, K>, slice::IterMut<'_, V>> {
        self.straighten();
        Pairs(self.set.keys.iter(), self.values.iter_mut())
    }

    pub fn values_mut(&mut self) -> slice::IterMut<'_, V> {
        self.straighten();
        self.values.iter_mut()
    }

    pub fn into_keys(self) -> alloc::vec::IntoIter<K> {
        self.set.into_iter()
    }

    pub fn into_values(mut self) -> alloc::vec::IntoIter<V> {
        self.straighten();
        self.values.into_iter()
    }

    pub fn len(&self) -> usize {
        self.values.len()
    }

    pub fn is_empty(&self) -> bool {
        self.values.is_empty()
    }

    pub fn first_key_value(&self) -> Option<(&K, &V)> {
        Some(self.at(self.set.order.first()?))
    }

    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        Some(self.at(self.set.order.last()?))
    }

    /// Returns the value whose key `compare` finds equal. It must order keys as the map does.
    pub fn get_by(&self, compare: impl Fn(&K) -> Ordering) -> Option<&V> {
        let found = self.set.order.search(|index| compare(&self.set.keys[index]).reverse());
        Some(&self.values[found.ok()?])
    }

    pub fn iter(&self) -> Iter<'_, K, V> {
        Iter {
            map: self,
            indexes: self.set.order.all(),
        }
    }

    pub fn keys(&self) -> set::Iter<'_, K> {
        self.set.iter()
    }

    pub fn values(&self) -> set::Iter<'_, V> {
        set::Iter::new(&self.values, self.set.order.all())
    }

    fn at(&self, index: usize) -> (&K, &V) {
        (&self.set.keys[index], &self.values[index])
    }

    fn remove_at(&mut self, index: usize) -> (K, V) {
        let value = self.values.swap_remove(index);
        release_spare(&mut self.values);
        (self.set.remove_at(index), value)
    }

    fn retain_dyn(&mut self, keep: &mut dyn FnMut(&K, &mut V) -> bool) {
        self.straighten();
        let mut kept = 0;
        for index in 0..self.len() {
            if keep(&self.set.keys[index], &mut self.values[index]) {
                swap(&mut self.set.keys, &mut self.values, kept, index);
                kept += 1;
            }
        }
        if kept < self.len() {
            self.values.truncate(kept);
            release_spare(&mut self.values);
            self.set.keys.truncate(kept);
            self.set.reset_order();
        }
    }

    /// Sorts the vectors, so that their own iterators can lend or move out the values.
    fn straighten(&mut self) {
        let SortedSet { order, keys } = &mut self.set;
        order.straighten(&mut |one, other| swap(keys, &mut self.values, one, other));
    }
}

impl<K: Ord, V> SortedMap<K, V> {
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.set.search_to_insert(&key) {
            Ok(index) => Some(core::mem::replace(&mut self.values[index], value)),
            Err(gap) => {
                self.set.insert_at(gap, key);
                self.values.push(value);
                None
            }
        }
    }

    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        Entry {
            found: self.set.search_to_insert(&key),
            map: self,
            key,
        }
    }

    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let Ok(index) = self.set.search(key) else { return None };
        Some(self.remove_at(index).1)
    }

    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let Ok(index) = self.set.search(key) else { return None };
        Some(&mut self.values[index])
    }

    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        let Ok(index) = self.set.search(key) else { return None };
        Some(&self.values[index])
    }

    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.set.contains(key)
    }

    /// Returns the entries in a range. It is empty if the range ends before it starts.
    pub fn range(&self, range: impl RangeBounds<K>) -> Iter<'_, K, V> {
        Iter {
            map: self,
            indexes: self.set.indexes(range.start_bound(), range.end_bound()),
        }
    }
}

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for SortedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        let mut others = other.values();
        self.set == other.set && self.values().all(|value| others.next() == Some(value))
    }
}

impl<K: Eq, V: Eq> Eq for SortedMap<K, V> {}

impl<K: Debug, V: Debug> Debug for SortedMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}

impl<K: Ord + Borrow<Q>, Q: Ord + ?Sized, V> Index<&Q> for SortedMap<K, V> {
    type Output = V;

    fn index(&self, key: &Q) -> &V {
        self.get(key).expect("no entry found for key")
    }
}

impl<K: Ord + Borrow<Q>, Q: Ord + ?Sized, V> IndexMut<&Q> for SortedMap<K, V> {
    fn index_mut(&mut self, key: &Q) -> &mut V {
        self.get_mut(key).expect("no entry found for key")
    }
}

impl<K: Ord, V> Extend<(K, V)> for SortedMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for SortedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        map.extend(entries);
        map
    }
}

impl<K, V> IntoIterator for SortedMap<K, V> {
    type Item = (K, V);
    type IntoIter = Pairs<alloc::vec::IntoIter<K>, alloc::vec::IntoIter<V>>;

    fn into_iter(mut self) -> Self::IntoIter {
        self.straighten();
        Pairs(self.set.keys.into_iter(), self.values.into_iter())
    }
}

impl<'a, K, V> IntoIterator for &'a SortedMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<'a, K, V> IntoIterator for &'a mut SortedMap<K, V> {
    type Item = (&'a K, &'a mut V);
    type IntoIter = Pairs<slice::Iter<'a, K>, slice::IterMut<'a, V>>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter_mut()
    }
}

/// A key's place in a map, with or without a value.
pub struct Entry<'a, K, V> {
    map: &'a mut SortedMap<K, V>,
    key: K,
    found: Result<usize, Gap>,
}

impl<'a, K, V> Entry<'a, K, V> {
    pub fn or_insert(self, value: V) -> &'a mut V {
        self.or_insert_with(|| value)
    }

    pub fn or_default(self) -> &'a mut V
    where
        V: Default,
    {
        self.or_insert_with(V::default)
    }

    pub fn or_insert_with(self, make: impl FnOnce() -> V) -> &'a mut V {
        let index = match self.found {
            Ok(index) => index,
            Err(gap) => {
                self.map.values.push(make());
                self.map.set.insert_at(gap, self.key)
            }
        };
        &mut self.map.values[index]
    }
}

/// The entries of a map, in the order of their keys.
pub struct Iter<'a, K, V> {
    map: &'a SortedMap<K, V>,
    indexes: Indexes<'a>,
}

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        Self {
            map: self.map,
            indexes: self.indexes.clone(),
        }
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        Some(self.map.at(self.indexes.next()?))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.indexes.size_hint()
    }

    fn last(mut self) -> Option<Self::Item> {
        self.next_back()
    }
}

impl<K, V> DoubleEndedIterator for Iter<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        Some(self.map.at(self.indexes.next_back()?))
    }
}

/// Pairs keys with their values, like `Zip` but without its specializations, which multiply the code.
pub struct Pairs<Keys, Values>(Keys, Values);

impl<Keys: Iterator, Values: Iterator> Iterator for Pairs<Keys, Values> {
    type Item = (Keys::Item, Values::Item);

    fn next(&mut self) -> Option<Self::Item> {
        Some((self.0.next()?, self.1.next()?))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.0.size_hint()
    }
}

fn swap<K, V>(keys: &mut [K], values: &mut [V], one: usize, other: usize) {
    keys.swap(one, other);
    values.swap(one, other);
}
