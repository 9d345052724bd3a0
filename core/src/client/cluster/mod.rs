//! The client's side of Redis Cluster: it feeds the [`Router`](crate::cluster::Router), fetches the slot map, and keeps
//! pipelines in order. The rules for redirects are the router's, in `crate::cluster::routing`.
//!
//! It may import `connections`, and what that may.

mod pipeline_order;
mod routed;
pub(super) mod slot_map_refresh;
pub(super) mod state;
pub(super) mod waits;
