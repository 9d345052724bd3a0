//! Limits on the input that a decoder accepts.

use quorate::resp::{Limits, RequestLimits};

use crate::boundary;
use crate::error::{QUORATE_OK, quorate_status};
use crate::handle::put;

/// The value that disables a limit in quorate_resp_limits or quorate_resp_request_limits.
pub const QUORATE_RESP_NO_LIMIT: u64 = u64::MAX;

/// The value of quorate_resp_limits.max_line that means "not set". It is a marker, not a length.
///
/// Headers and numbers are then limited to 64 KiB. Simple strings and errors may be as long as max_bulk, because
/// servers write whole values in them (MONITOR, the status reply of a script).
pub const QUORATE_RESP_DEFAULT_LINE: u64 = u64::MAX - 1;

// cbindgen cannot read a constant of another crate.
const _: () = assert!(QUORATE_RESP_DEFAULT_LINE == Limits::DEFAULT_LINE);

/// {@members resp::Limits} The limits on one reply. Call quorate_resp_limits_init first, then change single fields.
/// QUORATE_RESP_NO_LIMIT disables a limit. No memory is allocated for a declared length, so memory use follows the
/// bytes actually received.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_resp_limits {
    pub max_depth: u64,
    pub max_bulk: u64,
    pub max_line: u64,
    pub max_elements: u64,
    pub max_reply: u64,
}

/// {@members resp::RequestLimits} The limits on one request. Call quorate_resp_request_limits_init first, then change
/// single fields. QUORATE_RESP_NO_LIMIT disables a limit.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_resp_request_limits {
    pub max_args: u64,
    pub max_bulk: u64,
    pub max_line: u64,
    /// {@core} 0 is false, and any other value is true. quorate_resp_request_decoder_set_authenticated changes it
    /// later.
    pub authenticated: u8,
}

fn from_core(limit: Option<u64>) -> u64 {
    limit.unwrap_or(QUORATE_RESP_NO_LIMIT)
}

fn to_core(limit: u64) -> Option<u64> {
    (limit != QUORATE_RESP_NO_LIMIT).then_some(limit)
}

impl quorate_resp_limits {
    pub(crate) fn to_core(self) -> Limits {
        Limits {
            // A depth beyond 32 bits is unreachable, because each level takes bytes of input.
            max_depth: to_core(self.max_depth).map(|depth| u32::try_from(depth).unwrap_or(u32::MAX)),
            max_bulk: to_core(self.max_bulk),
            max_line: to_core(self.max_line),
            max_elements: to_core(self.max_elements),
            max_reply: to_core(self.max_reply),
        }
    }
}

impl quorate_resp_request_limits {
    pub(crate) fn to_core(self) -> RequestLimits {
        RequestLimits {
            max_args: to_core(self.max_args),
            max_bulk: to_core(self.max_bulk),
            max_line: to_core(self.max_line),
            authenticated: self.authenticated != 0,
        }
    }
}

/// Writes the default limits on replies to `limits`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_limits_init(limits: *mut quorate_resp_limits) -> quorate_status {
    boundary::status(|| {
        let defaults = Limits::default();
        let defaults = quorate_resp_limits {
            max_depth: from_core(defaults.max_depth.map(u64::from)),
            max_bulk: from_core(defaults.max_bulk),
            max_line: from_core(defaults.max_line),
            max_elements: from_core(defaults.max_elements),
            max_reply: from_core(defaults.max_reply),
        };
        // SAFETY: the header requires that `limits` is NULL or writable.
        unsafe { put(limits, defaults) }?;
        Ok(QUORATE_OK)
    })
}

/// Writes the default limits on requests to `limits`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_limits_init(limits: *mut quorate_resp_request_limits) -> quorate_status {
    boundary::status(|| {
        let defaults = RequestLimits::default();
        let defaults = quorate_resp_request_limits {
            max_args: from_core(defaults.max_args),
            max_bulk: from_core(defaults.max_bulk),
            max_line: from_core(defaults.max_line),
            authenticated: u8::from(defaults.authenticated),
        };
        // SAFETY: the header requires that `limits` is NULL or writable.
        unsafe { put(limits, defaults) }?;
        Ok(QUORATE_OK)
    })
}
