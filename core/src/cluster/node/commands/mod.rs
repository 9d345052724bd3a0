//! The `CLUSTER` command.

pub(crate) mod dispatch;
pub(crate) mod setslot;
pub(crate) mod topology;
