//! Administration plans: creating, resharding, rebalancing and repairing a cluster.

#![expect(deprecated, reason = "the lists of steps are deprecated together")]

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

/// The steps of an administration plan, modelled on `redis-cli --cluster`. Run them in order, and wait for each to
/// complete before starting the next. Plans come from quorate_cluster_create, quorate_cluster_reshard,
/// quorate_cluster_rebalance, quorate_cluster_move_slot, quorate_cluster_migrate and quorate_cluster_fix.
///
///     quorate_cluster_reshard(map, 100, id, NULL, 0, &steps, NULL, 0);
///     while (quorate_cluster_steps_next(steps, &step) == QUORATE_OK) puts(step.text);
///     quorate_cluster_steps_free(steps);
pub struct quorate_cluster_steps(Machine<std::vec::IntoIter<Step>, StepViews>);
machine!(
    quorate_cluster_steps(std::vec::IntoIter<Step>, StepViews),
    b"Qsteps\x00\x01"
);
lifecycle!(quorate_cluster_steps: free);

/// The kind of a plan's step, which selects the fields of quorate_cluster_step that apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_step_kind {
    /// A step of a newer core that this header does not list. Stop the plan, because later steps depend on it.
    QUORATE_CLUSTER_STEP_UNLISTED = 0,
    /// Send the command `wire` to `node`. The reply must not be an error.
    ///
    /// One error is harmless: `Please use SETSLOT only with ...` in reply to `SETSLOT ... NODE id`, if the node is now
    /// a replica of that same `id`. It gave away its last slot. From any other replica the error means a failover, and
    /// continuing deletes keys.
    QUORATE_CLUSTER_STEP_COMMAND = 1,
    /// {@core cluster::planning::Step::MigrateKeys}
    ///
    /// The step's `slot` moves from the source `node` to the target `to`.
    QUORATE_CLUSTER_STEP_MIGRATE_KEYS = 2,
    /// Wait until all of the step's `nodes` report the same owner for every slot.
    QUORATE_CLUSTER_STEP_AWAIT_AGREEMENT = 3,
    /// {@summary cluster::planning::Step::AwaitEpochs} The primaries are the step's `nodes`. Without this wait, a node
    /// may lose a slot that it has just been given, and its keys.
    QUORATE_CLUSTER_STEP_AWAIT_EPOCHS = 4,
    /// Move all keys of `slot` from `node` to `to` in every database, starting at 0. quorate_cluster_steps_databases
    /// returns their number. `SELECT` each database on a connection to `node`, then proceed as in
    /// QUORATE_CLUSTER_STEP_MIGRATE_KEYS, passing the database number to `MIGRATE`. Only plans for several databases
    /// have this step.
    QUORATE_CLUSTER_STEP_MIGRATE_KEYS_IN_DATABASES = 5,
    /// Poll `node` with the command `wire` until quorate_cluster_migration_over reports success for the reply. Only
    /// quorate_cluster_migrate produces this step.
    QUORATE_CLUSTER_STEP_AWAIT_MIGRATION = 6,
}

use quorate_cluster_step_kind::*;

/// One step of a plan. Its views are valid until the next call of quorate_cluster_steps_next, or until the steps are
/// freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_step {
    /// The kind of step, which selects the fields that apply.
    pub kind: quorate_cluster_step_kind,
    /// The node to send the command to, or the source of the keys.
    pub node: quorate_cluster_address,
    /// The target node, which receives the keys.
    pub to: quorate_cluster_address,
    /// The RESP-encoded command to send.
    pub wire: quorate_bytes,
    /// The nodes to wait for.
    pub nodes: *const quorate_cluster_address,
    /// The number of elements in `nodes`.
    pub node_count: usize,
    /// A NUL-terminated description of the step, such as "10.0.0.1:6379 CLUSTER SETSLOT 5 STABLE".
    pub text: *const c_char,
    /// The hash slot whose keys move.
    pub slot: u16,
}

/// The storage behind the views of the latest step.
#[derive(Default)]
pub(crate) struct StepViews {
    texts: Texts,
    nodes: Vec<quorate_cluster_address>,
    wire: Vec<u8>,
    databases: u32,
}

impl StepViews {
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
                let text = format!("{from} migrates the keys of slot {slot} to {to}");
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
                let text = format!("{from} migrates the keys of slot {slot} in {databases} databases to {to}");
                let kind = QUORATE_CLUSTER_STEP_MIGRATE_KEYS_IN_DATABASES;
                (kind, Some(from), Some(to), *slot, &[][..], text)
            }
            Step::AwaitMigration { node, argv } => {
                encode_command(&argv.iter().map(Vec::as_slice).collect::<Vec<_>>(), &mut self.wire);
                let text = format!("{node} has moved its slots");
                (QUORATE_CLUSTER_STEP_AWAIT_MIGRATION, Some(node), None, 0, &[][..], text)
            }
            // The core's enum is non-exhaustive, but the binding is always built with a matching core.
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

