//! Discovery: finding the primary and its replicas through sentinels.

use core::ffi::c_char;

use quorate::sentinel::Framed;
use quorate::sentinel::discovery::{Discovery, Error, ReadPreference};

use super::config::quorate_sentinel_address;
use super::discovery_config::quorate_sentinel_discovery_config;
use super::discovery_output::{Polled, quorate_sentinel_discovery_output, quorate_sentinel_node_role};
use crate::boundary;
use crate::bytes::{required, slice};
use crate::error::*;
use crate::handle::{Handle, put, put_list};
use crate::lifecycle::lifecycle;
use crate::machine::{
    Machine, MachineHandle, call, coded, machine, make, submit, try_update, update, write_answer, write_view,
};
use crate::resp::decoder::quorate_resp_decoder;
use crate::resp::reply::{one_reply, one_value};
use crate::resp::value::quorate_resp_value;
use crate::text::{Texts, read};

/// {@core sentinel::discovery::ReadPreference}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_read_preference {
    QUORATE_SENTINEL_WANT_PRIMARY = 0,
    QUORATE_SENTINEL_WANT_REPLICA = 1,
    QUORATE_SENTINEL_WANT_REPLICA_OR_PRIMARY = 2,
    QUORATE_SENTINEL_WANT_ANY = 3,
}

/// The client side of Redis Sentinel: it finds the primary and its replicas, and detects failovers. It does no IO. Each
/// `now` is in milliseconds of a monotonic clock. {@members sentinel::discovery::Discovery}
///
/// Call quorate_sentinel_discovery_request for every connection, including one that replaces a broken one: addresses
/// are never cached. The result, QUORATE_SENTINEL_DISCOVERY_RESOLVED, is an established connection to a server that has
/// confirmed its role. The caller then owns it. Report its end with quorate_sentinel_discovery_disconnected, report
/// error replies on it with quorate_sentinel_discovery_refused, and close it on QUORATE_SENTINEL_DISCOVERY_INVALIDATE.
/// Call quorate_sentinel_discovery_tick at the time from quorate_sentinel_discovery_next_tick.
///
///     quorate_sentinel_address known = {"10.0.0.9", NULL, 26379};
///     quorate_sentinel_discovery_config config;
///     quorate_sentinel_discovery *discovery;
///     quorate_sentinel_discovery_config_init(&config, "mymaster", &known, 1);
///     quorate_sentinel_discovery_new(&config, &discovery, NULL, 0);                             // 1. create it
///     quorate_sentinel_discovery_request(discovery, QUORATE_SENTINEL_WANT_PRIMARY, now, NULL);  // 2. pass inputs
///     while (quorate_sentinel_discovery_poll(discovery, &output) == QUORATE_OK) { ... }         // 3. handle outputs
///
/// A rejected input changes nothing. A view is valid until the function that returned it is called again on the same
/// discovery, or the discovery is freed.
pub struct quorate_sentinel_discovery(Machine<Framed<Discovery>, Views>);
machine!(quorate_sentinel_discovery(Framed<Discovery>, Views), b"Qdiscov\x01");
lifecycle!(quorate_sentinel_discovery: free, clone, state, from_state, state_hash, error_code, error);
coded!(Error);

/// The storage behind the views that a discovery returns.
#[derive(Default)]
pub(crate) struct Views {
    polled: Polled,
    primary: Texts,
    sentinel_texts: Texts,
    sentinels: Vec<quorate_sentinel_address>,
    link_texts: Texts,
    links: Vec<quorate_sentinel_handed_out>,
}

/// An open connection that a discovery handed to the caller.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_handed_out {
    /// The ID of the connection.
    pub link: u64,
    /// The server's address as announced by the sentinel, before NAT mapping.
    pub address: quorate_sentinel_address,
    /// The server's confirmed role.
    pub role: quorate_sentinel_node_role,
}

// ---- construction and outputs

/// {@core sentinel::discovery::Discovery::new} The settings are copied. Writes the handle to `discovery`; free it with
/// quorate_sentinel_discovery_free.
///
/// Returns QUORATE_ERR_INVALID_CONFIG for an invalid setting. Unless `error` is NULL, the reason is then written to its
/// `cap` bytes, NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT for a string that is not UTF-8, or an unknown enum
/// value.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_new(
    config: *const quorate_sentinel_discovery_config,
    discovery: *mut *mut quorate_sentinel_discovery,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `config` is NULL or readable with valid pointers, `discovery` is NULL or
    // writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(discovery, (error, cap), || {
            Ok(Discovery::new(required(config)?.to_core()?).map(Framed::new))
        })
    })
}

/// Writes the next output to `output`. Its views are valid until the next poll, or until the discovery is freed.
///
/// Returns QUORATE_NOTHING, and leaves `output` unchanged, if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_poll(
    discovery: *mut quorate_sentinel_discovery,
    output: *mut quorate_sentinel_discovery_output,
) -> quorate_status {
    // SAFETY: the header requires that `discovery` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(discovery, output, |discovery, views| {
            discovery.poll().map(|next| views.polled.keep(next))
        })
    })
}

