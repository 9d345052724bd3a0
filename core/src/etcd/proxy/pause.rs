//! Flow control. A shared feed cannot wait for one client, so the watches of a client that stays paused leave their
//! feeds. They catch up from a member when it resumes.

use alloc::collections::BTreeMap;

use super::Proxy;
use super::feeds::Subject;
use super::watchers::WatchKey;
use crate::etcd::api::{Event, ResponseHeader, StreamId};

/// The bytes of events that a paused client still gets. Most pauses last one round trip, and should not cost a new
/// watch at a member.
const MAX_SENT: usize = 16 << 20;

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Pause {
    /// The bytes of events sent since the pause began.
    sent: usize,
    /// The watches that have left their feeds, by ID, each with its feed's subject and first header.
    detached: BTreeMap<i64, (Subject, ResponseHeader)>,
}

impl Pause {
    /// Counts the events sent to a watch. Returns whether the watch must now leave its feed.
    pub(super) fn count(&mut self, events: &[Event]) -> bool {
        self.sent = self
            .sent
            .saturating_add(events.iter().map(Event::approximate_size).sum());
        self.sent > MAX_SENT && !events.is_empty()
    }

    pub(super) fn forget(&mut self, id: i64) {
        self.detached.remove(&id);
    }
}

impl Proxy {
    pub(super) fn pause(&mut self, stream: StreamId) {
        if let Some(client) = self.clients.get_mut(&stream) {
            client.pause.get_or_insert_default();
        }
    }

    pub(super) fn detach(&mut self, name @ (stream, id): WatchKey) {
        let feed = self
            .watcher(name)
            .map_or(0, |watcher| core::mem::take(&mut watcher.feed));
        let pause = self.clients.get_mut(&stream).and_then(|client| client.pause.as_mut());
        if let (Some(pause), Some(origin)) = (pause, self.feeds.origin(feed)) {
            pause.detached.insert(id, origin);
        }
        self.leave(feed, name);
    }

    pub(super) fn resume(&mut self, stream: StreamId) {
        let pause = self.clients.get_mut(&stream).and_then(|client| client.pause.take());
        for (id, (subject, created)) in pause.into_iter().flat_map(|pause| pause.detached) {
            self.rejoin((stream, id), &subject, created);
        }
    }
}
