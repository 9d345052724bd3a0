//! The store.

use core::ffi::c_char;
use std::ffi::CString;

use quorate::revision::{
    CompactionRequest, Config, DeleteRangeRequest, KeyValue, LeaseGrantRequest, LeaseRevokeRequest, Profile,
    PutRequest, RangeRequest, Store, WatchCreateRequest,
};

use super::output::{PolledStore, quorate_revision_store_output};
use super::quorate_revision_key_value;
use crate::boundary;
use crate::bytes::{quorate_buffer, quorate_bytes, required, slice};
use crate::error::*;
use crate::handle::{Handle, put, put_list};
use crate::lifecycle::lifecycle;
use crate::machine::{self, Machine, MachineHandle, call, machine, try_update, update, write_answer, write_view};
use crate::text::{c_text, read};

/// Settings of a store, to be filled by quorate_revision_config_init before single ones are changed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_revision_config {
    /// What answers say which cluster it is. Default 0.
    pub cluster_id: u64,
    /// What answers say which member it is. Default 0.
    pub member_id: u64,
    /// The most requests, or conditions, of a transaction; those of one within count too. Default 128.
    pub max_txn_ops: u64,
    /// What a lease lasts at least, in seconds: longer than an election. Default 2.
    pub min_lease_ttl_s: i64,
    /// After how long without news a watch that wants it is told how far it is. Default 600,000.
    pub progress_notify_ms: u64,
    /// The most bytes of events in an answer that may be cut in parts. Default 2 MiB.
    pub max_response_bytes: u64,
    /// The most revisions in an answer to a watch that is behind. Default 1,000.
    pub max_batch_revisions: u64,
    /// How many superseded changes are dropped with each write, after history is forgotten. Default 16.
    pub sweep_per_write: u64,
    /// Whether the rules of etcd 3.4 hold where they differ from the latest ones: 0 for no and anything else for yes. Default no.
    pub as_v3_4: u8,
}

impl quorate_revision_config {
    fn to_core(self) -> Config {
        let places = |count: u64| usize::try_from(count).unwrap_or(usize::MAX);
        Config {
            profile: if self.as_v3_4 == 0 {
                Profile::Latest
            } else {
                Profile::V3_4
            },
            cluster_id: self.cluster_id,
            member_id: self.member_id,
            max_txn_ops: places(self.max_txn_ops),
            min_lease_ttl_s: self.min_lease_ttl_s,
            progress_notify_ms: self.progress_notify_ms,
            max_response_bytes: places(self.max_response_bytes),
            max_batch_revisions: places(self.max_batch_revisions),
            sweep_per_write: places(self.sweep_per_write),
        }
    }
}

/// Fills in the defaults.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_config_init(config: *mut quorate_revision_config) -> quorate_status {
    boundary::status(|| {
        let core = Config::default();
        let filled = quorate_revision_config {
            cluster_id: core.cluster_id,
            member_id: core.member_id,
            max_txn_ops: core.max_txn_ops as u64,
            min_lease_ttl_s: core.min_lease_ttl_s,
            progress_notify_ms: core.progress_notify_ms,
            max_response_bytes: core.max_response_bytes as u64,
            max_batch_revisions: core.max_batch_revisions as u64,
            sweep_per_write: core.sweep_per_write as u64,
            as_v3_4: 0,
        };
        // SAFETY: the caller's contract, as the header says it.
        unsafe { put(config, filled) }?;
        Ok(QUORATE_OK)
    })
}

/// etcd's history of every key: a store that remembers each version, tells what changes, and forgets when told to. Times are milliseconds of any
/// clock that does not go back; they matter to leases and to progress alone.
///
///     quorate_revision_store *store;
///     quorate_revision_store_new(NULL, &store);                                                        // 1. make it
///     quorate_revision_put(store, (const uint8_t *)"a", 1, (const uint8_t *)"1", 1, 0, &revision);     // 2. ask it for things
///     while (quorate_revision_store_poll(store, &output) == QUORATE_OK) { ... }                        // 3. do what it says
///
/// What is not a function here is a request of etcd's JSON gateway: quorate_revision_serve. A refused request changes nothing. What a function
/// hands out is valid until the same function is called again on that store, or until it is freed.
pub struct quorate_revision_store(Machine<Store, Views>);
machine!(quorate_revision_store(Store, Views), b"Qrevstr\x01");
lifecycle!(quorate_revision_store: free, clone, state, from_state, state_hash, error_code, error);

