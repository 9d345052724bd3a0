//! Operating a client: events, statistics, connect options, the credential provider and chosen nodes.

use core::ffi::c_char;

use quorate::client::{Event, EventKind, Level, Nodes, Stats};

use super::quorate_client;
use crate::boundary;
use crate::bytes::{checked, quorate_bytes};
use crate::error::*;
use crate::machine::{submit, update, write_answer, write_view};
use crate::text::{Texts, read, read_optional};

/// The log level of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_client_level {
    /// For quorate_client_set_event_level: no events.
    QUORATE_CLIENT_LEVEL_OFF = 0,
    /// Routine work, such as opening a connection or following a redirect.
    QUORATE_CLIENT_LEVEL_DEBUG = 1,
    /// A change in the deployment, or a recovery.
    QUORATE_CLIENT_LEVEL_INFO = 2,
    /// A failure.
    QUORATE_CLIENT_LEVEL_WARNING = 3,
}

use quorate_client_level::*;

const LEVELS: [(quorate_client_level, Option<Level>); 4] = [
    (QUORATE_CLIENT_LEVEL_OFF, None),
    (QUORATE_CLIENT_LEVEL_DEBUG, Some(Level::Debug)),
    (QUORATE_CLIENT_LEVEL_INFO, Some(Level::Info)),
    (QUORATE_CLIENT_LEVEL_WARNING, Some(Level::Warning)),
];

/// {@members client::EventKind} What a quorate_client_event reports. Each kind lists the members that it sets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_client_event_kind {
    /// A kind that this version of the header does not know. Its `message` is set.
    QUORATE_CLIENT_EVENT_UNLISTED = 0,
    QUORATE_CLIENT_EVENT_CONNECT = 1,
    QUORATE_CLIENT_EVENT_CONNECT_FAILED = 2,
    QUORATE_CLIENT_EVENT_DISCONNECT = 3,
    QUORATE_CLIENT_EVENT_RETRY = 4,
    QUORATE_CLIENT_EVENT_REDIRECT = 5,
    QUORATE_CLIENT_EVENT_FAILOVER = 6,
    QUORATE_CLIENT_EVENT_MAP_CHANGE = 7,
    QUORATE_CLIENT_EVENT_RESUBSCRIBE = 8,
    QUORATE_CLIENT_EVENT_CACHE_FLUSH = 9,
    QUORATE_CLIENT_EVENT_TIMEOUT = 10,
    QUORATE_CLIENT_EVENT_MAINTENANCE = 11,
    QUORATE_CLIENT_EVENT_CREDENTIALS_FAILED = 12,
    QUORATE_CLIENT_EVENT_CACHE_DISABLED = 13,
}

use quorate_client_event_kind::*;

/// Something that a client did or noticed. It never contains keys, values or passwords. Its strings are NUL-terminated,
/// and NULL if they are not set.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_client_event {
    /// What happened.
    pub kind: quorate_client_event_kind,
    /// The log level.
    pub level: quorate_client_level,
    /// A log message, never NULL.
    pub message: *const c_char,
    /// The server concerned, as `host:port`.
    pub address: *const c_char,
    /// The server that takes over, as `host:port`.
    pub target: *const c_char,
    /// The command's name in upper case.
    pub command: *const c_char,
    /// The channel or pattern.
    pub channel: *const c_char,
    /// The reason.
    pub cause: *const c_char,
    /// The number of commands, slots or cached replies, or 0.
    pub count: u64,
    /// The hash slot, or -1.
    pub slot: i32,
}

