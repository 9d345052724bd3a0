//! Why a sentinel or a discovery refused, with what its error has beside words.

use quorate::resp::NotTaken;
use quorate::sentinel::{Error, discovery};

use crate::error::{self, Report};
use crate::json;

/// Whether it went well; if not, why is reported.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
pub(super) fn status<T>(result: Result<T, Error>) -> Option<T> {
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

/// The same, of a discovery.
pub(super) fn discovered<T>(result: Result<T, discovery::Error>) -> Option<T> {
    let report = |error: discovery::Error| error::report_plain(error.code(), &error);
    result.map_err(report).ok()
}

/// The same, of what came over a link.
pub(super) fn taken<E>(result: Result<(), NotTaken<E>>, refused: impl FnOnce(Result<(), E>) -> Option<()>) -> bool {
    match result {
        Ok(()) => true,
        Err(NotTaken::Refused(error)) => refused(Err(error)).is_some(),
        Err(NotTaken::Protocol(error)) => {
            error::report_protocol(&error);
            false
        }
    }
}
