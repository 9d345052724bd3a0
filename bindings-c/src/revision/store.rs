//! The key-value store.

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

/// {@members revision::Config} The settings of a quorate_revision_store. Fill them with quorate_revision_config_init,
/// then change individual fields.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_revision_config {
    pub cluster_id: u64,
    pub member_id: u64,
    pub max_txn_ops: u64,
    pub min_lease_ttl_s: i64,
    pub progress_notify_ms: u64,
    pub max_response_bytes: u64,
    pub max_batch_revisions: u64,
    pub sweep_per_write: u64,
    /// The minor version of etcd 3 whose behaviour to follow, from 4 to 7. The default, 0, follows the latest versions.
    pub etcd_minor: u8,
}

impl quorate_revision_config {
    fn to_core(self) -> Result<Config, quorate_status> {
        let to_usize = |count: u64| usize::try_from(count).unwrap_or(usize::MAX);
        Ok(Config {
            profile: match self.etcd_minor {
                0 => Profile::Latest,
                4 => Profile::V3_4,
                5 => Profile::V3_5,
                6 => Profile::V3_6,
                7 => Profile::V3_7,
                _ => return Err(QUORATE_ERR_INVALID_ARGUMENT),
            },
            cluster_id: self.cluster_id,
            member_id: self.member_id,
            max_txn_ops: to_usize(self.max_txn_ops),
            min_lease_ttl_s: self.min_lease_ttl_s,
            progress_notify_ms: self.progress_notify_ms,
            max_response_bytes: to_usize(self.max_response_bytes),
            max_batch_revisions: to_usize(self.max_batch_revisions),
            sweep_per_write: to_usize(self.sweep_per_write),
        })
    }
}

/// Fills `config` with the default settings.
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
            etcd_minor: 0,
        };
        // SAFETY: the header requires that `config` is NULL or writable.
        unsafe { put(config, filled) }?;
        Ok(QUORATE_OK)
    })
}

/// etcd's multi-version key-value store, with watches, leases and compaction. Times are in milliseconds of any
/// monotonic clock, and matter only for leases and progress notifications.
///
///     quorate_revision_store *store;
///     quorate_revision_store_new(NULL, &store);                                                    // 1. create it
///     quorate_revision_put(store, (const uint8_t *)"a", 1, (const uint8_t *)"1", 1, 0, &revision); // 2. make requests
///     while (quorate_revision_store_poll(store, &output) == QUORATE_OK) { ... }                    // 3. poll outputs
///
/// For requests that have no function here, such as transactions, use quorate_revision_serve. A rejected request
/// changes nothing, and its error message is etcd's. A function's views are valid until the same function is called
/// again on that store, or the store is freed.
///
/// The saved state has a snapshot, the settings, the clock and the store's role in its group. It omits the watches,
/// which belong to connections; a clone keeps them. The state hash covers only the contents of a snapshot.
pub struct quorate_revision_store(Machine<Store, Views>);
machine!(quorate_revision_store(Store, Views), b"Qrevstr\x01");
lifecycle!(quorate_revision_store: free, clone, state, from_state, state_hash, error_code, error);

/// The storage behind a store's views.
#[derive(Default)]
pub(crate) struct Views {
    polled: PolledStore,
    found: KeyValue,
    range: super::Found,
    served: CString,
}

/// Returns a range request with copies of the two bounds, each given as a pointer and a length.
///
/// # Safety
/// `key` and `range_end` are readable for their lengths.
pub(super) unsafe fn range_of(
    key: (*const u8, usize),
    range_end: (*const u8, usize),
) -> Result<RangeRequest, quorate_status> {
    // SAFETY: the caller guarantees that `key` and `range_end` are readable for their lengths.
    let (key, range_end) = unsafe { (slice(key.0, key.1)?, slice(range_end.0, range_end.1)?) };
    Ok(RangeRequest {
        key: key.into(),
        range_end: range_end.into(),
        ..RangeRequest::default()
    })
}

// ---- creating and saving

