//! The server's side of one gRPC call. Its errors have grpc-go's codes and texts, because etcd's have them.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::front::{Input, Outgoing};
use crate::etcd::api::document::Json;
use crate::etcd::api::{Ask, Error, Event, InvalidMessage, Profile, Response, ResponseHeader, WatchResponse};
use crate::etcd::store::snapshot;
use crate::etcd::wire::grpc::frame::{self, Frame, FrameDecoder, Splitter};
use crate::etcd::wire::grpc::messages::{self, Convert, HashKvRevisionResponse, WatchAction, WatchRequest};
use crate::etcd::wire::grpc::methods::{self, JSON_METHODS, JsonMethod, RequestDecoder};
use crate::etcd::wire::grpc::transcoding::{SnapshotResponse, Transcode};
use crate::etcd::wire::grpc::{empty_end, encoding, gzip};
use crate::etcd::wire::limits::{self, MAX_MESSAGE, MAX_TEXT};
use crate::etcd::wire::status::ErrorStatus;
use crate::etcd::wire::text::{Envelope, Served, hash_revision};

/// The bytes of watch responses after which the stream is paused, until the client has had room for them.
const WATCH_WINDOW: usize = 1 << 20;
/// The bytes that a stream may send between two such confirmations, apart from events. A pause holds back only those.
const MAX_UNPAUSED: usize = 64 << 20;
/// The size of a snapshot's pieces (`snapshotSendBufferSize`).
const SNAPSHOT_PIECE: usize = 32 << 10;

#[derive(Clone, Debug, Default)]
pub(crate) struct Call {
    frames: FrameDecoder,
    messages: Splitter,
    /// `None` until the head has arrived.
    method: Option<Method>,
    pub(super) token: String,
    pub(super) requires_leader: bool,
    is_gzip: bool,
    /// Whether the request is complete. A unary one is with its first message.
    is_read: bool,
    /// The bytes that were sent after the last flush that the driver has confirmed.
    unconfirmed: usize,
    /// How many of those precede the flush that awaits its confirmation, if one does.
    flushing: Option<usize>,
    /// The bytes of messages without events since the last confirmation.
    unpaused: usize,
    has_paused: bool,
}

#[derive(Clone, Copy, Debug)]
enum Method {
    Unary(RequestDecoder),
    KeepAlive(RequestDecoder),
    Watch,
    Json(&'static JsonMethod),
}

impl Call {
    /// Returns whether a connection that begins with these bytes carries a call.
    pub(super) fn starts_with(bytes: &[u8]) -> bool {
        bytes.first() == Some(&frame::HEAD)
    }

    pub(super) fn feed(&mut self, bytes: &[u8]) {
        self.frames.feed(bytes);
    }

    /// Returns the next input for the front end, or `None` if more bytes are needed.
    pub(super) fn next(&mut self, profile: Profile) -> Result<Option<Input>, ErrorStatus> {
        loop {
            if let Some(input) = self.next_message(profile)? {
                return Ok(Some(input));
            }
            if self.frames.announced().is_some_and(|length| length > MAX_TEXT) {
                return Err(Error::RequestTooLarge.into());
            }
            match (self.frames.poll(), self.method) {
                (None, _) => return Ok(None),
                (Some(Frame::Head(head)), None) => {
                    let head = String::from(head);
                    self.open(&head, profile)?;
                }
                (Some(Frame::Data(_) | Frame::End), Some(_)) if self.is_read => {}
                (Some(Frame::Data(data)), Some(_)) => self.messages.feed(data),
                (Some(Frame::End), Some(method)) => {
                    self.is_read = true;
                    match method {
                        _ if !self.messages.is_empty() => return Err(ErrorStatus::new(13, "unexpected EOF")),
                        Method::KeepAlive(_) => return Ok(Some(Input::End)),
                        // etcd goes on sending events.
                        Method::Watch => {}
                        Method::Unary(_) | Method::Json(_) => return Err(ErrorStatus::new(2, "EOF")),
                    }
                }
                (Some(Frame::Flush), Some(_)) if self.flushing.is_some() => {
                    self.unconfirmed -= self.flushing.take().unwrap_or(0);
                    self.unpaused = 0;
                    return Ok(Some(Input::Resume));
                }
                _ => return Err(ErrorStatus::new(13, "the driver has sent an unexpected frame")),
            }
        }
    }

