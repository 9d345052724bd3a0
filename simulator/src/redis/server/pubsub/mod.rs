//! Pub/Sub: the channels, patterns and shard channels of guests, and the hello channel of sentinels (`pubsub.c`).

pub(crate) mod notifications;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate::cluster::bus::NodeId;
use quorate::cluster::key_slot;
use quorate::cluster::node::Node;
use quorate::resp::Value;
use quorate::text::glob;

use super::commands::errors::wrong_subcommand;
use super::sessions::session::{CommandContext, Session};
use super::{Process, Redis};
use crate::base::network::GUESTS;
use crate::redis::keyspace::{CommandResult, array, count, unsupported};
use crate::redis::payload::Body;
use crate::redis::{bulk, send};
use crate::scene::effects::Effects;

/// The only channel to which sentinels subscribe.
const HELLO_CHANNEL: &[u8] = b"__sentinel__:hello";

/// A kind of subscription. Its number is an index into [`Session::subscribed`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Subscription {
    Channel,
    Pattern,
    Shard,
}

/// The subscriptions of all guests.
#[derive(Clone, Debug, Default)]
pub(super) struct Subscribers {
    /// For each kind of subscription, the connections by channel or pattern.
    connections: [BTreeMap<Vec<u8>, BTreeSet<u64>>; 3],
    /// In a cluster, the last known owner of each slot in which a guest has subscribed to a shard channel.
    owners: BTreeMap<u16, Option<NodeId>>,
    pub(super) slots_may_have_moved: bool,
}

impl Subscribers {
    /// Removes all subscriptions of a connection.
    pub(super) fn remove_all(&mut self, connection: u64, session: &Session) {
        for kind in [Subscription::Channel, Subscription::Pattern, Subscription::Shard] {
            for channel in &session.subscribed[kind as usize] {
                self.remove(connection, kind, channel);
            }
        }
    }

    fn remove(&mut self, connection: u64, kind: Subscription, channel: &[u8]) {
        let channels = &mut self.connections[kind as usize];
        if let Some(connections) = channels.get_mut(channel)
            && connections.remove(&connection)
            && connections.is_empty()
        {
            channels.remove(channel);
        }
    }

    fn of(&self, kind: Subscription, channel: &[u8]) -> impl Iterator<Item = u64> {
        self.connections[kind as usize]
            .get(channel)
            .into_iter()
            .flatten()
            .copied()
    }
}

impl Redis {
    /// Delivers a message to the subscribers of a channel or a shard channel, and returns their number.
    pub(crate) fn publish(&self, kind: Subscription, channel: &[u8], message: &[u8], effects: &mut Effects) -> i64 {
        let process = self.process.as_ref();
        process.map_or(0, |process| process.publish(0, kind, channel, message, effects))
    }
}

impl Process {
    fn publish(&self, sender: u64, kind: Subscription, channel: &[u8], message: &[u8], effects: &mut Effects) -> i64 {
        let direct = self.subscribers.of(kind, channel);
        let mut receivers = Vec::from_iter(direct.map(|connection| (connection, None)));
        if kind == Subscription::Channel {
            let patterns = self.subscribers.connections[Subscription::Pattern as usize].iter();
            for (pattern, connections) in patterns.filter(|(pattern, _)| glob(pattern, channel)) {
                receivers.extend(connections.iter().map(|connection| (*connection, Some(&pattern[..]))));
            }
        }
        // Each send draws a random latency, so saved runs depend on this order.
        receivers.sort_by_key(|&(connection, pattern)| (connection != sender, connection, pattern));
        for &(connection, pattern) in &receivers {
            let parts: &[&[u8]] = match (kind, pattern) {
                (_, Some(pattern)) => &[b"pmessage", pattern, channel, message],
                (Subscription::Shard, _) => &[b"smessage", channel, message],
                _ => &[b"message", channel, message],
            };
            let parts = parts.iter().map(|part| Value::bulk(*part));
            push(connection, Value::Push(parts.collect()), effects);
        }
        let mut sent = receivers.len() as i64;
        if (kind, channel) == (Subscription::Channel, HELLO_CHANNEL) {
            let message = Arc::new(array([b"message", channel, message].map(Value::bulk)));
            for (connection, peer) in self.peers.iter().filter(|(_, peer)| peer.subscribed) {
                send(peer.address, *connection, Body::Message(message.clone()), effects);
                sent += 1;
            }
        }
        sent
    }

    /// Unsubscribes guests from the shard channels whose slots have passed to another node (`clusterDelSlot`).
    pub(super) fn drop_moved_channels(&mut self, node: &Node, effects: &mut Effects) {
        if !core::mem::take(&mut self.subscribers.slots_may_have_moved) {
            return;
        }
        let mut moved = BTreeSet::new();
        self.subscribers.owners.retain(|slot, owner| {
            let before = core::mem::replace(owner, node.owner(*slot));
            let stays = *owner == before || *owner == Some(node.id());
            moved.extend((!stays).then_some(*slot));
            stays
        });
        if moved.is_empty() {
            return;
        }
        let channels = &mut self.subscribers.connections[Subscription::Shard as usize];
        channels.retain(|channel, connections| {
            let has_moved = moved.contains(&key_slot(channel));
            if has_moved {
                for connection in connections.iter() {
                    if let Some(session) = self.guests.get_mut(connection) {
                        session.subscribed[Subscription::Shard as usize].remove(channel);
                        let notice =
                            session.confirmation("sunsubscribe", Subscription::Shard, Value::bulk(&channel[..]));
                        push(*connection, notice, effects);
                    }
                }
            }
            !has_moved
        });
    }

