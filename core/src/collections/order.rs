//! The order of a collection's elements, as an AVL tree of their indexes. It never sees an element.

use alloc::vec::Vec;

use super::sort::permute;

/// Stands for a missing parent or child.
const NONE: u32 = u32::MAX;
const LEFT: usize = 0;
const RIGHT: usize = 1;

/// Node `i` stands for the element at index `i` of the collection's vectors.
#[derive(Clone)]
pub(super) struct Order {
    /// Every link is `NONE` or an index of this vector.
    nodes: Vec<Node>,
    root: u32,
    /// The first and the last node, which queues of deadlines and increasing ids reach without a search.
    ends: [u32; 2],
}

#[derive(Clone, Copy)]
struct Node {
    children: [u32; 2],
    parent: u32,
    /// 1 for a leaf. The heights of a node's children differ by at most 1.
    height: u8,
}

/// The place of a missing element. It is valid until the order changes.
#[derive(Clone, Copy)]
pub(super) struct Gap {
    parent: u32,
    side: usize,
}

impl Order {
    pub(super) const fn new() -> Self {
        Self {
            nodes: Vec::new(),
            root: NONE,
            ends: [NONE; 2],
        }
    }

    /// Adds the next index at `gap`.
    pub(super) fn insert(&mut self, Gap { parent, side }: Gap) {
        // Like a vector's capacity, this limit is beyond any machine's state: the nodes alone would take 64 GiB.
        assert!(self.nodes.len() < NONE as usize, "capacity overflow");
        let node = self.nodes.len() as u32;
        self.nodes.push(Node {
            children: [NONE; 2],
            parent,
            height: 1,
        });
        if parent == NONE {
            self.root = node;
            self.ends = [node; 2];
            return;
        }
        self.set_child(parent, side, node);
        if self.ends[side] == parent {
            self.ends[side] = node;
        }
        self.rebalance(parent);
    }

    /// Removes an index, and gives it to the highest one, as `Vec::swap_remove` does.
    pub(super) fn swap_remove(&mut self, index: usize) {
        let node = index as u32;
        self.unlink(node);
        self.nodes.swap_remove(index);
        if let Some(&Node { children, parent, .. }) = self.nodes.get(index) {
            let moved = self.nodes.len() as u32;
            self.replace_child(parent, moved, node);
            for side in [LEFT, RIGHT] {
                self.set_child(node, side, children[side]);
                if self.ends[side] == moved {
                    self.ends[side] = node;
                }
            }
        }
        release_spare(&mut self.nodes);
    }

    /// Makes the indexes ascend with the elements. The caller must move its elements as `swap` says.
    pub(super) fn straighten(&mut self, swap: &mut dyn FnMut(usize, usize)) {
        if !self.all().is_sorted() {
            permute(self.all().collect(), swap);
            self.reset(self.nodes.len());
        }
    }

    /// Replaces the order by that of `len` ascending elements. There must be at least as many nodes.
    pub(super) fn reset(&mut self, len: usize) {
        self.nodes.truncate(len);
        release_spare(&mut self.nodes);
        self.root = self.link_balanced(0, len as u32, NONE);
        self.ends = match len {
            0 => [NONE; 2],
            _ => [0, len as u32 - 1],
        };
    }

    /// Returns the index of an element, or its gap. `compare` compares the wanted element with the one at an index.
    #[inline]
    pub(super) fn search(&self, compare: impl Fn(usize) -> core::cmp::Ordering) -> Result<usize, Gap> {
        let mut gap = Gap {
            parent: NONE,
            side: LEFT,
        };
        let mut index = self.root as usize;
        while let Some(node) = self.nodes.get(index) {
            let ordering = compare(index);
            if ordering.is_eq() {
                return Ok(index);
            }
            gap.parent = index as u32;
            gap.side = usize::from(ordering.is_gt());
            index = node.children[gap.side] as usize;
        }
        Err(gap)
    }

