//! The input of a repair: each primary's report of its slots, and the check for missing primaries.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::map::{ClusterNode, NodeRole, OpenWay, SlotMap};
use crate::cluster::planning::PlanningError;
use crate::cluster::{Address, SLOTS};
use crate::collections::{SharedSort, SortedMap, SortedSet};

/// One primary's report of its own slots, as input for a repair.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, crate::de::Deserialize))]
pub struct NodeSlots {
    /// The node's address.
    pub address: Address,
    /// The node ID.
    pub name: String,
    /// The slots that the node claims to own.
    pub owned: Vec<u16>,
    /// The slots that the node is migrating, each with the target's node ID.
    pub migrating: Vec<(u16, String)>,
    /// The slots that the node is importing, each with the source's node ID.
    pub importing: Vec<(u16, String)>,
    /// The node's key count (`CLUSTER COUNTKEYSINSLOT`, summed over all databases) for each unowned, open or doubly
    /// owned slot. Counts choose the owner, and an unlisted slot counts as 0. Given maps,
    /// [`try_fix`](crate::cluster::planning::try_fix) also moves the keys of any other listed slot back to its owner.
    pub keys: Vec<(u16, u64)>,
}

impl NodeSlots {
    /// Extracts a node's own slots from its `CLUSTER NODES`, leaving the key counts empty. Returns `None` if no node
    /// with an address is flagged `myself`. A replica owns no slots.
    pub fn from_map(map: &SlotMap) -> Option<Self> {
        let myself = map.nodes().iter().find(|node| node.myself)?;
        let open = |way: OpenWay| {
            let open = map.open_slots().iter().filter(move |open| open.way == way);
            open.map(|open| (open.slot, open.peer.clone())).collect()
        };
        Some(Self {
            address: myself.address.clone()?,
            name: myself.id.clone(),
            owned: (0..SLOTS)
                .filter(|slot| map.node_for_slot(*slot).is_some_and(|node| node.myself))
                .collect(),
            migrating: open(OpenWay::Migrating),
            importing: open(OpenWay::Importing),
            keys: Vec::new(),
        })
    }

    /// Returns a copy with its lists in slot order, which the following lookups require.
    pub(super) fn sorted(&self) -> Self {
        let mut node = self.clone();
        node.keys.shared_sort_by_key(|(slot, _)| *slot);
        for open in [&mut node.migrating, &mut node.importing] {
            open.shared_sort_by_key(|(slot, _)| *slot);
        }
        node
    }

    pub(super) fn keys_in(&self, slot: u16) -> u64 {
        entries(&self.keys, slot).next().map_or(0, |keys| *keys)
    }

    /// Returns the ID of the node from which this one imports a slot.
    pub(super) fn source(&self, slot: u16) -> Option<&String> {
        entries(&self.importing, slot).next()
    }

    /// Returns the IDs of the nodes to which this one migrates a slot.
    pub(super) fn targets(&self, slot: u16) -> impl Iterator<Item = &String> {
        entries(&self.migrating, slot)
    }

    pub(super) fn imports(&self, slot: u16) -> bool {
        self.source(slot).is_some()
    }

    pub(super) fn migrates_to(&self, slot: u16, node: &Self) -> bool {
        self.targets(slot).any(|to| *to == node.name)
    }

    pub(super) fn opens(&self, slot: u16) -> bool {
        self.imports(slot) || self.targets(slot).next().is_some()
    }
}

/// Returns a slot's values in a list that is sorted by slot.
fn entries<T>(list: &[(u16, T)], slot: u16) -> impl Iterator<Item = &T> {
    let rest = &list[list.partition_point(|(known, _)| *known < slot)..];
    rest.iter()
        .map_while(move |(known, value)| (*known == slot).then_some(value))
}

/// Returns, for each slot, the indexes of the nodes that claim it.
pub(super) fn owners_by_slot(nodes: &[NodeSlots]) -> Vec<Vec<usize>> {
    let mut table = alloc::vec![Vec::new(); usize::from(SLOTS)];
    for (index, node) in nodes.iter().enumerate() {
        for slot in &node.owned {
            if let Some(owners) = table.get_mut(usize::from(*slot))
                && owners.last() != Some(&index)
            {
                owners.push(index);
            }
        }
    }
    table
}

/// Returns, for each slot with keys, the indexes of the nodes that have some.
pub(super) fn holders_by_slot(nodes: &[NodeSlots]) -> SortedMap<u16, Vec<usize>> {
    let mut holders = SortedMap::<u16, Vec<usize>>::new();
    for (index, node) in nodes.iter().enumerate() {
        for (slot, _) in node.keys.iter().filter(|(_, count)| *count > 0) {
            holders.entry(*slot).or_default().push(index);
        }
    }
    holders
}

