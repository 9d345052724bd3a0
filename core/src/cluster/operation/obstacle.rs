//! The conditions that keep an operation from its next step, and how long it waits for each.

use alloc::string::{String, ToString};

use super::risk::Risk;
use super::{Cause, Error};
use crate::cluster::Address;
use crate::cluster::planning::PlanningError;
use crate::resp::Value;

/// Parts of the error replies that waiting does not cure. `MIGRATE` quotes its target's.
const PERMANENT_ERRORS: [&str; 14] = [
    "NOAUTH",
    "WRONGPASS",
    "NOPERM",
    "DENIED",
    "ERR AUTH",
    "invalid password",
    "OOM ",
    "MISCONF",
    "unknown command",
    "cluster support disabled",
    "payload version",
    "Bad data format",
    "out of range",
    "invalid bulk length",
];

#[derive(Clone, Debug)]
pub(super) struct Obstacle {
    pub(super) node: Option<Address>,
    pub(super) cause: Cause,
    pub(super) wait: Wait,
    /// The risk whose setting would let the operation go on.
    pub(super) risk: Option<Risk>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Wait {
    Never,
    /// The cause is probably a typing error, but may be a node that is starting.
    Briefly,
    UntilTimeout,
    /// The servers are at work. This wait is not reported, but it has the same timeout.
    WhileRunning,
}

impl Obstacle {
    pub(super) fn new(node: &Address, cause: Cause) -> Self {
        Self {
            node: Some(node.clone()),
            cause,
            wait: Wait::UntilTimeout,
            risk: None,
        }
    }

    pub(super) fn unsettled(node: &Address, reason: impl Into<String>) -> Self {
        Self::new(node, Cause::Unsettled(reason.into()))
    }

    pub(super) fn invalid(node: &Address, reason: impl Into<String>) -> Self {
        Self::new(node, PlanningError::InvalidNodes(reason.into()).into()).waiting(Wait::Never)
    }

    pub(super) fn waiting(self, wait: Wait) -> Self {
        Self { wait, ..self }
    }

    pub(super) fn unless(self, risk: Risk) -> Self {
        Self {
            risk: Some(risk),
            ..self
        }
    }

    pub(super) fn text(&self) -> String {
        Error::from(self.clone()).to_string()
    }
}

impl From<Cause> for Obstacle {
    fn from(cause: Cause) -> Self {
        Self {
            node: None,
            cause,
            wait: Wait::Never,
            risk: None,
        }
    }
}

impl From<PlanningError> for Obstacle {
    fn from(error: PlanningError) -> Self {
        Cause::Planning(error).into()
    }
}

impl From<Obstacle> for Error {
    fn from(Obstacle { node, cause, risk, .. }: Obstacle) -> Self {
        Self {
            node,
            risk,
            ..cause.into()
        }
    }
}

/// Fails at a node's first error reply.
pub(super) fn require_success(node: &Address, replies: &[Value]) -> Result<(), Obstacle> {
    let Some(error) = replies.iter().find(|reply| reply.is_error()).map(text) else {
        return Ok(());
    };
    // The arguments of an unknown command may include the password.
    let error = error.split(", with args").next().unwrap_or_default();
    let remedy = match error.contains("DB index is out of range") {
        true => "; raise its cluster-databases",
        false => "",
    };
    let obstacle = Obstacle::new(node, Cause::Refused([error, remedy].concat()));
    Err(match PERMANENT_ERRORS.iter().any(|part| error.contains(part)) {
        true => obstacle.waiting(Wait::Never),
        false => obstacle,
    })
}

pub(super) fn is_error_with(reply: &Value, part: &str) -> bool {
    reply.is_error() && text(reply).contains(part)
}

pub(super) fn text(reply: &Value) -> String {
    String::from_utf8_lossy(reply.as_bytes().unwrap_or_default()).into_owned()
}
