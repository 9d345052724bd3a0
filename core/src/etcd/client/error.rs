//! The errors of a cluster client.

use alloc::string::{String, ToString};

use crate::etcd::recipes::Failure;

/// The reason that an operation failed. A failed write was not applied, unless the error is
/// [`UnknownOutcome`](Self::UnknownOutcome).
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// etcd rejected the request or the login.
    #[error("{message}")]
    Server {
        /// The kind of error, which has etcd's code.
        error: crate::etcd::api::Error,
        /// The server's message.
        message: String,
    },
    /// A lock, election, session, watch or worker failed for a reason of its own.
    #[error(transparent)]
    Recipe(Failure),
    /// No member served the request before its deadline, or none has ever been reached. The text has each member's last error.
    #[error("no etcd member served the request: {0}")]
    Unreachable(String),
    /// A write was sent, but its result is unknown. It may have been applied, or may still be.
    #[error("the outcome of the write is unknown: {0}")]
    UnknownOutcome(Cause),
    /// Most members cannot be used with these settings, for example because of a certificate. The text has each cause.
    #[error("cannot connect to etcd: {0}")]
    Rejected(String),
    /// Something other than etcd refused the request, such as an HTTP server that does not know its path.
    #[error("{0}")]
    InvalidResponse(String),
    /// The client was closed, or the operation was cancelled.
    #[error("the etcd client or this operation is closed")]
    Closed,
    /// A setting or an argument is invalid.
    #[error("{0}")]
    InvalidArgument(&'static str),
    /// An endpoint is invalid. Its code is that of [`InvalidArgument`](Self::InvalidArgument).
    #[error("{0}")]
    InvalidEndpoint(String),
    /// A lock or an election was given up, because its fencing token would be lower than an earlier holder's may be.
    #[error(
        "the fencing token {token} is not above the revision {seen} that this client has seen, so etcd was restored from a \
         backup or replaced; restore it with --bump-revision, or reset the fenced resources and create a new client"
    )]
    StaleToken {
        /// The token that was refused.
        token: i64,
        /// The highest revision that the client had seen.
        seen: i64,
    },
}

/// The reason that the outcome of a write is unknown.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
#[non_exhaustive]
pub struct Cause {
    /// The member, and what it answered or what happened to its connection.
    pub message: String,
    /// etcd's error, if it answered with one. For example, it applies the write that first gets `no_space`.
    pub error: Option<crate::etcd::api::Error>,
}

impl Error {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Server { error, .. } => error.code(),
            Self::Recipe(failure) => failure.code(),
            Self::Unreachable(_) => "unreachable",
            Self::UnknownOutcome(_) => "unknown_outcome",
            Self::Rejected(_) => "connection_rejected",
            Self::InvalidResponse(_) => "invalid_response",
            Self::Closed => "closed",
            Self::InvalidArgument(_) | Self::InvalidEndpoint(_) => "invalid_argument",
            Self::StaleToken { .. } => "stale_token",
        }
    }

    /// Returns etcd's gRPC status code, if etcd returned this error.
    pub fn grpc_code(&self) -> Option<u32> {
        match self {
            Self::Server { error, .. } => Some(error.grpc_code()),
            Self::Recipe(failure) => failure.grpc_code(),
            _ => None,
        }
    }

    /// Returns the error with which etcd has answered a write whose outcome is unknown.
    pub fn server_cause(&self) -> Option<crate::etcd::api::Error> {
        match self {
            Self::UnknownOutcome(cause) => cause.error,
            _ => None,
        }
    }

    /// Returns the oldest revision that etcd still has, if a watch has failed with `compacted` and etcd has named it.
    pub fn compact_revision(&self) -> Option<i64> {
        match self {
            Self::Recipe(failure) => failure.compact_revision(),
            _ => None,
        }
    }

    pub(super) fn unknown(message: String, error: Option<crate::etcd::api::Error>) -> Self {
        Self::UnknownOutcome(Cause { message, error })
    }
}

impl From<Failure> for Error {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::Refused(error) => Self::Server {
                error,
                message: error.to_string(),
            },
            failure => Self::Recipe(failure),
        }
    }
}
