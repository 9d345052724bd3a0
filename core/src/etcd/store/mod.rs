//! The multi-version store, with its transactions, leases, watches, users and snapshots. [`crate::revision`] has its
//! contract.
//!
//! It may import `api`.

// Design decisions:
// - Each version of a key has a fixed index, and a log lists the indices in order. Watches are cursors into that log. A
//   key caches the fact that no watch covers it.
// - A version points to its predecessor and to an older one (Myers' jump pointers), so any revision is found in few
//   steps.
// - The key index is a B+ tree that counts live keys per revision. A page's `count` needs no scan.
// - Compaction visits each change once, and can stop anywhere.
// - Answers share keys and values with the store. Arenas would make puts 10 to 30% faster and compaction twice as fast,
//   but repeated range reads three times as slow.
// - A client's cache is a store too. All clients share one `Output`, so one driver loop serves them.

mod apply;
pub(super) mod auth;
mod config;
#[cfg(test)]
mod growth_tests;
mod hash;
mod keys;
mod lease;
mod machine;
mod mirror;
mod output;
mod read;
pub(super) mod snapshot;
pub(super) mod txn;
pub(super) mod watch;

pub use auth::{Auth, AuthError, PermissionType};
pub use config::Config;
pub use machine::Store;
pub use output::Output;
pub use snapshot::InvalidSnapshot;
