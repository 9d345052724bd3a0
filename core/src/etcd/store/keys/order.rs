//! The ordered key index: a B+ tree in which each node has a [`Tally`] of the keys below it. Counting a range at any
//! revision takes one descent to each of its ends, and scans skip subtrees that were empty at that revision.
//!
//! Empty nodes are removed. Nodes are never merged.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::index::Key;
use super::slab::{NONE, Slab, Slot};
use super::tally::Tally;

/// The maximum number of entries in a node.
const WIDTH: usize = 64;

#[derive(Clone, Debug, Default)]
struct Node {
    parent: Slot,
    is_leaf: bool,
    /// Keys in a leaf; otherwise children, each with its lower bound. The first child also covers all smaller keys.
    entries: Vec<(Arc<[u8]>, Slot)>,
    tally: Tally,
}

impl Node {
    /// Returns the number of keys less than `bytes` in a leaf, or the index of the child that covers `bytes`.
    fn search(&self, bytes: &[u8]) -> usize {
        match self.is_leaf {
            true => self.entries.partition_point(|(key, _)| **key < *bytes),
            false => self.entries[1..].partition_point(|(lower_bound, _)| **lower_bound <= *bytes),
        }
    }

    fn position(&self, slot: Slot) -> usize {
        self.entries.iter().take_while(|(_, other)| *other != slot).count()
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Order {
    nodes: Slab<Node>,
    root: Slot,
    /// The compacted revision. Tally steps up to it may refer to removed keys.
    compacted: i64,
}

impl Default for Order {
    fn default() -> Self {
        let mut nodes = Slab::default();
        let root = nodes.insert(Node {
            parent: NONE,
            is_leaf: true,
            ..Node::default()
        });
        Self {
            nodes,
            root,
            compacted: -1,
        }
    }
}

impl Order {
    pub(super) fn insert(&mut self, key: Slot, keys: &mut Slab<Key>) {
        let (mut node, index) = self.find(&keys[key].bytes);
        keys[key].leaf = node;
        self.nodes[node].entries.insert(index, (keys[key].bytes.clone(), key));
        while self.nodes[node].entries.len() == WIDTH {
            node = self.split(node, keys);
        }
    }

    /// Moves the upper half of a node to a new sibling. Returns their parent.
    fn split(&mut self, left: Slot, keys: &mut Slab<Key>) -> Slot {
        self.nodes[left].tally.compact(self.compacted);
        if left == self.root {
            let (entries, tally) = (Vec::from([(Arc::default(), left)]), self.nodes[left].tally.clone());
            self.root = self.nodes.insert(Node {
                parent: NONE,
                is_leaf: false,
                entries,
                tally,
            });
            self.nodes[left].parent = self.root;
        }
        let Node { parent, is_leaf, .. } = self.nodes[left];
        let entries = self.nodes[left].entries.split_off(WIDTH / 2);
        let right = self.nodes.insert(Node::default());
        let mut leaving = 0;
        for &(_, slot) in &entries {
            if is_leaf {
                keys[slot].leaf = right;
                leaving += u32::from(keys[slot].exists);
            } else {
                self.nodes[slot].parent = right;
                leaving += self.nodes[slot].tally.now;
            }
        }
        let leaves = |key: Slot| self.path_to_root(keys[key].leaf).any(|node| node == right);
        let [stays, tally] = self.nodes[left].tally.split(leaving, leaves);
        let (lower_bound, index) = (entries[0].0.clone(), self.nodes[parent].position(left) + 1);
        self.nodes[left].tally = stays;
        self.nodes[right] = Node {
            parent,
            is_leaf,
            entries,
            tally,
        };
        self.nodes[parent].entries.insert(index, (lower_bound, right));
        parent
    }

    fn path_to_root(&self, node: Slot) -> impl Iterator<Item = Slot> {
        let some = |node| (node != NONE).then_some(node);
        core::iter::successors(some(node), move |node| some(self.nodes[*node].parent))
    }

    /// Removes a key whose deletion has been compacted.
    pub(super) fn remove(&mut self, key: Slot, leaf: Slot) {
        let (mut gone, mut from) = (key, leaf);
        loop {
            let node = &mut self.nodes[from];
            node.entries.remove(node.position(gone));
            if !node.entries.is_empty() {
                return;
            }
            if from == self.root {
                node.is_leaf = true;
                return;
            }
            (gone, from) = (from, self.nodes.remove(from).parent);
        }
    }

    /// Records that a key was created (`change` is 1) or deleted (-1).
    pub(super) fn record(&mut self, key: Slot, leaf: Slot, revision: i64, change: i32) {
        self.each_tally(leaf, |tally| tally.record(revision, key, change));
    }

    /// Drops the steps up to `revision` from the tallies of a leaf and its ancestors.
    pub(super) fn compact(&mut self, leaf: Slot, revision: i64) {
        self.compacted = self.compacted.max(revision);
        self.each_tally(leaf, |tally| tally.compact(revision));
    }

    fn each_tally(&mut self, mut node: Slot, act: impl Fn(&mut Tally)) {
        while node != NONE {
            act(&mut self.nodes[node].tally);
            node = self.nodes[node].parent;
        }
    }

    /// Returns the leaf and the index at which `bytes` is, or would be inserted.
    fn find(&self, bytes: &[u8]) -> (Slot, usize) {
        let mut at = self.root;
        loop {
            let (node, index) = (&self.nodes[at], self.nodes[at].search(bytes));
            if node.is_leaf {
                return (at, index);
            }
            at = node.entries[index].1;
        }
    }

    /// Returns the number of keys less than `bytes` at `revision`, or of all keys for `None`. Calls `was_there` only
    /// for the keys of one leaf.
    pub(crate) fn rank(&self, bytes: Option<&[u8]>, revision: i64, was_there: impl Fn(Slot) -> bool) -> i64 {
        let mut node = &self.nodes[self.root];
        let Some(bytes) = bytes else {
            return node.tally.at(revision).into();
        };
        let mut count = 0;
        loop {
            let (before, rest) = node.entries.split_at(node.search(bytes));
            let before = before.iter().map(|(_, slot)| *slot);
            if node.is_leaf {
                return count + before.filter(|key| was_there(*key)).count() as i64;
            }
            count += before
                .map(|below| i64::from(self.nodes[below].tally.at(revision)))
                .sum::<i64>();
            node = &self.nodes[rest[0].1];
        }
    }

    /// Returns the keys in `from..end`: all that existed at `revision`, and possibly some that did not. Without a
    /// revision, returns them all.
    pub(super) fn range(&self, from: &[u8], end: Option<&[u8]>, revision: Option<i64>) -> impl Iterator<Item = Slot> {
        let mut next = Some(self.find(from));
        let leaves = core::iter::from_fn(move || {
            let (leaf, first) = next.take()?;
            let entries = &self.nodes[leaf].entries[first..];
            if let Some(end) = end.filter(|end| entries.last().is_some_and(|(last, _)| **last >= **end)) {
                return Some(&entries[..entries.partition_point(|(key, _)| **key < *end)]);
            }
            next = self.leaf_after(leaf, revision).map(|leaf| (leaf, 0));
            Some(entries)
        });
        leaves.flatten().map(|(_, key)| *key)
    }

    /// Returns the next leaf that had keys at `revision`, or without one, the next leaf.
    fn leaf_after(&self, leaf: Slot, revision: Option<i64>) -> Option<Slot> {
        let first = |node: Slot, from: usize| {
            let mut below = self.nodes[node].entries[from..].iter().map(|(_, below)| *below);
            below.find(|below| revision.is_none_or(|revision| self.nodes[*below].tally.at(revision) > 0))
        };
        let mut ancestors = self.path_to_root(leaf).zip(self.path_to_root(leaf).skip(1));
        let mut node = ancestors.find_map(|(node, parent)| first(parent, self.nodes[parent].position(node) + 1))?;
        while !self.nodes[node].is_leaf {
            node = first(node, 0)?;
        }
        Some(node)
    }
}
