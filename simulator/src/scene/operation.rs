//! The clients' operations on registers, and their outcomes, for every kind of world.

use alloc::string::{String, ToString};
use core::fmt;
use core::fmt::Write as _;

use crate::base::config::Config;
use crate::base::event::What;
use crate::base::hash::optional;
use crate::base::random::Random;
use crate::base::time::Time;

/// An operation on a register. As text: `x=1` puts, `x+=1` appends, `x?` gets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Op {
    /// Sets the register's value.
    Put {
        /// The register's key.
        key: String,
        /// The new value.
        value: String,
    },
    /// Appends to the register's value and returns the result. It is not idempotent, so a repeated execution shows.
    Append {
        /// The register's key.
        key: String,
        /// The text to append.
        value: String,
    },
    /// Returns the register's value.
    Get {
        /// The register's key.
        key: String,
    },
}

impl Op {
    /// Parses an operation. Keys and values consist of ASCII letters, digits, `.`, `,`, `-`, `_`, `:`, and the braces
    /// of hash tags.
    pub fn parse(text: &str) -> Option<Self> {
        let plain = |text: &str| {
            let allowed = |c: char| c.is_ascii_alphanumeric() || ".,-_:{}".contains(c);
            text.chars().all(allowed).then(|| text.to_string())
        };
        let key = |text: &str| plain(text).filter(|key| !key.is_empty());
        if let Some(name) = text.strip_suffix('?') {
            return Some(Self::Get { key: key(name)? });
        }
        if let Some((name, value)) = text.split_once("+=") {
            return Some(Self::Append {
                key: key(name)?,
                value: plain(value)?,
            });
        }
        let (name, value) = text.split_once('=')?;
        Some(Self::Put {
            key: key(name)?,
            value: plain(value)?,
        })
    }

    /// Generates a random operation for a client. Each value is unique, so that a read identifies its writers.
    pub(crate) fn draw(random: &mut Random, config: &Config, client: u64, serial: u64) -> Self {
        let key = alloc::format!("k{}", random.below(config.keys) + 1);
        let value = alloc::format!("{client}.{serial},");
        match random.below(20) {
            0..8 => Self::Put { key, value },
            8..11 => Self::Append { key, value },
            _ => Self::Get { key },
        }
    }

    /// Returns the key of the register.
    pub fn key(&self) -> &str {
        match self {
            Self::Put { key, .. } | Self::Append { key, .. } | Self::Get { key } => key,
        }
    }

    /// Returns whether the operation is a read.
    pub fn is_get(&self) -> bool {
        matches!(self, Self::Get { .. })
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Put { key, value } => write!(f, "{key}={value}"),
            Self::Append { key, value } => write!(f, "{key}+={value}"),
            Self::Get { key } => write!(f, "{key}?"),
        }
    }
}

/// The outcome of a client's operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fate {
    /// The client is waiting for a reply.
    Pending,
    /// The operation was executed, and returned this value.
    Done(String),
    /// The operation was refused and will never be executed.
    Refused,
    /// The client gave up. The operation may or may not have been executed.
    Unknown,
}

impl Fate {
    /// Returns `pending`, `ok`, `refused` or `unknown`.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::Done(_) => "ok",
            Self::Refused => "refused",
            Self::Unknown => "unknown",
        }
    }
}

impl fmt::Display for Fate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// One operation of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    /// The client's number.
    pub client: u64,
    /// The sequence number among the client's operations, starting at 1.
    pub serial: u64,
    /// The requested operation.
    pub op: Op,
    /// The time at which it started, in microseconds.
    pub asked: Time,
    /// The time at which it ended, in microseconds, if it has.
    pub ended: Option<Time>,
    /// The outcome.
    pub fate: Fate,
    /// The positions of its start and end in the order of all starts and ends.
    pub(crate) call: u64,
    pub(crate) end: u64,
}

impl Operation {
    /// Returns the event that reports the end of the operation.
    pub(crate) fn answered(&self) -> What {
        let Self {
            client,
            serial,
            op,
            fate,
            ..
        } = self;
        let value = match fate {
            Fate::Done(value) if !value.is_empty() => alloc::format!(" {value}"),
            _ => String::new(),
        };
        What::Answered {
            client: *client,
            serial: *serial,
            fate: fate.name(),
            text: alloc::format!("{op} {fate}{value}"),
        }
    }
}

/// Writes a history as text, for state hashes.
pub(crate) fn describe(history: &[Operation], into: &mut String) {
    for operation in history {
        let Operation {
            client,
            serial,
            op,
            asked,
            ended,
            fate,
            ..
        } = operation;
        let _ = writeln!(into, "c{client}#{serial} {op} {asked} {} {fate}", optional(*ended));
    }
}
