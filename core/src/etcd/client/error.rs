//! The errors of a cluster client.

use alloc::string::{String, ToString};

use crate::etcd::recipes::Failure;

/// The reason that an operation failed. A failed write was not applied, unless the error is
/// [`UnknownOutcome`](Self::UnknownOutcome), or etcd's `no_space`: etcd applies the write that exceeds its quota.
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
    /// No member served the request before its deadline. The text has each member's last error.
    #[error("no etcd member served the request in time: {0}")]
    Unreachable(String),
    /// A write was sent, but its result is unknown. It may have been applied, or may still be.
    #[error("the outcome of the write is unknown: {0}")]
    UnknownOutcome(String),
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
            Self::InvalidArgument(_) => "invalid_argument",
        }
    }

    /// Returns etcd's gRPC status code, if etcd returned this error.
    pub fn grpc_code(&self) -> Option<u32> {
        match self {
            Self::Server { error, .. } => Some(error.grpc_code()),
            _ => None,
        }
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
