//! The messages between etcd clients and members. Each call and each watch has its own stream.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use quorate::revision::{
    Ask, Error, Event, EventType, Reply, Request, RequestOp, Response, WatchCreateRequest, WatchResponse,
};

use super::text;
use crate::base::message_kind::MessageKind;

/// The names of the etcd message kinds, which are numbered from 96.
const NAMES: [&str; 7] = ["Call", "Answer", "Refusal", "Watch", "Progress", "News", "End"];

const FIRST: u8 = 96;

pub(crate) fn name(kind: MessageKind) -> Option<&'static str> {
    NAMES.get(usize::from(kind.0.checked_sub(FIRST)?)).copied()
}

#[derive(Clone, Debug)]
pub(crate) struct Payload {
    /// The stream's number, unique in the world.
    pub(crate) stream: u64,
    pub(crate) body: Body,
}

#[derive(Clone, Debug)]
pub(crate) enum Body {
    /// A client's request.
    Call(Request),
    /// The store's response or error.
    Response(Result<Response, Error>),
    /// The member rejected the request without executing it. `lead` is the leader, or 0.
    Refusal { lead: u64 },
    /// A request to create a watch.
    Watch {
        request: WatchCreateRequest,
        /// Whether the stream's metadata contains `hasleader`.
        hasleader: bool,
    },
    /// A request for a progress notification.
    Progress,
    /// A guest's request to cancel a watch, or to pause or resume its stream.
    Control(Ask),
    /// A watch response: events or a progress notification.
    WatchResponse(WatchResponse),
    /// The stream was closed by either side, or reset by the host if the peer is down.
    End,
}

impl Body {
    pub(crate) fn from_ask(ask: Ask, hasleader: bool) -> Self {
        match ask {
            Ask::Call(request) => Self::Call(request),
            Ask::Watch(request) => Self::Watch { request, hasleader },
            Ask::Progress => Self::Progress,
            Ask::Cancel(_) | Ask::Pause | Ask::Resume => Self::Control(ask),
            _ => Self::End,
        }
    }

    pub(crate) fn into_reply(self) -> Reply {
        match self {
            Self::Response(answer) => Reply::Answer(answer),
            Self::WatchResponse(response) => Reply::News(response),
            Self::Refusal { .. } => Reply::Unreachable,
            _ => Reply::Lost,
        }
    }
}

impl Payload {
    pub(crate) fn kind(&self) -> MessageKind {
        MessageKind(
            FIRST
                + match self.body {
                    Body::Call(_) => 0,
                    Body::Response(_) => 1,
                    Body::Refusal { .. } => 2,
                    Body::Watch { .. } | Body::Control(_) => 3,
                    Body::Progress => 4,
                    Body::WatchResponse(_) => 5,
                    Body::End => 6,
                },
        )
    }

    /// Returns the reset that a host sends back if the recipient is down.
    pub(crate) fn reset(&self) -> Option<Self> {
        let stream = self.stream;
        (!matches!(self.body, Body::End)).then_some(Self {
            stream,
            body: Body::End,
        })
    }
}

impl fmt::Display for Payload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.body {
            Body::Call(request) => f.write_str(&describe(request)),
            Body::Response(Ok(response)) => f.write_str(&answer(response)),
            Body::Response(Err(error)) => f.write_str(error.code()),
            Body::Refusal { lead: 0 } => f.write_str("nobody leads"),
            Body::Refusal { lead } => write!(f, "ask {lead}"),
            Body::Watch { request, .. } => write!(f, "watch {} from {}", text(&request.key), request.start_revision),
            Body::Progress => f.write_str("how far?"),
            Body::Control(Ask::Cancel(id)) => write!(f, "cancel watch {id}"),
            Body::Control(Ask::Pause) => f.write_str("pause"),
            Body::Control(_) => f.write_str("resume"),
            Body::WatchResponse(response) if response.canceled => {
                write!(f, "ended, compacted {}", response.compact_revision)
            }
            Body::WatchResponse(response) if response.events.is_empty() => {
                write!(f, "all up to {}", response.header.revision)
            }
            Body::WatchResponse(response) => f.write_str(&changes(&response.events)),
            Body::End => f.write_str("end"),
        }
    }
}

/// Returns a short description of a request.
pub(super) fn describe(request: &Request) -> String {
    match request {
        Request::Range(request) => format!("get {}", text(&request.key)),
        Request::Put(request) => put(&request.key, &request.value),
        Request::DeleteRange(request) => format!("delete {}", text(&request.key)),
        Request::Txn(request) => {
            let ops: Vec<String> = request.success.iter().map(operation).collect();
            let condition = if request.compare.is_empty() { "" } else { "if so: " };
            format!("{condition}{}", ops.join(", "))
        }
        Request::Compact(request) => format!("compact {}", request.revision),
        Request::LeaseGrant(request) => format!("grant lease {} {}s", request.id, request.ttl),
        Request::LeaseRevoke(request) => format!("revoke lease {}", request.id),
        Request::LeaseKeepAlive(request) => format!("keep lease {}", request.id),
        _ => "ask".to_string(),
    }
}

fn put(key: &[u8], value: &[u8]) -> String {
    format!("put {}={}", text(key), text(value))
}

fn operation(op: &RequestOp) -> String {
    match op {
        RequestOp::Range(request) => format!("get {}", text(&request.key)),
        RequestOp::Put(request) => put(&request.key, &request.value),
        RequestOp::DeleteRange(request) => format!("delete {}", text(&request.key)),
        RequestOp::Txn(_) | RequestOp::Nothing => "txn".to_string(),
    }
}

fn answer(response: &Response) -> String {
    match response {
        Response::Range(response) => match response.kvs.first() {
            Some(kv) => format!("{}={}", text(&kv.key), text(&kv.value)),
            None => "nothing".to_string(),
        },
        Response::Put(response) => format!("revision {}", response.header.revision),
        Response::Txn(response) if !response.succeeded => "not so".to_string(),
        Response::Txn(response) => format!("revision {}", response.header.revision),
        Response::LeaseKeepAlive(response) => format!("lease {} {}s", response.id, response.ttl),
        _ => "ok".to_string(),
    }
}

/// Describes events, grouped by revision: `7: a=1 -b`.
pub(super) fn changes(events: &[Event]) -> String {
    let mut words = String::new();
    let mut last = 0;
    for event in events {
        if event.kv.mod_revision != last {
            last = event.kv.mod_revision;
            words += &format!("{}{last}:", if words.is_empty() { "" } else { " " });
        }
        let key = text(&event.kv.key);
        words += &match event.kind {
            EventType::Put => format!(" {key}={}", text(&event.kv.value)),
            EventType::Delete => format!(" -{key}"),
        };
    }
    words
}
