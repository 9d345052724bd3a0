//! The state of a world and its event loop. The state is a plain value, so that a checkpoint is a clone.

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::string::ToString;
use alloc::vec::Vec;
use core::fmt::Write as _;

use crate::action::Action;
use crate::config::Config;
use crate::error::Error;
use crate::event::What;
use crate::hash::Hasher;
use crate::invariant::Violation;
use crate::kind;
use crate::network::{Address, Flight, GUESTS, Loss, Network, Rule, Selector};
use crate::payload::{MessageKind, Payload};
use crate::queue::{Queue, Task};
use crate::random::Random;
use crate::recorder::Recorder;
use crate::scene::{Here, Scene};
use crate::time::Time;
use crate::view::MachineView;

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
    hosts: Vec<Host>,
    /// The machines and clients.
    pub(crate) scene: Box<dyn Scene>,
    #[cfg(feature = "all-kinds")]
    pub(crate) guests: crate::guest::connections::Guests,
    /// The number of violations that were already recorded as events.
    recorded_violations: usize,
}

/// Builds the context that machines and clients get with each input. A macro borrows only the fields that it uses.
macro_rules! here {
    ($engine:ident) => {
        Here {
            now: $engine.now,
            config: &$engine.config,
            duplicated: $engine.network.has_duplicated(),
        }
    };
}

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
            scene: kind::scene(&config),
            recorded_violations: 0,
            #[cfg(feature = "all-kinds")]
            guests: Default::default(),
            config,
        };
        for id in 1..=machines {
            engine.start(id, recorder)?;
        }
        for id in 1..=engine.config.busy_clients() {
            engine.scene.begin(id, here!(engine), &mut recorder.effects);
            engine.apply_effects(Address::Client(id), recorder);
        }
        Ok(engine)
    }

    /// Returns the time of the next scheduled task, if there is one.
    pub(crate) fn next_time(&self) -> Option<Time> {
        self.queue.next_time()
    }

    /// Processes the next event that is due by `by`, skipping stale tasks. Returns whether there was one.
    pub(crate) fn step(&mut self, by: Time, recorder: &mut Recorder) -> bool {
        while let Some((at, task)) = self.queue.pop_by(by) {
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
                self.scene.tick(node, here!(self), &mut recorder.effects);
                self.schedule_tick(node);
                self.apply_effects(Address::Node(node), recorder);
                #[cfg(feature = "all-kinds")]
                self.notify_guests(node, recorder);
            }
            Task::Durable { node, incarnation } => {
                if !self.is_current(node, incarnation) {
                    return false;
                }
                self.scene.durable(node, here!(self), &mut recorder.effects);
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
                self.scene.report(node, peer, ok, here!(self), &mut recorder.effects);
                self.apply_effects(Address::Node(node), recorder);
            }
            Task::Deliver { flight } => return self.arrive(flight, recorder),
            Task::Wake { client, token } => {
                let counts = self.scene.wake(client, token, here!(self), &mut recorder.effects);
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
            .node_changed(node, &*self.scene, here!(self), &mut recorder.effects);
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

    // ---- machines

    fn start(&mut self, node: u64, recorder: &mut Recorder) -> Result<(), Error> {
        self.scene.start(node, here!(self), &mut recorder.effects)?;
        let (now, tick) = (self.now, self.config.tick);
        let host = &mut self.hosts[node as usize - 1];
        host.incarnation += 1;
        host.paused = false;
        host.disk_free = now;
        host.backlog.clear();
        let incarnation = host.incarnation;
        // A random offset keeps the clocks from ticking at the same moment.
        let first = now + 1 + host.random.below(tick);
        self.queue.push(first, Task::Tick { node, incarnation });
        self.apply_effects(Address::Node(node), recorder);
        Ok(())
    }

    fn schedule_tick(&mut self, node: u64) {
        let host = &self.hosts[node as usize - 1];
        let incarnation = host.incarnation;
        let million = 1_000_000i128;
        let tick = self.scene.tick_after(node, here!(self)).unwrap_or(self.config.tick);
        let tick = i128::from(tick) * million / (million + i128::from(host.drift)).max(1);
        let at = self.now + (tick.clamp(1, i128::from(crate::config::MAX_TIME)) as Time);
        self.queue.push(at, Task::Tick { node, incarnation });
    }

    fn crash(&mut self, node: u64, recorder: &mut Recorder) {
        let host = &mut self.hosts[node as usize - 1];
        let torn = self.config.torn_writes;
        self.scene.crash(node, &mut host.random, torn, &mut recorder.effects);
        host.incarnation += 1;
        host.paused = false;
        // Messages that arrived during a pause are lost with the machine.
        let backlog = core::mem::take(&mut host.backlog);
        self.apply_effects(Address::Node(node), recorder);
        #[cfg(feature = "all-kinds")]
        self.notify_guests(node, recorder);
        for task in backlog {
            if let Task::Deliver { flight } = task {
                self.lose(flight, Loss::Down, recorder);
            }
        }
    }

    /// Applies the effects of an input to a machine or a client, and checks the invariants.
    fn apply_effects(&mut self, target: Address, recorder: &mut Recorder) {
        let mut effects = core::mem::take(&mut recorder.effects);
        recorder.record_effects(&mut effects, self.events, self.now);
        if let Address::Node(node) = target {
            if effects.crash_soon {
                self.schedule_crash(node);
            }
            self.begin_writes(node, effects.writes);
        }
        for (to, payload) in effects.sends.drain(..) {
            self.send(target, to, payload, recorder);
        }
        if let (Address::Client(client), Some((token, wait))) = (target, effects.wake) {
            self.queue.push(self.now + wait, Task::Wake { client, token });
        }
        #[cfg(feature = "all-kinds")]
        self.guests.observe(target, &effects);
        self.scene.look(target, &mut effects);
        recorder.record_effects(&mut effects, self.events, self.now);
        self.record_violations(recorder);
        recorder.recycle(effects);
    }

    /// Schedules a crash shortly before or after the time at which a write started now would complete.
    fn schedule_crash(&mut self, node: u64) {
        let host = &mut self.hosts[node as usize - 1];
        let write = self.config.disk + self.config.disk_jitter + host.slow_disk;
        let (at, incarnation) = (self.now + host.random.below(write + write / 2), host.incarnation);
        self.queue.push(at, Task::Crash { node, incarnation });
    }

    fn begin_writes(&mut self, node: u64, writes: usize) {
        let host = &mut self.hosts[node as usize - 1];
        let incarnation = host.incarnation;
        for _ in 0..writes {
            let duration = self.config.disk + host.random.below(self.config.disk_jitter + 1) + host.slow_disk;
            host.disk_free = host.disk_free.max(self.now + duration);
            self.queue.push(host.disk_free, Task::Durable { node, incarnation });
        }
    }

    fn record_violations(&mut self, recorder: &mut Recorder) {
        let found = self.scene.violations();
        for Violation { invariant, text, .. } in &found[self.recorded_violations.min(found.len())..] {
            self.record(
                || What::Violated {
                    invariant: invariant.name(),
                    text: text.clone(),
                },
                recorder,
            );
        }
        self.recorded_violations = found.len();
    }

    fn record(&self, what: impl FnOnce() -> What, recorder: &mut Recorder) {
        recorder.record(self.events, self.now, what);
    }

    // ---- messages

    fn send(&mut self, from: Address, to: Address, payload: Payload, recorder: &mut Recorder) {
        let (kind, reported) = (payload.kind(), payload.is_reported());
        let text = if recorder.is_recording() {
            payload.to_string()
        } else {
            String::new()
        };
        let sent = self.network.send(&self.config, self.now, from, to, payload);
        if let Some(why) = sent.loss {
            let message = None;
            self.record(
                || What::Lost {
                    message,
                    kind,
                    from,
                    to,
                    why,
                },
                recorder,
            );
            self.report(reported, from, to, false);
        }
        for id in sent.flights.into_iter().flatten() {
            self.record(
                || What::Sent {
                    message: id,
                    kind,
                    from,
                    to,
                    text: text.clone(),
                },
                recorder,
            );
            self.schedule_arrival(id);
        }
    }

    fn schedule_arrival(&mut self, id: u64) {
        if let Some(flight) = self.network.get(id).filter(|flight| !flight.held) {
            self.queue.push(flight.arrives, Task::Deliver { flight: id });
        }
    }

    fn arrive(&mut self, id: u64, recorder: &mut Recorder) -> bool {
        // The message may have been dropped, held or delayed since this delivery was scheduled.
        let Some(flight) = self.network.get(id) else {
            return false;
        };
        if flight.held || flight.arrives > self.now || !flight.is_first_in_stream() {
            return false;
        }
        let (from, to) = (flight.from, flight.to);
        if self.network.is_cut(from, to) {
            if flight.payload.connection().is_some() {
                // TCP retransmits it until the link is restored.
                return false;
            }
            self.lose(id, Loss::Cut, recorder);
            return true;
        }
        if matches!(to, Address::Node(node) if !self.is_up(node)) {
            self.lose(id, Loss::Down, recorder);
            return true;
        }
        let Some(flight) = self.network.take(id) else {
            return false;
        };
        self.schedule_successor(&flight);
        let Flight { sent, payload, .. } = flight;
        let kind = payload.kind();
        self.record(
            || What::Delivered {
                message: id,
                kind,
                from,
                to,
                sent,
                text: payload.to_string(),
            },
            recorder,
        );
        self.report(payload.is_reported(), from, to, true);
        let effects = &mut recorder.effects;
        match to {
            Address::Node(node) => self.scene.deliver(node, from, payload, here!(self), effects),
            #[cfg(feature = "all-kinds")]
            GUESTS => self.guests.deliver(payload, &*self.scene, here!(self), effects),
            Address::Client(client) => self.scene.answer(client, payload, here!(self), effects),
        }
        self.apply_effects(to, recorder);
        true
    }

    /// Schedules the next message of the connection if it was only waiting for `taken`.
    fn schedule_successor(&mut self, taken: &Flight) {
        if let Some(next) = self.network.first_after(taken)
            && self.network.get(next).is_some_and(|flight| flight.arrives <= self.now)
        {
            self.queue.push(self.now, Task::Deliver { flight: next });
        }
    }

    /// Reschedules the messages that were waiting for a cut link which is now restored.
    fn resend_overdue(&mut self) {
        for id in self.network.overdue(self.now) {
            self.arrive_at(id, self.now + self.config.latency);
        }
    }

    fn lose(&mut self, id: u64, why: Loss, recorder: &mut Recorder) {
        if let Some(flight) = self.network.take(id) {
            self.schedule_successor(&flight);
            let Flight { from, to, payload, .. } = flight;
            let reset = payload.reset().filter(|_| why == Loss::Down);
            let (kind, reported) = (payload.kind(), payload.is_reported());
            let message = Some(id);
            self.record(
                || What::Lost {
                    message,
                    kind,
                    from,
                    to,
                    why,
                },
                recorder,
            );
            self.report(reported, from, to, false);
            if let Some(reset) = reset {
                // The host of a stopped process replies with a reset.
                self.send(to, from, reset, recorder);
            }
        }
    }

    /// Schedules a delivery report to the sender, if the message is of a kind that gets one.
    fn report(&mut self, reported: bool, from: Address, to: Address, ok: bool) {
        if let (true, Address::Node(node), Address::Node(peer)) = (reported, from, to) {
            let after = if ok { self.config.latency } else { self.config.timeout };
            self.queue.push(self.now + after, Task::Report { node, peer, ok });
        }
    }

    // ---- actions

    /// Applies an action. On error nothing has changed, except for [`Error::Refused`], which comes from a machine that
    /// processed the action.
    pub(crate) fn act(&mut self, action: &Action, recorder: &mut Recorder) -> Result<(), Error> {
        self.check_action(action)?;
        #[cfg(feature = "all-kinds")]
        if let Action::Guest(link, action) = action {
            self.guests
                .act(*link, action, &*self.scene, here!(self), &mut recorder.effects);
            self.apply_effects(GUESTS, recorder);
            return Ok(());
        }
        self.record(
            || What::Acted {
                text: action.to_string(),
            },
            recorder,
        );
        match action {
            Action::Crash(node) => self.crash(*node, recorder),
            Action::Restart(node) => self.start(*node, recorder)?,
            Action::Wipe(node) => self.scene.wipe(*node),
            Action::Pause(node) => {
                self.hosts[*node as usize - 1].paused = true;
                self.record(
                    || What::Paused {
                        node: *node,
                        paused: true,
                    },
                    recorder,
                );
            }
            Action::Resume(node) => self.resume(*node, recorder),
            Action::Ask { client, op, node } => {
                self.scene.ask(*client, op, *node, here!(self), &mut recorder.effects);
                self.apply_effects(Address::Client(*client), recorder);
            }
            Action::Cut { from, to } => self.network.cut(*from, *to),
            Action::Mend { from, to } => {
                self.network.mend(*from, *to);
                self.resend_overdue();
            }
            Action::Partition(parts) => self.partition(parts),
            Action::Heal => {
                self.network.heal();
                self.network.clear_rules();
                self.release_all();
                self.resend_overdue();
                for host in &mut self.hosts {
                    host.slow_disk = 0;
                }
            }
            Action::Slow { address, by } => self.network.set_slow(*address, *by),
            Action::SlowDisk { node, by } => self.hosts[*node as usize - 1].slow_disk = *by,
            Action::Drift {
                node,
                parts_per_million,
            } => self.hosts[*node as usize - 1].drift = *parts_per_million,
            Action::Drop(which) => {
                for id in self.network.select(which) {
                    match self
                        .network
                        .get(id)
                        .map(|flight| (flight.payload.connection(), flight.arrives))
                    {
                        // TCP retransmits a lost segment.
                        Some((Some(_), arrives)) => self.arrive_at(id, arrives.max(self.now) + RETRANSMISSION),
                        _ => self.lose(id, Loss::Dropped, recorder),
                    }
                }
            }
            Action::Hold(which) => {
                for id in self.network.select(which) {
                    if let Some(flight) = self.network.get_mut(id) {
                        flight.held = true;
                    }
                }
            }
            Action::Deliver(which) => {
                for id in self.network.select(which) {
                    self.arrive_at(id, self.now);
                }
            }
            Action::Duplicate(which) => {
                for id in self.network.select(which) {
                    let Some(flight) = self.network.get(id) else {
                        continue;
                    };
                    // TCP discards duplicate segments.
                    if flight.payload.connection().is_some() {
                        continue;
                    }
                    let arrives = flight.arrives.max(self.now);
                    if let Some(copy) = self.network.duplicate(id, arrives + self.config.latency) {
                        self.schedule_arrival(copy);
                    }
                }
            }
            Action::Delay { which, by } => {
                for id in self.network.select(which) {
                    let arrives = self
                        .network
                        .get(id)
                        .map_or(self.now, |flight| flight.arrives.max(self.now));
                    self.arrive_at(id, arrives + by);
                }
            }
            Action::Rule { rule, kind, from, to } => self.set_rules(*kind, from, to, Some(*rule)),
            Action::Release { kind, from, to } => {
                self.set_rules(*kind, from, to, None);
                let which = Selector::Matching {
                    kind: *kind,
                    from: from.clone(),
                    to: to.clone(),
                    first: false,
                };
                for id in self.network.select(&which) {
                    if self.network.get(id).is_some_and(|flight| flight.held) {
                        self.arrive_at(id, self.now);
                    }
                }
            }
            // Handled above, without an event: its messages show it.
            Action::Guest(..) => {}
            Action::StopClients => self.scene.stop_clients(),
            Action::Deed(deed) => {
                let result = self.scene.act(deed, here!(self), &mut recorder.effects);
                let last = Address::Client(self.scene.clients());
                self.apply_effects(deed.address().unwrap_or(last), recorder);
                result?;
            }
            Action::Set { name, value } => {
                let mut config = self.config.clone();
                config.set(name, value)?;
                config.validate()?;
                self.config = config;
            }
        }
        Ok(())
    }

    /// Checks that every machine, client and message that the action names exists and is in the required state.
    pub(crate) fn check_action(&self, action: &Action) -> Result<(), Error> {
        let host = |node: u64| self.host(node).ok_or(Error::UnknownNode(node));
        let up = |node: u64| match host(node).map(|_| self.scene.is_up(node))? {
            true => Ok(()),
            false => Err(Error::Down(node)),
        };
        let clients = self.scene.clients();
        let address = |address: &Address| match *address {
            Address::Node(node) => host(node).map(drop),
            Address::Client(client) if (1..=clients).contains(&client) => Ok(()),
            GUESTS if !matches!(action, Action::Ask { .. } | Action::Deed(_)) => Ok(()),
            Address::Client(client) => Err(Error::UnknownClient(client)),
        };
        match action {
            Action::Restart(node) | Action::Wipe(node) => match up(*node) {
                Err(Error::Down(_)) => Ok(()),
                Ok(()) => Err(Error::Up(*node)),
                Err(error) => Err(error),
            },
            Action::Crash(node) | Action::Pause(node) | Action::Resume(node) => up(*node),
            Action::Deed(deed) => match deed.address() {
                Some(Address::Node(node)) => up(node),
                Some(client) => address(&client),
                None => Ok(()),
            }
            .and_then(|()| self.scene.check(deed)),
            Action::SlowDisk { node, .. } | Action::Drift { node, .. } => host(*node).map(drop),
            Action::Slow { address: target, .. } => address(target),
            Action::Cut { from, to } | Action::Mend { from, to } => address(from).and_then(|()| address(to)),
            Action::Partition(parts) => parts.iter().flatten().try_for_each(address),
            Action::Rule { from, to, .. } | Action::Release { from, to, .. } => {
                from.iter().chain(to).try_for_each(address)
            }
            Action::Ask { client, node, .. } => {
                address(&Address::Client(*client))?;
                node.map_or(Ok(()), |node| host(node).map(drop))?;
                match self.scene.is_waiting(*client) {
                    true => Err(Error::Busy(*client)),
                    false => Ok(()),
                }
            }
            Action::Drop(which)
            | Action::Hold(which)
            | Action::Deliver(which)
            | Action::Duplicate(which)
            | Action::Delay { which, .. } => match self.network.select(which).is_empty() {
                true => Err(Error::NoSuchMessage(which.to_string())),
                false => Ok(()),
            },
            Action::Set { name, .. } => match RUNTIME_SETTINGS.contains(&name.as_str()) {
                true => Ok(()),
                false => Err(Error::UnknownSetting(name.clone())),
            },
            Action::Heal | Action::StopClients => Ok(()),
            #[cfg(feature = "all-kinds")]
            Action::Guest(link, action) => self.guests.check(*link, action, &self.config),
            #[cfg(not(feature = "all-kinds"))]
            Action::Guest(..) => Err(Error::InvalidAction("a Raft world has no guests".into())),
        }
    }

    fn resume(&mut self, node: u64, recorder: &mut Recorder) {
        let host = &mut self.hosts[node as usize - 1];
        host.paused = false;
        for task in core::mem::take(&mut host.backlog) {
            self.queue.push(self.now, task);
        }
        self.record(|| What::Paused { node, paused: false }, recorder);
    }

    fn partition(&mut self, parts: &[Vec<Address>]) {
        self.network.heal();
        self.partition_parts(parts);
        self.resend_overdue();
    }

    fn partition_parts(&mut self, parts: &[Vec<Address>]) {
        for (index, part) in parts.iter().enumerate() {
            let others = parts.iter().enumerate().filter(|(other, _)| *other != index);
            for (from, to) in
                others.flat_map(|(_, other)| part.iter().flat_map(move |from| other.iter().map(move |to| (from, to))))
            {
                self.network.cut(*from, *to);
            }
        }
    }

    fn set_rules(&mut self, kind: Option<MessageKind>, from: &[Address], to: &[Address], rule: Option<Rule>) {
        let nodes = (1..=self.hosts.len() as u64).map(Address::Node);
        let all_addresses: Vec<Address> = nodes.chain((1..=self.scene.clients()).map(Address::Client)).collect();
        let expand = |list: &[Address]| {
            if list.is_empty() {
                all_addresses.clone()
            } else {
                list.to_vec()
            }
        };
        for from in expand(from) {
            for to in expand(to) {
                self.network.set_rule(kind, from, to, rule);
            }
        }
    }

    fn release_all(&mut self) {
        let held: Vec<u64> = self
            .network
            .flights()
            .filter(|(_, flight)| flight.held)
            .map(|(id, _)| id)
            .collect();
        for id in held {
            self.arrive_at(id, self.now);
        }
    }

    fn arrive_at(&mut self, id: u64, at: Time) {
        if let Some(flight) = self.network.get_mut(id) {
            flight.arrives = at;
            flight.held = false;
        }
        self.schedule_arrival(id);
    }

    // ---- queries

    pub(crate) fn node_count(&self) -> u64 {
        self.hosts.len() as u64
    }

    pub(crate) fn machine_views(&self) -> Vec<MachineView> {
        let mut views: Vec<MachineView> = (1..=self.node_count()).map(|node| self.machine_view(node)).collect();
        // Tasks of an earlier incarnation are stale.
        for (at, task) in self.queue.iter() {
            match task {
                Task::Tick { node, incarnation } if self.is_current(node, incarnation) => {
                    views[node as usize - 1].next_tick = Some(at)
                }
                Task::Durable { node, incarnation } if self.is_current(node, incarnation) => {
                    views[node as usize - 1].durable_at.push(at)
                }
                _ => {}
            }
        }
        views
    }

    fn machine_view(&self, node: u64) -> MachineView {
        let host = &self.hosts[node as usize - 1];
        MachineView {
            node,
            up: self.scene.is_up(node),
            paused: host.paused,
            drift: host.drift,
            slow_disk: host.slow_disk,
            next_tick: None,
            durable_at: Vec::new(),
            backlog: host.backlog.len(),
            state: self.scene.view(node),
        }
    }

    pub(crate) fn is_paused(&self, node: u64) -> Option<bool> {
        self.host(node).map(|host| host.paused)
    }

    /// Returns a hash of the observable state: time, machines, disks, messages and the clients' history.
    pub(crate) fn state_hash(&self) -> u64 {
        let mut text = String::new();
        let _ = writeln!(text, "{} {}", self.now, self.events);
        for (host, node) in self.hosts.iter().zip(1..) {
            self.scene.describe(node, &mut text);
            let _ = writeln!(
                text,
                "paused {} drift {} slow disk {}",
                host.paused, host.drift, host.slow_disk
            );
        }
        self.network.describe(&mut text);
        self.scene.describe_history(&mut text);
        crate::hash::hash(text.as_bytes())
    }

    /// Returns a hash of the engine's `Debug` text, for tests. It covers the queue, the network and the hosts, but not
    /// the scene, whose `Debug` prints only its name.
    pub(crate) fn fingerprint(&self) -> u64 {
        let mut hasher = Hasher::new();
        let _ = write!(hasher, "{self:?}");
        hasher.finish()
    }
}

/// The time until a dropped message of a connection is retransmitted.
const RETRANSMISSION: Time = 200_000;

/// The maximum downtime after a crash that was timed to hit a disk write.
const QUICK_RESTART: Time = 20_000;

/// The settings that the `set` action can change during a run.
const RUNTIME_SETTINGS: [&str; 11] = [
    "latency",
    "jitter",
    "loss",
    "duplicates",
    "reordering",
    "reordering-delay",
    "disk",
    "disk-jitter",
    "think",
    "client-timeout",
    "retries",
];
