//! Raft messages, entries and snapshots. These C structs borrow their data, both as arguments and as results.

use core::ffi::{CStr, c_char};

use quorate::raft;

use crate::boundary;
pub(super) use crate::bytes::{each, required};
use crate::bytes::{quorate_bytes, slice};
use crate::error::*;

/// {@core raft::NONE}
pub const QUORATE_RAFT_NONE: u64 = 0;

/// {@core raft::APPEND_THREAD} See quorate_raft_ready_node_new.
pub const QUORATE_RAFT_APPEND_THREAD: u64 = u64::MAX;

/// {@core raft::APPLY_THREAD} See quorate_raft_ready_node_new.
pub const QUORATE_RAFT_APPLY_THREAD: u64 = u64::MAX - 1;

/// {@core raft::EntryKind}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_raft_entry_kind {
    QUORATE_RAFT_ENTRY_NORMAL = 0,
    /// An encoded single-member change in raftpb's first format (`ConfChange` in raftpb).
    QUORATE_RAFT_ENTRY_CONF_CHANGE = 1,
    /// An encoded change of any number of members (`ConfChangeV2` in raftpb).
    QUORATE_RAFT_ENTRY_CONF_CHANGE_V2 = 2,
}

/// {@core raft::MessageKind}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_raft_message_kind {
    QUORATE_RAFT_MSG_HUP = 0,
    QUORATE_RAFT_MSG_BEAT = 1,
    QUORATE_RAFT_MSG_PROP = 2,
    QUORATE_RAFT_MSG_APP = 3,
    QUORATE_RAFT_MSG_APP_RESP = 4,
    QUORATE_RAFT_MSG_VOTE = 5,
    QUORATE_RAFT_MSG_VOTE_RESP = 6,
    /// {@core} Report the result of sending it with quorate_raft_node_report_snapshot.
    QUORATE_RAFT_MSG_SNAP = 7,
    QUORATE_RAFT_MSG_HEARTBEAT = 8,
    QUORATE_RAFT_MSG_HEARTBEAT_RESP = 9,
    QUORATE_RAFT_MSG_UNREACHABLE = 10,
    QUORATE_RAFT_MSG_SNAP_STATUS = 11,
    QUORATE_RAFT_MSG_CHECK_QUORUM = 12,
    QUORATE_RAFT_MSG_TRANSFER_LEADER = 13,
    QUORATE_RAFT_MSG_TIMEOUT_NOW = 14,
    QUORATE_RAFT_MSG_READ_INDEX = 15,
    QUORATE_RAFT_MSG_READ_INDEX_RESP = 16,
    QUORATE_RAFT_MSG_PRE_VOTE = 17,
    QUORATE_RAFT_MSG_PRE_VOTE_RESP = 18,
    QUORATE_RAFT_MSG_STORAGE_APPEND = 19,
    QUORATE_RAFT_MSG_STORAGE_APPEND_RESP = 20,
    QUORATE_RAFT_MSG_STORAGE_APPLY = 21,
    QUORATE_RAFT_MSG_STORAGE_APPLY_RESP = 22,
    QUORATE_RAFT_MSG_FORGET_LEADER = 23,
}

/// {@core raft::ConfChangeKind}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_raft_conf_change_kind {
    QUORATE_RAFT_ADD_NODE = 0,
    QUORATE_RAFT_REMOVE_NODE = 1,
    QUORATE_RAFT_UPDATE_NODE = 2,
    QUORATE_RAFT_ADD_LEARNER_NODE = 3,
}

/// {@core raft::ConfChangeTransition}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_raft_conf_change_transition {
    QUORATE_RAFT_TRANSITION_AUTO = 0,
    QUORATE_RAFT_TRANSITION_JOINT_IMPLICIT = 1,
    QUORATE_RAFT_TRANSITION_JOINT_EXPLICIT = 2,
}

/// A view of an array of node IDs. As an argument, `data` may be NULL when `len` is 0.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_ids {
    /// The first node ID.
    pub data: *const u64,
    /// The number of node IDs.
    pub len: usize,
}

/// {@core raft::EntryId}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_entry_id {
    pub term: u64,
    pub index: u64,
}

/// {@core raft::Entry}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_entry {
    pub term: u64,
    pub index: u64,
    /// {@core} Decode a membership change with quorate_raft_decode_entry_conf_change.
    pub data: quorate_bytes,
    /// The type of the payload: a quorate_raft_entry_kind.
    pub kind: u32,
}

