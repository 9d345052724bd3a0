//! The WebAssembly modules of the npm package `quorate`: one for each feature, built from the same sources.
//!
//! The exports are a low-level interface, designed for few calls: arguments and results are numbers, and everything
//! else passes through linear memory. The public API is the TypeScript wrapper in `ts/`, whose folders mirror the
//! core's.
//!
//! - JavaScript writes input to the [inbox](exchange::inbox) and passes its length as `len`, or writes directly to a
//!   decoder's buffer. It reads output from the [outbox](exchange::outbox).
//! - A decoder publishes the address of its token tape in a small array, and JavaScript reads the tape in place.
//! - A call signals failure in its return value, and reports the details to [`error`]. JavaScript fetches them only
//!   after a failure.
// The core's enums are `non_exhaustive`, so every match needs a wildcard. This fails the build's lint step as soon as
// one hides a variant that exists.
#![deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]
#![deny(unsafe_code)]

#[cfg(any(feature = "resp", feature = "client"))]
mod ascii;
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
    feature = "sim-raft",
    feature = "trace"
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
mod marshal;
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
#[cfg(feature = "sim")]
pub mod testing;
#[cfg(feature = "trace")]
pub mod trace;
#[cfg(any(feature = "cluster", feature = "client"))]
mod wire;
