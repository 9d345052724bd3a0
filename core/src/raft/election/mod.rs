//! Leader election (§5.2 of the paper; §3.10 and §9.6 of the dissertation).

pub(crate) mod check_quorum;
pub(crate) mod leader_transfer;
pub(crate) mod timeouts;
pub(crate) mod voting;
