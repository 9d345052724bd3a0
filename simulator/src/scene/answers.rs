//! The words in which all kinds of world answer questions.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

pub(crate) fn yes_or_no(yes: bool) -> String {
    if yes { "yes" } else { "no" }.to_string()
}

/// Formats an answer, or returns `none`.
pub(crate) fn or_none(answer: Option<impl ToString>) -> String {
    answer.map_or_else(|| "none".to_string(), |answer| answer.to_string())
}

/// Joins the items with spaces, or returns `none` if there are no items.
pub(crate) fn list(items: impl Iterator<Item = String>) -> String {
    let items: Vec<String> = items.collect();
    match items.as_slice() {
        [] => "none".to_string(),
        items => items.join(" "),
    }
}
