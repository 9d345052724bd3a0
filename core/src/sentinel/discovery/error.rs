//! Errors for failed requests and rejected inputs.

use alloc::string::String;

use super::super::{Address, LinkId};
use super::RequestId;

/// The reason why a discovery request found no server.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Failure {
    /// No sentinel could be reached or answered in time. Either the network or all sentinels are down.
    #[error("none of {tried} sentinels answered")]
    NoSentinelAnswers {
        /// The number of sentinels tried.
        tried: usize,
    },
    /// Sentinels answered, but none monitors a master with that name. The name or the sentinel addresses are wrong.
    #[error("{answered} of {tried} sentinels answered, and none knows a master named {name:?}")]
    NoSuchMaster {
        /// The requested master name.
        name: String,
        /// The number of sentinels that reported the name as unknown.
        answered: usize,
        /// The number of sentinels tried.
        tried: usize,
    },
    /// The sentinels that answered reach too few other sentinels, so they may be on the minority side of a partition.
    #[error("no sentinel reaches {expected} other sentinels; the most is {found}")]
    TooFewSentinels {
        /// The required number of other sentinels, [`Config::min_other_sentinels`](super::Config::min_other_sentinels).
        expected: usize,
        /// The highest number of other sentinels that any sentinel reaches.
        found: usize,
    },
    /// A sentinel sent an error or a malformed reply. It may require a password, or may not be a sentinel.
    #[error("sentinel {sentinel} replied {message:?}")]
    SentinelRefused {
        /// The address of the sentinel.
        sentinel: Address,
        /// The error message, or the text of the malformed reply.
        message: String,
    },
    /// The server that a sentinel reported could not be reached, or did not reply in time.
    #[error("{address} is unreachable")]
    NodeUnreachable {
        /// The server's address, as reported by the sentinel.
        address: Address,
    },
    /// The server has a different role than the sentinel reported. A failover is in progress, or the sentinel's
    /// information is outdated.
    #[error("expected {address} to be a {expected}, found a {found}")]
    WrongRole {
        /// The server's address, as reported by the sentinel.
        address: Address,
        /// The role that the sentinel reported: `primary` or `replica`.
        expected: String,
        /// The role that the server reports, or its error reply.
        found: String,
    },
    /// A replica was requested, but none is available for reads.
    #[error("none of {known} replicas is available for reads")]
    NoReplica {
        /// The number of replicas that the sentinel reported.
        known: usize,
    },
    /// The request timed out before any other failure was seen.
    #[error("discovery timed out")]
    TimedOut,
}

impl Failure {
    /// Returns a stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::NoSentinelAnswers { .. } => "no_sentinel_answers",
            Self::NoSuchMaster { .. } => "no_such_master",
            Self::TooFewSentinels { .. } => "too_few_sentinels",
            Self::SentinelRefused { .. } => "sentinel_refused",
            Self::NodeUnreachable { .. } => "node_unreachable",
            Self::WrongRole { .. } => "wrong_role",
            Self::NoReplica { .. } => "no_replica",
            Self::TimedOut => "timed_out",
        }
    }
}

/// The reason why a discovery rejected an input. Its state is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Error {
    /// A setting is invalid or out of range.
    #[error("invalid setting: {0}")]
    Config(String),
    /// The link is unknown or already closed. This is harmless for input that arrives late on a closed link.
    #[error("link {0} is not open")]
    UnknownLink(LinkId),
    /// A reply arrived on a link that has no pending command.
    #[error("unexpected reply on link {0}: no command is pending")]
    UnexpectedReply(LinkId),
    /// The request is unknown or already complete.
    #[error("request {0} is unknown or already complete")]
    UnknownRequest(RequestId),
    /// The number of pending requests has reached `max_requests`.
    #[error("max_requests reached: {0} requests are pending")]
    TooManyRequests(usize),
}

impl Error {
    /// Returns a stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Config(_) => "invalid_config",
            Self::UnknownLink(_) => "unknown_link",
            Self::UnexpectedReply(_) => "unexpected_reply",
            Self::UnknownRequest(_) => "unknown_request",
            Self::TooManyRequests(_) => "too_many_requests",
        }
    }
}
