//! The store's snapshot format, for Raft snapshots and for saving to disk.

use alloc::vec::Vec;

use super::config::Config;
use super::keys::history::{Links, Version};
use super::keys::slab::{NONE, Slot};
use super::machine::Store;
use crate::etcd::api::LeaseGrantRequest;
#[cfg(feature = "serde")]
use crate::etcd::api::json::Wrapped;
use crate::hash::StateHasher;

/// The header of a snapshot: its kind and format version.
const HEADER: &[u8] = b"quorate revision 1\n";
/// Format version 2 adds each lease's checkpoint after its TTL. It is used only if some lease has a checkpoint, so that
/// other stores keep their bytes and hashes.
const HEADER_V2: &[u8] = b"quorate revision 2\n";
/// The length in bytes of the checksum at the end.
const HASH: usize = 8;
/// etcd's clients accept a downloaded snapshot only if it has whole blocks, followed by a SHA-256 (`hasChecksum`).
const BLOCK: usize = 512;
const SHA_256: usize = 32;

/// The error for bytes that are not a valid snapshot of a store.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("byte {offset}: expected {expected}")]
pub struct InvalidSnapshot {
    /// The byte offset at which the problem was detected.
    pub offset: usize,
    /// A description of the data expected at that offset.
    pub expected: &'static str,
}

impl InvalidSnapshot {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        "invalid_snapshot"
    }
}

impl Store {
    /// Serializes the replicated state: keys with their history, revisions and leases. The clock, watches and outputs
    /// are local, and are left out. Stores that applied the same commands return the same bytes. The last eight bytes
    /// are a hash of the rest.
    pub fn snapshot(&self) -> Vec<u8> {
        self.snapshot_of(self.rows())
    }

    fn snapshot_of(&self, rows: Vec<Slot>) -> Vec<u8> {
        let checkpoints = self.leases.iter().any(|(_, lease)| lease.remaining != 0);
        let mut bytes = Vec::from(if checkpoints { HEADER_V2 } else { HEADER });
        for number in [self.revision, self.compacted, self.leases.last_generated_id] {
            write(number, &mut bytes);
        }
        write(self.leases.iter().count() as i64, &mut bytes);
        for (id, lease) in self.leases.iter() {
            write(id, &mut bytes);
            write(lease.ttl, &mut bytes);
            if checkpoints {
                write(lease.remaining, &mut bytes);
            }
        }
        for row in rows {
            let version = self.history.get(row);
            let key = &self.keys.get(version.key).bytes;
            let numbers = [
                version.main,
                version.sub.into(),
                version.version,
                version.create,
                version.lease,
            ];
            numbers.into_iter().for_each(|number| write(number, &mut bytes));
            for part in [key, &version.value] {
                write(part.len() as i64, &mut bytes);
                bytes.extend_from_slice(part);
            }
        }
        let hash = hash(&bytes);
        bytes.extend_from_slice(&hash.to_be_bytes());
        bytes
    }

    /// Returns a hash of the state in a [`snapshot`](Self::snapshot), which is the same on every platform and in every
    /// language.
    pub fn state_hash(&self) -> u64 {
        let snapshot = self.snapshot();
        hash(&snapshot[..snapshot.len() - HASH])
    }

    /// Returns a hash like [`state_hash`](Self::state_hash), but without the changes up to `revision` or the compacted
    /// revision. Its cost is linear in the leases and the later changes, so members can compare it often.
    pub fn state_hash_after(&self, revision: i64) -> u64 {
        let first = self.history.position(revision.max(self.compacted).saturating_add(1));
        hash(&self.snapshot_of(self.history.log_from(first).collect()))
    }

    /// Creates a store from a snapshot. It is assumed to belong to a Raft group. For a standalone store, call
    /// [`set_primary`](Self::set_primary) so that the restored leases expire.
    ///
    /// # Errors
    /// [`InvalidSnapshot`], also for corrupted bytes.
    pub fn from_snapshot(config: Config, snapshot: &[u8]) -> Result<Self, InvalidSnapshot> {
        let mut store = Self::new(config);
        store.restore(snapshot)?;
        Ok(store)
    }

