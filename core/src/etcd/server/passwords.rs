//! Replaces the passwords in a client's requests, so that its bytes can be recorded.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde_json::Value;

use super::accounts::is_token;
use crate::etcd::api::document::{Json, write};
use crate::etcd::wire::grpc::frame::{self, Frame, FrameDecoder, Splitter};
use crate::etcd::wire::grpc::gzip;
use crate::etcd::wire::grpc::methods::{JSON_METHODS, JsonMethod};
use crate::etcd::wire::http::{self, Piece, Reader};
use crate::etcd::wire::limits::{MAX_MESSAGE, MAX_TEXT};
use crate::secrets::debug_only;

const PATHS_WITH_PASSWORD: [&str; 3] = ["/v3/auth/authenticate", "/v3/auth/user/add", "/v3/auth/user/changepw"];
/// A gRPC message that no method can decode.
const INVALID_MESSAGE: [u8; 6] = [0, 0, 0, 0, 1, 0xff];
/// The bytes that are kept of input that is not HTTP, such as a Redis client's login.
const FOREIGN_BYTES: usize = 8;

type Replace<'a> = &'a mut dyn FnMut(&str) -> String;

/// A filter in front of a [`Front`](super::Front) that replaces the passwords of logins and of users, and any token that
/// [`Accounts`](super::Accounts) has not issued. A request that is invalid stays so.
#[derive(Clone, Default)]
pub struct PasswordFilter(Option<Protocol>);

#[derive(Clone)]
enum Protocol {
    Http(HttpFilter),
    Grpc(GrpcFilter),
    /// The front end has got an invalid request, and reads nothing more.
    Ended,
}

#[derive(Clone, Default)]
struct HttpFilter {
    reader: Reader,
    /// The bytes that the reader has not consumed.
    unread: Vec<u8>,
    /// The body so far of a request that has a password.
    body: Option<Vec<u8>>,
}

#[derive(Clone, Default)]
struct GrpcFilter {
    frames: FrameDecoder,
    /// The call's method, if its request has a password.
    method: Option<&'static JsonMethod>,
    messages: Splitter,
    is_read: bool,
}

impl PasswordFilter {
    /// Takes a connection's next bytes, split at any point, and returns those to pass on. It holds back what may be a
    /// part of a password. `replace` returns the text that stands in for one.
    pub fn filter(&mut self, bytes: &[u8], mut replace: impl FnMut(&str) -> String) -> Vec<u8> {
        let mut output = Vec::new();
        let Some(&first) = bytes.first() else {
            return output;
        };
        let protocol = self.0.get_or_insert_with(|| match first {
            frame::HEAD => Protocol::Grpc(GrpcFilter::default()),
            _ => Protocol::Http(HttpFilter::default()),
        });
        let goes_on = match protocol {
            Protocol::Http(http) => http.filter(bytes, &mut replace, &mut output),
            Protocol::Grpc(grpc) => grpc.filter(bytes, &mut replace, &mut output),
            Protocol::Ended => false,
        };
        if !goes_on {
            *protocol = Protocol::Ended;
        }
        output
    }
}

debug_only!(PasswordFilter {});

impl HttpFilter {
    /// Returns whether the input is valid so far.
    fn filter(&mut self, bytes: &[u8], replace: Replace<'_>, output: &mut Vec<u8>) -> bool {
        self.reader.feed(bytes);
        self.unread.extend_from_slice(bytes);
        let mut start = 0;
        loop {
            let was_held = self.body.is_some();
            let (mut is_head, mut is_starved) = (false, false);
            match (self.reader.next(), &mut self.body) {
                (Ok(Some(Piece::Head(head))), body) => {
                    *body = PATHS_WITH_PASSWORD.contains(&&*head.path).then(Vec::new);
                    is_head = true;
                }
                (Ok(Some(Piece::Data(data))), Some(body)) if body.len() + data.len() > MAX_TEXT => {
                    output.extend(http::chunk(&" ".repeat(MAX_TEXT)));
                    return false;
                }
                (Ok(Some(Piece::Data(data))), Some(body)) => body.extend_from_slice(data),
                (Ok(Some(Piece::End)), body @ Some(_)) => {
                    let body = body.take().filter(|body| !body.is_empty());
                    output.extend(body.into_iter().flat_map(|body| http::chunk(&in_json(&body, replace))));
                    output.extend(b"0\r\n\r\n");
                }
                (Ok(Some(_)), _) => {}
                (Ok(None), _) => is_starved = true,
                (Err(_), Some(_)) => {
                    output.extend(b"invalid\r\n");
                    return false;
                }
                (Err(error), None) => {
                    let rest = &self.unread[start..];
                    let head_end = rest.windows(4).position(|end| end == b"\r\n\r\n");
                    let end = match error {
                        http::Malformed::Version if !rest.first().is_some_and(u8::is_ascii_alphabetic) => FOREIGN_BYTES,
                        _ => head_end.map_or(usize::MAX, |end| end + 4),
                    };
                    output.extend(in_head(&rest[..end.min(rest.len())], false, replace));
                    output.push(0);
                    return false;
                }
            }
            let end = self.unread.len() - self.reader.unread();
            if is_head {
                output.extend(in_head(&self.unread[start..end], self.body.is_some(), replace));
            } else if !was_held {
                output.extend_from_slice(&self.unread[start..end]);
            }
            start = end;
            if is_starved {
                self.unread.drain(..start);
                return true;
            }
        }
    }
}