/// What the views of a store point to.
#[derive(Default)]
pub(crate) struct Views {
    polled: PolledStore,
    found: KeyValue,
    range: super::Found,
    served: CString,
}

/// Reads what bounds a range.
///
/// # Safety
/// As [`slice`], for both.
pub(super) unsafe fn range_of(
    key: (*const u8, usize),
    range_end: (*const u8, usize),
) -> Result<RangeRequest, quorate_status> {
    // SAFETY: the caller's contract, for both.
    let (key, range_end) = unsafe { (slice(key.0, key.1)?, slice(range_end.0, range_end.1)?) };
    Ok(RangeRequest {
        key: key.into(),
        range_end: range_end.into(),
        ..RangeRequest::default()
    })
}

// ---- a store's life

/// Makes an empty store, at revision 1. `config` may be NULL for the defaults. Free it with quorate_revision_store_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_store_new(
    config: *const quorate_revision_config,
    store: *mut *mut quorate_revision_store,
) -> quorate_status {
    boundary::status(|| {
        let config = match config.is_null() {
            true => Config::default(),
            // SAFETY: the caller's contract, as the header says it.
            false => unsafe { required(config) }?.to_core(),
        };
        // SAFETY: the caller's contract.
        unsafe { put(store, quorate_revision_store::of(Store::new(config)).open()) }?;
        Ok(QUORATE_OK)
    })
}

/// Appends everything that members of a group have in common to `buffer`: keys with their history, revisions, leases. Stores that applied the same
/// requests give the same bytes, in every language.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_store_snapshot(
    store: *const quorate_revision_store,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it, for both.
        let (store, buffer) = unsafe { (quorate_revision_store::get(store)?, quorate_buffer::get_mut(buffer)?) };
        buffer.bytes.extend(store.machine().inner.snapshot());
        Ok(QUORATE_OK)
    })
}

/// Takes over what a snapshot has, in place of what is here. Watches stay, and are told what they did not hear of yet, or that it is forgotten; if it
/// is older than what is here, they end. QUORATE_ERR_INVALID_SNAPSHOT.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_store_restore(
    store: *mut quorate_revision_store,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let snapshot = unsafe { slice(data, len) }?;
        // SAFETY: the caller's contract.
        unsafe { try_update(store, |store| store.restore(snapshot)) }
    })
}

// ---- requests

/// Writes a key. `lease` is what it lives by from now on, 0 for none. `revision`, unless it is NULL, becomes that in which it was written.
///
/// QUORATE_ERR_EMPTY_KEY, QUORATE_ERR_LEASE_NOT_FOUND.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_put(
    store: *mut quorate_revision_store,
    key: *const u8,
    key_len: usize,
    value: *const u8,
    value_len: usize,
    lease: i64,
    revision: *mut i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it, for both.
        let (key, value) = unsafe { (slice(key, key_len)?, slice(value, value_len)?) };
        let request = PutRequest {
            key: key.into(),
            value: value.into(),
            lease,
            ..PutRequest::default()
        };
        // SAFETY: the caller's contract.
        unsafe { say_revision(revision, call(store, |store| store.put(&request))?.header.revision) }
    })
}

/// # Safety
/// `out` is NULL or writable.
unsafe fn say_revision(out: *mut i64, revision: i64) -> Result<quorate_status, quorate_status> {
    if !out.is_null() {
        // SAFETY: the caller's contract.
        unsafe { put(out, revision) }?;
    }
    Ok(QUORATE_OK)
}

