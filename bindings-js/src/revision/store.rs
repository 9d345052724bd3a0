//! The store.
#![allow(missing_docs, reason = "each does what the core's method of its name does")]

use quorate::revision::{Config, Error, LeaseGrantRequest, Request, Store, WatchCreateRequest};
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;

use super::{given, leave};
use crate::error::{self, Report};
use crate::macros::state_methods;
use crate::parts::Arguments;
use crate::{exchange, saved};

/// A store.
#[wasm_bindgen]
pub struct RawStore {
    pub(super) store: Store,
}

/// Makes a store of the settings in the inbox.
#[wasm_bindgen]
pub fn store_of(len: usize) -> Option<RawStore> {
    let config: Config = given(len)?;
    Some(RawStore {
        store: Store::new(config),
    })
}

/// Makes a store of the state in the inbox.
#[wasm_bindgen]
pub fn store_from_state(len: usize) -> Option<RawStore> {
    let store = saved::read(len)?;
    Some(RawStore { store })
}

/// Leaves the range end for all keys that begin with what is in the inbox.
#[wasm_bindgen]
pub fn prefix_end(len: usize) {
    exchange::leave(exchange::read(len, quorate::revision::prefix_end));
}

/// What etcd says when it refuses, with the number that gRPC has for it.
pub(super) fn report(error: Error) {
    error::report(Report {
        code: error.code(),
        message: error.to_string(),
        details: format!("{{\"grpcCode\":{}}}", error.grpc_code()),
        ..Report::default()
    });
}

/// Leaves an answer, or reports why there is none. Says which.
fn answered(answer: Result<impl Serialize, Error>) -> bool {
    match answer {
        Ok(response) => leave(&response),
        Err(error) => {
            report(error);
            return false;
        }
    }
    true
}

/// Calls say whether they were refused; why is reported. Streams and times are exact up to 2^53.
#[wasm_bindgen]
impl RawStore {
    pub fn next_lease_checkpoint(&mut self, now: f64) {
        leave(&self.store.next_lease_checkpoint(now as u64));
    }

    pub fn checkpoint_lease(&mut self, id: i64, remaining_s: f64) {
        self.store.checkpoint_lease(id, remaining_s as i64);
    }

    /// The inbox is a request; leaves its answer.
    pub fn apply(&mut self, len: usize, now: f64) -> bool {
        let request = given::<Request>(len);
        request.is_some_and(|request| answered(self.store.apply(&request, now as u64)))
    }

    /// The inbox is a `LeaseGrantRequest` to this store alone; leaves its answer.
    pub fn lease_grant(&mut self, len: usize, now: f64) -> bool {
        let request = given::<LeaseGrantRequest>(len);
        request.is_some_and(|request| answered(self.store.lease_grant(&request, now as u64)))
    }

    /// The inbox is a path and a body. Leaves the answer's body, and gives its status.
    pub fn serve(&mut self, len: usize, now: f64) -> u16 {
        let served = Arguments::read(len, |arguments| {
            let path = arguments.text();
            self.store.serve(path, arguments.next().unwrap_or_default(), now as u64)
        });
        exchange::leave(served.body.into_bytes());
        served.status
    }

    /// The inbox is a body.
    pub fn serve_watch(&mut self, stream: f64, len: usize) -> bool {
        let taken = exchange::read(len, |body| self.store.serve_watch(stream as u64, body));
        taken
            .map_err(|failed| error::report_plain(failed.code(), &failed))
            .is_ok()
    }

    /// The inbox is a `WatchCreateRequest`.
    pub fn watch(&mut self, stream: f64, len: usize) -> bool {
        let request = given::<WatchCreateRequest>(len);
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

    /// Leaves the next `max` outputs.
    pub fn drain(&mut self, max: usize) {
        let outputs: Vec<_> = std::iter::from_fn(|| self.store.poll())
            .filter(has_codec)
            .take(max)
            .collect();
        leave(&outputs);
    }

    pub fn tick(&mut self, now: f64) {
        self.store.tick(now as u64);
    }

    /// Not a number for nothing.
    pub fn next_tick_ms(&self) -> f64 {
        self.store.next_tick_ms().map_or(f64::NAN, |at| at as f64)
    }

    pub fn set_primary(&mut self, primary: bool, extra_ms: f64, now: f64) {
        self.store.set_primary(primary, extra_ms as u64, now as u64);
    }

    pub fn set_term(&mut self, term: f64) {
        self.store.set_term(term as u64);
    }

    // ---- questions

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

    // ---- as a whole

    pub fn snapshot(&self) {
        exchange::leave(self.store.snapshot());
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
