//! The state kept for each known node, including this one (`clusterNode`).

use alloc::string::String;
use alloc::vec::Vec;

use super::labels::Labels;
use crate::added::Added;
use crate::cluster::SLOTS;
use crate::cluster::bus::{Extension, NodeFlags, NodeId, SlotSet};
use crate::cluster::node::machine::{LinkId, Millis, Node};
use crate::cluster::node::reports::trace::Trace;

/// An index into [`Node::peers`]. It stays valid until the peer is removed.
pub(crate) type PeerIndex = usize;

#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Peer {
    pub(crate) id: NodeId,
    pub(crate) created: Millis,
    pub(crate) flags: NodeFlags,
    pub(crate) config_epoch: u64,
    pub(crate) slots: SlotSet,
    pub(crate) slot_count: u16,
    /// In the order in which they were added.
    pub(crate) replicas: Vec<PeerIndex>,
    pub(crate) replica_of: Option<PeerIndex>,
    /// The time of the pending ping, or 0 if there is none.
    pub(crate) ping_sent: Millis,
    pub(crate) pong_received: Millis,
    pub(crate) data_received: Millis,
    pub(crate) fail_time: Millis,
    pub(crate) voted_time: Millis,
    /// The time since which this master has had no working replica, or 0.
    pub(crate) orphaned_since: Millis,
    pub(crate) offset: u64,
    pub(crate) ip: String,
    pub(crate) port: u16,
    pub(crate) other_port: u16,
    pub(crate) bus_port: u16,
    pub(crate) hostname: String,
    pub(crate) link: Option<LinkId>,
    pub(crate) inbound: Option<LinkId>,
    /// Failure reports about this peer: the reporter, and the time of its latest report.
    pub(crate) reports: Vec<(PeerIndex, Millis)>,
    /// Whether the peer announced support for ping extensions.
    #[cfg_attr(feature = "serde", serde(default))]
    pub(crate) reads_extensions: Added<bool>,
    #[cfg_attr(feature = "serde", serde(default))]
    pub(crate) labels: Added<Labels, 3>,
}

impl Peer {
    pub(crate) fn new(id: NodeId, flags: NodeFlags, no_slots: SlotSet, now: Millis) -> Self {
        Self {
            id,
            created: now,
            flags,
            config_epoch: 0,
            slots: no_slots,
            slot_count: 0,
            replicas: Vec::new(),
            replica_of: None,
            ping_sent: 0,
            pong_received: 0,
            data_received: 0,
            fail_time: 0,
            voted_time: 0,
            orphaned_since: 0,
            offset: 0,
            ip: String::new(),
            port: 0,
            other_port: 0,
            bus_port: 0,
            hostname: String::new(),
            link: None,
            inbound: None,
            reports: Vec::new(),
            reads_extensions: Added(false),
            labels: Added::default(),
        }
    }

    pub(crate) fn is(&self, flags: NodeFlags) -> bool {
        self.flags.any(flags)
    }

    pub(crate) fn set(&mut self, flags: NodeFlags) {
        self.flags = self.flags.with(flags);
    }

    pub(crate) fn clear(&mut self, flags: NodeFlags) {
        self.flags = self.flags.without(flags);
    }

    pub(crate) fn is_master(&self) -> bool {
        self.is(NodeFlags::MASTER)
    }

    pub(crate) fn is_replica(&self) -> bool {
        self.is(NodeFlags::REPLICA)
    }

    /// Returns whether this is a master with slots, which can vote and counts in the cluster size.
    pub(crate) fn is_voting(&self) -> bool {
        self.is_master() && self.slot_count > 0
    }
}

impl Node {
    pub(crate) fn myself(&self) -> &Peer {
        &self.peers[self.me]
    }

    /// Finds a peer by node ID (`clusterLookupNode`).
    pub(crate) fn lookup(&self, id: &NodeId) -> Option<PeerIndex> {
        let position = self.order.binary_search_by(|(known, _)| known.cmp(id)).ok()?;
        Some(self.order[position].1)
    }

    pub(crate) fn lookup_text(&self, text: &[u8]) -> Option<PeerIndex> {
        self.lookup(&NodeId::parse_bytes(text)?)
    }

    /// Returns the indices of all peers, sorted by node ID.
    pub(crate) fn peer_indices(&self) -> Vec<PeerIndex> {
        self.order.iter().map(|(_, index)| *index).collect()
    }

    /// Returns a random peer (`dictGetRandomKey`). There is always at least one: the node itself.
    pub(crate) fn random_peer(&mut self) -> PeerIndex {
        let chosen = self.random.below(self.order.len() as u64);
        self.order[chosen as usize].1
    }

    /// Adds a peer. Returns `None` if `max_nodes` is reached or the ID is taken.
    pub(crate) fn add_peer(&mut self, id: NodeId, flags: NodeFlags) -> Option<PeerIndex> {
        if self.order.len() >= usize::from(self.config.max_nodes) {
            return None;
        }
        let position = self.order.binary_search_by(|(known, _)| known.cmp(&id)).err()?;
        let peer = Peer::new(id, flags, self.no_slots.clone(), self.now);
        let index = match self.free.pop() {
            Some(index) => {
                self.peers[index] = peer;
                index
            }
            None => {
                self.peers.push(peer);
                self.peers.len() - 1
            }
        };
        self.order.insert(position, (id, index));
        Some(index)
    }

