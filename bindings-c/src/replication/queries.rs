//! Queries of a replication server.

use core::ffi::c_char;

use quorate::replication::LinkState;
use serde_json::json;

use super::history::quorate_replication_history;
use super::server::quorate_replication_server;
use crate::boundary;
use crate::bytes::quorate_bytes;
use crate::error::*;
use crate::handle::{Handle, put};
use crate::machine::{MachineHandle, query, write_answer, write_view};
use crate::text::c_text;

/// {@core replication::LinkState}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_replication_link_state {
    QUORATE_REPLICATION_LINK_NONE = 0,
    QUORATE_REPLICATION_LINK_CONNECT = 1,
    QUORATE_REPLICATION_LINK_CONNECTING = 2,
    QUORATE_REPLICATION_LINK_PING = 3,
    QUORATE_REPLICATION_LINK_AUTH = 4,
    QUORATE_REPLICATION_LINK_PORT = 5,
    QUORATE_REPLICATION_LINK_IP = 6,
    QUORATE_REPLICATION_LINK_CAPA = 7,
    QUORATE_REPLICATION_LINK_PSYNC = 8,
    QUORATE_REPLICATION_LINK_TRANSFER = 9,
    QUORATE_REPLICATION_LINK_CONNECTED = 10,
}

use quorate_replication_link_state::*;

/// {@core replication::Server::is_primary} Returns false if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_is_primary(server: *const quorate_replication_server) -> bool {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::guard(|| unsafe { query(server, |server| server.is_primary()) })
}

/// Returns whether a `FAILOVER` is in progress, or false if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_is_failing_over(server: *const quorate_replication_server) -> bool {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::guard(|| unsafe { query(server, |server| server.is_failing_over()) })
}

/// {@core replication::Server::stream_database} Returns 0 if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_stream_database(server: *const quorate_replication_server) -> u32 {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::guard(|| unsafe { query(server, |server| server.stream_database()) })
}

/// {@core replication::Server::link_is_up} Returns false if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_link_is_up(server: *const quorate_replication_server) -> bool {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::guard(|| unsafe { query(server, |server| server.link_is_up()) })
}

/// {@core replication::Server::next_tick_ms} Returns 0 if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_next_tick(server: *const quorate_replication_server) -> u64 {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::guard(|| unsafe { query(server, |server| server.next_tick_ms()) })
}

/// {@core replication::Server::good_replicas} Returns 0 if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_good_replicas(server: *const quorate_replication_server) -> u64 {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::guard(|| unsafe { query(server, |server| server.good_replicas()) })
}

/// {@core replication::Server::count_acknowledged} Returns 0 if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_count_acknowledged(
    server: *const quorate_replication_server,
    offset: u64,
) -> u64 {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::guard(|| unsafe { query(server, |server| server.count_acknowledged(offset)) })
}

/// {@core replication::Server::link_attempt} Returns 0 if there is none, or if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_link_attempt(server: *const quorate_replication_server) -> u64 {
    // SAFETY: the header requires that `server` is NULL or a live handle.
    boundary::guard(|| unsafe { query(server, |server| server.link_attempt().unwrap_or(0)) })
}

/// Writes the state of the link to the primary to `state`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_link_state(
    server: *const quorate_replication_server,
    state: *mut quorate_replication_link_state,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle, and `state` is NULL or writable.
    boundary::status(|| unsafe {
        write_answer(server, state, |server| {
            Some(match server.link_state() {
                LinkState::None => QUORATE_REPLICATION_LINK_NONE,
                LinkState::Connect => QUORATE_REPLICATION_LINK_CONNECT,
                LinkState::Connecting => QUORATE_REPLICATION_LINK_CONNECTING,
                LinkState::Ping => QUORATE_REPLICATION_LINK_PING,
                LinkState::Auth => QUORATE_REPLICATION_LINK_AUTH,
                LinkState::Port => QUORATE_REPLICATION_LINK_PORT,
                LinkState::Ip => QUORATE_REPLICATION_LINK_IP,
                LinkState::Capa => QUORATE_REPLICATION_LINK_CAPA,
                LinkState::Psync => QUORATE_REPLICATION_LINK_PSYNC,
                LinkState::Transfer => QUORATE_REPLICATION_LINK_TRANSFER,
                LinkState::Connected => QUORATE_REPLICATION_LINK_CONNECTED,
            })
        })
    })
}

