//! The sentinel.

use core::ffi::c_char;
use std::ffi::CString;

use quorate::sentinel::{Error, Framed, ScriptExit, Sentinel};

use super::config::{quorate_sentinel_address, quorate_sentinel_config, read_lines};
use super::output::{Polled, quorate_sentinel_output};
use crate::boundary;
use crate::bytes::{checked, quorate_bytes, required, slice};
use crate::error::*;
use crate::handle::{Handle, put_list};
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, MachineHandle, coded, machine, make, query, try_update, update, write_view};
use crate::resp::decoder::quorate_resp_decoder;
use crate::resp::reply::{one_reply, one_value};
use crate::resp::value::quorate_resp_value;
use crate::text::{Texts, c_text, read, read_optional};

/// A Redis Sentinel that can replace a redis-sentinel process among real ones, with the same events as Redis 7.0.
///
/// It does no IO. Each `now` is in milliseconds of any clock; a jump is detected, and triggers TILT mode. Randomness
/// comes from a seed. Pass in each input, then carry out the outputs in order. Outputs that depend on a durable change,
/// such as a vote, are held back until quorate_sentinel_persisted. The same inputs give the same outputs on every
/// platform.
///
///     quorate_sentinel_master_config master;
///     quorate_sentinel_config config;
///     quorate_sentinel *sentinel;
///     quorate_sentinel_output output;
///     quorate_sentinel_master_config_init(&master, "mymaster", "127.0.0.1", 6379, 2);
///     quorate_sentinel_config_init(&config, "0123456789012345678901234567890123456789", 42);
///     config.masters = &master;
///     config.master_count = 1;
///     quorate_sentinel_new(&config, NULL, 0, now, &sentinel, NULL, 0);      // 1. create it, with any persisted lines
///     quorate_sentinel_tick(sentinel, now);                                 // 2. pass inputs
///     while (quorate_sentinel_poll(sentinel, &output) == QUORATE_OK) {      // 3. handle outputs
///         switch (output.kind) {
///         case QUORATE_SENTINEL_OUTPUT_CONNECT:
///             open_connection(output.as.connect.link, &output.as.connect.address);
///             break;
///         case QUORATE_SENTINEL_OUTPUT_SEND:
///             write_to(output.as.send.link, &output.as.send.wire);
///             break;
///         case QUORATE_SENTINEL_OUTPUT_PERSIST:
///             write_to_disk(output.as.persist.lines, output.as.persist.count);
///             quorate_sentinel_persisted(sentinel, output.as.persist.ticket);
///             break;
///         default:
///             break;
///         }
///     }
///
/// A link is the ID of an outgoing connection, and is never reused. Late input for a link that the sentinel has closed
/// returns QUORATE_ERR_UNKNOWN_LINK, which is harmless. A rejected input changes nothing. Inputs are copied as needed.
/// A view is valid until the function that returned it is called again on the same sentinel, or the sentinel is freed.
///
/// A saved state includes an unacknowledged write and partly received replies. After a crash, do not restore one: pass
/// the persisted lines to quorate_sentinel_new.
pub struct quorate_sentinel(Machine<Framed<Sentinel>, Views>);
machine!(quorate_sentinel(Framed<Sentinel>, Views), b"Qsentin\x01");
lifecycle!(quorate_sentinel: free, clone, state, from_state, state_hash, error_code, error);
coded!(Error);

/// The storage behind the views that a sentinel returns.
#[derive(Default)]
pub(crate) struct Views {
    polled: Polled,
    id: CString,
    address: Texts,
    status: CString,
    line_texts: Texts,
    lines: Vec<*const c_char>,
}

/// {@core sentinel::ScriptExit}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_script_exit {
    /// A normal exit. The exit code 0 is success, 1 requests a retry, and any other code fails without a retry.
    QUORATE_SENTINEL_SCRIPT_CODE = 0,
    /// Termination by a signal. The script is retried.
    QUORATE_SENTINEL_SCRIPT_SIGNAL = 1,
    QUORATE_SENTINEL_SCRIPT_NOT_STARTED = 2,
}

// ---- construction

