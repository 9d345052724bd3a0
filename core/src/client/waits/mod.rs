//! `WAIT` and `WAITAOF`, which must cover the writes of all connections.
//!
//! It may import `context`, and what that may.

pub(super) mod shared;
pub(super) mod writes;
