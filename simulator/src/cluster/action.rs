//! Actions on a Redis Cluster world.

use alloc::string::String;
use core::fmt;

use quorate::cluster::SLOTS;
#[cfg(feature = "broken-rules")]
use quorate::cluster::operation::BrokenRule;

use crate::kinds::Deed;
use crate::scene::action::{Action, node};
use crate::sentinel::action::SentinelAction;

/// An action on a Redis Cluster world. In scripts:
///
/// | text | effect |
/// |---|---|
/// | `clock 4 +5s`, `clock 4 -1s` | steps the machine's clock forward or back |
/// | `command 4 cluster failover` | runs a command locally on the server; an error reply refuses the action. `@2` expands to the node ID of machine 2, as in `command 4 cluster replicate @2` |
/// | `loading 1 5s`, `busy 1 5s`, `oom 1 5s` | the server refuses commands for that long, as in a Sentinel world |
/// | `move-slot 12182 2` | the administrator moves a slot and its keys to master 2 |
/// | `reshard 1000 4` | the administrator moves 1000 slots from all other masters to master 4 |
/// | `fix`, `repair` | the administrator completes interrupted moves, and assigns unowned slots |
/// | `restart-administrator` | the administrator crashes, and starts its current order again |
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ClusterAction {
    /// An action on one server: a clock step, a command or a state.
    Machine(SentinelAction),
    /// A task for the simulated administrator.
    Order(Order),
}

/// A task for the simulated cluster administrator, which drives a [`quorate::cluster::operation`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[allow(missing_docs, reason = "the table above describes each variant")]
pub enum Order {
    MoveSlot {
        slot: u16,
        to: u64,
    },
    Reshard {
        slots: u16,
        to: u64,
    },
    Fix,
    Repair,
    Restart,
    /// Later operations violate a safety rule: `break-administrator trust-counts`.
    #[cfg(feature = "broken-rules")]
    Break(BrokenRule),
}

impl ClusterAction {
    /// Parses an action. Returns `None` if the words are not a cluster action.
    pub(crate) fn parse(words: &[&str]) -> Option<Result<Self, String>> {
        let slots = |word: &str, max: u16, what: &str| {
            let slots = word.parse().ok().filter(|slots| *slots <= max);
            slots.ok_or_else(|| alloc::format!("expected {what} from 0 to {max}, found {word:?}"))
        };
        let order =
            |make: fn(u16, u64) -> Order, slots: Result<u16, String>, to| Ok(Self::Order(make(slots?, node(to)?)));
        Some(match words {
            ["move-slot", slot, to] => order(
                |slot, to| Order::MoveSlot { slot, to },
                slots(slot, SLOTS - 1, "a slot"),
                to,
            ),
            ["reshard", count, to] => order(
                |slots, to| Order::Reshard { slots, to },
                slots(count, SLOTS, "a number of slots"),
                to,
            ),
            ["fix"] => Ok(Self::Order(Order::Fix)),
            ["restart-administrator"] => Ok(Self::Order(Order::Restart)),
            #[cfg(feature = "broken-rules")]
            ["break-administrator", name] => match BrokenRule::ALL.iter().find(|rule| rule.name() == *name) {
                Some(rule) => Ok(Self::Order(Order::Break(*rule))),
                None => Err(alloc::format!("the administrator has no rule {name:?}")),
            },
            ["repair"] => Ok(Self::Order(Order::Repair)),
            words => SentinelAction::parse(words)?.map(Self::Machine),
        })
    }

    /// Returns the target machine, or `None` for an action of the administrator.
    pub(crate) fn node(&self) -> Option<u64> {
        match self {
            Self::Machine(action) => Some(action.node()),
            Self::Order(_) => None,
        }
    }
}

impl Order {
    /// Returns the machine that receives the slots.
    pub(super) fn to(self) -> Option<u64> {
        match self {
            Self::MoveSlot { to, .. } | Self::Reshard { to, .. } => Some(to),
            _ => None,
        }
    }
}

impl From<ClusterAction> for Action {
    fn from(action: ClusterAction) -> Self {
        Self::Deed(Deed::Cluster(action))
    }
}

impl fmt::Display for ClusterAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Machine(action) => action.fmt(f),
            Self::Order(Order::MoveSlot { slot, to }) => write!(f, "move-slot {slot} {to}"),
            Self::Order(Order::Reshard { slots, to }) => write!(f, "reshard {slots} {to}"),
            Self::Order(Order::Fix) => f.write_str("fix"),
            Self::Order(Order::Repair) => f.write_str("repair"),
            #[cfg(feature = "broken-rules")]
            Self::Order(Order::Break(rule)) => write!(f, "break-administrator {}", rule.name()),
            Self::Order(Order::Restart) => f.write_str("restart-administrator"),
        }
    }
}
