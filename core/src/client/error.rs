//! How a command may end without a reply, and why an input is refused.

use alloc::boxed::Box;
use alloc::string::String;

use crate::cluster::{Address, Instead, RouteError};
use crate::resp;
use crate::sentinel::discovery::Failure;

/// Why a request has no reply, or why an input was refused.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Error {
    /// The settings lack an address, or the master's name.
    #[error("sentinels need an address and the master's name, and a cluster needs an address")]
    NoServers,
    /// The command is empty.
    #[error("a command needs at least its name")]
    EmptyCommand,
    /// The command would change the state of a shared connection.
    #[error("{command} changes the connection that it goes over, which others share: {instead}")]
    ChangesConnection {
        /// Which command.
        command: String,
        /// The method to use instead.
        instead: Instead,
    },
    /// The pending commands exceed [`Config::max_waiting`](super::Config::max_waiting).
    #[error("{0} bytes of commands wait for their replies already: wait for some of them first")]
    Full(usize),
    /// The first connection could not be made. Nothing was sent.
    #[error("{0} cannot be reached")]
    Unreachable(Address),
    /// Sentinels were asked for the master, and it was not found. Nothing was sent.
    #[error("no connection to the master {name:?}: {failure}")]
    NoMaster {
        /// The master's name.
        name: String,
        /// Why.
        failure: Box<Failure>,
    },
    /// A cluster could not route or serve the command.
    #[error(transparent)]
    Cluster(RouteError),
    /// The server refused the login, the name or the database. Nothing was sent.
    #[error("{address} refuses the connection: {message}")]
    Refused {
        /// Which server.
        address: Address,
        /// Its error reply.
        message: String,
    },
    /// The command's deadline has passed.
    #[error("{address} did not answer {command} in time{}", match sent { true => ", and the command may have been carried out", false => "; nothing was sent" })]
    TimedOut {
        /// Which command, by its name.
        command: String,
        /// Which server.
        address: Address,
        /// Whether the command was sent.
        sent: bool,
    },
    /// The connection was lost after a write was sent.
    #[error(
        "the connection to {address} was lost behind {command}, and nobody knows whether it was carried out: read what is there"
    )]
    Unknown {
        /// Which command, by its name.
        command: String,
        /// Which server.
        address: Address,
    },
    /// The connection of a session was lost, and with it the watched keys. Nothing was sent.
    #[error("the connection of the session to {0} was lost, and what was watched with it: begin another")]
    SessionLost(Address),
    /// The server's bytes are not RESP.
    #[error("{address} does not speak RESP: {error}")]
    Protocol {
        /// Which server.
        address: Address,
        /// What is wrong.
        error: resp::Error,
    },
    /// No connection has that number, or it is closed.
    #[error("there is no connection {0}")]
    UnknownLink(u64),
    /// The session is unknown or has ended.
    #[error("there is no session {0}")]
    UnknownSession(u64),
    /// The request is unknown or already complete.
    #[error("there is no request {0} that is not over")]
    UnknownRequest(u64),
    /// The server refused `MULTI` with this error, and then ran the transaction's commands one by one.
    #[error("the server refused MULTI, and ran commands outside a transaction: {0}")]
    NotAtomic(String),
    /// A cluster node rejected a command of a pipeline, and ran a later write to the same key.
    #[error(
        "a write of the pipeline ran ahead of an earlier command that the node had rejected; the rest was cancelled"
    )]
    OutOfOrder,
    /// A write to a cluster got no reply by its deadline. Its code is `unknown_outcome`, since a cluster's `timed_out` means that
    /// nothing ran. Only with [`Config::names_causes`](super::Config::names_causes).
    #[error("the cluster did not answer {0} in time, and the command may have run")]
    WriteTimedOut(String),
    /// The command would change a session's connection for good. Only with [`Config::names_causes`](super::Config::names_causes).
    #[error("{0} is refused in a session too, because it changes a connection that later callers reuse")]
    ChangesSession(String),
    /// A command of a pipeline failed after others may have run.
    #[error("{0}; other commands of the pipeline may have run")]
    Pipeline(Box<Error>),
    /// A write failed while it waited to be [sent again](super::Config::retry_writes).
    #[error("{0}; an earlier attempt may have run")]
    Resent(Box<Error>),
    /// An error with the failure behind it. Only with [`Config::names_causes`](super::Config::names_causes).
    #[error("{error}: {cause}")]
    WithCause {
        /// The error, whose code this one has.
        error: Box<Error>,
        /// The message of the system, of TLS or of the server.
        cause: String,
    },
}

impl Error {
    pub(super) fn changes(name: &str, instead: Instead) -> Self {
        Self::ChangesConnection {
            command: written(name),
            instead,
        }
    }

    pub(super) fn changes_session(name: &str) -> Self {
        Self::ChangesSession(written(name))
    }

    pub(super) fn unknown(name: &str, address: Address) -> Self {
        let command = written(name);
        Self::Unknown { command, address }
    }

    pub(super) fn timed_out(name: &str, address: Address, sent: bool) -> Self {
        let command = written(name);
        Self::TimedOut { command, address, sent }
    }

    pub(super) fn write_timed_out(name: &str) -> Self {
        Self::WriteTimedOut(written(name))
    }

    /// Returns a stable name, the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::EmptyCommand | Self::NoServers => "invalid_argument",
            Self::ChangesConnection { .. } | Self::ChangesSession(_) => "changes_connection",
            Self::Full(_) => "full",
            Self::Unreachable(_) => "unreachable",
            Self::NoMaster { failure, .. } => failure.code(),
            Self::Cluster(error) => error.code(),
            Self::Refused { .. } => "refused",
            Self::TimedOut { .. } => "timed_out",
            Self::Unknown { .. } | Self::NotAtomic(_) | Self::OutOfOrder | Self::WriteTimedOut(_) => "unknown_outcome",
            Self::Pipeline(error) | Self::Resent(error) | Self::WithCause { error, .. } => error.code(),
            Self::SessionLost(_) => "session_lost",
            Self::Protocol { .. } => "protocol_error",
            Self::UnknownLink(_) => "unknown_link",
            Self::UnknownSession(_) => "unknown_session",
            Self::UnknownRequest(_) => "unknown_request",
        }
    }

    /// Returns whether the command may have run. If not, it is safe to submit again.
    pub fn may_be_done(&self) -> bool {
        if let Self::WithCause { error, .. } = self {
            return error.may_be_done();
        }
        matches!(
            self,
            Self::Unknown { .. }
                | Self::NotAtomic(_)
                | Self::OutOfOrder
                | Self::WriteTimedOut(_)
                | Self::Pipeline(_)
                | Self::Resent(_)
                | Self::Protocol { .. }
                | Self::TimedOut { sent: true, .. }
                // Of a command that was split, some nodes may have done their part.
                | Self::Cluster(RouteError::Unknown | RouteError::Merge(_))
        )
    }
}

/// Returns a command's name in capital letters.
fn written(name: &str) -> String {
    match name {
        "" => "a command".into(),
        name => name.replace('|', " ").to_ascii_uppercase(),
    }
}
