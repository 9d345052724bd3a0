//! The invariants of cluster members and acknowledged writes.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use quorate::cluster::bus::{NodeFlags, SlotSet};
use quorate::replication::{History, HistoryCause};

use super::Fact;
use super::config::ClusterConfig;
use super::key_ledger::{KeyLedger, Machines};
use super::member::{MAX_TICK_GAP, Member};
use crate::base::network::Address;
use crate::base::sentence::Message;
use crate::base::time::{MILLISECOND, SECOND, Time, print_time};
use crate::redis::node_id::machine;
use crate::redis::{self, Redis, Write, WriteTracker, write_name};
use crate::scene::effects::Effects;
use crate::scene::invariant::{Found, Invariant, Violations};

/// The invariants of a Redis Cluster world.
pub(crate) const ALL: [Invariant; 8] = [
    Invariant::OneOwner,
    Invariant::OneWinner,
    Invariant::OneVote,
    Invariant::NoLateWrites,
    Invariant::ReachesOwner,
    Invariant::LedgerTruth,
    Invariant::BoundedLoss,
    Invariant::Fence,
];

#[derive(Clone, Debug)]
pub(crate) struct Checker {
    config: ClusterConfig,
    tracker: WriteTracker,
    keys: KeyLedger,
    /// The slots that each machine last claimed, by config epoch.
    claims: BTreeMap<u64, Vec<(u64, SlotSet)>>,
    /// The (node, epoch) pairs of config epochs that were taken without an election.
    taken: BTreeSet<(u64, u64)>,
    /// The election winner of each epoch.
    winners: BTreeMap<u64, u64>,
    /// The candidate that received each vote, by (voter, epoch).
    votes: BTreeMap<(u64, u64), u64>,
    /// When each slot was last seen migrating.
    open: BTreeMap<u16, Time>,
    /// The first violation of each invariant.
    violations: Violations,
}

impl Checker {
    pub(super) fn new(config: &ClusterConfig) -> Self {
        Self {
            config: config.clone(),
            tracker: WriteTracker::default(),
            keys: KeyLedger::new(config.node_timeout),
            claims: BTreeMap::new(),
            taken: BTreeSet::new(),
            winners: BTreeMap::new(),
            votes: BTreeMap::new(),
            open: BTreeMap::new(),
            violations: Violations::default(),
        }
    }

    pub(super) fn violations(&self) -> &Violations {
        &self.violations
    }

    pub(super) fn tracker(&self) -> &WriteTracker {
        &self.tracker
    }

    pub(super) fn tracker_mut(&mut self) -> &mut WriteTracker {
        &mut self.tracker
    }

    /// Returns the (epoch, winner) pairs in epoch order.
    pub(super) fn winners(&self) -> impl Iterator<Item = (u64, u64)> {
        self.winners.iter().map(|(epoch, node)| (*epoch, *node))
    }

    pub(super) fn check(
        &mut self,
        source: Address,
        effects: &mut Effects,
        servers: &[Redis],
        members: &[Member],
        now: Time,
    ) {
        let node = match source {
            Address::Node(node) => node,
            Address::Client(_) => 0,
        };
        let member = members.get((node as usize).wrapping_sub(1));
        if let Some(node) = member.and_then(Member::node) {
            self.open.extend(node.migrating_slots().map(|(slot, _)| (slot, now)));
        }
        for fact in &effects.facts.redis {
            match fact {
                redis::Fact::Executed { write, .. } => {
                    if let Some(member) = member {
                        self.check_late(member, *write, now);
                    }
                }
                redis::Fact::HistoryChanged(history, HistoryCause::Promoted) => {
                    if let Some(member) = member {
                        self.check_window(member, history, now);
                    }
                }
                redis::Fact::ReplicasReset => self.keys.role_changed(node, now),
                redis::Fact::Broken(text) => {
                    self.violations
                        .add(Found::new(Invariant::Fence, &[node], Message::fault(text)));
                }
                _ => {}
            }
        }
        if !effects.facts.redis.is_empty()
            && let Some((nodes, message)) = self.tracker.record(node, effects, servers, now)
        {
            self.violations.add(Found::new(Invariant::LedgerTruth, &nodes, message));
        }
        let machines = Machines { servers, members };
        for fact in &effects.facts.cluster {
            match fact {
                Fact::Voted { epoch, to } => self.voted(node, *epoch, *to),
                Fact::Won { epoch } => self.won(node, *epoch),
                Fact::Claimed { epoch, slots } => self.claim(node, *epoch, slots),
                Fact::BumpedEpoch { epoch } => _ = self.taken.insert((node, *epoch)),
                Fact::TooManyRedirects { write, slot, since } => self.check_redirects(*write, *slot, *since),
                Fact::SetsSlot { node, argv } => {
                    let found = self.keys.check_command(*node, argv, machines, now);
                    found.into_iter().for_each(|found| self.violations.add(found));
                }
                Fact::Deleted {
                    slot,
                    writes,
                    is_commanded,
                } => {
                    let mut acknowledged = writes.iter().filter(|write| self.tracker.is_acknowledged(**write));
                    let found = acknowledged
                        .find_map(|write| self.keys.check_deleted(node, (*slot, *write), *is_commanded, machines));
                    found.into_iter().for_each(|found| self.violations.add(found));
                }
                Fact::Broken(text) => {
                    self.violations
                        .add(Found::new(Invariant::Fence, &[node], Message::fault(text)));
                }
            }
        }
    }

    // ---- slots and epochs

