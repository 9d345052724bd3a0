//! A world of Redis Cluster: servers that look after each other and share the slots, clients that route by maps of their own, and an
//! administrator who moves slots.

pub(crate) mod action;
mod administrator;
mod client;
pub(crate) mod config;
pub(crate) mod drawing;
pub(crate) mod invariants;
mod member;
pub(crate) mod news;
pub(crate) mod questions;
mod serving;
mod site;
pub(crate) mod storm;
mod transfer;
pub(crate) mod view;

use alloc::string::String;
use alloc::vec::Vec;

use quorate::cluster::Address;
use quorate::cluster::bus::{NodeId, SlotSet};

use crate::redis::{SERVER_PORT, host, node_at, run_id};
use crate::time::Time;
pub(crate) use site::Site;

/// What invariants look at, beside what they do of servers.
#[derive(Clone, Debug)]
pub(crate) enum Fact {
    /// A node gave its vote, in that epoch, to that machine.
    Voted { epoch: u64, to: u64 },
    /// A node was elected to take its master's place in that epoch.
    Won { epoch: u64 },
    /// A master told others of another epoch or other slots of its own than before.
    Claimed { epoch: u64, slots: SlotSet },
    /// A node took an epoch without having asked anybody: as it took a slot over, was told to take over, or shared one with another.
    Took { epoch: u64 },
    /// A client asked at that time, and was sent from one server to the next until it gave up.
    Astray { write: u64, slot: u16, since: Time },
    /// The administrator is going to give these slots to the masters that answered its survey. The slots are in order.
    Reassigns { slots: Vec<u16>, surveyed: Vec<u64> },
    /// A node read another file than it wrote, or was told what cannot be.
    Broken(String),
}

/// What a machine is called, since it last lost its file.
fn name(node: u64, since: u64) -> NodeId {
    NodeId::parse(&run_id(node, since)).unwrap_or(NodeId::NULL)
}

/// The machine that is called so.
pub(crate) fn machine(id: &NodeId) -> Option<u64> {
    let text = id.text();
    let number = |digits| u64::from_str_radix(text.get(digits)?, 16).ok();
    let (node, since) = (number(0..4)?, number(4..8)?);
    (name(node, since) == *id).then_some(node)
}

/// Where clients reach a machine.
fn address(node: u64) -> Address {
    Address::new(host(node), SERVER_PORT)
}

/// The machine at an address.
fn at(address: &Address) -> Option<u64> {
    node_at(&address.host)
}
