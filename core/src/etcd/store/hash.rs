//! The hash for comparing members (`mvcc/hash.go`): CRC-32C over the bytes that etcd stores on disk.

use alloc::vec::Vec;

use crc::{CRC_32_ISCSI, Crc, Table};

use super::keys::history::Version;
use super::keys::slab::Slot;
use super::machine::Store;
use crate::etcd::api::range::End;
use crate::etcd::api::{Error, HashKvRequest, HashKvResponse, Profile};

/// The number of compaction hashes kept (`hashStorageMaxSize`).
const STORED: usize = 10;

/// CRC-32 with Castagnoli's polynomial, 16 bytes at a time.
static CRC_32C: Crc<u32, Table<16>> = Crc::<u32, Table<16>>::new(&CRC_32_ISCSI);

impl Store {
    /// Returns etcd's hash of the stored keys and their history up to a revision. The cost is linear in the stored
    /// data.
    ///
    /// # Errors
    /// [`Error::FutureRevision`], [`Error::Compacted`].
    pub fn hash_kv(&self, request: &HashKvRequest) -> Result<HashKvResponse, Error> {
        if let Some((_, stored)) = self.hashes.iter().find(|(revision, _)| *revision == request.revision) {
            let header = self.header();
            return Ok(HashKvResponse { header, ..*stored });
        }
        let revision = match request.revision {
            0 => self.revision,
            revision => revision,
        };
        // There is no hash at the compacted revision in 3.4.
        let first = self.compacted + i64::from(self.config.profile == Profile::V3_4 && self.compacted > 0);
        if revision > self.revision {
            return Err(Error::FutureRevision);
        }
        if revision < first {
            return Err(Error::Compacted);
        }
        let no_live_keys = self.count(&[], End::Open, revision) == 0;
        Ok(self.hash_up_to(revision, no_live_keys))
    }

    /// Stores the hash of a revision that is being compacted. Since 3.5.5, etcd computes it during compaction and
    /// returns it from then on (`scheduleCompaction`).
    pub(super) fn store_hash(&mut self, revision: i64) {
        if revision > 0 && !matches!(self.config.profile, Profile::V3_4 | Profile::Latest) {
            self.hashes.push_front((revision, self.hash_up_to(revision, false)));
            self.hashes.truncate(STORED);
        }
    }

    fn hash_up_to(&self, revision: i64, no_live_keys: bool) -> HashKvResponse {
        let rows = self.rows().into_iter();
        let rows = rows.take_while(|version| self.history.get(*version).main <= revision);
        // Up to the compacted revision, only versions that are live at `revision` count, or all if no key is live.
        let is_live = |version: Slot| {
            let change = self.history.get(version);
            self.history.at(&self.keys, change.key, revision) == Some(version)
        };

        let mut crc = CRC_32C.digest();
        crc.update(b"key");
        let mut row = Vec::new();
        for version in rows {
            let stored = self.history.get(version);
            // Some etcd versions have already dropped this deletion, and all must agree (`kvHasher.WriteKeyValue`).
            if stored.is_deletion() && stored.main == self.compacted {
                continue;
            }
            if stored.main > self.compacted || no_live_keys || is_live(version) {
                row.clear();
                write_row(stored, &self.keys.get(stored.key).bytes, &mut row);
                crc.update(&row);
            }
        }
        HashKvResponse {
            header: self.header(),
            hash: crc.finalize(),
            compact_revision: self.compacted,
        }
    }
}

/// Encodes a version as etcd stores it: its revision, then a protobuf `KeyValue`.
fn write_row(version: &Version, key: &[u8], row: &mut Vec<u8>) {
    row.extend_from_slice(&version.main.to_be_bytes());
    row.push(b'_');
    row.extend_from_slice(&i64::from(version.sub).to_be_bytes());
    if version.is_deletion() {
        row.push(b't');
    }
    write_bytes(1, key, row);
    if version.is_deletion() {
        return;
    }
    write_number(2, version.create, row);
    write_number(3, version.main, row);
    write_number(4, version.version, row);
    write_bytes(5, &version.value, row);
    write_number(6, version.lease, row);
}

fn write_varint(mut value: u64, row: &mut Vec<u8>) {
    while value >= 0x80 {
        row.push(value as u8 | 0x80);
        value >>= 7;
    }
    row.push(value as u8);
}

fn write_number(field: u8, value: i64, row: &mut Vec<u8>) {
    if value != 0 {
        row.push(field << 3);
        write_varint(value as u64, row);
    }
}

fn write_bytes(field: u8, bytes: &[u8], row: &mut Vec<u8>) {
    if !bytes.is_empty() {
        row.push(field << 3 | 2);
        write_varint(bytes.len() as u64, row);
        row.extend_from_slice(bytes);
    }
}
