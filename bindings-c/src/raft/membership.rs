//! Membership changes and quorum calculations.

use core::ffi::c_char;

use quorate::raft::quorum::{Acked, VoteResult};
use quorate::raft::{ConfState, Members};

use super::error::LastError;
use super::message::*;
use super::status::quorate_raft_vote;
use crate::boundary;
use crate::bytes::{slice, text};
use crate::error::*;
use crate::handle::{Handle, handle, put};
use crate::lifecycle::lifecycle;

/// {@core raft::quorum::VoteResult}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_raft_vote_result {
    QUORATE_RAFT_VOTE_PENDING = 0,
    QUORATE_RAFT_VOTE_LOST = 1,
    QUORATE_RAFT_VOTE_WON = 2,
}

use quorate_raft_vote_result::*;

/// {@core raft::quorum::Acked}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_ack {
    /// The voter's node ID.
    pub id: u64,
    pub index: u64,
    /// The voter's commit group for quorate_raft_members_group_committed, or 0 for none.
    pub group: u64,
}

/// The membership of a Raft group, independent of any node. Use it to preview a change, or to compute a commit index or
/// the result of a vote.
///
///     const uint64_t voters[] = {1, 2, 3};
///     quorate_raft_conf_state state = {{voters, 3}, {NULL, 0}, {NULL, 0}, {NULL, 0}, 0};
///     quorate_raft_ack acks[] = {{1, 7, 0}, {2, 5, 0}};
///     quorate_raft_members *members;
///     uint64_t committed;
///     quorate_raft_members_new(&state, &members);
///     quorate_raft_members_committed(members, acks, 2, &committed);    // 5
///     quorate_raft_members_free(members);
pub struct quorate_raft_members {
    inner: Members,
    state: ConfState,
    last_error: Option<LastError>,
}
handle!(quorate_raft_members, b"Qrmember");
lifecycle!(quorate_raft_members: free);

impl quorate_raft_members {
    fn of(inner: Members) -> Self {
        Self {
            inner,
            state: ConfState::default(),
            last_error: None,
        }
    }
}

/// Creates the membership that `state` describes, or an empty one if `state` is NULL, and writes it to `members`. Free
/// it with quorate_raft_members_free.
///
/// Returns QUORATE_ERR_REMOVED_ALL_VOTERS or another membership error if there are members but no voters.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_members_new(
    state: *const quorate_raft_conf_state,
    members: *mut *mut quorate_raft_members,
) -> quorate_status {
    boundary::status(|| {
        if members.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        let state = if state.is_null() {
            ConfState::default()
        } else {
            // SAFETY: the header requires that `state` is NULL or readable, with valid views.
            unsafe { required(state)?.to_core() }?
        };
        let inner = Members::of(&state).map_err(|error| quorate_status::of_code(error.code()))?;
        // SAFETY: the header requires that `members` is NULL or writable.
        unsafe { put(members, quorate_raft_members::of(inner).open()) }?;
        Ok(QUORATE_OK)
    })
}

/// Returns an independent copy of `members`, or NULL if `members` is NULL or invalid. Free the copy with
/// quorate_raft_members_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_members_clone(members: *const quorate_raft_members) -> *mut quorate_raft_members {
    // SAFETY: the header requires that `members` is NULL or a live handle.
    boundary::guard(|| match unsafe { quorate_raft_members::get(members) } {
        Ok(members) => quorate_raft_members::of(members.inner.clone()).open(),
        Err(_) => core::ptr::null_mut(),
    })
}

/// Applies `change` to the membership. It may be a simple change, or enter or leave a joint configuration.
///
/// Returns a membership error, such as QUORATE_ERR_NOT_JOINT, if the change cannot be applied.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_members_change(
    members: *mut quorate_raft_members,
    change: *const quorate_raft_conf_change,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `members` is NULL or a live handle.
        let members = unsafe { quorate_raft_members::get_mut(members) }?;
        // SAFETY: the header requires that `change` is NULL or readable, with valid views.
        let change = unsafe { required(change)?.to_core() }?;
        // The last index only sets the replication progress of new members, which is not exposed here.
        match members.inner.changed(&change, 0) {
            Ok(next) => members.inner = next,
            Err(error) => return Err(members.last_error.insert(error.into()).status()),
        }
        Ok(QUORATE_OK)
    })
}

/// {@core raft::Membership::is_joint} Returns false if `members` is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_members_is_joint(members: *const quorate_raft_members) -> bool {
    // SAFETY: the header requires that `members` is NULL or a live handle.
    boundary::guard(|| {
        unsafe { quorate_raft_members::get(members) }.is_ok_and(|members| members.inner.config().is_joint())
    })
}

/// Returns whether the node `id` is a voter, in either half of a joint configuration. Returns false if `members` is
/// NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_members_is_voter(members: *const quorate_raft_members, id: u64) -> bool {
    boundary::guard(|| {
        // SAFETY: the header requires that `members` is NULL or a live handle.
        let members = unsafe { quorate_raft_members::get(members) };
        members.is_ok_and(|members| members.inner.config().is_voter(id))
    })
}

