//! The high-availability logic of Redis and etcd, as plain values that do no IO.
//!
//! Quorate opens no socket, reads no clock and keeps no file: bytes and events go in, bytes and decisions come out. It is
//! `no_std` with `alloc`, so that the compiler checks this, and the same config and inputs give the same outputs on every
//! platform.
//!
//! ```
//! # #[cfg(feature = "resp")] {
//! use quorate::{cluster, resp};
//!
//! let mut request = Vec::new();
//! resp::encode_command(&[b"GET", b"foo"], &mut request);    // write these bytes
//! assert_eq!(cluster::key_slot(b"foo"), 12182);             // to the node that has this slot
//!
//! let mut decoder = resp::Decoder::default();
//! decoder.feed(b"$3\r\nbar\r\n");                           // feed what the socket gives
//! while let Some(reply) = decoder.poll()? {
//!     assert_eq!(reply.as_bytes(), Some(&b"bar"[..]));
//! }
//! # }
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! | module | what it is |
//! |---|---|
//! | [`resp`] | the wire of Redis: replies and requests, RESP2 and RESP3 |
//! | [`cluster`] | Redis Cluster: slots, who serves them, routing, planning, and the node |
//! | [`client`] | a client of a server, without its sockets |
//! | [`raft`] | a member of a Raft group |
//! | [`replication`] | what a Redis server owes its replicas and its primary, and what is lost |
//! | [`revision`] | etcd's history of every key |
//! | [`sentinel`] | the monitor of Redis masters and replicas, its votes and failovers |
//! | [`text`] | the lines of files and pasted answers, without what editors and terminals add |
//! | `saved` | machines as bytes, the same in every language (feature `serde`) |
//!
//! # Features
//! - `resp`, `client`, `cluster`, `sentinel`, `replication`, `raft`, `revision`: the module of that name. All are on by default; with `resp` come also the
//!   slots of [`cluster`].
//! - `serde`: `Serialize` and `Deserialize` on values, limits, errors and machine states.
//! - `gateway`: requests, answers and news of etcd as the JSON of its gateway.
//! - `codec`: replies and commands as frames of tokio-util, which needs the standard library.
//! - `broken-rules`: rules of Raft can be broken, so that tests see what each is good for. Never in what is shipped.
#![no_std]
// Says at each item which feature it needs.
#![cfg_attr(docsrs, feature(doc_cfg))]
#![deny(unsafe_code)]
// What modules share is more than each of them needs.
#![cfg_attr(
    not(all(
        feature = "cluster",
        feature = "replication",
        feature = "sentinel",
        feature = "raft",
        feature = "revision"
    )),
    allow(dead_code)
)]

extern crate alloc;
#[cfg(feature = "codec")]
extern crate std;

mod added;
#[cfg(feature = "client")]
pub mod client;
#[cfg(feature = "resp")]
pub mod cluster;
mod hash;
#[cfg(feature = "resp")]
mod host;
#[cfg(feature = "raft")]
pub mod raft;
mod random;
#[cfg(feature = "replication")]
pub mod replication;
#[cfg(feature = "resp")]
pub mod resp;
#[cfg(feature = "revision")]
pub mod revision;
#[cfg(feature = "serde")]
pub mod saved;
#[cfg(any(feature = "sentinel", feature = "replication"))]
mod secrets;
#[cfg(feature = "sentinel")]
pub mod sentinel;
pub mod text;
