//! Carries all watches of a connection and a login on one gRPC stream, and all keep-alives on another.
//!
//! What this relies on, from `v3rpc/watch.go`, `v3rpc/lease.go` and `grpcproxy/watch.go` of etcd 3.4 to 3.7:
//!
//! - A member keeps the ID that a client chooses for a watch, and answers requests to create one in order.
//! - `etcd grpc-proxy` does neither, so it gets one such request at a time. It ignores progress requests, and up to
//!   3.4.16 at least, it crashes on them. It does not report the end of its own watch either, so only a read can check
//!   one. Reopening it would do harm: the proxy may create the new one with another watch's expired token.
//! - Before 3.4.25 and 3.5.8, the answer to a progress request can overtake events. Later versions send it through a
//!   watch's own queue. So they do not answer on a stream without watches, and that tells the two kinds apart.
//! - A stream's keep-alives are served one after the other, so one that waits for a frozen leader holds up the rest.
//! - Since 3.4.42, 3.5.28 and 3.6.9, a keep-alive that is not permitted ends its whole stream.
//! - The proxy renews a lease by itself while a stream that has named it is open, and answers only when it does so. Its
//!   answers therefore come later and later, until all such streams are closed.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

use super::HttpClient;
use super::grpc::encode_watch;
use crate::etcd::api::{
    Error, ErrorClass, LeaseKeepAliveRequest, Request, Response, StreamId, WatchCreateRequest, WatchResponse,
};
use crate::etcd::client::{Attempt, IdMap, Incoming, Message, Output};
use crate::etcd::recipes::WatchTracker;
use crate::etcd::wire::grpc::messages::{Convert, WatchAction, WatchCancelRequest, WatchProgressRequest};
use crate::etcd::wire::grpc::methods::encode_request;

/// The keep-alives that may wait on one stream. A follower takes a round trip to the leader for each.
const MAX_KEEP_ALIVES: usize = 64;
/// The time in milliseconds, beyond a round trip, after which an answer to a keep-alive retires its stream.
const LATE_KEEP_ALIVE_MS: u64 = 100;
/// The time in milliseconds after a refusal for which each keep-alive gets a stream of its own. The refused one is sent
/// again sooner.
const APART_MS: u64 = 5_000;
/// The shortest interval in milliseconds at which all attempts of a stream learn that data is arriving.
const ARRIVAL_MS: u64 = 250;
/// The time in milliseconds by which a health check may overtake a progress request.
const OVERTAKEN_MS: u64 = 2_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Shared {
    streams: IdMap<Stream>,
    /// The stream of each attempt.
    carriers: IdMap<StreamId>,
    /// The streams that get the next watch and the next keep-alive; 0 for none.
    for_watches: StreamId,
    for_keep_alives: StreamId,
    /// The time until which keep-alives share no stream.
    apart_until: u64,
}

#[derive(Clone, Debug)]
struct Stream {
    /// The attempt that opened it, with this stream's ID.
    head: Attempt,
    /// The attempts that it carries, each with its watch's ID once that is created.
    attempts: BTreeMap<StreamId, Option<i64>>,
    /// The unanswered keep-alives by their leases, each with the time at which it was sent. An aborted one stays, because
    /// its response must not pass for that of a later one.
    keep_alives: BTreeMap<i64, (StreamId, u64)>,
    /// The unanswered requests to create a watch, in order, each with its message until that is written.
    creating: VecDeque<(StreamId, Vec<u8>)>,
    /// The attempts by their watches' IDs, each with the revision at its creation.
    watches: IdMap<(StreamId, i64)>,
    /// Whether a member has answered, and no proxy; and whether its progress notifications follow the events.
    is_member: bool,
    is_ordered: Option<bool>,
    /// The time of its latest message, and that of a later progress request.
    heard_at: u64,
    asked_at: Option<u64>,
    /// Whether a progress request was answered since a watch was last created. One that catches up prevents an answer.
    is_synced: bool,
    /// The stream whose `is_ordered` this one finds out.
    checks: Option<StreamId>,
    next_arrival_at: u64,
}

impl Shared {
    pub(super) fn has(&self, stream: StreamId) -> bool {
        self.streams.contains_key(&stream)
    }

