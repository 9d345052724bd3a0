//! The diagram style of cluster members.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::scene::drawing::Drawing;

pub(crate) const DRAWING: Drawing = Drawing {
    lane,
    label,
    is_counted_only,
    counted_caption: "pings, pongs and the like",
    is_marked: |_| true,
};

fn lane(role: &str) -> char {
    match role {
        "master" => '#',
        _ => '|',
    }
}

/// Hides all messages except those that decide a failover, slot updates, migrations and client operations.
fn is_counted_only(kind: &str) -> bool {
    !matches!(
        kind,
        "Fail"
            | "VoteRequest"
            | "Vote"
            | "Update"
            | "Takeover"
            | "Migrate"
            | "Write"
            | "WriteReply"
            | "Read"
            | "ReadReply"
    )
}

fn label(kind: &str, text: &str) -> String {
    let words = |count| text.split(' ').take(count).collect::<Vec<_>>().join(" ");
    match kind {
        "Fail" => words(2).trim_end_matches(',').to_string(),
        "VoteRequest" => alloc::format!("vote? {}", words(2).trim_end_matches(',')),
        "Vote" => "vote".to_string(),
        "Update" => words(3).trim_end_matches(',').to_string(),
        "Takeover" => "stop writing".to_string(),
        "Migrate" | "Write" | "Read" => words(3),
        _ => text.to_string(),
    }
}
