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

/// A Redis Sentinel, which takes the seat of a redis-sentinel process among real ones, event for event as Redis 7.0 does.
///
/// It does no IO: time comes in as milliseconds with each input (of any clock; one that jumps is noticed, and leads to TILT),
/// randomness as a seed, and storage as "persist this" followed by "it is persisted". Tell it what happened; after each call, do
/// what its outputs say, in order. What follows a change that must be durable, such as a vote, is held back until
/// quorate_sentinel_persisted, so it cannot be sent too early. The same inputs give the same outputs everywhere.
///
///     quorate_sentinel_master_config master;
///     quorate_sentinel_config config;
///     quorate_sentinel *sentinel;
///     quorate_sentinel_output output;
///     quorate_sentinel_master_config_init(&master, "mymaster", "127.0.0.1", 6379, 2);
///     quorate_sentinel_config_init(&config, "0123456789012345678901234567890123456789", 42);
///     config.masters = &master;
///     config.master_count = 1;
///     quorate_sentinel_new(&config, NULL, 0, now, &sentinel, NULL, 0);      // 1. make it, of what was persisted
///     quorate_sentinel_tick(sentinel, now);                                 // 2. tell it what happened
///     while (quorate_sentinel_poll(sentinel, &output) == QUORATE_OK) {      // 3. do what it says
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
/// Links name connections, and are never used again. Late news of a link that the sentinel closed is QUORATE_ERR_UNKNOWN_LINK, and
/// is to be ignored. A refused input changes nothing. Inputs are copied where they are kept. What a function hands out is valid
/// until the same function is called again on that sentinel, or until it is freed.
pub struct quorate_sentinel(Machine<Framed<Sentinel>, Views>);
machine!(quorate_sentinel(Framed<Sentinel>, Views), b"Qsentin\x01");
lifecycle!(quorate_sentinel: free, clone, state, from_state, state_hash, error_code, error);
coded!(Error);

/// What the views of a sentinel point to.
#[derive(Default)]
pub(crate) struct Views {
    polled: Polled,
    id: CString,
    address: Texts,
    status: CString,
    line_texts: Texts,
    lines: Vec<*const c_char>,
}

/// How a script ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_script_exit {
    /// With a code: 0 is success, 1 asks for another try, anything else gives up.
    QUORATE_SENTINEL_SCRIPT_CODE = 0,
    /// By a signal. It is tried again.
    QUORATE_SENTINEL_SCRIPT_SIGNAL = 1,
    /// It could not be started. It is not tried again.
    QUORATE_SENTINEL_SCRIPT_NOT_STARTED = 2,
}

// ---- a sentinel's life

/// Makes a sentinel that monitors what the settings name and what `count` lines say: those of a configuration file, or those
/// that were persisted last. Where both know a master, what the lines say holds. It applies `sentinel`, `requirepass`, `user` and
/// `maxclients`; see quorate_sentinel_driver_directives for the others. Everything is copied. Free it with quorate_sentinel_free.
///
/// QUORATE_ERR_INVALID_CONFIG for a setting that is outside its range, QUORATE_ERR_INVALID_LINE for a line that cannot be read;
/// the reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL. QUORATE_ERR_INVALID_ARGUMENT for
/// text that is not UTF-8, or a number that is none of its enum.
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
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(sentinel, (error, cap), || {
            Ok(Sentinel::new(required(config)?.to_core()?, &read_lines(lines, count)?, now).map(Framed::new))
        })
    })
}

// ---- outputs

/// The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing, or when a write must be answered
/// first; the views of the output before stay valid then.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_poll(
    sentinel: *mut quorate_sentinel,
    output: *mut quorate_sentinel_output,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_view(sentinel, output, |sentinel, views| {
            sentinel
                .poll_encoded()
                .map(|(next, reply)| views.polled.keep(next, reply))
        })
    })
}

// ---- inputs

/// The clock reads `now`. To be called about every quorate_sentinel_tick_period milliseconds. Cost: linear in the instances,
/// and low for those for which nothing is due.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_tick(sentinel: *mut quorate_sentinel, now: i64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(sentinel, |sentinel| sentinel.tick(now)) })
}

/// The connection stands. QUORATE_ERR_UNKNOWN_LINK for one that was closed meanwhile.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_connected(sentinel: *mut quorate_sentinel, link: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(sentinel, |sentinel| sentinel.connected(link)) })
}

/// The connection is gone, or did not come about. QUORATE_ERR_UNKNOWN_LINK for one that was closed meanwhile.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_disconnected(sentinel: *mut quorate_sentinel, link: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(sentinel, |sentinel| sentinel.disconnected(link)) })
}