    /// Returns the current stream of an attempt's kind, if it can take that attempt.
    fn find(&self, attempt: &Attempt, lease: Option<i64>) -> Option<StreamId> {
        let id = lease.map_or(self.for_watches, |_| self.for_keep_alives);
        let Stream { head, keep_alives, .. } = self.streams.get(&id)?;
        let is_same = (head.pool, head.generation, &head.token) == (attempt.pool, attempt.generation, &attempt.token);
        let is_held_up = lease.is_some_and(|lease| keep_alives.contains_key(&lease));
        (is_same && !is_held_up && keep_alives.len() < MAX_KEEP_ALIVES).then_some(id)
    }
}

impl Stream {
    /// Returns the requests to create a watch that may be written now.
    fn take_creations(&mut self) -> Vec<u8> {
        let count = if self.is_member { usize::MAX } else { 1 };
        let messages = self.creating.iter_mut().take(count);
        messages.flat_map(|(_, message)| core::mem::take(message)).collect()
    }
}

impl HttpClient {
    pub(super) fn send_grpc(&mut self, attempt: Attempt) {
        let id = attempt.stream;
        let (lease, bytes) = match &attempt.message {
            Message::Watch(request) => (None, creation(request.clone(), id)),
            Message::Request(request @ Request::LeaseKeepAlive(lease)) => (Some(lease.id), encode_request(request).1),
            _ => return self.start_call(attempt, None),
        };
        let is_apart = lease.is_some() && self.client.now() < self.shared.apart_until;
        let shared = if is_apart {
            None
        } else {
            self.shared.find(&attempt, lease)
        };
        let carrier = shared.unwrap_or_else(|| {
            let carrier = self.open_stream(attempt, None);
            let previous = match lease {
                _ if is_apart => core::mem::take(&mut self.shared.for_keep_alives),
                Some(_) => core::mem::replace(&mut self.shared.for_keep_alives, carrier),
                None => core::mem::replace(&mut self.shared.for_watches, carrier),
            };
            self.close_if_unused(previous);
            carrier
        });
        let Some(stream) = self.shared.streams.get_mut(&carrier) else {
            return;
        };
        self.shared.carriers.insert(id, carrier);
        stream.attempts.insert(id, None);
        let bytes = match lease {
            Some(lease) => {
                stream.keep_alives.insert(lease, (id, self.client.now()));
                bytes
            }
            None => {
                stream.creating.push_back((id, bytes));
                stream.take_creations()
            }
        };
        self.write(carrier, bytes);
    }

    fn open_stream(&mut self, mut head: Attempt, checks: Option<StreamId>) -> StreamId {
        let id = self.client.next_id();
        head.stream = id;
        self.start_call(head.clone(), Some(Vec::new()));
        let stream = Stream {
            head,
            attempts: BTreeMap::new(),
            keep_alives: BTreeMap::new(),
            creating: VecDeque::new(),
            watches: IdMap::default(),
            is_member: false,
            is_ordered: None,
            heard_at: 0,
            asked_at: None,
            is_synced: false,
            checks,
            next_arrival_at: 0,
        };
        self.shared.streams.insert(id, stream);
        id
    }

    fn write(&mut self, stream: StreamId, bytes: Vec<u8>) {
        match self.outputs.back_mut() {
            _ if bytes.is_empty() => {}
            Some(Output::Send(request)) if request.stream == stream => request.body.extend(bytes),
            _ => self.outputs.push_back(Output::Write { stream, bytes }),
        }
    }

    /// Takes an attempt off its shared stream, and cancels its watch. Returns whether it was on one.
    pub(super) fn release(&mut self, attempt: StreamId) -> bool {
        let Some(carrier) = self.shared.carriers.remove(&attempt) else {
            return false;
        };
        if let Some(stream) = self.shared.streams.get_mut(&carrier)
            && let Some(Some(watch_id)) = stream.attempts.remove(&attempt)
            && !stream.attempts.is_empty()
        {
            // A compacted watch needs this too. Otherwise the member answers no further progress request.
            stream.watches.remove(&(watch_id as u64));
            self.write(carrier, cancellation(watch_id));
        }
        self.close_if_unused(carrier);
        true
    }

    /// Closes a stream without attempts, unless it is ready for a session's next keep-alive.
    fn close_if_unused(&mut self, id: StreamId) {
        let Some(stream) = self.shared.streams.get(&id).filter(|it| it.attempts.is_empty()) else {
            return;
        };
        let is_ready = id == self.shared.for_keep_alives && stream.keep_alives.is_empty();
        if is_ready && !self.client.recipes.sessions.is_empty() {
            return;
        }
        self.abort(id);
        self.remove_stream(id);
    }

