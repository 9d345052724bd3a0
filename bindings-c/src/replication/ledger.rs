//! The ledger: which acknowledged writes are replicated, at risk or lost.

use core::ffi::c_char;

use quorate::replication::{DuplicateWrite, Ledger, Risk, WriteStatus};

use super::history::{cause_of, digits, quorate_replication_history, read_id};
use crate::boundary;
use crate::bytes::required;
use crate::error::*;
use crate::handle::{Handle, put_list};
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, MachineHandle, coded, machine, try_update, update, write_answer};

/// {@core replication::Ledger} They are in milliseconds. The caller chooses the IDs of writes and servers.
pub struct quorate_replication_ledger(Machine<Ledger, Views>);
machine!(quorate_replication_ledger(Ledger, Views), b"Qledger\x01");
lifecycle!(quorate_replication_ledger: free, clone, state, from_state, state_hash);
coded!(DuplicateWrite);

/// The storage behind the views that a ledger returns.
#[derive(Default)]
pub(crate) struct Views {
    losses: Vec<quorate_replication_loss>,
    lost: Vec<u64>,
}

/// {@core replication::WriteStatus}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_replication_write_state {
    QUORATE_REPLICATION_WRITE_REPLICATED = 0,
    /// At risk: only one server has the write.
    QUORATE_REPLICATION_WRITE_ONE_COPY = 1,
    /// At risk. {@core replication::Risk::Forked}
    QUORATE_REPLICATION_WRITE_FORKED = 2,
    QUORATE_REPLICATION_WRITE_LOST = 3,
}

use quorate_replication_write_state::*;

/// The durability of an acknowledged write, with its details.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_write_status {
    /// For QUORATE_REPLICATION_WRITE_REPLICATED, the number of servers that have the write; otherwise 0.
    pub servers: u64,
    /// For QUORATE_REPLICATION_WRITE_LOST, the time when the last copy was lost, in milliseconds; otherwise 0.
    pub at: u64,
    /// Whether the write is replicated, at risk or lost.
    pub state: quorate_replication_write_state,
}

/// {@core replication::Counts}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_counts {
    pub acknowledged: u64,
    /// The number of writes that are safely replicated (QUORATE_REPLICATION_WRITE_REPLICATED).
    pub replicated: u64,
    /// The number of writes that could still be lost (QUORATE_REPLICATION_WRITE_ONE_COPY or
    /// QUORATE_REPLICATION_WRITE_FORKED).
    pub at_risk: u64,
    pub lost: u64,
}

/// {@core replication::Loss}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_loss {
    pub writes: u64,
    pub first_offset: u64,
    pub last_offset: u64,
    /// {@core first_ack_ms}
    pub first_ack: u64,
    /// {@core last_ack_ms}
    pub last_ack: u64,
    /// {@core lost_at_ms}
    pub lost_at: u64,
    /// The data loss window: the milliseconds between the acknowledgements of the first and the last lost write.
    pub window: u64,
    /// The server that had the last copy, or 0 if `has_server` is false.
    pub server: u64,
    /// Whether `server` is set. False if the write was already lost when its acknowledgement was recorded.
    pub has_server: bool,
    /// {@core} It has 40 hexadecimal digits and a NUL.
    pub history: [c_char; 41],
}

// ---- construction

/// {@core replication::Ledger::new} Free it with quorate_replication_ledger_free.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_replication_ledger_new() -> *mut quorate_replication_ledger {
    boundary::guard(|| quorate_replication_ledger::of(Ledger::new()).open())
}

// ---- inputs

/// {@core replication::Ledger::acknowledged} `id` has 40 hexadecimal digits and a NUL. `now` is in milliseconds.
///
/// Returns QUORATE_ERR_DUPLICATE_WRITE if `write` is already recorded, or QUORATE_ERR_INVALID_REPLICATION_ID if `id` is
/// malformed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_acknowledged(
    ledger: *mut quorate_replication_ledger,
    write: u64,
    server: u64,
    id: *const c_char,
    offset: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `ledger` is NULL or a live handle, and `id` is NULL or NUL-terminated.
    boundary::status(|| unsafe {
        let id = read_id(id)?;
        try_update(ledger, |ledger| ledger.acknowledged(write, server, id, offset, now))
    })
}

/// {@core replication::Ledger::at} `now` is in milliseconds.
///
/// Returns QUORATE_ERR_INVALID_REPLICATION_ID if an ID in `history` is malformed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_at(
    ledger: *mut quorate_replication_ledger,
    server: u64,
    history: *const quorate_replication_history,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `ledger` is NULL or a live handle, and `history` is NULL or readable.
    boundary::status(|| unsafe {
        let history = required(history)?.to_core()?;
        update(ledger, |ledger| ledger.at(server, &history, now))
    })
}

