//! What a node tells its driver: outputs, errors and traces.

pub(crate) mod error;
pub(crate) mod output;
pub(crate) mod trace;
