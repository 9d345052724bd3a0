//! What stores and clients say: structs whose views stand in their handles.

use core::ffi::c_char;
use std::ffi::CString;

use quorate::revision::client::{EndReason, Failure, Output as Said, RelistReason};
use quorate::revision::{Event, EventType, KeyValue, Output as TraceJson};

use super::quorate_revision_key_value;
use crate::error::*;
use crate::text::c_text;

/// A change.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_revision_event {
    /// Whether the key was deleted, or its lease ended; else it was put.
    pub deleted: bool,
    /// The key as it is now; of a deleted one only its name and the revision.
    pub kv: quorate_revision_key_value,
    /// What it was before, if that was asked for and is known; its `mod_revision` is 0 if not.
    pub prev_kv: quorate_revision_key_value,
}

/// Events, and views of them.
#[derive(Default)]
struct Events {
    events: Vec<Event>,
    views: Vec<quorate_revision_event>,
}

impl Events {
    fn keep(&mut self, events: Vec<Event>) -> (*const quorate_revision_event, usize) {
        self.events = events;
        let view = |event: &Event| quorate_revision_event {
            deleted: event.kind == EventType::Delete,
            kv: quorate_revision_key_value::of(&event.kv),
            prev_kv: event
                .prev_kv
                .as_ref()
                .map_or_else(quorate_revision_key_value::none, quorate_revision_key_value::of),
        };
        self.views = self.events.iter().map(view).collect();
        (self.views.as_ptr(), self.views.len())
    }
}

// ---- stores

/// What a store says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_revision_store_output_kind {
    /// What a newer core says and this header does not know.
    QUORATE_REVISION_STORE_UNLISTED = 0,
    /// Send this over a stream of watches.
    QUORATE_REVISION_NEWS = 1,
    /// The time of `lease` is over. Have it revoked: by the group, if the store is one of several. Comes again if it is not.
    QUORATE_REVISION_LEASE_ENDED = 2,
}

use quorate_revision_store_output_kind::*;

/// What the caller must do. Its views are valid until the next poll of the store, or until it is freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_revision_store_output {
    /// What it is. All that follows but `lease` is of news.
    pub kind: quorate_revision_store_output_kind,
    /// QUORATE_REVISION_LEASE_ENDED: which.
    pub lease: i64,
    /// Over which stream.
    pub stream: u64,
    /// Of which watch; -1 for all of the stream.
    pub watch_id: i64,
    /// The store's revision. If there are no events, and it is not 0, all up to there were told.
    pub revision: i64,
    /// Not 0 if the watch ended because what it wanted is forgotten: up to there.
    pub compact_revision: i64,
    /// What changed, in order.
    pub events: *const quorate_revision_event,
    /// How many.
    pub event_count: usize,
    /// The same as a line of the stream that etcd's gateway has, without an end of line. Ended by NUL.
    pub json: *const c_char,
    /// The watch was made.
    pub created: bool,
    /// The watch has ended.
    pub canceled: bool,
}

/// The output of a store that was polled last.
#[derive(Default)]
pub(super) struct PolledStore {
    events: Events,
    json: CString,
}

impl PolledStore {
    /// Keeps an output, in place of the one before.
    pub(super) fn keep(&mut self, output: TraceJson) -> quorate_revision_store_output {
        let nothing = quorate_revision_store_output {
            kind: QUORATE_REVISION_STORE_UNLISTED,
            lease: 0,
            stream: 0,
            watch_id: 0,
            revision: 0,
            compact_revision: 0,
            events: core::ptr::null(),
            event_count: 0,
            json: core::ptr::null(),
            created: false,
            canceled: false,
        };
        match output {
            TraceJson::News { stream, response } => {
                self.json = c_text(response.to_json());
                let (events, event_count) = self.events.keep(response.events);
                quorate_revision_store_output {
                    kind: QUORATE_REVISION_NEWS,
                    lease: 0,
                    stream,
                    watch_id: response.watch_id,
                    revision: response.header.revision,
                    compact_revision: response.compact_revision,
                    events,
                    event_count,
                    json: self.json.as_ptr(),
                    created: response.created,
                    canceled: response.canceled,
                }
            }
            TraceJson::LeaseEnded { id } => quorate_revision_store_output {
                kind: QUORATE_REVISION_LEASE_ENDED,
                lease: id,
                ..nothing
            },
            // The core's enum may grow; the binding is built with the core it was written for.
            _ => nothing,
        }
    }
}

// ---- clients

