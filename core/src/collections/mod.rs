//! Ordered collections and a sort that compile to little code. The simulator shares them; they are not public API.
//!
//! The standard library compiles a whole B-tree for each pair of key and value types, and a whole sorting algorithm
//! for each call. Here the algorithms work on indexes and are compiled once, while keys and values stay in vectors.

mod map;
mod order;
#[cfg(feature = "serde")]
mod serialization;
mod set;
mod sort;

pub use map::SortedMap;
pub use set::SortedSet;
pub use sort::SharedSort;

#[cfg(test)]
mod tests;
