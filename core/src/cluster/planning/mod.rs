//! The arithmetic of cluster administration, which [`operation`](super::operation) carries out. The lists of steps are
//! deprecated.

mod create;
mod databases;
mod fix;
mod migrate;
mod moves;
mod placement;
mod primaries;
mod rebalance;
mod reshard;
mod survey;

use alloc::string::String;
use alloc::vec::Vec;

use super::address::Address;
use crate::collections::SortedSet;

pub use create::{Creation, Meeting, create};
pub use databases::with_databases;
pub use fix::{FixOptions, legacy_fix};
pub(super) use migrate::{FINAL_STATES, field};
pub use migrate::{Servers, migration_over};
pub use moves::{SlotMove, legacy_move_slots, with_owner_checks};
pub use rebalance::{Balance, rebalance};
pub use reshard::{legacy_reshard, reshard};
pub use survey::NodeSlots;
#[expect(deprecated, reason = "released names stay")]
pub use {fix::fix, fix::fix_with_databases, fix::try_fix, migrate::migrate, moves::move_slot, moves::move_slots};

/// One step of a plan. Run the steps in order, and wait for each to complete before starting the next.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, crate::de::Deserialize))]
#[non_exhaustive]
pub enum Step {
    /// Send a command to a node. The reply must not be an error.
    ///
    /// One error is harmless: `Please use SETSLOT only with …` in reply to `SETSLOT … NODE id`, if the node is now a
    /// replica of that same `id`. It gave away its last slot. From any other replica the error means a failover, and
    /// continuing deletes keys. Plans from [`move_slots`] do not need this exception.
    Command {
        /// The node to send the command to.
        node: Address,
        /// The command name and its arguments.
        argv: Vec<Vec<u8>>,
    },
    /// Move all keys of a slot in database 0. Send the source `CLUSTER GETKEYSINSLOT slot 10`, then `MIGRATE` with
    /// those keys, and repeat until none are left.
    ///
    /// `BUSYKEY` means that an earlier `MIGRATE` timed out and left a key on both nodes. Keep the copy that clients
    /// see: send the source `EXISTS key`. On 1, migrate that key with `REPLACE`. On `MOVED`, send the source `ASKING`
    /// and `DEL key`.
    MigrateKeys {
        /// The hash slot, from 0 to 16383.
        slot: u16,
        /// The source node, which has the keys.
        from: Address,
        /// The target node, which receives the keys.
        to: Address,
    },
    /// Wait until all these nodes report the same owner for every slot. `redis-cli` waits one second before its first
    /// check.
    AwaitAgreement {
        /// The nodes that must agree.
        nodes: Vec<Address>,
    },
    /// Wait until each of these primaries knows the config epochs of the others, and no two epochs are equal (the
    /// seventh field of `CLUSTER NODES`). This takes at most about half of `cluster-node-timeout`.
    ///
    /// A node may claim a slot with a lower epoch than the previous owner's. A peer that has not learned that the
    /// previous owner gave up the slot then sends an `UPDATE` that names that owner. If the claimant does not know that
    /// owner's epoch yet, it accepts the update and deletes the keys.
    AwaitEpochs {
        /// The primaries to check.
        nodes: Vec<Address>,
    },
    /// Move all keys of a slot in every database, starting at 0. `SELECT` the database on a connection to the source,
    /// then proceed as in [`MigrateKeys`](Self::MigrateKeys), passing the database number to `MIGRATE`. Only
    /// [`with_databases`] produces this step.
    MigrateKeysInDatabases {
        /// The hash slot, from 0 to 16383.
        slot: u16,
        /// The number of databases.
        databases: u32,
        /// The source node, which has the keys.
        from: Address,
        /// The target node, which receives the keys.
        to: Address,
    },
    /// Poll a node with this command until [`migration_over`] returns true for the reply. Only [`migrate`] produces
    /// this step.
    AwaitMigration {
        /// The node to poll.
        node: Address,
        /// The status command and its arguments.
        argv: Vec<Vec<u8>>,
    },
}

impl Step {
    /// Returns whether this step sends `CLUSTER SETSLOT slot action …` to the node `to`.
    fn is_setslot(&self, to: &Address, action: &str) -> bool {
        matches!(self, Self::Command { node, argv } if node == to && argv.get(3).is_some_and(|word| word == action.as_bytes()))
    }