/// Writes the next step of a plan to `step`. Its views are valid until the next call, or until the steps are freed.
///
/// Returns QUORATE_END, and leaves `step` unchanged, after the last step.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_steps_next(
    steps: *mut quorate_cluster_steps,
    step: *mut quorate_cluster_step,
) -> quorate_status {
    // SAFETY: the header requires that `steps` is NULL or a live handle, and `step` is NULL or writable.
    boundary::status(|| unsafe {
        let status = write_view(steps, step, |steps, next| steps.next().map(|step| next.keep(&step)))?;
        Ok(if status == QUORATE_NOTHING { QUORATE_END } else { status })
    })
}

/// Adapts the remaining steps to the cluster's number of databases. `databases` is the value of
/// `CONFIG GET cluster-databases`, or 1 if there is no such setting. Call this before the first
/// quorate_cluster_steps_next.
///
/// Without it, a plan moves database 0, and the old owner refuses to give up a slot that has keys in another. Unless
/// `databases` is 1, the old owner gets `SETSLOT NODE` first, so the two nodes redirect clients to each other until the
/// next step. For a repair, use quorate_cluster_fix_with_databases.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_steps_with_databases(
    steps: *mut quorate_cluster_steps,
    databases: u32,
) -> quorate_status {
    // SAFETY: the header requires that `steps` is NULL or a live handle.
    boundary::status(|| unsafe {
        update(steps, |steps| {
            *steps = planning::with_databases(steps.collect(), databases).into_iter();
        })
    })
}

/// Adds two ownership checks to each slot move, between its keys and the target's claim. They are a
/// QUORATE_CLUSTER_STEP_AWAIT_AGREEMENT of both nodes, and a command that fails unless the source still owns the slot.
/// Without them, a failover of the source during the plan can delete the slot's keys.
///
/// Call this on the steps of quorate_cluster_reshard, quorate_cluster_rebalance or quorate_cluster_move_slot, before
/// the first quorate_cluster_steps_next.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_steps_with_owner_checks(steps: *mut quorate_cluster_steps) -> quorate_status {
    // SAFETY: the header requires that `steps` is NULL or a live handle.
    boundary::status(|| unsafe {
        update(steps, |steps| {
            *steps = planning::with_owner_checks(steps.collect()).into_iter();
        })
    })
}

/// Returns the number of databases in which the latest step moves keys. Returns 0 if that step is not a
/// QUORATE_CLUSTER_STEP_MIGRATE_KEYS_IN_DATABASES, or if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_steps_databases(steps: *const quorate_cluster_steps) -> u32 {
    // SAFETY: the header requires that `steps` is NULL or a live handle.
    boundary::guard(|| unsafe { quorate_cluster_steps::get(steps) }.map_or(0, |steps| steps.machine().views.databases))
}

/// {@core cluster::planning::create}
///
/// `nodes` has the addresses of `count` new nodes, and `ids` their node IDs from `CLUSTER MYID`. Writes the plan to
/// `steps`; free it with quorate_cluster_steps_free. If the first node has a host name or sets `cluster-port`, use
/// quorate_cluster_create_meeting_at.
///
/// Returns QUORATE_ERR_TOO_FEW_PRIMARIES, QUORATE_ERR_NODE_TWICE or QUORATE_ERR_INVALID_NODES if the nodes cannot form
/// a cluster. Unless `error` is NULL, the reason is then written to its `cap` bytes, NUL-terminated.
///
/// Deprecated: use quorate_cluster_operation_new, which checks the nodes and can be resumed.
#[deprecated(note = "use quorate_cluster_operation_new")]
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
    // SAFETY: the header has the same requirements for the forwarded pointers, and `ip` may be NULL.
    boundary::status(|| {
        Ok(unsafe {
            quorate_cluster_create_meeting_at(nodes, ids, count, replicas, seed, null(), 0, steps, error, cap)
        })
    })
}

/// Plans a cluster like quorate_cluster_create, with an explicit address for `CLUSTER MEET`. All nodes meet the first
/// one at `ip` and `bus_port`. `ip` is NUL-terminated, and may be NULL if the first node's host is an IP address.
/// `bus_port` may be 0 if the first node does not set `cluster-port`.
///
/// Deprecated: use quorate_cluster_operation_new, which checks the nodes and can be resumed.
#[deprecated(note = "use quorate_cluster_operation_new")]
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
    // SAFETY: the header requires that `nodes` has `count` readable elements with valid pointers, `ids` has `count` C
    // strings, `ip` is NULL or NUL-terminated, `steps` is NULL or writable, and `error` is NULL or has `cap` writable
    // bytes.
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

