//! Pub/Sub: the channels and patterns of guests, and the hello channel of sentinels (`pubsub.c`).

use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate::resp::Value;
use quorate::text::glob;

use super::Redis;
use super::session::{CommandContext, Session};
use crate::network::GUESTS;
use crate::payload::Effects;
use crate::redis::keyspace::count;
use crate::redis::payload::Body;
use crate::redis::{bulk, send};

impl Redis {
    /// Delivers a message to subscribers and returns their number. Subscribers other than guests are sentinels, which
    /// use only the hello channel.
    pub(crate) fn publish(&self, channel: &[u8], message: &[u8], effects: &mut Effects) -> i64 {
        let Some(process) = &self.process else {
            return 0;
        };
        let guests = process.guests.iter();
        let mut receivers = guests
            .map(|(connection, guest)| guest.deliver_message(*connection, channel, message, effects))
            .sum();
        if channel != b"__sentinel__:hello" {
            return receivers;
        }
        let parts = [b"message", channel, message].map(|part| Value::BulkString(part.into()));
        let message = Arc::new(Value::Array(Vec::from(parts).into()));
        for (connection, peer) in process.peers.iter().filter(|(_, peer)| peer.subscribed) {
            send(peer.address, *connection, Body::Message(message.clone()), effects);
            receivers += 1;
        }
        receivers
    }
}

impl Session {
    /// Sends a message for each matching subscription. Returns the number sent.
    pub(super) fn deliver_message(
        &self,
        connection: u64,
        channel: &[u8],
        message: &[u8],
        effects: &mut Effects,
    ) -> i64 {
        let [channels, patterns] = &self.subscribed;
        let direct = channels.get(channel).map(|_| Vec::from([b"message", channel, message]));
        let matching = patterns.iter().filter(|pattern| glob(pattern, channel));
        let mut sent = 0;
        for parts in direct
            .into_iter()
            .chain(matching.map(|pattern| [b"pmessage", &pattern[..], channel, message].into()))
        {
            let push = Value::Push(parts.into_iter().map(Value::bulk).collect());
            send(GUESTS, connection, Body::Message(Arc::new(push)), effects);
            sent += 1;
        }
        sent
    }

    fn subscriptions(&self) -> usize {
        self.subscribed.iter().map(|set| set.len()).sum()
    }
}

impl CommandContext<'_, '_> {
    pub(super) fn is_subscriber_only(&self) -> bool {
        !self.session.resp3 && self.session.subscriptions() > 0
    }

    pub(super) fn publish(&mut self, channel: &[u8], message: &[u8]) -> Value {
        let clock = self.redis.clock_ms(self.now);
        match (&mut self.gate, &mut self.redis.process) {
            (Some(gate), _) => gate.node.publish(channel, message, false, clock),
            (_, Some(process)) if process.server.is_primary() => {
                _ = process.server.propagate(0, &[b"PUBLISH", channel, message], clock);
            }
            _ => {}
        }
        let own = self
            .session
            .deliver_message(self.connection, channel, message, self.effects);
        Value::Integer(own + self.redis.publish(channel, message, self.effects))
    }

    /// Subscribes or unsubscribes. Each channel is confirmed; the last confirmation is the reply.
    pub(super) fn subscribe(&mut self, name: &str, channels: &[&[u8]]) -> Value {
        let kind = usize::from(name.starts_with('p'));
        let channels: Vec<Vec<u8>> = match channels {
            [] => self.session.subscribed[kind].iter().cloned().collect(),
            _ => channels.iter().map(|channel| channel.to_vec()).collect(),
        };
        let confirm =
            |channel, session: &Session| Value::Push([bulk(name), channel, count(session.subscriptions())].into());
        let mut last = None;
        for channel in channels {
            match name.contains("un") {
                true => self.session.subscribed[kind].remove(&channel),
                false => self.session.subscribed[kind].insert(channel.clone()),
            };
            if let Some(before) = last.replace(confirm(Value::bulk(channel), &self.session)) {
                send(GUESTS, self.connection, Body::Message(Arc::new(before)), self.effects);
            }
        }
        last.unwrap_or_else(|| confirm(Value::Null, &self.session))
    }
}
