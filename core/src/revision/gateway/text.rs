//! etcd's JSON gateway without the HTTP: the text of requests and answers, and a store that gives them.
//!
//! The gateway takes a message by `POST` at a path of its own and answers with another (`rpc.proto` says which). Watches are a stream of
//! messages, a line each, and so are the answers for leases that are kept alive.
//!
//! What is read is what `protojson` reads: a field by either of its names, `range_end` or `rangeEnd`, and `null` for one that is as it is by default.
//! A field that there is not is passed over, as all versions of etcd do (`DiscardUnknown`).

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::about::About;
use super::fields::Fields;
use super::limits;
use super::refusal::Refusal;
use crate::revision::client::{Call, CallFailure};
use crate::revision::error::{Error, ErrorClass};
use crate::revision::message::{Compare, WatchCreateRequest, WatchResponse};
use crate::revision::request::{Request, Response};
use crate::revision::store::Store;
use crate::revision::watch::StreamId;
use crate::revision::{Ask, Profile, json};

/// Text is no message of the gateway.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("expected a message of etcd's gateway: {reason}")]
pub struct InvalidMessage {
    /// What is wrong with it.
    pub reason: String,
}

impl InvalidMessage {
    /// A stable name, the same in every binding.
    pub fn code(&self) -> &'static str {
        "invalid_message"
    }

    pub(super) fn of(error: &serde_json::Error) -> Self {
        let reason = error.to_string();
        Self { reason }
    }
}

/// An answer as HTTP has it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Served {
    /// The status: 200, or one for an error.
    pub status: u16,
    /// The JSON.
    pub body: String,
}

pub(in crate::revision) fn read<T: DeserializeOwned>(body: &[u8]) -> Result<T, InvalidMessage> {
    // By way of a value: one way to read each message is enough, and half the code.
    self::value(parse(body)?).map_err(|error| name_field(error, body))
}

/// Adds the field's path to an error about base64. serde does not report it.
fn name_field(error: InvalidMessage, body: &[u8]) -> InvalidMessage {
    fn path_in(value: &Value, reason: &str) -> Option<String> {
        match value {
            Value::String(text) => (json::not_base64(text) == reason).then(String::new),
            Value::Array(items) => (0..)
                .zip(items)
                .find_map(|(index, item)| Some(format!("[{index}]{}", path_in(item, reason)?))),
            Value::Object(fields) => fields
                .iter()
                .find_map(|(name, field)| Some(format!(".{name}{}", path_in(field, reason)?))),
            _ => None,
        }
    }
    match parse(body).ok().and_then(|value| path_in(&value, &error.reason)) {
        Some(path) => InvalidMessage {
            reason: format!("{}: {}", path.trim_start_matches('.'), error.reason),
        },
        None => error,
    }
}

fn parse(body: &[u8]) -> Result<Value, InvalidMessage> {
    // An empty body is a message whose fields all are as they are by default.
    let body = if body.is_empty() { b"{}" } else { body };
    serde_json::from_slice(body).map_err(|error| InvalidMessage::of(&error))
}

pub(in crate::revision) fn value<T: DeserializeOwned>(value: Value) -> Result<T, InvalidMessage> {
    serde_json::from_value(value).map_err(|error| InvalidMessage::of(&error))
}

pub(in crate::revision) fn write(message: &impl Serialize) -> String {
    // What the messages' own fields are does not fail to be written.
    serde_json::to_string(message).unwrap_or_default()
}

pub(super) const WATCH: &str = "/v3/watch";
pub(super) const KEEP_ALIVE: &str = "/v3/lease/keepalive";

/// A path without its query, and by today's name: all versions still take `/v3beta`.
pub(super) fn canonical(path: &str) -> Cow<'_, str> {
    let path = path.split('?').next().unwrap_or(path);
    path.strip_prefix("/v3beta/")
        .map_or(path.into(), |rest| format!("/v3/{rest}").into())
}

/// A message as streams have it.
pub(super) fn streamed(message: &str) -> String {
    format!("{{\"result\":{message}}}")
}

/// The request about keys or leases that is sent to a path, if it is such a path.
pub(super) fn read_request(path: &str, body: &[u8]) -> Result<Option<Request>, Refusal> {
    if body.len() > limits::MAX_TEXT {
        return Err(Error::RequestTooLarge.into());
    }
    let request = Request::from_json(path, body).transpose()?;
    request.as_ref().map(limits::check).transpose()?;
    Ok(request)
}

/// What a client sends over a stream of watches.
pub(super) fn read_watch(body: &[u8]) -> Result<Ask, InvalidMessage> {
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct Cancel {
        #[serde(alias = "watchId", deserialize_with = "json::deserialize")]
        watch_id: i64,
    }
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct WatchRequest {
        #[serde(alias = "createRequest")]
        create_request: Option<WatchCreateRequest>,
        #[serde(alias = "cancelRequest")]
        cancel_request: Option<Cancel>,
        #[serde(alias = "progressRequest")]
        progress_request: Option<Value>,
    }
    let request: WatchRequest = read(body)?;
    match (request.create_request, request.cancel_request, request.progress_request) {
        (Some(create), None, None) => Ok(Ask::Watch(create)),
        (None, Some(Cancel { watch_id }), None) => Ok(Ask::Cancel(watch_id)),
        (None, None, Some(_)) => Ok(Ask::Progress),
        _ => {
            let reason = "expected a create_request, a cancel_request or a progress_request".into();
            Err(InvalidMessage { reason })
        }
    }
}

