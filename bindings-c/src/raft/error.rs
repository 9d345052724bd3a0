//! The details of Raft errors.

use core::ffi::{CStr, c_char};
use core::fmt;

use quorate::raft::{self, wire::WireError};

use crate::error::*;

/// The details of a Raft error. Fields that do not apply to the error are 0, and `reason` is then "".
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_error {
    /// For QUORATE_ERR_PROPOSAL_DROPPED, the cause: "no_leader", "not_forwarded", "removed", "transferring",
    /// "uncommitted_limit" or "empty"; for a membership change also "conf_change_pending", "joint" or "not_joint". A
    /// request for a snapshot gets "is_leader" or "installing_snapshot". A static string, never NULL.
    pub reason: *const c_char,
    /// The ID of the leader (reason "not_forwarded"), of the transfer target (reason "transferring"), or of the node
    /// that is not a member (QUORATE_ERR_UNKNOWN_PEER).
    pub node_id: u64,
    /// For QUORATE_ERR_UNKNOWN_TICKET, the rejected ticket.
    pub ticket: u64,
    /// The log index that was rejected, if the error is about one.
    pub index: u64,
    /// For QUORATE_ERR_NOT_APPLYING, the lowest valid index.
    pub first: u64,
    /// For QUORATE_ERR_NOT_APPLYING, the highest valid index. For QUORATE_ERR_CORRUPT, the index of the last log entry.
    pub last: u64,
    /// For QUORATE_ERR_CORRUPT, the node's commit index.
    pub committed: u64,
    /// For QUORATE_ERR_INVALID_WIRE, the byte offset of the error, from the start of the message or of the nested
    /// message that contains it.
    pub offset: u64,
    /// For QUORATE_ERR_LOCAL_MESSAGE and QUORATE_ERR_INVALID_MESSAGE, the message's quorate_raft_message_kind.
    pub message_kind: u32,
    /// The error's status, or QUORATE_OK if there was no error.
    pub status: quorate_status,
}

/// The last error of a handle, with its details.
#[derive(Clone, Debug)]
pub(super) enum LastError {
    Raft(raft::Error),
    Wire(WireError),
}

impl LastError {
    pub(super) fn status(&self) -> quorate_status {
        quorate_status::of_code(self.code())
    }

    pub(super) fn code(&self) -> &'static str {
        match self {
            Self::Raft(error) => error.code(),
            Self::Wire(error) => error.code(),
        }
    }
}

impl fmt::Display for LastError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Raft(error) => error.fmt(f),
            Self::Wire(error) => error.fmt(f),
        }
    }
}

impl From<raft::Error> for LastError {
    fn from(error: raft::Error) -> Self {
        Self::Raft(error)
    }
}

impl From<raft::MembershipError> for LastError {
    fn from(error: raft::MembershipError) -> Self {
        Self::Raft(raft::Error::Membership(error))
    }
}

impl From<WireError> for LastError {
    fn from(error: WireError) -> Self {
        Self::Wire(error)
    }
}

/// Returns [`raft::Dropped::code`] as a C string.
fn code_of(reason: raft::Dropped) -> &'static CStr {
    use raft::{ConfChangeRefusal, Dropped};

    match reason {
        Dropped::NoLeader => c"no_leader",
        Dropped::NotForwarded { .. } => c"not_forwarded",
        Dropped::Removed => c"removed",
        Dropped::Transferring { .. } => c"transferring",
        Dropped::UncommittedLimit => c"uncommitted_limit",
        Dropped::Empty => c"empty",
        Dropped::ConfChange(ConfChangeRefusal::Pending { .. }) => c"conf_change_pending",
        Dropped::ConfChange(ConfChangeRefusal::Joint) => c"joint",
        Dropped::ConfChange(ConfChangeRefusal::NotJoint) => c"not_joint",
        Dropped::IsLeader => c"is_leader",
        Dropped::InstallingSnapshot => c"installing_snapshot",
    }
}

impl quorate_raft_error {
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "other errors need only their code and message"
    )]
    pub(super) fn of(last_error: Option<&LastError>) -> Self {
        use raft::Error as E;

        let mut error = Self {
            reason: c"".as_ptr(),
            node_id: 0,
            ticket: 0,
            index: 0,
            first: 0,
            last: 0,
            committed: 0,
            offset: 0,
            message_kind: 0,
            status: last_error.map_or(QUORATE_OK, LastError::status),
        };
        match last_error {
            Some(LastError::Wire(wire)) => error.offset = wire.offset as u64,
            Some(LastError::Raft(raft)) => match *raft {
                E::ProposalDropped(why) => {
                    error.reason = code_of(why).as_ptr();
                    error.node_id = why.node();
                }
                E::LocalMessage(kind) | E::InvalidMessage(kind, _) => error.message_kind = kind.number().into(),
                E::UnknownPeer(id) => error.node_id = id,
                E::UnknownTicket(ticket) => error.ticket = ticket,
                E::NotApplying { index, from, to } => (error.index, error.first, error.last) = (index, from, to),
                E::NotCompactable(index)
                | E::UselessSnapshot(index)
                | E::InvalidSnapshot { index, .. }
                | E::ConfChangeSkipped(index) => error.index = index,
                E::Corrupt { index, committed, last } => {
                    (error.index, error.committed, error.last) = (index, committed, last);
                }
                _ => {}
            },
            None => {}
        }
        error
    }
}
