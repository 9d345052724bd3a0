//! Group IDs. `raftpb` and the stored types have no field for one, so it is encoded in the terms, which every disk and
//! message has.

use crate::raft::config::{ConfigError, Stored};
use crate::raft::error::Error;
use crate::raft::message::{Message, MessageKind};

/// Group `n` uses the terms from `n` times this number on, so that the ID is readable in a decimal term.
const TERMS_PER_GROUP: u64 = 1_000_000_000;

/// The highest group ID. Its terms are below 2^53, so JavaScript numbers represent them exactly.
pub const MAX_GROUP_ID: u64 = 9_000_000;

/// Moves a new group or an empty disk into the group's terms, and rejects a disk of another group.
pub(crate) fn claim(stored: &mut Stored, group_id: u64) -> Result<(), Error> {
    if !(1..=MAX_GROUP_ID).contains(&group_id) {
        return Err(Error::Config(ConfigError::GroupId));
    }
    let first_term = group_id * TERMS_PER_GROUP;
    if stored.is_new_group() {
        (stored.hard_state.term, stored.snapshot.metadata.term) = (first_term + 1, first_term + 1);
    } else if stored.hard_state.is_empty() && stored.last().index == 0 {
        stored.hard_state.term = first_term;
    }
    let terms = [
        stored.hard_state.term,
        stored.snapshot.metadata.term,
        stored.last().term,
    ];
    match terms
        .iter()
        .all(|&term| term == 0 || term / TERMS_PER_GROUP == group_id)
        && terms != [0; 3]
    {
        true => Ok(()),
        false => Err(Error::Stored(
            "it belongs to a group with another id, or with none; check group_id, which must equal the stored term \
             divided by a billion. If the id is right, start this member from an empty disk, under a new node id",
        )),
    }
}

/// Names the group in a proposal or a read. These have no term, and earlier releases ignore their `log_term`.
pub(crate) fn stamp(request: &mut Message, group_id: u64) {
    request.log_term = group_id.saturating_mul(TERMS_PER_GROUP);
}

/// Rejects a message of another group. It accepts a proposal or a read without a [stamp], as earlier releases send them.
pub(crate) fn check(message: &Message, group_id: u64) -> Result<(), Error> {
    let term = match message.kind {
        MessageKind::Prop | MessageKind::ReadIndex if message.term == 0 => message.log_term,
        _ => message.term,
    };
    let has_term = term != 0 || message.kind == MessageKind::PreVoteResp;
    match has_term && term / TERMS_PER_GROUP != group_id {
        true => Err(Error::InvalidMessage(
            message.kind,
            "it is from a group with another id",
        )),
        false => Ok(()),
    }
}
