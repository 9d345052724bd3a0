//! Clusters with several databases (`cluster-databases`, since Valkey 9).
//!
//! A slot spans all databases, but `GETKEYSINSLOT`, `COUNTKEYSINSLOT` and `MIGRATE` act on the selected one (valkey PR
//! 1671). A node that learns over the bus that it has lost a slot deletes the slot's keys in every database.
//!
//! Without scripts, only one command checks all databases and fails if keys are left: `CLUSTER SETSLOT slot NODE id`,
//! sent to the owner. So a plan sends it to the old owner before the new owner may claim the slot, unless the cluster
//! is known to have one database.

use alloc::vec::Vec;

use super::step::Step;

/// Adapts a plan to the cluster's number of databases: the value of `CONFIG GET cluster-databases`, or 1 if there is no
/// such setting.
///
/// | `databases` | Result |
/// |---|---|
/// | 0 (unknown) | The plan is unchanged. It moves database 0, and the old owner refuses to give up a slot that has keys in another |
/// | 1 | No check is needed, so the new owner gets `SETSLOT NODE` first. Clients are then never redirected back and forth (redis#7116) |
/// | more | [`Step::MigrateKeysInDatabases`] moves the keys of every database. The old owner still checks that none is left |
///
/// For a repair, set [`FixOptions::databases`](crate::cluster::planning::FixOptions::databases), which also chooses owners.
pub fn with_databases(steps: Vec<Step>, databases: u32) -> Vec<Step> {
    match databases {
        0 => steps,
        1 => notify_new_owners_first(steps),
        _ => steps.into_iter().map(|step| in_databases(step, databases)).collect(),
    }
}

/// Swaps the two `SETSLOT NODE` commands after each migration of keys or its owner check, if the first goes to the old
/// owner.
fn notify_new_owners_first(mut steps: Vec<Step>) -> Vec<Step> {
    for index in 0..steps.len() {
        if let [before, first, second, ..] = &mut steps[index..]
            && let (Step::Command { node: old, argv }, Step::Command { node: new, argv: same }) = (&*first, &*second)
            && argv == same
            && (matches!(before, Step::MigrateKeys { from, to, .. } if (&*from, &*to) == (old, new))
                || before.is_setslot(old, "MIGRATING"))
        {
            core::mem::swap(first, second);
        }
    }
    steps
}

fn in_databases(step: Step, databases: u32) -> Step {
    match step {
        Step::MigrateKeys { slot, from, to } => Step::MigrateKeysInDatabases {
            slot,
            databases,
            from,
            to,
        },
        other => other,
    }
}