impl quorate_client_event {
    pub(super) fn of(event: &Event, texts: &mut Texts) -> Self {
        let [address, target] = [&event.address, &event.target].map(|it| it.as_ref().map(ToString::to_string));
        Self {
            kind: match event.kind {
                EventKind::Connect => QUORATE_CLIENT_EVENT_CONNECT,
                EventKind::ConnectFailed => QUORATE_CLIENT_EVENT_CONNECT_FAILED,
                EventKind::Disconnect => QUORATE_CLIENT_EVENT_DISCONNECT,
                EventKind::Retry => QUORATE_CLIENT_EVENT_RETRY,
                EventKind::Redirect => QUORATE_CLIENT_EVENT_REDIRECT,
                EventKind::Failover => QUORATE_CLIENT_EVENT_FAILOVER,
                EventKind::MapChange => QUORATE_CLIENT_EVENT_MAP_CHANGE,
                EventKind::Resubscribe => QUORATE_CLIENT_EVENT_RESUBSCRIBE,
                EventKind::CacheFlush => QUORATE_CLIENT_EVENT_CACHE_FLUSH,
                EventKind::Timeout => QUORATE_CLIENT_EVENT_TIMEOUT,
                EventKind::Maintenance => QUORATE_CLIENT_EVENT_MAINTENANCE,
                EventKind::CredentialsFailed => QUORATE_CLIENT_EVENT_CREDENTIALS_FAILED,
                EventKind::CacheDisabled => QUORATE_CLIENT_EVENT_CACHE_DISABLED,
                // A C driver keeps its own messages, and cannot report a loss to the client.
                EventKind::MessagesDropped | _ => QUORATE_CLIENT_EVENT_UNLISTED,
            },
            level: match event.level {
                Level::Debug => QUORATE_CLIENT_LEVEL_DEBUG,
                Level::Info => QUORATE_CLIENT_LEVEL_INFO,
                Level::Warning => QUORATE_CLIENT_LEVEL_WARNING,
            },
            message: texts.keep(&event.to_string()),
            address: texts.keep_optional(address.as_deref()),
            target: texts.keep_optional(target.as_deref()),
            command: texts.keep_optional(event.command.as_deref()),
            channel: texts.keep_optional(event.channel.as_deref()),
            cause: texts.keep_optional(event.cause.as_deref()),
            count: event.count.unwrap_or(0),
            slot: event.slot.map_or(-1, i32::from),
        }
    }
}

/// Sets the timeout of the requests that are submitted from now on. It includes the time for which a command blocks.
/// With a negative `timeout_ms`, the URL's applies again.
///
/// To give one request its own deadline, call this before and after submitting it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_set_timeout(client: *mut quorate_client, timeout_ms: i64) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { update(client, |client| client.set_timeout(timeout_ms.try_into().ok())) })
}

/// Sets the lowest level of the QUORATE_CLIENT_EVENT outputs. `level` is a quorate_client_level; the default is
/// QUORATE_CLIENT_LEVEL_OFF. Other values give QUORATE_ERR_INVALID_ARGUMENT.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_set_event_level(client: *mut quorate_client, level: u8) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe {
        let known = LEVELS.into_iter().find(|(known, _)| *known as u8 == level);
        let (_, level) = known.ok_or(QUORATE_ERR_INVALID_ARGUMENT)?;
        update(client, |client| client.set_event_level(level))
    })
}

/// {@members client::Stats} A snapshot of a client's gauges, and of its counters since it was created.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_client_stats {
    pub connections: u64,
    pub in_flight: u64,
    pub in_flight_bytes: u64,
    pub replies: u64,
    pub failures: u64,
    pub timeouts: u64,
    pub retries: u64,
    pub redirects: u64,
    pub failovers: u64,
    pub connection_failures: u64,
    pub cache_hits: u64,
    pub cache_misses: u64,
    pub cache_entries: u64,
    pub cache_bytes: u64,
}

impl From<Stats> for quorate_client_stats {
    fn from(stats: Stats) -> Self {
        Self {
            connections: stats.connections,
            in_flight: stats.in_flight,
            in_flight_bytes: stats.in_flight_bytes,
            replies: stats.replies,
            failures: stats.failures,
            timeouts: stats.timeouts,
            retries: stats.retries,
            redirects: stats.redirects,
            failovers: stats.failovers,
            connection_failures: stats.connection_failures,
            cache_hits: stats.cache_hits,
            cache_misses: stats.cache_misses,
            cache_entries: stats.cache_entries,
            cache_bytes: stats.cache_bytes,
        }
    }
}

