//! The [`Scene`] of a Sentinel world: its servers, sentinels and clients.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::{Bytes, Value};

use super::action::SentinelAction;
use super::config::SentinelConfig;
use super::group_name;
use super::invariants::Checker;
use super::machine::SentinelMachine;
use crate::base::config::Config;
use crate::base::error::Error;
use crate::base::network::Address;
use crate::base::random::Random;
use crate::base::time::Time;
use crate::kinds::{Deed, Payload, StateView};
use crate::redis::{Client, Redis, text};
use crate::scene::effects::Effects;
use crate::scene::invariant::Violations;
use crate::scene::operation::{Op, Operation};
use crate::scene::view::ClientView;
use crate::scene::{Context, Scene};

#[derive(Clone, Debug)]
pub(crate) struct SentinelScene {
    pub(super) servers: Vec<Redis>,
    pub(super) sentinels: Vec<SentinelMachine>,
    pub(super) clients: Vec<Client>,
    pub(super) history: Vec<Operation>,
    pub(super) checker: Checker,
    /// The time of the last input.
    now: Time,
    groups: u64,
}

/// The minimum number of clients, so that scripts can use those that generate no operations.
const MIN_CLIENTS: u64 = 9;

/// A server or a sentinel.
enum Machine<'a> {
    Server(&'a mut Redis),
    Sentinel(&'a mut SentinelMachine),
}

impl SentinelScene {
    pub(crate) fn new(config: &Config, settings: &SentinelConfig) -> Self {
        let servers = settings.all_servers();
        Self {
            servers: (1..=servers)
                .map(|id| Redis::new(id, settings.server(id, config)))
                .collect(),
            sentinels: (servers + 1..=settings.machines())
                .map(|id| SentinelMachine::new(id, config, settings))
                .collect(),
            clients: (1..=config.clients.max(MIN_CLIENTS))
                .map(|id| Client::new(id, config, settings.client(id)))
                .collect(),
            history: Vec::new(),
            checker: Checker::new(),
            now: 0,
            groups: settings.groups,
        }
    }

    pub(super) fn server(&self, node: u64) -> Option<&Redis> {
        self.servers.get(usize::try_from(node).ok()?.checked_sub(1)?)
    }

    pub(super) fn sentinel(&self, node: u64) -> Option<&SentinelMachine> {
        let index = node.checked_sub(1 + self.servers.len() as u64)?;
        self.sentinels.get(usize::try_from(index).ok()?)
    }

    pub(super) fn groups(&self) -> impl Iterator<Item = (u64, String)> {
        (0..self.groups).map(|group| (group, group_name(group)))
    }

    /// Returns the group of a server.
    pub(super) fn group_of(&self, node: u64) -> u64 {
        (node - 1) / (self.servers.len() as u64 / self.groups)
    }

    /// Returns a machine. The engine passes only valid node numbers.
    fn machine(&mut self, node: u64) -> Machine<'_> {
        let (index, servers) = (node as usize - 1, self.servers.len());
        match index.checked_sub(servers) {
            None => Machine::Server(&mut self.servers[index]),
            Some(index) => Machine::Sentinel(&mut self.sentinels[index]),
        }
    }

    fn command(&mut self, node: u64, words: &[String], effects: &mut Effects) -> Result<(), Error> {
        let now = self.now;
        let argv: Vec<Bytes> = words.iter().map(|word| Bytes::from(word.as_str())).collect();
        let answer = match self.machine(node) {
            Machine::Server(server) => Some(server.operate(&argv, None, now, effects)),
            Machine::Sentinel(sentinel) => sentinel.command(&argv, now, effects),
        };
        if let Some(Value::SimpleError(reason) | Value::BulkError(reason)) = answer {
            let reason = text(&reason);
            return Err(Error::Refused { node, reason });
        }
        if let ([sentinel, failover, group], Some(machine)) = (words, self.sentinel(node))
            && sentinel.eq_ignore_ascii_case("sentinel")
            && failover.eq_ignore_ascii_case("failover")
            && let (Some(master), Some(number)) = (machine.master(group), super::group_named(group))
        {
            self.checker.record_manual_failover(node, number, master.failover_epoch);
        }
        Ok(())
    }
}

