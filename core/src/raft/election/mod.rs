//! Leader election (§5.2 of the paper; §3.10 and §9.6 of the dissertation).

pub(crate) mod leader_transfer;
pub(crate) mod voting;
