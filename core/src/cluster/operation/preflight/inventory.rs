//! Counts the keys of the slots that are to move, and measures them if their size could matter.

use alloc::collections::BTreeMap;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::memory::Room;
use super::sizes::Measurement;
use crate::cluster::operation::connections::{Peer, Pipeline};
use crate::cluster::operation::migration::migrate::Key;
use crate::cluster::operation::obstacle::{Obstacle, is_error_with};
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::repair::stray_keys::numbers;
use crate::cluster::operation::risk::Risk;
use crate::cluster::operation::survey::status::Status;
use crate::cluster::operation::task::{Kind, Task};
use crate::resp::Value;

/// The number of keys that one pipeline aims to measure, and the most of one slot. Further keys count as average ones.
const KEYS_PER_LIST: u64 = 10_000;
const MAX_SLOTS_PER_LIST: u64 = 256;

/// The bytes that a key takes in the tables of keys and expiries, beyond its `MEMORY USAGE`.
const TABLE_BYTES_PER_KEY: u64 = 32;

#[derive(Clone, Default)]
pub(crate) struct Inventory {
    slots: BTreeMap<u16, Contents>,
    /// The keys of the planned slots that have arrived.
    pub(crate) keys_arrived: u64,
    /// The keys that have moved since a slot last arrived.
    pub(crate) keys_in_batch: u64,
}

/// The contents of a slot in all databases, at the time when they were counted.
#[derive(Clone, Copy, Default)]
pub(crate) struct Contents {
    pub(crate) keys: u64,
    pub(crate) bytes: u64,
    /// The size of the largest key, or the average if they were not measured.
    pub(crate) largest: u64,
    is_measured: bool,
}

impl Inventory {
    pub(crate) fn of(&self, slot: u16) -> Contents {
        self.slots.get(&slot).copied().unwrap_or_default()
    }

    pub(crate) fn bytes(&self, slots: &[u16]) -> u64 {
        slots
            .iter()
            .fold(0, |sum, slot| sum.saturating_add(self.of(*slot).bytes))
    }

    pub(crate) fn largest(&self, slots: &[u16]) -> u64 {
        slots.iter().map(|slot| self.of(*slot).largest).max().unwrap_or(0)
    }

    /// Call this with all the planned slots that have arrived, whenever there are more.
    pub(crate) fn record_arrival(&mut self, slots: &[u16]) {
        self.keys_arrived = slots
            .iter()
            .fold(0, |sum, slot| sum.saturating_add(self.of(*slot).keys));
        self.keys_in_batch = 0;
    }

    pub(crate) fn keys(&self) -> u64 {
        self.slots.values().fold(0, |sum, slot| sum.saturating_add(slot.keys))
    }
}

/// A query of some slots, which visits one database after the other.
#[derive(Clone)]
pub(crate) struct Tally {
    purpose: Purpose,
    slots: Vec<u16>,
    found: Vec<Contents>,
    /// The databases that are left. The last is the current one.
    databases: Vec<u32>,
    average: u64,
    /// The counts and the listed keys of the current database, while those are being measured.
    listed: Option<(Vec<u64>, Measurement)>,
}

#[derive(Clone)]
enum Purpose {
    Plan {
        is_measured: bool,
    },
    /// Checks the keys that a repair is about to move. They stay out of the inventory, whose slots are still whole.
    Repair {
        is_importer: bool,
        room: Option<Room>,
    },
}

impl Purpose {
    fn is_measured(&self) -> bool {
        !matches!(self, Self::Plan { is_measured: false })
    }
}

impl Tally {
    pub(crate) fn is_for_plan(&self) -> bool {
        matches!(self.purpose, Purpose::Plan { .. })
    }

    fn task(self, peer: &Peer) -> Option<Task> {
        let database = *self.databases.last()?;
        let counts = Pipeline::in_database(database).for_slots("COUNTKEYSINSLOT", &self.slots, &[]);
        let query = match self.purpose.is_measured() {
            true => counts.for_slots("GETKEYSINSLOT", &self.slots, &[&KEYS_PER_LIST.to_string()]),
            false => counts,
        };
        Some(Task::new(peer, query, Kind::Tally(self.into())))
    }

    fn add_database(&mut self, counts: &[u64], keys: &[Vec<Key>]) {
        self.databases.pop();
        for (index, (found, &count)) in self.found.iter_mut().zip(counts).enumerate() {
            let bytes = match keys.get(index).filter(|keys| !keys.is_empty()) {
                Some(keys) => {
                    let unlisted = count.saturating_sub(keys.len() as u64);
                    stored_size(keys).saturating_add(unlisted.saturating_mul(stored_size(keys) / keys.len() as u64))
                }
                None => count.saturating_mul(self.average),
            };
            let sizes = keys.get(index).into_iter().flatten().map(|key| key.size);
            found.largest = found.largest.max(sizes.max().unwrap_or(self.average.min(bytes)));
            found.keys = found.keys.saturating_add(count);
            found.bytes = found.bytes.saturating_add(bytes);
        }
    }
}

