//! A world of etcd: a Raft group each of whose members applies its log to a store of revisions, and clients who write, wait for a lock, or
//! watch.

pub(crate) mod action;
mod client;
pub(crate) mod config;
pub(crate) mod drawing;
pub(crate) mod invariants;
pub(crate) mod keys;
mod late;
mod member;
pub(crate) mod payload;
mod promises;
pub(crate) mod questions;
mod site;
pub(crate) mod storm;
pub(crate) mod view;
mod watching;

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate::revision::{Event, Request};

use crate::time::Time;

pub(crate) use site::Site;

/// What invariants look at, beside what they do of Raft.
#[derive(Clone, Debug)]
pub(crate) enum Fact {
    /// A member applied the request at that index of the log.
    Applied { index: u64, request: Arc<Request> },
    /// A client that watches was told what changed in a revision, or, if `relisted`, since the last one.
    Told {
        revision: i64,
        events: Vec<Event>,
        relisted: bool,
    },
    /// It was told that nothing else happened up to a revision.
    Bookmark { revision: i64 },
    /// It begins, and knows nothing yet.
    Began,
    /// Its watch was lost.
    Lost,
    /// A client was told that it has the lock, by that token.
    Held { token: i64 },
    /// A worker made an id, with that number and time in it.
    Id { number: u32, unix_ms: u64 },
    /// A client's session failed, and might have lasted for so much longer.
    GaveUp { lease: i64, left: Time },
    /// A member took what a snapshot cannot hold.
    Broken(String),
}

/// The name of the lock for which clients queue.
const LOCK: &[u8] = b"queue";
/// The name by which they are elected.
const ELECTION: &[u8] = b"leader";
/// The key that whoever holds the lock writes its token to.
const WORK: &[u8] = b"work";

/// The number of a client's lease in one of its sessions.
fn lease(client: u64, session: u64) -> i64 {
    (session << 8 | client).cast_signed()
}

/// Whose lease it is.
fn owner(lease: i64) -> u64 {
    lease.cast_unsigned() & 0xff
}

/// Bytes as people read them.
fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).replace('\0', "")
}
