//! Redis Sentinel: monitoring, leader election and failover, and service discovery for clients.
//!
//! A [`Sentinel`] can replace a `redis-sentinel` process and work alongside real ones. It follows Redis 7.0.15 event
//! for event. Comments in the code name the Redis function that each rule comes from.
//!
//! [`check_quorum`] has the arithmetic of a failover alone.
//!
//! # States
//!
//! A sentinel pings each instance that it knows. One that gives no valid reply for `down-after` is subjectively down,
//! until it replies again. A master is objectively down while it is subjectively down for a quorum of sentinels,
//! including this one. Then this sentinel tries a failover, which passes through each [`FailoverState`] in order.
//!
//! | State | It moves on when | It aborts when |
//! |---|---|---|
//! | `None` | The master is objectively down and no attempt or vote is recent, or on `SENTINEL FAILOVER` | |
//! | `WaitStart` | A majority and a quorum have voted for this sentinel, or the failover is forced | The election times out |
//! | `SelectSlave` | It has chosen the best replica | None is eligible |
//! | `SendSlaveofNoone` | It has sent the promotion | The replica stays disconnected for the failover timeout |
//! | `WaitPromotion` | The replica reports the master role | The failover timeout passes |
//! | `ReconfSlaves` | The reachable replicas follow the new master, or the failover timeout passes | |
//! | `UpdateConfig` | It has switched the master's address, which leads back to `None` | |
//!
//! Each attempt has a new epoch, and a sentinel votes once for each master and epoch. From `ReconfSlaves` on, the
//! leader's hellos announce the new master with that epoch. Any sentinel adopts a configuration with a higher epoch
//! than its own, which also ends its own failover.
//!
//! After a clock jump or a stall, a sentinel is in TILT mode for a while. It keeps monitoring, and takes none of these
//! steps.
//!
//! # Contract
//!
//! A [`Sentinel`] is a plain value that does no I/O. Inputs carry the current time in milliseconds. If the clock goes
//! backwards, the sentinel enters TILT mode, as Redis does. Randomness comes from a seed, and storage is an
//! [`Output::Persist`] request that the driver acknowledges.
//!
//! Report each event with an input method. Then call [`Sentinel::poll`] until it returns `None`, and carry out the
//! outputs in order. Outputs that follow a change to durable state (a vote, an epoch, a new master) are held back until
//! [`Sentinel::persisted`], so a vote is never sent before it is on disk. The same inputs give the same outputs on
//! every platform.
//!
//! ```
//! use quorate::sentinel::{Config, LinkKind, MasterConfig, Output, Sentinel};
//!
//! let mut config = Config::new("0123456789012345678901234567890123456789", 42);
//! config.masters.push(MasterConfig::new("mymaster", "127.0.0.1", 6379, 2));
//! let mut sentinel = Sentinel::new(config, &[], 0)?;              // 1. create it from the persisted lines
//! let mut connections = Vec::new();
//! for now in [0, 100, 200] {
//!     sentinel.tick(now);                                         // 2. report an input
//!     while let Some(output) = sentinel.poll() {                  // 3. carry out the outputs
//!         match output {
//!             Output::Persist { ticket, lines } => {              // acknowledge once the lines are on disk
//!                 assert!(lines.contains(&"sentinel monitor mymaster 127.0.0.1 6379 2".into()));
//!                 sentinel.persisted(ticket)?;
//!             }
//!             Output::Connect { kind, address, .. } => connections.push((kind, address.to_string())),
//!             _ => {}
//!         }
//!     }
//! }
//! let address = "127.0.0.1:6379".to_string();
//! assert_eq!(connections, [(LinkKind::Command, address.clone()), (LinkKind::PubSub, address)]);
//! # Ok::<(), quorate::sentinel::Error>(())
//! ```
//!
//! # Guarantees
//!
//! A sentinel does not panic, and trusts no number that it receives. The numbers of instances and scripts are bounded
//! by the settings and by the limits that Redis has.
//!
//! Events, script arguments and errors show no password. The persisted lines do, including a `requirepass` that came
//! from a file. An empty value in a directive means unset.
//!
//! # Failover rules
//!
//! - `+PONG`, `-LOADING` and `-MASTERDOWN` are valid replies to `PING`. A master is also down if it reports itself a
//!   replica for `down-after` plus two INFO periods.
//! - A link older than [`Timing::min_link_reconnect`] is closed after half of `down-after` without a reply, or three
//!   hello periods without a message.
//! - To be promoted, a replica must be up, connected, heard from within 5 seconds, and have a fresh INFO. Its link must
//!   not have been down for longer than the master plus ten times `down-after`.
//! - A resolved name and its address are one server. So are spellings of an IPv6 address, and names in any letter case.
//! - A coordinated failover omits the `-sdown` that Valkey's leader publishes without a preceding `+sdown`.

mod address;
mod commands;
mod configuration;
pub mod discovery;
mod election;
mod failover;
mod framed;
mod machine;
mod monitoring;
mod outbox;
mod reports;
#[cfg(feature = "serde")]
mod saved;
mod scripts;

pub use address::Address;
pub use configuration::settings::{Config, MasterConfig, Profile, Timing};
pub use configuration::syntax::{driver_directives, rewrite_config};
pub use election::quorum::{Quorum, check_quorum};
pub use failover::state::FailoverState;
pub use framed::Framed;
pub use machine::{ClientId, LinkId, Millis, ScriptId, Sentinel, Ticket};
pub use monitoring::instance::{Flags, InstanceKind, Role};
pub use monitoring::links::LinkKind;
pub use reports::error::Error;
pub use reports::events::{Event, EventKind, Level};
pub use reports::output::{Output, ScriptExit};
pub use reports::status::{InstanceStatus, MasterStatus, ReplicaStatus, SentinelStatus, Status};
pub use reports::trace::{DownReason, HelloRefusal, RepairDelay, ReplicaRefusal, Trace};
pub use scripts::script_paths;
