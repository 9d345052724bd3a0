//! Clients built on [`quorate::cluster::Router`], which route commands by their own slot map and learn from redirects.
//!
//! A client never retries a write that may have been executed, so the outcome of such a write is unknown.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::client::Servers;
use quorate::cluster::{
    Address as NodeAddress, Redirect, RouteError, Router, RouterConfig, RouterOutput, SlotMap, key_slot,
};
use quorate::collections::SortedMap;
use quorate::resp::{Bytes, RequestDecoder, Value};

use super::config::ClusterConfig;
use super::{address, machine_at};
use crate::base::config::Config;
use crate::base::event::What;
use crate::base::network::{Address, ConnectionIds};
use crate::base::time::{MILLISECOND, Time};
use crate::redis::payload::{Body, Payload};
use crate::redis::{AnyClient, RedisClient, Workload, command, send};
use crate::scene::Context;
use crate::scene::effects::Effects;
use crate::scene::operation::{Fate, Op, Operation};
use crate::scene::view::ClientView;

/// The consumer of an expected reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Expected {
    /// The router's request with this ID.
    Send(u64),
    /// An operation that a script addressed directly to a server.
    Direct,
    /// A slot map refresh.
    Map,
    /// None: the reply is discarded.
    Nothing,
}

/// An outbound connection.
#[derive(Clone, Debug)]
struct Outbound {
    to: u64,
    is_connected: bool,
    readonly: bool,
    /// The commands to send once the connection is established.
    unsent: Vec<Vec<Bytes>>,
    /// The expected replies and their deadlines.
    expected: VecDeque<(Expected, Time)>,
}

#[derive(Clone, Debug)]
pub(crate) struct Client {
    workload: Workload,
    router: Option<Router>,
    connection_ids: ConnectionIds,
    outbound: SortedMap<u64, Outbound>,
    /// The nodes to try next for a slot map, if the current one does not answer.
    maps: VecDeque<NodeAddress>,
    target: u64,
    /// The number of times that the last operation was sent.
    attempts: u64,
    token: u64,
    /// The time of the scheduled wake-up.
    wake_at: Option<Time>,
}

impl AnyClient<Client> {
    /// Returns the owner of a hash slot according to the client's map.
    pub(super) fn owner(&self, slot: u16) -> Option<u64> {
        match self {
            Self::Parts(client) => client.owner(slot),
            Self::Whole(client) => client.owner(slot),
        }
    }

    /// Returns the number of times that the last operation was sent.
    pub(super) fn attempts(&self) -> u64 {
        match self {
            Self::Parts(client) => client.attempts(),
            Self::Whole(client) => client.attempts(),
        }
    }
}

/// Returns a client's seed nodes.
pub(super) fn seeds(id: u64, settings: &ClusterConfig) -> Servers {
    let members = settings.members();
    let seeds = (0..members.min(3)).map(|index| address((id - 1 + index) % members + 1));
    Servers::Cluster { seeds: seeds.collect() }
}

impl Client {
    pub(super) fn new(id: u64, config: &Config, settings: &ClusterConfig) -> Self {
        let Servers::Cluster { seeds } = seeds(id, settings) else {
            unreachable!("seeds() returns Servers::Cluster");
        };
        let mut router_config = RouterConfig {
            seeds,
            max_redirects: u32::try_from(settings.max_redirects).unwrap_or(u32::MAX),
            avoid_for_ms: settings.node_timeout / MILLISECOND,
            seed: config.seed ^ id.wrapping_mul(0x9e37_79b9_7f4a_7c15),
            ..RouterConfig::default()
        };
        let is_old = config.rules().are_old();
        if is_old {
            router_config.max_retries = 16;
        }
        let mut router = Router::new(router_config);
        if let Ok(router) = &mut router {
            if is_old {
                router.use_legacy_rules();
            }
            // These clients apply their own reply timeout.
            router.set_answer_timeout_ms(0);
        }
        Self {
            workload: Workload::new(id, config),
            // There is always a seed.
            router: router.ok(),
            connection_ids: ConnectionIds::of(Address::Client(id)),
            outbound: SortedMap::new(),
            maps: VecDeque::new(),
            target: 0,
            attempts: 0,
            token: 0,
            wake_at: None,
        }
    }

