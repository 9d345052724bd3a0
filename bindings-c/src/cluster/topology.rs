//! From what servers say of a cluster to a map: read, patched, compared, merged.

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

/// What a MOVED changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_moved {
    /// There is no such slot, or the map is full. Nothing changed.
    QUORATE_CLUSTER_MOVED_IGNORED = 0,
    /// Nothing: the map says so already.
    QUORATE_CLUSTER_MOVED_KNOWN = 1,
    /// A replica of the slot's shard is its primary now: a failover, so all slots of the shard went along.
    QUORATE_CLUSTER_MOVED_FAILOVER = 2,
    /// The slot belongs to another shard that is known: a migration.
    QUORATE_CLUSTER_MOVED_MIGRATED = 3,
    /// The slot belongs to a node that was another shard's replica. It makes a shard of its own.
    QUORATE_CLUSTER_MOVED_REPLICA_LEFT = 4,
    /// The slot belongs to a node that was not known. It makes a shard of its own.
    QUORATE_CLUSTER_MOVED_NEW_NODE = 5,
}

/// Reads the `len` bytes of the answer to CLUSTER SLOTS, as they came over the wire; of a value that a decoder gave out,
/// quorate_resp_value_wire says them. `asked` is the node that gave it, which it may leave out. Free the map with
/// quorate_cluster_map_free.
///
/// QUORATE_ERR_REFUSED if the answer is an error, QUORATE_ERR_UNEXPECTED_ANSWER, QUORATE_ERR_SLOT_CLAIMED_TWICE,
/// QUORATE_ERR_TOO_MANY_NODES; the reason, with its place, is written to the `cap` bytes at `error`, ended by NUL, unless that is
/// NULL. QUORATE_ERR_INVALID_ARGUMENT unless the bytes are one whole reply.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_from_slots(
    reply: *const u8,
    len: usize,
    asked: quorate_cluster_address,
    map: *mut *mut quorate_cluster_map,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(map, (error, cap), || {
            let asked = asked.to_core()?;
            of_one_reply(slice(reply, len)?, |reply| SlotMap::from_slots(reply, &asked))
        })
    })
}

/// The same for the answer to CLUSTER SHARDS, which Redis 7.0 has. Failed nodes and shards without slots are in it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_from_shards(
    reply: *const u8,
    len: usize,
    asked: quorate_cluster_address,
    map: *mut *mut quorate_cluster_map,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(map, (error, cap), || {
            let asked = asked.to_core()?;
            of_one_reply(slice(reply, len)?, |reply| SlotMap::from_shards(reply, &asked))
        })
    })
}

/// The same for the `len` bytes of text that CLUSTER NODES is answered with, and that nodes keep in nodes.conf: the string itself,
/// not its wire form. It alone tells config epochs, by which maps are merged.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_from_nodes(
    text: *const u8,
    len: usize,
    asked: quorate_cluster_address,
    map: *mut *mut quorate_cluster_map,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(map, (error, cap), || {
            Ok(SlotMap::from_nodes(slice(text, len)?, &asked.to_core()?))
        })
    })
}

/// Takes in that `slot` is served at `address`, as a MOVED says, as far as one slot tells about the others. `moved`, unless it is
/// NULL, becomes what that changed. What the map handed out is gone.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_apply_moved(
    map: *mut quorate_cluster_map,
    slot: u32,
    address: quorate_cluster_address,
    moved: *mut quorate_cluster_moved,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it, for both.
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
            // SAFETY: the caller's contract.
            unsafe { put(moved, outcome) }?;
        }
        Ok(QUORATE_OK)
    })
}

/// Appends to `buffer` what changed since `old`, as a JSON array in one line. Each change has a `kind`: "slots", with the `slots` from
/// `start` to `end`, whose they were (`from`) and are (`to`), and `why` ("failover", "migration", "assigned", "unassigned"); "joined" and
/// "left", with a `node`; "role", "health" and "address", with what the node has now.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_diff(
    map: *const quorate_cluster_map,
    old: *const quorate_cluster_map,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it, for all.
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

/// Changes as a JSON array in one line, with the names that JavaScript has for them.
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
        // The core's enum may grow; the binding is built with the core it was written for.
        other => json::value(other),
    });
    json::text(&shown.collect::<Vec<_>>())
}

/// Copies the maps of the caller.
///
/// # Safety
/// As [`slice`], and as [`Handle::get`] for each.
unsafe fn read_maps(maps: *const *const quorate_cluster_map, count: usize) -> Result<Vec<SlotMap>, quorate_status> {
    // SAFETY: the caller's contract, for all.
    let maps = unsafe { slice(maps, count) }?.iter();
    // SAFETY: the caller's contract.
    maps.map(|&map| unsafe { quorate_cluster_map::get(map) }.map(|map| map.machine().inner.clone()))
        .collect()
}

/// Merges what several nodes say, slot by slot, as nodes themselves do: a slot belongs to whoever claims it at the highest config
/// epoch, which only quorate_cluster_map_from_nodes tells. How many nodes say something is of no account. Free the merged map with
/// quorate_cluster_map_free.
///
/// `disputed` and `outdated`, unless they are NULL, become how many slots two nodes claim at one epoch (the cluster settles it by
/// itself), and of how many an older map said something else.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_merge(
    maps: *const *const quorate_cluster_map,
    count: usize,
    merged: *mut *mut quorate_cluster_map,
    disputed: *mut usize,
    outdated: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let maps = unsafe { read_maps(maps, count) }?;
        if merged.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        let found = SlotMap::merge(&maps);
        for (out, slots) in [(disputed, found.disputed), (outdated, found.outdated)] {
            if !out.is_null() {
                // SAFETY: the caller's contract.
                unsafe { put(out, slots.len()) }?;
            }
        }
        // SAFETY: the caller's contract.
        unsafe { put(merged, quorate_cluster_map::of(found.map).open()) }?;
        Ok(QUORATE_OK)
    })
}

/// Which of several maps clients of Valkey GLIDE's kind would take: the one that came most often, if it came in a fifth of the
/// answers. It looks at no epoch; quorate_cluster_map_merge does. `last_try` is 0 if asking again is possible, so that a tie is an
/// error. `chosen` becomes its place.
///
/// QUORATE_ERR_NO_VIEWS, QUORATE_ERR_VIEWS_TIED, QUORATE_ERR_VIEWS_TOO_RARE; the reason is written to the `cap` bytes at `error`,
/// ended by NUL, unless that is NULL.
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
        // SAFETY: the caller's contract, as the header says it.
        let maps = unsafe { read_maps(maps, count) }?;
        let place = SlotMap::plurality(&maps, last_try != 0)
            // SAFETY: the caller's contract.
            .map_err(|failed| unsafe { write_error(&failed, Coded::code(&failed), error, cap) })?;
        // SAFETY: the caller's contract.
        unsafe { put(chosen, place) }?;
        Ok(QUORATE_OK)
    })
}
