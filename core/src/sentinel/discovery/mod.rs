//! Service discovery: how a Redis client finds the primary and its replicas through sentinels, and detects failovers.
//!
//! # States
//!
//! A request waits for a round of questions to the sentinels, which name a server. It then probes that server's role.
//! If the role is right, the connection is handed to the caller, and stays valid until the primary changes. Otherwise
//! the request waits for the next round, until its time is up.
//!
//! # Contract
//!
//! A [`Discovery`] is a plain value that does no I/O. Inputs carry the time in milliseconds from a monotonic clock.
//! Report each event with an input method. Then call [`Discovery::poll`] until it returns `None`, and carry out the
//! outputs in order. Call [`Discovery::tick`] at [`Discovery::next_tick_ms`].
//!
//! Call [`Discovery::request`] for *every* connection, including one that replaces a broken one: addresses are never
//! cached. The result, [`Output::Resolved`], is an established connection to a server that has confirmed the requested
//! role. The caller then owns it. Call [`Discovery::disconnected`] when it ends and [`Discovery::refused`] when a
//! command on it gets an error reply, and close it on [`Output::Invalidate`].
//!
//! ```
//! use quorate::resp::Value;
//! use quorate::sentinel::Address;
//! use quorate::sentinel::discovery::{Config, Discovery, Output, ReadPreference};
//!
//! let config = Config { listeners: 0, ..Config::new("mymaster", &[Address::new("10.0.0.9", 26379)]) };
//! let mut discovery = Discovery::new(config)?;                                    // 1. create it
//! discovery.request(ReadPreference::Primary, 0)?;                                 // 2. report an input
//! let mut log = Vec::new();
//! while let Some(output) = discovery.poll() {                                     // 3. carry out the outputs
//!     match output {
//!         Output::Connect { link, address, .. } => {
//!             log.push(address.to_string());
//!             discovery.connected(link, 0)?;
//!         }
//!         Output::Send { link, argv } => {                                        // fake the servers' replies
//!             let bulk = |text: &str| Value::BulkString(text.into());
//!             let reply = match &*argv[0] {
//!                 b"ROLE" => vec![bulk("master"), Value::Integer(0), Value::Array(vec![].into())],
//!                 _ if &*argv[1] == b"GET-MASTER-ADDR-BY-NAME" => vec![bulk("10.0.0.1"), bulk("6379")],
//!                 _ => vec![],                                                    // no other sentinels, no epoch
//!             };
//!             discovery.reply(link, &Value::Array(reply.into()), 0)?;
//!         }
//!         Output::Resolved { address, .. } => log.push(format!("primary at {address}")),
//!         _ => {}
//!     }
//! }
//! assert_eq!(log, ["10.0.0.9:26379", "10.0.0.1:6379", "primary at 10.0.0.1:6379"]);
//! # Ok::<(), quorate::sentinel::discovery::Error>(())
//! ```
//!
//! # Rules
//!
//! The rules follow the Sentinel client guidelines in the Redis documentation, but those believe the first answer, and
//! so write to a replaced primary during a partition.
//!
//! - All sentinels are asked at once, and the configuration with the highest epoch is followed. If epochs cannot be
//!   read, the majority is. Once half of the sentinels agree, the others get only 20 ms more.
//! - A minority cannot lead back to an older configuration.
//! - The reported server must confirm its role with `ROLE`. Otherwise discovery starts again after a backoff.
//! - When the primary changes, connections to the old one are invalidated ([`Output::Invalidate`]), and unaffected ones
//!   are kept.
//! - `+switch-master` only triggers an earlier check. A published message is never trusted without a query, because a
//!   sentinel that was partitioned may publish outdated changes.
//!
//! # Limitations
//!
//! There is no connection pool. A dead subscription cannot be distinguished from an idle one, so correctness does not
//! depend on subscriptions.
//!
//! A sentinel that names a dead server, or one with the wrong role, loses the next tie. Of the learned sentinels that are
//! reported as down or omitted, only four are kept, at the end of the list.

mod answers;
mod config;
mod error;
mod listen;
mod machine;
mod output;
mod promotions;
mod replies;
mod review;
mod round;
#[cfg(feature = "serde")]
mod saved;
mod selection;

pub use config::{Config, Stale};
pub use error::{Error, Failure};
pub use listen::CHANNELS;
pub use machine::Discovery;
pub use output::{InvalidReason, NodeRole, Output, Purpose, RequestId, Skipped, Trace};
pub use selection::ReadPreference;
