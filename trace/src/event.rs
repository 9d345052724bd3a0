//! Events: as they are stored, and as they are shown.

use serde::Serialize;

/// A node's role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
#[allow(missing_docs, reason = "the names are Raft's")]
pub enum Role {
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

/// The value of an event's key `"raft"`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
#[allow(missing_docs, reason = "docs/teaching/traces.md defines them")]
pub enum EventKind {
    State,
    Append,
    Truncate,
    Commit,
    Apply,
    Snapshot,
    Crash,
    Restart,
    Send,
    Receive,
}

/// An event, and the line that it came from.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Event {
    /// Its position in the merged trace, starting at 0.
    pub number: usize,
    /// The file's name.
    pub file: String,
    /// The line number, starting at 1.
    pub line: usize,
    /// The node that printed it.
    pub node: String,
    /// The kind of event.
    pub kind: EventKind,
    /// Its time, if it has one.
    pub time: Option<f64>,
    /// Its JSON as it was printed, shortened to 500 bytes.
    pub text: String,
}

/// An interned string: an index into `Trace::strings`.
pub(crate) type Symbol = usize;

/// A parsed event.
#[derive(Clone, Debug)]
pub(crate) struct Record {
    pub(crate) file: usize,
    pub(crate) line: usize,
    pub(crate) node: Symbol,
    /// Identifies the pair of file and node. Only the order within a stream is trusted.
    pub(crate) stream: usize,
    /// The number of the stream's next event.
    pub(crate) next: Option<usize>,
    pub(crate) time: Option<f64>,
    pub(crate) change: Change,
    pub(crate) text: Box<str>,
}

/// The content of an event. Terms and indexes are signed, because many implementations write -1 for "none".
#[derive(Clone, Copy, Debug)]
pub(crate) enum Change {
    State {
        term: i64,
        role: Role,
        voted_for: Option<Symbol>,
        /// Whether the line has the key `votedFor`, so that `None` means no vote.
        shows_vote: bool,
    },
    Append {
        index: i64,
        term: i64,
        command: Option<Symbol>,
    },
    Truncate {
        index: i64,
    },
    Commit {
        index: i64,
    },
    Apply {
        index: i64,
        command: Option<Symbol>,
    },
    Snapshot {
        index: i64,
        term: i64,
        /// Whether the state machine was replaced by it.
        is_loaded: bool,
    },
    Crash,
    Restart {
        last_index: Option<i64>,
        last_term: Option<i64>,
    },
    Send(Message),
    Receive(Message),
}

impl Change {
    /// Returns the index up to which the event shows its node's log to be committed.
    pub(crate) fn committed_index(self) -> Option<i64> {
        match self {
            Self::Commit { index } | Self::Apply { index, .. } | Self::Snapshot { index, .. } => Some(index),
            _ => None,
        }
    }

    pub(crate) fn kind(self) -> EventKind {
        match self {
            Self::State { .. } => EventKind::State,
            Self::Append { .. } => EventKind::Append,
            Self::Truncate { .. } => EventKind::Truncate,
            Self::Commit { .. } => EventKind::Commit,
            Self::Apply { .. } => EventKind::Apply,
            Self::Snapshot { .. } => EventKind::Snapshot,
            Self::Crash => EventKind::Crash,
            Self::Restart { .. } => EventKind::Restart,
            Self::Send(_) => EventKind::Send,
            Self::Receive(_) => EventKind::Receive,
        }
    }
}

/// A message. A `receive` belongs to a `send` with an equal message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Message {
    pub(crate) from: Symbol,
    pub(crate) to: Symbol,
    pub(crate) name: Symbol,
    /// The remaining fields, as a JSON object.
    pub(crate) fields: Symbol,
}

/// Returns at most the first `limit` bytes of `text`, followed by an ellipsis if there are more.
pub(crate) fn shorten(text: &str, limit: usize) -> String {
    if text.len() <= limit {
        return text.to_owned();
    }
    let start = (0..=limit).rev().find_map(|end| text.get(..end));
    format!("{}…", start.unwrap_or_default())
}
