//! Membership changes (§4 of the dissertation), and the quorums of a configuration.

pub(crate) mod changes;
pub(crate) mod configuration;
pub(crate) mod group_id;
pub mod quorum;
pub(crate) mod unapplied_changes;
