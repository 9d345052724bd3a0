//! Raft consensus: one member of a group that replicates a log and tolerates the failure of a minority.
//!
//! The node follows etcd-io/raft message for message, so it can join a group of etcd or raft-rs members. It also has
//! the extensions of raft-rs. The rules come from the paper (Ongaro and Ousterhout, 2014: "§"), the dissertation
//! (Ongaro, 2014) and etcd-io/raft. Where a rule is easy to get wrong, the code cites its number in
//! `docs/reference/raft-rules.md`.
//!
//! # States
//!
//! Time is divided into numbered terms, each with at most one leader. A node has one [`Role`] at a time.
//!
//! | From | To | When |
//! |---|---|---|
//! | Follower or candidate | Pre-candidate | Its election timeout passes, with [`Config::pre_vote`]. The term stays. |
//! | Follower or candidate | Candidate | That timeout passes without pre-votes, or the leader hands over to it. |
//! | Pre-candidate | Candidate | A quorum would vote for it. Each candidacy starts a new term. |
//! | Candidate | Leader | A quorum has voted for it. |
//! | Pre-candidate or candidate | Follower | A quorum refuses it, or it hears from the leader of its term. |
//! | Leader | Follower | It is removed, its disk hangs, or [`Config::check_quorum`] finds no active quorum. |
//! | Any | Follower | It learns of a higher term, other than from a pre-vote. |
//!
//! An entry is appended by the leader, becomes durable on each member, is committed once a quorum has it durably, and
//! is then applied. Until it is committed, a later leader may replace it.
//!
//! The leader keeps a [`ProgressState`] for each member. It probes until it finds the last entry that they share, and
//! then replicates without waiting for each answer. A rejection returns it to probing. If the member needs entries that
//! were compacted, the leader sends a snapshot, and probes again after that.
//!
//! # Contract
//!
//! A [`Node`] is a plain value. Time is passed in as ticks and randomness as a seed. For storage, the node requests a
//! write and the driver reports its completion. Pass in all inputs that are at hand, so that they share messages and
//! writes. Then call [`Node::poll`] until it returns `None`, and carry out the outputs in order. Messages that depend
//! on a write are held back until [`Node::persisted`], so they cannot be sent too early. The same config, stored state
//! and inputs give the same outputs on every platform.
//!
//! ```
//! use quorate::raft::{Config, Node, Output, Stored};
//!
//! let mut node = Node::with_group_id(Config::new(1, 42), Stored::group(&[1]), 7)?; // 1. create it from stored state
//! node.campaign()?;                                                        // 2. pass inputs
//! let mut applied = Vec::new();
//! for command in [None, Some("x = 1")] {
//!     if let Some(command) = command {
//!         node.propose(command.as_bytes())?;
//!     }
//!     while let Some(output) = node.poll() {                               // 3. carry out the outputs
//!         match output {
//!             Output::Send(message) => unreachable!("there are no peers: {message:?}"),
//!             Output::Persist { ticket, .. } => node.persisted(ticket)?,   // once it is on disk
//!             Output::Apply(entries) => {
//!                 node.applied(entries[entries.len() - 1].index)?;
//!                 applied.extend(entries);
//!             }
//!             _ => {}
//!         }
//!     }
//! }
//! assert_eq!(&*applied[1].data, b"x = 1");                                 // after the new term's empty entry
//! # Ok::<(), quorate::raft::Error>(())
//! ```
//!
//! # Two ways to drive it
//!
//! [`Node`] serves both synchronous and asynchronous storage: a synchronous driver calls [`Node::persisted`] right
//! after the write. [`ReadyNode`] is the same node with the interface of etcd's `RawNode`: take a [`Ready`], process
//! it, advance.
//!
//! # Invalid input
//!
//! The node does not panic. A message that contradicts the committed log fences it ([`Error::Corrupt`]). Any other
//! invalid input is rejected and changes nothing.

mod broken_rules;
mod config;
mod election;
mod error;
mod membership;
mod message;
mod node;
mod reads;
mod replication;
mod snapshots;
mod storage;
mod trace;
pub mod wire;

use crate::random;

#[cfg(feature = "broken-rules")]
pub use broken_rules::{BROKEN_RULES_MARKER, BrokenRule};
pub use config::{Config, ConfigError, ReadOnly, Stored};
pub use election::voting::Campaign;
pub use error::Error;
pub use membership::configuration::{IdSet, Members, Membership, MembershipError};
pub use membership::group_id::MAX_GROUP_ID;
pub use membership::quorum;
pub use message::*;
pub use node::ready::{Ready, ReadyNode};
pub use node::state::{Role, SoftState};
pub use node::{Node, Output, Proposed, Status, Ticket};
pub use reads::read_index::ReadState;
pub use replication::log::{EntryId, LogSummary};
pub use replication::progress::{Progress, ProgressState};
pub use storage::memory_log::MemoryLog;
pub use trace::{ConfChangeRefusal, Dropped, Trace, VoteRefusal};
