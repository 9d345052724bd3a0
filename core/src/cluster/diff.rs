//! Compares two slot maps.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use super::SLOTS;
use super::address::Address;
use super::map::{ClusterNode, Health, NodeRole, SlotMap};

/// The reason why slots changed owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Why {
    /// A replica of the same shard was promoted.
    Failover,
    /// The slots moved to another shard.
    Migration,
    /// The slots had no owner before.
    Assigned,
    /// The slots no longer have an owner.
    Unassigned,
}

/// A difference between two slot maps. A node is identified by its ID, or by its address if it has no ID.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Change {
    /// A range of slots changed owner.
    Slots {
        /// The range of slots, inclusive.
        slots: RangeInclusive<u16>,
        /// The ID or address of the previous owner, if there was one.
        from: Option<String>,
        /// The ID or address of the new owner, if there is one.
        to: Option<String>,
        /// The reason for the change.
        why: Why,
    },
    /// The node with this ID or address was added.
    Joined(String),
    /// The node with this ID or address was removed.
    Left(String),
    /// A node changed from primary to replica, or from replica to primary.
    Role {
        /// The node's ID, or its address if it has no ID.
        node: String,
        /// The new role.
        role: NodeRole,
    },
    /// A node's health changed.
    Health {
        /// The node's ID, or its address if it has no ID.
        node: String,
        /// The new health.
        health: Health,
    },
    /// A node's address changed.
    Address {
        /// The node's ID, or its address if it has no ID.
        node: String,
        /// The previous address, if it was known.
        from: Option<Address>,
        /// The new address, if it is known.
        to: Option<Address>,
    },
}

/// A slot's shard index in the old map and in the new map.
type Shards = (Option<u16>, Option<u16>);

impl SlotMap {
    /// Returns the changes since `old`: slot changes in ascending order, then node changes in this map's order, then
    /// the removed nodes.
    pub fn diff(&self, old: &Self) -> Vec<Change> {
        let mut changes = self.slot_changes(old);
        for node in self.nodes() {
            let name = node.name();
            let Some(before) = old.nodes().iter().find(|before| before.is(node)) else {
                changes.push(Change::Joined(name));
                continue;
            };
            if before.address != node.address {
                changes.push(Change::Address {
                    node: name.clone(),
                    from: before.address.clone(),
                    to: node.address.clone(),
                });
            }
            if before.role != node.role {
                changes.push(Change::Role {
                    node: name.clone(),
                    role: node.role,
                });
            }
            if before.health != node.health {
                changes.push(Change::Health {
                    node: name,
                    health: node.health,
                });
            }
        }
        let left = old
            .nodes()
            .iter()
            .filter(|before| !self.nodes().iter().any(|node| node.is(before)));
        changes.extend(left.map(|node| Change::Left(node.name())));
        changes
    }

    fn slot_changes(&self, old: &Self) -> Vec<Change> {
        // The reason depends only on the pair of shards, so it is computed once per pair.
        let mut seen: Vec<(Shards, Option<Why>)> = Vec::new();
        let mut runs: Vec<(RangeInclusive<u16>, Shards, Why)> = Vec::new();
        for slot in 0..SLOTS {
            let pair = (old.shard_index(slot), self.shard_index(slot));
            let why = match seen.iter().find(|(known, _)| *known == pair) {
                Some((_, why)) => *why,
                None => {
                    let why = self.why(old, slot);
                    seen.push((pair, why));
                    why
                }
            };
            let Some(why) = why else { continue };
            match runs.last_mut() {
                Some((slots, known, _)) if *known == pair && *slots.end() + 1 == slot => *slots = *slots.start()..=slot,
                _ => runs.push((slot..=slot, pair, why)),
            }
        }
        let change = |(slots, _, why): (RangeInclusive<u16>, _, Why)| Change::Slots {
            from: old.node_for_slot(*slots.start()).map(ClusterNode::name),
            to: self.node_for_slot(*slots.start()).map(ClusterNode::name),
            slots,
            why,
        };
        runs.into_iter().map(change).collect()
    }

    /// Returns why a slot changed owner, or `None` if it did not.
    fn why(&self, old: &Self, slot: u16) -> Option<Why> {
        match (old.node_for_slot(slot), self.node_for_slot(slot)) {
            (None, None) => None,
            (None, Some(_)) => Some(Why::Assigned),
            (Some(_), None) => Some(Why::Unassigned),
            (Some(before), Some(now)) if before.is(now) => None,
            (Some(_), Some(now)) => {
                let shard = old.shard_for_slot(slot)?;
                let was_replica = |replica: &u16| old.node(*replica).is_some_and(|replica| replica.is(now));
                Some(match shard.replicas.iter().any(was_replica) {
                    true => Why::Failover,
                    false => Why::Migration,
                })
            }
        }
    }
}
