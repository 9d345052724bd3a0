//! The cluster bus: links, pings with their gossip, and failure detection.

pub(crate) mod failure_detection;
pub(crate) mod links;
pub(crate) mod ping;
pub(crate) mod receive;
