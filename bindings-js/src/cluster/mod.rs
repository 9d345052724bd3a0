//! Redis Cluster. The feature `resp` has only slot hashing; `cluster` adds the slot map, plans, the router and
//! administration; `node` has the cluster node.

#[cfg(feature = "cluster")]
pub mod command;
#[cfg(feature = "cluster")]
mod error;
#[cfg(feature = "cluster")]
pub mod map;
#[cfg(feature = "node")]
pub mod node;
#[cfg(feature = "cluster")]
pub mod operation;
#[cfg(feature = "cluster")]
pub mod planning;
#[cfg(feature = "cluster")]
pub mod redirect;
#[cfg(feature = "cluster")]
pub mod routing;
#[cfg(any(feature = "resp", feature = "cluster"))]
pub mod slots;
