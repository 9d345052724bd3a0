//! The ledger: which acknowledged writes are replicated, at risk or lost.
//!
//! It is separate from the servers, because no single server can know what is lost.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::id::ReplicationId;
use super::output::HistoryCause;
use super::psync::History;

/// The ID of a server in a ledger. The caller chooses it.
pub type ServerId = u64;

/// The ID of a write in a ledger. The caller chooses it.
pub type WriteId = u64;

/// The durability of an acknowledged write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum WriteStatus {
    /// More than one server has the write, and no server's history forked off before it.
    Replicated {
        /// The number of servers that have the write.
        servers: u64,
    },
    /// The write still exists, but could be lost.
    AtRisk(Risk),
    /// No server has the write any more.
    Lost {
        /// The time when the last copy was lost, in milliseconds.
        at_ms: u64,
    },
}

/// The reason why an acknowledged write could still be lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Risk {
    /// Only one server has the write.
    OneCopy,
    /// A server's history forked off before the write, for example because it was promoted without it. Every server
    /// that replicates that one loses the write, however many copies exist now.
    Forked,
}

/// A group of acknowledged writes of one history that were lost at the same moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Loss {
    /// The replication ID under which the writes were made.
    pub history: ReplicationId,
    /// The server that had the last copy. Absent if the write was already lost when its acknowledgement was recorded.
    pub server: Option<ServerId>,
    /// The number of lost writes.
    pub writes: u64,
    /// The replication offset of the first lost write.
    pub first_offset: u64,
    /// The replication offset of the last lost write.
    pub last_offset: u64,
    /// The time when the first lost write was acknowledged, in milliseconds.
    pub first_ack_ms: u64,
    /// The time when the last lost write was acknowledged, in milliseconds.
    pub last_ack_ms: u64,
    /// The time when the writes were lost, in milliseconds.
    pub lost_at_ms: u64,
}

impl Loss {
    /// Returns the data loss window: the milliseconds between the acknowledgements of the first and the last lost
    /// write.
    pub fn window_ms(&self) -> u64 {
        self.last_ack_ms.saturating_sub(self.first_ack_ms)
    }
}

/// The number of acknowledged writes, by status.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Counts {
    /// The total number of acknowledged writes.
    pub acknowledged: u64,
    /// The number of writes that are safely replicated ([`WriteStatus::Replicated`]).
    pub replicated: u64,
    /// The number of writes that could still be lost ([`WriteStatus::AtRisk`]).
    pub at_risk: u64,
    /// The number of writes that no server has any more ([`WriteStatus::Lost`]).
    pub lost: u64,
}

/// The error for a write ID that is recorded twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("write {0} was already acknowledged")]
pub struct DuplicateWrite(pub WriteId);

impl DuplicateWrite {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        "duplicate_write"
    }
}

/// A record of acknowledged writes, which classifies each as replicated, at risk or lost.
///
/// The ledger observes the servers from outside. Report each acknowledged write ([`acknowledged`](Self::acknowledged))
/// and each server's position ([`at`](Self::at), [`changed`](Self::changed), [`gone`](Self::gone)). A write is located
/// by its replication ID and offset. A server has the write if it reached that offset in the same history, or in one
/// that forked off after the write. All times come from one clock, the caller's.
///
/// ```
/// use quorate::replication::{History, Ledger, ReplicationId, Risk, WriteStatus};
///
/// let (old, new): (ReplicationId, ReplicationId) = ("a".repeat(40).parse()?, "b".repeat(40).parse()?);
/// let at = |id, offset| History { id, offset, second: None };
/// let mut ledger = Ledger::default();
/// ledger.at(1, &at(old, 100), 0);
/// ledger.at(2, &at(old, 100), 0);
/// ledger.acknowledged(7, 1, old, 142, 10)?;                     // The replica lacks these 42 bytes.
/// assert_eq!(ledger.status(7), Some(WriteStatus::AtRisk(Risk::OneCopy)));
/// ledger.at(2, &at(old, 100).fork(new), 3_000);                 // It is promoted without them.
/// assert_eq!(ledger.status(7), Some(WriteStatus::AtRisk(Risk::Forked)));
/// ledger.gone(1, 13_000);                                       // The old primary discards its data.
/// assert_eq!(ledger.status(7), Some(WriteStatus::Lost { at_ms: 13_000 }));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Ledger {
    servers: BTreeMap<ServerId, Position>,
    forks: BTreeMap<ReplicationId, Fork>,
    /// The writes of each history, sorted by offset.
    writes: BTreeMap<ReplicationId, Vec<Entry>>,
    #[cfg_attr(feature = "serde", serde(rename = "places"))]
    locations: BTreeMap<WriteId, (ReplicationId, u64)>,
    losses: Vec<Loss>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Position {
    id: ReplicationId,
    offset: u64,
}