    /// Forgets a stream that has ended, and closes the one that checks it.
    fn remove_stream(&mut self, id: StreamId) {
        self.shared.streams.remove(&id);
        let check = self.shared.streams.iter().find(|(_, it)| it.checks == Some(id));
        if let Some((&check, _)) = check {
            self.close_if_unused(check);
        }
    }

    /// Closes the keep-alives' stream after the last session, and checks the streams of silent watches.
    pub(super) fn maintain_streams(&mut self) {
        if self.shared.for_keep_alives != 0 && self.client.recipes.sessions.is_empty() {
            self.close_if_unused(self.shared.for_keep_alives);
        }
        while let Some((attempt, is_wanted)) = self.client.quiet_watches.as_mut().and_then(Vec::pop) {
            let carrier = self.shared.carriers.get(&attempt).copied().unwrap_or(0);
            if self.shared.streams.get(&carrier).is_some_and(|stream| stream.is_member) {
                self.check_stream(carrier, is_wanted);
            } else if is_wanted {
                self.client.with_tracker(attempt, WatchTracker::check_by_read);
            } else {
                self.client.audit_if_due(attempt);
            }
        }
    }

    /// Asks a silent stream for its progress, and fails one that does not answer. Health checks do not cover it if a
    /// proxy has sent a `GOAWAY`, or routes each request.
    fn check_stream(&mut self, id: StreamId, is_wanted: bool) {
        let Some(stream) = self.shared.streams.get_mut(&id) else {
            return;
        };
        let (now, confirmed_at) = (self.client.now(), self.client.members.confirmed_at());
        if let Some(asked_at) = stream.asked_at {
            if stream.is_synced && confirmed_at >= Some(asked_at.saturating_add(OVERTAKEN_MS)) {
                self.abort(id);
                self.report_shared(id, Incoming::Lost("no response to a progress request".into()), now);
            }
            return;
        }
        if !is_wanted && now - stream.heard_at < self.client.config.health_interval_ms / 2 {
            return;
        }
        stream.asked_at = Some(now);
        let progress = encode_watch(WatchAction::Progress(WatchProgressRequest {}));
        if stream.is_ordered.is_none() {
            stream.is_ordered = Some(false);
            let head = stream.head.clone();
            let check = self.open_stream(head, Some(id));
            // Whether this is created or refused, its answer follows that of an unordered progress request.
            let request = WatchCreateRequest {
                key: b"health".into(),
                ..WatchCreateRequest::default()
            };
            self.write(check, [progress.clone(), creation(request, check)].concat());
        }
        self.write(id, progress);
    }

    /// Tells the client that a response is on its way. On a shared stream, it may be that of any attempt.
    pub(super) fn note_arrival(&mut self, id: StreamId, is_partial: bool, now: u64) {
        let Some(stream) = self.shared.streams.get_mut(&id) else {
            if is_partial {
                self.client.arriving(id, now);
            }
            return;
        };
        if is_partial {
            stream.asked_at = stream.asked_at.map(|_| now);
        }
        if (is_partial || !stream.creating.is_empty()) && now >= stream.next_arrival_at {
            stream.next_arrival_at = now.saturating_add(ARRIVAL_MS);
            for attempt in stream.attempts.keys() {
                self.client.arriving(*attempt, now);
            }
        }
    }

    pub(super) fn report_shared(&mut self, id: StreamId, incoming: Incoming, now: u64) {
        let Some(stream) = self.shared.streams.get_mut(&id) else {
            return;
        };
        match incoming {
            Incoming::Watch(response) => self.handle_watch_response(id, response, now),
            Incoming::Response(Response::LeaseKeepAlive(ref kept)) => {
                if let Some((attempt, sent_at)) = stream.keep_alives.remove(&kept.id) {
                    let is_late =
                        now.saturating_sub(sent_at) > self.client.members.with_round_trips(LATE_KEEP_ALIVE_MS, 1);
                    if is_late && id == self.shared.for_keep_alives {
                        self.shared.for_keep_alives = 0;
                    }
                    self.release(attempt);
                    self.client.received(attempt, incoming, now);
                }
            }
            failure => {
                let is_refusal = !stream.keep_alives.is_empty() && is_refusal(&failure);
                if is_refusal {
                    self.shared.apart_until = now.saturating_add(APART_MS);
                }
                if is_refusal && stream.keep_alives.len() > 1 {
                    return self.send_keep_alives_apart(id);
                }
                let attempts = core::mem::take(&mut stream.attempts);
                self.remove_stream(id);
                for attempt in attempts.into_keys() {
                    self.shared.carriers.remove(&attempt);
                    self.client.received(attempt, failure.clone(), now);
                }
            }
        }
    }

