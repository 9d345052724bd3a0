//! Snowflake ids, and numbers for the workers that make them.

use quorate::revision::client::{IdError, Snowflake, SnowflakeConfig, WhenBehind, Worker};

use super::client::{parts, quorate_revision_client, with};
use crate::boundary;
use crate::bytes::slice;
use crate::error::*;
use crate::handle::{Handle, put};
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, machine, query, write_handle};

/// What is done when the clock is behind the last id.
#[repr(C)]
pub enum quorate_revision_when_behind {
    /// QUORATE_ERR_ID_NOT_DUE, until it has caught up.
    QUORATE_REVISION_WAIT = 0,
    /// Ids go on with times that are yet to come.
    QUORATE_REVISION_BORROW = 1,
    /// QUORATE_ERR_CLOCK_WENT_BACK.
    QUORATE_REVISION_REFUSE = 2,
}

/// How ids are made; NULL in its place is the defaults. All who make ids of one kind have the same epoch and bits, at most 64 in all.
#[repr(C)]
pub struct quorate_revision_snowflake_config {
    /// The Unix time from which milliseconds are counted. Default 1577836800000, the beginning of 2020.
    pub epoch_ms: u64,
    /// Default 41.
    pub time_bits: u32,
    /// Default 10; at most 16.
    pub worker_bits: u32,
    /// Default 12.
    pub sequence_bits: u32,
    /// A quorate_revision_when_behind. Default QUORATE_REVISION_WAIT.
    pub when_behind: u32,
    /// How far the clock may go back before that is refused in any case, and how much time is borrowed. Default 10000.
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

unsafe fn hand_out(
    made: Result<u64, IdError>,
    id: *mut u64,
    wait_ms: *mut u64,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller's contract.
    unsafe {
        if let (Err(IdError::Wait(wait)), false) = (made, wait_ms.is_null()) {
            put(wait_ms, wait)?;
        }
        put(id, made.map_err(status)?).map(|()| QUORATE_OK)
    }
}

/// Makes ids that only grow, for a worker whose number is given.
pub struct quorate_revision_snowflake(Machine<Snowflake, ()>);
machine!(quorate_revision_snowflake(Snowflake, ()), b"Qrevids\x01");
lifecycle!(quorate_revision_snowflake: free);

/// `after_ms` is the quorate_revision_snowflake_last_ms of the worker's last life, or 0. QUORATE_ERR_INVALID_CONFIG.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_snowflake_new(
    config: *const quorate_revision_snowflake_config,
    worker: u32,
    after_ms: u64,
    ids: *mut *mut quorate_revision_snowflake,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_handle(
            ids,
            Snowflake::new(to_core(config.as_ref())?, worker, after_ms).map_err(status)?,
        )
    })
}

/// The next id, when the wall clock reads `unix_ms`. With QUORATE_ERR_ID_NOT_DUE, `wait_ms`, unless it is NULL, becomes how long to wait.
/// QUORATE_ERR_CLOCK_WENT_BACK, QUORATE_ERR_TIME_OUT_OF_RANGE.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_snowflake_next_id(
    ids: *mut quorate_revision_snowflake,
    unix_ms: u64,
    id: *mut u64,
    wait_ms: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        hand_out(
            quorate_revision_snowflake::get_mut(ids)?.0.inner.next_id(unix_ms),
            id,
            wait_ms,
        )
    })
}

/// The Unix time in the last id. 0 on misuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_snowflake_last_ms(ids: *const quorate_revision_snowflake) -> u64 {
    // SAFETY: the caller's contract, as the header says it.
    boundary::guard(|| unsafe { query(ids, Snowflake::last_ms) })
}

/// A client that holds the least free number under a name, by a lease of its own, and makes ids with it: none comes twice, whatever clocks and pauses
/// do. It says QUORATE_REVISION_HELD, QUORATE_REVISION_RELEASED and QUORATE_REVISION_FAILED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_worker_new(
    name: *const u8,
    name_len: usize,
    ttl_s: i64,
    config: *const quorate_revision_snowflake_config,
    client: *mut *mut quorate_revision_client,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_handle(
            client,
            Worker::new(slice(name, name_len)?, ttl_s, to_core(config.as_ref())?).map_err(status)?,
        )
    })
}

/// Claims a number. `unix_ms` is the wall clock, `now` the clock that does not go back.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_worker_claim(
    client: *mut quorate_revision_client,
    unix_ms: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { with(client, |worker: &mut Worker| worker.claim(unix_ms, now)) })
}

/// Gives the number back, so that the next holder need not wait.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_worker_release(
    client: *mut quorate_revision_client,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { with(client, |worker: &mut Worker| worker.release(now)) })
}

/// Its number, or QUORATE_ERR_NO_NUMBER.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_worker_number(
    client: *mut quorate_revision_client,
    number: *mut u32,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        put(
            number,
            parts::<Worker>(client)?.0.number().ok_or(QUORATE_ERR_NO_NUMBER)?,
        )
        .map(|()| QUORATE_OK)
    })
}

/// As quorate_revision_snowflake_next_id; QUORATE_ERR_NO_NUMBER if it has none, or its lease may have ended. After QUORATE_ERR_ID_NOT_DUE, poll it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_revision_worker_next_id(
    client: *mut quorate_revision_client,
    unix_ms: u64,
    now: u64,
    id: *mut u64,
    wait_ms: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { hand_out(parts::<Worker>(client)?.0.next_id(unix_ms, now), id, wait_ms) })
}