/// A reply came: a value that `decoder` gave out. Everything that comes over a link goes in here, messages of a subscription too.
///
/// QUORATE_ERR_UNKNOWN_LINK, QUORATE_ERR_UNEXPECTED_REPLY for one that no command waits for, QUORATE_ERR_STALE for a value that is
/// not of the decoder's latest poll.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_reply(
    sentinel: *mut quorate_sentinel,
    link: u64,
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let value = unsafe { one_value(decoder, value) }?;
        // SAFETY: the caller's contract.
        unsafe { try_update(sentinel, |sentinel| sentinel.reply(link, &value, now)) }
    })
}

/// The same for a reply as the `len` bytes of its wire form.
///
/// QUORATE_ERR_INVALID_ARGUMENT unless they are one whole reply, or why they cannot be read; else as quorate_sentinel_reply.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_reply_bytes(
    sentinel: *mut quorate_sentinel,
    link: u64,
    data: *const u8,
    len: usize,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let value = one_reply(unsafe { slice(data, len) }?)?;
        // SAFETY: the caller's contract.
        unsafe { try_update(sentinel, |sentinel| sentinel.reply(link, &value, now)) }
    })
}

/// Feeds the `len` bytes at `data` from a link, in pieces of any size, as an alternative to decoding replies yourself.
/// The bytes are copied. A partly received reply is kept, and is part of the saved state.
///
/// Returns the decoder's error if the bytes are not RESP, and otherwise the errors of quorate_sentinel_reply. After any error
/// but QUORATE_ERR_UNKNOWN_LINK, close the connection and call quorate_sentinel_disconnected.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_received(
    sentinel: *mut quorate_sentinel,
    link: u64,
    data: *const u8,
    len: usize,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: `data` is NULL or points to `len` readable bytes, as the header requires.
        let bytes = unsafe { slice(data, len) }?;
        // SAFETY: the handle is NULL or live, and no other thread uses it, as the header requires.
        unsafe { try_update(sentinel, |sentinel| sentinel.received(link, bytes, now)) }
    })
}

/// A message came over a subscription, for drivers that take them apart themselves: its `len` bytes. QUORATE_ERR_UNKNOWN_LINK.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_message(
    sentinel: *mut quorate_sentinel,
    link: u64,
    data: *const u8,
    len: usize,
    now: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let payload = unsafe { slice(data, len) }?;
        // SAFETY: the caller's contract.
        unsafe { try_update(sentinel, |sentinel| sentinel.message(link, payload, now)) }
    })
}

/// Reports a new client and its `host:port`, for CLIENT LIST, CLIENT KILL and maxclients. Without this, a client is known from its
/// first command.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_accepted(
    sentinel: *mut quorate_sentinel,
    client: u64,
    address: *const c_char,
    now: i64,
) -> quorate_status {
    // SAFETY: the handle is NULL or live, and texts end with NUL, as the header requires.
    boundary::status(|| unsafe {
        let address = read(address)?;
        update(sentinel, |sentinel| sentinel.accepted(client, address, now))
    })
}

/// Reports that one of the next command's quorate_sentinel_script_paths is no executable file. The command is then refused, as by Redis.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_script_missing(
    sentinel: *mut quorate_sentinel,
    path: *const c_char,
) -> quorate_status {
    // SAFETY: the handle is NULL or live, and texts end with NUL, as the header requires.
    boundary::status(|| unsafe {
        let path = read(path)?;
        update(sentinel, |sentinel| sentinel.script_missing(path))
    })
}

/// Reports the processor time that the process has used, in microseconds. INFO has the section `cpu` only after this.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_cpu_used(
    sentinel: *mut quorate_sentinel,
    user_us: u64,
    system_us: u64,
) -> quorate_status {
    // SAFETY: the handle is NULL or live, as the header requires.
    boundary::status(|| unsafe { update(sentinel, |sentinel| sentinel.cpu_used(user_us, system_us)) })
}

/// A client sent a command, be it another sentinel: `count` arguments at `args`, the first of which is its name, as
/// quorate_resp_request_decoder_poll gives them. QUORATE_SENTINEL_OUTPUT_REPLY answers. Clients are called as the caller likes.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_command(
    sentinel: *mut quorate_sentinel,
    client: u64,
    args: *const quorate_bytes,
    count: usize,
    now: i64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let args: Vec<&[u8]> = checked(args, count)?.iter().map(AsRef::as_ref).collect();
        update(sentinel, |sentinel| sentinel.command(client, &args, now))
    })
}