impl Store {
    /// Answers as etcd's gateway does to a `POST` of `body` at `path`. With an HTTP server around it, or without one, a client of etcd finds a
    /// store in place of a cluster. Watches go by [`serve_watch`](Self::serve_watch); locks, elections and users need a
    /// [`Gateway`](super::Gateway).
    ///
    /// Requests of more than 1.5 MiB are refused, as etcd does by default; [`apply`](Self::apply) takes any. A store that grants leases here stands
    /// alone, as by [`lease_grant`](Self::lease_grant).
    ///
    /// ```
    /// use quorate::revision::{Config, Store};
    ///
    /// let mut store = Store::new(Config::default());
    /// let put = store.serve("/v3/kv/put", br#"{"key": "Zm9v", "value": "YmFy"}"#, 0);
    /// assert_eq!(put.body, r#"{"header":{"revision":"2"}}"#);
    /// assert_eq!(store.serve("/v3/kv/put", b"{}", 0).status, 400);
    /// ```
    pub fn serve(&mut self, path: &str, body: &[u8], now: u64) -> Served {
        Served::of(self.answer_text(&canonical(path), body, now), self.config.profile)
    }

    fn answer_text(&mut self, path: &str, body: &[u8], now: u64) -> Result<String, Refusal> {
        let Some(request) = read_request(path, body)? else {
            return About::alone(self, "http://localhost:2379").answer(self, path, body);
        };
        let response = self.apply(&request, now)?;
        if matches!(response, Response::LeaseGrant(_)) {
            self.stand_alone();
        }
        Ok(request.write_answer(&response, self.config.profile))
    }

    /// Takes what a client sends over a stream of watches, at `/v3/watch`: `create_request`, `cancel_request` or `progress_request`. What is told
    /// comes from [`poll`](Self::poll), and is [`WatchResponse::to_json`] on the wire.
    ///
    /// # Errors
    /// [`InvalidMessage`].
    pub fn serve_watch(&mut self, stream: StreamId, body: &[u8]) -> Result<(), InvalidMessage> {
        read_watch(body).map(|ask| self.ask_of_watches(stream, &ask))
    }

    pub(super) fn ask_of_watches(&mut self, stream: StreamId, ask: &Ask) {
        match ask {
            Ask::Watch(request) => self.watch(stream, request),
            Ask::Cancel(id) => _ = self.cancel_watch(stream, *id),
            Ask::Progress => self.request_progress(stream),
            Ask::Close => self.close_stream(stream),
            Ask::Call(_) | Ask::Other { .. } => {}
        }
    }
}

impl Call {
    /// Where the gateway takes it, by `POST`.
    pub fn path(&self) -> &'static str {
        self.request.path()
    }

    /// What is sent there.
    pub fn body(&self) -> String {
        self.request.to_json()
    }
}

impl Request {
    /// What the body of an answer means, whatever its status was: etcd says in it whether it refused.
    ///
    /// # Errors
    /// [`InvalidMessage`] for a body that is none of the gateway's. It may be that of a proxy; then [`CallFailure::Lost`] is what to say.
    pub fn read_answer(&self, body: &[u8]) -> Result<Result<Response, CallFailure>, InvalidMessage> {
        Ok(self.read_result(body)?.map_err(|error| match error.class() {
            // Another member may answer, or the same one a while later.
            ErrorClass::Transient => CallFailure::Lost,
            _ => error.into(),
        }))
    }

    pub(super) fn write_answer(&self, response: &Response, profile: Profile) -> String {
        match (self, response, profile) {
            (Self::LeaseKeepAlive(_), ..) => streamed(&response.to_json()),
            (Self::HashKv(asked), Response::HashKv(found), Profile::V3_6 | Profile::V3_7) => {
                let revision = if asked.revision == 0 {
                    found.header.revision
                } else {
                    asked.revision
                };
                let answer = Fields::answer(found.header).with("hash", &found.hash);
                answer
                    .with("compact_revision", &found.compact_revision)
                    .with("hash_revision", &revision)
                    .text()
            }
            _ => response.to_json(),
        }
    }

    pub(super) fn read_result(&self, body: &[u8]) -> Result<Result<Response, Error>, InvalidMessage> {
        // A stream's answers come a line each. Of one that is kept alive once there is one.
        let mut value = parse(body)?;
        if let Some(result) = value.get_mut("result") {
            value = result.take();
        }
        // In a stream an error is an object of its own.
        let error = value.get("error").filter(|error| error.is_object()).unwrap_or(&value);
        let code = error
            .get("code")
            .or_else(|| error.get("grpc_code"))
            .and_then(Value::as_u64);
        let Some(code) = code else {
            // Every answer has one. What has none, such as nothing at all, must not look like an etcd without keys.
            if value.get("header").is_none() {
                let reason = format!("expected a header, found {value}");
                return Err(InvalidMessage { reason });
            }
            return self.answer(value).map(Ok);
        };
        let text = error
            .get("message")
            .or_else(|| error.get("error"))
            .and_then(Value::as_str);
        Ok(Err(Error::from_grpc(code as u32, text.unwrap_or_default())))
    }
}

impl Compare {
    /// The condition as transactions of the gateway have it in `compare`.
    pub fn to_json(&self) -> String {
        write(self)
    }
}

impl WatchCreateRequest {
    /// What is sent to `/v3/watch` to make it.
    pub fn to_json(&self) -> String {
        format!("{{\"create_request\":{}}}", write(self))
    }
}

impl WatchResponse {
    /// A line of the stream.
    pub fn to_json(&self) -> String {
        streamed(&write(self))
    }

    /// What a line of the stream says.
    ///
    /// # Errors
    /// [`InvalidMessage`], also for an error in place of news: the stream is lost then.
    pub fn from_json(line: &[u8]) -> Result<Self, InvalidMessage> {
        let mut value = parse(line)?;
        match value.get_mut("result") {
            Some(result) => self::value(result.take()),
            None => Err(InvalidMessage {
                reason: format!("expected a result, found {value}"),
            }),
        }
    }
}
