//! A Redis and Valkey client that does no IO, for a standalone server, Sentinel or a cluster.

pub mod large_values;
pub mod operations;
pub mod output;

use core::ffi::{CStr, c_char};
use core::mem::MaybeUninit;
use std::hash::{BuildHasher, RandomState};

use quorate::client::{Channels, Client, Config, Error, UrlError};

use self::output::{Polled, quorate_client_output};
use crate::boundary;
use crate::bytes::{checked, quorate_bytes, slice};
use crate::error::*;
use crate::handle::Handle;
use crate::lifecycle::lifecycle;
use crate::machine::{
    Machine, coded, machine, make, query, submit, try_update, update, views, write_answer, write_view,
};
use crate::resp::command::{quorate_resp_command, words};
use crate::text::{read, read_optional};

coded!(Error, UrlError);

/// A Redis and Valkey client that does no IO. It handles handshakes, pipelining, timeouts, failovers and reconnects.
///
/// Submit commands, carry out the outputs, and report the events of its connections. Call quorate_client_tick at the
/// time from quorate_client_next_tick. Every `now` is in milliseconds, on any monotonic clock.
///
///     quorate_client_new("redis://10.0.0.1", &client, NULL, 0);
///     quorate_client_submit(client, args, count, now, &request);             // 1. submit a command
///     while (quorate_client_poll(client, &output) == QUORATE_OK) {           // 2. carry out the outputs
///         switch (output.kind) {
///         case QUORATE_CLIENT_CONNECT:                                       // 3. report the results with
///             open_to(output.as.connect.link, &output.as.connect.address);   //    quorate_client_connected or _closed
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
/// examples/client/poll.c drives a client with poll(2), and examples/client/uv.c with libuv. Inputs are copied, and a rejected input
/// changes nothing. Freeing the client does not close its sockets: the caller does that.
pub struct quorate_client(Machine<Client, Polled>);
machine!(quorate_client(Client, Polled), b"Qclient\x01");
lifecycle!(quorate_client: free, error_code, error);

// ---- lifecycle

/// Creates a client, which connects when the first command is submitted. Free it with quorate_client_free.
///
/// `url` has one of these forms. For TLS, write `rediss` in place of `redis`.
///
///     redis://user:password@host:port/database
///     redis-sentinel://host,host?master=NAME
///     redis-cluster://host,host
///     unix://user:password@/path?db=NUMBER
///
/// Options follow the `?`, separated by `&`. They include db, client_name, timeout_ms, connect_timeout_ms, cache_mb,
/// reads (primary, replica, any or zone:NAME), sentinel_username and sentinel_password. The manual lists all of them.
///
/// Returns QUORATE_ERR_INVALID_URL if the URL is malformed or has an invalid option. Unless `error` is NULL, the reason
/// is then written to its `cap` bytes, NUL-terminated.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_new(
    url: *const c_char,
    client: *mut *mut quorate_client,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `url` is NULL or a C string, `client` is NULL or writable, and `error` is NULL
    // or has `cap` writable bytes.
    boundary::status(|| unsafe { make(client, (error, cap), || Ok(config_of(read(url)?).map(new_client))) })
}

/// Creates a client like quorate_client_new, which asks for its credentials with QUORATE_CLIENT_CREDENTIALS_NEEDED.
/// `url` must not have a password.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_new_with_provider(
    url: *const c_char,
    client: *mut *mut quorate_client,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `url` is NULL or a C string, `client` is NULL or writable, and `error` is NULL
    // or has `cap` writable bytes.
    boundary::status(|| unsafe {
        make(client, (error, cap), || {
            let config = config_of(read(url)?).and_then(Config::with_credential_provider);
            Ok(config.map(new_client))
        })
    })
}

fn config_of(url: &str) -> Result<Config, UrlError> {
    Config::from_url(url)?.with_tls(false, false)
}

fn new_client(config: Config) -> Client {
    // The process's id is mixed in because a forked child inherits the hasher's keys.
    Client::with_seed(config, RandomState::new().hash_one(std::process::id()))
}

/// Writes the client's next output to `output`. Call this after every input, until it returns QUORATE_NOTHING, which
/// leaves `output` unchanged.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_poll(
    client: *mut quorate_client,
    output: *mut quorate_client_output,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `client` is NULL or a live handle.
        let Machine { inner, views, .. } = &mut unsafe { quorate_client::get_mut(client) }?.0;
        // SAFETY: the header requires that `output` is NULL or writable.
        let output = unsafe { output.cast::<MaybeUninit<_>>().as_mut() }.ok_or(QUORATE_ERR_NULL)?;
        let Some(next) = &inner.poll() else {
            views.drained();
            return Ok(QUORATE_NOTHING);
        };
        views.write(next, output);
        Ok(QUORATE_OK)
    })
}

