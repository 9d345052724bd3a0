//! What a cluster's administrator does, as steps: create a cluster, move slots, balance them, and fix it.

use core::ffi::c_char;
use core::ptr::{null, null_mut};

use quorate::cluster::planning::{
    self, Balance, FixOptions, Meeting, NodeSlots, PlanningError, Servers, SlotMove, Step,
};
use quorate::cluster::{ClusterNode, SLOTS, SlotMap};
use quorate::resp::encode_command;

use super::address::quorate_cluster_address;
use super::map::quorate_cluster_map;
use crate::boundary;
use crate::bytes::{each, quorate_bytes, slice};
use crate::error::*;
use crate::handle::{Handle, put};
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, MachineHandle, coded, machine, make, update, write_view};
use crate::resp::reply::of_one_reply;
use crate::text::{Texts, read};

coded!(PlanningError);

/// Steps of a plan, to be carried out in order; each is over when its reply is there. quorate_cluster_create, _reshard, _rebalance,
/// _move_slot and _fix make them, as redis-cli --cluster would go about it.
///
///     quorate_cluster_reshard(map, 100, id, NULL, 0, &steps, NULL, 0);
///     while (quorate_cluster_steps_next(steps, &step) == QUORATE_OK) puts(step.text);
///     quorate_cluster_steps_free(steps);
pub struct quorate_cluster_steps(Machine<std::vec::IntoIter<Step>, Next>);
machine!(quorate_cluster_steps(std::vec::IntoIter<Step>, Next), b"Qsteps\x00\x01");
lifecycle!(quorate_cluster_steps: free);

/// What is to be done in a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_step_kind {
    /// What a newer core knows and this header does not.
    QUORATE_CLUSTER_STEP_UNLISTED = 0,
    /// Send `wire` to `node`. The reply must be no error.
    /// One error is harmless: "Please use SETSLOT only with ..." to SETSLOT ... NODE id, if the node is now a replica of that very id.
    /// It gave away its last slot. From any other replica it means a failover, and going on deletes keys.
    QUORATE_CLUSTER_STEP_COMMAND = 1,
    /// Move all keys of `slot` from `node` to `to`, in database 0: ask `node` for CLUSTER GETKEYSINSLOT slot 10, send it MIGRATE with them,
    /// until it has none left.
    /// BUSYKEY means that an earlier MIGRATE timed out and left a key on both nodes. Keep the copy that clients see. Ask the
    /// sender EXISTS key. On 1, migrate that key with REPLACE. On MOVED, send it ASKING and DEL key.
    QUORATE_CLUSTER_STEP_MIGRATE_KEYS = 2,
    /// Wait until all `nodes` tell the same of who serves which slot.
    QUORATE_CLUSTER_STEP_AWAIT_AGREEMENT = 3,
    /// Wait until each of `nodes`, which are primaries, has heard which config epochs the others have, and no two have the same (CLUSTER
    /// NODES, the seventh field). That takes at most about half of cluster-node-timeout. Without it a node may lose a slot that it has
    /// just been given, and the keys with it.
    QUORATE_CLUSTER_STEP_AWAIT_EPOCHS = 4,
    /// Move all keys of `slot` from `node` to `to`, in as many databases as quorate_cluster_steps_databases says: SELECT each, from 0 on, on
    /// a connection to `node`, then do there as in QUORATE_CLUSTER_STEP_MIGRATE_KEYS, with the database's number in MIGRATE. Only
    /// quorate_cluster_steps_with_databases makes it.
    QUORATE_CLUSTER_STEP_MIGRATE_KEYS_IN_DATABASES = 5,
    /// Send `wire` to `node` again and again, until quorate_cluster_migration_over says of the reply that it is so. Only
    /// quorate_cluster_migrate makes it.
    QUORATE_CLUSTER_STEP_AWAIT_MIGRATION = 6,
}

use quorate_cluster_step_kind::*;

