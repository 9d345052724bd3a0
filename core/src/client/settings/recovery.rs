//! How a client recovers from failed servers. Users cannot change these choices.

/// The milliseconds between two lookups of the primary while it fails.
pub(crate) const LOOKUP_INTERVAL_MS: u64 = 400;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Recovery {
    /// The least time between two fetches of the slot map.
    pub(crate) map_interval_ms: u64,
    /// The longest backoff between two rounds of asking the sentinels.
    pub(crate) sentinel_interval_ms: u64,
    /// The time without a reply after which the client checks whether a server was replaced.
    pub(crate) suspect_after_ms: Option<u64>,
    /// How often the silence limit may double for a slow read.
    pub(crate) max_silence_doublings: u32,
    /// The most consecutive closes by the server that count toward a connection's backoff.
    pub(crate) max_peer_closes: u32,
    /// Whether the client itself detects a silent cluster node.
    pub(crate) times_nodes: bool,
    /// Whether a sent write stays on a silent connection until its deadline.
    pub(crate) keeps_silent_writes: bool,
    /// Whether the first commands wait for a failover if the sentinels name a master that does not answer.
    pub(crate) awaits_first_failover: bool,
    /// Whether a cluster's command that has ended is taken out of its node's queue.
    pub(crate) withdraws_sends: bool,
    pub(crate) refreshes_map_on_timeout: bool,
    /// Whether the client watches for the end of a failover, and then skips its backoff.
    pub(crate) follows_elections: bool,
    /// Whether a command for every shard or node makes the client check an old slot map.
    pub(crate) confirms_broadcasts: bool,
}

impl Default for Recovery {
    fn default() -> Self {
        Self {
            map_interval_ms: LOOKUP_INTERVAL_MS,
            sentinel_interval_ms: LOOKUP_INTERVAL_MS,
            suspect_after_ms: Some(1_000),
            max_silence_doublings: 8,
            max_peer_closes: u32::MAX,
            times_nodes: true,
            keeps_silent_writes: true,
            awaits_first_failover: true,
            withdraws_sends: true,
            refreshes_map_on_timeout: true,
            follows_elections: true,
            confirms_broadcasts: true,
        }
    }
}
