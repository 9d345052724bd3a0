//! The deprecated plans, which are lists of steps. Only released programs and the simulator's old rules use them;
//! [`operation`](crate::cluster::operation) does not.

pub(super) mod create;
pub(super) mod databases;
pub(super) mod fix;
pub(super) mod migrate;
pub(super) mod moves;
pub(super) mod reshard;
pub(super) mod step;
pub(super) mod survey;
