//! A node's disk: its durable state, the writes in flight, and the effects of a crash.

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Write as _;

use quorate::raft::{ConfState, Entry, HardState, Snapshot, Stored, Ticket};

use crate::base::random::Random;

/// One write, which is atomic unless a crash interrupts it.
#[derive(Clone, Debug)]
pub(crate) struct Write {
    pub(crate) ticket: Ticket,
    pub(crate) hard_state: Option<HardState>,
    pub(crate) snapshot: Option<Snapshot>,
    pub(crate) entries: Vec<Entry>,
    pub(crate) must_sync: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Disk {
    hard_state: HardState,
    /// The commit index at the last synced write. A crash may roll the commit index back to it.
    synced_commit: u64,
    /// The membership at the start of the log.
    conf_state: ConfState,
    snapshot: Snapshot,
    entries: Vec<Entry>,
    writes: VecDeque<Write>,
    /// The state at the last synced write, if unsynced writes have followed it.
    synced: Option<Synced>,
}

/// The state to which a power loss may roll a disk back.
#[derive(Clone, Debug)]
struct Synced {
    hard_state: HardState,
    /// The snapshot and the entries, if a snapshot that was not synced has replaced them.
    log: Option<(Snapshot, Vec<Entry>)>,
}

impl Disk {
    pub(crate) fn new(stored: Stored) -> Self {
        Self {
            hard_state: stored.hard_state,
            synced_commit: stored.hard_state.commit,
            conf_state: stored.conf_state,
            snapshot: stored.snapshot,
            entries: stored.entries,
            writes: VecDeque::new(),
            synced: None,
        }
    }

    pub(crate) fn write(&mut self, write: Write) {
        self.writes.push_back(write);
    }

    /// Returns the writes in flight, oldest first.
    pub(crate) fn writes(&self) -> impl Iterator<Item = &Write> {
        self.writes.iter()
    }

    /// Completes the oldest write and returns it.
    pub(crate) fn complete(&mut self) -> Option<Write> {
        let write = self.writes.pop_front()?;
        self.store(&write);
        Some(write)
    }

    fn store(&mut self, write: &Write) {
        if write.must_sync {
            self.synced = None;
        } else {
            let (hard_state, log) = (self.hard_state, None);
            let synced = self.synced.get_or_insert(Synced { hard_state, log });
            if write.snapshot.is_some() && synced.log.is_none() {
                synced.log = Some((self.snapshot.clone(), self.entries.clone()));
            }
        }
        if let Some(snapshot) = &write.snapshot {
            self.snapshot = snapshot.clone();
            self.conf_state = snapshot.metadata.conf_state.clone();
            self.entries.clear();
        }
        self.store_entries(&write.entries);
        if let Some(hard_state) = write.hard_state {
            self.hard_state = hard_state;
        }
        if write.must_sync {
            self.synced_commit = self.hard_state.commit;
        }
    }

    /// Stores entries, replacing all stored ones from the first one's index on.
    fn store_entries(&mut self, entries: &[Entry]) {
        let Some(first) = entries.first() else {
            return;
        };
        let kept = self.entries.partition_point(|entry| entry.index < first.index);
        self.entries.truncate(kept);
        let after = self.snapshot.metadata.index;
        self.entries
            .extend(entries.iter().filter(|entry| entry.index > after).cloned());
    }

    /// Stores a local snapshot and drops the entries that it covers. The snapshot is a separate file, written
    /// atomically.
    pub(crate) fn store_snapshot(&mut self, snapshot: Snapshot) {
        let index = snapshot.metadata.index;
        self.conf_state = snapshot.metadata.conf_state.clone();
        self.entries.retain(|entry| entry.index > index);
        self.snapshot = snapshot;
    }

    /// Loses the writes in flight. With `torn`, a prefix survives: some complete but unacknowledged writes, and then
    /// some entries of the next write, without the hard state that follows them.
    pub(crate) fn crash(&mut self, random: &mut Random, torn: bool) {
        let (whole, part, back) = (random.next(), random.next(), random.next());
        let writes = core::mem::take(&mut self.writes);
        if !torn {
            return;
        }
        let pick = |draw: u64, bound: usize| ((u128::from(draw) * (bound as u128 + 1)) >> 64) as usize;
        let whole = pick(whole, writes.len());
        for write in writes.iter().take(whole) {
            self.store(write);
        }
        if let Some(write) = writes.get(whole).filter(|write| write.snapshot.is_none()) {
            self.store_entries(&write.entries[..pick(part, write.entries.len())]);
        }
        let unsynced = self.hard_state.commit.saturating_sub(self.synced_commit);
        self.hard_state.commit -= pick(back, unsynced as usize) as u64;
    }

