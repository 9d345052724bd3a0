//! The outputs of stores and clients. Their views point into the handle that returned them.

use core::ffi::c_char;
use std::ffi::CString;

use quorate::revision::client::{EndReason, Failure, Output as ClientOutput, RelistReason};
use quorate::revision::{Event, EventType, KeyValue, Output as StoreOutput};

use super::quorate_revision_key_value;
use crate::error::*;
use crate::text::c_text;

/// {@core revision::Event}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_revision_event {
    /// True if the key was deleted, also by the end of its lease; false if it was put.
    pub deleted: bool,
    pub kv: quorate_revision_key_value,
    /// {@core} Otherwise its `mod_revision` is 0.
    pub prev_kv: quorate_revision_key_value,
}

/// Watch events, and the C structs behind their view.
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

/// {@members revision::Output} The kind of a quorate_revision_store_output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_revision_store_output_kind {
    /// An output of a newer library that this header does not know. Ignore it.
    QUORATE_REVISION_STORE_UNLISTED = 0,
    /// Send a watch response on the stream `stream`.
    QUORATE_REVISION_NEWS = 1,
    /// {@core} `lease` is its ID.
    QUORATE_REVISION_LEASE_ENDED = 2,
}

use quorate_revision_store_output_kind::*;

/// {@members revision::WatchResponse} An action that a store asks the caller to perform. All fields except `kind` and
/// `lease` describe a watch response (QUORATE_REVISION_NEWS). Its views are valid until the store is polled again or
/// freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_revision_store_output {
    /// The action to perform.
    pub kind: quorate_revision_store_output_kind,
    /// For QUORATE_REVISION_LEASE_ENDED, the ID of the expired lease.
    pub lease: i64,
    /// The ID of the watch stream to send the response on.
    pub stream: u64,
    pub watch_id: i64,
    /// The store's revision. In a progress notification, which has no events, a nonzero revision means that all events
    /// up to it have been sent.
    pub revision: i64,
    pub compact_revision: i64,
    pub events: *const quorate_revision_event,
    /// The number of elements in `events`.
    pub event_count: usize,
    /// The whole response as one JSON line of a gateway watch stream, without a line break. NUL-terminated.
    pub json: *const c_char,
    pub created: bool,
    pub canceled: bool,
}

/// The storage behind the store output that was last polled.
#[derive(Default)]
pub(super) struct PolledStore {
    events: Events,
    json: CString,
}

