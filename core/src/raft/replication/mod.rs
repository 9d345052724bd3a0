//! Log replication (§5.3 of the paper).

pub(crate) mod append;
pub(crate) mod commit;
pub(crate) mod entry_context;
pub(crate) mod heartbeat;
pub(crate) mod log;
pub(crate) mod progress;
pub(crate) mod proposals;