    /// Records a master's claim to slots in a config epoch, and checks that no other master has claimed them in it.
    ///
    /// A manual slot assignment or takeover bumps the epoch without a vote (`clusterBumpConfigEpochWithoutConsensus`).
    /// Another node may be elected in the same epoch, unaware of that, and claim the slot too. Redis resolves the
    /// collision later by node ID, so it is not a violation.
    fn claim(&mut self, node: u64, epoch: u64, slots: &SlotSet) {
        if self.taken.contains(&(node, epoch)) {
            return;
        }
        let claims = self.claims.entry(epoch).or_default();
        let others = claims.iter().filter(|(other, _)| *other != node);
        let twice = others
            .flat_map(|(other, theirs)| {
                slots
                    .iter()
                    .find(|slot| theirs.contains(*slot))
                    .map(|slot| (*other, slot))
            })
            .next();
        match claims.iter_mut().find(|(known, _)| *known == node) {
            Some((_, known)) => *known = slots.clone(),
            None => claims.push((node, slots.clone())),
        }
        if let Some((other, slot)) = twice {
            let message = Message::new(
                "two-owners",
                "nodes {} and {} both own slot {} since epoch {}",
                &[&other, &node, &slot, &epoch],
            );
            self.violations
                .add(Found::new(Invariant::OneOwner, &[other, node], message).in_term(epoch));
        }
    }

    /// Checks that an epoch has one winner. A candidate does not vote, but once it has won it is a master that has not
    /// voted in this epoch, and may elect a second winner (`clusterSendFailoverAuthIfNeeded`). That is allowed: Redis
    /// resolves it by node ID, like any epoch collision.
    fn won(&mut self, node: u64, epoch: u64) {
        let first = *self.winners.entry(epoch).or_insert(node);
        if first != node && self.votes.get(&(first, epoch)) != Some(&node) {
            let message = Message::new(
                "two-winners",
                "nodes {} and {} were both elected in epoch {}",
                &[&first, &node, &epoch],
            );
            self.violations
                .add(Found::new(Invariant::OneWinner, &[first, node], message).in_term(epoch));
        }
    }

    fn voted(&mut self, node: u64, epoch: u64, to: u64) {
        let first = *self.votes.entry((node, epoch)).or_insert(to);
        if first != to {
            let message = Message::new(
                "two-epoch-votes",
                "node {} voted for {} and for {} in epoch {}",
                &[&node, &first, &to, &epoch],
            );
            self.violations
                .add(Found::new(Invariant::OneVote, &[node], message).in_term(epoch));
        }
    }

    /// Checks a client that exceeded its redirect limit. That is allowed while the slot is migrating: if the target was
    /// replaced meanwhile, clients are redirected in a circle (`getNodeByQuery`) until the slot is closed.
    fn check_redirects(&mut self, write: Write, slot: u16, since: Time) {
        if self.open.get(&slot).is_some_and(|open| *open >= since) {
            return;
        }
        let message = Message::new(
            "redirect-limit",
            "{} exceeded the redirect limit",
            &[&write_name(write)],
        );
        self.violations.add(Found::new(Invariant::ReachesOwner, &[], message));
    }

    // ---- writes

    /// Checks that a master stops accepting writes once it can know that it has not heard of a majority of masters,
    /// directly or by gossip. The limit is half a timeout until it pings, a whole one until it suspects, the clock skew
    /// allowed in gossip, and three ticks. It restarts after a start or a pause.
    fn check_late(&mut self, member: &Member, write: Write, now: Time) {
        let Some(node) = member.node() else {
            return;
        };
        // Commands that arrived during a pause are served before the next tick.
        if now - member.ticked > MAX_TICK_GAP {
            return;
        }
        let timeout = self.config.node_timeout;
        let window = (timeout + timeout / 2 + 500 * MILLISECOND + 300 * MILLISECOND) * 9 / 8;
        let age = |other: u64| now.saturating_sub(member.last_heard.of(other).max(member.running_since));
        if (1..=self.config.machines()).all(|other| other == member.id || age(other) <= window) {
            return;
        }
        let (mut masters, mut heard) = (0, 0);
        for id in node.known_nodes() {
            let flags = node.flags(id).unwrap_or(NodeFlags::NONE);
            let slots = node.slots_of(id).map_or(0, SlotSet::len);
            if !flags.any(NodeFlags::MASTER) || slots == 0 {
                continue;
            }
            masters += 1;
            heard += u64::from(id == node.id() || machine(&id).is_some_and(|other| age(other) <= window));
        }
        if heard > masters / 2 {
            return;
        }
        let message = Message::new(
            "late-write",
            "node {} accepted {}, but in the last {} heard from only {} of {} masters",
            &[&member.id, &write_name(write), &print_time(window), &heard, &masters],
        );
        self.violations
            .add(Found::new(Invariant::NoLateWrites, &[member.id], message));
    }

    /// Checks that a replica that fails over automatically lacks no acknowledged write older than its data may be. The
    /// limit is `replica-validity-factor` timeouts, the master's ping period, one timeout to detect the failure, and
    /// rounding to whole seconds.
    fn check_window(&mut self, member: &Member, history: &History, now: Time) {
        let factor = self.config.replica_validity_factor;
        let (Some(second), true) = (history.second, factor > 0 && !member.is_manual_failover) else {
            return;
        };
        let timeout = self.config.node_timeout;
        let window = timeout * (factor + 1) + self.config.repl_ping_period + 3 * SECOND;
        let oldest = self.tracker.oldest_after(second.id, second.offset.saturating_sub(1));
        let Some((write, acknowledged)) = oldest.filter(|(_, at)| now.saturating_sub(*at) > window) else {
            return;
        };
        let message = Message::new(
            "lossy-takeover",
            "node {} took over without {}, which was acknowledged {} earlier; the limit is {}",
            &[
                &member.id,
                &write_name(write),
                &print_time(now - acknowledged),
                &print_time(window),
            ],
        );
        self.violations
            .add(Found::new(Invariant::BoundedLoss, &[member.id], message));
    }
}