impl Scene for SentinelScene {
    fn servers(&self) -> &[Redis] {
        &self.servers
    }

    #[cfg(feature = "all-kinds")]
    fn servers_mut(&mut self) -> &mut [Redis] {
        &mut self.servers
    }

    #[cfg(feature = "all-kinds")]
    fn set_sentinel_password(&mut self, password: &[u8]) {
        for sentinel in &mut self.sentinels {
            sentinel.password = (!password.is_empty()).then(|| password.into());
        }
    }

    fn is_up(&self, node: u64) -> bool {
        match self.server(node) {
            Some(server) => server.server().is_some(),
            None => self.sentinel(node).is_some_and(|machine| machine.sentinel().is_some()),
        }
    }

    fn start(&mut self, node: u64, context: Context<'_>, effects: &mut Effects) -> Result<(), Error> {
        self.now = context.now;
        match self.machine(node) {
            Machine::Server(server) => server.start(context.now, effects),
            Machine::Sentinel(sentinel) => sentinel.start(context.now, effects),
        }
    }

    fn crash(&mut self, node: u64, random: &mut Random, torn: bool, effects: &mut Effects) {
        match self.machine(node) {
            Machine::Server(server) => server.crash(random, torn, effects),
            Machine::Sentinel(sentinel) => sentinel.crash(random, torn, effects),
        }
    }

    fn wipe(&mut self, node: u64) {
        match self.machine(node) {
            Machine::Server(server) => server.wipe(),
            Machine::Sentinel(sentinel) => sentinel.wipe(),
        }
    }

    fn tick_after(&self, node: u64, context: Context<'_>) -> Option<Time> {
        Some(match self.server(node) {
            Some(server) => server.tick_after(context.now),
            None => self.sentinel(node)?.tick_after(),
        })
    }

    fn tick(&mut self, node: u64, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        match self.machine(node) {
            Machine::Server(server) => server.tick(context.now, effects),
            Machine::Sentinel(sentinel) => sentinel.tick(context.now, effects),
        }
    }

    fn deliver(&mut self, node: u64, from: Address, payload: Payload, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        let Payload::Redis(payload) = payload else {
            return;
        };
        match self.machine(node) {
            Machine::Server(server) => server.deliver(from, payload, context.now, effects),
            Machine::Sentinel(sentinel) => sentinel.deliver(from, payload, context.now, effects),
        }
    }

    fn durable(&mut self, node: u64, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        match self.machine(node) {
            Machine::Server(server) => _ = server.durable(context.now, effects),
            Machine::Sentinel(sentinel) => sentinel.durable(context.now, effects),
        }
    }

