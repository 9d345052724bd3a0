//! Actions on servers and sentinels.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use crate::base::time::{Time, parse_time, print_time};
use crate::kinds::Deed;
use crate::redis::Condition;
use crate::scene::action::{Action, node};

/// An action on a Redis server or a sentinel. In scripts:
///
/// | text | effect |
/// |---|---|
/// | `clock 4 +5s`, `clock 4 -1s` | steps the machine's clock forward or back |
/// | `command 4 sentinel failover m1` | runs a command locally on the sentinel or server; an error reply refuses the action |
/// | `loading 1 5s` | the server answers `LOADING` for that long; `0s` or a crash ends this state and the next two |
/// | `busy 1 5s` | the server answers `BUSY`, as during a slow script; `SCRIPT KILL` also ends it |
/// | `oom 1 5s` | the server, while it is a master, answers `OOM` to commands that need memory |
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[allow(missing_docs, reason = "the table above describes each variant")]
pub enum SentinelAction {
    Clock { node: u64, back: bool, by: Time },
    Command { node: u64, words: Vec<String> },
    Loading { node: u64, span: Time },
    Busy { node: u64, span: Time },
    OutOfMemory { node: u64, span: Time },
}

impl SentinelAction {
    /// Parses an action. Returns `None` if the words are not a Sentinel action.
    pub(crate) fn parse(words: &[&str]) -> Option<Result<Self, String>> {
        let (name, rest) = words.split_first()?;
        Some(match (*name, rest) {
            ("clock", [n, jump]) => clock(n, jump),
            ("command", [n, words @ ..]) if !words.is_empty() => node(n).map(|node| Self::Command {
                node,
                words: words.iter().map(ToString::to_string).collect(),
            }),
            ("loading", [n, span]) => node_and_span(n, span).map(|(node, span)| Self::Loading { node, span }),
            ("busy", [n, span]) => node_and_span(n, span).map(|(node, span)| Self::Busy { node, span }),
            ("oom", [n, span]) => node_and_span(n, span).map(|(node, span)| Self::OutOfMemory { node, span }),
            _ => return None,
        })
    }

    pub(crate) fn node(&self) -> u64 {
        match self {
            Self::Clock { node, .. }
            | Self::Command { node, .. }
            | Self::Loading { node, .. }
            | Self::Busy { node, .. }
            | Self::OutOfMemory { node, .. } => *node,
        }
    }

    /// Returns the condition that the action sets on a server, and its duration.
    pub(crate) fn condition(&self) -> Option<(Condition, Time)> {
        match *self {
            Self::Loading { span, .. } => Some((Condition::Loading, span)),
            Self::Busy { span, .. } => Some((Condition::Busy, span)),
            Self::OutOfMemory { span, .. } => Some((Condition::OutOfMemory, span)),
            Self::Clock { .. } | Self::Command { .. } => None,
        }
    }
}

fn node_and_span(n: &str, span: &str) -> Result<(u64, Time), String> {
    let wrong = || alloc::format!("expected a time such as 5s, found {span:?}");
    Ok((node(n)?, parse_time(span).ok_or_else(wrong)?))
}

fn clock(n: &str, jump: &str) -> Result<SentinelAction, String> {
    let wrong = || alloc::format!("expected +5s or -5s, found {jump:?}");
    let back = jump.starts_with('-');
    let by = jump.strip_prefix(['+', '-']).and_then(parse_time);
    let by = by.filter(|by| *by <= crate::base::config::MAX_TIME).ok_or_else(wrong)?;
    Ok(SentinelAction::Clock {
        node: node(n)?,
        back,
        by,
    })
}

impl From<SentinelAction> for Action {
    fn from(action: SentinelAction) -> Self {
        Self::Deed(Deed::Sentinel(action))
    }
}

impl fmt::Display for SentinelAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Clock { node, back, by } => {
                write!(f, "clock {node} {}{}", if *back { '-' } else { '+' }, print_time(*by))
            }
            Self::Command { node, words } => write!(f, "command {node} {}", words.join(" ")),
            Self::Loading { node, span } => write!(f, "loading {node} {}", print_time(*span)),
            Self::Busy { node, span } => write!(f, "busy {node} {}", print_time(*span)),
            Self::OutOfMemory { node, span } => write!(f, "oom {node} {}", print_time(*span)),
        }
    }
}
