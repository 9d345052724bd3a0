//! Settings and stored state of a Raft node.

use quorate::raft;

use super::message::*;
use crate::boundary;
use crate::bytes::slice;
use crate::error::*;
use crate::handle::put;

/// {@core raft::ReadOnly}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_raft_read_only {
    QUORATE_RAFT_READ_SAFE = 0,
    QUORATE_RAFT_READ_LEASE_BASED = 1,
}

use quorate_raft_read_only::*;

/// {@members raft::Config} The settings of a Raft node. Fill them with quorate_raft_config_init, then change individual
/// fields. A `uint8_t` flag is off if it is 0, and on otherwise.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_config {
    pub id: u64,
    pub seed: u64,
    pub election_tick: u64,
    pub heartbeat_tick: u64,
    pub max_size_per_msg: u64,
    pub max_inflight_msgs: u64,
    pub max_inflight_bytes: u64,
    pub max_uncommitted_size: u64,
    pub max_committed_size: u64,
    pub priority: i64,
    /// {@core} The value is a quorate_raft_read_only.
    pub read_only: u32,
    pub pre_vote: u8,
    pub check_quorum: u8,
    pub disable_proposal_forwarding: u8,
    pub disable_conf_change_validation: u8,
    pub step_down_on_removal: u8,
    pub coalesce_appends: u8,
    pub commit_by_vote: u8,
    pub group_commit: u8,
    pub trace: u8,
}

/// {@members raft::Stored} The persistent state that a Raft node starts from.
///
/// - For the initial members of a new group, fill it with quorate_raft_stored_group.
/// - To start from a snapshot alone, fill it with quorate_raft_stored_snapshot.
/// - For a member that restarts, set each field from the persisted data.
/// - For a member that is added later, set it to all zeros. The node then waits for a snapshot that lists it as a
///   member. If the group started without a snapshot, set `conf_state` to its first voters instead.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_stored {
    /// The last persisted hard state. Its commit index may lag, even behind the snapshot after a crash between the two
    /// writes. A commit index beyond the last entry is rejected, because it means that acknowledged entries were lost.
    pub hard_state: quorate_raft_hard_state,
    pub conf_state: quorate_raft_conf_state,
    /// The last snapshot. Its index is 0 if there is none.
    pub snapshot: quorate_raft_snapshot,
    pub entries: quorate_raft_entries,
    pub applied: u64,
}

impl quorate_raft_config {
    fn of(config: &raft::Config) -> Self {
        Self {
            id: config.id,
            seed: config.seed,
            election_tick: config.election_tick,
            heartbeat_tick: config.heartbeat_tick,
            max_size_per_msg: config.max_size_per_msg,
            max_inflight_msgs: config.max_inflight_msgs as u64,
            max_inflight_bytes: config.max_inflight_bytes,
            max_uncommitted_size: config.max_uncommitted_size,
            max_committed_size: config.max_committed_size,
            priority: config.priority,
            read_only: match config.read_only {
                raft::ReadOnly::Safe => QUORATE_RAFT_READ_SAFE as u32,
                raft::ReadOnly::LeaseBased => QUORATE_RAFT_READ_LEASE_BASED as u32,
            },
            pre_vote: config.pre_vote.into(),
            check_quorum: config.check_quorum.into(),
            disable_proposal_forwarding: config.disable_proposal_forwarding.into(),
            disable_conf_change_validation: config.disable_conf_change_validation.into(),
            step_down_on_removal: config.step_down_on_removal.into(),
            coalesce_appends: config.coalesce_appends.into(),
            commit_by_vote: config.commit_by_vote.into(),
            group_commit: config.group_commit.into(),
            trace: config.trace.into(),
        }
    }

