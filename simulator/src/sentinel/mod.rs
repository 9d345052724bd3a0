//! A world of Sentinel: servers that replicate, sentinels that watch them, and clients that ask sentinels where to write.

pub(crate) mod action;
mod calm;
mod client;
pub(crate) mod config;
pub(crate) mod drawing;
pub(crate) mod invariants;
pub(crate) mod questions;
mod site;
pub(crate) mod storm;
pub(crate) mod view;
mod watcher;

use alloc::format;
use alloc::string::String;

use quorate::sentinel::EventKind;

pub(crate) use site::Site;

/// What invariants look at, beside what they do of servers.
#[derive(Clone, Debug)]
pub(crate) enum Fact {
    /// A sentinel told of something, about that group, in that epoch of its failover.
    Told { kind: EventKind, group: Option<String> },
    /// A sentinel voted, for that run id in that epoch.
    Voted { group: u64, leader: String, epoch: u64 },
    /// A sentinel read other lines than it wrote, or was told what cannot be.
    Broken(String),
}

const SENTINEL_PORT: u16 = 26_379;

/// The name of a group.
fn group_name(group: u64) -> String {
    format!("m{}", group + 1)
}

fn group_named(name: &str) -> Option<u64> {
    name.strip_prefix('m')?.parse::<u64>().ok()?.checked_sub(1)
}

/// The machine of a run id.
fn node_of(run_id: &str) -> Option<u64> {
    u64::from_str_radix(run_id.get(..4)?, 16).ok()
}
