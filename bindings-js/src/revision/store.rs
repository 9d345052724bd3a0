//! The multi-version key-value store.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::revision::{Config, Error, LeaseGrantRequest, Request, Store, WatchCreateRequest};
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;

use super::{read_encoded, write_encoded};
use crate::error::{self, Report};
use crate::macros::state_methods;
use crate::marshal::Arguments;
use crate::{exchange, saved};

/// A store.
#[wasm_bindgen]
pub struct RawStore {
    pub(super) store: Store,
}

/// Creates a store from the settings in the inbox.
#[wasm_bindgen]
pub fn store_of(len: usize) -> Option<RawStore> {
    let config: Config = read_encoded(len)?;
    Some(RawStore {
        store: Store::new(config),
    })
}

/// Restores a store from the state in the inbox.
#[wasm_bindgen]
pub fn store_from_state(len: usize) -> Option<RawStore> {
    let store = saved::read(len)?;
    Some(RawStore { store })
}

/// Writes to the outbox the range end that covers all keys with the prefix in the inbox.
#[wasm_bindgen]
pub fn prefix_end(len: usize) {
    exchange::set_outbox(exchange::read(len, quorate::revision::prefix_end));
}

/// Reports an etcd error with its gRPC status code.
pub(super) fn report(error: Error) {
    error::report(Report {
        code: error.code(),
        message: error.to_string(),
        details: format!("{{\"grpcCode\":{}}}", error.grpc_code()),
        ..Report::default()
    });
}

/// Writes the response to the outbox and returns true, or reports the error and returns false.
fn write_response(answer: Result<impl Serialize, Error>) -> bool {
    match answer {
        Ok(response) => write_encoded(&response),
        Err(error) => {
            report(error);
            return false;
        }
    }
    true
}

/// A call that fails returns false and reports the error. Stream IDs and times are exact up to 2^53.
#[wasm_bindgen]
impl RawStore {
    pub fn next_lease_checkpoint(&mut self, now: f64) {
        write_encoded(&self.store.next_lease_checkpoint(now as u64));
    }

    pub fn checkpoint_lease(&mut self, id: i64, remaining_s: f64) {
        self.store.checkpoint_lease(id, remaining_s as i64);
    }

    /// The inbox holds a request. Writes the response to the outbox.
    pub fn apply(&mut self, len: usize, now: f64) -> bool {
        let request = read_encoded::<Request>(len);
        request.is_some_and(|request| write_response(self.store.apply(&request, now as u64)))
    }

    /// The inbox holds a `LeaseGrantRequest` for an unreplicated store. Writes the response to the outbox.
    pub fn lease_grant(&mut self, len: usize, now: f64) -> bool {
        let request = read_encoded::<LeaseGrantRequest>(len);
        request.is_some_and(|request| write_response(self.store.lease_grant(&request, now as u64)))
    }

    /// The inbox holds a path and a request body. Writes the response body to the outbox, and returns the HTTP status.
    pub fn serve(&mut self, len: usize, now: f64) -> u16 {
        let served = Arguments::read(len, |arguments| {
            let path = arguments.text();
            self.store.serve(path, arguments.next().unwrap_or_default(), now as u64)
        });
        exchange::set_outbox(served.body.into_bytes());
        served.status
    }

    /// The inbox holds a request body.
    pub fn serve_watch(&mut self, stream: f64, len: usize) -> bool {
        let result = exchange::read(len, |body| self.store.serve_watch(stream as u64, body));
        result
            .map_err(|failed| error::report_plain(failed.code(), &failed))
            .is_ok()
    }

    /// The inbox holds a `WatchCreateRequest`.
    pub fn watch(&mut self, stream: f64, len: usize) -> bool {
        let request = read_encoded::<WatchCreateRequest>(len);
        request
            .map(|request| self.store.watch(stream as u64, &request))
            .is_some()
    }

    pub fn cancel_watch(&mut self, stream: f64, watch_id: i64) -> bool {
        self.store.cancel_watch(stream as u64, watch_id)
    }

    pub fn request_progress(&mut self, stream: f64) {
        self.store.request_progress(stream as u64);
    }

    pub fn pause_stream(&mut self, stream: f64) {
        self.store.pause_stream(stream as u64);
    }

    pub fn resume_stream(&mut self, stream: f64) {
        self.store.resume_stream(stream as u64);
    }

    pub fn close_stream(&mut self, stream: f64) {
        self.store.close_stream(stream as u64);
    }

    /// Writes up to `max` outputs to the outbox.
    pub fn drain(&mut self, max: usize) {
        let outputs: Vec<_> = std::iter::from_fn(|| self.store.poll())
            .filter(has_codec)
            .take(max)
            .collect();
        write_encoded(&outputs);
    }

    pub fn tick(&mut self, now: f64) {
        self.store.tick(now as u64);
    }

    /// Returns NaN if no tick is needed.
    pub fn next_tick_ms(&self) -> f64 {
        self.store.next_tick_ms().map_or(f64::NAN, |at| at as f64)
    }

    pub fn set_primary(&mut self, primary: bool, extra_ms: f64, now: f64) {
        self.store.set_primary(primary, extra_ms as u64, now as u64);
    }

    pub fn set_term(&mut self, term: f64) {
        self.store.set_term(term as u64);
    }

    // ---- queries

    pub fn revision(&self) -> f64 {
        self.store.revision() as f64
    }

    pub fn compact_revision(&self) -> f64 {
        self.store.compact_revision() as f64
    }

    pub fn versions(&self) -> usize {
        self.store.size().0
    }

    pub fn keys(&self) -> usize {
        self.store.size().1
    }

    // ---- snapshots

    pub fn snapshot(&self) {
        exchange::set_outbox(self.store.snapshot());
    }

    pub fn restore(&mut self, len: usize) -> bool {
        exchange::read(len, |snapshot| self.store.restore(snapshot))
            .map_err(|failed| error::report_plain(failed.code(), &failed))
            .is_ok()
    }
}

state_methods!(RawStore, store);

/// Returns whether the TypeScript codec can read this output.
fn has_codec(output: &quorate::revision::Output) -> bool {
    use quorate::revision::Output;

    #[expect(
        clippy::match_like_matches_macro,
        reason = "`matches!` would hide a new variant from the wildcard lint"
    )]
    match output {
        Output::News { .. } | Output::LeaseEnded { .. } => true,
        _ => false,
    }
}
