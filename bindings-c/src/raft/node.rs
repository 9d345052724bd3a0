//! The node.

use core::ffi::c_char;

use quorate::raft;

use super::config::{quorate_raft_config, quorate_raft_stored};
use super::error::{LastError, quorate_raft_error};
use super::message::*;
use super::output::{Polled, quorate_raft_output};
use super::shared::{NodeViews, append_state, call, change_members, try_update, write_error_details, write_status};
use super::status::quorate_raft_status;
use super::views::{Room, Views};
use super::wire::dialect_of;
use crate::boundary;
use crate::bytes::{Checked, checked, quorate_buffer, quorate_bytes, slice};
use crate::error::*;
use crate::handle::{Handle, put};
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, MachineHandle, machine, make, query, update, write_answer, write_view};

/// A member of a Raft group, which follows etcd-io/raft message for message.
///
/// It does no IO: time comes in as ticks, randomness as a seed, and storage as "persist this" followed by "it is persisted". Tell
/// it what happened; after each call, do what its outputs say, in order. What must not leave before a write is durable is held
/// back until quorate_raft_node_persisted, so it cannot be sent too early. The same config, stored state and inputs give the same
/// outputs everywhere.
///
///     quorate_raft_config config;
///     quorate_raft_stored stored;
///     quorate_raft_node *node;
///     quorate_raft_output output;
///     const uint64_t voters[] = {1, 2, 3};
///     quorate_raft_config_init(&config, 1, 42);
///     quorate_raft_stored_group(&stored, voters, 3);
///     quorate_raft_node_new(&config, &stored, &node, NULL, 0);     // 1. make it, of what is stored
///     quorate_raft_node_tick(node);                                // 2. tell it what happened
///     while (quorate_raft_node_poll(node, &output) == QUORATE_OK) { // 3. do what it says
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
/// Inputs are copied where they are kept. Any call that tells the node something may be refused with QUORATE_ERR_CORRUPT, once
/// something came in that contradicts what is committed; other reasons are said with each. A refused input changes nothing.
/// What a function hands out is valid until the same function is called again on that node, or until it is freed.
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

/// What became of a proposal.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_proposed {
    /// Its place in the log; of a batch, that of the last. It is committed if the entry applied at that index has that term, and
    /// lost if it has another. 0 if it was forwarded.
    pub index: u64,
    /// Its term. 0 if it was forwarded.
    pub term: u64,
    /// The leader that it was sent on to; nobody says what becomes of it. QUORATE_RAFT_NONE if it stands in this node's log.
    pub forwarded_to: u64,
}

/// Which group a member belongs to.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_commit_group {
    /// The member.
    pub id: u64,
    /// Its group, or 0 for none.
    pub group: u64,
}

/// Proposes something, and says what became of it.
///
/// # Safety
/// As [`Handle::get_mut`]; `proposed` is NULL or writable.
unsafe fn propose(
    node: *mut quorate_raft_node,
    proposed: *mut quorate_raft_proposed,
    input: impl FnOnce(&mut raft::Node) -> Result<raft::Proposed, raft::Error>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller's contract.
    let became = match unsafe { call(node, input) }? {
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
        // SAFETY: the caller's contract.
        unsafe { put(proposed, became) }?;
    }
    Ok(QUORATE_OK)
}

// ---- a node's life

/// Makes a node. Everything is copied. Free it with quorate_raft_node_free.
///
/// QUORATE_ERR_INVALID_CONFIG for a setting that is outside its range, QUORATE_ERR_INVALID_STORED or an error of membership for
/// what does not fit together; the reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
/// QUORATE_ERR_INVALID_ARGUMENT for a number that is none of its enum.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_new(
    config: *const quorate_raft_config,
    stored: *const quorate_raft_stored,
    node: *mut *mut quorate_raft_node,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(node, (error, cap), || {
            let (config, stored) = (required(config)?.to_core()?, required(stored)?.to_core()?);
            Ok(raft::Node::new(config, stored))
        })
    })
}

/// As quorate_raft_node_new, for a group with an id from 1 to 9,000,000. Give it to every member at every start.
///
/// The disk of another group is QUORATE_ERR_INVALID_STORED, and its messages are QUORATE_ERR_INVALID_MESSAGE.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_with_group_id(
    config: *const quorate_raft_config,
    stored: *const quorate_raft_stored,
    group_id: u64,
    node: *mut *mut quorate_raft_node,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(node, (error, cap), || {
            let (config, stored) = (required(config)?.to_core()?, required(stored)?.to_core()?);
            Ok(raft::Node::with_group_id(config, stored, group_id))
        })
    })
}

