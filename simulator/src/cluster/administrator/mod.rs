//! The administrator is a driver of [`Operation`], with its default settings. It runs one order after the other.

pub(crate) mod commands;
mod detour;

use alloc::collections::{BTreeMap, VecDeque};
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::cluster::operation::{Config, Goal, Operation, Output};
use quorate::resp::{Bytes, RequestDecoder};

use super::action::Order;
use super::config::ClusterConfig;
use super::member::Member;
use super::{Fact, address, machine_at};
use crate::base::network::{Address, ConnectionIds};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::redis::payload::{Body, Payload};
use crate::redis::{encode, send};
use crate::scene::Context;
use crate::scene::effects::Effects;
use detour::Detour;

/// The time between two fixes after the last order. A later failover can undo a part of a finished move.
const FIX_INTERVAL: Time = 5 * SECOND;

pub(super) enum Input {
    Order(Order),
    Message(Payload),
    Timer(u64),
}

#[derive(Clone, Debug)]
struct Connection {
    link: u64,
    node: u64,
    /// The commands that wait for the connection to be accepted, or for its [`Detour`].
    held: Option<Vec<Vec<Bytes>>>,
}

#[derive(Clone, Debug)]
pub(crate) struct Administrator {
    config: Config,
    /// The unfinished orders, and the goal of the first once it has started.
    orders: VecDeque<Order>,
    goal: Option<Goal>,
    operation: Option<Operation>,
    connections: BTreeMap<u64, Connection>,
    tells_old_owner_first: bool,
    detours: BTreeMap<u64, Detour>,
    connection_ids: ConnectionIds,
    status: Option<String>,
    fix_at: Time,
    wake_at: Option<Time>,
    token: u64,
}

impl Administrator {
    pub(super) fn new(id: u64, config: &ClusterConfig) -> Self {
        let mut settings = Config::new((1..=config.members()).map(address).collect());
        // A script chooses its own layout, and leaves the roles to the nodes.
        settings.allow_less_redundancy = true;
        // The simulated nodes report a release whose faults they lack.
        settings.allow_server_faults = true;
        Self {
            config: settings,
            orders: VecDeque::new(),
            goal: None,
            operation: None,
            connections: BTreeMap::new(),
            tells_old_owner_first: config.broken_rules().contains(&"old-owner-first"),
            detours: BTreeMap::new(),
            connection_ids: ConnectionIds::of(Address::Client(id)),
            status: None,
            fix_at: 0,
            wake_at: None,
            token: 0,
        }
    }

    /// Returns the number of unfinished orders. The periodic fix is none.
    pub(super) fn orders(&self) -> usize {
        self.orders.len()
    }

    /// Returns the progress or the result of the latest order.
    pub(super) fn status(&self) -> Option<&str> {
        self.status.as_deref()
    }

    /// Returns false for a stale timer.
    pub(super) fn handle(
        &mut self,
        input: Input,
        members: &[Member],
        context: Context<'_>,
        effects: &mut Effects,
    ) -> bool {
        let now = context.now;
        match input {
            Input::Timer(token) if token != self.token => return false,
            #[cfg(feature = "broken-rules")]
            Input::Order(Order::Break(rule)) => self.config.broken = Some(rule),
            Input::Order(Order::Restart) => self.crash(effects),
            Input::Order(order) => {
                if self.orders.is_empty() {
                    self.crash(effects);
                }
                self.orders.push_back(order);
            }
            Input::Message(payload) => self.deliver(payload, now / MILLISECOND, effects),
            Input::Timer(_) => {
                self.wake_at = None;
                self.operation
                    .iter_mut()
                    .for_each(|operation| operation.tick(now / MILLISECOND));
            }
        }
        loop {
            match self.operation.as_mut().map(Operation::poll) {
                Some(Some(output)) => self.carry_out(output, members, now, effects),
                None if !self.orders.is_empty() || self.fix_at <= now => self.start(members, now),
                _ => break,
            }
        }
        let due = self.operation.as_ref().and_then(Operation::next_tick_ms);
        let due = due
            .map_or(self.fix_at, |ms| ms.saturating_mul(MILLISECOND))
            .max(now + 1);
        if self.wake_at.is_none_or(|at| due < at) {
            self.wake_at = Some(due);
            self.token += 1;
            effects.wake = Some((self.token, due - now));
        }
        true
    }

