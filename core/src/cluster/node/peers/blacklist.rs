//! Forgotten nodes, which gossip must not add again for a while.

use alloc::collections::BTreeMap;

use crate::cluster::bus::{Extension, NodeId};
use crate::cluster::node::Node;
use crate::parts::part;

part! {
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct Blacklist(BlacklistFields) {
        /// Each node's expiry, in seconds of Unix time.
        until: BTreeMap<NodeId, u64>,
    }
}

impl Node {
    /// Prevents gossip from adding the node again for a minute (`clusterBlacklistAddNode`).
    pub(crate) fn add_to_blacklist(&mut self, id: NodeId) {
        self.expire_blacklist();
        self.blacklist.edit().until.insert(id, self.now / 1_000 + 60);
    }

    /// `clusterBlacklistExists`.
    pub(crate) fn is_blacklisted(&mut self, id: &NodeId) -> bool {
        self.expire_blacklist();
        self.blacklist.until.contains_key(id)
    }

    /// Returns a ping extension for each unexpired blacklist entry.
    pub(crate) fn blacklist_extensions(&self) -> impl Iterator<Item = Extension> {
        let seconds = self.now / 1_000;
        let forgotten = self.blacklist.until.iter().filter(move |(_, until)| **until >= seconds);
        forgotten.map(move |(id, until)| Extension::forgotten(id, until - seconds))
    }

    /// Forgets a node that a peer has forgotten, unless it is this node or its master (`clusterProcessPingExtensions`).
    pub(crate) fn handle_forgotten_node(&mut self, id: &NodeId, seconds: u64) {
        let Some(index) = self.lookup(id) else { return };
        if index == self.peers.me || self.myself().is_replica() && self.myself().replica_of == Some(index) {
            return;
        }
        self.blacklist
            .edit()
            .until
            .insert(*id, (self.now / 1_000).saturating_add(seconds));
        self.remove_peer(index);
        self.deferred.update_state();
        self.deferred.save();
    }

    fn expire_blacklist(&mut self) {
        let seconds = self.now / 1_000;
        self.blacklist.edit().until.retain(|_, until| *until >= seconds);
    }
}
