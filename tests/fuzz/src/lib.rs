//! Fuzz targets. Each passes arbitrary bytes to a parser, uses what was accepted, and panics if a property fails.
//!
//! `corpus/TARGET` has each target's seeds, and the inputs that once failed. `tests/simulator/fuzz_corpus.rs` replays
//! them in every test run.

mod cluster;
mod config;
mod gateway;
mod raft;
mod resp;
mod scripts;
mod states;
mod traces;

/// Checks one input.
pub type Check = fn(&[u8]);

/// The targets, by name.
pub const TARGETS: [(&str, Check); 13] = [
    ("bus", cluster::bus),
    ("config", config::sentinel_file),
    ("decode", resp::decode),
    ("grpc", gateway::grpc),
    ("http", gateway::http),
    ("json", gateway::json),
    ("nodes", cluster::nodes),
    ("raftpb", raft::raftpb),
    ("requests", resp::requests),
    ("scripts", scripts::script),
    ("states", states::state),
    ("traces", traces::trace),
    ("urls", config::url),
];

/// Returns the target with this name.
pub fn target(name: &str) -> Option<Check> {
    TARGETS
        .iter()
        .find(|(known, _)| *known == name)
        .map(|&(_, check)| check)
}
