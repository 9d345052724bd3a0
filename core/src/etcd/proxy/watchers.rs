//! Client watches. Each is a cursor into a feed, with its own ID, filters and start revision.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::Proxy;
use super::feeds::Subject;
use super::pause::Pause;
use crate::added::Added;
use crate::etcd::api::{
    Event, EventType, Reply, ResponseHeader, StreamId, WatchCreateRequest, WatchFilter, WatchResponse,
};
use crate::etcd::store::watch::delivery::split_into_fragments;

/// A client's stream ID, and the ID of a watch on that stream.
pub(super) type WatchKey = (StreamId, i64);

#[derive(Clone, Debug, Default)]
pub(super) struct Client {
    watchers: BTreeMap<i64, Watcher>,
    next_id: i64,
    /// Watches that wait for the previous one to be confirmed: clients match confirmations to requests by order.
    queue: alloc::collections::VecDeque<(Subject, WatchCreateRequest)>,
    unconfirmed: Option<i64>,
    progress_requested: bool,
    pub(super) pause: Added<Option<Pause>>,
}

#[derive(Clone, Debug)]
pub(super) struct Watcher {
    request: WatchCreateRequest,
    /// The feed's ID; 0 while a pause has detached the watch.
    pub(super) feed: u64,
    /// The first revision not yet sent to the watch; 0 to start after the current revision.
    pub(super) next: i64,
    /// The revision that the feed has reported since the client's progress request.
    progress: Option<i64>,
}

impl Watcher {
    fn filter_event(&self, event: &Event) -> Option<Event> {
        let filter = match event.kind {
            EventType::Put => WatchFilter::NoPut,
            EventType::Delete => WatchFilter::NoDelete,
        };
        let mut event = (!self.request.filters.contains(&filter)).then(|| event.clone())?;
        event.prev_kv.take_if(|_| !self.request.prev_kv);
        Some(event)
    }
}

impl Proxy {
    pub(super) fn watcher(&mut self, (stream, id): WatchKey) -> Option<&mut Watcher> {
        self.clients.get_mut(&stream)?.watchers.get_mut(&id)
    }

    pub(super) fn watch(&mut self, stream: StreamId, token: &str, request: WatchCreateRequest) {
        let subject = Subject {
            token: token.into(),
            key: request.key.clone(),
            range_end: request.range_end.clone(),
        };
        self.clients
            .entry(stream)
            .or_default()
            .queue
            .push_back((subject, request));
        self.ready.push(stream);
    }

    /// Creates the next queued watch of each ready client.
    pub(super) fn create_watches(&mut self) {
        while let Some(stream) = self.ready.pop() {
            let Some(client) = self
                .clients
                .get_mut(&stream)
                .filter(|client| client.unconfirmed.is_none())
            else {
                continue;
            };
            let Some((subject, request)) = client.queue.pop_front() else {
                continue;
            };
            let (mut id, start) = (request.watch_id, request.start_revision);
            if let Some(reason) = request.rejection(id != 0 && client.watchers.contains_key(&id)) {
                let response = WatchResponse {
                    cancel_reason: reason.into(),
                    ..self.watch_response(-1)
                };
                self.reject(stream, response);
                continue;
            }
            if id == 0 {
                id = (client.next_id..)
                    .find(|id| !client.watchers.contains_key(id))
                    .unwrap_or(0);
                client.next_id = id + 1;
            }
            client.unconfirmed = Some(id);
            client.watchers.insert(
                id,
                Watcher {
                    request,
                    feed: 0,
                    next: start,
                    progress: None,
                },
            );
            self.admit((stream, id), &subject, start);
        }
    }

    fn watch_response(&self, watch_id: i64) -> WatchResponse {
        WatchResponse {
            header: self.header,
            watch_id,
            ..WatchResponse::default()
        }
    }

    fn reject(&mut self, stream: StreamId, response: WatchResponse) {
        self.send_reply(
            stream,
            Reply::News(WatchResponse {
                watch_id: -1,
                created: true,
                canceled: true,
                ..response
            }),
        );
        self.ready.push(stream);
    }