/// Appends all that the node knows to `buffer`: outputs that wait to be polled and tickets that are open, too. It is for moving,
/// showing and branching a node that runs, with this release and later ones, in any language and on any platform. One that comes
/// back after a crash starts from quorate_raft_stored, for what was promised to others is there.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_state(
    node: *const quorate_raft_node,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { append_state(node, buffer, raft::Node::state) })
}

/// Makes a node that goes on where the one that quorate_raft_node_state was asked of was. Free it with
/// quorate_raft_node_free.
///
/// QUORATE_ERR_INVALID_STATE if the `len` bytes at `data` are none; the reason is written to the `cap` bytes at `error`, ended by
/// NUL, unless that is NULL. Any bytes are safe to give, but who can write what has the right hash decides what the node believes.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_from_state(
    data: *const u8,
    len: usize,
    node: *mut *mut quorate_raft_node,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { make(node, (error, cap), || Ok(raft::Node::from_state(slice(data, len)?))) })
}

// ---- outputs

/// The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing. The views of the output before are
/// gone then.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_poll(
    node: *mut quorate_raft_node,
    output: *mut quorate_raft_output,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_view(node, output, |node, views| Some(views.own.polled.keep(node.poll()?))) })
}

/// As quorate_raft_node_poll, for applications that want to know the contexts of the entries that they apply:
/// quorate_raft_decode_entry_context takes each apart.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_poll_with_contexts(
    node: *mut quorate_raft_node,
    output: *mut quorate_raft_output,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_view(node, output, |node, views| {
            Some(views.own.polled.keep(node.poll_with_contexts()?))
        })
    })
}

// ---- inputs

/// One tick of the clock.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_tick(node: *mut quorate_raft_node) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(node, raft::Node::tick) })
}

/// A message came from another member.
///
/// Only QUORATE_ERR_CORRUPT is about this node, which must be stopped then. All other errors are about the message, which is
/// refused, and a driver goes on:
///
/// - QUORATE_ERR_UNKNOWN_PEER: an answer of somebody who was removed. It happens, and means nothing.
/// - QUORATE_ERR_PROPOSAL_DROPPED, QUORATE_ERR_READ_DROPPED: of a proposal or a read that was forwarded here. It happens while
///   leadership changes, and whoever asked asks again.
/// - QUORATE_ERR_LOCAL_MESSAGE, QUORATE_ERR_INVALID_MESSAGE, or an error of membership: no member sends such a message, which
///   is worth a line in a log.
/// - QUORATE_ERR_INVALID_ARGUMENT: a number is none of its enum.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_step(
    node: *mut quorate_raft_node,
    message: *const quorate_raft_message,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let message = unsafe { required(message)?.to_core() }?;
        // SAFETY: the caller's contract.
        unsafe { try_update(node, |node| node.step(message)) }
    })
}

/// Messages came from other members. All are taken in, whatever is wrong with some; then the first error is returned, as by
/// quorate_raft_node_step. QUORATE_ERR_INVALID_ARGUMENT is said before any is taken in.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_step_many(
    node: *mut quorate_raft_node,
    messages: *const quorate_raft_message,
    count: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let messages = unsafe { each(messages, count, |message| message.to_core()) }?;
        // SAFETY: the caller's contract.
        unsafe { try_update(node, |node| node.step_many(messages)) }
    })
}

/// A message came from another member, as the bytes that a member of that quorate_raft_dialect wrote.
///
/// QUORATE_ERR_INVALID_WIRE if they are none; else as quorate_raft_node_step.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_step_bytes(
    node: *mut quorate_raft_node,
    data: *const u8,
    len: usize,
    dialect: u32,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        quorate_raft_node::check(node)?;
        let (dialect, data) = (dialect_of(dialect)?, slice(data, len)?);
        try_update(node, |node| {
            let message = raft::wire::decode_message(data, dialect)?;
            node.step(message).map_err(LastError::from)
        })
    })
}

/// What the ticket stands for is durable, and so is everything before it. QUORATE_ERR_UNKNOWN_TICKET if it was not given out, or
/// was answered already.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_persisted(node: *mut quorate_raft_node, ticket: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(node, |node| node.persisted(ticket)) })
}

/// The state machine has applied everything up to `index`. QUORATE_ERR_NOT_APPLYING if that was not handed out to be applied, or
/// its turn is over.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_applied(node: *mut quorate_raft_node, index: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(node, |node| node.applied(index)) })
}

