//! The client of an etcd cluster, over the JSON gateway.

use core::ffi::c_char;
use std::ffi::CString;

use quorate::revision::Namespace;
use quorate::revision::cluster::{ClusterClient, Config, Error, Outcome, Output};
use quorate::revision::gateway::{HttpClient, HttpFailure, HttpRequest};

use super::client::quorate_revision_client;
use super::output::{PolledClient, quorate_revision_client_output};
use super::read_all;
use crate::boundary;
use crate::bytes::{quorate_bytes, required, slice};
use crate::error::*;
use crate::handle::{Handle, put};
use crate::lifecycle::lifecycle;
use crate::machine::{self, Machine, MachineHandle, coded, machine, update, write_answer, write_handle, write_view};
use crate::text::{c_text, read, read_optional};

coded!(Error);

/// A client of an etcd cluster, with failover, login and retries. It speaks etcd's JSON gateway, and the caller supplies
/// the HTTP client.
///
/// After every input, carry out the outputs of quorate_revision_cluster_poll. Call quorate_revision_cluster_tick when it
/// is due. Times are milliseconds of a clock that never goes back, and that keeps running while the machine is suspended,
/// such as CLOCK_BOOTTIME.
pub struct quorate_revision_cluster(Machine<HttpClient, Views>);
machine!(quorate_revision_cluster(HttpClient, Views), b"Qrevclu\x01");
lifecycle!(quorate_revision_cluster: free, error_code, error);

/// The storage behind a cluster client's views.
#[derive(Default)]
pub(crate) struct Views {
    text: CString,
    body: Vec<u8>,
    headers: Vec<CString>,
    header_pointers: Vec<*const c_char>,
    event: PolledClient,
    /// The ID and the state hash of the recipe that was last copied out.
    copied: Option<(u64, u64)>,
}

/// Settings of a quorate_revision_cluster. Start from quorate_revision_cluster_config_init.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_revision_cluster_config {
    /// The members' NUL-terminated addresses, in order of preference. The client refers to them by index, and quotes
    /// them in errors.
    pub endpoints: *const *const c_char,
    /// The number of elements in `endpoints`.
    pub endpoint_count: usize,
    /// The NUL-terminated user to log in as, or NULL for none.
    pub user: *const c_char,
    /// The user's NUL-terminated password, or NULL for the empty one.
    pub password: *const c_char,
    /// {@core revision::cluster::Config::timeout_ms}
    pub timeout_ms: u64,
    /// {@core revision::cluster::Config::health_interval_ms}
    pub health_interval_ms: u64,
    /// {@core revision::cluster::Config::seed}
    pub seed: u64,
    /// {@core revision::cluster::Config::max_in_flight}
    pub max_in_flight: u32,
}

/// The kind of a quorate_revision_cluster_output.
#[derive(Clone, Copy)]
#[repr(C)]
pub enum quorate_revision_cluster_output_kind {
    /// An output of a newer library that this header does not know. Ignore it.
    QUORATE_REVISION_CLUSTER_UNLISTED = 0,
    /// POST `body` with `headers` to `path` on the member, exactly once and without following redirects. Pass the
    /// response to quorate_revision_cluster_received and quorate_revision_cluster_ended, or call
    /// quorate_revision_cluster_failed.
    QUORATE_REVISION_CLUSTER_SEND = 1,
    /// Abort the HTTP exchange `id`. The client ignores anything that it receives later.
    QUORATE_REVISION_CLUSTER_ABORT = 2,
    /// The call `id` has completed, or the cancelled recipe `id` has released its lease. See `status`, and `body` or
    /// `message`.
    QUORATE_REVISION_CLUSTER_DONE = 3,
    /// The recipe `id` has new events or has failed. Call quorate_revision_cluster_next_event until it has none.
    QUORATE_REVISION_CLUSTER_READY = 4,
    /// The client is closed, and has no exchanges left.
    QUORATE_REVISION_CLUSTER_CLOSED = 5,
}

use quorate_revision_cluster_output_kind::*;