    /// Returns the gap after the last element.
    #[inline]
    pub(super) fn end(&self) -> Gap {
        Gap {
            parent: self.ends[RIGHT],
            side: RIGHT,
        }
    }

    #[inline]
    pub(super) fn first(&self) -> Option<usize> {
        to_index(self.ends[LEFT])
    }

    #[inline]
    pub(super) fn last(&self) -> Option<usize> {
        to_index(self.ends[RIGHT])
    }

    /// Returns the index of the first element after a search's result.
    pub(super) fn after(&self, found: Result<usize, Gap>) -> Option<usize> {
        to_index(self.beside(found, RIGHT))
    }

    /// Returns the index of the last element before a search's result.
    pub(super) fn before(&self, found: Result<usize, Gap>) -> Option<usize> {
        to_index(self.beside(found, LEFT))
    }

    pub(super) fn all(&self) -> Indexes<'_> {
        Indexes {
            order: self,
            ends: self.ends,
            remaining: Some(self.nodes.len()),
        }
    }

    /// Returns the indexes from a first element to a last one, which must not come before it.
    pub(super) fn between(&self, ends: Option<(usize, usize)>) -> Indexes<'_> {
        Indexes {
            order: self,
            ends: ends.map_or([NONE; 2], |(first, last)| [first as u32, last as u32]),
            remaining: None,
        }
    }

    fn beside(&self, found: Result<usize, Gap>, side: usize) -> u32 {
        match found {
            Ok(index) => self.neighbor(index as u32, side),
            Err(gap) if gap.parent != NONE && gap.side == side => self.neighbor(gap.parent, side),
            Err(gap) => gap.parent,
        }
    }

    /// Returns the node that comes directly before (`LEFT`) or after (`RIGHT`) `node`.
    fn neighbor(&self, mut node: u32, side: usize) -> u32 {
        let mut below = self.child(node, side);
        if below != NONE {
            while below != NONE {
                node = below;
                below = self.child(node, 1 - side);
            }
            return node;
        }
        loop {
            let parent = self.nodes[node as usize].parent;
            if parent == NONE || self.child(parent, side) != node {
                return parent;
            }
            node = parent;
        }
    }

    /// Takes a node out of the tree, and leaves it in the vector.
    fn unlink(&mut self, node: u32) {
        for side in [LEFT, RIGHT] {
            if self.ends[side] == node {
                self.ends[side] = self.neighbor(node, 1 - side);
            }
        }
        let Node {
            children: [left, right],
            parent,
            height,
        } = self.nodes[node as usize];
        if left == NONE || right == NONE {
            self.replace_child(parent, node, if left == NONE { right } else { left });
            self.rebalance(parent);
            return;
        }
        let successor = self.neighbor(node, RIGHT);
        let mut lowest_changed = successor;
        if successor != right {
            lowest_changed = self.nodes[successor as usize].parent;
            self.set_child(lowest_changed, LEFT, self.child(successor, RIGHT));
            self.set_child(successor, RIGHT, right);
        }
        self.set_child(successor, LEFT, left);
        self.nodes[successor as usize].height = height;
        self.replace_child(parent, node, successor);
        self.rebalance(lowest_changed);
    }

    /// Restores the heights and the balance from `node` upward, until a subtree keeps its height.
    fn rebalance(&mut self, mut node: u32) {
        while let Some(&Node {
            children,
            parent,
            height,
        }) = self.nodes.get(node as usize)
        {
            let (left, right) = (self.height(children[LEFT]), self.height(children[RIGHT]));
            if left.abs_diff(right) > 1 {
                let side = usize::from(right > left);
                let child = children[side];
                if self.height(self.child(child, 1 - side)) > self.height(self.child(child, side)) {
                    self.rotate(child, 1 - side);
                }
                node = self.rotate(node, side);
            } else {
                self.nodes[node as usize].height = left.max(right) + 1;
            }
            if self.height(node) == height {
                return;
            }
            node = parent;
        }
    }

    /// Puts the child on `side` in the place of `node`, and returns it.
    fn rotate(&mut self, node: u32, side: usize) -> u32 {
        let child = self.child(node, side);
        self.replace_child(self.nodes[node as usize].parent, node, child);
        self.set_child(node, side, self.child(child, 1 - side));
        self.set_child(child, 1 - side, node);
        self.update_height(node);
        self.update_height(child);
        child
    }

    /// Links the nodes `start..end` as a subtree of `parent`, and returns its root. It recurses at most 32 deep.
    fn link_balanced(&mut self, start: u32, end: u32, parent: u32) -> u32 {
        if start == end {
            return NONE;
        }
        let node = start + (end - start) / 2;
        let left = self.link_balanced(start, node, node);
        let right = self.link_balanced(node + 1, end, node);
        self.nodes[node as usize].children = [left, right];
        self.nodes[node as usize].parent = parent;
        self.update_height(node);
        node
    }

    fn replace_child(&mut self, parent: u32, old: u32, new: u32) {
        if parent != NONE {
            self.set_child(parent, usize::from(self.child(parent, RIGHT) == old), new);
            return;
        }
        self.root = new;
        if let Some(new) = self.nodes.get_mut(new as usize) {
            new.parent = NONE;
        }
    }

    fn set_child(&mut self, parent: u32, side: usize, child: u32) {
        self.nodes[parent as usize].children[side] = child;
        if let Some(child) = self.nodes.get_mut(child as usize) {
            child.parent = parent;
        }
    }

    fn update_height(&mut self, node: u32) {
        let [left, right] = self.nodes[node as usize].children;
        self.nodes[node as usize].height = self.height(left).max(self.height(right)) + 1;
    }

    fn child(&self, node: u32, side: usize) -> u32 {
        self.nodes[node as usize].children[side]
    }

    fn height(&self, node: u32) -> u8 {
        self.nodes.get(node as usize).map_or(0, |node| node.height)
    }
}

