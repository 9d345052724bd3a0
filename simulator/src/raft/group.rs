//! The scene of a Raft world: a group and its clients.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::action::RaftAction;
use super::client::{Client, Next};
use super::config::RaftConfig;
use super::invariants::Checker;
use super::payload::Payload;
use super::store::Request;
use super::{Command, RaftMachine, send};
use crate::base::config::Config;
use crate::base::error::Error;
use crate::base::event::What;
use crate::base::network::Address;
use crate::base::random::Random;
use crate::base::time::Time;
use crate::kinds;
use crate::kinds::{Deed, StateView};
use crate::scene::effects::Effects;
use crate::scene::invariant::{Found, Violations};
use crate::scene::linearizable::History;
use crate::scene::operation::{Fate, Op, Operation};
use crate::scene::view::ClientView;
use crate::scene::{Context, Scene};

#[derive(Clone, Debug)]
pub(crate) struct Group {
    machines: Vec<RaftMachine>,
    clients: Vec<Client>,
    history: History,
    checker: Checker,
    /// The number of proposals made by `propose` actions, without a client.
    proposals: u64,
}

/// Each proposal without a client gets a new client number above this one.
const ANONYMOUS: u64 = 1_000;

/// The minimum number of clients, so that `ask` actions can use them even if none acts on its own.
const CLIENTS: u64 = 9;

impl Group {
    pub(crate) fn new(config: &Config, group: &RaftConfig) -> Self {
        let machines = 1..=group.machines();
        let clients = 1..=config.clients.max(CLIENTS);
        Self {
            machines: machines
                .map(|id| RaftMachine::new(id, config.seed, group).with_driver_of(config))
                .collect(),
            clients: clients.map(|id| Client::new(id, config, group)).collect(),
            history: History::default(),
            checker: Checker::new(group.machines()),
            proposals: 0,
        }
    }

    pub(crate) fn machine(&self, node: u64) -> Option<&RaftMachine> {
        self.machines.get((node as usize).checked_sub(1)?)
    }

    pub(crate) fn machines(&self) -> &[RaftMachine] {
        &self.machines
    }

    /// Returns a machine. The engine passes only valid numbers.
    fn at(&mut self, node: u64) -> &mut RaftMachine {
        &mut self.machines[node as usize - 1]
    }

    /// Proposes an operation without waiting for a reply. Unless the node refuses it, its outcome is unknown.
    fn propose(&mut self, node: u64, op: &Op, context: Context<'_>, effects: &mut Effects) -> Result<(), Error> {
        self.proposals += 1;
        let (client, serial) = (ANONYMOUS + self.proposals, 1);
        let op = op.clone();
        let history_index = self.history.start(client, serial, op.clone(), context.now);
        let command = Command::Propose(Request { client, serial, op }.to_string().into_bytes());
        let result = self.at(node).command(&command, effects);
        let fate = match result {
            Ok(()) => Fate::Unknown,
            Err(_) => Fate::Refused,
        };
        self.history.end(history_index, fate, context.now);
        result
    }

    /// Performs a client's next step, and records the end of its operation if `ended` is true.
    fn advance_client(&mut self, client: u64, ended: bool, next: Next, effects: &mut Effects) {
        if ended && let Some(operation) = self.history.last_of(client) {
            effects.record(|| operation.answered());
        }
        let wait = match next {
            Next::Idle => return,
            Next::Wait(wait) => wait,
            Next::Send(node, request, wait) => {
                effects.record(|| What::Asked {
                    client,
                    serial: request.serial,
                    text: format!("{}", request.op),
                });
                send(Address::Node(node), Payload::Request(request), effects);
                wait
            }
        };
        effects.wake = Some((self.clients[client as usize - 1].next_token(), wait));
    }

    fn record_violation(&mut self, violation: Option<Found>) {
        if let Some(violation) = violation {
            self.checker.add_violation(violation);
        }
    }
}

impl Scene for Group {
    fn raft(&self) -> Option<&Self> {
        Some(self)
    }

    fn is_up(&self, node: u64) -> bool {
        self.machine(node).is_some_and(|machine| machine.node().is_some())
    }

    fn start(&mut self, node: u64, _: Context<'_>, effects: &mut Effects) -> Result<(), Error> {
        self.at(node).start(effects)
    }

    fn crash(&mut self, node: u64, random: &mut Random, torn: bool, effects: &mut Effects) {
        self.at(node).crash(random, torn, effects);
    }

    fn wipe(&mut self, node: u64) {
        self.at(node).wipe();
    }

