//! A follower's request for a snapshot, which raft-rs has and etcd does not (rule 43).
//!
//! The snapshot replaces the follower's log, so it must cover every entry that the follower has acknowledged. The
//! follower therefore stops taking entries, but only at one that the leader can commit.

use crate::raft::error::Error;
use crate::raft::message::{Message, MessageKind, NONE, NodeId};
use crate::raft::node::state::{Raft, Role};
use crate::raft::replication::log::EntryId;
use crate::raft::replication::progress::ProgressState;
use crate::raft::trace::Dropped;

/// The election timeouts after which a follower reports a leader that sends entries instead. It is the bound of the
/// progress guarantee.
const REQUEST_TIMEOUTS: u64 = 20;

impl Raft {
    // ---- the follower

    pub(crate) fn request_snapshot(&mut self) -> Result<(), Error> {
        if self.role == Role::Leader {
            return Err(Error::ProposalDropped(Dropped::IsLeader));
        }
        if self.log.has_incoming_snapshot() {
            return Err(Error::ProposalDropped(Dropped::InstallingSnapshot));
        }
        if self.lead == NONE {
            return Err(self.dropped(Dropped::NoLeader));
        }
        self.request_snapshot = self.log.last_index().max(1);
        if self.waits_for_requested_snapshot() {
            self.send_snapshot_request(self.lead);
        }
        Ok(())
    }

    /// Returns whether the node takes no more entries. The leader can commit only an entry of its own term.
    #[inline]
    pub(crate) fn waits_for_requested_snapshot(&self) -> bool {
        self.request_snapshot != 0 && self.last().term == self.term
    }

    pub(crate) fn tick_snapshot_request(&mut self) {
        if self.waits_for_requested_snapshot() {
            self.wait.ticks += 1;
        } else {
            self.wait.ticks = 0;
        }
    }

    /// Answers an append with the request. Once that is overdue, only heartbeats are answered with it.
    pub(crate) fn refuse_entries(&mut self, leader: NodeId) -> Result<(), Error> {
        if self.wait.ticks >= self.config.election_tick.saturating_mul(REQUEST_TIMEOUTS) {
            return Err(Error::SnapshotOverdue);
        }
        self.send_snapshot_request(leader);
        Ok(())
    }

    pub(crate) fn send_snapshot_request(&mut self, to: NodeId) {
        let (last, index) = (self.last(), self.log.committed);
        let sent = self.send(MessageKind::AppResp, to);
        sent.index = index;
        sent.reject = true;
        sent.reject_hint = last.index;
        sent.log_term = last.term;
        sent.request_snapshot = last.index;
    }

    // ---- the leader

    /// Handles a request for a snapshot at `index` or later, from a follower whose log ends with `last`.
    pub(crate) fn handle_snapshot_request(&mut self, from: NodeId, index: u64, last: EntryId) {
        // The acknowledgement of that entry may be lost, and the follower sends no other.
        if self.log.matches(last) && self.members.matched(from) < last.index {
            self.handle_append_response(&Message {
                from,
                index: last.index,
                ..Message::new(MessageKind::AppResp)
            });
        }
        if let Some(progress) = self.members.get_mut(from)
            && progress.state != ProgressState::Snapshot
        {
            progress.pending_snapshot = index.min(self.log.last_index());
            // Any snapshot that the application could take before then would be too old.
            if index <= self.log.applying {
                self.maybe_send_snapshot_from(from, index);
            }
        }
    }

    /// Returns the range of a member's [`Fetch`](crate::raft::Output::Fetch), if it still needs one. For a requested snapshot
    /// it starts at 0, where no log has an entry.
    pub(crate) fn take_fetch(&mut self, to: NodeId) -> Option<(u64, u64)> {
        let progress = self.members.get_mut(to)?;
        match progress.state != ProgressState::Snapshot && core::mem::take(&mut progress.pending_snapshot) != 0 {
            true => Some((0, self.log.first_index())),
            false => self.missing(to),
        }
    }
}
