//! The replication server.

use core::ffi::c_char;
use std::ffi::CString;

use quorate::replication::{Access, Error, PrimaryAddress, Server, Stored};

use super::config::quorate_replication_config;
use super::history::read_id;
use super::output::{Polled, quorate_replication_output};
use crate::boundary;
use crate::bytes::{checked, quorate_bytes, required, slice};
use crate::error::*;
use crate::handle::{Handle, put};
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, MachineHandle, call, coded, machine, make, try_update, update, write_view};
use crate::text::{read, read_optional};

/// The replication logic of one Redis server: a primary, a replica, or a replica with its own replicas. Its peers can
/// be real Redis servers.
///
/// It stores no data and does no IO: the caller executes commands, takes and loads snapshots, and transfers bytes. Each
/// `now` is Unix time in milliseconds from the server's own clock, which may jump. Pass in each input, then carry out
/// the outputs in order.
///
///     quorate_replication_config config;
///     quorate_replication_server *server;
///     quorate_replication_output output;
///     quorate_replication_config_init(&config, 6380, seed);
///     quorate_replication_server_new(&config, now, &server, NULL, 0);                       // 1. create it
///     quorate_replication_server_replicate_from(server, "10.0.0.1", 6379, now);             // 2. pass inputs
///     while (quorate_replication_server_poll(server, &output) == QUORATE_OK) {              // 3. handle outputs
///         switch (output.kind) {
///         case QUORATE_REPLICATION_OUTPUT_CONNECT:
///             open_connection(output.as.connect.attempt, output.as.connect.host, output.as.connect.port);
///             break;
///         case QUORATE_REPLICATION_OUTPUT_SEND_TO_PRIMARY:
///             write_to(output.as.send_to_primary.to, &output.as.send_to_primary.data);
///             break;
///         case QUORATE_REPLICATION_OUTPUT_APPLY:
///             execute(output.as.apply.args, output.as.apply.count);
///             break;
///         default:
///             break;
///         }
///     }
///
/// A rejected input changes nothing. For a client command that replication rejects, quorate_replication_server_error
/// gives the server's error reply. Inputs are copied as needed. A view is valid until the function that returned it is
/// called again on the same server, or the server is freed.
///
/// After a crash, do not restore a saved state: call quorate_replication_server_restore if there is a snapshot, and
/// otherwise quorate_replication_server_new.
pub struct quorate_replication_server(Machine<Server, Views>);
machine!(quorate_replication_server(Server, Views), b"Qserver\x01");
lifecycle!(quorate_replication_server: free, clone, state, from_state, state_hash, error_code, error);
coded!(Error);

/// The storage behind the views that a server returns.
#[derive(Default)]
pub(crate) struct Views {
    polled: Polled,
    pub(super) host: CString,
    pub(super) role: Vec<u8>,
    pub(super) info: CString,
    pub(super) status: CString,
}

/// {@core replication::Access}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_replication_access {
    QUORATE_REPLICATION_READ = 0,
    QUORATE_REPLICATION_WRITE = 1,
}

// ---- construction and outputs

/// Creates a primary without data, like a newly started `redis-server`. `now` is Unix time in milliseconds. The
/// settings are copied. Writes the handle to `server`; free it with quorate_replication_server_free.
///
/// Returns QUORATE_ERR_INVALID_CONFIG if a setting is out of range. Unless `error` is NULL, the reason is then written
/// to its `cap` bytes, NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT for a string that is not UTF-8.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_new(
    config: *const quorate_replication_config,
    now: u64,
    server: *mut *mut quorate_replication_server,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `config` is NULL or readable with valid pointers, `server` is NULL or writable,
    // and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(server, (error, cap), || {
            Ok(Server::new(required(config)?.to_core()?, now))
        })
    })
}

