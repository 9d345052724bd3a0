//! etcd's JSON gateway without HTTP: encoding and decoding of bodies.
//!
//! Each kind of request is sent by `POST` to its own path (listed in `rpc.proto`). Watch and keep-alive responses are
//! streams with one message per line.
//!
//! Parsing follows `protojson`: a field may have either name, such as `range_end` or `rangeEnd`, and `null` means the
//! default value. Unknown fields are ignored, as in all versions of etcd (`DiscardUnknown`).

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;

use serde::Deserialize;
use serde::de::IgnoredAny;

use super::fields::Fields;
use super::limits;
use super::status::ErrorStatus;
use crate::etcd::api::document::{Json, UnknownNames, write};
use crate::etcd::api::{
    Ask, Compare, Error, ErrorClass, InvalidMessage, Profile, Request, Response, ResponseOp, TxnResponse,
    WatchCreateRequest, WatchResponse, json,
};
use crate::etcd::recipes::{Call, CallFailure};

/// The HTTP status and body of a gateway response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Served {
    /// The HTTP status code: 200 on success.
    pub status: u16,
    /// The JSON response body.
    pub body: String,
}

pub(crate) const WATCH: &str = "/v3/watch";
pub(crate) const KEEP_ALIVE: &str = "/v3/lease/keepalive";

/// Removes a path's query, and maps `/v3beta`, which all versions still accept, to `/v3`.
pub(crate) fn canonical(path: &str) -> Cow<'_, str> {
    let path = path.split('?').next().unwrap_or(path);
    path.strip_prefix("/v3beta/")
        .map_or(path.into(), |rest| format!("/v3/{rest}").into())
}

/// Wraps a message in the `result` envelope that streams use.
pub(crate) fn streamed(message: &str) -> String {
    format!("{{\"result\":{message}}}")
}

/// Parses a key-value or lease request and checks its size. Returns `None` for other paths.
pub(crate) fn read_request(path: &str, body: &[u8], unknown: UnknownNames) -> Result<Option<Request>, ErrorStatus> {
    if body.len() > limits::MAX_TEXT {
        return Err(Error::RequestTooLarge.into());
    }
    let request = match unknown {
        UnknownNames::Refuse => Request::from_json(path, body).transpose()?,
        UnknownNames::Ignore => Request::from_lenient_json(path, body).transpose()?,
    };
    request.as_ref().map(limits::check).transpose()?;
    Ok(request)
}

/// Parses a client's message on a watch stream.
pub(crate) fn read_watch(body: &[u8], unknown: UnknownNames) -> Result<Ask, InvalidMessage> {
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct Cancel {
        #[serde(alias = "watchId", deserialize_with = "json::nullable")]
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
        progress_request: Option<IgnoredAny>,
    }
    let request: WatchRequest = Json::parse(body)?.read_with(unknown)?;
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

impl Call {
    /// Returns the gateway path to `POST` the request to.
    pub fn path(&self) -> &'static str {
        self.request.path()
    }

    /// Returns the request's JSON body.
    pub fn body(&self) -> String {
        self.request.to_json()
    }
}

impl Request {
    /// Parses the body of the gateway's response to this request. The HTTP status is not needed, because etcd reports
    /// errors in the body.
    ///
    /// # Errors
    /// [`InvalidMessage`] if the body is not a gateway response. It may come from an HTTP proxy; report it as
    /// [`CallFailure::Lost`].
    pub fn read_answer(&self, body: &[u8]) -> Result<Result<Response, CallFailure>, InvalidMessage> {
        Ok(self.read_result(body)?.map_err(|error| match error.class() {
            // A retry may succeed, later or on another member.
            ErrorClass::Transient => CallFailure::Lost,
            _ => error.into(),
        }))
    }

    pub(crate) fn write_answer(&self, response: &Response, profile: Profile) -> String {
        match (response, hash_revision(self, response, profile)) {
            (Response::LeaseKeepAlive(_), _) => streamed(&response.to_json()),
            (Response::HashKv(found), Some(revision)) => Fields::answer(found.header)
                .with("hash", &found.hash)
                .with("compact_revision", &found.compact_revision)
                .with("hash_revision", &revision)
                .text(),
            _ => response.to_json(),
        }
    }

