//! The router: a cluster client without IO.

use core::ffi::c_char;

use quorate::cluster::{RouteError, Router};

use super::address::quorate_cluster_address;
use super::map::quorate_cluster_map;
use super::router_config::quorate_cluster_router_config;
use super::router_output::{Polled, quorate_cluster_router_output};
use crate::boundary;
use crate::bytes::{checked, quorate_bytes, required, slice};
use crate::error::*;
use crate::handle::Handle;
use crate::lifecycle::lifecycle;
use crate::machine::{
    Machine, MachineHandle, coded, machine, make, query, submit, try_update, update, write_answer, write_view,
};
use crate::resp::command::{quorate_resp_command, words};
use crate::resp::decoder::quorate_resp_decoder;
use crate::resp::reply::{one_reply, one_value};
use crate::resp::value::quorate_resp_value;

coded!(RouteError);

/// A Redis Cluster client without IO. It routes commands, follows redirects, retries and refreshes the slot map. By
/// default it never resends a write that may have been executed.
///
/// Submit commands, carry out the outputs in order, and report the results. Call quorate_cluster_router_tick at the
/// time from quorate_cluster_router_next_tick. Times are in milliseconds of a monotonic clock.
///
///     quorate_cluster_address seed = {"10.0.0.1", 6379};
///     quorate_cluster_router_config_init(&config, &seed, 1);
///     quorate_cluster_router_new(&config, &router, NULL, 0);
///     quorate_cluster_router_submit(router, args, count, now, &request);         // 1. submit a command
///     while (quorate_cluster_router_poll(router, &output) == QUORATE_OK) {       // 2. handle outputs
///         switch (output.kind) {
///         case QUORATE_CLUSTER_ROUTER_SEND:                                      // 3. report the results with
///             write_to(&output.as.send.node, &output.as.send.wire);              //    quorate_cluster_router_reply
///             break;
///         case QUORATE_CLUSTER_ROUTER_REFRESH:
///             ask_for_map(output.as.refresh.nodes, output.as.refresh.count);     //    quorate_cluster_router_topology
///             break;
///         case QUORATE_CLUSTER_ROUTER_DONE:
///             complete(output.as.done.request, &output.as.done.reply);
///             break;
///         default:
///             break;
///         }
///     }
///
/// A rejected input changes nothing. Inputs are copied.
pub struct quorate_cluster_router(Machine<Router, Polled>);
machine!(quorate_cluster_router(Router, Polled), b"Qrouter\x01");
lifecycle!(quorate_cluster_router: free, clone, state, from_state, state_hash, error_code, error);

// ---- construction and outputs

/// {@core cluster::Router::new} Writes the handle to `router`; free it with quorate_cluster_router_free.
///
/// Returns QUORATE_ERR_NO_SEEDS if `config` has no seeds. Unless `error` is NULL, the reason is then written to its
/// `cap` bytes, NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT for a string that is not UTF-8, or an unknown enum
/// value.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_new(
    config: *const quorate_cluster_router_config,
    router: *mut *mut quorate_cluster_router,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `config` is NULL or readable with valid pointers, `router` is NULL or writable,
    // and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe { make(router, (error, cap), || Ok(Router::new(required(config)?.to_core()?))) })
}

/// Writes the next output to `output`. Its views are valid until the next poll, or until the router is freed.
///
/// Returns QUORATE_NOTHING, and leaves `output` unchanged, if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_poll(
    router: *mut quorate_cluster_router,
    output: *mut quorate_cluster_router_output,
) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(router, output, |router, polled| {
            router.poll().map(|next| polled.keep(next))
        })
    })
}

// ---- inputs

