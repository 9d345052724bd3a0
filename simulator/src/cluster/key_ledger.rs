//! Checks that the operation neither deletes nor hides an acknowledged key.
//!
//! A key that disappears from a server is fine if `MIGRATE` has put it on another. It is also not the operation's fault
//! if a restart or a full synchronization has dropped it, because Redis loses those writes by itself.
//!
//! The operation is at fault if one of its own steps causes the loss: its claim to a slot demotes a server or makes one
//! delete keys, or its `DEL` removes the only copy. Those cases are checked here. At the end of a run, convergence also
//! requires that no master holds a key of another's slot.

use alloc::collections::BTreeMap;

use quorate::cluster::bus::SlotSet;
use quorate::cluster::key_slot;
use quorate::resp::Bytes;

use super::member::{Claim, Member};
use crate::base::sentence::Message;
use crate::base::time::Time;
use crate::redis::node_id::machine;
use crate::redis::{Redis, Write, text, write_name};
use crate::scene::invariant::{Found, Invariant};

#[derive(Clone, Debug, Default)]
pub(super) struct KeyLedger {
    /// The longest time from a survey to its claim.
    margin: Time,
    /// When each machine last started or changed its role.
    role_changes: BTreeMap<u64, Time>,
    /// When the operation last sent a claim to each slot.
    claims: BTreeMap<u16, Time>,
}

/// The machines at one moment.
#[derive(Clone, Copy)]
pub(super) struct Machines<'a> {
    pub(super) servers: &'a [Redis],
    pub(super) members: &'a [Member],
}

impl<'a> Machines<'a> {
    /// Returns the wanted masters that have not been replaced, including those that are down.
    fn masters(self, is_wanted: impl Fn(&Member) -> bool) -> impl Iterator<Item = (&'a Member, &'a Redis)> {
        let is_replaced = move |member: &Member| {
            let Claim { epoch, slots } = &member.claimed;
            let mut newer = self.members.iter().filter(|other| other.claimed.epoch > *epoch);
            newer.any(|other| {
                slots.iter().filter(|slot| other.claimed.slots.contains(*slot)).count() > usize::from(slots.len() / 2)
            })
        };
        let all = self.members.iter().zip(self.servers);
        all.filter(move |(member, server)| server.follows().is_none() && is_wanted(member) && !is_replaced(member))
    }
}

impl KeyLedger {
    pub(super) fn new(node_timeout: Time) -> Self {
        Self {
            margin: node_timeout / 2,
            ..Self::default()
        }
    }

    pub(super) fn role_changed(&mut self, node: u64, now: Time) {
        self.role_changes.insert(node, now);
    }

    /// Returns whether a machine has changed too late for a command that was sent at `sent` to take that into account.
    fn is_unforeseen(&self, node: u64, sent: Time) -> bool {
        self.role_changes.get(&node).is_some_and(|at| at + self.margin >= sent)
    }

    /// Checks a `CLUSTER SETSLOT` that is sent to the machine `to`.
    pub(super) fn check_command(
        &mut self,
        to: u64,
        argv: &[Bytes],
        machines: Machines<'_>,
        now: Time,
    ) -> Option<Found> {
        let slot: u16 = text(argv.get(2)?).parse().ok()?;
        let receiver = machines.members.iter().find(|member| member.id == to)?;
        let key_on = |server: &Redis| server.data().keys().find(|key| key_slot(key) == slot).map(text);
        let (holder, message) = match &argv[3..] {
            [action, id] if **action == *b"NODE" && text(id) == *receiver.name.text() => {
                self.claims.insert(slot, now);
                let is_owner = |member: &Member| {
                    member.id != to && slots_of(member).contains(slot) && !self.is_unforeseen(member.id, now)
                };
                let (owner, server) = machines.masters(is_owner).next()?;
                // A master that loses its last slot drops all its keys.
                let key = match slots_of(owner).len() {
                    1 => text(server.data().keys().next()?),
                    _ => key_on(server)?,
                };
                let message = Message::new(
                    "claim-loses-key",
                    "the administrator gives slot {} to node {}, which deletes the key {} on node {}",
                    &[&slot, &to, &key, &owner.id],
                );
                (owner.id, message)
            }
            [action] if **action == *b"STABLE" => {
                let node = receiver.node().filter(|node| node.owner(slot) == Some(node.id()))?;
                let target = machine(&node.migrating_slots().find(|(open, _)| *open == slot)?.1)?;
                let (_, server) = machines.masters(|member| member.id == target).next()?;
                let message = Message::new(
                    "close-hides-key",
                    "the administrator closes slot {}, but its key {} is on node {}",
                    &[&slot, &key_on(server)?, &target],
                );
                (target, message)
            }
            _ => return None,
        };
        Some(Found::new(Invariant::Fence, &[holder], message))
    }

    /// Checks an acknowledged write that `node` has deleted.
    pub(super) fn check_deleted(
        &self,
        node: u64,
        (slot, write): (u16, Write),
        is_commanded: bool,
        machines: Machines<'_>,
    ) -> Option<Found> {
        if !is_commanded {
            // Redis hands a slot over without a vote, so a failover of an owner at that time can overrule either side.
            let sent = *self.claims.get(&slot)?;
            let mut owners = machines
                .members
                .iter()
                .filter(|member| member.id == node || member.claimed.slots.contains(slot));
            if owners.any(|member| self.is_unforeseen(member.id, sent)) {
                return None;
            }
        }
        let mut copies = machines.servers.iter().filter(|server| server.follows() != Some(node));
        if copies.any(|server| server.data().writes().contains_key(&write)) {
            return None;
        }
        let message = Message::new(
            "move-loses-write",
            "node {} deleted from slot {} the acknowledged write {}",
            &[&node, &slot, &write_name(write)],
        );
        Some(Found::new(Invariant::Fence, &[node], message))
    }
}

/// Returns a master's slots, or its last ones if it is down.
fn slots_of(member: &Member) -> &SlotSet {
    member.claim().map_or(&member.claimed.slots, |(_, slots)| slots)
}
