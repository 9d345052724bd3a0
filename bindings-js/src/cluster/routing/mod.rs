//! Command routing and reply handling.

pub mod plan;
pub mod pubsub;
pub mod router;
pub mod serve;
