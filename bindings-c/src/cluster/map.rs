//! Slot maps.

use core::cell::OnceCell;
use core::ffi::c_char;
use core::ptr::null;

use quorate::cluster::{ClusterNode, Health, NodeRole, OpenWay, SlotMap, key_slot};

use super::address::quorate_cluster_address;
use crate::boundary;
use crate::bytes::slice;
use crate::error::*;
use crate::handle::{Handle, put, put_list};
use crate::lifecycle::lifecycle;
use crate::machine::{MachineHandle, machine};
use crate::text::Texts;

/// A map from hash slots to nodes, as one node reported it or merged from several. Create one with
/// quorate_cluster_map_from_slots, quorate_cluster_map_from_shards or quorate_cluster_map_from_nodes. A lookup is one
/// array access. {@members cluster::SlotMap}
///
///     quorate_cluster_address asked = {"10.0.0.1", 6379};
///     quorate_cluster_map *map;
///     const quorate_cluster_map_node *node;
///     quorate_cluster_map_from_slots(reply, len, asked, &map, NULL, 0);       // the reply to CLUSTER SLOTS
///     node = quorate_cluster_map_node_for_key(map, key, key_len);
///     if (node != NULL) connect_to(node->address.host, node->address.port);
///
/// A map's views are valid until quorate_cluster_map_apply_moved is called on it, or it is freed.
pub struct quorate_cluster_map(crate::machine::Machine<SlotMap, OnceCell<Views>>);
machine!(quorate_cluster_map(SlotMap, OnceCell<Views>), b"Qslotmp\x01");
lifecycle!(quorate_cluster_map: free, clone);

/// {@core cluster::NodeRole}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_role {
    QUORATE_CLUSTER_PRIMARY = 0,
    QUORATE_CLUSTER_REPLICA = 1,
}

/// {@core cluster::Health}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_health {
    QUORATE_CLUSTER_ONLINE = 0,
    QUORATE_CLUSTER_LOADING = 1,
    QUORATE_CLUSTER_SUSPECTED = 2,
    QUORATE_CLUSTER_FAILED = 3,
}

/// {@core cluster::OpenWay}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_way {
    QUORATE_CLUSTER_MIGRATING = 0,
    QUORATE_CLUSTER_IMPORTING = 1,
}

/// {@core cluster::ClusterNode} Strings are NUL-terminated.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_map_node {
    pub id: *const c_char,
    /// The address that clients connect to. Its `host` is NULL if the server does not know it (`?`, `noaddr`).
    pub address: quorate_cluster_address,
    /// {@core} Otherwise NULL.
    pub ip: *const c_char,
    /// {@core} Otherwise NULL.
    pub hostname: *const c_char,
    /// {@core} Otherwise NULL.
    pub zone: *const c_char,
    /// {@core} Otherwise 0.
    pub config_epoch: u64,
    /// {@core} Otherwise 0.
    pub replication_offset: u64,
    pub role: quorate_cluster_role,
    pub health: quorate_cluster_health,
    /// {@core} Otherwise 0.
    pub tls_port: u16,
    /// {@core} Otherwise 0.
    pub bus_port: u16,
    pub myself: bool,
    /// Whether the queried node's bus link to this node is disconnected. Only `CLUSTER NODES` reports it.
    pub unlinked: bool,
}

/// A primary and its replicas.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_shard {
    /// The primary, which serves the shard's slots, or NULL if none is known.
    pub primary: *const quorate_cluster_map_node,
    /// The shard's replicas.
    pub replicas: *const *const quorate_cluster_map_node,
    /// The number of elements in `replicas`.
    pub replica_count: usize,
}

/// A range of consecutive slots that belong to one shard, or are unassigned.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_range {
    /// The owning shard, or NULL if the slots are unassigned.
    pub shard: *const quorate_cluster_shard,
    /// The first slot of the range.
    pub first: u16,
    /// The last slot of the range, inclusive.
    pub last: u16,
}