/// Can lose keys if the cluster changes while the steps run. Deprecated: use quorate_cluster_operation_new.
///
/// Plans a live move of `slots` slots to the primary with the node ID `to`, as `redis-cli --cluster reshard` does.
/// `from` has the IDs of `count` source primaries; if `count` is 0, all other primaries are sources. Each contributes
/// in proportion to its slot count, lowest slots first. Writes the plan to `steps`; free it with
/// quorate_cluster_steps_free.
///
/// Returns QUORATE_ERR_NO_SUCH_PRIMARY, QUORATE_ERR_TO_ITSELF or QUORATE_ERR_NO_SLOTS for invalid arguments. Returns
/// QUORATE_ERR_PRIMARY_UNREACHABLE, QUORATE_ERR_SLOT_OPEN or QUORATE_ERR_SLOT_UNASSIGNED if the cluster needs a repair
/// first. Unless `error` is NULL, the reason is then written to its `cap` bytes, NUL-terminated.
#[deprecated(note = "can lose keys; use quorate_cluster_operation_new")]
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
    // SAFETY: the header requires that `map` is NULL or a live handle, `to` is NULL or NUL-terminated, `from` has
    // `count` C strings, `steps` is NULL or writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(steps, (error, cap), || {
            let (map, to) = (&quorate_cluster_map::get(map)?.machine().inner, read(to)?);
            let from = each(from, count, |id| read(*id))?;
            Ok(planning::reshard(map, slots, to, &from).and_then(|moves| steps_of(map, &moves)))
        })
    })
}

/// Can lose keys if the cluster changes while the steps run. Deprecated: use quorate_cluster_operation_new.
///
/// Plans a live move of `slot` to the primary with the node ID `to`. Writes the plan to `steps`; free it with
/// quorate_cluster_steps_free.
///
/// Returns QUORATE_ERR_SLOT_UNASSIGNED if the slot has no owner. Other errors and `error` are as in
/// quorate_cluster_reshard.
#[deprecated(note = "can lose keys; use quorate_cluster_operation_new")]
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_move_slot(
    map: *const quorate_cluster_map,
    slot: u16,
    to: *const c_char,
    steps: *mut *mut quorate_cluster_steps,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `map` is NULL or a live handle, `to` is NULL or NUL-terminated, `steps` is NULL
    // or writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(steps, (error, cap), || {
            let (map, to) = (&quorate_cluster_map::get(map)?.machine().inner, read(to)?.to_owned());
            let from = map.node_for_slot(slot).map(ClusterNode::name);
            let from = from.ok_or(PlanningError::SlotUnassigned(slot));
            Ok(from.and_then(|from| steps_of(map, &[SlotMove { slot, from, to }])))
        })
    })
}

/// The weight of one primary in a rebalance.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_weight {
    /// The primary's node ID, NUL-terminated.
    pub id: *const c_char,
    /// The relative share of slots. An unlisted primary has weight 1. A primary with weight 0 gives up all its slots.
    pub weight: f32,
}

/// Can lose keys if the cluster changes while the steps run. Deprecated: use quorate_cluster_operation_new.
///
/// Plans the slot moves that give each primary its weighted share, as `redis-cli --cluster rebalance` does. `weights`
/// has `count` elements. Primaries without slots take part only if `use_empty` is non-zero. No slot moves unless some
/// primary deviates from its share by more than `threshold` percent; redis-cli's default is 2, and with 0 nothing
/// moves. Writes the plan to `steps`; free it with quorate_cluster_steps_free.
///
/// Returns QUORATE_ERR_INVALID_WEIGHT if a weight is negative or not finite, or all weights are 0. Other errors and
/// `error` are as in quorate_cluster_reshard.
#[deprecated(note = "can lose keys; use quorate_cluster_operation_new")]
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
    // SAFETY: the header requires that `map` is NULL or a live handle, `weights` has `count` readable elements with
    // valid pointers, `steps` is NULL or writable, and `error` is NULL or has `cap` writable bytes.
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

