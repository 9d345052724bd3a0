//! The server.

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

/// The replication of one redis-server, be it a primary, a replica, or a replica with replicas of its own. A real redis-server can
/// be at the other end.
///
/// It holds no data and opens no connection: the caller executes commands, freezes and loads snapshots, and carries bytes. Time
/// comes in as milliseconds of Unix time, of the server's own clock, which may jump. Tell it what happened; after each call, do
/// what its outputs say, in order.
///
///     quorate_replication_config config;
///     quorate_replication_server *server;
///     quorate_replication_output output;
///     quorate_replication_config_init(&config, 6380, seed);
///     quorate_replication_server_new(&config, now, &server, NULL, 0);                       // 1. make it
///     quorate_replication_server_replicate_from(server, "10.0.0.1", 6379, now);             // 2. tell it what happened
///     while (quorate_replication_server_poll(server, &output) == QUORATE_OK) {              // 3. do what it says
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
/// A refused input changes nothing. Inputs are copied where they are kept. What a function hands out is valid until the same
/// function is called again on that server, or until it is freed.
pub struct quorate_replication_server(Machine<Server, Views>);
machine!(quorate_replication_server(Server, Views), b"Qserver\x01");
lifecycle!(quorate_replication_server: free, clone, state, from_state, state_hash, error_code, error);
coded!(Error);

/// What the views of a server point to.
#[derive(Default)]
pub(crate) struct Views {
    polled: Polled,
    pub(super) host: CString,
    pub(super) role: Vec<u8>,
    pub(super) info: CString,
    pub(super) status: CString,
}

/// What a command does, as far as replication asks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_replication_access {
    /// It reads data.
    QUORATE_REPLICATION_READ = 0,
    /// It may change data, or is a script or transaction that may.
    QUORATE_REPLICATION_WRITE = 1,
}

// ---- a server's life

/// Makes a primary without data, as redis-server starts. Everything is copied. Free it with quorate_replication_server_free.
///
/// QUORATE_ERR_INVALID_CONFIG for a setting that is outside its range; the reason is written to the `cap` bytes at `error`,
/// ended by NUL, unless that is NULL. QUORATE_ERR_INVALID_ARGUMENT for text that is not UTF-8.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_new(
    config: *const quorate_replication_config,
    now: u64,
    server: *mut *mut quorate_replication_server,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(server, (error, cap), || {
            Ok(Server::new(required(config)?.to_core()?, now))
        })
    })
}

/// Makes a server that starts again from data on its disk, which is of the history `id` (40 hexadecimal digits, ended by NUL)
/// up to `offset`: as a replica of the primary at `host` and `port`, which asks to go on from there, or as a primary if `host`
/// is NULL, which begins a history of its own and remembers the stored one, so that its replicas can go on.
///
/// As quorate_replication_server_new; QUORATE_ERR_INVALID_REPLICATION_ID, QUORATE_ERR_INVALID_STORED.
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
    // SAFETY: the caller's contract, as the header says it.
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

/// The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_poll(
    server: *mut quorate_replication_server,
    output: *mut quorate_replication_output,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_view(server, output, |server, views| {
            server.poll().map(|next| views.polled.keep(next))
        })
    })
}

// ---- inputs

/// The server's clock reads `now`. Call it at quorate_replication_server_next_tick, or every 100 ms. However late it comes, the
/// cron runs once.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_tick(
    server: *mut quorate_replication_server,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(server, |server| server.tick(now)) })
}

/// Replaces the settings (CONFIG SET). The replicas are counted anew at once. QUORATE_ERR_INVALID_CONFIG.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_configure(
    server: *mut quorate_replication_server,
    config: *const quorate_replication_config,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let config = unsafe { required(config)?.to_core() }?;
        // SAFETY: the caller's contract, as the header says it.
        unsafe { try_update(server, |server| server.configure(config, now)) }
    })
}

/// A connection was opened that comes from `ip` (ended by NUL) and speaks of replication. It may be told of as soon as it is
/// open, or with its first REPLCONF, PSYNC or SYNC. Connections of replicas are called as the caller likes.
///
/// QUORATE_ERR_DUPLICATE_REPLICA, QUORATE_ERR_TOO_MANY_REPLICAS.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_accept(
    server: *mut quorate_replication_server,
    replica: u64,
    ip: *const c_char,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let ip = unsafe { read(ip) }?;
        // SAFETY: the caller's contract, as the header says it.
        unsafe { try_update(server, |server| server.accept(replica, ip, now)) }
    })
}

