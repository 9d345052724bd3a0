//! Exhaustive exploration of a small Raft group: every order of message deliveries and losses, elections, proposals and
//! restarts. The search is breadth first, so a violation comes with a shortest trace.
//!
//! There is no clock. A message that is never delivered models loss, and one that is delivered late models reordering.
//! Identical messages are merged. Writes become durable and entries are applied at once, unless [`Pending`] lets them
//! wait.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt::Write as _;

use quorate::raft::Role;

use super::config::RaftConfig;
use super::invariants::Checker;
use super::node::driver::Pace;
use super::payload::Payload;
use super::store::Request;
use super::{Command, Fact, RaftMachine};
use crate::base::error::Error;
use crate::base::hash::{Hasher, hash};
use crate::base::network::Address;
use crate::base::random::Random;
use crate::kinds;
use crate::scene::effects::Effects;
use crate::scene::invariant::Violation;
use crate::scene::operation::Op;

/// An exhaustive search over all runs of a small Raft group, and its bounds. Start it with [`Exploration::run`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exploration {
    /// The settings of the group. Its timer settings are ignored.
    pub config: RaftConfig,
    /// The seed for the nodes' randomness.
    pub seed: u64,
    /// The last term in which an election may start. The group is bootstrapped in term 1.
    pub last_term: u64,
    /// The maximum number of commands that are proposed to leaders.
    pub proposals: u64,
    /// The maximum number of restarts, for all machines together.
    pub restarts: u64,
    /// The maximum number of heartbeat rounds, for all leaders together.
    pub heartbeats: u64,
    /// The number of states at which the search gives up.
    pub most_states: usize,
}

/// Limits on the work that drivers may leave pending in [`Exploration::run_with`]. A restart loses all of it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Pending {
    /// The number of machines that have such a driver, starting with machine 1.
    pub machines: u64,
    /// The maximum number of pending writes per machine. The oldest completes at any step, or when the limit is
    /// exceeded.
    pub writes: usize,
    /// The maximum number of unapplied entries per machine. The oldest is applied at any step, or when the limit is
    /// exceeded.
    pub applies: usize,
}

/// The result of an exhaustive search.
#[derive(Clone, Debug)]
pub struct Explored {
    /// The number of distinct states found.
    pub states: usize,
    /// The number of transitions examined.
    pub steps: usize,
    /// The depth of the search: the length of the longest shortest path to a state.
    pub depth: usize,
    /// Whether every reachable state was visited.
    pub complete: bool,
    /// The number of states that have a leader.
    pub with_leader: usize,
    /// The highest commit index in any state.
    pub committed: u64,
    /// The first violation found, with a shortest sequence of steps that leads to it.
    pub violation: Option<(Violation, Vec<String>)>,
}

#[derive(Clone)]
struct State {
    machines: Vec<Arc<RaftMachine>>,
    /// The hash of each machine's state that can affect its future behaviour.
    hashes: Vec<u64>,
    messages: Vec<Arc<InFlight>>,
    checker: Arc<Checker>,
    proposals: u64,
    restarts: u64,
    heartbeats: u64,
    pending: Pending,
}

struct InFlight {
    from: Address,
    to: u64,
    payload: Payload,
    hash: u64,
}

#[derive(Clone, Copy)]
enum Step {
    Deliver(usize),
    Campaign(u64),
    Propose(u64),
    Restart(u64),
    Heartbeat(u64),
    Write(u64),
    Apply(u64),
}

impl Exploration {
    /// Explores all states within the bounds, and stops at the first violation.
    ///
    /// # Errors
    /// [`Error::InvalidConfig`] if the settings do not describe a valid group.
    pub fn run(&self) -> Result<Explored, Error> {
        self.run_with(Pending::default())
    }

    /// Explores all states like [`run`](Self::run), including every order of pending writes and applies.
    /// `pending` limits how many disk writes and unapplied entries each machine may have outstanding.
    ///
    /// # Errors
    /// [`Error::InvalidConfig`] if the settings do not describe a valid group.
    pub fn run_with(&self, pending: Pending) -> Result<Explored, Error> {
        let first = self.initial_state(pending)?;
        let mut found = Explored {
            states: 1,
            steps: 0,
            depth: 0,
            complete: true,
            with_leader: 0,
            committed: 0,
            violation: None,
        };
        let mut cache = TransitionCache::new();
        let mut visited = BTreeSet::from_iter([first.hash()]);
        // For each state, its predecessor and the step by which it was first reached.
        let mut predecessors: Vec<(usize, String)> = Vec::from([(0, String::new())]);
        let mut level = Vec::from([(0, first)]);
        while !level.is_empty() {
            let mut next_level = Vec::new();
            for (index, state) in &level {
                for step in self.steps(state) {
                    found.steps += 1;
                    let (next, text) = self.take_step(state, step, &mut cache);
                    if !visited.insert(next.hash()) {
                        continue;
                    }
                    predecessors.push((*index, text));
                    found.states += 1;
                    next.count(&mut found);
                    if let Some(violation) = next.checker.violations().list().first() {
                        found.violation = Some((violation.clone(), trace(&predecessors)));
                        found.complete = false;
                        return Ok(found);
                    }
                    if found.states >= self.most_states {
                        found.complete = false;
                        return Ok(found);
                    }
                    next_level.push((predecessors.len() - 1, next));
                }
            }
            found.depth += usize::from(!next_level.is_empty());
            level = next_level;
        }
        Ok(found)
    }

