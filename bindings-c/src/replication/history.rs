//! Replication IDs and offsets.

use core::ffi::c_char;

use quorate::replication::{History, HistoryCause, ReplicationId, SecondId};

use crate::error::*;
use crate::text::read;

/// {@core replication::History} Two servers with the same ID and offset hold the same data.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_history {
    pub offset: u64,
    /// The first offset at which this history differs from that of `second_id` (`second_repl_offset`), or 0 if
    /// `second_id` is empty.
    pub second_offset: u64,
    /// {@core} It has 40 hexadecimal digits and a NUL.
    pub id: [c_char; 41],
    /// The previous replication ID, from which this history forked (`master_replid2`), or "" if it is unknown.
    pub second_id: [c_char; 41],
}

/// {@core replication::HistoryCause}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_replication_history_cause {
    QUORATE_REPLICATION_PROMOTED = 0,
    QUORATE_REPLICATION_CONTINUED = 1,
    QUORATE_REPLICATION_RENEWED = 2,
    QUORATE_REPLICATION_LOADED = 3,
}

use quorate_replication_history_cause::*;

impl quorate_replication_history_cause {
    pub(super) fn of(cause: HistoryCause) -> Self {
        match cause {
            HistoryCause::Promoted => QUORATE_REPLICATION_PROMOTED,
            HistoryCause::Continued => QUORATE_REPLICATION_CONTINUED,
            HistoryCause::Renewed => QUORATE_REPLICATION_RENEWED,
            HistoryCause::Loaded => QUORATE_REPLICATION_LOADED,
        }
    }
}

/// Converts a `quorate_replication_history_cause` that was passed as an integer.
pub(super) fn cause_of(number: u32) -> Result<HistoryCause, quorate_status> {
    match number {
        0 => Ok(HistoryCause::Promoted),
        1 => Ok(HistoryCause::Continued),
        2 => Ok(HistoryCause::Renewed),
        3 => Ok(HistoryCause::Loaded),
        _ => Err(QUORATE_ERR_INVALID_ARGUMENT),
    }
}

/// Formats an ID as a NUL-terminated C array.
pub(super) fn digits(id: ReplicationId) -> [c_char; 41] {
    let mut digits = [0; 41];
    for (to, from) in digits.iter_mut().zip(id.to_string().bytes()) {
        *to = from as c_char;
    }
    digits
}

/// Parses an ID from a C array, which may lack the NUL.
fn parse(digits: &[c_char; 41]) -> Result<ReplicationId, quorate_status> {
    let bytes = digits.map(|digit| digit as u8);
    let end = bytes.iter().position(|&byte| byte == 0).unwrap_or(bytes.len());
    ReplicationId::parse(&bytes[..end]).ok_or(QUORATE_ERR_INVALID_REPLICATION_ID)
}

/// Parses an ID from a C string.
///
/// # Safety
/// `id` is NULL or NUL-terminated.
pub(super) unsafe fn read_id(id: *const c_char) -> Result<ReplicationId, quorate_status> {
    // SAFETY: the caller guarantees that `id` is NULL or NUL-terminated.
    let id = unsafe { read(id) }?;
    ReplicationId::parse(id.as_bytes()).ok_or(QUORATE_ERR_INVALID_REPLICATION_ID)
}

impl quorate_replication_history {
    pub(super) fn of(history: &History) -> Self {
        Self {
            offset: history.offset,
            second_offset: history.second.map_or(0, |second| second.offset),
            id: digits(history.id),
            second_id: history.second.map_or([0; 41], |second| digits(second.id)),
        }
    }

    pub(super) fn to_core(self) -> Result<History, quorate_status> {
        let second = match self.second_id[0] {
            0 => None,
            _ => Some(SecondId {
                id: parse(&self.second_id)?,
                offset: self.second_offset,
            }),
        };
        Ok(History {
            id: parse(&self.id)?,
            offset: self.offset,
            second,
        })
    }
}
