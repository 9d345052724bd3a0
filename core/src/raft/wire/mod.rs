//! The wire format: the protocol buffers of etcd's `raftpb` and raft-rs' `eraftpb`.
//!
//! A [`Dialect`] selects between the two where they differ. As in etcd before 3.7, non-pointer fields are always
//! written, even if zero. The decoder accepts fields in any order, absent or repeated, and skips unknown ones.

mod raftpb;
mod renumber;

use alloc::borrow::Cow;
use alloc::boxed::Box;
use alloc::vec::Vec;

use prost::Message as _;
use prost::bytes::Bytes;
use renumber::renumbered;

use super::message::{
    ConfChange, ConfChangeKind, ConfChangeSingle, ConfChangeTransition, ConfChangeV2, ConfState, Entry, EntryKind,
    HardState, Message, MessageKind, Snapshot, SnapshotMetadata,
};
use super::replication::entry_context::Parts;

/// The variant of the Raft wire format: that of etcd or that of raft-rs.
///
/// They differ in the last fields of a message, and in the encoding of membership changes. In memory, and when stored
/// without a dialect, a membership change always uses etcd's numbers. Messages are translated when they are encoded and
/// decoded, so no other code depends on the dialect.
///
/// Both carry every field that members exchange. One that etcd or raft-rs lacks is written only if it is set, under a
/// number from 1001 to 1004, which they skip.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Dialect {
    /// etcd-io/raft: `vote` is field 13, [`AddLearnerNode`](ConfChangeKind::AddLearnerNode) is 3.
    #[default]
    Etcd,
    /// raft-rs: `request_snapshot` is field 13, `commit_term` 15 and `priority` 16. `AddLearnerNode` is 2. There is no
    /// `UpdateNode`: it is sent as a change that raft-rs members ignore.
    RaftRs,
}

/// An error in decoding the Raft wire format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, thiserror::Error)]
#[error("at byte {offset}: expected {expected}")]
pub struct WireError {
    /// The offset at which decoding stopped, or 0 if the bytes are well-formed but have an unknown type.
    pub offset: usize,
    /// A description of the expected data.
    pub expected: &'static str,
}

impl WireError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        "invalid_wire"
    }
}

/// Encodes a message, with every field that members exchange. [`Message::responses`] is local to a process and is not
/// encoded.
pub fn encode_message(message: &Message, dialect: Dialect) -> Vec<u8> {
    let common = raftpb::Message {
        kind: message.kind.number().into(),
        to: message.to,
        from: message.from,
        term: message.term,
        log_term: message.log_term,
        index: message.index,
        entries: Vec::from_iter(message.entries.iter().map(|entry| entry_to_proto(entry, dialect))),
        commit: message.commit,
        snapshot: message.snapshot.as_deref().map(snapshot_to_proto),
        reject: message.reject,
        reject_hint: message.reject_hint,
        context: message.context.clone(),
    };
    match dialect {
        Dialect::Etcd => concatenate(
            &common,
            &raftpb::EtcdFields {
                vote: message.vote,
                commit_term: message.commit_term,
                priority: message.priority,
                request_snapshot: message.request_snapshot,
            },
        ),
        Dialect::RaftRs => concatenate(
            &common,
            &raftpb::RaftRsFields {
                request_snapshot: message.request_snapshot,
                earlier_priority: 0,
                commit_term: message.commit_term,
                priority: Some(message.priority),
                vote: message.vote,
            },
        ),
    }
}

/// Decodes a message.
///
/// # Errors
/// [`WireError`].
pub fn decode_message(bytes: &[u8], dialect: Dialect) -> Result<Message, WireError> {
    const EXPECTED: &str = "a well-formed message";
    let bytes = Bytes::copy_from_slice(bytes);
    let common: raftpb::Message = decode_shared(bytes.clone(), EXPECTED)?;
    let entries = common.entries.iter().map(|entry| entry_from_proto(entry, dialect));
    let snapshot = common.snapshot.map(snapshot_from_proto);
    let mut message = Message {
        to: common.to,
        from: common.from,
        term: common.term,
        log_term: common.log_term,
        index: common.index,
        entries: entries.collect::<Result<_, _>>()?,
        commit: common.commit,
        // Some members encode an empty snapshot when there is none.
        snapshot: snapshot
            .filter(|snapshot| *snapshot != Snapshot::default())
            .map(Box::new),
        reject: common.reject,
        reject_hint: common.reject_hint,
        context: common.context,
        ..Message::new(known(MessageKind::from_number(common.kind), "a known message type")?)
    };
    match dialect {
        Dialect::Etcd => {
            let fields: raftpb::EtcdFields = decode_shared(bytes, EXPECTED)?;
            message.vote = fields.vote;
            message.commit_term = fields.commit_term;
            message.priority = fields.priority;
            message.request_snapshot = fields.request_snapshot;
        }
        Dialect::RaftRs => {
            let fields: raftpb::RaftRsFields = decode_shared(bytes, EXPECTED)?;
            message.vote = fields.vote;
            message.commit_term = fields.commit_term;
            message.priority = fields.priority.unwrap_or(fields.earlier_priority);
            message.request_snapshot = fields.request_snapshot;
        }
    }
    Ok(message)
}