/// {@core cluster::OpenSlot}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_open_slot {
    /// {@core} NUL-terminated.
    pub peer: *const c_char,
    pub way: quorate_cluster_way,
    pub slot: u16,
}

/// {@core cluster::Coverage}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_coverage {
    pub missing: *const quorate_cluster_range,
    /// The number of elements in `missing`; 0 if every slot is assigned.
    pub missing_count: usize,
    pub assigned: u16,
    pub unserved: u16,
}

/// The storage behind a map's views. Its parts point to each other, so none may be reallocated.
pub(crate) struct Views {
    _texts: Texts,
    nodes: Vec<quorate_cluster_map_node>,
    _replicas: Vec<Vec<*const quorate_cluster_map_node>>,
    shards: Vec<quorate_cluster_shard>,
    ranges: Vec<quorate_cluster_range>,
    open: Vec<quorate_cluster_open_slot>,
    missing: Vec<quorate_cluster_range>,
    assigned: u16,
    unserved: u16,
}

fn node_of(node: &ClusterNode, texts: &mut Texts) -> quorate_cluster_map_node {
    quorate_cluster_map_node {
        id: texts.keep(&node.id),
        address: quorate_cluster_address::of_some(node.address.as_ref(), texts),
        ip: texts.keep_optional(node.ip.as_deref()),
        hostname: texts.keep_optional(node.hostname.as_deref()),
        zone: texts.keep_optional(node.zone.as_deref()),
        config_epoch: node.config_epoch.unwrap_or(0),
        replication_offset: node.replication_offset.unwrap_or(0),
        role: match node.role {
            NodeRole::Primary => quorate_cluster_role::QUORATE_CLUSTER_PRIMARY,
            NodeRole::Replica => quorate_cluster_role::QUORATE_CLUSTER_REPLICA,
        },
        health: match node.health {
            Health::Online => quorate_cluster_health::QUORATE_CLUSTER_ONLINE,
            Health::Loading => quorate_cluster_health::QUORATE_CLUSTER_LOADING,
            Health::Suspected => quorate_cluster_health::QUORATE_CLUSTER_SUSPECTED,
            Health::Failed => quorate_cluster_health::QUORATE_CLUSTER_FAILED,
        },
        tls_port: node.tls_port.unwrap_or(0),
        bus_port: node.bus_port.unwrap_or(0),
        myself: node.myself,
        unlinked: node.linked == Some(false),
    }
}

impl Views {
    fn of(map: &SlotMap) -> Self {
        let mut texts = Texts::default();
        let nodes: Vec<_> = map.nodes().iter().map(|node| node_of(node, &mut texts)).collect();
        let node_view = |node: &u16| nodes.get(usize::from(*node)).map_or(null(), core::ptr::from_ref);
        let replicas: Vec<Vec<_>> = map
            .shards()
            .iter()
            .map(|shard| shard.replicas.iter().map(node_view).collect())
            .collect();
        let shard = |(shard, replicas): (&quorate::cluster::Shard, &Vec<_>)| quorate_cluster_shard {
            primary: shard.primary.as_ref().map_or(null(), node_view),
            replicas: replicas.as_ptr(),
            replica_count: replicas.len(),
        };
        let shards: Vec<_> = map.shards().iter().zip(&replicas).map(shard).collect();
        let range = |shard, first: &u16, last: &u16| quorate_cluster_range {
            shard,
            first: *first,
            last: *last,
        };
        let shard_view = |shard: u16| shards.get(usize::from(shard)).map_or(null(), core::ptr::from_ref);
        let ranges = map.ranges().into_iter();
        let ranges = ranges.map(|of| range(shard_view(of.shard), of.slots.start(), of.slots.end()));
        let open = map.open_slots().iter().map(|open| quorate_cluster_open_slot {
            peer: texts.keep(&open.peer),
            way: match open.way {
                OpenWay::Migrating => quorate_cluster_way::QUORATE_CLUSTER_MIGRATING,
                OpenWay::Importing => quorate_cluster_way::QUORATE_CLUSTER_IMPORTING,
            },
            slot: open.slot,
        });
        let coverage = map.coverage();
        let missing = coverage.missing.iter();
        Self {
            ranges: ranges.collect(),
            open: open.collect(),
            missing: missing.map(|slots| range(null(), slots.start(), slots.end())).collect(),
            assigned: coverage.assigned,
            unserved: coverage.unserved,
            _texts: texts,
            nodes,
            _replicas: replicas,
            shards,
        }
    }

