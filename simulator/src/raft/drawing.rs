//! The style of Raft diagrams.

use alloc::format;
use alloc::string::{String, ToString};

use crate::scene::drawing::Drawing;

pub(crate) const DRAWING: Drawing = Drawing {
    lane,
    label,
    is_counted_only: |kind| kind.starts_with("Heartbeat"),
    counted_caption: "heartbeats and answers",
    is_marked: |_| false,
};

fn lane(role: &str) -> char {
    match role {
        "leader" => '#',
        "follower" | "" => '|',
        _ => '!',
    }
}

/// Returns the label of an arrow: the message's kind and its most important detail.
fn label(kind: &str, text: &str) -> String {
    match kind {
        "VoteResp" | "PreVoteResp" => if text.ends_with("yes") { "yes" } else { "no" }.to_string(),
        "App" => {
            let entries = text.matches('[').count();
            match text.rfind('[') {
                Some(last) if entries == 1 => {
                    let entry = text[last..]
                        .trim_matches(['[', ']'])
                        .rsplit(' ')
                        .next()
                        .unwrap_or_default();
                    format!("App {entry}")
                }
                Some(_) => format!("App {entries} entries"),
                None => "App".to_string(),
            }
        }
        "AppResp" => {
            let rest = text.split_once(' ').map_or("", |(_, rest)| rest);
            format!("ok {rest}").replace("ok no", "no")
        }
        "Request" => text.split_once(' ').map_or(text, |(_, op)| op).to_string(),
        "Reply" => text.split_once(' ').map_or(text, |(_, outcome)| outcome).to_string(),
        _ => kind.to_string(),
    }
}
