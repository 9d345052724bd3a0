//! The table of the callers' requests, and the kinds of request that need more than sending: cached reads, scans,
//! scripts, locks, large values, prefixed keys and unknown commands.
//!
//! It may import `context`, and what that may.

pub(super) mod cache;
pub(super) mod key_prefix;
pub(super) mod large_values;
pub mod lock;
pub(super) mod lookups;
pub(super) mod nodes;
pub(super) mod releases;
pub(super) mod scan;
pub(super) mod scripts;
pub(super) mod table;