/// {@core sentinel::Sentinel::new}
///
/// `lines` has `count` NUL-terminated strings. `now` is in milliseconds. All arguments are copied. Writes the handle to
/// `sentinel`; free it with quorate_sentinel_free.
///
/// Returns QUORATE_ERR_INVALID_CONFIG for an invalid setting, or QUORATE_ERR_INVALID_LINE for an invalid line. Unless
/// `error` is NULL, the reason is then written to its `cap` bytes, NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT
/// for a string that is not UTF-8, or an unknown enum value.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_new(
    config: *const quorate_sentinel_config,
    lines: *const *const c_char,
    count: usize,
    now: i64,
    sentinel: *mut *mut quorate_sentinel,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `config` is NULL or readable with valid pointers, `lines` has `count` C strings,
    // `sentinel` is NULL or writable, and `error` is NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(sentinel, (error, cap), || {
            Ok(Sentinel::new(required(config)?.to_core()?, &read_lines(lines, count)?, now).map(Framed::new))
        })
    })
}

// ---- outputs

/// Writes the next output to `output`. Its views are valid until the next poll, or until the sentinel is freed.
///
/// Returns QUORATE_NOTHING if there is none, or if a write must be acknowledged first. `output` is then unchanged, and
/// the views of the previous output stay valid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_poll(
    sentinel: *mut quorate_sentinel,
    output: *mut quorate_sentinel_output,
) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(sentinel, output, |sentinel, views| {
            sentinel
                .poll_encoded()
                .map(|(next, reply)| views.polled.keep(next, reply))
        })
    })
}

// ---- inputs

/// {@core sentinel::Sentinel::tick}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_tick(sentinel: *mut quorate_sentinel, now: i64) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle.
    boundary::status(|| unsafe { update(sentinel, |sentinel| sentinel.tick(now)) })
}

/// {@core sentinel::Sentinel::connected}
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if the connection has been closed in the meantime.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_connected(sentinel: *mut quorate_sentinel, link: u64) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(sentinel, |sentinel| sentinel.connected(link)) })
}

/// {@core sentinel::Sentinel::disconnected}
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if the connection has been closed in the meantime.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_disconnected(sentinel: *mut quorate_sentinel, link: u64) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(sentinel, |sentinel| sentinel.disconnected(link)) })
}

/// {@core sentinel::Sentinel::reply} `value` comes from `decoder`. `now` is in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if the link is not open, QUORATE_ERR_UNEXPECTED_REPLY if it has no pending command,
/// or QUORATE_ERR_STALE if `value` is not from the decoder's latest poll.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_reply(
    sentinel: *mut quorate_sentinel,
    link: u64,
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle, and `value` is NULL or readable.
        let value = unsafe { one_value(decoder, value) }?;
        // SAFETY: the header requires that `sentinel` is NULL or a live handle.
        unsafe { try_update(sentinel, |sentinel| sentinel.reply(link, &value, now)) }
    })
}

/// Processes one RESP-encoded reply or message, the `len` bytes at `data`, received on `link`. `now` is in
/// milliseconds.
///
/// Returns the decoder's error if the bytes are not RESP, and QUORATE_ERR_INVALID_ARGUMENT if they are not exactly one
/// reply. Other errors are those of quorate_sentinel_reply.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_reply_bytes(
    sentinel: *mut quorate_sentinel,
    link: u64,
    data: *const u8,
    len: usize,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `data` has `len` readable bytes.
        let value = one_reply(unsafe { slice(data, len) }?)?;
        // SAFETY: the header requires that `sentinel` is NULL or a live handle.
        unsafe { try_update(sentinel, |sentinel| sentinel.reply(link, &value, now)) }
    })
}

/// Processes the `len` bytes at `data`, received on `link`. Use this instead of decoding replies yourself. The bytes
/// may arrive in chunks of any size; a partial reply is kept, and is part of the saved state. `now` is in milliseconds.
///
/// Returns the decoder's error if the bytes are not RESP, and otherwise the errors of quorate_sentinel_reply. After any
/// error but QUORATE_ERR_UNKNOWN_LINK, close the connection and call quorate_sentinel_disconnected.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_received(
    sentinel: *mut quorate_sentinel,
    link: u64,
    data: *const u8,
    len: usize,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `data` has `len` readable bytes.
        let bytes = unsafe { slice(data, len) }?;
        // SAFETY: the header requires that `sentinel` is NULL or a live handle.
        unsafe { try_update(sentinel, |sentinel| sentinel.received(link, bytes, now)) }
    })
}

