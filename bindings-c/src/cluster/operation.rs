//! Cluster administration: check, create, add and remove nodes, fail over, move slots, rebalance, and repair.

use core::ffi::c_char;
use core::ptr::null;

use quorate::cluster::Address;
use quorate::cluster::operation::{Cause, Config, Error, Goal, Operation, Output};

use super::address::quorate_cluster_address;
use crate::boundary;
use crate::bytes::{each, quorate_bytes, required, slice};
use crate::error::*;
use crate::handle::put;
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, coded, machine, make, update, write_answer, write_view};
use crate::text::{Texts, read, read_optional};

coded!(Error);

/// {@core cluster::operation::Operation}
///
/// After each input, carry out the outputs of quorate_cluster_operation_poll in order.
pub struct quorate_cluster_operation(Machine<Operation, OperationViews>);
machine!(quorate_cluster_operation(Operation, OperationViews), b"Qoperat\x01");
lifecycle!(quorate_cluster_operation: free, clone);

/// The kind of an operation's goal. {@members cluster::operation::Goal}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_goal_kind {
    QUORATE_CLUSTER_GOAL_CHECK = 0,
    /// {@core} `count` is the number of replicas per primary.
    QUORATE_CLUSTER_GOAL_CREATE = 1,
    /// {@core} `node` is its address. With `primary`, it becomes a replica.
    QUORATE_CLUSTER_GOAL_ADD_NODE = 2,
    /// {@core} It is `node`.
    QUORATE_CLUSTER_GOAL_REMOVE_NODE = 3,
    /// {@core} `primary` gets the `count` slots at `slots`.
    QUORATE_CLUSTER_GOAL_MOVE_SLOTS = 4,
    /// {@core} It is `primary`, and the number is `count`.
    QUORATE_CLUSTER_GOAL_RESHARD = 5,
    /// {@core} `weights` has `count` elements.
    QUORATE_CLUSTER_GOAL_REBALANCE = 6,
    QUORATE_CLUSTER_GOAL_FIX = 7,
    /// {@core} It is `node`.
    QUORATE_CLUSTER_GOAL_DISSOLVE = 8,
    /// {@core} The replica is `node`.
    QUORATE_CLUSTER_GOAL_FAILOVER = 9,
    /// {@core} `node` becomes a replica of `primary`.
    QUORATE_CLUSTER_GOAL_REPLICATE = 10,
    /// {@core} `weights` has `count` elements.
    QUORATE_CLUSTER_GOAL_REBALANCE_MEMORY = 11,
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

/// {@core cluster::operation::Goal} The fields that its kind does not use must be zero.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_goal {
    /// A quorate_cluster_goal_kind.
    pub kind: u32,
    /// The node to add, remove, promote or move, NUL-terminated.
    pub node: *const c_char,
    /// The primary that gets the slots or the replica, NUL-terminated.
    pub primary: *const c_char,
    /// The slots to move.
    pub slots: *const u16,
    /// The weights of primaries.
    pub weights: *const quorate_cluster_weight,
    /// The number of replicas, slots or weights.
    pub count: usize,
}

impl quorate_cluster_goal {
    /// # Safety
    /// The strings must be NULL or NUL-terminated, and the arrays NULL or of `count` valid elements.
    unsafe fn to_core(self) -> Result<Goal, quorate_status> {
        let invalid = QUORATE_ERR_INVALID_ARGUMENT;
        if (self.kind != 4 && !self.slots.is_null()) || (!matches!(self.kind, 6 | 11) && !self.weights.is_null()) {
            return Err(invalid);
        }
        // SAFETY: the caller guarantees it.
        unsafe {
            let primary = read_optional(self.primary)?.map(String::from);
            let weights = |count| each(self.weights, count, |node| Ok((read(node.id)?.into(), node.weight)));
            Ok(match (self.kind, read_optional(self.node)?, primary, self.count) {
                (0, None, None, 0) => Goal::Check,
                (1, None, None, replicas) => Goal::Create { replicas },
                (2, Some(node), replica_of, 0) => Goal::AddNode {
                    node: Address::parse(node).ok_or(invalid)?,
                    replica_of,
                },
                (3, Some(node), None, 0) => Goal::RemoveNode { node: node.into() },
                (4, None, Some(to), count) => Goal::MoveSlots {
                    slots: slice(self.slots, count)?.into(),
                    to,
                },
                (5, None, Some(to), count) => Goal::Reshard {
                    total: count.try_into().or(Err(invalid))?,
                    to,
                },
                (6, None, None, count) => Goal::Rebalance {
                    weights: weights(count)?,
                },
                (7, None, None, 0) => Goal::Fix,
                (8, Some(node), None, 0) => Goal::Dissolve { node: node.into() },
                (9, Some(node), None, 0) => Goal::Failover { node: node.into() },
                (10, Some(node), Some(primary), 0) => Goal::Replicate {
                    node: node.into(),
                    primary,
                },
                (11, None, None, count) => Goal::RebalanceMemory {
                    weights: weights(count)?,
                },
                _ => return Err(invalid),
            })
        }
    }
}

