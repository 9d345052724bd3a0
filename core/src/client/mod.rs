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
//! - **The greeting**: `HELLO 3` with the login, the name and the database in one write; servers and proxies that do not know it are greeted in RESP2.
//! - **One connection for all**: what is submitted between two drains leaves in one write. Commands that wait for others, as `BLPOP`, get a
//!   connection of their own; so do subscriptions, and each [session](Client::session), in which a caller can `WATCH`.
//! - **What breaks**: reading commands are sent again; a command that writes, and was on its way, ends with [`Error::Unknown`], for it may have been
//!   carried out. What was not on its way yet waits for the next connection. Before the first connection stands, an attempt that fails ends all
//!   that waits.
//! - **Where to**: the same program runs over one server, over sentinels and over a cluster; only [`Config::servers`] differs. Who looks for a master is
//!   [`Discovery`](crate::sentinel::discovery::Discovery), and who finds the node of a key is [`Router`](crate::cluster::Router).
//! - **Time**: each command has a deadline, and so has each attempt to connect. A connection that owes a reply and brings nothing is given up.

mod asking;
mod cache;
mod config;
mod error;
mod greeting;
mod line;
mod losing;
mod machine;
mod nodes;
mod output;
mod pubsub;
mod reading;
mod retries;
mod search;
mod session;
mod shards;
mod url;

pub use config::{Config, Servers};
pub use error::Error;
pub use machine::Client;
pub use output::Output;
pub use pubsub::Channels;
pub use url::UrlError;
