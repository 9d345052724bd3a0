//! An ordered set.

use alloc::vec::Vec;
use core::borrow::Borrow;
use core::cmp::Ordering;
use core::fmt::{self, Debug};
use core::ops::{Bound, RangeBounds};

use super::order::{Gap, Indexes, Order, release_spare};

/// A set with the methods, complexity, iteration order, `Debug` text and serde form of a `BTreeSet`.
#[derive(Clone)]
pub struct SortedSet<K> {
    pub(super) order: Order,
    /// Has an element for each index of `order`.
    pub(super) keys: Vec<K>,
}

impl<K> SortedSet<K> {
    pub const fn new() -> Self {
        Self {
            order: Order::new(),
            keys: Vec::new(),
        }
    }

    pub fn clear(&mut self) {
        *self = Self::new();
    }

    pub fn pop_first(&mut self) -> Option<K> {
        Some(self.remove_at(self.order.first()?))
    }

    pub fn retain(&mut self, mut keep: impl FnMut(&K) -> bool) {
        self.straighten();
        self.keys.retain(&mut keep as &mut dyn FnMut(&K) -> bool);
        self.reset_order();
    }

    pub fn len(&self) -> usize {
        self.keys.len()
    }

    pub fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    pub fn first(&self) -> Option<&K> {
        Some(&self.keys[self.order.first()?])
    }

    pub fn last(&self) -> Option<&K> {
        Some(&self.keys[self.order.last()?])
    }

    pub fn iter(&self) -> Iter<'_, K> {
        Iter::new(&self.keys, self.order.all())
    }

    /// Inserts a key, and returns its index.
    pub(super) fn insert_at(&mut self, gap: Gap, key: K) -> usize {
        self.order.insert(gap);
        self.keys.push(key);
        self.keys.len() - 1
    }

    pub(super) fn remove_at(&mut self, index: usize) -> K {
        self.order.swap_remove(index);
        let key = self.keys.swap_remove(index);
        release_spare(&mut self.keys);
        key
    }

    /// Adapts the order to `keys`, which must ascend, after some were removed.
    pub(super) fn reset_order(&mut self) {
        self.order.reset(self.keys.len());
        release_spare(&mut self.keys);
    }

    fn straighten(&mut self) {
        self.order.straighten(&mut |one, other| self.keys.swap(one, other));
    }
}

impl<K: Ord> SortedSet<K> {
    pub fn insert(&mut self, key: K) -> bool {
        match self.search_to_insert(&key) {
            Ok(_) => false,
            Err(gap) => {
                self.insert_at(gap, key);
                true
            }
        }
    }

    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        let Ok(index) = self.search(key) else { return false };
        self.remove_at(index);
        true
    }

    pub fn take(&mut self, key: &K) -> Option<K> {
        let index = self.search(key).ok()?;
        Some(self.remove_at(index))
    }

    pub fn contains<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.search(key).is_ok()
    }

    /// Returns the keys in a range. It is empty if the range ends before it starts.
    pub fn range(&self, range: impl RangeBounds<K>) -> Iter<'_, K> {
        Iter::new(&self.keys, self.indexes(range.start_bound(), range.end_bound()))
    }

    pub fn difference<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = &'a K> {
        self.iter().filter(|key| !other.contains(*key))
    }

    pub fn is_disjoint(&self, other: &Self) -> bool {
        let (small, large) = if self.len() < other.len() {
            (self, other)
        } else {
            (other, self)
        };
        !small.keys.iter().any(|key| large.contains(key))
    }

    pub(super) fn search<Q: Ord + ?Sized>(&self, key: &Q) -> Result<usize, Gap>
    where
        K: Borrow<Q>,
    {
        self.order.search(|index| key.cmp(self.keys[index].borrow()))
    }

    /// Searches like [`Self::search`], but tries the end first: most new keys are ids or deadlines, which increase.
    pub(super) fn search_to_insert(&self, key: &K) -> Result<usize, Gap> {
        match self.last() {
            Some(last) if key.cmp(last).is_le() => self.search(key),
            _ => Err(self.order.end()),
        }
    }

    pub(super) fn indexes(&self, start: Bound<&K>, end: Bound<&K>) -> Indexes<'_> {
        let index = |bound, outermost, inward: fn(&Order, _) -> _| match bound {
            Bound::Unbounded => outermost,
            Bound::Included(key) | Bound::Excluded(key) => match (bound, self.search::<K>(key)) {
                (Bound::Included(_), Ok(index)) => Some(index),
                (_, found) => inward(&self.order, found),
            },
        };
        let first = index(start, self.order.first(), Order::after);
        let last = index(end, self.order.last(), Order::before);
        self.order.between(match (first, last) {
            (Some(first), Some(last)) if self.keys[first].cmp(&self.keys[last]).is_le() => Some((first, last)),
            _ => None,
        })
    }
}

impl<K> Default for SortedSet<K> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: PartialEq> PartialEq for SortedSet<K> {
    fn eq(&self, other: &Self) -> bool {
        let mut others = other.iter();
        self.len() == other.len() && self.iter().all(|key| others.next() == Some(key))
    }
}

impl<K: Eq> Eq for SortedSet<K> {}

impl<K: Ord> PartialOrd for SortedSet<K> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<K: Ord> Ord for SortedSet<K> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.iter().cmp(other)
    }
}

impl<K: Debug> Debug for SortedSet<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self).finish()
    }
}

impl<K: Ord> Extend<K> for SortedSet<K> {
    fn extend<I: IntoIterator<Item = K>>(&mut self, keys: I) {
        for key in keys {
            self.insert(key);
        }
    }
}

impl<'a, K: Ord + Copy> Extend<&'a K> for SortedSet<K> {
    fn extend<I: IntoIterator<Item = &'a K>>(&mut self, keys: I) {
        for key in keys {
            self.insert(*key);
        }
    }
}

impl<K: Ord> FromIterator<K> for SortedSet<K> {
    fn from_iter<I: IntoIterator<Item = K>>(keys: I) -> Self {
        let mut set = Self::new();
        set.extend(keys);
        set
    }
}

impl<K> IntoIterator for SortedSet<K> {
    type Item = K;
    type IntoIter = alloc::vec::IntoIter<K>;

    fn into_iter(mut self) -> Self::IntoIter {
        self.straighten();
        self.keys.into_iter()
    }
}

impl<'a, K> IntoIterator for &'a SortedSet<K> {
    type Item = &'a K;
    type IntoIter = Iter<'a, K>;

    fn into_iter(self) -> Iter<'a, K> {
        self.iter()
    }
}

/// The keys of a set or a map, or the values of a map, in the order of the keys.
pub struct Iter<'a, T> {
    elements: &'a [T],
    indexes: Indexes<'a>,
}

impl<'a, T> Iter<'a, T> {
    pub(super) fn new(elements: &'a [T], indexes: Indexes<'a>) -> Self {
        Self { elements, indexes }
    }
}

impl<T> Clone for Iter<'_, T> {
    fn clone(&self) -> Self {
        Self::new(self.elements, self.indexes.clone())
    }
}

impl<'a, T> Iterator for Iter<'a, T> {
    type Item = &'a T;

    fn next(&mut self) -> Option<&'a T> {
        Some(&self.elements[self.indexes.next()?])
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.indexes.size_hint()
    }

    fn last(mut self) -> Option<&'a T> {
        self.next_back()
    }
}

impl<'a, T> DoubleEndedIterator for Iter<'a, T> {
    fn next_back(&mut self) -> Option<&'a T> {
        Some(&self.elements[self.indexes.next_back()?])
    }
}
