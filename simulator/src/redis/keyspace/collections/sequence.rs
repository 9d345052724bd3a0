//! A persistent sequence: a B-tree whose nodes know their number of items.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;
use core::{fmt, slice};

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The most items or children of a node. Nodes are removed when they are empty and never merged, so the height is
/// logarithmic in the number of insertions.
const WIDTH: usize = 32;

/// A sequence that reads, inserts and removes at any index in logarithmic time.
#[derive(Clone)]
pub(in crate::redis::keyspace) struct Sequence<T> {
    len: usize,
    node: Arc<Node<T>>,
}

#[derive(Clone)]
enum Node<T> {
    Leaf(Vec<T>),
    /// No child is empty.
    Branch(Vec<Sequence<T>>),
}

impl<T: Clone> Sequence<T> {
    /// Inserts an item before `index`, or at the end if `index` is out of range.
    pub(crate) fn insert(&mut self, index: usize, item: T) {
        if let Some(right) = self.insert_and_split(index.min(self.len), item) {
            *self = Self::branch([self.clone(), right].into());
        }
    }

    pub(crate) fn remove(&mut self, index: usize) -> Option<T> {
        self.len = self.len.checked_sub(1).filter(|last| index <= *last)?;
        let children = match Arc::make_mut(&mut self.node) {
            Node::Leaf(items) => return Some(items.remove(index)),
            Node::Branch(children) => children,
        };
        let (child, offset) = locate(children, index);
        let item = children[child].remove(offset);
        if children[child].is_empty() {
            children.remove(child);
        }
        if let [only] = &children[..] {
            *self = only.clone();
        }
        item
    }

    pub(crate) fn get_mut(&mut self, index: usize) -> Option<&mut T> {
        match Arc::make_mut(&mut self.node) {
            Node::Leaf(items) => items.get_mut(index),
            Node::Branch(children) => {
                let (child, offset) = locate(children, index);
                children[child].get_mut(offset)
            }
        }
    }

    /// Returns the right half of the node if it became too wide.
    fn insert_and_split(&mut self, index: usize, item: T) -> Option<Self> {
        self.len += 1;
        let right = match Arc::make_mut(&mut self.node) {
            Node::Leaf(items) => {
                items.insert(index, item);
                Self::leaf(split(items)?)
            }
            Node::Branch(children) => {
                let (child, offset) = locate(children, index);
                let sibling = children[child].insert_and_split(offset, item)?;
                children.insert(child + 1, sibling);
                Self::branch(split(children)?)
            }
        };
        self.len -= right.len;
        Some(right)
    }
}

impl<T> Sequence<T> {
    pub(crate) fn len(&self) -> usize {
        self.len
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub(crate) fn get(&self, index: usize) -> Option<&T> {
        let (items, offset) = self.leaf_at(index);
        items.get(offset)
    }

    pub(crate) fn first(&self) -> Option<&T> {
        self.get(0)
    }

    pub(crate) fn last(&self) -> Option<&T> {
        self.get(self.len.checked_sub(1)?)
    }

    pub(crate) fn iter(&self) -> Iter<'_, T> {
        self.range(0..self.len)
    }

    /// Returns the items at those of `indexes` that exist.
    pub(crate) fn range(&self, indexes: Range<usize>) -> Iter<'_, T> {
        Iter {
            sequence: self,
            indexes: indexes.start..indexes.end.min(self.len),
            front: [].iter(),
            back: [].iter(),
        }
    }

    /// Returns the index of the first item for which `is_before` is false, as [`slice::partition_point`] does.
    pub(crate) fn partition_point(&self, is_before: impl Fn(&T) -> bool) -> usize {
        let (mut sequence, mut skipped) = (self, 0);
        loop {
            match &*sequence.node {
                Node::Leaf(items) => return skipped + items.partition_point(&is_before),
                Node::Branch(children) => {
                    let started = children.partition_point(|child| child.first().is_some_and(&is_before));
                    let child = started.saturating_sub(1);
                    skipped += children[..child].iter().map(Self::len).sum::<usize>();
                    sequence = &children[child];
                }
            }
        }
    }

    fn leaf(items: Vec<T>) -> Self {
        Self {
            len: items.len(),
            node: Arc::new(Node::Leaf(items)),
        }
    }

    fn branch(children: Vec<Self>) -> Self {
        Self {
            len: children.iter().map(Self::len).sum(),
            node: Arc::new(Node::Branch(children)),
        }
    }

    /// Returns the leaf that holds `index`, and the offset in it.
    fn leaf_at(&self, mut index: usize) -> (&[T], usize) {
        let mut sequence = self;
        loop {
            match &*sequence.node {
                Node::Leaf(items) => return (items, index),
                Node::Branch(children) => {
                    let (child, offset) = locate(children, index);
                    sequence = &children[child];
                    index = offset;
                }
            }
        }
    }
}

