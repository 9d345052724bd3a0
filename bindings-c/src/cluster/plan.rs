//! Routing a command to nodes, and merging their replies.

use core::ffi::c_char;
use core::ptr::null;

use quorate::cluster::{MergeError, Plan, PlanError, ReadPolicy, ReadRouter, SlotMap, merge, plan};
use quorate::resp::write_command;

use super::address::quorate_cluster_address;
use super::map::{quorate_cluster_map, quorate_cluster_map_node, with_views};
use crate::boundary;
use crate::bytes::{checked, quorate_bytes, slice};
use crate::error::*;
use crate::handle::{Handle, put, put_list};
use crate::lifecycle::lifecycle;
use crate::machine::{Coded, Machine, MachineHandle, coded, machine, make, update};
use crate::resp::reply::{Kept, one_reply, quorate_resp_reply};
use crate::text::{Texts, read, write_error};

coded!(PlanError, MergeError);

/// {@core cluster::ReadPolicy}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_read_policy {
    QUORATE_CLUSTER_READ_PRIMARY = 0,
    QUORATE_CLUSTER_READ_ROUND_ROBIN_REPLICAS = 1,
    QUORATE_CLUSTER_READ_ROUND_ROBIN = 2,
    QUORATE_CLUSTER_READ_RANDOM_REPLICA = 3,
    QUORATE_CLUSTER_READ_RANDOM = 4,
    QUORATE_CLUSTER_READ_LOWEST_LATENCY = 5,
    /// Read from the replicas in the availability zone `zone` in turn. Fall back to the other replicas, then to the
    /// primary.
    QUORATE_CLUSTER_READ_ZONE = 6,
    /// Read from the replicas in the availability zone `zone` in turn. Fall back to the primary if it is in the zone,
    /// then to the other replicas, then to the primary.
    QUORATE_CLUSTER_READ_ZONE_WITH_PRIMARY = 7,
}

/// Converts a `quorate_cluster_read_policy` that was passed as an integer. Only the zone policies read `zone`.
///
/// # Safety
/// For a zone policy, `zone` is NULL or NUL-terminated.
pub(super) unsafe fn read_policy(policy: u32, zone: *const c_char) -> Result<ReadPolicy, quorate_status> {
    // SAFETY: this runs only for a zone policy, for which the caller guarantees that `zone` is NULL or NUL-terminated.
    let zone = || unsafe { read(zone) }.map(String::from);
    Ok(match policy {
        0 => ReadPolicy::Primary,
        1 => ReadPolicy::RoundRobinReplicas,
        2 => ReadPolicy::RoundRobin,
        3 => ReadPolicy::RandomReplica,
        4 => ReadPolicy::Random,
        5 => ReadPolicy::LowestLatency,
        6 => ReadPolicy::Zone(zone()?),
        7 => ReadPolicy::ZoneWithPrimary(zone()?),
        _ => return Err(QUORATE_ERR_INVALID_ARGUMENT),
    })
}

/// {@core cluster::ReadRouter}
pub struct quorate_cluster_read_router(Machine<ReadRouter, ()>);
machine!(quorate_cluster_read_router(ReadRouter, ()), b"Qreadrt\x01");
lifecycle!(quorate_cluster_read_router: free);

/// {@core cluster::ReadRouter::new} `policy` is a quorate_cluster_read_policy. `zone` names the availability zone for
/// the zone policies, and may otherwise be NULL. Writes the handle to `reads`; free it with
/// quorate_cluster_read_router_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_read_router_new(
    policy: u32,
    zone: *const c_char,
    seed: u64,
    reads: *mut *mut quorate_cluster_read_router,
) -> quorate_status {
    // SAFETY: the header requires that `zone` is NULL or NUL-terminated, and `reads` is NULL or writable.
    boundary::status(|| unsafe {
        make(reads, (core::ptr::null_mut(), 0), || {
            Ok(Ok::<_, PlanError>(ReadRouter::new(read_policy(policy, zone)?, seed)))
        })
    })
}