impl PolledStore {
    /// Stores an output, replacing the previous one, and returns its view.
    pub(super) fn keep(&mut self, output: StoreOutput) -> quorate_revision_store_output {
        let empty = quorate_revision_store_output {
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
            StoreOutput::News { stream, response } => {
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
            StoreOutput::LeaseEnded { id } => quorate_revision_store_output {
                kind: QUORATE_REVISION_LEASE_ENDED,
                lease: id,
                ..empty
            },
            // The core's enum is non-exhaustive. This arm is not reached with the matching version of the core.
            _ => empty,
        }
    }
}

// ---- clients

/// {@members revision::client::Output} The kind of a quorate_revision_client_output. QUORATE_REVISION_CALL,
/// QUORATE_REVISION_WATCH, QUORATE_REVISION_REQUEST_PROGRESS and QUORATE_REVISION_END_WATCH are IO for the caller. They
/// and QUORATE_REVISION_FAILED are common to all recipes. The others are events of specific recipes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_revision_client_output_kind {
    /// An output of a newer library that this header does not know. Ignore it.
    QUORATE_REVISION_CLIENT_UNLISTED = 0,
    /// POST `body` to `path` on etcd's gateway, and pass the response body and `id` to quorate_revision_client_answer.
    QUORATE_REVISION_CALL = 1,
    /// Create a watch on a new stream, replacing the previous stream: POST `body` to `path`. Pass each response line to
    /// quorate_revision_client_watched, and call quorate_revision_client_watch_lost if the stream breaks.
    ///
    /// `message` is an HTTP header line, without its line break, to send with the request. Without it, a member that
    /// has lost its leader keeps the stream open and sends nothing.
    QUORATE_REVISION_WATCH = 2,
    /// {@core} If that is not possible, skip it: the watch is created again when no response arrives.
    QUORATE_REVISION_REQUEST_PROGRESS = 3,
    QUORATE_REVISION_END_WATCH = 4,
    /// {@core} `status` and `message` give the reason.
    QUORATE_REVISION_FAILED = 5,
    /// A session has obtained its lease, whose ID is `lease`.
    QUORATE_REVISION_STARTED = 6,
    /// A session has ended because the application closed it. Immediately stop all work that depends on its lease.
    QUORATE_REVISION_CLOSED = 7,
    /// A session has ended because the server reported that its lease no longer exists. Immediately stop all work that
    /// depends on the lease.
    QUORATE_REVISION_EXPIRED = 8,
    /// A session has ended because no keep-alive was acknowledged in time, so its lease may have expired. Immediately
    /// stop all work that depends on the lease.
    QUORATE_REVISION_UNSURE = 9,
    /// A lock has been acquired, or a worker has obtained its number, as of `revision`. `token` is the fencing token,
    /// which is greater than that of every earlier holder. The protected resource must reject lower tokens
    /// (quorate_revision_fence_admit, quorate_revision_client_guard). Without that check there is no mutual exclusion,
    /// because an earlier holder may not know yet that it lost the lock.
    QUORATE_REVISION_HELD = 10,
    /// A lock has been released, or a worker has released its number.
    QUORATE_REVISION_RELEASED = 11,
    /// The candidate has won its election, which it joined at `revision`. `token` is a fencing token, as for a lock,
    /// and `lease` is the leader's lease ID.
    QUORATE_REVISION_ELECTED = 12,
    /// The leader's new value has been stored, in `revision`.
    QUORATE_REVISION_PROCLAIMED = 13,
    QUORATE_REVISION_RESIGNED = 14,
    QUORATE_REVISION_NOT_LEADER = 15,
    /// An observer has seen a change of the leader or of its value. `kv` has the leader's key and value; its
    /// `mod_revision` is 0 if there is no leader.
    QUORATE_REVISION_LEADER = 16,
    /// The pending read of a transaction has completed, so repeat the read to get its result. From a watch cache, the
    /// refresh has completed.
    QUORATE_REVISION_ANSWERED = 17,
    /// A transaction has committed. `revision` is the revision of the commit, or the current revision if it wrote
    /// nothing.
    QUORATE_REVISION_COMMITTED = 18,
    /// A transaction conflicted with another write. Its writes were discarded; run it again from its first read.
    QUORATE_REVISION_CONFLICT = 19,
    /// The outcome of a transaction's commit is unknown. Check whether it was applied before running it again.
    QUORATE_REVISION_UNKNOWN = 20,
    /// A watch tracker is listing all its keys, because it has no revision to resume from. `message` is the reason:
    /// "start", "compacted", "behind" or "other_cluster".
    QUORATE_REVISION_RELISTING = 21,
    /// {@core} See `events` and `revision`.
    QUORATE_REVISION_CHANGED = 22,
    /// The watched keys had no further changes up to `revision`.
    QUORATE_REVISION_PROGRESS = 23,
    /// {@core} `revision` is the current revision of the new history.
    QUORATE_REVISION_RESTARTED = 24,
}

use quorate_revision_client_output_kind::*;

/// An action or an event from a client recipe. Fields that its kind does not use are 0 or NULL. Strings are
/// NUL-terminated. Its views are valid until the client is polled again or freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_revision_client_output {
    /// The kind of output, which determines the fields that are set.
    pub kind: quorate_revision_client_output_kind,
    /// For QUORATE_REVISION_FAILED, the reason, such as QUORATE_ERR_SESSION_EXPIRED, QUORATE_ERR_LOCKED,
    /// QUORATE_ERR_WATCH_ENDED or the error with which etcd rejected a request.
    pub status: quorate_status,
    /// For QUORATE_REVISION_CALL, the ID to pass to quorate_revision_client_answer.
    pub id: u64,
    /// For a call or a watch, the gateway path to POST to.
    pub path: *const c_char,
    /// For a call or a watch, the JSON request body.
    pub body: *const c_char,
    /// For QUORATE_REVISION_FAILED, the error message. For QUORATE_REVISION_WATCH, an HTTP header line. For
    /// QUORATE_REVISION_RELISTING, the reason.
    pub message: *const c_char,
    /// For QUORATE_REVISION_STARTED and QUORATE_REVISION_ELECTED, the lease ID.
    pub lease: i64,
    /// For QUORATE_REVISION_HELD and QUORATE_REVISION_ELECTED, the fencing token.
    pub token: i64,
    /// The store revision that the event refers to; see each kind.
    pub revision: i64,
    /// For QUORATE_REVISION_LEADER, the leader's key and value.
    pub kv: quorate_revision_key_value,
    /// For QUORATE_REVISION_CHANGED, the events, in order.
    pub events: *const quorate_revision_event,
    /// The number of elements in `events`.
    pub event_count: usize,
    /// For QUORATE_REVISION_CHANGED, whether the events are a diff computed from a listing.
    pub relisted: bool,
}