/// Encodes an entry for storage, in etcd's dialect.
pub fn encode_entry(entry: &Entry) -> Vec<u8> {
    encode_entry_as(entry, Dialect::Etcd)
}

/// Encodes an entry for storage, in the given dialect.
pub fn encode_entry_as(entry: &Entry, dialect: Dialect) -> Vec<u8> {
    entry_to_proto(entry, dialect).encode_to_vec()
}

/// Decodes an entry in etcd's dialect, as written by [`encode_entry`].
///
/// # Errors
/// [`WireError`].
pub fn decode_entry(bytes: &[u8]) -> Result<Entry, WireError> {
    decode_entry_as(bytes, Dialect::Etcd)
}

/// Decodes a stored entry in the given dialect.
///
/// # Errors
/// [`WireError`].
pub fn decode_entry_as(bytes: &[u8], dialect: Dialect) -> Result<Entry, WireError> {
    entry_from_proto(&decode(bytes, "a well-formed entry")?, dialect)
}

/// Encodes a hard state for storage.
pub fn encode_hard_state(state: &HardState) -> Vec<u8> {
    let HardState { term, vote, commit } = *state;
    raftpb::HardState { term, vote, commit }.encode_to_vec()
}

/// Decodes a hard state.
///
/// # Errors
/// [`WireError`].
pub fn decode_hard_state(bytes: &[u8]) -> Result<HardState, WireError> {
    let raftpb::HardState { term, vote, commit } = decode(bytes, "a well-formed hard state")?;
    Ok(HardState { term, vote, commit })
}

/// Encodes a snapshot for storage.
pub fn encode_snapshot(snapshot: &Snapshot) -> Vec<u8> {
    snapshot_to_proto(snapshot).encode_to_vec()
}

/// Decodes a snapshot.
///
/// # Errors
/// [`WireError`].
pub fn decode_snapshot(bytes: &[u8]) -> Result<Snapshot, WireError> {
    decode(bytes, "a well-formed snapshot").map(snapshot_from_proto)
}

/// Encodes a single-member change in raftpb's first format.
pub fn encode_change_v1(change: &ConfChange) -> Vec<u8> {
    let proto = raftpb::ConfChange {
        id: change.id,
        kind: change.kind.number().into(),
        node_id: change.node_id,
        context: change.context.clone(),
    };
    proto.encode_to_vec()
}

/// Decodes a single-member change in raftpb's first format.
///
/// # Errors
/// [`WireError`].
pub fn decode_change_v1(bytes: &[u8]) -> Result<ConfChange, WireError> {
    let proto: raftpb::ConfChange = decode(bytes, "a well-formed membership change")?;
    Ok(ConfChange {
        kind: change_kind(proto.kind)?,
        node_id: proto.node_id,
        context: proto.context,
        id: proto.id,
    })
}

/// Encodes a membership change. The change that leaves a joint configuration encodes to no bytes.
pub fn encode_change_v2(change: &ConfChangeV2) -> Vec<u8> {
    if change.is_leave_joint() && change.context.is_empty() {
        return Vec::new();
    }
    let single = |single: &ConfChangeSingle| raftpb::ConfChangeSingle {
        kind: single.kind.number().into(),
        node_id: single.node_id,
    };
    let proto = raftpb::ConfChangeV2 {
        transition: change.transition.number().into(),
        changes: change.changes.iter().map(single).collect(),
        context: change.context.clone(),
    };
    proto.encode_to_vec()
}