    /// Returns the owner of a hash slot according to the client's map.
    pub(super) fn owner(&self, slot: u16) -> Option<u64> {
        machine_at(self.router.as_ref()?.map().node_for_slot(slot)?.address.as_ref()?)
    }

    /// Returns the number of times that the last operation was sent.
    pub(super) fn attempts(&self) -> u64 {
        self.attempts
    }

    // ---- inputs

    /// Emits an event if the reply redirects the client or asks it to retry: `3: MOVED 5798 to 1`, `3: TRYAGAIN`.
    fn show_redirect(&self, server: u64, reply: &Value, effects: &mut Effects) {
        let (Value::SimpleError(error) | Value::BulkError(error)) = reply else {
            return;
        };
        let Some(redirect) = Redirect::parse(error) else {
            return;
        };
        let name = String::from_utf8_lossy(error.split(|byte| *byte == b' ').next().unwrap_or_default());
        effects.record(|| What::Learned {
            client: self.workload.client(),
            channel: "redirected",
            text: match redirect {
                Redirect::Moved { slot, address } | Redirect::Ask { slot, address } => {
                    // An empty host means the server that replied.
                    format!("{server}: {name} {slot} to {}", machine_at(&address).unwrap_or(server))
                }
                _ => format!("{server}: {name}"),
            },
        });
    }

    /// Handles a closed connection, and fails the requests that were pending on it.
    fn closed(&mut self, connection: u64, context: Context<'_>, history: &mut [Operation], effects: &mut Effects) {
        let Some(outbound) = self.outbound.remove(&connection) else {
            return;
        };
        let mut last = None;
        for (expected, _) in outbound.expected {
            match expected {
                Expected::Send(id) if last != Some(id) => {
                    last = Some(id);
                    if let Some(router) = &mut self.router {
                        let _ = router.lost(id, outbound.is_connected, context.now / MILLISECOND);
                    }
                }
                Expected::Direct => {
                    let fate = if outbound.is_connected {
                        Fate::Unknown
                    } else {
                        Fate::Refused
                    };
                    self.workload.end(fate, context, history, effects);
                }
                Expected::Map => self.ask_for_map(context, effects),
                Expected::Send(_) | Expected::Nothing => {}
            }
        }
    }

    // ---- outputs

    fn done(
        &mut self,
        reply: Result<Value, RouteError>,
        context: Context<'_>,
        history: &mut [Operation],
        effects: &mut Effects,
    ) {
        let fate = match reply {
            Ok(value) => self.workload.fate(&value),
            Err(RouteError::Unknown) => Fate::Unknown,
            Err(error) => {
                if matches!(error, RouteError::TooManyRedirects(_)) {
                    self.workload.report_too_many_redirects(effects);
                }
                Fate::Refused
            }
        };
        self.workload.end(fate, context, history, effects);
    }

    fn send(
        &mut self,
        id: u64,
        node: &NodeAddress,
        bytes: &[u8],
        readonly: bool,
        context: Context<'_>,
        effects: &mut Effects,
    ) {
        let Some(to) = machine_at(node) else {
            if let Some(router) = &mut self.router {
                let _ = router.lost(id, false, context.now / MILLISECOND);
            }
            return;
        };
        self.target = to;
        self.attempts += 1;
        let connection = self.connection_to(to, effects);
        if readonly && !self.outbound.get(&connection).is_some_and(|outbound| outbound.readonly) {
            self.send_command(connection, command(&["READONLY"]), Expected::Nothing, context, effects);
            if let Some(outbound) = self.outbound.get_mut(&connection) {
                outbound.readonly = true;
            }
        }
        let mut requests = RequestDecoder::default();
        requests.feed(bytes);
        while let Ok(Some(request)) = requests.poll() {
            let argv = request.args().map(Bytes::from).collect();
            self.send_command(connection, argv, Expected::Send(id), context, effects);
        }
    }

