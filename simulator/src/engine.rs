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
use crate::queue::{Due, Queue};
use crate::random::Random;
use crate::scene::{Here, Scene};
use crate::time::Time;
use crate::view::MachineView;
use crate::watch::Watch;

/// The simulated host of one machine: its faults, its disk timing and its random stream.
#[derive(Clone, Debug)]
struct Host {
    /// Incremented by each start and crash, so that tasks scheduled for an earlier incarnation are ignored.
    life: u64,
    paused: bool,
    /// The inputs that arrived while the machine was paused.
    backlog: VecDeque<Due>,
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
    pub(crate) guests: crate::guest::lobby::Lobby,
    /// The number of violations that were already recorded as events.
    shown: usize,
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
    pub(crate) fn new(config: Config, watch: &mut Watch) -> Result<Self, Error> {
        config.validate()?;
        let machines = config.setup.machines();
        let host = |id| Host {
            life: 0,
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
            shown: 0,
            #[cfg(feature = "all-kinds")]
            guests: Default::default(),
            config,
        };
        for id in 1..=machines {
            engine.start(id, watch)?;
        }
        for id in 1..=engine.config.busy_clients() {
            engine.scene.begin(id, here!(engine), &mut watch.effects);
            engine.settle(Address::Client(id), watch);
        }
        Ok(engine)
    }

    /// Returns the time of the next scheduled task, if there is one.
    pub(crate) fn next_time(&self) -> Option<Time> {
        self.queue.next_time()
    }

    /// Processes the next event that is due by `by`, skipping stale tasks. Returns whether there was one.
    pub(crate) fn step(&mut self, by: Time, watch: &mut Watch) -> bool {
        while let Some((at, due)) = self.queue.pop_by(by) {
            self.now = self.now.max(at);
            if self.happen(due, watch) {
                self.events += 1;
                return true;
            }
        }
        false
    }

    /// Runs a task. Returns whether it counts as an event; one that is stale or deferred does not.
    fn happen(&mut self, due: Due, watch: &mut Watch) -> bool {
        if let Some(node) = self.paused_receiver(due) {
            let backlog = &mut self.hosts[node as usize - 1].backlog;
            // However long the pause, the machine catches up on one tick only. The comparison includes the incarnation,
            // because an earlier one's tick is ignored.
            if !(matches!(due, Due::Tick { .. }) && backlog.contains(&due)) {
                backlog.push_back(due);
            }
            return false;
        }
        match due {
            Due::Tick { node, life } => {
                if !self.lives(node, life) {
                    return false;
                }
                self.scene.tick(node, here!(self), &mut watch.effects);
                self.schedule_tick(node);
                self.settle(Address::Node(node), watch);
                #[cfg(feature = "all-kinds")]
                self.follow(node, watch);
            }
            Due::Durable { node, life } => {
                if !self.lives(node, life) {
                    return false;
                }
                self.scene.durable(node, here!(self), &mut watch.effects);
                self.settle(Address::Node(node), watch);
            }
            Due::Crash { node, life } => {
                if !self.lives(node, life) {
                    return false;
                }
                self.crash(node, watch);
                let host = &mut self.hosts[node as usize - 1];
                let (at, life) = (self.now + host.random.below(QUICK_RESTART), host.life);
                self.queue.push(at, Due::Restart { node, life });
            }
            Due::Restart { node, life } => {
                if self.hosts[node as usize - 1].life != life {
                    return false;
                }
                if let Err(error) = self.start(node, watch) {
                    // It stays down, and a `restart` action returns the same error.
                    let text = alloc::format!("restart {node}: {error}");
                    self.see(|| What::Acted { text }, watch);
                }
            }
            Due::Report { node, peer, ok } => {
                if !self.is_up(node) {
                    return false;
                }
                self.scene.report(node, peer, ok, here!(self), &mut watch.effects);
                self.settle(Address::Node(node), watch);
            }
            Due::Deliver { flight } => return self.arrive(flight, watch),
            Due::Wake { client, token } => {
                let counts = self.scene.wake(client, token, here!(self), &mut watch.effects);
                self.settle(Address::Client(client), watch);
                return counts;
            }
        }
        true
    }

