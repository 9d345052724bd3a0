//! Storms: a world and its faults, generated from a seed, followed by a period without faults in which it must recover.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::collections::SharedSort;

use crate::action::Action;
use crate::config::Config;
use crate::error::Error;
use crate::invariant::Violation;
use crate::kind::{Kind, Setup};
use crate::network::{Address, Selector};
use crate::random::Random;
use crate::time::{MILLISECOND, SECOND, Time, print_time};
use crate::world::World;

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
/// - Sentinel and Cluster: two seeds in five set `client whole`. Multiples of 6 set `driver worst`, and move no slots,
///   because a node can then forget a slot that it was given, as in Redis.
/// - Sentinel: the profile is `strict`, and faults start after discovery. Every twelfth seed adds a stalled disk, host
///   names, slow loading and transactions.
/// - Cluster: every twelfth seed repairs after each crash or pause. From seed 25 on, every fourth aims at slot moves,
///   and crashes the administrator too.
/// - etcd: three seeds in four use [`RevisionExtras`](crate::RevisionExtras).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Storm {
    /// The settings of the world.
    pub config: Config,
    /// The actions with their times, in order. An action that is not possible at its time is skipped.
    pub actions: Vec<(Time, Action)>,
}

/// Runs the storm for a seed, on the kind of world with the given name.
///
/// # Errors
/// [`Error::UnknownKind`].
///
/// ```
/// let outcome = quorate_simulator::storm("raft", 7)?;
/// assert!(outcome.is_ok(), "{}\n{}", outcome.text(), outcome.script);
/// # Ok::<(), quorate_simulator::Error>(())
/// ```
pub fn storm(kind: &str, seed: u64) -> Result<Outcome, Error> {
    Storm::new(Kind::find(kind)?, seed).run()
}

/// The result of a storm.
#[derive(Clone, Debug)]
pub struct Outcome {
    /// The first violation of each invariant.
    pub violations: Vec<Violation>,
    /// Whether the system recovered after the faults ended. Also true if a violation ended the run first.
    pub recovered: bool,
    /// The time allowed for recovery, in microseconds.
    pub patience: Time,
    /// The number of events processed.
    pub events: u64,
    /// The number of client operations that ended, whatever their outcome.
    pub answered: u64,
    /// A script that reproduces the run.
    pub script: String,
    /// The state hash at the end.
    pub hash: u64,
}

impl Outcome {
    /// Returns whether no invariant was violated and the system recovered.
    pub fn is_ok(&self) -> bool {
        self.violations.is_empty() && self.recovered
    }

    /// Returns a description of the failures, one per line. It is empty if there were none.
    pub fn text(&self) -> String {
        let mut text: Vec<String> = self
            .violations
            .iter()
            .map(|violation| format!("{}: {}", violation.invariant.name(), violation.text))
            .collect();
        if !self.recovered {
            text.push(format!(
                "no recovery within {} after the faults ended",
                print_time(self.patience)
            ));
        }
        text.join("\n")
    }
}

impl Storm {
    /// Returns the duration of the storm's faults, in microseconds.
    pub fn lasts(&self) -> Time {
        self.config.kind().storm_duration()
    }

    /// Returns the time allowed for recovery after the faults end, in microseconds.
    pub fn patience(&self) -> Time {
        self.config.kind().recovery_timeout()
    }

    /// Generates the storm for a seed and a kind of world.
    pub fn new(kind: Kind, seed: u64) -> Self {
        kind.storm(seed)
    }

    /// Runs the storm, ends its faults, and waits for recovery.
    ///
    /// # Errors
    /// [`Error::InvalidConfig`].
    pub fn run(&self) -> Result<Outcome, Error> {
        let mut world = World::new(self.config.clone())?;
        world.disable_checkpoints();
        for (at, action) in &self.actions {
            world.run_while_right(*at);
            // Skip impossible actions, such as crashing a machine that is down.
            let _ = world.apply(action.clone());
            if !world.violations().is_empty() {
                break;
            }
        }
        world.run_while_right(self.lasts());
        let safe = world.violations().is_empty();
        let recovered = !safe || heal_and_recover(&mut world);
        let answered = world
            .history()
            .iter()
            .filter(|operation| operation.ended.is_some())
            .count() as u64;
        let mut script = world.to_script();
        script += "expect violations == none\n";
        if safe {
            script += "expect converged == yes\n";
        }
        Ok(Outcome {
            violations: world.violations().to_vec(),
            recovered,
            patience: self.patience(),
            events: world.event_count(),
            answered,
            script,
            hash: world.state_hash(),
        })
    }

    /// Returns this storm without the actions that are not needed to fail like `outcome`: by violating its first
    /// invariant or, if it has no violation, by not recovering.
    ///
    /// # Errors
    /// [`Error::InvalidConfig`].
    pub fn shrunk(&self, outcome: &Outcome) -> Result<Self, Error> {
        let violated = outcome.violations.first().map(|violation| violation.invariant);
        let fails = |storm: &Self| {
            storm.run().map(|found| match violated {
                Some(invariant) => found
                    .violations
                    .iter()
                    .any(|violation| violation.invariant == invariant),
                None => !found.recovered,
            })
        };
        let mut best = self.clone();
        let mut part = best.actions.len().div_ceil(2);
        while part > 0 {
            let mut from = 0;
            while from < best.actions.len() {
                let mut fewer = best.clone();
                fewer.actions.drain(from..(from + part).min(best.actions.len()));
                if fails(&fewer)? {
                    best = fewer;
                } else {
                    from += part;
                }
            }
            part /= 2;
        }
        Ok(best)
    }
}

/// Ends all faults and waits for recovery. Returns false only on a timeout; a violation ends the wait early.
pub(crate) fn heal_and_recover(world: &mut World) -> bool {
    let nodes = 1..=world.node_count();
    let mut actions = Vec::from([Action::Heal, Action::StopClients]);
    for (name, value) in [("loss", "0%"), ("duplicates", "0%"), ("reordering", "0%")] {
        actions.push(Action::Set {
            name: name.to_string(),
            value: value.to_string(),
        });
    }
    for node in nodes {
        actions.push(Action::Restart(node));
        actions.push(Action::Resume(node));
        let parts_per_million = 0;
        actions.push(Action::Drift {
            node,
            parts_per_million,
        });
    }
    for action in actions {
        // Restarting a machine that is up fails harmlessly.
        let _ = world.apply(action);
    }
    // Let the clients' pending operations finish.
    world.run_while_right(world.now() + 2 * SECOND);
    let until = world.now() + world.kind().recovery_timeout();
    while world.now() < until {
        if !world.violations().is_empty() || world.engine.scene.converged() {
            return true;
        }
        world.run_while_right(world.now() + 50 * MILLISECOND);
    }
    false
}

/// Gives two seeds in five the complete Redis client. The others test the router or discovery alone.
pub(crate) fn choose_redis_client(config: &mut Config) {
    if config.seed % 5 >= 3 {
        config.setup = Setup::WholeClients(config.setup.clone().into());
    }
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
                actions.shared_sort_by_key(|(at, _)| *at);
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
