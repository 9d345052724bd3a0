//! The store's watch API, and the delivery of events and progress notifications.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::set::Watch;
use crate::etcd::api::range::{End, contains};
use crate::etcd::api::{
    Error, Event, EventType, KeyValue, Profile, ResponseHeader, StreamId, WatchCreateRequest, WatchResponse,
};
use crate::etcd::store::keys::slab::Slot;
use crate::etcd::store::machine::Store;
use crate::etcd::store::output::Output;

/// The maximum number of keys and versions that a watch visits to catch up without searching the log.
const MAX_INDEXED_STEPS: usize = 4_096;

impl WatchCreateRequest {
    /// Returns why etcd rejects this watch before it assigns an ID. `is_duplicate` says whether its own ID is in use.
    pub(crate) fn rejection(&self, is_duplicate: bool) -> Option<&'static str> {
        match End::new(&self.range_end) {
            End::Before(end) if *self.key >= *end => Some("mvcc: watcher range is empty"),
            _ => is_duplicate.then_some("mvcc: duplicate watch ID provided on the WatchStream"),
        }
    }
}

impl Store {
    /// Creates a watch on a stream. Its responses come from [`poll`](Self::poll). The first response either confirms
    /// the watch and has its ID, or has `canceled` set and gives the reason.
    pub fn watch(&mut self, stream: StreamId, request: &WatchCreateRequest) {
        let mut request = request.clone();
        if request.key.is_empty() {
            // An empty key means the smallest possible key, not all keys.
            request.key.push(0);
        }
        let rejection = if request.start_revision < 0 && self.config.profile != Profile::V3_4 {
            Some(Error::Compacted.to_string())
        } else {
            let is_duplicate = request.watch_id != 0 && self.watches.find(stream, request.watch_id).is_some();
            request.rejection(is_duplicate).map(ToString::to_string)
        };
        if let Some(cancel_reason) = rejection {
            return self.emit(
                stream,
                WatchResponse {
                    watch_id: -1,
                    created: true,
                    canceled: true,
                    cancel_reason,
                    ..self.watch_response(-1)
                },
            );
        }
        let id = match request.watch_id {
            0 => self.watches.choose_id(stream),
            id => id,
        };
        let next = match request.start_revision {
            0 => self.revision + 1,
            start => start,
        };
        let watch = self.watches.insert(stream, id, &request, next, self.now);
        if next > self.revision && !self.watches.is_paused(stream) {
            // Events that are still pending for other watches precede this watch's start.
            self.watches.set_synced(watch);
        }
        self.emit(
            stream,
            WatchResponse {
                created: true,
                ..self.watch_response(id)
            },
        );
    }

    /// Cancels a watch. Returns whether it existed; if so, a response with `canceled` set follows.
    pub fn cancel_watch(&mut self, stream: StreamId, id: i64) -> bool {
        let Some(watch) = self.watches.find(stream, id) else {
            return false;
        };
        self.watches.remove(watch);
        self.emit(
            stream,
            WatchResponse {
                canceled: true,
                ..self.watch_response(id)
            },
        );
        true
    }

    /// Closes a stream: removes its watches and drops its pending outputs.
    pub fn close_stream(&mut self, stream: StreamId) {
        for watch in self.watches.of_stream(stream) {
            self.watches.remove(watch);
        }
        self.watches.remove_stream(stream);
        self.progress.remove(&stream);
        self.outputs.discard_stream(stream);
    }

    /// Pauses a stream, for backpressure. Its watches keep their positions, and cost nothing until
    /// [`resume_stream`](Self::resume_stream).
    pub fn pause_stream(&mut self, stream: StreamId) {
        self.watches.pause(stream, self.notified + 1);
    }

    /// Resumes a paused stream. Each watch first gets the events that it missed, or is canceled if they have been
    /// compacted.
    pub fn resume_stream(&mut self, stream: StreamId) {
        self.watches.resume(stream);
    }