/// Proposes a command of `len` bytes. `proposed`, unless it is NULL, becomes its place or who it was sent on to.
///
/// QUORATE_ERR_PROPOSAL_DROPPED; quorate_raft_node_error_details says why. It may be made again, perhaps elsewhere.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_propose(
    node: *mut quorate_raft_node,
    data: *const u8,
    len: usize,
    proposed: *mut quorate_raft_proposed,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let data = unsafe { slice(data, len) }?;
        // SAFETY: the caller's contract.
        unsafe { propose(node, proposed, |node| node.propose(data)) }
    })
}

/// Proposes `count` commands that follow one another: all of them or none. `proposed` names the last.
///
/// QUORATE_ERR_PROPOSAL_DROPPED, also for none at all.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_propose_many(
    node: *mut quorate_raft_node,
    commands: *const quorate_bytes,
    count: usize,
    proposed: *mut quorate_raft_proposed,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let commands = unsafe { checked(commands, count) }?;
        let commands = commands.iter().map(Checked::as_ref);
        // SAFETY: the caller's contract.
        unsafe { propose(node, proposed, |node| node.propose_batch(commands)) }
    })
}

/// Proposes `count` entries that follow one another, all of them or none: commands and encoded changes of membership, with or
/// without a context. Their terms and indices are not read. `proposed` names the last.
///
/// QUORATE_ERR_PROPOSAL_DROPPED, also for none at all. QUORATE_ERR_INVALID_MESSAGE for a change that cannot be read.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_propose_entries(
    node: *mut quorate_raft_node,
    entries: *const quorate_raft_entry,
    count: usize,
    proposed: *mut quorate_raft_proposed,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let entries = unsafe { each(entries, count, |entry| entry.to_core()) }?;
        // SAFETY: the caller's contract.
        unsafe { propose(node, proposed, |node| node.propose_entries(entries)) }
    })
}

/// Proposes a change of membership. An empty one leaves a joint configuration. If it is forwarded, it has succeeded only when it is
/// applied. A leader answers QUORATE_ERR_PROPOSAL_DROPPED if it cannot make it now, or an error of membership.
///
/// QUORATE_ERR_PROPOSAL_DROPPED; QUORATE_ERR_INVALID_ARGUMENT for a number that is none of its enum.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_propose_conf_change(
    node: *mut quorate_raft_node,
    change: *const quorate_raft_conf_change,
    proposed: *mut quorate_raft_proposed,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let change = unsafe { required(change)?.to_core() }?;
        // SAFETY: the caller's contract.
        unsafe { propose(node, proposed, |node| node.propose_conf_change(&change)) }
    })
}

/// Applies a change of membership that was handed out to be applied. `members`, unless it is NULL, becomes who is a member then:
/// persist it with what is applied.
///
/// An error of membership, such as QUORATE_ERR_NOT_JOINT, if it cannot be.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_apply_conf_change(
    node: *mut quorate_raft_node,
    change: *const quorate_raft_conf_change,
    members: *mut quorate_raft_conf_state,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let change = required(change)?.to_core()?;
        change_members(node, members, |node| node.apply_conf_change(&change))
    })
}

/// As quorate_raft_node_apply_conf_change, for the change that an entry holds. QUORATE_NOTHING, and nothing is done, if it holds a
/// command. QUORATE_ERR_INVALID_WIRE if it holds what is no change.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_apply_entry(
    node: *mut quorate_raft_node,
    entry: *const quorate_raft_entry,
    members: *mut quorate_raft_conf_state,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        quorate_raft_node::check(node)?;
        let entry = required(entry)?.to_core()?;
        match call(node, |_| entry.conf_change())? {
            Some(change) => change_members(node, members, |node| node.apply_conf_change(&change)),
            None => Ok(QUORATE_NOTHING),
        }
    })
}

/// Starts a linearizable read. It ends with one QUORATE_RAFT_OUTPUT_READ_READY or QUORATE_RAFT_OUTPUT_READ_LOST that has the `len`
/// bytes at `context`.
///
/// QUORATE_ERR_READ_DROPPED: nobody leads.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_read_index(
    node: *mut quorate_raft_node,
    context: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let context = unsafe { slice(context, len) }?;
        // SAFETY: the caller's contract.
        unsafe { try_update(node, |node| node.read_index(context)) }
    })
}

/// Hands leadership over to `to`. Asked of a follower, it asks the leader.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_transfer_leader(node: *mut quorate_raft_node, to: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(node, |node| node.transfer_leader(to)) })
}

/// Stands for election now.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_campaign(node: *mut quorate_raft_node) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(node, raft::Node::campaign) })
}

/// Forgets who leads, so that the node may vote for another at once.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_forget_leader(node: *mut quorate_raft_node) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(node, raft::Node::forget_leader) })
}

