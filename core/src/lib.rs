//! The high-availability logic of Redis and etcd, as plain values that do no IO.
//!
//! Quorate opens no socket, reads no clock and keeps no file: bytes and events go in, bytes and decisions come out. It
//! is `no_std` with `alloc`, so that the compiler checks this, and the same config and inputs give the same outputs on
//! every platform.
//!
//! ```
//! # #[cfg(feature = "resp")] {
//! use quorate::{cluster, resp};
//!
//! let mut request = Vec::new();
//! resp::try_encode_command(&["GET", "foo"], &mut request)?; // write these bytes
//! assert_eq!(cluster::key_slot(b"foo"), 12182);             // to the node that serves this slot
//!
//! let mut decoder = resp::Decoder::default();
//! decoder.feed(b"$3\r\nbar\r\n");                           // feed the received bytes
//! while let Some(reply) = decoder.poll()? {
//!     assert_eq!(reply.as_bytes(), Some(&b"bar"[..]));
//! }
//! # }
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! | Module | Contents |
//! |---|---|
//! | [`resp`] | The Redis protocol: encoding and decoding of RESP2 and RESP3 |
//! | [`cluster`] | Redis Cluster: hash slots, slot maps, routing, resharding plans, and the cluster node |
//! | [`client`] | A Redis client for a standalone server, Sentinel or a cluster |
//! | [`raft`] | A member of a Raft group |
//! | [`replication`] | Redis replication between a primary and its replicas, and tracking of lost writes |
//! | [`revision`] | etcd's multi-version key-value store |
//! | [`sentinel`] | Redis Sentinel: monitoring, leader election and failover |
//! | [`text`] | Line splitting and decoding for configuration files and pasted server output |
//! | `saved` | Saving and restoring machines, in a format shared by all languages (feature `serde`) |
//!
//! # Features
//! - `resp`, `client`, `cluster`, `sentinel`, `replication`, `raft`, `revision`: the module of that name. All are
//!   enabled by default. `resp` also enables the hash slot functions of [`cluster`].
//! - `serde`: `Serialize` and `Deserialize` on values, limits, errors and machine states. Most
//!   machines need it for `state_hash` too.
//! - `gateway`: etcd's requests, responses and watch events in the JSON format of its gRPC gateway.
//! - `grpc`: etcd's gRPC messages, for its client and its server.
//! - `codec`: tokio-util codecs for replies and commands. Requires the standard library.
//! - `broken-rules`: lets tests disable individual Raft rules, to show why each is needed. Never enable it in
//!   production.
#![no_std]
// Labels each item in the docs with the feature that it needs.
#![cfg_attr(docsrs, feature(doc_cfg))]
#![deny(unsafe_code)]
// With only some features enabled, parts of the shared code are unused.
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
#[cfg(feature = "cluster")]
mod command;
#[cfg(feature = "revision")]
mod etcd;
#[doc(hidden)]
pub mod hash;
#[cfg(feature = "resp")]
mod host;
#[cfg(any(feature = "client", feature = "revision"))]
mod level;
#[cfg(any(feature = "cluster", feature = "sentinel"))]
mod parts;
#[cfg(feature = "raft")]
pub mod raft;
mod random;
#[cfg(feature = "replication")]
pub mod replication;
#[cfg(feature = "resp")]
pub mod resp;
#[cfg(any(feature = "cluster", feature = "sentinel"))]
mod restart;
#[cfg(feature = "revision")]
pub mod revision;
#[cfg(feature = "serde")]
pub mod saved;
#[allow(unused_macros, unused_imports, reason = "each feature uses some of them")]
mod secrets;
#[cfg(feature = "sentinel")]
pub mod sentinel;
pub mod text;