/// {@core sentinel::Sentinel::message} This is for drivers that decode such messages themselves. The payload is the
/// `len` bytes at `data`. `now` is in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if the link is not open.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_message(
    sentinel: *mut quorate_sentinel,
    link: u64,
    data: *const u8,
    len: usize,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `data` has `len` readable bytes.
        let payload = unsafe { slice(data, len) }?;
        // SAFETY: the header requires that `sentinel` is NULL or a live handle.
        unsafe { try_update(sentinel, |sentinel| sentinel.message(link, payload, now)) }
    })
}

/// {@core sentinel::Sentinel::accepted} `address` is NUL-terminated. `now` is in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_accepted(
    sentinel: *mut quorate_sentinel,
    client: u64,
    address: *const c_char,
    now: i64,
) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle, and `address` is NULL or NUL-terminated.
    boundary::status(|| unsafe {
        let address = read(address)?;
        update(sentinel, |sentinel| sentinel.accepted(client, address, now))
    })
}

/// {@core sentinel::Sentinel::script_missing} `path` is NUL-terminated.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_script_missing(
    sentinel: *mut quorate_sentinel,
    path: *const c_char,
) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle, and `path` is NULL or NUL-terminated.
    boundary::status(|| unsafe {
        let path = read(path)?;
        update(sentinel, |sentinel| sentinel.script_missing(path))
    })
}

/// Reports the CPU time that the process has used, in microseconds. `INFO` has a `cpu` section only after this call.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_cpu_used(
    sentinel: *mut quorate_sentinel,
    user_us: u64,
    system_us: u64,
) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle.
    boundary::status(|| unsafe { update(sentinel, |sentinel| sentinel.cpu_used(user_us, system_us)) })
}

/// {@core sentinel::Sentinel::command} The client may be another sentinel. The caller chooses the ID `client`. `args`
/// has `count` arguments, starting with the command's name, as quorate_resp_request_decoder_poll returns them. `now` is
/// in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_command(
    sentinel: *mut quorate_sentinel,
    client: u64,
    args: *const quorate_bytes,
    count: usize,
    now: i64,
) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle, and `args` has `count` readable views.
    boundary::status(|| unsafe {
        let args: Vec<&[u8]> = checked(args, count)?.iter().map(AsRef::as_ref).collect();
        update(sentinel, |sentinel| sentinel.command(client, &args, now))
    })
}

/// {@core sentinel::Sentinel::client_closed}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_client_closed(
    sentinel: *mut quorate_sentinel,
    client: u64,
) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle.
    boundary::status(|| unsafe { update(sentinel, |sentinel| sentinel.client_closed(client)) })
}

/// Reports the result of a QUORATE_SENTINEL_OUTPUT_RESOLVE. `ip` is the IP address of `host`, or NULL if the lookup
/// failed. `now` is in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_resolved(
    sentinel: *mut quorate_sentinel,
    host: *const c_char,
    ip: *const c_char,
    now: i64,
) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle, and `host` and `ip` are NULL or
    // NUL-terminated.
    boundary::status(|| unsafe {
        let (host, ip) = (read(host)?, read_optional(ip)?);
        update(sentinel, |sentinel| sentinel.resolved(host, ip, now))
    })
}

/// {@core sentinel::Sentinel::script_finished} `exit` is a quorate_sentinel_script_exit, and `number` is the exit code
/// or the signal. `now` is in milliseconds.
///
/// Returns QUORATE_ERR_UNKNOWN_SCRIPT if the script is not running.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_script_finished(
    sentinel: *mut quorate_sentinel,
    script: u64,
    exit: u32,
    number: u8,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        let exit = match exit {
            0 => ScriptExit::Code(number),
            1 => ScriptExit::Signal(number),
            2 => ScriptExit::NotStarted,
            _ => return Err(QUORATE_ERR_INVALID_ARGUMENT),
        };
        // SAFETY: the header requires that `sentinel` is NULL or a live handle.
        unsafe { try_update(sentinel, |sentinel| sentinel.script_finished(script, exit, now)) }
    })
}

