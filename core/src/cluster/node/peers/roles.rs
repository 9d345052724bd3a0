//! Role changes between master and replica.

use super::table::PeerIndex;
use crate::cluster::bus::{Header, NodeFlags};
use crate::cluster::node::machine::{Millis, Node, ReplicationLink};
use crate::cluster::node::reports::output::Output;
use crate::cluster::node::reports::trace::Trace;
use crate::parts::part;

part! {
    /// This node's replication, as the driver reports it.
    #[derive(Clone, Debug, PartialEq, Eq)]
    struct Replication(ReplicationFields) {
        offset: u64,
        link: ReplicationLink,
        /// Whether the driver was asked to replicate a master.
        is_started: bool,
    }
}

impl Replication {
    pub(crate) fn new(now: Millis) -> Self {
        Self(ReplicationFields {
            offset: 0,
            link: ReplicationLink::Down { since: now },
            is_started: false,
        })
    }

    pub(crate) fn report(&mut self, offset: u64, link: ReplicationLink) {
        self.edit().offset = offset;
        self.edit().link = link;
    }
}

impl Node {
    /// Records that a node is now a master (`clusterSetNodeAsMaster`).
    pub(crate) fn set_as_master(&mut self, index: PeerIndex) {
        if self.peers[index].is_master() {
            return;
        }
        if self.peers.set_master(index, None).is_some() && index != self.peers.me {
            self.peers[index].set(NodeFlags::MIGRATE_TO);
        }
        self.peers[index].clear(NodeFlags::REPLICA);
        self.peers[index].set(NodeFlags::MASTER);
        self.deferred.save();
        self.deferred.update_state();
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
            self.deferred.save();
            self.deferred.update_state();
        }
        if let Some(master) = master.filter(|master| self.peers[sender].replica_of != Some(*master)) {
            self.peers.set_master(sender, Some(master));
            self.deferred.save();
        }
    }

    /// Makes this node a replica of the given peer (`clusterSetMaster`).
    pub(crate) fn set_master(&mut self, index: PeerIndex) {
        if index == self.peers.me {
            return;
        }
        if self.myself().is_master() {
            self.peers
                .myself_mut()
                .clear(NodeFlags::MASTER.with(NodeFlags::MIGRATE_TO));
            self.peers.myself_mut().set(NodeFlags::REPLICA);
            self.open_slots.clear();
        }
        self.peers.set_master(self.peers.me, Some(index));
        if self.myself().labels.has_shard() {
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
        self.replication.edit().is_started = true;
        self.replication.edit().link = ReplicationLink::Down { since: self.now };
        let peer = &self.peers[index];
        self.push(Output::BecomeReplicaOf {
            node: peer.id,
            ip: peer.ip.clone(),
            port: peer.port,
        });
    }

    /// Makes this node a master, and tells the driver.
    pub(crate) fn stop_replicating(&mut self) {
        self.set_as_master(self.peers.me);
        self.replication.edit().is_started = false;
        self.push(Output::BecomePrimary);
    }

    /// Promotes this replica, takes over its master's slots and broadcasts that (`clusterFailoverReplaceYourMaster`).
    pub(crate) fn replace_master(&mut self) {
        let Some(old) = self.myself().replica_of.filter(|_| self.myself().is_replica()) else {
            return;
        };
        self.stop_replicating();
        self.move_all_slots(old, self.peers.me);
        self.update_state();
        self.save_and_update_state();
        self.broadcast_pong();
        self.reset_manual_failover();
    }
}
