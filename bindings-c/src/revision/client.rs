//! etcd client recipes: sessions, locks, elections, transactions and resumable watches.

use core::ffi::c_char;
use std::ffi::CString;

use super::quorate_revision_key_value;
use crate::handle::put_list;
use crate::lifecycle::lifecycle;
use quorate::revision::client::{
    CallFailure, Client, Election, Fence, Isolation, LeaderKey, Mutex, Observer, Read, Session, SessionConfig, Stm,
    TrackerConfig, WatchCache, WatchTracker, Worker,
};
use quorate::revision::{KeyValue, WatchResponse};

use super::output::{PolledClient, quorate_revision_client_output};
use crate::boundary;
use crate::bytes::{quorate_bytes, slice};
use crate::error::*;
use crate::handle::{Handle, put};
use crate::machine::{self, Machine, MachineHandle, call, coded, machine, query, update, write_handle, write_view};
use crate::text::c_text;

/// An etcd client recipe: a session, lock, election candidate, observer, transaction, watch tracker, watch cache or ID
/// worker. All are driven by the quorate_revision_client functions, and freed with quorate_revision_client_free. A
/// function for one kind of recipe returns QUORATE_ERR_WRONG_KIND for the others.
///
///     quorate_revision_client *mutex;
///     quorate_revision_mutex_new((const uint8_t *)"queue", 5, lease, &mutex);           // 1. create it
///     quorate_revision_mutex_lock(mutex);                                               // 2. start an operation
///     while (quorate_revision_client_poll(mutex, &output) == QUORATE_OK) { ... }        // 3. carry out the outputs
///     quorate_revision_client_answer(mutex, id, body, length, now);                     // 4. pass in the responses
///
/// Requests use etcd's JSON gateway, so the caller needs only HTTP; quorate_revision_serve handles them too. Times are
/// in milliseconds of any monotonic clock.
pub struct quorate_revision_client(Machine<Client, Views>);
machine!(quorate_revision_client(Client, Views), b"Qrevcli\x01");
lifecycle!(quorate_revision_client: free, clone, state, from_state, state_hash, error_code, error);

/// The storage behind a client's views.
#[derive(Default)]
pub(crate) struct Views {
    polled: PolledClient,
    value: Vec<u8>,
    guard: CString,
    pub(super) range: super::Found,
    pub(super) watch_output: super::output::PolledStore,
}

/// A kind of recipe that a `Client` may hold.
pub(super) trait Kind: Sized + Into<Client> {
    fn of(client: &mut Client) -> Option<&mut Self>;
}

macro_rules! kinds {
    ($($kind:ident),*) => { $(impl Kind for $kind {
        fn of(client: &mut Client) -> Option<&mut Self> {
            match client {
                Client::$kind(client) => Some(client),
                _ => None,
            }
        }
    })* };
}
kinds!(Mutex, Election, Observer, Stm, WatchTracker, WatchCache, Worker);

impl Kind for Session {
    fn of(client: &mut Client) -> Option<&mut Self> {
        client.session_mut()
    }
}

coded!(quorate::revision::client::Failure);

/// Calls `act` on the client if it is of kind `K`, and otherwise fails with `QUORATE_ERR_WRONG_KIND`.
///
/// # Safety
/// `client` is NULL or a live handle that no other thread uses.
pub(super) unsafe fn with<K: Kind>(
    client: *mut quorate_revision_client,
    act: impl FnOnce(&mut K),
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `client` is NULL or a live handle.
    let machine = unsafe { quorate_revision_client::get_mut(client) }?.machine_mut();
    act(K::of(&mut machine.inner).ok_or(QUORATE_ERR_WRONG_KIND)?);
    Ok(QUORATE_OK)
}

/// Borrows a client of kind `K` and the storage behind its views.
///
/// # Safety
/// `client` is NULL or a live handle that is not otherwise used during `'a`.
pub(super) unsafe fn parts<'a, K: Kind>(
    client: *mut quorate_revision_client,
) -> Result<(&'a mut K, &'a mut Views), quorate_status> {
    // SAFETY: the caller guarantees that `client` is NULL or a live handle.
    let machine = unsafe { quorate_revision_client::get_mut(client) }?.machine_mut();
    Ok((
        K::of(&mut machine.inner).ok_or(QUORATE_ERR_WRONG_KIND)?,
        &mut machine.views,
    ))
}

