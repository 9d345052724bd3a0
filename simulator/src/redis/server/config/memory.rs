//! Estimates the memory of guests' keys, and compares it with `maxmemory`. No key is ever evicted.

use quorate::saved;

use crate::base::time::Time;
use crate::redis::keyspace::Entry;
use crate::redis::server::{Condition, Redis};

/// The bytes that a key costs beyond its name and its value: about a dictionary entry and an object header.
const KEY_OVERHEAD: u64 = 48;
/// About the memory of a server without keys.
pub(crate) const STARTUP_MEMORY: u64 = 1 << 20;

/// The last measurement. It reads all keys, so it is repeated only after a tick, or when writes may have changed it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Memory {
    is_full: bool,
    /// The bytes that may be written before the next measurement.
    headroom: u64,
}

impl Memory {
    pub(crate) fn invalidate(&mut self) {
        self.headroom = 0;
    }

    pub(crate) fn note_write(&mut self, args: &[&[u8]]) {
        let bytes: u64 = args.iter().map(|arg| KEY_OVERHEAD + arg.len() as u64).sum();
        self.headroom = self.headroom.saturating_sub(bytes.max(1));
    }
}

impl Redis {
    /// Call this before a command. As in Redis, the result holds for a whole transaction or script.
    pub(crate) fn measure_memory(&mut self, now: Time) {
        let limit = match &self.process {
            Some(process) if process.admin.memory.headroom == 0 => process.admin.options.max_memory,
            _ => return,
        };
        let used = if limit == 0 {
            0
        } else {
            STARTUP_MEMORY + self.dataset_size(now).1
        };
        if let Some(process) = &mut self.process {
            process.admin.memory = Memory {
                is_full: used > limit,
                headroom: limit.saturating_sub(used).max(1),
            };
        }
    }

    /// Returns false on a replica, because of `replica-ignore-maxmemory`.
    pub(crate) fn is_out_of_memory(&self, now: Time) -> bool {
        self.process.as_ref().is_some_and(|process| {
            (process.admin.memory.is_full || process.is(Condition::OutOfMemory, now)) && process.server.is_primary()
        })
    }

    /// Returns the number of guests' keys and their size in bytes.
    pub(crate) fn dataset_size(&self, now: Time) -> (u64, u64) {
        let entries = self.data.tables.keys().flat_map(|number| self.entries(*number, now));
        entries.fold((0, 0), |(keys, bytes), (key, entry)| {
            (keys + 1, bytes + size_of_key(key, entry))
        })
    }

    pub(crate) fn entries(&self, database: u8, now: Time) -> impl Iterator<Item = (&[u8], &Entry)> {
        let date = self.date_ms(now).cast_signed();
        let table = self.data.tables.get(&database);
        let entries = table.into_iter().flat_map(|table| table.iter());
        entries
            .filter(move |(_, entry)| entry.is_live(date))
            .map(|(key, entry)| (&key[..], entry))
    }
}

/// Estimates a key's memory from its size in a snapshot, which is the same on all platforms.
pub(crate) fn size_of_key(key: &[u8], entry: &Entry) -> u64 {
    KEY_OVERHEAD + key.len() as u64 + saved::encode(entry).len() as u64
}
