//! Parses the replies to `CLUSTER SLOTS`, `SHARDS` and `NODES` into a [`SlotMap`](super::SlotMap).

mod answer;
mod error;
mod nodes;
mod reply;

pub use answer::Reply;
pub use error::TopologyError;
