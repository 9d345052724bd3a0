//! What clients of etcd do: a lease, a lock, an election, a transaction, a watch that misses nothing.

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

/// A client of etcd. All are driven alike, whatever they do; the functions of one kind are QUORATE_ERR_WRONG_KIND for the others.
///
///     quorate_revision_client *mutex;
///     quorate_revision_mutex_new((const uint8_t *)"queue", 5, lease, &mutex);                   // 1. make it
///     quorate_revision_mutex_lock(mutex);                                                       // 2. want something of it
///     while (quorate_revision_client_poll(mutex, &output) == QUORATE_OK) { ... }                // 3. do what it says, and
///     quorate_revision_client_answer(mutex, id, body, length, now);                             //    hand over what comes
///
/// Calls are those of etcd's JSON gateway, so the driver needs HTTP and no more; quorate_revision_serve answers them as well. Times are milliseconds of
/// any clock that does not go back.
pub struct quorate_revision_client(Machine<Client, Views>);
machine!(quorate_revision_client(Client, Views), b"Qrevcli\x01");
lifecycle!(quorate_revision_client: free, clone, state, from_state, state_hash, error_code, error);

/// What the views of a client point to.
#[derive(Default)]
pub(crate) struct Views {
    polled: PolledClient,
    value: Vec<u8>,
    guard: CString,
    pub(super) range: super::Found,
    pub(super) news: super::output::PolledStore,
}

/// How each kind is found in the handle.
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

/// Does something with a client of one kind.
///
/// # Safety
/// As [`Handle::get_mut`].
pub(super) unsafe fn with<K: Kind>(
    client: *mut quorate_revision_client,
    act: impl FnOnce(&mut K),
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller's contract.
    let machine = unsafe { quorate_revision_client::get_mut(client) }?.machine_mut();
    act(K::of(&mut machine.inner).ok_or(QUORATE_ERR_WRONG_KIND)?);
    Ok(QUORATE_OK)
}

/// A client of one kind, and what it lends out.
pub(super) unsafe fn parts<'a, K: Kind>(
    client: *mut quorate_revision_client,
) -> Result<(&'a mut K, &'a mut Views), quorate_status> {
    // SAFETY: the caller's contract.
    let machine = unsafe { quorate_revision_client::get_mut(client) }?.machine_mut();
    Ok((
        K::of(&mut machine.inner).ok_or(QUORATE_ERR_WRONG_KIND)?,
        &mut machine.views,
    ))
}

// ---- what all clients have

/// The answer to QUORATE_REVISION_CALL: the JSON that etcd's gateway answered with, whatever the HTTP status was. `data` is NULL if there is none, because
/// the connection failed or time ran out. An answer that came too late is passed over.
///
/// QUORATE_ERR_INVALID_MESSAGE for what is no answer of the gateway: NULL is to be said then.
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
            // SAFETY: the caller's contract, as the header says it.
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
        // SAFETY: the caller's contract.
        unsafe { call(client, answer) }.map(|()| QUORATE_OK)
    })
}

/// A line of the stream of the watch that was asked for last. QUORATE_ERR_INVALID_MESSAGE if it is no news: the watch is lost then.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_watched(
    client: *mut quorate_revision_client,
    line: *const u8,
    len: usize,
    now: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let line = unsafe { slice(line, len) }?;
        let watched = |client: &mut Client| WatchResponse::from_json(line).map(|news| client.watched(&news, now));
        // SAFETY: the caller's contract.
        unsafe { call(client, watched) }.map(|()| QUORATE_OK)
    })
}

/// The stream of the watch is lost, or could not be made.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_watch_lost(
    client: *mut quorate_revision_client,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(client, |client| client.watch_lost(now)) })
}

/// The session that a lock or a candidate rests on has ended, or must be thought to have. It is nothing to the others.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_session_ended(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(client, Client::session_ended) })
}

/// The clock reads `now`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_tick(
    client: *mut quorate_revision_client,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(client, |client| client.tick(now)) })
}

/// When quorate_revision_client_tick has something to do next. QUORATE_NOTHING while there is nothing.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_next_tick(
    client: *const quorate_revision_client,
    now: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { machine::write_answer(client, now, Client::next_tick_ms) })
}

/// The next thing to do, put to `output`. QUORATE_NOTHING when there is nothing.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_poll(
    client: *mut quorate_revision_client,
    output: *mut quorate_revision_client_output,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_view(client, output, |client, views| {
            client.poll().map(|said| views.polled.keep(said))
        })
    })
}

// ---- sessions

/// Makes a session: a lease of one's own, which is kept alive three times in its life. It ends for its holder before it can end for the server.
///
/// `ttl_s` is how many seconds the lease lasts when it is not kept alive (60 is usual); `lease` its number, 0 to have one chosen; `margin_ms` how long
/// before it can end its holder must think it lost (1,000 is usual): more than clocks drift in that time, and than it takes to stop what the holder does.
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
        // SAFETY: the caller's contract, as the header says it.
        unsafe { write_handle(client, Session::new(config)) }
    })
}

