//! Namespaces, users and roles, for requests as the gateway's text.

use core::ffi::c_char;

use quorate::revision::{Auth, AuthError, InvalidMessage, Namespace, PermissionType};

use super::store::quorate_revision_store;
use crate::boundary;
use crate::bytes::{quorate_buffer, slice};
use crate::error::*;
use crate::handle::Handle;
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, MachineHandle, machine, write_handle};
use crate::text::read;

/// Appends to `buffer` what is sent to `path` in place of `body`, so that the keys under `prefix` look like all keys. QUORATE_ERR_INVALID_MESSAGE, also
/// for a path that is not about keys, leases or watches.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_namespace_request(
    prefix: *const u8,
    prefix_len: usize,
    path: *const c_char,
    body: *const u8,
    body_len: usize,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let text = Namespace::new(slice(prefix, prefix_len)?).request_json(read(path)?, slice(body, body_len)?);
        append(text, quorate_buffer::get_mut(buffer)?)
    })
}

/// The same for an answer from `path`, or a line of /v3/watch: the prefix is taken off.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_namespace_response(
    prefix: *const u8,
    prefix_len: usize,
    path: *const c_char,
    body: *const u8,
    body_len: usize,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let text = Namespace::new(slice(prefix, prefix_len)?).response_json(read(path)?, slice(body, body_len)?);
        append(text, quorate_buffer::get_mut(buffer)?)
    })
}

fn append(text: Result<String, InvalidMessage>, buffer: &mut quorate_buffer) -> Result<quorate_status, quorate_status> {
    buffer
        .bytes
        .extend(text.map_err(|_| QUORATE_ERR_INVALID_MESSAGE)?.bytes());
    Ok(QUORATE_OK)
}

/// Users, their roles, and what these may do. The role "root" may do everything. Names are ended by NUL.
pub struct quorate_revision_auth(Machine<Auth, ()>);
machine!(quorate_revision_auth(Auth, ()), b"Qrevaut\x01");
lifecycle!(quorate_revision_auth: free, state, from_state);

/// What a role may do with a range of keys.
#[repr(C)]
pub enum quorate_revision_permission {
    /// Read.
    QUORATE_REVISION_READ = 0,
    /// Write.
    QUORATE_REVISION_WRITE = 1,
    /// Both.
    QUORATE_REVISION_READWRITE = 2,
}

unsafe fn of<'a>(auth: *mut quorate_revision_auth) -> Result<&'a mut Auth, quorate_status> {
    // SAFETY: the caller's contract.
    Ok(&mut unsafe { quorate_revision_auth::get_mut(auth) }?.0.inner)
}

fn allowed(result: Result<(), AuthError>) -> Result<quorate_status, quorate_status> {
    result
        .map(|()| QUORATE_OK)
        .map_err(|error| quorate_status::of_code(error.code()))
}

/// Makes one without users.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_new(auth: *mut *mut quorate_revision_auth) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_handle(auth, Auth::new()) })
}

/// Adds a user without roles. QUORATE_ERR_USER_EXISTS.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_add_user(
    auth: *mut quorate_revision_auth,
    user: *const c_char,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { allowed(of(auth)?.add_user(read(user)?)) })
}

/// Removes a user. QUORATE_ERR_USER_NOT_FOUND.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_delete_user(
    auth: *mut quorate_revision_auth,
    user: *const c_char,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { allowed(of(auth)?.delete_user(read(user)?)) })
}

/// Adds a role that may do nothing. QUORATE_ERR_ROLE_EXISTS.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_add_role(
    auth: *mut quorate_revision_auth,
    role: *const c_char,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { allowed(of(auth)?.add_role(read(role)?)) })
}

/// Removes a role, from its users too. QUORATE_ERR_ROLE_NOT_FOUND.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_delete_role(
    auth: *mut quorate_revision_auth,
    role: *const c_char,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { allowed(of(auth)?.delete_role(read(role)?)) })
}

/// Gives a user a role. QUORATE_ERR_USER_NOT_FOUND, QUORATE_ERR_ROLE_NOT_FOUND.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_grant_role(
    auth: *mut quorate_revision_auth,
    user: *const c_char,
    role: *const c_char,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { allowed(of(auth)?.grant_role(read(user)?, read(role)?)) })
}

/// Takes a role from a user. QUORATE_ERR_USER_NOT_FOUND, QUORATE_ERR_ROLE_NOT_GRANTED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_revoke_role(
    auth: *mut quorate_revision_auth,
    user: *const c_char,
    role: *const c_char,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { allowed(of(auth)?.revoke_role(read(user)?, read(role)?)) })
}

/// Gives a role a quorate_revision_permission for a key or a range. QUORATE_ERR_ROLE_NOT_FOUND, QUORATE_ERR_INVALID_AUTH_MGMT.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_grant_permission(
    auth: *mut quorate_revision_auth,
    role: *const c_char,
    permission: u32,
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let kinds = [PermissionType::Read, PermissionType::Write, PermissionType::ReadWrite];
        let kind = *kinds.get(permission as usize).ok_or(QUORATE_ERR_INVALID_ARGUMENT)?;
        allowed(of(auth)?.grant_permission(
            read(role)?,
            kind,
            slice(key, key_len)?,
            slice(range_end, range_end_len)?,
        ))
    })
}

/// Takes that back. QUORATE_ERR_ROLE_NOT_FOUND, QUORATE_ERR_PERMISSION_NOT_GRANTED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_revoke_permission(
    auth: *mut quorate_revision_auth,
    role: *const c_char,
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        allowed(of(auth)?.revoke_permission(read(role)?, slice(key, key_len)?, slice(range_end, range_end_len)?))
    })
}

/// Whether the user may send that JSON to that path: QUORATE_ERR_PERMISSION_DENIED, QUORATE_ERR_INVALID_MESSAGE. The store is asked which keys live by a
/// lease.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_check(
    auth: *const quorate_revision_auth,
    user: *const c_char,
    path: *const c_char,
    body: *const u8,
    body_len: usize,
    store: *const quorate_revision_store,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (auth, store) = (
            quorate_revision_auth::get(auth)?,
            quorate_revision_store::get(store)?.machine(),
        );
        let checked = auth
            .0
            .inner
            .check_json(read(user)?, read(path)?, slice(body, body_len)?, &store.inner);
        allowed(checked.map_err(|_| QUORATE_ERR_INVALID_MESSAGE)?)
    })
}
