//! The WebAssembly modules under the npm package `quorate`: one for each feature, built from the same sources.
//!
//! Each is a raw door, made to be crossed rarely: numbers in, numbers out, and everything else through memory. The names and types
//! that users see are in `ts/`, whose folders are the core's too.
//!
//! - Bytes come in through [`exchange::inbox`] or a decoder's own tail; bytes go out through [`exchange::outbox`].
//! - A decoder reports where its tape lies in a few words of its own; the other side reads the tape in place.
//! - What failed is a status; why is in [`error`], fetched only then.
// The core's enums are `non_exhaustive`, so every match needs a wildcard. This fails the build's lint step as soon as
// one hides a variant that exists.
#![deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]
#![deny(unsafe_code)]

#[cfg(feature = "client")]
pub mod client;
#[cfg(any(feature = "resp", feature = "cluster", feature = "node"))]
pub mod cluster;
pub mod error;
pub mod exchange;
#[cfg(feature = "gateway")]
pub mod gateway;
#[cfg(any(
    feature = "raft",
    feature = "revision",
    feature = "sentinel",
    feature = "cluster",
    feature = "node",
    feature = "client",
    feature = "sim-raft"
))]
mod json;
#[cfg(any(feature = "revision", feature = "sentinel", feature = "cluster", feature = "node"))]
mod macros;
#[cfg(any(
    feature = "revision",
    feature = "sentinel",
    feature = "cluster",
    feature = "node",
    feature = "client"
))]
mod parts;
#[cfg(feature = "raft")]
pub mod raft;
#[cfg(feature = "sentinel")]
pub mod replication;
#[cfg(feature = "resp")]
pub mod resp;
#[cfg(feature = "revision")]
pub mod revision;
#[cfg(any(
    feature = "revision",
    feature = "sentinel",
    feature = "cluster",
    feature = "node",
    feature = "gateway"
))]
mod saved;
#[cfg(feature = "sentinel")]
pub mod sentinel;
#[cfg(feature = "sim-raft")]
pub mod sim;
#[cfg(any(feature = "cluster", feature = "client"))]
mod wire;
