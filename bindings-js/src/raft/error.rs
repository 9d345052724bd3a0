//! Reports the errors of a node or a codec, with their additional fields.

use std::fmt::Write;

use quorate::raft::Error;
use quorate::raft::wire::WireError;

use crate::error::{self, Report};
use crate::json;

/// Returns the value, or reports the error.
pub(super) fn or_report<T>(result: Result<T, Error>) -> Option<T> {
    result.map_err(|error| report_error(&error)).ok()
}

/// Returns a decoded value, or reports the decoding error.
pub(super) fn wire<T>(result: Result<T, WireError>) -> Option<T> {
    let report = |error: WireError| {
        error::report(Report {
            code: error.code(),
            message: error.to_string(),
            offset: error.offset as u64,
            expected: error.expected.to_owned(),
            ..Report::default()
        });
    };
    result.map_err(report).ok()
}

fn report_error(error: &Error) {
    let mut report = Report {
        code: error.code(),
        message: error.to_string(),
        details: details(error),
        ..Report::default()
    };
    if let Error::State { offset, expected } = *error {
        report.offset = offset as u64;
        report.expected = expected.to_owned();
    }
    error::report(report);
}

/// Returns, as JSON, the fields of this error's class in `ts/raft/error.ts`.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
fn details(error: &Error) -> String {
    match error {
        Error::ProposalDropped(reason) => format!(
            "{{\"refusal\":\"{}\",\"nodeId\":{}}}",
            reason.code(),
            json::text(&reason.node(), "")
        ),
        Error::LocalMessage(kind) | Error::InvalidMessage(kind, _) => {
            format!("{{\"messageKind\":{}}}", json::text(kind, ""))
        }
        Error::UnknownPeer(id) => numbers(&[("nodeId", *id)]),
        Error::UnknownTicket(ticket) => numbers(&[("ticket", *ticket)]),
        Error::NotApplying { index, from, to } => numbers(&[("index", *index), ("first", *from), ("last", *to)]),
        Error::NotCompactable(index)
        | Error::UselessSnapshot(index)
        | Error::InvalidSnapshot { index, .. }
        | Error::ConfChangeSkipped(index) => numbers(&[("index", *index)]),
        Error::Corrupt { index, committed, last } => {
            numbers(&[("index", *index), ("committed", *committed), ("last", *last)])
        }
        _ => String::new(),
    }
}

fn numbers(fields: &[(&str, u64)]) -> String {
    let mut text = String::new();
    for (name, number) in fields {
        let comma = if text.is_empty() { '{' } else { ',' };
        let _ = write!(text, "{comma}\"{name}\":{}", json::text(number, ""));
    }
    text + "}"
}
