//! The wire format: a hand-written codec for the protocol buffers of etcd's `raftpb` and raft-rs' `eraftpb`.
//!
//! A [`Dialect`] selects between the two where they differ. As in etcd before 3.7, non-pointer fields are always
//! written, even if zero. The decoder accepts fields in any order, absent or repeated, and skips unknown ones.

use alloc::borrow::Cow;
use alloc::boxed::Box;
use alloc::vec::Vec;

use super::context::Parts;
use super::message::{
    ConfChange, ConfChangeKind, ConfChangeSingle, ConfChangeTransition, ConfChangeV2, ConfState, Entry, EntryKind,
    HardState, Message, MessageKind, Snapshot, SnapshotMetadata,
};
pub use crate::protobuf::WireError;
use crate::protobuf::{Field, Reader, write_varint};

/// The variant of the Raft wire format: that of etcd or that of raft-rs.
///
/// They differ in the last fields of a message, and in the encoding of membership changes. In memory, and when stored
/// without a dialect, a membership change always uses etcd's numbers. Messages are translated when they are encoded and
/// decoded, so no other code depends on the dialect.
///
/// Both carry every field that members exchange. One that etcd or raft-rs lacks is written only if it is set, under a
/// number from 1001 to 1004, which they skip.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, crate::de::Deserialize))]
pub enum Dialect {
    /// etcd-io/raft: `vote` is field 13, [`AddLearnerNode`](ConfChangeKind::AddLearnerNode) is 3.
    #[default]
    Etcd,
    /// raft-rs: `request_snapshot` is field 13, `commit_term` 15 and `priority` 16. `AddLearnerNode` is 2. There is no
    /// `UpdateNode`: it is sent as a change that raft-rs members ignore.
    RaftRs,
}

// The numbers of a message's fields in a dialect that lacks them. They leave room for later fields of both projects.
const COMMIT_TERM: u64 = 1001;
const PRIORITY: u64 = 1002;
const REQUEST_SNAPSHOT: u64 = 1003;
const VOTE: u64 = 1004;

// ---- encoding

struct Writer(Vec<u8>);

impl Writer {
    fn new() -> Self {
        Self(Vec::new())
    }

    fn varint(&mut self, value: u64) {
        write_varint(&mut self.0, value);
    }

    fn number(&mut self, field: u64, value: u64) {
        self.varint(field << 3);
        self.varint(value);
    }

    fn nonzero(&mut self, field: u64, value: u64) {
        if value != 0 {
            self.number(field, value);
        }
    }

    fn bytes(&mut self, field: u64, bytes: &[u8]) {
        self.varint(field << 3 | 2);
        self.varint(bytes.len() as u64);
        self.0.extend_from_slice(bytes);
    }

    fn part(&mut self, field: u64, write: impl FnOnce(&mut Self)) {
        let mut part = Self::new();
        write(&mut part);
        self.bytes(field, &part.0);
    }

    fn numbers(&mut self, field: u64, values: &[u64]) {
        for &value in values {
            self.number(field, value);
        }
    }

    fn entry(&mut self, entry: &Entry, dialect: Dialect) {
        let Parts { kind, context, data } = entry.parts();
        self.number(1, u64::from(kind.number()));
        self.number(2, entry.term);
        self.number(3, entry.index);
        if !data.is_empty() {
            match dialect {
                Dialect::Etcd => self.bytes(4, data),
                Dialect::RaftRs => self.bytes(4, &renumbered(kind, data, dialect)),
            }
        }
        // etcd skips this field.
        if !context.is_empty() {
            self.bytes(6, context);
        }
    }

    fn conf_state(&mut self, state: &ConfState) {
        self.numbers(1, &state.voters);
        self.numbers(2, &state.learners);
        self.numbers(3, &state.voters_outgoing);
        self.numbers(4, &state.learners_next);
        self.number(5, u64::from(state.auto_leave));
    }

    fn snapshot(&mut self, snapshot: &Snapshot) {
        if !snapshot.data.is_empty() {
            self.bytes(1, &snapshot.data);
        }
        self.part(2, |part| {
            let metadata = &snapshot.metadata;
            part.part(1, |part| part.conf_state(&metadata.conf_state));
            part.number(2, metadata.index);
            part.number(3, metadata.term);
        });
    }
}

