//! Settings of a store.

/// Whose rules hold where versions of etcd differ.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Profile {
    /// Those of the latest versions, for stores that need not pass for one of them: forgetting stores no hash, so nobody waits for it, and the
    /// gateway's errors have the fields of all versions.
    #[default]
    Latest,
    /// Those of 3.4. Forgetting drops a deletion at the very revision up to which it goes, so that a watch from there misses it
    /// (etcd-io/etcd#18089, as up to 3.4.33 and 3.5.15); there is no hash at that revision; in a transaction all puts are checked before what is
    /// read, and a key whose value is kept is looked for before the lease; keys without values tell their leases; a watch may begin before all
    /// revisions; and a stream without watches hears how far it is.
    V3_4,
    /// Those of 3.5.33. Transactions and keys without values as in 3.4. Forgetting stores the hash of its revision, which takes as long as
    /// [`hash_kv`](super::Store::hash_kv).
    V3_5,
    /// Those of 3.6.14. A transaction's requests are checked in their order; an unknown sort order is refused; the gateway tells `hash_revision`, and
    /// its errors have no field `error`.
    V3_6,
    /// Those of 3.7.1. A put's lease is checked before its key, and keys without values tell no leases.
    V3_7,
}

impl Profile {
    /// The number behind `3.`.
    pub(super) fn minor(self) -> u8 {
        match self {
            Self::V3_4 => 4,
            Self::V3_5 => 5,
            Self::V3_6 => 6,
            Self::V3_7 | Self::Latest => 7,
        }
    }

    /// The release whose rules these are.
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
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct Config {
    /// Whose rules hold. Default [`Profile::Latest`].
    pub profile: Profile,
    /// What answers say which cluster it is. Default 0.
    pub cluster_id: u64,
    /// What answers say which member it is. Default 0.
    pub member_id: u64,
    /// The most requests, or conditions, of a transaction; those of one within count too. Default 128.
    pub max_txn_ops: usize,
    /// What a lease lasts at least, in seconds: longer than an election. Default 2.
    pub min_lease_ttl_s: i64,
    /// After how many milliseconds without news a watch that wants it is told how far it is. Default 600,000.
    pub progress_notify_ms: u64,
    /// The most bytes of events in an answer that may be cut in parts. Default 2 MiB.
    pub max_response_bytes: usize,
    /// The most revisions in an answer to a watch that is behind. Default 1,000.
    pub max_batch_revisions: usize,
    /// How many superseded changes are dropped with each write, after history is forgotten. Default 16.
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
