//! How a client finds the primary and its replicas through sentinels, and learns that they changed.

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

/// What a request wants to reach.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_read_preference {
    /// The primary.
    QUORATE_SENTINEL_WANT_PRIMARY = 0,
    /// A replica, and nothing else.
    QUORATE_SENTINEL_WANT_REPLICA = 1,
    /// A replica, or the primary where no replica is fit.
    QUORATE_SENTINEL_WANT_REPLICA_OR_PRIMARY = 2,
    /// Any server, by weight.
    QUORATE_SENTINEL_WANT_ANY = 3,
}

/// How a client of Redis finds the primary and its replicas through sentinels, and learns that they changed. It opens no
/// connection; time comes in as milliseconds of a clock that never goes back.
///
/// Ask with quorate_sentinel_discovery_request before every connection, also one that replaces a broken one: addresses are
/// never remembered. The answer, QUORATE_SENTINEL_DISCOVERY_RESOLVED, is a connection that stands, to a server that has said
/// itself that it is what was asked for. It is the caller's from then on; say quorate_sentinel_discovery_disconnected when it
/// ends, quorate_sentinel_discovery_refused when a command over it is answered with an error, and close it at
/// QUORATE_SENTINEL_DISCOVERY_INVALIDATE. Call quorate_sentinel_discovery_tick at quorate_sentinel_discovery_next_tick.
///
///     quorate_sentinel_address known = {"10.0.0.9", NULL, 26379};
///     quorate_sentinel_discovery_config config;
///     quorate_sentinel_discovery *discovery;
///     quorate_sentinel_discovery_config_init(&config, "mymaster", &known, 1);
///     quorate_sentinel_discovery_new(&config, &discovery, NULL, 0);                                       // 1. make it
///     quorate_sentinel_discovery_request(discovery, QUORATE_SENTINEL_WANT_PRIMARY, now, NULL);            // 2. tell it
///     while (quorate_sentinel_discovery_poll(discovery, &output) == QUORATE_OK) { ... }                   // 3. do what it says
///
/// A refused input changes nothing. What a function hands out is valid until the same function is called again on that discovery,
/// or until it is freed.
pub struct quorate_sentinel_discovery(Machine<Framed<Discovery>, Views>);
machine!(quorate_sentinel_discovery(Framed<Discovery>, Views), b"Qdiscov\x01");
lifecycle!(quorate_sentinel_discovery: free, clone, state, from_state, state_hash, error_code, error);
coded!(Error);

/// What the views of a discovery point to.
#[derive(Default)]
pub(crate) struct Views {
    polled: Polled,
    primary: Texts,
    sentinel_texts: Texts,
    sentinels: Vec<quorate_sentinel_address>,
    link_texts: Texts,
    links: Vec<quorate_sentinel_handed_out>,
}

/// A connection that was handed out.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_handed_out {
    /// What it is called.
    pub link: u64,
    /// Where it leads.
    pub address: quorate_sentinel_address,
    /// To what.
    pub role: quorate_sentinel_node_role,
}

// ---- a discovery's life

/// Makes a discovery that knows nothing yet but the settings' sentinels. Everything is copied. Free it with
/// quorate_sentinel_discovery_free.
///
/// QUORATE_ERR_INVALID_CONFIG for a setting that is outside its range; the reason is written to the `cap` bytes at `error`,
/// ended by NUL, unless that is NULL. QUORATE_ERR_INVALID_ARGUMENT for text that is not UTF-8, or a number that is none of its
/// enum.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_new(
    config: *const quorate_sentinel_discovery_config,
    discovery: *mut *mut quorate_sentinel_discovery,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(discovery, (error, cap), || {
            Ok(Discovery::new(required(config)?.to_core()?).map(Framed::new))
        })
    })
}

/// The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_poll(
    discovery: *mut quorate_sentinel_discovery,
    output: *mut quorate_sentinel_discovery_output,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_view(discovery, output, |discovery, views| {
            discovery.poll().map(|next| views.polled.keep(next))
        })
    })
}

// ---- inputs

/// Asks for a connection to what that quorate_sentinel_read_preference says. QUORATE_SENTINEL_DISCOVERY_RESOLVED or
/// QUORATE_SENTINEL_DISCOVERY_FAILED answers. `request`, unless it is NULL, becomes its name, which is never used again.
///
/// QUORATE_ERR_TOO_MANY_REQUESTS.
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
        // SAFETY: the caller's contract, as the header says it.
        unsafe { submit(discovery, request, |discovery| discovery.request(preference, now)) }
    })
}

/// Nobody waits for that request any more. QUORATE_ERR_UNKNOWN_REQUEST.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_cancel(
    discovery: *mut quorate_sentinel_discovery,
    request: u64,
    now: i64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(discovery, |discovery| discovery.cancel(request, now)) })
}

/// The connection stands. QUORATE_ERR_UNKNOWN_LINK for one that was closed meanwhile.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_connected(
    discovery: *mut quorate_sentinel_discovery,
    link: u64,
    now: i64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(discovery, |discovery| discovery.connected(link, now)) })
}

/// The connection is gone, or did not come about: one that was asked for, or one that was handed out. QUORATE_ERR_UNKNOWN_LINK for
/// one that was closed meanwhile.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_disconnected(
    discovery: *mut quorate_sentinel_discovery,
    link: u64,
    now: i64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(discovery, |discovery| discovery.disconnected(link, now)) })
}