    pub(super) fn command(node: &Address, words: &[&str]) -> Self {
        Self::Command {
            node: node.clone(),
            argv: words.iter().map(|word| word.as_bytes().to_vec()).collect(),
        }
    }
}

/// An error from planning a cluster operation, or from a migration that a plan started.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum PlanningError {
    /// There are too few nodes for three primaries with the requested number of replicas each.
    #[error("a cluster needs at least 3 primaries: {nodes} nodes with {replicas} replicas each give {primaries}")]
    TooFewPrimaries {
        /// The number of nodes.
        nodes: usize,
        /// The requested number of replicas per primary.
        replicas: usize,
        /// The resulting number of primaries.
        primaries: usize,
    },
    /// The node with this address is listed twice.
    #[error("{0} is listed twice")]
    Twice(Address),
    /// The slot map has no primary with this node ID.
    #[error("{0} is not a known primary")]
    NoSuchPrimary(String),
    /// The node with this ID is both the source and the target of a move.
    #[error("{0} cannot move slots to itself")]
    ToItself(String),
    /// A slot has no owner. Run [`fix`] first.
    #[error("slot {0} has no owner; fix the cluster first")]
    SlotUnassigned(u16),
    /// There are no slots to move.
    #[error("no slots to move")]
    NoSlots,
    /// A weight is negative or not finite, or all weights are 0.
    #[error("weights must be finite and non-negative, and at least one must be positive")]
    InvalidWeight,
    /// An atomic slot migration failed, for the given reason.
    #[error("slot migration did not complete: {0}")]
    MigrationFailed(String),
    /// A primary that the plan depends on is down, or is missing from the input of [`try_fix`].
    #[error("primary {0} is unreachable, and the plan could lose its keys; wait for its return or its failover")]
    PrimaryUnreachable(String),
    /// A slot was migrating to a primary that is missing from the input of [`try_fix`], and no other node shows the
    /// moved keys.
    #[error(
        "slot {slot} was migrating to the unreachable primary {node}; wait for its return, or force the plan if a replica has replaced it"
    )]
    TargetUnreachable {
        /// The hash slot, from 0 to 16383.
        slot: u16,
        /// The node ID of the migration's target.
        node: String,
    },
    /// A slot is being migrated. Run [`fix`] first.
    #[error("slot {0} is open (migrating or importing); fix the cluster first")]
    SlotOpen(u16),
    /// A move names a source that does not own the slot.
    #[error("{node} does not own slot {slot}")]
    NotOwner {
        /// The hash slot, from 0 to 16383.
        slot: u16,
        /// The node ID of the source.
        node: String,
    },
    /// The plan is impossible with these nodes, for example because `CLUSTER MEET` would need a host name. The text
    /// gives the reason.
    #[error("{0}")]
    InvalidNodes(String),
}

impl PlanningError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::TooFewPrimaries { .. } => "too_few_primaries",
            Self::Twice(_) => "node_twice",
            Self::NoSuchPrimary(_) => "no_such_primary",
            Self::ToItself(_) => "to_itself",
            Self::SlotUnassigned(_) => "slot_unassigned",
            Self::NoSlots => "no_slots",
            Self::InvalidWeight => "invalid_weight",
            Self::MigrationFailed(_) => "migration_failed",
            Self::PrimaryUnreachable(_) | Self::TargetUnreachable { .. } => "primary_unreachable",
            Self::SlotOpen(_) => "slot_open",
            Self::NotOwner { .. } => "not_owner",
            Self::InvalidNodes(_) => "invalid_nodes",
        }
    }
}

/// Fails if two nodes have the same address after normalization, or the same non-empty ID.
fn refuse_duplicates<'a>(nodes: impl Iterator<Item = (&'a Address, &'a str)>) -> Result<(), PlanningError> {
    let mut seen = SortedSet::new();
    for (address, name) in nodes {
        let is_new = seen.insert((crate::host::normalized(&address.host), Some(address.port)))
            && (name.is_empty() || seen.insert((name.into(), None)));
        if !is_new {
            return Err(PlanningError::Twice(address.clone()));
        }
    }
    Ok(())
}