/// {@core cluster::ReadRouter::measured} Only QUORATE_CLUSTER_READ_LOWEST_LATENCY uses it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_read_router_measured(
    reads: *mut quorate_cluster_read_router,
    id: *const c_char,
    microseconds: u64,
) -> quorate_status {
    // SAFETY: the header requires that `reads` is NULL or a live handle, and `id` is NULL or NUL-terminated.
    boundary::status(|| unsafe {
        let id = read(id)?;
        update(reads, |reads| reads.measured(id, microseconds))
    })
}

/// Chooses the node for the next read of `slot`, and returns it as a view of `map`. Returns NULL if the slot is
/// unassigned, no node of its shard has a known address, or an argument is invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_read_router_choose(
    reads: *mut quorate_cluster_read_router,
    map: *const quorate_cluster_map,
    slot: u32,
) -> *const quorate_cluster_map_node {
    boundary::guard(|| {
        // SAFETY: the header requires that `reads` and `map` are NULL or live handles.
        let (Ok(reads), Ok((map, views))) = (unsafe { (quorate_cluster_read_router::get_mut(reads), with_views(map)) })
        else {
            return null();
        };
        let shard = u16::try_from(slot).ok().and_then(|slot| map.shard_for_slot(slot));
        let node = shard.and_then(|shard| reads.machine_mut().inner.choose(map, shard));
        node.map_or(null(), |node| views.node(node))
    })
}

/// {@core cluster::Part}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_part {
    /// The address of the node to send to.
    pub node: quorate_cluster_address,
    /// This part as a RESP-encoded command. The next part's bytes follow it directly in memory.
    pub wire: quorate_bytes,
    pub arguments: *const u32,
    /// The number of elements in `arguments`.
    pub argument_count: usize,
    pub keys: *const u32,
    /// The number of elements in `keys`.
    pub key_count: usize,
    /// The hash slot of this part's keys, or -1 if it has none.
    pub slot: i32,
}

/// {@core cluster::Plan} Its parts are valid until it is freed.
///
///     quorate_cluster_plan_new(args, count, map, NULL, &plan, NULL, 0);             // MGET of three keys
///     quorate_cluster_plan_parts(plan, &parts, &part_count);
///     for (i = 0; i < part_count; i++) write_to(&parts[i].node, &parts[i].wire);
///     quorate_cluster_plan_merge(plan, replies, part_count, &reply, NULL, 0);       // one reply, in key order
pub struct quorate_cluster_plan(Machine<Planned, Kept>);
machine!(quorate_cluster_plan(Planned, Kept), b"Qplanof\x01");
lifecycle!(quorate_cluster_plan: free);

/// A plan, with the storage behind the views of its parts.
pub(crate) struct Planned {
    plan: Plan,
    parts: Vec<quorate_cluster_part>,
    _texts: Texts,
    _wire: Vec<u8>,
}

/// {@core cluster::plan}
///
/// `args` has `count` arguments, starting with the command's name. If `reads` is NULL, reads go to primaries. Writes
/// the handle to `plan`; free it with quorate_cluster_plan_free.
///
/// Returns QUORATE_ERR_CROSS_SLOT if the command spans slots but cannot be split, QUORATE_ERR_SLOT_UNSERVED or
/// QUORATE_ERR_NO_NODES if it has no node to go to, or an error of quorate_cluster_keys_of. Unless `error` is NULL, the
/// reason is then written to its `cap` bytes, NUL-terminated.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_plan_new(
    args: *const quorate_bytes,
    count: usize,
    map: *const quorate_cluster_map,
    reads: *mut quorate_cluster_read_router,
    plan: *mut *mut quorate_cluster_plan,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `args` has `count` readable views, `map` and `reads` are NULL or live handles,
    // `plan` is NULL or writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(plan, (error, cap), || {
            let (args, map) = (checked(args, count)?, &quorate_cluster_map::get(map)?.machine().inner);
            let mut primary = ReadRouter::default();
            let reads = match reads.is_null() {
                true => &mut primary,
                false => &mut quorate_cluster_read_router::get_mut(reads)?.machine_mut().inner,
            };
            Ok(self::plan(args, map, reads).map(|plan| Planned::of(plan, args, map)))
        })
    })
}