impl Planner {
    /// Queues the tasks that count those of a node's slots that are not known yet, or not known well enough.
    pub(crate) fn take_inventory(&mut self, from: &Status, slots: &[u16], is_measured: bool) {
        let is_missing = |slot: &u16| {
            let known = self.inventory.slots.get(slot);
            known.is_none_or(|known| is_measured && !known.is_measured)
        };
        let missing = Vec::from_iter(slots.iter().copied().filter(is_missing));
        self.tally(from, &missing, from.key_size(), &Purpose::Plan { is_measured });
    }

    /// Queues the tasks that check the size of the keys that a repair moves, if it could matter.
    pub(crate) fn check_repair(&mut self, from: &Status, to: &Status, slots: &[u16]) {
        let room = Room::new(from, to);
        if room.is_some() || from.number("used_memory") > self.harmless_size() {
            let is_importer = slots.iter().all(|slot| from.slots.binary_search(slot).is_err());
            self.compare_encodings(from, to);
            // A dry run cannot measure stray keys in a closed slot. An assumed size could refuse a harmless repair.
            self.tally(from, slots, 0, &Purpose::Repair { is_importer, room });
        }
    }

    fn tally(&mut self, from: &Status, slots: &[u16], average: u64, purpose: &Purpose) {
        let is_measured = purpose.is_measured();
        let fitting = KEYS_PER_LIST * from.slots.len() as u64 / from.keys().max(1);
        let per_task = match is_measured {
            true => fitting.clamp(1, MAX_SLOTS_PER_LIST) as usize,
            false => usize::MAX,
        };
        for slots in slots.chunks(per_task) {
            let tally = Tally {
                purpose: purpose.clone(),
                slots: slots.into(),
                found: alloc::vec![Contents { is_measured, ..Contents::default() }; slots.len()],
                databases: from.databases().iter().map(|(number, _)| *number).collect(),
                average,
                listed: None,
            };
            self.tasks.extend(tally.task(&from.peer));
        }
    }

    pub(crate) fn tallied(&mut self, peer: &Peer, mut tally: Tally, replies: &[Value]) -> Result<Vec<Task>, Obstacle> {
        let (counts, mut listed) = match tally.listed.take() {
            Some((counts, mut listed)) => {
                self.require_measured(peer, replies)?;
                listed.record(replies);
                (counts, listed)
            }
            None => {
                let (counts, lists) = replies.split_at(tally.slots.len().min(replies.len()));
                let database = tally.databases.last().copied().unwrap_or(0);
                let is_importer = matches!(tally.purpose, Purpose::Repair { is_importer: true, .. });
                let listed = Measurement::new(lists, tally.average, database, is_importer, self.key_size_limit());
                (numbers(counts).collect(), listed)
            }
        };
        if let Some(query) = listed.query() {
            tally.listed = Some((counts, listed));
            return Ok(Vec::from([Task::new(peer, query, Kind::Tally(tally.into()))]));
        }
        // Before there is a plan, all slots are only weighed.
        if !(tally.is_for_plan() && (self.is_atomic || self.plan.is_none())) {
            listed
                .keys
                .iter()
                .flatten()
                .try_for_each(|key| self.require_movable(&peer.address, key))?;
        }
        tally.add_database(&counts, &listed.keys);
        if !tally.databases.is_empty() {
            return Ok(Vec::from_iter(tally.task(peer)));
        }
        match tally.purpose {
            Purpose::Plan { .. } => {
                self.has_progressed = true;
                self.inventory.slots.extend(tally.slots.into_iter().zip(tally.found));
            }
            Purpose::Repair { room, .. } => self.repair_tallied(room.as_ref(), &tally.found)?,
        }
        Ok(Vec::new())
    }

    fn repair_tallied(&mut self, room: Option<&Room>, found: &[Contents]) -> Result<(), Obstacle> {
        if let Some(room) = room {
            let bytes = found.iter().map(|slot| slot.bytes).fold(0, u64::saturating_add);
            let largest = found.iter().map(|slot| slot.largest).max().unwrap_or(0);
            self.require_room_in_open_slots(room, bytes, largest)?;
            if self.is_read_only() {
                self.take_room(room, bytes);
            }
        }
        // A real run measures again before each retry, which must not put off its timeout.
        self.has_progressed |= self.is_read_only();
        Ok(())
    }

    fn require_measured(&mut self, peer: &Peer, replies: &[Value]) -> Result<(), Obstacle> {
        if replies
            .iter()
            .any(|reply| is_error_with(reply, "NOPERM") || is_error_with(reply, "unknown command"))
        {
            let harm = "refuses MEMORY USAGE, so a large key could cause a failover or evictions";
            self.take_risk(Risk::LargeKeys, &peer.address, harm, "grant +memory|usage")?;
        }
        Ok(())
    }
}

/// Returns the memory that keys take on a receiver.
pub(crate) fn stored_size(keys: &[Key]) -> u64 {
    keys.iter().fold(0, |sum, key| {
        sum.saturating_add(key.size).saturating_add(TABLE_BYTES_PER_KEY)
    })
}