/// {@core sentinel::Sentinel::persisted}
///
/// Returns QUORATE_ERR_UNKNOWN_TICKET if `ticket` is not that of the write in flight.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_persisted(sentinel: *mut quorate_sentinel, ticket: u64) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(sentinel, |sentinel| sentinel.persisted(ticket)) })
}

/// {@core sentinel::Sentinel::persist_failed}
///
/// Returns QUORATE_ERR_UNKNOWN_TICKET if `ticket` is not that of the write in flight.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_persist_failed(
    sentinel: *mut quorate_sentinel,
    ticket: u64,
) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(sentinel, |sentinel| sentinel.persist_failed(ticket)) })
}

// ---- queries

/// Returns the sentinel's NUL-terminated run ID, or NULL if the handle is NULL or invalid. The result is valid until
/// this function is called again on the handle, or the handle is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_id(sentinel: *mut quorate_sentinel) -> *const c_char {
    boundary::guard(|| {
        // SAFETY: the header requires that `sentinel` is NULL or a live handle.
        match unsafe { quorate_sentinel::get_mut(sentinel) }.map(MachineHandle::machine_mut) {
            Ok(Machine { inner, views, .. }) => {
                views.id = c_text(inner.id().into());
                views.id.as_ptr()
            }
            Err(_) => core::ptr::null(),
        }
    })
}

/// {@core sentinel::Sentinel::current_epoch} Returns 0 if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_current_epoch(sentinel: *const quorate_sentinel) -> u64 {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle.
    boundary::guard(|| unsafe { query(sentinel, |sentinel| sentinel.current_epoch()) })
}

/// {@core sentinel::Sentinel::in_tilt} Returns false if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_in_tilt(sentinel: *const quorate_sentinel) -> bool {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle.
    boundary::guard(|| unsafe { query(sentinel, |sentinel| sentinel.in_tilt()) })
}

/// {@core sentinel::Sentinel::tick_period} Returns 0 if the handle is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_tick_period(sentinel: *const quorate_sentinel) -> u32 {
    boundary::guard(|| {
        // SAFETY: the header requires that `sentinel` is NULL or a live handle.
        let period = unsafe { query(sentinel, |sentinel| sentinel.tick_period()) };
        u32::try_from(period).unwrap_or_default()
    })
}

/// Writes the address of the master `name` to `address`, like `SENTINEL GET-MASTER-ADDR-BY-NAME`. The result is valid
/// until this function is called again on the handle, or the handle is freed.
///
/// Returns QUORATE_NOTHING if that master is not monitored.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_master_address(
    sentinel: *mut quorate_sentinel,
    name: *const c_char,
    address: *mut quorate_sentinel_address,
) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle, `name` is NULL or NUL-terminated, and
    // `address` is NULL or writable.
    boundary::status(|| unsafe {
        let name = read(name)?;
        write_view(sentinel, address, |sentinel, views| {
            let found = sentinel.master_address(name)?;
            views.address.clear();
            Some(quorate_sentinel_address::of(found, &mut views.address))
        })
    })
}

/// Writes to `status` a description of the sentinel, as a NUL-terminated JSON object on one line. It has the run ID,
/// the epoch, the TILT state and each master with its replicas and sentinels, including flags, votes, epochs and
/// failover state. Times are on the caller's clock. The result is valid until this function is called again on the
/// handle, or the handle is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_status(
    sentinel: *mut quorate_sentinel,
    status: *mut *const c_char,
) -> quorate_status {
    // SAFETY: the header requires that `sentinel` is NULL or a live handle, and `status` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(sentinel, status, |sentinel, views| {
            views.status = c_text(crate::json::value(&sentinel.status()).to_string());
            Some(views.status.as_ptr())
        })
    })
}

/// Lists the state that must survive a restart, as NUL-terminated configuration lines. Writes the array to `lines` and
/// its length to `count`. The result is valid until this function is called again on the handle, or the handle is
/// freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_lines(
    sentinel: *mut quorate_sentinel,
    lines: *mut *const *const c_char,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `sentinel` is NULL or a live handle.
        let Machine { inner, views, .. } = unsafe { quorate_sentinel::get_mut(sentinel) }?.machine_mut();
        views.line_texts.clear();
        views.lines = views.line_texts.keep_all(&inner.lines());
        // SAFETY: the header requires that `lines` and `count` are NULL or writable.
        unsafe { put_list(lines, count, &views.lines) }
    })
}
