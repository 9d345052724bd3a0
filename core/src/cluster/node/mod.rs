//! A Redis Cluster node: gossip, failure detection, elections, failover and slot ownership, without a leader.
//!
//! [`Node`] is the cluster logic of a `redis-server` without the server: the failure detector, elections, epochs and
//! slots of `cluster.c`. It exchanges [`bus`](super::bus) messages with real servers. Where Redis 7.0.15 and Valkey
//! differ, [`Profile`] selects the behaviour. The code cites the server function that each rule comes from.
//!
//! # States
//!
//! A node keeps its own view of each peer. A peer that was met is in a handshake until its first pong gives its ID.
//!
//! | From | To | When |
//! |---|---|---|
//! | Reachable | PFAIL | A ping has had no answer, and nothing else has come, for the node timeout. |
//! | PFAIL | Reachable | A pong arrives. |
//! | PFAIL | FAIL | A majority of the masters with slots report it. The node then broadcasts `FAIL`. |
//! | Any | FAIL | Such a broadcast arrives. |
//! | FAIL | Reachable | A pong arrives. A master with slots must also have failed two node timeouts ago. |
//!
//! A replica whose master is FAIL waits for a delay that grows with its rank, and then asks for votes in a new epoch.
//! Each master with slots votes once in an epoch. With a majority, the replica becomes a master and claims the slots
//! with that epoch; otherwise it tries again later. A slot belongs to the claim with the highest epoch, and a master
//! that loses its last slot becomes a replica of the winner.
//!
//! The [`ClusterState`] is `Fail` while this node cannot reach a majority of the masters, or, with
//! [`Config::require_full_coverage`], while a slot has no working owner.
//!
//! # Contract
//!
//! A [`Node`] is a plain value. Each input takes the time in milliseconds of Unix time (gossip carries it in seconds),
//! randomness comes from a seed, and storage is a request to persist followed by a confirmation. Report events with the
//! input methods. After each, call [`Node::poll`] until it returns `None`, and carry out the outputs in order. State
//! that must be durable first, such as a vote or an epoch, holds back later outputs until [`Node::persisted`], so a
//! vote cannot be sent too early. The same inputs give the same outputs everywhere.
//!
//! ```
//! use quorate::cluster::bus::NodeId;
//! use quorate::cluster::node::{Config, Node, Output};
//!
//! let id = |digit: &str| NodeId::parse(&digit.repeat(40)).expect("40 digits");
//! // 1. Create the nodes.
//! let mut nodes = [("a", 7000), ("b", 7001)]
//!     .map(|(digit, port)| Node::new(Config::new(id(digit), port, 1), 1_000).expect("settings in range"));
//! assert_eq!(nodes[0].command(&[b"CLUSTER", b"MEET", b"127.0.0.1", b"7001"], 1_000).to_string(), "\"OK\"");
//! let mut wires = std::collections::BTreeMap::new();
//! for now in (1_000..3_000).step_by(100) {
//!     nodes.iter_mut().for_each(|node| node.tick(now));  // 2. Report events.
//!     // 3. Carry out the outputs.
//!     while let Some((from, output)) = (0..2).find_map(|index| Some((index, nodes[index].poll()?))) {
//!         let to = 1 - from;
//!         match output {
//!             Output::Connect { link, .. } => {
//!                 let other = nodes[to].accept("127.0.0.1", "127.0.0.1", now);
//!                 wires.insert((from, link), other);
//!                 wires.insert((to, other), link);
//!                 nodes[from].connected(link, now)?;
//!             }
//!             Output::Send { link, message } => {
//!                 nodes[to].received(wires[&(from, link)], &message.encode(), now)?;
//!             }
//!             Output::Persist { ticket, .. } => nodes[from].persisted(ticket)?,
//!             _ => {}
//!         }
//!     }
//! }
//! assert!(nodes[1].nodes_text().contains("127.0.0.1:7000@17000 master"));
//! # Ok::<(), quorate::cluster::node::Error>(())
//! ```
//!
//! # Required inputs
//!
//! The driver delivers bytes or messages ([`Node::received`], [`Node::message`]) and reports when connections open and
//! close. It also reports the replication offset ([`Node::set_replication`]) and the number of keys in each slot
//! ([`Node::set_keys`]), which `SETSLOT`, `REPLICATE` and the handling of lost slots depend on.
//!
//! # Out of scope
//!
//! The node executes only `CLUSTER` commands, and moves no keys. It passes TLS ports on, but does not choose between
//! ports. Of the additions in Redis 7.2, it sends and receives forgotten nodes, shard IDs and human-readable node
//! names.
//!
//! # Timers
//!
//! - A node pings one of five random peers each second, and every peer that was silent for half the node timeout.
//! - A master waits 2 s after it starts before it serves, and 0.5 to 5 s after it was in a minority.
//! - The FAIL flag of a master that was not replaced can be cleared after two node timeouts.
//! - A spare replica migrates to a master that has had no replica for 5 s.
//! - A manual failover is aborted after 5 s.

mod commands;
mod config;
mod cron;
mod deferred;
mod failover;
mod gossip;
mod machine;
mod nodes_conf;
mod outbox;
mod peers;
mod reports;
#[cfg(feature = "serde")]
mod saved;
mod slots;

pub use config::{Config, Profile};
pub use machine::{LinkId, Millis, Node, ReplicationLink, Ticket};
pub use reports::error::Error;
pub use reports::output::{ClusterState, Output};
pub use reports::trace::{CannotFailOver, Trace, VoteRefusal};
