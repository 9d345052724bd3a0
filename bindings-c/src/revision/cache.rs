//! A local cache of a range of etcd's keys.

use quorate::revision::client::{CacheConfig, TrackerConfig, WatchCache};
use quorate::revision::{RangeRequest, WatchCreateRequest};

use super::client::{parts, quorate_revision_client, with};
use super::output::quorate_revision_store_output;
use super::quorate_revision_key_value;
use super::store::range_of;
use crate::boundary;
use crate::error::*;
use crate::handle::put;
use crate::handle::put_list;
use crate::machine::{call, write_handle};

/// Creates a watch cache, and writes it to `client`: a local copy of `key`, or of the keys up to but excluding
/// `range_end` if `range_end_len` is not 0. Free the cache with quorate_revision_client_free.
///
/// It keeps the last `window` revisions (typically 2,048), for historical reads and lagging watches. It is driven like
/// a tracker (quorate_revision_tracker_new), and has the same outputs.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cache_new(
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
    window: i64,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the header requires that `key` and `range_end` are readable for their lengths, and `client` is NULL or
    // writable.
    boundary::status(|| unsafe {
        let RangeRequest { key, range_end, .. } = range_of((key, key_len), (range_end, range_end_len))?;
        let tracker = TrackerConfig {
            key,
            range_end,
            ..TrackerConfig::default()
        };
        write_handle(client, WatchCache::new(CacheConfig { tracker, window }))
    })
}

/// {@core revision::client::WatchCache::refresh}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cache_refresh(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { with(client, WatchCache::refresh) })
}

/// Reads a range from the cache's local copy. The arguments and errors are those of quorate_revision_range. The array
/// is valid until the next call of this function on `client`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cache_range(
    client: *mut quorate_revision_client,
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
    revision: i64,
    limit: i64,
    kvs: *mut *const quorate_revision_key_value,
    count: *mut usize,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, `key` and `range_end` are readable for their
    // lengths, and `kvs` and `count` are NULL or writable.
    boundary::status(|| unsafe {
        let request = RangeRequest {
            revision,
            limit,
            ..range_of((key, key_len), (range_end, range_end_len))?
        };
        let found = parts::<WatchCache>(client)?.0.store().range(&request);
        let found = call(client, |_| found)?;
        put_list(kvs, count, parts::<WatchCache>(client)?.1.range.keep(found.kvs))
    })
}

/// Writes the revision of the cache's copy to `revision`, and the time in milliseconds at which it was last known to be
/// current to `heard_ms`. The revision is above 0 once the cache has loaded.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cache_as_of(
    client: *mut quorate_revision_client,
    revision: *mut i64,
    heard_ms: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `revision` and `heard_ms` are NULL or
    // writable.
    boundary::status(|| unsafe {
        let as_of = parts::<WatchCache>(client)?.0.as_of();
        put(revision, as_of.0).and(put(heard_ms, as_of.1)).map(|()| QUORATE_OK)
    })
}

/// Creates a local watch on the cache's copy, like quorate_revision_watch. The caller chooses the `stream` ID. A
/// `start_revision` of 0 watches future changes only. Responses come from quorate_revision_cache_poll_watches.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cache_watch(
    client: *mut quorate_revision_client,
    stream: u64,
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
    start_revision: i64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `key` and `range_end` are readable for
    // their lengths.
    boundary::status(|| unsafe {
        let RangeRequest { key, range_end, .. } = range_of((key, key_len), (range_end, range_end_len))?;
        let request = WatchCreateRequest {
            key,
            range_end,
            start_revision,
            ..WatchCreateRequest::default()
        };
        with(client, |cache: &mut WatchCache| cache.watch(stream, &request))
    })
}

/// Closes a local watch stream of the cache, and removes its watches.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cache_close_stream(
    client: *mut quorate_revision_client,
    stream: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { with(client, |cache: &mut WatchCache| cache.close_stream(stream)) })
}

/// Writes the next response for the cache's local watches to `output`, or returns QUORATE_NOTHING if there is none. Its
/// views are valid until the next call of this function on `client`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cache_poll_watches(
    client: *mut quorate_revision_client,
    output: *mut quorate_revision_store_output,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe {
        let (cache, views) = parts::<WatchCache>(client)?;
        if output.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        put(
            output,
            views.watch_output.keep(cache.poll_watches().ok_or(QUORATE_NOTHING)?),
        )
        .map(|()| QUORATE_OK)
    })
}