    /// Requests a progress notification for a stream. One response with watch ID -1 confirms that all its watches have
    /// received every event up to the response's revision. If a watch is still behind, there is no response: request
    /// again.
    pub fn request_progress(&mut self, stream: StreamId) {
        self.progress.insert(stream);
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        loop {
            if let Some(output) = self.outputs.pop_front() {
                return Some(output);
            }
            if self.notified < self.revision {
                self.notify_synced();
            } else if let Some(watch) = self.watches.next_unsynced() {
                self.catch_up(watch);
            } else {
                let stream = self.progress.pop_first()?;
                let watches = self.watches.of_stream(stream);
                let has_no_watches = watches.is_empty() && self.config.profile != Profile::V3_4;
                if !has_no_watches
                    && watches
                        .iter()
                        .all(|watch| self.watches.get(*watch).is_at(self.revision))
                {
                    self.emit(stream, self.watch_response(-1));
                }
            }
        }
    }

    /// Appends all outputs to `into`, like calling [`poll`](Self::poll) in a loop.
    pub fn drain(&mut self, into: &mut Vec<Output>) {
        while let Some(output) = self.poll() {
            into.push(output);
        }
    }

    fn watch_response(&self, watch_id: i64) -> WatchResponse {
        WatchResponse {
            header: self.header(),
            watch_id,
            ..WatchResponse::default()
        }
    }

    pub(crate) fn emit(&mut self, stream: StreamId, response: WatchResponse) {
        self.outputs.push_back(Output::News { stream, response });
    }

    /// Sends the synced watches the next revision that has events for any of them.
    fn notify_synced(&mut self) {
        // Pairs of watch and version, in log order for each watch.
        let mut matches: Vec<(Slot, Slot)> = Vec::new();
        let mut found = Vec::new();
        let (from, mut until) = (self.history.position(self.notified + 1), self.revision);
        for version in self.history.log_from(from) {
            let change = self.history.get(version);
            if !matches.is_empty() && change.main > until {
                break;
            }
            let (key, watches) = (self.keys.get(change.key), self.watches.synced_ever);
            if key.unwatched == watches {
                continue;
            }
            found.clear();
            self.watches.at(&key.bytes, &mut found);
            if found.is_empty() {
                self.keys.set_unwatched(change.key, watches);
            }
            found.retain(|watch| change.main >= self.watches.get(*watch).next);
            if !found.is_empty() {
                until = change.main;
                matches.extend(found.iter().map(|watch| (*watch, version)));
            }
        }
        self.notified = until;
        matches.sort_by_key(|(watch, _)| *watch);
        for of_watch in matches.chunk_by(|a, b| a.0 == b.0) {
            let watch = of_watch[0].0;
            let events: Vec<Event> = of_watch
                .iter()
                .filter_map(|(_, version)| self.event(watch, *version))
                .collect();
            let header = ResponseHeader {
                revision: until,
                ..self.header()
            };
            self.send_events(watch, header, events);
            self.watches.get_mut(watch).next = until + 1;
        }
    }

    /// Converts a change to an event for a watch. Returns `None` if the watch filters it out.
    fn event(&self, watch: Slot, version: Slot) -> Option<Event> {
        let (watch, change) = (self.watches.get(watch), self.history.get(version));
        let deletion = change.is_deletion();
        if deletion && watch.no_delete || !deletion && watch.no_put {
            return None;
        }
        // The previous value is read at the preceding revision, unless that has been compacted.
        let wants_prev = watch.prev_kv && change.main > self.compacted && change.create != change.main;
        let before = || self.history.at(&self.keys, change.key, change.main - 1);
        Some(Event {
            kind: if deletion { EventType::Delete } else { EventType::Put },
            kv: match deletion {
                true => KeyValue {
                    key: self.keys.get(change.key).bytes.clone(),
                    mod_revision: change.main,
                    ..KeyValue::default()
                },
                false => self.key_value(version),
            },
            prev_kv: if wants_prev {
                before().map(|before| self.key_value(before))
            } else {
                None
            },
        })
    }

    fn send_events(&mut self, watch: Slot, header: ResponseHeader, events: Vec<Event>) {
        if events.is_empty() {
            return;
        }
        let now = self.now;
        let watch = self.watches.get_mut(watch);
        watch.last_sent_ms = now;
        let (stream, watch_id) = (watch.stream, watch.id);
        let whole = WatchResponse {
            header,
            watch_id,
            events,
            ..WatchResponse::default()
        };
        let max_bytes = if watch.fragment {
            self.config.max_response_bytes
        } else {
            usize::MAX
        };
        for response in split_into_fragments(whole, max_bytes) {
            self.emit(stream, response);
        }
    }