/// Creates an empty store at revision 1, and writes it to `store`. `config` may be NULL for the defaults.
/// Free the store with quorate_revision_store_free. Returns QUORATE_ERR_INVALID_ARGUMENT for an unknown `etcd_minor`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_store_new(
    config: *const quorate_revision_config,
    store: *mut *mut quorate_revision_store,
) -> quorate_status {
    boundary::status(|| {
        let config = match config.is_null() {
            true => Config::default(),
            // SAFETY: the header requires that `config` is NULL or readable.
            false => unsafe { required(config) }?.to_core()?,
        };
        // SAFETY: the header requires that `store` is NULL or writable.
        unsafe { put(store, quorate_revision_store::of(Store::new(config)).open()) }?;
        Ok(QUORATE_OK)
    })
}

/// {@core revision::Store::snapshot}
///
/// The snapshot is appended to `buffer`, and is the same in every language.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_store_snapshot(
    store: *const quorate_revision_store,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `store` and `buffer` are NULL or live handles.
        let (store, buffer) = unsafe { (quorate_revision_store::get(store)?, quorate_buffer::get_mut(buffer)?) };
        buffer.bytes.extend(store.machine().inner.snapshot());
        Ok(QUORATE_OK)
    })
}

/// {@core revision::Store::restore}
///
/// Returns QUORATE_ERR_INVALID_SNAPSHOT if the `len` bytes at `data` are not a valid snapshot.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_store_restore(
    store: *mut quorate_revision_store,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `data` has `len` readable bytes.
        let snapshot = unsafe { slice(data, len) }?;
        // SAFETY: the header requires that `store` is NULL or a live handle.
        unsafe { try_update(store, |store| store.restore(snapshot)) }
    })
}

// ---- requests

/// Writes a key, and attaches it to the lease with the ID `lease`, or to none if that is 0. Unless `revision` is NULL,
/// it receives the revision of the write.
///
/// Returns QUORATE_ERR_EMPTY_KEY if the key is empty, and QUORATE_ERR_LEASE_NOT_FOUND if the lease does not exist.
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
        // SAFETY: the header requires that `key` and `value` are readable for their lengths.
        let (key, value) = unsafe { (slice(key, key_len)?, slice(value, value_len)?) };
        let request = PutRequest {
            key: key.into(),
            value: value.into(),
            lease,
            ..PutRequest::default()
        };
        // SAFETY: the header requires that `store` is NULL or a live handle, and `revision` is NULL or writable.
        unsafe { put_optional(revision, call(store, |store| store.put(&request))?.header.revision) }
    })
}

/// Writes `value` to `out` unless that is NULL.
///
/// # Safety
/// `out` is NULL or writable.
unsafe fn put_optional(out: *mut i64, value: i64) -> Result<quorate_status, quorate_status> {
    if !out.is_null() {
        // SAFETY: the caller guarantees that `out` is NULL or writable.
        unsafe { put(out, value) }?;
    }
    Ok(QUORATE_OK)
}

/// Reads a key at `revision`, or at the current revision if that is 0, into `kv`. Its views are valid until the next
/// call of this function on `store`.
///
/// Returns QUORATE_NOTHING if the key does not exist. Errors: QUORATE_ERR_EMPTY_KEY, QUORATE_ERR_FUTURE_REVISION,
/// QUORATE_ERR_COMPACTED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_get(
    store: *mut quorate_revision_store,
    key: *const u8,
    key_len: usize,
    revision: i64,
    kv: *mut quorate_revision_key_value,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `key` has `key_len` readable bytes.
        let request = RangeRequest {
            revision,
            ..unsafe { range_of((key, key_len), (core::ptr::null(), 0)) }?
        };
        // SAFETY: the header requires that `store` is NULL or a live handle.
        let found = unsafe { call(store, |store| store.range(&request)) }?;
        // SAFETY: the header requires that `store` is NULL or a live handle, and `kv` is NULL or writable.
        unsafe {
            write_view(store, kv, |_, views| {
                views.found = found.kvs.into_iter().next()?;
                Some(quorate_revision_key_value::of(&views.found))
            })
        }
    })
}