/// Submits a command. `args` has `count` arguments, starting with the command's name. `now` is in milliseconds. Unless
/// `request` is NULL, it receives the request ID that QUORATE_CLUSTER_ROUTER_DONE will carry.
///
/// `SCAN` covers the whole cluster, node by node. Start with cursor 0, continue with the cursor of each reply, and stop
/// when it is 0. A cursor is valid only on its router.
///
/// Returns QUORATE_ERR_UNKNOWN_COMMAND, QUORATE_ERR_WRONG_ARITY, QUORATE_ERR_INVALID_ARGUMENTS or
/// QUORATE_ERR_CROSS_SLOT if no slot map could make the command valid. Returns QUORATE_ERR_CHANGES_CONNECTION if it
/// would change the state of a shared connection, as `MULTI` and `SUBSCRIBE` do.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_submit(
    router: *mut quorate_cluster_router,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle, `args` has `count` readable views, and
    // `request` is NULL or writable.
    boundary::status(|| unsafe {
        let args = checked(args, count)?;
        submit(router, request, |router| router.submit(args, now))
    })
}

/// Submits any command to the owner of `slot`. Use it for commands that quorate_cluster_router_submit rejects as
/// unknown, such as those of modules or newer servers. The command is treated as a write. `args`, `now` and `request`
/// are as in that function.
///
/// Returns QUORATE_ERR_UNKNOWN_SLOT if `slot` is above 16383, or QUORATE_ERR_CHANGES_CONNECTION if the command would
/// change the state of a shared connection.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_submit_to_slot(
    router: *mut quorate_cluster_router,
    args: *const quorate_bytes,
    count: usize,
    slot: u32,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle, `args` has `count` readable views, and
    // `request` is NULL or writable.
    boundary::status(|| unsafe {
        let args = checked(args, count)?;
        let slot = u16::try_from(slot).map_err(|_| QUORATE_ERR_UNKNOWN_SLOT)?;
        submit(router, request, |router| router.submit_to_slot(args, slot, now))
    })
}

/// Submits a transaction of `count` commands, without `MULTI` and `EXEC`. Their keys must hash to one slot. The reply
/// is that of `EXEC`. If the slot has moved, the whole transaction is resent.
///
/// `now`, `request` and the errors are as in quorate_cluster_router_submit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_submit_transaction(
    router: *mut quorate_cluster_router,
    commands: *const quorate_resp_command,
    count: usize,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle, `commands` has `count` readable elements with
    // valid pointers, and `request` is NULL or writable.
    boundary::status(|| unsafe {
        let commands = words(commands, count)?;
        submit(router, request, |router| router.submit_transaction(&commands, now))
    })
}

/// Sets or replaces a request's deadline `at`, as a time in milliseconds. A request that is not served by then fails
/// with QUORATE_ERR_TIMED_OUT and had no effect, unless `retry_writes` allowed it to be resent. A write that is in
/// flight at the deadline fails with QUORATE_ERR_UNKNOWN_OUTCOME.
///
/// Returns QUORATE_ERR_UNKNOWN_REQUEST if the request is unknown or already complete.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_deadline(
    router: *mut quorate_cluster_router,
    request: u64,
    at: u64,
) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(router, |router| router.deadline(request, at)) })
}

/// {@core cluster::Router::cancel}
///
/// Returns QUORATE_ERR_UNKNOWN_REQUEST if the request is unknown or already complete.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_cancel(
    router: *mut quorate_cluster_router,
    request: u64,
) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(router, |router| router.cancel(request)) })
}

/// {@core cluster::Router::reply} `value` comes from `decoder`.
///
/// Returns QUORATE_ERR_UNKNOWN_SEND if the send is not in flight, or QUORATE_ERR_STALE if `value` is not from the
/// decoder's latest poll.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_reply(
    router: *mut quorate_cluster_router,
    id: u64,
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `router` and `decoder` are NULL or live handles, and `value` is NULL or
    // readable.
    boundary::status(|| unsafe {
        let reply = one_value(decoder, value)?;
        try_update(router, |router| router.reply(id, reply, now))
    })
}

