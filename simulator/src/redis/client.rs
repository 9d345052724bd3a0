//! Runs [`quorate::client::Client`] in a world. The world supplies only connections and time.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::vec::Vec;

use quorate::client::{self, Output, Servers};
use quorate::cluster::{Address as NodeAddress, Redirect, RouteError};
use quorate::resp::{Bytes, Encoder, Protocol, RequestDecoder, Value};

use super::payload::{Body, Payload, READ, WRITE, kind_of};
use super::workload::Workload;
use super::{SERVER_PORT, host, node_at, send};
use crate::base::config::Config;
use crate::base::event::{What, details};
use crate::base::network::{Address, ConnectionIds};
use crate::base::time::{MILLISECOND, Time};
use crate::scene::Context;
use crate::scene::effects::Effects;
use crate::scene::operation::{Fate, Op, Operation};
use crate::scene::view::ClientView;

/// The local end of a connection: the key of its client in `clients`, and that client's link ID.
type End = (Option<u64>, u64);

#[derive(Clone, Debug)]
struct Outbound {
    end: End,
    to: u64,
}

#[derive(Clone, Debug)]
pub(crate) struct Client {
    workload: Workload,
    config: client::Config,
    /// The main client under `None`, and one client for each node that a script addressed directly.
    clients: BTreeMap<Option<u64>, client::Client>,
    outbound: BTreeMap<u64, Outbound>,
    connection_ids: ConnectionIds,
    target: u64,
    /// The number of sends since the last operation started.
    attempts: u64,
    token: u64,
    /// The time of the scheduled wake-up.
    wake_at: Option<Time>,
}

impl Client {
    pub(crate) fn new(id: u64, world: &Config, mut config: client::Config) -> Self {
        let timeout_ms = (world.timeout / MILLISECOND).max(1);
        config.seed = world.seed ^ id.wrapping_mul(0x9e37_79b9_7f4a_7c15);
        // A command may outlast a server that does not answer.
        config.connect_timeout_ms = timeout_ms;
        config.silence_ms = timeout_ms;
        config.timeout_ms = 8 * timeout_ms;
        Self {
            workload: Workload::new(id, world),
            clients: BTreeMap::from_iter([(None, client::Client::with_seed(config.clone(), world.seed))]),
            config,
            outbound: BTreeMap::new(),
            connection_ids: ConnectionIds::of(Address::Client(id)),
            target: 0,
            attempts: 0,
            token: 0,
            wake_at: None,
        }
    }

    /// Returns the owner of a hash slot according to the client's map.
    pub(crate) fn owner(&self, slot: u16) -> Option<u64> {
        let map = self.clients.get(&None)?.map()?;
        node_at(&map.node_for_slot(slot)?.address.as_ref()?.host)
    }

    /// Returns the number of times that the last operation was sent.
    pub(crate) fn attempts(&self) -> u64 {
        self.attempts
    }

    /// Returns whether an operation is pending.
    pub(crate) fn is_waiting(&self) -> bool {
        self.workload.is_waiting()
    }

    /// Stops generating operations.
    pub(crate) fn stop(&mut self) {
        self.workload.stop();
    }

    pub(crate) fn start_workload(&mut self, context: Context<'_>, effects: &mut Effects) {
        self.workload.think(context);
        self.drive(context, &mut [], effects);
    }

    /// Starts an operation, on `node` if one is given.
    pub(crate) fn start_operation(
        &mut self,
        op: &Op,
        node: Option<u64>,
        context: Context<'_>,
        history: &mut Vec<Operation>,
        effects: &mut Effects,
    ) {
        self.begin_op(op.clone(), node, context, history, effects);
        self.drive(context, history, effects);
    }

