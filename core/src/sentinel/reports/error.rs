//! Errors for rejected inputs.

use alloc::string::String;

use crate::sentinel::{LinkId, ScriptId, Ticket};

/// The reason why a sentinel rejected an input. Its state is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Error {
    /// A setting is invalid or out of range.
    #[error("invalid setting: {0}")]
    Config(String),
    /// A configuration line is invalid.
    #[error("line {line} of the configuration, `{text}`: {reason}")]
    Line {
        /// The line number, starting at 1.
        line: usize,
        /// The text of the line, with possibly secret values masked.
        text: String,
        /// The reason why the line is invalid.
        reason: String,
    },
    /// The link is unknown or already closed. This is harmless for input that arrives late on a closed link.
    #[error("link {0} is not open")]
    UnknownLink(LinkId),
    /// A reply arrived on a link that has no pending command.
    #[error("unexpected reply on link {0}: no command is pending")]
    UnexpectedReply(LinkId),
    /// The ticket was never issued, or has already been acknowledged.
    #[error("ticket {0} is unknown or already acknowledged")]
    UnknownTicket(Ticket),
    /// The script ID is not that of a running script.
    #[error("script {0} is not running")]
    UnknownScript(ScriptId),
}

impl Error {
    /// Returns a stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Config(_) => "invalid_config",
            Self::Line { .. } => "invalid_line",
            Self::UnknownLink(_) => "unknown_link",
            Self::UnexpectedReply(_) => "unexpected_reply",
            Self::UnknownTicket(_) => "unknown_ticket",
            Self::UnknownScript(_) => "unknown_script",
        }
    }
}
