//! The [`Scene`] of an etcd world: its members and clients.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use super::action::{ClientAction, RevisionAction};
use super::client::Client;
use super::config::RevisionConfig;
use super::guarantees::ClientGuarantees;
use super::invariants::Checker;
use super::keys::Keys;
use super::member::Member;
use super::watch_guarantees::ReferenceStore;
use crate::base::config::Config;
use crate::base::error::Error;
use crate::base::network::Address;
use crate::base::random::Random;
use crate::base::time::{MILLISECOND, Time};
use crate::kinds::{Deed, Payload, StateView};
use crate::raft::payload::Payload as RaftPayload;
use crate::raft::{Command, RaftMachine};
use crate::scene::effects::Effects;
use crate::scene::invariant::{Found, Violations};
use crate::scene::linearizable::History;
use crate::scene::operation::{Op, Operation};
use crate::scene::view::ClientView;
use crate::scene::{Context, Scene};

#[derive(Clone, Debug)]
pub(crate) struct RevisionScene {
    /// The Raft nodes with their stores. `members` holds the etcd side of each at the same index.
    machines: Vec<RaftMachine<Keys>>,
    members: Vec<Member>,
    clients: Vec<Client>,
    history: History,
    checker: Checker,
    /// The time of the last input.
    now: Time,
}

/// The minimum number of clients.
const MIN_CLIENTS: u64 = 9;

impl RevisionScene {
    pub(crate) fn new(config: &Config, settings: &RevisionConfig) -> Self {
        let machines = 1..=settings.raft.machines();
        let clients = 1..=config.active_clients().max(MIN_CLIENTS);
        Self {
            machines: machines
                .clone()
                .map(|id| {
                    RaftMachine::with(
                        Keys::new(id, settings.whole_comparisons, config.setup.profile()),
                        id,
                        config.seed,
                        &settings.raft,
                    )
                })
                .map(|machine| machine.with_driver_of(config))
                .collect(),
            members: machines.map(|id| Member::new(id, config, settings)).collect(),
            clients: clients.map(|id| Client::new(id, config, settings)).collect(),
            history: History::default(),
            checker: Checker::new(config, settings),
            now: 0,
        }
    }

    pub(super) fn machines(&self) -> &[RaftMachine<Keys>] {
        &self.machines
    }

    pub(super) fn machine(&self, node: u64) -> Option<&RaftMachine<Keys>> {
        self.machines.get(usize::try_from(node).ok()?.checked_sub(1)?)
    }

    pub(super) fn member_at(&self, node: u64) -> Option<&Member> {
        self.members.get(usize::try_from(node).ok()?.checked_sub(1)?)
    }

    pub(super) fn clients(&self) -> &[Client] {
        &self.clients
    }

    pub(super) fn client(&self, client: u64) -> Option<&Client> {
        self.clients.get(usize::try_from(client).ok()?.checked_sub(1)?)
    }

    pub(super) fn reference(&self) -> &ReferenceStore {
        self.checker.reference()
    }

    pub(super) fn guarantees(&self) -> &ClientGuarantees {
        self.checker.guarantees()
    }

    /// Returns a machine. The engine passes only valid node numbers.
    fn at(&mut self, node: u64) -> (&mut Member, &mut RaftMachine<Keys>) {
        let index = node as usize - 1;
        (&mut self.members[index], &mut self.machines[index])
    }

    /// Runs `act` on a client, and records the violation that it returns.
    fn with_client<T>(
        &mut self,
        client: u64,
        act: impl FnOnce(&mut Client, &mut History) -> (T, Option<Found>),
    ) -> Option<T> {
        let state = self.clients.get_mut((client as usize).wrapping_sub(1))?;
        let (answer, found) = act(state, &mut self.history);
        if let Some(violation) = found {
            self.checker.add_violation(violation);
        }
        Some(answer)
    }

