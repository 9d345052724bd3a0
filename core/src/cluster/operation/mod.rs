//! Cluster administration: check, create, add and remove nodes, fail over, move slots, rebalance, and repair.
//!
//! An [`Operation`] surveys all nodes, takes one step towards its [`Goal`], and surveys again. Its durable state is the
//! cluster's own, so after a crash a new operation with the same goal finishes the work.
//!
//! # States
//!
//! An operation starts paused, and surveys when a pause ends. From a complete survey it plans tasks, and works through
//! them with one in flight at a time. It then surveys again, after a pause if it has to wait for the cluster. It ends
//! when a survey shows that the goal is reached, when an obstacle remains, or after it was asked to stop.
//!
//! # Example
//!
//! ```
//! use quorate::cluster::Address;
//! use quorate::cluster::operation::{Config, Goal, Operation, Output};
//!
//! let mut operation = Operation::new(Config::new(vec![Address::new("10.0.0.1", 6379)]), Goal::Check, 0)?;
//! while let Some(output) = operation.poll() {
//!     match output {
//!         Output::Connect { link, .. } => operation.closed(link, "connection refused", 1),
//!         Output::Failed { error } => assert_eq!(error.code(), "node_unreachable"),
//!         _ => {}
//!     }
//! }
//! assert_eq!(operation.next_tick_ms(), None);
//! # Ok::<(), quorate::cluster::operation::Error>(())
//! ```

// Design decisions:
// - Only a survey opens connections. A task cannot reach a node that has restarted since.
// - A half-moved slot is completed. A migrating owner refuses keys that return, and closing it hides them.
// - Two claims to one slot are waited out. The servers settle them by epoch, faster than keys could be moved.
// - `MIGRATE` is never pipelined, and its timeout never grows. A frozen receiver would otherwise get the sender failed
//   over.
// - A Redis receiver is checked before each atomic batch. Redis 8.8 drops the imported keys that it refuses, and
//   reports success.
// - `SAVECONFIG` follows `SETSLOT`. That is saved without `fsync`.
// - Goals are states, so `Reshard` takes a total. A repeated run must not move more.

mod config;
mod connections;
mod machine;
mod membership;
mod migration;
mod obstacle;
mod output;
mod planner;
mod preflight;
mod repair;
mod risk;
mod roles;
mod survey;
mod task;

#[cfg(feature = "broken-rules")]
pub use config::BrokenRule;
pub use config::{Config, Goal};
pub use machine::Operation;
pub use output::{Cause, Error, Output, Report};
pub use survey::findings::{NodeSummary, Remedy};