/// A command came on a replica's connection: `count` arguments at `args`, as quorate_resp_request_decoder_poll gives them. PING,
/// REPLCONF, PSYNC and SYNC are answered here; who may use them, and every other command, is the server's matter.
///
/// Pass no arguments when bytes came that hold no command. A replica sends empty lines while it loads a snapshot, and would time out.
///
/// QUORATE_ERR_UNKNOWN_REPLICA, QUORATE_ERR_NOT_REPLICATION.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_request(
    server: *mut quorate_replication_server,
    replica: u64,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let args = unsafe { checked(args, count) }?;
        let args: Vec<&[u8]> = args.iter().map(AsRef::as_ref).collect();
        // SAFETY: the caller's contract, as the header says it.
        unsafe { try_update(server, |server| server.request(replica, &args, now)) }
    })
}

/// FAILOVER [TO host port [FORCE]] [TIMEOUT ms] or FAILOVER ABORT, its name included: the primary changes places with a replica that has
/// everything. Hold writes back while quorate_replication_server_is_failing_over says so. QUORATE_ERR_FAILOVER_REFUSED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_failover(
    server: *mut quorate_replication_server,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let args: Vec<&[u8]> = checked(args, count)?.iter().map(AsRef::as_ref).collect();
        try_update(server, |server| server.failover(&args, now))
    })
}

/// A replica's connection closed. QUORATE_ERR_UNKNOWN_REPLICA.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_replica_closed(
    server: *mut quorate_replication_server,
    replica: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(server, |server| server.replica_closed(replica, now)) })
}

/// The data is frozen as QUORATE_REPLICATION_OUTPUT_TAKE_SNAPSHOT asked, or could not be, if `ok` is 0.
/// QUORATE_ERR_NO_SNAPSHOT_WANTED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_snapshot_taken(
    server: *mut quorate_replication_server,
    ok: u8,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(server, |server| server.snapshot_taken(ok != 0, now)) })
}

/// The snapshot was sent to that replica, to its last byte, or could not be, if `ok` is 0. QUORATE_ERR_UNKNOWN_REPLICA,
/// QUORATE_ERR_NOT_SENDING.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_snapshot_sent(
    server: *mut quorate_replication_server,
    replica: u64,
    ok: u8,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(server, |server| server.snapshot_sent(replica, ok != 0, now)) })
}

/// WAIT of a client whose last write ended at `offset`, as quorate_replication_server_write said (0 if it wrote nothing).
/// QUORATE_REPLICATION_OUTPUT_WAITED answers: at once if enough replicas have it, or when they do, or after `timeout`
/// milliseconds (0 is never). A replica that has the write need not be the one that is promoted: the answer is no promise.
///
/// QUORATE_ERR_WAIT_ON_REPLICA, QUORATE_ERR_DUPLICATE_WAIT.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_wait(
    server: *mut quorate_replication_server,
    client: u64,
    offset: u64,
    replicas: u64,
    timeout: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(server, |server| server.wait(client, offset, replicas, timeout, now)) })
}

/// The client that waited is gone. QUORATE_ERR_UNKNOWN_WAIT.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_cancel_wait(
    server: *mut quorate_replication_server,
    client: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(server, |server| server.cancel_wait(client)) })
}

/// The connection to the primary is open. QUORATE_ERR_STALE_ATTEMPT for one that is over, which is to be ignored.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_connected(
    server: *mut quorate_replication_server,
    attempt: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(server, |server| server.connected(attempt, now)) })
}

/// The connection to the primary could not be opened, or closed. QUORATE_ERR_STALE_ATTEMPT.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_closed(
    server: *mut quorate_replication_server,
    attempt: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(server, |server| server.closed(attempt, now)) })
}

/// `len` bytes came from the primary, in whatever pieces. What cannot be read ends the connection
/// (QUORATE_REPLICATION_OUTPUT_DISCONNECT), and another attempt follows: that is no error of the caller's.
/// QUORATE_ERR_STALE_ATTEMPT.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_received(
    server: *mut quorate_replication_server,
    attempt: u64,
    data: *const u8,
    len: usize,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let bytes = unsafe { slice(data, len) }?;
        // SAFETY: the caller's contract, as the header says it.
        unsafe { try_update(server, |server| server.received(attempt, bytes, now)) }
    })
}

