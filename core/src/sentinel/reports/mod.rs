//! What a sentinel tells its driver: outputs, events, errors, traces and its status.

pub(crate) mod error;
pub(crate) mod events;
pub(crate) mod output;
pub(crate) mod status;
pub(crate) mod trace;
