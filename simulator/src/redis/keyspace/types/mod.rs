//! The commands of each data type.

mod bitfields;
pub(super) mod bitmaps;
pub(super) mod geo;
pub(super) mod hashes;
pub(super) mod hyperloglogs;
mod lcs;
pub(super) mod lists;
pub(super) mod sets;
pub(super) mod sorted_sets;
pub(super) mod streams;
pub(super) mod strings;
