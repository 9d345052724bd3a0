//! The log, with its durable, committed and applied positions.
//!
//! The core keeps a window of the log in memory: the entries since the last compaction. A snapshot covers those before
//! it. Entries below `stable_end` are durable, and the remaining ones below `persisting_end` are being written. (etcd
//! splits the same log into a storage and an unstable tail, whose `offset` is our `stable_end`.)

mod apply;

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::fmt;

use crate::raft::message::{ConfChangeV2, Entry, Snapshot};
use crate::raft::node::dispatch::LIMIT;
use crate::raft::node::saved::saved;
use crate::raft::trace::{Trace, Tracer};

/// The term and index that identify a log entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct EntryId {
    /// The entry's term.
    pub term: u64,
    /// The entry's log index.
    pub index: u64,
}

/// Returns the size of an entry in bytes, as this crate encodes it. Message size limits count this. (From 3.7 on, etcd
/// omits the kind of a normal entry, so it may split messages elsewhere. That makes no difference to receivers.)
pub(crate) fn encoded_size(entry: &Entry) -> u64 {
    let varint = |value: u64| u64::from((70 - (value | 1).leading_zeros()) / 7);
    let bytes = |bytes: &[u8]| match bytes.len() as u64 {
        0 => 0,
        length => 1 + varint(length) + length,
    };
    let parts = entry.parts();
    // The kind takes two bytes: its tag and its value.
    2 + 1 + varint(entry.term) + 1 + varint(entry.index) + bytes(parts.data) + bytes(parts.context)
}

pub(crate) fn encoded_sizes(entries: &[Entry]) -> u64 {
    entries.iter().map(encoded_size).sum()
}

/// The most bytes that the tags, numbers and lengths of an encoded entry take.
const MAX_ENTRY_OVERHEAD: u64 = 2 + 4 * 11;

/// Returns the longest prefix of `entries` that fits in `max_size` bytes, but at least one entry if there is any.
pub(crate) fn within_size<'a>(entries: impl Iterator<Item = &'a Entry> + Clone, max_size: u64) -> Vec<Entry> {
    // An upper bound is cheaper than the exact sizes, and usually decides.
    let mut bound = 0u64;
    let surely_fits = |entry: &Entry| {
        bound = bound.saturating_add(entry.data.len() as u64 + MAX_ENTRY_OVERHEAD);
        bound <= max_size
    };
    if max_size == u64::MAX || entries.clone().all(surely_fits) {
        return entries.cloned().collect();
    }
    let mut size = 0u64;
    let fits = entries.clone().take_while(|entry| {
        size = size.saturating_add(encoded_size(entry));
        size <= max_size
    });
    let count = fits.count().max(1);
    entries.take(count).cloned().collect()
}

/// Returns the total payload size in bytes. The limits on uncommitted and in-flight data count this.
pub(crate) fn payload_sizes(entries: &[Entry]) -> u64 {
    entries.iter().map(payload_size).sum()
}

fn payload_size(entry: &Entry) -> u64 {
    entry.parts().data.len() as u64
}

/// A window of the log, and the positions in it. None of `applied`, `applying` and `committed` ever decreases.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Log {
    /// The entry before the window.
    start: EntryId,
    /// Consecutive indexes from `start.index + 1`, with terms that never decrease.
    entries: VecDeque<Entry>,
    /// One past the last durable entry. At most `persisting_end`.
    stable_end: u64,
    /// One past the last entry that was emitted for persisting.
    persisting_end: u64,
    /// A snapshot that was received and is not durable yet.
    incoming: Option<Snapshot>,
    /// Whether that snapshot was emitted for persisting.
    incoming_persisting: bool,
    /// The latest snapshot that the application has taken, for members that are too far behind.
    snapshot: Snapshot,
    /// At most the last index. No entry up to here is ever replaced.
    pub(crate) committed: u64,
    /// At most `applying`.
    pub(crate) applied: u64,
    /// The last entry that was emitted for applying. At most `committed`.
    pub(crate) applying: u64,
    /// The encoded size in bytes of the entries that were emitted for applying and are not yet applied.
    applying_size: u64,
    max_applying_size: u64,
    applying_paused: bool,
}

