//! Which subscriber gets the messages of which channel.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use quorate::client::{Channels, Client};
use tokio::sync::mpsc;

use crate::messages::{Counters, Message};

/// A channel, pattern or shard channel.
pub(crate) type Topic = (Channels, Vec<u8>);

struct Subscriber {
    messages: mpsc::Sender<Message>,
    counters: Arc<Counters>,
}

#[derive(Default)]
pub(crate) struct Subscribers {
    by_id: BTreeMap<u64, Subscriber>,
    by_topic: BTreeMap<Topic, BTreeSet<u64>>,
    last_id: u64,
}

impl Subscribers {
    /// Adds a subscriber without topics, and returns its ID.
    pub(crate) fn add(&mut self, messages: mpsc::Sender<Message>, counters: Arc<Counters>) -> u64 {
        self.last_id += 1;
        self.by_id.insert(self.last_id, Subscriber { messages, counters });
        self.last_id
    }

    pub(crate) fn remove(&mut self, id: u64) {
        self.by_id.remove(&id);
    }

    pub(crate) fn join(&mut self, id: u64, topic: Topic) {
        self.by_topic.entry(topic).or_default().insert(id);
    }

    /// Ends a subscriber's interest in a topic, and unsubscribes if it was the last.
    pub(crate) fn leave(&mut self, id: u64, topic: &Topic, client: &mut Client, now: u64) {
        let Some(ids) = self.by_topic.get_mut(topic) else {
            return;
        };
        ids.remove(&id);
        if ids.is_empty() {
            self.by_topic.remove(topic);
            client.unsubscribe(topic.0, &topic.1, now);
        }
    }

    /// Returns the number of subscribers that had no room for the message.
    pub(crate) fn deliver(&self, topic: &Topic, message: &Message) -> u64 {
        let ids = self.by_topic.get(topic).into_iter().flatten();
        let subscribers = ids.filter_map(|id| self.by_id.get(id));
        subscribers
            .map(|subscriber| u64::from(!subscriber.counters.offer(&subscriber.messages, message)))
            .sum()
    }

    pub(crate) fn interrupt(&self, client: &Client) {
        let is_refused = |(channels, name): &Topic| client.subscription_error(*channels, name).is_some();
        let refused = self.by_topic.iter().filter(|(topic, _)| is_refused(topic));
        let refused: BTreeSet<&u64> = refused.flat_map(|(_, ids)| ids).collect();
        for (id, subscriber) in &self.by_id {
            subscriber.counters.interrupt(refused.contains(id));
        }
    }
}
