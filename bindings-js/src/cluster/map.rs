//! The slot map. The facade copies its table once, and its nodes one by one as they are looked at.
#![allow(missing_docs, reason = "each does what the core's method of its name does")]

use quorate::cluster::{Address, SlotMap, TopologyError};
use quorate::resp::{Decoder, Value, View};
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;

use super::error::plain;
use crate::parts::Arguments;
use crate::{error, exchange, json};

/// No place: the core's too.
const NONE: u16 = u16::MAX;

/// A map.
#[wasm_bindgen]
#[derive(Clone, Default)]
pub struct RawSlotMap {
    pub(super) map: SlotMap,
}

/// Reads the answer to `CLUSTER SLOTS` (0), `SHARDS` (1) or `NODES` (2). The inbox is the host that was asked, and the answer.
#[wasm_bindgen]
pub fn slot_map_of(format: u8, len: usize, port: u16) -> Option<RawSlotMap> {
    let map = Arguments::read(len, |arguments| {
        let asked = Address::new(arguments.text(), port);
        let answer = arguments.rest();
        let map = match format {
            0 => reply(answer, |reply| SlotMap::from_slots(reply, &asked))?,
            1 => reply(answer, |reply| SlotMap::from_shards(reply, &asked))?,
            _ => SlotMap::from_nodes(answer, &asked),
        };
        plain(map, TopologyError::code)
    })?;
    Some(RawSlotMap { map })
}

/// The value that bytes of the wire are; if they are none, why is reported.
pub(super) fn value(bytes: &[u8]) -> Option<Value> {
    reply(bytes, |reply| reply.to_value())
}

/// Reads from the reply that bytes of the wire are, where it lies.
fn reply<T>(bytes: &[u8], read: impl FnOnce(View<'_>) -> T) -> Option<T> {
    let mut decoder = Decoder::default();
    decoder.feed(bytes);
    match decoder.poll() {
        Ok(Some(view)) => Some(read(view)),
        Ok(None) => {
            error::report_plain("unexpected_answer", &"reply: expected a whole one, found its beginning");
            None
        }
        Err(error) => {
            error::report_protocol(&error);
            None
        }
    }
}

/// Places are 65535 for none. What has more than one number is left as JSON.
#[wasm_bindgen]
impl RawSlotMap {
    #[wasm_bindgen(constructor)]
    pub fn new() -> Self {
        Self::default()
    }

    pub fn copy(&self) -> RawSlotMap {
        self.clone()
    }

    /// Where the shards of the slots are: two bytes each.
    pub fn table(&self) -> *const u16 {
        self.map.table().as_ptr()
    }

    pub fn nodes(&self) -> usize {
        self.map.nodes().len()
    }

    pub fn node(&self, place: u16) {
        leave(&self.map.node(place));
    }

    pub fn shards(&self) -> usize {
        self.map.shards().len()
    }

    pub fn shard(&self, place: u16) {
        leave(&self.map.shards().get(usize::from(place)));
    }

    /// The inbox is the host.
    pub fn find_address(&self, len: usize, port: u16) -> u16 {
        let address = address(len, port);
        self.map.find_address(&address).unwrap_or(NONE)
    }

    /// The inbox is the id.
    pub fn find_id(&self, len: usize) -> u16 {
        let place = exchange::read(len, |id| self.map.find_id(std::str::from_utf8(id).unwrap_or_default()));
        place.unwrap_or(NONE)
    }

    pub fn shard_of_node(&self, node: u16) -> u16 {
        self.map.shard_of_node(node).unwrap_or(NONE)
    }

    pub fn open_slots(&self) {
        leave(&self.map.open_slots());
    }

    pub fn ranges(&self) {
        leave(&self.map.ranges());
    }

    pub fn coverage(&self) {
        leave(&self.map.coverage());
    }

    /// The inbox is the host.
    pub fn apply_moved(&mut self, slot: u16, len: usize, port: u16) {
        leave(&self.map.apply_moved(slot, &address(len, port)));
    }

    pub fn diff(&self, old: &RawSlotMap) {
        leave(&self.map.diff(&old.map));
    }
}

/// Views of several nodes.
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

    /// Leaves the slots that are disputed, and those that are outdated.
    pub fn merge(&self) -> RawSlotMap {
        let merged = SlotMap::merge(&self.views);
        leave(&(&merged.disputed, &merged.outdated));
        RawSlotMap { map: merged.map }
    }

    /// Nothing, with an error reported, if there is none.
    pub fn plurality(&self, last_try: bool) -> Option<usize> {
        plain(
            SlotMap::plurality(&self.views, last_try),
            quorate::cluster::NoPlurality::code,
        )
    }
}

/// An address whose host is in the inbox.
pub(super) fn address(len: usize, port: u16) -> Address {
    exchange::read(len, |host| Address::new(String::from_utf8_lossy(host), port))
}

pub(super) fn leave(value: &impl Serialize) {
    exchange::leave(json::text(value, "kind").into_bytes());
}
