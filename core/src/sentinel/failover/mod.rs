//! A failover, from the choice of a replica to the switch of the master.

pub(crate) mod coordinated;
pub(crate) mod lost_data;
pub(crate) mod misconfigured_replicas;
pub(crate) mod replica_selection;
pub(crate) mod simulated_failures;
pub(crate) mod stages;
pub(crate) mod state;
