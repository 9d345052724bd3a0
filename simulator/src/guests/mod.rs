//! Guests: external programs that connect to a world. Their bytes are translated to and from simulated messages, and
//! their requests are recorded. The engine owns this state, so a checkpoint contains it.
//!
//! It may import `base`, `scene` and the kinds of world. The methods that a listener calls are in `world::serving`.

pub(crate) mod activities;
pub(crate) mod addresses;
mod configure;
pub(crate) mod connections;
mod etcd;
pub(crate) mod incident_steps;
pub(crate) mod journal;
mod master_name;
mod redis;
mod redis_usage;
mod request_filter;
pub(crate) mod schedule;
pub(crate) mod secrets;
mod sockets;
pub(crate) mod system;
pub(crate) mod targets;
