//! Settings of a store.

use crate::etcd::api::Profile;

/// Settings of a [`Store`](crate::revision::Store).
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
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