/// One step. Its views are valid until the next one is asked for, or until the steps are freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_step {
    /// What is to be done, and which of the others say something.
    pub kind: quorate_cluster_step_kind,
    /// Who gets the command, or has the keys.
    pub node: quorate_cluster_address,
    /// Who gets the keys.
    pub to: quorate_cluster_address,
    /// The command as it goes over the wire.
    pub wire: quorate_bytes,
    /// The nodes that are waited for.
    pub nodes: *const quorate_cluster_address,
    /// How many.
    pub node_count: usize,
    /// The step in words, such as "10.0.0.1:6379 CLUSTER SETSLOT 5 STABLE". Ended by NUL.
    pub text: *const c_char,
    /// Whose keys move.
    pub slot: u16,
}

/// What the views of the latest step point to.
#[derive(Default)]
pub(crate) struct Next {
    texts: Texts,
    nodes: Vec<quorate_cluster_address>,
    wire: Vec<u8>,
    databases: u32,
}

impl Next {
    fn keep(&mut self, step: &Step) -> quorate_cluster_step {
        let texts = &mut self.texts;
        texts.clear();
        self.wire.clear();
        self.databases = 0;
        let words = |argv: &[Vec<u8>]| String::from_utf8_lossy(&argv.join(&b' ')).into_owned();
        let (kind, node, to, slot, nodes, text) = match step {
            Step::Command { node, argv } => {
                encode_command(&argv.iter().map(Vec::as_slice).collect::<Vec<_>>(), &mut self.wire);
                let text = format!("{node} {}", words(argv));
                (QUORATE_CLUSTER_STEP_COMMAND, Some(node), None, 0, &[][..], text)
            }
            Step::MigrateKeys { slot, from, to } => {
                let text = format!("{from} gives its keys of slot {slot} to {to}");
                (
                    QUORATE_CLUSTER_STEP_MIGRATE_KEYS,
                    Some(from),
                    Some(to),
                    *slot,
                    &[][..],
                    text,
                )
            }
            Step::AwaitAgreement { nodes } => {
                let text = format!("{} nodes agree", nodes.len());
                (QUORATE_CLUSTER_STEP_AWAIT_AGREEMENT, None, None, 0, &nodes[..], text)
            }
            Step::AwaitEpochs { nodes } => {
                let text = format!("{} nodes know each other's epochs", nodes.len());
                (QUORATE_CLUSTER_STEP_AWAIT_EPOCHS, None, None, 0, &nodes[..], text)
            }
            Step::MigrateKeysInDatabases {
                slot,
                databases,
                from,
                to,
            } => {
                self.databases = *databases;
                let text = format!("{from} gives its keys of slot {slot} in {databases} databases to {to}");
                let kind = QUORATE_CLUSTER_STEP_MIGRATE_KEYS_IN_DATABASES;
                (kind, Some(from), Some(to), *slot, &[][..], text)
            }
            Step::AwaitMigration { node, argv } => {
                encode_command(&argv.iter().map(Vec::as_slice).collect::<Vec<_>>(), &mut self.wire);
                let text = format!("{node} has moved its slots");
                (QUORATE_CLUSTER_STEP_AWAIT_MIGRATION, Some(node), None, 0, &[][..], text)
            }
            // The core's enum may grow; the binding is built with the core it was written for.
            _ => (QUORATE_CLUSTER_STEP_UNLISTED, None, None, 0, &[][..], String::new()),
        };
        let node = quorate_cluster_address::of_some(node, texts);
        let to = quorate_cluster_address::of_some(to, texts);
        self.nodes = nodes
            .iter()
            .map(|node| quorate_cluster_address::of(node, texts))
            .collect();
        quorate_cluster_step {
            kind,
            node,
            to,
            wire: quorate_bytes::of(&self.wire),
            nodes: self.nodes.as_ptr(),
            node_count: self.nodes.len(),
            text: texts.keep(&text),
            slot,
        }
    }
}

/// Gives the next step. QUORATE_END, and `step` is left alone, behind the last.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_steps_next(
    steps: *mut quorate_cluster_steps,
    step: *mut quorate_cluster_step,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let status = write_view(steps, step, |steps, next| steps.next().map(|step| next.keep(&step)))?;
        Ok(if status == QUORATE_NOTHING { QUORATE_END } else { status })
    })
}