// ---- functions of all recipes

/// Passes the response to the QUORATE_REVISION_CALL with this `id`: the `len` bytes of JSON at `data`, whatever the
/// HTTP status was. Pass NULL as `data` if the connection failed or timed out. A response to a superseded call is
/// ignored. `now` is in milliseconds.
///
/// Returns QUORATE_ERR_INVALID_MESSAGE if the body is not a gateway response. Call this again with NULL in that case.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_answer(
    client: *mut quorate_revision_client,
    id: u64,
    data: *const u8,
    len: usize,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        let body = match data.is_null() {
            true => None,
            // SAFETY: the header requires that `data` has `len` readable bytes.
            false => Some(unsafe { slice(data, len) }?),
        };
        let answer = |client: &mut Client| {
            let Some(request) = client.asked(id) else { return Ok(()) };
            let answer = match body {
                Some(body) => request.read_answer(body)?,
                None => Err(CallFailure::Lost),
            };
            client.answer(id, answer, now);
            Ok::<_, quorate::revision::InvalidMessage>(())
        };
        // SAFETY: the header requires that `client` is NULL or a live handle.
        unsafe { call(client, answer) }.map(|()| QUORATE_OK)
    })
}

/// Passes one JSON line, of `len` bytes, from the stream of the latest QUORATE_REVISION_WATCH. `now` is in
/// milliseconds.
///
/// Returns QUORATE_ERR_INVALID_MESSAGE if the line is not a watch response. Treat the stream as lost in that case, and
/// call quorate_revision_client_watch_lost.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_watched(
    client: *mut quorate_revision_client,
    line: *const u8,
    len: usize,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `line` has `len` readable bytes.
        let line = unsafe { slice(line, len) }?;
        let watched =
            |client: &mut Client| WatchResponse::from_json(line).map(|response| client.watched(&response, now));
        // SAFETY: the header requires that `client` is NULL or a live handle.
        unsafe { call(client, watched) }.map(|()| QUORATE_OK)
    })
}

/// {@core revision::client::Client::watch_lost}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_watch_lost(
    client: *mut quorate_revision_client,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { update(client, |client| client.watch_lost(now)) })
}

/// {@core revision::client::Client::session_ended}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_session_ended(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { update(client, Client::session_ended) })
}

/// {@core revision::client::Client::tick}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_tick(
    client: *mut quorate_revision_client,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { update(client, |client| client.tick(now)) })
}

/// Writes the time in milliseconds at which quorate_revision_client_tick is next due to `now`. Returns QUORATE_NOTHING
/// if no timer is pending.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_next_tick(
    client: *const quorate_revision_client,
    now: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `now` is NULL or writable.
    boundary::status(|| unsafe { machine::write_answer(client, now, Client::next_tick_ms) })
}

/// Writes the next output to `output`, which invalidates the views of the previous one. Returns QUORATE_NOTHING if
/// there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_poll(
    client: *mut quorate_revision_client,
    output: *mut quorate_revision_client_output,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(client, output, |client, views| {
            client.poll().map(|next| views.polled.keep(next))
        })
    })
}

// ---- sessions

/// Creates a session, and writes it to `client`: a lease that is kept alive, with three keep-alives per TTL. It ends
/// for its holder before it can expire on the server. It sends nothing until quorate_revision_session_start.
///
/// `ttl_s` is the lease TTL in seconds (typically 60). `lease` is the lease ID, or 0 to let the server choose. The
/// holder treats the lease as lost `margin_ms` milliseconds before it can expire (typically 1,000). That margin should
/// exceed the clock drift over one TTL plus the time needed to stop work.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_session_new(
    ttl_s: i64,
    lease: i64,
    margin_ms: u64,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    boundary::status(|| {
        let config = SessionConfig {
            ttl_s,
            lease,
            margin_ms,
        };
        // SAFETY: the header requires that `client` is NULL or writable.
        unsafe { write_handle(client, Session::new(config)) }
    })
}