// ---- commands

/// Submits a command, given as `count` arguments that start with its name. Unless `request` is NULL, it receives the
/// request ID that the QUORATE_CLIENT_DONE or QUORATE_CLIENT_FAILED output will carry.
///
/// Returns QUORATE_ERR_INVALID_ARGUMENT if `count` is 0, QUORATE_ERR_CHANGES_CONNECTION if the command would change the
/// state of a shared connection, or QUORATE_ERR_FULL if too many bytes of commands are pending. In a cluster, it also
/// returns the errors of quorate_cluster_router_submit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_submit(
    client: *mut quorate_client,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, `args` has `count` readable views, and
    // `request` is NULL or writable.
    boundary::status(|| unsafe {
        let args = checked(args, count)?;
        submit(client, request, |client| client.submit(args, now))
    })
}

/// Submits a pipeline of `count` commands. Either all are accepted or none. Unless `first` is NULL, it receives the
/// request ID of the first command; the others have consecutive IDs.
///
/// Returns the same errors as quorate_client_submit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_submit_all(
    client: *mut quorate_client,
    commands: *const quorate_resp_command,
    count: usize,
    now: u64,
    first: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, `commands` has `count` readable commands, and
    // `first` is NULL or writable.
    boundary::status(|| unsafe {
        let commands = words(commands, count)?;
        submit(client, first, |client| {
            client.submit_all(&commands, now).map(|requests| requests.start)
        })
    })
}

/// Submits a transaction of `count` commands, given without MULTI and EXEC. Its reply is that of EXEC. Unless `request`
/// is NULL, it receives the request ID.
///
/// Returns the same errors as quorate_client_submit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_submit_transaction(
    client: *mut quorate_client,
    commands: *const quorate_resp_command,
    count: usize,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, `commands` has `count` readable commands, and
    // `request` is NULL or writable.
    boundary::status(|| unsafe {
        let commands = words(commands, count)?;
        submit(client, request, |client| client.submit_transaction(&commands, now))
    })
}

/// Submits an EVAL or EVAL_RO command, like quorate_client_submit. Only the script's hash is sent, unless the server
/// lacks the script. It runs at most once, but may be overtaken by later commands.
///
/// Returns QUORATE_ERR_INVALID_ARGUMENT for any other command, or an error of quorate_client_submit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_submit_script(
    client: *mut quorate_client,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, `args` has `count` readable views, and
    // `request` is NULL or writable.
    boundary::status(|| unsafe {
        let args = checked(args, count)?;
        submit(client, request, |client| client.submit_script(args, now))
    })
}

/// Subscribes to a channel or a pattern. `kind` is 0 for a channel (SUBSCRIBE), 1 for a pattern (PSUBSCRIBE) or 2 for a
/// shard channel (SSUBSCRIBE); other values give QUORATE_ERR_INVALID_ARGUMENT.
///
/// Unless `request` is NULL, it receives the ID of the request whose QUORATE_CLIENT_DONE confirms the subscription.
/// Messages arrive as QUORATE_CLIENT_MESSAGE. The client resubscribes after a reconnect.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_subscribe(
    client: *mut quorate_client,
    name: quorate_bytes,
    kind: u8,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, `name` is a readable view, and `request` is
    // NULL or writable.
    boundary::status(|| unsafe {
        let (name, channels) = (slice(name.data, name.len)?, channels(kind)?);
        submit(client, request, |client| {
            Ok::<_, Error>(client.subscribe(channels, name, now))
        })
    })
}

/// Returns the error that prevents a subscription from resuming, or QUORATE_OK. quorate_client_error then has its
/// message. Call this after each QUORATE_CLIENT_INTERRUPTED; the client keeps retrying in any case. `name` and `kind`
/// are as for quorate_client_subscribe.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_subscription_status(
    client: *mut quorate_client,
    name: quorate_bytes,
    kind: u8,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `name` is a readable view.
    boundary::status(|| unsafe {
        let (name, channels) = (slice(name.data, name.len)?, channels(kind)?);
        try_update(client, |client| {
            client.subscription_error(channels, name).cloned().map_or(Ok(()), Err)
        })
    })
}

/// Unsubscribes from a channel or a pattern. `name` and `kind` are as for quorate_client_subscribe. Unless `request` is
/// NULL, it receives the ID of the request whose QUORATE_CLIENT_DONE confirms this.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_unsubscribe(
    client: *mut quorate_client,
    name: quorate_bytes,
    kind: u8,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, `name` is a readable view, and `request` is
    // NULL or writable.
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

