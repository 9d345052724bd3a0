//! How a command may end without a reply, and why an input is refused.

use alloc::boxed::Box;
use alloc::string::String;

use crate::cluster::{Address, Instead, RouteError};
use crate::resp;
use crate::sentinel::discovery::Failure;

/// Why there is no reply, or why an input was not taken.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Error {
    /// Settings name nobody to ask, or no master.
    #[error("sentinels need an address and the master's name, and a cluster needs an address")]
    NoServers,
    /// There is no command without a name.
    #[error("a command needs at least its name")]
    EmptyCommand,
    /// The command would change a connection for all who share it.
    #[error("{command} changes the connection that it goes over, which others share: {instead}")]
    ChangesConnection {
        /// Which command.
        command: String,
        /// What is right instead.
        instead: Instead,
    },
    /// As much waits for replies as [`Config::max_waiting`](super::Config::max_waiting) allows.
    #[error("{0} bytes of commands wait for their replies already: wait for some of them first")]
    Full(usize),
    /// No connection stands yet, and none can be made. Nothing was sent.
    #[error("{0} cannot be reached")]
    Unreachable(Address),
    /// Sentinels were asked for the master, and it was not found. Nothing was sent.
    #[error("no connection to the master {name:?}: {failure}")]
    NoMaster {
        /// What it is called.
        name: String,
        /// Why.
        failure: Box<Failure>,
    },
    /// A cluster has no reply to a command.
    #[error(transparent)]
    Cluster(RouteError),
    /// The server does not take who connects. Nothing was sent.
    #[error("{address} refuses the connection: {message}")]
    Refused {
        /// Which server.
        address: Address,
        /// What it says.
        message: String,
    },
    /// The time of the command is over.
    #[error("{address} did not answer {command} in time{}", match sent { true => ", and the command may have been carried out", false => "; nothing was sent" })]
    TimedOut {
        /// Which command, by its name.
        command: String,
        /// Which server.
        address: Address,
        /// Whether the command was on its way.
        sent: bool,
    },
    /// The connection was lost behind a command that writes.
    #[error(
        "the connection to {address} was lost behind {command}, and nobody knows whether it was carried out: read what is there"
    )]
    Unknown {
        /// Which command, by its name.
        command: String,
        /// Which server.
        address: Address,
    },
    /// The connection of a session was lost, and with it what was watched. Nothing was sent.
    #[error("the connection of the session to {0} was lost, and what was watched with it: begin another")]
    SessionLost(Address),
    /// What the server sends are no replies.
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
    /// No session has that number, or it is over.
    #[error("there is no session {0}")]
    UnknownSession(u64),
    /// No request that is not over has that number.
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
    /// A command of a pipeline failed after others may have run.
    #[error("{0}; other commands of the pipeline may have run")]
    Pipeline(Box<Error>),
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

    /// A stable name, the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::EmptyCommand | Self::NoServers => "invalid_argument",
            Self::ChangesConnection { .. } => "changes_connection",
            Self::Full(_) => "full",
            Self::Unreachable(_) => "unreachable",
            Self::NoMaster { failure, .. } => failure.code(),
            Self::Cluster(error) => error.code(),
            Self::Refused { .. } => "refused",
            Self::TimedOut { .. } => "timed_out",
            Self::Unknown { .. } | Self::NotAtomic(_) | Self::OutOfOrder | Self::WriteTimedOut(_) => "unknown_outcome",
            Self::Pipeline(error) | Self::WithCause { error, .. } => error.code(),
            Self::SessionLost(_) => "session_lost",
            Self::Protocol { .. } => "protocol_error",
            Self::UnknownLink(_) => "unknown_link",
            Self::UnknownSession(_) => "unknown_session",
            Self::UnknownRequest(_) => "unknown_request",
        }
    }

    /// Whether the command may have been carried out all the same. If not, it can be given again without harm.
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
                | Self::Protocol { .. }
                | Self::TimedOut { sent: true, .. }
                // Of a command that was split, some nodes may have done their part.
                | Self::Cluster(RouteError::Unknown | RouteError::Merge(_))
        )
    }
}

/// A command's name as people write it.
fn written(name: &str) -> String {
    match name {
        "" => "a command".into(),
        name => name.replace('|', " ").to_ascii_uppercase(),
    }
}