    fn open(&mut self, head: &str, profile: Profile) -> Result<(), ErrorStatus> {
        let mut lines = head.split('\n');
        let path = lines.next().unwrap_or_default();
        let fields = lines.filter_map(|line| line.split_once(": "));
        let value = |name: &str| fields.clone().find(|field| field.0 == name).map(|(_, value)| value);
        let token = value("token").or(value("authorization")).unwrap_or_default();
        self.token = token.trim_start_matches("Bearer ").into();
        self.requires_leader = value("hasleader") == Some("true");
        self.method = Some(match methods::request_decoder(path) {
            Some(decode) if path == methods::KEEP_ALIVE => Method::KeepAlive(decode),
            Some(decode) => Method::Unary(decode),
            None if path == methods::WATCH => Method::Watch,
            None => match JSON_METHODS.iter().find(|method| method.path == path) {
                Some(method) => Method::Json(method),
                None => return Err(ErrorStatus::new(12, methods::describe_unknown(path))),
            },
        });
        match value("grpc-encoding") {
            None | Some("" | "identity") => Ok(()),
            Some("gzip") if profile != Profile::V3_4 => {
                self.is_gzip = true;
                Ok(())
            }
            Some(name) => {
                let message = format!("grpc: Decompressor is not installed for grpc-encoding {name:?}");
                Err(ErrorStatus::new(12, message))
            }
        }
    }

    fn next_message(&mut self, profile: Profile) -> Result<Option<Input>, ErrorStatus> {
        while let (Some(method), Some(length), false) = (self.method, self.messages.announced(), self.is_read) {
            if length > MAX_MESSAGE {
                return Err(limits::too_large(length));
            }
            let Some((is_compressed, bytes)) = self.messages.next() else {
                break;
            };
            let bytes = match (is_compressed, self.is_gzip) {
                (0, _) => Cow::Borrowed(bytes),
                (1, true) => gzip::decompress(bytes)?.into(),
                (1, false) => {
                    let message = "grpc: compressed flag set with identity or empty encoding";
                    return Err(ErrorStatus::new(13, message));
                }
                (format, _) => {
                    let message = format!("grpc: received unexpected payload format {format}");
                    return Err(ErrorStatus::new(13, message));
                }
            };
            self.is_read = matches!(method, Method::Unary(_) | Method::Json(_));
            let invalid = |error: InvalidMessage| format!("grpc: error unmarshalling request: {}", error.reason);
            let input = decode(method, &bytes, profile).map_err(|error| ErrorStatus::new(13, invalid(error)))?;
            if let Some(Input::Call(request)) = &input {
                limits::check_nesting(request)?;
                limits::check(request)?;
            }
            if input.is_some() {
                return Ok(input);
            }
        }
        Ok(None)
    }

    /// Encodes a message of the response. Also returns whether the stream should now be paused.
    pub(super) fn encode(&mut self, message: Outgoing<'_>, profile: Profile) -> Result<(Vec<u8>, bool), ErrorStatus> {
        if self.unpaused > MAX_UNPAUSED {
            return Err(ErrorStatus::new(14, "the client is more than 64 MiB behind its stream"));
        }
        let data = match (message, self.method) {
            (Outgoing::Watch(response), _) if self.has_paused && !response.fragment => encode_in_pieces(response),
            (Outgoing::Watch(response), _) => encoding::encode(&Convert::<messages::WatchResponse>::to_proto(response)),
            (Outgoing::Response(request, response), _) => match (response, hash_revision(request, response, profile)) {
                (Response::HashKv(response), Some(revision)) => encode_hash(response, revision),
                _ => methods::encode_response(response),
            },
            (Outgoing::Json(body), Some(Method::Json(method))) => transcode(method, body)?,
            // A call that was abandoned, or a stream that has ended.
            (Outgoing::Json(_), _) => Vec::new(),
        };
        let mut bytes = Vec::with_capacity(data.len() + 16);
        Frame::Data(&data).encode(&mut bytes);
        self.unconfirmed += data.len();
        if !matches!(message, Outgoing::Watch(response) if !response.events.is_empty()) {
            self.unpaused += data.len();
        }
        let pauses = self.unconfirmed >= WATCH_WINDOW && self.flushing.is_none();
        if pauses {
            self.flushing = Some(self.unconfirmed);
            self.has_paused = true;
            Frame::Flush.encode(&mut bytes);
        }
        Ok((bytes, pauses))
    }