/// A view of an array of log entries. As an argument, `data` may be NULL when `len` is 0.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_entries {
    /// The first entry.
    pub data: *const quorate_raft_entry,
    /// The number of entries.
    pub len: usize,
}

/// {@core raft::HardState}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_hard_state {
    pub term: u64,
    pub vote: u64,
    pub commit: u64,
}

/// {@core raft::ConfState}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_conf_state {
    pub voters: quorate_raft_ids,
    pub learners: quorate_raft_ids,
    pub voters_outgoing: quorate_raft_ids,
    pub learners_next: quorate_raft_ids,
    /// Nonzero if the leader leaves the joint configuration automatically.
    pub auto_leave: u8,
}

/// {@core raft::Snapshot}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_snapshot {
    /// {@core raft::SnapshotMetadata::index} 0 means that there is no snapshot.
    pub index: u64,
    /// {@core raft::SnapshotMetadata::term}
    pub term: u64,
    /// {@core raft::SnapshotMetadata::conf_state}
    pub conf_state: quorate_raft_conf_state,
    pub data: quorate_bytes,
}

/// {@members raft::Message} A Raft message. Fields that its kind does not use are 0, NULL or empty.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_message {
    pub to: u64,
    pub from: u64,
    pub term: u64,
    pub log_term: u64,
    pub index: u64,
    pub entries: quorate_raft_entries,
    pub commit: u64,
    pub commit_term: u64,
    pub vote: u64,
    /// The snapshot to install, or NULL.
    pub snapshot: *const quorate_raft_snapshot,
    pub reject_hint: u64,
    pub context: quorate_bytes,
    pub priority: i64,
    pub request_snapshot: u64,
    /// {@core} Step those addressed to this node, and send the others. Ignored in arguments.
    pub responses: *const quorate_raft_message,
    /// The number of elements in `responses`.
    pub response_count: usize,
    /// The message type: a quorate_raft_message_kind.
    pub kind: u32,
    /// Nonzero if the sender rejects the request.
    pub reject: u8,
}

/// A view of an array of Raft messages.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_messages {
    /// The first message.
    pub data: *const quorate_raft_message,
    /// The number of messages.
    pub len: usize,
}

/// {@core raft::ConfChangeSingle}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_conf_change_single {
    pub node_id: u64,
    /// The operation to perform: a quorate_raft_conf_change_kind.
    pub kind: u32,
}

/// {@members raft::ConfChangeV2} A change of any number of members. One that is all zeros leaves a joint configuration.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_conf_change {
    /// {@core} May be NULL when `count` is 0.
    pub changes: *const quorate_raft_conf_change_single,
    /// The number of elements in `changes`.
    pub count: usize,
    pub context: quorate_bytes,
    /// The way in which the change uses joint consensus: a quorate_raft_conf_change_transition.
    pub transition: u32,
}

// ---- conversions to C

impl quorate_raft_ids {
    pub(super) fn of(ids: &[u64]) -> Self {
        Self {
            data: ids.as_ptr(),
            len: ids.len(),
        }
    }
}

impl quorate_raft_entry_id {
    pub(super) fn of(id: raft::EntryId) -> Self {
        Self {
            term: id.term,
            index: id.index,
        }
    }
}

impl quorate_raft_entry {
    pub(super) fn of(entry: &raft::Entry) -> Self {
        Self {
            term: entry.term,
            index: entry.index,
            data: quorate_bytes::of(&entry.data),
            kind: entry.kind.number().into(),
        }
    }
}

impl quorate_raft_hard_state {
    pub(super) fn of(state: raft::HardState) -> Self {
        Self {
            term: state.term,
            vote: state.vote,
            commit: state.commit,
        }
    }
}

impl quorate_raft_conf_state {
    pub(super) fn of(state: &raft::ConfState) -> Self {
        Self {
            voters: quorate_raft_ids::of(&state.voters),
            learners: quorate_raft_ids::of(&state.learners),
            voters_outgoing: quorate_raft_ids::of(&state.voters_outgoing),
            learners_next: quorate_raft_ids::of(&state.learners_next),
            auto_leave: state.auto_leave.into(),
        }
    }
}