/// {@core revision::client::Session::start} QUORATE_REVISION_STARTED follows.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_session_start(
    client: *mut quorate_revision_client,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { with(client, |session: &mut Session| session.start(now)) })
}

/// Closes the session: revokes its lease, which deletes all keys attached to it. QUORATE_REVISION_CLOSED follows. `now`
/// is in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_session_close(
    client: *mut quorate_revision_client,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { with(client, |session: &mut Session| session.close(now)) })
}

/// {@core revision::client::Session::valid_until_ms}
///
/// Returns 0 if the session has not obtained a lease yet, or if `client` has no session. The value is not reset when
/// the session ends, so do not rely on it after QUORATE_REVISION_CLOSED, QUORATE_REVISION_EXPIRED or
/// QUORATE_REVISION_FAILED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_session_valid_until_ms(client: *const quorate_revision_client) -> u64 {
    boundary::guard(|| {
        let valid = |client: &Client| client.session().map_or(0, Session::valid_until_ms);
        // SAFETY: the header requires that `client` is NULL or a live handle.
        unsafe { query(client, valid) }
    })
}

// ---- locks and elections

/// Creates a lock whose name is the `len` bytes at `name`, and writes it to `client`. It shares its queue with etcdctl
/// and other etcd clients. `lease` is the lease ID of a started session that is kept alive elsewhere;
/// quorate_revision_mutex_of_session manages the lease itself.
///
/// Returns QUORATE_ERR_NO_LEASE if `lease` is 0.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_mutex_new(
    name: *const u8,
    len: usize,
    lease: i64,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the header requires that `name` has `len` readable bytes, and `client` is NULL or writable.
    boundary::status(|| unsafe { write_handle(client, Mutex::new(slice(name, len)?, require_lease(lease)?)) })
}

fn require_lease(lease: i64) -> Result<i64, quorate_status> {
    if lease == 0 {
        Err(QUORATE_ERR_NO_LEASE)
    } else {
        Ok(lease)
    }
}

/// Converts the session `client` into a lock whose name is the `len` bytes at `name`. The handle stays the same, and
/// session functions still accept it. The session runs from locking until unlocking, and is kept alive by the same
/// loop. The lock reports its end, so there is no need to call quorate_revision_client_session_ended.
///
/// Returns QUORATE_ERR_NO_SESSION if `client` is not a session.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_mutex_of_session(
    client: *mut quorate_revision_client,
    name: *const u8,
    len: usize,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `name` has `len` readable bytes.
    boundary::status(|| unsafe {
        let name = slice(name, len)?;
        call(client, |session| session.become_mutex(name)).map(|()| QUORATE_OK)
    })
}

/// Sets the watch idle timeout of a lock, candidate or observer, in milliseconds. After waiting this long, it reads its
/// keys again, in case its watch is dead. Default 30,000. Other recipes ignore it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_set_patience(
    client: *mut quorate_revision_client,
    milliseconds: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { update(client, |client| client.set_patience_ms(milliseconds)) })
}

/// {@core revision::client::Client::needs_token} Returns false if `client` is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_needs_token(client: *const quorate_revision_client) -> bool {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::guard(|| unsafe { query(client, Client::needs_token) })
}

/// {@core revision::client::Mutex::lock} QUORATE_REVISION_HELD follows once it is held.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_mutex_lock(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { with(client, Mutex::lock) })
}

/// Acquires the lock if it is free. Either QUORATE_REVISION_HELD follows, or QUORATE_REVISION_FAILED with the status
/// QUORATE_ERR_LOCKED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_mutex_try_lock(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { with(client, Mutex::try_lock) })
}

/// {@core revision::client::Mutex::unlock}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_mutex_unlock(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { with(client, Mutex::unlock) })
}

