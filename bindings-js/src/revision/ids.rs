//! Snowflake IDs, and the worker that generates them.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::revision::client::{IdError, Snowflake, SnowflakeConfig, Worker};
use wasm_bindgen::prelude::*;

use super::client::RawClient;
use super::{read_encoded, write_encoded};
use crate::error::{self, Report};

#[wasm_bindgen]
pub fn worker_of(len: usize) -> Option<RawClient> {
    let (name, ttl_s, config): (Vec<u8>, i64, SnowflakeConfig) = read_encoded(len)?;
    let client = or_report(Worker::new(&name, ttl_s, config))?.into();
    Some(RawClient { client })
}

#[wasm_bindgen]
pub struct RawSnowflake {
    ids: Snowflake,
}

#[wasm_bindgen]
pub fn snowflake_of(len: usize) -> Option<RawSnowflake> {
    let (worker, after_ms, config) = read_encoded(len)?;
    or_report(Snowflake::new(config, worker, after_ms)).map(|ids| RawSnowflake { ids })
}

#[wasm_bindgen]
impl RawSnowflake {
    pub fn next_id(&mut self, unix_ms: f64) -> Option<u64> {
        or_report(self.ids.next_id(unix_ms as u64))
    }

    pub fn last_ms(&self) -> f64 {
        self.ids.last_ms() as f64
    }

    pub fn parts(&self, id: u64) {
        write_encoded(&self.ids.parts(id));
    }
}

#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
pub(super) fn or_report<T>(result: Result<T, IdError>) -> Option<T> {
    let report = |failed: IdError| Report {
        code: failed.code(),
        message: failed.to_string(),
        details: match failed {
            IdError::Wait(wait_ms) => format!("{{\"waitMs\":{wait_ms}}}"),
            _ => String::new(),
        },
        ..Report::default()
    };
    result.map_err(|failed| error::report(report(failed))).ok()
}
