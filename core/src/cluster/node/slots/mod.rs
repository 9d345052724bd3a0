//! The owners of slots, the epochs that order their claims, and the cluster state that follows.

pub(crate) mod cluster_state;
pub(crate) mod epochs;
pub(crate) mod open_slots;
pub(crate) mod ownership;