impl GrpcFilter {
    /// Returns whether the input is valid so far.
    fn filter(&mut self, bytes: &[u8], replace: Replace<'_>, output: &mut Vec<u8>) -> bool {
        self.frames.feed(bytes);
        loop {
            if let Some(length) = self.frames.announced().filter(|length| *length > MAX_TEXT) {
                output.push(frame::HEAD);
                output.extend((length as u32).to_be_bytes());
                return false;
            }
            match (self.frames.poll(), self.method) {
                (None, _) => return true,
                (Some(Frame::Head(head)), _) => {
                    let path = head.split('\n').next();
                    let mut methods = JSON_METHODS.iter();
                    self.method =
                        methods.find(|it| Some(it.path) == path && PATHS_WITH_PASSWORD.contains(&it.gateway_path));
                    let head = in_head(head.as_bytes(), false, replace);
                    Frame::Head(&String::from_utf8_lossy(&head)).encode(output);
                }
                (Some(Frame::Data(_)), Some(_)) if self.is_read => {}
                (Some(Frame::Data(data)), Some(method)) => {
                    self.messages.feed(data);
                    if let Some(message) = self.take_message(method, replace) {
                        self.is_read = true;
                        Frame::Data(&message).encode(output);
                    }
                }
                (Some(other), _) => other.encode(output),
            }
        }
    }

    /// Returns the request once it is complete, or only the prefix of one that is too large.
    fn take_message(&mut self, method: &JsonMethod, replace: Replace<'_>) -> Option<Vec<u8>> {
        let length = self.messages.announced()?;
        if length > MAX_MESSAGE {
            return Some([&[0][..], &(length as u32).to_be_bytes()].concat());
        }
        let (is_compressed, message) = self.messages.next()?;
        let mut rewrite = |message: &[u8]| {
            let json = in_json((method.request.decode)(message).ok()?.as_bytes(), replace);
            (method.request.encode)(Json::parse_object(json.as_bytes()).ok()?).ok()
        };
        let rewritten = match is_compressed {
            0 => rewrite(message),
            _ => gzip::decompress(message).ok().and_then(|message| rewrite(&message)),
        };
        Some(rewritten.unwrap_or_else(|| INVALID_MESSAGE.into()))
    }
}

/// Replaces the foreign tokens in the lines of a head. With `is_chunked`, the body's length may change.
fn in_head(head: &[u8], is_chunked: bool, replace: Replace<'_>) -> Vec<u8> {
    let mut output = Vec::with_capacity(head.len());
    for line in head.split_inclusive(|byte| *byte == b'\n') {
        let (text, end) = line.split_at(line.trim_ascii_end().len());
        let field = str::from_utf8(text).ok().and_then(|text| text.split_once(':'));
        let is = |names: &[&str]| field.is_some_and(|(name, _)| names.iter().any(|it| it.eq_ignore_ascii_case(name)));
        match field {
            _ if is_chunked && is(&["content-length", "transfer-encoding"]) => {}
            _ if is_chunked && text.is_empty() && !output.trim_ascii().is_empty() => {
                output.extend(b"Transfer-Encoding: chunked\r\n\r\n");
            }
            Some((name, value)) if is(&["authorization", "token"]) && !is_token(value) => {
                output.extend(format!("{name}: {}", replace(value.trim())).bytes());
                output.extend_from_slice(end);
            }
            _ => output.extend_from_slice(line),
        }
    }
    output
}

/// Replaces the passwords in a request's JSON. Anything else becomes text that is no JSON either.
fn in_json(body: &[u8], replace: Replace<'_>) -> String {
    let Ok(Value::Object(mut fields)) = serde_json::from_slice(body) else {
        return "invalid".into();
    };
    for (name, value) in &mut fields {
        if let Value::String(password) = value
            && name.to_ascii_lowercase().contains("password")
        {
            *password = replace(password);
        }
    }
    write(&fields)
}
