//! Slot ownership, and the handling of slot claims (`clusterUpdateSlotsConfigWith`).

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::cluster::SLOTS;
use crate::cluster::bus::{Body, MessageFlags, NodeFlags, SlotSet};
use crate::cluster::node::machine::Node;
use crate::cluster::node::peers::table::PeerIndex;
use crate::cluster::node::reports::output::Output;
use crate::cluster::node::reports::trace::Trace;
use crate::parts::part;

part! {
    #[derive(Clone, Debug, PartialEq, Eq)]
    struct Ownership(OwnershipFields) {
        owners: SlotTable,
        /// Slots that their owner no longer claims, and that no other node has claimed yet. Each has an owner.
        unclaimed: SlotSet,
        /// The key count of each non-empty slot.
        keys: BTreeMap<u16, u64>,
    }
}

impl Ownership {
    pub(crate) fn new() -> Self {
        Self(OwnershipFields {
            owners: SlotTable::new(),
            unclaimed: SlotSet::new(),
            keys: BTreeMap::new(),
        })
    }

    pub(crate) fn set_keys(&mut self, slot: u16, keys: u64) {
        if slot >= SLOTS || keys == 0 {
            self.edit().keys.remove(&slot);
        } else {
            self.edit().keys.insert(slot, keys);
        }
    }

    pub(crate) fn clear_keys(&mut self) {
        self.edit().keys.clear();
    }
}

impl Node {
    /// Assigns a slot to a peer, if it is unassigned (`clusterAddSlot`).
    pub(crate) fn add_slot(&mut self, index: PeerIndex, slot: u16) {
        if self.slots.owners.get(slot).is_some() {
            return;
        }
        self.slots.edit().owners.set(slot, Some(index));
        // Its first slot makes a master eligible for replica migration, if other masters have replicas (redis#3043).
        if self.peers[index].add_slot(slot) && self.masters_have_replicas() {
            self.peers[index].set(NodeFlags::MIGRATE_TO);
        }
    }

    /// Unassigns a slot (`clusterDelSlot`).
    pub(crate) fn remove_slot(&mut self, slot: u16) {
        let Some(index) = self.slots.owners.get(slot) else {
            return;
        };
        self.peers[index].remove_slot(slot);
        self.slots.edit().owners.set(slot, None);
        self.slots.edit().unclaimed.remove(slot);
    }

    /// `clusterDelNodeSlots`.
    pub(crate) fn drop_slots_of(&mut self, index: PeerIndex) {
        let slots = self.peers[index].slots.clone();
        slots.iter().for_each(|slot| self.remove_slot(slot));
    }

    /// Reassigns all slots of `from` to `to`.
    pub(crate) fn move_all_slots(&mut self, from: PeerIndex, to: PeerIndex) {
        for slot in self.peers[from].slots.clone().iter() {
            self.remove_slot(slot);
            self.add_slot(to, slot);
        }
    }

    fn masters_have_replicas(&self) -> bool {
        let mut peers = self.peers.by_id.iter().map(|(_, index)| &self.peers[*index]);
        peers.any(|peer| !peer.is_replica() && !peer.replicas.is_empty())
    }

    /// Returns the owner of a slot, unless the owner no longer claims it (`isSlotUnclaimed`).
    pub(crate) fn claimed_owner(&self, slot: u16) -> Option<PeerIndex> {
        self.slots
            .owners
            .get(slot)
            .filter(|_| !self.slots.unclaimed.contains(slot))
    }

    pub(crate) fn keys_in(&self, slot: u16) -> u64 {
        self.slots.keys.get(&slot).copied().unwrap_or(0)
    }