/// Encodes a message, with every field that members exchange. [`Message::responses`] is local to a process and is not
/// encoded.
pub fn encode_message(message: &Message, dialect: Dialect) -> Vec<u8> {
    let mut out = Writer::new();
    out.number(1, u64::from(message.kind.number()));
    out.number(2, message.to);
    out.number(3, message.from);
    out.number(4, message.term);
    out.number(5, message.log_term);
    out.number(6, message.index);
    for entry in &message.entries {
        out.part(7, |part| part.entry(entry, dialect));
    }
    out.number(8, message.commit);
    if let Some(snapshot) = &message.snapshot {
        out.part(9, |part| part.snapshot(snapshot));
    }
    out.number(10, u64::from(message.reject));
    out.number(11, message.reject_hint);
    if !message.context.is_empty() {
        out.bytes(12, &message.context);
    }
    match dialect {
        Dialect::Etcd => {
            out.number(13, message.vote);
            out.nonzero(COMMIT_TERM, message.commit_term);
            out.nonzero(PRIORITY, message.priority as u64);
            out.nonzero(REQUEST_SNAPSHOT, message.request_snapshot);
        }
        Dialect::RaftRs => {
            out.number(13, message.request_snapshot);
            out.number(15, message.commit_term);
            out.number(16, message.priority as u64);
            out.nonzero(VOTE, message.vote);
        }
    }
    out.0
}

/// Encodes an entry for storage, in etcd's dialect.
pub fn encode_entry(entry: &Entry) -> Vec<u8> {
    encode_entry_as(entry, Dialect::Etcd)
}

/// Encodes an entry for storage, in the given dialect.
pub fn encode_entry_as(entry: &Entry, dialect: Dialect) -> Vec<u8> {
    let mut out = Writer::new();
    out.entry(entry, dialect);
    out.0
}

/// Encodes a hard state for storage.
pub fn encode_hard_state(state: &HardState) -> Vec<u8> {
    let mut out = Writer::new();
    out.number(1, state.term);
    out.number(2, state.vote);
    out.number(3, state.commit);
    out.0
}

/// Encodes a snapshot for storage.
pub fn encode_snapshot(snapshot: &Snapshot) -> Vec<u8> {
    let mut out = Writer::new();
    out.snapshot(snapshot);
    out.0
}

/// Encodes a single-member change in raftpb's first format.
pub fn encode_change_v1(change: &ConfChange) -> Vec<u8> {
    let mut out = Writer::new();
    out.number(1, change.id);
    out.number(2, u64::from(change.kind.number()));
    out.number(3, change.node_id);
    if !change.context.is_empty() {
        out.bytes(4, &change.context);
    }
    out.0
}

/// Encodes a membership change. The change that leaves a joint configuration encodes to no bytes.
pub fn encode_change_v2(change: &ConfChangeV2) -> Vec<u8> {
    let mut out = Writer::new();
    if change.is_leave_joint() && change.context.is_empty() {
        return out.0;
    }
    out.number(1, u64::from(change.transition.number()));
    for single in &change.changes {
        out.part(2, |part| {
            part.number(1, u64::from(single.kind.number()));
            part.number(2, single.node_id);
        });
    }
    if !change.context.is_empty() {
        out.bytes(3, &change.context);
    }
    out.0
}

// ---- decoding

macro_rules! fields {
    ($bytes:expr, $reader:ident, { $($pattern:pat $(if $guard:expr)? => $action:expr),+ $(,)? }) => {
        let mut $reader = Reader::new($bytes);
        while let Some(field) = $reader.field()? {
            match field {
                $($pattern $(if $guard)? => $action,)+
                _ => {}
            }
        }
    };
}

/// Decodes a packed repeated field of varints.
fn packed(into: &mut Vec<u64>, bytes: &[u8]) -> Result<(), WireError> {
    let mut reader = Reader::new(bytes);
    while reader.at < bytes.len() {
        into.push(reader.varint()?);
    }
    Ok(())
}

