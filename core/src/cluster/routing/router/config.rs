//! Settings of a router.

use alloc::vec::Vec;

use crate::cluster::address::Address;
use crate::cluster::routing::read::ReadPolicy;
use crate::hash::pinned;

/// Settings of a [`Router`](super::Router). One more has a method of its own: [`set_answer_timeout_ms`](super::Router::set_answer_timeout_ms).
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct RouterConfig {
    /// Where the first map is asked for. At least one.
    pub seeds: Vec<Address>,
    /// Where reads go. Default [`ReadPolicy::Primary`].
    pub reads: ReadPolicy,
    /// How often a command is sent elsewhere before it is given up. Default 16, as redis-py, node-redis and ioredis have it.
    pub max_redirects: u32,
    /// How often a command is tried again for another reason before it is given up. Default 100: some 36 seconds, for a cluster replaces a
    /// primary after 15 at the earliest (`cluster-node-timeout`).
    pub max_retries: u32,
    /// Milliseconds of the first wait; each is up to twice as long as the one before. Default 8.
    pub backoff_ms: u64,
    /// The most that it doubles to. Default 512.
    pub max_backoff_ms: u64,
    /// The least time between two questions for the map, unless there is none. Default 1,000.
    pub refresh_every_ms: u64,
    /// How long a node that could not be reached is passed over where another will do. Default 15,000.
    pub avoid_for_ms: u64,
    /// Whether a write is sent again that may have been done already, because the connection was lost behind it. Default false: its
    /// fate is unknown, and the caller is told so.
    pub retry_writes: bool,
    /// What is random.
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
