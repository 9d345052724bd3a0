//! A [`ClusterClient`] that speaks the JSON gateway or gRPC. The driver supplies the HTTP client.

#[cfg(feature = "grpc")]
mod grpc;
#[cfg(feature = "grpc")]
mod streams;

use alloc::collections::{BTreeMap, VecDeque};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::{Attempt, ClusterClient, Incoming, Message, Output, Secret};
use crate::etcd::api::StreamId;
use crate::etcd::api::document::Json;
use crate::etcd::wire::fields::Fields;
use crate::etcd::wire::limits::{LONG_RESPONSE, MAX_RESPONSE};
use crate::etcd::wire::text::{Envelope, WATCH};
use crate::secrets::debug_only;
#[cfg(feature = "grpc")]
use grpc::Call;
#[cfg(feature = "grpc")]
pub(super) use grpc::has_grpc_method;

/// The number of characters of a foreign response that an error quotes.
const MAX_QUOTED: usize = 200;
/// A browser opens six HTTP/1 connections to a server. The last is needed for all other requests.
const MAX_BROWSER_WATCHES: usize = 5;
/// Parts of the names that OpenSSL, Node and rustls have for a handshake that cannot succeed.
const TLS_REJECTIONS: [&str; 9] = [
    "CERT",
    "UNKNOWNCA",
    "UNABLETOVERIFY",
    "INVALIDPURPOSE",
    "HANDSHAKEFAILURE",
    "PROTOCOLVERSION",
    "PEERINCOMPATIBLE",
    "WRONGVERSIONNUMBER",
    "INVALIDCONTENTTYPE",
];

/// A [`ClusterClient`] whose streams are HTTP requests: gRPC calls, or requests to etcd's JSON gateway.
///
/// Start operations through [`client_mut`](Self::client_mut), but take outputs from this type's [`poll`](Self::poll).
/// For each [`HttpRequest`], pass the response to [`received`](Self::received) as it arrives, and then call
/// [`ended`](Self::ended). If the exchange fails at any point, call [`failed`](Self::failed).
///
/// A client from [`with_pools`](ClusterClient::with_pools) can also speak gRPC. Send those requests over HTTP/2, and
/// call `trailers` instead of `ended` if a response has a gRPC status. Raw calls keep the gateway's paths and JSON.
#[derive(Clone)]
pub struct HttpClient {
    client: ClusterClient,
    is_browser: bool,
    exchanges: BTreeMap<StreamId, Exchange>,
    /// The gRPC calls in flight.
    #[cfg(feature = "grpc")]
    calls: BTreeMap<StreamId, Call>,
    #[cfg(feature = "grpc")]
    shared: streams::Shared,
    /// The outputs that precede the client's next.
    outputs: VecDeque<Output<HttpRequest>>,
}

/// An HTTP `POST` request for the driver to send, exactly once and without following redirects.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct HttpRequest {
    /// The ID of the exchange.
    pub stream: StreamId,
    /// The member's index in the list of endpoints.
    pub member: u32,
    /// The pool of connections to send it on. Requests of different pools never share a connection.
    pub pool: u32,
    /// The pool's generation. When it changes, open new connections, and close the old ones once they are unused. Try a
    /// name's addresses from this index on, modulo their number.
    pub generation: u32,
    /// Whether to send it as gRPC, over HTTP/2.
    pub is_grpc: bool,
    /// Whether this is a health check or a keep-alive. These must never wait behind other requests, so give them
    /// connections of their own, or follow `pool`.
    pub is_urgent: bool,
    /// Whether the response is an endless stream. Pass any response on as it arrives, so that a slow one is not
    /// repeated.
    pub is_watch: bool,
    /// Whether to leave the request open after `body`, for [`Output::Write`]. The watches of a connection
    /// share one such gRPC stream, and its keep-alives another.
    pub stays_open: bool,
    /// The path, to append to the member's URL.
    pub path: String,
    /// The names and values of the header fields.
    pub headers: Vec<(&'static str, String)>,
    /// The body: JSON, or a gRPC message with its length prefix.
    pub body: Vec<u8>,
}

/// The stage at which an HTTP exchange failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum HttpFailure {
    /// No connection was established, so no byte of the request was sent.
    NotSent,
    /// One side rejected the other's certificate or protocol in the TLS handshake.
    Rejected,
    /// Any other failure, or one whose stage is unknown. The member may have received the request.
    Lost,
    /// Nothing was sent, because this process may open no further file.
    Exhausted,
}

