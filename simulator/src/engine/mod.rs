//! The state of a world and its event loop. The state is a plain value, so that a checkpoint is a clone.
//!
//! It carries out actions, messages, disk writes and timers, for any kind of world. It may import `guests`, and what
//! that may.

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::vec::Vec;

use crate::base::config::Config;
use crate::base::error::Error;
use crate::base::event::What;
use crate::base::network::{Address, GUESTS, Network};
use crate::base::random::Random;
use crate::base::time::{END_OF_TIME, Time};
use crate::kinds;
use crate::scene::{Context, Scene};
use recorder::Recorder;
use tasks::{Queue, Task};

/// The simulated host of one machine: its faults, its disk timing and its random stream.
#[derive(Clone, Debug)]
struct Host {
    /// Incremented by each start and crash, so that tasks scheduled for an earlier incarnation are ignored.
    incarnation: u64,
    paused: bool,
    /// The inputs that arrived while the machine was paused.
    backlog: VecDeque<Task>,
    /// How fast its clock runs, in parts per million above the nominal rate.
    drift: i64,
    slow_disk: Time,
    /// The time at which its latest write becomes durable. Writes complete in order.
    disk_free: Time,
    random: Random,
}

#[derive(Clone, Debug)]
pub(crate) struct Engine {
    pub(crate) config: Config,
    pub(crate) now: Time,
    /// The number of events processed.
    pub(crate) events: u64,
    queue: Queue,
    pub(crate) network: Network,
    /// One for each machine, up or down. Machine `n` has the index `n - 1`.
    hosts: Vec<Host>,
    /// The machines and clients.
    pub(crate) scene: Box<dyn Scene>,
    #[cfg(feature = "all-kinds")]
    pub(crate) guests: crate::guests::connections::Guests,
    /// When each machine that a guest has put to sleep wakes.
    #[cfg(feature = "all-kinds")]
    sleepers: alloc::collections::BTreeMap<Address, Time>,
    /// The number of violations that were already recorded as events.
    recorded_violations: usize,
    pub(crate) named: crate::scene::action::shorthand::Named,
}

/// Builds the context that machines and clients get with each input. A macro borrows only the fields that it uses.
macro_rules! context {
    ($engine:ident) => {
        Context {
            now: $engine.now,
            config: &$engine.config,
            duplicated: $engine.network.has_duplicated(),
        }
    };
}

// Declared after `context!`, which they use.
mod actions;
mod contents;
mod effects;
#[cfg(feature = "all-kinds")]
mod interruptions;
mod machines;
mod messages;
mod queries;
pub(crate) mod recorder;
mod tasks;

impl Engine {
    pub(crate) fn new(config: Config, recorder: &mut Recorder) -> Result<Self, Error> {
        config.validate()?;
        let machines = config.setup.machines();
        let host = |id| Host {
            incarnation: 0,
            paused: false,
            backlog: VecDeque::new(),
            drift: 0,
            slow_disk: 0,
            disk_free: 0,
            random: Random::new(config.seed, 100 + id),
        };
        let mut engine = Self {
            now: 0,
            events: 0,
            queue: Queue::default(),
            network: Network::new(config.seed),
            hosts: (1..=machines).map(host).collect(),
            scene: kinds::scene(&config),
            recorded_violations: 0,
            named: Default::default(),
            #[cfg(feature = "all-kinds")]
            guests: Default::default(),
            #[cfg(feature = "all-kinds")]
            sleepers: Default::default(),
            config,
        };
        for id in 1..=machines {
            engine.start(id, recorder)?;
        }
        for id in 1..=engine.config.active_clients() {
            engine.scene.start_client(id, context!(engine), &mut recorder.effects);
            engine.apply_effects(Address::Client(id), recorder);
        }
        Ok(engine)
    }

    /// Moves the clock forward to `at`, without processing events.
    pub(crate) fn skip_to(&mut self, at: Time) {
        self.now = self.now.max(at);
    }

    /// Returns the time of the next scheduled task, if there is one.
    pub(crate) fn next_time(&self) -> Option<Time> {
        self.queue.next_time().filter(|&at| at.max(self.now) <= END_OF_TIME)
    }

    /// Processes the next event that is due by `by`, skipping stale tasks. Returns whether there was one.
    pub(crate) fn step(&mut self, by: Time, recorder: &mut Recorder) -> bool {
        while self.now <= END_OF_TIME
            && let Some((at, task)) = self.queue.pop_by(by.min(END_OF_TIME))
        {
            self.now = self.now.max(at);
            if self.run_task(task, recorder) {
                self.events += 1;
                return true;
            }
        }
        false
    }

