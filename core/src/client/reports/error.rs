//! The errors of failed requests and rejected inputs.

use alloc::boxed::Box;
use alloc::string::String;

use crate::cluster::{Address, RouteError};
use crate::command::Instead;
use crate::resp;
use crate::sentinel::discovery::Failure;

/// The reason why a request failed without a reply, or why an input was rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Error {
    /// The settings lack a sentinel or seed address, or the master name.
    #[error("Sentinel needs an address and a master name; a cluster needs a seed address")]
    NoServers,
    /// The command is empty.
    #[error("a command needs at least its name")]
    EmptyCommand,
    /// The command would change the state of a shared connection.
    #[error("{command} would change the state of a shared connection: {instead}{}", match instead { Instead::Opening => ", with its URL option or on_connect", _ => "" })]
    ChangesConnection {
        /// The command name.
        command: String,
        /// The recommended alternative.
        instead: Instead,
    },
    /// The pending commands exceed [`Config::max_waiting`](crate::client::Config::max_waiting).
    #[error("{0} bytes of commands are already pending; wait for some replies first")]
    Full(usize),
    /// The connection to the server could not be established. Nothing was sent.
    #[error("{0} cannot be reached")]
    Unreachable(Address),
    /// Sentinel discovery did not find the master. Nothing was sent.
    #[error("no connection to the master {name:?}: {failure}")]
    NoMaster {
        /// The master's name in the Sentinel configuration.
        name: String,
        /// The reason why discovery failed.
        failure: Box<Failure>,
    },
    /// A cluster could not route or serve the command.
    #[error(transparent)]
    Cluster(RouteError),
    /// The server rejected the credentials, the client name or the database. Nothing was sent.
    #[error("{address} refused the connection: {message}")]
    Refused {
        /// The server's address.
        address: Address,
        /// The server's error reply.
        message: String,
    },
    /// The command's deadline has passed.
    #[error("{address} did not answer {command} in time{}", match sent { true => "; the command may have run", false => "; nothing was sent" })]
    TimedOut {
        /// The command name.
        command: String,
        /// The server's address.
        address: Address,
        /// Whether the command was sent, and so may have run.
        sent: bool,
    },
    /// The connection was lost after a write was sent, so the write may or may not have run.
    #[error("the connection to {address} was lost after sending {command}; the command may have run")]
    Unknown {
        /// The command name.
        command: String,
        /// The server's address.
        address: Address,
    },
    /// A session has lost its watched keys, because its connection was lost. Nothing was sent.
    #[error("the session on {0} was lost, along with its watched keys; start a new session")]
    SessionLost(Address),
    /// A session was lost after it had written. This command was not sent, but a new session would repeat that write.
    #[error(
        "the session on {0} was lost after it had written; this command was not sent, and the earlier writes are not undone"
    )]
    SessionWrote(Address),
    /// The server sent invalid RESP.
    #[error("{address} sent invalid RESP: {error}")]
    Protocol {
        /// The server's address.
        address: Address,
        /// The decoding error.
        error: resp::Error,
    },
    /// The connection ID is unknown, or the connection is already closed.
    #[error("connection {0} is unknown or already closed")]
    UnknownLink(u64),
    /// The session is unknown or has ended.
    #[error("session {0} is unknown or has ended")]
    UnknownSession(u64),
    /// The request is unknown or already complete.
    #[error("request {0} is unknown or already complete")]
    UnknownRequest(u64),
    /// The server refused `MULTI` with this error, and then ran the transaction's commands one by one.
    #[error("the server refused MULTI, and ran commands outside a transaction: {0}")]
    NotAtomic(String),
    /// A cluster node rejected a command of a pipeline, and ran a later write to the same key.
    #[error(
        "a write of the pipeline ran ahead of an earlier command that the node had rejected; the rest was cancelled"
    )]
    OutOfOrder,
    /// A write to a cluster got no reply by its deadline, and may have run.
    #[error("the cluster did not answer {0} in time, and the command may have run")]
    WriteTimedOut(String),
    /// The command would permanently change the state of a session's connection.
    #[error("{0} is refused in a session too, because it changes a connection that later callers reuse")]
    ChangesSession(String),
    /// A command of a pipeline failed after others may have run.
    #[error("{0}; other commands of the pipeline may have run")]
    Pipeline(Box<Error>),
    /// A write failed while waiting to be [retried](crate::client::Config::retry_writes). An earlier attempt may have
    /// run.
    #[error("{0}; an earlier attempt may have run")]
    Resent(Box<Error>),
    /// An error together with its underlying cause.
    #[error("{error}: {cause}")]
    WithCause {
        /// The wrapped error, which determines the error code.
        error: Box<Error>,
        /// The message from the operating system, the TLS library or the server.
        cause: String,
    },
    /// The command given to [`submit_script`](crate::client::Client::submit_script) is not `EVAL` or `EVAL_RO` with a
    /// script.
    #[error("a script must be an EVAL or EVAL_RO command")]
    NotAScript,
    /// The node given to [`submit_to`](crate::client::Client::submit_to) is not an address.
    #[error("a node must be given as host:port")]
    InvalidNode,
    /// A blocking command was given to [`submit_to`](crate::client::Client::submit_to).
    #[error("{0} may block, so it cannot be sent to a chosen node; submit it as an ordinary command")]
    BlocksNode(String),
    /// `WAIT` or `WAITAOF` cannot confirm the earlier writes, for this reason.
    #[error("the earlier writes cannot be confirmed, and may be lost: {0}")]
    Unconfirmed(String),
    /// `WAIT` or `WAITAOF` follows no write of its own pipeline or session, or is inside a transaction.
    #[error(
        "{0} confirms only the earlier writes of its own pipeline or session, and nothing inside a transaction; send it last in a pipeline that is no transaction, or in a session after EXEC"
    )]
    MisplacedWait(String),
    /// A transaction has a command that is to wait, which it cannot do there.
    #[error(
        "{0} does not wait inside a transaction; use the form that does not block, or a pipeline with transaction=False"
    )]
    BlocksTransaction(String),
    /// The keys of a cluster's `MSET` are in several slots, so it could not set all of them or none.
    #[error(
        "MSET is atomic only for keys of one slot; give them one hash tag, or use mset_nonatomic (mSetNonAtomic in Node)"
    )]
    SplitMset,
    /// A scan's cursor does not come from this client, which so cannot tell whether it is valid on the server.
    #[error(
        "the cursor is not one of this client's latest, so the scan could miss keys; start it again at 0, or send it to a chosen node"
    )]
    UnknownCursor,
    /// A cluster's transaction has a command that concerns every shard.
    #[error(
        "{0} concerns every shard, but a transaction or a session reaches only one; send it alone, or in a pipeline with transaction=False"
    )]
    SpansShards(String),
    /// [`Config::key_prefix`](crate::client::Config::key_prefix) is set, and this command would reach other keys.
    #[error("{0} would reach keys without the key_prefix; scan for the keys, or use a client without a prefix")]
    IgnoresPrefix(String),
    /// A pattern begins with [`Config::key_prefix`](crate::client::Config::key_prefix), and would get it twice.
    #[error(
        "the client adds key_prefix to patterns too, so leave it out of {0:?}; to match it twice, put a backslash first"
    )]
    PrefixedPattern(String),
    /// [`Config::key_prefix`](crate::client::Config::key_prefix) is set, and the keys of this command are not known.
    #[error(
        "key_prefix cannot be applied to {0}, because its keys are not known; check its arguments, or use a client without a prefix"
    )]
    UnknownKeys(String),
    /// A session has lost its watched keys, because their slot has moved or is moving. Nothing was sent. The code is
    /// `session_lost`.
    #[error("the session on {address} was lost, along with its watched keys; start a new session: {moved}")]
    SessionMoved {
        /// The address of the session's node.
        address: Address,
        /// What has happened to the slot.
        moved: MovedSlot,
    },
}