/// Reads a key as it is, or as it was at `revision` if that is not 0. QUORATE_NOTHING if there is none.
///
/// QUORATE_ERR_EMPTY_KEY, QUORATE_ERR_FUTURE_REVISION, QUORATE_ERR_COMPACTED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_get(
    store: *mut quorate_revision_store,
    key: *const u8,
    key_len: usize,
    revision: i64,
    kv: *mut quorate_revision_key_value,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let request = RangeRequest {
            revision,
            ..unsafe { range_of((key, key_len), (core::ptr::null(), 0)) }?
        };
        // SAFETY: the caller's contract.
        let found = unsafe { call(store, |store| store.range(&request)) }?;
        // SAFETY: the caller's contract.
        unsafe {
            write_view(store, kv, |_, views| {
                views.found = found.kvs.into_iter().next()?;
                Some(quorate_revision_key_value::of(&views.found))
            })
        }
    })
}

/// Reads a range of keys as they are, or as they were at `revision` if that is not 0: `count` of them, in order. `range_end` is the key behind the
/// last one; one zero byte for all keys from `key` on. `limit` is the most that are wanted, 0 for all. Errors as of quorate_revision_get.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_range(
    store: *mut quorate_revision_store,
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
    revision: i64,
    limit: i64,
    kvs: *mut *const quorate_revision_key_value,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let request = RangeRequest {
            revision,
            limit,
            ..unsafe { range_of((key, key_len), (range_end, range_end_len)) }?
        };
        // SAFETY: the caller's contract.
        let found = unsafe { call(store, |store| store.range(&request)) }?;
        // SAFETY: the caller's contract.
        let views = &mut unsafe { quorate_revision_store::get_mut(store) }?.machine_mut().views;
        // SAFETY: the caller's contract.
        unsafe { put_list(kvs, count, views.range.keep(found.kvs)) }
    })
}

/// Deletes a key, or a range of them if `range_end_len` is not 0. `deleted`, unless it is NULL, becomes how many there were.
///
/// QUORATE_ERR_EMPTY_KEY.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_delete(
    store: *mut quorate_revision_store,
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
    deleted: *mut i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let RangeRequest { key, range_end, .. } = unsafe { range_of((key, key_len), (range_end, range_end_len)) }?;
        let request = DeleteRangeRequest {
            key,
            range_end,
            prev_kv: false,
        };
        // SAFETY: the caller's contract.
        unsafe { say_revision(deleted, call(store, |store| store.delete_range(&request))?.deleted) }
    })
}

/// Forgets what was superseded before a revision. It is so at once for all who ask; what is dropped goes bit by bit, with later writes and ticks.
///
/// QUORATE_ERR_COMPACTED, QUORATE_ERR_FUTURE_REVISION.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_compact(store: *mut quorate_revision_store, revision: i64) -> quorate_status {
    boundary::status(|| {
        let request = CompactionRequest {
            revision,
            physical: false,
        };
        // SAFETY: the caller's contract, as the header says it.
        unsafe { try_update(store, |store| store.compact(&request).map(drop)) }
    })
}

/// Grants a lease for `ttl` seconds. `id` 0 has a number chosen. `granted`, unless it is NULL, becomes its number.
///
/// When its time is over, quorate_revision_store_poll says QUORATE_REVISION_LEASE_ENDED: have it revoked then. In a Raft group only the primary's store
/// does; its members say quorate_revision_set_term before they apply anything.
///
/// QUORATE_ERR_LEASE_EXISTS, QUORATE_ERR_LEASE_TTL_TOO_LARGE.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_lease_grant(
    store: *mut quorate_revision_store,
    ttl: i64,
    id: i64,
    now: u64,
    granted: *mut i64,
) -> quorate_status {
    boundary::status(|| {
        let request = LeaseGrantRequest { ttl, id };
        // SAFETY: the caller's contract, as the header says it.
        unsafe { say_revision(granted, call(store, |store| store.lease_grant(&request, now))?.id) }
    })
}

/// Ends a lease, and deletes its keys in one revision. QUORATE_ERR_LEASE_NOT_FOUND.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_lease_revoke(store: *mut quorate_revision_store, id: i64) -> quorate_status {
    boundary::status(|| {
        let request = LeaseRevokeRequest { id };
        // SAFETY: the caller's contract, as the header says it.
        unsafe { try_update(store, |store| store.lease_revoke(&request).map(drop)) }
    })
}

