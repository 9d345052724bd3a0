//! Redis Cluster: which of the 16384 hash slots a key belongs to, and which node serves it.
//!
//! A cluster deals its keys out by slot: the CRC-16 of the key, modulo 16384. A key that contains a tag, `{...}`, is hashed by
//! the tag alone, so that related keys meet in one slot and one command may name them all. Which node serves a slot, nodes tell:
//! [`SlotMap`] reads what they say, [`SlotMap::merge`] finds out who is right, and [`Redirect`] what an error means for the map.
//!
//! What a member of a cluster does is [`node`], and what members tell each other, [`bus`].
//!
//! # Contract
//!
//! Slots, keys, plans and decisions are pure functions. [`Router`], [`ShardSubscriptions`] and [`node::Node`] are machines: tell them
//! what happened, and do what `poll` says. A key is bytes, not text: any value is allowed, NUL and invalid UTF-8 too. Nothing fails but
//! what says so, and slots are those of the server's `CLUSTER KEYSLOT` and `keyHashSlot`.
//!
//! ```
//! use quorate::cluster;
//!
//! assert_eq!(cluster::key_slot(b"foo"), 12182);                                    // one key
//! assert_eq!(cluster::hash_tag(b"{user1000}.following"), b"user1000");             // what of it is hashed
//! const FOO: u16 = cluster::key_slot_const(b"foo");                                // a literal, at compile time
//! assert_eq!(FOO, 12182);
//!
//! let keys = ["{a}1", "b", "{a}2"];
//! assert_eq!(cluster::key_slots(&keys), [15495, 3300, 15495]);                     // many at once
//! for (slot, indices) in &cluster::group_by_slot(&keys) {                          // one command a slot
//!     println!("slot {slot}: {:?}", indices.iter().map(|&i| keys[i as usize]).collect::<Vec<_>>());
//! }
//!
//! let tag = cluster::tag_for_slot(15495)?;                                         // a tag that lands where you want
//! assert_eq!(cluster::key_slot(format!("{{{tag}}}:queue").as_bytes()), 15495);
//! # Ok::<(), cluster::UnknownSlot>(())
//! ```

mod address;
#[cfg(feature = "cluster")]
pub mod bus;
#[cfg(feature = "cluster")]
mod command;
pub mod crc16;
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
pub mod planning;
mod redirect;
#[cfg(feature = "cluster")]
mod routing;
mod slots;
mod tag;
#[cfg(feature = "cluster")]
mod topology;

pub use address::Address;
#[cfg(feature = "cluster")]
pub use command::{
    BeginSearch, CommandFlag, CommandInfo, CommandName, FindKeys, Instead, KeyAccess, KeyPosition, KeySpec, KeysError,
    RequestPolicy, ResponsePolicy, keys_of,
};
#[cfg(feature = "client")]
pub(crate) use command::{Nature, Recent, Waits};
#[cfg(feature = "cluster")]
pub use diff::{Change, Why};
#[cfg(feature = "cluster")]
pub use map::{ClusterNode, Coverage, Health, NodeRole, OpenSlot, OpenWay, Shard, SlotMap, SlotRange};
#[cfg(feature = "cluster")]
pub use merge::{Merged, NoPlurality};
#[cfg(feature = "cluster")]
pub use moved::Moved;
pub use redirect::Redirect;
#[cfg(feature = "cluster")]
pub use routing::{
    Asked, Decision, Expected, MergeError, Owner, Part, PartFailure, Plan, PlanError, ReadPolicy, ReadRouter,
    RouteError, Router, RouterConfig, RouterOutput, Scope, ShardSubscriptions, SlotServing, SubscriptionOutput, decide,
    merge, plan,
};
#[cfg(feature = "client")]
pub(crate) use routing::{scan_cursor, scan_restart_cursor};
pub use slots::{
    SLOTS, SlotGroups, SlotGroupsIter, SlotsError, group_by_slot, hash_tag, key_slot, key_slot_const, key_slots,
    key_slots_into,
};
pub use tag::{Tag, UnknownSlot, tag_for_slot};
#[cfg(feature = "cluster")]
pub use topology::{Reply, TopologyError};