impl Error {
    pub(crate) fn changes_connection(name: &str, instead: Instead) -> Self {
        Self::ChangesConnection {
            command: display_name(name),
            instead,
        }
    }

    pub(crate) fn changes_session(name: &str) -> Self {
        Self::ChangesSession(display_name(name))
    }

    pub(crate) fn misplaced_wait(name: &str) -> Self {
        Self::MisplacedWait(display_name(name))
    }

    pub(crate) fn spans_shards(name: &str) -> Self {
        Self::SpansShards(display_name(name))
    }

    pub(crate) fn blocks_node(name: &str) -> Self {
        Self::BlocksNode(display_name(name))
    }

    pub(crate) fn caused_by(self, cause: String) -> Self {
        let error = Box::new(self);
        Self::WithCause { error, cause }
    }

    pub(crate) fn with_cause(self, cause: Option<String>) -> Self {
        match cause {
            Some(cause) => self.caused_by(cause),
            None => self,
        }
    }

    pub(crate) fn unknown(name: &str, address: Address) -> Self {
        let command = display_name(name);
        Self::Unknown { command, address }
    }

    pub(crate) fn timed_out(name: &str, address: Address, sent: bool) -> Self {
        let command = display_name(name);
        Self::TimedOut { command, address, sent }
    }

