//! The ledger, which tracks whether acknowledged writes are replicated, at risk or lost.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::replication::{History, HistoryCause, Ledger};
use wasm_bindgen::prelude::wasm_bindgen;

use super::server::{id, write_json};
use crate::macros::state_methods;
use crate::marshal::Arguments;
use crate::{error, saved};

/// A ledger.
#[wasm_bindgen]
#[derive(Default)]
pub struct RawLedger {
    ledger: Ledger,
}

/// Restores a ledger from the state in the inbox.
#[wasm_bindgen]
pub fn ledger_from_state(len: usize) -> Option<RawLedger> {
    let ledger = saved::read(len)?;
    Some(RawLedger { ledger })
}

/// A call that fails returns false and reports the error. IDs, offsets and times are exact up to 2^53.
#[wasm_bindgen]
impl RawLedger {
    #[wasm_bindgen(constructor)]
    pub fn new() -> Self {
        Self::default()
    }

    /// The inbox holds the replication ID.
    pub fn acknowledged(&mut self, len: usize, write: f64, server: f64, offset: f64, at: f64) -> bool {
        let Some(id) = Arguments::read(len, |arguments| id(arguments.text())) else {
            return false;
        };
        let [write, server, offset, at] = [write, server, offset, at].map(|each| each as u64);
        let result = self.ledger.acknowledged(write, server, id, offset, at);
        result
            .map_err(|error| error::report_plain(error.code(), &error))
            .is_ok()
    }

    /// The inbox holds the history as JSON, then the cause if its replication ID changed.
    pub fn at(&mut self, len: usize, server: f64, at: f64) -> bool {
        let Some((history, cause)) = Arguments::read(len, |arguments| {
            // The wrapper has validated everything except the IDs.
            let history = serde_json::from_str(arguments.text());
            let history: History = history
                .map_err(|error: serde_json::Error| error::report_plain("invalid_replication_id", &error))
                .ok()?;
            Some((history, arguments.text().to_owned()))
        }) else {
            return false;
        };
        let cause = match &*cause {
            "promoted" => HistoryCause::Promoted,
            "continued" => HistoryCause::Continued,
            "renewed" => HistoryCause::Renewed,
            "loaded" => HistoryCause::Loaded,
            _ => {
                self.ledger.at(server as u64, &history, at as u64);
                return true;
            }
        };
        self.ledger.changed(server as u64, &history, cause, at as u64);
        true
    }

    pub fn gone(&mut self, server: f64, at: f64) {
        self.ledger.gone(server as u64, at as u64);
    }

    // ---- queries

    /// Writes a write's status, or null, to the outbox.
    pub fn status(&self, write: f64) {
        write_json(&self.ledger.status(write as u64));
    }

    pub fn counts(&self) {
        write_json(&self.ledger.counts());
    }

    pub fn losses(&self) {
        write_json(&self.ledger.losses());
    }

    pub fn lost(&self) {
        write_json(&self.ledger.lost().collect::<Vec<_>>());
    }

    /// The inbox holds the replication ID. Returns the number of servers that have the offset, or -1 on failure.
    pub fn copies(&self, len: usize, offset: f64) -> f64 {
        let id = Arguments::read(len, |arguments| id(arguments.text()));
        id.map_or(-1.0, |id| self.ledger.copies(id, offset as u64) as f64)
    }
}

state_methods!(RawLedger, ledger);
