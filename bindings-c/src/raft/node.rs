//! The Raft node.

use core::ffi::c_char;

use quorate::raft;

use super::config::{quorate_raft_config, quorate_raft_stored};
use super::error::{LastError, quorate_raft_error};
use super::message::*;
use super::output::{Polled, quorate_raft_output};
use super::shared::{NodeViews, append_state, call, change_members, try_update, write_error_details, write_status};
use super::status::quorate_raft_status;
use super::views::{Capacity, Views};
use super::wire::dialect_of;
use crate::boundary;
use crate::bytes::{Checked, checked, quorate_buffer, quorate_bytes, slice};
use crate::error::*;
use crate::handle::{Handle, put};
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, MachineHandle, machine, make, query, update, write_answer, write_view};

/// A member of a Raft group, which follows etcd-io/raft message for message.
///
/// It does no IO: time is passed in as ticks and randomness as a seed, and the caller performs each storage write and
/// reports its completion. After each input, poll the outputs and carry them out in order. Messages that depend on a
/// write are held back until quorate_raft_node_persisted, so they cannot be sent too early. The same settings, stored
/// state and inputs give the same outputs on every platform.
///
///     quorate_raft_config config;
///     quorate_raft_stored stored;
///     quorate_raft_node *node;
///     quorate_raft_output output;
///     const uint64_t voters[] = {1, 2, 3};
///     quorate_raft_config_init(&config, 1, 42);
///     quorate_raft_stored_group(&stored, voters, 3);
///     quorate_raft_node_with_group_id(&config, &stored, 7, &node, NULL, 0); // 1. create it from the stored state
///     quorate_raft_node_tick(node);                                 // 2. pass an input
///     while (quorate_raft_node_poll(node, &output) == QUORATE_OK) { // 3. carry out the outputs
///         switch (output.kind) {
///         case QUORATE_RAFT_OUTPUT_SEND:
///             quorate_raft_encode_message(&output.as.send, QUORATE_RAFT_DIALECT_ETCD, buffer);
///             send_to(output.as.send.to, buffer);
///             break;
///         case QUORATE_RAFT_OUTPUT_PERSIST:
///             write_to_disk(&output.as.persist);
///             quorate_raft_node_persisted(node, output.as.persist.ticket);
///             break;
///         case QUORATE_RAFT_OUTPUT_APPLY:
///             last = apply(&output.as.apply);
///             quorate_raft_node_applied(node, last);
///             break;
///         default:
///             break;
///         }
///     }
///
/// Once an input has contradicted the committed log, the node is fenced, and any input may return QUORATE_ERR_CORRUPT.
/// Each function lists its other errors. A rejected input changes nothing, except with QUORATE_ERR_SNAPSHOT_OVERDUE. A
/// function's views are valid until the same function is called again on that node, or the node is freed.
pub struct quorate_raft_node(Machine<raft::Node, NodeViews<OutputViews>>);
machine!(quorate_raft_node(raft::Node, NodeViews<OutputViews>), b"Qrnode\x00\x01");
lifecycle!(quorate_raft_node: free, clone, state_hash, error_code, error);

/// The storage behind the views of the last output, and of the entries that were last read.
#[derive(Default)]
pub(crate) struct OutputViews {
    polled: Polled,
    entries: Vec<raft::Entry>,
    entry_views: Views,
}

/// The immediate result of a proposal: it was appended to this leader's log, or forwarded to the leader.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_proposed {
    /// The log index of the proposal, or of the last entry of a batch; 0 if it was forwarded. The proposal is committed
    /// if the entry later applied at this index has `term`, and lost otherwise.
    pub index: u64,
    /// The term of the proposal's entry; 0 if it was forwarded.
    pub term: u64,
    /// The ID of the leader that the proposal was forwarded to, which does not report the outcome. QUORATE_RAFT_NONE if
    /// it was appended to this node's log.
    pub forwarded_to: u64,
}

