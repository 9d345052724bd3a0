//! Redis replication: offsets, replication IDs, partial and full resynchronization, and lost writes.
//!
//! # States
//!
//! A server is a primary until it is told to replicate another, and a replica until it is promoted.
//!
//! A replica's [`LinkState`] goes from `Connect` through the steps of the handshake to `Psync`. If the primary can
//! continue the replica's history, the link is `Connected` at once. Otherwise it is in `Transfer` until a snapshot has
//! been loaded. A lost connection returns it to `Connect`.
//!
//! A primary keeps a [`ReplicaState`] for each connection. A partial resynchronization goes from `Handshake` straight
//! to `Online`. A full one waits for a snapshot to start, then for it to end, and then sends it, unless it was diskless.
//!
//! During a [`Server::failover`], a primary holds back writes until its target has caught up, and then becomes the
//! target's replica. It is a primary again if the target refuses.
//!
//! # Contract
//!
//! A [`Server`] is the replication logic of one `redis-server`: a primary, a replica, or a replica with replicas of its
//! own. It is a plain value. Report events with its input methods. After each, call [`Server::poll`] until it returns
//! `None`, and carry out the outputs in order. It holds no data and opens no connection: the caller executes commands,
//! takes and loads snapshots, and transfers bytes. Times are milliseconds of Unix time on the server's own clock, which
//! may jump.
//!
//! ```
//! use quorate::replication::{Config, Output, Server};
//!
//! // 1. Create the servers.
//! let mut primary = Server::new(Config { port: 6379, seed: 1, diskless_delay_s: 0, ..Config::default() }, 0)?;
//! let mut replica = Server::new(Config { port: 6380, seed: 2, ..Config::default() }, 0)?;
//! // 2. Report events.
//! primary.accept(7, "10.0.0.2", 0)?;
//! replica.replicate_from("10.0.0.1", 6379, 0);
//!
//! let mut requests = quorate::resp::RequestDecoder::default();
//! // 3. Carry out the outputs.
//! loop {
//!     let Some(output) = replica.poll().or_else(|| primary.poll()) else { break };
//!     match output {
//!         Output::Connect { attempt, .. } => replica.connected(attempt, 0)?,
//!         Output::SendToPrimary { bytes, .. } => {
//!             requests.feed(&bytes);
//!             while let Some(request) = requests.poll().unwrap() {
//!                 primary.request(7, &request.args().collect::<Vec<_>>(), 0)?;
//!             }
//!         }
//!         Output::Send { replica: 7, bytes } => replica.received(1, &bytes, 0)?,
//!         Output::TakeSnapshot { .. } => primary.snapshot_taken(true, 0)?,
//!         Output::SendSnapshot { framing, .. } => {
//!             let data = b"the data";
//!             let bytes = [&framing.head(data.len() as u64)[..], data, framing.tail()].concat();
//!             replica.received(1, &bytes, 0)?;
//!             primary.snapshot_sent(7, true, 0)?;
//!         }
//!         Output::LoadSnapshot => replica.snapshot_loaded(true, 0)?,
//!         _ => {}
//!     }
//! }
//! assert!(replica.link_is_up());
//! assert_eq!(replica.history(), primary.history());
//! # Ok::<(), quorate::replication::Error>(())
//! ```
//!
//! # Offsets and histories
//!
//! Every byte of the replication stream has an offset, starting at 1. A [`ReplicationId`] identifies one history of
//! that stream: two servers with the same ID and offset hold the same data. A promoted replica starts a history with a
//! new ID, and remembers the previous ID and the offset of the fork ([`History::fork`]). A replica that reconnects asks
//! to continue its history after its offset. [`decide`] returns whether it can, or how much data it loses if it cannot.
//!
//! # The ledger
//!
//! Replication is asynchronous, so an acknowledged write can still be lost. A [`Ledger`] records the acknowledged
//! writes and each server's position, and classifies every write as replicated, at risk or lost.
//!
//! # Out of scope
//!
//! This module does not execute commands, take or load snapshots, track clients, or authorize replicas. It answers
//! `SYNC`, which servers before 2.8 use instead of `PSYNC`, but never sends it. Filtered and RDB-only replicas are not
//! supported.
//!
//! # Sources
//!
//! `replication.c` of Redis 7.0.15. The code cites the server function that each rule comes from.
//!
//! As in that version, a replica announces only `eof` and `psync2`, and applies a transaction and moves its offset only
//! at `EXEC`. A primary refuses Valkey's `REPLCONF version`, after which the replica continues. The sender of `SYNC`
//! gets no `+FULLRESYNC` line, and need not acknowledge. Redis 8.2 and Valkey 8.1 and 9.1 use a second connection for
//! snapshots only on request, so they replicate to and from a [`Server`].

mod backlog;
mod config;
mod error;
mod failover;
mod id;
mod info;
mod ledger;
mod output;
mod primary;
mod psync;
mod replica;
mod server;
mod stream;
mod trace;
mod wait;

pub use backlog::Backlog;
pub use config::Config;
pub use error::{ConfigError, Error, Refusal};
pub use id::{InvalidId, ReplicationId};
pub use info::RoleReply;
pub use ledger::{Counts, DuplicateWrite, Ledger, Loss, Risk, ServerId, WriteId, WriteStatus};
pub use output::{Framing, HistoryCause, Output};
pub use primary::{Replica, ReplicaState};
pub use psync::{Discarded, FullReason, History, PsyncRequest, Resync, SecondId, decide};
pub use replica::{LinkState, PrimaryAddress};
pub use server::{Access, Server, Stored};
pub use trace::Trace;

/// The ID of a replica's connection. The caller chooses it, and it must be unique within one server.
pub type ReplicaId = u64;

/// The ID of a client. The caller chooses it, and it must be unique within one server.
pub type ClientId = u64;
