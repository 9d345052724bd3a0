//! A server for etcd's JSON gateway, which serves a store or proxies a cluster.

use core::ffi::c_char;

use quorate::revision::gateway::{Gateway, Output};
use quorate::revision::proxy::{Config, Proxy};

use super::read_all;
use super::store::quorate_revision_store;
use crate::boundary;
use crate::bytes::{quorate_bytes, slice};
use crate::error::*;
use crate::handle::Handle;
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, MachineHandle, machine, update, write_answer, write_handle, write_view};
use crate::text::read;

/// {@summary revision::gateway::Gateway}
///
/// Call quorate_revision_gateway_accept for each client connection, pass incoming bytes to
/// quorate_revision_gateway_received, call quorate_revision_gateway_tick when it is due, and carry out the outputs of
/// quorate_revision_gateway_poll.
pub struct quorate_revision_gateway(Machine<Gateway, Vec<u8>>);
machine!(quorate_revision_gateway(Gateway, Vec<u8>), b"Qrevgat\x01");
lifecycle!(quorate_revision_gateway: free);

/// {@members revision::gateway::Output} The kind of a quorate_revision_gateway_output.
#[repr(C)]
pub enum quorate_revision_gateway_output_kind {
    QUORATE_REVISION_GATEWAY_CONNECT = 1,
    QUORATE_REVISION_GATEWAY_SEND = 2,
    QUORATE_REVISION_GATEWAY_CLOSE = 3,
}

/// An action that a gateway asks the caller to perform. Its `data` is valid until the gateway is polled again or freed.
#[repr(C)]
pub struct quorate_revision_gateway_output {
    /// The action to perform.
    pub kind: quorate_revision_gateway_output_kind,
    /// The ID of the connection.
    pub link: u32,
    /// For QUORATE_REVISION_GATEWAY_CONNECT, the index of the cluster member, from 0.
    pub member: u32,
    /// For QUORATE_REVISION_GATEWAY_SEND, the bytes to write.
    pub data: quorate_bytes,
}

/// Creates a gateway that serves a copy of `store` as a single-member cluster, and writes it to `gateway`. `url` is the
/// NUL-terminated client URL that it advertises. Free the gateway with quorate_revision_gateway_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_of_store(
    store: *const quorate_revision_store,
    url: *const c_char,
    gateway: *mut *mut quorate_revision_gateway,
) -> quorate_status {
    // SAFETY: the header requires that `store` is NULL or a live handle, `url` is NULL or a C string, and `gateway` is
    // NULL or writable.
    boundary::status(|| unsafe {
        write_handle(
            gateway,
            Gateway::of_store(quorate_revision_store::get(store)?.machine().inner.clone(), read(url)?),
        )
    })
}

/// Creates a gateway that forwards requests to the `members` NUL-terminated URLs at `member_urls`, and writes it to
/// `gateway`. Free it with quorate_revision_gateway_free.
///
/// Each request has its member's host and path prefix. The member list names `url`, the gateway's own client URL.
/// `timeout_ms` is the request timeout in milliseconds (typically 5,000). Serializable reads are cached for `cache_ms`
/// milliseconds (typically 1,000); 0 disables the cache.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_of_proxy_at(
    url: *const c_char,
    member_urls: *const *const c_char,
    members: u32,
    timeout_ms: u64,
    cache_ms: u64,
    gateway: *mut *mut quorate_revision_gateway,
) -> quorate_status {
    // SAFETY: the header requires that `url` is NULL or a C string, `member_urls` has `members` C strings, and `gateway`
    // is NULL or writable.
    boundary::status(|| unsafe {
        let (proxy, member_urls) = (
            proxy(members, timeout_ms, cache_ms),
            read_all(member_urls, members as usize)?,
        );
        write_handle(gateway, Gateway::of_proxy_at(proxy, read(url)?, member_urls))
    })
}

