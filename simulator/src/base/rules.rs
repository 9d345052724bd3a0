//! The versions of the simulation's rules.
//!
//! The newest version runs the machines as drivers do. The one before it exists so that saved runs replay. Add no
//! version, and no further use of [`Rules::Old`]: a correction applies to saved runs too.

use alloc::format;
use alloc::string::String;

use super::error::Error;

/// The newest version of the simulation's rules, which new worlds use. The setting `rules` selects an earlier one.
pub const RULES_VERSION: u32 = 4;

/// The oldest version that can be selected. It also runs the scripts of earlier versions, and those that name none.
pub(crate) const OLDEST: u32 = 3;

/// The name of the setting.
pub(crate) const SETTING: &str = "rules";

/// The rules that a world runs under.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Rules {
    #[default]
    Current,
    /// Version 3, which differs in these ways:
    ///
    /// - The client, the router and discovery recover as their `legacy` methods describe.
    /// - The administrator runs lists of steps, without owner checks, and its repairs trust key counts.
    /// - With a prompt driver, a Raft lease lasts until the leader steps down, and a read may be answered twice.
    /// - A Raft node sends a round of heartbeats for each read, repeats whole probes, and has no progress guarantee.
    /// - The etcd proxy adds a watch to a shared one without a member's check.
    /// - A watch that a guest cancels through etcd's JSON gateway goes on at the member.
    /// - etcd refuses a guest's alarm, unknown enum names, and an empty transaction without a token.
    /// - `GETEX PERSIST` counts as a write even if the key had no expiry.
    /// - The action `command` has only the commands of the world's own clients, and ignores most of `CLIENT`.
    /// - Guests cannot set `maxmemory`, output limits, keyspace notifications or users.
    /// - A Redis server that starts ignores `key-load-delay`.
    Old,
}

impl Rules {
    pub(crate) fn of(version: u32) -> Self {
        if version < RULES_VERSION {
            Self::Old
        } else {
            Self::Current
        }
    }

    pub(crate) fn are_old(self) -> bool {
        self == Self::Old
    }
}

/// Parses the setting's value: a version, or `latest`.
pub(crate) fn parse(value: &str) -> Result<u32, Error> {
    match value.parse() {
        Ok(version @ OLDEST..=RULES_VERSION) => Ok(version),
        _ if value == "latest" => Ok(RULES_VERSION),
        _ => Err(Error::InvalidValue {
            name: SETTING.into(),
            value: format!("{value}; expected {OLDEST} to {RULES_VERSION}, or latest"),
        }),
    }
}

/// Returns the version for a script without the setting. One without steps has no run to keep: it makes a new world.
pub(crate) fn implied(stamped: Option<u32>, has_steps: bool) -> u32 {
    match stamped {
        Some(version) => version.clamp(OLDEST, RULES_VERSION),
        None if has_steps => OLDEST,
        None => RULES_VERSION,
    }
}

/// Returns a report's sentence about an old version.
pub(crate) fn notice(version: u32) -> Option<String> {
    (version != RULES_VERSION).then(|| {
        format!("this run used the old rules {version}; the setting `rules {RULES_VERSION}` runs today's code")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_versions_before_the_newest_run_old_behaviour() {
        assert_eq!([OLDEST, RULES_VERSION].map(Rules::of), [Rules::Old, Rules::Current]);
    }
}