/// {@core cluster::operation::Config} Start with quorate_cluster_operation_config_init.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_operation_config {
    pub seeds: *const quorate_cluster_address,
    /// The number of elements in `seeds`.
    pub seed_count: usize,
    /// {@core} NULL or NUL-terminated.
    pub username: *const c_char,
    /// {@core} NULL or NUL-terminated.
    pub password: *const c_char,
    pub timeout_ms: u64,
    pub keys_per_migrate: u32,
    pub dry_run: u8,
    pub force: u8,
    pub atomic: u8,
    pub allow_large_keys: u8,
    pub allow_eviction: u8,
    pub allow_less_redundancy: u8,
    pub allow_server_faults: u8,
}

/// The kind of an operation's output. {@members cluster::operation::Output}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_operation_kind {
    /// An output of a newer core that this header does not list. Ignore it.
    QUORATE_CLUSTER_OPERATION_UNLISTED = 0,
    /// {@core} See `link` and `node`. `text` is the name to verify with TLS.
    QUORATE_CLUSTER_OPERATION_CONNECT = 1,
    /// {@core} See `link` and `wire`.
    QUORATE_CLUSTER_OPERATION_SEND = 2,
    /// {@core} See `link`.
    QUORATE_CLUSTER_OPERATION_CLOSE = 3,
    /// {@core} See `done`, `total` and `text`.
    QUORATE_CLUSTER_OPERATION_PROGRESS = 4,
    /// {@core} `text` has a line for each change, and `slots` are those that moved. See also `problems` and `notes`.
    QUORATE_CLUSTER_OPERATION_DONE = 5,
    /// {@core} `text` is the message, and `slots` may be left open. See also `status`, `node` and `done`.
    QUORATE_CLUSTER_OPERATION_FAILED = 6,
}

use quorate_cluster_operation_kind::*;

/// An output of an operation. Its views are valid until the next poll, or until the operation is freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_operation_output {
    /// The kind of output, which selects the fields that apply.
    pub kind: quorate_cluster_operation_kind,
    /// The error, or QUORATE_OK.
    pub status: quorate_status,
    /// The ID of the connection.
    pub link: u64,
    /// The node concerned. Its port is 0 if there is none.
    pub node: quorate_cluster_address,
    /// The encoded commands.
    pub wire: quorate_bytes,
    /// A NUL-terminated text, which depends on the kind.
    pub text: *const c_char,
    /// A line for each problem that needs an operator, NUL-terminated.
    pub problems: *const c_char,
    /// The slots that have moved, or are left open.
    pub slots: *const u16,
    /// The number of elements in `slots`.
    pub slot_count: usize,
    /// The number of slots that have moved.
    pub done: u16,
    /// The number of slots to move.
    pub total: u16,
    /// A line for each fact that needs no action, NUL-terminated.
    pub notes: *const c_char,
}

/// The storage behind the most recently polled output.
#[derive(Default)]
pub(crate) struct OperationViews {
    texts: Texts,
    wire: Vec<u8>,
    slots: Vec<u16>,
}

impl OperationViews {
    fn keep(&mut self, output: Output) -> quorate_cluster_operation_output {
        *self = Self::default();
        let lines = |lines: Vec<String>| String::from_iter(lines.into_iter().map(|line| line + "\n"));
        let (mut status, mut counts, mut problems) = (QUORATE_OK, (0, 0), String::new());
        let mut notes = String::new();
        let (kind, link, node, text) = match output {
            Output::Connect { link, node, tls_name } => (QUORATE_CLUSTER_OPERATION_CONNECT, link, Some(node), tls_name),
            Output::Send { link, bytes } => {
                self.wire = bytes;
                (QUORATE_CLUSTER_OPERATION_SEND, link, None, String::new())
            }
            Output::Close { link } => (QUORATE_CLUSTER_OPERATION_CLOSE, link, None, String::new()),
            Output::Progress { done, total, text } => {
                counts = (done, total);
                (QUORATE_CLUSTER_OPERATION_PROGRESS, 0, None, text)
            }
            Output::Done { report } => {
                (self.slots, problems) = (
                    report.moves.iter().map(|one| one.slot).collect(),
                    lines(report.problems),
                );
                notes = lines(report.notes);
                (QUORATE_CLUSTER_OPERATION_DONE, 0, None, lines(report.changes))
            }
            Output::Failed { error } => {
                let message = error.to_string();
                (status, counts.0, self.slots) = (
                    quorate_status::of_code(error.code()),
                    error.slots_moved,
                    error.open_slots,
                );
                (QUORATE_CLUSTER_OPERATION_FAILED, 0, error.node, message)
            }
            // The core's enum is non-exhaustive, but the binding is always built with a matching core.
            _ => (QUORATE_CLUSTER_OPERATION_UNLISTED, 0, None, String::new()),
        };
        quorate_cluster_operation_output {
            kind,
            status,
            link,
            node: quorate_cluster_address::of_some(node.as_ref(), &mut self.texts),
            wire: quorate_bytes::of(&self.wire),
            text: self.texts.keep(&text),
            problems: self.texts.keep(&problems),
            slots: self.slots.as_ptr(),
            slot_count: self.slots.len(),
            done: counts.0,
            total: counts.1,
            notes: self.texts.keep(&notes),
        }
    }
}