/// Decodes a message.
///
/// # Errors
/// [`WireError`].
pub fn decode_message(bytes: &[u8], dialect: Dialect) -> Result<Message, WireError> {
    use Field::{Bytes, Number};

    let mut message = Message::new(MessageKind::Hup);
    let etcd = dialect == Dialect::Etcd;
    fields!(bytes, reader, {
        Number(1, kind) => {
            message.kind = MessageKind::from_number(kind).ok_or(reader.error("a known message type"))?;
        },
        Number(2, to) => message.to = to,
        Number(3, from) => message.from = from,
        Number(4, term) => message.term = term,
        Number(5, log_term) => message.log_term = log_term,
        Number(6, index) => message.index = index,
        Bytes(7, entry) => message.entries.push(decode_entry_as(entry, dialect)?),
        Number(8, commit) => message.commit = commit,
        Bytes(9, snapshot) => {
            // Some members encode an empty snapshot when there is none.
            let snapshot = decode_snapshot(snapshot)?;
            message.snapshot = (snapshot != Snapshot::default()).then(|| Box::new(snapshot));
        },
        Number(10, reject) => message.reject = reject != 0,
        Number(11, hint) => message.reject_hint = hint,
        Bytes(12, context) => message.context = context.to_vec(),
        Number(13, vote) if etcd => message.vote = vote,
        Number(13 | REQUEST_SNAPSHOT, index) => message.request_snapshot = index,
        Number(15, term) if !etcd => message.commit_term = term,
        Number(14 | 16, priority) if !etcd => message.priority = priority as i64,
        Number(COMMIT_TERM, term) => message.commit_term = term,
        Number(PRIORITY, priority) => message.priority = priority as i64,
        Number(VOTE, vote) => message.vote = vote,
    });
    Ok(message)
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
    use Field::{Bytes, Number};

    let (mut term, mut index) = (0, 0);
    let mut parts = Parts {
        kind: EntryKind::Normal,
        context: &[],
        data: &[],
    };
    fields!(bytes, reader, {
        Number(1, kind) => parts.kind = EntryKind::from_number(kind).ok_or(reader.error("a known entry type"))?,
        Number(2, value) => term = value,
        Number(3, value) => index = value,
        Bytes(4, data) => parts.data = data,
        Bytes(6, context) => parts.context = context,
    });
    let renumbered = match dialect {
        Dialect::Etcd => Cow::Borrowed(parts.data),
        Dialect::RaftRs => renumbered(parts.kind, parts.data, Dialect::Etcd),
    };
    parts.data = &renumbered;
    Ok(Entry::from_parts(term, index, parts))
}

/// Decodes a hard state.
///
/// # Errors
/// [`WireError`].
pub fn decode_hard_state(bytes: &[u8]) -> Result<HardState, WireError> {
    let mut state = HardState::default();
    fields!(bytes, reader, {
        Field::Number(1, term) => state.term = term,
        Field::Number(2, vote) => state.vote = vote,
        Field::Number(3, commit) => state.commit = commit,
    });
    Ok(state)
}

/// Decodes a snapshot.
///
/// # Errors
/// [`WireError`].
pub fn decode_snapshot(bytes: &[u8]) -> Result<Snapshot, WireError> {
    let mut snapshot = Snapshot::default();
    fields!(bytes, reader, {
        Field::Bytes(1, data) => snapshot.data = data.into(),
        Field::Bytes(2, metadata) => snapshot.metadata = decode_metadata(metadata)?,
    });
    Ok(snapshot)
}

fn decode_metadata(bytes: &[u8]) -> Result<SnapshotMetadata, WireError> {
    let mut metadata = SnapshotMetadata::default();
    fields!(bytes, reader, {
        Field::Bytes(1, state) => metadata.conf_state = decode_conf_state(state)?,
        Field::Number(2, index) => metadata.index = index,
        Field::Number(3, term) => metadata.term = term,
    });
    Ok(metadata)
}

