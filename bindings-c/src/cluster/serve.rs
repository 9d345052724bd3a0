//! A node's decision to serve, redirect or reject a command.

use core::ffi::c_char;

use quorate::cluster::{Asked, Decision, Owner, SlotServing, decide};

use super::address::quorate_cluster_address;
use crate::boundary;
use crate::bytes::text;
use crate::error::*;
use crate::handle::put;

/// {@core cluster::Owner}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_owner {
    QUORATE_CLUSTER_OWNER_NOBODY = 0,
    QUORATE_CLUSTER_OWNER_ME = 1,
    /// This node is a replica, and its primary owns the slot.
    QUORATE_CLUSTER_OWNER_MY_PRIMARY = 2,
    /// Another node owns the slot.
    QUORATE_CLUSTER_OWNER_OTHER = 3,
}

use quorate_cluster_owner::*;

/// {@core cluster::Asked} Zero-initialize it, then set the fields that apply.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_asked {
    /// The owner of the slot, as a quorate_cluster_owner.
    pub owner: u32,
    /// The owner's address, for QUORATE_CLUSTER_OWNER_MY_PRIMARY and QUORATE_CLUSTER_OWNER_OTHER. Otherwise ignored.
    pub owner_address: quorate_cluster_address,
    /// {@core cluster::SlotServing::migrating_to} Otherwise its `host` is NULL.
    pub migrating_to: quorate_cluster_address,
    pub keys: u32,
    /// {@core} 0 means the same as `keys`.
    pub distinct_keys: u32,
    pub missing_keys: u32,
    /// {@core cluster::SlotServing::importing}
    pub importing: bool,
    pub several_slots: bool,
    pub write: bool,
    pub pubsub_shard: bool,
    pub migrate: bool,
    pub asking: bool,
    pub readonly: bool,
    pub cluster_down: bool,
    pub allow_reads_when_down: bool,
    pub allow_pubsub_when_down: bool,
}

/// {@summary cluster::Decision}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_decision {
    /// A decision of a newer core that this header does not list.
    QUORATE_CLUSTER_DECISION_UNLISTED = 0,
    QUORATE_CLUSTER_DECISION_SERVE = 1,
    /// {@core} Redirect to `owner_address`.
    QUORATE_CLUSTER_DECISION_MOVED = 2,
    /// {@core} Redirect to `migrating_to`.
    QUORATE_CLUSTER_DECISION_ASK = 3,
    QUORATE_CLUSTER_DECISION_TRY_AGAIN = 4,
    QUORATE_CLUSTER_DECISION_CROSS_SLOT = 5,
    QUORATE_CLUSTER_DECISION_SLOT_UNSERVED = 6,
    QUORATE_CLUSTER_DECISION_CLUSTER_DOWN = 7,
    QUORATE_CLUSTER_DECISION_CLUSTER_DOWN_READ_ONLY = 8,
}

use quorate_cluster_decision::*;

/// {@summary cluster::decide} It follows the server's `getNodeByQuery`, and writes the result to `decision`.
///
/// Writes the error reply to `reply`, without the leading `-` and the line ending, or "OK" if the node serves the
/// command. That text has at most `cap` bytes, and is NUL-terminated. Pass NULL and 0 if you do not need it.
///
/// Returns QUORATE_ERR_UNKNOWN_SLOT if `slot` is above 16383, or QUORATE_ERR_INVALID_ARGUMENT for an unknown `owner`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_decide(
    slot: u32,
    asked: *const quorate_cluster_asked,
    decision: *mut quorate_cluster_decision,
    reply: *mut c_char,
    cap: usize,
) -> quorate_status {
    boundary::status(|| {
        let slot = u16::try_from(slot).ok().filter(|slot| *slot < quorate::cluster::SLOTS);
        let slot = slot.ok_or(QUORATE_ERR_UNKNOWN_SLOT)?;
        // SAFETY: the header requires that `asked` is NULL or points to a readable struct.
        let asked = unsafe { asked.as_ref() }.ok_or(QUORATE_ERR_NULL)?;
        // SAFETY: the header requires that the hosts in `asked` are NULL or NUL-terminated.
        let (serving, asked) = unsafe { to_core(asked) }?;
        let decided = decide(slot, &serving, &asked);
        let kind = match &decided {
            Decision::Serve => QUORATE_CLUSTER_DECISION_SERVE,
            Decision::Moved { .. } => QUORATE_CLUSTER_DECISION_MOVED,
            Decision::Ask { .. } => QUORATE_CLUSTER_DECISION_ASK,
            Decision::TryAgain => QUORATE_CLUSTER_DECISION_TRY_AGAIN,
            Decision::CrossSlot => QUORATE_CLUSTER_DECISION_CROSS_SLOT,
            Decision::SlotUnserved => QUORATE_CLUSTER_DECISION_SLOT_UNSERVED,
            Decision::ClusterDown => QUORATE_CLUSTER_DECISION_CLUSTER_DOWN,
            Decision::ClusterDownReadOnly => QUORATE_CLUSTER_DECISION_CLUSTER_DOWN_READ_ONLY,
            // The core's enum is non-exhaustive, but the binding is always built with a matching core.
            _ => QUORATE_CLUSTER_DECISION_UNLISTED,
        };
        // SAFETY: the header requires that `decision` is NULL or writable, and that `reply` has `cap` writable bytes.
        unsafe {
            put(decision, kind)?;
            text(&decided, reply, cap);
        }
        Ok(QUORATE_OK)
    })
}

/// # Safety
/// The hosts in `asked` are NULL or NUL-terminated.
unsafe fn to_core(asked: &quorate_cluster_asked) -> Result<(SlotServing, Asked), quorate_status> {
    // SAFETY: the caller guarantees that the host is NULL or NUL-terminated.
    let address = |address: quorate_cluster_address| unsafe { address.to_core() };
    let owners = [
        QUORATE_CLUSTER_OWNER_NOBODY,
        QUORATE_CLUSTER_OWNER_ME,
        QUORATE_CLUSTER_OWNER_MY_PRIMARY,
        QUORATE_CLUSTER_OWNER_OTHER,
    ];
    let owner = match owners.into_iter().find(|owner| *owner as u32 == asked.owner) {
        Some(QUORATE_CLUSTER_OWNER_NOBODY) => Owner::Nobody,
        Some(QUORATE_CLUSTER_OWNER_ME) => Owner::Me,
        Some(QUORATE_CLUSTER_OWNER_MY_PRIMARY) => Owner::MyPrimary(address(asked.owner_address)?),
        Some(QUORATE_CLUSTER_OWNER_OTHER) => Owner::Other(address(asked.owner_address)?),
        None => return Err(QUORATE_ERR_INVALID_ARGUMENT),
    };
    let migrating_to = match asked.migrating_to.host.is_null() {
        true => None,
        false => Some(address(asked.migrating_to)?),
    };
    let serving = SlotServing {
        owner,
        migrating_to,
        importing: asked.importing,
    };
    let asked = Asked {
        keys: asked.keys,
        distinct_keys: match asked.distinct_keys {
            0 => asked.keys,
            distinct => distinct,
        },
        missing_keys: asked.missing_keys,
        several_slots: asked.several_slots,
        write: asked.write,
        pubsub_shard: asked.pubsub_shard,
        migrate: asked.migrate,
        asking: asked.asking,
        readonly: asked.readonly,
        cluster_down: asked.cluster_down,
        allow_reads_when_down: asked.allow_reads_when_down,
        allow_pubsub_when_down: asked.allow_pubsub_when_down,
    };
    Ok((serving, asked))
}
