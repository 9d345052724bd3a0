//! A server of etcd's JSON gateway, before a store or as a proxy.

use core::ffi::c_char;

use quorate::revision::gateway::{Gateway, Output};
use quorate::revision::proxy::{Config, Proxy};

use super::store::quorate_revision_store;
use crate::boundary;
use crate::bytes::{quorate_bytes, slice};
use crate::error::*;
use crate::handle::Handle;
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, MachineHandle, machine, update, write_answer, write_handle, write_view};
use crate::text::read;

/// A server of etcd's JSON gateway without its sockets. Tell it of each connection of a client and of what is read, tick it when it wants that, and do
/// what it says.
pub struct quorate_revision_gateway(Machine<Gateway, Vec<u8>>);
machine!(quorate_revision_gateway(Gateway, Vec<u8>), b"Qrevgat\x01");
lifecycle!(quorate_revision_gateway: free);

/// What a gateway can want.
#[repr(C)]
pub enum quorate_revision_gateway_output_kind {
    /// Connect to `member`, and say quorate_revision_gateway_connected or quorate_revision_gateway_closed.
    QUORATE_REVISION_GATEWAY_CONNECT = 1,
    /// Write `data`.
    QUORATE_REVISION_GATEWAY_SEND = 2,
    /// Close the connection once all is written.
    QUORATE_REVISION_GATEWAY_CLOSE = 3,
}

/// What a gateway wants done. It is valid until the next poll.
#[repr(C)]
pub struct quorate_revision_gateway_output {
    /// What.
    pub kind: quorate_revision_gateway_output_kind,
    /// With which connection.
    pub link: u32,
    /// Which member, from 0 on.
    pub member: u32,
    /// What is written.
    pub data: quorate_bytes,
}

/// One that answers from a copy of a store, as a cluster of one member that clients find at `url`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_of_store(
    store: *const quorate_revision_store,
    url: *const c_char,
    gateway: *mut *mut quorate_revision_gateway,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_handle(
            gateway,
            Gateway::of_store(quorate_revision_store::get(store)?.machine().inner.clone(), read(url)?),
        )
    })
}

/// One that asks so many members, each of which may take `timeout_ms` (5000 is usual). Serializable reads are cached for `cache_ms` (1000).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_of_proxy(
    members: u32,
    timeout_ms: u64,
    cache_ms: u64,
    gateway: *mut *mut quorate_revision_gateway,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let mut config = Config::new(members);
        (config.timeout_ms, config.cache_ms) = (timeout_ms, cache_ms);
        write_handle(gateway, Gateway::of_proxy(Proxy::new(config)))
    })
}

/// A client has connected. `link` becomes what the connection is called.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_accept(
    gateway: *mut quorate_revision_gateway,
    link: *mut u32,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_view(gateway, link, |gateway, _| Some(gateway.accept())) })
}

/// A connection to a member stands.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_connected(
    gateway: *mut quorate_revision_gateway,
    link: u32,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(gateway, |gateway| gateway.connected(link)) })
}

/// Bytes came, in whatever pieces.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_received(
    gateway: *mut quorate_revision_gateway,
    link: u32,
    data: *const u8,
    data_len: usize,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let data = slice(data, data_len)?;
        update(gateway, |gateway| gateway.received(link, data, now))
    })
}

/// A connection is gone, or did not come about.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_closed(
    gateway: *mut quorate_revision_gateway,
    link: u32,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(gateway, |gateway| gateway.closed(link, now)) })
}

/// The clock reads `now`: milliseconds of any clock that does not go back.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_tick(
    gateway: *mut quorate_revision_gateway,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(gateway, |gateway| gateway.tick(now)) })
}

/// When quorate_revision_gateway_tick has something to do, or QUORATE_NOTHING.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_next_tick(
    gateway: *const quorate_revision_gateway,
    now: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_answer(gateway, now, Gateway::next_tick_ms) })
}

/// The next thing to do, or QUORATE_NOTHING.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_gateway_poll(
    gateway: *mut quorate_revision_gateway,
    output: *mut quorate_revision_gateway_output,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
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
