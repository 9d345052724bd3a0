//! A leader whose own disk hangs gives way (rule 45).
//!
//! It does so only if the others may replace it. Members whose writes take longer than an election timeout can follow a
//! leader, but they cannot elect one. So the leader first times them with an empty entry.

use alloc::vec::Vec;

use crate::raft::membership::quorum::VoteResult;
use crate::raft::message::{Entry, NONE, NodeId};
use crate::raft::node::dispatch::LIMIT;
use crate::raft::node::state::{Raft, Wait};
use crate::raft::replication::progress::ProgressState;
use crate::raft::trace::Trace;

/// The election timeouts for which a leader waits for a write that another voter has completed. Then it times the others.
const DISK_TIMEOUTS: u64 = 2;

/// The election timeouts for which it waits while nothing commits. It cannot tell whether its own disk is needed, or the
/// others have a quorum that it does not see: it may lack a link, or a membership change that it cannot apply.
///
/// If the disk is needed and only slow, giving way stops the group, so the wait is long. It leaves the election more than
/// half of the progress guarantee's 20 timeouts.
const STALLED_TIMEOUTS: u64 = 8;

impl Raft {
    /// Counts a tick of a leader's wait for its disk. Returns whether it must [give way](Self::give_way).
    #[inline]
    pub(crate) fn tick_disk(&mut self) -> bool {
        let is_behind = self.log.has_unstable() && (self.wait.ticks > 0 || self.a_voter_has(self.log.first_unstable()));
        if !is_behind {
            self.wait = Wait::default();
            return false;
        }
        self.wait.ticks += 1;
        let (Wait { ticks, probe }, timeout) = (self.wait, self.config.election_tick);
        if probe == 0 {
            if ticks >= timeout.saturating_mul(DISK_TIMEOUTS) {
                self.probe_others();
            }
            return false;
        }
        let probe_deadline = timeout.saturating_mul(DISK_TIMEOUTS + 1);
        if ticks <= probe_deadline {
            return self.a_quorum_has(probe);
        }
        let are_all_slow = ticks - 1 == probe_deadline && !self.a_voter_has(probe);
        if are_all_slow || self.log.committed >= probe {
            self.wait = Wait::default();
            return false;
        }
        ticks >= timeout.saturating_mul(STALLED_TIMEOUTS)
    }

    fn a_quorum_has(&self, index: u64) -> bool {
        self.members.config.vote_result(|id| Some(self.peer_has(id, index))) == VoteResult::Won
    }

    fn a_voter_has(&self, index: u64) -> bool {
        let mut members = self.members.iter();
        members.any(|(id, progress)| !progress.is_learner && self.peer_has(id, index))
    }

    /// Returns whether `id` is another member and has stored `index`, or could but for this node's disk.
    fn peer_has(&self, id: NodeId, index: u64) -> bool {
        id != self.id() && (self.members.matched(id) >= index || self.waits_for_fetch(id))
    }

    /// Returns whether a member responds, and needs entries or a requested snapshot from this node's disk.
    fn waits_for_fetch(&self, id: NodeId) -> bool {
        self.members.get(id).is_some_and(|progress| {
            let is_in_memory = progress.pending_snapshot == 0 && self.log.term(progress.next - 1).is_some();
            progress.recent_active && progress.state != ProgressState::Snapshot && !is_in_memory
        })
    }

    #[cold]
    fn probe_others(&mut self) {
        // Without the quorum check, a member that has crashed would count as active for the whole term.
        if !self.config.check_quorum {
            self.forget_activity();
        }
        self.append_entries(Vec::from([Entry::normal(Vec::new())]));
        self.wait.probe = self.log.last_index();
        self.broadcast_append();
    }

    /// Lets the others go first, after this node was a candidate whose disk did not store its vote. Two such members would
    /// otherwise depose each other in turn, and each granted vote restarts the timers of those that could win.
    pub(crate) fn postpone_campaign(&mut self) {
        let delay = self.config.election_tick.saturating_mul(STALLED_TIMEOUTS);
        self.election_timeout = self.election_timeout.saturating_add(delay).min(LIMIT - 1);
    }

    /// Steps down, and lets the voter with the longest log campaign at once. This node cannot win an election before its
    /// disk works again (rule 35).
    #[cold]
    pub(crate) fn give_way(&mut self) {
        let (id, members) = (self.id(), &self.members);
        let voters = members.config.voters();
        let others = voters.as_slice().iter().filter(|voter| **voter != id);
        if let Some(&to) = others.max_by_key(|voter| members.matched(**voter)) {
            self.send_timeout_now(to);
        }
        self.tracer.emit(|| Trace::DiskOverdue);
        self.become_follower(self.term, NONE);
    }
}