/// Reads the keys from `key` up to but excluding `range_end` at `revision`, or at the current revision if that is 0. A
/// `range_end` of one zero byte selects all keys from `key` on. `limit` is the maximum number of keys, or 0 for all.
///
/// `kvs` receives an array in key order, and `count` its length. It is valid until the next call of this function on
/// `store`. Errors: QUORATE_ERR_EMPTY_KEY, QUORATE_ERR_FUTURE_REVISION, QUORATE_ERR_COMPACTED.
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
        // SAFETY: the header requires that `key` and `range_end` are readable for their lengths.
        let request = RangeRequest {
            revision,
            limit,
            ..unsafe { range_of((key, key_len), (range_end, range_end_len)) }?
        };
        // SAFETY: the header requires that `store` is NULL or a live handle.
        let found = unsafe { call(store, |store| store.range(&request)) }?;
        // SAFETY: the header requires that `store` is NULL or a live handle.
        let views = &mut unsafe { quorate_revision_store::get_mut(store) }?.machine_mut().views;
        // SAFETY: the header requires that `kvs` and `count` are NULL or writable.
        unsafe { put_list(kvs, count, views.range.keep(found.kvs)) }
    })
}

/// Deletes `key`, or the keys from `key` up to but excluding `range_end` if `range_end_len` is not 0. Unless `deleted`
/// is NULL, it receives the number of deleted keys.
///
/// Returns QUORATE_ERR_EMPTY_KEY if the key is empty.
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
        // SAFETY: the header requires that `key` and `range_end` are readable for their lengths.
        let RangeRequest { key, range_end, .. } = unsafe { range_of((key, key_len), (range_end, range_end_len)) }?;
        let request = DeleteRangeRequest {
            key,
            range_end,
            prev_kv: false,
        };
        // SAFETY: the header requires that `store` is NULL or a live handle, and `deleted` is NULL or writable.
        unsafe { put_optional(deleted, call(store, |store| store.delete_range(&request))?.deleted) }
    })
}

/// Compacts the history, so that revisions before `revision` can no longer be read or watched. This takes effect
/// immediately. The memory is freed incrementally by later writes and ticks.
///
/// Returns QUORATE_ERR_COMPACTED if `revision` is already compacted, and QUORATE_ERR_FUTURE_REVISION if it does not
/// exist yet.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_compact(store: *mut quorate_revision_store, revision: i64) -> quorate_status {
    boundary::status(|| {
        let request = CompactionRequest {
            revision,
            physical: false,
        };
        // SAFETY: the header requires that `store` is NULL or a live handle.
        unsafe { try_update(store, |store| store.compact(&request).map(drop)) }
    })
}

/// Grants a lease for `ttl` seconds. With an `id` of 0, the store chooses the lease ID. Unless `granted` is NULL, it
/// receives the ID. `now` is in milliseconds.
///
/// When the lease expires, quorate_revision_store_poll returns QUORATE_REVISION_LEASE_ENDED, and the caller must revoke
/// it. In a Raft group only the primary reports this, so each member must call quorate_revision_set_term before it
/// applies anything.
///
/// Errors: QUORATE_ERR_LEASE_EXISTS, QUORATE_ERR_LEASE_TTL_TOO_LARGE.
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
        // SAFETY: the header requires that `store` is NULL or a live handle, and `granted` is NULL or writable.
        unsafe { put_optional(granted, call(store, |store| store.lease_grant(&request, now))?.id) }
    })
}

/// {@core revision::Store::lease_revoke} Returns QUORATE_ERR_LEASE_NOT_FOUND if no lease has this `id`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_lease_revoke(store: *mut quorate_revision_store, id: i64) -> quorate_status {
    boundary::status(|| {
        let request = LeaseRevokeRequest { id };
        // SAFETY: the header requires that `store` is NULL or a live handle.
        unsafe { try_update(store, |store| store.lease_revoke(&request).map(drop)) }
    })
}

/// Renews the lease `id` at the time `now`, in milliseconds. Unless `ttl` is NULL, it receives the new TTL in seconds,
/// which is 0 if the lease has expired or does not exist. In a Raft group, call this on the primary.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_lease_keep_alive(
    store: *mut quorate_revision_store,
    id: i64,
    now: u64,
    ttl: *mut i64,
) -> quorate_status {
    boundary::status(|| {
        let renew = |store: &mut Store| Ok::<_, quorate::revision::Error>(store.lease_keep_alive(id, now).ttl);
        // SAFETY: the header requires that `store` is NULL or a live handle, and `ttl` is NULL or writable.
        unsafe { put_optional(ttl, call(store, renew)?) }
    })
}

