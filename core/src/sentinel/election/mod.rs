//! The election of the sentinel that leads a failover.

pub(crate) mod epoch;
pub(crate) mod quorum;
pub(crate) mod voting;
