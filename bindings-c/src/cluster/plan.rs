//! Which nodes a command goes to, and what becomes of their replies.

use core::ffi::c_char;
use core::ptr::null;

use quorate::cluster::{MergeError, Plan, PlanError, ReadPolicy, ReadRouter, SlotMap, merge, plan};
use quorate::resp::encode_command;

use super::address::quorate_cluster_address;
use super::map::{quorate_cluster_map, quorate_cluster_map_node, viewed};
use crate::boundary;
use crate::bytes::{checked, quorate_bytes, slice};
use crate::error::*;
use crate::handle::{Handle, put, put_list};
use crate::lifecycle::lifecycle;
use crate::machine::{Coded, Machine, MachineHandle, coded, machine, make, update};
use crate::resp::reply::{Kept, one_reply, quorate_resp_reply};
use crate::text::{Texts, read, write_error};

coded!(PlanError, MergeError);

/// Which node of a shard reads go to. Whoever reads from replicas may read what is out of date, and has to say READONLY to them once
/// a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_read_policy {
    /// The primary alone.
    QUORATE_CLUSTER_READ_PRIMARY = 0,
    /// The replicas in turn; the primary if there is none.
    QUORATE_CLUSTER_READ_ROUND_ROBIN_REPLICAS = 1,
    /// All nodes in turn.
    QUORATE_CLUSTER_READ_ROUND_ROBIN = 2,
    /// Any replica; the primary if there is none.
    QUORATE_CLUSTER_READ_RANDOM_REPLICA = 3,
    /// Any node.
    QUORATE_CLUSTER_READ_RANDOM = 4,
    /// The node that answers soonest, of those that were measured; those that were not come first, so that they are.
    QUORATE_CLUSTER_READ_LOWEST_LATENCY = 5,
    /// The replicas of a zone in turn, then those of others, then the primary.
    QUORATE_CLUSTER_READ_ZONE = 6,
    /// The replicas of a zone in turn, then its primary, then the replicas of others, then the primary.
    QUORATE_CLUSTER_READ_ZONE_WITH_PRIMARY = 7,
}

/// Reads a policy of the caller's; `zone` is looked at only where it matters.
///
/// # Safety
/// As [`read`], for the zone.
pub(super) unsafe fn read_policy(policy: u32, zone: *const c_char) -> Result<ReadPolicy, quorate_status> {
    // SAFETY: the caller's contract.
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

/// Chooses nodes for reads, by one policy. The same seed and questions give the same choices.
pub struct quorate_cluster_read_router(Machine<ReadRouter, ()>);
machine!(quorate_cluster_read_router(ReadRouter, ()), b"Qreadrt\x01");
lifecycle!(quorate_cluster_read_router: free);

/// Makes one that goes by that quorate_cluster_read_policy. `zone` is the name of a zone where the policy has one, and may else be
/// NULL; `seed` decides what is random. Free it with quorate_cluster_read_router_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_read_router_new(
    policy: u32,
    zone: *const c_char,
    seed: u64,
    reads: *mut *mut quorate_cluster_read_router,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(reads, (core::ptr::null_mut(), 0), || {
            Ok(Ok::<_, PlanError>(ReadRouter::new(read_policy(policy, zone)?, seed)))
        })
    })
}

/// Takes in how long the node of that id took to answer, for QUORATE_CLUSTER_READ_LOWEST_LATENCY.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_read_router_measured(
    reads: *mut quorate_cluster_read_router,
    id: *const c_char,
    microseconds: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let id = read(id)?;
        update(reads, |reads| reads.measured(id, microseconds))
    })
}

/// The node that the next read of a slot goes to, a view of `map`. NULL if nobody who serves it can be reached, or on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_read_router_choose(
    reads: *mut quorate_cluster_read_router,
    map: *const quorate_cluster_map,
    slot: u32,
) -> *const quorate_cluster_map_node {
    boundary::guard(|| {
        // SAFETY: the caller's contract, as the header says it, for both.
        let (Ok(reads), Ok((map, views))) = (unsafe { (quorate_cluster_read_router::get_mut(reads), viewed(map)) })
        else {
            return null();
        };
        let shard = u16::try_from(slot).ok().and_then(|slot| map.shard_for_slot(slot));
        let node = shard.and_then(|shard| reads.machine_mut().inner.choose(map, shard));
        node.map_or(null(), |node| views.node(node))
    })
}

