//! `quorate.revision`: etcd's history of every key, and what its clients do.

pub(crate) mod client;
pub(crate) mod gateway;
pub(crate) mod ids;
pub(crate) mod layers;
pub(crate) mod message;
pub(crate) mod store;
