//! The [`Scene`] of a Redis Cluster world: its servers and clients.

use alloc::boxed::Box;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt::Write as _;

use quorate::resp::{Bytes, Value};

use super::action::ClusterAction;
use super::administrator::{Administrator, Input};
use super::config::ClusterConfig;
use super::invariants::Checker;
use super::member::Member;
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
use crate::sentinel::action::SentinelAction;

#[derive(Clone, Debug)]
pub(crate) struct ClusterScene {
    /// The servers. `members` holds the cluster side of each at the same index.
    pub(super) servers: Vec<Redis>,
    pub(super) members: Vec<Member>,
    pub(super) clients: Vec<Client>,
    /// Has the last client number.
    pub(super) administrator: Administrator,
    pub(super) history: Vec<Operation>,
    pub(super) checker: Checker,
    /// The time of the last input.
    now: Time,
}

/// The minimum number of clients, so that scripts can use those that generate no operations.
const MIN_CLIENTS: u64 = 9;

impl ClusterScene {
    pub(crate) fn new(config: &Config, settings: &ClusterConfig) -> Self {
        let clients = config.clients.max(MIN_CLIENTS);
        let machines = 1..=settings.machines();
        Self {
            servers: machines
                .clone()
                .map(|id| Redis::new(id, settings.server(id, config)))
                .collect(),
            members: machines
                .map(|id| Member::new(id, settings, config.seed, config.has_worst_driver()))
                .collect(),
            clients: (1..=clients)
                .map(|id| Client::new(id, config, settings.client(id)))
                .collect(),
            administrator: Administrator::new(clients + 1, settings),
            history: Vec::new(),
            checker: Checker::new(settings),
            now: 0,
        }
    }

    pub(super) fn server(&self, node: u64) -> Option<&Redis> {
        self.servers.get(usize::try_from(node).ok()?.checked_sub(1)?)
    }

    pub(super) fn member(&self, node: u64) -> Option<&Member> {
        self.members.get(usize::try_from(node).ok()?.checked_sub(1)?)
    }

    /// Returns a machine. The engine passes only valid node numbers.
    fn machine(&mut self, node: u64) -> (&mut Member, &mut Redis) {
        let index = node as usize - 1;
        (&mut self.members[index], &mut self.servers[index])
    }

    fn command(&mut self, node: u64, words: &[String], effects: &mut Effects) -> Result<(), Error> {
        let now = self.now;
        let argv: Vec<Bytes> = words.iter().map(|word| Bytes::from(word.as_str())).collect();
        let (member, redis) = self.machine(node);
        match member.command(redis, &argv, now, effects) {
            Some(Value::SimpleError(reason) | Value::BulkError(reason)) => Err(Error::Refused {
                node,
                reason: text(&reason),
            }),
            _ => Ok(()),
        }
    }

    fn apply_action(
        &mut self,
        action: &ClusterAction,
        context: Context<'_>,
        effects: &mut Effects,
    ) -> Result<(), Error> {
        match action {
            ClusterAction::Machine(SentinelAction::Clock { node, back, by }) => {
                let (member, redis) = self.machine(*node);
                let ms = (by / 1_000).cast_signed();
                redis.ahead_ms += if *back { -ms } else { ms };
                member.clock_jumped(*back, *by, context.now);
                Ok(())
            }
            ClusterAction::Machine(SentinelAction::Command { node, words }) => {
                let words: Vec<String> = words.iter().map(|word| self.name(word)).collect();
                self.command(*node, &words, effects)
            }
            ClusterAction::Machine(action) => {
                if let Some((condition, span)) = action.condition() {
                    self.machine(action.node())
                        .1
                        .set_condition(condition, span, context.now);
                }
                Ok(())
            }
            ClusterAction::Order(order) => {
                self.administrator
                    .handle(Input::Order(*order), &self.members, context, effects);
                Ok(())
            }
        }
    }

    /// Expands `@2` to the node ID of machine 2. Other words are unchanged.
    fn name(&self, word: &str) -> String {
        let node = word
            .strip_prefix('@')
            .and_then(|node| self.member(crate::base::network::node_number(node)?));
        node.map_or_else(|| word.to_string(), |member| member.name.to_string())
    }
}

impl Scene for ClusterScene {
    fn servers(&self) -> &[Redis] {
        &self.servers
    }

    #[cfg(feature = "all-kinds")]
    fn servers_mut(&mut self) -> &mut [Redis] {
        &mut self.servers
    }

    fn is_up(&self, node: u64) -> bool {
        self.server(node).is_some_and(|server| server.server().is_some())
    }