    /// Records and submits an operation.
    fn begin_op(
        &mut self,
        op: Op,
        node: Option<u64>,
        context: Context<'_>,
        history: &mut Vec<Operation>,
        effects: &mut Effects,
    ) {
        self.attempts = 0;
        let key = Bytes::from(op.key());
        let argv = self.workload.start_operation(op, context, history, effects);
        let client = self.clients.entry(node).or_insert_with(|| {
            let mut config = self.config.clone();
            config.servers = Servers::One(NodeAddress::new(host(node.unwrap_or(0)), SERVER_PORT));
            client::Client::with_seed(config, context.config.seed)
        });
        let now = context.now / MILLISECOND;
        let taken = match argv.len() {
            2 => client.submit(&argv, now),
            // The write's name is an extra argument, so the command table cannot find the key.
            _ => client.submit_for(&key, &argv, now),
        };
        if taken.is_err() {
            self.workload.end(Fate::Refused, context, history, effects);
        }
    }

    /// Processes the outputs of the clients and schedules the next wake-up.
    fn drive(&mut self, context: Context<'_>, history: &mut [Operation], effects: &mut Effects) {
        let now = context.now / MILLISECOND;
        let mut outcomes = Vec::new();
        for (&client_key, client) in &mut self.clients {
            loop {
                let mut unreachable = None;
                match client.poll() {
                    None => break,
                    Some(Output::Connect { link, address, .. }) => match node_at(&address.host) {
                        Some(to) => {
                            let connection = self.connection_ids.next();
                            let end = (client_key, link);
                            self.outbound.insert(connection, Outbound { end, to });
                            send(Address::Node(to), connection, Body::Connect, effects);
                        }
                        None => unreachable = Some(link),
                    },
                    Some(Output::Send { link, bytes }) => {
                        let end = (client_key, link);
                        let Some((connection, outbound)) =
                            self.outbound.iter().find(|(_, outbound)| outbound.end == end)
                        else {
                            continue;
                        };
                        let mut requests = RequestDecoder::default();
                        requests.feed(bytes);
                        while let Ok(Some(request)) = requests.poll() {
                            let argv = Vec::from_iter(request.args().map(Bytes::from));
                            // Handshakes and lookups are no attempts.
                            if matches!(kind_of(&argv), WRITE | READ) {
                                self.target = outbound.to;
                                self.attempts += 1;
                            }
                            send(Address::Node(outbound.to), *connection, Body::Command(argv), effects);
                        }
                    }
                    Some(Output::Close { link }) => {
                        let end = (client_key, link);
                        let found = self.outbound.iter().find(|(_, outbound)| outbound.end == end);
                        if let Some(connection) = found.map(|(connection, _)| *connection)
                            && let Some(outbound) = self.outbound.remove(&connection)
                        {
                            send(Address::Node(outbound.to), connection, Body::Close, effects);
                        }
                    }
                    Some(Output::Done { reply, .. }) => outcomes.push(self.workload.fate(&reply.to_value())),
                    Some(Output::Failed { error, .. }) => {
                        if matches!(error, client::Error::Cluster(RouteError::TooManyRedirects(_))) {
                            self.workload.report_too_many_redirects(effects);
                        }
                        outcomes.push(match error.may_be_done() {
                            true => Fate::Unknown,
                            false => Fate::Refused,
                        });
                    }
                    Some(_) => {}
                }
                if let Some(link) = unreachable {
                    let _ = client.closed(link, now);
                }
            }
        }
        for fate in outcomes {
            self.workload.end(fate, context, history, effects);
        }
        let clients = self.clients.values().filter_map(client::Client::next_tick_ms).min();
        let clients = clients.map(|at| at.saturating_mul(MILLISECOND));
        let due = [self.workload.next(), clients].into_iter().flatten().min();
        let due = due.map(|due| due.max(context.now + 1));
        if due.is_some() && due != self.wake_at {
            self.wake_at = due;
            self.token += 1;
            effects.wake = due.map(|due| (self.token, due - context.now));
        }
    }