    fn paused_receiver(&self, due: Due) -> Option<u64> {
        let node = match due {
            Due::Tick { node, .. } | Due::Durable { node, .. } | Due::Report { node, .. } => node,
            Due::Deliver { flight } => match self.network.get(flight)?.to {
                Address::Node(node) => node,
                Address::Client(_) => return None,
            },
            Due::Wake { .. } | Due::Crash { .. } | Due::Restart { .. } => return None,
        };
        self.hosts.get((node as usize).checked_sub(1)?)?.paused.then_some(node)
    }

    /// Notifies the guests of a machine that it has ticked or crashed.
    #[cfg(feature = "all-kinds")]
    fn follow(&mut self, node: u64, watch: &mut Watch) {
        self.guests.follow(node, &*self.scene, here!(self), &mut watch.effects);
        if !watch.effects.sends.is_empty() {
            self.settle(GUESTS, watch);
        }
    }

    fn host(&self, node: u64) -> Option<&Host> {
        self.hosts.get((node as usize).checked_sub(1)?)
    }

    fn is_up(&self, node: u64) -> bool {
        self.host(node).is_some() && self.scene.is_up(node)
    }

    /// Returns whether the machine is up and has not restarted since the given incarnation.
    fn lives(&self, node: u64, life: u64) -> bool {
        self.host(node).is_some_and(|host| host.life == life) && self.scene.is_up(node)
    }

    // ---- machines

    fn start(&mut self, node: u64, watch: &mut Watch) -> Result<(), Error> {
        self.scene.start(node, here!(self), &mut watch.effects)?;
        let (now, tick) = (self.now, self.config.tick);
        let host = &mut self.hosts[node as usize - 1];
        host.life += 1;
        host.paused = false;
        host.disk_free = now;
        host.backlog.clear();
        let life = host.life;
        // A random offset keeps the clocks from ticking at the same moment.
        let first = now + 1 + host.random.below(tick);
        self.queue.push(first, Due::Tick { node, life });
        self.settle(Address::Node(node), watch);
        Ok(())
    }

    fn schedule_tick(&mut self, node: u64) {
        let host = &self.hosts[node as usize - 1];
        let life = host.life;
        let million = 1_000_000i128;
        let tick = self.scene.tick_after(node, here!(self)).unwrap_or(self.config.tick);
        let tick = i128::from(tick) * million / (million + i128::from(host.drift)).max(1);
        let at = self.now + (tick.clamp(1, i128::from(crate::config::MAX_TIME)) as Time);
        self.queue.push(at, Due::Tick { node, life });
    }

    fn crash(&mut self, node: u64, watch: &mut Watch) {
        let host = &mut self.hosts[node as usize - 1];
        let torn = self.config.torn_writes;
        self.scene.crash(node, &mut host.random, torn, &mut watch.effects);
        host.life += 1;
        host.paused = false;
        // Messages that arrived during a pause are lost with the machine.
        let backlog = core::mem::take(&mut host.backlog);
        self.settle(Address::Node(node), watch);
        #[cfg(feature = "all-kinds")]
        self.follow(node, watch);
        for due in backlog {
            if let Due::Deliver { flight } = due {
                self.lose(flight, Loss::Down, watch);
            }
        }
    }

    /// Applies the effects of an input to a machine or a client, and checks the invariants.
    fn settle(&mut self, who: Address, watch: &mut Watch) {
        let mut effects = core::mem::take(&mut watch.effects);
        watch.take(&mut effects, self.events, self.now);
        if let Address::Node(node) = who {
            if effects.crash_soon {
                self.schedule_crash(node);
            }
            self.begin_writes(node, effects.writes);
        }
        for (to, payload) in effects.sends.drain(..) {
            self.send(who, to, payload, watch);
        }
        if let (Address::Client(client), Some((token, wait))) = (who, effects.wake) {
            self.queue.push(self.now + wait, Due::Wake { client, token });
        }
        #[cfg(feature = "all-kinds")]
        self.guests.look(who, &effects);
        self.scene.look(who, &mut effects);
        watch.take(&mut effects, self.events, self.now);
        self.see_violations(watch);
        watch.put_back(effects);
    }

    /// Schedules a crash shortly before or after the time at which a write started now would complete.
    fn schedule_crash(&mut self, node: u64) {
        let host = &mut self.hosts[node as usize - 1];
        let write = self.config.disk + self.config.disk_jitter + host.slow_disk;
        let (at, life) = (self.now + host.random.below(write + write / 2), host.life);
        self.queue.push(at, Due::Crash { node, life });
    }

