//! The base of every world: time, randomness, settings, errors, the network and its events.
//!
//! It imports no other folder, only the file `kinds.rs`.

pub(crate) mod config;
pub(crate) mod contents;
pub(crate) mod error;
pub(crate) mod event;
pub(crate) mod hash;
pub(crate) mod message_kind;
pub(crate) mod network;
pub(crate) mod random;
pub(crate) mod sentence;
pub(crate) mod sequence_map;
pub(crate) mod settings;
pub(crate) mod sorted;
pub(crate) mod time;