    /// Returns `None` for a client that generates no operations and has never run one.
    pub(crate) fn view(&self, history: &[Operation]) -> Option<ClientView> {
        let attempts = if self.is_waiting() { self.attempts } else { 0 };
        self.workload.view(self.target, attempts, history)
    }

    /// Handles a timer. Returns false if `token` is stale.
    pub(crate) fn wake(
        &mut self,
        token: u64,
        context: Context<'_>,
        history: &mut Vec<Operation>,
        effects: &mut Effects,
    ) -> bool {
        if token != self.token {
            return false;
        }
        self.wake_at = None;
        for client in self.clients.values_mut() {
            client.tick(context.now / MILLISECOND);
        }
        if let Some(op) = self.workload.due(context) {
            self.begin_op(op, None, context, history, effects);
        }
        self.drive(context, history, effects);
        true
    }

    pub(crate) fn deliver(
        &mut self,
        payload: Payload,
        context: Context<'_>,
        history: &mut [Operation],
        effects: &mut Effects,
    ) {
        let (connection, now) = (payload.connection, context.now / MILLISECOND);
        let Some(&Outbound {
            end: (client_key, link),
            to,
        }) = self.outbound.get(&connection)
        else {
            return;
        };
        if let (Body::Reply(WRITE | READ, reply), None) = (&payload.body, client_key) {
            self.show_redirect(to, reply, effects);
        }
        let Some(client) = self.clients.get_mut(&client_key) else {
            return;
        };
        // The client rejects input for a link that it has abandoned meanwhile.
        let _ = match payload.body {
            Body::Accept => client.connected(link, now),
            Body::Close => {
                self.outbound.remove(&connection);
                client.closed(link, now)
            }
            Body::Reply(_, value) => client.received(link, &encode(&value), now),
            Body::Message(value) => client.received(link, &encode(&value), now),
            _ => Ok(()),
        };
        self.drive(context, history, effects);
    }

    /// Records an event if the reply redirects the client or asks it to retry: `3: MOVED 5798 to 1`, `3: TRYAGAIN`.
    fn show_redirect(&self, server: u64, reply: &Value, effects: &mut Effects) {
        let (Value::SimpleError(error) | Value::BulkError(error), Servers::Cluster { .. }) =
            (reply, &self.config.servers)
        else {
            return;
        };
        let Some(redirect) = Redirect::parse(error) else {
            return;
        };
        let name = super::text(error.split(|byte| *byte == b' ').next().unwrap_or_default());
        let (slot, target) = match redirect {
            // An empty host means the server that replied.
            Redirect::Moved { slot, address } | Redirect::Ask { slot, address } => {
                Some((u64::from(slot), node_at(&address.host).unwrap_or(server)))
            }
            _ => None,
        }
        .unzip();
        effects.record(|| What::Learned {
            client: self.workload.client(),
            channel: "redirected",
            text: match slot.zip(target) {
                Some((slot, target)) => format!("{server}: {name} {slot} to {target}"),
                None => format!("{server}: {name}"),
            },
            details: details!(peer: server, reason: name, slot: slot, target: target),
        });
    }
}

pub(crate) fn encode(value: &Value) -> Vec<u8> {
    let mut encoder = Encoder::new(Protocol::Resp3);
    // Replies of simulated servers can always be encoded.
    let _ = encoder.value(value);
    encoder.take()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_simulated_client_equals_a_real_one_with_the_same_timeouts() {
        let timeouts = "&connect_timeout_ms=300&silence_ms=300&timeout_ms=2400";
        for url in ["redis-cluster://a?max_redirects=16", "redis-sentinel://a?master=m"] {
            let config = client::Config::from_url(&format!("{url}{timeouts}")).unwrap();
            let simulated = Client::new(1, &Config::default(), client::Config::from_url(url).unwrap());
            let real = client::Client::with_seed(config, simulated.config.seed);
            assert_eq!(format!("{:?}", simulated.clients[&None]), format!("{real:?}"));
        }
    }
}
