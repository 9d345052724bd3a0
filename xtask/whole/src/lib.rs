//! Test builds include this crate, so that cargo gives every crate the same features as in the wheel and compiles the
//! core only once.
//!
//! Its doctests are the Rust examples of the READMEs and the manual.

#[cfg(doctest)]
#[doc = include_str!("../../../README.md")]
pub mod readme {}

#[cfg(doctest)]
#[doc = include_str!("../../../core/README.md")]
pub mod core {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/core.md")]
pub mod five_jobs {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/reference/guests.md")]
pub mod guests {}

#[cfg(doctest)]
#[doc = include_str!("../../../docs/clients/write-a-client.md")]
pub mod write_a_client {}
