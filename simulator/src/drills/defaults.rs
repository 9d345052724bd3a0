//! The defaults of drills and storms. `cargo xtask gen` copies them to Python and TypeScript.

/// The number of runs of a storm in Python and JavaScript.
pub const STORM_SEEDS: u64 = 1000;
/// The number of runs of `quorate storm`, each of which starts a process.
pub const COMMAND_STORM_SEEDS: u64 = 100;
/// The number of a storm's runs at a time. They mostly wait, for timeouts and failovers.
pub const STORM_JOBS: u8 = 8;
