//! What can go wrong.

use quorate::client::{self, UrlError};
use quorate::cluster::RouteError;
use quorate::resp::{TypeError, Value};

/// Why there is no reply, or none that is wanted.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The URL cannot be used.
    #[error(transparent)]
    Url(#[from] UrlError),
    /// The server answered with this error: its first word is what it is.
    #[error("{0}")]
    Reply(String),
    /// There is no reply, or the command was not taken.
    #[error(transparent)]
    Client(#[from] client::Error),
    /// No server would answer the command: at the first attempt, or until its deadline.
    #[error("{error}: {cause}")]
    Unreachable {
        /// Which server.
        #[source]
        error: client::Error,
        /// What the system says.
        cause: String,
    },
    /// The reply is not of the type that was wanted.
    #[error(transparent)]
    Type(#[from] TypeError),
    /// The client's runtime ended.
    #[error("the client was closed")]
    Closed,
}

impl Error {
    pub(crate) fn of(reply: &Value) -> Self {
        Self::Reply(String::from_utf8_lossy(reply.as_bytes().unwrap_or_default()).into_owned())
    }

    /// Converts a request's failure.
    pub(crate) fn of_client(error: client::Error) -> Self {
        let client::Error::WithCause { error, cause } = error else {
            return Self::Client(error);
        };
        // A split command's error lists its failed parts itself.
        match matches!(*error, client::Error::Cluster(RouteError::Merge(_))) {
            true => Self::Client(*error),
            false => Self::Unreachable { error: *error, cause },
        }
    }

    /// Whether the command may have been carried out all the same. If not, it can be given again without harm.
    pub fn may_be_done(&self) -> bool {
        match self {
            Self::Client(error) | Self::Unreachable { error, .. } => error.may_be_done(),
            Self::Closed | Self::Type(_) => true,
            Self::Url(_) | Self::Reply(_) => false,
        }
    }
}

impl From<Error> for std::io::Error {
    fn from(error: Error) -> Self {
        Self::other(error)
    }
}