/// An action or an event from a cluster client. Fields that its kind does not use are 0 or NULL. Strings are
/// NUL-terminated. Its views are valid until the client is polled again or freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_revision_cluster_output {
    /// The kind of output, which determines the fields that are set.
    pub kind: quorate_revision_cluster_output_kind,
    /// For a completed call, QUORATE_OK or the error. A write that failed was not applied, unless this is
    /// QUORATE_ERR_UNKNOWN_OUTCOME. For a cancelled recipe, an error means that it had lost its lease, lock or leadership.
    pub status: quorate_status,
    /// The ID of the HTTP exchange, the call or the recipe.
    pub id: u64,
    /// For a request, the path to append to the member's URL.
    pub path: *const c_char,
    /// For a request, its header lines, without line breaks. Add Host and Content-Length.
    pub headers: *const *const c_char,
    /// The number of elements in `headers`.
    pub header_count: usize,
    /// The JSON body of a request, or of a call's successful response.
    pub body: quorate_bytes,
    /// For a failed call, the error message.
    pub message: *const c_char,
    /// For a request, the member's index in the list of endpoints.
    pub member: u32,
    /// Whether the request is a health check or a keep-alive. These must never wait behind other requests.
    pub is_urgent: bool,
    /// Whether the response is an endless stream, whose pieces must be passed on as they arrive.
    pub is_watch: bool,
}

/// An HTTP exchange failed at an unknown stage, or after connecting. The member may have received the request.
pub const QUORATE_REVISION_HTTP_LOST: u32 = 0;
/// An HTTP exchange failed because no connection was established, so no byte of the request was sent.
pub const QUORATE_REVISION_HTTP_NOT_SENT: u32 = 1;
/// An HTTP exchange failed because one side rejected the other's certificate or protocol in the TLS handshake.
pub const QUORATE_REVISION_HTTP_REJECTED: u32 = 2;

/// Writes the default settings, without endpoints, to `config`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_config_init(
    config: *mut quorate_revision_cluster_config,
) -> quorate_status {
    // SAFETY: the header requires that `config` is NULL or writable.
    boundary::status(|| unsafe { put(config, Default::default()).map(|()| QUORATE_OK) })
}

impl Default for quorate_revision_cluster_config {
    fn default() -> Self {
        let config = Config::new([""; 0]);
        Self {
            endpoints: core::ptr::null(),
            endpoint_count: 0,
            user: core::ptr::null(),
            password: core::ptr::null(),
            timeout_ms: config.timeout_ms,
            health_interval_ms: config.health_interval_ms,
            seed: config.seed,
            max_in_flight: config.max_in_flight,
        }
    }
}

/// Creates a cluster client, and writes it to `cluster`. It copies the settings. Free it with
/// quorate_revision_cluster_free.
///
/// Returns QUORATE_ERR_INVALID_ARGUMENT for an invalid setting. Unless `error` is NULL, the reason is then written to
/// its `cap` bytes, NUL-terminated.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_new(
    config: *const quorate_revision_cluster_config,
    cluster: *mut *mut quorate_revision_cluster,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `config` is NULL or has valid strings, and that `cluster` and the `cap` bytes at
    // `error` are NULL or writable.
    boundary::status(|| unsafe {
        machine::make(cluster, (error, cap), || {
            let given = required(config)?;
            let mut config = Config::new(read_all(given.endpoints, given.endpoint_count)?);
            config.user = read_optional(given.user)?.map(Into::into);
            config.password = read_optional(given.password)?.map(Into::into);
            (config.timeout_ms, config.health_interval_ms) = (given.timeout_ms, given.health_interval_ms);
            (config.seed, config.max_in_flight) = (given.seed, given.max_in_flight);
            Ok(ClusterClient::new(config).map(HttpClient::new))
        })
    })
}

