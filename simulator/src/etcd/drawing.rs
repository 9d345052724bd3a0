//! The diagram style of etcd members. As for Raft, routine messages are counted instead of drawn.

use alloc::string::{String, ToString};

use crate::raft::drawing::DRAWING as RAFT;
use crate::scene::drawing::Drawing;

pub(crate) const DRAWING: Drawing = Drawing {
    lane: RAFT.lane,
    label,
    is_counted_only,
    counted_caption: RAFT.counted_caption,
    is_marked: |channel| channel == "lease ended",
};

fn is_counted_only(kind: &str) -> bool {
    matches!(kind, "Progress") || (RAFT.is_counted_only)(kind)
}

fn label(kind: &str, text: &str) -> String {
    match kind {
        "Call" | "Answer" | "Refusal" | "Watch" | "News" | "End" => text.to_string(),
        kind => (RAFT.label)(kind, text),
    }
}
