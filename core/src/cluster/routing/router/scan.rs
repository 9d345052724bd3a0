//! Cluster-wide `SCAN`, one node after another. The caller's cursor is the node's cursor shifted left by 14 bits, which
//! hold a slot that the node serves. So it remains usable when the map changes.

use alloc::collections::BTreeSet;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::request::Request;
use crate::cluster::SLOTS;
use crate::cluster::map::SlotMap;
use crate::resp::Value;
use crate::text::number;

const SLOT_BITS: u32 = SLOTS.trailing_zeros();

/// Builds the request for the next step of a scan. An invalid cursor is sent unchanged, for the server to reject.
pub(super) fn request(mut argv: Vec<Vec<u8>>) -> Request {
    let cursor = argv.get(1).and_then(|cursor| number::<u64>(cursor));
    let slot = (cursor.unwrap_or(0) & u64::from(SLOTS - 1)) as u16;
    if let (Some(cursor), Some(field)) = (cursor, argv.get_mut(1)) {
        *field = (cursor >> SLOT_BITS).to_string().into_bytes();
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

/// Returns `slot` if it is assigned, otherwise the next assigned slot, if there is one.
pub(super) fn served(map: &SlotMap, slot: u16) -> u16 {
    let ranges = map.ranges();
    let next = ranges.iter().find(|range| *range.slots.end() >= slot);
    next.map_or(slot, |range| slot.max(*range.slots.start()))
}

/// Replaces the cursor in the reply of the node that serves `slot` with a cluster cursor. It continues on the same node
/// or the next one, and is 0 at the end.
pub(super) fn reply(reply: Value, slot: u16, map: &SlotMap) -> Value {
    let Value::Array(mut items) = reply else {
        return reply;
    };
    let own = items.first().and_then(Value::as_bytes).and_then(number::<u64>);
    // A node's cursor is a bucket index, so it only overflows for a table with more than 2^50 buckets.
    let next = match own {
        Some(0) => next_node(map, slot).map(u64::from).unwrap_or(0),
        Some(own) => cursor(own, slot),
        None => return Value::Array(items),
    };
    if let Some(field) = items.first_mut() {
        *field = Value::bulk(next.to_string());
    }
    Value::Array(items)
}

/// Returns the first slot of the next shard. Shards are scanned in the order of their first slots, so those that start
/// at or before `slot` are done.
fn next_node(map: &SlotMap, slot: u16) -> Option<u16> {
    let mut seen = BTreeSet::new();
    let ranges = map.ranges();
    let mut first = ranges.iter().filter(|range| seen.insert(range.shard));
    first
        .find(|range| *range.slots.start() > slot)
        .map(|range| *range.slots.start())
}
