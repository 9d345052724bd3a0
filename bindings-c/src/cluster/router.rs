//! The client of a cluster as a machine: commands in, sends and refreshes out, replies in, answers out.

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

/// The client of a Redis Cluster without its sockets: it knows where commands go, follows redirects, tries again, asks for maps, and
/// never does a write twice that may have been done.
///
/// Give it commands, do what its outputs say, and tell it what came of it. Call quorate_cluster_router_tick at
/// quorate_cluster_router_next_tick. Times are milliseconds of any clock that does not go back.
///
///     quorate_cluster_address seed = {"10.0.0.1", 6379};
///     quorate_cluster_router_config_init(&config, &seed, 1);
///     quorate_cluster_router_new(&config, &router, NULL, 0);
///     quorate_cluster_router_submit(router, args, count, now, &request);             // 1. a command
///     while (quorate_cluster_router_poll(router, &output) == QUORATE_OK) {           // 2. do what it says
///         switch (output.kind) {
///         case QUORATE_CLUSTER_ROUTER_SEND:                                          // 3. and tell it what came of it
///             write_to(&output.as.send.node, &output.as.send.wire);                  //    quorate_cluster_router_reply
///             break;
///         case QUORATE_CLUSTER_ROUTER_REFRESH:
///             ask_for_map(output.as.refresh.nodes, output.as.refresh.count);         //    quorate_cluster_router_topology
///             break;
///         case QUORATE_CLUSTER_ROUTER_DONE:
///             write_answer(output.as.done.request, &output.as.done.reply);
///             break;
///         default:
///             break;
///         }
///     }
///
/// A refused input changes nothing. Inputs are copied.
pub struct quorate_cluster_router(Machine<Router, Polled>);
machine!(quorate_cluster_router(Router, Polled), b"Qrouter\x01");
lifecycle!(quorate_cluster_router: free, clone, state, from_state, state_hash, error_code, error);

// ---- a router's life

/// Makes a router that knows nothing but its seeds. Free it with quorate_cluster_router_free.
///
/// QUORATE_ERR_NO_SEEDS; the reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
/// QUORATE_ERR_INVALID_ARGUMENT for text that is not UTF-8, or a number that is none of its enum.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_new(
    config: *const quorate_cluster_router_config,
    router: *mut *mut quorate_cluster_router,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { make(router, (error, cap), || Ok(Router::new(required(config)?.to_core()?))) })
}

/// The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_poll(
    router: *mut quorate_cluster_router,
    output: *mut quorate_cluster_router_output,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_view(router, output, |router, polled| {
            router.poll().map(|next| polled.keep(next))
        })
    })
}

// ---- inputs

/// Takes a command of `count` arguments at `args`. `request`, unless it is NULL, becomes the number that its
/// QUORATE_CLUSTER_ROUTER_DONE will have.
///
/// QUORATE_ERR_UNKNOWN_COMMAND, QUORATE_ERR_WRONG_ARITY, QUORATE_ERR_INVALID_ARGUMENTS, QUORATE_ERR_CROSS_SLOT: no map can make it
/// right. QUORATE_ERR_CHANGES_CONNECTION: it changes the connection that it goes over, as MULTI and SUBSCRIBE do, and others share that.
///
/// SCAN goes through the whole cluster, node after node: begin with the cursor 0, go on with that of each reply, and end when that is 0. Keys
/// whose slots move meanwhile may be missed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_submit(
    router: *mut quorate_cluster_router,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let args = checked(args, count)?;
        submit(router, request, |router| router.submit(args, now))
    })
}

/// Takes a command that goes to whoever serves `slot`, whatever it is: one of a module, or of a later version than the table of
/// commands, which quorate_cluster_router_submit refuses. It is taken for one that writes. QUORATE_ERR_UNKNOWN_SLOT.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_submit_to_slot(
    router: *mut quorate_cluster_router,
    args: *const quorate_bytes,
    count: usize,
    slot: u32,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let args = checked(args, count)?;
        let slot = u16::try_from(slot).map_err(|_| QUORATE_ERR_UNKNOWN_SLOT)?;
        submit(router, request, |router| router.submit_to_slot(args, slot, now))
    })
}

/// Takes the `count` commands of a transaction, without MULTI and EXEC, whose keys must be of one slot. The reply is that of EXEC: a
/// null if a key that was watched changed. If the slot moved, all of it is sent again. Errors as of quorate_cluster_router_submit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_submit_transaction(
    router: *mut quorate_cluster_router,
    commands: *const quorate_resp_command,
    count: usize,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let commands = words(commands, count)?;
        submit(router, request, |router| router.submit_transaction(&commands, now))
    })
}

