//! Redirects, and other error replies that affect routing.

use core::ffi::c_char;

use quorate::cluster::Redirect;

use crate::boundary;
use crate::bytes::slice;
use crate::error::*;
use crate::handle::put;
use crate::text::read_optional;

/// The size of a buffer that fits any host name, including its NUL.
pub const QUORATE_CLUSTER_HOST_SIZE: usize = 256;

/// The kind of an error reply that affects routing. {@members cluster::Redirect}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_redirect_kind {
    /// A redirect of a newer core that this header does not list.
    QUORATE_CLUSTER_REDIRECT_UNLISTED = 0,
    QUORATE_CLUSTER_REDIRECT_MOVED = 1,
    QUORATE_CLUSTER_REDIRECT_ASK = 2,
    QUORATE_CLUSTER_REDIRECT_TRY_AGAIN = 3,
    QUORATE_CLUSTER_REDIRECT_CLUSTER_DOWN = 4,
    QUORATE_CLUSTER_REDIRECT_MASTER_DOWN = 5,
    QUORATE_CLUSTER_REDIRECT_LOADING = 6,
    QUORATE_CLUSTER_REDIRECT_READ_ONLY = 7,
    QUORATE_CLUSTER_REDIRECT_CROSS_SLOT = 8,
    QUORATE_CLUSTER_REDIRECT_UNBLOCKED = 9,
    QUORATE_CLUSTER_REDIRECT_REDIRECT = 10,
}

use quorate_cluster_redirect_kind::*;

/// {@core cluster::Redirect}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_redirect {
    /// The kind of error, which selects the fields that apply.
    pub kind: quorate_cluster_redirect_kind,
    /// For `MOVED` and `ASK`, the hash slot; otherwise 0.
    pub slot: u16,
    /// For `MOVED`, `ASK` and `REDIRECT`, the port of the node to use; otherwise 0.
    pub port: u16,
    /// For `MOVED`, `ASK` and `REDIRECT`, the NUL-terminated host of the node to use; otherwise "".
    pub host: [c_char; QUORATE_CLUSTER_HOST_SIZE],
}

/// Parses an error reply that affects routing, and writes it to `redirect`. The `len` bytes at `error` are its text,
/// without the leading `-` and the line ending. `asked` is the host of the node that replied, and replaces an empty
/// host in the reply. If `asked` is NULL, such a host stays "".
///
/// Returns QUORATE_NOTHING, and leaves `redirect` unchanged, for any other error. It does the same if the slot or
/// address is unusable, such as the `?` that a server sends for an unknown host name.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_redirect_parse(
    error: *const u8,
    len: usize,
    asked: *const c_char,
    redirect: *mut quorate_cluster_redirect,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `error` has `len` readable bytes, and `asked` is NULL or NUL-terminated.
        let (error, asked) = unsafe { (slice(error, len)?, read_optional(asked)?) };
        if redirect.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        let Some(found) = Redirect::parse(error).map(|found| found.seen_from(asked.unwrap_or_default())) else {
            return Ok(QUORATE_NOTHING);
        };
        let (kind, target) = match found {
            Redirect::Moved { slot, address } => (QUORATE_CLUSTER_REDIRECT_MOVED, Some((slot, address))),
            Redirect::Ask { slot, address } => (QUORATE_CLUSTER_REDIRECT_ASK, Some((slot, address))),
            Redirect::TryAgain => (QUORATE_CLUSTER_REDIRECT_TRY_AGAIN, None),
            Redirect::ClusterDown => (QUORATE_CLUSTER_REDIRECT_CLUSTER_DOWN, None),
            Redirect::MasterDown => (QUORATE_CLUSTER_REDIRECT_MASTER_DOWN, None),
            Redirect::Loading => (QUORATE_CLUSTER_REDIRECT_LOADING, None),
            Redirect::ReadOnly => (QUORATE_CLUSTER_REDIRECT_READ_ONLY, None),
            Redirect::CrossSlot => (QUORATE_CLUSTER_REDIRECT_CROSS_SLOT, None),
            Redirect::Unblocked => (QUORATE_CLUSTER_REDIRECT_UNBLOCKED, None),
            Redirect::Redirect { address } => (QUORATE_CLUSTER_REDIRECT_REDIRECT, Some((0, address))),
            _ => (QUORATE_CLUSTER_REDIRECT_UNLISTED, None),
        };
        let mut read = quorate_cluster_redirect {
            kind,
            slot: 0,
            port: 0,
            host: [0; QUORATE_CLUSTER_HOST_SIZE],
        };
        if let Some((slot, address)) = target {
            // A DNS name has at most 253 bytes.
            if address.host.len() >= read.host.len() {
                return Ok(QUORATE_NOTHING);
            }
            (read.slot, read.port) = (slot, address.port);
            for (to, from) in read.host.iter_mut().zip(address.host.bytes()) {
                *to = from as c_char;
            }
        }
        // SAFETY: the header requires that `redirect` is NULL or writable.
        unsafe { put(redirect, read) }?;
        Ok(QUORATE_OK)
    })
}