/// Keeps a lease alive. `ttl`, unless it is NULL, becomes how many seconds it lasts from now on: 0 if there is no such lease any more, or its time is
/// over.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_lease_keep_alive(
    store: *mut quorate_revision_store,
    id: i64,
    now: u64,
    ttl: *mut i64,
) -> quorate_status {
    boundary::status(|| {
        let kept = |store: &mut Store| Ok::<_, quorate::revision::Error>(store.lease_keep_alive(id, now).ttl);
        // SAFETY: the caller's contract, as the header says it.
        unsafe { say_revision(ttl, call(store, kept)?) }
    })
}

// ---- the gateway

/// Answers as etcd's JSON gateway does to a POST of the `len` bytes at `data` at `path`, which is ended by NUL: any request, transactions too.
/// `http_status`, unless it is NULL, becomes 200 or that of an error, and `body` the JSON of the answer, ended by NUL.
///
/// With an HTTP server around it, or without one, a client of etcd finds a store in place of a cluster. Requests of more than 1.5 MiB are refused, as
/// there.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_serve(
    store: *mut quorate_revision_store,
    path: *const c_char,
    data: *const u8,
    len: usize,
    now: u64,
    http_status: *mut u16,
    body: *mut *const c_char,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it, for both.
        let (path, request) = unsafe { (read(path)?, slice(data, len)?) };
        // SAFETY: the caller's contract.
        let Machine { inner, views, .. } = unsafe { quorate_revision_store::get_mut(store) }?.machine_mut();
        let served = inner.serve(path, request, now);
        if !http_status.is_null() {
            // SAFETY: the caller's contract.
            unsafe { put(http_status, served.status) }?;
        }
        views.served = c_text(served.body);
        // SAFETY: the caller's contract.
        unsafe { put(body, views.served.as_ptr()) }?;
        Ok(QUORATE_OK)
    })
}

/// Takes what a client sends over a stream of watches (/v3/watch): JSON with a create_request, a cancel_request or a progress_request.
/// QUORATE_ERR_INVALID_MESSAGE.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_serve_watch(
    store: *mut quorate_revision_store,
    stream: u64,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let body = unsafe { slice(data, len) }?;
        // SAFETY: the caller's contract.
        unsafe { try_update(store, |store| store.serve_watch(stream, body)) }
    })
}

// ---- watches

/// Makes a watch of a key, or of a range of them, on a stream: from now on, quorate_revision_store_poll gives what changes. `start_revision` is the
/// first revision whose changes are wanted, 0 for those to come. `prev_kv` is whether to tell what keys were before. The first answer says that the
/// watch was made, and its number; or that it could not be.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_watch(
    store: *mut quorate_revision_store,
    stream: u64,
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
    start_revision: i64,
    prev_kv: u8,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let RangeRequest { key, range_end, .. } = unsafe { range_of((key, key_len), (range_end, range_end_len)) }?;
        let request = WatchCreateRequest {
            key,
            range_end,
            start_revision,
            prev_kv: prev_kv != 0,
            ..WatchCreateRequest::default()
        };
        // SAFETY: the caller's contract.
        unsafe { update(store, |store| store.watch(stream, &request)) }
    })
}

/// A stream takes nothing for a while. Its watches keep their places, and cost nothing until quorate_revision_resume_stream.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_pause_stream(
    store: *mut quorate_revision_store,
    stream: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(store, |store| store.pause_stream(stream)) })
}

/// A stream takes news again: what it missed comes first, or word that it is forgotten.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_resume_stream(
    store: *mut quorate_revision_store,
    stream: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(store, |store| store.resume_stream(stream)) })
}

/// A stream has ended, and its watches with it. Nothing more comes for it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_close_stream(
    store: *mut quorate_revision_store,
    stream: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(store, |store| store.close_stream(stream)) })
}