/// The point at which a history forked from its parent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Fork {
    parent: ReplicationId,
    /// The last offset that both share.
    shared: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Entry {
    offset: u64,
    write: WriteId,
    acked_ms: u64,
    lost_ms: Option<u64>,
}

impl Ledger {
    /// Creates an empty ledger.
    pub fn new() -> Self {
        Self::default()
    }

    // ---- inputs

    /// Records that `server` acknowledged a write to a client, under the replication ID `id`. `offset` is the result of
    /// [`Server::write`](super::Server::write).
    ///
    /// # Errors
    /// [`DuplicateWrite`] if `write` is already recorded.
    pub fn acknowledged(
        &mut self,
        write: WriteId,
        server: ServerId,
        id: ReplicationId,
        offset: u64,
        now_ms: u64,
    ) -> Result<(), DuplicateWrite> {
        if self.locations.contains_key(&write) {
            return Err(DuplicateWrite(write));
        }
        self.locations.insert(write, (id, offset));
        // The acknowledging server has the write, unless its history has changed since.
        let position = self.servers.entry(server).or_insert(Position { id, offset });
        if position.id == id {
            position.offset = position.offset.max(offset);
        }
        let entries = self.writes.entry(id).or_default();
        let index = entries.partition_point(|entry| entry.offset <= offset);
        entries.insert(
            index,
            Entry {
                offset,
                write,
                acked_ms: now_ms,
                lost_ms: None,
            },
        );
        if self.highest_offset(id) < Some(offset) {
            self.mark_lost(None, now_ms);
        }
        Ok(())
    }

    /// Records a server's current replication ID and offset. Writes that it no longer has may become lost.
    ///
    /// Also call this when a server's offset goes back, as after a restart from an old snapshot.
    pub fn at(&mut self, server: ServerId, history: &History, now_ms: u64) {
        if let Some(second) = history.second {
            self.record_fork(history.id, second.id, second.offset.saturating_sub(1));
        }
        let position = Position {
            id: history.id,
            offset: history.offset,
        };
        let before = self.servers.insert(server, position);
        if before.is_some_and(|before| !self.contains(position, before)) {
            self.mark_lost(Some(server), now_ms);
        }
    }

    /// Records that a server's replication ID changed. Call this for each
    /// [`Output::HistoryChanged`](super::Output::HistoryChanged).
    pub fn changed(&mut self, server: ServerId, history: &History, cause: HistoryCause, now_ms: u64) {
        if cause == HistoryCause::Renewed
            && let Some(before) = self.servers.get(&server).copied()
            && before.id != history.id
        {
            self.record_fork(history.id, before.id, before.offset);
        }
        self.at(server, history, now_ms);
    }

    /// Records that a server lost its data: it restarted empty, or discarded the data to load its primary's snapshot
    /// ([`Output::LoadSnapshot`](super::Output::LoadSnapshot)). Do not call this for a server that is down but will
    /// return with its data.
    pub fn gone(&mut self, server: ServerId, now_ms: u64) {
        if self.servers.remove(&server).is_some() {
            self.mark_lost(Some(server), now_ms);
        }
    }

    // ---- queries

    /// Returns the status of a write, or `None` if it was never recorded.
    pub fn status(&self, write: WriteId) -> Option<WriteStatus> {
        let &(id, offset) = self.locations.get(&write)?;
        let entries = self.writes.get(&id)?;
        let first = entries.partition_point(|entry| entry.offset < offset);
        let entry = entries[first..].iter().find(|entry| entry.write == write)?;
        Some(self.classify(id, entry, self.fork_limit(id)))
    }

    /// Returns the number of writes in each status.
    ///
    /// # Complexity
    /// Proportional to the number of writes times the number of servers.
    pub fn counts(&self) -> Counts {
        let mut counts = Counts::default();
        for (&id, entries) in &self.writes {
            let limit = self.fork_limit(id);
            for entry in entries {
                counts.acknowledged += 1;
                match self.classify(id, entry, limit) {
                    WriteStatus::Replicated { .. } => counts.replicated += 1,
                    WriteStatus::AtRisk(_) => counts.at_risk += 1,
                    WriteStatus::Lost { .. } => counts.lost += 1,
                }
            }
        }
        counts
    }