/// Changes the NUL-terminated password for all later logins. If `user` is NULL, the user stays the same, and the present
/// auth token serves until etcd refuses it. `now` is in milliseconds.
///
/// Returns QUORATE_ERR_INVALID_ARGUMENT for a password without a user.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_login(
    cluster: *mut quorate_revision_cluster,
    user: *const c_char,
    password: *const c_char,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` is NULL or a live handle, and `user` and `password` are NULL or C strings.
    boundary::status(|| unsafe {
        let (user, password) = (read_optional(user)?, read(password)?);
        machine::try_update(cluster, |http| http.client_mut().login(user, password, now))
    })
}

/// Starts a request to the NUL-terminated gateway `path`, with the `len` bytes of JSON at `body`. Writes its ID to `id`,
/// unless that is NULL. QUORATE_REVISION_CLUSTER_DONE follows within the timeout.
///
/// Keys and values are base64, in the body and in the response: {"key":"Zm9v","value":"YmFy"} to /v3/kv/put sets foo to
/// bar. Reads, keep-alives and status requests are sent again after any failure; any other path counts as a write.
/// `now` is in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_call(
    cluster: *mut quorate_revision_cluster,
    path: *const c_char,
    body: *const u8,
    len: usize,
    now: u64,
    id: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` is NULL or a live handle, `path` is NULL or a C string, `body` has `len`
    // readable bytes, and `id` is NULL or writable.
    boundary::status(|| unsafe {
        let (path, body) = (read(path)?, slice(body, len)?);
        machine::submit(cluster, id, |http| {
            Ok::<_, Error>(http.client_mut().call_raw(path, body.into(), now))
        })
    })
}

/// Runs a copy of `recipe` until quorate_revision_cluster_cancel, and writes its ID to `id`. Start the recipe first, for
/// example with quorate_revision_mutex_lock. The caller still owns `recipe`, and may free it.
///
/// Its keys are relative to the `prefix_len` bytes at `prefix`, which may be none. `now` is in milliseconds. Returns
/// QUORATE_ERR_INVALID_ARGUMENT for a watch cache, and for a lock or a candidate that does not own its session: create
/// those with quorate_revision_session_new, then quorate_revision_mutex_of_session or
/// quorate_revision_election_of_session.
///
/// Cancel a recipe even after it has failed, to free it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_start(
    cluster: *mut quorate_revision_cluster,
    recipe: *const quorate_revision_client,
    prefix: *const u8,
    prefix_len: usize,
    now: u64,
    id: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` and `recipe` are NULL or live handles, `prefix` has `prefix_len`
    // readable bytes, and `id` is NULL or writable.
    boundary::status(|| unsafe {
        let recipe = quorate_revision_client::get(recipe)?.machine().inner.clone();
        let namespace = Namespace::new(slice(prefix, prefix_len)?);
        machine::submit(cluster, id, |http| http.client_mut().start(recipe, &namespace, now))
    })
}

/// Writes a copy of the running recipe `id` to `recipe`, for example to get a lock's guard. Free the copy with
/// quorate_revision_client_free. If the recipe no longer runs, returns the reason.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_recipe(
    cluster: *mut quorate_revision_cluster,
    id: u64,
    recipe: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` is NULL or a live handle, and `recipe` is NULL or writable.
    boundary::status(|| unsafe {
        let copy = machine::call(cluster, |http| http.client().recipe(id).cloned())?;
        quorate_revision_cluster::get_mut(cluster)?.machine_mut().views.copied = Some((id, copy.state_hash()));
        write_handle(recipe, copy)
    })
}