    /// Applies a master's claim at `epoch`. It gets each claimed slot that has no owner, or one with a smaller config
    /// epoch.
    pub(crate) fn apply_claim(&mut self, claimant: PeerIndex, epoch: u64, claimed: &SlotSet) {
        if claimant == self.peers.me {
            return;
        }
        let current = self.master_of(self.peers.me);
        let (mut moved, mut ours, mut dirty) = (0, 0, SlotSet::new());
        for slot in claimed.iter() {
            let owner = self.slots.owners.get(slot);
            if owner == Some(claimant) {
                self.slots.edit().unclaimed.remove(slot);
                continue;
            }
            // A slot that is being imported changes owner only through `SETSLOT`.
            if self.open_slots.importing.contains_key(&slot) {
                continue;
            }
            let owner_epoch = self.claimed_owner(slot).map(|index| self.peers[index].config_epoch);
            if owner_epoch.is_some_and(|known| known >= epoch) {
                continue;
            }
            if owner == Some(self.peers.me) && self.keys_in(slot) > 0 {
                dirty.insert(slot);
            }
            if owner.is_some() && owner == current {
                ours += 1;
            }
            self.remove_slot(slot);
            self.add_slot(claimant, slot);
            moved += 1;
        }
        if !self.peers[claimant].confirm_slots(claimed) {
            self.note_unclaimed(claimant, claimed);
        }
        if moved > 0 {
            self.save_and_update_state();
            self.trace(|node| Trace::SlotsMoved {
                to: node.peers[claimant].id,
                epoch,
                count: moved,
            });
        }
        self.handle_lost_slots(claimant, current, ours, claimed, dirty);
    }

    /// Marks the slots that their owner no longer claims. It keeps them until another node claims them, but `UPDATE`
    /// messages leave them out.
    fn note_unclaimed(&mut self, claimant: PeerIndex, claimed: &SlotSet) {
        let left: SlotSet = self.peers[claimant]
            .slots
            .iter()
            .filter(|slot| !claimed.contains(*slot))
            .collect();
        left.iter().for_each(|slot| {
            self.slots.edit().unclaimed.insert(slot);
        });
    }

    /// Makes this node replicate the claimant if it, or its master, lost its last slot. Otherwise reports lost slots
    /// that hold keys.
    fn handle_lost_slots(
        &mut self,
        claimant: PeerIndex,
        current: Option<PeerIndex>,
        ours: u32,
        claimed: &SlotSet,
        dirty: SlotSet,
    ) {
        let emptied = ours > 0 && current.is_some_and(|index| self.peers[index].slot_count == 0);
        let allowed = self.config.allow_replica_migration || u32::from(claimed.len()) == ours;
        let grandmaster = self.myself().replica_of.and_then(|index| self.peers[index].replica_of);
        if emptied && allowed {
            self.set_master(claimant);
            self.save_and_update_state();
        } else if let Some(grandmaster) = grandmaster.filter(|index| *index != self.peers.me) {
            // Our master became a replica without losing a slot to the claimant, so follow its master.
            self.set_master(grandmaster);
            self.save_and_update_state();
        } else if !dirty.is_empty() {
            self.push(Output::SlotsLost { slots: dirty });
        }
    }

    /// Defers a write with fsync and an update of the cluster state to the end of the input.
    pub(crate) fn save_and_update_state(&mut self) {
        self.deferred.save_durably();
        self.deferred.update_state();
    }

    /// Sends an `UPDATE` if the sender claims a slot whose owner has a higher config epoch (`clusterSendUpdate`).
    pub(crate) fn correct_claim(&mut self, sender: PeerIndex, epoch: u64, claimed: &SlotSet) {
        let later = claimed.iter().find_map(|slot| {
            let owner = self.claimed_owner(slot).filter(|owner| *owner != sender)?;
            (self.peers[owner].config_epoch > epoch).then_some(owner)
        });
        let (Some(owner), Some(link)) = (later, self.peers[sender].link) else {
            return;
        };
        let mut slots = self.peers[owner].slots.clone();
        self.slots.unclaimed.iter().for_each(|slot| {
            slots.remove(slot);
        });
        let body = Body::Update {
            config_epoch: self.peers[owner].config_epoch,
            node: self.peers[owner].id,
            slots,
        };
        self.send(link, body, MessageFlags::default());
        self.trace(|node| Trace::UpdateSent {
            to: node.peers[sender].id,
            about: node.peers[owner].id,
        });
    }
}

/// The peer index of each slot's owner, or 65535 if the slot is unassigned.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct SlotTable(Vec<u16>);

impl SlotTable {
    fn new() -> Self {
        Self(alloc::vec![u16::MAX; usize::from(SLOTS)])
    }

    pub(crate) fn get(&self, slot: u16) -> Option<PeerIndex> {
        let owner = self.0.get(usize::from(slot)).copied()?;
        (owner != u16::MAX).then_some(usize::from(owner))
    }

    fn set(&mut self, slot: u16, owner: Option<PeerIndex>) {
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
