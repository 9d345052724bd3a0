//! The simulator's errors.

use alloc::string::String;

use super::config::RUNTIME_SETTINGS;
use crate::kinds::Kind;

/// The reason why the simulator rejected a call. The world is unchanged, except that an action which a machine refused
/// is still recorded.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// No kind of world has this name.
    #[error("there is no kind of world {0:?}, only {names}{hint}", names = Kind::names(), hint = Kind::hint(.0))]
    UnknownKind(String),
    /// No setting has this name, or a `set` action names one that cannot change during a run.
    #[error("setting {0} does not exist, or cannot be changed here; a running world can change {names}", names = RUNTIME_SETTINGS.join(", "))]
    UnknownSetting(String),
    /// A setting was given an invalid value.
    #[error("{name} cannot be {value}")]
    InvalidValue {
        /// The name of the setting.
        name: String,
        /// The rejected value.
        value: String,
    },
    /// The settings are inconsistent or out of range.
    #[error("{0}")]
    InvalidConfig(&'static str),
    /// No breakable rule has this name.
    #[error("there is no rule {0}")]
    UnknownRule(String),
    /// Rules cannot be broken, because this build lacks the feature `broken-rules`.
    #[error("rule {0} cannot be broken: built without broken-rules")]
    BrokenRulesAbsent(String),
    /// No machine has this number.
    #[error("there is no node {0}")]
    UnknownNode(u64),
    /// No client has this number.
    #[error("there is no client {0}")]
    UnknownClient(u64),
    /// The machine is down, and the call needs it to be running.
    #[error("node {0} is down")]
    Down(u64),
    /// The machine is running, and the action needs it to be down.
    #[error("node {0} is up")]
    Up(u64),
    /// The client is still waiting for the reply to its previous operation.
    #[error("client {0} is still waiting for a reply")]
    Busy(u64),
    /// No message in flight matches the selector.
    #[error("no message in flight matches {0}")]
    NoSuchMessage(String),
    /// A machine refused the action.
    #[error("node {node} refused: {reason}")]
    Refused {
        /// The machine's number.
        node: u64,
        /// The machine's error message.
        reason: String,
    },
    /// A machine cannot start, because the state on its disk is invalid.
    #[error("node {node} cannot start: {reason}")]
    CannotStart {
        /// The machine's number.
        node: u64,
        /// The machine's error message.
        reason: String,
    },
    /// A line of a script cannot be parsed.
    #[error("line {line}: {reason}")]
    Script {
        /// The line number, starting at 1.
        line: usize,
        /// A message that names the expected and the actual text.
        reason: String,
    },
    /// An action cannot be parsed, or does not apply to this world. It has the same code as [`Script`](Self::Script).
    #[error("{0}")]
    InvalidAction(String),
    /// A question or predicate is unknown or malformed, or refers to something that does not exist.
    #[error("{0}")]
    InvalidQuestion(String),
    /// The moment is not on this world's timeline: it has more actions than were ever applied here.
    #[error("there is no such moment: {0}")]
    NoSuchMoment(String),
    /// A kind of world has no setting with this name. It has the same code as [`UnknownSetting`](Self::UnknownSetting).
    #[error("setting {1} does not exist; the settings are {names}", names = .0.setting_names())]
    NoSuchSetting(Kind, String),
}

impl Error {
    /// Makes an error of [`Config::set`](crate::Config::set) list a kind's settings, if it is about an unknown one.
    #[must_use]
    pub fn with_settings_of(self, kind: Kind) -> Self {
        match self {
            Self::UnknownSetting(name) => Self::NoSuchSetting(kind, name),
            other => other,
        }
    }

    /// Returns the number of the machine or client that the error is about, if it is about one.
    pub fn subject(&self) -> Option<u64> {
        match *self {
            Self::UnknownNode(number)
            | Self::UnknownClient(number)
            | Self::Down(number)
            | Self::Up(number)
            | Self::Busy(number)
            | Self::Refused { node: number, .. }
            | Self::CannotStart { node: number, .. } => Some(number),
            _ => None,
        }
    }

    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::UnknownKind(_) => "unknown_kind",
            Self::UnknownSetting(_) | Self::NoSuchSetting(..) => "unknown_setting",
            Self::InvalidValue { .. } => "invalid_value",
            Self::InvalidConfig(_) => "invalid_config",
            Self::UnknownRule(_) => "unknown_rule",
            Self::BrokenRulesAbsent(_) => "broken_rules_absent",
            Self::UnknownNode(_) => "unknown_node",
            Self::UnknownClient(_) => "unknown_client",
            Self::Down(_) => "node_down",
            Self::Up(_) => "node_up",
            Self::Busy(_) => "client_busy",
            Self::NoSuchMessage(_) => "no_such_message",
            Self::Refused { .. } => "refused",
            Self::CannotStart { .. } => "cannot_start",
            Self::Script { .. } | Self::InvalidAction(_) => "invalid_script",

            Self::InvalidQuestion(_) => "invalid_question",
            Self::NoSuchMoment(_) => "no_such_moment",
        }
    }
}
