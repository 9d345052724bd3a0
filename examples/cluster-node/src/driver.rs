//! The single thread that owns the node, its replication state and its file.
//!
//! It follows the driver contract of `quorate::cluster::node`: create the node from the persisted state (1), feed it
//! inputs (2), and process its outputs until there are none (3). All other threads communicate with it through
//! channels.

use std::collections::BTreeMap;
use std::error::Error;
use std::net::TcpStream;
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use quorate::cluster::node::{Error as NodeError, Millis, Node, Output};
use quorate::replication::{ReplicaId, Server};

use crate::client::Client;
use crate::file::NodesFile;
use crate::network::{self, Connection, ConnectionId, Event, ListenerKind};
use crate::settings::Settings;

/// The interval between ticks.
const TICK: Duration = Duration::from_millis(100);

pub(crate) struct Driver {
    pub(crate) node: Node,
    pub(crate) replication: Server,
    /// When data was last received from the master.
    pub(crate) last_master_data: Millis,
    pub(crate) connections: BTreeMap<ConnectionId, Connection>,
    pub(crate) clients: BTreeMap<ReplicaId, Client>,
    pub(crate) events: SyncSender<Event>,
    file: NodesFile,
    next_client: ReplicaId,
}

impl Driver {
    /// 1. Creates the node from the persisted state.
    pub(crate) fn new(settings: Settings, events: SyncSender<Event>) -> Result<Self, Box<dyn Error>> {
        let file = NodesFile(settings.nodes);
        let node = match file.read()? {
            Some(text) => Node::restore(settings.cluster, &text, now())?,
            None => Node::new(settings.cluster, now())?,
        };
        Ok(Self {
            node,
            replication: Server::new(settings.replication, now())?,
            last_master_data: 0,
            connections: BTreeMap::new(),
            clients: BTreeMap::new(),
            events,
            file,
            next_client: 1,
        })
    }

    /// Runs until a disk write fails: a node that cannot persist its vote must not vote.
    pub(crate) fn run(mut self, events: &Receiver<Event>) -> Result<(), Box<dyn Error>> {
        let mut next_tick = Instant::now();
        loop {
            match events.recv_timeout(next_tick.saturating_duration_since(Instant::now())) {
                Ok(event) => self.handle_event(event)?,
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return Ok(()),
            }
            if Instant::now() >= next_tick {
                self.replication.tick(now());
                self.report_replication();
                self.node.tick(now());
                next_tick = Instant::now() + TICK;
            }
            self.process_outputs()?;
        }
    }

    /// 2. Feeds an event to the node.
    fn handle_event(&mut self, event: Event) -> Result<(), Box<dyn Error>> {
        let now = now();
        match event {
            Event::Accepted(kind, socket) => self.accept(kind, socket),
            Event::Connected(ConnectionId::Bus(link)) => ignore_closed_link(self.node.connected(link, now))?,
            Event::Received(ConnectionId::Bus(link), bytes) => match self.node.received(link, &bytes, now) {
                // If the error is fatal to the link, the node has already closed it.
                Err(NodeError::Bus(error)) => eprintln!("{now} link {link}: {error}"),
                outcome => ignore_closed_link(outcome)?,
            },
            Event::Closed(id @ ConnectionId::Bus(link)) => {
                self.connections.remove(&id);
                ignore_closed_link(self.node.disconnected(link, now))?;
            }
            Event::Received(ConnectionId::Client(client), bytes) => self.serve(client, &bytes)?,
            Event::Closed(ConnectionId::Client(client)) => self.close_client(client),
            Event::Connected(ConnectionId::Master(_))
            | Event::Received(ConnectionId::Master(_), _)
            | Event::Closed(ConnectionId::Master(_)) => {
                self.handle_master_event(event);
            }
            Event::Connected(ConnectionId::Client(_)) => {}
        }
        Ok(())
    }

    fn accept(&mut self, kind: ListenerKind, socket: TcpStream) {
        // A socket whose peer has already disconnected has no address.
        let (Ok(peer), Ok(own)) = (socket.peer_addr(), socket.local_addr()) else {
            return;
        };
        let (peer, own) = (peer.ip().to_string(), own.ip().to_string());
        let id = match kind {
            ListenerKind::Bus => ConnectionId::Bus(self.node.accept(&peer, &own, now())),
            ListenerKind::Clients => {
                let client = self.next_client;
                self.next_client += 1;
                self.clients.insert(client, Client::new(peer));
                ConnectionId::Client(client)
            }
        };
        let connection = network::start_accepted(id, socket, self.events.clone());
        self.connections.insert(id, connection);
    }

    /// 3. Processes the outputs of the node and of replication in order, until neither has any.
    pub(crate) fn process_outputs(&mut self) -> Result<(), Box<dyn Error>> {
        loop {
            self.replicate()?;
            self.report_replication();
            let Some(output) = self.node.poll() else { return Ok(()) };
            match output {
                Output::Connect { link, ip, port } => {
                    let connection = network::connect(ConnectionId::Bus(link), ip, port, self.events.clone());
                    self.connections.insert(ConnectionId::Bus(link), connection);
                }
                Output::Close { link } => drop(self.connections.remove(&ConnectionId::Bus(link))),
                Output::Send { link, message } => {
                    let queued = self.send(ConnectionId::Bus(link), message.encode());
                    if !queued {
                        ignore_closed_link(self.node.disconnected(link, now()))?;
                    }
                }
                // Write before processing further outputs, which may reveal this state to other nodes, such as a vote.
                Output::Persist { ticket, text, fsync } => {
                    self.file.write(&text, fsync)?;
                    self.node.persisted(ticket)?;
                }
                Output::BecomeReplicaOf { ip, port, .. } => drop(self.replication.replicate_from(&ip, port, now())),
                Output::BecomePrimary => drop(self.replication.promote(now())),
                Output::Trace(trace) => eprintln!("{} {trace:?}", now()),
                // The other outputs concern keys and subscribers, and this node has neither.
                _ => {}
            }
        }
    }

    /// Queues bytes, and returns whether that succeeded. If not, the connection is closed.
    pub(crate) fn send(&mut self, id: ConnectionId, bytes: Vec<u8>) -> bool {
        let queued = self
            .connections
            .get(&id)
            .is_some_and(|connection| connection.send(bytes));
        if !queued {
            self.connections.remove(&id);
        }
        queued
    }
}

/// Ignores the error for a late event on a link that the node has already closed.
fn ignore_closed_link(outcome: Result<(), NodeError>) -> Result<(), NodeError> {
    match outcome {
        Err(NodeError::UnknownLink(_)) => Ok(()),
        outcome => outcome,
    }
}

/// Returns the Unix time in milliseconds. Real nodes also use the wall clock.
pub(crate) fn now() -> Millis {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    since.as_millis() as Millis
}
