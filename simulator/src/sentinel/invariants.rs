//! The invariants of sentinels, servers and acknowledged writes.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::sentinel::EventKind;

use super::machine::SentinelMachine;
use super::{Fact, group_name, group_named, node_of};
use crate::base::network::Address;
use crate::base::sentence::Message;
use crate::base::time::{MILLISECOND, SECOND, Time, print_time};
use crate::redis::{self, Redis, Write, WriteTracker, host, node_at, write_name};
use crate::scene::effects::Effects;
use crate::scene::invariant::{Found, Invariant, Violations};

/// The invariants of a Sentinel world.
pub(crate) const ALL: [Invariant; 6] = [
    Invariant::OneLeader,
    Invariant::ConfigAgreement,
    Invariant::OneVote,
    Invariant::LedgerTruth,
    Invariant::BoundedLoss,
    Invariant::Fence,
];

/// When a server last heard from each replica, and when it last ticked.
#[derive(Clone, Debug, Default)]
struct ReplicaContacts {
    heard: BTreeMap<u64, Time>,
    ticked: Time,
}

#[derive(Clone, Debug)]
pub(crate) struct Checker {
    tracker: WriteTracker,
    leaders: BTreeMap<(u64, u64), u64>,
    /// Manual failovers, which need no votes, as (sentinel, group, epoch).
    manual_failovers: BTreeSet<(u64, u64, u64)>,
    configs: BTreeMap<(String, u64), (String, u64)>,
    votes: BTreeMap<(u64, u64, u64), String>,
    contacts: BTreeMap<u64, ReplicaContacts>,
    /// The first violation of each invariant.
    violations: Violations,
}

