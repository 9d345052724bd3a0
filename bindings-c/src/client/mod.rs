//! A client of Redis or Valkey without its sockets: of one server, of the master that sentinels name, or of a cluster.

pub mod output;

use core::ffi::{CStr, c_char};
use std::hash::{BuildHasher, RandomState};

use quorate::client::{Channels, Client, Config, Error, UrlError};

use self::output::{Polled, quorate_client_output};
use crate::boundary;
use crate::bytes::{checked, quorate_bytes, slice};
use crate::error::*;
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, coded, machine, make, query, submit, try_update, update, write_answer, write_view};
use crate::resp::command::{quorate_resp_command, words};
use crate::text::{read, read_optional};

coded!(Error, UrlError);

/// A client of Redis or Valkey without its sockets: greeting, pipelines, deadlines, failovers, and what a lost connection means.
///
/// Give it commands, do what its outputs say, and tell it what its connections do. Call quorate_client_tick at quorate_client_next_tick. Times
/// are milliseconds of any clock that does not go back.
///
///     quorate_client_new("redis://10.0.0.1", &client, NULL, 0);
///     quorate_client_submit(client, args, count, now, &request);             // 1. a command
///     while (quorate_client_poll(client, &output) == QUORATE_OK) {           // 2. do what it says
///         switch (output.kind) {
///         case QUORATE_CLIENT_CONNECT:                                       // 3. and tell it what came of it
///             open_to(output.as.connect.link, &output.as.connect.address);   //    quorate_client_connected, quorate_client_closed
///             break;
///         case QUORATE_CLIENT_SEND:
///             write_to(output.as.send.link, &output.as.send.wire);           //    quorate_client_received
///             break;
///         case QUORATE_CLIENT_DONE:
///             take(output.as.done.request, &output.as.done.reply);
///             break;
///         default:
///             break;
///         }
///     }
///
/// examples/poll.c does so with poll(2), and examples/uv.c with libuv. A refused input changes nothing. Inputs are copied.
pub struct quorate_client(Machine<Client, Polled>);
machine!(quorate_client(Client, Polled), b"Qclient\x01");
lifecycle!(quorate_client: free, error_code, error);

// ---- a client's life

/// Makes a client, which connects when there is something to do. Free it with quorate_client_free.
///
/// `url` is redis://user:password@host:port/database, redis-sentinel://host,host?master=NAME or redis-cluster://host,host; with rediss it is
/// TLS. Options stand behind the `?`, with `&` between them: db, client_name, timeout_ms, connect_timeout_ms, cache_mb, reads (primary,
/// replica, any or zone:NAME), sentinel_username, sentinel_password, and the others in the manual.
///
/// QUORATE_ERR_INVALID_URL; the reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_new(
    url: *const c_char,
    client: *mut *mut quorate_client,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        make(client, (error, cap), || {
            // The process's id is mixed in because a forked child inherits the hasher's keys.
            let random = RandomState::new().hash_one(std::process::id());
            Ok(Config::from_url(read(url)?).map(|config| Client::new(config.for_driver(random))))
        })
    })
}

/// The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_poll(
    client: *mut quorate_client,
    output: *mut quorate_client_output,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_view(client, output, |client, polled| {
            client.poll().map(|next| polled.keep(&next))
        })
    })
}

// ---- commands

/// Takes a command of `count` arguments at `args`, the first of which is its name. `request`, unless it is NULL, becomes the number that its
/// QUORATE_CLIENT_DONE or QUORATE_CLIENT_FAILED will have.
///
/// QUORATE_ERR_INVALID_ARGUMENT without a name. QUORATE_ERR_CHANGES_CONNECTION for one that changes the connection that it goes over, which
/// others share. QUORATE_ERR_FULL if very much waits already. In a cluster also as quorate_cluster_router_submit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_submit(
    client: *mut quorate_client,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let args = checked(args, count)?;
        submit(client, request, |client| client.submit(args, now))
    })
}

/// Takes `count` commands that are wanted together, all or none. `first`, unless it is NULL, becomes the number of the first; each of the others has
/// the next. Errors as of quorate_client_submit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_submit_all(
    client: *mut quorate_client,
    commands: *const quorate_resp_command,
    count: usize,
    now: u64,
    first: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let commands = words(commands, count)?;
        submit(client, first, |client| {
            client.submit_all(&commands, now).map(|requests| requests.start)
        })
    })
}

/// Takes the `count` commands of a transaction, without MULTI and EXEC. The reply is that of EXEC. Errors as of quorate_client_submit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_submit_transaction(
    client: *mut quorate_client,
    commands: *const quorate_resp_command,
    count: usize,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let commands = words(commands, count)?;
        submit(client, request, |client| client.submit_transaction(&commands, now))
    })
}

/// Subscribes to a channel, if `kind` is 1 to those that the name matches, or if it is 2 to one that a cluster keeps apart by its slot. Its QUORATE_CLIENT_DONE says that it has begun; what is
/// published comes as QUORATE_CLIENT_MESSAGE. It goes on over the next connection when one is lost.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_subscribe(
    client: *mut quorate_client,
    name: quorate_bytes,
    kind: u8,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (name, channels) = (slice(name.data, name.len)?, channels(kind)?);
        submit(client, request, |client| {
            Ok::<_, Error>(client.subscribe(channels, name, now))
        })
    })
}