impl HttpFailure {
    /// Classifies a failure by its name in the driver's runtime, in any spelling: that of an `errno`, of a TLS alert or
    /// error, or `GOAWAY` for an HTTP/2 stream that lies above the last one of that frame.
    /// `was_connected` is false only if the connection was surely never established.
    pub fn classify(name: &str, was_connected: bool) -> Self {
        let mut name = name.to_ascii_uppercase();
        name.retain(|letter| letter.is_ascii_alphabetic());
        match &*name {
            "EMFILE" | "ENFILE" => Self::Exhausted,
            // In TLS 1.3, the server's verdict on a client certificate arrives on the first read.
            name if TLS_REJECTIONS.iter().any(|part| name.contains(part)) => Self::Rejected,
            // RFC 9113, section 8.7: the server has not processed the request. `REFUSED_STREAM` should mean the same,
            // but HAProxy also sends it when it gives up a request that it has forwarded (`h2_do_shutr`).
            name if name == "GOAWAY" || !was_connected => Self::NotSent,
            _ => Self::Lost,
        }
    }
}

#[derive(Clone, Debug)]
struct Exchange {
    message: Message,
    status: u16,
    /// The body so far; for a watch, its incomplete last line.
    body: Vec<u8>,
}

impl HttpClient {
    /// Wraps a client.
    pub fn new(mut client: ClusterClient) -> Self {
        client.quiet_watches.get_or_insert_default();
        Self {
            client,
            is_browser: false,
            exchanges: BTreeMap::new(),
            #[cfg(feature = "grpc")]
            calls: BTreeMap::new(),
            #[cfg(feature = "grpc")]
            shared: streams::Shared::default(),
            outputs: VecDeque::new(),
        }
    }

    /// Wraps a client for a web page. Its requests omit the header `Grpc-Metadata-hasleader`, which etcd does not allow
    /// from other origins. Health checks still find a member that has no leader.
    ///
    /// A browser may send a request twice by itself. So a failed comparison, or a deletion that finds no key, has an
    /// unknown outcome if the store has changed meanwhile.
    pub fn for_browser(mut client: ClusterClient) -> Self {
        client.may_repeat = true;
        Self {
            is_browser: true,
            ..Self::new(client)
        }
    }

    /// Returns the wrapped client.
    pub fn client(&self) -> &ClusterClient {
        &self.client
    }

    /// Returns the wrapped client, to start and cancel operations and to run its timers.
    pub fn client_mut(&mut self) -> &mut ClusterClient {
        &mut self.client
    }

    /// Handles a piece of a response's body, split at any point. `status` is the response's HTTP status, and `now` is
    /// in milliseconds.
    pub fn received(&mut self, stream: StreamId, status: u16, bytes: &[u8], now: u64) {
        if status == 200 {
            self.client.arriving(stream, now);
            #[cfg(feature = "grpc")]
            self.received_messages(stream, bytes, now);
        }
        let Some(exchange) = self.exchanges.get_mut(&stream) else {
            return;
        };
        exchange.status = status;
        if bytes.len() > MAX_RESPONSE - exchange.body.len() {
            self.abort(stream);
            return self.report(stream, Incoming::Invalid(LONG_RESPONSE.into()), now);
        }
        if !matches!(exchange.message, Message::Watch(_)) || status != 200 {
            return exchange.body.extend_from_slice(bytes);
        }
        for piece in bytes.split_inclusive(|byte| *byte == b'\n') {
            exchange.body.extend_from_slice(piece);
            if !piece.ends_with(b"\n") || exchange.body.trim_ascii().is_empty() {
                continue;
            }
            let incoming = exchange.decode();
            let is_last = !matches!(incoming, Incoming::Watch(_));
            self.client.received(stream, incoming, now);
            if is_last {
                return self.abort(stream);
            }
        }
        if !exchange.body.is_empty() {
            self.client.arriving(stream, now);
        }
    }

    /// Call this when a response is complete. `status` is its HTTP status, and `now` is in milliseconds.
    pub fn ended(&mut self, stream: StreamId, status: u16, now: u64) {
        #[cfg(feature = "grpc")]
        if self.calls.remove(&stream).is_some() {
            let cause = format!("unexpected response with HTTP status {status} and no gRPC status");
            return self.report(stream, foreign(status, cause), now);
        }
        let Some(mut exchange) = self.exchanges.remove(&stream) else {
            return;
        };
        exchange.status = status;
        if !exchange.body.is_empty() || status != 200 {
            self.client.received(stream, exchange.decode(), now);
        }
        // The client ignores this unless the stream is a watch, or the response was empty.
        let cause = "the member ended the response early".into();
        self.client.received(stream, Incoming::Lost(cause), now);
    }

