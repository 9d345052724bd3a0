//! The arithmetic of cluster administration, which [`operation`](super::operation) carries out.

mod create;
mod placement;
mod primaries;
mod rebalance;
mod reshard;

use alloc::string::String;

use super::address::Address;

pub(crate) use create::create_at_least;
pub use create::{Creation, create};
pub use rebalance::{Balance, rebalance};
pub use reshard::reshard;

/// An error from planning a cluster operation, or from a migration that it started.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum PlanningError {
    /// There are too few nodes for the requested number of replicas per primary. A cluster needs three primaries, or
    /// one in an operation with `force`.
    #[error(
        "a cluster needs {}: {nodes} nodes with {replicas} replicas each give {primaries}",
        if *primaries == 0 { "primaries" } else { "at least 3 primaries" }
    )]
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
    /// A slot has no owner. Fix the cluster first.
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
    /// A primary that the plan depends on is down.
    #[error("primary {0} is unreachable, and the plan could lose its keys; wait for its return or its failover")]
    PrimaryUnreachable(String),
    /// A slot is being migrated. Fix the cluster first.
    #[error("slot {0} is open (migrating or importing); fix the cluster first")]
    SlotOpen(u16),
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
            Self::PrimaryUnreachable(_) => "primary_unreachable",
            Self::SlotOpen(_) => "slot_open",
            Self::InvalidNodes(_) => "invalid_nodes",
        }
    }
}

/// The move of one slot from one primary to another.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct SlotMove {
    /// The hash slot, from 0 to 16383.
    pub slot: u16,
    /// The node ID of the source.
    pub from: String,
    /// The node ID of the target.
    pub to: String,
}
