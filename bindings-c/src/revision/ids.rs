//! Snowflake IDs, and worker numbers leased from etcd.

use quorate::revision::client::{IdError, Snowflake, SnowflakeConfig, WhenBehind, Worker};

use super::client::{parts, quorate_revision_client, with};
use crate::boundary;
use crate::bytes::slice;
use crate::error::*;
use crate::handle::{Handle, put};
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, machine, query, write_handle};

/// The policy of a Snowflake generator for when the clock is behind the last ID.
#[repr(C)]
pub enum quorate_revision_when_behind {
    /// Fail with QUORATE_ERR_ID_NOT_DUE until the clock has caught up.
    QUORATE_REVISION_WAIT = 0,
    /// {@core revision::client::WhenBehind::Borrow}
    QUORATE_REVISION_BORROW = 1,
    /// Fail with QUORATE_ERR_CLOCK_WENT_BACK.
    QUORATE_REVISION_REFUSE = 2,
}

/// {@core revision::client::SnowflakeConfig} Pass NULL instead for the defaults.
#[repr(C)]
pub struct quorate_revision_snowflake_config {
    /// The Unix time in milliseconds from which timestamps count. Default 1577836800000, the start of 2020.
    pub epoch_ms: u64,
    pub time_bits: u32,
    pub worker_bits: u32,
    pub sequence_bits: u32,
    /// The policy for when the clock is behind the last ID: a quorate_revision_when_behind. Default
    /// QUORATE_REVISION_WAIT.
    pub when_behind: u32,
    pub tolerance_ms: u64,
}

fn to_core(given: Option<&quorate_revision_snowflake_config>) -> Result<SnowflakeConfig, quorate_status> {
    let mut config = SnowflakeConfig::default();
    if let Some(given) = given {
        let choices = [WhenBehind::Wait, WhenBehind::Borrow, WhenBehind::Refuse];
        config.when_behind = *choices
            .get(given.when_behind as usize)
            .ok_or(QUORATE_ERR_INVALID_ARGUMENT)?;
        (config.epoch_ms, config.tolerance_ms) = (given.epoch_ms, given.tolerance_ms);
        (config.time_bits, config.worker_bits, config.sequence_bits) =
            (given.time_bits, given.worker_bits, given.sequence_bits);
    }
    Ok(config)
}

fn status(error: IdError) -> quorate_status {
    quorate_status::of_code(error.code())
}

/// Writes a generated ID to `id`, or the time until the next one is available to `wait_ms`.
///
/// # Safety
/// `id` and `wait_ms` are NULL or writable.
unsafe fn write_id(
    result: Result<u64, IdError>,
    id: *mut u64,
    wait_ms: *mut u64,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `id` and `wait_ms` are NULL or writable.
    unsafe {
        if let (Err(IdError::Wait(wait)), false) = (result, wait_ms.is_null()) {
            put(wait_ms, wait)?;
        }
        put(id, result.map_err(status)?).map(|()| QUORATE_OK)
    }
}

/// A generator of strictly increasing Snowflake IDs for a fixed worker number. To get the number from etcd instead, use
/// quorate_revision_worker_new.
pub struct quorate_revision_snowflake(Machine<Snowflake, ()>);
machine!(quorate_revision_snowflake(Snowflake, ()), b"Qrevids\x01");
lifecycle!(quorate_revision_snowflake: free);

/// Creates an ID generator for the worker number `worker`, and writes it to `ids`. `config` may be NULL for the
/// defaults. Free the generator with quorate_revision_snowflake_free.
///
/// Its IDs have timestamps after the Unix time `after_ms`: pass the quorate_revision_snowflake_last_ms of the previous
/// generator with this worker number, or 0.
///
/// Returns QUORATE_ERR_INVALID_CONFIG for a setting outside its range, and QUORATE_ERR_INVALID_ARGUMENT for an unknown
/// `when_behind`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_snowflake_new(
    config: *const quorate_revision_snowflake_config,
    worker: u32,
    after_ms: u64,
    ids: *mut *mut quorate_revision_snowflake,
) -> quorate_status {
    // SAFETY: the header requires that `config` is NULL or readable, and `ids` is NULL or writable.
    boundary::status(|| unsafe {
        write_handle(
            ids,
            Snowflake::new(to_core(config.as_ref())?, worker, after_ms).map_err(status)?,
        )
    })
}