/// The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_store_poll(
    store: *mut quorate_revision_store,
    output: *mut quorate_revision_store_output,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_view(store, output, |store, views| {
            store.poll().map(|next| views.polled.keep(next))
        })
    })
}

// ---- time, and what it is to others

/// The clock reads `now`: leases end, watches hear how far they are, and what is forgotten is dropped.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_store_tick(store: *mut quorate_revision_store, now: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(store, |store| store.tick(now)) })
}

/// When quorate_revision_store_tick has something to do next, to `at`. QUORATE_NOTHING while there is nothing.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_store_next_tick(
    store: *const quorate_revision_store,
    at: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { write_answer(store, at, Store::next_tick_ms) })
}

/// Makes this store the one that looks at the clock for leases (not 0), or has it stop (0): in a group the leader's does. One that stands alone does from
/// its first lease on, and needs to be told only after quorate_revision_store_restore. `extra_ms` is what leases last longer at first, because nobody
/// knows when they were kept alive last: an election's time.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_set_primary(
    store: *mut quorate_revision_store,
    primary: u8,
    extra_ms: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(store, |store| store.set_primary(primary != 0, extra_ms, now)) })
}

/// The term of the Raft group that the store applies to, which answers carry beside the revision.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_set_term(store: *mut quorate_revision_store, term: u64) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(store, |store| store.set_term(term)) })
}

// ---- questions

/// The present revision, to `revision`, and up to which history is forgotten, to `compacted`: -1 if it never was. Either may be NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_of(
    store: *const quorate_revision_store,
    revision: *mut i64,
    compacted: *mut i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let store = &unsafe { quorate_revision_store::get(store) }?.machine().inner;
        // SAFETY: the caller's contract, for both.
        unsafe {
            say_revision(revision, store.revision())?;
            say_revision(compacted, store.compact_revision())
        }
    })
}

/// Appends the range end for all keys that begin with the `len` bytes at `data` to `buffer`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_prefix_end(
    data: *const u8,
    len: usize,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it, for both.
        let (prefix, buffer) = unsafe { (slice(data, len)?, quorate_buffer::get_mut(buffer)?) };
        if quorate_bytes::of(prefix).overlaps(quorate_bytes::of(&buffer.bytes)) {
            return Err(QUORATE_ERR_INVALID_ARGUMENT);
        }
        buffer.bytes.extend(quorate::revision::prefix_end(prefix));
        Ok(QUORATE_OK)
    })
}

// ---- errors

/// As quorate_revision_store_new, with the rules of etcd 3.`minor`, from 4 to 7. QUORATE_ERR_INVALID_ARGUMENT for another.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_store_of_version(
    config: *const quorate_revision_config,
    minor: u32,
    store: *mut *mut quorate_revision_store,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let profiles = [Profile::V3_4, Profile::V3_5, Profile::V3_6, Profile::V3_7];
        let profile = *profiles
            .get(minor.wrapping_sub(4) as usize)
            .ok_or(QUORATE_ERR_INVALID_ARGUMENT)?;
        let config = config.as_ref().map_or_else(Config::default, |config| config.to_core());
        machine::write_handle(store, Store::new(Config { profile, ..config }))
    })
}

/// The next checkpoint for the primary of a group to propose: a lease, and the seconds that it has left; or QUORATE_NOTHING. Ask after each tick, and
/// after each keep-alive, which is answered when its checkpoint is applied. Without them each new leader gives a lease its whole time again.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_next_lease_checkpoint(
    store: *mut quorate_revision_store,
    now: u64,
    lease: *mut i64,
    remaining_s: *mut i64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        put(remaining_s, 0)?;
        machine::write_view(store, lease, |store, _| {
            let (lease, left) = store.next_lease_checkpoint(now)?;
            put(remaining_s, left).ok().map(|()| lease)
        })
    })
}

/// Applies a checkpoint of the group's log.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_checkpoint_lease(
    store: *mut quorate_revision_store,
    lease: i64,
    remaining_s: i64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { machine::update(store, |store| store.checkpoint_lease(lease, remaining_s)) })
}
