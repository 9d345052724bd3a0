//! Linearizable reads (§6.4 of the dissertation).

pub(crate) mod lease;
pub(crate) mod pending;
pub(crate) mod read_index;
