//! The cluster state as this node sees it (`clusterUpdateState`).

use crate::cluster::SLOTS;
use crate::cluster::bus::NodeFlags;
use crate::cluster::node::machine::{Millis, Node};
use crate::cluster::node::reports::output::{ClusterState, Output};
use crate::cluster::node::reports::trace::Trace;
use crate::parts::part;

/// The time that a master waits after startup before it serves (`CLUSTER_WRITABLE_DELAY`).
const WRITABLE_DELAY: Millis = 2_000;
/// The minimum and maximum time that a master waits after leaving a minority partition.
const REJOIN_DELAY: (Millis, Millis) = (500, 5_000);

part! {
    #[derive(Clone, Debug, PartialEq, Eq)]
    struct Health(HealthFields) {
        state: ClusterState,
        /// The number of masters with slots, as last counted.
        size: u32,
        first_check: Option<Millis>,
        /// The last time at which this node could not reach a majority of the masters.
        among_minority: Option<Millis>,
    }
}

impl Health {
    pub(crate) fn new() -> Self {
        Self(HealthFields {
            state: ClusterState::Fail,
            size: 1,
            first_check: None,
            among_minority: None,
        })
    }
}

impl Node {
    pub(crate) fn update_state(&mut self) {
        self.deferred.state_updated();
        let first = *self.health.edit().first_check.get_or_insert(self.now);
        let is_master = self.myself().is_master();
        if is_master && self.health.state == ClusterState::Fail && self.now.saturating_sub(first) < WRITABLE_DELAY {
            return;
        }
        let covered = !self.config.require_full_coverage || self.is_covered();
        let mut state = if covered { ClusterState::Ok } else { ClusterState::Fail };

        let mut reachable = 0;
        self.health.edit().size = 0;
        for (_, index) in &self.peers.by_id {
            let peer = &self.peers[*index];
            if peer.is_voting() {
                self.health.edit().size += 1;
                reachable += u32::from(!peer.is(NodeFlags::FAIL.with(NodeFlags::PFAIL)));
            }
        }
        // In a minority partition, the majority may already have reassigned any slot.
        if reachable < self.quorum() {
            state = ClusterState::Fail;
            self.health.edit().among_minority = Some(self.now);
        }
        if state == self.health.state {
            return;
        }
        let rejoin = self.config.node_timeout.clamp(REJOIN_DELAY.0, REJOIN_DELAY.1);
        let recently = self
            .health
            .among_minority
            .is_some_and(|since| self.now.saturating_sub(since) < rejoin);
        if state == ClusterState::Ok && is_master && recently {
            return;
        }
        self.health.edit().state = state;
        self.push(Output::StateChanged { state });
        self.trace(|node| Trace::StateChanged {
            state,
            reachable,
            size: node.health.size,
        });
    }

    /// Returns whether every slot has an owner that is not FAIL. A PFAIL owner still counts.
    fn is_covered(&self) -> bool {
        let mut slots = 0_u32;
        for (_, index) in &self.peers.by_id {
            let peer = &self.peers[*index];
            if !peer.is(NodeFlags::FAIL) {
                slots += u32::from(peer.slot_count);
            }
        }
        slots == u32::from(SLOTS)
    }
}