/// {@core client::Client::cancel}
///
/// Returns QUORATE_ERR_UNKNOWN_REQUEST if the request is unknown or already complete.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_cancel(client: *mut quorate_client, request: u64, now: u64) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe {
        try_update(client, |client| client.cancel(request, now))?;
        views(client)?.cancelled.push(request);
        Ok(QUORATE_OK)
    })
}

/// {@core client::Client::login}
///
/// `username` may be NULL. Call this to renew a token before it expires.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_login(
    client: *mut quorate_client,
    username: *const c_char,
    password: *const c_char,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `username` and `password` are NULL or C
    // strings.
    boundary::status(|| unsafe {
        let (username, password) = (read_optional(username)?, read(password)?);
        update(client, |client| client.login(username, password, now))
    })
}

// ---- sessions

/// Starts a session, whose commands use a dedicated connection, and writes its ID to `session`. If that connection is
/// lost, so are the watched keys: the session accepts no more commands, and the caller must start a new one. In a
/// cluster, a session is bound to the node that serves its first key.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_session(client: *mut quorate_client, session: *mut u64) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `session` is NULL or writable.
    boundary::status(|| unsafe { write_view(client, session, |client, _| Some(client.session())) })
}

/// Submits a command in a session, like quorate_client_submit. WATCH, UNWATCH, MULTI, EXEC and DISCARD are allowed
/// here. So is MONITOR, whose QUORATE_CLIENT_DONE is followed by QUORATE_CLIENT_MONITORED outputs until the session
/// ends.
///
/// Returns QUORATE_ERR_UNKNOWN_SESSION, QUORATE_ERR_SESSION_LOST, or an error of quorate_client_submit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_submit_in(
    client: *mut quorate_client,
    session: u64,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, `args` has `count` readable views, and
    // `request` is NULL or writable.
    boundary::status(|| unsafe {
        let args = checked(args, count)?;
        submit(client, request, |client| client.submit_in(session, args, now))
    })
}

/// {@core client::Client::end_session}
///
/// Returns QUORATE_ERR_UNKNOWN_SESSION if the session is unknown or has already ended.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_end_session(
    client: *mut quorate_client,
    session: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(client, |client| client.end_session(session, now)) })
}

// ---- connections and the clock

/// {@core client::Client::connected}
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if `link` is unknown, or the client has closed it in the meantime.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_connected(client: *mut quorate_client, link: u64, now: u64) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(client, |client| client.connected(link, now)) })
}

/// {@core client::Client::received}
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if `link` is unknown or closed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_received(
    client: *mut quorate_client,
    link: u64,
    data: *const u8,
    len: usize,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `data` has `len` readable bytes.
    boundary::status(|| unsafe {
        let data = slice(data, len)?;
        try_update(client, |client| client.received(link, data, now))
    })
}

/// {@core client::Client::closed}
///
/// Returns QUORATE_ERR_UNKNOWN_LINK if `link` is unknown or already closed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_closed(client: *mut quorate_client, link: u64, now: u64) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { try_update(client, |client| client.closed(link, now)) })
}

/// Reports a failed or closed connection like quorate_client_closed, with the reason. `cause` is a message such as that
/// of strerror or a TLS library, and appears in the errors of failed commands. It is copied, and may be NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_closed_with_cause(
    client: *mut quorate_client,
    link: u64,
    cause: *const c_char,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `cause` is NULL or a C string.
    boundary::status(|| unsafe {
        // The system's messages are in the locale's encoding.
        let cause = if cause.is_null() { c"" } else { CStr::from_ptr(cause) };
        try_update(client, |client| {
            client.closed_with_cause(link, &cause.to_string_lossy(), now)
        })
    })
}

/// Runs the timers that are due at `now`. Call this at the time from quorate_client_next_tick. Replies that were
/// already received do not time out.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_tick(client: *mut quorate_client, now: u64) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { update(client, |client| client.tick(now)) })
}

// ---- queries

/// Sets `at` to the time in milliseconds at which quorate_client_tick is next due. Any input may change it. Returns
/// QUORATE_NOTHING and leaves `at` unchanged if no timer is set.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_next_tick(client: *const quorate_client, at: *mut u64) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `at` is NULL or writable.
    boundary::status(|| unsafe { write_answer(client, at, Client::next_tick_ms) })
}

/// {@core client::Client::waiting}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_waiting(client: *const quorate_client) -> usize {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::guard(|| unsafe { query(client, Client::waiting) })
}
