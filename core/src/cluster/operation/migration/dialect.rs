//! The commands and replies of atomic slot migration, which differ between Valkey 9 and Redis 8.4.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::cluster::bus::SlotSet;
use crate::cluster::topology::Reply;
use crate::resp::Value;

/// The server family, which determines the commands for atomic slot migration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Servers {
    /// Valkey 9 or later: `CLUSTER MIGRATESLOTS`, sent to the source.
    Valkey,
    /// Redis 8.4 or later: `CLUSTER MIGRATION`, sent to the target.
    Redis,
}

impl Servers {
    /// Returns the command that starts a migration to the node with the ID `target`.
    pub(crate) fn migration_command(self, slots: &[u16], target: &str) -> Vec<String> {
        let (before, after) = match self {
            Self::Redis => (["CLUSTER", "MIGRATION", "IMPORT"], None),
            Self::Valkey => (["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE"], Some(["NODE", target])),
        };
        let mut words = Vec::from(before.map(String::from));
        for (first, last) in SlotSet::from_iter(slots.iter().copied()).ranges() {
            words.extend([first.to_string(), last.to_string()]);
        }
        words.extend(after.into_iter().flatten().map(String::from));
        words
    }
}

/// The states of a finished migration.
pub(crate) const FINAL_STATES: [&str; 5] = ["success", "completed", "failed", "cancelled", "canceled"];

pub(crate) fn field<'a>(entry: &'a Value, name: &str) -> Option<&'a Value> {
    let mut fields = entry.fields()?;
    let found = fields.find(|(key, _)| key.as_bytes() == Some(name.as_bytes()));
    found.map(|(_, value)| value)
}
