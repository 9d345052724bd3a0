/** Generated from simulator/src/drills/defaults.rs by `cargo xtask gen`. Do not edit. */
export const STORM_SEEDS = 1000;
export const COMMAND_STORM_SEEDS = 100;
export const STORM_JOBS = 8;