/// Asks for the lease: QUORATE_REVISION_STARTED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_session_start(
    client: *mut quorate_revision_client,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { with(client, |session: &mut Session| session.start(now)) })
}

/// Ends the lease, and with it all keys that live by it: QUORATE_REVISION_CLOSED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_session_close(
    client: *mut quorate_revision_client,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { with(client, |session: &mut Session| session.close(now)) })
}

/// Up to when the holder of a session may act on what rests on its lease. 0 if it may not, and for other clients that have none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_session_valid_until_ms(client: *const quorate_revision_client) -> u64 {
    boundary::guard(|| {
        let valid = |client: &Client| client.session().map_or(0, Session::valid_until_ms);
        // SAFETY: the caller's contract, as the header says it.
        unsafe { query(client, valid) }
    })
}

// ---- locks and elections

/// Makes a lock over a name, which is held by a lease: that of a session that has started. Its queue is the one of etcdctl and of other clients.
/// quorate_revision_mutex_of_session needs no such care.
///
/// QUORATE_ERR_NO_LEASE for lease 0.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_mutex_new(
    name: *const u8,
    len: usize,
    lease: i64,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_handle(client, Mutex::new(slice(name, len)?, leased(lease)?)) })
}

fn leased(lease: i64) -> Result<i64, quorate_status> {
    if lease == 0 {
        Err(QUORATE_ERR_NO_LEASE)
    } else {
        Ok(lease)
    }
}

/// Makes a lock over a name of a session: the handle is that of the lock from now on, and functions of sessions still take it. The session begins and ends
/// with the lock, is kept alive by the same loop, and when it ends the lock says so. Nothing else is to be told.
///
/// QUORATE_ERR_NO_SESSION for what is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_mutex_of_session(
    client: *mut quorate_revision_client,
    name: *const u8,
    len: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let name = slice(name, len)?;
        call(client, |session| session.become_mutex(name)).map(|()| QUORATE_OK)
    })
}

/// Sets after how many milliseconds without news a lock, a candidate or an observer looks for itself, because its watch may be dead: 30,000 if nobody does.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_set_patience(
    client: *mut quorate_revision_client,
    milliseconds: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(client, |client| client.set_patience_ms(milliseconds)) })
}

/// Whether requests wait for a new token: the last one was refused because its own is not valid any more. Get one from /v3/auth/authenticate; they are
/// sent again by themselves. False on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_client_needs_token(client: *const quorate_revision_client) -> bool {
    // SAFETY: the caller's contract, as the header says it.
    boundary::guard(|| unsafe { query(client, Client::needs_token) })
}

/// Takes the lock, and waits for it if somebody has it: QUORATE_REVISION_HELD.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_mutex_lock(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { with(client, Mutex::lock) })
}

/// Takes the lock if nobody has it; else QUORATE_REVISION_FAILED with QUORATE_ERR_LOCKED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_mutex_try_lock(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { with(client, Mutex::try_lock) })
}

/// Gives the lock back, or stops to wait for it: QUORATE_REVISION_RELEASED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_mutex_unlock(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { with(client, Mutex::unlock) })
}

/// Makes a candidate for a name, by a lease: that of a session that has started. QUORATE_ERR_NO_LEASE for lease 0.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_election_new(
    name: *const u8,
    len: usize,
    lease: i64,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_handle(client, Election::new(slice(name, len)?, leased(lease)?)) })
}

/// Makes a candidate for a name of a session, as quorate_revision_mutex_of_session makes a lock.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_election_of_session(
    client: *mut quorate_revision_client,
    name: *const u8,
    len: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let name = slice(name, len)?;
        call(client, |session| session.become_election(name)).map(|()| QUORATE_OK)
    })
}

/// Becomes a candidate with a value, and waits until it is elected: QUORATE_REVISION_ELECTED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_election_campaign(
    client: *mut quorate_revision_client,
    value: *const u8,
    len: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let value = slice(value, len)?;
        with(client, |election: &mut Election| election.campaign(value))
    })
}

/// Puts another value in place of the leader's: QUORATE_REVISION_PROCLAIMED or QUORATE_REVISION_NOT_LEADER.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_election_proclaim(
    client: *mut quorate_revision_client,
    value: *const u8,
    len: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let value = slice(value, len)?;
        with(client, |election: &mut Election| election.proclaim(value))
    })
}

/// Stops to lead, or to be a candidate: QUORATE_REVISION_RESIGNED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_election_resign(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { with(client, Election::resign) })
}

/// The condition for transactions that the client holds its lock or leads: as JSON that goes into their `compare`. They do nothing if it does not any
/// more. Valid until the next call of this function with the client. QUORATE_ERR_WRONG_KIND for what is neither a lock nor a candidate.
#[unsafe(no_mangle)]
#[expect(clippy::wildcard_enum_match_arm, reason = "other kinds of client lack this method")]
pub unsafe extern "C" fn quorate_revision_client_guard(
    client: *mut quorate_revision_client,
    guard: *mut *const c_char,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let machine = unsafe { quorate_revision_client::get_mut(client) }?.machine_mut();
        let condition = match &machine.inner {
            Client::Mutex(mutex) => mutex.guard(),
            Client::Election(election) => election.guard(),
            _ => return Err(QUORATE_ERR_WRONG_KIND),
        };
        machine.views.guard = c_text(condition.to_json());
        // SAFETY: the caller's contract.
        unsafe { put(guard, machine.views.guard.as_ptr()) }?;
        Ok(QUORATE_OK)
    })
}