    pub(crate) fn read_result(&self, body: &[u8]) -> Result<Result<Response, Error>, InvalidMessage> {
        // A streamed response has one message per line. A single keep-alive gets exactly one.
        let envelope = Envelope::of(Json::parse(body)?).unwrapped();
        if let Some((code, message)) = envelope.error_status() {
            return Ok(Err(Error::from_grpc(code, &message)));
        }
        if !envelope.has_header {
            let reason = format!("expected a header, found {}", envelope.json);
            return Err(InvalidMessage { reason });
        }
        self.answer(envelope.json).map(Ok)
    }
}

/// Reduces the headers of a transaction's results to their revisions, as etcd sends them.
pub(crate) fn with_short_nested_headers(mut response: Response) -> Response {
    // The decoders' limits on nesting bound the recursion.
    fn shorten(txn: &mut TxnResponse) {
        for result in &mut txn.responses {
            let header = match result {
                ResponseOp::Range(response) => &mut response.header,
                ResponseOp::Put(response) => &mut response.header,
                ResponseOp::DeleteRange(response) => &mut response.header,
                ResponseOp::Txn(response) => {
                    shorten(response);
                    &mut response.header
                }
            };
            header.cluster_id = 0;
            header.member_id = 0;
            header.raft_term = 0;
        }
    }
    if let Response::Txn(txn) = &mut response {
        shorten(txn);
    }
    response
}

/// Returns the revision of a hash, if responses of that etcd version name it.
pub(crate) fn hash_revision(request: &Request, response: &Response, profile: Profile) -> Option<i64> {
    match (request, profile) {
        (Request::HashKv(request), Profile::V3_6 | Profile::V3_7) if request.revision != 0 => Some(request.revision),
        (Request::HashKv(_), Profile::V3_6 | Profile::V3_7) => Some(response.header().revision),
        _ => None,
    }
}

/// A response body, and the fields that show what kind of response it is.
pub(crate) struct Envelope<'a> {
    pub(crate) json: Json<'a>,
    /// Every response has a header. A body without one, such as an empty body, must not look like an empty result.
    pub(crate) has_header: bool,
    result: Option<Json<'a>>,
    error: Option<Json<'a>>,
    code: Option<Json<'a>>,
    message: Option<Json<'a>>,
}

impl<'a> Envelope<'a> {
    pub(crate) fn of(json: Json<'a>) -> Self {
        let [header, result, error, code, grpc_code, message] =
            json.pick(["header", "result", "error", "code", "grpc_code", "message"]);
        Self {
            json,
            has_header: header.is_some(),
            result,
            error,
            code: code.or(grpc_code),
            message: message.or(error),
        }
    }

    /// Returns the `result` of a streamed response, or any other response as it is.
    pub(crate) fn unwrapped(self) -> Self {
        self.result.map_or(self, Self::of)
    }

    /// Returns the gRPC code and the message of an error response, or `None` for any other response.
    pub(crate) fn error_status(&self) -> Option<(u32, Cow<'a, str>)> {
        // In a stream, the error is a nested object.
        let nested = self.error.and_then(Json::object).map(Self::of);
        let error = nested.as_ref().unwrap_or(self);
        let message = error.message.and_then(Json::text).unwrap_or_default();
        Some((error.code?.unsigned()? as u32, message))
    }
}

impl Compare {
    /// Returns the JSON of this comparison, for the `compare` list of a gateway transaction.
    pub fn to_json(&self) -> String {
        write(self)
    }
}

impl WatchCreateRequest {
    /// Returns the JSON message that creates this watch on a `/v3/watch` stream.
    pub fn to_json(&self) -> String {
        format!("{{\"create_request\":{}}}", write(self))
    }
}

impl WatchResponse {
    /// Returns this response as one JSON line of a watch stream.
    pub fn to_json(&self) -> String {
        streamed(&write(self))
    }

    /// Parses one JSON line of a watch stream.
    ///
    /// # Errors
    /// [`InvalidMessage`], also if the line is an error. Treat the stream as lost in that case.
    pub fn from_json(line: &[u8]) -> Result<Self, InvalidMessage> {
        let json = Json::parse(line)?;
        match json.pick(["result"]) {
            [Some(result)] => result.read(),
            [None] => Err(InvalidMessage {
                reason: format!("expected a result, found {json}"),
            }),
        }
    }
}