    /// Encodes the end of the call: the last message of a gateway's response, if it has one, and the status.
    pub(super) fn finish(&mut self, served: &Served, profile: Profile) -> Vec<u8> {
        let ended = match served.status {
            200 if served.body.is_empty() => Ok((Vec::new(), false)),
            200 => self.encode(Outgoing::Json(&served.body), profile),
            _ => Err(status_of(served)),
        };
        let (mut bytes, code, message) = match ended {
            Ok((bytes, _)) => (bytes, 0, String::new()),
            Err(status) => (Vec::new(), status.code as u8, encoding::escape_status(&status.message)),
        };
        let message = &message;
        Frame::Status { code, message }.encode(&mut bytes);
        bytes
    }
}

fn decode(method: Method, bytes: &[u8], profile: Profile) -> Result<Option<Input>, InvalidMessage> {
    Ok(Some(match method {
        Method::Unary(decode) | Method::KeepAlive(decode) => {
            let mut request = decode(bytes)?;
            if profile.minor() < 7 {
                empty_end::open_ranges(&mut request, bytes)?;
            }
            Input::Call(request)
        }
        Method::Json(method) => Input::Other {
            path: method.gateway_path.into(),
            body: (method.request.decode)(bytes)?.into(),
        },
        Method::Watch => Input::Watch(match encoding::decode::<WatchRequest>(bytes)?.action {
            Some(WatchAction::Create(request)) => Ask::Watch(Convert::from_proto(request)?),
            Some(WatchAction::Cancel(request)) => Ask::Cancel(request.watch_id),
            Some(WatchAction::Progress(_)) => Ask::Progress,
            // etcd ignores a request that it does not know.
            None => return Ok(None),
        }),
    }))
}

/// Encodes the events that a paused watch has missed. One message for all could exceed the client's limit, which etcd's
/// queue of single responses would not. Each piece has whole revisions, and its header claims no later one.
fn encode_in_pieces(response: &WatchResponse) -> Vec<u8> {
    let (mut data, mut start, mut size) = (Vec::new(), 0, 0);
    let mut encode = |events: &[Event], revision: i64| {
        let piece = WatchResponse {
            header: ResponseHeader {
                revision,
                ..response.header
            },
            events: events.into(),
            cancel_reason: response.cancel_reason.clone(),
            ..*response
        };
        data.extend(encoding::encode(&Convert::<messages::WatchResponse>::to_proto(&piece)));
    };
    for (index, pair) in response.events.windows(2).enumerate() {
        size += pair[0].approximate_size();
        if size >= WATCH_WINDOW / 2 && pair[0].kv.mod_revision != pair[1].kv.mod_revision {
            encode(&response.events[start..=index], pair[0].kv.mod_revision);
            start = index + 1;
            size = 0;
        }
    }
    encode(&response.events[start..], response.header.revision);
    data
}

/// Encodes the hash with its revision.
fn encode_hash(response: &crate::etcd::api::HashKvResponse, hash_revision: i64) -> Vec<u8> {
    encoding::encode(&HashKvRevisionResponse {
        header: response.header.to_proto(),
        hash: response.hash,
        compact_revision: response.compact_revision,
        hash_revision,
    })
}

/// Encodes the messages of a gateway's response. That of a stream has one on each line.
fn transcode(method: &JsonMethod, body: &str) -> Result<Vec<u8>, ErrorStatus> {
    let invalid = |error: InvalidMessage| ErrorStatus::new(13, format!("invalid response: {}", error.reason));
    let mut data = Vec::new();
    for line in body.lines().filter(|line| !line.is_empty()) {
        let envelope = Envelope::of(Json::parse(line.as_bytes()).map_err(invalid)?);
        if let Some((code, message)) = envelope.error_status() {
            return Err(ErrorStatus::new(code, message));
        }
        let json = envelope.unwrapped().json;
        data.extend(match method.path {
            methods::SNAPSHOT => encode_snapshot(SnapshotResponse::from_json(json).map_err(invalid)?),
            _ => (method.response.encode)(json).map_err(invalid)?,
        });
    }
    Ok(data)
}

/// Encodes a real member's piece of a snapshot as it is. A store's snapshot is whole, and gets the length and the
/// checksum that etcd's clients require.
fn encode_snapshot(mut response: SnapshotResponse) -> Vec<u8> {
    if response.remaining_bytes > 0 || !snapshot::is_whole(&response.blob) {
        return encoding::encode(&response);
    }
    let mut file = snapshot::padded(core::mem::take(&mut response.blob));
    file.extend(hmac_sha256::Hash::hash(&file));
    response.remaining_bytes = file.len() as u64;
    let encode_piece = |piece: &[u8]| {
        response.remaining_bytes -= piece.len() as u64;
        response.blob = piece.into();
        encoding::encode(&response)
    };
    file.chunks(SNAPSHOT_PIECE).flat_map(encode_piece).collect()
}

fn status_of(Served { status, body }: &Served) -> ErrorStatus {
    let json = Json::parse(body.as_bytes()).ok();
    match json.and_then(|json| Envelope::of(json).error_status()) {
        // The member's etcd version does not have this path.
        Some((5, message)) if message == "Not Found" => ErrorStatus::new(12, "unknown method"),
        None if *status == 404 => ErrorStatus::new(12, "unknown method"),
        Some((code @ 1..=16, message)) => ErrorStatus::new(code, message),
        _ => ErrorStatus::new(2, format!("unexpected response with HTTP status {status}")),
    }
}