/// Deprecated: use quorate_cluster_operation_new, which also waits through failures.
///
/// Plans an atomic migration of the slots from `first` to `last`, inclusive, to the primary with the node ID `to`.
/// Their keys move in all databases, and clients never see a partly moved slot. `servers` selects the commands:
/// QUORATE_CLUSTER_VALKEY for Valkey 9 or later, or QUORATE_CLUSTER_REDIS for Redis 8.4 or later. Writes the plan to
/// `steps`; free it with quorate_cluster_steps_free.
///
/// The last steps send the new owner an `EXISTS`, which it answers with `MOVED` if the slots did not arrive.
///
/// Returns QUORATE_ERR_NO_SLOTS if the target already owns all the slots. Other errors and `error` are as in
/// quorate_cluster_reshard.
#[deprecated(note = "use quorate_cluster_operation_new")]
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
    // SAFETY: the header requires that `map` is NULL or a live handle, `to` is NULL or NUL-terminated, `steps` is NULL
    // or writable, and `error` is NULL or has `cap` writable bytes.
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

/// Parses the RESP-encoded reply to a QUORATE_CLUSTER_STEP_AWAIT_MIGRATION, the `len` bytes at `reply`. Sets `over` to
/// whether the node's latest migration has succeeded and none is in progress. Redis retries a failed import without
/// limit, which counts as in progress, so give every wait a time limit.
///
/// Returns QUORATE_ERR_MIGRATION_FAILED if the latest migration failed or was cancelled, or if the node lists none, as
/// after a restart.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_migration_over(
    reply: *const u8,
    len: usize,
    over: *mut bool,
) -> quorate_status {
    // SAFETY: the header requires that `reply` has `len` readable bytes, and `over` is NULL or writable.
    boundary::status(|| unsafe {
        let result = of_one_reply(slice(reply, len)?, |reply| planning::migration_over(&reply.to_value()))?;
        put(over, result.map_err(|error| quorate_status::of_code(error.code()))?)?;
        Ok(QUORATE_OK)
    })
}

/// {@core cluster::planning::NodeSlots}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_slots {
    /// The map parsed from this primary's `CLUSTER NODES`.
    pub map: *const quorate_cluster_map,
    /// The primary's key count for each of the QUORATE_CLUSTER_SLOTS slots (`CLUSTER COUNTKEYSINSLOT`, summed over all
    /// databases). Counts matter only for slots that are unowned, open or doubly owned, and for keys on a node that
    /// does not own their slot.
    pub keys: *const u64,
}

/// {@summary cluster::planning::fix}
///
/// `nodes` has the reports of `count` primaries. Writes the plan to `steps`; free it with quorate_cluster_steps_free.
///
/// Returns QUORATE_ERR_PRIMARY_UNREACHABLE if the maps name a primary that is missing from `nodes`, and the plan could
/// lose its keys. Returns QUORATE_ERR_NODE_TWICE if two nodes have the same address or ID.
#[deprecated(note = "can lose keys; use quorate_cluster_operation_new")]
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_fix(
    nodes: *const quorate_cluster_node_slots,
    count: usize,
    steps: *mut *mut quorate_cluster_steps,
) -> quorate_status {
    // SAFETY: the header has the same requirements for `nodes` and `steps` in both functions.
    boundary::status(|| Ok(unsafe { quorate_cluster_fix_with_databases(nodes, count, 0, steps) }))
}

/// Can lose keys if the cluster changes while the steps run. Deprecated: use quorate_cluster_operation_new.
///
/// Plans a repair like quorate_cluster_fix, for a cluster with `databases` databases (0 if unknown). See
/// quorate_cluster_steps_with_databases.
#[deprecated(note = "can lose keys; use quorate_cluster_operation_new")]
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_fix_with_databases(
    nodes: *const quorate_cluster_node_slots,
    count: usize,
    databases: u32,
    steps: *mut *mut quorate_cluster_steps,
) -> quorate_status {
    // SAFETY: the header has the same requirements for `nodes` and `steps` in both functions, and `error` may be NULL.
    boundary::status(|| Ok(unsafe { quorate_cluster_try_fix(nodes, count, databases, 0, steps, null_mut(), 0) }))
}

/// Can lose keys if the cluster changes while the steps run. Deprecated: use quorate_cluster_operation_new.
///
/// Plans a repair like quorate_cluster_fix_with_databases, with an option to force it. If `force` is non-zero, the plan
/// gives up the keys of missing primaries.
///
/// Returns the errors of quorate_cluster_fix. Unless `error` is NULL, the reason is then written to its `cap` bytes,
/// NUL-terminated.
#[deprecated(note = "can lose keys; use quorate_cluster_operation_new")]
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
    // SAFETY: the header requires that `nodes` has `count` readable elements with valid pointers, `steps` is NULL or
    // writable, and `error` is NULL or has `cap` writable bytes.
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
