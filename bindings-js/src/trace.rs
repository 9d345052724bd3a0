//! The checker of Raft traces. Files are bytes in the inbox. Reports and views are JSON in the outbox.

use quorate::text::decode_marked;
use quorate_trace::{Error, Trace};
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::error::{self, Report};
use crate::{exchange, json};

/// A parsed trace.
#[wasm_bindgen]
pub struct RawTrace(Trace);

/// Returns whether files of this total size may be copied to the inbox.
#[wasm_bindgen]
pub fn trace_check_size(bytes: f64) -> bool {
    quorate_trace::check_size(bytes as usize).map_err(report).is_ok()
}

/// Decodes a file, and writes it to the outbox as UTF-8. The inbox holds `name_len` bytes that name its encoding, and
/// then the file. Returns whether that encoding is known.
#[wasm_bindgen]
pub fn decode_text(len: usize, name_len: usize) -> bool {
    let decoded = exchange::read(len, |inbox| {
        let (name, bytes) = inbox.split_at(name_len.min(inbox.len()));
        String::from_utf8_lossy(name)
            .parse()
            .map(|encoding| decode_marked(bytes, encoding))
    });
    decoded
        .map(|text| exchange::set_outbox(text.into_bytes()))
        .map_err(|failed| error::report_plain("invalid_argument", &failed))
        .is_ok()
}

/// Parses the files in the inbox. Each is its name and then its content, and `ends` has the end of each of these.
#[wasm_bindgen]
pub fn trace_parse(len: usize, ends: &[u32]) -> Option<RawTrace> {
    let trace = exchange::read(len, |inbox| {
        let mut start = 0;
        let mut next = |end: u32| {
            inbox
                .get(std::mem::replace(&mut start, end as usize)..end as usize)
                .unwrap_or_default()
        };
        let file = |&[name, content]: &[u32; 2]| (std::str::from_utf8(next(name)).unwrap_or_default(), next(content));
        Trace::parse(&Vec::from_iter(ends.as_chunks().0.iter().map(file)))
    });
    trace.map(RawTrace).map_err(report).ok()
}

#[wasm_bindgen]
#[allow(missing_docs, reason = "each wraps the checker's method of the same name")]
impl RawTrace {
    /// Writes the report and its text form to the outbox.
    pub fn check(&self) {
        let report = self.0.check();
        write_json(&(&report, report.to_string()));
    }

    pub fn events(&self, start: f64, end: f64) {
        write_json(&self.0.events(start as usize..end as usize));
    }

    pub fn view(&self, number: f64, index: Option<f64>) {
        write_json(&self.0.view(number as usize, index.map(|index| index as i64)));
    }

    pub fn milestones(&self) {
        write_json(&self.0.milestones());
    }
}

fn write_json(value: &impl Serialize) {
    exchange::set_outbox(json::text(value, "kind").into_bytes());
}

fn report(error: Error) {
    error::report(Report {
        code: error.code(),
        message: error.to_string(),
        details: json::text(&error.location(), "kind"),
        ..Report::default()
    });
}
