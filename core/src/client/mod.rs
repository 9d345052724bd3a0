//! A client of Redis or Valkey without its sockets: of one server, of the master that sentinels name, or of a cluster. A driver opens, writes and
//! reads; all else is decided here.
//!
//! # Contract
//!
//! A [`Client`] is a plain value. Give it commands with [`Client::submit`], tell it what its connections do, and drain [`Client::poll`] after each:
//! connect, write and close what it says. Times are milliseconds of any clock that does not go back; call [`Client::tick`] at
//! [`Client::next_tick_ms`].
//!
//! ```
//! use quorate::client::{Client, Config, Output};
//!
//! let mut client = Client::new(Config::from_url("redis://10.0.0.1")?);
//! let request = client.submit(&["GET", "greeting"], 0)?;                          // 1. give it commands
//! let mut written = Vec::new();
//! let mut answer = None;
//! loop {
//!     let mut opened = None;
//!     match client.poll() {                                                         // 2. do what it says
//!         Some(Output::Connect { link, .. }) => opened = Some(link),
//!         Some(Output::Send { bytes, .. }) => written.extend_from_slice(bytes),
//!         Some(Output::Done { request: done, reply }) => answer = Some((done, reply.to_string())),
//!         Some(_) => {}
//!         None if answer.is_some() => break,
//!         // Here, in place of a server: it greets, and then answers.
//!         None if written.starts_with(b"*2\r\n$5\r\nHELLO") => {
//!             written.clear();
//!             client.received(1, b"%1\r\n$5\r\nproto\r\n:3\r\n+OK\r\n+OK\r\n", 1)?; // 3. tell it what came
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
//! # What it decides
//!
//! - **The handshake**: `HELLO 3` with the login, the name and the database, in one write. Servers without `HELLO` get RESP2.
//! - **Connections**: callers share one per server, and commands submitted between two drains leave in one write. Blocking commands,
//!   subscriptions and [sessions](Client::session) have their own.
//! - **Lost connections**: reads and unsent commands go over the next one. A write in flight ends with [`Error::Unknown`], since it may have
//!   run. Until the first handshake has succeeded, a failed attempt ends all waiting requests.
//! - **Routing**: only [`Config::servers`] differs between one server, sentinels and a cluster.
//!   [`Discovery`](crate::sentinel::discovery::Discovery) finds the master, and [`Router`](crate::cluster::Router) the node of a key.
//! - **Addresses**: [`Attempts`] orders those of a host name, which the driver resolves.
//! - **Time**: deadlines, silence, health checks, idle connections and the age of cached replies.
//!
//! # The states of a connection
//!
//! ```text
//!                   a request waits
//!   Disconnected ------------------> Resolving      sentinels, or the slot map, name the server
//!        ^                               |
//!        |                               v
//!        +---- closed, timed out --- Connecting     the driver opens a socket
//!        |                               | connected
//!        |                               v
//!        +---- refused, timed out -- Handshaking
//!        |                               | last reply
//!        |                               v
//!        +---- closed, silent, idle -- Ready
//!        |                               | READONLY, a new master, silence behind a write
//!        |                               v
//!        +---- last reply ----------- Draining      sends nothing more
//! ```
//!
//! With one server there is nothing to resolve. With sentinels, discovery connects and shakes hands itself, and hands over a ready socket.

mod addresses;
mod cache;
mod cluster;
mod cluster_pipeline;
mod cluster_scan;
mod config;
mod connection;
mod error;
mod handshake;
mod health;
mod machine;
mod output;
mod pipeline;
mod pool;
mod pubsub;
mod queue;
mod reconnect;
mod replies;
mod requests;
mod retries;
mod scan;
mod scan_progress;
mod sentinel;
mod session;
mod subscriptions;
mod timers;
mod topology;
mod transaction;
mod url;

pub use addresses::Attempts;
pub use config::{Config, Servers};
pub use error::Error;
pub use machine::Client;
pub use output::Output;
pub use pubsub::Channels;
pub use url::UrlError;