/// Creates a server that restarts from a snapshot on disk. `id` (40 hexadecimal digits and a NUL) and `offset` are the
/// snapshot's replication ID and offset. `now` is Unix time in milliseconds. Writes the handle to `server`; free it
/// with quorate_replication_server_free.
///
/// The server is a replica of `host` and `port`, and requests a partial resynchronization from `offset`. If `host` is
/// NULL, it is a primary: it generates a new replication ID and keeps `id` as its second ID, so that its replicas can
/// resynchronize partially.
///
/// Returns QUORATE_ERR_INVALID_REPLICATION_ID if `id` is malformed, or QUORATE_ERR_INVALID_STORED if `offset` is 2^63
/// or more. Other errors and `error` are as in quorate_replication_server_new. {@members replication::Server::restore}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_restore(
    config: *const quorate_replication_config,
    id: *const c_char,
    offset: u64,
    host: *const c_char,
    port: u16,
    now: u64,
    server: *mut *mut quorate_replication_server,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `config` is NULL or readable with valid pointers, `id` and `host` are NULL or
    // NUL-terminated, `server` is NULL or writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(server, (error, cap), || {
            let stored = Stored {
                id: read_id(id)?,
                offset,
            };
            let host = read_optional(host)?;
            let primary = host.map(|host| PrimaryAddress {
                host: host.into(),
                port,
            });
            Ok(Server::restore(required(config)?.to_core()?, stored, primary, now))
        })
    })
}

/// Writes the next output to `output`. Its views are valid until the next poll, or until the server is freed.
///
/// Returns QUORATE_NOTHING, and leaves `output` unchanged, if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_poll(
    server: *mut quorate_replication_server,
    output: *mut quorate_replication_output,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(server, output, |server, views| {
            server.poll().map(|next| views.polled.keep(next))
        })
    })
}

// ---- inputs

/// Runs the timers that are due at `now`, in milliseconds of Unix time. Call this at the time from
/// quorate_replication_server_next_tick, or every 100 ms. However late the call is, the cron runs only once.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_tick(
    server: *mut quorate_replication_server,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::status(|| unsafe { update(server, |server| server.tick(now)) })
}

/// {@core replication::Server::configure} `now` is Unix time in milliseconds.
///
/// Returns QUORATE_ERR_INVALID_CONFIG if a setting is out of range.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_configure(
    server: *mut quorate_replication_server,
    config: *const quorate_replication_config,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `config` is NULL or readable with valid pointers.
        let config = unsafe { required(config)?.to_core() }?;
        // SAFETY: the header requires that `server` is NULL or a live handle.
        unsafe { try_update(server, |server| server.configure(config, now)) }
    })
}

/// {@core replication::Server::accept} The caller chooses the ID. `ip` is NUL-terminated. `now` is Unix time in
/// milliseconds.
///
/// Returns QUORATE_ERR_DUPLICATE_REPLICA if the ID is in use, or QUORATE_ERR_TOO_MANY_REPLICAS at the connection limit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_accept(
    server: *mut quorate_replication_server,
    replica: u64,
    ip: *const c_char,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `ip` is NULL or NUL-terminated.
        let ip = unsafe { read(ip) }?;
        // SAFETY: the header requires that `server` is NULL or a live handle.
        unsafe { try_update(server, |server| server.accept(replica, ip, now)) }
    })
}

/// {@core replication::Server::request}
///
/// `args` has `count` arguments, as quorate_resp_request_decoder_poll returns them. `now` is Unix time in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_REPLICA if the connection is not registered, or QUORATE_ERR_NOT_REPLICATION for another
/// command.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_request(
    server: *mut quorate_replication_server,
    replica: u64,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `args` has `count` readable views.
        let args = unsafe { checked(args, count) }?;
        let args: Vec<&[u8]> = args.iter().map(AsRef::as_ref).collect();
        // SAFETY: the header requires that `server` is NULL or a live handle.
        unsafe { try_update(server, |server| server.request(replica, &args, now)) }
    })
}

/// {@core replication::Server::failover}
///
/// `count` is the number of elements in `args`. `now` is Unix time in milliseconds.
///
/// Returns QUORATE_ERR_FAILOVER_REFUSED if the arguments are invalid or a failover is not possible now.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_failover(
    server: *mut quorate_replication_server,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle, and `args` has `count` readable views.
    boundary::status(|| unsafe {
        let args: Vec<&[u8]> = checked(args, count)?.iter().map(AsRef::as_ref).collect();
        try_update(server, |server| server.failover(&args, now))
    })
}