/// The snapshot is loaded as QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT asked, or could not be, if `ok` is 0: then there is no
/// data, and everything begins again. QUORATE_ERR_NOT_LOADING.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_snapshot_loaded(
    server: *mut quorate_replication_server,
    ok: u8,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(server, |server| server.snapshot_loaded(ok != 0, now)) })
}

/// REPLICAOF: from now on the server replicates from the one at `host` (ended by NUL) and `port`. QUORATE_NOTHING if it does
/// already.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_replicate_from(
    server: *mut quorate_replication_server,
    host: *const c_char,
    port: u16,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it, for both.
        let (owner, host) = unsafe { (quorate_replication_server::get_mut(server)?, read(host)?) };
        let changed = owner.machine_mut().inner.replicate_from(host, port, now);
        Ok(if changed { QUORATE_OK } else { QUORATE_NOTHING })
    })
}

/// REPLICAOF NO ONE. The history gets another name, and remembers the old one up to here. Replicas are disconnected, so that they
/// come back and learn of it. QUORATE_NOTHING for a primary.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_promote(
    server: *mut quorate_replication_server,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let owner = unsafe { quorate_replication_server::get_mut(server) }?;
        let changed = owner.machine_mut().inner.promote(now);
        Ok(if changed { QUORATE_OK } else { QUORATE_NOTHING })
    })
}

/// Asks whether a client's command of that quorate_replication_access is let through, without telling of it to anybody.
///
/// QUORATE_ERR_NO_REPLICAS, QUORATE_ERR_READ_ONLY or QUORATE_ERR_MASTER_DOWN if not; quorate_replication_server_error has what the
/// server answers then.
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
        // SAFETY: the caller's contract, as the header says it.
        unsafe { try_update(server, |server| server.check(access).map_err(Error::Refused)) }
    })
}

/// A client's write, `count` arguments at `args`, is to be executed in that database: sends it to the replicas. `offset`,
/// unless it is NULL, becomes the offset behind it, which is what the client waits for with quorate_replication_server_wait. Of
/// a replica that is not read-only the write stays its own. While no replica ever came, no offset is counted.
///
/// QUORATE_ERR_NO_REPLICAS, QUORATE_ERR_READ_ONLY or QUORATE_ERR_MASTER_DOWN: the write must not be executed then;
/// quorate_replication_server_error has what the server answers, such as "NOREPLICAS Not enough good replicas to write.".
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
        // SAFETY: the caller's contract, as the header says it.
        let args = unsafe { checked(args, count) }?;
        let args: Vec<&[u8]> = args.iter().map(AsRef::as_ref).collect();
        // SAFETY: the caller's contract.
        let behind = unsafe { call(server, |server| server.write(database, &args, now)) }?;
        if !offset.is_null() {
            // SAFETY: the caller's contract.
            unsafe { put(offset, behind) }?;
        }
        Ok(QUORATE_OK)
    })
}

/// Sends a command to the replicas that is no write, so that no rule refuses it: PUBLISH, or what expires. `offset`, unless it is
/// NULL, becomes the offset behind it.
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
        // SAFETY: the caller's contract, as the header says it.
        let (owner, args) = unsafe { (quorate_replication_server::get_mut(server)?, checked(args, count)?) };
        let args: Vec<&[u8]> = args.iter().map(AsRef::as_ref).collect();
        let behind = owner.machine_mut().inner.propagate(database, &args, now);
        if !offset.is_null() {
            // SAFETY: the caller's contract.
            unsafe { put(offset, behind) }?;
        }
        Ok(QUORATE_OK)
    })
}

/// Sets the database in which the primary's stream goes on, from a snapshot's repl-stream-db. Call it before
/// quorate_replication_server_snapshot_loaded, or after quorate_replication_server_restore.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_set_stream_database(
    server: *mut quorate_replication_server,
    database: u32,
) -> quorate_status {
    // SAFETY: the handle is NULL or live, as the header requires.
    boundary::status(|| unsafe { update(server, |server| server.set_stream_database(database)) })
}
