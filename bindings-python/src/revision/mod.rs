//! `quorate.revision`: etcd's multi-version store, its gateway and its client recipes.

pub(crate) mod client;
pub(crate) mod cluster;
pub(crate) mod gateway;
pub(crate) mod ids;
pub(crate) mod layers;
pub(crate) mod message;
pub(crate) mod pools;
pub(crate) mod store;
