//! Proposing and applying membership changes, one at a time (§4.1 and §4.3 of the dissertation).

use alloc::vec::Vec;

use crate::raft::broken_rules::BrokenRule;
use crate::raft::error::Error;
use crate::raft::message::{ConfChangeV2, Entry, EntryKind, MessageKind, NONE};
use crate::raft::node::state::{Raft, Role};
use crate::raft::trace::{ConfChangeRefusal, Dropped, Trace};
use crate::raft::wire;
use crate::raft::{ConfState, Members};

impl Raft {
    /// Rule 24: one membership change at a time. A refused change is replaced by an empty entry.
    pub(crate) fn check_conf_change(&mut self, entry: &mut Entry, index: u64) -> Result<(), Error> {
        let Ok(change) = wire::decode_change(entry) else {
            return Err(Error::InvalidMessage(
                MessageKind::Prop,
                "a membership change cannot be decoded",
            ));
        };
        match self.conf_change_refusal(&change, self.pending_conf_index) {
            Some(reason) => {
                let config = &self.members.config;
                let kind = entry.content().0;
                self.tracer.emit(|| Trace::ConfChangeIgnored {
                    kind,
                    change,
                    config: config.clone(),
                    reason,
                });
                *entry = Entry::normal(Vec::new());
            }
            None => self.pending_conf_index = index,
        }
        Ok(())
    }

    /// Returns why a change cannot be proposed while the latest one may be at index `pending`.
    pub(crate) fn conf_change_refusal(&self, change: &ConfChangeV2, pending: u64) -> Option<ConfChangeRefusal> {
        match (self.members.config.is_joint(), change.changes.is_empty()) {
            _ if self.config.disable_conf_change_validation => None,
            _ if pending > self.log.applied => Some(ConfChangeRefusal::Pending {
                index: pending,
                applied: self.log.applied,
            }),
            (true, false) => Some(ConfChangeRefusal::Joint),
            (false, true) => Some(ConfChangeRefusal::NotJoint),
            _ => None,
        }
    }

    /// Rejects the leader's own proposal if a membership change in it would not take effect. Otherwise the proposal
    /// would appear to succeed.
    pub(crate) fn check_own_conf_changes(&self, entries: &[Entry]) -> Result<(), Error> {
        let takes_proposals = self.members.get(self.id()).is_some() && self.transferee == NONE;
        if self.role != Role::Leader || !takes_proposals || self.config.disable_conf_change_validation {
            return Ok(());
        }
        self.check_fence()?;
        let mut pending = self.pending_conf_index;
        for (entry, index) in entries.iter().zip(self.log.last_index() + 1..) {
            // A change that cannot be decoded is rejected later, by `check_conf_change`.
            let Ok(Some(change)) = entry.conf_change() else {
                continue;
            };
            if let Some(refusal) = self.conf_change_refusal(&change, pending) {
                return Err(Error::ProposalDropped(Dropped::ConfChange(refusal)));
            }
            self.members.changed(&change, index).map_err(Error::Membership)?;
            pending = index;
        }
        Ok(())
    }

    /// Rule 25: the leader leaves a joint configuration with `auto_leave` once the entry that created it is applied. It
    /// retries for as long as the proposal is dropped.
    pub(crate) fn maybe_leave_joint(&mut self, applied: u64) {
        let leaves = self.members.config.auto_leave && self.role == Role::Leader && applied >= self.pending_conf_index;
        if !leaves {
            return;
        }
        let entry = Entry {
            kind: EntryKind::ConfChangeV2,
            ..Entry::normal(wire::encode_change_v2(&ConfChangeV2::leave_joint()))
        };
        let proposed = self.propose_as_leader(Vec::from([entry])).is_ok();
        let config = &self.members.config;
        self.tracer.emit(|| match proposed {
            true => Trace::AutoLeaveProposed { config: config.clone() },
            false => Trace::AutoLeaveDropped { config: config.clone() },
        });
    }

    /// Applies a committed membership change.
    pub(crate) fn apply_conf_change(&mut self, change: &ConfChangeV2) -> Result<ConfState, Error> {
        if !self.rules.broken(BrokenRule::ApplyOvertakenChange)
            && let Some(members) = self.apply_overtaken_change(change)
        {
            return members;
        }
        let last = self.log.last_index();
        let members = match self.rules.broken(BrokenRule::SwitchDirectly) {
            true => self.members.switched(change, last),
            false => self.members.changed(change, last),
        };
        self.switch_members(members.map_err(Error::Membership)?);
        Ok(self.members.config.conf_state())
    }

    /// Installs a new membership and handles its immediate effects (rule 27).
    pub(crate) fn switch_members(&mut self, members: Members) {
        self.members = members;
        let config = &self.members.config;
        self.tracer.emit(|| Trace::ConfigSwitched { config: config.clone() });
        let me = self.members.get(self.id());
        self.is_learner = me.is_some_and(|progress| progress.is_learner);
        let demoted = me.is_none() || self.is_learner;
        if self.role != Role::Leader {
            return;
        }
        if demoted {
            // A removed leader has a whole election timeout to tell the others, before it steps down.
            if !self.is_learner {
                self.election_elapsed = 0;
            }
            if self.config.step_down_on_removal {
                self.become_follower(self.term, NONE);
            } else if self.maybe_commit() {
                // A removed leader accepts no proposals, so no later acknowledgement would commit the entries that the
                // remaining voters already have.
                self.broadcast_append();
            }
            return;
        }
        if self.members.config.incoming.is_empty() {
            return;
        }
        if self.maybe_commit() {
            // A smaller quorum may already have acknowledged more entries.
            self.broadcast_append();
        } else {
            self.for_each_peer(|raft, peer| {
                raft.maybe_send_append(peer, false);
            });
        }
        // No other voter is left whose acknowledgement would confirm the waiting reads.
        if self.members.config.is_singleton() {
            self.release_postponed_reads();
            self.answer_confirmed_reads();
        }
        self.abort_transfer_to_non_voter();
    }
}
