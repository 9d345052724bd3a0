//! Validating and applying actions.

use alloc::string::ToString;
use alloc::vec::Vec;

use super::Engine;
use super::recorder::Recorder;
use crate::base::config::RUNTIME_SETTINGS;
use crate::base::error::Error;
use crate::base::event::What;
use crate::base::message_kind::MessageKind;
use crate::base::network::{Address, GUESTS, Loss, Rule, Selector};
use crate::base::time::{END_OF_TIME, MAX_DELAY, Time};
use crate::scene::Context;
use crate::scene::action::Action;

impl Engine {
    /// Applies an action. On error nothing has changed, except for [`Error::Refused`], which comes from a machine that
    /// processed the action.
    pub(crate) fn act(&mut self, action: &Action, recorder: &mut Recorder) -> Result<(), Error> {
        self.check_action(action)?;
        #[cfg(feature = "all-kinds")]
        if let Action::Guest(link, action) = action {
            if let crate::scene::action::guest::GuestAction::Set(setting) = action {
                for server in self.scene.servers_mut() {
                    setting.apply_to(server, self.now);
                }
                if let crate::scene::action::guest_setting::GuestSetting::SentinelPassword(password) = setting {
                    self.scene.set_sentinel_password(password);
                }
                self.guests.set(setting, self.now);
                return Ok(());
            }
            self.guests
                .act(*link, action, &*self.scene, context!(self), &mut recorder.effects);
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
                self.scene
                    .start_operation(*client, op, *node, context!(self), &mut recorder.effects);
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
                    self.arrive_at(id, (arrives + by).min(END_OF_TIME));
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
            // The world expands a shorthand, and only the guests notice the others.
            Action::Shorthand(_) | Action::Readdress(_) | Action::NoSpace(_) | Action::Disarm => {}
            Action::Disconnect | Action::HalfOpen => {
                #[cfg(feature = "all-kinds")]
                self.guests
                    .end_all(action, &*self.scene, context!(self), &mut recorder.effects);
                self.apply_effects(GUESTS, recorder);
            }
            Action::StopClients => self.scene.stop_clients(),
            Action::Deed(deed) => {
                let result = self.scene.act(deed, context!(self), &mut recorder.effects);
                let last = Address::Client(self.scene.clients());
                self.apply_effects(deed.address().unwrap_or(last), recorder);
                result?;
            }
            Action::Set { name, value } => {
                let mut config = self.config.clone();
                config.set(name, value)?;
                config.validate()?;
                self.scene.reconfigure(&config);
                self.config = config;
            }
        }
        #[cfg(feature = "all-kinds")]
        self.guests.acted(action, self.config.kind());
        Ok(())
    }

    /// Checks that every machine, client and message that the action names exists and is in the required state.
    pub(crate) fn check_action(&self, action: &Action) -> Result<(), Error> {
        if self.now > END_OF_TIME {
            return Err(Error::InvalidAction("a world accepts no action after 2^60us".into()));
        }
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
            .and_then(|()| self.scene.check_action(deed)),
            Action::Slow { by, .. }
            | Action::SlowDisk { by, .. }
            | Action::Delay { by, .. }
            | Action::Rule {
                rule: Rule::Delay(by), ..
            } if *by > MAX_DELAY => Err(Error::InvalidAction("a delay must be at most 1000000000s".into())),
            Action::SlowDisk { node, .. } | Action::Drift { node, .. } | Action::Readdress(node) => {
                host(*node).map(drop)
            }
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
            Action::NoSpace(_) | Action::Disarm if self.config.kind() != crate::kinds::Kind::Revision => {
                Err(Error::InvalidAction("only etcd has alarms".into()))
            }
            Action::NoSpace(node) => host(*node).map(drop),
            Action::Disarm => Ok(()),
            Action::Heal | Action::StopClients | Action::Disconnect | Action::HalfOpen | Action::Shorthand(_) => Ok(()),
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

    pub(super) fn arrive_at(&mut self, id: u64, at: Time) {
        if let Some(flight) = self.network.get_mut(id) {
            flight.arrives = at;
            flight.held = false;
        }
        self.schedule_arrival(id);
    }
}

/// The time until a dropped message of a connection is retransmitted.
const RETRANSMISSION: Time = 200_000;
