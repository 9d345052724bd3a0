//! Replacing a master: elections, votes, manual failovers and replica migration.

pub(crate) mod election;
pub(crate) mod manual;
pub(crate) mod rank;
pub(crate) mod replica_migration;
pub(crate) mod voting;
