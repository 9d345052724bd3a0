//! Sorting for short lists.

use alloc::collections::BinaryHeap;
use alloc::vec::Vec;

/// Returns the items in ascending order.
///
/// This is a heapsort. The slice sorts are faster, but add 3 to 6 kB of code for each item type, and a page must
/// download the Raft-only WebAssembly module before it can draw anything.
pub(crate) fn sorted<T: Ord>(items: Vec<T>) -> Vec<T> {
    BinaryHeap::from(items).into_sorted_vec()
}