/// Processes one RESP-encoded reply to the send `id`, the `len` bytes at `data`. Pass a send's replies in order. `now`
/// is in milliseconds.
///
/// Returns the decoder's error if the bytes are not RESP, QUORATE_ERR_INVALID_ARGUMENT if they are not exactly one
/// reply, or QUORATE_ERR_UNKNOWN_SEND if the send is not in flight.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_reply_bytes(
    router: *mut quorate_cluster_router,
    id: u64,
    data: *const u8,
    len: usize,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle, and `data` has `len` readable bytes.
    boundary::status(|| unsafe {
        let reply = one_reply(slice(data, len)?)?;
        try_update(router, |router| router.reply(id, reply, now))
    })
}

/// {@core cluster::Router::lost} Pass 0 only if it is certain that none did.
///
/// Returns QUORATE_ERR_UNKNOWN_SEND if the send is not in flight.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_lost(
    router: *mut quorate_cluster_router,
    id: u64,
    sent: u8,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(router, |router| router.lost(id, sent != 0, now)) })
}

/// {@core cluster::Router::topology} The map is copied.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_topology(
    router: *mut quorate_cluster_router,
    map: *const quorate_cluster_map,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `router` and `map` are NULL or live handles.
    boundary::status(|| unsafe {
        let map = quorate_cluster_map::get(map)?.machine().inner.clone();
        update(router, |router| router.topology(map, now))
    })
}

/// {@core cluster::Router::topology_failed}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_topology_failed(
    router: *mut quorate_cluster_router,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle.
    boundary::status(|| unsafe { update(router, |router| router.topology_failed(now)) })
}

/// {@core cluster::Router::tick}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_tick(router: *mut quorate_cluster_router, now: u64) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle.
    boundary::status(|| unsafe { update(router, |router| router.tick(now)) })
}

/// {@core cluster::Router::set_answer_timeout_ms}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_set_answer_timeout(
    router: *mut quorate_cluster_router,
    milliseconds: u64,
) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle.
    boundary::status(|| unsafe { update(router, |router| router.set_answer_timeout_ms(milliseconds)) })
}

/// {@core cluster::Router::learn}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_learn(router: *mut quorate_cluster_router) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle.
    boundary::status(|| unsafe { update(router, Router::learn) })
}

/// {@core cluster::Router::measured}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_measured(
    router: *mut quorate_cluster_router,
    node: quorate_cluster_address,
    microseconds: u64,
) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle, and `node.host` is NULL or NUL-terminated.
    boundary::status(|| unsafe {
        let node = node.to_core()?;
        update(router, |router| router.measured(&node, microseconds))
    })
}

// ---- queries

/// {@core cluster::Router::is_blocking} `id` is the send ID. Returns false if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_is_blocking(router: *const quorate_cluster_router, id: u64) -> bool {
    // SAFETY: the header requires that `router` is NULL or a live handle.
    boundary::guard(|| unsafe { query(router, |router| router.is_blocking(id)) })
}

/// Writes to `at` the time in milliseconds at which to call quorate_cluster_router_tick next. Any input may change it.
///
/// Returns QUORATE_NOTHING if no timer is set.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_next_tick(
    router: *const quorate_cluster_router,
    at: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `router` is NULL or a live handle, and `at` is NULL or writable.
    boundary::status(|| unsafe { write_answer(router, at, Router::next_tick_ms) })
}

/// Returns a copy of the current slot map, which is empty until the first one arrives. Free it with
/// quorate_cluster_map_free. Returns NULL if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_map(router: *const quorate_cluster_router) -> *mut quorate_cluster_map {
    boundary::guard(|| {
        // SAFETY: the header requires that `router` is NULL or a live handle.
        let map = unsafe { query(router, |router| Some(router.map().clone())) };
        map.map_or(core::ptr::null_mut(), |map| quorate_cluster_map::of(map).open())
    })
}

/// {@core cluster::Router::pending} Returns 0 if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_pending(router: *const quorate_cluster_router) -> usize {
    // SAFETY: the header requires that `router` is NULL or a live handle.
    boundary::guard(|| unsafe { query(router, Router::pending) })
}
