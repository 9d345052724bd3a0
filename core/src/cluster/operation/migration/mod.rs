//! Moving slots and their keys between primaries.

pub(crate) mod atomic;
pub(crate) mod by_memory;
pub(crate) mod comparison;
pub(crate) mod dialect;
pub(crate) mod drain;
pub(crate) mod functions;
pub(crate) mod marks;
pub(crate) mod migrate;
pub(crate) mod moves;
pub(crate) mod transfer;