// ---- inputs

/// {@core sentinel::discovery::Discovery::request} `preference` is a quorate_sentinel_read_preference. `now` is in
/// milliseconds. Unless `request` is NULL, the request's ID is written to it. IDs are never reused.
///
/// Returns QUORATE_ERR_TOO_MANY_REQUESTS if `max_requests` requests are already pending.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_request(
    discovery: *mut quorate_sentinel_discovery,
    preference: u32,
    now: i64,
    request: *mut u64,
) -> quorate_status {
    boundary::status(|| {
        let preference = match preference {
            0 => ReadPreference::Primary,
            1 => ReadPreference::Replica,
            2 => ReadPreference::ReplicaOrPrimary,
            3 => ReadPreference::Any,
            _ => return Err(QUORATE_ERR_INVALID_ARGUMENT),
        };
        // SAFETY: the header requires that `discovery` is NULL or a live handle, and `request` is NULL or writable.
        unsafe { submit(discovery, request, |discovery| discovery.request(preference, now)) }
    })
}

/// {@core sentinel::discovery::Discovery::cancel} `now` is in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_REQUEST if the request is unknown or already complete.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_cancel(
    discovery: *mut quorate_sentinel_discovery,
    request: u64,
    now: i64,
) -> quorate_status {
    // SAFETY: the header requires that `discovery` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(discovery, |discovery| discovery.cancel(request, now)) })
}

/// {@core sentinel::discovery::Discovery::connected} `now` is in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if the connection has been closed in the meantime.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_connected(
    discovery: *mut quorate_sentinel_discovery,
    link: u64,
    now: i64,
) -> quorate_status {
    // SAFETY: the header requires that `discovery` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(discovery, |discovery| discovery.connected(link, now)) })
}

/// {@core sentinel::discovery::Discovery::disconnected} `now` is in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if the connection has been closed in the meantime.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_disconnected(
    discovery: *mut quorate_sentinel_discovery,
    link: u64,
    now: i64,
) -> quorate_status {
    // SAFETY: the header requires that `discovery` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(discovery, |discovery| discovery.disconnected(link, now)) })
}

/// {@core sentinel::discovery::Discovery::reply} `value` comes from `decoder`. `now` is in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if the link is not open, QUORATE_ERR_UNEXPECTED_REPLY if it has no pending command,
/// or QUORATE_ERR_STALE if `value` is not from the decoder's latest poll.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_reply(
    discovery: *mut quorate_sentinel_discovery,
    link: u64,
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle, and `value` is NULL or readable.
        let value = unsafe { one_value(decoder, value) }?;
        // SAFETY: the header requires that `discovery` is NULL or a live handle.
        unsafe { try_update(discovery, |discovery| discovery.reply(link, &value, now)) }
    })
}

/// Processes one RESP-encoded reply or push, the `len` bytes at `data`, received on `link`. `now` is in milliseconds.
///
/// Returns the decoder's error if the bytes are not RESP, and QUORATE_ERR_INVALID_ARGUMENT if they are not exactly one
/// reply. Other errors are those of quorate_sentinel_discovery_reply.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_reply_bytes(
    discovery: *mut quorate_sentinel_discovery,
    link: u64,
    data: *const u8,
    len: usize,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `data` has `len` readable bytes.
        let value = one_reply(unsafe { slice(data, len) }?)?;
        // SAFETY: the header requires that `discovery` is NULL or a live handle.
        unsafe { try_update(discovery, |discovery| discovery.reply(link, &value, now)) }
    })
}

/// Processes the `len` bytes at `data`, received on a link that has not been handed to the caller. Use this instead of
/// decoding replies yourself. The bytes may arrive in chunks of any size; a partial reply is kept, and is part of the
/// saved state. `now` is in milliseconds.
///
/// Returns the decoder's error if the bytes are not RESP, and otherwise the errors of quorate_sentinel_discovery_reply.
/// After any error but QUORATE_ERR_UNKNOWN_LINK, close the connection and call quorate_sentinel_discovery_disconnected.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_received(
    discovery: *mut quorate_sentinel_discovery,
    link: u64,
    data: *const u8,
    len: usize,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `data` has `len` readable bytes.
        let bytes = unsafe { slice(data, len) }?;
        // SAFETY: the header requires that `discovery` is NULL or a live handle.
        unsafe { try_update(discovery, |discovery| discovery.received(link, bytes, now)) }
    })
}