/// Writes the client's statistics to `stats`. To close after the pending replies, stop submitting, and free the client
/// once `in_flight` is 0.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_get_stats(
    client: *const quorate_client,
    stats: *mut quorate_client_stats,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `stats` is NULL or writable.
    boundary::status(|| unsafe { write_answer(client, stats, |client| Some(client.stats().into())) })
}

/// The longest idle time before keepalive probes that Linux accepts.
const MAX_KEEPALIVE_SECONDS: u64 = 32_767;

/// {@members client::ConnectOptions} How to open the connection that a QUORATE_CLIENT_CONNECT requests.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_client_connect_options {
    pub tls_name: *const c_char,
    /// The idle time before TCP keepalive probes in seconds, or 0 for no keepalive.
    pub keepalive_s: i32,
    pub is_unix: bool,
    pub is_sentinel: bool,
}

/// Writes the options for the latest QUORATE_CLIENT_CONNECT to `options`. That output stays valid. `tls_name` is valid
/// until the next call of this function, or until the client is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_get_connect_options(
    client: *mut quorate_client,
    options: *mut quorate_client_connect_options,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `options` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(client, options, |client, polled| {
            let options = client.connect_options();
            polled.option_texts.clear();
            Some(quorate_client_connect_options {
                tls_name: polled.option_texts.keep(&options.tls_name),
                keepalive_s: options.keepalive_ms.div_ceil(1_000).min(MAX_KEEPALIVE_SECONDS) as i32,
                is_unix: options.is_unix,
                is_sentinel: options.is_sentinel,
            })
        })
    })
}

/// Answers QUORATE_CLIENT_CREDENTIALS_NEEDED. If `username` is NULL, the user stays the same. Unless `lifetime_ms` is
/// 0, the client asks again before the credentials expire, and updates its connections. The strings are copied.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_credentials_provided(
    client: *mut quorate_client,
    username: *const c_char,
    password: *const c_char,
    lifetime_ms: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `username` and `password` are NULL or C
    // strings.
    boundary::status(|| unsafe {
        let (username, password) = (read_optional(username)?, read(password)?);
        let lifetime_ms = (lifetime_ms > 0).then_some(lifetime_ms);
        update(client, |client| {
            client.credentials_provided(username, password, lifetime_ms, now);
        })
    })
}

/// Reports that QUORATE_CLIENT_CREDENTIALS_NEEDED cannot be answered. The connection attempts that wait for it fail
/// with `cause`, which is copied, and must not contain a secret.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_credentials_failed(
    client: *mut quorate_client,
    cause: *const c_char,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `cause` is NULL or a C string.
    boundary::status(|| unsafe {
        let cause = read(cause)?;
        update(client, |client| client.credentials_failed(cause, now))
    })
}

/// Asks for the current servers. `nodes` is "all", "primaries" or "replicas"; other values give
/// QUORATE_ERR_INVALID_ARGUMENT. Unless `request` is NULL, it receives the request ID. The reply is a sorted array of
/// addresses for quorate_client_submit_to, or a server's error.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_submit_nodes(
    client: *mut quorate_client,
    nodes: *const c_char,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, `nodes` is NULL or a C string, and `request`
    // is NULL or writable.
    boundary::status(|| unsafe {
        let nodes = Nodes::parse(read(nodes)?).ok_or(QUORATE_ERR_INVALID_ARGUMENT)?;
        submit(client, request, |client| client.submit_nodes(nodes, now))
    })
}

/// Submits a command to the server at `node`, given as `host:port`, like quorate_client_submit. The reply is that
/// server's own: redirects and LOADING are not retried, and the request fails as soon as a connection attempt does.
///
/// Returns QUORATE_ERR_INVALID_ARGUMENT if `node` is not an address or the command may block, or an error of
/// quorate_client_submit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_client_submit_to(
    client: *mut quorate_client,
    node: *const c_char,
    args: *const quorate_bytes,
    count: usize,
    now: u64,
    request: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, `node` is NULL or a C string, `args` has
    // `count` readable views, and `request` is NULL or writable.
    boundary::status(|| unsafe {
        let (node, args) = (read(node)?, checked(args, count)?);
        submit(client, request, |client| client.submit_to(node, args, now))
    })
}