/// {@core replication::Server::replica_closed} `now` is Unix time in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_REPLICA if the connection is not registered.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_replica_closed(
    server: *mut quorate_replication_server,
    replica: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(server, |server| server.replica_closed(replica, now)) })
}

/// {@core replication::Server::snapshot_taken} `now` is Unix time in milliseconds.
///
/// Returns QUORATE_ERR_NO_SNAPSHOT_WANTED if no request is pending.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_snapshot_taken(
    server: *mut quorate_replication_server,
    ok: u8,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(server, |server| server.snapshot_taken(ok != 0, now)) })
}

/// {@core replication::Server::snapshot_sent} `now` is Unix time in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_REPLICA if the connection is not registered, or QUORATE_ERR_NOT_SENDING if it has no
/// transfer.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_snapshot_sent(
    server: *mut quorate_replication_server,
    replica: u64,
    ok: u8,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(server, |server| server.snapshot_sent(replica, ok != 0, now)) })
}

/// Executes `WAIT replicas timeout` for a client. `offset` comes from its last quorate_replication_server_write, or is
/// 0 if it wrote nothing. QUORATE_REPLICATION_OUTPUT_WAITED follows as soon as enough replicas have acknowledged the
/// offset, or after `timeout` milliseconds (0 means no timeout). `now` is Unix time in milliseconds.
///
/// Success does not guarantee durability: a replica without the write may still be promoted.
///
/// Returns QUORATE_ERR_WAIT_ON_REPLICA on a replica, or QUORATE_ERR_DUPLICATE_WAIT if the client is already waiting.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_wait(
    server: *mut quorate_replication_server,
    client: u64,
    offset: u64,
    replicas: u64,
    timeout: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(server, |server| server.wait(client, offset, replicas, timeout, now)) })
}

/// {@core replication::Server::cancel_wait}
///
/// Returns QUORATE_ERR_UNKNOWN_WAIT if the client is not waiting.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_cancel_wait(
    server: *mut quorate_replication_server,
    client: u64,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(server, |server| server.cancel_wait(client)) })
}

/// {@core replication::Server::connected} `now` is Unix time in milliseconds.
///
/// Returns QUORATE_ERR_STALE_ATTEMPT if `attempt` is not the current attempt, or is already connected. That error can
/// be ignored.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_connected(
    server: *mut quorate_replication_server,
    attempt: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(server, |server| server.connected(attempt, now)) })
}

/// {@core replication::Server::closed} `now` is Unix time in milliseconds.
///
/// Returns QUORATE_ERR_STALE_ATTEMPT if `attempt` is not the current attempt.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_closed(
    server: *mut quorate_replication_server,
    attempt: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(server, |server| server.closed(attempt, now)) })
}

/// {@core replication::Server::received}
///
/// `data` has `len` bytes. `now` is Unix time in milliseconds. Returns QUORATE_ERR_STALE_ATTEMPT if `attempt` is not
/// the current attempt.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_received(
    server: *mut quorate_replication_server,
    attempt: u64,
    data: *const u8,
    len: usize,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `data` has `len` readable bytes.
        let bytes = unsafe { slice(data, len) }?;
        // SAFETY: the header requires that `server` is NULL or a live handle.
        unsafe { try_update(server, |server| server.received(attempt, bytes, now)) }
    })
}

/// {@core replication::Server::snapshot_loaded} `now` is Unix time in milliseconds.
///
/// Returns QUORATE_ERR_NOT_LOADING if no load is pending.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_snapshot_loaded(
    server: *mut quorate_replication_server,
    ok: u8,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(server, |server| server.snapshot_loaded(ok != 0, now)) })
}

/// Executes `REPLICAOF host port`. `host` is NUL-terminated. `now` is Unix time in milliseconds.
///
/// A demoted primary requests a partial resynchronization from its own ID and offset, so it keeps its data if the new
/// primary has all of it. The server's own replicas stay connected.
///
/// Returns QUORATE_NOTHING, and does nothing, if that is already the primary.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_replicate_from(
    server: *mut quorate_replication_server,
    host: *const c_char,
    port: u16,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `server` is NULL or a live handle, and `host` is NULL or NUL-terminated.
        let (handle, host) = unsafe { (quorate_replication_server::get_mut(server)?, read(host)?) };
        let changed = handle.machine_mut().inner.replicate_from(host, port, now);
        Ok(if changed { QUORATE_OK } else { QUORATE_NOTHING })
    })
}