/// Indexes in the order of their elements.
#[derive(Clone)]
pub(super) struct Indexes<'a> {
    order: &'a Order,
    /// The first and the last node that are left, or twice `NONE`.
    ends: [u32; 2],
    /// `Some` exactly if the iteration began with all indexes.
    remaining: Option<usize>,
}

impl Indexes<'_> {
    fn take_from(&mut self, side: usize) -> Option<usize> {
        let node = self.ends[side];
        let index = to_index(node)?;
        if node == self.ends[1 - side] {
            self.ends = [NONE; 2];
        } else {
            self.ends[side] = self.order.neighbor(node, 1 - side);
        }
        if let Some(remaining) = &mut self.remaining {
            *remaining -= 1;
        }
        Some(index)
    }
}

impl Iterator for Indexes<'_> {
    type Item = usize;

    fn next(&mut self) -> Option<usize> {
        self.take_from(LEFT)
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.remaining.unwrap_or(0), self.remaining)
    }
}

impl DoubleEndedIterator for Indexes<'_> {
    fn next_back(&mut self) -> Option<usize> {
        self.take_from(RIGHT)
    }
}

/// Frees the memory of a vector that has become much shorter, so that a burst leaves none behind.
pub(super) fn release_spare<T>(vector: &mut Vec<T>) {
    if vector.capacity() > 64 && vector.len() < vector.capacity() / 4 {
        vector.shrink_to(2 * vector.len());
    }
}

#[inline]
fn to_index(node: u32) -> Option<usize> {
    if node == NONE { None } else { Some(node as usize) }
}

#[cfg(test)]
impl Order {
    /// Panics unless the links agree, and the tree is balanced.
    pub(super) fn assert_valid(&self) {
        for (index, node) in (0..).zip(&self.nodes) {
            let [left, right] = node.children.map(|child| self.height(child));
            assert!(left.abs_diff(right) <= 1 && node.height == left.max(right) + 1);
            match node.parent {
                NONE => assert_eq!(self.root, index),
                parent => assert!(self.nodes[parent as usize].children.contains(&index)),
            }
        }
        assert_eq!(self.all().count(), self.nodes.len());
    }
}
