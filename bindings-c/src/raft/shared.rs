//! The code that `quorate_raft_node` and `quorate_raft_ready_node` share, on top of [`crate::machine`].

use quorate::raft::{self, ConfState};

use super::error::{LastError, quorate_raft_error};
use super::message::quorate_raft_conf_state;
use super::status::{StatusViews, quorate_raft_status};
use crate::bytes::quorate_buffer;
use crate::error::*;
use crate::handle::{Handle, put};
use crate::machine::{self, MachineHandle, coded};

coded!(raft::Error, LastError);

/// The storage behind a node's views. `V` holds the views that only one type of node has.
#[derive(Default)]
pub(crate) struct NodeViews<V> {
    pub(super) own: V,
    members: ConfState,
    status: StatusViews,
    /// The last error with its details. The `Machine` keeps only its status and text.
    error: Option<LastError>,
}

/// Passes an input to the node and returns its result. If the node rejects it, records the error with its details.
///
/// # Safety
/// `node` is NULL or a live handle that no other thread uses.
pub(super) unsafe fn call<H: MachineHandle<Views = NodeViews<V>>, V, T, E: Into<LastError>>(
    node: *mut H,
    input: impl FnOnce(&mut H::Inner) -> Result<T, E>,
) -> Result<T, quorate_status> {
    let mut rejected = None;
    let input = |inner: &mut H::Inner| input(inner).map_err(|error| rejected.insert(error.into()).clone());
    // SAFETY: the caller guarantees that `node` is NULL or a live handle.
    let result = unsafe { machine::call(node, input) };
    if rejected.is_some() {
        // SAFETY: `node` is still live, and the borrow of `machine::call` has ended.
        unsafe { H::get_mut(node) }?.machine_mut().views.error = rejected;
    }
    result
}

/// Like [`call`], for an input without a result. Use it instead of [`machine::try_update`], which drops the details.
///
/// # Safety
/// `node` is NULL or a live handle that no other thread uses.
pub(super) unsafe fn try_update<H: MachineHandle<Views = NodeViews<V>>, V, E: Into<LastError>>(
    node: *mut H,
    input: impl FnOnce(&mut H::Inner) -> Result<(), E>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `node` is NULL or a live handle.
    unsafe { call(node, input) }.map(|()| QUORATE_OK)
}

/// Applies a membership change with `apply`, and writes the new membership to `members` unless that is NULL.
///
/// # Safety
/// `node` is NULL or a live handle that no other thread uses, and `members` is NULL or writable.
pub(super) unsafe fn change_members<H: MachineHandle<Views = NodeViews<V>>, V>(
    node: *mut H,
    members: *mut quorate_raft_conf_state,
    apply: impl FnOnce(&mut H::Inner) -> Result<ConfState, raft::Error>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `node` is NULL or a live handle. The first borrow ends before the second.
    let (state, node) = unsafe { (call(node, apply)?, H::get_mut(node)?) };
    let views = &mut node.machine_mut().views;
    views.members = state;
    if !members.is_null() {
        // SAFETY: the caller guarantees that a non-NULL `members` is writable.
        unsafe { put(members, quorate_raft_conf_state::of(&views.members)) }?;
    }
    Ok(QUORATE_OK)
}

/// Writes the status that `read` returns to `status`.
///
/// # Safety
/// `node` is NULL or a live handle that no other thread uses, and `status` is NULL or writable.
pub(super) unsafe fn write_status<H: MachineHandle<Views = NodeViews<V>>, V>(
    node: *mut H,
    status: *mut quorate_raft_status,
    read: fn(&H::Inner) -> raft::Status,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `node` is NULL or a live handle, and that `status` is NULL or writable.
    unsafe { machine::write_view(node, status, |node, views| Some(views.status.keep(&read(node)))) }
}

/// Writes the details of the node's last error to `error`.
///
/// # Safety
/// `node` is NULL or a live handle that no other thread uses, and `error` is NULL or writable.
pub(super) unsafe fn write_error_details<H: MachineHandle<Views = NodeViews<V>>, V>(
    node: *const H,
    error: *mut quorate_raft_error,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `node` is NULL or a live handle.
    let views = &unsafe { H::get(node) }?.machine().views;
    // SAFETY: the caller guarantees that `error` is NULL or writable.
    unsafe { put(error, quorate_raft_error::of(views.error.as_ref())) }?;
    Ok(QUORATE_OK)
}

/// Appends the bytes that `state` returns to `buffer`.
///
/// Raft nodes have their own state format and error, so `lifecycle!`, which needs `Saved`, cannot save or restore them.
///
/// # Safety
/// `node` and `buffer` are each NULL or a live handle that no other thread uses.
pub(super) unsafe fn append_state<H: MachineHandle>(
    node: *const H,
    buffer: *mut quorate_buffer,
    state: fn(&H::Inner) -> Vec<u8>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `node` and `buffer` are each NULL or a live handle.
    let (node, buffer) = unsafe { (H::get(node)?, quorate_buffer::get_mut(buffer)?) };
    buffer.bytes.extend(state(&node.machine().inner));
    Ok(QUORATE_OK)
}