/// The storage behind the client output that was last polled.
#[derive(Default)]
pub(super) struct PolledClient {
    events: Events,
    texts: [CString; 2],
    leader: KeyValue,
}

impl PolledClient {
    /// Stores an output, replacing the previous one, and returns its view.
    pub(super) fn keep(&mut self, output: ClientOutput) -> quorate_revision_client_output {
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
            ClientOutput::Call(call) => {
                self.texts = [call.path().to_owned(), call.body()].map(c_text);
                out.id = call.id;
                [out.path, out.body] = self.texts.each_ref().map(|text| text.as_ptr());
                QUORATE_REVISION_CALL
            }
            ClientOutput::Watch(request) => {
                out.body = self.keep_text(request.to_json());
                out.path = c"/v3/watch".as_ptr();
                out.message = c"Grpc-Metadata-hasleader: true".as_ptr();
                QUORATE_REVISION_WATCH
            }
            ClientOutput::RequestProgress => QUORATE_REVISION_REQUEST_PROGRESS,
            ClientOutput::EndWatch => QUORATE_REVISION_END_WATCH,
            ClientOutput::Failed(failure) => {
                out.status = quorate_status::of_code(Failure::code(&failure));
                out.message = self.keep_text(failure.to_string());
                QUORATE_REVISION_FAILED
            }
            ClientOutput::Started { lease } => {
                out.lease = lease;
                QUORATE_REVISION_STARTED
            }
            ClientOutput::Ended { reason } => match reason {
                EndReason::Closed => QUORATE_REVISION_CLOSED,
                EndReason::Expired => QUORATE_REVISION_EXPIRED,
                EndReason::Unsure => QUORATE_REVISION_UNSURE,
                _ => QUORATE_REVISION_UNSURE,
            },
            ClientOutput::Held { token, revision } => {
                (out.token, out.revision) = (token, revision);
                QUORATE_REVISION_HELD
            }
            ClientOutput::Released => QUORATE_REVISION_RELEASED,
            ClientOutput::Elected { leader, revision } => {
                (out.token, out.lease, out.revision) = (leader.rev, leader.lease, revision);
                QUORATE_REVISION_ELECTED
            }
            ClientOutput::Proclaimed { revision } => {
                out.revision = revision;
                QUORATE_REVISION_PROCLAIMED
            }
            ClientOutput::Resigned => QUORATE_REVISION_RESIGNED,
            ClientOutput::NotLeader => QUORATE_REVISION_NOT_LEADER,
            ClientOutput::Leader { kv } => {
                if let Some(kv) = kv {
                    self.leader = kv;
                    out.kv = quorate_revision_key_value::of(&self.leader);
                }
                QUORATE_REVISION_LEADER
            }
            ClientOutput::Answered => QUORATE_REVISION_ANSWERED,
            ClientOutput::Committed { revision } => {
                out.revision = revision;
                QUORATE_REVISION_COMMITTED
            }
            ClientOutput::Conflict => QUORATE_REVISION_CONFLICT,
            ClientOutput::Unknown => QUORATE_REVISION_UNKNOWN,
            ClientOutput::Relisting { reason } => {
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
            ClientOutput::Changed {
                revision,
                events,
                relisted,
            } => {
                (out.revision, out.relisted) = (revision, relisted);
                (out.events, out.event_count) = self.events.keep(events);
                QUORATE_REVISION_CHANGED
            }
            ClientOutput::Progress { revision } => {
                out.revision = revision;
                QUORATE_REVISION_PROGRESS
            }
            ClientOutput::Restarted { to, .. } => {
                out.revision = to;
                QUORATE_REVISION_RESTARTED
            }
            // The core's enum is non-exhaustive. This arm is not reached with the matching version of the core.
            _ => QUORATE_REVISION_CLIENT_UNLISTED,
        };
        out
    }

    fn keep_text(&mut self, text: String) -> *const c_char {
        self.texts[0] = c_text(text);
        self.texts[0].as_ptr()
    }
}
