//! The table of known nodes, including this one.

use alloc::vec::Vec;

use super::peer::Peer;
use crate::cluster::bus::{NodeFlags, NodeId, SlotSet};
use crate::cluster::node::machine::Node;
use crate::cluster::node::reports::trace::Trace;
use crate::parts::part;
use crate::parts::{Slots, indexed};

/// An index into [`Peers`]. It stays valid until the peer is removed.
pub(crate) type PeerIndex = usize;

part! {
    #[derive(Clone, Debug, PartialEq, Eq)]
    struct Peers(PeersFields) {
        all: Slots<Peer>,
        /// Each peer in `all` once, sorted by node ID. At most `Config::max_nodes`.
        by_id: Vec<(NodeId, PeerIndex)>,
        /// This node, which is never removed.
        me: PeerIndex,
        /// The empty set that all peers without slots share.
        no_slots: SlotSet,
    }
}

indexed!(Peers.all: Peer);

impl Peers {
    pub(crate) fn new() -> Self {
        Self(PeersFields {
            all: Slots::default(),
            by_id: Vec::new(),
            me: 0,
            no_slots: SlotSet::new(),
        })
    }

    pub(crate) fn set_me(&mut self, index: PeerIndex) {
        self.edit().me = index;
    }

    pub(crate) fn myself_mut(&mut self) -> &mut Peer {
        let me = self.me;
        &mut self[me]
    }

    /// Sets or clears a peer's master, and updates the replicas of both masters. Returns the previous one.
    pub(crate) fn set_master(&mut self, replica: PeerIndex, master: Option<PeerIndex>) -> Option<PeerIndex> {
        let previous = self[replica].replace_master(master);
        if let Some(previous) = previous {
            self[previous].remove_replica(replica);
        }
        if let Some(master) = master {
            self[master].add_replica(replica);
        }
        previous
    }
}

impl Node {
    pub(crate) fn myself(&self) -> &Peer {
        &self.peers[self.peers.me]
    }

    /// Finds a peer by node ID (`clusterLookupNode`).
    pub(crate) fn lookup(&self, id: &NodeId) -> Option<PeerIndex> {
        let position = self.peers.by_id.binary_search_by(|(known, _)| known.cmp(id)).ok()?;
        Some(self.peers.by_id[position].1)
    }

    pub(crate) fn lookup_text(&self, text: &[u8]) -> Option<PeerIndex> {
        self.lookup(&NodeId::parse_bytes(text)?)
    }

    /// Returns the indices of all peers, sorted by node ID.
    pub(crate) fn peer_indices(&self) -> Vec<PeerIndex> {
        self.peers.by_id.iter().map(|(_, index)| *index).collect()
    }

    /// Returns a random peer (`dictGetRandomKey`). There is always at least one: the node itself.
    pub(crate) fn random_peer(&mut self) -> PeerIndex {
        let chosen = self.random.below(self.peers.by_id.len() as u64);
        self.peers.by_id[chosen as usize].1
    }

    /// Adds a peer. Returns `None` if `max_nodes` is reached or the ID is taken.
    pub(crate) fn add_peer(&mut self, id: NodeId, flags: NodeFlags) -> Option<PeerIndex> {
        if self.peers.by_id.len() >= usize::from(self.config.max_nodes) {
            return None;
        }
        let position = self.peers.by_id.binary_search_by(|(known, _)| known.cmp(&id)).err()?;
        let peers = self.peers.edit();
        let index = peers.all.insert(Peer::new(id, flags, peers.no_slots.clone(), self.now));
        peers.by_id.insert(position, (id, index));
        Some(index)
    }

    /// Removes a peer and every reference to it (`clusterDelNode`, `freeClusterNode`).
    pub(crate) fn remove_peer(&mut self, index: PeerIndex) {
        self.open_slots.forget(index);
        self.drop_slots_of(index);
        for (_, peer) in self.peers.edit().all.iter_mut() {
            peer.forget(index);
        }
        self.forget_manual_replica(index);
        for link in [self.peers[index].link, self.peers[index].inbound]
            .into_iter()
            .flatten()
        {
            self.close_link(link);
        }
        let id = self.peers.edit().all.remove(index).id;
        self.peers.edit().by_id.retain(|(_, other)| *other != index);
        self.trace(|_| Trace::NodeRemoved { node: id });
    }

    /// Changes a peer's node ID (`clusterRenameNode`). Returns false if the ID is taken or invalid.
    pub(crate) fn rename_peer(&mut self, index: PeerIndex, id: NodeId) -> bool {
        let Err(position) = self.peers.by_id.binary_search_by(|(known, _)| known.cmp(&id)) else {
            return false;
        };
        if !id.is_valid() {
            return false;
        }
        self.peers.edit().by_id.insert(position, (id, index));
        self.peers
            .edit()
            .by_id
            .retain(|(known, other)| *other != index || *known == id);
        self.peers[index].set_id(id);
        true
    }

    /// Generates a random ID, for example for a peer whose real ID is not known yet.
    pub(crate) fn random_id(&mut self) -> NodeId {
        let mut bytes = [0; 40];
        for byte in &mut bytes {
            *byte = b"0123456789abcdef"[(self.random.below(16) & 15) as usize];
        }
        NodeId::from_bytes(bytes)
    }

    /// Returns the number of a master's replicas that have not failed (`clusterCountNonFailingSlaves`).
    pub(crate) fn working_replicas(&self, master: PeerIndex) -> usize {
        let replicas = self.peers[master].replicas.iter();
        replicas
            .filter(|index| !self.peers[**index].is(NodeFlags::FAIL))
            .count()
    }

    /// Returns the peer's master, or the peer itself if it is a master. Returns `None` if a replica's master is
    /// unknown.
    pub(crate) fn master_of(&self, index: PeerIndex) -> Option<PeerIndex> {
        match self.peers[index].is_master() {
            true => Some(index),
            false => self.peers[index].replica_of,
        }
    }
}