/// What one node gets of a command.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_part {
    /// Which node.
    pub node: quorate_cluster_address,
    /// The command as it goes over the wire, with the arguments of this part alone. In memory, that of the next part follows.
    pub wire: quorate_bytes,
    /// Which arguments, by their places in the whole command, in order; its name is the first.
    pub arguments: *const u32,
    /// How many.
    pub argument_count: usize,
    /// Which of the command's keys these are, counted from 0.
    pub keys: *const u32,
    /// How many.
    pub key_count: usize,
    /// The slot of its keys; -1 if it has none.
    pub slot: i32,
}

/// Where a command goes: its keys' slots, its tips and the map decide. What it hands out is valid until it is freed, but for merged
/// replies.
///
///     quorate_cluster_plan_new(args, count, map, NULL, &plan, NULL, 0);             // MGET of three keys
///     quorate_cluster_plan_parts(plan, &parts, &part_count);
///     for (i = 0; i < part_count; i++) write_to(&parts[i].node, &parts[i].wire);
///     quorate_cluster_plan_merge(plan, replies, part_count, &reply, NULL, 0);       // one reply, in the order of the keys
pub struct quorate_cluster_plan(Machine<Planned, Kept>);
machine!(quorate_cluster_plan(Planned, Kept), b"Qplanof\x01");
lifecycle!(quorate_cluster_plan: free);

/// A plan, and what its parts point to.
pub(crate) struct Planned {
    plan: Plan,
    parts: Vec<quorate_cluster_part>,
    _texts: Texts,
    _wire: Vec<u8>,
}

/// Plans where a command of `count` arguments at `args` goes. Reads go where `reads` says, to primaries if it is NULL. Free the plan
/// with quorate_cluster_plan_free.
///
/// A command whose tips allow it is split by slot, even where one node serves several of them, because the server takes keys of one
/// slot only. What is split is not atomic any more.
///
/// QUORATE_ERR_CROSS_SLOT if it cannot be split, QUORATE_ERR_SLOT_UNSERVED, QUORATE_ERR_NO_NODES, and as quorate_cluster_keys_of; the
/// reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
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
    // SAFETY: the caller's contract, as the header says it.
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
            encode_command(&part.argv(args), &mut wire);
            ends.push(wire.len());
        }
        // Parts for one node stand together, so its address is written once.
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

/// Who gets what: `count` parts. Those for one node stand together, and so do their bytes: they can leave in one write.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_plan_parts(
    plan: *const quorate_cluster_plan,
    parts: *mut *const quorate_cluster_part,
    count: *mut usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { put_list(parts, count, &quorate_cluster_plan::get(plan)?.machine().inner.parts) })
}

/// Makes one reply of those of the plan's parts, `count` of them in their order, each as the bytes of its wire form; `data` is NULL
/// of a node that did not answer. The command's tips say how. The reply is valid until the next merge of that plan.
///
/// QUORATE_ERR_PARTS_FAILED if some parts failed (what the others did is done), QUORATE_ERR_WRONG_REPLY_COUNT,
/// QUORATE_ERR_UNEXPECTED_REPLY; the reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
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
        // SAFETY: the caller's contract, as the header says it, for both.
        let (plan, replies) = unsafe { (quorate_cluster_plan::get_mut(plan)?, slice(replies, count)?) };
        if reply.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        let read = |reply: &quorate_bytes| match reply.data.is_null() {
            true => Ok(None),
            // SAFETY: the caller's contract.
            false => one_reply(unsafe { slice(reply.data, reply.len) }?).map(Some),
        };
        let replies = replies.iter().map(read).collect::<Result<_, quorate_status>>()?;
        let plan = plan.machine_mut();
        let merged = merge(&plan.inner.plan, replies)
            // SAFETY: the caller's contract.
            .map_err(|failed| unsafe { write_error(&failed, Coded::code(&failed), error, cap) })?;
        // SAFETY: the caller's contract.
        unsafe { put(reply, plan.views.keep(&merged)?) }?;
        Ok(QUORATE_OK)
    })
}
