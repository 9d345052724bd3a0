//! Which node serves which slot.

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

/// Which node serves which slot, as one node told it or as several were merged. quorate_cluster_map_from_slots and its like read
/// one; a lookup is one load.
///
///     quorate_cluster_address asked = {"10.0.0.1", 6379};
///     quorate_cluster_map *map;
///     const quorate_cluster_map_node *node;
///     quorate_cluster_map_from_slots(reply, len, asked, &map, NULL, 0);       // what CLUSTER SLOTS was answered
///     node = quorate_cluster_map_node_for_key(map, key, key_len);
///     if (node != NULL) connect_to(node->address.host, node->address.port);
///
/// What a map hands out is valid until quorate_cluster_map_apply_moved changes it, or until it is freed.
pub struct quorate_cluster_map(crate::machine::Machine<SlotMap, OnceCell<Views>>);
machine!(quorate_cluster_map(SlotMap, OnceCell<Views>), b"Qslotmp\x01");
lifecycle!(quorate_cluster_map: free, clone);

/// What a node is for its shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_role {
    /// It serves the slots of its shard.
    QUORATE_CLUSTER_PRIMARY = 0,
    /// It copies the primary.
    QUORATE_CLUSTER_REPLICA = 1,
}

/// How a node does, as the one that was asked sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_health {
    /// Nothing is known against it.
    QUORATE_CLUSTER_ONLINE = 0,
    /// It reads its data, and will be there.
    QUORATE_CLUSTER_LOADING = 1,
    /// The one that was asked cannot reach it (`fail?`).
    QUORATE_CLUSTER_SUSPECTED = 2,
    /// A majority cannot reach it (`fail`).
    QUORATE_CLUSTER_FAILED = 3,
}

/// Which way a slot goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_way {
    /// Away from the node that was asked.
    QUORATE_CLUSTER_MIGRATING = 0,
    /// To the node that was asked.
    QUORATE_CLUSTER_IMPORTING = 1,
}

/// A node, as far as the answer told. CLUSTER NODES tells most. Texts are ended by NUL, and NULL where they were not told.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_map_node {
    /// Its name of 40 hexadecimal digits; "" where a server of before 4.0 did not say it.
    pub id: *const c_char,
    /// Where clients reach it. Its host is NULL where the server does not know.
    pub address: quorate_cluster_address,
    /// Its IP address, where it was told apart from the address.
    pub ip: *const c_char,
    /// Its name in the network, where it was told apart from the address.
    pub hostname: *const c_char,
    /// Its availability zone.
    pub zone: *const c_char,
    /// Its config epoch (a replica's is its primary's). 0 where it was not told: only CLUSTER NODES does.
    pub config_epoch: u64,
    /// How far its replication is. 0 where it was not told: only CLUSTER SHARDS does.
    pub replication_offset: u64,
    /// What it is for its shard.
    pub role: quorate_cluster_role,
    /// How it does.
    pub health: quorate_cluster_health,
    /// The port for clients over TLS, where there is one beside the plain one; else 0.
    pub tls_port: u16,
    /// The port of the cluster bus; 0 where it was not told.
    pub bus_port: u16,
    /// Whether it is the node that was asked. Only CLUSTER NODES tells it.
    pub myself: bool,
    /// Whether the one that was asked is known to have no link to it. Only CLUSTER NODES tells it.
    pub unlinked: bool,
}

/// A primary and its replicas.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_shard {
    /// Who serves its slots; NULL if nobody is known to.
    pub primary: *const quorate_cluster_map_node,
    /// Who copies the primary.
    pub replicas: *const *const quorate_cluster_map_node,
    /// How many.
    pub replica_count: usize,
}

/// Slots, one after the other, that one shard serves, or nobody.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_range {
    /// Whose they are; NULL for nobody's.
    pub shard: *const quorate_cluster_shard,
    /// The first.
    pub first: u16,
    /// The last, which is among them.
    pub last: u16,
}

/// A slot on its way from one node to another.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_open_slot {
    /// The name of the other node. Ended by NUL.
    pub peer: *const c_char,
    /// Whether the node that was asked gives it away.
    pub way: quorate_cluster_way,
    /// Which slot.
    pub slot: u16,
}

/// Which slots are served.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_coverage {
    /// Those that have no shard.
    pub missing: *const quorate_cluster_range,
    /// How many ranges that are; 0 if every slot has a shard.
    pub missing_count: usize,
    /// How many slots have a shard.
    pub assigned: u16,
    /// How many have a shard whose primary failed or is unknown.
    pub unserved: u16,
}

/// What the views of a map point to. They point to each other too, so nothing here moves once it is made.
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
        let place = |node: &u16| nodes.get(usize::from(*node)).map_or(null(), core::ptr::from_ref);
        let replicas: Vec<Vec<_>> = map
            .shards()
            .iter()
            .map(|shard| shard.replicas.iter().map(place).collect())
            .collect();
        let shard = |(shard, replicas): (&quorate::cluster::Shard, &Vec<_>)| quorate_cluster_shard {
            primary: shard.primary.as_ref().map_or(null(), place),
            replicas: replicas.as_ptr(),
            replica_count: replicas.len(),
        };
        let shards: Vec<_> = map.shards().iter().zip(&replicas).map(shard).collect();
        let range = |shard, first: &u16, last: &u16| quorate_cluster_range {
            shard,
            first: *first,
            last: *last,
        };
        let whose = |shard: u16| shards.get(usize::from(shard)).map_or(null(), core::ptr::from_ref);
        let ranges = map.ranges().into_iter();
        let ranges = ranges.map(|of| range(whose(of.shard), of.slots.start(), of.slots.end()));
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

    /// The node at a place of the map.
    pub(super) fn node(&self, place: u16) -> *const quorate_cluster_map_node {
        self.nodes.get(usize::from(place)).map_or(null(), core::ptr::from_ref)
    }
}