/// Decodes a membership change.
///
/// # Errors
/// [`WireError`].
pub fn decode_change_v2(bytes: &[u8]) -> Result<ConfChangeV2, WireError> {
    let proto: raftpb::ConfChangeV2 = decode(bytes, "a well-formed membership change")?;
    let single =
        |raftpb::ConfChangeSingle { kind, node_id }| change_kind(kind).map(|kind| ConfChangeSingle { kind, node_id });
    Ok(ConfChangeV2 {
        transition: known(
            ConfChangeTransition::from_number(proto.transition),
            "a known transition",
        )?,
        changes: proto.changes.into_iter().map(single).collect::<Result<_, _>>()?,
        context: proto.context,
    })
}

impl Entry {
    /// Decodes the entry's membership change. Returns `None` if the entry is a command.
    ///
    /// # Errors
    /// [`WireError`].
    pub fn conf_change(&self) -> Result<Option<ConfChangeV2>, WireError> {
        match self.content() {
            (EntryKind::Normal, _) => Ok(None),
            (EntryKind::ConfChange, data) => Ok(Some(decode_change_v1(data)?.into())),
            (EntryKind::ConfChangeV2, data) => Ok(Some(decode_change_v2(data)?)),
        }
    }
}

/// Decodes the membership change in an entry that is known not to be a command.
pub(super) fn decode_change(entry: &Entry) -> Result<ConfChangeV2, WireError> {
    entry.conf_change().map(Option::unwrap_or_default)
}

fn entry_to_proto(entry: &Entry, dialect: Dialect) -> raftpb::Entry {
    let Parts { kind, context, data } = entry.parts();
    let data = match dialect {
        Dialect::Etcd => Cow::Borrowed(data),
        Dialect::RaftRs => renumbered(kind, data, dialect),
    };
    raftpb::Entry {
        kind: kind.number().into(),
        term: entry.term,
        index: entry.index,
        data: data.into_owned().into(),
        context: Bytes::copy_from_slice(context),
    }
}

fn entry_from_proto(entry: &raftpb::Entry, dialect: Dialect) -> Result<Entry, WireError> {
    let kind = known(EntryKind::from_number(entry.kind), "a known entry type")?;
    let data: &[u8] = &match dialect {
        Dialect::Etcd => Cow::Borrowed(&*entry.data),
        Dialect::RaftRs => renumbered(kind, &entry.data, Dialect::Etcd),
    };
    let context = &entry.context;
    Ok(Entry::from_parts(
        entry.term,
        entry.index,
        Parts { kind, context, data },
    ))
}

fn snapshot_to_proto(Snapshot { data, metadata }: &Snapshot) -> raftpb::Snapshot {
    let members = metadata.conf_state.clone();
    raftpb::Snapshot {
        data: Bytes::from_owner(data.clone()),
        metadata: raftpb::SnapshotMetadata {
            conf_state: raftpb::ConfState {
                voters: members.voters,
                learners: members.learners,
                voters_outgoing: members.voters_outgoing,
                learners_next: members.learners_next,
                auto_leave: members.auto_leave,
            },
            index: metadata.index,
            term: metadata.term,
        },
    }
}

fn snapshot_from_proto(raftpb::Snapshot { data, metadata }: raftpb::Snapshot) -> Snapshot {
    let members = metadata.conf_state;
    Snapshot {
        data: (*data).into(),
        metadata: SnapshotMetadata {
            conf_state: ConfState {
                voters: members.voters,
                learners: members.learners,
                voters_outgoing: members.voters_outgoing,
                learners_next: members.learners_next,
                auto_leave: members.auto_leave,
            },
            index: metadata.index,
            term: metadata.term,
        },
    }
}

/// Encodes two protocol buffers as one, which has the fields of both.
fn concatenate(first: &raftpb::Message, second: &impl prost::Message) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(first.encoded_len() + second.encoded_len());
    first.encode_raw(&mut bytes);
    second.encode_raw(&mut bytes);
    bytes
}

fn decode<M: prost::Message + Default>(bytes: &[u8], expected: &'static str) -> Result<M, WireError> {
    decode_shared(Bytes::copy_from_slice(bytes), expected)
}

/// Decodes a protocol buffer whose fields of bytes are slices of `bytes`.
fn decode_shared<M: prost::Message + Default>(mut bytes: Bytes, expected: &'static str) -> Result<M, WireError> {
    let length = bytes.len();
    M::decode(&mut bytes).map_err(|_| WireError {
        offset: length - bytes.len(),
        expected,
    })
}

fn change_kind(number: u64) -> Result<ConfChangeKind, WireError> {
    known(ConfChangeKind::from_number(number), "a known change type")
}

fn known<T>(variant: Option<T>, expected: &'static str) -> Result<T, WireError> {
    variant.ok_or(WireError { offset: 0, expected })
}
