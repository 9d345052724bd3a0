//! The first write of a [`Node`](crate::raft::Node). It must leave a disk from which the node can restart, even if it is
//! torn.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::restart::NO_HARD_STATE;
use crate::raft::config::Stored;
use crate::raft::error::Error;
use crate::raft::message::{HardState, NONE};
use crate::raft::node::ready::Write;
use crate::raft::node::saved::saved;
use crate::raft::replication::log::Log;

/// The state of the disk before the first write. Both fields are false afterwards.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct FirstWrite {
    /// Whether the driver has stored the snapshot of a new group itself.
    has_stored_snapshot: bool,
    /// Whether the disk has a snapshot and no hard state yet.
    lacks_hard_state: bool,
}

impl FirstWrite {
    /// Examines the stored state at startup. Call [`started`](Self::started) once the log is built from it.
    pub(crate) fn new(stored: &Stored, has_group_id: bool) -> Result<Self, Error> {
        let lacks_hard_state = stored.hard_state.is_empty() && !stored.snapshot.is_empty();
        // No crash leaves this: see `prepare`.
        if lacks_hard_state && stored.last().index > stored.snapshot.metadata.index {
            return Err(Error::Stored(NO_HARD_STATE));
        }
        // `Stored::group` sets `applied`, which a driver that reads the same from its disk leaves out.
        let must_be_stored = stored.is_new_group() && (stored.applied == 1 || has_group_id);
        Ok(Self {
            has_stored_snapshot: !must_be_stored,
            lacks_hard_state,
        })
    }

    /// Clears the snapshot flag for any group but a new one, so that its saved state keeps version 1.
    pub(crate) fn started(&mut self, log: &Log, hard_state: HardState) {
        self.has_stored_snapshot &= is_new_group(log, hard_state);
    }

    /// Adds the state that is missing on disk to the first write. `stored` and `current` are the hard states before and
    /// after that write.
    ///
    /// Returns a write that must precede it, if any: a hard state is written before the first entries that follow a
    /// snapshot. A restart can then distinguish a forgotten hard state from a torn write.
    #[cold]
    pub(crate) fn prepare(self, write: &mut Write, log: &Log, stored: HardState, current: HardState) -> Option<Write> {
        let lacks_snapshot = !self.has_stored_snapshot && is_new_group(log, stored);
        let first_snapshot = log
            .sendable_snapshot()
            .filter(|_| lacks_snapshot)
            .cloned()
            .map(Box::new);
        write.must_sync |= first_snapshot.is_some();
        write.snapshot = write.snapshot.take().or(first_snapshot);
        if self.lacks_hard_state {
            write.hard_state = Some(current);
        }
        if write.entries.is_empty() || !(self.lacks_hard_state || write.snapshot.is_some()) {
            return None;
        }
        let snapshot = write.snapshot.take();
        let commit = snapshot
            .as_ref()
            .map_or(stored.commit, |snapshot| snapshot.metadata.index);
        Some(Write {
            hard_state: Some(HardState { commit, ..current }),
            snapshot,
            entries: Vec::new(),
            must_sync: true,
        })
    }
}

/// Returns whether the log starts with a new group's snapshot, and `stored` is the hard state that goes with it.
fn is_new_group(log: &Log, stored: HardState) -> bool {
    log.first_snapshot()
        .is_some_and(|snapshot| (stored.term, stored.vote, stored.commit) == (snapshot.metadata.term, NONE, 1))
}

saved!(struct FirstWrite { has_stored_snapshot, lacks_hard_state });
