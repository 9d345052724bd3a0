//! Validates a node's stored state, and recovers the parts that a crash may have lost.

use crate::raft::broken_rules::{BrokenRule, Rules};
use crate::raft::config::Stored;
use crate::raft::error::Error;
use crate::raft::message::{ConfState, Entry};
use crate::raft::replication::log::EntryId;

pub(crate) const NO_HARD_STATE: &str =
    "there are entries but no hard state; pass the last hard state that was persisted";

impl Stored {
    /// Returns the state that the node starts from.
    ///
    /// `one_change_at_a_time` is true if leaders propose a membership change only after applying the previous one.
    pub(crate) fn recovered(mut self, one_change_at_a_time: bool, rules: Rules) -> Result<Self, Error> {
        self.drop_covered_entries();
        self.check_entries()?;
        self.recover_term()?;
        self.recover_commit(one_change_at_a_time, rules)?;
        self.recover_members()?;
        Ok(self)
    }

    /// Returns the last entry, or the snapshot's if there is none.
    pub(crate) fn last(&self) -> EntryId {
        let metadata = &self.snapshot.metadata;
        let (term, index) = (metadata.term, metadata.index);
        let id = |entry: &Entry| EntryId {
            term: entry.term,
            index: entry.index,
        };
        self.entries.last().map_or(EntryId { term, index }, id)
    }

    /// Returns whether this is the start of a new group, with nothing added to it.
    pub(crate) fn is_new_group(&self) -> bool {
        let first = Self::group(&self.snapshot.metadata.conf_state.voters);
        self.entries.is_empty() && (&self.snapshot, self.hard_state) == (&first.snapshot, first.hard_state)
    }

    /// A crash may come between writing a snapshot and deleting the entries that it replaces.
    fn drop_covered_entries(&mut self) {
        let metadata = &self.snapshot.metadata;
        let covered = self.entries.iter().take_while(|entry| entry.index <= metadata.index);
        let Some((position, last)) = covered.enumerate().last().filter(|_| !self.snapshot.is_empty()) else {
            return;
        };
        let conflicts = last.index == metadata.index && last.term != metadata.term;
        self.entries.drain(..=position);
        // A leader's snapshot replaces a conflicting log entirely (figure 13 of the paper). Only entries of an earlier
        // term are certain to be from the old log: others may have been written since. An old one among those loses
        // every election, and is overwritten.
        let is_old = |entry: &Entry| entry.term < metadata.term && self.hard_state.commit <= metadata.index;
        if conflicts && self.entries.first().is_some_and(is_old) {
            self.entries.clear();
        }
    }

    fn check_entries(&self) -> Result<(), Error> {
        let start = self.snapshot.metadata.index;
        let mut entries = self.entries.iter().zip(1u64..);
        if entries.all(|(entry, offset)| start.checked_add(offset) == Some(entry.index)) {
            return Ok(());
        }
        Err(Error::Stored("the entries are not consecutive from the snapshot on"))
    }

    /// Terms in a log never decrease. As in etcd, a group may start at term 0 from a snapshot of term 1.
    fn recover_term(&mut self) -> Result<(), Error> {
        // A torn write can leave entries without a hard state, but none of them has been applied then.
        if self.hard_state.is_empty() && !self.entries.is_empty() && self.applied > self.snapshot.metadata.index {
            return Err(Error::Stored(NO_HARD_STATE));
        }
        if self.hard_state.is_empty() && (!self.entries.is_empty() || self.last().term > 1) {
            self.hard_state.term = self.last().term;
        }
        Ok(())
    }

    /// Rule 23: the commit index on disk may be behind.
    fn recover_commit(&mut self, one_change_at_a_time: bool, rules: Rules) -> Result<(), Error> {
        if self.hard_state.commit > self.last().index {
            return Err(Error::Stored("the commit index is beyond the log"));
        }
        let mut commit = self.hard_state.commit.max(self.snapshot.metadata.index);
        let limit = match rules.broken(BrokenRule::RefuseAppliedBeyondCommit) {
            true => commit,
            false => self.last().index,
        };
        if self.applied > limit {
            return Err(Error::Stored("the applied index is beyond the committed log"));
        }
        // Rule 37: every membership change but the last is committed. A node that missed two could count a quorum that
        // does not overlap the current one.
        let mut changes = self.entries.iter().rev().filter(|entry| entry.is_conf_change());
        if let Some(change) = changes.nth(1)
            && one_change_at_a_time
            && !rules.broken(BrokenRule::ForgetCommittedChanges)
        {
            commit = commit.max(change.index);
        }
        self.hard_state.commit = commit.max(self.applied);
        Ok(())
    }

    fn recover_members(&mut self) -> Result<(), Error> {
        let metadata = &self.snapshot.metadata;
        let is_given = self.conf_state != ConfState::default();
        // The crash came before the state machine had loaded the snapshot, so its members are outdated.
        let is_outdated = (1..metadata.index).contains(&self.applied);
        if metadata.conf_state.voters.is_empty() || (is_given && !is_outdated) {
            return Ok(());
        }
        let mut applied = self.entries.iter().take_while(|entry| entry.index <= self.applied);
        if applied.any(Entry::is_conf_change) {
            return Err(Error::Stored(
                "a membership change was applied after the snapshot; pass the conf_state that apply_conf_change returned",
            ));
        }
        self.conf_state = metadata.conf_state.clone();
        Ok(())
    }
}
