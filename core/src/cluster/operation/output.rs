//! The outputs, the result and the errors of an operation.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use super::risk::Risk;
use crate::cluster::Address;
use crate::cluster::bus::SlotSet;
use crate::cluster::planning::{PlanningError, SlotMove};
use crate::secrets::debug_variants;

/// An action for the driver of a cluster operation, or a notification.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Output {
    /// Open a connection. Its first bytes follow at once: hold them until it is established.
    Connect {
        /// The ID of the new connection.
        link: u64,
        /// The node's address.
        node: Address,
        /// The name to verify with TLS: the node's announced host name, or else its host.
        tls_name: String,
    },
    /// Write commands to a connection. They may contain the password.
    Send {
        /// The ID of the connection.
        link: u64,
        /// The encoded commands.
        bytes: Vec<u8>,
    },
    /// Close a connection, and discard its unsent bytes.
    Close {
        /// The ID of the connection.
        link: u64,
    },
    /// The operation has advanced, or is waiting.
    Progress {
        /// The number of slots that have moved.
        done: u16,
        /// The number of slots to move, or 0 if none are planned.
        total: u16,
        /// The current step, or the reason for the wait.
        text: String,
    },
    /// The goal is reached. This is the last output.
    Done {
        /// The changes, and the remaining problems.
        report: Report,
    },
    /// The operation has ended before its goal. This is the last output.
    Failed {
        /// The cause, and the state of the cluster.
        error: Error,
    },
}

debug_variants! {
    Output: Connect { link, node, tls_name }, Send { link; bytes }, Close { link }, Progress { done, total, text },
    Done { report }, Failed { error }
}

/// The result of a cluster operation. After a dry run, it has the changes that a real run would make.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[non_exhaustive]
pub struct Report {
    /// A line for each change, including repairs.
    pub changes: Vec<String>,
    /// A line for each problem that needs an operator, such as a node that is down.
    pub problems: Vec<String>,
    /// The slots that moved for the goal, without repairs.
    pub moves: Vec<SlotMove>,
    /// A line for each fact that needs no action: the path of the slots and its reason, and what was compared.
    pub notes: Vec<String>,
}

/// The reason why a cluster operation ended before its goal, and the state that it left.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub struct Error {
    /// The reason.
    pub cause: Cause,
    /// The node concerned, if there is one.
    pub node: Option<Address>,
    /// The slots that may be left migrating or importing. The next operation completes their moves.
    pub open_slots: Vec<u16>,
    /// The number of slots that had moved.
    pub slots_moved: u16,
    /// The [problems](Report::problems) that were found before. The message ends with them.
    pub problems: Box<[String]>,
    pub(super) risk: Option<Risk>,
}

impl Error {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match &self.cause {
            Cause::InvalidConfig(_) => "invalid_config",
            Cause::Unreachable(_) => "node_unreachable",
            Cause::PrimaryDown(_) => "primary_unreachable",
            Cause::Refused(_) => "refused",
            Cause::Unsettled(_) => "timed_out",
            Cause::UnknownNode(_) => "unknown_node",
            Cause::Planning(error) => error.code(),
            Cause::KeyTooLarge(_) => "key_too_large",
            Cause::Stopped => "stopped",
            Cause::Unsafe(_) => "unsafe",
            Cause::KeysMissing(_) => "keys_missing",
        }
    }

    /// Returns the name of the setting that would allow what the operation has refused, if there is one.
    pub fn setting(&self) -> Option<&'static str> {
        self.risk.map(Risk::setting)
    }
}

impl From<Cause> for Error {
    fn from(cause: Cause) -> Self {
        Self {
            cause,
            node: None,
            open_slots: Vec::new(),
            slots_moved: 0,
            problems: Box::default(),
            risk: None,
        }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(node) = &self.node {
            write!(f, "{node}: ")?;
        }
        self.cause.fmt(f)?;
        if let Some(setting) = self.setting() {
            write!(f, ", or accept the risk with {setting}")?;
        }
        if self.slots_moved > 0 {
            write!(f, "; slots moved: {}", self.slots_moved)?;
        }
        if !self.open_slots.is_empty() {
            write!(f, "; left open: {}", describe(&self.open_slots))?;
        }
        self.problems
            .iter()
            .try_for_each(|problem| write!(f, "; also: {problem}"))
    }
}

/// The reason why a cluster operation cannot go on.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Cause {
    /// A setting or the goal is invalid.
    #[error("{0}")]
    InvalidConfig(String),
    /// A node does not answer.
    #[error("unreachable: {0}")]
    Unreachable(String),
    /// A primary is down, and going on could lose its keys.
    #[error("{0}")]
    PrimaryDown(String),
    /// A node answered with an error.
    #[error("{0}")]
    Refused(String),
    /// The nodes did not agree or become ready in time.
    #[error("{0}")]
    Unsettled(String),
    /// The goal names a node that the cluster does not have.
    #[error("the cluster has no node {0:?}; name a node by its ID or as host:port")]
    UnknownNode(String),
    /// The goal is impossible with these nodes and slots, or an atomic migration failed.
    #[error(transparent)]
    Planning(#[from] PlanningError),
    /// The operation was stopped on request.
    #[error("stopped on request")]
    Stopped,
    /// A key is too large to move without the risk of a failover.
    #[error("{0}")]
    KeyTooLarge(String),
    /// The next step could lose data or a shard's failover, and the setting that allows it is off.
    #[error("{0}")]
    Unsafe(String),
    /// A receiver has fewer keys than its source had, and no deletion explains that.
    #[error("{0}")]
    KeysMissing(String),
}

/// Describes slots for a message: `slot 5`, or `4 slots (5-7, 9)`.
pub(super) fn describe(slots: &[u16]) -> String {
    const MAX_RANGES: usize = 8;
    if let [slot] = slots {
        return format!("slot {slot}");
    }
    let ranges = SlotSet::from_iter(slots.iter().copied()).ranges();
    let ranges = ranges.into_iter().enumerate().take(MAX_RANGES + 1);
    let texts = ranges.map(|(index, (first, last))| match index {
        MAX_RANGES => "...".into(),
        _ if first == last => first.to_string(),
        _ => format!("{first}-{last}"),
    });
    format!("{} slots ({})", slots.len(), Vec::from_iter(texts).join(", "))
}
