//! Large arguments and replies, which stay in the caller's memory.

use super::quorate_client;
use crate::boundary;
use crate::bytes::{checked, quorate_bytes, slice};
use crate::error::*;
use crate::handle::put;
use crate::machine::{call, update, views, write_answer};

/// A string reply of which only the start has been received.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_client_partial_string {
    /// The length of the whole string, without its CR LF.
    pub len: usize,
    /// The bytes that the client has. They are valid until its next input or poll.
    pub start: quorate_bytes,
}

/// Submits a command like quorate_client_submit, but does not copy the arguments of 32 KiB or more of a write to a
/// single key. QUORATE_CLIENT_SEND outputs point into them instead. Keep them valid and unchanged until the request has
/// ended or was cancelled, and quorate_client_poll has returned QUORATE_NOTHING. The array `args` is not kept.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_submit_by_reference(
    client: *mut quorate_client,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, `args` has `count` readable views, and
    // `request` is NULL or writable.
    boundary::status(|| unsafe {
        let args = checked(args, count)?;
        let (id, referenced) = call(client, |client| client.submit_large(args, |_| true, now))?;
        if !referenced.is_empty() {
            let large = referenced
                .into_iter()
                .map(|index| (index, quorate_bytes::of(args[index].as_ref())));
            views(client)?.arguments.insert(id, large.collect());
        }
        if !request.is_null() {
            put(request, id)?;
        }
        Ok(QUORATE_OK)
    })
}

/// Writes the string reply that a connection is receiving to `string`, if at least 32 KiB of it are missing. Otherwise
/// returns QUORATE_NOTHING. Call this after quorate_client_poll has returned QUORATE_NOTHING.
///
/// You may then read the rest and its CR LF into your own memory, and call quorate_client_string_received. Meanwhile,
/// report progress by passing no bytes to quorate_client_received.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_get_partial_string(
    client: *const quorate_client,
    link: u64,
    string: *mut quorate_client_partial_string,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `string` is NULL or writable.
    boundary::status(|| unsafe {
        write_answer(client, string, |client| {
            let (len, start) = client.partial_string(link)?;
            let start = quorate_bytes::of(start);
            Some(quorate_client_partial_string { len, start })
        })
    })
}

/// Call this when you have read the rest of a partial string. `terminator` points to the two bytes that follow it. Sets
/// `request` to the request that the string answers, which gets no QUORATE_CLIENT_DONE.
///
/// Returns QUORATE_NOTHING if the client needs the string after all, as when the request has timed out. Then pass
/// everything that you held back to quorate_client_received.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_string_received(
    client: *mut quorate_client,
    link: u64,
    terminator: *const u8,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, `terminator` is NULL or has two readable
    // bytes, and `request` is NULL or writable.
    boundary::status(|| unsafe {
        let (Some(&terminator), false) = (slice(terminator, 2)?.first_chunk(), request.is_null()) else {
            return Err(QUORATE_ERR_NULL);
        };
        let mut answered = None;
        update(client, |client| {
            answered = client.string_received(link, terminator, now);
        })?;
        let Some(id) = answered else {
            return Ok(QUORATE_NOTHING);
        };
        views(client)?.arguments.remove(&id);
        put(request, id)?;
        Ok(QUORATE_OK)
    })
}