    /// Simulates the worst crash that the contract allows. It either keeps a prefix of the writes in flight, up to any
    /// point inside a write, or loses even the completed writes that needed no sync.
    pub(crate) fn lose_power(&mut self, random: &mut Random) {
        let writes = core::mem::take(&mut self.writes);
        if random.below(2) == 0 {
            if let Some(Synced { hard_state, log }) = self.synced.take() {
                self.hard_state = hard_state;
                if let Some(log) = log {
                    (self.snapshot, self.entries) = log;
                }
            }
            return;
        }
        let whole = random.below(writes.len() as u64 + 1) as usize;
        writes.iter().take(whole).for_each(|write| self.store(write));
        self.synced = None;
        let Some(torn) = writes.get(whole) else {
            return;
        };
        if let Some(snapshot) = &torn.snapshot {
            self.snapshot = snapshot.clone();
            // The old entries are deleted after the snapshot is written.
            if random.below(2) == 0 {
                return;
            }
            self.entries.clear();
        }
        self.store_entries(&torn.entries[..random.below(torn.entries.len() as u64 + 1) as usize]);
    }

    /// Returns whether nothing was ever written.
    pub(crate) fn is_blank(&self) -> bool {
        self.hard_state.is_empty() && self.snapshot.is_empty() && self.entries.is_empty()
    }

    /// Returns the stored state exactly as written, without the fields that `stored` derives.
    pub(crate) fn written(&self) -> Stored {
        Stored {
            hard_state: self.hard_state,
            snapshot: self.snapshot.clone(),
            entries: self.entries.clone(),
            ..Stored::default()
        }
    }

    /// Hashes the state that affects a restart or a completed write.
    pub(crate) fn hash_relevant_state(&self, into: &mut crate::base::hash::Hasher) {
        let _ = write!(
            into,
            "{:?} {} {:?}",
            self.hard_state,
            self.snapshot_index(),
            self.entries
        );
        for write in &self.writes {
            let _ = write!(into, "{:?} {:?} {:?}", write.hard_state, write.snapshot, write.entries);
        }
    }

    /// Returns the state that a node starts from.
    pub(crate) fn stored(&self) -> Stored {
        let covered = self.snapshot.metadata.index;
        let mut hard_state = self.hard_state;
        // A snapshot covers only committed entries, even if the crash lost the hard state that recorded the commit.
        hard_state.commit = hard_state.commit.max(covered);
        Stored {
            hard_state,
            conf_state: self.conf_state.clone(),
            snapshot: self.snapshot.clone(),
            entries: self.entries.clone(),
            applied: covered,
        }
    }

    pub(crate) fn is_writing(&self) -> bool {
        !self.writes.is_empty()
    }

    pub(crate) fn is_log_larger_than_snapshot(&self) -> bool {
        let sizes = self.entries.iter().map(|entry| size_of::<Entry>() + entry.data.len());
        sizes.sum::<usize>() > self.snapshot.data.len()
    }

    pub(crate) fn snapshot_index(&self) -> u64 {
        self.snapshot.metadata.index
    }

    pub(crate) fn describe(&self, into: &mut String) {
        let HardState { term, vote, commit } = self.hard_state;
        let last = self.entries.last().map_or(self.snapshot_index(), |entry| entry.index);
        let _ = writeln!(
            into,
            "disk term {term} vote {vote} commit {commit} snapshot {} last {last} writing {}",
            self.snapshot_index(),
            self.writes.len()
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::vec;

    fn entry(index: u64, term: u64) -> Entry {
        Entry {
            index,
            term,
            ..Entry::normal([])
        }
    }

    fn write(term: u64, entries: Vec<Entry>) -> Write {
        Write {
            ticket: 0,
            hard_state: Some(HardState {
                term,
                vote: 0,
                commit: 0,
            }),
            snapshot: None,
            entries,
            must_sync: true,
        }
    }

    #[test]
    fn a_crash_keeps_a_prefix_and_all_acknowledged_writes() {
        let mut seen = [false; 6];
        for seed in 0..200 {
            let mut disk = Disk::new(Stored::default());
            disk.write(write(1, vec![entry(1, 1), entry(2, 1)]));
            disk.complete();
            disk.write(write(2, vec![entry(2, 2), entry(3, 2)]));
            disk.write(write(3, vec![entry(4, 3)]));
            disk.crash(&mut Random::new(seed, 0), true);
            let stored = disk.stored();
            let log: Vec<_> = stored.entries.iter().map(|entry| (entry.index, entry.term)).collect();
            let states = [
                (1, vec![(1, 1), (2, 1)]),
                (1, vec![(1, 1), (2, 2)]),
                (1, vec![(1, 1), (2, 2), (3, 2)]),
                (2, vec![(1, 1), (2, 2), (3, 2)]),
                (2, vec![(1, 1), (2, 2), (3, 2), (4, 3)]),
                (3, vec![(1, 1), (2, 2), (3, 2), (4, 3)]),
            ];
            let state = states
                .iter()
                .position(|state| *state == (stored.hard_state.term, log.clone()));
            seen[state.expect("a state that a crash can leave")] = true;
        }
        assert_eq!(seen, [true; 6], "every state should occur");

        let mut disk = Disk::new(Stored::default());
        disk.write(write(1, vec![entry(1, 1)]));
        disk.crash(&mut Random::new(0, 0), false);
        assert_eq!(disk.stored(), Stored::default());
    }
}