    fn member(&mut self, action: &crate::raft::action::RaftAction, effects: &mut Effects) -> Result<(), Error> {
        let node = action.node();
        let (member, raft) = self.at(node);
        let result = match Command::of(action) {
            Some(command) => raft.command(&command, effects),
            None => Err(Error::InvalidAction(alloc::format!(
                "{action}: etcd members take requests only from clients"
            ))),
        };
        member.process_outputs(raft, effects);
        result
    }

    fn act_on_client(&mut self, client: u64, action: &ClientAction, context: Context<'_>, effects: &mut Effects) {
        let target = match action {
            ClientAction::Revoke(target) => self.client(*target).and_then(Client::latest_lease),
            _ => None,
        };
        self.with_client(client, |client, history| {
            let mut found = None;
            match action {
                ClientAction::Txn {
                    changes,
                    conditions,
                    guarded,
                } => client.txn(conditions, *guarded, changes, context, history, effects),
                ClientAction::Compact(revision) => client.compact(*revision, context, history, effects),
                ClientAction::Revoke(_) => client.revoke(target.unwrap_or(0), context, history, effects),
                ClientAction::Lock => client.lock(context, history, effects),
                ClientAction::Campaign(value) => client.campaign(value, context, history, effects),
                ClientAction::Unlock | ClientAction::Resign => client.unlock(context, history, effects),
                ClientAction::Sleep => client.sleep(),
                ClientAction::Wake => found = client.wake_up(context, history, effects),
                ClientAction::Kill => found = client.kill(context, history),
                ClientAction::Start => client.start(context, history, effects),
            }
            ((), found)
        });
    }
}

impl Scene for RevisionScene {
    fn store(&self, node: u64) -> Option<(&quorate::revision::Store, u64)> {
        let machine = self.machine(node)?;
        Some((&machine.state().store, machine.node()?.soft_state().lead))
    }

    #[cfg(feature = "all-kinds")]
    fn holds_requests(&self) -> bool {
        self.members.iter().any(Member::holds_requests)
    }

    fn is_up(&self, node: u64) -> bool {
        self.machine(node).is_some_and(|machine| machine.node().is_some())
    }

    fn start(&mut self, node: u64, context: Context<'_>, effects: &mut Effects) -> Result<(), Error> {
        self.now = context.now;
        let (member, raft) = self.at(node);
        raft.state_mut().now = context.now / MILLISECOND;
        raft.start(effects)?;
        member.process_outputs(raft, effects);
        Ok(())
    }

    fn crash(&mut self, node: u64, random: &mut Random, torn: bool, effects: &mut Effects) {
        let (member, raft) = self.at(node);
        raft.crash(random, torn, effects);
        member.crash();
    }

    fn wipe(&mut self, node: u64) {
        self.at(node).1.wipe();
    }

    fn reconfigure(&mut self, config: &Config) {
        for node in 1..=config.setup.machines() {
            self.at(node).1.reconfigure(config);
        }
    }

    fn tick_after(&self, _: u64, _: Context<'_>) -> Option<Time> {
        None
    }

    fn tick(&mut self, node: u64, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        let (member, raft) = self.at(node);
        member.tick(raft, context.now, effects);
    }

    fn deliver(&mut self, node: u64, from: Address, payload: Payload, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        let (member, raft) = self.at(node);
        match payload {
            Payload::Revision(payload) => member.deliver(raft, from, payload, context.now, effects),
            Payload::Raft(RaftPayload::Message(message)) => {
                raft.state_mut().now = context.now / MILLISECOND;
                raft.receive(*message, effects);
                member.process_outputs(raft, effects);
            }
            Payload::Raft(_) | Payload::Redis(_) => {}
        }
    }

    fn durable(&mut self, node: u64, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        let (member, raft) = self.at(node);
        raft.state_mut().now = context.now / MILLISECOND;
        raft.durable(effects);
        member.process_outputs(raft, effects);
    }