impl Log {
    /// Creates a log from `snapshot` and the durable entries that follow it.
    pub(crate) fn new(snapshot: Snapshot, entries: Vec<Entry>, max_applying_size: u64) -> Self {
        let start = EntryId {
            term: snapshot.metadata.term,
            index: snapshot.metadata.index,
        };
        let end = start.index + 1 + entries.len() as u64;
        Self {
            start,
            entries: entries.into(),
            stable_end: end,
            persisting_end: end,
            incoming: None,
            incoming_persisting: false,
            snapshot,
            committed: start.index,
            applied: start.index,
            applying: start.index,
            applying_size: 0,
            max_applying_size,
            applying_paused: false,
        }
    }

    pub(crate) fn first_index(&self) -> u64 {
        self.start.index + 1
    }

    pub(crate) fn last_index(&self) -> u64 {
        self.start.index + self.entries.len() as u64
    }

    pub(crate) fn last(&self) -> EntryId {
        match self.entries.back() {
            Some(entry) => EntryId {
                term: entry.term,
                index: entry.index,
            },
            None => self.start,
        }
    }

    pub(crate) fn entry(&self, index: u64) -> Option<&Entry> {
        let position = index.checked_sub(self.first_index())?;
        self.entries.get(usize::try_from(position).ok()?)
    }

    /// Returns the term of the entry at `index`, unless it is compacted or beyond the end of the log.
    pub(crate) fn term(&self, index: u64) -> Option<u64> {
        if index == self.start.index {
            return Some(self.start.term);
        }
        self.entry(index).map(|entry| entry.term)
    }

    pub(crate) fn matches(&self, id: EntryId) -> bool {
        self.term(id.index) == Some(id.term)
    }

    /// Returns whether a log that ends in `other` is at least as up to date as this one: it ends in a later term, or in
    /// the same term and is at least as long (§5.4.1 of the paper).
    pub(crate) fn is_up_to_date(&self, other: EntryId) -> bool {
        let last = self.last();
        other.term > last.term || (other.term == last.term && other.index >= last.index)
    }

    /// Returns the entries in `low..high`, limited to `max_size` bytes but to no fewer than one entry.
    #[inline]
    pub(crate) fn slice(&self, low: u64, high: u64, max_size: u64) -> Vec<Entry> {
        let high = high.min(self.last_index() + 1);
        if low < self.first_index() || low >= high {
            return Vec::new();
        }
        let from = (low - self.first_index()) as usize;
        let to = (high - self.first_index()) as usize;
        match to - from {
            1 => alloc::vec![self.entries[from].clone()],
            _ => within_size(self.entries.range(from..to), max_size),
        }
    }

    /// Returns the entries from `low` to the end, limited as in [`slice`](Self::slice).
    pub(crate) fn entries_from(&self, low: u64, max_size: u64) -> Vec<Entry> {
        self.slice(low, self.last_index() + 1, max_size)
    }

    /// Returns the encoded size and the payload size of the entries in `low..high`, in bytes.
    pub(crate) fn sizes(&self, low: u64, high: u64) -> (u64, u64) {
        let high = high.min(self.last_index() + 1);
        if low < self.first_index() || low >= high {
            return (0, 0);
        }
        let (from, to) = (low - self.first_index(), high - self.first_index());
        let range = self.entries.range(from as usize..to as usize);
        range.fold((0, 0), |(size, payload), entry| {
            (size + encoded_size(entry), payload + payload_size(entry))
        })
    }

    /// Returns whether any entry from `after + 1` to `to` is a membership change.
    pub(crate) fn has_conf_change(&self, after: u64, to: u64) -> bool {
        (after.max(self.start.index)..to).any(|before| self.entry(before + 1).is_some_and(Entry::is_conf_change))
    }