/// {@core sentinel::discovery::Discovery::message} `channel` is NUL-terminated, and the payload is the `len` bytes at
/// `data`. `now` is in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if the link is not an open subscription.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_message(
    discovery: *mut quorate_sentinel_discovery,
    link: u64,
    channel: *const c_char,
    data: *const u8,
    len: usize,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `channel` is NULL or NUL-terminated, and `data` has `len` readable bytes.
        let (channel, payload) = unsafe { (read(channel)?, slice(data, len)?) };
        // SAFETY: the header requires that `discovery` is NULL or a live handle.
        unsafe { try_update(discovery, |discovery| discovery.message(link, channel, payload, now)) }
    })
}

/// Reports an error reply on a connection that was handed to the caller. The `len` bytes at `data` are its text without
/// the leading `-`, such as "READONLY You can't ...". `now` is in milliseconds.
///
/// Unless `useless` is NULL, it is set to whether the error makes the connection unusable. If so,
/// QUORATE_SENTINEL_DISCOVERY_INVALIDATE is emitted for it and for all others to that server in the same role.
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if the link is not an open connection that was handed to the caller.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_refused(
    discovery: *mut quorate_sentinel_discovery,
    link: u64,
    data: *const u8,
    len: usize,
    now: i64,
    useless: *mut bool,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `data` has `len` readable bytes.
        let error = unsafe { slice(data, len) }?;
        // SAFETY: the header requires that `discovery` is NULL or a live handle.
        let is_unusable = unsafe { call(discovery, |discovery| discovery.refused(link, error, now)) }?;
        if !useless.is_null() {
            // SAFETY: the header requires that `useless` is NULL or writable.
            unsafe { put(useless, is_unusable) }?;
        }
        Ok(QUORATE_OK)
    })
}

/// Runs the timers. Call this at the time from quorate_sentinel_discovery_next_tick. `now` is in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_tick(
    discovery: *mut quorate_sentinel_discovery,
    now: i64,
) -> quorate_status {
    // SAFETY: the header requires that `discovery` is NULL or a live handle.
    boundary::status(|| unsafe { update(discovery, |discovery| discovery.tick(now)) })
}

// ---- queries

/// Writes to `at` the time at which to call quorate_sentinel_discovery_tick next, in milliseconds.
///
/// Returns QUORATE_NOTHING if no timer is pending.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_next_tick(
    discovery: *const quorate_sentinel_discovery,
    at: *mut i64,
) -> quorate_status {
    // SAFETY: the header requires that `discovery` is NULL or a live handle, and `at` is NULL or writable.
    boundary::status(|| unsafe { write_answer(discovery, at, |discovery| discovery.next_tick_ms()) })
}

/// Writes to `address` the announced address of the last server that confirmed that it is the primary. It may be
/// outdated: use quorate_sentinel_discovery_request to connect. The result is valid until this function is called again
/// on the handle, or the handle is freed.
///
/// Returns QUORATE_NOTHING if no primary is known yet.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_primary(
    discovery: *mut quorate_sentinel_discovery,
    address: *mut quorate_sentinel_address,
) -> quorate_status {
    // SAFETY: the header requires that `discovery` is NULL or a live handle, and `address` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(discovery, address, |discovery, views| {
            let primary = discovery.primary()?;
            views.primary.clear();
            Some(quorate_sentinel_address::of(primary, &mut views.primary))
        })
    })
}

/// Lists the known sentinels, in the order in which they will be queried next. Writes the array to `sentinels` and its
/// length to `count`. The result is valid until this function is called again on the handle, or the handle is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_sentinels(
    discovery: *mut quorate_sentinel_discovery,
    sentinels: *mut *const quorate_sentinel_address,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `discovery` is NULL or a live handle.
        let Machine { inner, views, .. } = unsafe { quorate_sentinel_discovery::get_mut(discovery) }?.machine_mut();
        let texts = &mut views.sentinel_texts;
        texts.clear();
        let known = inner.sentinels().iter();
        views.sentinels = known
            .map(|address| quorate_sentinel_address::of(address, texts))
            .collect();
        // SAFETY: the header requires that `sentinels` and `count` are NULL or writable.
        unsafe { put_list(sentinels, count, &views.sentinels) }
    })
}

/// Lists the open connections that were handed to the caller. Writes the array to `links` and its length to `count`.
/// The result is valid until this function is called again on the handle, or the handle is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_handed_out(
    discovery: *mut quorate_sentinel_discovery,
    links: *mut *const quorate_sentinel_handed_out,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `discovery` is NULL or a live handle.
        let Machine { inner, views, .. } = unsafe { quorate_sentinel_discovery::get_mut(discovery) }?.machine_mut();
        let texts = &mut views.link_texts;
        texts.clear();
        let handed_out = inner.handed_out();
        views.links = handed_out
            .map(|(link, address, role)| quorate_sentinel_handed_out {
                link,
                address: quorate_sentinel_address::of(address, texts),
                role: quorate_sentinel_node_role::of(role),
            })
            .collect();
        // SAFETY: the header requires that `links` and `count` are NULL or writable.
        unsafe { put_list(links, count, &views.links) }
    })
}
