//! Updates a slot map from a `MOVED` redirect.

use alloc::vec::Vec;

use super::SLOTS;
use super::address::Address;
use super::map::{ClusterNode, NodeRole, Shard, SlotMap};

/// The change that a `MOVED` redirect made to a slot map.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Moved {
    /// No change: the map already had this owner.
    Known,
    /// A failover: a replica of the slot's shard swapped roles with the primary, and now serves all of the shard's
    /// slots.
    Failover,
    /// A migration: the slot now belongs to another known shard.
    Migrated,
    /// The slot now belongs to a former replica of another shard, which becomes the primary of a new shard.
    ReplicaLeft,
    /// The slot now belongs to a previously unknown node, which becomes the primary of a new shard.
    NewNode,
    /// No change: the slot number is invalid, or the map is full.
    Ignored,
}

impl SlotMap {
    /// Applies a `MOVED` redirect of `slot` to `address`, and returns the kind of change. A failover also moves the
    /// shard's other slots. `address` must include the host; see [`Redirect::seen_from`](super::Redirect::seen_from).
    ///
    /// ```
    /// use quorate::cluster::{Address, Moved, SlotMap};
    ///
    /// let mut map = SlotMap::new();
    /// let address = Address::new("10.0.0.1", 6379);
    /// assert_eq!(map.apply_moved(3999, &address), Moved::NewNode);
    /// assert_eq!(map.apply_moved(3999, &address), Moved::Known);
    /// assert_eq!(map.node_for_slot(3999).and_then(|node| node.address.as_ref()), Some(&address));
    /// ```
    pub fn apply_moved(&mut self, slot: u16, address: &Address) -> Moved {
        if slot >= SLOTS {
            return Moved::Ignored;
        }
        let owner = self.shard_index(slot);
        let Some(node) = self.find_address(address) else {
            let node = ClusterNode::new("", Some(address.clone()), NodeRole::Primary);
            let node = self.add_node(node);
            return self.assign_to_new_shard(node, slot, Moved::NewNode);
        };
        let shard = self.shard_of_node(node);
        let is_primary_of = |index: u16| {
            self.shards()
                .get(usize::from(index))
                .is_some_and(|shard| shard.primary == Some(node))
        };
        match shard {
            Some(shard) if is_primary_of(shard) => match owner == Some(shard) {
                true => Moved::Known,
                false => {
                    self.set(slot, shard);
                    Moved::Migrated
                }
            },
            Some(shard) if owner == Some(shard) => {
                self.promote(shard, node);
                Moved::Failover
            }
            Some(shard) => {
                if let Some(shard) = self.shard_mut(shard) {
                    shard.replicas.retain(|replica| *replica != node);
                }
                self.assign_to_new_shard(Some(node), slot, Moved::ReplicaLeft)
            }
            None => self.assign_to_new_shard(Some(node), slot, Moved::NewNode),
        }
    }

    fn promote(&mut self, shard: u16, node: u16) {
        let mut before = None;
        if let Some(shard) = self.shard_mut(shard) {
            before = shard.primary.replace(node);
            shard.replicas.retain(|replica| *replica != node);
            shard.replicas.extend(before);
        }
        for (index, role) in [(Some(node), NodeRole::Primary), (before, NodeRole::Replica)] {
            if let Some(node) = index.and_then(|index| self.node_mut(index)) {
                node.role = role;
            }
        }
    }

    fn assign_to_new_shard(&mut self, node: Option<u16>, slot: u16, moved: Moved) -> Moved {
        let Some(node) = node else { return Moved::Ignored };
        let shard = Shard {
            primary: Some(node),
            replicas: Vec::new(),
        };
        let Some(shard) = self.add_shard(shard) else {
            return Moved::Ignored;
        };
        if let Some(node) = self.node_mut(node) {
            node.role = NodeRole::Primary;
        }
        self.set(slot, shard);
        moved
    }
}