    /// Returns the membership changes from `after + 1` to `to` that are in the window, with their indexes.
    pub(crate) fn conf_changes(&self, after: u64, to: u64) -> impl Iterator<Item = (u64, ConfChangeV2)> {
        let entries = (after.max(self.start.index) + 1..=to).map_while(|index| self.entry(index));
        entries.filter_map(|entry| Some((entry.index, entry.conf_change().ok()??)))
    }

    /// Appends a leader's entries after `previous`, if the log contains that entry (§5.3). Returns the index of the
    /// message's last entry, or `None` if the log does not match.
    ///
    /// Rule 13: only a real conflict truncates the log. Rule 14: a follower commits no further than the message's last
    /// entry.
    pub(crate) fn maybe_append(
        &mut self,
        previous: EntryId,
        entries: Vec<Entry>,
        commit: u64,
        tracer: &mut Tracer,
    ) -> Result<Option<u64>, Conflict> {
        if !self.matches(previous) {
            return Ok(None);
        }
        let last = previous.index + entries.len() as u64;
        if let Some(position) = self.find_conflict(&entries, tracer) {
            let index = entries[position].index;
            if index <= self.committed {
                return Err(Conflict {
                    index,
                    committed: self.committed,
                });
            }
            let entries = if position == 0 {
                entries
            } else {
                entries[position..].to_vec()
            };
            self.append(entries, tracer);
        }
        self.commit_to(commit.min(last))?;
        Ok(Some(last))
    }

    /// Returns the position in `entries` of the first one that the log does not contain.
    fn find_conflict(&self, entries: &[Entry], tracer: &mut Tracer) -> Option<usize> {
        let position = entries
            .iter()
            .position(|entry| self.term(entry.index) != Some(entry.term))?;
        let entry = &entries[position];
        if entry.index <= self.last_index() {
            tracer.emit(|| Trace::ConflictFound {
                index: entry.index,
                existing_term: self.term(entry.index).unwrap_or(0),
                term: entry.term,
            });
        }
        Some(position)
    }

    /// Returns the last index up to `index` whose term is at most `term`, with its term: the logs may match there. The
    /// term of a compacted entry is unknown, so it may match too and is returned as 0.
    ///
    /// Rule 15.
    pub(crate) fn find_conflict_by_term(&self, index: u64, term: u64) -> EntryId {
        let mut index = index;
        loop {
            match self.term(index) {
                // Stop at index 0, even if a forged state gives it a term.
                Some(ours) if ours > term && index > 0 => index -= 1,
                ours => {
                    return EntryId {
                        term: ours.unwrap_or(0),
                        index,
                    };
                }
            }
        }
    }

    /// Appends entries, and replaces any existing ones from the first one's index on. That index must be above the
    /// commit index.
    pub(crate) fn append(&mut self, entries: Vec<Entry>, tracer: &mut Tracer) {
        let Some(from) = entries.first().map(|entry| entry.index) else {
            return;
        };
        if from <= self.last_index() {
            if from <= self.stable_end {
                tracer.emit(|| Trace::UnstableReplaced { index: from });
                self.stable_end = from;
                self.persisting_end = from;
            } else {
                tracer.emit(|| Trace::UnstableTruncated { index: from });
                self.persisting_end = self.persisting_end.min(from);
            }
            self.entries.truncate((from - self.first_index()) as usize);
        }
        self.entries.extend(entries);
    }

    pub(crate) fn push(&mut self, entry: Entry) {
        self.entries.push_back(entry);
    }

    /// Drops the uncommitted entries, which a correct leader never does (see
    /// [`BrokenRule::LeaderRewrites`](crate::raft::broken_rules::BrokenRule)).
    pub(crate) fn drop_uncommitted(&mut self) {
        let end = self.committed.max(self.start.index) + 1;
        self.entries.truncate((end - self.first_index()) as usize);
        self.stable_end = self.stable_end.min(end);
        self.persisting_end = self.persisting_end.min(end);
    }