/// The assignment of one member to a commit group.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_commit_group {
    /// The member's node ID.
    pub id: u64,
    /// The commit group, or 0 for none.
    pub group: u64,
}

/// Makes a proposal with `input`, and writes its result to `proposed` unless that is NULL.
///
/// # Safety
/// `node` is NULL or a live handle that no other thread uses, and `proposed` is NULL or writable.
unsafe fn propose(
    node: *mut quorate_raft_node,
    proposed: *mut quorate_raft_proposed,
    input: impl FnOnce(&mut raft::Node) -> Result<raft::Proposed, raft::Error>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `node` is NULL or a live handle.
    let result = match unsafe { call(node, input) }? {
        raft::Proposed::At(id) => quorate_raft_proposed {
            index: id.index,
            term: id.term,
            forwarded_to: QUORATE_RAFT_NONE,
        },
        raft::Proposed::Forwarded(lead) => quorate_raft_proposed {
            index: 0,
            term: 0,
            forwarded_to: lead,
        },
    };
    if !proposed.is_null() {
        // SAFETY: the caller guarantees that `proposed` is NULL or writable.
        unsafe { put(proposed, result) }?;
    }
    Ok(QUORATE_OK)
}

// ---- creating and saving

/// Like quorate_raft_node_with_group_id, in a group that was started without an ID or has members of etcd or raft-rs.
/// The node cannot tell another group's disk from its own.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_without_group_id(
    config: *const quorate_raft_config,
    stored: *const quorate_raft_stored,
    node: *mut *mut quorate_raft_node,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `config` is NULL or readable, `stored` is NULL or readable, with valid views,
    // `node` is NULL or writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(node, (error, cap), || {
            let (config, stored) = (required(config)?.to_core()?, required(stored)?.to_core()?);
            Ok(raft::Node::without_group_id(config, stored))
        })
    })
}

/// Creates a node from copies of `config` and `stored`, and writes it to `node`. Free it with quorate_raft_node_free.
///
/// Returns QUORATE_ERR_INVALID_CONFIG for a setting outside its range, and QUORATE_ERR_INVALID_STORED or a membership
/// error for an inconsistent stored state. Unless `error` is NULL, the reason is then written to its `cap` bytes,
/// NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT for an unknown enum value.
///
/// The group has an ID from 1 to 9,000,000. Pass the ID to every member at every start.
/// The stored state of another group is rejected with QUORATE_ERR_INVALID_STORED, and its messages with
/// QUORATE_ERR_INVALID_MESSAGE.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_with_group_id(
    config: *const quorate_raft_config,
    stored: *const quorate_raft_stored,
    group_id: u64,
    node: *mut *mut quorate_raft_node,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `config` is NULL or readable, `stored` is NULL or readable, with valid views,
    // `node` is NULL or writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(node, (error, cap), || {
            let (config, stored) = (required(config)?.to_core()?, required(stored)?.to_core()?);
            Ok(raft::Node::with_group_id(config, stored, group_id))
        })
    })
}

/// Appends the node's complete state to `buffer`, including unpolled outputs and outstanding tickets.
/// quorate_raft_node_from_state restores it, in any language, on any platform and in later releases. Its last eight
/// bytes are the quorate_raft_node_state_hash, in little-endian order.
///
/// Use it to move, inspect or branch a running node. After a crash, restart from a quorate_raft_stored instead: only
/// that is sure to hold the votes and acknowledgements that were sent.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_state(
    node: *const quorate_raft_node,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    // SAFETY: the header requires that `node` and `buffer` are NULL or live handles.
    boundary::status(|| unsafe { append_state(node, buffer, raft::Node::state) })
}

