//! The defaults that every etcd driver shares. `cargo xtask gen` copies them to Python and TypeScript.

/// The port of an endpoint whose URL has none.
pub const DEFAULT_PORT: u16 = 2379;
/// The TTL of a session's lease, in seconds.
pub const DEFAULT_TTL_S: i64 = 60;
/// The idle time after which TCP keepalive probes start.
pub const TCP_KEEPALIVE_MS: u64 = 15_000;
/// The time after which an unused connection is closed. Firewalls forget idle connections without telling either end.
pub const IDLE_MS: u64 = 25_000;
/// The value of `db.system.name` in OpenTelemetry data.
pub const SYSTEM: &str = "etcd";
/// The start of the name of the OpenTelemetry instrument for each statistic.
pub const STATS_PREFIX: &str = "quorate.etcd.";
