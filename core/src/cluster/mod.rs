//! Redis Cluster: which of the 16384 hash slots a key belongs to, and which node serves it.
//!
//! A cluster distributes its keys by slot: the CRC-16 of the key, modulo 16384. If a key contains a hash tag, `{...}`,
//! only the tag is hashed, so related keys share a slot and one command can use them all. [`SlotMap`] parses a node's
//! view of the slot owners, [`SlotMap::merge`] reconciles several views, and [`Redirect`] parses errors such as
//! `MOVED`.
//!
//! [`node`] implements a cluster member, and [`bus`] the messages that members exchange. [`operation`] creates,
//! reshards and repairs a cluster.
//!
//! # Contract
//!
//! Slots, keys, plans and decisions are pure functions. [`Router`], [`ShardSubscriptions`] and [`node::Node`] are state
//! machines: call a method for each input, and carry out the outputs of `poll`. A key is bytes, not text: any value is
//! allowed, including NUL and invalid UTF-8. A function fails only where that is documented. Slots match the server's
//! `CLUSTER KEYSLOT` and `keyHashSlot`.
//!
//! ```
//! use quorate::cluster;
//!
//! assert_eq!(cluster::key_slot(b"foo"), 12182);                                    // one key
//! assert_eq!(cluster::hash_tag(b"{user1000}.following"), b"user1000");             // the hashed part
//!
//! let keys = ["{a}1", "b", "{a}2"];
//! assert_eq!(cluster::key_slots(&keys), [15495, 3300, 15495]);                     // many at once
//! for (slot, indices) in &cluster::group_by_slot(&keys) {                          // one command per slot
//!     println!("slot {slot}: {:?}", indices.iter().map(|&i| keys[i as usize]).collect::<Vec<_>>());
//! }
//!
//! let tag = cluster::tag_for_slot(15495)?;                                         // a tag for a given slot
//! assert_eq!(cluster::key_slot(format!("{{{tag}}}:queue").as_bytes()), 15495);
//! # Ok::<(), cluster::UnknownSlot>(())
//! ```

mod address;
#[cfg(feature = "cluster")]
pub mod bus;
#[cfg(feature = "cluster")]
mod diff;
#[cfg(feature = "cluster")]
mod map;
#[cfg(feature = "cluster")]
mod merge;
#[cfg(feature = "cluster")]
mod moved;
#[cfg(feature = "cluster")]
pub mod node;
#[cfg(feature = "cluster")]
pub mod operation;
#[cfg(feature = "cluster")]
pub mod planning;
mod redirect;
#[cfg(feature = "cluster")]
mod routing;
mod slots;
#[cfg(feature = "cluster")]
mod topology;

#[cfg(feature = "cluster")]
pub use crate::command::{
    BeginSearch, CommandFlag, CommandInfo, CommandName, FindKeys, Instead, KeyAccess, KeyPosition, KeySpec, KeysError,
    RequestPolicy, ResponsePolicy, keys_of,
};
pub use address::Address;
#[cfg(feature = "cluster")]
pub use diff::{Change, Why};
#[cfg(feature = "cluster")]
pub use map::{ClusterNode, Coverage, Health, NodeRole, OpenSlot, OpenWay, Shard, SlotMap, SlotRange};
#[cfg(feature = "cluster")]
pub use merge::{Merged, NoPlurality};
#[cfg(feature = "cluster")]
pub use moved::Moved;
pub use redirect::Redirect;
#[cfg(feature = "client")]
pub(crate) use routing::IDS_PER_COMMAND;
#[cfg(feature = "cluster")]
pub use routing::{
    Asked, Decision, Expected, MergeError, Owner, Part, PartFailure, Plan, PlanError, ReadPolicy, ReadRouter,
    RouteError, Router, RouterConfig, RouterOutput, Scope, ShardSubscriptions, SlotServing, SubscriptionOutput, decide,
    merge, plan,
};
pub use slots::{
    SLOTS, SlotGroups, SlotGroupsIter, SlotsError, Tag, UnknownSlot, group_by_slot, hash_tag, key_slot, key_slots,
    key_slots_into, tag_for_slot,
};
#[cfg(feature = "cluster")]
pub use topology::{Reply, TopologyError};