/// Writes the next ID to `id`. `unix_ms` is the current Unix time in milliseconds.
///
/// Returns QUORATE_ERR_ID_NOT_DUE if the ID is not available yet. Unless `wait_ms` is NULL, it then receives the
/// milliseconds to wait. Other errors: QUORATE_ERR_CLOCK_WENT_BACK, QUORATE_ERR_TIME_OUT_OF_RANGE.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_snowflake_next_id(
    ids: *mut quorate_revision_snowflake,
    unix_ms: u64,
    id: *mut u64,
    wait_ms: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `ids` is NULL or a live handle, and `id` and `wait_ms` are NULL or writable.
    boundary::status(|| unsafe {
        write_id(
            quorate_revision_snowflake::get_mut(ids)?.0.inner.next_id(unix_ms),
            id,
            wait_ms,
        )
    })
}

/// {@core revision::client::Snowflake::last_ms} Returns 0 if `ids` is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_snowflake_last_ms(ids: *const quorate_revision_snowflake) -> u64 {
    // SAFETY: the header requires that `ids` is NULL or a live handle.
    boundary::guard(|| unsafe { query(ids, Snowflake::last_ms) })
}

/// Creates a Snowflake ID generator that leases the lowest free worker number from etcd, and writes it to `client`. No
/// ID is generated twice, even if clocks jump or processes pause. It emits QUORATE_REVISION_HELD,
/// QUORATE_REVISION_RELEASED and QUORATE_REVISION_FAILED. Free the worker with quorate_revision_client_free.
///
/// `name` is its key prefix, and `ttl_s` its lease TTL in seconds. `config` may be NULL for the defaults. Returns
/// QUORATE_ERR_INVALID_CONFIG for a setting outside its range.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_worker_new(
    name: *const u8,
    name_len: usize,
    ttl_s: i64,
    config: *const quorate_revision_snowflake_config,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the header requires that `name` has `name_len` readable bytes, `config` is NULL or readable, and `client`
    // is NULL or writable.
    boundary::status(|| unsafe {
        write_handle(
            client,
            Worker::new(slice(name, name_len)?, ttl_s, to_core(config.as_ref())?).map_err(status)?,
        )
    })
}

/// {@core revision::client::Worker::claim}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_worker_claim(
    client: *mut quorate_revision_client,
    unix_ms: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { with(client, |worker: &mut Worker| worker.claim(unix_ms, now)) })
}

/// {@core revision::client::Worker::release}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_worker_release(
    client: *mut quorate_revision_client,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle.
    boundary::status(|| unsafe { with(client, |worker: &mut Worker| worker.release(now)) })
}

/// Writes the worker number to `number`. Returns QUORATE_ERR_NO_NUMBER if none is held.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_worker_number(
    client: *mut quorate_revision_client,
    number: *mut u32,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `number` is NULL or writable.
    boundary::status(|| unsafe {
        put(
            number,
            parts::<Worker>(client)?.0.number().ok_or(QUORATE_ERR_NO_NUMBER)?,
        )
        .map(|()| QUORATE_OK)
    })
}

/// Writes the worker's next ID to `id`, like quorate_revision_snowflake_next_id. `unix_ms` is the wall clock and `now`
/// the monotonic clock, both in milliseconds.
///
/// Also returns QUORATE_ERR_NO_NUMBER if the worker has no number, or its lease may have expired. After
/// QUORATE_ERR_ID_NOT_DUE, poll the client: it may need to reserve more timestamps.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_worker_next_id(
    client: *mut quorate_revision_client,
    unix_ms: u64,
    now: u64,
    id: *mut u64,
    wait_ms: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `client` is NULL or a live handle, and `id` and `wait_ms` are NULL or writable.
    boundary::status(|| unsafe { write_id(parts::<Worker>(client)?.0.next_id(unix_ms, now), id, wait_ms) })
}
