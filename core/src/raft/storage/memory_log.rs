//! An in-memory log like etcd's `MemoryStorage`: for tests, and as a reference for storage implementations.

use crate::raft::{Entry, Error, HardState, Snapshot, Stored};

/// In-memory Raft storage that holds the writes of [`Output::Persist`](crate::raft::Output::Persist), like etcd's
/// `MemoryStorage`.
///
/// ```
/// use quorate::raft::{Config, MemoryLog, Node, Output, Stored};
///
/// let mut log = MemoryLog::new(Stored::group(&[1]));
/// let mut node = Node::with_group_id(Config::new(1, 7), log.stored(), 7)?;
/// node.campaign()?;
/// while let Some(output) = node.poll() {
///     if let Output::Persist { ticket, hard_state, snapshot, entries, .. } = output {
///         log.persist(hard_state, snapshot, &entries)?;
///         node.persisted(ticket)?;
///     }
/// }
/// let again = Node::with_group_id(Config::new(1, 7), log.stored(), 7)?; // after a crash
/// assert_eq!(again.hard_state().term, 7_000_000_002);
/// # Ok::<(), quorate::raft::Error>(())
/// ```
#[derive(Clone, Debug, Default)]
pub struct MemoryLog(Stored);

impl MemoryLog {
    /// Creates a log from the same stored state that the node starts from.
    pub fn new(stored: Stored) -> Self {
        Self(stored)
    }

    /// Performs one `Persist` write. A snapshot replaces the log, and entries replace all stored entries from the first
    /// one's index on.
    ///
    /// # Errors
    /// [`Error::Stored`] if the write would leave a gap, for example because an earlier write was skipped. The log is
    /// then unchanged.
    pub fn persist(
        &mut self,
        hard_state: Option<HardState>,
        snapshot: Option<Snapshot>,
        entries: &[Entry],
    ) -> Result<(), Error> {
        let last = snapshot
            .as_ref()
            .map_or(self.last_index(), |snapshot| snapshot.metadata.index);
        if entries
            .first()
            .is_some_and(|first| first.index > last.saturating_add(1))
        {
            return Err(Error::Stored("there is a gap before these entries"));
        }
        if let Some(snapshot) = snapshot {
            self.0.entries.clear();
            self.set_snapshot(snapshot);
        }
        let entries = &entries[entries.partition_point(|entry| entry.index <= self.0.snapshot.metadata.index)..];
        if let Some(first) = entries.first() {
            self.0.entries.truncate(self.position(first.index));
            self.0.entries.extend_from_slice(entries);
        }
        self.0.hard_state = hard_state.unwrap_or(self.0.hard_state);
        Ok(())
    }

    /// Stores a snapshot of the node's own state machine, and drops the entries that it covers.
    ///
    /// # Errors
    /// [`Error::UselessSnapshot`] if the snapshot's index is not within the log.
    pub fn compact(&mut self, snapshot: Snapshot) -> Result<(), Error> {
        let index = snapshot.metadata.index;
        if index <= self.0.snapshot.metadata.index || index > self.last_index() {
            return Err(Error::UselessSnapshot(index));
        }
        self.0.entries.drain(..=self.position(index));
        self.set_snapshot(snapshot);
        Ok(())
    }

    /// Returns the stored entries from `index` on, without those that are compacted.
    pub fn entries_from(&self, index: u64) -> &[Entry] {
        &self.0.entries[self.position(index)..]
    }

    /// Returns the index of the last entry, or of the snapshot if there are no entries.
    pub fn last_index(&self) -> u64 {
        self.0
            .entries
            .last()
            .map_or(self.0.snapshot.metadata.index, |last| last.index)
    }

    /// Returns the state to restart a node from. Its state machine starts from the snapshot, and receives the committed
    /// entries again.
    pub fn stored(&self) -> Stored {
        self.0.clone()
    }

    fn position(&self, index: u64) -> usize {
        self.0.entries.partition_point(|entry| entry.index < index)
    }

    fn set_snapshot(&mut self, snapshot: Snapshot) {
        (self.0.applied, self.0.conf_state) = (snapshot.metadata.index, snapshot.metadata.conf_state.clone());
        self.0.snapshot = snapshot;
    }
}