/// Restores a node from the `len` bytes at `data`, which quorate_raft_node_state wrote, and writes it to `node`. Free
/// it with quorate_raft_node_free.
///
/// Returns QUORATE_ERR_INVALID_STATE if the bytes are not a valid state. Unless `error` is NULL, the reason is then
/// written to its `cap` bytes, NUL-terminated. Arbitrary bytes are safe to pass, but forged bytes with a valid checksum
/// control the node's state.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_from_state(
    data: *const u8,
    len: usize,
    node: *mut *mut quorate_raft_node,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `data` has `len` readable bytes, `node` is NULL or writable, and `error` is NULL
    // or has `cap` writable bytes.
    boundary::status(|| unsafe { make(node, (error, cap), || Ok(raft::Node::from_state(slice(data, len)?))) })
}

// ---- outputs

/// Writes the next output to `output`, which invalidates the views of the previous one. Returns QUORATE_NOTHING, and
/// leaves `output` unchanged, if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_poll(
    node: *mut quorate_raft_node,
    output: *mut quorate_raft_output,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe { write_view(node, output, |node, views| Some(views.own.polled.keep(node.poll()?))) })
}

// ---- inputs

/// {@core raft::Node::tick}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_tick(node: *mut quorate_raft_node) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, raft::Node::tick) })
}

/// {@core raft::Node::step}
///
/// Only QUORATE_ERR_CORRUPT is fatal: the node must then be stopped. All other errors reject just the message, and the
/// caller should continue:
///
/// - QUORATE_ERR_UNKNOWN_PEER: a response from a removed member. This is normal and harmless.
/// - QUORATE_ERR_PROPOSAL_DROPPED, QUORATE_ERR_READ_DROPPED: a forwarded proposal or read was dropped. This happens
///   during leader changes, and the originator retries.
/// - QUORATE_ERR_LOCAL_MESSAGE, QUORATE_ERR_INVALID_MESSAGE or a membership error: no correct member sends such a
///   message, so it is worth logging.
/// - QUORATE_ERR_INVALID_ARGUMENT: the kind of the message or of an entry is unknown.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_step(
    node: *mut quorate_raft_node,
    message: *const quorate_raft_message,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `message` is NULL or readable, with valid views.
        let message = unsafe { required(message)?.to_core() }?;
        // SAFETY: the header requires that `node` is NULL or a live handle.
        unsafe { try_update(node, |node| node.step(message)) }
    })
}

/// Processes `count` messages from other members. An error does not stop the remaining messages.
///
/// Returns the first error, as listed for quorate_raft_node_step. QUORATE_ERR_INVALID_ARGUMENT is returned before any
/// message is processed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_step_many(
    node: *mut quorate_raft_node,
    messages: *const quorate_raft_message,
    count: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `messages` has `count` readable elements with valid views.
        let messages = unsafe { each(messages, count, |message| message.to_core()) }?;
        // SAFETY: the header requires that `node` is NULL or a live handle.
        unsafe { try_update(node, |node| node.step_many(messages)) }
    })
}

/// Decodes the `len` bytes at `data` and processes them as a message from another member. `dialect` is the sender's
/// quorate_raft_dialect.
///
/// Returns QUORATE_ERR_INVALID_WIRE for malformed bytes, and the errors of quorate_raft_node_step.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_step_bytes(
    node: *mut quorate_raft_node,
    data: *const u8,
    len: usize,
    dialect: u32,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `data` has `len` readable bytes.
    boundary::status(|| unsafe {
        quorate_raft_node::check(node)?;
        let (dialect, data) = (dialect_of(dialect)?, slice(data, len)?);
        try_update(node, |node| {
            let message = raft::wire::decode_message(data, dialect)?;
            node.step(message).map_err(LastError::from)
        })
    })
}

/// {@core raft::Node::persisted}
///
/// Returns QUORATE_ERR_UNKNOWN_TICKET if the ticket was never issued, or was already reported.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_persisted(node: *mut quorate_raft_node, ticket: u64) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, |node| node.persisted(ticket)) })
}