/// {@core replication::Ledger::changed} `cause` is a quorate_replication_history_cause. `now` is in milliseconds.
///
/// Returns QUORATE_ERR_INVALID_REPLICATION_ID if an ID in `history` is malformed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_changed(
    ledger: *mut quorate_replication_ledger,
    server: u64,
    history: *const quorate_replication_history,
    cause: u32,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `ledger` is NULL or a live handle, and `history` is NULL or readable.
    boundary::status(|| unsafe {
        let (history, cause) = (required(history)?.to_core()?, cause_of(cause)?);
        update(ledger, |ledger| ledger.changed(server, &history, cause, now))
    })
}

/// {@core replication::Ledger::gone} `now` is in milliseconds.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_gone(
    ledger: *mut quorate_replication_ledger,
    server: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the header requires that `ledger` is NULL or a live handle.
    boundary::status(|| unsafe { update(ledger, |ledger| ledger.gone(server, now)) })
}

// ---- queries

/// Writes to `status` whether the write with the ID `write` is replicated, at risk or lost.
///
/// Returns QUORATE_NOTHING if that write was never recorded.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_status(
    ledger: *const quorate_replication_ledger,
    write: u64,
    status: *mut quorate_replication_write_status,
) -> quorate_status {
    // SAFETY: the header requires that `ledger` is NULL or a live handle, and `status` is NULL or writable.
    boundary::status(|| unsafe {
        write_answer(ledger, status, |ledger| {
            let (state, servers, at) = match ledger.status(write)? {
                WriteStatus::Replicated { servers } => (QUORATE_REPLICATION_WRITE_REPLICATED, servers, 0),
                WriteStatus::AtRisk(Risk::OneCopy) => (QUORATE_REPLICATION_WRITE_ONE_COPY, 0, 0),
                WriteStatus::AtRisk(Risk::Forked) => (QUORATE_REPLICATION_WRITE_FORKED, 0, 0),
                WriteStatus::Lost { at_ms } => (QUORATE_REPLICATION_WRITE_LOST, 0, at_ms),
            };
            Some(quorate_replication_write_status { servers, at, state })
        })
    })
}

/// Writes the number of writes in each status to `counts`. The cost is proportional to the number of writes times the
/// number of servers.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_counts(
    ledger: *const quorate_replication_ledger,
    counts: *mut quorate_replication_counts,
) -> quorate_status {
    // SAFETY: the header requires that `ledger` is NULL or a live handle, and `counts` is NULL or writable.
    boundary::status(|| unsafe {
        write_answer(ledger, counts, |ledger| {
            let found = ledger.counts();
            Some(quorate_replication_counts {
                acknowledged: found.acknowledged,
                replicated: found.replicated,
                at_risk: found.at_risk,
                lost: found.lost,
            })
        })
    })
}

/// Lists all losses, oldest first. Writes the array to `losses` and its length to `count`. The result is valid until
/// this function is called again on the handle, or the handle is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_losses(
    ledger: *mut quorate_replication_ledger,
    losses: *mut *const quorate_replication_loss,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `ledger` is NULL or a live handle.
        let ledger = unsafe { quorate_replication_ledger::get_mut(ledger) }?.machine_mut();
        let found = ledger.inner.losses().iter();
        ledger.views.losses = found
            .map(|loss| quorate_replication_loss {
                writes: loss.writes,
                first_offset: loss.first_offset,
                last_offset: loss.last_offset,
                first_ack: loss.first_ack_ms,
                last_ack: loss.last_ack_ms,
                lost_at: loss.lost_at_ms,
                window: loss.window_ms(),
                server: loss.server.unwrap_or(0),
                has_server: loss.server.is_some(),
                history: digits(loss.history),
            })
            .collect();
        // SAFETY: the header requires that `losses` and `count` are NULL or writable.
        unsafe { put_list(losses, count, &ledger.views.losses) }
    })
}

/// Lists the IDs of the lost writes, sorted by replication ID and then by offset. Writes the array to `writes` and its
/// length to `count`. The result is valid until this function is called again on the handle, or the handle is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_lost(
    ledger: *mut quorate_replication_ledger,
    writes: *mut *const u64,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `ledger` is NULL or a live handle.
        let ledger = unsafe { quorate_replication_ledger::get_mut(ledger) }?.machine_mut();
        ledger.views.lost = ledger.inner.lost().collect();
        // SAFETY: the header requires that `writes` and `count` are NULL or writable.
        unsafe { put_list(writes, count, &ledger.views.lost) }
    })
}

/// Writes to `copies` the number of servers that have the history of the replication ID `id` up to `offset`.
///
/// Returns QUORATE_ERR_INVALID_REPLICATION_ID unless `id` has 40 hexadecimal digits and a NUL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_copies(
    ledger: *const quorate_replication_ledger,
    id: *const c_char,
    offset: u64,
    copies: *mut u64,
) -> quorate_status {
    // SAFETY: the header requires that `ledger` is NULL or a live handle, `id` is NULL or NUL-terminated, and `copies`
    // is NULL or writable.
    boundary::status(|| unsafe {
        let id = read_id(id)?;
        write_answer(ledger, copies, |ledger| Some(ledger.copies(id, offset)))
    })
}