    /// Replaces the store's contents with a snapshot. Watches continue with the events that they missed, or are
    /// canceled if those have been compacted. If the snapshot is older than the store, all watches are canceled.
    /// This also opens the file that `etcdctl snapshot save` gets from a gateway.
    ///
    /// # Errors
    /// [`InvalidSnapshot`]. The store is unchanged.
    pub fn restore(&mut self, snapshot: &[u8]) -> Result<(), InvalidSnapshot> {
        let mut store = Self::new(self.config.clone());
        let mut reader = Reader::new(snapshot)?;
        store.revision = reader.number()?;
        store.compacted = reader.number()?;
        if !(0..i64::MAX / 2).contains(&store.revision) || !(-1..=store.revision).contains(&store.compacted) {
            return Err(reader.expected("a valid revision and compacted revision"));
        }
        let last_generated_id = reader.number()?;
        for _ in 0..reader.number()? {
            let (id, ttl) = (reader.number()?, reader.number()?);
            let request = LeaseGrantRequest { ttl, id };
            let granted = id != 0 && store.grant(&request, self.now).is_ok();
            granted
                .then_some(())
                .ok_or_else(|| reader.expected("a valid lease with a unique ID"))?;
            if snapshot.starts_with(HEADER_V2) {
                store.checkpoint_lease(id, reader.number()?);
            }
        }
        store.leases.last_generated_id = last_generated_id;
        let mut last = (0, -1);
        while !reader.rest.is_empty() {
            last = store.load_row(&mut reader, last)?;
        }
        for key in store.keys.all(i64::MAX).collect::<Vec<_>>() {
            let lease = store
                .history
                .at(&store.keys, key, i64::MAX)
                .map(|version| store.history.get(version).lease);
            if let Some(lease) = lease.and_then(|lease| store.leases.get_mut(lease)) {
                lease.keys.insert(key);
            }
        }
        if store.revision < self.revision {
            self.end_watches();
        }
        store.leases.inherit_role(&self.leases);
        store.term = self.term;
        store.now = self.now;
        store.outputs = core::mem::take(&mut self.outputs);
        store.progress = core::mem::take(&mut self.progress);
        store.watches = core::mem::take(&mut self.watches);
        for watch in store.watches.all() {
            store.watches.set_unsynced(watch, self.notified + 1);
        }
        store.notified = store.revision;
        *self = store;
        Ok(())
    }

    /// Loads one version of a key, which must come after `last`. Returns its revision and sub-revision.
    fn load_row(&mut self, reader: &mut Reader<'_>, last: (i64, i64)) -> Result<(i64, i64), InvalidSnapshot> {
        let position = (reader.number()?, reader.number()?);
        // After the compacted revision, sub-revisions have no gaps.
        let next = if position.0 == last.0 { last.1 + 1 } else { 0 };
        if position <= last || position.0 > self.revision || position.0 > self.compacted && position.1 != next {
            return Err(reader.expected("the next revision in order"));
        }
        let sub = u32::try_from(position.1).map_err(|_| reader.expected("a 32-bit sub-revision"))?;
        let (version, create, lease) = (reader.number()?, reader.number()?, reader.number()?);
        if [version, create]
            .iter()
            .any(|number| !(0..=position.0).contains(number))
        {
            return Err(reader.expected("a valid version and create revision"));
        }
        let key = reader.bytes()?;
        if key.is_empty() {
            return Err(reader.expected("a key"));
        }
        let key = self.keys.find_or_insert(key);
        if position.0 <= self.compacted && self.keys.get(key).latest != NONE {
            return Err(reader.expected("one version per key up to the compacted revision"));
        }
        let version = Version {
            main: position.0,
            sub,
            version,
            create,
            lease,
            key,
            value: reader.bytes()?.into(),
            links: Links::default(),
        };
        match version.main < self.compacted {
            true => self.history.link(&mut self.keys, version, self.compacted),
            false => self.history.append(&mut self.keys, version, self.compacted),
        };
        Ok(position)
    }
}

/// Serializes the settings, the [`snapshot`](Store::snapshot), the clock, the term and whether the store is the
/// primary. Watches are left out, because they belong to connections.
#[cfg(feature = "serde")]
impl serde::Serialize for Store {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let snapshot = self.snapshot();
        (
            &self.config,
            Wrapped(&snapshot),
            self.now,
            self.term,
            self.leases.is_primary(),
        )
            .serialize(serializer)
    }
}

#[cfg(feature = "serde")]
impl<'de> serde::Deserialize<'de> for Store {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        type Fields = (Config, Wrapped<Vec<u8>>, u64, u64, bool);
        let (config, Wrapped(snapshot), now, term, primary) = Fields::deserialize(deserializer)?;
        let mut store = Self::from_snapshot(config, &snapshot).map_err(serde::de::Error::custom)?;
        store.set_primary(primary, 0, now);
        // A store that is not the primary may never have had its role set explicitly.
        store.leases.role_is_explicit = primary;
        store.set_term(term);
        Ok(store)
    }
}

fn hash(bytes: &[u8]) -> u64 {
    let mut hasher = StateHasher::new();
    hasher.raw(bytes);
    hasher.finish()
}

/// Returns whether `bytes` are a store's whole snapshot.
#[cfg(feature = "grpc")]
pub(crate) fn is_whole(bytes: &[u8]) -> bool {
    Reader::exact(bytes).is_ok()
}

/// Fills a snapshot's last block with zeros, and with its length in the last eight bytes.
#[cfg(feature = "grpc")]
pub(crate) fn padded(mut snapshot: Vec<u8>) -> Vec<u8> {
    let length = (snapshot.len() as u64).to_be_bytes();
    snapshot.resize(
        (snapshot.len() + length.len()).next_multiple_of(BLOCK) - length.len(),
        0,
    );
    snapshot.extend(length);
    snapshot
}