/// {@core raft::Node::applied}
///
/// Returns QUORATE_ERR_NOT_APPLYING if `index` was not yet emitted for applying, or is below the applied index.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_applied(node: *mut quorate_raft_node, index: u64) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, |node| node.applied(index)) })
}

/// Proposes the `len` bytes at `data` as a command. Unless `proposed` is NULL, it receives the entry's position, or the
/// leader that the command was forwarded to.
///
/// Returns QUORATE_ERR_PROPOSAL_DROPPED if the proposal was dropped. It may be retried, possibly on another node;
/// quorate_raft_node_error_details has the reason.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_propose(
    node: *mut quorate_raft_node,
    data: *const u8,
    len: usize,
    proposed: *mut quorate_raft_proposed,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `data` has `len` readable bytes.
        let data = unsafe { slice(data, len) }?;
        // SAFETY: the header requires that `node` is NULL or a live handle, and `proposed` is NULL or writable.
        unsafe { propose(node, proposed, |node| node.propose(data)) }
    })
}

/// Proposes `count` commands as consecutive entries, either all or none. Unless `proposed` is NULL, it receives the
/// result for the last one.
///
/// Returns QUORATE_ERR_PROPOSAL_DROPPED if they were dropped, or if `count` is 0.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_propose_many(
    node: *mut quorate_raft_node,
    commands: *const quorate_bytes,
    count: usize,
    proposed: *mut quorate_raft_proposed,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `commands` has `count` readable elements with valid views.
        let commands = unsafe { checked(commands, count) }?;
        let commands = commands.iter().map(Checked::as_ref);
        // SAFETY: the header requires that `node` is NULL or a live handle, and `proposed` is NULL or writable.
        unsafe { propose(node, proposed, |node| node.propose_batch(commands)) }
    })
}

/// Proposes `count` consecutive entries, either all or none: commands and encoded membership changes, with or without a
/// context. Their terms and indexes are ignored. Unless `proposed` is NULL, it receives the result for the last one.
///
/// Returns QUORATE_ERR_PROPOSAL_DROPPED if they were dropped, or if `count` is 0. For a membership change, returns
/// QUORATE_ERR_INVALID_MESSAGE if it cannot be decoded, and the errors of quorate_raft_node_propose_conf_change.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_propose_entries(
    node: *mut quorate_raft_node,
    entries: *const quorate_raft_entry,
    count: usize,
    proposed: *mut quorate_raft_proposed,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `entries` has `count` readable elements with valid views.
        let entries = unsafe { each(entries, count, |entry| entry.to_core()) }?;
        // SAFETY: the header requires that `node` is NULL or a live handle, and `proposed` is NULL or writable.
        unsafe { propose(node, proposed, |node| node.propose_entries(entries)) }
    })
}

/// {@core raft::Node::propose_conf_change} Unless `proposed` is NULL, it receives the immediate result.
///
/// Returns QUORATE_ERR_PROPOSAL_DROPPED if the proposal was dropped, or the leader cannot make the change now. A leader
/// returns a membership error for an invalid change. Returns QUORATE_ERR_INVALID_ARGUMENT for an unknown enum value.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_propose_conf_change(
    node: *mut quorate_raft_node,
    change: *const quorate_raft_conf_change,
    proposed: *mut quorate_raft_proposed,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `change` is NULL or readable, with valid views.
        let change = unsafe { required(change)?.to_core() }?;
        // SAFETY: the header requires that `node` is NULL or a live handle, and `proposed` is NULL or writable.
        unsafe { propose(node, proposed, |node| node.propose_conf_change(&change)) }
    })
}