/// Returns the child that holds `index`, and the offset in it. The last child takes every index that is out of range.
fn locate<T>(children: &[Sequence<T>], mut index: usize) -> (usize, usize) {
    let mut child = 0;
    while child + 1 < children.len() && index >= children[child].len {
        index -= children[child].len;
        child += 1;
    }
    (child, index)
}

fn split<T>(items: &mut Vec<T>) -> Option<Vec<T>> {
    (items.len() > WIDTH).then(|| items.split_off(WIDTH / 2))
}

impl<T> Default for Sequence<T> {
    fn default() -> Self {
        Self::leaf(Vec::new())
    }
}

impl<T: Clone> FromIterator<T> for Sequence<T> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        let mut sequence = Self::default();
        items.into_iter().for_each(|item| sequence.insert(usize::MAX, item));
        sequence
    }
}

impl<T: PartialEq> PartialEq for Sequence<T> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other.iter())
    }
}

impl<T: Eq> Eq for Sequence<T> {}

impl<T: fmt::Debug> fmt::Debug for Sequence<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

impl<T: Serialize> Serialize for Sequence<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

impl<'de, T: Clone + Deserialize<'de>> Deserialize<'de> for Sequence<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Vec::deserialize(deserializer).map(Self::from_iter)
    }
}

#[derive(Clone)]
pub(in crate::redis::keyspace) struct Iter<'a, T> {
    sequence: &'a Sequence<T>,
    indexes: Range<usize>,
    /// The rest of the current leaf at each end.
    front: slice::Iter<'a, T>,
    back: slice::Iter<'a, T>,
}

impl<'a, T> Iterator for Iter<'a, T> {
    type Item = &'a T;

    fn next(&mut self) -> Option<&'a T> {
        let index = self.indexes.next()?;
        if self.front.len() == 0 {
            let (items, offset) = self.sequence.leaf_at(index);
            self.front = items.get(offset..)?.iter();
        }
        self.front.next()
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.indexes.size_hint()
    }
}

impl<T> DoubleEndedIterator for Iter<'_, T> {
    fn next_back(&mut self) -> Option<Self::Item> {
        let index = self.indexes.next_back()?;
        if self.back.len() == 0 {
            let (items, offset) = self.sequence.leaf_at(index);
            self.back = items.get(..=offset)?.iter();
        }
        self.back.next_back()
    }
}

impl<T> ExactSizeIterator for Iter<'_, T> {}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::random::Random;

    #[test]
    fn it_agrees_with_a_vector_and_leaves_its_copies_unchanged() {
        let (mut random, mut sequence, mut vector) = (Random::new(1, 0), Sequence::default(), Vec::new());
        let mut copies = Vec::new();
        for step in 0..40_000 {
            let index = random.below(vector.len() as u64 + 1) as usize;
            // The sequence grows to three levels and shrinks to nothing, twice.
            if random.chance(if step % 20_000 < 8_000 { 800_000 } else { 200_000 }) {
                sequence.insert(index, step);
                vector.insert(index, step);
            } else {
                assert_eq!(
                    sequence.remove(index),
                    (index < vector.len()).then(|| vector.remove(index))
                );
            }
            let change = |item: &mut i32| core::mem::replace(item, -step);
            assert_eq!(sequence.get_mut(index).map(change), vector.get_mut(index).map(change));
            let window = vector.iter().skip(index).take(70);
            assert!(sequence.range(index..index + 70).rev().eq(window.rev()));
            if step % 500 == 0 {
                copies.push((sequence.clone(), vector.clone()));
            }
        }
        for (sequence, vector) in copies {
            assert_eq!(quorate::saved::encode(&sequence), quorate::saved::encode(&vector));
        }
    }
}