    pub(super) fn to_core(self) -> Result<raft::Config, quorate_status> {
        Ok(raft::Config {
            id: self.id,
            seed: self.seed,
            election_tick: self.election_tick,
            heartbeat_tick: self.heartbeat_tick,
            pre_vote: self.pre_vote != 0,
            check_quorum: self.check_quorum != 0,
            read_only: match self.read_only {
                0 => raft::ReadOnly::Safe,
                1 => raft::ReadOnly::LeaseBased,
                _ => return Err(QUORATE_ERR_INVALID_ARGUMENT),
            },
            disable_proposal_forwarding: self.disable_proposal_forwarding != 0,
            disable_conf_change_validation: self.disable_conf_change_validation != 0,
            step_down_on_removal: self.step_down_on_removal != 0,
            max_size_per_msg: self.max_size_per_msg,
            // A limit beyond the address space is no limit.
            max_inflight_msgs: usize::try_from(self.max_inflight_msgs).unwrap_or(usize::MAX),
            max_inflight_bytes: self.max_inflight_bytes,
            max_uncommitted_size: self.max_uncommitted_size,
            max_committed_size: self.max_committed_size,
            coalesce_appends: self.coalesce_appends != 0,
            priority: self.priority,
            commit_by_vote: self.commit_by_vote != 0,
            group_commit: self.group_commit != 0,
            trace: self.trace != 0,
        })
    }
}

impl quorate_raft_stored {
    /// # Safety
    /// Each view in `self` has `len` readable elements, including the nested views.
    pub(super) unsafe fn to_core(self) -> Result<raft::Stored, quorate_status> {
        // SAFETY: the caller guarantees that the views of `conf_state`, `snapshot` and `entries` are readable.
        unsafe {
            Ok(raft::Stored {
                hard_state: self.hard_state.to_core(),
                conf_state: self.conf_state.to_core()?,
                snapshot: self.snapshot.to_core()?,
                entries: self.entries.to_core()?,
                applied: self.applied,
            })
        }
    }

    /// Converts a state without entries. The result borrows the caller's `members` and `data`, not those of `stored`.
    fn of(stored: &raft::Stored, members: quorate_raft_conf_state, data: crate::bytes::quorate_bytes) -> Self {
        let snapshot_members = if stored.snapshot.is_empty() {
            quorate_raft_conf_state::of(&raft::ConfState::default())
        } else {
            members
        };
        Self {
            hard_state: quorate_raft_hard_state::of(stored.hard_state),
            conf_state: members,
            snapshot: quorate_raft_snapshot {
                index: stored.snapshot.metadata.index,
                term: stored.snapshot.metadata.term,
                conf_state: snapshot_members,
                data,
            },
            entries: quorate_raft_entries {
                data: core::ptr::null(),
                len: 0,
            },
            applied: stored.applied,
        }
    }
}

/// Fills `config` with the default settings, the node ID `id` and the random seed `seed`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_config_init(
    config: *mut quorate_raft_config,
    id: u64,
    seed: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `config` is NULL or writable.
        unsafe { put(config, quorate_raft_config::of(&raft::Config::new(id, seed))) }?;
        Ok(QUORATE_OK)
    })
}

/// Fills `stored` with the initial state of a new group of `count` voters. Pass it to each initial member. `stored`
/// points into `voters`, which must stay valid while `stored` is used.
///
/// It holds a snapshot of the empty state machine at index 1 and term 1, which lists the voters. The first leader is
/// elected in term 2, its empty entry has index 2, and the first command has index 3.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_stored_group(
    stored: *mut quorate_raft_stored,
    voters: *const u64,
    count: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `voters` has `count` readable elements.
        let voters = unsafe { slice(voters, count) }?;
        let members = quorate_raft_conf_state {
            voters: quorate_raft_ids::of(voters),
            ..quorate_raft_conf_state::of(&raft::ConfState::default())
        };
        let group = quorate_raft_stored::of(
            &raft::Stored::group(voters),
            members,
            crate::bytes::quorate_bytes::of(&[]),
        );
        // SAFETY: the header requires that `stored` is NULL or writable.
        unsafe { put(stored, group) }?;
        Ok(QUORATE_OK)
    })
}

/// Fills `stored` with a state that holds only `snapshot`, as applied, with no entries after it. `stored` shares the
/// snapshot's data and member arrays, which must stay valid while `stored` is used.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_raft_stored_snapshot(
    stored: *mut quorate_raft_stored,
    snapshot: *const quorate_raft_snapshot,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `snapshot` is NULL or readable, with valid views.
        let snapshot = unsafe { required(snapshot) }?;
        // SAFETY: the header requires that the views in `snapshot` are readable.
        let core_stored = raft::Stored::snapshot(unsafe { snapshot.to_core() }?);
        let view = quorate_raft_stored::of(&core_stored, snapshot.conf_state, snapshot.data);
        // SAFETY: the header requires that `stored` is NULL or writable.
        unsafe { put(stored, view) }?;
        Ok(QUORATE_OK)
    })
}
