//! A cache of hello messages that changed nothing. Every sentinel repeats its hello every two seconds through every
//! server, so such messages are nearly all of a sentinel's input.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::fmt;

use crate::sentinel::machine::{Millis, Sentinel};

/// The maximum size of a cached hello, in bytes.
const MAX_PAYLOAD_LEN: usize = 256;

/// The number of slots that a lookup probes.
const PROBED_SLOTS: usize = 4;

/// Hellos that changed nothing, and need not be parsed again until the configuration changes. The cache holds no
/// information of its own: comparisons ignore it, and clones and saved states omit it.
#[derive(Default)]
pub(crate) struct HelloCache {
    /// A hash table whose length is a power of two.
    entries: Vec<Option<Entry>>,
}

struct Entry {
    hash: u64,
    payload: Box<[u8]>,
    /// The number of configuration changes when the entry was stored.
    changes: u64,
    /// The sender's index and serial number, or `None` for this sentinel's own hello.
    sender: Option<(usize, u64)>,
}

impl Sentinel {
    /// Returns whether this hello is cached and still changes nothing. If so, updates its sender's `last_hello`.
    pub(crate) fn check_hello_cache(&mut self, payload: &[u8], now: Millis) -> bool {
        let entries = &self.hello_cache.entries;
        if entries.is_empty() {
            return false;
        }
        let hash = hash(payload);
        let found = slots(hash, entries.len()).find_map(|slot| {
            let entry = entries[slot].as_ref()?;
            (entry.hash == hash && *entry.payload == *payload).then_some(entry)
        });
        let Some(entry) = found.filter(|entry| entry.changes == self.outbox.changes) else {
            return false;
        };
        if let Some((sender, serial)) = entry.sender {
            if !self.instances.exists(sender, serial) {
                return false;
            }
            self.instances[sender].record_hello(now);
        }
        true
    }

    /// Caches a hello that changed nothing. `sender` is `None` for this sentinel's own hello.
    pub(crate) fn cache_hello(&mut self, payload: &[u8], sender: Option<usize>) {
        // With tracing on, every ignored hello must produce its trace.
        if self.config.trace || payload.len() > MAX_PAYLOAD_LEN {
            return;
        }
        let (changes, hash) = (self.outbox.changes, hash(payload));
        let capacity = (2 * self.instances.all.len()).next_power_of_two().max(PROBED_SLOTS);
        let entries = &mut self.hello_cache.entries;
        if entries.len() < capacity {
            entries.clear();
            entries.resize_with(capacity, || None);
        }
        let is_free = |slot: &usize| {
            let entry = entries[*slot].as_ref();
            entry.is_none_or(|entry| entry.changes != changes || entry.hash == hash)
        };
        let mut all = slots(hash, entries.len());
        let slot = all.clone().find(is_free).or(all.next()).unwrap_or(0);
        entries[slot] = Some(Entry {
            hash,
            payload: payload.into(),
            changes,
            sender: sender.map(|index| (index, self.instances[index].serial)),
        });
    }
}

/// Returns the slots to probe for `hash`.
fn slots(hash: u64, len: usize) -> impl Iterator<Item = usize> + Clone {
    // The upper bits are better mixed.
    let first = (hash >> 32) as usize;
    (first..first + PROBED_SLOTS).map(move |slot| slot & (len - 1))
}

/// Hashes only the start, which identifies the sender, and the end, which identifies the master. Lookups compare the
/// whole payload.
fn hash(payload: &[u8]) -> u64 {
    let end = payload.len().saturating_sub(3 * 8);
    let (first, last) = (payload.as_chunks::<8>().0, payload[end..].as_chunks::<8>().0);
    let words = first.iter().take(3).chain(last);
    words.fold(0, |hash: u64, word| {
        (hash.rotate_left(23) ^ u64::from_le_bytes(*word)).wrapping_mul(0x9e37_79b9_7f4a_7c15)
    })
}

impl Clone for HelloCache {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl PartialEq for HelloCache {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for HelloCache {}

impl fmt::Debug for HelloCache {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("HelloCache")
    }
}