/// What a client wants done, or says. The first five are for the driver, and alike for all; of the others each client says its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_revision_client_output_kind {
    /// What a newer core says and this header does not know.
    QUORATE_REVISION_CLIENT_UNLISTED = 0,
    /// Send `body` to etcd's gateway by POST at `path`, and hand over the body of the answer with quorate_revision_client_answer and `id`.
    QUORATE_REVISION_CALL = 1,
    /// Make a watch on a new stream, in place of the last one: send `body` by POST at `path`, and hand over each line that comes with
    /// quorate_revision_client_watched; or call quorate_revision_client_watch_lost. `message` is a line of the HTTP header, without its end, that belongs to
    /// it: else a server that has lost its leader says nothing, and keeps the stream open.
    QUORATE_REVISION_WATCH = 2,
    /// Ask on that stream how far the watch is. Where one cannot, leave it: the watch is made anew when no answer comes.
    QUORATE_REVISION_REQUEST_PROGRESS = 3,
    /// Close that stream.
    QUORATE_REVISION_END_WATCH = 4,
    /// The client gave up: `status` and `message` say why. It holds nothing, waits for nothing, and may be begun again.
    QUORATE_REVISION_FAILED = 5,
    /// The `lease` of a session is there.
    QUORATE_REVISION_STARTED = 6,
    /// A session was closed. Nothing that rests on the lease holds any more, as in the next two.
    QUORATE_REVISION_CLOSED = 7,
    /// A session is over: the server has no such lease any more. Stop at once.
    QUORATE_REVISION_EXPIRED = 8,
    /// A session is over: it was not heard in time that the lease lives on. Stop at once.
    QUORATE_REVISION_UNSURE = 9,
    /// A lock is held. `token` is greater than that of everybody who held it before: what the lock protects must refuse a lesser one. Without that a
    /// lock excludes nobody, for who held it may not know yet that it lost it.
    QUORATE_REVISION_HELD = 10,
    /// A lock is given back.
    QUORATE_REVISION_RELEASED = 11,
    /// An election is won; `token` is as that of a lock.
    QUORATE_REVISION_ELECTED = 12,
    /// The new value of a leader is there, since `revision`.
    QUORATE_REVISION_PROCLAIMED = 13,
    /// It is no leader and no candidate any more, because it wanted so.
    QUORATE_REVISION_RESIGNED = 14,
    /// It does not lead: it wanted to say something, and somebody else does.
    QUORATE_REVISION_NOT_LEADER = 15,
    /// An observer sees that somebody leads, or says something else: `kv`. Nobody leads if its `mod_revision` is 0.
    QUORATE_REVISION_LEADER = 16,
    /// What a transaction read last is known now: read it again.
    QUORATE_REVISION_ANSWERED = 17,
    /// A transaction is done, in `revision` if it wrote something.
    QUORATE_REVISION_COMMITTED = 18,
    /// What a transaction read has changed: run it again from its first read. Its writes are forgotten.
    QUORATE_REVISION_CONFLICT = 19,
    /// The commit of a transaction has no answer: it may be done, and may not. Look before it is run again.
    QUORATE_REVISION_UNKNOWN = 20,
    /// A tracker asks what there is, instead of going on: `message` says why ("start", "compacted", "behind", "other_cluster").
    QUORATE_REVISION_RELISTING = 21,
    /// All that changed in one revision: `events`. If `relisted`, all that changed since the last one: then several changes of a key are one.
    QUORATE_REVISION_CHANGED = 22,
    /// Nothing else happened up to `revision`.
    QUORATE_REVISION_PROGRESS = 23,
    /// Revisions begin anew at `revision`: the store was restored, or is another. The next changes are the difference.
    QUORATE_REVISION_RESTARTED = 24,
}

use quorate_revision_client_output_kind::*;

/// What the caller must do, or may want to know. What its kind does not name is 0 or NULL. Its views are valid until the next poll of the client, or until
/// it is freed. Texts are ended by NUL.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_revision_client_output {
    /// What it is.
    pub kind: quorate_revision_client_output_kind,
    /// Why the client gave up: QUORATE_ERR_SESSION_EXPIRED, QUORATE_ERR_LOCKED, QUORATE_ERR_WATCH_ENDED, or what etcd refused.
    pub status: quorate_status,
    /// What to answer a call with.
    pub id: u64,
    /// Where the gateway takes a call or a watch.
    pub path: *const c_char,
    /// The JSON of a call or a watch.
    pub body: *const c_char,
    /// Words for people; of a watch a line of the header.
    pub message: *const c_char,
    /// The number of a lease.
    pub lease: i64,
    /// The token of a lock, or of a leader.
    pub token: i64,
    /// A revision of the store.
    pub revision: i64,
    /// A leader's key.
    pub kv: quorate_revision_key_value,
    /// What changed, in order.
    pub events: *const quorate_revision_event,
    /// How many.
    pub event_count: usize,
    /// Whether the events are a difference between then and now.
    pub relisted: bool,
}