    /// Sends each keep-alive of a stream that etcd has ended again, so that it gets its own answer.
    fn send_keep_alives_apart(&mut self, id: StreamId) {
        let Some(stream) = self.shared.streams.remove(&id) else {
            return;
        };
        for (lease, (attempt, _)) in stream.keep_alives {
            if stream.attempts.contains_key(&attempt) {
                self.send_grpc(Attempt {
                    stream: attempt,
                    message: Message::Request(Request::LeaseKeepAlive(LeaseKeepAliveRequest { id: lease })),
                    ..stream.head.clone()
                });
            }
        }
    }

    fn handle_watch_response(&mut self, id: StreamId, response: WatchResponse, now: u64) {
        let Some(stream) = self.shared.streams.get_mut(&id) else {
            return;
        };
        if let Some(checked) = stream.checks {
            if let Some(checked) = self.shared.streams.get_mut(&checked) {
                checked.is_ordered = Some(response.created);
            }
            return self.close_if_unused(id);
        }
        let is_progress = response.watch_id == -1 && !response.created && !response.canceled;
        stream.heard_at = now;
        stream.is_synced = is_progress || (stream.is_synced && !response.created);
        if stream.asked_at.take().is_some() || is_progress {
            let is_trusted = is_progress && stream.is_ordered == Some(true);
            let revision = if is_trusted { response.header.revision } else { 0 };
            for &(attempt, created_at) in stream.watches.values() {
                // The creation of a watch can overtake a notification, which then says nothing about that watch.
                let revision = if revision > created_at { revision } else { 0 };
                self.client
                    .with_tracker(attempt, |tracker| tracker.confirm(revision, now));
            }
        }
        if response.created {
            self.handle_creation(id, response, now);
        } else if let Some(&(attempt, _)) = stream.watches.get(&(response.watch_id as u64)) {
            match stream.is_member {
                true => self.client.received(attempt, Incoming::Watch(response), now),
                false => self.client.received_from_proxy(attempt, response, now),
            }
        }
    }

    fn handle_creation(&mut self, id: StreamId, response: WatchResponse, now: u64) {
        let Some(stream) = self.shared.streams.get_mut(&id) else {
            return;
        };
        let watch_id = response.watch_id;
        // A proxy counts its IDs from 0, and so never reaches that of the attempt. Its refusals have no header.
        let position = stream.creating.iter().position(|(it, _)| *it as i64 == watch_id);
        stream.is_member |= position.is_some() || (response.canceled && response.header.cluster_id != 0);
        let Some((attempt, _)) = stream.creating.remove(position.unwrap_or(0)) else {
            return;
        };
        let mut bytes = stream.take_creations();
        match stream.attempts.get_mut(&attempt) {
            _ if response.canceled => {}
            Some(created) => {
                *created = Some(watch_id);
                stream
                    .watches
                    .insert(watch_id as u64, (attempt, response.header.revision));
            }
            None => bytes.extend(cancellation(watch_id)),
        }
        let is_proxy = !stream.is_member;
        self.write(id, bytes);
        self.client.received(attempt, Incoming::Watch(response), now);
        if is_proxy {
            self.client.note_proxy(attempt);
        }
    }
}

/// Returns whether etcd has refused one request of a stream, and not its token or the whole stream.
fn is_refusal(incoming: &Incoming) -> bool {
    matches!(incoming, Incoming::Status { code, message } if Error::from_grpc(*code, message).class() == ErrorClass::Final)
}

fn creation(mut request: WatchCreateRequest, attempt: StreamId) -> Vec<u8> {
    request.watch_id = attempt as i64;
    encode_watch(WatchAction::Create(request.to_proto()))
}

fn cancellation(watch_id: i64) -> Vec<u8> {
    encode_watch(WatchAction::Cancel(WatchCancelRequest { watch_id }))
}