    pub(crate) fn write_timed_out(name: &str) -> Self {
        Self::WriteTimedOut(display_name(name))
    }

    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::EmptyCommand
            | Self::NoServers
            | Self::NotAScript
            | Self::InvalidNode
            | Self::BlocksNode(_)
            | Self::UnknownKeys(_)
            | Self::MisplacedWait(_)
            | Self::SpansShards(_)
            | Self::UnknownCursor
            | Self::BlocksTransaction(_)
            | Self::IgnoresPrefix(_)
            | Self::PrefixedPattern(_) => "invalid_argument",
            Self::ChangesConnection { .. } | Self::ChangesSession(_) => "changes_connection",
            Self::SplitMset => "cross_slot",
            Self::Full(_) => "full",
            Self::Unreachable(_) => "unreachable",
            Self::NoMaster { failure, .. } => failure.code(),
            Self::Cluster(error) => error.code(),
            Self::Refused { .. } => "refused",
            Self::TimedOut { .. } | Self::WriteTimedOut(_) => "timed_out",
            Self::Unknown { .. }
            | Self::SessionWrote(_)
            | Self::NotAtomic(_)
            | Self::OutOfOrder
            | Self::Unconfirmed(_) => "unknown_outcome",
            Self::Pipeline(error) | Self::Resent(error) | Self::WithCause { error, .. } => error.code(),
            Self::SessionLost(_) | Self::SessionMoved { .. } => "session_lost",
            Self::Protocol { .. } => "protocol_error",
            Self::UnknownLink(_) => "unknown_link",
            Self::UnknownSession(_) => "unknown_session",
            Self::UnknownRequest(_) => "unknown_request",
        }
    }

    /// Returns the `cause` of [`WithCause`](Self::WithCause), also from inside another error. It quotes the text that
    /// the driver gave for a closed connection or a failed credential provider, so a driver can find its own exception.
    pub fn cause_text(&self) -> Option<&str> {
        match self {
            Self::WithCause { cause, .. } => Some(cause),
            Self::Pipeline(error) | Self::Resent(error) => error.cause_text(),
            _ => None,
        }
    }

    /// Returns whether the command may have run. If not, it is safe to submit again.
    pub fn may_be_done(&self) -> bool {
        if let Self::WithCause { error, .. } = self {
            return error.may_be_done();
        }
        matches!(
            self,
            Self::Unknown { .. } | Self::SessionWrote(_) | Self::NotAtomic(_)
                | Self::OutOfOrder
                | Self::WriteTimedOut(_) | Self::Unconfirmed(_)
                | Self::Pipeline(_)
                | Self::Resent(_)
                | Self::Protocol { .. }
                | Self::TimedOut { sent: true, .. }
                // Of a command that was split, some nodes may have done their part.
                | Self::Cluster(RouteError::Unknown | RouteError::Merge(_))
        )
    }
}

/// What has happened to the slot of a session that ends with [`Error::SessionMoved`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum MovedSlot {
    /// The slot is migrating, and the session has keys on both nodes.
    #[error("slot {slot} is migrating; WATCH all of the transaction's keys first")]
    Split {
        /// The hash slot.
        slot: u16,
    },
    /// A node has answered `ASK`.
    #[error("slot {slot} is migrating to {to}")]
    Migrating {
        /// The hash slot.
        slot: u16,
        /// The node that imports it.
        to: Address,
    },
    /// A node has answered `MOVED`.
    #[error("slot {slot} belongs to {to}")]
    Moved {
        /// The hash slot.
        slot: u16,
        /// Its owner.
        to: Address,
    },
}

/// Returns a command's name in upper case, for error messages.
pub(crate) fn display_name(name: &str) -> String {
    match name {
        "" => "a command".into(),
        name => name.replace('|', " ").to_ascii_uppercase(),
    }
}
