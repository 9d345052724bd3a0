//! Log replication (§5.3 of the paper).

pub(crate) mod append;
pub(crate) mod entry_context;
pub(crate) mod log;
pub(crate) mod progress;