/// A map and its views, which are made when they are first asked for.
///
/// # Safety
/// As [`Handle::get`].
pub(super) unsafe fn viewed<'a>(map: *const quorate_cluster_map) -> Result<(&'a SlotMap, &'a Views), quorate_status> {
    // SAFETY: the caller's contract.
    let machine = unsafe { quorate_cluster_map::get(map) }?.machine();
    Ok((&machine.inner, machine.views.get_or_init(|| Views::of(&machine.inner))))
}

/// The shard of a slot; NULL if there is none.
///
/// # Safety
/// As [`Handle::get`].
unsafe fn shard_of(map: *const quorate_cluster_map, slot: u32) -> *const quorate_cluster_shard {
    // SAFETY: the caller's contract.
    let Ok((map, views)) = (unsafe { viewed(map) }) else {
        return null();
    };
    let shard = u16::try_from(slot).ok().and_then(|slot| map.shard_index(slot));
    let shard = shard.and_then(|shard| views.shards.get(usize::from(shard)));
    shard.map_or(null(), core::ptr::from_ref)
}

/// Hands out one list of a map's views.
///
/// # Safety
/// As [`Handle::get`]; `list` and `count` are NULL or writable.
unsafe fn list_of<'a, T: 'a>(
    map: *const quorate_cluster_map,
    (list, count): (*mut *const T, *mut usize),
    choose: impl FnOnce(&'a Views) -> &'a [T],
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller's contract.
    unsafe { put_list(list, count, choose(viewed(map)?.1)) }
}

/// Makes a map of no nodes, which quorate_cluster_map_apply_moved can fill. Free it with quorate_cluster_map_free.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_cluster_map_new() -> *mut quorate_cluster_map {
    boundary::guard(|| quorate_cluster_map::of(SlotMap::new()).open())
}

/// The node that serves the slot of a key. NULL if nobody is known to, or on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_node_for_key(
    map: *const quorate_cluster_map,
    key: *const u8,
    len: usize,
) -> *const quorate_cluster_map_node {
    // SAFETY: the caller's contract, as the header says it.
    boundary::guard(|| unsafe {
        let slot = slice(key, len).map(key_slot);
        slot.map_or(null(), |slot| quorate_cluster_map_node_for_slot(map, slot.into()))
    })
}

/// The node that serves a slot. NULL if nobody is known to, or on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_node_for_slot(
    map: *const quorate_cluster_map,
    slot: u32,
) -> *const quorate_cluster_map_node {
    // SAFETY: the caller's contract, as the header says it; what a shard of ours points to lives as long as the map.
    boundary::guard(|| unsafe { shard_of(map, slot).as_ref() }.map_or(null(), |shard| shard.primary))
}

/// The shard that serves a slot. NULL if there is none, or on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_shard_for_slot(
    map: *const quorate_cluster_map,
    slot: u32,
) -> *const quorate_cluster_shard {
    // SAFETY: the caller's contract, as the header says it.
    boundary::guard(|| unsafe { shard_of(map, slot) })
}

/// The nodes, in the order in which they were told: `count` of them.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_nodes(
    map: *const quorate_cluster_map,
    nodes: *mut *const quorate_cluster_map_node,
    count: *mut usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { list_of(map, (nodes, count), |views| &views.nodes) })
}

/// The shards, those without slots too: `count` of them.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_shards(
    map: *const quorate_cluster_map,
    shards: *mut *const quorate_cluster_shard,
    count: *mut usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { list_of(map, (shards, count), |views| &views.shards) })
}

/// The slots that have a shard, in order, in as few ranges as there are: `count` of them.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_ranges(
    map: *const quorate_cluster_map,
    ranges: *mut *const quorate_cluster_range,
    count: *mut usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { list_of(map, (ranges, count), |views| &views.ranges) })
}

/// The slots on their way, as the node that was asked told of itself: `count` of them. Only CLUSTER NODES tells them.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_open_slots(
    map: *const quorate_cluster_map,
    slots: *mut *const quorate_cluster_open_slot,
    count: *mut usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { list_of(map, (slots, count), |views| &views.open) })
}

/// Which slots are served, and which are not.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_coverage(
    map: *const quorate_cluster_map,
    coverage: *mut quorate_cluster_coverage,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let (_, views) = unsafe { viewed(map) }?;
        let found = quorate_cluster_coverage {
            missing: views.missing.as_ptr(),
            missing_count: views.missing.len(),
            assigned: views.assigned,
            unserved: views.unserved,
        };
        // SAFETY: the caller's contract.
        unsafe { put(coverage, found) }?;
        Ok(QUORATE_OK)
    })
}

/// The shard of each of the QUORATE_CLUSTER_SLOTS slots, as a place in quorate_cluster_map_shards; 65,535 for nobody's. NULL on
/// misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_map_table(map: *const quorate_cluster_map) -> *const u16 {
    // SAFETY: the caller's contract, as the header says it.
    boundary::guard(|| unsafe { viewed(map) }.map_or(null(), |(map, _)| map.table().as_ptr()))
}