    /// Advances the commit index to `index`. It never moves back.
    pub(crate) fn commit_to(&mut self, index: u64) -> Result<(), Conflict> {
        if index > self.last_index() {
            return Err(Conflict {
                index,
                committed: self.committed,
            });
        }
        self.committed = self.committed.max(index);
        Ok(())
    }

    /// Rule 1: only an entry of the current term is committed by counting replicas (§5.4.2).
    pub(crate) fn maybe_commit(&mut self, id: EntryId) -> bool {
        if id.term == 0 || id.index <= self.committed || !self.matches(id) {
            return false;
        }
        self.committed = id.index;
        true
    }

    // ---- durability

    /// Returns the entries that were not yet emitted for persisting.
    pub(crate) fn next_unstable(&self) -> Vec<Entry> {
        self.entries_from(self.persisting_end, u64::MAX)
    }

    pub(crate) fn has_next_unstable(&self) -> bool {
        self.persisting_end <= self.last_index()
    }

    /// Returns whether any entry is not yet durable, including those being written.
    pub(crate) fn has_unstable(&self) -> bool {
        self.stable_end <= self.last_index()
    }

    /// Returns the first index that is not durable.
    pub(crate) fn first_unstable(&self) -> u64 {
        self.stable_end
    }

    pub(crate) fn next_snapshot(&self) -> Option<&Snapshot> {
        self.incoming.as_ref().filter(|_| !self.incoming_persisting)
    }

    pub(crate) fn has_incoming_snapshot(&self) -> bool {
        self.incoming.is_some()
    }

    /// Marks all unstable entries and the incoming snapshot as being written.
    pub(crate) fn accept_unstable(&mut self) {
        self.persisting_end = self.last_index() + 1;
        self.incoming_persisting = self.incoming.is_some();
    }

    /// Marks the entries up to `id` as durable. The report may be for an entry that was since replaced, which its term
    /// reveals.
    pub(crate) fn stable_to(&mut self, id: EntryId, tracer: &mut Tracer) {
        let unstable = id.index >= self.stable_end && id.index <= self.last_index();
        if !unstable {
            let by_snapshot = self
                .incoming
                .as_ref()
                .is_some_and(|snapshot| snapshot.metadata.index == id.index);
            tracer.emit(|| match by_snapshot {
                true => Trace::StableInSnapshot { index: id.index },
                false => Trace::StableMissing { index: id.index },
            });
            return;
        }
        let ours = self.term(id.index).unwrap_or(0);
        if ours != id.term {
            tracer.emit(|| Trace::StableMismatch {
                index: id.index,
                term: id.term,
                ours,
            });
            return;
        }
        self.stable_end = id.index + 1;
        self.persisting_end = self.persisting_end.max(self.stable_end);
    }

    pub(crate) fn stable_snapshot_to(&mut self, index: u64) {
        if self
            .incoming
            .as_ref()
            .is_some_and(|snapshot| snapshot.metadata.index == index)
        {
            self.snapshot = self.incoming.take().unwrap_or_default();
            self.incoming_persisting = false;
        }
    }

    /// Replaces the whole log with a snapshot from the leader.
    pub(crate) fn restore(&mut self, snapshot: Snapshot, tracer: &mut Tracer) {
        tracer.emit(|| Trace::SnapshotRestoring {
            log: self.summary(),
            snapshot: EntryId {
                term: snapshot.metadata.term,
                index: snapshot.metadata.index,
            },
        });
        self.start = EntryId {
            term: snapshot.metadata.term,
            index: snapshot.metadata.index,
        };
        self.committed = self.start.index;
        self.entries.clear();
        self.stable_end = self.start.index + 1;
        self.persisting_end = self.stable_end;
        self.incoming = Some(snapshot);
        self.incoming_persisting = false;
    }

    // ---- compaction

