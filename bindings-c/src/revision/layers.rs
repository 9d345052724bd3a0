//! Namespaces, users and roles for JSON gateway requests.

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

/// Adds `prefix` to the keys in the JSON `body` of a gateway request to the NUL-terminated `path`, and appends the new
/// body to `buffer`. The keys under the prefix then look like the whole key space.
///
/// Returns QUORATE_ERR_INVALID_MESSAGE for a malformed body, or a path that is not about keys, leases or watches.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_namespace_request(
    prefix: *const u8,
    prefix_len: usize,
    path: *const c_char,
    body: *const u8,
    body_len: usize,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    // SAFETY: the header requires that `prefix` and `body` are readable for their lengths, `path` is NULL or a C
    // string, and `buffer` is NULL or a live handle.
    boundary::status(|| unsafe {
        let text = Namespace::new(slice(prefix, prefix_len)?).request_json(read(path)?, slice(body, body_len)?);
        append(text, quorate_buffer::get_mut(buffer)?)
    })
}

/// Removes `prefix` from the keys in the JSON `body` of a gateway response from the NUL-terminated `path`, and appends
/// the new body to `buffer`. For /v3/watch, pass one line at a time.
///
/// Returns QUORATE_ERR_INVALID_MESSAGE for a malformed body.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_namespace_response(
    prefix: *const u8,
    prefix_len: usize,
    path: *const c_char,
    body: *const u8,
    body_len: usize,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    // SAFETY: the header requires that `prefix` and `body` are readable for their lengths, `path` is NULL or a C
    // string, and `buffer` is NULL or a live handle.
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

/// {@core revision::Auth} The role "root" has every permission. User and role names are NUL-terminated.
pub struct quorate_revision_auth(Machine<Auth, ()>);
machine!(quorate_revision_auth(Auth, ()), b"Qrevaut\x01");
lifecycle!(quorate_revision_auth: free, state, from_state);

/// {@core revision::PermissionType}
#[repr(C)]
pub enum quorate_revision_permission {
    QUORATE_REVISION_READ = 0,
    QUORATE_REVISION_WRITE = 1,
    /// {@core ReadWrite}
    QUORATE_REVISION_READWRITE = 2,
}

/// Borrows the users and roles of a handle.
///
/// # Safety
/// `auth` is NULL or a live handle that is not otherwise used during `'a`.
unsafe fn inner<'a>(auth: *mut quorate_revision_auth) -> Result<&'a mut Auth, quorate_status> {
    // SAFETY: the caller guarantees that `auth` is NULL or a live handle.
    Ok(&mut unsafe { quorate_revision_auth::get_mut(auth) }?.0.inner)
}

fn to_status(result: Result<(), AuthError>) -> Result<quorate_status, quorate_status> {
    result
        .map(|()| QUORATE_OK)
        .map_err(|error| quorate_status::of_code(error.code()))
}

/// Creates an instance with no users and the role "root", and writes it to `auth`. Free it with
/// quorate_revision_auth_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_new(auth: *mut *mut quorate_revision_auth) -> quorate_status {
    // SAFETY: the header requires that `auth` is NULL or writable.
    boundary::status(|| unsafe { write_handle(auth, Auth::new()) })
}

/// {@core revision::Auth::add_user} Returns QUORATE_ERR_USER_EXISTS if the name is taken.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_add_user(
    auth: *mut quorate_revision_auth,
    user: *const c_char,
) -> quorate_status {
    // SAFETY: the header requires that `auth` is NULL or a live handle, and `user` is NULL or a C string.
    boundary::status(|| unsafe { to_status(inner(auth)?.add_user(read(user)?)) })
}

/// {@core revision::Auth::delete_user} Returns QUORATE_ERR_USER_NOT_FOUND if the user does not exist.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_delete_user(
    auth: *mut quorate_revision_auth,
    user: *const c_char,
) -> quorate_status {
    // SAFETY: the header requires that `auth` is NULL or a live handle, and `user` is NULL or a C string.
    boundary::status(|| unsafe { to_status(inner(auth)?.delete_user(read(user)?)) })
}

/// {@core revision::Auth::add_role} Returns QUORATE_ERR_ROLE_EXISTS if the name is taken.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_add_role(
    auth: *mut quorate_revision_auth,
    role: *const c_char,
) -> quorate_status {
    // SAFETY: the header requires that `auth` is NULL or a live handle, and `role` is NULL or a C string.
    boundary::status(|| unsafe { to_status(inner(auth)?.add_role(read(role)?)) })
}