/// Fits the steps that are still to come to a cluster of so many databases: what CONFIG GET cluster-databases says, and 1 where that says
/// nothing. Call it before the first quorate_cluster_steps_next.
///
/// Without it a plan moves database 0, and the old owner refuses to give up a slot that has keys in another. Unless the number is 1, the old owner
/// is told first, so the two nodes redirect clients to each other until the next step. For a repair, use quorate_cluster_fix_with_databases.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_steps_with_databases(
    steps: *mut quorate_cluster_steps,
    databases: u32,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        update(steps, |steps| {
            *steps = planning::with_databases(steps.collect(), databases).into_iter();
        })
    })
}

/// Adds two steps to each move of a slot, between its keys and the target's claim: a QUORATE_CLUSTER_STEP_AWAIT_AGREEMENT of both nodes,
/// and a command that fails unless the source still owns the slot. Without them, a failover of the source during the plan can delete the
/// slot's keys. Call it on the steps of quorate_cluster_reshard, _rebalance or _move_slot, before the first quorate_cluster_steps_next.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_steps_with_owner_checks(steps: *mut quorate_cluster_steps) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        update(steps, |steps| {
            *steps = planning::with_owner_checks(steps.collect()).into_iter();
        })
    })
}

/// In how many databases the latest step moves keys; 0 if it is no QUORATE_CLUSTER_STEP_MIGRATE_KEYS_IN_DATABASES, and on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_steps_databases(steps: *const quorate_cluster_steps) -> u32 {
    // SAFETY: the caller's contract, as the header says it.
    boundary::guard(|| unsafe { quorate_cluster_steps::get(steps) }.map_or(0, |steps| steps.machine().views.databases))
}

/// Plans a cluster of `count` new nodes, with so many replicas for each primary: hosts take turns in being given primaries, and
/// replicas go to other hosts than their primary's, as far as there are some. `ids` are the nodes' names, as CLUSTER MYID says them;
/// `seed` decides what is random. Free the steps with quorate_cluster_steps_free.
///
/// QUORATE_ERR_TOO_FEW_PRIMARIES, QUORATE_ERR_NODE_TWICE, QUORATE_ERR_INVALID_NODES; the reason is written to the `cap` bytes at `error`,
/// ended by NUL, unless that is NULL. If the first node has a host name or sets cluster-port, use quorate_cluster_create_meeting_at.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_create(
    nodes: *const quorate_cluster_address,
    ids: *const *const c_char,
    count: usize,
    replicas: usize,
    seed: u64,
    steps: *mut *mut quorate_cluster_steps,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: both functions have the same contract for these pointers.
    boundary::status(|| {
        Ok(unsafe {
            quorate_cluster_create_meeting_at(nodes, ids, count, replicas, seed, null(), 0, steps, error, cap)
        })
    })
}

/// As quorate_cluster_create. All nodes meet the first at `ip` and `bus_port`. `ip` is ended by NUL, and may be NULL if the first node's
/// host is an IP address. `bus_port` may be 0 if the first node does not set cluster-port.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_create_meeting_at(
    nodes: *const quorate_cluster_address,
    ids: *const *const c_char,
    count: usize,
    replicas: usize,
    seed: u64,
    ip: *const c_char,
    bus_port: u16,
    steps: *mut *mut quorate_cluster_steps,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(steps, (error, cap), || {
            let nodes = each(nodes, count, |node| node.to_core())?;
            let names = each(ids, count, |id| read(*id).map(String::from))?;
            let meeting = Meeting {
                ip: if ip.is_null() { None } else { Some(read(ip)?.into()) },
                bus_port: (bus_port != 0).then_some(bus_port),
            };
            let creation = planning::create(&nodes, replicas, seed);
            let planned = creation.and_then(|creation| creation.try_steps(&nodes, &names, &meeting));
            Ok(planned.map(Vec::into_iter))
        })
    })
}