    /// Returns the snapshot of a new group, unless any entry after it was emitted for persisting.
    pub(crate) fn first_snapshot(&self) -> Option<&Snapshot> {
        (self.snapshot.metadata.index == 1 && self.start.index == 1 && self.persisting_end == 2)
            .then_some(&self.snapshot)
    }

    /// Returns the latest snapshot, unless there is a gap between it and the window.
    pub(crate) fn sendable_snapshot(&self) -> Option<&Snapshot> {
        let index = self.snapshot.metadata.index;
        (index > 0 && index + 1 >= self.first_index()).then_some(&self.snapshot)
    }

    /// Returns whether the application's snapshot at `index` is usable. It may cover every entry that was emitted for
    /// applying, because the application may report them as applied later.
    pub(crate) fn wants_snapshot(&self, index: u64) -> bool {
        index >= self.snapshot.metadata.index && index <= self.applying
    }

    pub(crate) fn set_snapshot(&mut self, snapshot: Snapshot) {
        self.snapshot = snapshot;
    }

    /// Drops the entries up to `index`, which must be applied and durable.
    pub(crate) fn compact(&mut self, index: u64) -> bool {
        let Some(term) = self.term(index) else {
            return false;
        };
        if index > self.applied || index >= self.stable_end {
            return false;
        }
        self.entries.drain(..(index - self.start.index) as usize);
        self.start = EntryId { term, index };
        true
    }

    /// Checks the invariants: the entries are consecutive, and the positions are in order. (An incoming snapshot is
    /// committed, but is applied only once it is durable.)
    pub(crate) fn is_valid(&self) -> bool {
        if self.start.index >= LIMIT {
            return false;
        }
        let (first, end) = (self.first_index(), self.last_index() + 1);
        let mut indexed = self.entries.iter().zip(first..);
        indexed.all(|(entry, index)| entry.index == index)
            && (first..=end).contains(&self.stable_end)
            && (self.stable_end..=end).contains(&self.persisting_end)
            && (self.start.index..end).contains(&self.committed)
            && self.applied <= self.applying
            && self.applying <= self.committed
            && self.snapshot.metadata.index < LIMIT
            && self
                .incoming
                .as_ref()
                .is_none_or(|incoming| incoming.metadata.index <= self.start.index)
    }

    pub(crate) fn summary(&self) -> LogSummary {
        LogSummary {
            committed: self.committed,
            applied: self.applied,
            applying: self.applying,
            stable_end: self.stable_end,
            persisting_end: self.persisting_end,
            unstable: self.last_index() + 1 - self.stable_end,
        }
    }
}

/// The durable, committed and applied positions of a Raft log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct LogSummary {
    /// The index of the last committed entry.
    pub committed: u64,
    /// The index of the last applied entry.
    pub applied: u64,
    /// The index of the last entry that was emitted for applying.
    pub applying: u64,
    /// The index after the last durable entry.
    pub stable_end: u64,
    /// The index after the last entry that was emitted for persisting.
    pub persisting_end: u64,
    /// The number of entries that are not yet durable.
    pub unstable: u64,
}

impl fmt::Display for LogSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "committed={}, applied={}, applying={}, unstable.offset={}, unstable.offsetInProgress={}, \
             len(unstable.Entries)={}",
            self.committed, self.applied, self.applying, self.stable_end, self.persisting_end, self.unstable
        )
    }
}

/// A safety violation: a committed entry would be replaced, or an unknown entry is reported as committed or applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Conflict {
    pub(crate) index: u64,
    pub(crate) committed: u64,
}

saved!(struct EntryId { term, index });
saved!(struct Log {
    start, entries, stable_end, persisting_end, incoming, incoming_persisting, snapshot, committed, applied, applying,
    applying_size, max_applying_size, applying_paused
});
saved!(struct LogSummary { committed, applied, applying, stable_end, persisting_end, unstable });
saved!(struct Conflict { index, committed });
