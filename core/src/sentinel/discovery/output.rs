//! The outputs of a discovery: actions for the caller, results and diagnostics.

use alloc::string::String;
use alloc::vec::Vec;

use super::super::{Address, LinkId, Millis};
use super::error::Failure;
use super::selection::ReadPreference;
use crate::resp::Bytes;

/// The ID of a discovery request. IDs are never reused.
pub type RequestId = u64;

/// The role of a server, as reported by a sentinel and confirmed by the server itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum NodeRole {
    /// The primary, which accepts writes.
    Primary,
    /// A replica of the primary.
    Replica,
}

impl NodeRole {
    /// Returns `"primary"` or `"replica"`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Primary => "primary",
            Self::Replica => "replica",
        }
    }
}

/// The purpose of a connection, which determines the handshake that the driver must perform.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Purpose {
    /// A connection to a sentinel, for queries.
    Ask,
    /// A connection to a sentinel, for a subscription.
    Listen,
    /// A connection to a data server. Complete the usual handshake (`AUTH`, `HELLO`, `SELECT`) before reporting it as
    /// connected.
    Node,
}

/// The reason why a connection that was handed to the caller must be closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum InvalidReason {
    /// Another server has become the primary.
    PrimaryMoved,
    /// The server was a replica, and has been promoted to primary.
    Promoted,
    /// The server sent an error that rules out its role. For a primary, that is `READONLY`, `UNBLOCKED`, `REDIRECT` or
    /// `MASTERDOWN`. For a replica, it is `LOADING` or `MASTERDOWN`, which mean that it cannot serve reads.
    /// It is also the reason when a sentinel reports that a replica has lost its primary, or that reads can return from
    /// the primary to a replica.
    Refused,
}

/// An action for the caller to carry out, or a notification for it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Output {
    /// A request to open a connection. Report the result with [`Discovery::connected`](super::Discovery::connected) or
    /// [`Discovery::disconnected`](super::Discovery::disconnected).
    Connect {
        /// The ID of the new connection.
        link: LinkId,
        /// The address, with [`Config::nat`](super::Config::nat) already applied. Connect to its [`Address::target`].
        address: Address,
        /// The purpose of the connection, which determines its handshake.
        purpose: Purpose,
    },
    /// A request to close a connection. Do not report it as disconnected afterwards.
    Close {
        /// The ID of the connection to close.
        link: LinkId,
    },
    /// A request to send a command. Replies are matched to the commands of a connection in order.
    Send {
        /// The ID of the connection to send on.
        link: LinkId,
        /// The command and its arguments.
        argv: Vec<Bytes>,
    },
    /// The successful result of a request: a connection that the caller now owns.
    Resolved {
        /// The ID of the request.
        request: RequestId,
        /// The ID of the established connection.
        link: LinkId,
        /// The server's address as announced by the sentinel, before NAT mapping.
        address: Address,
        /// The server's confirmed role.
        role: NodeRole,
    },
    /// The failure of a request.
    Failed {
        /// The ID of the request.
        request: RequestId,
        /// The reason why the request failed.
        failure: Failure,
    },
    /// A request to close a connection that was handed to the caller, because the server no longer serves its role. Do
    /// not report it as disconnected afterwards. Make a new request to replace it.
    Invalidate {
        /// The ID of the connection to close.
        link: LinkId,
        /// The reason why the connection is no longer usable.
        reason: InvalidReason,
    },
    /// A notification that a different server has confirmed that it is the primary.
    PrimaryChanged {
        /// The address of the previous primary, if one was known.
        from: Option<Address>,
        /// The address of the new primary.
        to: Address,
    },
    /// A diagnostic that explains a decision. Emitted only if [`Config::trace`](super::Config::trace) is set.
    Trace(Trace),
}

/// A diagnostic that explains one step of discovery.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
#[allow(
    missing_docs,
    reason = "the field names are self-explanatory, and each variant is documented"
)]
pub enum Trace {
    /// A sentinel was skipped.
    SentinelSkipped { sentinel: Address, reason: Skipped },
    /// The answer of this sentinel is followed.
    SentinelAnswered { sentinel: Address, primary: Address },
    /// A sentinel reported another sentinel that was not known yet.
    SentinelLearned { sentinel: Address },
    /// No sentinel gave a usable answer. The next round starts after a backoff.
    RoundFailed { failure: Failure, again_in_ms: Millis },
    /// A server is unusable for a request, so the next one is tried.
    NodeSkipped { address: Address, failure: Failure },
    /// None of the reported servers was usable. The sentinels are queried again after a backoff.
    NoneFit {
        preference: ReadPreference,
        again_in_ms: Millis,
    },
    /// A `+switch-master` message announced a new primary, which triggers a check.
    SwitchHeard { to: Address },
    /// A `+switch-master` message was about a different master name, and was ignored.
    SwitchOfAnother { name: String },
    /// A check found that the primary has not changed.
    PrimaryUnchanged { address: Address },
}

/// The reason why a sentinel was skipped.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Skipped {
    /// The sentinel could not be reached, or did not reply in time.
    Silent,
    /// The sentinel does not monitor a master with that name.
    UnknownName,
    /// The sentinel reaches fewer other sentinels than `min_other_sentinels`.
    Alone {
        /// The number of other sentinels that it reaches.
        others: usize,
    },
    /// The sentinel sent an error or a malformed reply.
    Refused {
        /// The error message, or the text of the malformed reply.
        message: String,
    },
}