/// Plans how `slots` slots move to the primary of that id, while clients go on: each source gives in proportion to what it has, its
/// lowest slots first. The sources are the primaries of `count` ids at `from`; all others if `count` is 0. Free the steps with
/// quorate_cluster_steps_free.
///
/// QUORATE_ERR_NO_SUCH_PRIMARY, QUORATE_ERR_TO_ITSELF, QUORATE_ERR_NO_SLOTS. A cluster that needs a repair first gives
/// QUORATE_ERR_PRIMARY_UNREACHABLE, QUORATE_ERR_SLOT_OPEN or QUORATE_ERR_SLOT_UNASSIGNED. The reason is written to the `cap` bytes at
/// `error`, ended by NUL, unless that is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_reshard(
    map: *const quorate_cluster_map,
    slots: u16,
    to: *const c_char,
    from: *const *const c_char,
    count: usize,
    steps: *mut *mut quorate_cluster_steps,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(steps, (error, cap), || {
            let (map, to) = (&quorate_cluster_map::get(map)?.machine().inner, read(to)?);
            let from = each(from, count, |id| read(*id))?;
            Ok(planning::reshard(map, slots, to, &from).and_then(|moves| steps_of(map, &moves)))
        })
    })
}

/// Plans how one slot moves to the primary of that id, while clients go on. Free the steps with quorate_cluster_steps_free.
///
/// QUORATE_ERR_SLOT_UNASSIGNED, and as quorate_cluster_reshard.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_move_slot(
    map: *const quorate_cluster_map,
    slot: u16,
    to: *const c_char,
    steps: *mut *mut quorate_cluster_steps,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(steps, (error, cap), || {
            let (map, to) = (&quorate_cluster_map::get(map)?.machine().inner, read(to)?.to_owned());
            let from = map.node_for_slot(slot).map(ClusterNode::name);
            let from = from.ok_or(PlanningError::SlotUnassigned(slot));
            Ok(from.and_then(|from| steps_of(map, &[SlotMove { slot, from, to }])))
        })
    })
}

/// How much a primary should have, beside others.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_weight {
    /// Its id. Ended by NUL.
    pub id: *const c_char,
    /// Its weight; 1 is that of nodes that are not named. One of weight 0 gives all that it has.
    pub weight: f32,
}

/// Plans which slots move so that each primary has its share. Nothing moves if everybody is within `threshold` percent: redis-cli takes
/// 2. `use_empty` is 0 if primaries without slots get none. Free the steps with quorate_cluster_steps_free.
///
/// QUORATE_ERR_INVALID_WEIGHT, and as quorate_cluster_reshard.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_rebalance(
    map: *const quorate_cluster_map,
    weights: *const quorate_cluster_weight,
    count: usize,
    use_empty: u8,
    threshold: f32,
    steps: *mut *mut quorate_cluster_steps,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(steps, (error, cap), || {
            let map = &quorate_cluster_map::get(map)?.machine().inner;
            let balance = Balance {
                weights: each(weights, count, |node| Ok((read(node.id)?.into(), node.weight)))?,
                use_empty: use_empty != 0,
                threshold,
            };
            Ok(planning::rebalance(map, &balance).and_then(|moves| steps_of(map, &moves)))
        })
    })
}

/// Plans how the slots from `first` to `last` move to the primary of that id as a whole, with all their keys in all databases: no client meets a
/// slot that is half here and half there. `servers` says whose commands do it: QUORATE_CLUSTER_VALKEY since version 9, QUORATE_CLUSTER_REDIS since
/// 8.4. The last steps send the new owner an EXISTS, which it answers with MOVED if the slots did not arrive. Free the steps with
/// quorate_cluster_steps_free.
///
/// QUORATE_ERR_NO_SLOTS if they are all there, and as quorate_cluster_reshard.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_migrate(
    map: *const quorate_cluster_map,
    first: u16,
    last: u16,
    to: *const c_char,
    servers: u32,
    steps: *mut *mut quorate_cluster_steps,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(steps, (error, cap), || {
            let (map, to) = (&quorate_cluster_map::get(map)?.machine().inner, read(to)?);
            let servers = match servers {
                0 => Servers::Redis,
                1 => Servers::Valkey,
                _ => return Err(QUORATE_ERR_INVALID_ARGUMENT),
            };
            let moves = (first..=last).filter_map(|slot| match map.node_for_slot(slot).map(ClusterNode::name) {
                None => Some(Err(PlanningError::SlotUnassigned(slot))),
                Some(from) => (from != to).then(|| {
                    Ok(SlotMove {
                        slot,
                        from,
                        to: to.into(),
                    })
                }),
            });
            let steps = moves.collect::<Result<Vec<_>, _>>();
            Ok(steps.and_then(|moves| planning::migrate(map, &moves, servers).map(Vec::into_iter)))
        })
    })
}

