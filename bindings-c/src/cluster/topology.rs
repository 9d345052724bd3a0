//! Parsing, updating, comparing and merging slot maps.

use core::ffi::c_char;

use quorate::cluster::{Change, Moved, NoPlurality, SlotMap, TopologyError};
use serde_json::json;

use super::address::quorate_cluster_address;
use super::map::quorate_cluster_map;
use crate::boundary;
use crate::bytes::{quorate_buffer, slice};
use crate::error::*;
use crate::handle::{Handle, put};
use crate::json;
use crate::machine::{Coded, MachineHandle, coded, make};
use crate::resp::reply::of_one_reply;
use crate::text::write_error;

coded!(TopologyError, NoPlurality);

/// {@core cluster::Moved}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_moved {
    QUORATE_CLUSTER_MOVED_IGNORED = 0,
    QUORATE_CLUSTER_MOVED_KNOWN = 1,
    QUORATE_CLUSTER_MOVED_FAILOVER = 2,
    QUORATE_CLUSTER_MOVED_MIGRATED = 3,
    QUORATE_CLUSTER_MOVED_REPLICA_LEFT = 4,
    QUORATE_CLUSTER_MOVED_NEW_NODE = 5,
}

/// {@core cluster::SlotMap::from_slots}
///
/// `reply` has the `len` bytes of the RESP-encoded reply; for a decoded value, get them with quorate_resp_value_wire.
/// Writes the handle to `map`; free it with quorate_cluster_map_free.
///
/// Returns QUORATE_ERR_REFUSED for an error reply, and QUORATE_ERR_UNEXPECTED_ANSWER, QUORATE_ERR_SLOT_CLAIMED_TWICE or
/// QUORATE_ERR_TOO_MANY_NODES for an invalid one. Unless `error` is NULL, the reason and its location are then written
/// to its `cap` bytes, NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT unless the bytes are exactly one reply.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_from_slots(
    reply: *const u8,
    len: usize,
    asked: quorate_cluster_address,
    map: *mut *mut quorate_cluster_map,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `reply` has `len` readable bytes, `asked.host` is NULL or NUL-terminated, `map`
    // is NULL or writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(map, (error, cap), || {
            let asked = asked.to_core()?;
            of_one_reply(slice(reply, len)?, |reply| SlotMap::from_slots(reply, &asked))
        })
    })
}

/// {@core cluster::SlotMap::from_shards}
///
/// The other arguments and the errors are as in quorate_cluster_map_from_slots. Free the map with
/// quorate_cluster_map_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_from_shards(
    reply: *const u8,
    len: usize,
    asked: quorate_cluster_address,
    map: *mut *mut quorate_cluster_map,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `reply` has `len` readable bytes, `asked.host` is NULL or NUL-terminated, `map`
    // is NULL or writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(map, (error, cap), || {
            let asked = asked.to_core()?;
            of_one_reply(slice(reply, len)?, |reply| SlotMap::from_shards(reply, &asked))
        })
    })
}

/// {@core cluster::SlotMap::from_nodes}
///
/// `text` has the `len` bytes of the text itself, not RESP-encoded. Only this format has config epochs, which
/// quorate_cluster_map_merge needs. The other arguments and the errors are as in quorate_cluster_map_from_slots. Free
/// the map with quorate_cluster_map_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_from_nodes(
    text: *const u8,
    len: usize,
    asked: quorate_cluster_address,
    map: *mut *mut quorate_cluster_map,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `text` has `len` readable bytes, `asked.host` is NULL or NUL-terminated, `map`
    // is NULL or writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(map, (error, cap), || {
            Ok(SlotMap::from_nodes(slice(text, len)?, &asked.to_core()?))
        })
    })
}

/// Applies a `MOVED` redirect of `slot` to `address`. A failover also moves the shard's other slots. Unless `moved` is
/// NULL, it receives the kind of change. This invalidates all views of the map.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_apply_moved(
    map: *mut quorate_cluster_map,
    slot: u32,
    address: quorate_cluster_address,
    moved: *mut quorate_cluster_moved,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `map` is NULL or a live handle, and `address.host` is NULL or
        // NUL-terminated.
        let (map, address) = unsafe { (quorate_cluster_map::get_mut(map)?, address.to_core()?) };
        let map = map.machine_mut();
        map.views.take();
        let outcome = match map.inner.apply_moved(u16::try_from(slot).unwrap_or(u16::MAX), &address) {
            Moved::Known => quorate_cluster_moved::QUORATE_CLUSTER_MOVED_KNOWN,
            Moved::Failover => quorate_cluster_moved::QUORATE_CLUSTER_MOVED_FAILOVER,
            Moved::Migrated => quorate_cluster_moved::QUORATE_CLUSTER_MOVED_MIGRATED,
            Moved::ReplicaLeft => quorate_cluster_moved::QUORATE_CLUSTER_MOVED_REPLICA_LEFT,
            Moved::NewNode => quorate_cluster_moved::QUORATE_CLUSTER_MOVED_NEW_NODE,
            Moved::Ignored => quorate_cluster_moved::QUORATE_CLUSTER_MOVED_IGNORED,
            _ => quorate_cluster_moved::QUORATE_CLUSTER_MOVED_IGNORED,
        };
        if !moved.is_null() {
            // SAFETY: the header requires that `moved` is NULL or writable.
            unsafe { put(moved, outcome) }?;
        }
        Ok(QUORATE_OK)
    })
}

