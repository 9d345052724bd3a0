//! The status of a Raft node.

use core::ffi::c_char;
use std::ffi::CString;

use quorate::raft;

use super::message::*;
use super::output::quorate_raft_role;

/// {@core raft::ProgressState}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_raft_progress_state {
    QUORATE_RAFT_PROGRESS_PROBE = 0,
    QUORATE_RAFT_PROGRESS_REPLICATE = 1,
    QUORATE_RAFT_PROGRESS_SNAPSHOT = 2,
}

use quorate_raft_progress_state::*;

/// {@core raft::LogSummary}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_log_summary {
    pub committed: u64,
    pub applied: u64,
    pub applying: u64,
    pub stable_end: u64,
    pub persisting_end: u64,
    pub unstable: u64,
}

/// {@members raft::Progress} A leader's replication progress for one member.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_progress {
    /// The member's node ID.
    pub id: u64,
    pub matched: u64,
    pub next: u64,
    /// The index of the snapshot in flight, or 0.
    pub pending_snapshot: u64,
    /// The number of unacknowledged append messages.
    pub inflight: u64,
    pub commit_group: u64,
    pub state: quorate_raft_progress_state,
    pub recent_active: bool,
    /// Whether sending entries to the member is paused until it responds.
    pub paused: bool,
    pub is_learner: bool,
}

/// One voter's response in an election.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_vote {
    /// The voter's node ID.
    pub id: u64,
    /// Nonzero if the vote was granted, 0 if it was rejected.
    pub granted: u8,
}

/// {@core raft::Status} Its views are valid until the node's status is read again, or the node is freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_status {
    pub id: u64,
    pub lead: u64,
    pub hard_state: quorate_raft_hard_state,
    pub log: quorate_raft_log_summary,
    pub first_index: u64,
    pub last: quorate_raft_entry_id,
    /// {@core config}
    pub conf_state: quorate_raft_conf_state,
    /// The replication progress of each member, in ascending order of ID. Empty unless this node is the leader.
    pub progress: *const quorate_raft_progress,
    /// The number of elements in `progress`.
    pub progress_count: usize,
    pub votes: *const quorate_raft_vote,
    /// The number of elements in `votes`.
    pub vote_count: usize,
    pub transferee: u64,
    pub election_elapsed: u64,
    pub election_timeout: u64,
    /// The NUL-terminated error message if the node is fenced and rejects all input, otherwise NULL.
    pub fenced: *const c_char,
    pub role: quorate_raft_role,
}

impl quorate_raft_progress {
    pub(super) fn of(id: u64, progress: &raft::Progress) -> Self {
        Self {
            id,
            matched: progress.matched,
            next: progress.next,
            pending_snapshot: progress.pending_snapshot,
            inflight: progress.inflight() as u64,
            commit_group: progress.commit_group,
            state: match progress.state {
                raft::ProgressState::Probe => QUORATE_RAFT_PROGRESS_PROBE,
                raft::ProgressState::Replicate => QUORATE_RAFT_PROGRESS_REPLICATE,
                raft::ProgressState::Snapshot => QUORATE_RAFT_PROGRESS_SNAPSHOT,
            },
            recent_active: progress.recent_active,
            paused: progress.is_paused(),
            is_learner: progress.is_learner,
        }
    }
}

/// The storage behind the views of the status that was last read.
#[derive(Default)]
pub(super) struct StatusViews {
    conf_state: raft::ConfState,
    progress: Vec<quorate_raft_progress>,
    votes: Vec<quorate_raft_vote>,
    fenced: Option<CString>,
}

impl StatusViews {
    pub(super) fn keep(&mut self, status: &raft::Status) -> quorate_raft_status {
        self.conf_state = status.config.conf_state();
        self.progress.clear();
        let progress = status.progress.iter();
        self.progress
            .extend(progress.map(|(id, progress)| quorate_raft_progress::of(*id, progress)));
        self.votes.clear();
        let votes = status.votes.iter();
        self.votes.extend(votes.map(|&(id, granted)| quorate_raft_vote {
            id,
            granted: granted.into(),
        }));
        self.fenced = status.fenced.clone().map(crate::text::c_text);
        quorate_raft_status {
            id: status.id,
            lead: status.lead,
            hard_state: quorate_raft_hard_state::of(status.hard_state),
            log: quorate_raft_log_summary {
                committed: status.log.committed,
                applied: status.log.applied,
                applying: status.log.applying,
                stable_end: status.log.stable_end,
                persisting_end: status.log.persisting_end,
                unstable: status.log.unstable,
            },
            first_index: status.first_index,
            last: quorate_raft_entry_id::of(status.last),
            conf_state: quorate_raft_conf_state::of(&self.conf_state),
            progress: self.progress.as_ptr(),
            progress_count: self.progress.len(),
            votes: self.votes.as_ptr(),
            vote_count: self.votes.len(),
            transferee: status.transferee,
            election_elapsed: status.election_elapsed,
            election_timeout: status.election_timeout,
            fenced: self.fenced.as_ref().map_or(core::ptr::null(), |text| text.as_ptr()),
            role: quorate_raft_role::of(status.role),
        }
    }
}
