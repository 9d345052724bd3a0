//! The errors of a cluster node.

use alloc::string::String;

use crate::cluster::bus::BusError;
use crate::cluster::node::machine::{LinkId, Ticket};

/// The reason why a cluster node rejected an input. The node's state is unchanged, except after a bus error.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Error {
    /// A setting is outside its range.
    #[error("invalid setting: {0}")]
    Config(String),
    /// A line of the node's `nodes.conf` is invalid.
    #[error("nodes.conf line {line}, `{text}`: {reason}")]
    Line {
        /// The line number, starting at 1.
        line: usize,
        /// The text of the line.
        text: String,
        /// The reason why the line is invalid.
        reason: String,
    },
    /// The link was never opened, or is already closed. A late event for a closed link gets this error, which is
    /// harmless.
    #[error("link {0} is not open")]
    UnknownLink(LinkId),
    /// The node never issued this ticket.
    #[error("ticket {0} is unknown")]
    UnknownTicket(Ticket),
    /// The received bytes are not a valid message. If the rest of the stream is unreadable, the link is closed with
    /// [`Output::Close`](crate::cluster::node::Output::Close). Otherwise only that message is skipped, and later ones were processed.
    #[error("{0}")]
    Bus(BusError),
}

impl Error {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Config(_) => "invalid_config",
            Self::Line { .. } => "invalid_line",
            Self::UnknownLink(_) => "unknown_link",
            Self::UnknownTicket(_) => "unknown_ticket",
            Self::Bus(error) => error.code(),
        }
    }
}
