//! What the client tells its driver and its callers: outputs, errors, events, statistics and telemetry.
//!
//! It imports no other part of the client.

pub(super) mod error;
pub(super) mod events;
pub(super) mod labels;
pub(super) mod output;
pub(super) mod stats;
pub mod telemetry;
