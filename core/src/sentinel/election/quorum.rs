//! The arithmetic of a failover: how many sentinels must agree that a master is down, and how many must vote.

use alloc::format;

use crate::sentinel::machine::Sentinel;
use crate::sentinel::monitoring::instance::Flags;
use crate::sentinel::reports::error::Error;

/// What a number of sentinels can decide about one master.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[non_exhaustive]
pub struct Quorum {
    /// The number of sentinels that are known, up or not.
    pub known: u32,
    /// The number of those that are reachable, or that agree.
    pub available: u32,
    /// The master's configured quorum.
    pub quorum: u32,
    /// More than half of the known sentinels.
    pub majority: u32,
    /// The number of votes that elects a leader: the majority or the quorum, whichever is higher.
    pub votes_needed: u32,
    /// Whether the available sentinels can mark the master as objectively down.
    pub can_mark_down: bool,
    /// Whether they can elect a leader, and so fail the master over. `SENTINEL CKQUORUM` replies `OK` exactly then.
    pub can_elect: bool,
    /// The number of further sentinels that may fail while a leader can still be elected. It is also 0 if none can be.
    pub tolerated_failures: u32,
}

/// Returns what `available` of `known` sentinels can decide with this `quorum`. Both counts include the sentinel that
/// asks.
///
/// ```
/// let quorum = quorate::sentinel::check_quorum(5, 2, 2)?;
/// assert!(quorum.can_mark_down && !quorum.can_elect);
/// assert_eq!(quorum.votes_needed, 3);
/// # Ok::<(), quorate::sentinel::Error>(())
/// ```
///
/// # Errors
/// [`Error::Config`] if `known` or `quorum` is 0, or if `available` exceeds `known`.
pub fn check_quorum(known: u32, available: u32, quorum: u32) -> Result<Quorum, Error> {
    let reason = if known == 0 {
        "known must be at least 1".into()
    } else if quorum == 0 {
        "quorum must be at least 1".into()
    } else if available > known {
        format!("available must be at most known, which is {known}; found {available}")
    } else {
        return Ok(Quorum::new(known, available, quorum));
    };
    Err(Error::Config(reason))
}

impl Quorum {
    /// The rules are those of `sentinelCheckObjectivelyDown` and `sentinelGetLeader`.
    fn new(known: u32, available: u32, quorum: u32) -> Self {
        let majority = known / 2 + 1;
        let votes_needed = majority.max(quorum);
        Self {
            known,
            available,
            quorum,
            majority,
            votes_needed,
            can_mark_down: available >= quorum,
            can_elect: available >= votes_needed,
            tolerated_failures: available.saturating_sub(votes_needed),
        }
    }
}

impl Sentinel {
    /// Returns what this sentinel and those that it sees up can decide about a master, as `SENTINEL CKQUORUM` does. The
    /// result is `None` if that master is not monitored.
    pub fn check_quorum(&self, name: &str) -> Option<Quorum> {
        self.find_master(name).map(|group| self.usable_quorum(group))
    }

    pub(crate) fn usable_quorum(&self, group: usize) -> Quorum {
        let others = self.groups[group].sentinels.iter();
        let up = others.filter(|&&index| !self.instances[index].is(Flags::S_DOWN | Flags::O_DOWN));
        self.quorum_of(group, with_self(up.count()))
    }

    /// Returns what `available` of a group's sentinels can decide.
    pub(crate) fn quorum_of(&self, group: usize, available: u32) -> Quorum {
        let group = &self.groups[group];
        Quorum::new(with_self(group.sentinels.len()), available, group.config.quorum)
    }
}

pub(crate) fn with_self(others: usize) -> u32 {
    u32::try_from(others).unwrap_or(u32::MAX).saturating_add(1)
}