/// Creates a candidate in the election whose name is the `len` bytes at `name`, and writes it to `client`. `lease` is
/// the lease ID of a started session that is kept alive elsewhere.
///
/// Returns QUORATE_ERR_NO_LEASE if `lease` is 0.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_election_new(
    name: *const u8,
    len: usize,
    lease: i64,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the header requires that `name` has `len` readable bytes, and `client` is NULL or writable.
    boundary::status(|| unsafe { write_handle(client, Election::new(slice(name, len)?, require_lease(lease)?)) })
}

/// Converts the session `client` into a candidate in the election whose name is the `len` bytes at `name`. The handle
/// stays the same, and the candidate manages the session, as with quorate_revision_mutex_of_session.
///
/// Returns QUORATE_ERR_NO_SESSION if `client` is not a session.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_election_of_session(
    client: *mut quorate_revision_client,
    name: *const u8,
    len: usize,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `name` has `len` readable bytes.
    boundary::status(|| unsafe {
        let name = slice(name, len)?;
        call(client, |session| session.become_election(name)).map(|()| QUORATE_OK)
    })
}

/// {@core revision::client::Election::campaign}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_election_campaign(
    client: *mut quorate_revision_client,
    value: *const u8,
    len: usize,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `value` has `len` readable bytes.
    boundary::status(|| unsafe {
        let value = slice(value, len)?;
        with(client, |election: &mut Election| election.campaign(value))
    })
}

/// {@core revision::client::Election::proclaim}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_election_proclaim(
    client: *mut quorate_revision_client,
    value: *const u8,
    len: usize,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `value` has `len` readable bytes.
    boundary::status(|| unsafe {
        let value = slice(value, len)?;
        with(client, |election: &mut Election| election.proclaim(value))
    })
}

/// {@core revision::client::Election::resign} QUORATE_REVISION_RESIGNED follows.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_election_resign(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { with(client, Election::resign) })
}

/// Writes to `guard` a transaction comparison that holds only while this client holds its lock or is the leader. It is
/// NUL-terminated JSON for the `compare` list of a gateway transaction, and is valid until the next call of this
/// function on `client`.
///
/// Returns QUORATE_ERR_WRONG_KIND unless `client` is a lock or a candidate.
#[unsafe(no_mangle)]
#[expect(clippy::wildcard_enum_match_arm, reason = "other kinds of client lack this method")]
pub unsafe extern "C" fn quorate_revision_client_guard(
    client: *mut quorate_revision_client,
    guard: *mut *const c_char,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `client` is NULL or a live handle.
        let machine = unsafe { quorate_revision_client::get_mut(client) }?.machine_mut();
        let condition = match &machine.inner {
            Client::Mutex(mutex) => mutex.guard(),
            Client::Election(election) => election.guard(),
            _ => return Err(QUORATE_ERR_WRONG_KIND),
        };
        machine.views.guard = c_text(condition.to_json());
        // SAFETY: the header requires that `guard` is NULL or writable.
        unsafe { put(guard, machine.views.guard.as_ptr()) }?;
        Ok(QUORATE_OK)
    })
}

/// Creates an observer of the election whose name is the `len` bytes at `name`, and writes it to `client`. It starts
/// immediately, and reports the leader with QUORATE_REVISION_LEADER without being a candidate.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_observer_new(
    name: *const u8,
    len: usize,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the header requires that `name` has `len` readable bytes, and `client` is NULL or writable.
    boundary::status(|| unsafe { write_handle(client, Observer::new(slice(name, len)?)) })
}

// ---- transactions

/// {@core revision::client::Isolation}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_revision_isolation {
    QUORATE_REVISION_SERIALIZABLE_SNAPSHOT = 0,
    QUORATE_REVISION_SERIALIZABLE = 1,
    QUORATE_REVISION_REPEATABLE_READS = 2,
    QUORATE_REVISION_READ_COMMITTED = 3,
}

use quorate_revision_isolation::*;

