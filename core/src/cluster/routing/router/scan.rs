//! `SCAN` of a whole cluster, one node after the other. The cursor that callers see is the node's own, and behind it in 14 bits a slot that the node
//! serves; so it is still of use when the map is another.

use alloc::collections::BTreeSet;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::request::Request;
use crate::cluster::SLOTS;
use crate::cluster::address::number;
use crate::cluster::map::SlotMap;
use crate::resp::Value;

const SLOT_BITS: u32 = SLOTS.trailing_zeros();

/// A request for the next part of a scan. What is no cursor goes out as it is, and is refused by whoever gets it.
pub(super) fn request(mut argv: Vec<Vec<u8>>) -> Request {
    let cursor = argv.get(1).and_then(|cursor| number::<u64>(cursor));
    let slot = (cursor.unwrap_or(0) & u64::from(SLOTS - 1)) as u16;
    if let (Some(cursor), Some(place)) = (cursor, argv.get_mut(1)) {
        *place = (cursor >> SLOT_BITS).to_string().into_bytes();
    }
    let mut request = Request::new(alloc::vec![argv], true, Some(slot));
    *request.scan = true;
    request
}

/// Returns the cluster's cursor for a node's cursor and a slot of that node.
pub(crate) fn cursor(node_cursor: u64, slot: u16) -> u64 {
    node_cursor << SLOT_BITS | u64::from(slot)
}

/// Returns the cursor at which the scan of a cursor's node began.
#[cfg(feature = "client")]
pub(crate) fn restart_cursor(cursor: &[u8]) -> u64 {
    number::<u64>(cursor).unwrap_or(0) & u64::from(SLOTS - 1)
}

/// The slot itself, or the next that somebody serves.
pub(super) fn served(map: &SlotMap, slot: u16) -> u16 {
    let ranges = map.ranges();
    let next = ranges.iter().find(|range| *range.slots.end() >= slot);
    next.map_or(slot, |range| slot.max(*range.slots.start()))
}

/// The reply of the node that serves `slot`, with the cursor that goes on from there: at the same node, or at the next. 0 is the end.
pub(super) fn reply(reply: Value, slot: u16, map: &SlotMap) -> Value {
    let Value::Array(mut items) = reply else {
        return reply;
    };
    let own = items.first().and_then(Value::as_bytes).and_then(number::<u64>);
    // Nodes count their buckets: a table would need 2^50 of them for more.
    let next = match own {
        Some(0) => next_node(map, slot).map(u64::from).unwrap_or(0),
        Some(own) => cursor(own, slot),
        None => return Value::Array(items),
    };
    if let Some(place) = items.first_mut() {
        *place = Value::bulk(next.to_string());
    }
    Value::Array(items)
}

/// Where the next node begins. Each is known by the first of its slots, and was passed if that is no more than `slot`.
fn next_node(map: &SlotMap, slot: u16) -> Option<u16> {
    let mut seen = BTreeSet::new();
    let ranges = map.ranges();
    let mut first = ranges.iter().filter(|range| seen.insert(range.shard));
    first
        .find(|range| *range.slots.start() > slot)
        .map(|range| *range.slots.start())
}