    fn begin_writes(&mut self, node: u64, writes: usize) {
        let host = &mut self.hosts[node as usize - 1];
        let life = host.life;
        for _ in 0..writes {
            let takes = self.config.disk + host.random.below(self.config.disk_jitter + 1) + host.slow_disk;
            host.disk_free = host.disk_free.max(self.now + takes);
            self.queue.push(host.disk_free, Due::Durable { node, life });
        }
    }

    fn see_violations(&mut self, watch: &mut Watch) {
        let found = self.scene.violations();
        for Violation { invariant, text, .. } in &found[self.shown.min(found.len())..] {
            self.see(
                || What::Violated {
                    invariant: invariant.name(),
                    text: text.clone(),
                },
                watch,
            );
        }
        self.shown = found.len();
    }

    fn see(&self, what: impl FnOnce() -> What, watch: &mut Watch) {
        watch.see(self.events, self.now, what);
    }

    // ---- messages

    fn send(&mut self, from: Address, to: Address, payload: Payload, watch: &mut Watch) {
        let (kind, reported) = (payload.kind(), payload.is_reported());
        let text = if watch.is_curious() {
            payload.to_string()
        } else {
            String::new()
        };
        let sent = self.network.send(&self.config, self.now, from, to, payload);
        if let Some(why) = sent.loss {
            let message = None;
            self.see(
                || What::Lost {
                    message,
                    kind,
                    from,
                    to,
                    why,
                },
                watch,
            );
            self.report(reported, from, to, false);
        }
        for id in sent.flights.into_iter().flatten() {
            self.see(
                || What::Sent {
                    message: id,
                    kind,
                    from,
                    to,
                    text: text.clone(),
                },
                watch,
            );
            self.schedule_arrival(id);
        }
    }

    fn schedule_arrival(&mut self, id: u64) {
        if let Some(flight) = self.network.get(id).filter(|flight| !flight.held) {
            self.queue.push(flight.arrives, Due::Deliver { flight: id });
        }
    }

    fn arrive(&mut self, id: u64, watch: &mut Watch) -> bool {
        // The message may have been dropped, held or delayed since this delivery was scheduled.
        let Some(flight) = self.network.get(id) else {
            return false;
        };
        if flight.held || flight.arrives > self.now || !flight.is_first_in_line() {
            return false;
        }
        let (from, to) = (flight.from, flight.to);
        if self.network.is_cut(from, to) {
            if flight.payload.connection().is_some() {
                // TCP retransmits it until the link is restored.
                return false;
            }
            self.lose(id, Loss::Cut, watch);
            return true;
        }
        if matches!(to, Address::Node(node) if !self.is_up(node)) {
            self.lose(id, Loss::Down, watch);
            return true;
        }
        let Some(flight) = self.network.take(id) else {
            return false;
        };
        self.move_up(&flight);
        let Flight { sent, payload, .. } = flight;
        let kind = payload.kind();
        self.see(
            || What::Delivered {
                message: id,
                kind,
                from,
                to,
                sent,
                text: payload.to_string(),
            },
            watch,
        );
        self.report(payload.is_reported(), from, to, true);
        let effects = &mut watch.effects;
        match to {
            Address::Node(node) => self.scene.deliver(node, from, payload, here!(self), effects),
            #[cfg(feature = "all-kinds")]
            GUESTS => self.guests.answer(payload, &*self.scene, here!(self), effects),
            Address::Client(client) => self.scene.answer(client, payload, here!(self), effects),
        }
        self.settle(to, watch);
        true
    }

    /// Schedules the next message of the connection if it was only waiting for `taken`.
    fn move_up(&mut self, taken: &Flight) {
        if let Some(next) = self.network.first_after(taken)
            && self.network.get(next).is_some_and(|flight| flight.arrives <= self.now)
        {
            self.queue.push(self.now, Due::Deliver { flight: next });
        }
    }

    /// Reschedules the messages that were waiting for a cut link which is now restored.
    fn send_late(&mut self) {
        for id in self.network.late(self.now) {
            self.arrive_at(id, self.now + self.config.latency);
        }
    }

    fn lose(&mut self, id: u64, why: Loss, watch: &mut Watch) {
        if let Some(flight) = self.network.take(id) {
            self.move_up(&flight);
            let Flight { from, to, payload, .. } = flight;
            let reset = payload.reset().filter(|_| why == Loss::Down);
            let (kind, reported) = (payload.kind(), payload.is_reported());
            let message = Some(id);
            self.see(
                || What::Lost {
                    message,
                    kind,
                    from,
                    to,
                    why,
                },
                watch,
            );
            self.report(reported, from, to, false);
            if let Some(reset) = reset {
                // The host of a stopped process replies with a reset.
                self.send(to, from, reset, watch);
            }
        }
    }

