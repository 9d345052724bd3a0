//! Handles the messages on a server's connections, and holds commands back during a pause.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate::cluster::CommandInfo;

use super::sessions::clients::{Client, ClientType};
use super::{Peer, Process, Redis};
use crate::base::network::{Address, GUESTS};
use crate::base::time::Time;
use crate::redis::payload::{self, Body};
use crate::redis::{error, send};
use crate::scene::effects::Effects;

impl Redis {
    /// Returns whether the connection is open and belongs to a client, not a replica.
    pub(crate) fn serves(&self, connection: u64) -> bool {
        let peer = self.process.as_ref().and_then(|process| process.peers.get(&connection));
        peer.is_some_and(|peer| peer.requests.is_none())
    }

    pub(crate) fn deliver(&mut self, from: Address, payload: payload::Payload, now: Time, effects: &mut Effects) {
        let (connection, kind) = (payload.connection, payload.kind());
        let clock = self.clock_ms(now);
        let needs_password = self.needs_login();
        let Some(process) = &mut self.process else {
            return;
        };
        let paused = process.is_paused(now) && from != GUESTS;
        if let (Body::Command(argv), Some(peer)) = (&payload.body, process.peers.get_mut(&connection))
            && (!peer.held.is_empty() || (paused && (process.admin.holds_reads(now) || peer.may_replicate(argv))))
        {
            process.has_held_commands = true;
            return peer.held.push_back(payload);
        }
        let link = process.link.filter(|link| link.connection == connection);
        process.note_activity(&payload, now);
        match payload.body {
            Body::Connect if from == GUESTS && process.peers.len() as u64 >= process.admin.options.max_clients => {
                process.admin.stats.counters.rejected_connections += 1;
                let refusal = Body::Message(Arc::new(error("ERR max number of clients reached")));
                for body in [Body::Accept, refusal, Body::Close] {
                    send(from, connection, body, effects);
                }
            }
            Body::Connect => {
                let peer = Peer {
                    address: from,
                    client: Client::new(now, !needs_password),
                    subscribed: false,
                    queued: None,
                    requests: None,
                    held: VecDeque::new(),
                };
                process.peers.insert(connection, peer);
                process.admin.stats.counters.connections += 1;
                send(from, connection, Body::Accept, effects);
            }
            Body::Accept => match link {
                Some(link) => {
                    process.link_client = Client::new(now, true);
                    let _ = process.server.connected(link.attempt, clock);
                }
                None => send(from, connection, Body::Close, effects),
            },
            Body::Close => drop(process.remove_connection(connection, clock)),
            Body::Stream(bytes) => match link {
                Some(link) => drop(process.server.received(link.attempt, &bytes, clock)),
                None => self.on_replica_bytes(from, connection, &bytes, now, effects),
            },
            Body::Command(argv) if from == GUESTS && process.peers.contains_key(&connection) => {
                process.guests.entry(connection).or_default().inbox.push_back(argv);
                process.schedule.add(connection);
            }
            Body::Command(argv) if process.peers.contains_key(&connection) => {
                let value = self.handle_command(connection, &argv, now, effects);
                send(from, connection, Body::Reply(kind, value), effects);
            }
            Body::Command(_) => send(from, connection, Body::Close, effects),
            Body::Reply(..) | Body::Message(_) | Body::ConnectBus | Body::Bus(..) => {}
        }
        if from != GUESTS {
            self.recheck_guests();
        }
        self.process_outputs(now, effects);
    }

    /// Delivers the commands that were held back, once the pause has ended.
    pub(super) fn release(&mut self, now: Time, effects: &mut Effects) {
        let Some(process) = self
            .process
            .as_mut()
            .filter(|process| process.has_held_commands && !process.is_paused(now))
        else {
            return;
        };
        process.has_held_commands = false;
        let held = process
            .peers
            .values_mut()
            .map(|peer| (peer.address, core::mem::take(&mut peer.held)));
        for (from, payloads) in held.collect::<Vec<_>>() {
            for payload in payloads {
                self.deliver(from, payload, now, effects);
            }
        }
    }

    /// Executes `CLIENT KILL TYPE`, which spares the caller. Replicas are a separate type.
    pub(super) fn kill(&mut self, connection: u64, subscribers: bool, now: Time, effects: &mut Effects) -> i64 {
        let Some(process) = &self.process else {
            return 0;
        };
        let kind = if subscribers {
            ClientType::Pubsub
        } else {
            ClientType::Normal
        };
        let others = process.peers.iter().filter(|(other, _)| **other != connection);
        let matching = others.filter(|(other, peer)| peer.kind(process.guests.get(other)) == kind);
        let killed = Vec::from_iter(matching.map(|(other, _)| *other));
        for other in &killed {
            self.disconnect(*other, now, effects);
        }
        killed.len() as i64
    }

    /// Closes a connection from the server's side.
    pub(super) fn disconnect(&mut self, connection: u64, now: Time, effects: &mut Effects) {
        let clock = self.clock_ms(now);
        let process = self.process.as_mut();
        if let Some(peer) = process.and_then(|process| process.remove_connection(connection, clock)) {
            send(peer, connection, Body::Close, effects);
        }
    }
}

impl Process {
    /// Drops all state of a connection. Returns its peer if it was open.
    fn remove_connection(&mut self, connection: u64, clock: u64) -> Option<Address> {
        if let Some(link) = self.link.take_if(|link| link.connection == connection) {
            let _ = self.server.closed(link.attempt, clock);
            return Some(Address::Node(link.node));
        }
        let peer = self.peers.remove(&connection)?;
        if peer.requests.is_some() {
            let _ = self.server.replica_closed(connection, clock);
        }
        if let Some(session) = self.guests.remove(&connection) {
            self.subscribers.remove_all(connection, &session);
            self.schedule.remove(connection);
            self.watchers.remove(&connection);
        }
        Some(peer.address)
    }

    /// Updates the idle time and the last command that `CLIENT LIST` shows.
    fn note_activity(&mut self, payload: &payload::Payload, now: Time) {
        match (&payload.body, self.peers.get_mut(&payload.connection)) {
            (Body::Command(argv), Some(peer)) => {
                peer.client.active_at = now;
                peer.client.last_command = CommandInfo::find(argv).map(|info| info.name);
            }
            (Body::Stream(_), Some(peer)) => peer.client.active_at = now,
            (Body::Stream(_), None) => self.link_client.active_at = now,
            _ => {}
        }
    }
}