impl quorate_raft_snapshot {
    pub(super) fn of(snapshot: &raft::Snapshot) -> Self {
        Self {
            index: snapshot.metadata.index,
            term: snapshot.metadata.term,
            conf_state: quorate_raft_conf_state::of(&snapshot.metadata.conf_state),
            data: quorate_bytes::of(&snapshot.data),
        }
    }
}

// ---- conversions from C

impl quorate_bytes {
    /// # Safety
    /// `data` has `len` readable bytes, which do not change during `'a`.
    pub(super) unsafe fn get<'a>(self) -> Result<&'a [u8], quorate_status> {
        // SAFETY: the caller guarantees that `data` has `len` readable bytes.
        unsafe { slice(self.data, self.len) }
    }
}

impl quorate_raft_ids {
    /// # Safety
    /// `data` has `len` readable IDs.
    pub(super) unsafe fn to_core(self) -> Result<Vec<u64>, quorate_status> {
        // SAFETY: the caller guarantees that `data` has `len` readable IDs.
        Ok(unsafe { slice(self.data, self.len) }?.to_vec())
    }
}

impl quorate_raft_entry {
    /// # Safety
    /// The view `data` is readable.
    pub(super) unsafe fn to_core(self) -> Result<raft::Entry, quorate_status> {
        Ok(raft::Entry {
            term: self.term,
            index: self.index,
            kind: raft::EntryKind::from_number(self.kind.into()).ok_or(QUORATE_ERR_INVALID_ARGUMENT)?,
            // SAFETY: the caller guarantees that the view `data` is readable.
            data: unsafe { self.data.get() }?.into(),
        })
    }
}

impl quorate_raft_entries {
    /// # Safety
    /// `data` has `len` readable entries, and each entry's data is readable.
    pub(super) unsafe fn to_core(self) -> Result<Vec<raft::Entry>, quorate_status> {
        // SAFETY: the caller guarantees that the array and each entry's data are readable.
        unsafe { each(self.data, self.len, |entry| entry.to_core()) }
    }
}

impl quorate_raft_hard_state {
    pub(super) fn to_core(self) -> raft::HardState {
        raft::HardState {
            term: self.term,
            vote: self.vote,
            commit: self.commit,
        }
    }
}

impl quorate_raft_conf_state {
    /// # Safety
    /// Each view in `self` has `len` readable elements.
    pub(super) unsafe fn to_core(self) -> Result<raft::ConfState, quorate_status> {
        // SAFETY: the caller guarantees that all four arrays of IDs are readable.
        unsafe {
            Ok(raft::ConfState {
                voters: self.voters.to_core()?,
                learners: self.learners.to_core()?,
                voters_outgoing: self.voters_outgoing.to_core()?,
                learners_next: self.learners_next.to_core()?,
                auto_leave: self.auto_leave != 0,
            })
        }
    }
}

impl quorate_raft_snapshot {
    /// # Safety
    /// Each view in `self` has `len` readable elements.
    pub(super) unsafe fn to_core(self) -> Result<raft::Snapshot, quorate_status> {
        Ok(raft::Snapshot {
            // SAFETY: the caller guarantees that the view `data` is readable.
            data: unsafe { self.data.get() }?.into(),
            metadata: raft::SnapshotMetadata {
                // SAFETY: the caller guarantees that the views in `conf_state` are readable.
                conf_state: unsafe { self.conf_state.to_core() }?,
                index: self.index,
                term: self.term,
            },
        })
    }
}

impl quorate_raft_message {
    /// # Safety
    /// `snapshot` is NULL or readable, and each view, including the nested ones, has `len` readable elements.
    pub(super) unsafe fn to_core(self) -> Result<raft::Message, quorate_status> {
        let snapshot = if self.snapshot.is_null() {
            None
        } else {
            // SAFETY: the caller guarantees that a non-NULL `snapshot` and its views are readable.
            Some(Box::new(unsafe { required(self.snapshot)?.to_core() }?))
        };
        Ok(raft::Message {
            kind: raft::MessageKind::from_number(self.kind.into()).ok_or(QUORATE_ERR_INVALID_ARGUMENT)?,
            to: self.to,
            from: self.from,
            term: self.term,
            log_term: self.log_term,
            index: self.index,
            // SAFETY: the caller guarantees that `entries` and each entry's data are readable.
            entries: unsafe { self.entries.to_core() }?,
            commit: self.commit,
            commit_term: self.commit_term,
            vote: self.vote,
            snapshot,
            reject: self.reject != 0,
            reject_hint: self.reject_hint,
            // SAFETY: the caller guarantees that the view `context` is readable.
            context: unsafe { self.context.get() }?.to_vec(),
            priority: self.priority,
            request_snapshot: self.request_snapshot,
            responses: Vec::new(),
        })
    }
}

