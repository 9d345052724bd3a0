//! Guests: external programs that connect to a world. Their bytes are translated to and from simulated messages.

pub(crate) mod action;
#[cfg(feature = "all-kinds")]
mod addresses;
#[cfg(feature = "all-kinds")]
pub(crate) mod configure;
#[cfg(feature = "all-kinds")]
pub(crate) mod connections;
#[cfg(feature = "all-kinds")]
pub(crate) mod drill;
#[cfg(feature = "all-kinds")]
pub(crate) mod drill_start;
#[cfg(feature = "all-kinds")]
mod etcd;
#[cfg(feature = "all-kinds")]
pub(crate) mod failover;
#[cfg(feature = "all-kinds")]
pub(crate) mod faults;
#[cfg(feature = "all-kinds")]
mod incident;
#[cfg(feature = "all-kinds")]
mod incident_steps;
#[cfg(feature = "all-kinds")]
pub(crate) mod journal;
#[cfg(feature = "all-kinds")]
mod master_name;
#[cfg(feature = "all-kinds")]
pub(crate) mod memory;
#[cfg(feature = "all-kinds")]
pub(crate) mod plans;
#[cfg(feature = "all-kinds")]
mod recovery;
#[cfg(feature = "all-kinds")]
mod redis;
#[cfg(feature = "all-kinds")]
mod report;
#[cfg(feature = "all-kinds")]
pub(crate) mod schedule;
#[cfg(feature = "all-kinds")]
pub(crate) mod search;
#[cfg(feature = "all-kinds")]
pub(crate) mod setting;
#[cfg(feature = "all-kinds")]
pub(crate) mod socket_faults;
#[cfg(feature = "all-kinds")]
mod sockets;
#[cfg(feature = "all-kinds")]
pub(crate) mod system;
#[cfg(feature = "all-kinds")]
pub(crate) mod targets;
#[cfg(feature = "all-kinds")]
mod world;