    /// Sends an unsynced watch the events that it missed, up to one batch.
    fn catch_up(&mut self, watch: Slot) {
        let watcher = self.watches.get(watch);
        let (next, stream, watch_id) = (watcher.next, watcher.stream, watcher.id);
        if next < self.compacted {
            self.watches.remove(watch);
            return self.emit(
                stream,
                WatchResponse {
                    watch_id,
                    canceled: true,
                    compact_revision: self.compacted,
                    // The header stays empty, so that this is not mistaken for progress.
                    ..WatchResponse::default()
                },
            );
        }
        let (mut events, mut revisions, mut last) = (Vec::new(), 0, 0);
        let mut upto = self.revision;
        let position = self.history.position(next);
        let indexed = self.indexed_changes(watcher, self.history.log_len() - position);
        let logged = indexed.is_none().then(|| self.history.log_from(position));
        for version in indexed.into_iter().flatten().chain(logged.into_iter().flatten()) {
            let change = self.history.get(version);
            if !contains(&watcher.key, &watcher.range_end, &self.keys.get(change.key).bytes) {
                continue;
            }
            let Some(event) = self.event(watch, version) else {
                continue;
            };
            if change.main != last {
                if revisions == self.config.max_batch_revisions.max(1) {
                    upto = last;
                    break;
                }
                revisions += 1;
                last = change.main;
            }
            events.push(event);
        }
        self.send_events(watch, self.header(), events);
        self.watches.get_mut(watch).next = next.max(upto + 1);
        if upto == self.revision {
            self.watches.set_synced(watch);
        }
    }

    /// Returns the changes that a watch has missed, in order, from the histories of its keys. Returns `None` if
    /// searching the `logged` changes of all keys is cheaper.
    fn indexed_changes(&self, watch: &Watch, logged: usize) -> Option<Vec<Slot>> {
        // A sweep may be freeing the versions of the compacted revision, which only the log keeps track of.
        if watch.next <= self.compacted {
            return None;
        }
        let mut budget = (logged / 4).min(MAX_INDEXED_STEPS);
        let mut changes = Vec::new();
        for key in self.keys.range_with_deleted(&watch.key, End::new(&watch.range_end)) {
            budget = budget.checked_sub(1)?;
            for version in self.history.since(&self.keys, key, watch.next) {
                budget = budget.checked_sub(1)?;
                changes.push(version);
            }
        }
        changes.sort_unstable_by_key(|version| self.history.revision_of(*version));
        Some(changes)
    }

    /// Sends the periodic progress notifications that are due.
    pub(crate) fn send_progress(&mut self) {
        let every = self.config.progress_notify_ms;
        while let Some(watch) = self.watches.next_progress_due(self.now, every) {
            let watch = self.watches.get_mut(watch);
            if watch.is_at(self.revision) && self.notified == self.revision {
                watch.last_sent_ms = self.now;
                let (stream, id) = (watch.stream, watch.id);
                self.emit(stream, self.watch_response(id));
            }
        }
    }
}

impl Event {
    /// Returns an estimate of the encoded size in bytes.
    pub(crate) fn approximate_size(&self) -> usize {
        let size = |kv: &KeyValue| kv.key.len() + kv.value.len() + 32;
        size(&self.kv) + self.prev_kv.as_ref().map_or(0, size)
    }
}

/// Splits a response into fragments of at most `max_bytes` bytes. A single event is never split.
pub(crate) fn split_into_fragments(mut whole: WatchResponse, max_bytes: usize) -> Vec<WatchResponse> {
    let mut parts: Vec<WatchResponse> = Vec::new();
    let (mut events, mut bytes) = (Vec::new(), 0);
    for event in core::mem::take(&mut whole.events) {
        let event_bytes = event.approximate_size();
        if bytes + event_bytes > max_bytes && !events.is_empty() {
            parts.push(WatchResponse {
                events: core::mem::take(&mut events),
                fragment: true,
                cancel_reason: String::new(),
                ..whole
            });
            bytes = 0;
        }
        bytes += event_bytes;
        events.push(event);
    }
    parts.push(WatchResponse { events, ..whole });
    parts
}
