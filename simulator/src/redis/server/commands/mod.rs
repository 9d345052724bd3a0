//! Dispatches commands, and implements those that concern the server itself. The commands on keys are in `keyspace`.

pub(super) mod admin;
pub(super) mod catalog;
mod cluster;
mod command_info;
pub(super) mod errors;
mod guests;
mod info;
pub(super) mod operator;
mod simulated;
mod stats;