// ---- the gateway

/// Handles a POST of the `len` bytes at `data` to the NUL-terminated `path`, as etcd's JSON gateway does. This includes
/// transactions. A store can thus replace a cluster for an etcd client, with or without an HTTP server. Requests over
/// 1.5 MiB are rejected, as in etcd. `now` is in milliseconds.
///
/// Unless `http_status` is NULL, it receives 200 or the HTTP status of the error. `body` receives the NUL-terminated
/// JSON response, which is valid until the next call of this function on `store`.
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
        // SAFETY: the header requires that `path` is NULL or a C string, and `data` has `len` readable bytes.
        let (path, request) = unsafe { (read(path)?, slice(data, len)?) };
        // SAFETY: the header requires that `store` is NULL or a live handle.
        let Machine { inner, views, .. } = unsafe { quorate_revision_store::get_mut(store) }?.machine_mut();
        if body.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        let served = inner.serve(path, request, now);
        if !http_status.is_null() {
            // SAFETY: the header requires that `http_status` is NULL or writable.
            unsafe { put(http_status, served.status) }?;
        }
        views.served = c_text(served.body);
        // SAFETY: the header requires that `body` is NULL or writable.
        unsafe { put(body, views.served.as_ptr()) }?;
        Ok(QUORATE_OK)
    })
}

/// Handles a client's JSON message on the /v3/watch stream with the ID `stream`: a create_request, cancel_request or
/// progress_request. Responses come from quorate_revision_store_poll.
///
/// Returns QUORATE_ERR_INVALID_MESSAGE if the `len` bytes at `data` are not such a message.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_serve_watch(
    store: *mut quorate_revision_store,
    stream: u64,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `data` has `len` readable bytes.
        let body = unsafe { slice(data, len) }?;
        // SAFETY: the header requires that `store` is NULL or a live handle.
        unsafe { try_update(store, |store| store.serve_watch(stream, body)) }
    })
}

// ---- watches

/// {@core revision::Store::watch}
///
/// The caller chooses the `stream` ID. The watch covers `key`, or the keys up to but excluding `range_end` if
/// `range_end_len` is not 0. `start_revision` is the first revision to report, or 0 for future changes only. If
/// `prev_kv` is nonzero, events include the previous key-value pair.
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
        // SAFETY: the header requires that `key` and `range_end` are readable for their lengths.
        let RangeRequest { key, range_end, .. } = unsafe { range_of((key, key_len), (range_end, range_end_len)) }?;
        let request = WatchCreateRequest {
            key,
            range_end,
            start_revision,
            prev_kv: prev_kv != 0,
            ..WatchCreateRequest::default()
        };
        // SAFETY: the header requires that `store` is NULL or a live handle.
        unsafe { update(store, |store| store.watch(stream, &request)) }
    })
}

/// {@core revision::Store::pause_stream}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_pause_stream(
    store: *mut quorate_revision_store,
    stream: u64,
) -> quorate_status {
    // SAFETY: the header requires that `store` is NULL or a live handle.
    boundary::status(|| unsafe { update(store, |store| store.pause_stream(stream)) })
}

/// {@core revision::Store::resume_stream}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_resume_stream(
    store: *mut quorate_revision_store,
    stream: u64,
) -> quorate_status {
    // SAFETY: the header requires that `store` is NULL or a live handle.
    boundary::status(|| unsafe { update(store, |store| store.resume_stream(stream)) })
}

/// {@core revision::Store::close_stream}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_close_stream(
    store: *mut quorate_revision_store,
    stream: u64,
) -> quorate_status {
    // SAFETY: the header requires that `store` is NULL or a live handle.
    boundary::status(|| unsafe { update(store, |store| store.close_stream(stream)) })
}

/// Writes the next output to `output`, which invalidates the views of the previous one. Returns QUORATE_NOTHING, and
/// leaves `output` unchanged, if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_store_poll(
    store: *mut quorate_revision_store,
    output: *mut quorate_revision_store_output,
) -> quorate_status {
    // SAFETY: the header requires that `store` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(store, output, |store, views| {
            store.poll().map(|next| views.polled.keep(next))
        })
    })
}

