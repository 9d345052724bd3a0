//! The leader lease, for reads without a quorum round trip (§6.4.1 of the dissertation; rule 40).
//!
//! A member that receives a message from the leader promises to elect no other for `election_tick` ticks. The leader
//! relies on a quorum of promises for a shorter time, counted from when it sent the messages.

use crate::added::Discarded;
use crate::raft::config::ReadOnly;
use crate::raft::message::NONE;
use crate::raft::node::dispatch::LIMIT;
use crate::raft::node::saved::saved;
use crate::raft::node::state::Raft;

/// The bits of a read round above these count the leader's ticks, so a heartbeat response shows when the heartbeat was
/// sent.
const TICK_SHIFT: u32 = 20;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Lease {
    /// The read round in which this node became leader. `None` if it may not rely on a lease in this term.
    first_round: Option<u64>,
    /// The remaining ticks during which this node does not help to elect a leader. A change of term does not reset it.
    promised_ticks: u64,
    /// Stored states have a switch here.
    unused: Discarded,
}

impl Lease {
    pub(crate) fn is_valid(&self) -> bool {
        self.promised_ticks < LIMIT
    }

    /// Gives up the lease for the rest of the term.
    pub(crate) fn revoke(&mut self) {
        self.first_round = None;
    }
}

impl Raft {
    #[inline]
    pub(crate) fn uses_lease(&self) -> bool {
        self.config.read_only == ReadOnly::LeaseBased
    }

    /// Call this when a message from the leader arrives.
    #[inline]
    pub(crate) fn promise_lease(&mut self) {
        if self.uses_lease() {
            self.lease.promised_ticks = self.config.election_tick;
            // A stored vote distinguishes a restart from a first start. It affects no election, because the term
            // already has a leader.
            if self.vote == NONE {
                self.vote = self.lead;
            }
        }
    }

    /// Promises are not stored, so a node that may have answered a leader before its restart makes a new one.
    pub(crate) fn restore_lease_promise(&mut self) {
        let is_new_group = self.log.first_snapshot().is_some() && (self.term, self.vote) == (self.last().term, NONE);
        if self.term != 0 && !is_new_group {
            self.promise_lease();
        }
    }

    /// Returns the remaining ticks during which this node must neither vote nor campaign.
    pub(crate) fn promised_ticks(&self) -> u64 {
        if self.uses_lease() {
            self.lease.promised_ticks
        } else {
            0
        }
    }

    /// Call this on becoming leader.
    pub(crate) fn start_lease(&mut self) {
        self.lease.first_round = self.uses_lease().then_some(self.reads.round);
    }

    #[inline]
    pub(crate) fn tick_lease(&mut self) {
        if self.uses_lease() {
            self.lease.promised_ticks = self.lease.promised_ticks.saturating_sub(1);
            self.reads.round = ((self.reads.round >> TICK_SHIFT) + 1) << TICK_SHIFT;
        }
    }

    /// Returns whether this leader may answer a read without asking a quorum.
    #[inline]
    pub(crate) fn holds_lease(&self) -> bool {
        self.uses_lease() && self.has_quorum_of_promises()
    }

    fn has_quorum_of_promises(&self) -> bool {
        let Some(first_round) = self.lease.first_round else {
            return false;
        };
        // A member's first tick may come immediately, and its clock may run 10% faster.
        let promised = self.config.election_tick;
        let duration = promised.saturating_sub(1 + promised.div_ceil(10));
        let now = self.reads.round >> TICK_SHIFT;
        let end = self.members.config.committed(|id| match id == self.id() {
            true => u64::MAX,
            // Until a member has stored an entry of this term, it could mistake a restart for its first start.
            false if self.members.matched(id) == 0 => 0,
            false => (self.reads.answered(id).max(first_round) >> TICK_SHIFT).saturating_add(duration),
        });
        now < end
    }
}

saved!(struct Lease { first_round, promised_ticks, unused });
