//! Role changes between master and replica.

use super::table::PeerIndex;
use crate::cluster::bus::{Header, NodeFlags};
use crate::cluster::node::machine::{Node, ReplicationLink};
use crate::cluster::node::reports::output::Output;
use crate::cluster::node::reports::trace::Trace;

impl Node {
    /// Records that a node is now a master (`clusterSetNodeAsMaster`).
    pub(crate) fn set_as_master(&mut self, index: PeerIndex) {
        if self.peers[index].is_master() {
            return;
        }
        if let Some(master) = self.peers[index].replica_of.take() {
            self.remove_replica(master, index);
            if index != self.me {
                self.peers[index].set(NodeFlags::MIGRATE_TO);
            }
        }
        self.peers[index].clear(NodeFlags::REPLICA);
        self.peers[index].set(NodeFlags::MASTER);
        self.todo.save = true;
        self.todo.update_state = true;
    }

    /// Updates the sender's role and master from a message header.
    pub(crate) fn update_role(&mut self, sender: PeerIndex, header: &Header) {
        let Some(master) = header.replica_of else {
            return self.set_as_master(sender);
        };
        let master = self.lookup(&master);
        if self.peers[sender].is_master() {
            self.drop_slots_of(sender);
            self.peers[sender].clear(NodeFlags::MASTER.with(NodeFlags::MIGRATE_TO));
            self.peers[sender].set(NodeFlags::REPLICA);
            self.todo.save = true;
            self.todo.update_state = true;
        }
        if let Some(master) = master.filter(|master| self.peers[sender].replica_of != Some(*master)) {
            if let Some(old) = self.peers[sender].replica_of {
                self.remove_replica(old, sender);
            }
            self.add_replica(master, sender);
            self.peers[sender].replica_of = Some(master);
            self.todo.save = true;
        }
    }

    /// Makes this node a replica of the given peer (`clusterSetMaster`).
    pub(crate) fn set_master(&mut self, index: PeerIndex) {
        if index == self.me {
            return;
        }
        if self.myself().is_master() {
            self.peers[self.me].clear(NodeFlags::MASTER.with(NodeFlags::MIGRATE_TO));
            self.peers[self.me].set(NodeFlags::REPLICA);
            self.migrating.clear();
            self.importing.clear();
        } else if let Some(old) = self.myself().replica_of {
            self.remove_replica(old, self.me);
        }
        self.peers[self.me].replica_of = Some(index);
        self.add_replica(index, self.me);
        if self.myself().labels.shard.is_some() {
            self.own_shard();
        }
        self.replicate(index);
        self.reset_manual_failover();
        self.trace(|node| Trace::ReplicaOf {
            node: node.peers[index].id,
        });
    }

    /// Follows the master of this replica's master. Redis checks that only when slots change hands, so a replica that
    /// hears of the new owner before it hears of the demotion would stay behind for good.
    pub(crate) fn leave_demoted_master(&mut self) {
        let grandmaster = self.myself().replica_of.and_then(|index| self.peers[index].replica_of);
        if let Some(grandmaster) = grandmaster.filter(|index| self.peers[*index].is_voting()) {
            self.set_master(grandmaster);
            self.save_and_update_state();
        }
    }

    /// Asks the driver to replicate the given master.
    pub(crate) fn replicate(&mut self, index: PeerIndex) {
        self.replicating = true;
        self.replication = ReplicationLink::Down { since: self.now };
        let peer = &self.peers[index];
        self.push(Output::BecomeReplicaOf {
            node: peer.id,
            ip: peer.ip.clone(),
            port: peer.port,
        });
    }

    /// Promotes this replica, takes over its master's slots and broadcasts that (`clusterFailoverReplaceYourMaster`).
    pub(crate) fn replace_master(&mut self) {
        let Some(old) = self.myself().replica_of.filter(|_| self.myself().is_replica()) else {
            return;
        };
        self.set_as_master(self.me);
        self.replicating = false;
        self.push(Output::BecomePrimary);
        self.move_all_slots(old, self.me);
        self.update_state();
        self.save_and_update_state();
        self.broadcast_pong();
        self.reset_manual_failover();
    }
}