    fn ask_for_map(&mut self, context: Context<'_>, effects: &mut Effects) {
        match self.maps.pop_front() {
            Some(node) => {
                if let Some(node) = machine_at(&node) {
                    let connection = self.connection_to(node, effects);
                    let argv = command(&["CLUSTER", "SLOTS"]);
                    self.send_command(connection, argv, Expected::Map, context, effects);
                }
            }
            None => {
                if let Some(router) = &mut self.router {
                    router.topology_failed(context.now / MILLISECOND);
                }
            }
        }
    }

    fn connection_to(&mut self, node: u64, effects: &mut Effects) -> u64 {
        if let Some((connection, _)) = self.outbound.iter().find(|(_, outbound)| outbound.to == node) {
            return *connection;
        }
        let connection = self.connection_ids.next();
        let outbound = Outbound {
            to: node,
            is_connected: false,
            readonly: false,
            unsent: Vec::new(),
            expected: VecDeque::new(),
        };
        self.outbound.insert(connection, outbound);
        send(Address::Node(node), connection, Body::Connect, effects);
        connection
    }

    fn send_command(
        &mut self,
        connection: u64,
        argv: Vec<Bytes>,
        expected: Expected,
        context: Context<'_>,
        effects: &mut Effects,
    ) {
        let Some(outbound) = self.outbound.get_mut(&connection) else {
            return;
        };
        outbound
            .expected
            .push_back((expected, context.now + context.config.timeout.max(1)));
        match outbound.is_connected {
            true => send(Address::Node(outbound.to), connection, Body::Command(argv), effects),
            false => outbound.unsent.push(argv),
        }
    }
}

impl RedisClient for Client {
    fn workload(&self) -> &Workload {
        &self.workload
    }

    fn workload_mut(&mut self) -> &mut Workload {
        &mut self.workload
    }

    fn begin_op(
        &mut self,
        op: Op,
        to: Option<u64>,
        context: Context<'_>,
        history: &mut Vec<Operation>,
        effects: &mut Effects,
    ) {
        self.attempts = 0;
        let slot = key_slot(op.key().as_bytes());
        let argv = self.workload.start_operation(op, context, history, effects);
        let now = context.now / MILLISECOND;
        match (to, &mut self.router) {
            (Some(node), _) => {
                let connection = self.connection_to(node, effects);
                self.send_command(connection, argv, Expected::Direct, context, effects);
            }
            (None, Some(router)) => {
                let read = argv.len() == 2;
                let taken = if read {
                    router.submit(&argv, now)
                } else {
                    router.submit_to_slot(&argv, slot, now)
                };
                if taken.is_err() {
                    self.workload.end(Fate::Refused, context, history, effects);
                }
            }
            (None, None) => self.workload.end(Fate::Refused, context, history, effects),
        }
    }

    /// Processes the router's outputs and schedules the next wake-up.
    fn drive(&mut self, context: Context<'_>, history: &mut [Operation], effects: &mut Effects) {
        while let Some(output) = self.router.as_mut().and_then(Router::poll) {
            match output {
                RouterOutput::Send {
                    id,
                    node,
                    bytes,
                    readonly,
                    ..
                } => self.send(id, &node, &bytes, readonly, context, effects),
                RouterOutput::Refresh { nodes } => {
                    self.maps = nodes.into();
                    self.ask_for_map(context, effects);
                }
                RouterOutput::Done { reply, .. } => self.done(reply, context, history, effects),
                _ => {}
            }
        }
        let replies = self.outbound.values().filter_map(|outbound| outbound.expected.front());
        let replies = replies.map(|(_, until)| *until).min();
        let router = self.router.as_ref().and_then(Router::next_tick_ms);
        let router = router.map(|at| at.saturating_mul(MILLISECOND));
        let due = [replies, self.workload.next(), router].into_iter().flatten().min();
        let due = due.map(|due| due.max(context.now + 1));
        if due.is_some() && due != self.wake_at {
            self.wake_at = due;
            self.token += 1;
            effects.wake = due.map(|due| (self.token, due - context.now));
        }
    }