    /// Runs a task. Returns whether it counts as an event; one that is stale or deferred does not.
    fn run_task(&mut self, task: Task, recorder: &mut Recorder) -> bool {
        #[cfg(feature = "all-kinds")]
        if self.postpone(task) {
            return false;
        }
        if let Some(node) = self.paused_receiver(task) {
            let backlog = &mut self.hosts[node as usize - 1].backlog;
            // However long the pause, the machine catches up on one tick only. The comparison includes the incarnation,
            // because an earlier one's tick is ignored.
            if !(matches!(task, Task::Tick { .. }) && backlog.contains(&task)) {
                backlog.push_back(task);
            }
            return false;
        }
        match task {
            Task::Tick { node, incarnation } => {
                if !self.is_current(node, incarnation) {
                    return false;
                }
                self.scene.tick(node, context!(self), &mut recorder.effects);
                self.schedule_tick(node);
                self.apply_effects(Address::Node(node), recorder);
                #[cfg(feature = "all-kinds")]
                self.notify_guests(node, recorder);
            }
            Task::Durable { node, incarnation } => {
                if !self.is_current(node, incarnation) {
                    return false;
                }
                self.scene.durable(node, context!(self), &mut recorder.effects);
                self.apply_effects(Address::Node(node), recorder);
            }
            Task::Crash { node, incarnation } => {
                if !self.is_current(node, incarnation) {
                    return false;
                }
                self.crash(node, recorder);
                let host = &mut self.hosts[node as usize - 1];
                let (at, incarnation) = (self.now + host.random.below(QUICK_RESTART), host.incarnation);
                self.queue.push(at, Task::Restart { node, incarnation });
            }
            Task::Restart { node, incarnation } => {
                if self.hosts[node as usize - 1].incarnation != incarnation {
                    return false;
                }
                if let Err(error) = self.start(node, recorder) {
                    // It stays down, and a `restart` action returns the same error.
                    let text = alloc::format!("restart {node}: {error}");
                    self.record(|| What::Acted { text }, recorder);
                }
            }
            Task::Report { node, peer, ok } => {
                if !self.is_up(node) {
                    return false;
                }
                self.scene
                    .delivery_report(node, peer, ok, context!(self), &mut recorder.effects);
                self.apply_effects(Address::Node(node), recorder);
            }
            Task::Deliver { flight } => return self.arrive(flight, recorder),
            Task::Wake { client, token } => {
                let counts = self.scene.wake(client, token, context!(self), &mut recorder.effects);
                self.apply_effects(Address::Client(client), recorder);
                return counts;
            }
        }
        true
    }

    fn paused_receiver(&self, task: Task) -> Option<u64> {
        let node = match task {
            Task::Tick { node, .. } | Task::Durable { node, .. } | Task::Report { node, .. } => node,
            Task::Deliver { flight } => match self.network.get(flight)?.to {
                Address::Node(node) => node,
                Address::Client(_) => return None,
            },
            Task::Wake { .. } | Task::Crash { .. } | Task::Restart { .. } => return None,
        };
        self.hosts.get((node as usize).checked_sub(1)?)?.paused.then_some(node)
    }

    /// Notifies the guests of a machine that it has ticked or crashed.
    #[cfg(feature = "all-kinds")]
    fn notify_guests(&mut self, node: u64, recorder: &mut Recorder) {
        self.guests
            .node_changed(node, &*self.scene, context!(self), &mut recorder.effects);
        if !recorder.effects.sends.is_empty() {
            self.apply_effects(GUESTS, recorder);
        }
    }

    fn host(&self, node: u64) -> Option<&Host> {
        self.hosts.get((node as usize).checked_sub(1)?)
    }

    fn is_up(&self, node: u64) -> bool {
        self.host(node).is_some() && self.scene.is_up(node)
    }

    /// Returns whether the machine is up and has not restarted since the given incarnation.
    fn is_current(&self, node: u64, incarnation: u64) -> bool {
        self.host(node).is_some_and(|host| host.incarnation == incarnation) && self.scene.is_up(node)
    }
}

/// The maximum downtime after a crash that was timed to hit a disk write.
const QUICK_RESTART: Time = 20_000;
