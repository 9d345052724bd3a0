//! What the storms of all kinds are generated from: random choices, and faults with the actions that end them.

use alloc::vec::Vec;

use super::action::Action;
use crate::base::config::Config;
use crate::base::message_kind::MessageKind;
use crate::base::network::{Address, Rule, Selector};
use crate::base::random::Random;
use crate::base::time::{MILLISECOND, Time};

pub(crate) fn crash(node: u64) -> Fault {
    (Vec::from([Action::Crash(node)]), Some(Action::Restart(node)))
}

pub(crate) fn pause(node: u64) -> Fault {
    (Vec::from([Action::Pause(node)]), Some(Action::Resume(node)))
}

pub(crate) fn cut(from: Address, to: Address) -> Fault {
    (Vec::from([Action::Cut { from, to }]), Some(Action::Mend { from, to }))
}

pub(crate) fn slow(address: Address, by: Time) -> Fault {
    let slow = |by| Action::Slow { address, by };
    (Vec::from([slow(by)]), Some(slow(0)))
}

pub(crate) fn slow_disk(node: u64, by: Time) -> Fault {
    let slow = |by| Action::SlowDisk { node, by };
    (Vec::from([slow(by)]), Some(slow(0)))
}

/// Lets a clock drift for good, by up to `most` parts per million either way.
pub(crate) fn drift(draw: &mut Draw, node: u64, most: u64) -> Fault {
    let parts_per_million = draw.below(2 * most) as i64 - most as i64;
    let drift = Action::Drift {
        node,
        parts_per_million,
    };
    (Vec::from([drift]), None)
}

/// Applies one of `rules` to one of these kinds of messages. An empty `to` means all receivers.
pub(crate) fn intercept(draw: &mut Draw, kinds: &[&str], rules: &[Rule], from: Address, to: &[Address]) -> Fault {
    let kind = MessageKind::named(draw.pick(kinds));
    let (from, to) = (Vec::from([from]), Vec::from(to));
    let rule = Action::Rule {
        rule: draw.pick(rules),
        kind,
        from: from.clone(),
        to: to.clone(),
    };
    (Vec::from([rule]), Some(Action::Release { kind, from, to }))
}

/// A soak storm, which tests Quorate's own machines: a world and a schedule of faults, both generated from a seed.
///
/// During the storm anything may fail, and only safety is checked. Then all faults end, and the system must recover
/// within [`Storm::patience`]. For example, a Raft group must have a leader whose log every member has applied, and the
/// sentinels must agree on one master per group, which all replicas follow.
///
/// # The mix of faults
///
/// - Raft: of eight seeds, one changes leaders rapidly, one reboots candidates whose disks hang, one keeps changing
///   members, and five mix all faults. Half set `driver worst`. None uses lease reads, which a slow clock makes stale.
/// - Sentinel and Cluster: multiples of 6 set `driver worst`, and move no slots, because a node can then forget a
///   slot that it was given, as in Redis.
/// - Sentinel: the profile is `strict`, and faults start after discovery. Every twelfth seed adds a stalled disk, host
///   names, slow loading and transactions.
/// - Cluster: every twelfth seed repairs after each crash or pause. Every fourth aims at slot moves,
///   and crashes the administrator too.
/// - etcd: three seeds in four have the faults of real members, and check the clients' guarantees.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Storm {
    /// The settings of the world.
    pub config: Config,
    /// The actions with their times, in order. An action that is not possible at its time is skipped.
    pub actions: Vec<(Time, Action)>,
}

/// The actions that start a fault, and the action that ends it.
pub(crate) type Fault = (Vec<Action>, Option<Action>);

/// The frequency and duration of a storm's faults.
#[derive(Clone, Copy)]
pub(crate) struct FaultSchedule {
    /// The duration of the storm.
    pub(crate) duration: Time,
    /// The choices for the mean time between two faults, in milliseconds.
    pub(crate) mean_gaps_ms: [u64; 3],
    /// The maximum duration of a fault.
    pub(crate) max_fault_duration: Time,
}

/// The random generator for a storm.
pub(crate) struct Draw(Random);

impl Draw {
    /// Creates the generator for a seed.
    pub(crate) fn new(seed: u64) -> Self {
        Self(Random::new(seed, 7))
    }

    pub(crate) fn below(&mut self, bound: u64) -> u64 {
        self.0.below(bound)
    }

    pub(crate) fn one_in(&mut self, bound: u64) -> bool {
        self.0.below(bound) == 0
    }

    pub(crate) fn pick<T: Clone>(&mut self, from: &[T]) -> T {
        from[self.0.below(from.len() as u64) as usize].clone()
    }

    /// Generates faults at random times until the storm ends. Most of them end after a random duration.
    pub(crate) fn faults(
        &mut self,
        config: &Config,
        schedule: FaultSchedule,
        fault: fn(&mut Self, &Config) -> Fault,
    ) -> Vec<(Time, Action)> {
        let mut actions = Vec::new();
        let mean_gap = self.pick(&schedule.mean_gaps_ms) * MILLISECOND;
        let mut at = 100 * MILLISECOND;
        loop {
            at += self.0.below(2 * mean_gap);
            if at >= schedule.duration {
                actions.sort_by_key(|(at, _)| *at);
                return actions;
            }
            let ends_at = at + self.0.below(schedule.max_fault_duration);
            let (begin, end) = fault(self, config);
            actions.extend(begin.into_iter().map(|action| (at, action)));
            actions.extend(end.map(|action| (ends_at.min(schedule.duration), action)));
        }
    }

    /// Returns a random machine.
    pub(crate) fn node(&mut self, config: &Config) -> u64 {
        1 + self.0.below(config.setup.machines())
    }

    /// Returns a random partition of the machines into two sides. Half of the time, the clients are split too.
    pub(crate) fn partition(&mut self, config: &Config) -> Action {
        let sides = self.0.next();
        let (left, right) = (1..=config.setup.machines()).partition::<Vec<u64>, _>(|node| sides >> node & 1 == 1);
        let addresses = |nodes: Vec<u64>| nodes.into_iter().map(Address::Node).collect();
        let clients = |parity| {
            (1..=config.active_clients())
                .filter(move |client| client % 2 == parity)
                .map(Address::Client)
        };
        let (mut left, mut right): (Vec<Address>, Vec<Address>) = (addresses(left), addresses(right));
        if self.one_in(2) {
            left.extend(clients(0));
            right.extend(clients(1));
        }
        Action::Partition(Vec::from([left, right]))
    }

    /// Returns an action that drops, duplicates, delivers or delays all messages in flight on a link.
    pub(crate) fn disturb_link(&mut self, from: Address, to: Address) -> Action {
        let which = Selector::Matching {
            kind: None,
            from: Vec::from([from]),
            to: Vec::from([to]),
            first: false,
        };
        match self.0.below(4) {
            0 => Action::Drop(which),
            1 => Action::Duplicate(which),
            2 => Action::Deliver(which),
            _ => Action::Delay {
                which,
                by: self.0.below(500 * MILLISECOND),
            },
        }
    }
}