/// Returns QUORATE_OK, or why a subscription cannot resume; quorate_client_error then has the text. Ask after each
/// QUORATE_CLIENT_INTERRUPTED. The client keeps trying. `name` and `kind` are as for quorate_client_subscribe.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_subscription_status(
    client: *mut quorate_client,
    name: quorate_bytes,
    kind: u8,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (name, channels) = (slice(name.data, name.len)?, channels(kind)?);
        try_update(client, |client| {
            client.subscription_error(channels, name).cloned().map_or(Ok(()), Err)
        })
    })
}

/// Ends a subscription. Its QUORATE_CLIENT_DONE says that it has ended.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_unsubscribe(
    client: *mut quorate_client,
    name: quorate_bytes,
    kind: u8,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (name, channels) = (slice(name.data, name.len)?, channels(kind)?);
        submit(client, request, |client| {
            Ok::<_, Error>(client.unsubscribe(channels, name, now))
        })
    })
}

fn channels(kind: u8) -> Result<Channels, quorate_status> {
    match kind {
        0 => Ok(Channels::Named),
        1 => Ok(Channels::Matching),
        2 => Ok(Channels::Sharded),
        _ => Err(QUORATE_ERR_INVALID_ARGUMENT),
    }
}

/// Nobody waits for a request any more: it has no output. What was not sent yet never is. QUORATE_ERR_UNKNOWN_REQUEST for one that is over.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_cancel(client: *mut quorate_client, request: u64, now: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(client, |client| client.cancel(request, now)) })
}

/// Who logs in, and with what, has changed: all connections that stand are told so, and those to come. `username` may be NULL. Tokens that run
/// out are renewed by this in time.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_login(
    client: *mut quorate_client,
    username: *const c_char,
    password: *const c_char,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (username, password) = (read_optional(username)?, read(password)?);
        update(client, |client| client.login(username, password, now))
    })
}

// ---- sessions

/// Begins a session: what is submitted in it goes over a connection that nobody shares. If that is lost, so is what was watched: the session takes
/// nothing more, and the caller begins another.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_session(client: *mut quorate_client, session: *mut u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_view(client, session, |client, _| Some(client.session())) })
}

/// Takes a command of a session. WATCH, UNWATCH, MULTI, EXEC and DISCARD are taken, too, and so is MONITOR, behind whose QUORATE_CLIENT_DONE
/// come QUORATE_CLIENT_MONITORED until the session ends.
///
/// QUORATE_ERR_UNKNOWN_SESSION, QUORATE_ERR_SESSION_LOST; else as of quorate_client_submit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_submit_in(
    client: *mut quorate_client,
    session: u64,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let args = checked(args, count)?;
        submit(client, request, |client| client.submit_in(session, args, now))
    })
}

/// Ends a session. What was watched is forgotten, and what has no reply yet gets none. QUORATE_ERR_UNKNOWN_SESSION.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_end_session(
    client: *mut quorate_client,
    session: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(client, |client| client.end_session(session, now)) })
}

// ---- connections and the clock

/// A connection stands. QUORATE_ERR_UNKNOWN_LINK if the client has closed it meanwhile.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_connected(client: *mut quorate_client, link: u64, now: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(client, |client| client.connected(link, now)) })
}

/// `len` bytes came over a connection. QUORATE_ERR_UNKNOWN_LINK.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_received(
    client: *mut quorate_client,
    link: u64,
    data: *const u8,
    len: usize,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let data = slice(data, len)?;
        try_update(client, |client| client.received(link, data, now))
    })
}

/// A connection could not be made, or is gone. QUORATE_ERR_UNKNOWN_LINK.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_closed(client: *mut quorate_client, link: u64, now: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { try_update(client, |client| client.closed(link, now)) })
}

/// As quorate_client_closed. The messages of failed commands repeat `cause`, such as the text of strerror or of TLS. It is copied, and may be NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_closed_with_cause(
    client: *mut quorate_client,
    link: u64,
    cause: *const c_char,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        // The system's messages are in the locale's encoding.
        let cause = if cause.is_null() { c"" } else { CStr::from_ptr(cause) };
        try_update(client, |client| {
            client.closed_with_cause(link, &cause.to_string_lossy(), now)
        })
    })
}

/// The clock reads `now`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_tick(client: *mut quorate_client, now: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(client, |client| client.tick(now)) })
}

// ---- questions

/// When quorate_client_tick has something to do next. QUORATE_NOTHING, and `at` is left alone, while nothing waits.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_next_tick(client: *const quorate_client, at: *mut u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_answer(client, at, Client::next_tick_ms) })
}

/// How many bytes of commands wait for their replies. 0 on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_waiting(client: *const quorate_client) -> usize {
    // SAFETY: the caller's contract, as the header says it.
    boundary::guard(|| unsafe { query(client, Client::waiting) })
}