impl Planned {
    fn of<A: AsRef<[u8]>>(plan: Plan, args: &[A], map: &SlotMap) -> Self {
        let (mut texts, mut wire) = (Texts::default(), Vec::new());
        let mut ends = Vec::with_capacity(plan.parts.len());
        for part in &plan.parts {
            write_command(&part.argv(args), &mut wire);
            ends.push(wire.len());
        }
        // Parts for the same node are adjacent, so each address is stored once.
        let mut parts: Vec<quorate_cluster_part> = Vec::with_capacity(plan.parts.len());
        let (mut start, mut last) = (0, None);
        for (part, &end) in plan.parts.iter().zip(&ends) {
            let node = match parts.last().filter(|_| last == Some(part.node)) {
                Some(before) => before.node,
                None => {
                    let address = map.node(part.node).and_then(|node| node.address.as_ref());
                    quorate_cluster_address::of_some(address, &mut texts)
                }
            };
            parts.push(quorate_cluster_part {
                node,
                wire: quorate_bytes::of(&wire[start..end]),
                arguments: part.arguments.as_ptr(),
                argument_count: part.arguments.len(),
                keys: part.keys.as_ptr(),
                key_count: part.keys.len(),
                slot: part.slot.map_or(-1, i32::from),
            });
            (start, last) = (end, Some(part.node));
        }
        Self {
            parts,
            plan,
            _texts: texts,
            _wire: wire,
        }
    }
}

/// Lists the parts of a plan. Writes the array, a view of `plan`, to `parts` and its length to `count`. Parts for the
/// same node are adjacent, and so are their bytes, so they can be sent in one write.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_plan_parts(
    plan: *const quorate_cluster_plan,
    parts: *mut *const quorate_cluster_part,
    count: *mut usize,
) -> quorate_status {
    // SAFETY: the header requires that `plan` is NULL or a live handle, and `parts` and `count` are NULL or writable.
    boundary::status(|| unsafe { put_list(parts, count, &quorate_cluster_plan::get(plan)?.machine().inner.parts) })
}

/// Merges the replies to a plan's parts by the command's response policy, and writes the result to `reply`. `replies`
/// has `count` RESP-encoded replies in the order of the parts, with `data` NULL for a node that did not reply. The
/// result is valid until the next merge with this plan, or until the plan is freed.
///
/// Returns QUORATE_ERR_PARTS_FAILED if some parts failed; the others took effect. Returns QUORATE_ERR_WRONG_REPLY_COUNT
/// if `count` is not the number of parts, or QUORATE_ERR_UNEXPECTED_REPLY for a reply that the policy cannot combine.
/// Unless `error` is NULL, the reason is then written to its `cap` bytes, NUL-terminated.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_plan_merge(
    plan: *mut quorate_cluster_plan,
    replies: *const quorate_bytes,
    count: usize,
    reply: *mut quorate_resp_reply,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `plan` is NULL or a live handle, and `replies` has `count` readable views.
        let (plan, replies) = unsafe { (quorate_cluster_plan::get_mut(plan)?, slice(replies, count)?) };
        if reply.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        let read = |reply: &quorate_bytes| match reply.data.is_null() {
            true => Ok(None),
            // SAFETY: the header requires that each reply's `data` has `len` readable bytes.
            false => one_reply(unsafe { slice(reply.data, reply.len) }?).map(Some),
        };
        let replies = replies.iter().map(read).collect::<Result<_, quorate_status>>()?;
        let plan = plan.machine_mut();
        let merged = merge(&plan.inner.plan, replies)
            // SAFETY: the header requires that `error` is NULL or has `cap` writable bytes.
            .map_err(|failed| unsafe { write_error(&failed, Coded::code(&failed), error, cap) })?;
        // SAFETY: `reply` is not NULL, so the header requires that it is writable.
        unsafe { put(reply, plan.views.keep(&merged)?) }?;
        Ok(QUORATE_OK)
    })
}