    fn view(&self, history: &[Operation]) -> Option<ClientView> {
        let attempts = if self.is_waiting() { self.attempts } else { 0 };
        self.workload.view(self.target, attempts, history)
    }

    fn wake(&mut self, token: u64, context: Context<'_>, history: &mut Vec<Operation>, effects: &mut Effects) -> bool {
        if token != self.token {
            return false;
        }
        self.wake_at = None;
        let late = |outbound: &Outbound| {
            outbound
                .expected
                .front()
                .is_some_and(|(_, until)| *until <= context.now)
        };
        let late: Vec<u64> = self
            .outbound
            .iter()
            .filter(|(_, it)| late(it))
            .map(|(id, _)| *id)
            .collect();
        for connection in late {
            if let Some(outbound) = self.outbound.get(&connection) {
                send(Address::Node(outbound.to), connection, Body::Close, effects);
            }
            self.closed(connection, context, history, effects);
        }
        if let Some(op) = self.workload.due(context) {
            self.begin_op(op, None, context, history, effects);
        }
        if let Some(router) = &mut self.router {
            router.tick(context.now / MILLISECOND);
        }
        self.drive(context, history, effects);
        true
    }

    fn deliver(&mut self, payload: Payload, context: Context<'_>, history: &mut [Operation], effects: &mut Effects) {
        let connection = payload.connection;
        let Some(outbound) = self.outbound.get_mut(&connection) else {
            return;
        };
        match payload.body {
            Body::Accept => {
                outbound.is_connected = true;
                for argv in core::mem::take(&mut outbound.unsent) {
                    send(Address::Node(outbound.to), connection, Body::Command(argv), effects);
                }
            }
            Body::Close => self.closed(connection, context, history, effects),
            Body::Reply(_, value) => {
                let to = outbound.to;
                match outbound.expected.pop_front().map(|(expected, _)| expected) {
                    Some(Expected::Send(id)) => {
                        self.show_redirect(to, &value, effects);
                        if let Some(router) = &mut self.router {
                            let _ = router.reply(id, value, context.now / MILLISECOND);
                        }
                    }
                    Some(Expected::Direct) => {
                        let fate = self.workload.fate(&value);
                        self.workload.end(fate, context, history, effects);
                    }
                    Some(Expected::Map) => match SlotMap::from_slots(&value, &address(to)) {
                        Ok(map) => {
                            self.maps.clear();
                            if let Some(router) = &mut self.router {
                                router.topology(map, context.now / MILLISECOND);
                            }
                        }
                        Err(_) => self.ask_for_map(context, effects),
                    },
                    Some(Expected::Nothing) | None => {}
                }
            }
            _ => {}
        }
        self.drive(context, history, effects);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_router_has_its_defaults_apart_from_the_reply_timeout() {
        let settings = ClusterConfig {
            node_timeout: 15_000 * MILLISECOND,
            max_redirects: 16,
            ..ClusterConfig::default()
        };
        let simulated = Client::new(1, &settings.clone().into(), &settings).router.unwrap();
        let config = RouterConfig {
            seeds: (1..=3).map(address).collect(),
            seed: 1 ^ 0x9e37_79b9_7f4a_7c15,
            ..RouterConfig::default()
        };
        let mut real = Router::new(config).unwrap();
        real.set_answer_timeout_ms(0);
        assert_eq!(alloc::format!("{simulated:?}"), alloc::format!("{real:?}"));
    }
}
