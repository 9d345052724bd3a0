//! Changes which node is a shard's primary, and which shard a replica belongs to. Each function returns whether its goal
//! is reached.

mod failover;
mod mending;
mod replicas;

use alloc::string::String;
use alloc::vec::Vec;

#[derive(Clone, Default)]
pub(super) struct Roles {
    /// The number of attempts at the current failover, and the time until which the last one may succeed.
    attempts: u32,
    attempt_ends: u64,
    /// Whether it replaces a primary that has restarted without its keys.
    is_rescue: bool,
    /// The change that is under way. It is finished before the next is chosen.
    change: Option<Change>,
    /// The replicas that were emptied, each with its new primary. No survey shows that any more.
    emptied: Vec<[String; 2]>,
}

/// A change of roles, by the nodes' IDs.
#[derive(Clone)]
enum Change {
    Promote { replica: String },
    Attach { replica: String, primary: String },
}
