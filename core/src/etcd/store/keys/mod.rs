//! Every version of every key, and the indexes that find them.

pub(super) mod history;
pub(super) mod index;
mod order;
pub(super) mod slab;
mod tally;