/// A client is gone.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_client_closed(
    sentinel: *mut quorate_sentinel,
    client: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(sentinel, |sentinel| sentinel.client_closed(client)) })
}

/// A name was looked up: its IP address, or NULL if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_resolved(
    sentinel: *mut quorate_sentinel,
    host: *const c_char,
    ip: *const c_char,
    now: i64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (host, ip) = (read(host)?, read_optional(ip)?);
        update(sentinel, |sentinel| sentinel.resolved(host, ip, now))
    })
}

/// A script ended as that quorate_sentinel_script_exit says; `number` is its exit code or signal. QUORATE_ERR_UNKNOWN_SCRIPT if it
/// does not run.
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
        // SAFETY: the caller's contract, as the header says it.
        unsafe { try_update(sentinel, |sentinel| sentinel.script_finished(script, exit, now)) }
    })
}

/// The lines of that ticket are durable. QUORATE_ERR_UNKNOWN_TICKET if it was not given out, or was answered already.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_persisted(sentinel: *mut quorate_sentinel, ticket: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(sentinel, |sentinel| sentinel.persisted(ticket)) })
}

/// Reports that the lines of a ticket could not be written. The next tick asks again. A command that has changed a setting gets an
/// error; votes keep waiting. QUORATE_ERR_UNKNOWN_TICKET.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_persist_failed(
    sentinel: *mut quorate_sentinel,
    ticket: u64,
) -> quorate_status {
    // SAFETY: the handle is NULL or live, as the header requires.
    boundary::status(|| unsafe { try_update(sentinel, |sentinel| sentinel.persist_failed(ticket)) })
}

// ---- questions

/// The run id, ended by NUL. NULL on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_id(sentinel: *mut quorate_sentinel) -> *const c_char {
    boundary::guard(|| {
        // SAFETY: the caller's contract, as the header says it.
        match unsafe { quorate_sentinel::get_mut(sentinel) }.map(MachineHandle::machine_mut) {
            Ok(Machine { inner, views, .. }) => {
                views.id = c_text(inner.id().into());
                views.id.as_ptr()
            }
            Err(_) => core::ptr::null(),
        }
    })
}

/// The epoch that all masters share. 0 on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_current_epoch(sentinel: *const quorate_sentinel) -> u64 {
    // SAFETY: the caller's contract, as the header says it.
    boundary::guard(|| unsafe { query(sentinel, |sentinel| sentinel.current_epoch()) })
}

/// Whether time is not believed at present, so that nothing is done. False on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_in_tilt(sentinel: *const quorate_sentinel) -> bool {
    // SAFETY: the caller's contract, as the header says it.
    boundary::guard(|| unsafe { query(sentinel, |sentinel| sentinel.in_tilt()) })
}

/// How long to wait for the next tick, in milliseconds: 52 to 100, drawn anew at each. 0 on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_tick_period(sentinel: *const quorate_sentinel) -> u32 {
    boundary::guard(|| {
        // SAFETY: the caller's contract, as the header says it.
        let period = unsafe { query(sentinel, |sentinel| sentinel.tick_period()) };
        u32::try_from(period).unwrap_or_default()
    })
}

/// Where the master of that name is, as SENTINEL GET-MASTER-ADDR-BY-NAME says it. QUORATE_NOTHING if none of that name is
/// monitored.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_master_address(
    sentinel: *mut quorate_sentinel,
    name: *const c_char,
    address: *mut quorate_sentinel_address,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let name = read(name)?;
        write_view(sentinel, address, |sentinel, views| {
            let found = sentinel.master_address(name)?;
            views.address.clear();
            Some(quorate_sentinel_address::of(found, &mut views.address))
        })
    })
}

/// All that the sentinel knows and believes, as a JSON object in one line, ended by NUL: its id, epoch and TILT, and the masters
/// with their replicas and sentinels, flags, votes, epochs, how far a failover is, and times as they came in.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_status(
    sentinel: *mut quorate_sentinel,
    status: *mut *const c_char,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_view(sentinel, status, |sentinel, views| {
            views.status = c_text(crate::json::value(&sentinel.status()).to_string());
            Some(views.status.as_ptr())
        })
    })
}

/// What would be persisted now: `count` lines, each ended by NUL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_lines(
    sentinel: *mut quorate_sentinel,
    lines: *mut *const *const c_char,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let Machine { inner, views, .. } = unsafe { quorate_sentinel::get_mut(sentinel) }?.machine_mut();
        views.line_texts.clear();
        views.lines = views.line_texts.keep_all(&inner.lines());
        // SAFETY: the caller's contract.
        unsafe { put_list(lines, count, &views.lines) }
    })
}

// ---- errors