/// Gives a request a deadline, in place of any that it had. What is not served by then ends with QUORATE_ERR_TIMED_OUT, and nothing of it was
/// done, unless `retry_writes` let it be tried again; a write that is under way then ends with QUORATE_ERR_UNKNOWN_OUTCOME.
/// QUORATE_ERR_UNKNOWN_REQUEST for one that is over.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_deadline(
    router: *mut quorate_cluster_router,
    request: u64,
    at: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(router, |router| router.deadline(request, at)) })
}

/// Nobody waits for a request any more. What was not sent yet never is, and there is no QUORATE_CLUSTER_ROUTER_DONE.
/// QUORATE_ERR_UNKNOWN_REQUEST for one that is over.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_cancel(
    router: *mut quorate_cluster_router,
    request: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(router, |router| router.cancel(request)) })
}

/// Takes a reply to the send `id`: a value that `decoder` gave out. Replies to one send come in order.
///
/// QUORATE_ERR_UNKNOWN_SEND, QUORATE_ERR_STALE for a value that is not of the decoder's latest poll.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_reply(
    router: *mut quorate_cluster_router,
    id: u64,
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let reply = one_value(decoder, value)?;
        try_update(router, |router| router.reply(id, reply, now))
    })
}

/// The same for a reply as the `len` bytes of its wire form.
///
/// QUORATE_ERR_INVALID_ARGUMENT unless they are one whole reply, or why they cannot be read; QUORATE_ERR_UNKNOWN_SEND.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_reply_bytes(
    router: *mut quorate_cluster_router,
    id: u64,
    data: *const u8,
    len: usize,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let reply = one_reply(slice(data, len)?)?;
        try_update(router, |router| router.reply(id, reply, now))
    })
}

/// The connection of the send `id` could not be made, or was lost before all replies came. `sent` is 0 only if none of its bytes can
/// have reached the node. QUORATE_ERR_UNKNOWN_SEND.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_lost(
    router: *mut quorate_cluster_router,
    id: u64,
    sent: u8,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(router, |router| router.lost(id, sent != 0, now)) })
}

/// Takes a new map, which is copied.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_topology(
    router: *mut quorate_cluster_router,
    map: *const quorate_cluster_map,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let map = quorate_cluster_map::get(map)?.machine().inner.clone();
        update(router, |router| router.topology(map, now))
    })
}

/// Nobody gave a map. It is asked for again after a while; what waits for it is told when it has waited too often.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_topology_failed(
    router: *mut quorate_cluster_router,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(router, |router| router.topology_failed(now)) })
}

/// The clock reads `now`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_tick(router: *mut quorate_cluster_router, now: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(router, |router| router.tick(now)) })
}

/// How many milliseconds a node that owes replies may be silent. Then it counts as hanging: its reads go elsewhere, the outcome of its writes is
/// unknown, and what comes after them waits until it answers or another takes its place. A command that waits by itself, as BLPOP does, has its
/// own time on top. 0 for as long as it likes. Default 10,000.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_set_answer_timeout(
    router: *mut quorate_cluster_router,
    milliseconds: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(router, |router| router.set_answer_timeout_ms(milliseconds)) })
}

/// Has it ask nodes what neither the table of commands nor the map says: what the commands of modules are, before they are sent, and which zones nodes are
/// in, if reads go by them. Without this such commands are refused.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_learn(router: *mut quorate_cluster_router) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(router, Router::learn) })
}

/// Takes in how long a node took to answer, for QUORATE_CLUSTER_READ_LOWEST_LATENCY.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_measured(
    router: *mut quorate_cluster_router,
    node: quorate_cluster_address,
    microseconds: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let node = node.to_core()?;
        update(router, |router| router.measured(&node, microseconds))
    })
}

// ---- questions

/// Whether the send `id` waits for something that others do, as BLPOP and XREAD BLOCK may, and so wants a connection of its own. False on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_is_blocking(router: *const quorate_cluster_router, id: u64) -> bool {
    // SAFETY: the caller's contract, as the header says it.
    boundary::guard(|| unsafe { query(router, |router| router.is_blocking(id)) })
}

/// When quorate_cluster_router_tick has something to do, if nothing else comes before. QUORATE_NOTHING if it never has.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_next_tick(
    router: *const quorate_cluster_router,
    at: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_answer(router, at, Router::next_tick_ms) })
}

/// A copy of the map, as far as it is known. Free it with quorate_cluster_map_free. NULL on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_map(router: *const quorate_cluster_router) -> *mut quorate_cluster_map {
    boundary::guard(|| {
        // SAFETY: the caller's contract, as the header says it.
        let map = unsafe { query(router, |router| Some(router.map().clone())) };
        map.map_or(core::ptr::null_mut(), |map| quorate_cluster_map::of(map).open())
    })
}

/// How many requests are not over. 0 on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_pending(router: *const quorate_cluster_router) -> usize {
    // SAFETY: the caller's contract, as the header says it.
    boundary::guard(|| unsafe { query(router, Router::pending) })
}

// ---- errors
