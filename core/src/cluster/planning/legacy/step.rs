//! The steps of a plan.

use alloc::vec::Vec;

use crate::cluster::address::Address;

/// One step of a plan. Run the steps in order, and wait for each to complete before starting the next.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, crate::de::Deserialize))]
#[non_exhaustive]
pub enum Step {
    /// Send a command to a node. The reply must not be an error.
    ///
    /// One error is harmless: `Please use SETSLOT only with …` in reply to `SETSLOT … NODE id`, if the node is now a
    /// replica of that same `id`. It gave away its last slot. From any other replica the error means a failover, and
    /// continuing deletes keys. Plans from [`move_slots`](crate::cluster::planning::move_slots) do not need this
    /// exception.
    Command {
        /// The node to send the command to.
        node: Address,
        /// The command name and its arguments.
        argv: Vec<Vec<u8>>,
    },
    /// Move all keys of a slot in database 0. Send the source `CLUSTER GETKEYSINSLOT slot 10`, then `MIGRATE` with
    /// those keys, and repeat until none are left.
    ///
    /// `BUSYKEY` means that an earlier `MIGRATE` timed out and left a key on both nodes. Keep the copy that clients
    /// see: send the source `EXISTS key`. On 1, migrate that key with `REPLACE`. On `MOVED`, send the source `ASKING`
    /// and `DEL key`.
    MigrateKeys {
        /// The hash slot, from 0 to 16383.
        slot: u16,
        /// The source node, which has the keys.
        from: Address,
        /// The target node, which receives the keys.
        to: Address,
    },
    /// Wait until all these nodes report the same owner for every slot. `redis-cli` waits one second before its first
    /// check.
    AwaitAgreement {
        /// The nodes that must agree.
        nodes: Vec<Address>,
    },
    /// Wait until each of these primaries knows the config epochs of the others, and no two epochs are equal (the
    /// seventh field of `CLUSTER NODES`). This takes at most about half of `cluster-node-timeout`.
    ///
    /// A node may claim a slot with a lower epoch than the previous owner's. A peer that has not learned that the
    /// previous owner gave up the slot then sends an `UPDATE` that names that owner. If the claimant does not know that
    /// owner's epoch yet, it accepts the update and deletes the keys.
    AwaitEpochs {
        /// The primaries to check.
        nodes: Vec<Address>,
    },
    /// Move all keys of a slot in every database, starting at 0. `SELECT` the database on a connection to the source,
    /// then proceed as in [`MigrateKeys`](Self::MigrateKeys), passing the database number to `MIGRATE`. Only
    /// [`with_databases`](crate::cluster::planning::with_databases) produces this step.
    MigrateKeysInDatabases {
        /// The hash slot, from 0 to 16383.
        slot: u16,
        /// The number of databases.
        databases: u32,
        /// The source node, which has the keys.
        from: Address,
        /// The target node, which receives the keys.
        to: Address,
    },
    /// Poll a node with this command until [`migration_over`](crate::cluster::planning::migration_over) returns true
    /// for the reply. Only [`migrate`](crate::cluster::planning::migrate) produces this step.
    AwaitMigration {
        /// The node to poll.
        node: Address,
        /// The status command and its arguments.
        argv: Vec<Vec<u8>>,
    },
}

impl Step {
    /// Returns whether this step sends `CLUSTER SETSLOT slot action …` to the node `to`.
    pub(super) fn is_setslot(&self, to: &Address, action: &str) -> bool {
        matches!(self, Self::Command { node, argv } if node == to && argv.get(3).is_some_and(|word| word == action.as_bytes()))
    }

    pub(crate) fn command(node: &Address, words: &[&str]) -> Self {
        Self::Command {
            node: node.clone(),
            argv: words.iter().map(|word| word.as_bytes().to_vec()).collect(),
        }
    }
}
