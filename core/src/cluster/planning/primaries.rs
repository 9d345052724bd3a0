//! The primaries of a map, and the checks that precede a move of slots.

use alloc::string::String;
use alloc::vec::Vec;

use super::PlanningError;
use crate::cluster::map::{ClusterNode, Health, SlotMap};
use crate::cluster::{Address, SLOTS};

/// A primary with its slots, in order.
pub(super) struct Primary<'a> {
    pub(super) name: String,
    pub(super) node: &'a ClusterNode,
    pub(super) slots: Vec<u16>,
}

impl<'a> Primary<'a> {
    /// Returns the primary's address. Fails if it has none, or is flagged as failed or suspected.
    pub(super) fn reachable(&self) -> Result<&'a Address, PlanningError> {
        let is_up = !matches!(self.node.health, Health::Failed | Health::Suspected);
        let address = self.node.address.as_ref().filter(|_| is_up);
        address.ok_or_else(|| PlanningError::PrimaryUnreachable(self.name.clone()))
    }

    /// Returns the primary's address if a plan may involve it without an explicit request. The link must be up too,
    /// because a dead node's link drops long before the node is flagged.
    pub(super) fn connected(&self) -> Option<&'a Address> {
        self.reachable().ok().filter(|_| self.node.linked != Some(false))
    }
}

/// Returns all primaries, including those without slots. They are in redis-cli's order, which breaks ties: the queried
/// node comes first.
pub(super) fn primaries(map: &SlotMap) -> Vec<Primary<'_>> {
    let mut slots = alloc::vec![Vec::new(); map.shards().len()];
    for slot in 0..SLOTS {
        if let Some(slots) = map
            .shard_index(slot)
            .and_then(|shard| slots.get_mut(usize::from(shard)))
        {
            slots.push(slot);
        }
    }
    let mut primaries = Vec::new();
    for (shard, slots) in map.shards().iter().zip(slots) {
        if let Some(node) = shard.primary.and_then(|index| map.node(index)) {
            let name = node.name();
            primaries.push((shard.primary, Primary { name, node, slots }));
        }
    }
    primaries.sort_by_key(|(index, primary)| (!primary.node.myself, *index));
    primaries.into_iter().map(|(_, primary)| primary).collect()
}

/// Returns the index of the primary named `name`.
pub(super) fn find(primaries: &[Primary<'_>], name: &str) -> Result<usize, PlanningError> {
    let index = primaries.iter().position(|primary| primary.name == name);
    index.ok_or_else(|| PlanningError::NoSuchPrimary(name.into()))
}

/// Refuses a cluster that fails `redis-cli --cluster check`: a slot is open, has no owner, or has a dead one.
pub(super) fn require_healthy(map: &SlotMap, primaries: &[Primary<'_>]) -> Result<(), PlanningError> {
    for primary in primaries.iter().filter(|primary| !primary.slots.is_empty()) {
        primary.reachable()?;
    }
    if let Some(open) = map.open_slots().first() {
        return Err(PlanningError::SlotOpen(open.slot));
    }
    match (0..SLOTS).find(|slot| map.node_for_slot(*slot).is_none()) {
        Some(slot) => Err(PlanningError::SlotUnassigned(slot)),
        None => Ok(()),
    }
}
