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

/// Says of every acknowledged write whether it is replicated, at risk or lost.
///
/// It stands outside of the servers, and is told what clients were promised (quorate_replication_ledger_acknowledged) and where
/// each server's data is (quorate_replication_ledger_at, _changed and _gone). A write is where its offset in its history is: a
/// server has it if its own history is that one, or grew out of it behind it. Writes and servers are called as the caller
/// likes; times are milliseconds of one clock, the caller's.
pub struct quorate_replication_ledger(Machine<Ledger, Views>);
machine!(quorate_replication_ledger(Ledger, Views), b"Qledger\x01");
lifecycle!(quorate_replication_ledger: free, clone, state, from_state, state_hash);
coded!(DuplicateWrite);

/// What the views of a ledger point to.
#[derive(Default)]
pub(crate) struct Views {
    losses: Vec<quorate_replication_loss>,
    lost: Vec<u64>,
}

/// How an acknowledged write stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_replication_write_state {
    /// More than one server has it, and none is in a history that left its own before it.
    QUORATE_REPLICATION_WRITE_REPLICATED = 0,
    /// At risk: one server has it.
    QUORATE_REPLICATION_WRITE_ONE_COPY = 1,
    /// At risk: a server is in a history that left the write's before it, as one is that was promoted without it. Who follows that
    /// one loses the write, however many have it now.
    QUORATE_REPLICATION_WRITE_FORKED = 2,
    /// No server has it any more.
    QUORATE_REPLICATION_WRITE_LOST = 3,
}

use quorate_replication_write_state::*;

/// How an acknowledged write stands, and what goes with it.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_write_status {
    /// How many servers have it, of QUORATE_REPLICATION_WRITE_REPLICATED; else 0.
    pub servers: u64,
    /// When the last copy went, of QUORATE_REPLICATION_WRITE_LOST; else 0.
    pub at: u64,
    /// How it stands.
    pub state: quorate_replication_write_state,
}

/// How many writes stand how.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_counts {
    /// All that were told of.
    pub acknowledged: u64,
    /// Those that are replicated.
    pub replicated: u64,
    /// Those that are at risk.
    pub at_risk: u64,
    /// Those that are lost.
    pub lost: u64,
}

/// Writes that were lost at one moment, all of one history.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_loss {
    /// How many writes.
    pub writes: u64,
    /// The offset of the first of them.
    pub first_offset: u64,
    /// The offset of the last.
    pub last_offset: u64,
    /// When the first of them was acknowledged.
    pub first_ack: u64,
    /// When the last was.
    pub last_ack: u64,
    /// When they were lost.
    pub lost_at: u64,
    /// For how long clients were promised what was not kept: from the first lost write's acknowledgement to the last's.
    pub window: u64,
    /// The server that had the last copy.
    pub server: u64,
    /// Whether one had, and was not told of late: else `server` is 0.
    pub has_server: bool,
    /// The history that they were in: 40 hexadecimal digits, ended by NUL.
    pub history: [c_char; 41],
}

// ---- a ledger's life

/// Makes an empty ledger. Free it with quorate_replication_ledger_free.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_replication_ledger_new() -> *mut quorate_replication_ledger {
    boundary::guard(|| quorate_replication_ledger::of(Ledger::new()).open())
}

// ---- inputs

/// A client was told that its write is done: by `server`, in the history `id` (40 hexadecimal digits, ended by NUL), at
/// `offset`, which is what quorate_replication_server_write said. QUORATE_ERR_DUPLICATE_WRITE,
/// QUORATE_ERR_INVALID_REPLICATION_ID.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_acknowledged(
    ledger: *mut quorate_replication_ledger,
    write: u64,
    server: u64,
    id: *const c_char,
    offset: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let id = read_id(id)?;
        try_update(ledger, |ledger| ledger.acknowledged(write, server, id, offset, now))
    })
}

/// A server's data is the result of that history now. What it had and has no more may be lost. A server that went back, as one
/// does that starts again from an old snapshot on its disk, is told of so too. QUORATE_ERR_INVALID_REPLICATION_ID.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_at(
    ledger: *mut quorate_replication_ledger,
    server: u64,
    history: *const quorate_replication_history,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let history = required(history)?.to_core()?;
        update(ledger, |ledger| ledger.at(server, &history, now))
    })
}

/// A server's history has another name, by that quorate_replication_history_cause: what QUORATE_REPLICATION_OUTPUT_HISTORY_CHANGED
/// says. QUORATE_ERR_INVALID_REPLICATION_ID.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_changed(
    ledger: *mut quorate_replication_ledger,
    server: u64,
    history: *const quorate_replication_history,
    cause: u32,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (history, cause) = (required(history)?.to_core()?, cause_of(cause)?);
        update(ledger, |ledger| ledger.changed(server, &history, cause, now))
    })
}

/// A server's data is gone: it started again without any, or threw it away for its primary's
/// (QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT). One that is down and comes back with its data is not gone.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_gone(
    ledger: *mut quorate_replication_ledger,
    server: u64,
    now: u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe { update(ledger, |ledger| ledger.gone(server, now)) })
}

// ---- questions

/// How a write stands. QUORATE_NOTHING if it was never told of.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_status(
    ledger: *const quorate_replication_ledger,
    write: u64,
    status: *mut quorate_replication_write_status,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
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

/// How many writes stand how. Cost: linear in the writes, times the servers.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_counts(
    ledger: *const quorate_replication_ledger,
    counts: *mut quorate_replication_counts,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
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

/// What was lost, in the order in which it was: `count` losses. The view is valid until the same function is called again, or the
/// ledger is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_losses(
    ledger: *mut quorate_replication_ledger,
    losses: *mut *const quorate_replication_loss,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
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
        // SAFETY: the caller's contract.
        unsafe { put_list(losses, count, &ledger.views.losses) }
    })
}

/// The writes that are lost, by history, in the order of their offsets: `count` of them. View as of
/// quorate_replication_ledger_losses.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_lost(
    ledger: *mut quorate_replication_ledger,
    writes: *mut *const u64,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let ledger = unsafe { quorate_replication_ledger::get_mut(ledger) }?.machine_mut();
        ledger.views.lost = ledger.inner.lost().collect();
        // SAFETY: the caller's contract.
        unsafe { put_list(writes, count, &ledger.views.lost) }
    })
}

/// How many servers have what is at `offset` of the history `id`, to `copies`. QUORATE_ERR_INVALID_REPLICATION_ID.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_ledger_copies(
    ledger: *const quorate_replication_ledger,
    id: *const c_char,
    offset: u64,
    copies: *mut u64,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let id = read_id(id)?;
        write_answer(ledger, copies, |ledger| Some(ledger.copies(id, offset)))
    })
}
