//! A client's statistics.

/// A snapshot of an etcd client's gauges, and of its counters since it was created.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Stats {
    /// The calls that have no outcome yet, whether sent or not.
    pub in_flight: u64,
    /// The leases that are kept alive now, including those of locks, elections and workers.
    pub leases: u64,
    /// The watches and observers that run now.
    pub watches: u64,
    /// The calls that etcd has answered, also with a refusal.
    pub replies: u64,
    /// The calls that have ended in another way, including timeouts. Those cancelled before any effect are not counted.
    pub failures: u64,
    /// The calls whose deadline has passed.
    pub timeouts: u64,
    /// The times that a request was sent again after a lost connection or a temporary error.
    pub retries: u64,
    /// The times that another endpoint has replaced the one in use.
    pub failovers: u64,
    /// The checks of a member that have failed.
    pub failed_checks: u64,
    /// The logins that have succeeded.
    pub logins: u64,
    /// The leases that were lost while they were held, including those of locks, elections and workers.
    pub leases_lost: u64,
    /// The times that a watch has listed its keys again.
    pub relists: u64,
}

impl Stats {
    /// The names of the fields that can fall. The others count since the client's creation.
    pub const GAUGES: [&str; 3] = ["in_flight", "leases", "watches"];

    /// Returns each field with its name, in the order of their declaration.
    pub fn fields(&self) -> impl Iterator<Item = (&'static str, u64)> + use<> {
        macro_rules! named {
            ($($field:ident),+) => {{
                let Self { $($field),+ } = *self;
                [$((stringify!($field), $field)),+].into_iter()
            }};
        }
        named! {
            in_flight, leases, watches, replies, failures, timeouts, retries, failovers, failed_checks, logins,
            leases_lost, relists
        }
    }
}
