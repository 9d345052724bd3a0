//! Translates membership changes between the dialects.
//!
//! It edits the bytes in place, because decoding and encoding them would drop unknown fields and normalize the others.
//! Members must get back exactly the bytes that they sent.

use alloc::borrow::Cow;
use alloc::vec::Vec;
use core::ops::Range;

use prost::encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field};

use super::Dialect;
use crate::raft::message::{ConfChangeKind, EntryKind};

/// raft-rs uses this number for adding a learner, where etcd uses [`ADD_LEARNER_NODE`].
const UPDATE_NODE: u64 = ConfChangeKind::UpdateNode as u64;
const ADD_LEARNER_NODE: u64 = ConfChangeKind::AddLearnerNode as u64;

/// An unused field number that carries the node ID of an `UpdateNode` for raft-rs. raft-rs has no number for that kind,
/// and either fails on an unknown one or reads it as `AddNode`. So an update is sent as a new learner without an ID,
/// which raft-rs ignores (`Changer::apply`).
const UPDATED: u64 = 15;

/// Translates an entry's payload from the other dialect to `to`.
pub(super) fn renumbered(kind: EntryKind, data: &[u8], to: Dialect) -> Cow<'_, [u8]> {
    if kind == EntryKind::Normal {
        return Cow::Borrowed(data);
    }
    let mut out = data.to_vec();
    if kind == EntryKind::ConfChange {
        renumber(data, &mut out, [2, 3], to);
        return Cow::Owned(out);
    }
    for field in fields(data) {
        if let (2, Value::Bytes(single)) = (field.number, field.value) {
            renumber(&data[single.clone()], &mut out[single], [1, 2], to);
        }
    }
    Cow::Owned(out)
}

/// Translates the change of one member, of which `out` is a copy. The array holds the field numbers of the kind and the
/// node ID.
fn renumber(part: &[u8], out: &mut [u8], [kind_field, id_field]: [u64; 2], to: Dialect) {
    let mut kind = None;
    let mut ids = Vec::new();
    for Field { number, key_at, value } in fields(part) {
        match value {
            Value::Number { value, at } if number == kind_field => kind = Some((value, at)),
            Value::Number { .. } if number == id_field || number == UPDATED => ids.push((number, key_at)),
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

/// A field of an encoded message, with its positions in that message.
struct Field {
    number: u64,
    key_at: usize,
    value: Value,
}

enum Value {
    Number { value: u64, at: usize },
    Bytes(Range<usize>),
    Other,
}

/// Returns the fields of a message, up to the first malformed one.
fn fields(message: &[u8]) -> impl Iterator<Item = Field> {
    let mut rest = message;
    core::iter::from_fn(move || {
        let key_at = message.len() - rest.len();
        let (number, wire_type) = decode_key(&mut rest).ok()?;
        let (at, mut encoded) = (message.len() - rest.len(), rest);
        skip_field(wire_type, number, &mut rest, DecodeContext::default()).ok()?;
        let value = match (wire_type, decode_varint(&mut encoded)) {
            (WireType::Varint, Ok(value)) => Value::Number { value, at },
            (WireType::LengthDelimited, _) => Value::Bytes(message.len() - encoded.len()..message.len() - rest.len()),
            _ => Value::Other,
        };
        let number = number.into();
        Some(Field { number, key_at, value })
    })
}