impl quorate_raft_conf_change_single {
    pub(super) fn to_core(self) -> Result<raft::ConfChangeSingle, quorate_status> {
        Ok(raft::ConfChangeSingle {
            kind: raft::ConfChangeKind::from_number(self.kind.into()).ok_or(QUORATE_ERR_INVALID_ARGUMENT)?,
            node_id: self.node_id,
        })
    }
}

impl quorate_raft_conf_change {
    /// # Safety
    /// `changes` has `count` readable elements, and the view `context` is readable.
    pub(super) unsafe fn to_core(self) -> Result<raft::ConfChangeV2, quorate_status> {
        let transition = raft::ConfChangeTransition::from_number(self.transition.into());
        Ok(raft::ConfChangeV2 {
            transition: transition.ok_or(QUORATE_ERR_INVALID_ARGUMENT)?,
            // SAFETY: the caller guarantees that `changes` has `count` readable elements.
            changes: unsafe { each(self.changes, self.count, |single| single.to_core()) }?,
            // SAFETY: the caller guarantees that the view `context` is readable.
            context: unsafe { self.context.get() }?.to_vec(),
        })
    }
}

// ---- names

fn message_kind_name(kind: raft::MessageKind) -> &'static CStr {
    use raft::MessageKind as K;

    match kind {
        K::Hup => c"hup",
        K::Beat => c"beat",
        K::Prop => c"prop",
        K::App => c"app",
        K::AppResp => c"app_resp",
        K::Vote => c"vote",
        K::VoteResp => c"vote_resp",
        K::Snap => c"snap",
        K::Heartbeat => c"heartbeat",
        K::HeartbeatResp => c"heartbeat_resp",
        K::Unreachable => c"unreachable",
        K::SnapStatus => c"snap_status",
        K::CheckQuorum => c"check_quorum",
        K::TransferLeader => c"transfer_leader",
        K::TimeoutNow => c"timeout_now",
        K::ReadIndex => c"read_index",
        K::ReadIndexResp => c"read_index_resp",
        K::PreVote => c"pre_vote",
        K::PreVoteResp => c"pre_vote_resp",
        K::StorageAppend => c"storage_append",
        K::StorageAppendResp => c"storage_append_resp",
        K::StorageApply => c"storage_apply",
        K::StorageApplyResp => c"storage_apply_resp",
        K::ForgetLeader => c"forget_leader",
    }
}

/// Returns the name of a quorate_raft_message_kind in snake case, such as "app_resp", or "unlisted" for an unknown
/// number. The string is static, and never NULL.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_raft_message_kind_str(kind: u32) -> *const c_char {
    boundary::guard(|| {
        raft::MessageKind::from_number(kind.into())
            .map_or(c"unlisted", message_kind_name)
            .as_ptr()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The header's numbers equal the core's, and so do the names, apart from their case.
    #[test]
    fn numbers_and_names_are_those_of_the_core() {
        let source = include_str!("message.rs");
        let mut seen = 0;
        for line in source.lines().map(str::trim) {
            let Some((name, number)) = line
                .strip_prefix("QUORATE_RAFT_MSG_")
                .and_then(|rest| rest.split_once(" = "))
            else {
                continue;
            };
            let number: u64 = number.trim_end_matches(',').parse().unwrap();
            let kind = raft::MessageKind::from_number(number).unwrap();
            assert_eq!(name.replace('_', ""), format!("{kind:?}").to_uppercase());
            assert_eq!(message_kind_name(kind).to_str().unwrap(), name.to_lowercase());
            seen += 1;
        }
        assert_eq!(seen, 24);
        assert_eq!(raft::MessageKind::from_number(seen), None);
        assert_eq!(QUORATE_RAFT_NONE, raft::NONE);
        assert_eq!(QUORATE_RAFT_APPEND_THREAD, raft::APPEND_THREAD);
        assert_eq!(QUORATE_RAFT_APPLY_THREAD, raft::APPLY_THREAD);
    }
}