/// Makes somebody who wants to know who leads, without being a candidate: QUORATE_REVISION_LEADER.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_observer_new(
    name: *const u8,
    len: usize,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_handle(client, Observer::new(slice(name, len)?)) })
}

// ---- transactions

/// What a transaction may see of others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_revision_isolation {
    /// All that it reads is of one revision, and neither that nor what it writes has changed since.
    QUORATE_REVISION_SERIALIZABLE_SNAPSHOT = 0,
    /// All that it reads is of one revision, and has not changed since.
    QUORATE_REVISION_SERIALIZABLE = 1,
    /// What it reads has not changed since it was read.
    QUORATE_REVISION_REPEATABLE_READS = 2,
    /// What it reads was there.
    QUORATE_REVISION_READ_COMMITTED = 3,
}

use quorate_revision_isolation::*;

/// Makes a transaction that reads first and writes later. `isolation` is a quorate_revision_isolation. Read, write and commit; at
/// QUORATE_REVISION_CONFLICT, do the same again.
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
        // SAFETY: the caller's contract, as the header says it.
        unsafe { write_handle(client, Stm::new(isolation)) }
    })
}

/// Reads a key: as this transaction wrote it, or as it is in the store. The `data` of `value` is NULL if there is none. QUORATE_NEED_MORE says that it has
/// to be asked for first: read again when QUORATE_REVISION_ANSWERED has come. `value` is valid until the next read.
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
        // SAFETY: the caller's contract, as the header says it, for both.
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
        // SAFETY: the caller's contract.
        unsafe { put(value, found) }?;
        Ok(QUORATE_OK)
    })
}

/// Writes a key, once the transaction is committed. `lease` is what it lives by, 0 for none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_stm_write(
    client: *mut quorate_revision_client,
    key: *const u8,
    key_len: usize,
    value: *const u8,
    value_len: usize,
    lease: i64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (key, value) = (slice(key, key_len)?, slice(value, value_len)?);
        with(client, |stm: &mut Stm| stm.write(key, value, lease))
    })
}

/// Deletes a key, once the transaction is committed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_stm_delete(
    client: *mut quorate_revision_client,
    key: *const u8,
    len: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let key = slice(key, len)?;
        with(client, |stm: &mut Stm| stm.delete(key))
    })
}

/// Does it, if what it read still holds: QUORATE_REVISION_COMMITTED, QUORATE_REVISION_CONFLICT or QUORATE_REVISION_UNKNOWN.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_stm_commit(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { with(client, Stm::commit) })
}

// ---- watches

/// Makes a watch that misses nothing, repeats nothing and splits nothing, whatever becomes of its connection. It begins with what there is.
///
/// It is of one key, or of a range if `range_end_len` is not 0. `progress_ms` is after how long without news it is asked how far the watch is, 0 for never;
/// `patience_ms` how long an answer may take (30,000 is usual).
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
    // SAFETY: the caller's contract, as the header says it.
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

/// Up to which revision everything was told; -1 before anything was, and for other clients.
#[unsafe(no_mangle)]
#[expect(clippy::wildcard_enum_match_arm, reason = "other kinds of client lack this method")]
pub unsafe extern "C" fn quorate_revision_tracker_revision(client: *const quorate_revision_client) -> i64 {
    boundary::guard(|| {
        let revision = |client: &Client| match client {
            Client::WatchTracker(tracker) => tracker.revision(),
            _ => -1,
        };
        // SAFETY: the caller's contract, as the header says it.
        unsafe { query(client, revision) }
    })
}

/// A leader that goes on where it was, by the `token` and the `lease` that QUORATE_REVISION_ELECTED had.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_election_resume(
    name: *const u8,
    name_len: usize,
    token: i64,
    lease: i64,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let leader = Election::new(slice(name, name_len)?, leased(lease)?).leader_key();
        write_handle(client, Election::resume(LeaderKey { rev: token, ..leader }))
    })
}

/// Lets a holder's token pass unless a greater one came before: QUORATE_ERR_STALE_TOKEN. `greatest` is the whole fence: it begins as 0, and is
/// kept with what is protected.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_fence_admit(greatest: *mut i64, token: i64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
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

/// Reads a range, as quorate_revision_stm_read does a key: `kvs` has keys and values alone, until the next call. It is a conflict if a key of it comes,
/// goes or changes.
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
    // SAFETY: the caller's contract, as the header says it.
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

/// Deletes a range, once the transaction is committed. What is written into it afterwards stays.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_stm_delete_range(
    client: *mut quorate_revision_client,
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (key, range_end) = (slice(key, key_len)?, slice(range_end, range_end_len)?);
        with(client, |stm: &mut Stm| stm.delete_range(key, range_end))
    })
}
