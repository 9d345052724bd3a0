//! The etcd version to imitate.

/// The etcd version whose behaviour the store follows where versions differ.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Profile {
    /// The behaviour of the latest versions, for stores that need not imitate a specific one. Compaction does not
    /// compute a hash, which saves that delay, and gateway errors have the fields of all versions. The gateway omits
    /// `hash_revision`.
    #[default]
    Latest,
    /// etcd 3.4. Compaction drops a deletion at exactly the compacted revision, so a watch from that revision misses it
    /// (etcd-io/etcd#18089, as up to 3.4.33 and 3.5.15). There is no hash at the compacted revision. In a transaction,
    /// all puts are checked before the reads, and a put that keeps its value checks the key before the lease. Keys-only
    /// reads include leases. A watch may have a negative start revision. A stream without watches still gets progress
    /// responses. gRPC code 9 is HTTP status 412, where later versions use 400.
    V3_4,
    /// etcd 3.5.33. Transactions and keys-only reads behave as in 3.4. Compaction stores the hash of its revision,
    /// which takes as long as [`hash_kv`](crate::revision::Store::hash_kv). The last 10 hashes are kept.
    V3_5,
    /// etcd 3.6.14. The operations of a transaction are checked in order, and an unknown sort order is rejected. The
    /// gateway returns `hash_revision`, and its errors have no `error` field.
    V3_6,
    /// etcd 3.7.1. A put's lease is checked before its key, and keys-only reads omit leases. Those that sort by value
    /// keep them.
    V3_7,
}

impl Profile {
    /// Returns the minor version: 5 for 3.5.
    pub(crate) fn minor(self) -> u8 {
        match self {
            Self::V3_4 => 4,
            Self::V3_5 => 5,
            Self::V3_6 => 6,
            Self::V3_7 | Self::Latest => 7,
        }
    }

    /// Returns the etcd release that this profile follows, such as `3.5.33`.
    pub fn version(self) -> &'static str {
        match self {
            Self::V3_4 => "3.4.23",
            Self::V3_5 => "3.5.33",
            Self::V3_6 => "3.6.14",
            Self::V3_7 | Self::Latest => "3.7.1",
        }
    }
}