    /// Returns the channels or patterns that have subscribers.
    pub(super) fn channels(&self, kind: Subscription) -> BTreeSet<&[u8]> {
        let of_guests = self.subscribers.connections[kind as usize].keys().map(Vec::as_slice);
        let hello = (self.count_sentinels(kind, HELLO_CHANNEL) > 0).then_some(HELLO_CHANNEL);
        of_guests.chain(hello).collect()
    }

    fn count_sentinels(&self, kind: Subscription, channel: &[u8]) -> usize {
        match (kind, channel) {
            (Subscription::Channel, HELLO_CHANNEL) => self.peers.values().filter(|peer| peer.subscribed).count(),
            _ => 0,
        }
    }
}

impl Session {
    pub(super) fn is_subscriber(&self) -> bool {
        self.subscribed.iter().any(|channels| !channels.is_empty())
    }

    /// Returns the message that confirms a change. It counts shard channels apart from the other two kinds.
    fn confirmation(&self, name: &str, kind: Subscription, channel: Value) -> Value {
        let [channels, patterns, shard_channels] = self.subscribed.each_ref().map(BTreeSet::len);
        let remaining = match kind {
            Subscription::Shard => shard_channels,
            _ => channels + patterns,
        };
        Value::Push([bulk(name), channel, count(remaining)].into())
    }
}

impl CommandContext<'_, '_> {
    pub(super) fn is_subscriber_only(&self) -> bool {
        !self.session.resp3 && self.session.is_subscriber()
    }

    /// Executes `PUBLISH` or `SPUBLISH`.
    pub(super) fn publish(&mut self, kind: Subscription, channel: &[u8], message: &[u8]) -> CommandResult {
        let (clock, is_sharded) = (self.redis.clock_ms(self.now), kind == Subscription::Shard);
        let process = self.redis.running_mut()?;
        if let Some(gate) = &mut self.gate {
            gate.node.publish(channel, message, is_sharded, clock);
        } else if process.server.is_primary() {
            let name: &[u8] = if is_sharded { b"SPUBLISH" } else { b"PUBLISH" };
            process.server.propagate(0, &[name, channel, message], clock);
        }
        let receivers = process.publish(self.connection, kind, channel, message, self.effects);
        Ok(Value::Integer(receivers))
    }

    /// Subscribes or unsubscribes. Each channel is confirmed; the last confirmation is the reply.
    pub(super) fn subscribe(&mut self, name: &str, channels: &[&[u8]]) -> CommandResult {
        let kind = match name {
            "psubscribe" | "punsubscribe" => Subscription::Pattern,
            "ssubscribe" | "sunsubscribe" => Subscription::Shard,
            _ => Subscription::Channel,
        };
        let (session, subscribers) = (&mut self.session, &mut self.redis.running_mut()?.subscribers);
        let channels: Vec<Vec<u8>> = match channels {
            [] => session.subscribed[kind as usize].iter().cloned().collect(),
            _ => channels.iter().map(|channel| channel.to_vec()).collect(),
        };
        let mut last = None;
        for channel in channels {
            if name.ends_with("unsubscribe") {
                session.subscribed[kind as usize].remove(&channel);
                subscribers.remove(self.connection, kind, &channel);
            } else {
                session.subscribed[kind as usize].insert(channel.clone());
                let connections = subscribers.connections[kind as usize].entry(channel.clone());
                connections.or_default().insert(self.connection);
                if let (Some(gate), Subscription::Shard) = (&self.gate, kind) {
                    let slot = key_slot(&channel);
                    subscribers.owners.insert(slot, gate.node.owner(slot));
                }
            }
            if let Some(before) = last.replace(session.confirmation(name, kind, Value::bulk(channel))) {
                push(self.connection, before, self.effects);
            }
        }
        Ok(last.unwrap_or_else(|| session.confirmation(name, kind, Value::Null)))
    }

    /// Executes a subcommand of `PUBSUB`.
    pub(super) fn pubsub(&self, name: &str, words: &[&[u8]]) -> CommandResult {
        let process = self.redis.running()?;
        let kind = match name {
            "pubsub|shardchannels" | "pubsub|shardnumsub" => Subscription::Shard,
            _ => Subscription::Channel,
        };
        Ok(match (name, words) {
            ("pubsub|channels" | "pubsub|shardchannels", [_, _, pattern @ ..]) if pattern.len() <= 1 => {
                let matches = |channel: &&[u8]| pattern.iter().all(|pattern| glob(pattern, channel));
                array(process.channels(kind).into_iter().filter(matches).map(Value::bulk))
            }
            ("pubsub|numsub" | "pubsub|shardnumsub", [_, _, channels @ ..]) => {
                array(channels.iter().flat_map(|channel| {
                    let guests = process.subscribers.of(kind, channel).count();
                    let sentinels = process.count_sentinels(kind, channel);
                    [Value::bulk(*channel), count(guests + sentinels)]
                }))
            }
            ("pubsub|numpat", _) => count(process.channels(Subscription::Pattern).len()),
            ("pubsub|help", _) => return Err(unsupported(name)),
            _ => return Err(wrong_subcommand(words)),
        })
    }
}

fn push(connection: u64, message: Value, effects: &mut Effects) {
    send(GUESTS, connection, Body::Message(Arc::new(message)), effects);
}
