//! The cluster operation. Its settings and outputs are JSON.

use quorate::cluster::operation::{Error, Operation, Output};
use wasm_bindgen::prelude::wasm_bindgen;

use super::error::or_report_plain;
use crate::exchange;
use crate::marshal::{Outputs, read_json};

/// A cluster operation.
#[wasm_bindgen]
#[derive(Clone)]
pub struct RawOperation(Operation);

/// Starts an operation. The inbox holds its settings and its goal.
#[wasm_bindgen]
pub fn make_operation(len: usize, now: f64) -> Option<RawOperation> {
    let (config, goal) = read_json(len)?;
    or_report_plain(Operation::new(config, goal, now as u64), Error::code).map(RawOperation)
}

#[wasm_bindgen]
#[allow(missing_docs, reason = "each wraps the core's method of the same name")]
impl RawOperation {
    /// The inbox holds the bytes.
    pub fn received(&mut self, link: f64, len: usize, now: f64) {
        exchange::read(len, |bytes| self.0.received(link as u64, bytes, now as u64));
    }

    /// The inbox holds the reason.
    pub fn closed(&mut self, link: f64, len: usize, now: f64) {
        let reason = exchange::read(len, |bytes| String::from_utf8_lossy(bytes).into_owned());
        self.0.closed(link as u64, &reason, now as u64);
    }

    pub fn tick(&mut self, now: f64) {
        self.0.tick(now as u64);
    }

    pub fn stop(&mut self) {
        self.0.stop();
    }

    /// Returns NaN for none.
    pub fn next_tick_ms(&self) -> f64 {
        self.0.next_tick_ms().map_or(f64::NAN, |at| at as f64)
    }

    pub fn copy(&self) -> Self {
        self.clone()
    }

    /// Writes all outputs to the outbox, and returns their count.
    pub fn drain(&mut self) -> usize {
        let mut outputs = Outputs::default();
        while let Some(output) = self.0.poll() {
            match &output {
                Output::Connect { link, node, tls_name } => outputs
                    .begin("connect")
                    .put("link", link)
                    .put("node", node)
                    .put("tlsName", tls_name),
                Output::Send { link, bytes } => outputs.begin("send").put("link", link).bytes("bytes", bytes),
                Output::Close { link } => outputs.begin("close").put("link", link),
                Output::Progress { done, total, text } => outputs
                    .begin("progress")
                    .put("done", done)
                    .put("total", total)
                    .put("text", text),
                Output::Done { report } => outputs.begin("done").put("report", report),
                Output::Failed { error } => {
                    let parts = (
                        error.code(),
                        error.to_string(),
                        &error.node,
                        &error.open_slots,
                        error.slots_moved,
                    );
                    outputs.begin("failed").put("parts", &parts)
                }
                // The enum is `non_exhaustive`, but this crate is always built with the matching core.
                _ => outputs.begin("unknown"),
            }
            .end();
        }
        outputs.finish()
    }
}
