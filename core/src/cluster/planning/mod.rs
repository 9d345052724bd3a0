//! What a cluster's administrator does, as lists of steps: create a cluster, move slots, balance them, and fix it.

mod create;
mod databases;
mod fix;
mod migrate;
mod moves;
mod primaries;
mod rebalance;
mod reshard;
mod survey;

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::address::Address;

pub use create::{Creation, Meeting, create};
pub use databases::with_databases;
pub use fix::{FixOptions, fix, fix_with_databases, try_fix};
pub use migrate::{Servers, migrate, migration_over};
pub use moves::{SlotMove, legacy_move_slots, move_slot, move_slots, with_owner_checks};
pub use rebalance::{Balance, rebalance};
pub use reshard::{legacy_reshard, reshard};
pub use survey::NodeSlots;

/// One step of a plan. Steps are carried out in order; each is over when its reply is there.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Step {
    /// Send a command to a node. Its reply must be no error.
    ///
    /// One error is harmless: `Please use SETSLOT only with …` to `SETSLOT … NODE id`, if the node is now a replica of that very `id`.
    /// It gave away its last slot. From any other replica it means a failover, and going on deletes keys. [`move_slots`] needs no exception.
    Command {
        /// Who gets it.
        node: Address,
        /// The command.
        argv: Vec<Vec<u8>>,
    },
    /// Move all keys of a slot, in database 0: ask `from` for `CLUSTER GETKEYSINSLOT slot 10`, send it `MIGRATE` with them, until it has none
    /// left.
    ///
    /// `BUSYKEY` means that an earlier `MIGRATE` timed out and left a key on both nodes. Keep the copy that clients see. Ask the
    /// sender `EXISTS key`. On 1, migrate that key with `REPLACE`. On `MOVED`, send it `ASKING` and `DEL key`.
    MigrateKeys {
        /// Which slot.
        slot: u16,
        /// Who has the keys.
        from: Address,
        /// Who gets them.
        to: Address,
    },
    /// Wait until all these nodes tell the same of who serves which slot. A second before asking first is what `redis-cli` gives them.
    AwaitAgreement {
        /// Which nodes.
        nodes: Vec<Address>,
    },
    /// Wait until each of these primaries has heard which config epochs the others have, and no two have the same (`CLUSTER NODES`, the
    /// seventh field). That takes at most about half of `cluster-node-timeout`.
    ///
    /// A node may claim a slot with a lower epoch than that of the owner before it. Whoever has not heard that this owner gave it up then
    /// says that it is still his (`UPDATE`). A claimant that does not know his epoch yet believes it, and deletes the keys.
    AwaitEpochs {
        /// Which primaries.
        nodes: Vec<Address>,
    },
    /// Move all keys of a slot, in each database from 0 on: `SELECT` it on a connection to `from`, then do
    /// there as in [`MigrateKeys`](Self::MigrateKeys), with the database's number in `MIGRATE`. Only [`with_databases`] makes it.
    MigrateKeysInDatabases {
        /// Which slot.
        slot: u16,
        /// How many databases there are.
        databases: u32,
        /// Who has the keys.
        from: Address,
        /// Who gets them.
        to: Address,
    },
    /// Ask a node this again and again, until [`migration_over`] says of the reply that it is so. Only [`migrate`] makes it.
    AwaitMigration {
        /// Who is asked.
        node: Address,
        /// The question.
        argv: Vec<Vec<u8>>,
    },
}

impl Step {
    /// Returns whether this is `CLUSTER SETSLOT slot action …` to that node.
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

/// Why there is no plan.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum PlanningError {
    /// A cluster needs three primaries; so many nodes with so many replicas each do not give them.
    #[error("a cluster needs at least 3 primaries: {nodes} nodes with {replicas} replicas each give {primaries}")]
    TooFewPrimaries {
        /// How many nodes there are.
        nodes: usize,
        /// How many replicas each primary should have.
        replicas: usize,
        /// How many primaries that gives.
        primaries: usize,
    },
    /// A node is named twice.
    #[error("{0} is named twice")]
    Twice(Address),
    /// There is no such node, or it is no primary that can be reached.
    #[error("{0} is no primary that can be reached")]
    NoSuchPrimary(String),
    /// Slots would move to a node that gives them.
    #[error("{0} cannot give slots to itself")]
    ToItself(String),
    /// A slot has no owner. Run [`fix`] first.
    #[error("slot {0} has no owner; fix the cluster first")]
    SlotUnassigned(u16),
    /// There are no slots to be moved.
    #[error("there are no slots to be moved")]
    NoSlots,
    /// A weight that is no number from 0 on.
    #[error("a weight must be a number from 0 on, and one of them must be more than 0")]
    InvalidWeight,
    /// Slots that were to move as a whole did not.
    #[error("the slots did not move: {0}")]
    MigrationFailed(String),
    /// A primary that the plan depends on is down, or is missing from the input of [`try_fix`].
    #[error("primary {0} is unreachable, and the plan could lose its keys; wait for its return or its failover")]
    PrimaryUnreachable(String),
    /// A slot was migrating to a primary that is missing from the input of [`try_fix`], and no other node shows the moved keys.
    #[error(
        "slot {slot} was migrating to the unreachable primary {node}; wait for its return, or force the plan if a replica has replaced it"
    )]
    TargetUnreachable {
        /// The slot.
        slot: u16,
        /// The name of the target.
        node: String,
    },
    /// A slot is being migrated. Run [`fix`] first.
    #[error("slot {0} is open (migrating or importing); fix the cluster first")]
    SlotOpen(u16),
    /// A move names a source that does not own the slot.
    #[error("{node} does not own slot {slot}")]
    NotOwner {
        /// The slot.
        slot: u16,
        /// The name of the source.
        node: String,
    },
    /// The nodes cannot do what is asked of them, such as meet at a host name. The text says why.
    #[error("{0}")]
    InvalidNodes(String),
}

impl PlanningError {
    /// A stable name, the same in every binding.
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

/// Refuses a node that occurs twice: by its address in any spelling, or by its name unless that is empty.
fn refuse_duplicates<'a>(nodes: impl Iterator<Item = (&'a Address, &'a str)>) -> Result<(), PlanningError> {
    let mut seen = BTreeSet::new();
    for (address, name) in nodes {
        let is_new = seen.insert((crate::host::normalized(&address.host), Some(address.port)))
            && (name.is_empty() || seen.insert((name.into(), None)));
        if !is_new {
            return Err(PlanningError::Twice(address.clone()));
        }
    }
    Ok(())
}
