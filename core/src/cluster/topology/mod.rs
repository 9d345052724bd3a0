//! Parses the replies to `CLUSTER SLOTS`, `SHARDS` and `NODES` into a [`SlotMap`](super::SlotMap).

mod error;
mod nodes;
mod reply;
mod value;

pub use error::TopologyError;
pub use value::Reply;
