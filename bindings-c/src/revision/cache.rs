//! A copy of a range of keys that follows etcd.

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

/// A copy of a key or a range, with its last `window` revisions (2048 is usual). It is driven as a tracker is, and says the same.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cache_new(
    key: *const u8,
    key_len: usize,
    range_end: *const u8,
    range_end_len: usize,
    window: i64,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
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

/// Has it catch up with etcd. After QUORATE_REVISION_ANSWERED, a read sees every write that was done before.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cache_refresh(client: *mut quorate_revision_client) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { with(client, WatchCache::refresh) })
}

/// Reads the copy, as quorate_revision_range does a store.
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
    // SAFETY: the caller's contract, as the header says it.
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

/// Up to which revision the copy goes, and when that was heard.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cache_as_of(
    client: *mut quorate_revision_client,
    revision: *mut i64,
    heard_ms: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let as_of = parts::<WatchCache>(client)?.0.as_of();
        put(revision, as_of.0).and(put(heard_ms, as_of.1)).map(|()| QUORATE_OK)
    })
}

/// Makes a watch on the copy, on a stream that the caller numbers. A `start_revision` of 0 is now.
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
    // SAFETY: the caller's contract, as the header says it.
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

/// Ends the watches of a stream.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cache_close_stream(
    client: *mut quorate_revision_client,
    stream: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { with(client, |cache: &mut WatchCache| cache.close_stream(stream)) })
}

/// What the watches on the copy are told, or QUORATE_NOTHING. It is valid until the next call of this.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_cache_poll_watches(
    client: *mut quorate_revision_client,
    output: *mut quorate_revision_store_output,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (cache, views) = parts::<WatchCache>(client)?;
        if output.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        put(output, views.news.keep(cache.poll_watches().ok_or(QUORATE_NOTHING)?)).map(|()| QUORATE_OK)
    })
}
