//! Tracks the slots that a cluster-wide `SCAN` has covered.
//!
//! A pass scans one node completely, between two views of the cluster (`CLUSTER NODES`) from that node. It covers the
//! slots that the node owned in both views, and that were open (migrating or importing) in neither. Keys of an open
//! slot only move from source to target, so a pass of the source and then of the target covers it.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::bus::SlotSet;
use crate::cluster::{ClusterNode, OpenSlot, OpenWay, SLOTS, SlotMap};

/// Slots as sorted ranges. Each remembered cursor has two sets, and a bitmap would be far larger.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Slots(Vec<(u16, u16)>);

impl Slots {
    fn contains(&self, slot: u16) -> bool {
        let index = self.0.partition_point(|(_, last)| *last < slot);
        self.0.get(index).is_some_and(|(first, _)| *first <= slot)
    }
}

/// The slots of one node at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Ownership {
    id: String,
    /// The node's config epoch, which increases when the node regains a slot.
    epoch: Option<u64>,
    owned: Slots,
    open: Vec<OpenSlot>,
}

impl Ownership {
    pub(super) fn of(node: &ClusterNode, map: &SlotMap) -> Self {
        let ranges = map.ranges().into_iter().map(|range| range.slots);
        let owned = ranges.filter(|slots| map.node_for_slot(*slots.start()) == Some(node));
        Self {
            id: node.id.clone(),
            epoch: node.config_epoch,
            owned: Slots(SlotSet::from_iter(owned.flatten()).ranges()),
            open: map.open_slots().to_vec(),
        }
    }

    /// Returns whether the node may have lost and regained a slot since `earlier`.
    pub(super) fn has_changed_since(&self, earlier: &Self) -> bool {
        (&self.id, self.epoch) != (&earlier.id, earlier.epoch)
    }

    fn is_open(&self, slot: u16) -> bool {
        self.open.iter().any(|open| open.slot == slot)
    }
}

/// An open slot whose source has been scanned.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Migration {
    source: String,
    source_epoch: Option<u64>,
    target: String,
}

impl Migration {
    /// Returns whether the slot has stayed with its source.
    fn is_unfinished(&self, slot: u16, view: &SlotMap) -> bool {
        let owner = view.node_for_slot(slot);
        owner.is_some_and(|owner| (&owner.id, owner.config_epoch) == (&self.source, self.source_epoch))
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Progress {
    covered: Slots,
    migrations: BTreeMap<u16, Migration>,
}

impl Progress {
    /// Records a pass of a node whose ID and epoch stayed the same. `end` is from `view`. Returns whether it covered a
    /// new slot.
    pub(super) fn add_pass(&mut self, start: &Ownership, end: &Ownership, view: &SlotMap) -> bool {
        let mut covered = SlotSet::from_iter(self.covered.0.iter().flat_map(|(first, last)| *first..=*last));
        let is_kept = |slot| start.owned.contains(slot) && end.owned.contains(slot);
        for slot in (0..SLOTS).filter(|slot| is_kept(*slot) && !start.is_open(*slot) && !end.is_open(*slot)) {
            covered.insert(slot);
        }
        self.migrations.retain(|slot, migration| {
            let (is_unfinished, is_target) = (migration.is_unfinished(*slot, view), migration.target == end.id);
            if is_unfinished && is_target && start.is_open(*slot) && end.is_open(*slot) {
                covered.insert(*slot);
            }
            is_unfinished && !is_target
        });
        let leaving = end.open.iter().filter(|open| open.way == OpenWay::Migrating);
        for open in leaving.filter(|open| is_kept(open.slot)) {
            let migration = Migration {
                source: end.id.clone(),
                source_epoch: end.epoch,
                target: open.peer.clone(),
            };
            self.migrations.insert(open.slot, migration);
        }
        core::mem::replace(&mut self.covered, Slots(covered.ranges())) != self.covered
    }

    pub(super) fn is_covered(&self, slot: u16) -> bool {
        self.covered.contains(slot)
    }

    /// Returns a slot of the node that must be scanned next to cover `slot`.
    pub(super) fn next_pass_for(&self, slot: u16, map: &SlotMap) -> u16 {
        let Some(Migration { target, .. }) = self.migrations.get(&slot) else {
            return slot;
        };
        let is_owned_by_target = |slot: &u16| map.node_for_slot(*slot).is_some_and(|owner| owner.id == *target);
        (0..SLOTS).find(is_owned_by_target).unwrap_or(slot)
    }
}