/// Applies a committed membership change from QUORATE_RAFT_OUTPUT_APPLY. To decline a change, pass a change of node 0
/// instead, on every member.
///
/// Unless `members` is NULL, it receives the new membership: persist it with the applied state. Its views are valid
/// until the node applies another change.
///
/// Returns a membership error, such as QUORATE_ERR_NOT_JOINT, if the change cannot be applied.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_apply_conf_change(
    node: *mut quorate_raft_node,
    change: *const quorate_raft_conf_change,
    members: *mut quorate_raft_conf_state,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, `change` is NULL or readable, with valid views,
    // and `members` is NULL or writable.
    boundary::status(|| unsafe {
        let change = required(change)?.to_core()?;
        change_members(node, members, |node| node.apply_conf_change(&change))
    })
}

/// Like quorate_raft_node_apply_conf_change, for the membership change that is encoded in `entry`.
///
/// Returns QUORATE_NOTHING, and does nothing, if the entry is a command. Returns QUORATE_ERR_INVALID_WIRE if the change
/// is malformed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_apply_entry(
    node: *mut quorate_raft_node,
    entry: *const quorate_raft_entry,
    members: *mut quorate_raft_conf_state,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, `entry` is NULL or readable, with valid views,
    // and `members` is NULL or writable.
    boundary::status(|| unsafe {
        quorate_raft_node::check(node)?;
        let entry = required(entry)?.to_core()?;
        match call(node, |_| entry.conf_change())? {
            Some(change) => change_members(node, members, |node| node.apply_conf_change(&change)),
            None => Ok(QUORATE_NOTHING),
        }
    })
}

/// {@core raft::Node::read_index}
///
/// `context` has `len` bytes. Returns QUORATE_ERR_READ_DROPPED if no leader is known.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_read_index(
    node: *mut quorate_raft_node,
    context: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `context` has `len` readable bytes.
        let context = unsafe { slice(context, len) }?;
        // SAFETY: the header requires that `node` is NULL or a live handle.
        unsafe { try_update(node, |node| node.read_index(context)) }
    })
}

/// {@core raft::Node::transfer_leader}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_transfer_leader(node: *mut quorate_raft_node, to: u64) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, |node| node.transfer_leader(to)) })
}

/// {@core raft::Node::campaign}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_campaign(node: *mut quorate_raft_node) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, raft::Node::campaign) })
}

/// {@core raft::Node::forget_leader}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_forget_leader(node: *mut quorate_raft_node) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, raft::Node::forget_leader) })
}

/// {@core raft::Node::report_unreachable}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_report_unreachable(
    node: *mut quorate_raft_node,
    peer: u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, |node| node.report_unreachable(peer)) })
}

/// {@core raft::Node::report_snapshot}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_report_snapshot(
    node: *mut quorate_raft_node,
    peer: u64,
    ok: bool,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, |node| node.report_snapshot(peer, ok)) })
}

/// {@core raft::Node::snapshot_taken}
///
/// Returns QUORATE_ERR_USELESS_SNAPSHOT if the snapshot is older than the previous one, covers unapplied entries, or
/// has the wrong term or membership for its index.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_snapshot_taken(
    node: *mut quorate_raft_node,
    snapshot: *const quorate_raft_snapshot,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `snapshot` is NULL or readable, with valid views.
        let snapshot = unsafe { required(snapshot)?.to_core() }?;
        // SAFETY: the header requires that `node` is NULL or a live handle.
        unsafe { try_update(node, |node| node.snapshot_taken(snapshot)) }
    })
}

/// {@core raft::Node::compact}
///
/// Returns QUORATE_ERR_NOT_COMPACTABLE if they are not, or if `index` is below the last compacted one.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_compact(node: *mut quorate_raft_node, index: u64) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, |node| node.compact(index)) })
}

/// Passes the `count` entries that QUORATE_RAFT_OUTPUT_FETCH requested for the member `to`: the one at `previous`
/// first, then as many of the following ones as are available. Pass none if they no longer exist.
///
/// Returns QUORATE_ERR_INVALID_MESSAGE if the entries are not consecutive.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_entries_fetched(
    node: *mut quorate_raft_node,
    to: u64,
    entries: *const quorate_raft_entry,
    count: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `entries` has `count` readable elements with valid views.
        let entries = unsafe { each(entries, count, |entry| entry.to_core()) }?;
        // SAFETY: the header requires that `node` is NULL or a live handle.
        unsafe { try_update(node, |node| node.entries_fetched(to, entries)) }
    })
}

