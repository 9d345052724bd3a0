//! What can be done to a cluster from outside.

use alloc::string::String;
use core::fmt;

use crate::action::{Action, Deed, node};
use crate::sentinel::action::SentinelAction;

/// What can be done to a cluster. As text, in scripts:
///
/// | text | what it does |
/// |---|---|
/// | `clock 4 +5s`, `clock 4 -1s` | a machine's clock jumps |
/// | `command 4 cluster failover` | an operator who sits at the machine says that to its server; an error is a refusal. `@2` is what machine 2 is called, as in `command 4 cluster replicate @2` |
/// | `move-slot 12182 2` | the administrator moves a slot to that master, with its keys |
/// | `reshard 1000 4` | the administrator moves so many slots to that master, from all others |
/// | `fix` | the administrator closes slots that were left open, and gives away up to 64 that have no owner |
/// | `repair` | the administrator plans a fix from the masters that answer, for any number of slots. A plan that could lose keys is refused |
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ClusterAction {
    /// What can be done to any server.
    Machine(SentinelAction),
    /// What the administrator is asked to do.
    Order(Order),
}

/// What an administrator does, with the steps that [`quorate::cluster::planning`] has for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[allow(missing_docs, reason = "the table above says what each does")]
pub enum Order {
    MoveSlot { slot: u16, to: u64 },
    Reshard { slots: u16, to: u64 },
    Fix,
    Repair,
}

impl ClusterAction {
    /// None if no action of this kind begins so.
    pub(crate) fn parse(words: &[&str]) -> Option<Result<Self, String>> {
        let slots = |word: &str| {
            let slots = word.parse().ok().filter(|slots| *slots <= quorate::cluster::SLOTS);
            slots.ok_or_else(|| alloc::format!("expected slots up to 16384, found {word:?}"))
        };
        let order = |make: fn(u16, u64) -> Order, word, to| Ok(Self::Order(make(slots(word)?, node(to)?)));
        Some(match words {
            ["move-slot", slot, to] => order(|slot, to| Order::MoveSlot { slot, to }, slot, to),
            ["reshard", count, to] => order(|slots, to| Order::Reshard { slots, to }, count, to),
            ["fix"] => Ok(Self::Order(Order::Fix)),
            ["repair"] => Ok(Self::Order(Order::Repair)),
            words => SentinelAction::parse(words)?.map(Self::Machine),
        })
    }

    /// The machine that is told something; none if the administrator is.
    pub(crate) fn node(&self) -> Option<u64> {
        match self {
            Self::Machine(action) => Some(action.node()),
            Self::Order(_) => None,
        }
    }
}

impl Order {
    /// The machine that gets slots.
    pub(super) fn to(self) -> Option<u64> {
        match self {
            Self::MoveSlot { to, .. } | Self::Reshard { to, .. } => Some(to),
            Self::Fix | Self::Repair => None,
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
        }
    }
}