    fn initial_state(&self, pending: Pending) -> Result<State, Error> {
        let config = RaftConfig {
            timers: false,
            // One tick of a leader's clock sends heartbeats.
            heartbeat_ticks: 1,
            election_ticks: 1_000_000,
            ..self.config.clone()
        };
        config.validate()?;
        let mut state = State {
            machines: Vec::new(),
            hashes: Vec::new(),
            messages: Vec::new(),
            checker: Arc::new(Checker::new(config.machines())),
            proposals: 0,
            restarts: 0,
            heartbeats: 0,
            pending,
        };
        for id in 1..=config.machines() {
            let mut machine = RaftMachine::new(id, self.seed, &config);
            if id <= pending.machines {
                machine.pace = Pace::Stepped;
            }
            state.machines.push(Arc::new(machine));
            state.hashes.push(0);
            // Unstarted machines all have the hash 0, so they must not share a cache.
            state.input(id, Input::Start, &mut TransitionCache::new());
        }
        Ok(state)
    }

    fn steps(&self, state: &State) -> Vec<Step> {
        let mut steps: Vec<Step> = (0..state.messages.len()).map(Step::Deliver).collect();
        for machine in &state.machines {
            let Some(node) = machine.node() else {
                continue;
            };
            let (id, is_leader) = (node.id(), node.soft_state().role == Role::Leader);
            if is_leader && state.proposals < self.proposals {
                steps.push(Step::Propose(id));
            }
            if is_leader && state.heartbeats < self.heartbeats {
                steps.push(Step::Heartbeat(id));
            }
            if !is_leader && node.hard_state().term < self.last_term && !self.is_symmetric(state, id) {
                steps.push(Step::Campaign(id));
            }
            if state.restarts < self.restarts {
                steps.push(Step::Restart(id));
            }
            if machine.is_writing() {
                steps.push(Step::Write(id));
            }
            if !machine.applies.is_empty() {
                steps.push(Step::Apply(id));
            }
        }
        steps
    }

    /// Returns whether a campaign by `id` is symmetric to another. In the initial state, only the first machine and the
    /// first one with a prompt driver need to campaign.
    fn is_symmetric(&self, state: &State, id: u64) -> bool {
        let fresh = |machine: &Arc<RaftMachine>| machine.node().is_some_and(|node| node.hard_state().term == 1);
        id != 1
            && id != state.pending.machines + 1
            && state.restarts == 0
            && state.messages.is_empty()
            && state.machines.iter().all(fresh)
    }

    fn take_step(&self, state: &State, step: Step, cache: &mut TransitionCache) -> (State, String) {
        let mut next = state.clone();
        let (id, input) = match step {
            Step::Deliver(index) => {
                let message = next.messages.remove(index);
                (message.to, Input::Deliver(message))
            }
            Step::Campaign(id) => (id, Input::Campaign),
            Step::Propose(id) => {
                next.proposals += 1;
                (id, Input::Propose(next.proposals))
            }
            Step::Restart(id) => {
                next.restarts += 1;
                (id, Input::Restart)
            }
            Step::Heartbeat(id) => {
                next.heartbeats += 1;
                (id, Input::Heartbeat)
            }
            Step::Write(id) => (id, Input::Write),
            Step::Apply(id) => (id, Input::Apply),
        };
        let text = input.text(id);
        next.input(id, input, cache);
        (next, text)
    }
}

/// An input to one machine.
enum Input {
    Start,
    Deliver(Arc<InFlight>),
    Campaign,
    Propose(u64),
    Restart,
    Heartbeat,
    Write,
    Apply,
}

/// The result of an input to a machine in a given state. It does not depend on the other machines.
struct Transition {
    machine: Arc<RaftMachine>,
    hash: u64,
    facts: Vec<Fact>,
    messages: Vec<Arc<InFlight>>,
    /// Whether the invariant checker can skip this transition.
    quiet: bool,
}

/// The cached transitions, by the hash of the machine's state and the input's key.
type TransitionCache = BTreeMap<(u64, u64), Arc<Transition>>;

impl Input {
    fn key(&self) -> u64 {
        match self {
            Self::Start => 0,
            Self::Deliver(message) => message.hash,
            Self::Campaign => 1,
            Self::Restart => 2,
            Self::Heartbeat => 3,
            Self::Write => 4,
            Self::Apply => 5,
            Self::Propose(number) => 6 + number,
        }
    }

