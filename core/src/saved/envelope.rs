//! The first line of a state: format version, kind of machine, checksum and hash.

use alloc::format;
use alloc::vec::Vec;

use serde::Serialize;

use super::InvalidState;
use super::compact::{Reader, Writer};
use crate::hash::StateHasher;

/// The prefix of each format version, starting at 1. A version identifies the layout of the fields: see
/// [`Added`](crate::added::Added).
const VERSIONS: [&str; 6] = [
    "quorate 0.1.0",
    "quorate-state 2",
    "quorate-state 3",
    "quorate-state 4",
    "quorate-state 5",
    "quorate-state 6",
];

/// Returns the oldest version from 3 on that holds the machine's fields, and those fields.
fn fields(machine: &impl Serialize) -> (usize, Vec<u8>) {
    let write = |version| {
        let mut body = Vec::new();
        let mut writer = Writer::for_version(version, &mut body);
        // Derived serializers of plain data cannot fail.
        let _ = machine.serialize(&mut writer);
        (writer.needed_version, body)
    };
    match write(3) {
        (later @ 4.., _) => write(later),
        written => written,
    }
}

/// Returns the hash of the fields that a machine saves.
pub(crate) fn hash(machine: &impl Serialize) -> u64 {
    hash_of(&fields(machine).1)
}

fn hash_of(body: &[u8]) -> u64 {
    let mut hasher = StateHasher::new();
    hasher.raw(body);
    hasher.finish()
}

/// Returns the first line followed by the machine's fields.
pub(super) fn seal(kind: &str, machine: &impl Serialize) -> Vec<u8> {
    let (version, body) = fields(machine);
    let (version, hash) = (VERSIONS[version - 1], hash_of(&body));
    let checksum = checksum(kind, hash, &body);
    let line = format!("{version} {kind} sum={checksum:016x} {hash:016x}\n");
    [line.as_bytes(), &body].concat()
}

/// A state whose first line has been read.
pub(super) struct Envelope<'a> {
    pub(super) body: Reader<'a>,
}

impl<'a> Envelope<'a> {
    /// Checks the version, the kind and the checksum.
    pub(super) fn open(kind: &str, bytes: &'a [u8]) -> Result<Self, InvalidState> {
        let after_prefix =
            |(version, prefix)| Some((version, bytes.strip_prefix(format!("{prefix} {kind} ").as_bytes())?));
        let Some((version, rest)) = (1..).zip(VERSIONS).find_map(after_prefix) else {
            let expected = format!("a saved {kind} state from this release or an earlier one");
            return Err(InvalidState::new(expected));
        };
        let (stored_checksum, rest) = match rest.strip_prefix(b"sum=") {
            Some(rest) => hex_word(rest, b' ').map(|(checksum, rest)| (Some(checksum), rest))?,
            None => (None, rest),
        };
        let (hash, body) = hex_word(rest, b'\n')?;
        if stored_checksum.is_some_and(|stored| version < 3 || stored != checksum(kind, hash, body)) {
            return Err(damaged());
        }
        Ok(Self {
            body: Reader::for_version(version, body),
        })
    }
}

fn checksum(kind: &str, hash: u64, body: &[u8]) -> u64 {
    let mut hasher = StateHasher::new();
    hasher.bytes(kind.as_bytes());
    hasher.u64(hash);
    hasher.bytes(body);
    hasher.finish()
}

/// Reads 16 lower-case hexadecimal digits and the separator after them.
fn hex_word(bytes: &[u8], separator: u8) -> Result<(u64, &[u8]), InvalidState> {
    let (digits, rest) = bytes.split_at_checked(16).ok_or_else(damaged)?;
    let value = digits.iter().try_fold(0, |value, &digit| match digit {
        b'0'..=b'9' => Some(value << 4 | u64::from(digit - b'0')),
        b'a'..=b'f' => Some(value << 4 | u64::from(digit - b'a' + 10)),
        _ => None,
    });
    value.zip(rest.strip_prefix(&[separator])).ok_or_else(damaged)
}

fn damaged() -> InvalidState {
    InvalidState::new("an undamaged state, found a checksum mismatch")
}
