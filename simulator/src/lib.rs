//! A seeded world of many machines: a virtual clock and network, faults, invariants, scenario scripts.
//!
//! A [`World`] holds machines of [`quorate`] (Raft nodes, Redis servers and sentinels, cluster nodes, or etcd members),
//! their disks, a network, and clients. All randomness comes from a seed: the same version, seed, settings and actions
//! give the same run on every platform, event for event. So a run can be saved as a script, rewound, branched, and
//! compared across languages by its hash.
//!
//! # Contract
//!
//! Create a world (1), advance time (2), apply actions (3), and query it (4). After every event the world checks the
//! [`Invariant`]s of its machines; [`World::violations`] returns those that were violated, with the nodes involved.
//!
//! ```
//! use quorate_simulator::{Config, MILLISECOND, SECOND, World};
//!
//! let mut world = World::new(Config { seed: 7, ..Config::raft(5) })?;                // 1
//! world.run_until(SECOND);                                                            // 2
//! let leader = world.leader().expect("a second is enough to elect one");
//! world.act(&format!("crash {leader}"))?;                                             // 3
//! world.run_for(SECOND);
//! assert_ne!(world.leader(), Some(leader));                                           // 4
//! assert!(world.violations().is_empty());
//!
//! world.seek(500 * MILLISECOND);                                                      // rewind
//! assert_eq!(world.leader(), Some(leader));
//! # Ok::<(), quorate_simulator::Error>(())
//! ```
//!
//! # Scenario scripts
//!
//! A scenario script describes a world, the actions on it and the expected results, as text. See [`World::from_script`]
//! and, for the format, `docs/reference/scripts.md`. Its settings are those of [`Config`], [`RaftConfig`],
//! [`SentinelConfig`], [`ClusterConfig`] and [`RevisionConfig`].
//!
//! ```
//! use quorate_simulator::World;
//!
//! let mut world = World::from_script(
//!     "raft
//!      nodes 3
//!      seed 7
//!      until leader != none within 1s
//!      partition 1 | 2 3
//!      run 1s
//!      expect violations == none
//!      heal
//!      until converged == yes within 2s",
//! )?;
//! let report = world.run();
//! assert!(report.is_ok(), "{report}");
//! # Ok::<(), quorate_simulator::Error>(())
//! ```
//!
//! # Simulated faults
//!
//! - **Network**: latency, jitter, loss, duplication, reordering, links that are cut in one or both directions,
//!   partitions, and rules that hold, drop or delay messages of one kind. Each message in flight can be dropped,
//!   delayed, duplicated, delivered at once or held.
//! - **Machines**: crashes, restarts, pauses, slow disks and clock drift. A crash loses the writes that were not
//!   acknowledged as durable; with torn writes it may keep any prefix of them. Acknowledged writes survive unless the
//!   disk is wiped.
//! - **Clients** retry on other machines until an operation succeeds, or give up with its outcome unknown.
//!
//! # Random and exhaustive testing
//!
//! [`Storm`] generates a world and its faults from a seed, for soak tests, and shrinks a failing run. [`Exploration`]
//! checks every run of a small world.
//!
//! # Features
//! - `all-kinds`, on by default: worlds of Sentinel, Redis Cluster and etcd in addition to Raft.
//! - `lua`: Lua scripts (`EVAL`) on the simulated Redis servers. It needs `std`.
//! - `serde`: `Serialize` for [`View`], [`Event`], [`Report`], [`Violation`] and [`Operation`].
//! - `broken-rules`: lets you disable protocol rules, to see what each protects against. No package has it.
#![cfg_attr(
    not(feature = "broken-rules"),
    allow(clippy::needless_update, reason = "the fields for broken rules are absent")
)]
#![no_std]
#![forbid(unsafe_code)]
#![cfg_attr(
    not(feature = "all-kinds"),
    allow(dead_code, unused_imports, reason = "code that only the other kinds use")
)]

extern crate alloc;
#[cfg(feature = "lua")]
extern crate std;

mod base;
mod cluster;
#[cfg(feature = "all-kinds")]
mod drills;
mod engine;
mod etcd;
#[cfg(feature = "all-kinds")]
mod guests;
mod kinds;
mod raft;
mod redis;
mod scene;
mod sentinel;
#[cfg(feature = "serde")]
mod serialize;
mod storm;
mod world;

pub use base::config::{Config, Driver};
pub use base::contents::{Contents, EntryView, RaftMessageView};
pub use base::error::Error;
pub use base::event::{Details, Event, What};
pub use base::message_kind::MessageKind;
pub use base::network::{Address, Loss, Rule, RuleView, Selector, Slow};
pub use base::time::{MILLISECOND, SECOND, Time, parse_time, print_time};
pub use cluster::action::{ClusterAction, Order};
#[cfg(feature = "broken-rules")]
pub use cluster::config::BrokenCluster;
pub use cluster::config::ClusterConfig;
pub use cluster::view::{MemberView, PeerView};
#[cfg(feature = "all-kinds")]
pub use drills::drill::Drill;
#[cfg(feature = "all-kinds")]
pub use drills::faults::Fault;
#[cfg(feature = "all-kinds")]
pub use drills::row::{DrillRow, DrillVerdict, Rerun};
#[cfg(feature = "all-kinds")]
pub use drills::search::{FaultSearch, SearchRun, Verdict};
#[cfg(feature = "all-kinds")]
#[doc(hidden)]
pub use drills::{defaults, runs};
pub use etcd::action::{Change, ClientAction, RevisionAction};
#[cfg(feature = "broken-rules")]
pub use etcd::config::BrokenRevision;
pub use etcd::config::RevisionConfig;
pub use etcd::view::{KeyView, LeaseView, StoreView};
#[cfg(feature = "all-kinds")]
pub use guests::connections::GuestOutput;
#[cfg(feature = "all-kinds")]
pub use guests::journal::Findings;
#[cfg(feature = "all-kinds")]
pub use guests::schedule::Plan;
#[cfg(feature = "all-kinds")]
pub use guests::system::System;
pub use kinds::{Deed, Kind, Setup, StateView};
pub use raft::action::RaftAction;
#[cfg(feature = "broken-rules")]
pub use raft::config::Broken;
pub use raft::config::{RaftConfig, Reads};
pub use raft::explore::{Exploration, Explored, Pending};
pub use raft::view::{MembersView, ProgressView, RaftView, VoteView, WriteView};
pub use redis::view::{ReplicaView, ServerView, WrittenView};
pub use scene::action::Action;
pub use scene::action::guest::GuestAction;
#[cfg(feature = "all-kinds")]
pub use scene::action::guest_setting::GuestSetting;
pub use scene::faults::Storm;
pub use scene::invariant::{Invariant, Violation};
pub use scene::operation::{Fate, Op, Operation};
pub use scene::view::{Activity, ClientView, MachineView};
pub use sentinel::action::SentinelAction;
#[cfg(feature = "broken-rules")]
pub use sentinel::config::BrokenSentinel;
pub use sentinel::config::SentinelConfig;
pub use sentinel::view::SentinelView;
pub use storm::{Outcome as StormOutcome, storm};
pub use world::script::{Failure, Report};
pub use world::view::{Link, View};
pub use world::{Done, InFlight, Moment, World};

#[cfg(doctest)]
#[doc = include_str!("../README.md")]
mod readme {}
