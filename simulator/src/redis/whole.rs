//! Whole clients, as [`quorate::client::Client`] is one: what they are told of connections and clocks is the world's, all else they decide.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use quorate::client::{self, Output, Servers};
use quorate::cluster::Address as NodeAddress;
use quorate::resp::{Bytes, Encoder, Protocol, RequestDecoder, Value};

use super::payload::{Body, Payload};
use super::{SERVER_PORT, Workload, host, node_at, send};
use crate::config::Config;
use crate::network::{Address, Numbers};
use crate::operation::{Fate, Op, Operation};
use crate::payload::Effects;
use crate::scene::Here;
use crate::time::{MILLISECOND, Time};
use crate::view::ClientView;

/// A client of a world of servers, whatever machines it is made of.
pub(crate) trait Asker {
    /// Whether an operation has no answer yet.
    fn is_waiting(&self) -> bool;
    /// It asks for nothing more of itself.
    fn stop(&mut self);
    /// None for one that neither asks of itself nor ever asked.
    fn view(&self, history: &[Operation]) -> Option<ClientView>;
    fn begin(&mut self, here: Here<'_>, effects: &mut Effects);
    /// Asks for something, of that machine if one is named.
    fn ask(&mut self, op: &Op, node: Option<u64>, here: Here<'_>, history: &mut Vec<Operation>, effects: &mut Effects);
    /// Says whether it was to be woken by that.
    fn wake(&mut self, token: u64, here: Here<'_>, history: &mut Vec<Operation>, effects: &mut Effects) -> bool;
    /// A message arrives.
    fn answer(&mut self, payload: Payload, here: Here<'_>, history: &mut [Operation], effects: &mut Effects);
}

/// A client of the parts that worlds had first, or a whole one.
#[derive(Clone, Debug)]
pub(crate) enum Either<P> {
    Parts(P),
    Whole(Box<Whole>),
}

macro_rules! either {
    ($client:expr, $one:ident => $does:expr) => {
        match $client {
            Self::Parts($one) => $does,
            Self::Whole($one) => $does,
        }
    };
}

impl<P: Asker> Asker for Either<P> {
    fn is_waiting(&self) -> bool {
        either!(self, one => one.is_waiting())
    }

    fn stop(&mut self) {
        either!(self, one => one.stop());
    }

    fn view(&self, history: &[Operation]) -> Option<ClientView> {
        either!(self, one => one.view(history))
    }

    fn begin(&mut self, here: Here<'_>, effects: &mut Effects) {
        either!(self, one => one.begin(here, effects));
    }

    fn ask(&mut self, op: &Op, node: Option<u64>, here: Here<'_>, history: &mut Vec<Operation>, effects: &mut Effects) {
        either!(self, one => one.ask(op, node, here, history, effects));
    }

    fn wake(&mut self, token: u64, here: Here<'_>, history: &mut Vec<Operation>, effects: &mut Effects) -> bool {
        either!(self, one => one.wake(token, here, history, effects))
    }

    fn answer(&mut self, payload: Payload, here: Here<'_>, history: &mut [Operation], effects: &mut Effects) {
        either!(self, one => one.answer(payload, here, history, effects));
    }
}

/// Who opened a connection: the client itself, or the one that speaks with a machine which a script named; and what it is called there.
type End = (Option<u64>, u64);

#[derive(Clone, Debug)]
struct Opened {
    end: End,
    to: u64,
}

#[derive(Clone, Debug)]
pub(crate) struct Whole {
    workload: Workload,
    config: client::Config,
    /// The client, and under their numbers those of single machines.
    clients: BTreeMap<Option<u64>, client::Client>,
    opened: BTreeMap<u64, Opened>,
    numbers: Numbers,
    target: u64,
    /// How often something was sent since the last operation began.
    attempts: u64,
    token: u64,
    /// When it was to be woken.
    wakes: Option<Time>,
}

impl Whole {
    pub(crate) fn new(id: u64, world: &Config, servers: Servers) -> Self {
        let patience = (world.timeout / MILLISECOND).max(1);
        let mut config = client::Config::default();
        config.servers = servers;
        config.seed = world.seed ^ id.wrapping_mul(0x9e37_79b9_7f4a_7c15);
        // A command may outlast a server that does not answer.
        (config.connect_timeout_ms, config.silence_ms, config.timeout_ms) = (patience, patience, 8 * patience);
        config.has_legacy_rules = true;
        Self {
            workload: Workload::new(id, world),
            clients: BTreeMap::from([(None, client::Client::new(config.clone()))]),
            config,
            opened: BTreeMap::new(),
            numbers: Numbers::of(Address::Client(id)),
            target: 0,
            attempts: 0,
            token: 0,
            wakes: None,
        }
    }

    /// The machine that it takes for the one that serves a slot of a cluster.
    pub(crate) fn owner(&self, slot: u16) -> Option<u64> {
        let map = self.clients.get(&None)?.map()?;
        node_at(&map.node_for_slot(slot)?.address.as_ref()?.host)
    }

    /// How often its last operation was sent.
    pub(crate) fn attempts(&self) -> u64 {
        self.attempts
    }

    fn begin_op(
        &mut self,
        op: Op,
        node: Option<u64>,
        here: Here<'_>,
        history: &mut Vec<Operation>,
        effects: &mut Effects,
    ) {
        self.attempts = 0;
        let key = Bytes::from(op.key());
        let argv = self.workload.begin(op, here, history, effects);
        let client = self.clients.entry(node).or_insert_with(|| {
            let mut config = self.config.clone();
            config.servers = Servers::One(NodeAddress::new(host(node.unwrap_or(0)), SERVER_PORT));
            client::Client::new(config)
        });
        let now = here.now / MILLISECOND;
        let taken = match argv.len() {
            2 => client.submit(&argv, now),
            // With the name of a write it is a command that no table has.
            _ => client.submit_for(&key, &argv, now),
        };
        if taken.is_err() {
            self.workload.end(Fate::Refused, here, history, effects);
        }
    }

    /// Does what the clients say, and says when to look again.
    fn go_on(&mut self, here: Here<'_>, history: &mut [Operation], effects: &mut Effects) {
        let now = here.now / MILLISECOND;
        let mut over = Vec::new();
        for (&which, client) in &mut self.clients {
            loop {
                let mut unreachable = None;
                match client.poll() {
                    None => break,
                    Some(Output::Connect { link, address, .. }) => match node_at(&address.host) {
                        Some(to) => {
                            let connection = self.numbers.next();
                            let end = (which, link);
                            self.opened.insert(connection, Opened { end, to });
                            send(Address::Node(to), connection, Body::Connect, effects);
                        }
                        None => unreachable = Some(link),
                    },
                    Some(Output::Send { link, bytes }) => {
                        let end = (which, link);
                        let Some((connection, opened)) = self.opened.iter().find(|(_, opened)| opened.end == end)
                        else {
                            continue;
                        };
                        let mut requests = RequestDecoder::default();
                        requests.feed(bytes);
                        while let Ok(Some(request)) = requests.poll() {
                            let argv = request.args().map(Bytes::from).collect();
                            send(Address::Node(opened.to), *connection, Body::Command(argv), effects);
                        }
                        (self.target, self.attempts) = (opened.to, self.attempts + 1);
                    }
                    Some(Output::Close { link }) => {
                        let end = (which, link);
                        let found = self.opened.iter().find(|(_, opened)| opened.end == end);
                        if let Some(connection) = found.map(|(connection, _)| *connection)
                            && let Some(opened) = self.opened.remove(&connection)
                        {
                            send(Address::Node(opened.to), connection, Body::Close, effects);
                        }
                    }
                    Some(Output::Done { reply, .. }) => over.push(self.workload.fate(&reply.to_value())),
                    Some(Output::Failed { error, .. }) => over.push(match error.may_be_done() {
                        true => Fate::Unknown,
                        false => Fate::Refused,
                    }),
                    Some(_) => {}
                }
                if let Some(link) = unreachable {
                    let _ = client.closed(link, now);
                }
            }
        }
        for fate in over {
            self.workload.end(fate, here, history, effects);
        }
        let clients = self.clients.values().filter_map(client::Client::next_tick_ms).min();
        let clients = clients.map(|at| at.saturating_mul(MILLISECOND));
        let due = [self.workload.next(), clients].into_iter().flatten().min();
        let due = due.map(|due| due.max(here.now + 1));
        if due.is_some() && due != self.wakes {
            self.wakes = due;
            self.token += 1;
            effects.wake = due.map(|due| (self.token, due - here.now));
        }
    }
}

impl Asker for Whole {
    fn is_waiting(&self) -> bool {
        self.workload.is_waiting()
    }

    fn stop(&mut self) {
        self.workload.stop();
    }

    fn view(&self, history: &[Operation]) -> Option<ClientView> {
        let attempts = if self.is_waiting() { self.attempts } else { 0 };
        self.workload.view(self.target, attempts, history)
    }

    fn begin(&mut self, here: Here<'_>, effects: &mut Effects) {
        self.workload.think(here);
        self.go_on(here, &mut [], effects);
    }

    fn ask(&mut self, op: &Op, node: Option<u64>, here: Here<'_>, history: &mut Vec<Operation>, effects: &mut Effects) {
        self.begin_op(op.clone(), node, here, history, effects);
        self.go_on(here, history, effects);
    }

    fn wake(&mut self, token: u64, here: Here<'_>, history: &mut Vec<Operation>, effects: &mut Effects) -> bool {
        if token != self.token {
            return false;
        }
        self.wakes = None;
        for client in self.clients.values_mut() {
            client.tick(here.now / MILLISECOND);
        }
        if let Some(op) = self.workload.due(here) {
            self.begin_op(op, None, here, history, effects);
        }
        self.go_on(here, history, effects);
        true
    }

    fn answer(&mut self, payload: Payload, here: Here<'_>, history: &mut [Operation], effects: &mut Effects) {
        let (connection, now) = (payload.connection, here.now / MILLISECOND);
        let Some(&Opened { end: (which, link), .. }) = self.opened.get(&connection) else {
            return;
        };
        let Some(client) = self.clients.get_mut(&which) else {
            return;
        };
        // What it has given up meanwhile it takes no news of.
        let _ = match payload.body {
            Body::Accept => client.connected(link, now),
            Body::Close => {
                self.opened.remove(&connection);
                client.closed(link, now)
            }
            Body::Reply(_, value) => client.received(link, &written(&value), now),
            Body::Message(value) => client.received(link, &written(&value), now),
            _ => Ok(()),
        };
        self.go_on(here, history, effects);
    }
}

fn written(value: &Value) -> Vec<u8> {
    let mut encoder = Encoder::new(Protocol::Resp3);
    // What servers of a world say can be written.
    let _ = encoder.value(value);
    encoder.take()
}