    fn delivery_report(&mut self, node: u64, peer: u64, ok: bool, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        let (member, raft) = self.at(node);
        raft.delivery_report(peer, ok, effects);
        member.process_outputs(raft, effects);
    }

    fn clients(&self) -> u64 {
        self.clients.len() as u64
    }

    fn start_client(&mut self, client: u64, context: Context<'_>, effects: &mut Effects) {
        self.with_client(client, |client, history| {
            (client.start_workload(context, history, effects), None)
        });
    }

    fn is_waiting(&self, client: u64) -> bool {
        // A paused or dead client cannot start an operation either.
        self.client(client)
            .is_none_or(|client| client.is_waiting() || !client.is_awake())
    }

    fn start_operation(
        &mut self,
        client: u64,
        op: &Op,
        node: Option<u64>,
        context: Context<'_>,
        effects: &mut Effects,
    ) {
        self.with_client(client, |client, history| {
            (client.start_operation(op, node, context, history, effects), None)
        });
    }

    fn deliver_to_client(&mut self, client: u64, payload: Payload, context: Context<'_>, effects: &mut Effects) {
        self.now = context.now;
        if let Payload::Revision(payload) = payload {
            self.with_client(client, |client, history| {
                ((), client.deliver(payload, context, history, effects))
            });
        }
    }

    fn wake(&mut self, client: u64, token: u64, context: Context<'_>, effects: &mut Effects) -> bool {
        self.now = context.now;
        let woken = self.with_client(client, |client, history| client.wake(token, context, history, effects));
        woken.unwrap_or(false)
    }

    fn stop_clients(&mut self) {
        self.clients.iter_mut().for_each(Client::stop);
        self.checker.stop_clients(self.now);
        // From here on, every client must be served in time.
        self.machines.iter_mut().for_each(RaftMachine::stop_delaying);
    }

    fn check_action(&self, deed: &Deed) -> Result<(), Error> {
        match deed {
            Deed::Revision(RevisionAction::Client(_, ClientAction::Revoke(target))) => {
                let client = self.client(*target).ok_or(Error::UnknownClient(*target))?;
                let has_none = || Error::InvalidAction(alloc::format!("c{target} never had a lease"));
                client.latest_lease().map(drop).ok_or_else(has_none)
            }
            Deed::Revision(_) => Ok(()),
            _ => Err(Error::InvalidAction(alloc::format!(
                "{deed} does not apply to an etcd world"
            ))),
        }
    }

    fn act(&mut self, deed: &Deed, context: Context<'_>, effects: &mut Effects) -> Result<(), Error> {
        self.now = context.now;
        match deed {
            Deed::Revision(RevisionAction::Member(action)) => self.member(action, effects),
            Deed::Revision(RevisionAction::Client(client, action)) => {
                self.act_on_client(*client, action, context, effects);
                Ok(())
            }
            other => self.check_action(other),
        }
    }

    fn check_invariants(&mut self, source: Address, effects: &mut Effects) {
        self.checker
            .check(source, effects, &self.machines, &self.clients, self.now);
        if let Address::Node(node) = source
            && let Some(machine) = self.machines.get_mut((node as usize).wrapping_sub(1))
        {
            machine.state_mut().share_values(self.checker.reference());
        }
    }

    fn compact_logs(&mut self) {
        let running = self.machines.iter().filter(|machine| machine.node().is_some());
        let slowest = running.map(RaftMachine::applied).min().unwrap_or(0);
        self.machines
            .iter_mut()
            .for_each(|machine| machine.compact_log(slowest));
        let compacted = self
            .machines
            .iter()
            .map(|machine| machine.state().store.compact_revision());
        self.checker.compact(compacted.max().unwrap_or(0));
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
        self.history.operations()
    }

    fn view(&self, node: u64) -> StateView {
        let index = node as usize - 1;
        StateView::Store(Box::new(self.members[index].view(&self.machines[index])))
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
        for client in &self.clients {
            *into += &client.describe();
        }
    }
}
