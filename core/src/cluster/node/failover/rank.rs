//! The delay before a replica starts an election, which lets the best replica request votes first and alone.

use crate::cluster::bus::NodeFlags;
use crate::cluster::node::config::Profile;
use crate::cluster::node::machine::{Millis, Node};
use crate::cluster::node::peers::peer::Peer;

/// The time allowed for a `FAIL` message to propagate.
const PROPAGATION_DELAY: Millis = 500;

impl Node {
    /// Returns the unit of election delays. In Valkey it shrinks with the node timeout (valkey#2449).
    fn delay_unit(&self) -> Millis {
        match self.config.profile {
            Profile::Redis => PROPAGATION_DELAY,
            Profile::Valkey => PROPAGATION_DELAY.min(self.config.node_timeout / 30),
        }
    }

    /// Returns the delay of every replica: one unit, plus up to one more at random. In Valkey, a replica without data
    /// waits longer, because it may not know the other replicas yet.
    pub(crate) fn base_delay(&mut self) -> Millis {
        let unit = self.delay_unit();
        let is_new = self.config.profile == Profile::Valkey && self.replication.offset == 0;
        unit + self.random.below(unit.max(1)) + if is_new { PROPAGATION_DELAY } else { 0 }
    }

    /// Returns the delay for a rank: two units for each replica ahead of this one, and one for each shard.
    pub(crate) fn rank_delay(&self, replicas: u32, shards: u32) -> Millis {
        (2 * u64::from(replicas) + u64::from(shards)) * self.delay_unit()
    }

    /// Returns the number of sibling replicas with a higher offset (`clusterGetSlaveRank`). Valkey breaks ties in
    /// favour of the smaller node ID.
    pub(crate) fn rank(&self) -> u32 {
        let break_ties_by_id = self.config.profile == Profile::Valkey;
        let goes_first = |other: &&Peer| {
            other.offset > self.replication.offset
                || (break_ties_by_id && other.offset == self.replication.offset && other.id < self.myself().id)
        };
        let eligible = self.siblings().filter(|other| !other.is(NodeFlags::NO_FAILOVER));
        eligible.filter(goes_first).count() as u32
    }

    /// Returns the number of shards with a smaller ID that also need an election. Two elections at once would split the
    /// votes of one epoch (valkey#1018).
    pub(crate) fn shard_rank(&self) -> u32 {
        if self.config.profile != Profile::Valkey {
            return 0;
        }
        let own = self.shard_of(self.peers.me);
        let max_wait = u64::from(self.config.replica_validity_factor).saturating_mul(self.config.node_timeout);
        let before = self.peers.by_id.iter().filter(|(_, index)| {
            let master = &self.peers[*index];
            let expired = max_wait != 0 && self.now.saturating_sub(master.fail_time) > max_wait;
            let needs_election = master.is(NodeFlags::FAIL) && master.is_voting() && !master.replicas.is_empty();
            needs_election && !expired && self.shard_of(*index) < own
        });
        before.count() as u32
    }

    /// Returns whether the delay can be skipped: this replica ranks first, and every sibling has reported its final
    /// offset (valkey#2227).
    pub(crate) fn is_best_ranked(&self) -> bool {
        self.config.profile == Profile::Valkey
            && self.replication.offset != 0
            && (self.election.rank, *self.election.shard_rank) == (0, 0)
            && self.siblings().all(|other| other.is(NodeFlags::MY_PRIMARY_FAIL))
    }

    /// Returns the flag that announces to siblings that this replica's master has failed, so its offset is final.
    pub(crate) fn master_failed_flag(&self) -> NodeFlags {
        let failed = self
            .myself()
            .replica_of
            .is_some_and(|index| self.peers[index].is(NodeFlags::FAIL));
        match self.config.profile {
            Profile::Valkey if failed => NodeFlags::MY_PRIMARY_FAIL,
            _ => NodeFlags::NONE,
        }
    }

    fn siblings(&self) -> impl Iterator<Item = &Peer> {
        let replicas = self
            .myself()
            .replica_of
            .into_iter()
            .flat_map(|index| &self.peers[index].replicas);
        replicas
            .filter(|index| **index != self.peers.me)
            .map(|index| &self.peers[*index])
    }
}