/// Writes the default settings to `config`. It points to the `count` addresses at `seeds`, without copying them.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_operation_config_init(
    config: *mut quorate_cluster_operation_config,
    seeds: *const quorate_cluster_address,
    count: usize,
) -> quorate_status {
    boundary::status(|| {
        let defaults = Config::default();
        let settings = quorate_cluster_operation_config {
            seeds,
            seed_count: count,
            username: null(),
            password: null(),
            timeout_ms: defaults.timeout_ms,
            keys_per_migrate: defaults.keys_per_migrate,
            dry_run: defaults.dry_run.into(),
            force: defaults.force.into(),
            atomic: defaults.atomic.into(),
            allow_large_keys: defaults.allow_large_keys.into(),
            allow_eviction: defaults.allow_eviction.into(),
            allow_less_redundancy: defaults.allow_less_redundancy.into(),
            allow_server_faults: defaults.allow_server_faults.into(),
        };
        // SAFETY: the header requires that `config` is NULL or writable.
        unsafe { put(config, settings) }.map(|()| QUORATE_OK)
    })
}

/// {@core cluster::operation::Operation::new} It copies `config` and `goal`, and writes the handle to `operation`. Free
/// that with quorate_cluster_operation_free.
///
/// Returns QUORATE_ERR_INVALID_CONFIG or a planning error for invalid settings or an invalid goal. Unless `error` is
/// NULL, the reason is then written to its `cap` bytes, NUL-terminated.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_operation_new(
    config: *const quorate_cluster_operation_config,
    goal: *const quorate_cluster_goal,
    now: u64,
    operation: *mut *mut quorate_cluster_operation,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `config` and `goal` are NULL or readable, with valid pointers, `operation` is
    // NULL or writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(operation, (error, cap), || {
            let given = required(config)?;
            let mut config = Config::new(each(given.seeds, given.seed_count, |seed| seed.to_core())?);
            config.username = read_optional(given.username)?.map(String::from);
            config.password = read_optional(given.password)?.map(String::from);
            (config.timeout_ms, config.keys_per_migrate) = (given.timeout_ms, given.keys_per_migrate);
            (config.dry_run, config.force, config.atomic) = (given.dry_run != 0, given.force != 0, given.atomic != 0);
            config.allow_large_keys = given.allow_large_keys != 0;
            config.allow_eviction = given.allow_eviction != 0;
            config.allow_less_redundancy = given.allow_less_redundancy != 0;
            config.allow_server_faults = given.allow_server_faults != 0;
            match required(goal)?.to_core() {
                Err(QUORATE_ERR_INVALID_ARGUMENT) => Ok(Err(Cause::InvalidConfig(
                    "the goal's fields do not fit its kind".into(),
                )
                .into())),
                goal => Ok(Operation::new(config, goal?, now)),
            }
        })
    })
}

/// {@core cluster::operation::Operation::received}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_operation_received(
    operation: *mut quorate_cluster_operation,
    link: u64,
    data: *const u8,
    len: usize,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `operation` is NULL or a live handle, and `data` has `len` readable bytes.
    boundary::status(|| unsafe {
        let bytes = slice(data, len)?;
        update(operation, |operation| operation.received(link, bytes, now))
    })
}

/// {@core cluster::operation::Operation::closed} It is NUL-terminated UTF-8.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_operation_closed(
    operation: *mut quorate_cluster_operation,
    link: u64,
    reason: *const c_char,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `operation` is NULL or a live handle, and `reason` is NULL or NUL-terminated.
    boundary::status(|| unsafe {
        let reason = read(reason)?;
        update(operation, |operation| operation.closed(link, reason, now))
    })
}

/// {@core cluster::operation::Operation::tick}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_operation_tick(
    operation: *mut quorate_cluster_operation,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `operation` is NULL or a live handle.
    boundary::status(|| unsafe { update(operation, |operation| operation.tick(now)) })
}

/// Ends the operation with QUORATE_ERR_STOPPED, once no slot is half moved. Keep driving it until then.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_operation_stop(operation: *mut quorate_cluster_operation) -> quorate_status {
    // SAFETY: the header requires that `operation` is NULL or a live handle.
    boundary::status(|| unsafe { update(operation, Operation::stop) })
}

/// Writes the next output to `output`. Returns QUORATE_NOTHING, and leaves `output` unchanged, if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_operation_poll(
    operation: *mut quorate_cluster_operation,
    output: *mut quorate_cluster_operation_output,
) -> quorate_status {
    // SAFETY: the header requires that `operation` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(operation, output, |operation, views| {
            Some(views.keep(operation.poll()?))
        })
    })
}

/// Writes the time of the next quorate_cluster_operation_tick to `at`. Returns QUORATE_NOTHING once the operation has
/// ended.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_operation_next_tick(
    operation: *const quorate_cluster_operation,
    at: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `operation` is NULL or a live handle, and `at` is NULL or writable.
    boundary::status(|| unsafe { write_answer(operation, at, Operation::next_tick_ms) })
}