    fn start(&mut self, members: &[Member], now: Time) {
        let goal = self.goal.get_or_insert_with(|| match self.orders.front() {
            Some(&Order::MoveSlot { slot, to }) => Goal::MoveSlots {
                slots: Vec::from([slot]),
                to: address(to).to_string(),
            },
            Some(&Order::Reshard { slots, to }) => {
                let owned = members
                    .iter()
                    .find(|member| member.id == to)
                    .map_or(0, Member::shard_size);
                Goal::Reshard {
                    total: (owned + slots).min(quorate::cluster::SLOTS),
                    to: address(to).to_string(),
                }
            }
            _ => Goal::Fix,
        });
        match Operation::new(self.config.clone(), goal.clone(), now / MILLISECOND) {
            Ok(operation) => self.operation = Some(operation),
            Err(error) => self.finish(error.to_string(), now),
        }
        self.goal.take_if(|_| self.orders.is_empty());
    }

    fn finish(&mut self, result: String, now: Time) {
        if self.orders.pop_front().is_some() {
            self.status = Some(result);
        }
        self.operation = None;
        self.goal = None;
        self.fix_at = now + FIX_INTERVAL;
    }

    fn crash(&mut self, effects: &mut Effects) {
        self.operation = None;
        for (id, connection) in core::mem::take(&mut self.connections) {
            send(Address::Node(connection.node), id, Body::Close, effects);
        }
    }

    fn deliver(&mut self, payload: Payload, now_ms: u64, effects: &mut Effects) {
        let id = payload.connection;
        if self.detours.contains_key(&id) {
            return self.continue_detour(payload, effects);
        }
        let (Some(operation), Some(connection)) = (&mut self.operation, self.connections.get_mut(&id)) else {
            return;
        };
        match payload.body {
            Body::Accept => connection.release(id, effects),
            Body::Reply(_, value) => operation.received(connection.link, &encode(&value), now_ms),
            Body::Close => {
                operation.closed(connection.link, "the connection was closed", now_ms);
                self.connections.remove(&id);
            }
            _ => {}
        }
    }

    fn carry_out(&mut self, output: Output, members: &[Member], now: Time, effects: &mut Effects) {
        match output {
            // A connection to an address without a machine times out.
            Output::Connect { link, node, .. } => {
                if let Some(node) = machine_at(&node) {
                    let (id, held) = (self.connection_ids.next(), Some(Vec::new()));
                    self.connections.insert(id, Connection { link, node, held });
                    send(Address::Node(node), id, Body::Connect, effects);
                }
            }
            Output::Send { link, bytes } => {
                let mut requests = RequestDecoder::default();
                requests.feed(&bytes);
                let mut commands = Vec::new();
                while let Ok(Some(request)) = requests.poll() {
                    commands.push(request.args().map(Bytes::from).collect());
                }
                if self.tells_old_owner_first {
                    self.begin_detour(link, &commands, members, effects);
                }
                if let Some((id, connection)) = self.connections.iter_mut().find(|(_, open)| open.link == link) {
                    commands
                        .into_iter()
                        .for_each(|argv| connection.send(*id, argv, effects));
                }
            }
            Output::Close { link } => self.connections.retain(|id, connection| {
                if connection.link == link {
                    send(Address::Node(connection.node), *id, Body::Close, effects);
                }
                connection.link != link
            }),
            Output::Progress { text, .. } if !self.orders.is_empty() => self.status = Some(text),
            Output::Done { .. } => self.finish("done".into(), now),
            Output::Failed { error } => self.finish(error.to_string(), now),
            _ => {}
        }
    }
}

impl Connection {
    /// Sends the commands that were held.
    fn release(&mut self, id: u64, effects: &mut Effects) {
        for argv in self.held.take().unwrap_or_default() {
            self.send(id, argv, effects);
        }
    }

    fn send(&mut self, id: u64, argv: Vec<Bytes>, effects: &mut Effects) {
        if let Some(held) = &mut self.held {
            return held.push(argv);
        }
        if argv.get(1).is_some_and(|word| **word == *b"SETSLOT") {
            effects.facts.cluster.push(Fact::SetsSlot {
                node: self.node,
                argv: argv.clone(),
            });
        }
        send(Address::Node(self.node), id, Body::Command(argv), effects);
    }
}