/// Writes to `seconds` the time since the link to the primary went down (`master_link_down_since_seconds`).
///
/// Returns QUORATE_NOTHING if the link is up, or has never been up.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_link_down(
    server: *const quorate_replication_server,
    seconds: *mut i64,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle, and `seconds` is NULL or writable.
    boundary::status(|| unsafe { write_answer(server, seconds, |server| server.link_down_s()) })
}

/// Writes the address of this replica's primary to `host` and `port`. The host is NUL-terminated. The result is valid
/// until this function is called again on the handle, or the handle is freed.
///
/// Returns QUORATE_NOTHING if this server is a primary.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_primary(
    server: *mut quorate_replication_server,
    host: *mut *const c_char,
    port: *mut u16,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `server` is NULL or a live handle.
        let server = unsafe { quorate_replication_server::get_mut(server) }?.machine_mut();
        if host.is_null() || port.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        let Some(primary) = server.inner.primary() else {
            return Ok(QUORATE_NOTHING);
        };
        server.views.host = c_text(primary.host.clone());
        // SAFETY: the header requires that `host` and `port` are NULL or writable.
        unsafe {
            put(port, primary.port)?;
            put(host, server.views.host.as_ptr())?;
        }
        Ok(QUORATE_OK)
    })
}

/// Writes the server's replication IDs and offset to `history`. Store its `id` and `offset` in each snapshot, for
/// quorate_replication_server_restore.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_history(
    server: *const quorate_replication_server,
    history: *mut quorate_replication_history,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle, and `history` is NULL or writable.
    boundary::status(|| unsafe {
        write_answer(server, history, |server| {
            Some(quorate_replication_history::of(server.history()))
        })
    })
}

/// Writes to `role` the encoded reply to `ROLE`, which is the same in RESP2 and RESP3. The result is valid until this
/// function is called again on the handle, or the handle is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_role(
    server: *mut quorate_replication_server,
    role: *mut quorate_bytes,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle, and `role` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(server, role, |server, views| {
            views.role = server.role().encode();
            Some(quorate_bytes::of(&views.role))
        })
    })
}

/// Writes to `info` the NUL-terminated text of `INFO replication`. Its `name:value` lines end in CR LF, and have the
/// names and order of Redis 7.0. The result is valid until this function is called again on the handle, or the handle
/// is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_info(
    server: *mut quorate_replication_server,
    info: *mut *const c_char,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle, and `info` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(server, info, |server, views| {
            views.info = c_text(server.info());
            Some(views.info.as_ptr())
        })
    })
}

/// Writes to `status` a description of the server for display, as a NUL-terminated JSON object on one line. The result
/// is valid until this function is called again on the handle, or the handle is freed.
///
/// The fields are `primary` ({"host","port"}, or null on a primary), `link_state`, `history`, `backlog`
/// ({"first","next","size"}, or null if there is none), `good_replicas`, and `replicas` with their addresses, states
/// and acknowledged offsets.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_server_status(
    server: *mut quorate_replication_server,
    status: *mut *const c_char,
) -> quorate_status {
    // SAFETY: the header requires that `server` is NULL or a live handle, and `status` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(server, status, |server, views| {
            let backlog = server
                .backlog()
                .map(|backlog| json!({"first": backlog.first(), "next": backlog.next(), "size": backlog.size()}));
            let replicas = server.replicas().map(|replica| {
            json!({
                "id": replica.id, "ip": replica.ip, "port": replica.port, "eof": replica.eof, "psync2": replica.psync2,
                "state": crate::json::value(&replica.state), "ack_offset": replica.ack_offset, "ack_s": replica.ack_s,
            })
        });
            let shown = json!({
                "primary": server.primary().map(crate::json::value),
                "link_state": crate::json::value(&server.link_state()),
                "history": crate::json::value(server.history()),
                "backlog": backlog,
                "good_replicas": server.good_replicas(),
                "replicas": replicas.collect::<Vec<_>>(),
            });
            views.status = c_text(shown.to_string());
            Some(views.status.as_ptr())
        })
    })
}
