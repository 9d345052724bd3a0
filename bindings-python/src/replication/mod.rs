//! `quorate.replication`: Redis replication, and a ledger of lost writes.

pub(crate) mod ledger;
mod output;
pub(crate) mod server;

/// The Python module that defines the value classes.
const MODULE: &str = "quorate._records.replication";
