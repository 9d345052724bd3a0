//! A Raft node with the interface of etcd's RawNode.

use core::ffi::c_char;

use quorate::raft::{self, ReadyNode};

use super::config::{quorate_raft_config, quorate_raft_stored};
use super::error::quorate_raft_error;
use super::message::*;
use super::output::{quorate_raft_read_state, quorate_raft_role};
use super::shared::{NodeViews, append_state, change_members, try_update, write_error_details, write_status};
use super::status::quorate_raft_status;
use super::trace::{Text, quorate_raft_trace, quorate_raft_traces};
use super::views::{Capacity, Views};
use crate::boundary;
use crate::bytes::{quorate_buffer, quorate_bytes, slice};
use crate::error::*;
use crate::handle::Handle;
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, machine, make, query, update, write_view};

/// A Raft node with the interface of etcd's RawNode: take a quorate_raft_ready, process it, and advance.
/// quorate_raft_node is safer, because it holds back the messages that depend on a write until that write is durable.
///
///     quorate_raft_ready ready;
///     quorate_raft_ready_node_tick(node);
///     while (quorate_raft_ready_node_ready(node, &ready) == QUORATE_OK) {
///         write_to_disk(ready.snapshot, &ready.entries, ready.hard_state);   // first
///         send_all(&ready.messages);                                         // then
///         apply(&ready.committed_entries);
///         quorate_raft_ready_node_advance(node);
///     }
///
/// Once an input has contradicted the committed log, the node is fenced, and any input may return QUORATE_ERR_CORRUPT.
/// A function's views are valid until the same function is called again on that node, or the node is freed.
pub struct quorate_raft_ready_node(Machine<ReadyNode, NodeViews<ReadyViews>>);
machine!(
    quorate_raft_ready_node(ReadyNode, NodeViews<ReadyViews>),
    b"Qrready\x01"
);
lifecycle!(quorate_raft_ready_node: free, clone, state_hash, error);

/// The storage behind the views of the last batch, and of the last traces.
#[derive(Default)]
pub(crate) struct ReadyViews {
    ready: Option<raft::Ready>,
    views: Views,
    committed: Views,
    soft_states: Vec<quorate_raft_soft_state>,
    read_states: Vec<quorate_raft_read_state>,
    texts: Vec<Text>,
    traces: Vec<quorate_raft_trace>,
}

/// {@core raft::SoftState}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_soft_state {
    pub lead: u64,
    pub role: quorate_raft_role,
}

/// {@core raft::Ready}
///
/// Its views are valid until the next batch is taken from the node, or the node is freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_ready {
    /// The node's role and leader, or NULL if neither changed.
    pub soft_state: *const quorate_raft_soft_state,
    /// The hard state to write before the messages are sent, or NULL if it did not change.
    pub hard_state: *const quorate_raft_hard_state,
    pub read_states: *const quorate_raft_read_state,
    /// The number of elements in `read_states`.
    pub read_state_count: usize,
    pub entries: quorate_raft_entries,
    /// A snapshot to write, which replaces all stored entries, or NULL.
    pub snapshot: *const quorate_raft_snapshot,
    pub committed_entries: quorate_raft_entries,
    pub messages: quorate_raft_messages,
    pub must_sync: bool,
}

impl ReadyViews {
    fn keep(&mut self, ready: raft::Ready) -> quorate_raft_ready {
        let ready = self.ready.insert(ready);
        let mut capacity = Capacity::default().for_messages(&ready.messages);
        capacity.entries += ready.entries.len();
        capacity.snapshots += 1;
        self.views.start(capacity);
        self.committed.start(Capacity {
            entries: ready.committed_entries.len(),
            ..Capacity::default()
        });
        self.soft_states.clear();
        self.soft_states
            .extend(ready.soft_state.map(|soft| quorate_raft_soft_state {
                lead: soft.lead,
                role: quorate_raft_role::of(soft.role),
            }));
        self.read_states.clear();
        let reads = ready.read_states.iter();
        self.read_states.extend(reads.map(|read| quorate_raft_read_state {
            index: read.index,
            context: quorate_bytes::of(&read.context),
        }));
        quorate_raft_ready {
            soft_state: self.soft_states.first().map_or(core::ptr::null(), core::ptr::from_ref),
            hard_state: self.views.hard_state(ready.hard_state),
            read_states: self.read_states.as_ptr(),
            read_state_count: self.read_states.len(),
            entries: self.views.entries(&ready.entries),
            snapshot: self.views.snapshot(ready.snapshot.as_ref()),
            committed_entries: self.committed.entries(&ready.committed_entries),
            messages: self.views.messages(&ready.messages),
            must_sync: ready.must_sync,
        }
    }
}