    /// Returns the view of the node with this index, or NULL if it is out of range.
    pub(super) fn node(&self, index: u16) -> *const quorate_cluster_map_node {
        self.nodes.get(usize::from(index)).map_or(null(), core::ptr::from_ref)
    }
}

/// Borrows a map and its views, which are built on first use.
///
/// # Safety
/// `map` is NULL or a live handle that is not changed or freed during `'a`.
pub(super) unsafe fn with_views<'a>(
    map: *const quorate_cluster_map,
) -> Result<(&'a SlotMap, &'a Views), quorate_status> {
    // SAFETY: the caller guarantees that `map` is NULL or a live handle.
    let machine = unsafe { quorate_cluster_map::get(map) }?.machine();
    Ok((&machine.inner, machine.views.get_or_init(|| Views::of(&machine.inner))))
}

/// Returns the shard that serves `slot`, or NULL if there is none.
///
/// # Safety
/// `map` is NULL or a live handle.
unsafe fn shard_of(map: *const quorate_cluster_map, slot: u32) -> *const quorate_cluster_shard {
    // SAFETY: the caller guarantees that `map` is NULL or a live handle.
    let Ok((map, views)) = (unsafe { with_views(map) }) else {
        return null();
    };
    let shard = u16::try_from(slot).ok().and_then(|slot| map.shard_index(slot));
    let shard = shard.and_then(|shard| views.shards.get(usize::from(shard)));
    shard.map_or(null(), core::ptr::from_ref)
}

/// Writes one of a map's view arrays to `list` and `count`.
///
/// # Safety
/// `map` is NULL or a live handle, and `list` and `count` are NULL or writable.
unsafe fn list_of<'a, T: 'a>(
    map: *const quorate_cluster_map,
    (list, count): (*mut *const T, *mut usize),
    choose: impl FnOnce(&'a Views) -> &'a [T],
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `map` is NULL or a live handle, and that the outputs are NULL or writable.
    unsafe { put_list(list, count, choose(with_views(map)?.1)) }
}

/// {@core cluster::SlotMap::new} quorate_cluster_map_apply_moved can fill it. Free it with quorate_cluster_map_free.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_cluster_map_new() -> *mut quorate_cluster_map {
    boundary::guard(|| quorate_cluster_map::of(SlotMap::new()).open())
}

/// Returns the primary that serves the hash slot of a key, the `len` bytes at `key`. The result is a view of `map`.
/// Returns NULL if no primary is known for the slot, or if an argument is invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_node_for_key(
    map: *const quorate_cluster_map,
    key: *const u8,
    len: usize,
) -> *const quorate_cluster_map_node {
    // SAFETY: the header requires that `map` is NULL or a live handle, and `key` has `len` readable bytes.
    boundary::guard(|| unsafe {
        let slot = slice(key, len).map(key_slot);
        slot.map_or(null(), |slot| quorate_cluster_map_node_for_slot(map, slot.into()))
    })
}