/// Writes the voters and learners to `state`. Its views are valid until this function is called again on `members`, or
/// `members` is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_members_conf_state(
    members: *mut quorate_raft_members,
    state: *mut quorate_raft_conf_state,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `members` is NULL or a live handle.
        let members = unsafe { quorate_raft_members::get_mut(members) }?;
        if state.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        members.state = members.inner.config().conf_state();
        // SAFETY: the header requires that `state` is NULL or writable.
        unsafe { put(state, quorate_raft_conf_state::of(&members.state)) }?;
        Ok(QUORATE_OK)
    })
}

/// Writes the membership to `buf` in etcd's format, such as "voters=(1 2)&&(1) learners=(3)": at most `cap` bytes,
/// NUL-terminated.
///
/// Returns the length of the whole text without the NUL, as snprintf does, or 0 if `members` is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_members_text(
    members: *const quorate_raft_members,
    buf: *mut c_char,
    cap: usize,
) -> usize {
    boundary::guard(|| {
        // SAFETY: the header requires that `members` is NULL or a live handle.
        match unsafe { quorate_raft_members::get(members) } {
            // SAFETY: the header requires that `members` is NULL or a live handle, and `buf` is NULL or has `cap`
            // writable bytes.
            Ok(members) => unsafe { text(members.inner.config(), buf, cap) },
            Err(_) => 0,
        }
    })
}

/// Writes the message of the last rejected change to `buf`: at most `cap` bytes, NUL-terminated.
///
/// Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
/// no error, or if `members` is NULL or invalid.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_members_error(
    members: *const quorate_raft_members,
    buf: *mut c_char,
    cap: usize,
) -> usize {
    boundary::guard(|| {
        // SAFETY: the header requires that `members` is NULL or a live handle.
        let members = unsafe { quorate_raft_members::get(members) };
        match members.ok().and_then(|members| members.last_error.as_ref()) {
            // SAFETY: the header requires that `buf` is NULL or has `cap` writable bytes.
            Some(error) => unsafe { text(error, buf, cap) },
            None => 0,
        }
    })
}

/// Writes the highest index that a quorum has acknowledged to `index`. In a joint configuration, both halves need a
/// majority. Without any voters, the result is 2^64 - 1.
///
/// `acks` has `count` elements. A voter that is missing from it counts as index 0. If one appears twice, the first
/// counts.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_members_committed(
    members: *const quorate_raft_members,
    acks: *const quorate_raft_ack,
    count: usize,
    index: *mut u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `members` is NULL or a live handle, and `acks` has `count` readable
        // elements.
        let (members, acks) = unsafe { (quorate_raft_members::get(members)?, slice(acks, count)?) };
        let acked = |id| acks.iter().find(|ack| ack.id == id).map_or(0, |ack| ack.index);
        // SAFETY: the header requires that `index` is NULL or writable.
        unsafe { put(index, members.inner.config().committed(acked)) }?;
        Ok(QUORATE_OK)
    })
}

/// Like quorate_raft_members_committed, but an index counts only if voters of two commit groups have it
/// (`group_commit`). Unless `grouped` is NULL, it is set to whether group commit could be used.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_members_group_committed(
    members: *const quorate_raft_members,
    acks: *const quorate_raft_ack,
    count: usize,
    index: *mut u64,
    grouped: *mut bool,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `members` is NULL or a live handle, and `acks` has `count` readable
        // elements.
        let (members, acks) = unsafe { (quorate_raft_members::get(members)?, slice(acks, count)?) };
        let acked = |id| {
            let ack = acks.iter().find(|ack| ack.id == id);
            ack.map_or(Acked::default(), |ack| Acked {
                index: ack.index,
                group: ack.group,
            })
        };
        let (committed, by_groups) = members.inner.config().group_committed(acked);
        // SAFETY: the header requires that `index` and `grouped` are NULL or writable.
        unsafe {
            put(index, committed)?;
            if !grouped.is_null() {
                put(grouped, by_groups)?;
            }
        }
        Ok(QUORATE_OK)
    })
}

/// Writes the result of an election to `result`, given the `count` votes received so far. If a voter appears twice, the
/// first counts. Without any voters, the election is won.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_members_vote_result(
    members: *const quorate_raft_members,
    votes: *const quorate_raft_vote,
    count: usize,
    result: *mut quorate_raft_vote_result,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `members` is NULL or a live handle, and `votes` has `count` readable
        // elements.
        let (members, votes) = unsafe { (quorate_raft_members::get(members)?, slice(votes, count)?) };
        let vote = |id| votes.iter().find(|vote| vote.id == id).map(|vote| vote.granted != 0);
        let outcome = match members.inner.config().vote_result(vote) {
            VoteResult::Pending => QUORATE_RAFT_VOTE_PENDING,
            VoteResult::Lost => QUORATE_RAFT_VOTE_LOST,
            VoteResult::Won => QUORATE_RAFT_VOTE_WON,
        };
        // SAFETY: the header requires that `result` is NULL or writable.
        unsafe { put(result, outcome) }?;
        Ok(QUORATE_OK)
    })
}