// ---- time and replication

/// {@core revision::Store::tick}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_store_tick(store: *mut quorate_revision_store, now: u64) -> quorate_status {
    // SAFETY: the header requires that `store` is NULL or a live handle.
    boundary::status(|| unsafe { update(store, |store| store.tick(now)) })
}

/// Writes the time in milliseconds at which quorate_revision_store_tick is next due to `at`. Returns QUORATE_NOTHING if
/// no timer is pending.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_store_next_tick(
    store: *const quorate_revision_store,
    at: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `store` is NULL or a live handle, and `at` is NULL or writable.
    boundary::status(|| unsafe { write_answer(store, at, Store::next_tick_ms) })
}

/// {@core revision::Store::set_primary}
///
/// `primary` is nonzero for yes, and `now` is in milliseconds. A new standalone store becomes the primary with its
/// first lease.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_set_primary(
    store: *mut quorate_revision_store,
    primary: u8,
    extra_ms: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `store` is NULL or a live handle.
    boundary::status(|| unsafe { update(store, |store| store.set_primary(primary != 0, extra_ms, now)) })
}

/// {@core revision::Store::set_term}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_set_term(store: *mut quorate_revision_store, term: u64) -> quorate_status {
    // SAFETY: the header requires that `store` is NULL or a live handle.
    boundary::status(|| unsafe { update(store, |store| store.set_term(term)) })
}

// ---- queries

/// Writes the store's current revision to `revision`, and the revision of its last compaction to `compacted`, or -1 if
/// there was none. Either pointer may be NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_of(
    store: *const quorate_revision_store,
    revision: *mut i64,
    compacted: *mut i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `store` is NULL or a live handle.
        let store = &unsafe { quorate_revision_store::get(store) }?.machine().inner;
        // SAFETY: the header requires that `revision` and `compacted` are NULL or writable.
        unsafe {
            put_optional(revision, store.revision())?;
            put_optional(compacted, store.compact_revision())
        }
    })
}

/// Appends to `buffer` the range end that selects all keys starting with the `len` bytes at `data`.
///
/// Returns QUORATE_ERR_INVALID_ARGUMENT if `data` points into `buffer`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_prefix_end(
    data: *const u8,
    len: usize,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `data` has `len` readable bytes, and `buffer` is NULL or a live handle.
        let (prefix, buffer) = unsafe { (slice(data, len)?, quorate_buffer::get_mut(buffer)?) };
        if quorate_bytes::of(prefix).overlaps(quorate_bytes::of(&buffer.bytes)) {
            return Err(QUORATE_ERR_INVALID_ARGUMENT);
        }
        buffer.bytes.extend(quorate::revision::prefix_end(prefix));
        Ok(QUORATE_OK)
    })
}

// ---- lease checkpoints

/// Takes the next lease checkpoint for the primary to propose: writes a lease ID to `lease`, and its remaining TTL in
/// seconds to `remaining_s`. Returns QUORATE_NOTHING if there is none. `now` is in milliseconds.
///
/// Call this after each tick. Also call it after each keep-alive, and apply the checkpoint before you respond. Without
/// checkpoints, each new leader resets leases to their full TTL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_next_lease_checkpoint(
    store: *mut quorate_revision_store,
    now: u64,
    lease: *mut i64,
    remaining_s: *mut i64,
) -> quorate_status {
    // SAFETY: the header requires that `store` is NULL or a live handle, and `lease` and `remaining_s` are NULL or
    // writable.
    boundary::status(|| unsafe {
        put(remaining_s, 0)?;
        machine::write_view(store, lease, |store, _| {
            let (lease, left) = store.next_lease_checkpoint(now)?;
            put(remaining_s, left).ok().map(|()| lease)
        })
    })
}

/// {@core revision::Store::checkpoint_lease}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_checkpoint_lease(
    store: *mut quorate_revision_store,
    lease: i64,
    remaining_s: i64,
) -> quorate_status {
    // SAFETY: the header requires that `store` is NULL or a live handle.
    boundary::status(|| unsafe { machine::update(store, |store| store.checkpoint_lease(lease, remaining_s)) })
}