/// {@core revision::Auth::delete_role} Returns QUORATE_ERR_ROLE_NOT_FOUND if the role does not exist.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_delete_role(
    auth: *mut quorate_revision_auth,
    role: *const c_char,
) -> quorate_status {
    // SAFETY: the header requires that `auth` is NULL or a live handle, and `role` is NULL or a C string.
    boundary::status(|| unsafe { to_status(inner(auth)?.delete_role(read(role)?)) })
}

/// {@core revision::Auth::grant_role} Errors: QUORATE_ERR_USER_NOT_FOUND, QUORATE_ERR_ROLE_NOT_FOUND.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_grant_role(
    auth: *mut quorate_revision_auth,
    user: *const c_char,
    role: *const c_char,
) -> quorate_status {
    // SAFETY: the header requires that `auth` is NULL or a live handle, and `user` and `role` are NULL or C strings.
    boundary::status(|| unsafe { to_status(inner(auth)?.grant_role(read(user)?, read(role)?)) })
}

/// {@core revision::Auth::revoke_role} Errors: QUORATE_ERR_USER_NOT_FOUND, QUORATE_ERR_ROLE_NOT_GRANTED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_revoke_role(
    auth: *mut quorate_revision_auth,
    user: *const c_char,
    role: *const c_char,
) -> quorate_status {
    // SAFETY: the header requires that `auth` is NULL or a live handle, and `user` and `role` are NULL or C strings.
    boundary::status(|| unsafe { to_status(inner(auth)?.revoke_role(read(user)?, read(role)?)) })
}

/// Grants a role access to `key`, or to the keys up to but excluding `range_end` if `range_end_len` is not 0.
/// `permission` is a quorate_revision_permission. It replaces the role's permission for exactly that range, if it has
/// one.
///
/// Errors: QUORATE_ERR_ROLE_NOT_FOUND, QUORATE_ERR_INVALID_AUTH_MGMT for an empty range, and
/// QUORATE_ERR_INVALID_ARGUMENT for an unknown `permission`.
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
    // SAFETY: the header requires that `auth` is NULL or a live handle, `role` is NULL or a C string, and `key` and
    // `range_end` are readable for their lengths.
    boundary::status(|| unsafe {
        let kinds = [PermissionType::Read, PermissionType::Write, PermissionType::ReadWrite];
        let kind = *kinds.get(permission as usize).ok_or(QUORATE_ERR_INVALID_ARGUMENT)?;
        to_status(inner(auth)?.grant_permission(
            read(role)?,
            kind,
            slice(key, key_len)?,
            slice(range_end, range_end_len)?,
        ))
    })
}

/// {@core revision::Auth::revoke_permission} Errors: QUORATE_ERR_ROLE_NOT_FOUND, QUORATE_ERR_PERMISSION_NOT_GRANTED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_revoke_permission(
    auth: *mut quorate_revision_auth,
    role: *const c_char,
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
) -> quorate_status {
    // SAFETY: the header requires that `auth` is NULL or a live handle, `role` is NULL or a C string, and `key` and
    // `range_end` are readable for their lengths.
    boundary::status(|| unsafe {
        to_status(inner(auth)?.revoke_permission(read(role)?, slice(key, key_len)?, slice(range_end, range_end_len)?))
    })
}

/// Checks that `user` may send the JSON `body` to the NUL-terminated gateway `path`. `store` is used to look up the
/// keys attached to a lease.
///
/// Returns QUORATE_OK if the request is allowed, QUORATE_ERR_PERMISSION_DENIED if it is not or the user is unknown, and
/// QUORATE_ERR_INVALID_MESSAGE if it is malformed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_auth_check(
    auth: *const quorate_revision_auth,
    user: *const c_char,
    path: *const c_char,
    body: *const u8,
    body_len: usize,
    store: *const quorate_revision_store,
) -> quorate_status {
    // SAFETY: the header requires that `auth` and `store` are NULL or live handles, `user` and `path` are NULL or C
    // strings, and `body` has `body_len` readable bytes.
    boundary::status(|| unsafe {
        let (auth, store) = (
            quorate_revision_auth::get(auth)?,
            quorate_revision_store::get(store)?.machine(),
        );
        let checked = auth
            .0
            .inner
            .check_json(read(user)?, read(path)?, slice(body, body_len)?, &store.inner);
        to_status(checked.map_err(|_| QUORATE_ERR_INVALID_MESSAGE)?)
    })
}
