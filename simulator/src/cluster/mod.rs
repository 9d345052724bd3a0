//! The Redis Cluster world: servers that monitor each other and share the slots, clients that route by their own maps,
//! and an administrator that moves slots.
//!
//! It may import `redis`, what that may, and the actions of `sentinel`.

pub(crate) mod action;
mod administrator;
pub(crate) mod config;
pub(crate) mod drawing;
pub(crate) mod invariants;
mod key_ledger;
mod member;
mod migration;
pub(crate) mod questions;
mod reasons;
mod scene;
mod serving;
pub(crate) mod storm;
pub(crate) mod view;

use alloc::string::String;
use alloc::vec::Vec;

use quorate::cluster::Address;
use quorate::cluster::bus::SlotSet;
use quorate::resp::Bytes;

use crate::base::time::Time;
use crate::redis::{SERVER_PORT, host, node_at};

pub(crate) use scene::ClusterScene;

/// An observation about the cluster, for the invariant checker.
#[derive(Clone, Debug)]
pub(crate) enum Fact {
    /// A node voted for machine `to`.
    Voted { epoch: u64, to: u64 },
    /// A replica won a failover election.
    Won { epoch: u64 },
    /// A master announced a changed config epoch or set of slots.
    Claimed { epoch: u64, slots: SlotSet },
    /// A node bumped its epoch without an election: after a slot assignment, a manual takeover or an epoch collision.
    BumpedEpoch { epoch: u64 },
    /// An operation that started at `since` exceeded the client's redirect limit.
    TooManyRedirects { write: u64, slot: u16, since: Time },
    /// The operation has sent `CLUSTER SETSLOT` to a machine.
    SetsSlot { node: u64, argv: Vec<Bytes> },
    /// A node has deleted these writes of a slot, for a newer owner or on the operation's command.
    Deleted {
        slot: u16,
        writes: Vec<u64>,
        is_commanded: bool,
    },
    /// A node misread its own `nodes.conf`, or received an invalid input.
    Broken(String),
}

/// Returns the address at which clients reach a machine.
fn address(node: u64) -> Address {
    Address::new(host(node), SERVER_PORT)
}

/// Returns the machine at an address.
fn machine_at(address: &Address) -> Option<u64> {
    node_at(&address.host)
}