/// Appends to `buffer` the changes from `old` to `map`, as a JSON array on one line. Each change has a `kind`:
///
/// - "slots": the `slots` from `start` to `end` passed from the owner `from` to `to`. `why` is "failover", "migration",
///   "assigned" or "unassigned".
/// - "joined" or "left": the `node` was added or removed.
/// - "role" or "health": the `node` has a new `role` or `health`.
/// - "address": the address of the `node` changed from `from` to `to`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_diff(
    map: *const quorate_cluster_map,
    old: *const quorate_cluster_map,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `map`, `old` and `buffer` are NULL or live handles.
        let (map, old, buffer) = unsafe {
            (
                quorate_cluster_map::get(map)?,
                quorate_cluster_map::get(old)?,
                quorate_buffer::get_mut(buffer)?,
            )
        };
        let changes = map.machine().inner.diff(&old.machine().inner);
        buffer.bytes.extend(changes_text(&changes).into_bytes());
        Ok(QUORATE_OK)
    })
}

/// Formats changes as a JSON array on one line, with the same names as in JavaScript.
pub(super) fn changes_text(changes: &[Change]) -> String {
    let shown = changes.iter().map(|change| match change {
        Change::Slots { slots, from, to, why } => {
            json!({"kind": "slots", "slots": slots, "from": from, "to": to, "why": json::value(why)})
        }
        Change::Joined(node) => json!({"kind": "joined", "node": node}),
        Change::Left(node) => json!({"kind": "left", "node": node}),
        Change::Role { node, role } => json!({"kind": "role", "node": node, "role": json::value(role)}),
        Change::Health { node, health } => json!({"kind": "health", "node": node, "health": json::value(health)}),
        Change::Address { node, from, to } => json!({"kind": "address", "node": node, "from": from, "to": to}),
        // The core's enum is non-exhaustive, but the binding is always built with a matching core.
        other => json::value(other),
    });
    json::text(&shown.collect::<Vec<_>>())
}

/// Copies an array of maps.
///
/// # Safety
/// `maps` has `count` readable pointers, each NULL or a live handle.
unsafe fn read_maps(maps: *const *const quorate_cluster_map, count: usize) -> Result<Vec<SlotMap>, quorate_status> {
    // SAFETY: the caller guarantees that `maps` has `count` readable pointers.
    let maps = unsafe { slice(maps, count) }?.iter();
    // SAFETY: the caller guarantees that each map is NULL or a live handle.
    maps.map(|&map| unsafe { quorate_cluster_map::get(map) }.map(|map| map.machine().inner.clone()))
        .collect()
}

/// Merges the `count` maps at `maps` slot by slot, as the nodes themselves do. A slot belongs to the node that claims
/// it with the highest config epoch; the number of maps that agree is irrelevant. Only quorate_cluster_map_from_nodes
/// provides epochs, and a missing one counts as 0. Writes the handle to `merged`; free it with
/// quorate_cluster_map_free.
///
/// Unless it is NULL, `disputed` receives the number of slots that two nodes claim with the same epoch, which the
/// cluster resolves itself. Likewise, `outdated` receives the number for which a map names a different owner with a
/// lower epoch.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_merge(
    maps: *const *const quorate_cluster_map,
    count: usize,
    merged: *mut *mut quorate_cluster_map,
    disputed: *mut usize,
    outdated: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `maps` has `count` handles, each NULL or live.
        let maps = unsafe { read_maps(maps, count) }?;
        if merged.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        let found = SlotMap::merge(&maps);
        for (out, slots) in [(disputed, found.disputed), (outdated, found.outdated)] {
            if !out.is_null() {
                // SAFETY: the header requires that `disputed` and `outdated` are NULL or writable.
                unsafe { put(out, slots.len()) }?;
            }
        }
        // SAFETY: the header requires that `merged` is NULL or writable.
        unsafe { put(merged, quorate_cluster_map::of(found.map).open()) }?;
        Ok(QUORATE_OK)
    })
}

/// Chooses one of the `count` maps at `maps` by plurality vote, as clients such as Valkey GLIDE do, and writes its
/// index to `chosen`. The most frequent map wins if it makes up at least a fifth of them. Unlike
/// quorate_cluster_map_merge, this ignores epochs.
///
/// In a tie, the map that covers the most slots wins if there are fewer than three maps or `last_try` is non-zero.
/// Otherwise a tie is an error, and the caller should query the nodes again.
///
/// Returns QUORATE_ERR_NO_VIEWS, QUORATE_ERR_VIEWS_TIED or QUORATE_ERR_VIEWS_TOO_RARE if no map wins. Unless `error` is
/// NULL, the reason is then written to its `cap` bytes, NUL-terminated.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_plurality(
    maps: *const *const quorate_cluster_map,
    count: usize,
    last_try: u8,
    chosen: *mut usize,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `maps` has `count` handles, each NULL or live.
        let maps = unsafe { read_maps(maps, count) }?;
        let index = SlotMap::plurality(&maps, last_try != 0)
            // SAFETY: the header requires that `error` is NULL or has `cap` writable bytes.
            .map_err(|failed| unsafe { write_error(&failed, Coded::code(&failed), error, cap) })?;
        // SAFETY: the header requires that `chosen` is NULL or writable.
        unsafe { put(chosen, index) }?;
        Ok(QUORATE_OK)
    })
}
