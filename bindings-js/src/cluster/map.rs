//! The slot map. The wrapper copies its table once, and each node on first access.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::cluster::{Address, SlotMap, TopologyError};
use quorate::resp::{Decoder, Value, View};
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;

use super::error::or_report_plain;
use crate::marshal::Arguments;
use crate::{error, exchange, json};

/// The index that means "none", as in the core.
const NONE: u16 = u16::MAX;

/// A slot map.
#[wasm_bindgen]
#[derive(Clone, Default)]
pub struct RawSlotMap {
    pub(super) map: SlotMap,
}

/// Parses the reply to `CLUSTER SLOTS` (0), `SHARDS` (1) or `NODES` (2). The inbox holds the queried host, then the
/// reply.
#[wasm_bindgen]
pub fn slot_map_of(format: u8, len: usize, port: u16) -> Option<RawSlotMap> {
    let map = Arguments::read(len, |arguments| {
        let queried = Address::new(arguments.text(), port);
        let answer = arguments.rest();
        let map = match format {
            0 => reply(answer, |reply| SlotMap::from_slots(reply, &queried))?,
            1 => reply(answer, |reply| SlotMap::from_shards(reply, &queried))?,
            _ => SlotMap::from_nodes(answer, &queried),
        };
        or_report_plain(map, TopologyError::code)
    })?;
    Some(RawSlotMap { map })
}

/// Decodes one RESP value, or reports the error.
pub(super) fn value(bytes: &[u8]) -> Option<Value> {
    reply(bytes, |reply| reply.to_value())
}

/// Decodes one RESP value and calls `read` with a view of it, or reports the error.
fn reply<T>(bytes: &[u8], read: impl FnOnce(View<'_>) -> T) -> Option<T> {
    let mut decoder = Decoder::default();
    decoder.feed(bytes);
    match decoder.poll() {
        Ok(Some(view)) => Some(read(view)),
        Ok(None) => {
            error::report_plain(
                "unexpected_answer",
                &"reply: expected a complete reply, found only part of one",
            );
            None
        }
        Err(error) => {
            error::report_protocol(&error);
            None
        }
    }
}

/// An index of 65535 means none. Results other than a single number are written to the outbox as JSON.
#[wasm_bindgen]
impl RawSlotMap {
    #[wasm_bindgen(constructor)]
    pub fn new() -> Self {
        Self::default()
    }

    pub fn copy(&self) -> RawSlotMap {
        self.clone()
    }

    /// Returns the address of the table that has each slot's shard index as a `u16`.
    pub fn table(&self) -> *const u16 {
        self.map.table().as_ptr()
    }

    pub fn nodes(&self) -> usize {
        self.map.nodes().len()
    }

    pub fn node(&self, index: u16) {
        write_json(&self.map.node(index));
    }

    pub fn shards(&self) -> usize {
        self.map.shards().len()
    }

    pub fn shard(&self, index: u16) {
        write_json(&self.map.shards().get(usize::from(index)));
    }

    /// The inbox holds the host.
    pub fn find_address(&self, len: usize, port: u16) -> u16 {
        let address = address(len, port);
        self.map.find_address(&address).unwrap_or(NONE)
    }

    /// The inbox holds the node ID.
    pub fn find_id(&self, len: usize) -> u16 {
        let index = exchange::read(len, |id| self.map.find_id(std::str::from_utf8(id).unwrap_or_default()));
        index.unwrap_or(NONE)
    }

    pub fn shard_of_node(&self, node: u16) -> u16 {
        self.map.shard_of_node(node).unwrap_or(NONE)
    }

    pub fn open_slots(&self) {
        write_json(&self.map.open_slots());
    }

    pub fn ranges(&self) {
        write_json(&self.map.ranges());
    }

    pub fn coverage(&self) {
        write_json(&self.map.coverage());
    }

    /// The inbox holds the host.
    pub fn apply_moved(&mut self, slot: u16, len: usize, port: u16) {
        write_json(&self.map.apply_moved(slot, &address(len, port)));
    }

    pub fn diff(&self, old: &RawSlotMap) {
        write_json(&self.map.diff(&old.map));
    }
}

/// The slot maps that several nodes reported.
#[wasm_bindgen]
#[derive(Default)]
pub struct RawViews {
    pub(super) views: Vec<SlotMap>,
}

#[wasm_bindgen]
impl RawViews {
    #[wasm_bindgen(constructor)]
    pub fn new() -> Self {
        Self::default()
    }

    pub fn push(&mut self, view: &RawSlotMap) {
        self.views.push(view.map.clone());
    }

    /// Returns the merged map, and writes the disputed and the outdated slots to the outbox.
    pub fn merge(&self) -> RawSlotMap {
        let merged = SlotMap::merge(&self.views);
        write_json(&(&merged.disputed, &merged.outdated));
        RawSlotMap { map: merged.map }
    }

    /// Returns the index of the most frequent view, or reports that there is none.
    pub fn plurality(&self, last_try: bool) -> Option<usize> {
        or_report_plain(
            SlotMap::plurality(&self.views, last_try),
            quorate::cluster::NoPlurality::code,
        )
    }
}

/// Returns the address with this port and the host in the inbox.
pub(super) fn address(len: usize, port: u16) -> Address {
    exchange::read(len, |host| Address::new(String::from_utf8_lossy(host), port))
}

pub(super) fn write_json(value: &impl Serialize) {
    exchange::set_outbox(json::text(value, "kind").into_bytes());
}
