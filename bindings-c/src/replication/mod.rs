//! Redis replication: the primary and replica roles, and a ledger that tracks lost writes.

pub mod config;
pub mod history;
pub mod ledger;
pub mod output;
pub mod queries;
pub mod server;
