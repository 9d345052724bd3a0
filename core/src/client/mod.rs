//! A Redis or Valkey client that does no IO, for a standalone server, a Sentinel-managed master or a cluster. The
//! driver only opens, writes and reads sockets; the client makes every decision.
//!
//! # Contract
//!
//! A [`Client`] is a plain value. Submit commands with [`Client::submit`], and report connection events with
//! [`Client::connected`], [`Client::received`] and [`Client::closed`]. After each input, call [`Client::poll`] until it
//! returns `None`, and process the outputs in order. Times are in milliseconds of any monotonic clock; call
//! [`Client::tick`] at [`Client::next_tick_ms`].
//!
//! ```
//! use quorate::client::{Client, Config, Output};
//!
//! let mut client = Client::with_seed(Config::from_url("redis://10.0.0.1")?, 7);
//! let request = client.submit(&["GET", "greeting"], 0)?;                            // 1. submit commands
//! let mut written = Vec::new();
//! let mut answer = None;
//! loop {
//!     let mut opened = None;
//!     match client.poll() {                                                         // 2. process the outputs
//!         Some(Output::Connect { link, .. }) => opened = Some(link),
//!         Some(Output::Send { bytes, .. }) => written.extend_from_slice(bytes),
//!         Some(Output::Done { request: done, reply }) => answer = Some((done, reply.to_string())),
//!         Some(_) => {}
//!         None if answer.is_some() => break,
//!         // A fake server replies to the handshake, and then to the command.
//!         None if written.starts_with(b"*2\r\n$5\r\nHELLO") => {
//!             written.clear();
//!             client.received(1, b"%1\r\n$5\r\nproto\r\n:3\r\n+OK\r\n+OK\r\n", 1)?; // 3. pass in received bytes
//!         }
//!         None => client.received(1, b"$2\r\nhi\r\n", 2)?,
//!     }
//!     if let Some(link) = opened {
//!         client.connected(link, 0)?;
//!     }
//! }
//! assert_eq!(answer, Some((request, "\"hi\"".into())));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # What the client handles
//!
//! - **Handshake**: `HELLO 3` with the credentials, client name and database, in one write. It falls back to RESP2 if
//!   the server lacks `HELLO`.
//! - **Connections**: callers share one per server, and commands submitted between two drains are sent in one write.
//!   Blocking commands, subscriptions and [sessions](Client::session) use dedicated connections.
//! - **Reconnection**: reads and unsent commands are retried on the new connection. A write in flight fails with
//!   [`Error::Unknown`], since it may have run. Until the first handshake has succeeded, a failed connection attempt
//!   fails all pending requests.
//! - **Routing**: only [`Config::servers`] differs between a standalone server, Sentinel and a cluster.
//!   [`Discovery`](crate::sentinel::discovery::Discovery) finds the master, and [`Router`](crate::cluster::Router)
//!   finds the node that serves a key.
//! - **Addresses**: the driver resolves host names, and [`Attempts`] orders the resulting addresses.
//! - **Timers**: deadlines, unresponsive and idle connections, health checks, and the age of cached replies.
//! - **Large values**: [`Client::submit_by_reference`] and [`Client::partial_string`] let a driver avoid all copies.
//! - **Observation**: [`Client::stats`], and [`Event`] outputs after [`Client::set_event_level`].
//!
//! # The states of a connection
//!
//! ```text
//!                   a request waits
//!   Disconnected ------------------> Resolving      sentinels or the slot map provide the address
//!        ^                               |
//!        |                               v
//!        +---- closed, timed out --- Connecting     the driver opens a socket
//!        |                               | connected
//!        |                               v
//!        +---- refused, timed out -- Handshaking
//!        |                               | last reply
//!        |                               v
//!        +---- closed, silent, idle -- Ready
//!        |                               | READONLY, a new master, silence after a write
//!        |                               v
//!        +---- last reply ----------- Draining      sends nothing more
//! ```
//!
//! A standalone server skips `Resolving`. With Sentinel, discovery connects, performs the handshake, and hands over a
//! ready socket. At [`Config::max_connections`], a connection is `Queued` until it can take over a socket or open one.

// Design decisions:
// - Events and credential requests are outputs that a driver must turn on, so an event that is off is not built.
// - Connect options are a query, not fields of `Connect`. Most drivers need none of them.
// - A cluster's plain command is registered with the router only when the router next changes (`routed.rs`).
//   Registering costs more than all the rest of a command. A property test compares both ways.
// - A large argument is an empty string in queues and the router, and the driver holds its bytes (`large_values.rs`).
//   Retries and redirects need no second form of a command. If its request has ended before it is written, `PING` takes
//   its place.
// - The driver may read a large string reply itself, and the client then names its request. The client still decides
//   whether it needs the bytes, as for the cache or a merge.
// - A driver submits a script by its hash, and by its source if that is refused. The registry can be emptied when it is
//   full, and a forked child needs no copy.
// - A dead connection is told from a held command by `CLIENT LIST ID` on a second one (`health.rs`). A `PING` is also
//   answered during `CLIENT PAUSE WRITE`, or while a large write is still arriving.
// - `WAIT` counts only the writes of its connection, and a client cannot tell its callers apart. So it runs only in a
//   pipeline or a session, on connections that nobody else uses.
// - Unread messages are limited by size; reading never pauses. Subscribers share a connection, so one that stops would
//   stop all.
// - The provider's answer is reused until it expires or is refused; the handshake is then repeated on the same socket.
//   A reconnect storm costs one call, and a session does not lose its connection.
// - Connections keep the announced address; `endpoint.rs` maps it when a socket is opened. Redirects, slot maps and
//   sentinels' answers compare equal without being mapped back.

mod cluster;
mod connections;
mod context;
mod credentials;
mod failover;
mod machine;
mod reports;
mod requests;
mod sessions;
mod settings;
mod subscriptions;
mod timeouts;

pub use connections::addresses::Attempts;
pub use connections::endpoint::ConnectOptions;
pub use connections::pubsub::Channels;
pub use machine::Client;
pub use reports::error::{Error, MovedSlot};
pub use reports::events::{Event, EventKind, Level};
pub use reports::labels::{command_name, is_server_error_code};
pub use reports::output::Output;
pub use reports::stats::Stats;
pub use reports::telemetry;
pub use requests::large_values::LARGE_VALUE;
pub use requests::lock;
pub use requests::nodes::Nodes;
pub use requests::scripts::script_hash;
pub use settings::address_map::AddressMapping;
pub use settings::config::{Config, Servers};
pub use settings::endpoint_type::EndpointType;
pub use settings::url::UrlError;
pub use subscriptions::{MAX_UNREAD_BYTES, MESSAGE_OVERHEAD};