/// Returns the primary that serves `slot`, as a view of `map`. Returns NULL if no primary is known for the slot, or if
/// an argument is invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_node_for_slot(
    map: *const quorate_cluster_map,
    slot: u32,
) -> *const quorate_cluster_map_node {
    // SAFETY: the header requires that `map` is NULL or a live handle. The shard is NULL or one of the map's views.
    boundary::guard(|| unsafe { shard_of(map, slot).as_ref() }.map_or(null(), |shard| shard.primary))
}

/// Returns the shard that serves `slot`, as a view of `map`. Returns NULL if the slot is unassigned, or if an argument
/// is invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_shard_for_slot(
    map: *const quorate_cluster_map,
    slot: u32,
) -> *const quorate_cluster_shard {
    // SAFETY: the header requires that `map` is NULL or a live handle.
    boundary::guard(|| unsafe { shard_of(map, slot) })
}

/// Lists all nodes, in the order of the reply. Writes the array, a view of `map`, to `nodes` and its length to `count`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_nodes(
    map: *const quorate_cluster_map,
    nodes: *mut *const quorate_cluster_map_node,
    count: *mut usize,
) -> quorate_status {
    // SAFETY: the header requires that `map` is NULL or a live handle, and `nodes` and `count` are NULL or writable.
    boundary::status(|| unsafe { list_of(map, (nodes, count), |views| &views.nodes) })
}

/// Lists all shards, including those without slots. Writes the array, a view of `map`, to `shards` and its length to
/// `count`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_shards(
    map: *const quorate_cluster_map,
    shards: *mut *const quorate_cluster_shard,
    count: *mut usize,
) -> quorate_status {
    // SAFETY: the header requires that `map` is NULL or a live handle, and `shards` and `count` are NULL or writable.
    boundary::status(|| unsafe { list_of(map, (shards, count), |views| &views.shards) })
}

/// Lists the assigned slots in ascending order, in as few ranges as possible. Writes the array, a view of `map`, to
/// `ranges` and its length to `count`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_ranges(
    map: *const quorate_cluster_map,
    ranges: *mut *const quorate_cluster_range,
    count: *mut usize,
) -> quorate_status {
    // SAFETY: the header requires that `map` is NULL or a live handle, and `ranges` and `count` are NULL or writable.
    boundary::status(|| unsafe { list_of(map, (ranges, count), |views| &views.ranges) })
}

/// Lists the slots that the queried node is migrating or importing. Only `CLUSTER NODES` reports them. Writes the
/// array, a view of `map`, to `slots` and its length to `count`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_open_slots(
    map: *const quorate_cluster_map,
    slots: *mut *const quorate_cluster_open_slot,
    count: *mut usize,
) -> quorate_status {
    // SAFETY: the header requires that `map` is NULL or a live handle, and `slots` and `count` are NULL or writable.
    boundary::status(|| unsafe { list_of(map, (slots, count), |views| &views.open) })
}

/// Writes a summary of the assigned, unassigned and unserved slots to `coverage`. Its `missing` is a view of `map`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_coverage(
    map: *const quorate_cluster_map,
    coverage: *mut quorate_cluster_coverage,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `map` is NULL or a live handle.
        let (_, views) = unsafe { with_views(map) }?;
        let found = quorate_cluster_coverage {
            missing: views.missing.as_ptr(),
            missing_count: views.missing.len(),
            assigned: views.assigned,
            unserved: views.unserved,
        };
        // SAFETY: the header requires that `coverage` is NULL or writable.
        unsafe { put(coverage, found) }?;
        Ok(QUORATE_OK)
    })
}

/// Returns the shard index of each of the QUORATE_CLUSTER_SLOTS slots, as a view of `map`. Each is an index into the
/// array of quorate_cluster_map_shards, or 65,535 for an unassigned slot. Returns NULL if the handle is NULL or
/// invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_table(map: *const quorate_cluster_map) -> *const u16 {
    // SAFETY: the header requires that `map` is NULL or a live handle.
    boundary::guard(|| unsafe { with_views(map) }.map_or(null(), |(map, _)| map.table().as_ptr()))
}
