//! Redis replication for one server, and the ledger of acknowledged writes.

pub mod ledger;
pub mod server;