    /// Removes a peer and every reference to it (`clusterDelNode`, `freeClusterNode`).
    pub(crate) fn remove_peer(&mut self, index: PeerIndex) {
        self.importing.retain(|_, from| *from != index);
        self.migrating.retain(|_, to| *to != index);
        self.drop_slots_of(index);
        for peer in &mut self.peers {
            peer.reports.retain(|(by, _)| *by != index);
        }
        for replica in core::mem::take(&mut self.peers[index].replicas) {
            self.peers[replica].replica_of = None;
        }
        if let Some(master) = self.peers[index].replica_of.take() {
            self.remove_replica(master, index);
        }
        if self.manual.replica == Some(index) {
            self.manual.replica = None;
            self.resume_writes();
        }
        for link in [self.peers[index].link, self.peers[index].inbound]
            .into_iter()
            .flatten()
        {
            self.close_link(link);
        }
        let id = self.peers[index].id;
        if let Ok(position) = self.order.binary_search_by(|(known, _)| known.cmp(&id)) {
            self.order.remove(position);
        }
        self.peers[index] = Peer::new(NodeId::NULL, NodeFlags::NONE, self.no_slots.clone(), 0);
        self.free.push(index);
        self.trace(|_| Trace::NodeRemoved { node: id });
    }

    /// Changes a peer's node ID (`clusterRenameNode`). Returns false if the ID is taken or invalid.
    pub(crate) fn rename_peer(&mut self, index: PeerIndex, id: NodeId) -> bool {
        let Err(position) = self.order.binary_search_by(|(known, _)| known.cmp(&id)) else {
            return false;
        };
        if !id.is_valid() {
            return false;
        }
        self.order.insert(position, (id, index));
        self.order.retain(|(known, other)| *other != index || *known == id);
        self.peers[index].id = id;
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

    /// `clusterNodeAddSlave`.
    pub(crate) fn add_replica(&mut self, master: PeerIndex, replica: PeerIndex) {
        let master = &mut self.peers[master];
        if !master.replicas.contains(&replica) {
            master.replicas.push(replica);
            master.set(NodeFlags::MIGRATE_TO);
        }
    }

    /// `clusterNodeRemoveSlave`.
    pub(crate) fn remove_replica(&mut self, master: PeerIndex, replica: PeerIndex) {
        let master = &mut self.peers[master];
        let before = master.replicas.len();
        master.replicas.retain(|known| *known != replica);
        if master.replicas.is_empty() && before > 0 {
            master.clear(NodeFlags::MIGRATE_TO);
        }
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

    // ---- the blacklist

    /// Prevents gossip from adding the node again for a minute (`clusterBlacklistAddNode`).
    pub(crate) fn add_to_blacklist(&mut self, id: NodeId) {
        self.expire_blacklist();
        self.forgotten.insert(id, self.now / 1_000 + 60);
    }

    /// `clusterBlacklistExists`.
    pub(crate) fn is_blacklisted(&mut self, id: &NodeId) -> bool {
        self.expire_blacklist();
        self.forgotten.contains_key(id)
    }

    /// Returns a ping extension for each unexpired blacklist entry.
    pub(crate) fn blacklist_extensions(&self) -> impl Iterator<Item = Extension> {
        let seconds = self.now / 1_000;
        let forgotten = self.forgotten.iter().filter(move |(_, until)| **until >= seconds);
        forgotten.map(move |(id, until)| Extension::forgotten(id, until - seconds))
    }

    /// Forgets a node that a peer has forgotten, unless it is this node or its master (`clusterProcessPingExtensions`).
    pub(crate) fn handle_forgotten_node(&mut self, id: &NodeId, seconds: u64) {
        let Some(index) = self.lookup(id) else { return };
        if index == self.me || self.myself().is_replica() && self.myself().replica_of == Some(index) {
            return;
        }
        self.forgotten.insert(*id, (self.now / 1_000).saturating_add(seconds));
        self.remove_peer(index);
        self.todo.update_state = true;
        self.todo.save = true;
    }

    fn expire_blacklist(&mut self) {
        let seconds = self.now / 1_000;
        self.forgotten.retain(|_, until| *until >= seconds);
    }
}

/// The peer index of each slot's owner, or 65535 if the slot is unassigned.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct SlotTable(Vec<u16>);

impl SlotTable {
    pub(crate) fn new() -> Self {
        Self(alloc::vec![u16::MAX; usize::from(SLOTS)])
    }

    pub(crate) fn get(&self, slot: u16) -> Option<PeerIndex> {
        let owner = self.0.get(usize::from(slot)).copied()?;
        (owner != u16::MAX).then_some(usize::from(owner))
    }

    pub(crate) fn set(&mut self, slot: u16, owner: Option<PeerIndex>) {
        if let Some(entry) = self.0.get_mut(usize::from(slot)) {
            *entry = owner.and_then(|index| u16::try_from(index).ok()).unwrap_or(u16::MAX);
        }
    }
}

/// Formats the table as ranges.
impl core::fmt::Debug for SlotTable {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        let mut start = 0;
        for slot in 1..=self.0.len() {
            if self.0.get(slot) != self.0.get(start) {
                write!(f, "{start}-{}:{} ", slot - 1, self.0[start])?;
                start = slot;
            }
        }
        Ok(())
    }
}
