//! The reasons why a trace cannot be read.

/// The reason why a trace cannot be read. A violation is not an error: it is part of the [`Report`](crate::Report).
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// A line has the key `"raft"`, but is not a valid event.
    #[error("{file}:{line}: {reason}")]
    InvalidLine {
        /// The file's name.
        file: String,
        /// The line number, starting at 1.
        line: usize,
        /// A message that names the expected and the actual value.
        reason: String,
    },
    /// An event is not text in UTF-8, or in UTF-16 after a byte order mark.
    #[error("{file}:{line}: the event is not valid text; save the file as UTF-8")]
    NotText {
        /// The file's name.
        file: String,
        /// The line number, starting at 1.
        line: usize,
    },
    /// No line is an event.
    #[error(
        "the trace has no events: no line is a JSON object with the key \"raft\", in lower case and not inside a JSON string"
    )]
    Empty,
    /// The trace exceeds a limit.
    #[error("the trace has more than {limit} {unit}")]
    TooLarge {
        /// The limit.
        limit: usize,
        /// `events`, `bytes` or `nodes`.
        unit: &'static str,
    },
}

impl Error {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::InvalidLine { .. } | Self::NotText { .. } => "invalid_trace",
            Self::Empty => "empty_trace",
            Self::TooLarge { .. } => "trace_too_large",
        }
    }

    /// Returns the file's name and the line number, if the error concerns one line.
    pub fn location(&self) -> Option<(&str, usize)> {
        match self {
            Self::InvalidLine { file, line, .. } | Self::NotText { file, line } => Some((file, *line)),
            Self::Empty | Self::TooLarge { .. } => None,
        }
    }
}
