//! Replica migration: a replica moves to a master that has lost all its replicas (`clusterHandleSlaveMigration`).

use crate::cluster::bus::NodeFlags;
use crate::cluster::node::machine::{Millis, Node};
use crate::cluster::node::peers::table::PeerIndex;
use crate::cluster::node::reports::output::ClusterState;
use crate::cluster::node::reports::trace::Trace;

/// The time for which a master must be orphaned first. During a failover, replicas need time to announce their new
/// master.
const DELAY: Millis = 5_000;

/// Replica counts collected during one cron run.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Orphans {
    /// The number of orphaned masters: those that had replicas, but have no working one now.
    pub(crate) masters: usize,
    /// The highest number of working replicas of any master.
    pub(crate) most: usize,
    /// The number of working replicas of this node's master.
    pub(crate) own: usize,
}

impl Node {
    pub(crate) fn count_orphans(&self, index: PeerIndex, orphans: &mut Orphans) {
        let peer = &self.peers[index];
        if !self.myself().is_replica() || !peer.is_master() || peer.is(NodeFlags::FAIL) {
            return;
        }
        let working = self.working_replicas(index);
        if working == 0 && peer.slot_count > 0 && peer.is(NodeFlags::MIGRATE_TO) {
            orphans.masters += 1;
        }
        orphans.most = orphans.most.max(working);
        if self.myself().replica_of == Some(index) {
            orphans.own = working;
        }
    }

    pub(crate) fn migrate_if_due(&mut self, orphans: Orphans) {
        let can_help = orphans.masters > 0 && orphans.most >= 2 && orphans.own == orphans.most;
        if !can_help || !self.config.allow_replica_migration || self.health.state != ClusterState::Ok {
            return;
        }
        let Some(master) = self.myself().replica_of else { return };
        let down = NodeFlags::FAIL.with(NodeFlags::PFAIL);
        let healthy = self.peers[master]
            .replicas
            .iter()
            .filter(|index| !self.peers[**index].is(down))
            .count();
        if healthy <= self.config.migration_barrier as usize {
            return;
        }
        let (target, candidate) = self.find_orphan(orphans.most);
        let Some(target) = target.filter(|_| candidate == self.peers.me) else {
            return;
        };
        if self.now.saturating_sub(self.peers[target].orphaned_since) > DELAY {
            self.trace(|node| Trace::Migrated {
                to: node.peers[target].id,
            });
            self.set_master(target);
            self.save_and_update_state();
        }
    }

    /// Returns the first orphaned master, and the replica that should migrate: the one with the smallest ID among those
    /// of the masters with the most replicas.
    fn find_orphan(&mut self, most: usize) -> (Option<PeerIndex>, PeerIndex) {
        let (mut target, mut candidate) = (None, self.peers.me);
        for index in self.peer_indices() {
            let peer = &self.peers[index];
            let working = if peer.is_master() {
                self.working_replicas(index)
            } else {
                0
            };
            let eligible = !peer.is_replica() && !peer.is(NodeFlags::FAIL) && peer.is(NodeFlags::MIGRATE_TO);
            if working == most {
                for &replica in &peer.replicas {
                    if self.peers[replica].id < self.peers[candidate].id {
                        candidate = replica;
                    }
                }
            }
            let now = self.now;
            let peer = &mut self.peers[index];
            if eligible && working == 0 {
                if target.is_none() && peer.slot_count > 0 {
                    target = Some(index);
                }
                if peer.orphaned_since == 0 {
                    peer.set_orphaned_since(now);
                }
            } else {
                peer.set_orphaned_since(0);
            }
        }
        (target, candidate)
    }
}
