//! Settings of a store.

/// The etcd version whose behaviour the store follows where versions differ.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, crate::de::Deserialize))]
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
    /// which takes as long as [`hash_kv`](super::Store::hash_kv). The last 10 hashes are kept.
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
    pub(super) fn minor(self) -> u8 {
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

/// Settings of a [`Store`](super::Store).
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, crate::de::Deserialize), serde(default))]
pub struct Config {
    /// The etcd version whose behaviour the store follows. Default [`Profile::Latest`].
    pub profile: Profile,
    /// The cluster ID in response headers. Default 0.
    pub cluster_id: u64,
    /// The member ID in response headers. Default 0.
    pub member_id: u64,
    /// The maximum number of operations, or of comparisons, in a transaction, including nested ones. Default 128.
    pub max_txn_ops: usize,
    /// The minimum lease TTL in seconds. It should be longer than an election takes. Default 2.
    pub min_lease_ttl_s: i64,
    /// The idle time in milliseconds after which a watch with `progress_notify` gets a progress notification. Default
    /// 600,000.
    pub progress_notify_ms: u64,
    /// The maximum bytes of events in one response to a watch that allows fragments. Default 2 MiB.
    pub max_response_bytes: usize,
    /// The maximum number of revisions in one response to a watch that is catching up. Default 1,000.
    pub max_batch_revisions: usize,
    /// The number of compacted changes that each write removes from memory. Default 16.
    pub sweep_per_write: usize,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            profile: Profile::Latest,
            cluster_id: 0,
            member_id: 0,
            max_txn_ops: 128,
            min_lease_ttl_s: 2,
            progress_notify_ms: 600_000,
            max_response_bytes: 2 << 20,
            max_batch_revisions: 1_000,
            sweep_per_write: 16,
        }
    }
}
