//! Reports the errors of a sentinel or a discovery, with their additional fields.

use quorate::resp::NotTaken;
use quorate::sentinel::{Error, discovery};

use crate::error::{self, Report};
use crate::json;

/// Returns the value, or reports the error.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
pub(super) fn or_report<T>(result: Result<T, Error>) -> Option<T> {
    let report = |error: Error| {
        let details = match &error {
            Error::Line { line, text, reason } => {
                let [text, reason] = [text, reason].map(|text| json::text(text, ""));
                format!("{{\"line\":{line},\"text\":{text},\"reason\":{reason}}}")
            }
            _ => String::new(),
        };
        error::report(Report {
            code: error.code(),
            message: error.to_string(),
            details,
            ..Report::default()
        });
    };
    result.map_err(report).ok()
}

/// Returns a discovery's result, or reports its error.
pub(super) fn discovery_or_report<T>(result: Result<T, discovery::Error>) -> Option<T> {
    let report = |error: discovery::Error| error::report_plain(error.code(), &error);
    result.map_err(report).ok()
}

/// Returns whether received bytes were accepted. Reports a protocol error, and passes any other error to `refused`.
pub(super) fn check_received<E>(
    result: Result<(), NotTaken<E>>,
    refused: impl FnOnce(Result<(), E>) -> Option<()>,
) -> bool {
    match result {
        Ok(()) => true,
        Err(NotTaken::Refused(error)) => refused(Err(error)).is_some(),
        Err(NotTaken::Protocol(error)) => {
            error::report_protocol(&error);
            false
        }
    }
}
