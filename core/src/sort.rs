//! A stable sort whose algorithm is compiled once, for lists outside the hot paths.
//!
//! Each call of the standard library's sort compiles its own copy of the algorithm. This one sorts indexes through a
//! dynamic comparison, at the cost of one allocation.
#![allow(dead_code, reason = "each feature uses only some of the methods")]

use alloc::vec::Vec;
use core::cmp::Ordering;

pub(crate) trait SharedSort<T> {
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
        let swaps = sorting_swaps(self.len(), &|one, other| compare(&self[one], &self[other]));
        for (one, other) in swaps {
            self.swap(one, other);
        }
    }
}

/// Returns the swaps that sort a list of `len` elements, given a comparison of the elements at two indexes.
#[inline(never)]
fn sorting_swaps(len: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<(usize, usize)> {
    let mut sources: Vec<usize> = (0..len).collect();
    // The tie-break makes it stable.
    sources.sort_unstable_by(|one, other| compare(*one, *other).then(one.cmp(other)));
    let mut swaps = Vec::new();
    for start in 0..len {
        // Follows one cycle of the permutation, marking each index as done by making it its own source.
        let mut index = start;
        loop {
            let source = core::mem::replace(&mut sources[index], index);
            if source == start {
                break;
            }
            swaps.push((index, source));
            index = source;
        }
    }
    swaps
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn sorts_like_the_stable_sort(mut ours in prop::collection::vec((0..8_u8, any::<u8>()), 0..64)) {
            let mut standard = ours.clone();
            standard.sort_by_key(|(key, _)| *key);
            ours.shared_sort_by_key(|(key, _)| *key);
            prop_assert_eq!(ours, standard);
        }
    }
}