    fn delivery_report(&mut self, _: u64, _: u64, _: bool, _: Context<'_>, _: &mut Effects) {}

    fn clients(&self) -> u64 {
        self.clients.len() as u64
    }

    fn start_client(&mut self, client: u64, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        self.clients[client as usize - 1].start_workload(context, effects);
    }

    fn is_waiting(&self, client: u64) -> bool {
        self.clients[client as usize - 1].is_waiting()
    }

    fn start_operation(
        &mut self,
        client: u64,
        op: &Op,
        node: Option<u64>,
        context: Context<'_>,
        effects: &mut Effects,
    ) {
        self.now = context.now;
        self.clients[client as usize - 1].start_operation(op, node, context, &mut self.history, effects);
    }

    fn deliver_to_client(&mut self, client: u64, payload: Payload, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        if let (Payload::Redis(payload), Some(state)) =
            (payload, self.clients.get_mut((client as usize).wrapping_sub(1)))
        {
            state.deliver(payload, context, &mut self.history, effects);
        }
    }

    fn wake(&mut self, client: u64, token: u64, context: Context<'_>, effects: &mut Effects) -> bool {
        self.now = context.now;
        let state = self.clients.get_mut((client as usize).wrapping_sub(1));
        state.is_some_and(|state| state.wake(token, context, &mut self.history, effects))
    }

    fn stop_clients(&mut self) {
        self.clients.iter_mut().for_each(Client::stop);
    }

    fn check_action(&self, deed: &Deed) -> Result<(), Error> {
        match deed {
            Deed::Sentinel(action) if action.condition().is_some() && self.server(action.node()).is_none() => Err(
                Error::InvalidAction(format!("{deed} needs a server, and names a sentinel")),
            ),
            Deed::Sentinel(_) => Ok(()),
            _ => Err(Error::InvalidAction(format!(
                "{deed} does not apply to a Sentinel world"
            ))),
        }
    }

    fn act(&mut self, deed: &Deed, context: Context<'_>, effects: &mut Effects) -> Result<(), Error> {
        self.now = context.now;
        match deed {
            Deed::Sentinel(SentinelAction::Clock { node, back, by }) => {
                let ms = (by / 1_000).cast_signed();
                let jump = if *back { -ms } else { ms };
                match self.machine(*node) {
                    Machine::Server(server) => server.ahead_ms += jump,
                    Machine::Sentinel(sentinel) => sentinel.ahead_ms += jump,
                }
                Ok(())
            }
            Deed::Sentinel(SentinelAction::Command { node, words }) => self.command(*node, words, effects),
            Deed::Sentinel(action) => {
                if let (Machine::Server(server), Some((condition, span))) =
                    (self.machine(action.node()), action.condition())
                {
                    server.set_condition(condition, span, context.now);
                }
                Ok(())
            }
            other => self.check_action(other),
        }
    }

    fn check_invariants(&mut self, source: Address, effects: &mut Effects) {
        if !effects.facts.redis.is_empty() || !effects.facts.sentinel.is_empty() {
            self.checker
                .check(source, effects, &self.servers, &self.sentinels, self.now);
        }
    }

    fn retain_writes(&mut self, is_kept: &dyn Fn(crate::redis::Write) -> bool) {
        self.checker
            .tracker_mut()
            .retain_writes(is_kept, &mut self.servers, self.now);
    }

    fn violations(&self) -> &Violations {
        self.checker.violations()
    }

    /// Sentinels know all machines of each group, and servers have connections with all sentinels.
    fn state_size(&self) -> u64 {
        let (servers, sentinels) = (self.servers.len() as u64, self.sentinels.len() as u64);
        sentinels * (2 * servers + self.groups * sentinels)
    }

    fn converged(&self) -> bool {
        super::questions::converged(self)
    }

    fn answer_question(&self, words: &[&str]) -> Option<String> {
        super::questions::answer(self, words)
    }

    fn history(&self) -> &[Operation] {
        &self.history
    }

    fn view(&self, node: u64) -> StateView {
        if let Some(server) = self.server(node) {
            return StateView::Server(Box::new(server.view(
                group_name(self.group_of(node)),
                self.checker.tracker().ledger(),
                self.now,
            )));
        }
        let index = node as usize - 1 - self.servers.len();
        StateView::Sentinel(Box::new(self.sentinels[index].view(self.now)))
    }

    fn client_views(&self) -> Vec<ClientView> {
        let views = self.clients.iter().filter_map(|client| client.view(&self.history));
        views.collect()
    }

    fn describe(&self, node: u64, into: &mut String) {
        if let Some(server) = self.server(node) {
            server.describe(into);
        }
        if let Some(sentinel) = self.sentinel(node) {
            sentinel.describe(into);
        }
    }

    fn describe_history(&self, into: &mut String) {
        use core::fmt::Write as _;
        crate::scene::operation::describe(&self.history, into);
        let counts = self.checker.tracker().ledger().counts();
        let _ = writeln!(into, "{} {} {}", counts.acknowledged, counts.lost, counts.replicated);
    }
}
