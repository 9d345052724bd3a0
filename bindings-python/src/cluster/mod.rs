//! `quorate.cluster`: hash slots, the slot map, commands and their routing.

pub(crate) mod bus;
pub(crate) mod command;
mod error;
pub(crate) mod map;
pub(crate) mod node;
pub(crate) mod operation;
pub(crate) mod plan;
pub(crate) mod planning;
pub(crate) mod pubsub;
mod records;
pub(crate) mod router;
pub(crate) mod serve;
pub(crate) mod slots;

pub(crate) use records::address;