    fn text(&self, id: u64) -> String {
        match self {
            Self::Start => format!("start {id}"),
            Self::Deliver(message) => {
                let InFlight { from, payload, .. } = &**message;
                format!("{from} -> {id} {} {payload}", payload.kind())
            }
            Self::Campaign => format!("timeout {id}"),
            Self::Propose(number) => format!("propose {id} x={number}"),
            Self::Restart => format!("restart {id}"),
            Self::Heartbeat => format!("heartbeats of {id}"),
            Self::Write => format!("a write of {id} completes"),
            Self::Apply => format!("{id} applies an entry"),
        }
    }

    /// Applies the input. A machine that refuses it is unchanged, and one that cannot start stays down.
    fn apply_to(&self, machine: &mut RaftMachine, effects: &mut Effects) -> Result<(), Error> {
        match self {
            Self::Start => machine.start(effects),
            Self::Deliver(message) => {
                machine.deliver(message.from, message.payload.clone(), effects);
                Ok(())
            }
            Self::Campaign => machine.command(&Command::Campaign, effects),
            Self::Propose(number) => {
                let op = Op::Put {
                    key: String::from("x"),
                    value: format!("{number}"),
                };
                let (client, serial) = (*number, 1);
                let request = Request { client, serial, op }.to_string();
                machine.command(&Command::Propose(request.into_bytes()), effects)
            }
            Self::Restart => {
                machine.crash(&mut Random::new(0, 0), false, effects);
                machine.start(effects)
            }
            Self::Heartbeat => {
                machine.tick(effects);
                Ok(())
            }
            Self::Write => {
                machine.durable(effects);
                Ok(())
            }
            Self::Apply => {
                machine.apply(1, effects);
                machine.drain(effects);
                Ok(())
            }
        }
    }
}

fn trace(predecessors: &[(usize, String)]) -> Vec<String> {
    let mut trace = Vec::new();
    let mut index = predecessors.len() - 1;
    while index > 0 {
        let (before, text) = &predecessors[index];
        trace.push(text.clone());
        index = *before;
    }
    trace.reverse();
    trace
}

impl State {
    fn input(&mut self, id: u64, input: Input, cache: &mut TransitionCache) {
        let index = id as usize - 1;
        let key = (self.hashes[index], input.key());
        let transition = cache
            .entry(key)
            .or_insert_with(|| Arc::new(compute_transition(id, &self.machines[index], &input, self.pending)));
        self.machines[index] = transition.machine.clone();
        self.hashes[index] = transition.hash;
        if !transition.quiet {
            Arc::make_mut(&mut self.checker).check(id, transition.machine.node(), &transition.facts);
        }
        for message in &transition.messages {
            if self.messages.iter().all(|other| other.hash != message.hash) {
                self.messages.push(message.clone());
            }
        }
    }

    fn hash(&self) -> u64 {
        let mut hasher = Hasher::new();
        for hash in &self.hashes {
            hasher.u64(*hash);
        }
        // A sum does not depend on the order in which the messages were sent.
        let messages = self
            .messages
            .iter()
            .fold(0u64, |sum, message| sum.wrapping_add(message.hash));
        let mut text = String::new();
        self.checker.describe(&mut text);
        let _ = write!(
            text,
            "{messages} {} {} {}",
            self.proposals, self.restarts, self.heartbeats
        );
        hasher.bytes(text.as_bytes());
        hasher.finish()
    }

    fn count(&self, found: &mut Explored) {
        let nodes = || self.machines.iter().filter_map(|machine| machine.node());
        found.with_leader += usize::from(nodes().any(|node| node.soft_state().role == Role::Leader));
        let committed = nodes().map(|node| node.hard_state().commit).max();
        found.committed = found.committed.max(committed.unwrap_or(0));
    }
}

fn compute_transition(id: u64, before: &RaftMachine, input: &Input, pending: Pending) -> Transition {
    let mut effects = Effects::default();
    let mut machine = before.clone();
    let _ = input.apply_to(&mut machine, &mut effects);
    let pending = if id <= pending.machines {
        pending
    } else {
        Pending::default()
    };
    loop {
        let overdue = match (
            machine.disk.writes().count() > pending.writes,
            machine.applies.len() > pending.applies,
        ) {
            (true, _) => Input::Write,
            (_, true) => Input::Apply,
            _ => break,
        };
        let _ = overdue.apply_to(&mut machine, &mut effects);
    }
    let seen = |machine: &RaftMachine| machine.node().map(|node| (node.soft_state().role, node.hard_state()));
    let quiet = effects.facts.raft.is_empty() && seen(before) == seen(&machine);
    let mut hasher = Hasher::new();
    machine.hash_relevant_state(&mut hasher);
    let messages = effects.sends.into_iter().filter_map(|(to, payload)| match to {
        Address::Node(to) => {
            let kinds::Payload::Raft(payload) = payload else {
                return None;
            };
            let from = Address::Node(id);
            let hash = hash(format!("{from} {to} {payload:?}").as_bytes());
            Some(Arc::new(InFlight {
                from,
                to,
                payload,
                hash,
            }))
        }
        Address::Client(_) => None,
    });
    Transition {
        hash: hasher.finish(),
        messages: messages.collect(),
        facts: effects.facts.raft,
        machine: Arc::new(machine),
        quiet,
    }
}