    /// Schedules a delivery report to the sender, if the message is of a kind that gets one.
    fn report(&mut self, reported: bool, from: Address, to: Address, ok: bool) {
        if let (true, Address::Node(node), Address::Node(peer)) = (reported, from, to) {
            let after = if ok { self.config.latency } else { self.config.timeout };
            self.queue.push(self.now + after, Due::Report { node, peer, ok });
        }
    }

    // ---- actions

    /// Applies an action. On error nothing has changed, except for [`Error::Refused`], which comes from a machine that
    /// processed the action.
    pub(crate) fn act(&mut self, action: &Action, watch: &mut Watch) -> Result<(), Error> {
        self.check_action(action)?;
        #[cfg(feature = "all-kinds")]
        if let Action::Guest(link, action) = action {
            self.guests
                .act(*link, action, &*self.scene, here!(self), &mut watch.effects);
            self.settle(GUESTS, watch);
            return Ok(());
        }
        self.see(
            || What::Acted {
                text: action.to_string(),
            },
            watch,
        );
        match action {
            Action::Crash(node) => self.crash(*node, watch),
            Action::Restart(node) => self.start(*node, watch)?,
            Action::Wipe(node) => self.scene.wipe(*node),
            Action::Pause(node) => {
                self.hosts[*node as usize - 1].paused = true;
                self.see(
                    || What::Paused {
                        node: *node,
                        paused: true,
                    },
                    watch,
                );
            }
            Action::Resume(node) => self.resume(*node, watch),
            Action::Ask { client, op, node } => {
                self.scene.ask(*client, op, *node, here!(self), &mut watch.effects);
                self.settle(Address::Client(*client), watch);
            }
            Action::Cut { from, to } => self.network.cut(*from, *to),
            Action::Mend { from, to } => {
                self.network.mend(*from, *to);
                self.send_late();
            }
            Action::Partition(parts) => self.partition(parts),
            Action::Heal => {
                self.network.heal();
                self.network.clear_rules();
                self.release_all();
                self.send_late();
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
                        _ => self.lose(id, Loss::Dropped, watch),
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
                let result = self.scene.act(deed, here!(self), &mut watch.effects);
                let last = Address::Client(self.scene.clients());
                self.settle(deed.address().unwrap_or(last), watch);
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
            Action::Slow { address: who, .. } => address(who),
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
            Action::Set { name, .. } => match DIALS.contains(&name.as_str()) {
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

    fn resume(&mut self, node: u64, watch: &mut Watch) {
        let host = &mut self.hosts[node as usize - 1];
        host.paused = false;
        for due in core::mem::take(&mut host.backlog) {
            self.queue.push(self.now, due);
        }
        self.see(|| What::Paused { node, paused: false }, watch);
    }

    fn partition(&mut self, parts: &[Vec<Address>]) {
        self.network.heal();
        self.partition_parts(parts);
        self.send_late();
    }

    fn partition_parts(&mut self, parts: &[Vec<Address>]) {
        for (place, part) in parts.iter().enumerate() {
            let others = parts.iter().enumerate().filter(|(other, _)| *other != place);
            for (from, to) in
                others.flat_map(|(_, other)| part.iter().flat_map(move |from| other.iter().map(move |to| (from, to))))
            {
                self.network.cut(*from, *to);
            }
        }
    }

    fn set_rules(&mut self, kind: Option<MessageKind>, from: &[Address], to: &[Address], rule: Option<Rule>) {
        let nodes = (1..=self.hosts.len() as u64).map(Address::Node);
        let everybody: Vec<Address> = nodes.chain((1..=self.scene.clients()).map(Address::Client)).collect();
        let meant = |list: &[Address]| {
            if list.is_empty() {
                everybody.clone()
            } else {
                list.to_vec()
            }
        };
        for from in meant(from) {
            for to in meant(to) {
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
        for (at, due) in self.queue.iter() {
            match due {
                Due::Tick { node, life } if self.lives(node, life) => views[node as usize - 1].next_tick = Some(at),
                Due::Durable { node, life } if self.lives(node, life) => views[node as usize - 1].durable_at.push(at),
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
const DIALS: [&str; 11] = [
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
