//! The errors by which a node sends a client elsewhere, and those by which it asks for patience.

use core::ffi::c_char;

use quorate::cluster::Redirect;

use crate::boundary;
use crate::bytes::slice;
use crate::error::*;
use crate::handle::put;
use crate::text::read_optional;

/// Room for the name of every host, with its NUL.
pub const QUORATE_CLUSTER_HOST_SIZE: usize = 256;

/// What an error means for the command that it answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_redirect_kind {
    /// What a newer core knows and this header does not.
    QUORATE_CLUSTER_REDIRECT_UNLISTED = 0,
    /// MOVED: the slot belongs to another node, from now on. The map is out of date.
    QUORATE_CLUSTER_REDIRECT_MOVED = 1,
    /// ASK: this command alone goes to another node, right behind ASKING. The map stays as it is.
    QUORATE_CLUSTER_REDIRECT_ASK = 2,
    /// TRYAGAIN: the slot is on its way, and the keys are not all on one side. The same again, later.
    QUORATE_CLUSTER_REDIRECT_TRY_AGAIN = 3,
    /// CLUSTERDOWN: the cluster, or the slot, is not served. The same again, later.
    QUORATE_CLUSTER_REDIRECT_CLUSTER_DOWN = 4,
    /// MASTERDOWN: a replica that has lost its primary and serves no stale data. The same again, later.
    QUORATE_CLUSTER_REDIRECT_MASTER_DOWN = 5,
    /// LOADING: the node reads its data from the disk.
    QUORATE_CLUSTER_REDIRECT_LOADING = 6,
    /// READONLY: a write came to a replica. The map is out of date.
    QUORATE_CLUSTER_REDIRECT_READ_ONLY = 7,
    /// CROSSSLOT: the keys belong to several slots. Trying again is of no use.
    QUORATE_CLUSTER_REDIRECT_CROSS_SLOT = 8,
    /// UNBLOCKED: the node became a replica while the command waited there. Nothing was taken: the same again, elsewhere.
    QUORATE_CLUSTER_REDIRECT_UNBLOCKED = 9,
    /// REDIRECT, of Valkey outside of clusters: a replica names its primary, in `host` and `port`.
    QUORATE_CLUSTER_REDIRECT_REDIRECT = 10,
}

use quorate_cluster_redirect_kind::*;

/// An error that is about where a command should go, or when.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_redirect {
    /// What it means.
    pub kind: quorate_cluster_redirect_kind,
    /// Of MOVED and ASK: which slot.
    pub slot: u16,
    /// Of MOVED and ASK: the port of who has it.
    pub port: u16,
    /// Of MOVED and ASK: the host of who has it. Ended by NUL.
    pub host: [c_char; QUORATE_CLUSTER_HOST_SIZE],
}

/// Reads the `len` bytes of an error, without the `-` and the line's end. QUORATE_NOTHING, and `redirect` is left alone, for any
/// other error, and for one whose slot or address cannot be used: a server that does not know the other's name says `?`.
///
/// `asked` is the host of the node that gave it, which is meant where the error names none. If it is NULL, `host` is "" then.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_redirect_parse(
    error: *const u8,
    len: usize,
    asked: *const c_char,
    redirect: *mut quorate_cluster_redirect,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it, for both.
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
            // No name in a network has more than 253 bytes.
            if address.host.len() >= read.host.len() {
                return Ok(QUORATE_NOTHING);
            }
            (read.slot, read.port) = (slot, address.port);
            for (to, from) in read.host.iter_mut().zip(address.host.bytes()) {
                *to = from as c_char;
            }
        }
        // SAFETY: the caller's contract.
        unsafe { put(redirect, read) }?;
        Ok(QUORATE_OK)
    })
}