fn proxy(members: u32, timeout_ms: u64, cache_ms: u64) -> Proxy {
    let mut config = Config::new(members);
    (config.timeout_ms, config.cache_ms) = (timeout_ms, cache_ms);
    Proxy::new(config)
}

/// Lets later connections to a proxy come from the NUL-terminated origin `name`, such as "https://app.example", or name
/// that host, such as "etcd-proxy". Otherwise a proxy refuses web pages, and any host name but localhost and its own.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_allow(
    gateway: *mut quorate_revision_gateway,
    name: *const c_char,
) -> quorate_status {
    // SAFETY: the header requires that `gateway` is NULL or a live handle, and `name` is NULL or a C string.
    boundary::status(|| unsafe {
        let name = read(name)?;
        update(gateway, |gateway| gateway.allow(name))
    })
}

/// Call this when a client connects. Writes the ID of the connection to `link`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_accept(
    gateway: *mut quorate_revision_gateway,
    link: *mut u32,
) -> quorate_status {
    // SAFETY: the header requires that `gateway` is NULL or a live handle, and `link` is NULL or writable.
    boundary::status(|| unsafe { write_view(gateway, link, |gateway, _| Some(gateway.accept())) })
}

/// {@core revision::gateway::Gateway::connected}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_connected(
    gateway: *mut quorate_revision_gateway,
    link: u32,
) -> quorate_status {
    // SAFETY: the header requires that `gateway` is NULL or a live handle.
    boundary::status(|| unsafe { update(gateway, |gateway| gateway.connected(link)) })
}

/// {@core revision::gateway::Gateway::received}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_received(
    gateway: *mut quorate_revision_gateway,
    link: u32,
    data: *const u8,
    data_len: usize,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `gateway` is NULL or a live handle, and `data` has `data_len` readable bytes.
    boundary::status(|| unsafe {
        let data = slice(data, data_len)?;
        update(gateway, |gateway| gateway.received(link, data, now))
    })
}

/// {@core revision::gateway::Gateway::closed}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_closed(
    gateway: *mut quorate_revision_gateway,
    link: u32,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `gateway` is NULL or a live handle.
    boundary::status(|| unsafe { update(gateway, |gateway| gateway.closed(link, now)) })
}

/// {@core revision::gateway::Gateway::tick}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_tick(
    gateway: *mut quorate_revision_gateway,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `gateway` is NULL or a live handle.
    boundary::status(|| unsafe { update(gateway, |gateway| gateway.tick(now)) })
}

/// Writes the time in milliseconds at which quorate_revision_gateway_tick is next due to `now`. Returns QUORATE_NOTHING
/// if no timer is pending.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_next_tick(
    gateway: *const quorate_revision_gateway,
    now: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `gateway` is NULL or a live handle, and `now` is NULL or writable.
    boundary::status(|| unsafe { write_answer(gateway, now, Gateway::next_tick_ms) })
}

/// Writes the next output to `output`, which invalidates the data of the previous one. Returns QUORATE_NOTHING if there
/// is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_poll(
    gateway: *mut quorate_revision_gateway,
    output: *mut quorate_revision_gateway_output,
) -> quorate_status {
    // SAFETY: the header requires that `gateway` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe {
        use quorate_revision_gateway_output_kind::*;
        write_view(gateway, output, |gateway, kept| {
            let (kind, link, member);
            (kind, link, member, *kept) = match gateway.poll()? {
                Output::Connect { link, member } => (QUORATE_REVISION_GATEWAY_CONNECT, link, member, Vec::new()),
                Output::Send { link, bytes } => (QUORATE_REVISION_GATEWAY_SEND, link, 0, bytes),
                Output::Close { link } => (QUORATE_REVISION_GATEWAY_CLOSE, link, 0, Vec::new()),
            };
            Some(quorate_revision_gateway_output {
                kind,
                link,
                member,
                data: quorate_bytes::of(kept),
            })
        })
    })
}