/// Creates a node and writes it to `node`. The other arguments and the errors are those of
/// quorate_raft_node_without_group_id. Free it with quorate_raft_ready_node_free.
///
/// With `async_storage`, writes and entries to apply are messages to QUORATE_RAFT_APPEND_THREAD and
/// QUORATE_RAFT_APPLY_THREAD. When such a message has been processed, step or send its `responses`. Otherwise,
/// quorate_raft_ready_node_advance reports their completion.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_new(
    config: *const quorate_raft_config,
    stored: *const quorate_raft_stored,
    async_storage: bool,
    node: *mut *mut quorate_raft_ready_node,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `config` is NULL or readable, `stored` is NULL or readable, with valid views,
    // `node` is NULL or writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(node, (error, cap), || {
            let (config, stored) = (required(config)?.to_core()?, required(stored)?.to_core()?);
            Ok(ReadyNode::new(config, stored, async_storage))
        })
    })
}

/// Appends the node's complete state to `buffer`, including work that has not been taken yet.
/// quorate_raft_ready_node_from_state restores it, in any language, on any platform and in later releases.
///
/// Use it to move, inspect or branch a running node. After a crash, restart from a quorate_raft_stored instead: only
/// that is sure to hold the votes and acknowledgements that were sent.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_state(
    node: *const quorate_raft_ready_node,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    // SAFETY: the header requires that `node` and `buffer` are NULL or live handles.
    boundary::status(|| unsafe { append_state(node, buffer, ReadyNode::state) })
}

/// Restores a node from the `len` bytes at `data`, which quorate_raft_ready_node_state wrote, and writes it to `node`.
/// Free it with quorate_raft_ready_node_free.
///
/// Returns QUORATE_ERR_INVALID_STATE if the bytes are not a valid state. Unless `error` is NULL, the reason is then
/// written to its `cap` bytes, NUL-terminated. Arbitrary bytes are safe to pass, but forged bytes with a valid checksum
/// control the node's state.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_from_state(
    data: *const u8,
    len: usize,
    node: *mut *mut quorate_raft_ready_node,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `data` has `len` readable bytes, `node` is NULL or writable, and `error` is NULL
    // or has `cap` writable bytes.
    boundary::status(|| unsafe { make(node, (error, cap), || Ok(ReadyNode::from_state(slice(data, len)?))) })
}

/// {@core raft::ReadyNode::has_ready} Returns false if `node` is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_has_ready(node: *const quorate_raft_ready_node) -> bool {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::guard(|| unsafe { query(node, ReadyNode::has_ready) })
}

/// Takes all pending work as one batch and writes it to `ready`, which invalidates the views of the previous batch.
/// Returns QUORATE_NOTHING, and leaves `ready` unchanged, if there is no work.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_ready(
    node: *mut quorate_raft_ready_node,
    ready: *mut quorate_raft_ready,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `ready` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(node, ready, |node, views| {
            node.has_ready().then(|| views.own.keep(node.ready()))
        })
    })
}

/// Like quorate_raft_ready_node_ready, but keeps the contexts of the entries to apply. Split each such entry with
/// quorate_raft_decode_entry_context.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_ready_with_contexts(
    node: *mut quorate_raft_ready_node,
    ready: *mut quorate_raft_ready,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `ready` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(node, ready, |node, views| {
            node.has_ready().then(|| views.own.keep(node.ready_with_contexts()))
        })
    })
}

/// {@core raft::ReadyNode::advance}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_advance(node: *mut quorate_raft_ready_node) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, ReadyNode::advance) })
}

/// {@core raft::ReadyNode::tick}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_tick(node: *mut quorate_raft_ready_node) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, ReadyNode::tick) })
}

/// {@core raft::ReadyNode::step}
///
/// Returns the errors of quorate_raft_node_step, and for the apply thread's response those of
/// quorate_raft_ready_node_advance.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_step(
    node: *mut quorate_raft_ready_node,
    message: *const quorate_raft_message,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `message` is NULL or readable, with valid views.
        let message = unsafe { required(message)?.to_core() }?;
        // SAFETY: the header requires that `node` is NULL or a live handle.
        unsafe { try_update(node, |node| node.step(message)) }
    })
}

/// {@core raft::ReadyNode::campaign}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_campaign(node: *mut quorate_raft_ready_node) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, ReadyNode::campaign) })
}

/// Proposes the `len` bytes at `data` as a command.
///
/// Returns QUORATE_ERR_PROPOSAL_DROPPED if the proposal was dropped; quorate_raft_ready_node_error_details has the
/// reason.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_propose(
    node: *mut quorate_raft_ready_node,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `data` has `len` readable bytes.
        let data = unsafe { slice(data, len) }?;
        // SAFETY: the header requires that `node` is NULL or a live handle.
        unsafe { try_update(node, |node| node.propose(data)) }
    })
}

/// {@core raft::ReadyNode::propose_entries}
///
/// The terms and indexes of the `count` entries are ignored. Returns QUORATE_ERR_PROPOSAL_DROPPED if they were dropped.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_propose_entries(
    node: *mut quorate_raft_ready_node,
    entries: *const quorate_raft_entry,
    count: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `entries` has `count` readable elements with valid views.
        let entries = unsafe { each(entries, count, |entry| entry.to_core()) }?;
        // SAFETY: the header requires that `node` is NULL or a live handle.
        unsafe { try_update(node, |node| node.propose_entries(entries)) }
    })
}