    /// Call this when an exchange fails. `cause` appears in error messages, and `now` is in milliseconds.
    pub fn failed(&mut self, stream: StreamId, failure: HttpFailure, cause: &str, now: u64) {
        self.forget(stream);
        let incoming = match failure {
            HttpFailure::NotSent => Incoming::NotSent(cause.into()),
            HttpFailure::Rejected => Incoming::Rejected(cause.into()),
            HttpFailure::Lost => Incoming::Lost(cause.into()),
            HttpFailure::Exhausted => Incoming::Exhausted(cause.into()),
        };
        self.report(stream, incoming, now);
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output<HttpRequest>> {
        loop {
            #[cfg(feature = "grpc")]
            self.maintain_streams();
            if let Some(output) = self.outputs.pop_front() {
                return Some(output);
            }
            match self.client.poll()? {
                #[cfg(feature = "grpc")]
                Output::Send(attempt) if attempt.is_grpc => self.send_grpc(attempt),
                Output::Send(attempt) if self.exceeds_browser(&attempt) => {
                    let cause = "a browser has room for only five watches of an http:// server";
                    self.failed(attempt.stream, HttpFailure::Exhausted, cause, self.client.now());
                }
                Output::Send(attempt) => return Some(Output::Send(self.encode(attempt))),
                #[cfg(feature = "grpc")]
                Output::Abort { stream } if self.release(stream) => {}
                Output::Abort { stream } => self.abort(stream),
                Output::Write { stream, bytes } => return Some(Output::Write { stream, bytes }),
                Output::Done { id, result } => return Some(Output::Done { id, result }),
                Output::Ready { id } => return Some(Output::Ready { id }),
                Output::Closed => return Some(Output::Closed),
            }
        }
    }

    /// With `https`, a browser may speak HTTP/2, which has no such limit.
    fn exceeds_browser(&self, attempt: &Attempt) -> bool {
        let is_watch = |message: &Message| matches!(message, Message::Watch(_));
        self.is_browser
            && is_watch(&attempt.message)
            && self.client.config().endpoints[attempt.member as usize].starts_with("http://")
            && self.exchanges.values().filter(|it| is_watch(&it.message)).count() >= MAX_BROWSER_WATCHES
    }

    /// Passes on what a stream has received.
    fn report(&mut self, stream: StreamId, incoming: Incoming, now: u64) {
        #[cfg(feature = "grpc")]
        if self.shared.has(stream) {
            return self.report_shared(stream, incoming, now);
        }
        self.client.received(stream, incoming, now);
    }

    fn abort(&mut self, stream: StreamId) {
        self.forget(stream);
        self.outputs.push_back(Output::Abort { stream });
    }

    fn forget(&mut self, stream: StreamId) {
        self.exchanges.remove(&stream);
        #[cfg(feature = "grpc")]
        self.calls.remove(&stream);
    }

    fn encode(&mut self, attempt: Attempt) -> HttpRequest {
        let (path, body) = match &attempt.message {
            Message::Request(request) => (request.path(), request.to_json().into()),
            Message::Raw { path, body } => (&**path, body.clone()),
            Message::Login { user, password } => {
                let login = Fields::default().with("name", user).with("password", &password.0);
                ("/v3/auth/authenticate", login.text().into())
            }
            Message::Watch(request) => (WATCH, request.to_json().into()),
        };
        // Without this, etcd takes a request without a token to come from the Common Name of the gateway's certificate.
        let mut headers = Vec::from([("Accept", "application/json".into())]);
        if !attempt.token.0.is_empty() {
            headers.push(("Authorization", attempt.token.0));
        }
        if attempt.requires_leader && !self.is_browser {
            headers.push(("Grpc-Metadata-hasleader", "true".into()));
        }
        let request = HttpRequest {
            stream: attempt.stream,
            member: attempt.member,
            pool: attempt.pool,
            generation: attempt.generation,
            is_grpc: false,
            is_urgent: attempt.is_urgent,
            is_watch: matches!(attempt.message, Message::Watch(_)),
            stays_open: false,
            path: path.into(),
            headers,
            body,
        };
        let exchange = Exchange {
            message: attempt.message,
            status: 0,
            body: Vec::new(),
        };
        self.exchanges.insert(attempt.stream, exchange);
        request
    }
}

#[cfg(feature = "grpc")]
impl HttpClient {
    /// Call this when a gRPC response is complete, with its `grpc-status` and `grpc-message`. They are in its trailers,
    /// or in its headers if it has no body. `now` is in milliseconds.
    pub fn trailers(&mut self, stream: StreamId, status: &str, message: &str, now: u64) {
        if let Some(call) = self.calls.remove(&stream) {
            let result = call.finish(status, message);
            let result = result.unwrap_or_else(|| Incoming::Lost("the member ended the response early".into()));
            self.report(stream, result, now);
        }
    }

