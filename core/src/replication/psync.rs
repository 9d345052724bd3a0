//! The `PSYNC` decision: partial or full resynchronization, and the data that a full one discards.

use alloc::vec::Vec;

use super::backlog::Backlog;
use super::id::ReplicationId;

/// A server's position in the replication history: its replication IDs and offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct History {
    /// The current replication ID (`master_replid`).
    pub id: ReplicationId,
    /// The replication offset, in bytes (`master_repl_offset`).
    pub offset: u64,
    /// The previous replication ID, from which this history forked, if known.
    pub second: Option<SecondId>,
}

/// A server's previous replication ID, and the offset at which the current history forked from it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct SecondId {
    /// The previous replication ID (`master_replid2`).
    pub id: ReplicationId,
    /// The first offset at which the two histories differ (`second_repl_offset`).
    pub offset: u64,
}

impl History {
    /// Returns a history with the new ID `id` that forks from this one at the current offset, as in a promotion
    /// (`shiftReplicationId`).
    #[must_use]
    pub fn fork(self, id: ReplicationId) -> Self {
        Self {
            id,
            offset: self.offset,
            second: Some(SecondId {
                id: self.id,
                offset: self.offset.saturating_add(1),
            }),
        }
    }
}

/// The arguments of a replica's `PSYNC id offset` command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct PsyncRequest {
    /// The replica's replication ID. Absent (`?`) to request a full resynchronization.
    pub id: Option<ReplicationId>,
    /// The offset of the first byte that the replica needs, or -1 with the ID `?`.
    pub offset: i64,
}

impl PsyncRequest {
    /// The request for a full resynchronization: `PSYNC ? -1`.
    pub const ANEW: Self = Self { id: None, offset: -1 };

    /// Creates a request to continue the history `id` after the byte at `offset`.
    pub fn after(id: ReplicationId, offset: u64) -> Self {
        Self {
            id: Some(id),
            offset: i64::try_from(offset).map_or(i64::MAX, |offset| offset.saturating_add(1)),
        }
    }

    /// Returns the replica's replication offset, or 0 if it has no data or gave no offset.
    pub fn has(&self) -> u64 {
        u64::try_from(self.offset).map_or(0, |offset| offset.saturating_sub(1))
    }

    /// Returns the command's name and arguments.
    pub fn to_args(&self) -> Vec<Vec<u8>> {
        let id = self.id.map_or_else(|| "?".into(), |id| alloc::format!("{id}"));
        [
            alloc::string::String::from("PSYNC"),
            id,
            alloc::format!("{}", self.offset),
        ]
        .into_iter()
        .map(Into::into)
        .collect()
    }
}

/// The way in which a replica is resynchronized.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Resync {
    /// A partial resynchronization: the replica receives the missing bytes from the backlog.
    Partial {
        /// The offset of the first byte to send.
        from: u64,
        /// The number of backlog bytes to send.
        bytes: u64,
    },
    /// A full resynchronization: the replica discards its data and receives a snapshot.
    Full {
        /// The reason why a partial resynchronization is impossible.
        reason: FullReason,
        /// The part of the replica's history that the primary does not have, and that is lost.
        discards: Discarded,
    },
}

/// The reason why a replica needs a full resynchronization.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
#[allow(
    missing_docs,
    reason = "the field names and the variant's comment describe the fields"
)]
pub enum FullReason {
    /// The replica requested a full resynchronization, or sent no valid replication ID.
    Requested,
    /// The replica's replication ID is unknown to this server.
    UnknownId { id: ReplicationId },
    /// The replica has this server's previous replication ID, but its offset is past the fork.
    AfterFork { asked: i64, up_to: u64 },
    /// This server has no backlog.
    NoBacklog,
    /// The bytes that the replica needs are no longer in the backlog.
    BeforeBacklog { asked: i64, first: u64 },
    /// The replica is ahead of this server in the same history: this server has lost its latest writes.
    AfterBacklog { asked: i64, next: u64 },
}

/// The data that a replica loses in a full resynchronization: the bytes in its history that the primary does not have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Discarded {
    /// The replica loses nothing: it had no data, or the primary has all of it.
    Nothing,
    /// The replica loses the bytes after the offset `after`.
    Tail {
        /// The offset of the last byte that both histories share.
        after: u64,
        /// The number of lost bytes.
        bytes: u64,
    },
    /// The replica loses all its data, because the histories have no known common part.
    All {
        /// The number of lost bytes: the replica's offset.
        bytes: u64,
    },
}

impl Discarded {
    /// Returns the number of bytes of the replication stream that are lost.
    pub fn bytes(&self) -> u64 {
        match *self {
            Self::Nothing => 0,
            Self::Tail { bytes, .. } | Self::All { bytes } => bytes,
        }
    }
}

/// Decides between a partial and a full resynchronization, for a server with the history `ours` and the given backlog
/// (`masterTryPartialResynchronization`).
pub fn decide(ours: &History, backlog: Option<&Backlog>, request: &PsyncRequest) -> Resync {
    match full_resync_reason(ours, backlog, request) {
        None => {
            let from = request.has() + 1;
            let bytes = backlog.map_or(0, |backlog| backlog.next() - from);
            Resync::Partial { from, bytes }
        }
        Some(reason) => Resync::Full {
            reason,
            discards: discards(ours, request),
        },
    }
}

fn full_resync_reason(ours: &History, backlog: Option<&Backlog>, request: &PsyncRequest) -> Option<FullReason> {
    let asked = request.offset;
    let Some(id) = request.id else {
        return Some(FullReason::Requested);
    };
    if id != ours.id {
        match ours.second.filter(|second| second.id == id) {
            None => return Some(FullReason::UnknownId { id }),
            Some(second) if asked > signed(second.offset) => {
                let up_to = second.offset;
                return Some(FullReason::AfterFork { asked, up_to });
            }
            Some(_) => {}
        }
    }
    let Some(backlog) = backlog else {
        return Some(FullReason::NoBacklog);
    };
    let (first, next) = (backlog.first(), backlog.next());
    if asked < signed(first) {
        Some(FullReason::BeforeBacklog { asked, first })
    } else if asked > signed(next) {
        Some(FullReason::AfterBacklog { asked, next })
    } else {
        None
    }
}

fn discards(ours: &History, request: &PsyncRequest) -> Discarded {
    let has = request.has();
    let shared = match (request.id, ours.second) {
        (None, _) => return Discarded::Nothing,
        (Some(id), _) if id == ours.id => Some(ours.offset),
        (Some(id), Some(second)) if id == second.id => Some(second.offset.saturating_sub(1)),
        _ => None,
    };
    match shared {
        _ if has == 0 => Discarded::Nothing,
        None => Discarded::All { bytes: has },
        Some(after) if has > after => Discarded::Tail {
            after,
            bytes: has - after,
        },
        Some(_) => Discarded::Nothing,
    }
}

fn signed(offset: u64) -> i64 {
    i64::try_from(offset).unwrap_or(i64::MAX)
}
