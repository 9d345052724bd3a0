//! A consumer group: its position, its consumers, and the entries that they have not acknowledged.

use serde::{Deserialize, Serialize};

use super::id::Id;
use crate::redis::keyspace::Item;
use crate::redis::keyspace::collections::BTreeMap;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Group {
    /// The last ID that was delivered.
    pub(super) last_id: Id,
    /// The number of entries up to that ID, if it is known.
    pub(super) entries_read: Option<i64>,
    /// The pending entries list. Each ID is also in the list of its consumer.
    pub(super) pending: BTreeMap<Id, Delivery>,
    pub(super) consumers: BTreeMap<Item, Consumer>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Delivery {
    pub(super) consumer: Item,
    pub(super) at_ms: i64,
    pub(super) count: i64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Consumer {
    pub(super) seen_ms: i64,
    pub(super) pending: BTreeMap<Id>,
}

impl Group {
    /// Records that a consumer was seen, and creates it if it is missing.
    pub(super) fn touch(&mut self, name: &[u8], now_ms: i64) {
        if !self.consumers.contains(name) {
            self.consumers.insert(name.into(), Consumer::default());
        }
        if let Some(consumer) = self.consumers.get_mut(name) {
            consumer.seen_ms = now_ms;
        }
    }

    /// Makes an entry pending for a consumer that exists, and takes it from any other.
    pub(super) fn assign(&mut self, id: Id, delivery: Delivery) {
        self.acknowledge(id);
        if let Some(consumer) = self.consumers.get_mut(&delivery.consumer) {
            consumer.pending.insert(id, ());
            self.pending.insert(id, delivery);
        }
    }

    /// Removes an entry from the pending lists. Returns whether it was pending.
    pub(super) fn acknowledge(&mut self, id: Id) -> bool {
        let Some(delivery) = self.pending.remove(&id) else {
            return false;
        };
        if let Some(consumer) = self.consumers.get_mut(&delivery.consumer) {
            consumer.pending.remove(&id);
        }
        true
    }

    /// Deletes a consumer and its pending entries. Returns their number, or `None` if it does not exist.
    pub(super) fn remove_consumer(&mut self, name: &[u8]) -> Option<usize> {
        let consumer = self.consumers.remove(name)?;
        Some(consumer.pending.keys().filter_map(|id| self.pending.remove(id)).count())
    }

    /// Returns a consumer's pending entries from `first` to `last` inclusive.
    pub(super) fn pending_of(&self, name: &[u8], first: Id, last: Id) -> impl Iterator<Item = (Id, &Delivery)> {
        let consumer = self.consumers.get(name).into_iter();
        let ids = consumer.flat_map(move |consumer| consumer.pending.range(consumer.pending.ranks(&first, &last)));
        ids.filter_map(|(id, ())| Some((*id, self.pending.get(id)?)))
    }
}

impl Delivery {
    pub(super) fn idle_ms(&self, now_ms: i64) -> i64 {
        now_ms.saturating_sub(self.at_ms).max(0)
    }
}