    fn reconfigure(&mut self, config: &Config) {
        for node in 1..=config.setup.machines() {
            self.at(node).reconfigure(config);
        }
    }

    fn tick_after(&self, _: u64, _: Context<'_>) -> Option<Time> {
        None
    }

    fn tick(&mut self, node: u64, _: Context<'_>, effects: &mut Effects) {
        self.at(node).tick(effects);
    }

    fn deliver(&mut self, node: u64, from: Address, payload: kinds::Payload, _: Context<'_>, effects: &mut Effects) {
        if let kinds::Payload::Raft(payload) = payload {
            self.at(node).deliver(from, payload, effects);
        }
    }

    fn durable(&mut self, node: u64, _: Context<'_>, effects: &mut Effects) {
        self.at(node).durable(effects);
    }

    fn delivery_report(&mut self, node: u64, peer: u64, ok: bool, _: Context<'_>, effects: &mut Effects) {
        self.at(node).delivery_report(peer, ok, effects);
    }

    fn clients(&self) -> u64 {
        self.clients.len() as u64
    }

    fn start_client(&mut self, client: u64, context: Context<'_>, effects: &mut Effects) {
        let next = self.clients[client as usize - 1].think(context.config);
        self.advance_client(client, false, next, effects);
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
        let state = &mut self.clients[client as usize - 1];
        let next = state.start_operation(op.clone(), node, context.config, &mut self.history, context.now);
        self.advance_client(client, false, next, effects);
    }

    fn deliver_to_client(&mut self, client: u64, payload: kinds::Payload, context: Context<'_>, effects: &mut Effects) {
        let kinds::Payload::Raft(Payload::Reply { serial, outcome }) = payload else {
            return;
        };
        let Some(state) = self.clients.get_mut((client as usize).wrapping_sub(1)) else {
            return;
        };
        let waited = state.is_waiting();
        let (next, violation) = state.answered(serial, outcome, context, &mut self.history);
        let ended = waited && !state.is_waiting();
        self.record_violation(violation);
        self.advance_client(client, ended, next, effects);
    }

    fn wake(&mut self, client: u64, token: u64, context: Context<'_>, effects: &mut Effects) -> bool {
        let Some(state) = self.clients.get_mut((client as usize).wrapping_sub(1)) else {
            return false;
        };
        let waited = state.is_waiting();
        let (next, violation) = state.wake(token, context.config, &mut self.history, context.now);
        let ended = waited && !state.is_waiting();
        let counts = ended || !matches!(next, Next::Idle);
        self.record_violation(violation);
        self.advance_client(client, ended, next, effects);
        counts
    }

    fn stop_clients(&mut self) {
        self.clients.iter_mut().for_each(Client::stop);
    }

    fn check_action(&self, deed: &Deed) -> Result<(), Error> {
        // The node itself refuses any Raft action that it cannot perform.
        match deed {
            Deed::Raft(_) => Ok(()),
            _ => Err(Error::InvalidAction(alloc::format!(
                "{deed} does not apply to a Raft world"
            ))),
        }
    }

    fn act(&mut self, deed: &Deed, context: Context<'_>, effects: &mut Effects) -> Result<(), Error> {
        let Deed::Raft(action) = deed else {
            return self.check_action(deed);
        };
        if let RaftAction::Propose { node, op } = action {
            return self.propose(*node, op, context, effects);
        }
        let Some(command) = Command::of(action) else {
            return Ok(());
        };
        self.at(action.node()).command(&command, effects)
    }

    fn check_invariants(&mut self, target: Address, effects: &mut Effects) {
        if let Address::Node(node) = target {
            let machine = self.machines.get((node as usize).wrapping_sub(1));
            self.checker
                .check(node, machine.and_then(RaftMachine::node), &effects.facts.raft);
        }
    }

    fn violations(&self) -> &Violations {
        self.checker.violations()
    }

    fn converged(&self) -> bool {
        super::questions::converged(&self.machines)
    }

    fn answer_question(&self, words: &[&str]) -> Option<String> {
        super::questions::answer(&self.machines, words)
    }

    fn history(&self) -> &[Operation] {
        self.history.operations()
    }

    fn view(&self, node: u64) -> StateView {
        StateView::Raft(Box::new(self.machines[node as usize - 1].view()))
    }

    fn client_views(&self) -> Vec<ClientView> {
        let views = self.clients.iter().filter_map(|client| client.view(&self.history));
        views.collect()
    }

    fn describe(&self, node: u64, into: &mut String) {
        if let Some(machine) = self.machine(node) {
            machine.describe(into);
        }
    }

    fn describe_history(&self, into: &mut String) {
        self.history.describe(into);
    }
}