    /// Returns all losses, oldest first.
    pub fn losses(&self) -> &[Loss] {
        &self.losses
    }

    /// Iterates over the IDs of the lost writes, sorted by replication ID and then by offset.
    pub fn lost(&self) -> impl Iterator<Item = WriteId> {
        let entries = self.writes.values().flatten();
        entries.filter(|entry| entry.lost_ms.is_some()).map(|entry| entry.write)
    }

    /// Returns the number of servers that have the history `id` up to `offset`.
    pub fn copies(&self, id: ReplicationId, offset: u64) -> u64 {
        let has = |position: &&Position| self.contains(**position, Position { id, offset });
        self.servers.values().filter(has).count() as u64
    }

    /// Returns a hash of the ledger's whole state, the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }

    // ---- histories

    /// Records a fork. Replicas of a promoted server can learn its new ID at an offset before the fork, so the highest
    /// reported offset is the true one.
    fn record_fork(&mut self, id: ReplicationId, parent: ReplicationId, shared: u64) {
        let fork = self.forks.entry(id).or_insert(Fork { parent, shared });
        if fork.parent == parent {
            fork.shared = fork.shared.max(shared);
        }
    }

    /// Returns the offset up to which `position` contains the history `id`, or `None` if it does not descend from `id`.
    fn project(&self, position: Position, id: ReplicationId) -> Option<u64> {
        let Position {
            id: mut current,
            mut offset,
        } = position;
        // Limit the steps to the number of forks, so that contradictory IDs cannot cause an endless loop.
        for _ in 0..=self.forks.len() {
            if current == id {
                return Some(offset);
            }
            let fork = self.forks.get(&current)?;
            offset = offset.min(fork.shared);
            current = fork.parent;
        }
        None
    }

    fn contains(&self, position: Position, target: Position) -> bool {
        self.project(position, target.id)
            .is_some_and(|offset| offset >= target.offset)
    }

    /// Returns the highest offset of the history `id` that any server has.
    fn highest_offset(&self, id: ReplicationId) -> Option<u64> {
        let projections = self.servers.values().filter_map(|&position| self.project(position, id));
        projections.max()
    }

    /// Returns the lowest offset at which any server's history forked from `id`, or `u64::MAX` if none did.
    fn fork_limit(&self, id: ReplicationId) -> u64 {
        let left = self.servers.values().filter(|position| position.id != id);
        // Only the fork point counts: a replica that lags in the new history will still receive the writes before it.
        left.filter_map(|&position| {
            self.project(
                Position {
                    offset: u64::MAX,
                    ..position
                },
                id,
            )
        })
        .min()
        .unwrap_or(u64::MAX)
    }

    fn classify(&self, id: ReplicationId, entry: &Entry, fork_limit: u64) -> WriteStatus {
        if let Some(at_ms) = entry.lost_ms {
            return WriteStatus::Lost { at_ms };
        }
        let servers = self.copies(id, entry.offset);
        if entry.offset > fork_limit {
            WriteStatus::AtRisk(Risk::Forked)
        } else if servers > 1 {
            WriteStatus::Replicated { servers }
        } else {
            WriteStatus::AtRisk(Risk::OneCopy)
        }
    }

    /// Marks the writes that no server has as lost. The mark is permanent.
    fn mark_lost(&mut self, server: Option<ServerId>, now_ms: u64) {
        let ids: Vec<ReplicationId> = self.writes.keys().copied().collect();
        for id in ids {
            let highest_offset = self.highest_offset(id);
            let Some(entries) = self.writes.get_mut(&id) else {
                continue;
            };
            let kept = match highest_offset {
                Some(highest_offset) => entries.partition_point(|entry| entry.offset <= highest_offset),
                None => 0,
            };
            let mut loss: Option<Loss> = None;
            for entry in entries[kept..].iter_mut().filter(|entry| entry.lost_ms.is_none()) {
                entry.lost_ms = Some(now_ms);
                let loss = loss.get_or_insert(Loss {
                    history: id,
                    server,
                    writes: 0,
                    first_offset: entry.offset,
                    last_offset: entry.offset,
                    first_ack_ms: entry.acked_ms,
                    last_ack_ms: entry.acked_ms,
                    lost_at_ms: now_ms,
                });
                loss.writes += 1;
                loss.last_offset = entry.offset;
                loss.first_ack_ms = loss.first_ack_ms.min(entry.acked_ms);
                loss.last_ack_ms = loss.last_ack_ms.max(entry.acked_ms);
            }
            self.losses.extend(loss);
        }
    }
}