/// Creates an optimistic transaction (software transactional memory), and writes it to `client`. Read, write and
/// commit, and repeat after QUORATE_REVISION_CONFLICT.
///
/// `isolation` is a quorate_revision_isolation. Returns QUORATE_ERR_INVALID_ARGUMENT for an unknown one.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_stm_new(
    isolation: u32,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    boundary::status(|| {
        let isolations = [
            (QUORATE_REVISION_SERIALIZABLE_SNAPSHOT, Isolation::SerializableSnapshot),
            (QUORATE_REVISION_SERIALIZABLE, Isolation::Serializable),
            (QUORATE_REVISION_REPEATABLE_READS, Isolation::RepeatableReads),
            (QUORATE_REVISION_READ_COMMITTED, Isolation::ReadCommitted),
        ];
        let known = isolations.into_iter().find(|(known, _)| *known as u32 == isolation);
        let (_, isolation) = known.ok_or(QUORATE_ERR_INVALID_ARGUMENT)?;
        // SAFETY: the header requires that `client` is NULL or writable.
        unsafe { write_handle(client, Stm::new(isolation)) }
    })
}

/// Reads a key into `value`: this transaction's own write if there is one, and otherwise the value from the store. The
/// `data` of `value` is NULL if the key does not exist. It is valid until the next call of this function on `client`.
///
/// Returns QUORATE_NEED_MORE while the key is being fetched. Read it again after QUORATE_REVISION_ANSWERED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_stm_read(
    client: *mut quorate_revision_client,
    key: *const u8,
    len: usize,
    value: *mut quorate_bytes,
) -> quorate_status {
    boundary::status(|| {
        if value.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        // SAFETY: the header requires that `client` is NULL or a live handle, and `key` has `len` readable bytes.
        let (key, machine) = unsafe {
            (
                slice(key, len)?,
                quorate_revision_client::get_mut(client)?.machine_mut(),
            )
        };
        let found = match Stm::of(&mut machine.inner).ok_or(QUORATE_ERR_WRONG_KIND)?.read(key) {
            Read::Asked => return Ok(QUORATE_NEED_MORE),
            Read::Value(None) => quorate_bytes {
                data: core::ptr::null(),
                len: 0,
            },
            Read::Value(Some(found)) => {
                machine.views.value = found;
                quorate_bytes::of(&machine.views.value)
            }
        };
        // SAFETY: the header requires that `value` is NULL or writable.
        unsafe { put(value, found) }?;
        Ok(QUORATE_OK)
    })
}

/// {@core revision::client::Stm::write}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_stm_write(
    client: *mut quorate_revision_client,
    key: *const u8,
    key_len: usize,
    value: *const u8,
    value_len: usize,
    lease: i64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `key` and `value` are readable for their
    // lengths.
    boundary::status(|| unsafe {
        let (key, value) = (slice(key, key_len)?, slice(value, value_len)?);
        with(client, |stm: &mut Stm| stm.write(key, value, lease))
    })
}

/// {@core revision::client::Stm::delete}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_stm_delete(
    client: *mut quorate_revision_client,
    key: *const u8,
    len: usize,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `key` has `len` readable bytes.
    boundary::status(|| unsafe {
        let key = slice(key, len)?;
        with(client, |stm: &mut Stm| stm.delete(key))
    })
}

/// {@core revision::client::Stm::commit} QUORATE_REVISION_COMMITTED, QUORATE_REVISION_CONFLICT or
/// QUORATE_REVISION_UNKNOWN follows.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_stm_commit(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { with(client, Stm::commit) })
}

// ---- watches

/// Creates a watch tracker, and writes it to `client`: a watch that survives lost connections without missing,
/// repeating or splitting a revision. It starts by reporting the existing keys. It covers `key`, or the keys up to but
/// excluding `range_end` if `range_end_len` is not 0.
///
/// `progress_ms` is the idle time in milliseconds after which it sends a progress request, or 0 for never.
/// `patience_ms` is the time in milliseconds to wait for a response before reconnecting (typically 30,000).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_tracker_new(
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
    progress_ms: u64,
    patience_ms: u64,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the header requires that `key` and `range_end` are readable for their lengths, and `client` is NULL or
    // writable.
    boundary::status(|| unsafe {
        let config = TrackerConfig {
            key: slice(key, key_len)?.into(),
            range_end: slice(range_end, range_end_len)?.into(),
            prev_kv: false,
            progress_ms: (progress_ms > 0).then_some(progress_ms),
            patience_ms,
        };
        write_handle(client, WatchTracker::new(config))
    })
}

