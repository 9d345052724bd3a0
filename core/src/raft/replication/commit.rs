//! The leader's commit index (§5.3 and §5.4.2 of the paper).

use alloc::vec::Vec;

use crate::raft::broken_rules::BrokenRule;
use crate::raft::membership::quorum::Acked;
use crate::raft::message::NodeId;
use crate::raft::node::state::{Raft, Role};
use crate::raft::replication::log::EntryId;

impl Raft {
    /// Commits what a quorum has, and tells the members and the waiting reads. Returns whether the index advanced.
    pub(crate) fn advance_commit(&mut self) -> bool {
        let has_advanced = self.maybe_commit();
        if has_advanced {
            self.release_postponed_reads();
            self.broadcast_append();
        }
        has_advanced
    }

    /// Commits the highest index that a quorum has, if it is of this term (rule 1; §5.4.2). Returns whether the commit
    /// index advanced.
    pub(crate) fn maybe_commit(&mut self) -> bool {
        let members = &self.members;
        let index = if self.config.group_commit {
            let acked = |id| {
                let progress = members.get(id);
                progress.map_or(Acked::default(), |progress| Acked {
                    index: progress.matched,
                    group: progress.commit_group,
                })
            };
            members.config.group_committed(acked).0
        } else {
            members.config.committed(|id| members.matched(id))
        };
        let index = match self.rules.broken(BrokenRule::CommitOnHalf) {
            true => self.matched_by_half(),
            false => index,
        };
        let term = match self.rules.broken(BrokenRule::CommitOldTerm) {
            true => self.log.term(index).unwrap_or(0),
            false => self.term,
        };
        self.log.maybe_commit(EntryId { term, index })
    }

    /// Returns the highest index that half of the incoming voters have, rounded down. That is not a quorum (see
    /// [`BrokenRule::CommitOnHalf`]).
    pub(crate) fn matched_by_half(&self) -> u64 {
        let voters = self.members.config.incoming.as_slice();
        let mut matched: Vec<u64> = voters.iter().map(|&id| self.members.matched(id)).collect();
        matched.sort_unstable();
        matched.reverse();
        let half = (matched.len() / 2).max(1);
        matched.get(half - 1).copied().unwrap_or(0)
    }

    /// Assigns members to commit groups, which may advance the commit index (raft-rs).
    pub(crate) fn assign_commit_groups(&mut self, groups: &[(NodeId, u64)]) {
        for &(id, group) in groups {
            if let Some(progress) = self.members.get_mut(id) {
                progress.commit_group = group;
            }
        }
        if self.role == Role::Leader && self.config.group_commit {
            self.advance_commit();
        }
    }
}
