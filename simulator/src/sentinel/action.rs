//! Actions on servers and sentinels.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use crate::action::{Action, Deed, node};
use crate::time::{Time, parse_time, print_time};

/// An action on a Redis server or a sentinel. In scripts:
///
/// | text | effect |
/// |---|---|
/// | `clock 4 +5s`, `clock 4 -1s` | steps the machine's clock forward or back |
/// | `command 4 sentinel failover m1` | runs a command locally on the sentinel or server; an error reply refuses the action |
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[allow(missing_docs, reason = "the table above describes each variant")]
pub enum SentinelAction {
    Clock { node: u64, back: bool, by: Time },
    Command { node: u64, words: Vec<String> },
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
            _ => return None,
        })
    }

    pub(crate) fn node(&self) -> u64 {
        match self {
            Self::Clock { node, .. } | Self::Command { node, .. } => *node,
        }
    }
}

fn clock(n: &str, jump: &str) -> Result<SentinelAction, String> {
    let wrong = || alloc::format!("expected +5s or -5s, found {jump:?}");
    let back = jump.starts_with('-');
    let by = jump.strip_prefix(['+', '-']).and_then(parse_time);
    let by = by.filter(|by| *by <= crate::config::MAX_TIME).ok_or_else(wrong)?;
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
        }
    }
}
