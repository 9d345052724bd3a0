//! etcd's history of every key, and what its clients do.

pub mod client;
pub mod ids;
pub mod layers;
pub mod store;

use quorate::saved;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::{error, exchange};

/// Leaves plain data, as `ts/revision/codec.ts` reads it.
fn leave(data: &impl Serialize) {
    exchange::leave(saved::encode(data));
}

/// What the facade wrote, which it has checked.
fn given<T: DeserializeOwned>(len: usize) -> Option<T> {
    exchange::read(len, saved::decode)
        .map_err(|failed| error::report_plain(failed.code(), &failed))
        .ok()
}