/// {@core raft::Node::request_snapshot}
///
/// Returns QUORATE_ERR_PROPOSAL_DROPPED on the leader, while no leader is known, or while a snapshot is being
/// installed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_request_snapshot(node: *mut quorate_raft_node) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, raft::Node::request_snapshot) })
}

/// Assigns `count` members to commit groups, for the setting `group_commit`. IDs that are not members are ignored.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_assign_commit_groups(
    node: *mut quorate_raft_node,
    groups: *const quorate_raft_commit_group,
    count: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `node` is NULL or a live handle.
        let node = unsafe { quorate_raft_node::get_mut(node) }?;
        // SAFETY: the header requires that `groups` has `count` readable elements.
        let groups = unsafe { each(groups, count, |member| Ok((member.id, member.group))) }?;
        node.machine_mut().inner.assign_commit_groups(&groups);
        Ok(QUORATE_OK)
    })
}

/// {@core raft::Node::set_election_timeout}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_set_election_timeout(
    node: *mut quorate_raft_node,
    ticks: u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { update(node, |node| node.set_election_timeout(ticks)) })
}

// ---- queries

/// Returns the node ID, or 0 if `node` is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_id(node: *const quorate_raft_node) -> u64 {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::guard(|| unsafe { query(node, raft::Node::id) })
}

/// {@core raft::Node::term} Returns 0 if `node` is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_term(node: *const quorate_raft_node) -> u64 {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::guard(|| unsafe { query(node, raft::Node::term) })
}

/// Writes the node's status to `status`, for monitoring and tests. Its views are valid until the next call of this
/// function on `node`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_status(
    node: *mut quorate_raft_node,
    status: *mut quorate_raft_status,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `status` is NULL or writable.
    boundary::status(|| unsafe { write_status(node, status, raft::Node::status) })
}

/// Writes the in-memory entries from index `low` up to but excluding `high` to `entries`, in their stored form, with
/// contexts. The result is empty if `low` is compacted. It is valid until the next call of this function on `node`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_entries(
    node: *mut quorate_raft_node,
    low: u64,
    high: u64,
    entries: *mut quorate_raft_entries,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `entries` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(node, entries, |node, views| {
            let views = &mut views.own;
            views.entries = node.entries(low, high);
            views.entry_views.start(Capacity {
                entries: views.entries.len(),
                ..Capacity::default()
            });
            Some(views.entry_views.entries(&views.entries))
        })
    })
}

/// Writes the context of the entry at `index` to `context`, which is empty if it has none, and valid until the next call
/// on `node`. Returns QUORATE_NOTHING if the entry is beyond the end of the log, or a compaction or a snapshot has
/// replaced it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_context_at(
    node: *mut quorate_raft_node,
    index: u64,
    context: *mut quorate_bytes,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `context` is NULL or writable.
    boundary::status(|| unsafe { write_view(node, context, |node, _| node.context_at(index).map(quorate_bytes::of)) })
}

/// Writes the term of the entry at `index` to `term`. Returns QUORATE_NOTHING, and leaves `term` unchanged, if the
/// entry is compacted or beyond the end of the log.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_term_at(
    node: *const quorate_raft_node,
    index: u64,
    term: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `term` is NULL or writable.
    boundary::status(|| unsafe { write_answer(node, term, |node| node.term_at(index)) })
}

// ---- errors

/// Writes the details of the last input that the node rejected to `error`. Its `status` is QUORATE_OK if there was
/// none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_error_details(
    node: *const quorate_raft_node,
    error: *mut quorate_raft_error,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `error` is NULL or writable.
    boundary::status(|| unsafe { write_error_details(node, error) })
}
