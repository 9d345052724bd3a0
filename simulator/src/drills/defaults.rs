//! The defaults of drills and storms. `cargo xtask gen` copies them to Python and TypeScript.

/// The number of runs of a storm in Python and JavaScript.
pub const STORM_SEEDS: u64 = 1000;
/// The number of runs of `quorate storm`, each of which starts a process.
pub const COMMAND_STORM_SEEDS: u64 = 100;
/// The number of a storm's runs at a time. They mostly wait, for timeouts and failovers.
pub const STORM_JOBS: u8 = 8;
/// The real time in seconds after which a run fails. A storm in Python or JavaScript allows it only for its first run,
/// and then uses [`FaultSearch::default_timeout`](crate::FaultSearch::default_timeout).
pub const RUN_TIMEOUT_S: u64 = 300;