/// Replaces the running recipe `id` by a copy of `recipe`. To proclaim a value, or to read in a transaction, get the
/// recipe from quorate_revision_cluster_recipe, change it, and pass it here before any other input to `cluster`.
///
/// `now` is in milliseconds. If the recipe no longer runs, returns the reason. Returns QUORATE_ERR_INVALID_ARGUMENT if
/// it has changed since it was copied, or another was copied since.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_update(
    cluster: *mut quorate_revision_cluster,
    id: u64,
    recipe: *const quorate_revision_client,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` and `recipe` are NULL or live handles.
    boundary::status(|| unsafe {
        let changed = quorate_revision_client::get(recipe)?.machine().inner.clone();
        let copied = quorate_revision_cluster::get(cluster)?.machine().views.copied;
        machine::try_update(cluster, |http| {
            if copied != Some((id, http.client().recipe(id)?.state_hash())) {
                return Err(Error::InvalidArgument("the copy of the recipe is out of date"));
            }
            http.client_mut().update(id, now, |recipe| *recipe = changed)
        })
    })
}

/// Writes the next event of the recipe `id` to `event`, which invalidates the views of the previous one. Returns
/// QUORATE_NOTHING until the next QUORATE_REVISION_CLUSTER_READY. `now` is in milliseconds.
///
/// There is no QUORATE_REVISION_FAILED event here. If the recipe no longer runs, this returns the reason, such as
/// QUORATE_ERR_LOCKED, or QUORATE_ERR_CLOSED once it was cancelled. quorate_revision_cluster_error has the message.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_next_event(
    cluster: *mut quorate_revision_cluster,
    id: u64,
    now: u64,
    event: *mut quorate_revision_client_output,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` is NULL or a live handle, and `event` is NULL or writable.
    boundary::status(|| unsafe {
        if event.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        let next = machine::call(cluster, |http| http.client_mut().next_event(id, now))?;
        write_view(cluster, event, |_, views| next.map(|next| views.event.keep(next)))
    })
}

/// {@core revision::cluster::ClusterClient::is_held} Returns false if `cluster` is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_is_held(
    cluster: *const quorate_revision_cluster,
    id: u64,
    now: u64,
) -> bool {
    // SAFETY: the header requires that `cluster` is NULL or a live handle.
    boundary::guard(|| unsafe { machine::query(cluster, |http| http.client().is_held(id, now)) })
}

/// Cancels the call or stops the recipe `id`. QUORATE_REVISION_CLUSTER_DONE follows, unless it was already done.
///
/// A write that was not sent yet never will be. A recipe's lease is revoked first, which releases its lock or its place
/// in a queue. `now` is in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_cancel(
    cluster: *mut quorate_revision_cluster,
    id: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` is NULL or a live handle.
    boundary::status(|| unsafe { update(cluster, |http| http.client_mut().cancel(id, now)) })
}

/// Cancels all operations, and refuses new ones. QUORATE_REVISION_CLUSTER_CLOSED follows once the leases are revoked.
/// `now` is in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_close(
    cluster: *mut quorate_revision_cluster,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` is NULL or a live handle.
    boundary::status(|| unsafe { update(cluster, |http| http.client_mut().close(now)) })
}

/// Passes `len` bytes of the response body of the exchange `id`, split at any point. `http_status` is the response's
/// status, and `now` is in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_received(
    cluster: *mut quorate_revision_cluster,
    id: u64,
    http_status: u16,
    data: *const u8,
    len: usize,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` is NULL or a live handle, and `data` has `len` readable bytes.
    boundary::status(|| unsafe {
        let data = slice(data, len)?;
        update(cluster, |http| http.received(id, http_status, data, now))
    })
}

/// Call this when the response of the exchange `id` is complete. `http_status` is its status, and `now` is in
/// milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_ended(
    cluster: *mut quorate_revision_cluster,
    id: u64,
    http_status: u16,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` is NULL or a live handle.
    boundary::status(|| unsafe { update(cluster, |http| http.ended(id, http_status, now)) })
}

