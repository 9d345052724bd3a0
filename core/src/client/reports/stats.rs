//! A client's statistics.

/// A snapshot of a client's gauges, and of its counters since it was created.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Stats {
    /// The connections that are established now, including those to sentinels.
    pub connections: u64,
    /// The requests that have no outcome yet, whether sent or not. A transaction is one request.
    pub in_flight: u64,
    /// The size of their commands in bytes.
    pub in_flight_bytes: u64,
    /// The requests that have ended with a reply, including error replies and cache hits.
    pub replies: u64,
    /// The requests that have ended without a reply, including timeouts. Cancelled ones are not counted.
    pub failures: u64,
    /// The requests whose deadline has passed.
    pub timeouts: u64,
    /// The times that a command was sent again after a lost connection or a temporary error.
    pub retries: u64,
    /// The `MOVED` and `ASK` replies.
    pub redirects: u64,
    /// The changes of a primary that the client has followed.
    pub failovers: u64,
    /// The connections that could not be made, or were lost.
    pub connection_failures: u64,
    /// The reads that the cache has answered.
    pub cache_hits: u64,
    /// The cacheable reads that went to a server.
    pub cache_misses: u64,
    /// The replies that are cached now.
    pub cache_entries: u64,
    /// Their approximate size in bytes.
    pub cache_bytes: u64,
}

impl Stats {
    /// The names of the fields that can fall. The others count since the client's creation.
    pub const GAUGES: [&str; 5] = [
        "connections",
        "in_flight",
        "in_flight_bytes",
        "cache_entries",
        "cache_bytes",
    ];

    /// Returns each field with its name, in the order of their declaration.
    pub fn fields(&self) -> impl Iterator<Item = (&'static str, u64)> + use<> {
        macro_rules! named {
            ($($field:ident),+) => {{
                let Self { $($field),+ } = *self;
                [$((stringify!($field), $field)),+].into_iter()
            }};
        }
        named! {
            connections, in_flight, in_flight_bytes, replies, failures, timeouts, retries, redirects, failovers,
            connection_failures, cache_hits, cache_misses, cache_entries, cache_bytes
        }
    }
}