/// {@core revision::client::WatchTracker::revision} Returns -1 for other kinds of client, and 0 if `client` is NULL or
/// invalid.
#[unsafe(no_mangle)]
#[expect(clippy::wildcard_enum_match_arm, reason = "other kinds of client lack this method")]
pub unsafe extern "C" fn quorate_revision_tracker_revision(client: *const quorate_revision_client) -> i64 {
    boundary::guard(|| {
        let revision = |client: &Client| match client {
            Client::WatchTracker(tracker) => tracker.revision(),
            _ => -1,
        };
        // SAFETY: the header requires that `client` is NULL or a live handle.
        unsafe { query(client, revision) }
    })
}

/// Creates a candidate that resumes its leadership of the election `name` after a restart, and writes it to `client`.
/// `token` and `lease` are those of its QUORATE_REVISION_ELECTED.
///
/// Returns QUORATE_ERR_NO_LEASE if `lease` is 0.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_election_resume(
    name: *const u8,
    name_len: usize,
    token: i64,
    lease: i64,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the header requires that `name` has `name_len` readable bytes, and `client` is NULL or writable.
    boundary::status(|| unsafe {
        let leader = Election::new(slice(name, name_len)?, require_lease(lease)?).leader_key();
        write_handle(client, Election::resume(LeaderKey { rev: token, ..leader }))
    })
}

/// Checks a lock holder's fencing token against `greatest`, the highest token admitted so far, and updates `greatest`.
/// Start it at 0, and persist it with the protected data.
///
/// Returns QUORATE_ERR_STALE_TOKEN if a higher token was already admitted.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_fence_admit(greatest: *mut i64, token: i64) -> quorate_status {
    // SAFETY: the header requires that `greatest` is NULL or points to an initialised, writable integer.
    boundary::status(|| unsafe {
        let (greatest, mut fence) = (greatest.as_mut().ok_or(QUORATE_ERR_NULL)?, Fence::new());
        fence
            .admit(*greatest)
            .and(fence.admit(token))
            .map_err(|_| QUORATE_ERR_STALE_TOKEN)?;
        *greatest = fence.greatest();
        Ok(QUORATE_OK)
    })
}

/// Reads the keys from `key` up to but excluding `range_end`, including this transaction's own writes. The commit
/// conflicts if a key in the range is created, deleted or changed.
///
/// `kvs` receives an array in key order, with only `key` and `value` set, and `count` its length. It is valid until the
/// next call of this function on `client`.
///
/// Returns QUORATE_NEED_MORE while the range is being fetched. Read it again after QUORATE_REVISION_ANSWERED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_stm_read_range(
    client: *mut quorate_revision_client,
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
    kvs: *mut *const quorate_revision_key_value,
    count: *mut usize,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, `key` and `range_end` are readable for their
    // lengths, and `kvs` and `count` are NULL or writable.
    boundary::status(|| unsafe {
        let (stm, views) = parts::<Stm>(client)?;
        let found = stm
            .read_range(slice(key, key_len)?, slice(range_end, range_end_len)?)
            .ok_or(QUORATE_NEED_MORE)?;
        let found = found.into_iter().map(|(key, value)| KeyValue {
            key: key.into(),
            value: value.into(),
            ..KeyValue::default()
        });
        put_list(kvs, count, views.range.keep(found.collect()))
    })
}

/// {@core revision::client::Stm::delete_range}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_stm_delete_range(
    client: *mut quorate_revision_client,
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `key` and `range_end` are readable for
    // their lengths.
    boundary::status(|| unsafe {
        let (key, range_end) = (slice(key, key_len)?, slice(range_end, range_end_len)?);
        with(client, |stm: &mut Stm| stm.delete_range(key, range_end))
    })
}
