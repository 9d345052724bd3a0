//! The server's decision to serve, redirect or reject a command (`getNodeByQuery`).

use core::fmt;

use crate::cluster::address::Address;

/// The owner of a slot, from one node's point of view.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Owner {
    /// The slot is unassigned.
    Nobody,
    /// This node owns the slot.
    Me,
    /// This node is a replica, and its primary at this address owns the slot.
    MyPrimary(Address),
    /// Another node, at this address, owns the slot.
    Other(Address),
}

/// A node's state for the slot that a command addresses.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct SlotServing {
    /// The owner of the slot.
    pub owner: Owner,
    /// The migration's target, if the node is migrating the slot. Also set on a replica that knows of its primary's
    /// migration, as replicas do since Valkey 8.
    pub migrating_to: Option<Address>,
    /// Whether the node is importing the slot.
    pub importing: bool,
}

/// The properties of a command, its connection and the node that determine whether the node serves the command.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Asked {
    /// The number of keys in the command, or in all commands of a transaction.
    pub keys: u32,
    /// The number of distinct keys.
    pub distinct_keys: u32,
    /// The number of keys that the node does not hold. Ignored for sharded pub/sub, because channels are not stored.
    pub missing_keys: u32,
    /// Whether the keys hash to more than one slot.
    pub several_slots: bool,
    /// Whether the command writes.
    pub write: bool,
    /// Whether the command is a sharded pub/sub command.
    pub pubsub_shard: bool,
    /// Whether the command is `MIGRATE`, which is allowed on an open slot.
    pub migrate: bool,
    /// Whether `ASKING` directly preceded the command, or the command implies it.
    pub asking: bool,
    /// Whether the connection has sent `READONLY`.
    pub readonly: bool,
    /// Whether the node considers the cluster down.
    pub cluster_down: bool,
    /// The setting `cluster-allow-reads-when-down`. The server's default is no.
    pub allow_reads_when_down: bool,
    /// The setting `cluster-allow-pubsubshard-when-down`. The server's default is yes.
    pub allow_pubsub_when_down: bool,
}

/// A node's decision to serve, redirect or reject a command.
///
/// `Display` formats the error reply as the server does.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Decision {
    /// The node serves the command.
    Serve,
    /// `MOVED`: another node owns the slot.
    Moved {
        /// The hash slot, from 0 to 16383.
        slot: u16,
        /// The address of the slot's owner.
        address: Address,
    },
    /// `ASK`: the slot is migrating, and this node has none of the keys.
    Ask {
        /// The hash slot, from 0 to 16383.
        slot: u16,
        /// The address of the migration's target.
        address: Address,
    },
    /// `TRYAGAIN`: the slot is being migrated, and this node lacks some of the keys.
    TryAgain,
    /// `CROSSSLOT`: the keys hash to different slots.
    CrossSlot,
    /// `CLUSTERDOWN`: the slot is unassigned.
    SlotUnserved,
    /// `CLUSTERDOWN`: the cluster is down.
    ClusterDown,
    /// `CLUSTERDOWN`: the cluster is down and only accepts reads.
    ClusterDownReadOnly,
}

impl fmt::Display for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Serve => f.write_str("OK"),
            Self::Moved { slot, address } => write!(f, "MOVED {slot} {}:{}", address.host, address.port),
            Self::Ask { slot, address } => write!(f, "ASK {slot} {}:{}", address.host, address.port),
            Self::TryAgain => f.write_str("TRYAGAIN Multiple keys request during rehashing of slot"),
            Self::CrossSlot => f.write_str("CROSSSLOT Keys in request don't hash to the same slot"),
            Self::SlotUnserved => f.write_str("CLUSTERDOWN Hash slot not served"),
            Self::ClusterDown => f.write_str("CLUSTERDOWN The cluster is down"),
            Self::ClusterDownReadOnly => f.write_str("CLUSTERDOWN The cluster is down and only accepts read commands"),
        }
    }
}

/// Decides whether a node serves, redirects or rejects a command whose first key hashes to `slot`. The checks run in
/// the server's order, which affects the result.
pub fn decide(slot: u16, serving: &SlotServing, asked: &Asked) -> Decision {
    if asked.keys == 0 {
        return Decision::Serve;
    }
    if serving.owner == Owner::Nobody {
        return Decision::SlotUnserved;
    }
    if asked.several_slots {
        return Decision::CrossSlot;
    }
    if asked.cluster_down {
        match () {
            () if asked.pubsub_shard && asked.allow_pubsub_when_down => {}
            () if asked.pubsub_shard || !asked.allow_reads_when_down => return Decision::ClusterDown,
            () if asked.write => return Decision::ClusterDownReadOnly,
            () => {}
        }
    }
    let is_replica = matches!(serving.owner, Owner::MyPrimary(_));
    let can_send_ask = serving.owner == Owner::Me || is_replica && asked.readonly;
    let migrating = serving.migrating_to.as_ref().filter(|_| can_send_ask);
    if asked.migrate && !is_replica && (migrating.is_some() || serving.importing) {
        return Decision::Serve;
    }
    let missing = if asked.pubsub_shard { 0 } else { asked.missing_keys };
    if let Some(address) = migrating
        && missing > 0
    {
        return match missing < asked.keys {
            true => Decision::TryAgain,
            false => Decision::Ask {
                slot,
                address: address.clone(),
            },
        };
    }
    if serving.importing && asked.asking {
        return match asked.distinct_keys >= 2 && missing > 0 {
            true => Decision::TryAgain,
            false => Decision::Serve,
        };
    }
    match &serving.owner {
        Owner::Me => Decision::Serve,
        Owner::MyPrimary(_) if (asked.readonly || asked.pubsub_shard) && !asked.write => Decision::Serve,
        Owner::MyPrimary(address) | Owner::Other(address) => Decision::Moved {
            slot,
            address: address.clone(),
        },
        Owner::Nobody => Decision::SlotUnserved,
    }
}
