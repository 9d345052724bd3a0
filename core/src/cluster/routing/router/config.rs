//! Settings of a router.

use alloc::vec::Vec;

use crate::cluster::address::Address;
use crate::cluster::routing::read::ReadPolicy;

/// The settings of a [`Router`](super::Router). The reply timeout is set separately, with
/// [`set_answer_timeout_ms`](super::Router::set_answer_timeout_ms).
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct RouterConfig {
    /// The nodes from which to fetch the first slot map. At least one is required.
    pub seeds: Vec<Address>,
    /// The policy for choosing the node that serves a read. Default [`ReadPolicy::Primary`].
    pub reads: ReadPolicy,
    /// The maximum number of redirects to follow for a command. Default 16, as in redis-py, node-redis and ioredis.
    /// From the fourth on, a `MOVED` waits like a retry, so the default outlasts a circle of two seconds.
    pub max_redirects: u32,
    /// The maximum number of retries of a command, not counting redirects. Default 100, which lasts about 36 seconds: a
    /// failover takes at least 15 (`cluster-node-timeout`).
    pub max_retries: u32,
    /// The delay before the first retry, in milliseconds. It doubles with each retry, and jitter shortens it by up to
    /// half. Default 8.
    pub backoff_ms: u64,
    /// The maximum delay between retries, in milliseconds. Default 512.
    pub max_backoff_ms: u64,
    /// The minimum interval between refreshes of the slot map, in milliseconds. It does not apply until there is a map.
    /// Default 1,000.
    pub refresh_every_ms: u64,
    /// The time for which an unreachable node is avoided if another node can serve the command, in milliseconds.
    /// Default 15,000.
    pub avoid_for_ms: u64,
    /// Whether to resend a write whose connection was lost after it was sent, although it may already have been
    /// executed. Default false: the request fails with `unknown_outcome`.
    pub retry_writes: bool,
    /// The seed for random choices, such as retry jitter. Default 0.
    pub seed: u64,
}

impl Default for RouterConfig {
    fn default() -> Self {
        Self {
            seeds: Vec::new(),
            reads: ReadPolicy::Primary,
            max_redirects: 16,
            max_retries: 100,
            backoff_ms: 8,
            max_backoff_ms: 512,
            refresh_every_ms: 1_000,
            avoid_for_ms: 15_000,
            retry_writes: false,
            seed: 0,
        }
    }
}