/// Reads the answer in a QUORATE_CLUSTER_STEP_AWAIT_MIGRATION, as it came over the wire: `over` becomes whether the node's latest migration has
/// succeeded and none is in progress. Redis retries a failed import without limit, so that is not an end. QUORATE_ERR_MIGRATION_FAILED if the
/// latest migration failed or was cancelled, or if the node lists none, as after a restart.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_migration_over(
    reply: *const u8,
    len: usize,
    over: *mut bool,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let is = of_one_reply(slice(reply, len)?, |reply| planning::migration_over(&reply.to_value()))?;
        put(over, is.map_err(|error| quorate_status::of_code(error.code()))?)?;
        Ok(QUORATE_OK)
    })
}

/// What one primary says of its slots.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_slots {
    /// What it answered to CLUSTER NODES.
    pub map: *const quorate_cluster_map,
    /// What it answered to CLUSTER COUNTKEYSINSLOT, in all databases together: QUORATE_CLUSTER_SLOTS numbers, one for each slot. Those of slots
    /// that are nobody's, open, or claimed twice matter, and those of keys on another node than the slot's owner.
    pub keys: *const u64,
}

/// Plans how open slots are closed, slots that nobody has are given to somebody, and slots that several have are given to one of them,
/// from what each of `count` primaries says of itself. No step loses a key. Free the steps with quorate_cluster_steps_free.
///
/// QUORATE_ERR_PRIMARY_UNREACHABLE if the maps name a primary that is missing from `nodes`, and the plan could lose its keys.
/// QUORATE_ERR_NODE_TWICE.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_fix(
    nodes: *const quorate_cluster_node_slots,
    count: usize,
    steps: *mut *mut quorate_cluster_steps,
) -> quorate_status {
    // SAFETY: both functions have the same contract for these pointers.
    boundary::status(|| Ok(unsafe { quorate_cluster_fix_with_databases(nodes, count, 0, steps) }))
}

/// As quorate_cluster_fix, for a cluster with that many databases; see quorate_cluster_steps_with_databases.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_fix_with_databases(
    nodes: *const quorate_cluster_node_slots,
    count: usize,
    databases: u32,
    steps: *mut *mut quorate_cluster_steps,
) -> quorate_status {
    // SAFETY: both functions have the same contract for these pointers.
    boundary::status(|| Ok(unsafe { quorate_cluster_try_fix(nodes, count, databases, 0, steps, null_mut(), 0) }))
}

/// As quorate_cluster_fix_with_databases. With `force`, the keys of missing primaries are given up. The reason for a refusal is written to
/// the `cap` bytes at `error`, ended by NUL, unless that is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_try_fix(
    nodes: *const quorate_cluster_node_slots,
    count: usize,
    databases: u32,
    force: u8,
    steps: *mut *mut quorate_cluster_steps,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(steps, (error, cap), || {
            let surveyed = each(nodes, count, |node| {
                let keys = slice(node.keys, usize::from(SLOTS))?;
                let map = &quorate_cluster_map::get(node.map)?.machine().inner;
                let mut node = NodeSlots::from_map(map).ok_or(QUORATE_ERR_INVALID_ARGUMENT)?;
                node.keys
                    .extend((0..).zip(keys.iter().copied()).filter(|(_, keys)| *keys > 0));
                Ok((node, map.clone()))
            })?;
            let (nodes, maps): (Vec<NodeSlots>, Vec<SlotMap>) = surveyed.into_iter().unzip();
            let options = FixOptions {
                maps: &maps,
                databases,
                force: force != 0,
            };
            Ok(planning::try_fix(&nodes, &options).map(Vec::into_iter))
        })
    })
}

fn steps_of(map: &SlotMap, moves: &[SlotMove]) -> Result<std::vec::IntoIter<Step>, PlanningError> {
    planning::legacy_move_slots(map, moves).map(Vec::into_iter)
}