    fn start(&mut self, node: u64, context: Context<'_>, effects: &mut Effects) -> Result<(), Error> {
        self.now = context.now;
        let (member, redis) = self.machine(node);
        member.start(redis, context.now, effects)
    }

    fn crash(&mut self, node: u64, random: &mut Random, torn: bool, effects: &mut Effects) {
        let (member, redis) = self.machine(node);
        member.crash(redis, random, torn, effects);
    }

    fn wipe(&mut self, node: u64) {
        self.machine(node).1.wipe();
    }

    /// Each node knows all others, and has two connections with each.
    fn state_size(&self) -> u64 {
        let nodes = self.members.len() as u64;
        2 * nodes * nodes
    }

    fn tick_after(&self, _: u64, _: Context<'_>) -> Option<Time> {
        None
    }

    fn tick(&mut self, node: u64, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        let (member, redis) = self.machine(node);
        member.tick(redis, context.now, effects);
    }

    fn deliver(&mut self, node: u64, from: Address, payload: Payload, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        if let Payload::Redis(payload) = payload {
            let (member, redis) = self.machine(node);
            member.deliver(redis, from, payload, context.now, effects);
        }
    }

    fn durable(&mut self, node: u64, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        let (member, redis) = self.machine(node);
        member.durable(redis, context.now, effects);
    }

    fn delivery_report(&mut self, _: u64, _: u64, _: bool, _: Context<'_>, _: &mut Effects) {}

    fn clients(&self) -> u64 {
        self.clients.len() as u64 + 1
    }

    fn start_client(&mut self, client: u64, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        self.clients[client as usize - 1].start_workload(context, effects);
    }

    fn is_waiting(&self, client: u64) -> bool {
        // The administrator runs no operations, so it always counts as busy.
        let state = self.clients.get((client as usize).wrapping_sub(1));
        state.is_none_or(Client::is_waiting)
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
        let Payload::Redis(payload) = payload else {
            return;
        };
        match self.clients.get_mut((client as usize).wrapping_sub(1)) {
            Some(state) => state.deliver(payload, context, &mut self.history, effects),
            None => {
                self.administrator
                    .handle(Input::Message(payload), &self.members, context, effects);
            }
        }
    }

    fn wake(&mut self, client: u64, token: u64, context: Context<'_>, effects: &mut Effects) -> bool {
        self.now = context.now;
        match self.clients.get_mut((client as usize).wrapping_sub(1)) {
            Some(state) => state.wake(token, context, &mut self.history, effects),
            None => self
                .administrator
                .handle(Input::Timer(token), &self.members, context, effects),
        }
    }

    fn stop_clients(&mut self) {
        self.clients.iter_mut().for_each(Client::stop);
    }

    fn check_action(&self, deed: &Deed) -> Result<(), Error> {
        match deed {
            Deed::Cluster(ClusterAction::Order(order)) => match order.to() {
                Some(to) if self.member(to).is_none() => Err(Error::UnknownNode(to)),
                _ => Ok(()),
            },
            Deed::Cluster(_) => Ok(()),
            _ => Err(Error::InvalidAction(alloc::format!(
                "{deed} does not apply to a Cluster world"
            ))),
        }
    }

    fn act(&mut self, deed: &Deed, context: Context<'_>, effects: &mut Effects) -> Result<(), Error> {
        self.now = context.now;
        match deed {
            Deed::Cluster(action) => self.apply_action(action, context, effects),
            other => self.check_action(other),
        }
    }

    fn check_invariants(&mut self, source: Address, effects: &mut Effects) {
        self.checker
            .check(source, effects, &self.servers, &self.members, self.now);
    }

    fn retain_writes(&mut self, is_kept: &dyn Fn(crate::redis::Write) -> bool) {
        self.checker
            .tracker_mut()
            .retain_writes(is_kept, &mut self.servers, self.now);
    }

    fn violations(&self) -> &Violations {
        self.checker.violations()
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
        let index = node as usize - 1;
        let (member, redis) = (&self.members[index], &self.servers[index]);
        StateView::Member(Box::new(member.view(redis, &self.checker, self.now)))
    }

    fn client_views(&self) -> Vec<ClientView> {
        let views = self.clients.iter().filter_map(|client| client.view(&self.history));
        views.collect()
    }

    fn describe(&self, node: u64, into: &mut String) {
        if let (Some(member), Some(server)) = (self.member(node), self.server(node)) {
            server.describe(into);
            member.describe(into);
        }
    }

    fn describe_history(&self, into: &mut String) {
        crate::scene::operation::describe(&self.history, into);
        let counts = self.checker.tracker().ledger().counts();
        let _ = writeln!(into, "{} {} {}", counts.acknowledged, counts.lost, counts.replicated);
    }
}