fn decode_conf_state(bytes: &[u8]) -> Result<ConfState, WireError> {
    use Field::{Bytes, Number};

    let mut state = ConfState::default();
    fields!(bytes, reader, {
        Number(1, id) => state.voters.push(id),
        Bytes(1, ids) => packed(&mut state.voters, ids)?,
        Number(2, id) => state.learners.push(id),
        Bytes(2, ids) => packed(&mut state.learners, ids)?,
        Number(3, id) => state.voters_outgoing.push(id),
        Bytes(3, ids) => packed(&mut state.voters_outgoing, ids)?,
        Number(4, id) => state.learners_next.push(id),
        Bytes(4, ids) => packed(&mut state.learners_next, ids)?,
        Number(5, leave) => state.auto_leave = leave != 0,
    });
    Ok(state)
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

/// Decodes a single-member change in raftpb's first format.
///
/// # Errors
/// [`WireError`].
pub fn decode_change_v1(bytes: &[u8]) -> Result<ConfChange, WireError> {
    let mut change = ConfChange {
        kind: ConfChangeKind::AddNode,
        node_id: 0,
        context: Vec::new(),
        id: 0,
    };
    fields!(bytes, reader, {
        Field::Number(1, id) => change.id = id,
        Field::Number(2, kind) => change.kind = ConfChangeKind::from_number(kind).ok_or(reader.error("a known change type"))?,
        Field::Number(3, id) => change.node_id = id,
        Field::Bytes(4, context) => change.context = context.to_vec(),
    });
    Ok(change)
}

/// Decodes a membership change.
///
/// # Errors
/// [`WireError`].
pub fn decode_change_v2(bytes: &[u8]) -> Result<ConfChangeV2, WireError> {
    let mut change = ConfChangeV2::default();
    fields!(bytes, reader, {
        Field::Number(1, transition) => {
            let transition = ConfChangeTransition::from_number(transition);
            change.transition = transition.ok_or(reader.error("a known transition"))?;
        },
        Field::Bytes(2, single) => change.changes.push(decode_single(single)?),
        Field::Bytes(3, context) => change.context = context.to_vec(),
    });
    Ok(change)
}

fn decode_single(bytes: &[u8]) -> Result<ConfChangeSingle, WireError> {
    let mut single = ConfChangeSingle {
        kind: ConfChangeKind::AddNode,
        node_id: 0,
    };
    fields!(bytes, reader, {
        Field::Number(1, kind) => single.kind = ConfChangeKind::from_number(kind).ok_or(reader.error("a known change type"))?,
        Field::Number(2, id) => single.node_id = id,
    });
    Ok(single)
}

// ---- translating membership changes between dialects

/// raft-rs uses this number for adding a learner, where etcd uses [`ADD_LEARNER_NODE`].
const UPDATE_NODE: u64 = ConfChangeKind::UpdateNode as u64;
const ADD_LEARNER_NODE: u64 = ConfChangeKind::AddLearnerNode as u64;

/// An unused field number that carries the node ID of an `UpdateNode` for raft-rs. raft-rs has no number for that kind,
/// and either fails on an unknown one or reads it as `AddNode`. So an update is sent as a new learner without an ID,
/// which raft-rs ignores (`Changer::apply`).
const UPDATED: u64 = 15;

/// Translates an entry's payload from the other dialect to `to`. No other byte changes, so members get back exactly the
/// bytes that they sent.
fn renumbered(kind: EntryKind, data: &[u8], to: Dialect) -> Cow<'_, [u8]> {
    if kind == EntryKind::Normal {
        return Cow::Borrowed(data);
    }
    let mut out = data.to_vec();
    if kind == EntryKind::ConfChange {
        renumber(data, &mut out, [2, 3], to);
        return Cow::Owned(out);
    }
    let mut reader = Reader::new(data);
    while let Ok(Some(field)) = reader.field() {
        if let Field::Bytes(2, single) = field {
            renumber(single, &mut out[reader.value_at..reader.at], [1, 2], to);
        }
    }
    Cow::Owned(out)
}

/// Translates the change of one member, of which `out` is a copy. The array holds the field numbers of the kind and the
/// node ID.
fn renumber(part: &[u8], out: &mut [u8], [kind_field, id_field]: [u64; 2], to: Dialect) {
    let mut kind = None;
    let mut ids = Vec::new();
    let mut reader = Reader::new(part);
    while let Ok(Some(field)) = reader.field() {
        match field {
            Field::Number(field, value) if field == kind_field => kind = Some((value, reader.value_at)),
            Field::Number(field, _) if field == id_field || field == UPDATED => ids.push((field, reader.field_at)),
            _ => {}
        }
    }
    let (kind, kind_at, other) = match kind {
        Some((UPDATE_NODE, at)) => (UPDATE_NODE, at, ADD_LEARNER_NODE),
        Some((ADD_LEARNER_NODE, at)) => (ADD_LEARNER_NODE, at, UPDATE_NODE),
        _ => return,
    };
    // An update keeps its number, and its ID moves to the other field. A change that already looks like a translated
    // update is swapped too, so that every translation is reversible.
    let is_etcd_form = (kind == UPDATE_NODE) == (to == Dialect::RaftRs);
    let (from_field, to_field) = if is_etcd_form {
        (id_field, UPDATED)
    } else {
        (UPDATED, id_field)
    };
    if ids.is_empty() || ids.iter().any(|(field, _)| *field != from_field) {
        overwrite(&mut out[kind_at..], other);
        return;
    }
    for (_, at) in ids {
        overwrite(&mut out[at..], to_field << 3);
    }
}

/// Overwrites a varint with a number below 128, and keeps its encoded length.
fn overwrite(bytes: &mut [u8], number: u64) {
    let mut rest = number as u8;
    for byte in bytes {
        let more = *byte & 0x80;
        *byte = more | core::mem::take(&mut rest);
        if more == 0 {
            break;
        }
    }
}
