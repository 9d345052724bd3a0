//! Snapshots (§7 of the paper).

pub(crate) mod install;
pub(crate) mod request;
pub(crate) mod superseded_entries;
