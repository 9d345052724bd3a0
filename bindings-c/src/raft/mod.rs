//! Raft consensus, compatible with etcd-io/raft. File and type names follow the core's.

pub mod config;
pub mod error;
pub mod membership;
pub mod message;
pub mod node;
pub mod output;
pub mod ready;
mod shared;
pub mod status;
pub mod trace;
mod views;
pub mod wire;
