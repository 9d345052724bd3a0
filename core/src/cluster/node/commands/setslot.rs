//! Manual slot assignment: `ADDSLOTS`, `DELSLOTS`, their range variants, and `SETSLOT`.

use alloc::format;

use super::dispatch::{error, integer, ok, text_of, unknown_node};
use crate::cluster::SLOTS;
use crate::cluster::bus::SlotSet;
use crate::cluster::node::machine::Node;
use crate::cluster::node::peers::table::PeerIndex;
use crate::resp::Value;

impl Node {
    /// Executes `ADDSLOTS` or `DELSLOTS`, for all of the slots or none.
    pub(crate) fn slots_command(&mut self, words: &[&[u8]], delete: bool) -> Value {
        if let Some(refusal) = words.iter().find_map(|word| read_slot(word).err()) {
            return refusal;
        }
        let mut chosen = SlotSet::new();
        for slot in words.iter().filter_map(|word| read_slot(word).ok()) {
            if let Err(refusal) = self.select_slot(slot, delete, &mut chosen) {
                return refusal;
            }
        }
        self.apply_slot_changes(&chosen, delete)
    }

    /// Executes `ADDSLOTSRANGE` or `DELSLOTSRANGE`, for all of the slots or none.
    pub(crate) fn ranges_command(&mut self, words: &[&[u8]], delete: bool) -> Value {
        let mut chosen = SlotSet::new();
        for [first, last] in words.as_chunks().0 {
            let (first, last) = match (read_slot(first), read_slot(last)) {
                (Ok(first), Ok(last)) => (first, last),
                (Err(refusal), _) | (_, Err(refusal)) => return refusal,
            };
            if first > last {
                return error(&format!(
                    "start slot number {first} is greater than end slot number {last}"
                ));
            }
            for slot in first..=last {
                if let Err(refusal) = self.select_slot(slot, delete, &mut chosen) {
                    return refusal;
                }
            }
        }
        self.apply_slot_changes(&chosen, delete)
    }

    /// `checkSlotAssignmentsOrReply`.
    fn select_slot(&self, slot: u16, delete: bool, chosen: &mut SlotSet) -> Result<(), Value> {
        match (delete, self.slots.owners.get(slot)) {
            (true, None) => Err(error(&format!("Slot {slot} is already unassigned"))),
            (false, Some(_)) => Err(error(&format!("Slot {slot} is already busy"))),
            _ if !chosen.insert(slot) => Err(error(&format!("Slot {slot} specified multiple times"))),
            _ => Ok(()),
        }
    }

    /// `clusterUpdateSlots`.
    fn apply_slot_changes(&mut self, chosen: &SlotSet, delete: bool) -> Value {
        for slot in chosen.iter() {
            self.open_slots.end_import(slot);
            match delete {
                true => self.remove_slot(slot),
                false => self.add_slot(self.peers.me, slot),
            }
        }
        self.deferred.update_state();
        self.deferred.save();
        ok()
    }

    pub(crate) fn setslot_command(&mut self, argv: &[&[u8]]) -> Value {
        if self.myself().is_replica() {
            return error("Please use SETSLOT only with masters.");
        }
        let slot = match read_slot(argv[2]) {
            Ok(slot) => slot,
            Err(refusal) => return refusal,
        };
        let action = argv[3].to_ascii_lowercase();
        let refusal = match (action.as_slice(), argv.get(4), argv.len()) {
            (b"migrating", Some(node), 5) => self.set_migrating(slot, node),
            (b"importing", Some(node), 5) => self.set_importing(slot, node),
            (b"stable", None, _) => {
                self.open_slots.end_import(slot);
                self.open_slots.end_migration(slot);
                Ok(())
            }
            (b"node", Some(node), 5) => self.set_owner(slot, node),
            _ => Err(error(
                "Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP",
            )),
        };
        if let Err(refusal) = refusal {
            return refusal;
        }
        // Redis does not sync this, so a power loss can make it forget a slot that it has been given.
        self.deferred.save_durably();
        self.deferred.update_state();
        ok()
    }

    fn set_migrating(&mut self, slot: u16, node: &[u8]) -> Result<(), Value> {
        if self.slots.owners.get(slot) != Some(self.peers.me) {
            return Err(error(&format!("I'm not the owner of hash slot {slot}")));
        }
        let to = self.other_master(node)?;
        self.open_slots.start_migration(slot, to);
        Ok(())
    }

    fn set_importing(&mut self, slot: u16, node: &[u8]) -> Result<(), Value> {
        if self.slots.owners.get(slot) == Some(self.peers.me) {
            return Err(error(&format!("I'm already the owner of hash slot {slot}")));
        }
        let from = self.other_master(node)?;
        self.open_slots.start_import(slot, from);
        Ok(())
    }

    fn other_master(&self, node: &[u8]) -> Result<PeerIndex, Value> {
        let unknown = || error(&format!("I don't know about node {}", text_of(node)));
        let index = self.lookup_text(node).ok_or_else(unknown)?;
        self.master_only(index)
    }

    fn master_only(&self, index: PeerIndex) -> Result<PeerIndex, Value> {
        match self.peers[index].is_replica() {
            true => Err(error("Target node is not a master")),
            false => Ok(index),
        }
    }

    fn set_owner(&mut self, slot: u16, node: &[u8]) -> Result<(), Value> {
        let index = self.lookup_text(node).ok_or_else(|| unknown_node(node))?;
        let index = self.master_only(index)?;
        let was_mine = self.slots.owners.get(slot) == Some(self.peers.me);
        if was_mine && index != self.peers.me && self.keys_in(slot) != 0 {
            return Err(error(&format!(
                "Can't assign hashslot {slot} to a different node while I still hold keys for this hash slot."
            )));
        }
        if self.keys_in(slot) == 0 {
            self.open_slots.end_migration(slot);
        }
        self.remove_slot(slot);
        self.add_slot(index, slot);
        if was_mine && index != self.peers.me && self.myself().slot_count == 0 && self.config.allow_replica_migration {
            self.set_master(index);
            self.save_and_update_state();
        }
        if index == self.peers.me && self.open_slots.end_import(slot) {
            // Bump the epoch, so that the other nodes accept the new owner.
            self.bump_epoch();
            self.broadcast_pong();
        }
        Ok(())
    }
}

/// `getSlotOrReply`.
fn read_slot(word: &[u8]) -> Result<u16, Value> {
    let slot = integer(word)
        .and_then(|slot| u16::try_from(slot).ok())
        .filter(|slot| *slot < SLOTS);
    slot.ok_or_else(|| error("Invalid or out of range slot"))
}