    /// Sends a watch its confirmation, if that is pending, and the new events of its feed.
    pub(super) fn serve(&mut self, (stream, id): WatchKey) {
        let Some(client) = self.clients.get_mut(&stream) else {
            return;
        };
        let Some(watcher) = client.watchers.get_mut(&id) else {
            return;
        };
        let Some(feed) = self.feeds.all.get(&watcher.feed).filter(|feed| feed.created.is_some()) else {
            return;
        };
        if watcher.next == 0 {
            watcher.next = self.header.revision.saturating_add(1);
        }
        let new = feed.window.range(
            feed.window
                .partition_point(|event| event.kv.mod_revision < watcher.next)..,
        );
        let events: Vec<Event> = new.clone().filter_map(|event| watcher.filter_event(event)).collect();
        if let Some(last) = new.last() {
            watcher.next = last.kv.mod_revision.saturating_add(1);
        }
        let header = ResponseHeader {
            revision: watcher.next.saturating_sub(1),
            ..self.header
        };
        let max_bytes = match watcher.request.fragment {
            true => crate::etcd::store::Config::default().max_response_bytes,
            false => usize::MAX,
        };
        let must_detach = client.pause.as_mut().is_some_and(|pause| pause.count(&events));
        if client.unconfirmed.take_if(|unconfirmed| *unconfirmed == id).is_some() {
            self.send_reply(
                stream,
                Reply::News(WatchResponse {
                    created: true,
                    ..self.watch_response(id)
                }),
            );
            self.ready.push(stream);
        }
        if !events.is_empty() {
            let whole = WatchResponse {
                header,
                events,
                ..self.watch_response(id)
            };
            for response in split_into_fragments(whole, max_bytes) {
                self.send_reply(stream, Reply::News(response));
            }
        }
        if must_detach {
            self.detach((stream, id));
        }
    }

    pub(super) fn request_progress(&mut self, stream: StreamId) {
        let Some(client) = self.clients.get_mut(&stream) else {
            return;
        };
        client.progress_requested = true;
        let waiting = client.watchers.values().filter(|watcher| watcher.progress.is_none());
        for feed in waiting.map(|watcher| watcher.feed).collect::<Vec<_>>() {
            self.probe(feed);
        }
    }

    /// Forwards a feed's progress notification to a watch. A stream's progress is the minimum over its watches.
    pub(super) fn forward_progress(&mut self, (stream, id): WatchKey, response: &WatchResponse) {
        let Some(client) = self.clients.get_mut(&stream) else {
            return;
        };
        let revision = response.header.revision;
        let Some(watcher) = client
            .watchers
            .get_mut(&id)
            .filter(|watcher| watcher.next.saturating_sub(1) <= revision)
        else {
            return;
        };
        watcher.progress = client.progress_requested.then_some(revision);
        let is_notified = response.watch_id != -1 && watcher.request.progress_notify;
        let least = client
            .watchers
            .values()
            .rev()
            .try_fold(revision, |least, watcher| Some(least.min(watcher.progress?)));
        if let Some(revision) = least {
            client.progress_requested = false;
            client.watchers.values_mut().for_each(|watcher| watcher.progress = None);
            let header = ResponseHeader {
                revision,
                ..response.header
            };
            self.send_reply(
                stream,
                Reply::News(WatchResponse {
                    header,
                    ..self.watch_response(-1)
                }),
            );
        } else if is_notified {
            self.send_reply(
                stream,
                Reply::News(WatchResponse {
                    watch_id: id,
                    ..response.clone()
                }),
            );
        }
    }

    pub(super) fn cancel(&mut self, stream: StreamId, id: i64) {
        self.end_watch((stream, id), self.watch_response(id));
    }

    pub(super) fn end_watch(&mut self, (stream, id): WatchKey, response: WatchResponse) {
        let Some(client) = self.clients.get_mut(&stream) else {
            return;
        };
        let Some(watcher) = client.watchers.remove(&id) else {
            return;
        };
        if let Some(pause) = &mut *client.pause {
            pause.forget(id);
        }
        match client.unconfirmed.take_if(|unconfirmed| *unconfirmed == id) {
            Some(_) => self.reject(stream, response),
            None => self.send_reply(
                stream,
                Reply::News(WatchResponse {
                    watch_id: id,
                    created: false,
                    canceled: true,
                    ..response
                }),
            ),
        }
        self.leave(watcher.feed, (stream, id));
    }

    pub(super) fn remove_client(&mut self, stream: StreamId) {
        for (id, watcher) in self
            .clients
            .remove(&stream)
            .into_iter()
            .flat_map(|client| client.watchers)
        {
            self.leave(watcher.feed, (stream, id));
        }
    }

    pub(super) fn disconnect_client(&mut self, stream: StreamId) {
        if self.clients.contains_key(&stream) {
            self.remove_client(stream);
            self.send_reply(stream, Reply::Lost);
        }
    }
}
