//! Quorate for C. `cargo xtask gen` generates `include/quorate.h` from this crate.
//!
//! The crate converts arguments, calls the core and converts the results; it has no protocol logic. Its rules:
//!
//! - Types and functions have their C names, so that the generated header renames nothing. Doc comments are written for
//!   the reader of the header, in C's terms.
//! - Every exported function's body is one call of [`boundary::guard`] or [`boundary::status`], so that no panic
//!   unwinds into C. `tests/c/boundary.sh` checks this.
//! - [`machine`] has the code that all state machine handles share: inputs, errors, queries, cloning and saving.
//! - A handle is a box with a [`handle`] magic number. Values and cursors carry the generation of their decoder.
//! - Data from C is never trusted to hold a valid Rust enum or `bool`: only its integer fields are read.
// The core's enums are `non_exhaustive`, so every match needs a wildcard. This fails the build's lint step as soon as
// one hides a variant that exists.
#![deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]
// A field without a comment inherits the core's in the header. The header generator refuses one that is left with none.
#![allow(missing_docs)]
// The names are C's.
#![allow(non_camel_case_types)]
// The safety conditions are stated once, at the top of the header. A function documents only additional ones.
#![allow(clippy::missing_safety_doc)]
// A build with only some of the features does not use all of the shared helpers.
#![cfg_attr(
    not(all(
        feature = "cluster",
        feature = "sentinel",
        feature = "client",
        feature = "replication",
        feature = "raft",
        feature = "revision",
        feature = "sim"
    )),
    allow(dead_code, unused_imports, unused_macros)
)]

#[cfg(not(panic = "unwind"))]
compile_error!("the panic boundary of the C library needs panic = \"unwind\"");

mod boundary;
pub mod bytes;
#[cfg(feature = "client")]
pub mod client;
#[cfg(feature = "resp")]
pub mod cluster;
pub mod error;
mod handle;
#[cfg(feature = "machines")]
mod json;
mod lifecycle;
#[cfg(feature = "machines")]
mod machine;
#[cfg(feature = "raft")]
pub mod raft;
#[cfg(feature = "replication")]
pub mod replication;
#[cfg(feature = "resp")]
pub mod resp;
#[cfg(feature = "revision")]
pub mod revision;
#[cfg(feature = "sentinel")]
pub mod sentinel;
#[cfg(feature = "sim")]
pub mod sim;
#[cfg(feature = "machines")]
mod text;
#[cfg(feature = "trace")]
pub mod trace;

use core::ffi::c_char;

/// Returns the version of the linked library, such as "0.1.0". The string is static.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_version() -> *const c_char {
    boundary::guard(|| concat!(env!("CARGO_PKG_VERSION"), "\0").as_ptr().cast())
}

/// Returns the version of the linked library as a number, for comparison with QUORATE_VERSION_OF.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_version_number() -> u32 {
    boundary::guard(|| {
        let part = |text: &str| text.parse::<u32>().unwrap_or(0);
        part(env!("CARGO_PKG_VERSION_MAJOR")) << 16
            | part(env!("CARGO_PKG_VERSION_MINOR")) << 8
            | part(env!("CARGO_PKG_VERSION_PATCH"))
    })
}
