//! Slot hashing, for keys that are long enough to justify a WebAssembly call.

use quorate::cluster;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::exchange;

/// Returns the hash slot of the key in the inbox.
#[wasm_bindgen]
pub fn key_slot(len: usize) -> u16 {
    exchange::read(len, cluster::key_slot)
}

/// Writes the slots of `count` keys to the outbox, each as a little-endian `u16`. The inbox holds the keys' lengths,
/// each as a `u32`, then the concatenated keys.
#[wasm_bindgen]
pub fn key_slots(count: usize) {
    let slots = exchange::read(usize::MAX, |inbox| {
        let (lengths, mut rest) = inbox.split_at((count * 4).min(inbox.len()));
        let keys: Vec<&[u8]> = lengths
            .as_chunks()
            .0
            .iter()
            .map(|&length| {
                let (key, after) = rest.split_at((u32::from_le_bytes(length) as usize).min(rest.len()));
                rest = after;
                key
            })
            .collect();
        cluster::key_slots(&keys)
    });
    exchange::set_outbox(slots.into_iter().flat_map(u16::to_le_bytes).collect());
}