    fn received_messages(&mut self, stream: StreamId, bytes: &[u8], now: u64) {
        let Some(call) = self.calls.get_mut(&stream) else {
            return;
        };
        call.feed(bytes);
        while let Some(incoming) = self.calls.get_mut(&stream).and_then(Call::next) {
            let goes_on = match incoming {
                Incoming::Response(_) => self.shared.has(stream),
                ref other => matches!(other, Incoming::Watch(_)),
            };
            if !goes_on {
                self.abort(stream);
            }
            self.report(stream, incoming, now);
        }
        let is_partial = self.calls.get(&stream).is_some_and(Call::has_partial_message);
        self.note_arrival(stream, is_partial, now);
    }

    /// Sends an attempt as a call of its own. `replacement` is sent instead of its message.
    fn start_call(&mut self, attempt: Attempt, replacement: Option<Vec<u8>>) {
        let (stream, is_watch) = (attempt.stream, matches!(attempt.message, Message::Watch(_)));
        let (call, path, body) = match Call::new(attempt.message) {
            Ok(started) => started,
            Err(error) => {
                // The JSON gateway refuses such a request with the same code.
                let (code, message) = (3, error.reason);
                return self.report(stream, Incoming::Status { code, message }, self.client.now());
            }
        };
        let mut headers = Vec::from([("content-type", "application/grpc".into()), ("te", "trailers".into())]);
        headers.extend((!attempt.token.0.is_empty()).then_some(("token", attempt.token.0)));
        headers.extend(attempt.requires_leader.then(|| ("hasleader", "true".into())));
        self.outputs.push_back(Output::Send(HttpRequest {
            stream,
            member: attempt.member,
            pool: attempt.pool,
            generation: attempt.generation,
            is_grpc: true,
            is_urgent: attempt.is_urgent,
            is_watch,
            stays_open: call.is_stream,
            path: path.into(),
            headers,
            body: replacement.unwrap_or(body),
        }));
        self.calls.insert(stream, call);
    }
}

debug_only!(HttpClient { client });

/// Omits the headers and the body, which can hold a token or a password.
impl fmt::Debug for HttpRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("HttpRequest")
            .field("stream", &self.stream)
            .field("member", &self.member)
            .field("path", &self.path)
            .finish_non_exhaustive()
    }
}

impl Exchange {
    /// Decodes and clears the buffered body.
    fn decode(&mut self) -> Incoming {
        let body = core::mem::take(&mut self.body);
        self.decode_json(&body).unwrap_or_else(|| self.foreign(&body))
    }

    fn decode_json(&self, body: &[u8]) -> Option<Incoming> {
        if body.is_empty() {
            return None;
        }
        let envelope = Envelope::of(Json::parse(body).ok()?);
        if let Some((code, message)) = envelope.error_status() {
            // gRPC has 16 error codes. Other numbers come from an HTTP proxy.
            let message = message.into();
            return (code <= 16).then_some(Incoming::Status { code, message });
        }
        if self.status != 200 {
            return None;
        }
        let Envelope { json, has_header, .. } = envelope.unwrapped();
        match &self.message {
            Message::Raw { .. } => Some(Incoming::Raw(String::from_utf8_lossy(body).into())),
            _ if !has_header => None,
            Message::Request(request) => request.answer(json).ok().map(Incoming::Response),
            Message::Watch(_) => json.read().ok().map(Incoming::Watch),
            Message::Login { .. } => {
                // The token becomes a header's value.
                let token = json.field("token").text()?;
                let is_valid = token.bytes().all(|byte| byte.is_ascii_graphic());
                is_valid.then(|| Incoming::Token(Secret(token.into())))
            }
        }
    }

    fn foreign(&self, body: &[u8]) -> Incoming {
        // A server that is not etcd may echo the request, and those for users and logins have a password.
        let body = match &self.message {
            Message::Login { .. } => &[],
            Message::Raw { path, .. } if path.contains("/auth/") => &[],
            _ => body,
        };
        let text = String::from_utf8_lossy(&body[..body.len().min(4 * MAX_QUOTED)]);
        let text: String = text.trim().chars().take(MAX_QUOTED).collect();
        let cause = format!("unexpected response with HTTP status {}: {text:?}", self.status);
        match self.status {
            200 if matches!(self.message, Message::Raw { .. }) => Incoming::Invalid(cause),
            status => foreign(status, cause),
        }
    }
}

/// Classifies a response that is not from etcd's API. An HTTP proxy can report a server error or a timeout for a
/// request that it has forwarded.
fn foreign(status: u16, cause: String) -> Incoming {
    match status {
        408 | 429 => Incoming::Lost(cause),
        413 => Incoming::TooLarge(cause),
        300..500 => Incoming::Invalid(cause),
        _ => Incoming::Lost(cause),
    }
}
