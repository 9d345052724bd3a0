//! The etcd world: a Raft group whose members apply the log to an MVCC store, and clients that write, lock and watch.
//!
//! It may import `raft`, and what that may.

pub(crate) mod action;
mod client;
pub(crate) mod config;
mod delays;
pub(crate) mod drawing;
mod guarantees;
pub(crate) mod invariants;
pub(crate) mod keys;
mod member;
pub(crate) mod payload;
pub(crate) mod questions;
mod scene;
pub(crate) mod storm;
pub(crate) mod view;
mod watch_guarantees;

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate::revision::{Event, Request};

use crate::base::time::Time;

pub(crate) use scene::RevisionScene;

/// An observation about etcd members or clients, for the invariant checker.
#[derive(Clone, Debug)]
pub(crate) enum Fact {
    /// A member applied the request at this log index.
    Applied { index: u64, request: Arc<Request> },
    /// A watcher received the changes of a revision or, if `relisted`, all differences since its last revision.
    Notified {
        revision: i64,
        events: Vec<Event>,
        relisted: bool,
    },
    /// A watcher was notified that it has all changes up to a revision.
    Bookmark { revision: i64 },
    /// A watcher started with no state.
    WatchStarted,
    /// A watcher lost its watch stream.
    WatchLost,
    /// A client acquired the lock or leadership with this fencing token.
    Held { token: i64 },
    /// A worker generated an ID with this worker number and timestamp.
    Id { number: u32, unix_ms: u64 },
    /// A client's session failed while it was still valid for `left`.
    SessionFailed { lease: i64, left: Time },
    /// A member could not decode a log entry.
    Broken(String),
}

/// The name of the lock for which clients queue.
const LOCK: &[u8] = b"queue";
/// The name of the election.
const ELECTION: &[u8] = b"leader";
/// The key to which the lock holder writes its token.
const WORK: &[u8] = b"work";

/// Returns the lease ID of a client's session.
fn lease(client: u64, session: u64) -> i64 {
    (session << 8 | client).cast_signed()
}

/// Returns the client that owns a lease.
fn owner(lease: i64) -> u64 {
    lease.cast_unsigned() & 0xff
}

/// Converts bytes to readable text, without NULs.
fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).replace('\0', "")
}