/// Returns the snapshot in a file that was downloaded over gRPC. Its own checksum suffices.
fn unpadded(file: &[u8]) -> Option<&[u8]> {
    if file.len() % BLOCK != SHA_256 {
        return None;
    }
    let (blocks, _) = file.split_last_chunk::<SHA_256>()?;
    let (rest, length) = blocks.split_last_chunk()?;
    rest.get(..usize::try_from(u64::from_be_bytes(*length)).ok()?)
}

/// Appends a signed number in zigzag LEB128.
fn write(number: i64, bytes: &mut Vec<u8>) {
    let mut value = ((number << 1) ^ (number >> 63)) as u64;
    while value >= 0x80 {
        bytes.push(value as u8 | 0x80);
        value >>= 7;
    }
    bytes.push(value as u8);
}

struct Reader<'a> {
    rest: &'a [u8],
    /// The length without the checksum, for computing error offsets.
    len: usize,
}

impl<'a> Reader<'a> {
    fn new(bytes: &'a [u8]) -> Result<Self, InvalidSnapshot> {
        Self::exact(bytes).or_else(|error| unpadded(bytes).map_or(Err(error), Self::exact))
    }

    fn exact(snapshot: &'a [u8]) -> Result<Self, InvalidSnapshot> {
        let len = snapshot.len();
        let expected = |expected| InvalidSnapshot { offset: 0, expected };
        let rest = snapshot
            .strip_prefix(HEADER)
            .or(snapshot.strip_prefix(HEADER_V2))
            .ok_or(expected("a snapshot in a supported format"))?;
        let (rest, _) = rest.split_last_chunk::<HASH>().ok_or(expected("a complete snapshot"))?;
        let (body, written) = snapshot.split_at(len - HASH);
        if hash(body).to_be_bytes() != written {
            return Err(expected("a snapshot with a matching checksum"));
        }
        Ok(Self { rest, len: len - HASH })
    }

    fn expected(&self, expected: &'static str) -> InvalidSnapshot {
        InvalidSnapshot {
            offset: self.len - self.rest.len(),
            expected,
        }
    }

    fn number(&mut self) -> Result<i64, InvalidSnapshot> {
        let mut value: u64 = 0;
        for shift in (0..64).step_by(7) {
            let Some((&byte, rest)) = self.rest.split_first() else {
                break;
            };
            self.rest = rest;
            value |= u64::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Ok((value >> 1) as i64 ^ -((value & 1) as i64));
            }
        }
        Err(self.expected("a number"))
    }

    fn bytes(&mut self) -> Result<&'a [u8], InvalidSnapshot> {
        let len = usize::try_from(self.number()?).ok();
        let parts = len.and_then(|len| self.rest.split_at_checked(len));
        let (bytes, rest) = parts.ok_or_else(|| self.expected("bytes of the declared length"))?;
        self.rest = rest;
        Ok(bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::etcd::api::{CompactionRequest, DeleteRangeRequest, PutRequest};

    /// A corrupted snapshot with a matching checksum is either rejected or yields a working store.
    #[test]
    fn a_corrupted_snapshot_is_rejected_or_usable() {
        let mut store = Store::new(Config::default());
        let put = |store: &mut Store, key: &[u8], lease| {
            let request = PutRequest {
                key: key.into(),
                lease,
                ..PutRequest::default()
            };
            store.put(&request).expect("a put");
        };
        let compact = |store: &mut Store, revision| {
            let request = CompactionRequest {
                revision,
                physical: true,
            };
            let _ = store.compact(&request);
        };
        store
            .lease_grant(&LeaseGrantRequest { id: 3, ttl: 9 }, 0)
            .expect("a lease");
        for key in [b"a", b"b", b"a", b"c", b"b"] {
            put(&mut store, key, 3);
        }
        compact(&mut store, 4);
        let snapshot = store.snapshot();
        let (mut rejected, body) = (0, snapshot.len() - HASH);
        for at in HEADER.len()..body {
            for byte in [0, 1, 2, 3, 4, 5, 6, 8, 10, 12, 0x7f, 0x80, 0xff] {
                let mut bytes = snapshot.clone();
                bytes[at] = byte;
                let hash = hash(&bytes[..body]);
                bytes[body..].copy_from_slice(&hash.to_be_bytes());
                let Ok(mut store) = Store::from_snapshot(Config::default(), &bytes) else {
                    rejected += 1;
                    continue;
                };
                put(&mut store, b"a", 0);
                let revision = store.revision();
                compact(&mut store, revision - 1);
                let all = DeleteRangeRequest {
                    key: Vec::from([0]),
                    range_end: Vec::from([0]),
                    prev_kv: true,
                };
                store.delete_range(&all).expect("a deletion");
                compact(&mut store, revision + 1);
                store.tick(1);
                let again = store.snapshot();
                assert_eq!(
                    Store::from_snapshot(Config::default(), &again).map(|store| store.snapshot()),
                    Ok(again)
                );
            }
        }
        assert!(rejected > 100, "{rejected}");
    }
}
