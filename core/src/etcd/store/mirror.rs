//! A store that mirrors another one. It backs the client's watch cache.

use super::config::Config;
use super::keys::history::{History, Links, Version};
use super::keys::index::Keys;
use super::machine::Store;
use crate::etcd::api::{Event, EventType, WatchResponse};

impl Store {
    /// Creates a store that receives its changes from another one through [`follow`](Self::follow).
    pub(crate) fn mirror(config: Config) -> Self {
        let mut store = Self::new(config);
        store.revision = 0;
        store.notified = 0;
        store
    }

    /// Applies the source's events up to `revision`, and compacts history older than `window` revisions. If `relisted`,
    /// the events are a diff: the revisions in between are unknown, and count as compacted.
    pub(crate) fn follow(&mut self, revision: i64, events: &[Event], relisted: bool, window: i64) {
        if revision <= self.revision {
            return;
        }
        if relisted && self.revision > 0 {
            for watch in self.watches.all() {
                self.watches.set_unsynced(watch, self.notified + 1);
            }
        }
        let (mut main, mut sub) = (0, 0);
        for event in events {
            let (kv, deletion) = (&event.kv, event.kind == EventType::Delete);
            if deletion && self.latest(&kv.key).is_none() {
                continue;
            }
            sub = if kv.mod_revision == main { sub + 1 } else { 0 };
            main = kv.mod_revision;
            let version = Version {
                main,
                sub,
                version: kv.version,
                create: kv.create_revision,
                lease: kv.lease,
                value: kv.value.clone(),
                key: self.keys.find_or_insert(&kv.key),
                links: Links::default(),
            };
            self.history.append(&mut self.keys, version, self.compacted);
        }
        self.revision = revision;
        if !self.watches.any_synced() {
            self.notified = revision;
        }
        self.compacted = match relisted {
            true => revision,
            false => self.compacted.max(revision.saturating_sub(window)),
        };
        self.sweep(self.config.sweep_per_write + events.len() * 2);
    }

    /// Clears the mirror and cancels its watches, after the source's history was reset.
    pub(crate) fn restart_mirror(&mut self) {
        self.end_watches();
        self.keys = Keys::default();
        self.history = History::default();
        self.revision = 0;
        self.compacted = -1;
        self.notified = 0;
    }

    /// Cancels all watches as compacted, because the history that they followed has been replaced.
    pub(super) fn end_watches(&mut self) {
        for watch in self.watches.all() {
            let watch = self.watches.remove(watch);
            self.emit(
                watch.stream,
                WatchResponse {
                    watch_id: watch.id,
                    canceled: true,
                    compact_revision: self.revision + 1,
                    ..WatchResponse::default()
                },
            );
        }
    }
}
