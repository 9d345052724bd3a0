//! Handing committed entries to the state machine, within the limit on their size.

use alloc::vec::Vec;

use super::{Conflict, Log, encoded_sizes};
use crate::raft::message::Entry;

impl Log {
    /// Returns the last index that may be applied: committed and, unless `unstable` is set, durable.
    ///
    /// Rule 21: with asynchronous storage an entry is applied only once it is durable here.
    fn max_appliable(&self, unstable: bool) -> u64 {
        if unstable {
            self.committed
        } else {
            self.committed.min(self.stable_end - 1)
        }
    }

    /// Returns the next entries to apply, and records that they were emitted.
    #[inline]
    pub(crate) fn take_committed(&mut self, unstable: bool) -> Vec<Entry> {
        if !self.has_next_committed(unstable) {
            return Vec::new();
        }
        let max_size = self.max_applying_size.saturating_sub(self.applying_size);
        let entries = self.slice(self.applying + 1, self.max_appliable(unstable) + 1, max_size);
        if let Some(last) = entries.last() {
            self.accept_applying(last.index, encoded_sizes(&entries), unstable);
        }
        entries
    }

    /// Rule 19: nothing is applied while a snapshot waits to be durable.
    pub(crate) fn has_next_committed(&self, unstable: bool) -> bool {
        !self.applying_paused && self.incoming.is_none() && self.applying < self.max_appliable(unstable)
    }

    /// Records that the entries up to `index`, of `size` bytes, were emitted for applying.
    fn accept_applying(&mut self, index: u64, size: u64, unstable: bool) {
        self.applying = index;
        self.applying_size = self.applying_size.saturating_add(size);
        // If fewer entries were emitted than are available, the size limit was reached.
        self.applying_paused = self.applying_size >= self.max_applying_size || index < self.max_appliable(unstable);
    }

    /// Records that the entries up to `index`, of `size` bytes, are applied.
    pub(crate) fn applied_to(&mut self, index: u64, size: u64) -> Result<(), Conflict> {
        if index > self.committed || index < self.applied {
            return Err(Conflict {
                index,
                committed: self.committed,
            });
        }
        self.applied = index;
        self.applying = self.applying.max(index);
        self.applying_size = self.applying_size.saturating_sub(size);
        self.applying_paused = self.applying_size >= self.max_applying_size;
        Ok(())
    }

    /// Rule 36: once all emitted entries are applied, nothing counts against the limit, even if a snapshot discarded
    /// the entries and their sizes.
    pub(crate) fn settle_applying_size(&mut self) {
        if self.applied == self.applying {
            (self.applying_size, self.applying_paused) = (0, false);
        }
    }
}