/// The last message to `peer` did not arrive.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_report_unreachable(
    node: *mut quorate_raft_node,
    peer: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(node, |node| node.report_unreachable(peer)) })
}

/// The snapshot for `peer` was sent, or could not be. Without this report, it is sent again after ten election timeouts.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_report_snapshot(
    node: *mut quorate_raft_node,
    peer: u64,
    ok: bool,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(node, |node| node.report_snapshot(peer, ok)) })
}

/// The application took a snapshot of everything up to some applied index. Members that are too far behind are sent it.
///
/// QUORATE_ERR_USELESS_SNAPSHOT if it is older than the last, is not applied yet, or has the wrong term or members.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_snapshot_taken(
    node: *mut quorate_raft_node,
    snapshot: *const quorate_raft_snapshot,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let snapshot = unsafe { required(snapshot)?.to_core() }?;
        // SAFETY: the caller's contract.
        unsafe { try_update(node, |node| node.snapshot_taken(snapshot)) }
    })
}

/// Drops the entries up to `index` from the window. QUORATE_ERR_NOT_COMPACTABLE if they are not all applied and durable, or are
/// dropped already.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_compact(node: *mut quorate_raft_node, index: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(node, |node| node.compact(index)) })
}

/// The entries that an output of QUORATE_RAFT_OUTPUT_FETCH asked for, for the member `to`: the one at `previous` first, and as
/// many as there are behind it. None at all says that they are gone.
///
/// QUORATE_ERR_INVALID_MESSAGE if they do not follow one another.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_entries_fetched(
    node: *mut quorate_raft_node,
    to: u64,
    entries: *const quorate_raft_entry,
    count: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let entries = unsafe { each(entries, count, |entry| entry.to_core()) }?;
        // SAFETY: the caller's contract.
        unsafe { try_update(node, |node| node.entries_fetched(to, entries)) }
    })
}

/// Asks the leader for a snapshot, because this node's own state is of no use. Of raft-rs.
///
/// QUORATE_ERR_PROPOSAL_DROPPED while no leader is known, or a snapshot is under way.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_request_snapshot(node: *mut quorate_raft_node) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(node, raft::Node::request_snapshot) })
}

/// Puts members into groups, for group_commit. Ids of no member are passed over.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_assign_commit_groups(
    node: *mut quorate_raft_node,
    groups: *const quorate_raft_commit_group,
    count: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let node = unsafe { quorate_raft_node::get_mut(node) }?;
        // SAFETY: the caller's contract.
        let groups = unsafe { each(groups, count, |member| Ok((member.id, member.group))) }?;
        node.machine_mut().inner.assign_commit_groups(&groups);
        Ok(QUORATE_OK)
    })
}

/// Sets the number of ticks without a leader after which the node stands for election, until it is drawn anew: for tests and
/// lessons in which it matters who is first.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_set_election_timeout(
    node: *mut quorate_raft_node,
    ticks: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(node, |node| node.set_election_timeout(ticks)) })
}

// ---- questions

/// What the node is called. 0 on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_id(node: *const quorate_raft_node) -> u64 {
    // SAFETY: the caller's contract, as the header says it.
    boundary::guard(|| unsafe { query(node, raft::Node::id) })
}

/// The latest term that the node has seen. 0 on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_term(node: *const quorate_raft_node) -> u64 {
    // SAFETY: the caller's contract, as the header says it.
    boundary::guard(|| unsafe { query(node, raft::Node::term) })
}

/// What the node knows and believes.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_status(
    node: *mut quorate_raft_node,
    status: *mut quorate_raft_status,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_status(node, status, raft::Node::status) })
}

/// The entries from `low` to before `high`, as far as the window has them.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_entries(
    node: *mut quorate_raft_node,
    low: u64,
    high: u64,
    entries: *mut quorate_raft_entries,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_view(node, entries, |node, views| {
            let views = &mut views.own;
            views.entries = node.entries(low, high);
            views.entry_views.start(Room {
                entries: views.entries.len(),
                ..Room::default()
            });
            Some(views.entry_views.entries(&views.entries))
        })
    })
}

/// The term of the entry at `index`. QUORATE_NOTHING, and `term` is left alone, where it is not known.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_term_at(
    node: *const quorate_raft_node,
    index: u64,
    term: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_answer(node, term, |node| node.term_at(index)) })
}

// ---- errors

/// What the same error says beside its status and text.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_node_error_details(
    node: *const quorate_raft_node,
    error: *mut quorate_raft_error,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_error_details(node, error) })
}
