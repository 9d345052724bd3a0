//! `SCAN` and its variants, across restarts, failovers and slot migrations.

pub(crate) mod cluster;
mod covered_slots;
pub(crate) mod server;