/// Returns the [sorted](NodeSlots::sorted) nodes without the replicas among them. A map may be older than a promotion,
/// so a node that claims slots stays.
pub(super) fn without_replicas(nodes: &[NodeSlots], maps: &[SlotMap]) -> Vec<NodeSlots> {
    let is_replica = |name: &str| {
        let known = maps.iter().flat_map(SlotMap::nodes).filter(|node| node.id == name);
        // A node's own record takes precedence.
        let best = known.max_by_key(|node| node.myself);
        best.is_some_and(|node| node.role == NodeRole::Replica)
    };
    let primaries = nodes
        .iter()
        .filter(|node| !node.owned.is_empty() || !is_replica(&node.name));
    primaries.map(NodeSlots::sorted).collect()
}

/// Refuses a repair that a missing primary's keys may not survive: it would drop them on its return, or clients would
/// not find them.
pub(super) fn refuse_missing_primaries(nodes: &[NodeSlots], maps: &[SlotMap]) -> Result<(), PlanningError> {
    let names: SortedSet<&str> = nodes.iter().map(|node| node.name.as_str()).collect();
    let is_missing = |name: &str| !names.contains(name);
    let refuse = |name: &String| Err(PlanningError::PrimaryUnreachable(name.clone()));
    let owners = owners_by_slot(nodes);
    let is_unowned = |slot: u16| owners.get(usize::from(slot)).is_some_and(Vec::is_empty);
    let listed = maps.iter().flat_map(SlotMap::nodes);
    // A stale map still lists a primary that has been demoted. Its own map lists its successor.
    let demoted = listed
        .clone()
        .filter(|node| node.myself && node.role == NodeRole::Replica);
    let demoted: SortedSet<&String> = demoted.map(|node| &node.id).collect();
    let missing: SortedSet<String> = listed
        .filter(|node| node.role == NodeRole::Primary && is_missing(&node.name()) && !demoted.contains(&node.id))
        .map(ClusterNode::name)
        .collect();
    // As in redis-cli, any missing primary counts: the others may not know its latest claims.
    if let (Some(any), Some(slot)) = (missing.first(), (0..SLOTS).find(|slot| is_unowned(*slot))) {
        let owner = maps
            .iter()
            .filter_map(|map| map.node_for_slot(slot))
            .find(|node| missing.contains(&node.id));
        return refuse(owner.map_or(any, |node| &node.id));
    }
    for node in nodes {
        // Maps have shown above whether the source is missing, or was only demoted.
        if let Some((_, source)) = node
            .importing
            .iter()
            .find(|(slot, source)| maps.is_empty() && is_unowned(*slot) && is_missing(source))
        {
            return refuse(source);
        }
        for &(slot, _) in &node.migrating {
            // Only maps can show that the target was demoted or removed.
            if let Some(target) = stranded_at(node, slot, nodes).filter(|to| maps.is_empty() || missing.contains(*to)) {
                let node = target.clone();
                return Err(PlanningError::TargetUnreachable { slot, node });
            }
        }
    }
    Ok(())
}

/// Refuses a repair while a replaced primary still claims its successor's slots. Its keys are outdated, however many
/// it has, and it gives way by itself.
pub(super) fn refuse_unfinished_failover(nodes: &[NodeSlots], maps: &[SlotMap]) -> Result<(), PlanningError> {
    let rivals = SortedSet::from_iter(owners_by_slot(nodes).into_iter().filter(|owners| owners.len() > 1));
    let mut listed = maps.iter().flat_map(SlotMap::nodes);
    let is_rival = |name: &String| rivals.iter().flatten().any(|index| nodes[*index].name == *name);
    match listed.find(|node| node.role == NodeRole::Replica && is_rival(&node.id)) {
        Some(ClusterNode { id, .. }) => Err(PlanningError::InvalidNodes(format!(
            "{id} is in the middle of a failover; survey the nodes again"
        ))),
        None => Ok(()),
    }
}

/// Returns the target to which `source` migrates a slot, if that is missing from `nodes`. It has the keys that moved,
/// unless a replica has replaced it and reports them.
pub(super) fn stranded_at<'a>(source: &'a NodeSlots, slot: u16, nodes: &[NodeSlots]) -> Option<&'a String> {
    let is_successor = |node: &NodeSlots| node.name != source.name && (node.imports(slot) || node.keys_in(slot) > 0);
    source
        .targets(slot)
        .find(|to| !nodes.iter().any(|node| node.name == **to || is_successor(node)))
}
