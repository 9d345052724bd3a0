//! A stable sort whose algorithm is compiled once, for lists outside the hot paths.

use alloc::vec::Vec;
use core::cmp::Ordering;

/// Sorts indexes through a dynamic comparison, at the cost of one allocation.
pub trait SharedSort<T> {
    /// Sorts like `slice::sort_by`.
    fn shared_sort_by(&mut self, compare: impl Fn(&T, &T) -> Ordering);

    /// Sorts like `slice::sort_by_key`.
    fn shared_sort_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        self.shared_sort_by(|one, other| key(one).cmp(&key(other)));
    }

    /// Sorts like `slice::sort`.
    fn shared_sort(&mut self)
    where
        T: Ord,
    {
        self.shared_sort_by(T::cmp);
    }
}

impl<T> SharedSort<T> for [T] {
    fn shared_sort_by(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        if self.len() > 1 {
            let sources = sorted_indexes(self.len(), &|one, other| compare(&self[one], &self[other]));
            permute(sources, &mut |one, other| self.swap(one, other));
        }
    }
}

#[inline(never)]
fn sorted_indexes(len: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indexes: Vec<usize> = (0..len).collect();
    // The tie-break makes it stable.
    indexes.sort_unstable_by(|one, other| compare(*one, *other).then(one.cmp(other)));
    indexes
}

/// Calls `swap` so that the element at `sources[i]` moves to index `i`. `sources` must have each of its indexes once.
#[inline(never)]
pub(super) fn permute(mut sources: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for start in 0..sources.len() {
        // Follows one cycle of the permutation, marking each index as done by making it its own source.
        let mut index = start;
        loop {
            let source = core::mem::replace(&mut sources[index], index);
            if source == start {
                break;
            }
            swap(index, source);
            index = source;
        }
    }
}
