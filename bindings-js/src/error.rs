//! The last error. JavaScript fetches it field by field after a call signals failure.

use std::cell::RefCell;

use wasm_bindgen::prelude::wasm_bindgen;

/// An error's fields, as JavaScript gets them.
#[derive(Default)]
pub(crate) struct Report {
    pub(crate) code: &'static str,
    pub(crate) message: String,
    pub(crate) offset: u64,
    pub(crate) expected: String,
    pub(crate) found: String,
    /// Additional fields as JSON, or empty if there are none.
    pub(crate) details: String,
}

thread_local! {
    static LAST: RefCell<Report> = RefCell::default();
}

pub(crate) fn report(report: Report) {
    LAST.replace(report);
}

/// Reports an error that has only a code and a message.
#[cfg(any(
    feature = "resp",
    feature = "revision",
    feature = "gateway",
    feature = "sentinel",
    feature = "cluster",
    feature = "node",
    feature = "client",
    feature = "sim-raft",
    feature = "trace"
))]
pub(crate) fn report_plain(code: &'static str, error: &impl std::fmt::Display) {
    report(Report {
        code,
        message: error.to_string(),
        ..Report::default()
    });
}

/// Reports a RESP protocol error.
#[cfg(any(feature = "resp", feature = "sentinel", feature = "cluster"))]
pub(crate) fn report_protocol(error: &quorate::resp::Error) {
    report(Report {
        code: error.code(),
        message: error.to_string(),
        offset: error.offset,
        expected: error.expected(),
        found: error.found(),
        ..Report::default()
    });
}

/// Returns the stable error code.
#[wasm_bindgen]
pub fn error_code() -> String {
    LAST.with_borrow(|last| last.code.to_owned())
}

/// Returns the human-readable message.
#[wasm_bindgen]
pub fn error_message() -> String {
    LAST.with_borrow(|last| last.message.clone())
}

/// Returns the error's byte offset in the input. Exact up to 2^53.
#[wasm_bindgen]
pub fn error_offset() -> f64 {
    LAST.with_borrow(|last| last.offset as f64)
}

/// Returns a description of the input that was expected at the offset.
#[wasm_bindgen]
pub fn error_expected() -> String {
    LAST.with_borrow(|last| last.expected.clone())
}

/// Returns a description of the input that was found at the offset.
#[wasm_bindgen]
pub fn error_found() -> String {
    LAST.with_borrow(|last| last.found.clone())
}

/// Returns the additional fields as JSON, or an empty string.
#[wasm_bindgen]
pub fn error_details() -> String {
    LAST.with_borrow(|last| last.details.clone())
}
