//! A set of hash slots in the wire format: a bitmap of 2,048 bytes, where slot 0 is the lowest bit of the first byte.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use crate::cluster::SLOTS;

const BYTES: usize = SLOTS as usize / 8;

/// A set of hash slots. Clones share their memory until one of them changes.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct SlotSet(Arc<[u8; BYTES]>);

impl SlotSet {
    /// Creates an empty set.
    pub fn new() -> Self {
        Self(Arc::new([0; BYTES]))
    }

    /// Creates a set from its 2,048-byte wire bitmap.
    pub fn from_bytes(bytes: &[u8; BYTES]) -> Self {
        Self(Arc::new(*bytes))
    }

    /// Returns the 2,048-byte wire bitmap.
    pub fn as_bytes(&self) -> &[u8; BYTES] {
        &self.0
    }

    /// Returns whether the set contains `slot`. Always false for a slot above 16383.
    pub fn contains(&self, slot: u16) -> bool {
        self.0
            .get(usize::from(slot / 8))
            .is_some_and(|byte| byte >> (slot % 8) & 1 == 1)
    }

    /// Adds a slot. Returns false if it was already present, or is above 16383.
    pub fn insert(&mut self, slot: u16) -> bool {
        if slot >= SLOTS || self.contains(slot) {
            return false;
        }
        Arc::make_mut(&mut self.0)[usize::from(slot / 8)] |= 1 << (slot % 8);
        true
    }

    /// Removes a slot. Returns whether it was present.
    pub fn remove(&mut self, slot: u16) -> bool {
        if !self.contains(slot) {
            return false;
        }
        Arc::make_mut(&mut self.0)[usize::from(slot / 8)] &= !(1 << (slot % 8));
        true
    }

    /// Returns the number of slots in the set.
    pub fn len(&self) -> u16 {
        self.0.iter().map(|byte| byte.count_ones() as u16).sum()
    }

    /// Returns whether the set is empty.
    pub fn is_empty(&self) -> bool {
        self.0.iter().all(|byte| *byte == 0)
    }

    /// Iterates over the slots in ascending order.
    pub fn iter(&self) -> impl Iterator<Item = u16> + '_ {
        self.words().flat_map(|(at, mut word)| {
            core::iter::from_fn(move || {
                let lowest = (word != 0).then(|| word.trailing_zeros() as u16)?;
                word &= word - 1;
                Some(at + lowest)
            })
        })
    }

    /// Returns the slots as maximal inclusive ranges `(first, last)`, in ascending order.
    pub fn ranges(&self) -> Vec<(u16, u16)> {
        let mut ranges = Vec::new();
        let mut at = 0;
        while let Some(first) = self.next(at, true) {
            at = self.next(first, false).unwrap_or(SLOTS);
            ranges.push((first, at - 1));
        }
        ranges
    }

    /// Returns the first slot at or after `from` whose membership equals `contained`. Scans 64 slots at a time.
    fn next(&self, from: u16, contained: bool) -> Option<u16> {
        let mut skipped = u64::MAX << (from % 64);
        for (at, word) in self.words().skip(usize::from(from / 64)) {
            let found = if contained { word } else { !word } & skipped;
            if found != 0 {
                return Some(at + found.trailing_zeros() as u16);
            }
            skipped = u64::MAX;
        }
        None
    }

    /// Iterates over the bitmap in 64-bit words, each with the slot number of its lowest bit.
    fn words(&self) -> impl Iterator<Item = (u16, u64)> + '_ {
        let (words, _) = self.0.as_chunks::<8>();
        let words = words.iter().map(|word| u64::from_le_bytes(*word));
        (0..).step_by(64).zip(words)
    }
}

impl Default for SlotSet {
    fn default() -> Self {
        Self::new()
    }
}

impl FromIterator<u16> for SlotSet {
    fn from_iter<I: IntoIterator<Item = u16>>(slots: I) -> Self {
        let mut set = Self::new();
        for slot in slots {
            set.insert(slot);
        }
        set
    }
}

impl fmt::Debug for SlotSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("{")?;
        for (at, (first, last)) in self.ranges().into_iter().enumerate() {
            let comma = if at == 0 { "" } else { ", " };
            match first == last {
                true => write!(f, "{comma}{first}")?,
                false => write!(f, "{comma}{first}-{last}")?,
            }
        }
        f.write_str("}")
    }
}

/// Serializes the set as a list of ranges.
#[cfg(feature = "serde")]
impl serde::Serialize for SlotSet {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.ranges().serialize(serializer)
    }
}

#[cfg(feature = "serde")]
impl<'de> serde::Deserialize<'de> for SlotSet {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let ranges = Vec::<(u16, u16)>::deserialize(deserializer)?;
        let slots = ranges.into_iter().flat_map(|(first, last)| first..=last.min(SLOTS - 1));
        Ok(slots.collect())
    }
}
