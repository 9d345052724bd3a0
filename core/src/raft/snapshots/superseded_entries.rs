//! Entries that the driver is still applying when a leader's snapshot replaces them (rule 36).
//!
//! The driver may finish them or skip them. Their membership changes must not be applied on top of the snapshot's
//! members.

use alloc::vec::Vec;

use crate::raft::error::Error;
use crate::raft::membership::configuration::Members;
use crate::raft::message::{ConfChangeV2, ConfState};
use crate::raft::node::dispatch::LIMIT;
use crate::raft::node::saved::saved;
use crate::raft::node::state::Raft;

/// The state of the overtaken entries, kept until the driver reports them or a later entry as applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Overtaken {
    /// The index of the last overtaken entry.
    pub(crate) last_index: u64,
    changes: Vec<ConfChangeV2>,
    /// The members as the state machine has them, until it loads the snapshot.
    members: Members,
    /// The last membership change after the snapshot that was applied.
    last_applied_change: u64,
}

impl Overtaken {
    pub(crate) fn is_valid(&self) -> bool {
        self.members.is_valid() && self.last_applied_change < LIMIT
    }
}

impl Raft {
    /// Call this before a snapshot replaces the log.
    pub(crate) fn note_overtaken_entries(&mut self) {
        let (applied, applying) = (self.log.applied, self.log.applying);
        if applied == applying {
            return;
        }
        let changes = self.log.conf_changes(applied, applying).map(|(_, change)| change);
        let overtaken = self.overtaken.get_or_insert_with(|| Overtaken {
            last_index: 0,
            changes: Vec::new(),
            members: self.members.clone(),
            last_applied_change: 0,
        });
        // After an earlier snapshot has been loaded, the state machine has the node's members again.
        if !self.log.has_incoming_snapshot() {
            overtaken.members = self.members.clone();
        }
        overtaken.changes.extend(changes);
        overtaken.last_index = applying;
    }

    /// Handles a change if it is one of the overtaken ones, and returns the state machine's members after it.
    pub(crate) fn apply_overtaken_change(&mut self, change: &ConfChangeV2) -> Option<Result<ConfState, Error>> {
        let overtaken = self.overtaken.as_mut()?;
        if self.log.has_incoming_snapshot() {
            let members = overtaken.members.changed(change, overtaken.last_index);
            return Some(members.map_err(Error::Membership).map(|members| {
                overtaken.members = members;
                overtaken.members.config.conf_state()
            }));
        }
        // The call carries no index. If the next change after the snapshot equals an overtaken one, the first call
        // applies it. That is safe even if the call meant the old one, because the new one is committed and next in
        // order.
        let after = overtaken.last_applied_change.max(self.log.applied);
        let equal = self
            .log
            .conf_changes(after, self.log.applying)
            .position(|(_, next)| next == *change);
        if equal != Some(0) && overtaken.changes.contains(change) {
            return Some(Ok(self.members.config.conf_state()));
        }
        if let Some((index, _)) = self.log.conf_changes(after, self.log.applying).nth(equal.unwrap_or(0)) {
            overtaken.last_applied_change = index;
        }
        None
    }

    /// Call this when the driver reports entries as applied.
    #[inline]
    pub(crate) fn forget_overtaken_entries(&mut self, applied: u64) {
        self.overtaken.take_if(|overtaken| applied >= overtaken.last_index);
    }
}

saved!(struct Overtaken { last_index, changes, members, last_applied_change });
