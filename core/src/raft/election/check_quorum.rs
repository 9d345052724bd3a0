//! A leader that has lost its quorum steps down (§6.2 of the dissertation).

use crate::raft::message::NONE;
use crate::raft::node::state::Raft;
use crate::raft::trace::Trace;

impl Raft {
    /// Rule 33: a leader steps down, in the same term, if no quorum was active since the last check.
    pub(crate) fn check_quorum(&mut self) {
        let id = self.id();
        let active = |member| {
            member == id
                || self
                    .members
                    .get(member)
                    .is_some_and(|progress| progress.recent_active && !progress.is_learner)
        };
        if self.members.config.vote_result(|member| Some(active(member)))
            != crate::raft::membership::quorum::VoteResult::Won
        {
            self.tracer.emit(|| Trace::QuorumLost);
            self.become_follower(self.term, NONE);
        }
        self.forget_activity();
    }

    pub(crate) fn forget_activity(&mut self) {
        let id = self.id();
        for (member, progress) in self.members.iter_mut() {
            if member != id {
                progress.recent_active = false;
            }
        }
    }
}
