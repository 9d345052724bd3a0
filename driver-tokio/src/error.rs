//! The driver's error type.

use quorate::client::{self, UrlError};
use quorate::cluster::RouteError;
use quorate::resp::{TypeError, Value};

/// The reason why a call failed.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The URL is invalid.
    #[error(transparent)]
    Url(#[from] UrlError),
    /// The server returned this error reply. Its first word is the error code, such as `WRONGTYPE`.
    #[error("{0}")]
    Reply(String),
    /// The command was rejected by the client, or failed without a reply.
    #[error(transparent)]
    Client(#[from] client::Error),
    /// No server answered the command, on the first connection attempt or by its deadline, and the cause is known.
    #[error("{error}: {cause}")]
    Unreachable {
        /// The client's error, such as an unreachable address or a timeout.
        #[source]
        error: client::Error,
        /// The message from the operating system, the TLS library or the server.
        cause: String,
    },
    /// The reply cannot be converted to the requested type.
    #[error(transparent)]
    Type(#[from] TypeError),
    /// The client was [closed](crate::Redis::close), or its tokio runtime has shut down.
    #[error("the client was closed")]
    Closed,
    /// A subscriber was 128 MiB behind, and messages were dropped here. Later ones can still be read.
    #[error("the reader was 128 MiB behind, and messages were dropped; read on to get the others")]
    Missed,
}

impl Error {
    pub(crate) fn from_reply(reply: &Value) -> Self {
        Self::Reply(String::from_utf8_lossy(reply.as_bytes().unwrap_or_default()).into_owned())
    }

    /// Converts a request's failure.
    pub(crate) fn from_client(error: client::Error) -> Self {
        let client::Error::WithCause { error, cause } = error else {
            return Self::Client(error);
        };
        // A split command's error lists its failed parts itself.
        match matches!(*error, client::Error::Cluster(RouteError::Merge(_))) {
            true => Self::Client(*error),
            false => Self::Unreachable { error: *error, cause },
        }
    }

    /// Returns whether the command may have run despite the error. If not, it is safe to retry.
    pub fn may_be_done(&self) -> bool {
        match self {
            Self::Client(error) | Self::Unreachable { error, .. } => error.may_be_done(),
            Self::Closed | Self::Type(_) => true,
            Self::Url(_) | Self::Reply(_) | Self::Missed => false,
        }
    }
}

impl From<Error> for std::io::Error {
    fn from(error: Error) -> Self {
        Self::other(error)
    }
}