/// The output of a client that was polled last.
#[derive(Default)]
pub(super) struct PolledClient {
    events: Events,
    texts: [CString; 2],
    leader: KeyValue,
}

impl PolledClient {
    /// Keeps an output, in place of the one before.
    pub(super) fn keep(&mut self, output: Said) -> quorate_revision_client_output {
        let mut out = quorate_revision_client_output {
            kind: QUORATE_REVISION_CLIENT_UNLISTED,
            status: QUORATE_OK,
            id: 0,
            path: core::ptr::null(),
            body: core::ptr::null(),
            message: core::ptr::null(),
            lease: 0,
            token: 0,
            revision: 0,
            kv: quorate_revision_key_value::none(),
            events: core::ptr::null(),
            event_count: 0,
            relisted: false,
        };
        out.kind = match output {
            Said::Call(call) => {
                self.texts = [call.path().to_owned(), call.body()].map(c_text);
                out.id = call.id;
                [out.path, out.body] = self.texts.each_ref().map(|text| text.as_ptr());
                QUORATE_REVISION_CALL
            }
            Said::Watch(request) => {
                out.body = self.keep_text(request.to_json());
                out.path = c"/v3/watch".as_ptr();
                out.message = c"Grpc-Metadata-hasleader: true".as_ptr();
                QUORATE_REVISION_WATCH
            }
            Said::RequestProgress => QUORATE_REVISION_REQUEST_PROGRESS,
            Said::EndWatch => QUORATE_REVISION_END_WATCH,
            Said::Failed(failure) => {
                out.status = quorate_status::of_code(Failure::code(&failure));
                out.message = self.keep_text(failure.to_string());
                QUORATE_REVISION_FAILED
            }
            Said::Started { lease } => {
                out.lease = lease;
                QUORATE_REVISION_STARTED
            }
            Said::Ended { reason } => match reason {
                EndReason::Closed => QUORATE_REVISION_CLOSED,
                EndReason::Expired => QUORATE_REVISION_EXPIRED,
                EndReason::Unsure => QUORATE_REVISION_UNSURE,
                _ => QUORATE_REVISION_UNSURE,
            },
            Said::Held { token, revision } => {
                (out.token, out.revision) = (token, revision);
                QUORATE_REVISION_HELD
            }
            Said::Released => QUORATE_REVISION_RELEASED,
            Said::Elected { leader, revision } => {
                (out.token, out.lease, out.revision) = (leader.rev, leader.lease, revision);
                QUORATE_REVISION_ELECTED
            }
            Said::Proclaimed { revision } => {
                out.revision = revision;
                QUORATE_REVISION_PROCLAIMED
            }
            Said::Resigned => QUORATE_REVISION_RESIGNED,
            Said::NotLeader => QUORATE_REVISION_NOT_LEADER,
            Said::Leader { kv } => {
                if let Some(kv) = kv {
                    self.leader = kv;
                    out.kv = quorate_revision_key_value::of(&self.leader);
                }
                QUORATE_REVISION_LEADER
            }
            Said::Answered => QUORATE_REVISION_ANSWERED,
            Said::Committed { revision } => {
                out.revision = revision;
                QUORATE_REVISION_COMMITTED
            }
            Said::Conflict => QUORATE_REVISION_CONFLICT,
            Said::Unknown => QUORATE_REVISION_UNKNOWN,
            Said::Relisting { reason } => {
                out.message = match reason {
                    RelistReason::Start => c"start",
                    RelistReason::Compacted => c"compacted",
                    RelistReason::Behind => c"behind",
                    RelistReason::OtherCluster => c"other_cluster",
                    _ => c"other_cluster",
                }
                .as_ptr();
                QUORATE_REVISION_RELISTING
            }
            Said::Changed {
                revision,
                events,
                relisted,
            } => {
                (out.revision, out.relisted) = (revision, relisted);
                (out.events, out.event_count) = self.events.keep(events);
                QUORATE_REVISION_CHANGED
            }
            Said::Progress { revision } => {
                out.revision = revision;
                QUORATE_REVISION_PROGRESS
            }
            Said::Restarted { to, .. } => {
                out.revision = to;
                QUORATE_REVISION_RESTARTED
            }
            // The core's enum may grow; the binding is built with the core it was written for.
            _ => QUORATE_REVISION_CLIENT_UNLISTED,
        };
        out
    }

    fn keep_text(&mut self, text: String) -> *const c_char {
        self.texts[0] = c_text(text);
        self.texts[0].as_ptr()
    }
}
