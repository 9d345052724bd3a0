//! Routes commands to nodes, and merges the nodes' replies.

mod merge;
mod plan;
mod pubsub;
mod read;
mod resend;
mod router;
mod serve;

pub use merge::{Expected, MergeError, PartFailure, merge};
pub use plan::{Part, Plan, PlanError, Scope, plan};
pub use pubsub::{ShardSubscriptions, SubscriptionOutput};
pub use read::{ReadPolicy, ReadRouter};
#[cfg(feature = "client")]
pub(crate) use router::IDS_PER_COMMAND;
pub use router::{RouteError, Router, RouterConfig, RouterOutput};
pub use serve::{Asked, Decision, Owner, SlotServing, decide};
