//! The Sentinel world: replicating servers, sentinels that monitor them, and clients that ask the sentinels for the
//! master.
//!
//! It may import `redis`, and what that may.

pub(crate) mod action;
pub(crate) mod config;
pub(crate) mod drawing;
mod fault_free;
pub(crate) mod invariants;
mod login;
mod machine;
pub(crate) mod questions;
mod scene;
pub(crate) mod storm;
pub(crate) mod view;

use alloc::format;
use alloc::string::String;

use quorate::sentinel::EventKind;

pub(crate) use scene::SentinelScene;

/// An observation about a sentinel, for the invariant checker.
#[derive(Clone, Debug)]
pub(crate) enum Fact {
    /// A sentinel published an event, possibly about a group.
    Event { kind: EventKind, group: Option<String> },
    /// A sentinel voted for the run ID `leader`.
    Voted { group: u64, leader: String, epoch: u64 },
    /// A sentinel misbehaved, for example by misreading its own configuration, or received an invalid input.
    Broken(String),
}

const SENTINEL_PORT: u16 = 26_379;

/// Returns the master name of a group: `m1` for group 0.
fn group_name(group: u64) -> String {
    format!("m{}", group + 1)
}

fn group_named(name: &str) -> Option<u64> {
    name.strip_prefix('m')?.parse::<u64>().ok()?.checked_sub(1)
}

/// Returns the node number encoded in a run ID.
fn node_of(run_id: &str) -> Option<u64> {
    u64::from_str_radix(run_id.get(..4)?, 16).ok()
}