/// {@core raft::ReadyNode::propose_conf_change}
///
/// Returns the errors of quorate_raft_node_propose_conf_change, such as QUORATE_ERR_PROPOSAL_DROPPED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_propose_conf_change(
    node: *mut quorate_raft_ready_node,
    change: *const quorate_raft_conf_change,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `change` is NULL or readable, with valid views.
        let change = unsafe { required(change)?.to_core() }?;
        // SAFETY: the header requires that `node` is NULL or a live handle.
        unsafe { try_update(node, |node| node.propose_conf_change(&change)) }
    })
}

/// Applies a membership change from a batch's `committed_entries`. Unless `members` is NULL, it receives the new
/// membership, whose views are valid until the node applies another change.
///
/// Returns a membership error, such as QUORATE_ERR_NOT_JOINT, if the change cannot be applied.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_apply_conf_change(
    node: *mut quorate_raft_ready_node,
    change: *const quorate_raft_conf_change,
    members: *mut quorate_raft_conf_state,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, `change` is NULL or readable, with valid views,
    // and `members` is NULL or writable.
    boundary::status(|| unsafe {
        quorate_raft_ready_node::check(node)?;
        let change = required(change)?.to_core()?;
        change_members(node, members, |node| node.apply_conf_change(&change))
    })
}

/// {@core raft::ReadyNode::transfer_leader}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_transfer_leader(
    node: *mut quorate_raft_ready_node,
    to: u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, |node| node.transfer_leader(to)) })
}

/// {@core raft::ReadyNode::forget_leader}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_forget_leader(node: *mut quorate_raft_ready_node) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, ReadyNode::forget_leader) })
}

/// {@core raft::ReadyNode::report_unreachable}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_report_unreachable(
    node: *mut quorate_raft_ready_node,
    peer: u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, |node| node.report_unreachable(peer)) })
}

/// {@core raft::ReadyNode::report_snapshot}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_report_snapshot(
    node: *mut quorate_raft_ready_node,
    peer: u64,
    ok: bool,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, |node| node.report_snapshot(peer, ok)) })
}

/// {@core raft::ReadyNode::read_index}
///
/// `context` has `len` bytes. Returns QUORATE_ERR_READ_DROPPED if no leader is known.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_read_index(
    node: *mut quorate_raft_ready_node,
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

/// {@core raft::ReadyNode::snapshot_taken}
///
/// Returns QUORATE_ERR_USELESS_SNAPSHOT if the snapshot is older than the previous one, covers unapplied entries, or
/// has the wrong term or membership for its index.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_snapshot_taken(
    node: *mut quorate_raft_ready_node,
    snapshot: *const quorate_raft_snapshot,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `snapshot` is NULL or readable, with valid views.
        let snapshot = unsafe { required(snapshot)?.to_core() }?;
        // SAFETY: the header requires that `node` is NULL or a live handle.
        unsafe { try_update(node, |node| node.snapshot_taken(snapshot)) }
    })
}

/// {@core raft::ReadyNode::compact}
///
/// Returns QUORATE_ERR_NOT_COMPACTABLE if they are not, or if `index` is below the last compacted one.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_compact(
    node: *mut quorate_raft_ready_node,
    index: u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(node, |node| node.compact(index)) })
}

/// {@core raft::ReadyNode::set_election_timeout}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_set_election_timeout(
    node: *mut quorate_raft_ready_node,
    ticks: u64,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle.
    boundary::status(|| unsafe { update(node, |node| node.set_election_timeout(ticks)) })
}

/// Writes the node's status to `status`, for monitoring and tests. Its views are valid until the next call of this
/// function on `node`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_status(
    node: *mut quorate_raft_ready_node,
    status: *mut quorate_raft_status,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `status` is NULL or writable.
    boundary::status(|| unsafe { write_status(node, status, ReadyNode::status) })
}

/// Takes the trace events since the last call and writes them to `traces`. There are none unless `trace` is on in
/// quorate_raft_config. They are valid until the next call of this function on `node`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_traces(
    node: *mut quorate_raft_ready_node,
    traces: *mut quorate_raft_traces,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `traces` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(node, traces, |node, views| {
            let views = &mut views.own;
            views.texts = node.traces().iter().map(Text::of).collect();
            views.traces = views.texts.iter().map(Text::view).collect();
            Some(quorate_raft_traces {
                data: views.traces.as_ptr(),
                len: views.traces.len(),
            })
        })
    })
}

/// Writes the details of the last input that the node rejected to `error`. Its `status` is QUORATE_OK if there was
/// none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_ready_node_error_details(
    node: *const quorate_raft_ready_node,
    error: *mut quorate_raft_error,
) -> quorate_status {
    // SAFETY: the header requires that `node` is NULL or a live handle, and `error` is NULL or writable.
    boundary::status(|| unsafe { write_error_details(node, error) })
}