/// A reply came, or a push: a value that `decoder` gave out. Everything that comes over a link goes in here, but for those that
/// were handed out.
///
/// QUORATE_ERR_UNKNOWN_LINK, QUORATE_ERR_UNEXPECTED_REPLY, QUORATE_ERR_STALE for a value that is not of the decoder's latest poll.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_reply(
    discovery: *mut quorate_sentinel_discovery,
    link: u64,
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let value = unsafe { one_value(decoder, value) }?;
        // SAFETY: the caller's contract.
        unsafe { try_update(discovery, |discovery| discovery.reply(link, &value, now)) }
    })
}

/// The same for a reply as the `len` bytes of its wire form.
///
/// QUORATE_ERR_INVALID_ARGUMENT unless they are one whole reply, or why they cannot be read; else as
/// quorate_sentinel_discovery_reply.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_reply_bytes(
    discovery: *mut quorate_sentinel_discovery,
    link: u64,
    data: *const u8,
    len: usize,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let value = one_reply(unsafe { slice(data, len) }?)?;
        // SAFETY: the caller's contract.
        unsafe { try_update(discovery, |discovery| discovery.reply(link, &value, now)) }
    })
}

/// Feeds the `len` bytes at `data` from a link, in pieces of any size, as an alternative to decoding replies yourself.
/// The bytes are copied. A partly received reply is kept, and is part of the saved state.
///
/// Returns the decoder's error if the bytes are not RESP, and otherwise the errors of quorate_sentinel_discovery_reply. After any error
/// but QUORATE_ERR_UNKNOWN_LINK, close the connection and call quorate_sentinel_discovery_disconnected.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_received(
    discovery: *mut quorate_sentinel_discovery,
    link: u64,
    data: *const u8,
    len: usize,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: `data` is NULL or points to `len` readable bytes, as the header requires.
        let bytes = unsafe { slice(data, len) }?;
        // SAFETY: the handle is NULL or live, and no other thread uses it, as the header requires.
        unsafe { try_update(discovery, |discovery| discovery.received(link, bytes, now)) }
    })
}

/// A message came over a subscription, for drivers that take them apart themselves: its channel, ended by NUL, and the `len` bytes
/// of its payload. QUORATE_ERR_UNKNOWN_LINK.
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
        // SAFETY: the caller's contract, as the header says it.
        let (channel, payload) = unsafe { (read(channel)?, slice(data, len)?) };
        // SAFETY: the caller's contract.
        unsafe { try_update(discovery, |discovery| discovery.message(link, channel, payload, now)) }
    })
}

/// A command over a connection that was handed out was answered with that error, such as "READONLY You can't ...", without the
/// `-`. `useless`, unless it is NULL, becomes whether the connection is of no use any more: then it, and all others to that
/// server, are given up with QUORATE_SENTINEL_DISCOVERY_INVALIDATE. QUORATE_ERR_UNKNOWN_LINK.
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
        // SAFETY: the caller's contract, as the header says it.
        let error = unsafe { slice(data, len) }?;
        // SAFETY: the caller's contract.
        let given_up = unsafe { call(discovery, |discovery| discovery.refused(link, error, now)) }?;
        if !useless.is_null() {
            // SAFETY: the caller's contract.
            unsafe { put(useless, given_up) }?;
        }
        Ok(QUORATE_OK)
    })
}

/// The clock reads `now`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_tick(
    discovery: *mut quorate_sentinel_discovery,
    now: i64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(discovery, |discovery| discovery.tick(now)) })
}

// ---- questions

/// When quorate_sentinel_discovery_tick has something to do next, to `at`. QUORATE_NOTHING while nothing is under way.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_next_tick(
    discovery: *const quorate_sentinel_discovery,
    at: *mut i64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_answer(discovery, at, |discovery| discovery.next_tick_ms()) })
}

/// The server that said last that it is the primary, as it is announced. It is no answer to where the primary is.
/// QUORATE_NOTHING if none has said so.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_primary(
    discovery: *mut quorate_sentinel_discovery,
    address: *mut quorate_sentinel_address,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_view(discovery, address, |discovery, views| {
            let primary = discovery.primary()?;
            views.primary.clear();
            Some(quorate_sentinel_address::of(primary, &mut views.primary))
        })
    })
}

/// The sentinels, in the order in which they are asked next: `count` of them.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_sentinels(
    discovery: *mut quorate_sentinel_discovery,
    sentinels: *mut *const quorate_sentinel_address,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let Machine { inner, views, .. } = unsafe { quorate_sentinel_discovery::get_mut(discovery) }?.machine_mut();
        let texts = &mut views.sentinel_texts;
        texts.clear();
        let known = inner.sentinels().iter();
        views.sentinels = known
            .map(|address| quorate_sentinel_address::of(address, texts))
            .collect();
        // SAFETY: the caller's contract.
        unsafe { put_list(sentinels, count, &views.sentinels) }
    })
}

/// The connections that were handed out and not ended: `count` of them.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_handed_out(
    discovery: *mut quorate_sentinel_discovery,
    links: *mut *const quorate_sentinel_handed_out,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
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
        // SAFETY: the caller's contract.
        unsafe { put_list(links, count, &views.links) }
    })
}

// ---- errors
