//! etcd's multi-version store and its client recipes.

pub mod client;
pub mod cluster;
pub mod ids;
pub mod layers;
pub mod store;

use quorate::saved;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::{error, exchange};

/// Writes a value to the outbox, in the compact encoding that `ts/revision/codec.ts` reads.
fn write_encoded(data: &impl Serialize) {
    exchange::set_outbox(saved::encode(data));
}

/// Decodes a value from the inbox, or reports the error. The wrapper has already validated it.
fn read_encoded<T: DeserializeOwned>(len: usize) -> Option<T> {
    exchange::read(len, saved::decode)
        .map_err(|failed| error::report_plain(failed.code(), &failed))
        .ok()
}