/// Call this when the exchange `id` fails. `failure` is QUORATE_REVISION_HTTP_LOST, QUORATE_REVISION_HTTP_NOT_SENT or
/// QUORATE_REVISION_HTTP_REJECTED; any other number gives QUORATE_ERR_INVALID_ARGUMENT.
/// The NUL-terminated `cause` appears in error messages. `now` is in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_failed(
    cluster: *mut quorate_revision_cluster,
    id: u64,
    failure: u32,
    cause: *const c_char,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` is NULL or a live handle, and `cause` is NULL or a C string.
    boundary::status(|| unsafe {
        let failure = match failure {
            QUORATE_REVISION_HTTP_LOST => HttpFailure::Lost,
            QUORATE_REVISION_HTTP_NOT_SENT => HttpFailure::NotSent,
            QUORATE_REVISION_HTTP_REJECTED => HttpFailure::Rejected,
            _ => return Err(QUORATE_ERR_INVALID_ARGUMENT),
        };
        let cause = read(cause)?;
        update(cluster, |http| http.failed(id, failure, cause, now))
    })
}

/// {@core revision::cluster::ClusterClient::tick}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_tick(
    cluster: *mut quorate_revision_cluster,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` is NULL or a live handle.
    boundary::status(|| unsafe { update(cluster, |http| http.client_mut().tick(now)) })
}

/// Writes the time in milliseconds at which quorate_revision_cluster_tick is next due to `now`. Returns QUORATE_NOTHING
/// if no timer is pending.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_next_tick(
    cluster: *const quorate_revision_cluster,
    now: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` is NULL or a live handle, and `now` is NULL or writable.
    boundary::status(|| unsafe { write_answer(cluster, now, |http| http.client().next_tick_ms()) })
}

/// Writes the next output to `output`, which invalidates the views of the previous one. Returns QUORATE_NOTHING if there
/// is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cluster_poll(
    cluster: *mut quorate_revision_cluster,
    output: *mut quorate_revision_cluster_output,
) -> quorate_status {
    // SAFETY: the header requires that `cluster` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe { write_view(cluster, output, |http, views| http.poll().map(|next| views.keep(next))) })
}

impl Views {
    /// Stores an output, replacing the previous one, and returns its view.
    fn keep(&mut self, output: Output<HttpRequest>) -> quorate_revision_cluster_output {
        let mut out = quorate_revision_cluster_output {
            kind: QUORATE_REVISION_CLUSTER_UNLISTED,
            status: QUORATE_OK,
            id: 0,
            path: core::ptr::null(),
            headers: core::ptr::null(),
            header_count: 0,
            body: quorate_bytes {
                data: core::ptr::null(),
                len: 0,
            },
            message: core::ptr::null(),
            member: 0,
            is_urgent: false,
            is_watch: false,
        };
        (out.kind, out.id) = match output {
            Output::Send(request) => {
                let lines = request.headers.iter().map(|(name, value)| format!("{name}: {value}"));
                self.headers = lines.map(c_text).collect();
                self.header_pointers = self.headers.iter().map(|line| line.as_ptr()).collect();
                (self.text, self.body) = (c_text(request.path), request.body);
                (out.path, out.body) = (self.text.as_ptr(), quorate_bytes::of(&self.body));
                (out.headers, out.header_count) = (self.header_pointers.as_ptr(), self.header_pointers.len());
                (out.member, out.is_urgent, out.is_watch) = (request.member, request.is_urgent, request.is_watch);
                (QUORATE_REVISION_CLUSTER_SEND, request.stream)
            }
            Output::Done { id, result } => {
                match result {
                    Ok(Outcome::Raw(body)) => {
                        self.body = body.into();
                        out.body = quorate_bytes::of(&self.body);
                    }
                    Ok(_) => {}
                    Err(error) => {
                        self.text = c_text(error.to_string());
                        (out.status, out.message) = (quorate_status::of_code(error.code()), self.text.as_ptr());
                    }
                }
                (QUORATE_REVISION_CLUSTER_DONE, id)
            }
            Output::Abort { stream } => (QUORATE_REVISION_CLUSTER_ABORT, stream),
            Output::Ready { id } => (QUORATE_REVISION_CLUSTER_READY, id),
            Output::Closed => (QUORATE_REVISION_CLUSTER_CLOSED, 0),
            // C keeps no stream open. The core's enum is non-exhaustive, but has no other variant in the matching version.
            Output::Write { .. } | _ => (QUORATE_REVISION_CLUSTER_UNLISTED, 0),
        };
        out
    }
}
