//! Hellos that were no news. Everybody tells the same every two seconds, over every server: nearly all that a sentinel hears.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::fmt;

use super::server::{Millis, Sentinel};
use crate::hash::{Pinned, Text};

/// The most bytes of a hello that is kept.
const LONGEST: usize = 256;

/// In how many places one is looked for.
const PLACES: usize = 4;

/// Hellos that changed nothing, so that they need not be read again while nothing else has changed. It says nothing that the rest
/// of a state does not say: it counts in no comparison, and neither copies nor what is written down have it.
#[derive(Default)]
pub(super) struct Heard {
    /// As many as a power of two.
    entries: Vec<Option<Entry>>,
}

struct Entry {
    hash: u64,
    payload: Box<[u8]>,
    /// How often the configuration had changed.
    changes: u64,
    /// Whose it is, by place and serial number; None for one's own.
    sender: Option<(usize, u64)>,
}

impl Sentinel {
    /// Whether that hello was no news and is none. Its sender was heard then.
    pub(super) fn heard_before(&mut self, payload: &[u8], now: Millis) -> bool {
        let entries = &self.heard.entries;
        if entries.is_empty() {
            return false;
        }
        let hash = hash(payload);
        let found = places(hash, entries.len()).find_map(|place| {
            let entry = entries[place].as_ref()?;
            (entry.hash == hash && *entry.payload == *payload).then_some(entry)
        });
        let Some(entry) = found.filter(|entry| entry.changes == self.changes()) else {
            return false;
        };
        if let Some((sender, serial)) = entry.sender {
            let sender = &mut self.instances[sender];
            if sender.serial != serial {
                return false;
            }
            sender.peer.last_hello = now;
        }
        true
    }

    /// That hello was no news: one's own, or that of an entry.
    pub(super) fn remember_hello(&mut self, payload: &[u8], sender: Option<usize>) {
        // Whoever wants to know why something is ignored is told each time.
        if self.config.trace || payload.len() > LONGEST {
            return;
        }
        let (changes, hash) = (self.changes(), hash(payload));
        let enough = (2 * self.instances.len()).next_power_of_two().max(PLACES);
        let entries = &mut self.heard.entries;
        if entries.len() < enough {
            entries.clear();
            entries.resize_with(enough, || None);
        }
        let is_free = |place: &usize| {
            let entry = entries[*place].as_ref();
            entry.is_none_or(|entry| entry.changes != changes || entry.hash == hash)
        };
        let mut all = places(hash, entries.len());
        let place = all.clone().find(is_free).or(all.next()).unwrap_or(0);
        entries[place] = Some(Entry {
            hash,
            payload: payload.into(),
            changes,
            sender: sender.map(|index| (index, self.instances[index].serial)),
        });
    }
}

/// Where one of that hash may be.
fn places(hash: u64, len: usize) -> impl Iterator<Item = usize> + Clone {
    // The upper bits are the better ones.
    let first = (hash >> 32) as usize;
    (first..first + PLACES).map(move |place| place & (len - 1))
}

/// Of the beginning, which says who speaks, and of the end, which says of whom. All else is compared.
fn hash(payload: &[u8]) -> u64 {
    let end = payload.len().saturating_sub(3 * 8);
    let (first, last) = (payload.as_chunks::<8>().0, payload[end..].as_chunks::<8>().0);
    let words = first.iter().take(3).chain(last);
    words.fold(0, |hash: u64, word| {
        (hash.rotate_left(23) ^ u64::from_le_bytes(*word)).wrapping_mul(0x9e37_79b9_7f4a_7c15)
    })
}

impl Clone for Heard {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl PartialEq for Heard {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Heard {}

impl fmt::Debug for Heard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Heard")
    }
}

impl Pinned for Heard {
    fn write(&self, text: &mut Text) {
        text.token("Heard");
    }
}
