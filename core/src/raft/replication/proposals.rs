//! Proposals: which ones a leader appends to its log, and which it drops.

use alloc::vec::Vec;

use crate::raft::error::Error;
use crate::raft::message::{Entry, NONE};
use crate::raft::node::state::Raft;
use crate::raft::replication::log::payload_sizes;
use crate::raft::trace::{Dropped, Trace};

impl Raft {
    /// Appends proposals to the leader's log.
    pub(crate) fn propose_as_leader(&mut self, mut entries: Vec<Entry>) -> Result<(), Error> {
        if entries.is_empty() {
            return Err(Error::ProposalDropped(Dropped::Empty));
        }
        // Rule 27: a removed leader accepts no new proposals.
        if self.members.get(self.id()).is_none() {
            return Err(self.dropped(Dropped::Removed));
        }
        if self.transferee != NONE {
            return Err(self.dropped(Dropped::Transferring { to: self.transferee }));
        }
        let pending = self.pending_conf_index;
        let mut index = self.log.last_index();
        for entry in &mut entries {
            index += 1;
            if entry.is_conf_change() {
                self.check_conf_change(entry, index)?;
            }
        }
        if !self.append_entries(entries) {
            self.pending_conf_index = pending;
            return Err(Error::ProposalDropped(Dropped::UncommittedLimit));
        }
        self.broadcast_append();
        Ok(())
    }

    pub(crate) fn dropped(&mut self, reason: Dropped) -> Error {
        let term = self.term;
        self.tracer.emit(|| Trace::ProposalDropped { term, reason });
        Error::ProposalDropped(reason)
    }

    /// Rule 34: an empty proposal is never dropped, and an oversized one is accepted if nothing else is uncommitted.
    pub(crate) fn reserve_uncommitted(&mut self, entries: &[Entry]) -> bool {
        let size = payload_sizes(entries);
        let limit = self.config.max_uncommitted_size;
        if limit != 0 && self.uncommitted_size > 0 && size > 0 && self.uncommitted_size.saturating_add(size) > limit {
            let term = self.term;
            self.tracer.emit(|| Trace::ProposalDropped {
                term,
                reason: Dropped::UncommittedLimit,
            });
            return false;
        }
        self.uncommitted_size = self.uncommitted_size.saturating_add(size);
        true
    }
}