impl Checker {
    pub(super) fn new() -> Self {
        Self {
            tracker: WriteTracker::default(),
            leaders: BTreeMap::new(),
            manual_failovers: BTreeSet::new(),
            configs: BTreeMap::new(),
            votes: BTreeMap::new(),
            contacts: BTreeMap::new(),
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

    /// Returns the (epoch, leader) pairs of a group's elections, in epoch order.
    pub(super) fn leaders(&self, group: u64) -> impl Iterator<Item = (u64, u64)> {
        let range = self.leaders.range((group, 0)..=(group, u64::MAX));
        range.map(|((_, epoch), node)| (*epoch, *node))
    }

    /// Records a manual failover.
    pub(super) fn record_manual_failover(&mut self, node: u64, group: u64, epoch: u64) {
        self.manual_failovers.insert((node, group, epoch));
    }

    pub(super) fn check(
        &mut self,
        source: Address,
        effects: &mut Effects,
        servers: &[Redis],
        sentinels: &[SentinelMachine],
        now: Time,
    ) {
        let node = match source {
            Address::Node(node) => node,
            Address::Client(_) => 0,
        };
        for fact in &effects.facts.redis {
            match fact {
                redis::Fact::Executed { write, .. } => self.check_window(node, *write, servers, now),
                redis::Fact::HeardFromReplica(connection) => {
                    self.contacts.entry(node).or_default().heard.insert(*connection, now);
                }
                redis::Fact::Ticked => self.contacts.entry(node).or_default().ticked = now,
                redis::Fact::ReplicasReset => self.contacts.entry(node).or_default().heard.clear(),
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
        for fact in &effects.facts.sentinel {
            match fact {
                Fact::Event { kind, group } => self.on_event(node, *kind, group.as_deref(), sentinels),
                Fact::Voted { group, leader, epoch } => self.voted(node, *group, leader, *epoch),
                Fact::Broken(text) => {
                    self.violations
                        .add(Found::new(Invariant::Fence, &[node], Message::fault(text)));
                }
            }
        }
    }

    // ---- writes

    /// Checks that a master with `min-replicas-to-write` accepts no write after its replicas have been silent for too
    /// long. The limit is `min-replicas-max-lag`, plus one second because lag is counted in whole seconds, plus one for
    /// the age of the last count.
    fn check_window(&mut self, node: u64, write: Write, servers: &[Redis], now: Time) {
        let Some(config) = redis::server(servers, node)
            .and_then(Redis::server)
            .map(|server| server.config())
        else {
            return;
        };
        let (needed, lag) = (config.min_replicas_to_write, config.min_replicas_max_lag_s);
        let contact = self.contacts.entry(node).or_default();
        // A server that was paused recounts its replicas only at its next tick.
        let was_paused = now - contact.ticked > SECOND + 100 * MILLISECOND;
        if needed == 0 || lag == 0 || was_paused {
            return;
        }
        let mut heard: Vec<Time> = contact.heard.values().copied().collect();
        heard.sort_by(|one, two| two.cmp(one));
        let last = heard.get(usize::try_from(needed - 1).unwrap_or(usize::MAX)).copied();
        let window = (lag + 2) * SECOND + 10 * MILLISECOND;
        if last.is_some_and(|last| now - last <= window) {
            return;
        }
        let write = write_name(write);
        let message = match last {
            Some(last) => Message::new(
                "replicas-silent",
                "node {} accepted {} without hearing from {} replicas for {}; the maximum lag is {}s",
                &[&node, &write, &needed, &print_time(now - last), &lag],
            ),
            None => Message::new(
                "replicas-unheard",
                "node {} accepted {} without hearing from {} replicas at all; the maximum lag is {}s",
                &[&node, &write, &needed, &lag],
            ),
        };
        self.violations
            .add(Found::new(Invariant::BoundedLoss, &[node], message));
    }

    // ---- sentinels

    fn on_event(&mut self, node: u64, kind: EventKind, group: Option<&str>, sentinels: &[SentinelMachine]) {
        let machine = sentinels.iter().find(|machine| machine.id == node);
        match kind {
            EventKind::ElectedLeader => {
                let Some(group) = group else {
                    return;
                };
                let epoch = machine
                    .and_then(|machine| machine.master(group))
                    .map(|master| master.failover_epoch);
                if let (Some(epoch), Some(group)) = (epoch, group_named(group)) {
                    self.elected(node, group, epoch);
                }
            }
            EventKind::PromotedSlave | EventKind::SwitchMaster | EventKind::ConfigUpdateFrom => {
                let Some(status) = machine.and_then(SentinelMachine::status) else {
                    return;
                };
                for master in &status.masters {
                    if master.config_epoch > 0 && group.is_none_or(|group| group == master.name) {
                        // A name and its IP address are one server.
                        let address = &master.current_address;
                        let address = match node_at(address.target()) {
                            Some(server) => format!("{}:{}", host(server), address.port),
                            None => format!("{address}"),
                        };
                        self.check_config(node, &master.name, master.config_epoch, address);
                    }
                }
            }
            _ => {}
        }
    }

    fn elected(&mut self, node: u64, group: u64, epoch: u64) {
        if self.manual_failovers.contains(&(node, group, epoch)) {
            return;
        }
        let first = *self.leaders.entry((group, epoch)).or_insert(node);
        if first != node {
            let name = group_name(group);
            let message = Message::new(
                "two-failover-leaders",
                "sentinels {} and {} both lead the failover of {} in epoch {}",
                &[&first, &node, &name, &epoch],
            );
            self.violations
                .add(Found::new(Invariant::OneLeader, &[first, node], message).in_term(epoch));
        }
    }

    fn check_config(&mut self, node: u64, group: &str, epoch: u64, address: String) {
        let entry = self.configs.entry((group.into(), epoch));
        let (first, by) = entry.or_insert_with(|| (address.clone(), node)).clone();
        if first != address {
            let message = Message::new(
                "two-masters",
                "in epoch {} the master of {} is {} for sentinel {} and {} for sentinel {}",
                &[&epoch, &group, &first, &by, &address, &node],
            );
            self.violations
                .add(Found::new(Invariant::ConfigAgreement, &[by, node], message).in_term(epoch));
        }
    }

    fn voted(&mut self, node: u64, group: u64, leader: &str, epoch: u64) {
        let first = self
            .votes
            .entry((node, group, epoch))
            .or_insert_with(|| leader.into())
            .clone();
        if !first.eq_ignore_ascii_case(leader) {
            let node_label = |run_id: &str| node_of(run_id).unwrap_or(0);
            let message = Message::new(
                "two-sentinel-votes",
                "sentinel {} voted for {} and for {} in epoch {} of {}",
                &[
                    &node,
                    &node_label(&first),
                    &node_label(leader),
                    &epoch,
                    &group_name(group),
                ],
            );
            self.violations
                .add(Found::new(Invariant::OneVote, &[node], message).in_term(epoch));
        }
    }
}
