//! The versions of the simulation's rules. This is the only file that selects old behaviour.
//!
//! The newest version runs the machines as drivers do. Older ones exist so that saved runs replay. Add a switch only
//! if a stored run would otherwise end differently.

use alloc::format;
use alloc::string::String;

use super::error::Error;

/// The newest version of the simulation's rules, which new worlds use. The setting `rules` selects an earlier one.
pub const RULES_VERSION: u32 = 4;

/// The oldest version that can be selected. It also runs the scripts of earlier versions, and those that name none.
pub(crate) const OLDEST: u32 = 3;

/// The name of the setting.
pub(crate) const SETTING: &str = "rules";

/// The ways in which a version differs from the newest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct OldRules {
    /// The client, the router and discovery recover as their `legacy` methods describe.
    pub(crate) redis_clients: bool,
    /// The administrator runs lists of steps, without owner checks, and its repairs trust key counts.
    pub(crate) slot_plans: bool,
    /// With a prompt driver, a Raft lease lasts until the leader steps down, and a read may be answered twice.
    pub(crate) raft_reads: bool,
    /// A Raft node sends a round of heartbeats for each read, repeats whole probes, and has no progress guarantee.
    pub(crate) raft_progress: bool,
    /// The etcd proxy adds a watch to a shared one without a member's check.
    pub(crate) unchecked_watches: bool,
    /// A watch that a guest cancels through etcd's JSON gateway goes on at the member.
    pub(crate) local_watch_cancel: bool,
    /// etcd refuses a guest's alarm, unknown enum names, and an empty transaction without a token.
    pub(crate) etcd_refusals: bool,
    /// `GETEX PERSIST` counts as a write even if the key had no expiry.
    pub(crate) persist_always_writes: bool,
    /// The action `command` has only the commands of the world's own clients, and ignores most of `CLIENT`.
    pub(crate) few_operator_commands: bool,
    /// Guests cannot set `maxmemory`, output limits, keyspace notifications or users.
    pub(crate) few_server_settings: bool,
    /// A Redis server that starts ignores `key-load-delay`.
    pub(crate) instant_load: bool,
}

impl OldRules {
    pub(crate) fn of(version: u32) -> Self {
        let before_4 = version < 4;
        Self {
            redis_clients: before_4,
            slot_plans: before_4,
            raft_reads: before_4,
            raft_progress: before_4,
            unchecked_watches: before_4,
            local_watch_cancel: before_4,
            etcd_refusals: before_4,
            persist_always_writes: before_4,
            few_operator_commands: before_4,
            few_server_settings: before_4,
            instant_load: before_4,
        }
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
    fn the_newest_version_enables_no_old_behaviour() {
        assert_eq!(OldRules::of(RULES_VERSION), OldRules::default());
    }
}
