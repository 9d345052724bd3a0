//! Reports the errors of the cluster's functions and machines, with their additional fields.

use quorate::cluster::{MergeError, PlanError, RouteError};
use quorate::resp::Value;

use crate::error::{self, Report};
use crate::json;

/// Returns the value, or reports the error.
pub(super) fn or_report<T, E: Into<RouteError>>(result: Result<T, E>) -> Option<T> {
    result.map_err(|error| error::report(report_of(&error.into()))).ok()
}

/// Returns the value, or reports an error that has only a code and a message.
pub(super) fn or_report_plain<T, E: std::fmt::Display>(
    result: Result<T, E>,
    code: fn(&E) -> &'static str,
) -> Option<T> {
    result.map_err(|error| error::report_plain(code(&error), &error)).ok()
}

/// Returns an error's code and message, and its fields as JSON.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
pub(super) fn report_of(error: &RouteError) -> Report {
    let details = match error {
        RouteError::Plan(PlanError::CrossSlot { first, second, .. }) => format!("{{\"slots\":[{first},{second}]}}"),
        RouteError::Plan(PlanError::SlotUnserved { slot }) => format!("{{\"slots\":[{slot}]}}"),
        RouteError::TooManyRetries { last, .. } => format!("{{\"last\":{}}}", text(last.as_ref())),
        RouteError::Merge(MergeError::Failed { failed, .. }) => {
            let failed = failed.iter().map(|failure| {
                format!(
                    "{{\"part\":{},\"error\":{}}}",
                    failure.part,
                    text(failure.error.as_ref())
                )
            });
            format!("{{\"failed\":[{}]}}", failed.collect::<Vec<_>>().join(","))
        }
        _ => String::new(),
    };
    Report {
        code: error.code(),
        message: error.to_string(),
        details,
        ..Report::default()
    }
}

/// Returns the text of an error reply as JSON, or null if there is none.
fn text(error: Option<&Value>) -> String {
    let text = error.map(|error| String::from_utf8_lossy(error.as_bytes().unwrap_or_default()).into_owned());
    json::text(&text, "")
}