/// {@core replication::Server::announce_version}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_announce_version(
    server: *mut quorate_replication_server,
    major: u8,
    minor: u8,
    patch: u8,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::status(|| unsafe { update(server, |server| server.announce_version(major, minor, patch)) })
}

/// Executes `REPLICAOF NO ONE`. `now` is Unix time in milliseconds.
///
/// The server generates a new replication ID, and keeps the old one as its second ID up to the current offset. It
/// disconnects its replicas, so that they reconnect and learn the new ID.
///
/// Returns QUORATE_NOTHING, and does nothing, if the server is already a primary.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_promote(
    server: *mut quorate_replication_server,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `server` is NULL or a live handle.
        let handle = unsafe { quorate_replication_server::get_mut(server) }?;
        let changed = handle.machine_mut().inner.promote(now);
        Ok(if changed { QUORATE_OK } else { QUORATE_NOTHING })
    })
}

/// {@core replication::Server::check} `access` is a quorate_replication_access.
///
/// Returns QUORATE_ERR_NO_REPLICAS, QUORATE_ERR_READ_ONLY or QUORATE_ERR_MASTER_DOWN if the command is not allowed.
/// quorate_replication_server_error then gives the server's error reply.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_check(
    server: *mut quorate_replication_server,
    access: u32,
) -> quorate_status {
    boundary::status(|| {
        let access = match access {
            0 => Access::Read,
            1 => Access::Write,
            _ => return Err(QUORATE_ERR_INVALID_ARGUMENT),
        };
        // SAFETY: the header requires that `server` is NULL or a live handle.
        unsafe { try_update(server, |server| server.check(access).map_err(Error::Refused)) }
    })
}

/// Propagates a client's write to the replicas; call this before executing it in `database`. `args` has `count`
/// arguments, starting with the command's name. `now` is Unix time in milliseconds. Unless `offset` is NULL, it
/// receives the replication offset after the write, to pass to quorate_replication_server_wait.
///
/// A write to a writable replica stays local. The offset does not advance until the first replica has attached.
///
/// Returns QUORATE_ERR_NO_REPLICAS, QUORATE_ERR_READ_ONLY or QUORATE_ERR_MASTER_DOWN if the write must not be executed.
/// quorate_replication_server_error then gives the server's error reply, such as "NOREPLICAS Not enough good replicas
/// to write.".
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_write(
    server: *mut quorate_replication_server,
    database: u32,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
    offset: *mut u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `args` has `count` readable views.
        let args = unsafe { checked(args, count) }?;
        let args: Vec<&[u8]> = args.iter().map(AsRef::as_ref).collect();
        // SAFETY: the header requires that `server` is NULL or a live handle.
        let new_offset = unsafe { call(server, |server| server.write(database, &args, now)) }?;
        if !offset.is_null() {
            // SAFETY: the header requires that `offset` is NULL or writable.
            unsafe { put(offset, new_offset) }?;
        }
        Ok(QUORATE_OK)
    })
}

/// Propagates a command that the write checks do not apply to, such as `PUBLISH` or the deletion of an expired key.
/// `args` has `count` arguments, starting with the command's name. `now` is Unix time in milliseconds. Unless `offset`
/// is NULL, it receives the replication offset after the command.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_propagate(
    server: *mut quorate_replication_server,
    database: u32,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
    offset: *mut u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `server` is NULL or a live handle, and `args` has `count` readable views.
        let (handle, args) = unsafe { (quorate_replication_server::get_mut(server)?, checked(args, count)?) };
        let args: Vec<&[u8]> = args.iter().map(AsRef::as_ref).collect();
        let new_offset = handle.machine_mut().inner.propagate(database, &args, now);
        if !offset.is_null() {
            // SAFETY: the header requires that `offset` is NULL or writable.
            unsafe { put(offset, new_offset) }?;
        }
        Ok(QUORATE_OK)
    })
}

/// {@core replication::Server::set_stream_database}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_set_stream_database(
    server: *mut quorate_replication_server,
    database: u32,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::status(|| unsafe { update(server, |server| server.set_stream_database(database)) })
}
