//! Handles the messages on a server's connections, and holds commands back during a pause.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::{Peer, Redis};
use crate::network::{Address, GUESTS};
use crate::payload::Effects;
use crate::redis::payload::{self, Body};
use crate::redis::send;
use crate::time::Time;

impl Redis {
    /// Returns whether the connection is open and belongs to a client, not a replica.
    pub(crate) fn serves(&self, connection: u64) -> bool {
        let peer = self.process.as_ref().and_then(|process| process.peers.get(&connection));
        peer.is_some_and(|peer| peer.requests.is_none())
    }

    pub(crate) fn deliver(&mut self, from: Address, payload: payload::Payload, now: Time, effects: &mut Effects) {
        let (connection, kind) = (payload.connection, payload.kind());
        let clock = self.clock_ms(now);
        let Some(process) = &mut self.process else {
            return;
        };
        let paused = process.is_paused(now) && from != GUESTS;
        if let (Body::Command(argv), Some(peer)) = (&payload.body, process.peers.get_mut(&connection))
            && (!peer.held.is_empty() || (paused && peer.may_replicate(argv)))
        {
            process.has_held_commands = true;
            return peer.held.push_back(payload);
        }
        let link = process.link.filter(|link| link.connection == connection);
        match payload.body {
            Body::Connect => {
                let peer = Peer {
                    address: from,
                    subscribed: false,
                    queued: None,
                    requests: None,
                    held: VecDeque::new(),
                };
                process.peers.insert(connection, peer);
                send(from, connection, Body::Accept, effects);
            }
            Body::Accept => match link {
                Some(link) => drop(process.server.connected(link.attempt, clock)),
                None => send(from, connection, Body::Close, effects),
            },
            Body::Close => {
                if let Some(link) = link {
                    process.link = None;
                    let _ = process.server.closed(link.attempt, clock);
                } else if process
                    .peers
                    .remove(&connection)
                    .is_some_and(|peer| peer.requests.is_some())
                {
                    let _ = process.server.replica_closed(connection, clock);
                }
            }
            Body::Stream(bytes) => match link {
                Some(link) => drop(process.server.received(link.attempt, &bytes, clock)),
                None => self.on_replica_bytes(from, connection, &bytes, now, effects),
            },
            Body::Command(argv) if from == GUESTS && process.peers.contains_key(&connection) => {
                process.guests.entry(connection).or_default().inbox.push_back(argv);
            }
            Body::Command(argv) if process.peers.contains_key(&connection) => {
                let value = self.handle_command(connection, &argv, now, effects);
                send(from, connection, Body::Reply(kind, value), effects);
            }
            Body::Command(_) => send(from, connection, Body::Close, effects),
            Body::Reply(..) | Body::Message(_) | Body::ConnectBus | Body::Bus(..) => {}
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
    pub(super) fn kill(&mut self, connection: u64, subscribers: bool, effects: &mut Effects) -> i64 {
        let Some(process) = &mut self.process else {
            return 0;
        };
        let mut killed = 0;
        process.peers.retain(|other, peer| {
            if *other == connection || peer.requests.is_some() || peer.subscribed != subscribers {
                return true;
            }
            killed += 1;
            send(peer.address, *other, Body::Close, effects);
            false
        });
        killed
    }
}
