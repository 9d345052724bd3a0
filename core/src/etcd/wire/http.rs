//! The subset of HTTP/1.1 that the gateway needs (RFC 9112): fixed-length and chunked bodies, parsed incrementally.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use httparse::Status;

/// The maximum size of an HTTP head in bytes.
const MAX_HEAD: usize = 16 << 10;
/// The number of header fields that fit without an allocation.
const USUAL_FIELDS: usize = 32;
/// The fields that let a web page read a response (`addCORSHeader` in etcd's `serve.go`).
const CORS: &str = "Access-Control-Allow-Origin: *\r\nAccess-Control-Allow-Methods: POST, GET, OPTIONS, PUT, DELETE\r\n\
    Access-Control-Allow-Headers: accept, content-type, authorization\r\n";

/// The reason that input is not HTTP/1 that the gateway can parse.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Malformed {
    #[error("expected HTTP/1.1: this is the JSON gateway, not gRPC")]
    Version,
    #[error("the HTTP head, or a line of a chunked body, is longer than 16 KiB")]
    LongHead,
    #[error("malformed HTTP: {0}")]
    Other(&'static str),
}

impl From<httparse::Error> for Malformed {
    fn from(error: httparse::Error) -> Self {
        match error {
            httparse::Error::Version | httparse::Error::Token => Self::Version,
            httparse::Error::TooManyHeaders => Self::LongHead,
            httparse::Error::HeaderName | httparse::Error::HeaderValue => Self::Other("invalid header field"),
            httparse::Error::NewLine | httparse::Error::Status => Self::Other("invalid first line or line end"),
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Method {
    Post,
    Head,
    Options,
    #[default]
    Other,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Head {
    /// The path. This and the fields up to `status` are for requests.
    pub(crate) path: String,
    pub(crate) method: Method,
    pub(crate) token: String,
    pub(crate) requires_leader: bool,
    pub(crate) expects_continue: bool,
    /// Whether the client speaks HTTP/1.0, which has no chunks.
    is_http_1_0: bool,
    /// The headers `Host`, `Origin` and `Sec-Fetch-Site`. Browsers send the last two.
    pub(crate) host: Option<String>,
    pub(crate) origin: Option<String>,
    pub(crate) fetch_site: Option<String>,
    /// The status code, for responses.
    pub(crate) status: u16,
    /// Whether the connection closes after this message.
    pub(crate) closes: bool,
}

pub(crate) enum Piece<'a> {
    Head(Head),
    Data(&'a [u8]),
    End,
}

#[derive(Clone, Copy, Debug, Default)]
enum Expects {
    #[default]
    Head,
    Body(u64),
    ChunkSize,
    Chunk(u64),
    Trailer,
}

/// An incremental parser that splits a connection's bytes into requests or responses.
#[derive(Clone, Debug, Default)]
pub(crate) struct Reader {
    bytes: Vec<u8>,
    read: usize,
    expects: Expects,
}

impl Reader {
    pub(crate) fn feed(&mut self, bytes: &[u8]) {
        if self.read >= self.unread() {
            self.bytes.drain(..core::mem::take(&mut self.read));
        }
        self.bytes.extend_from_slice(bytes);
    }

    pub(crate) fn unread(&self) -> usize {
        self.bytes.len() - self.read
    }

    pub(crate) fn next(&mut self) -> Result<Option<Piece<'_>>, Malformed> {
        loop {
            let rest = &self.bytes[self.read..];
            let more = if rest.len() > MAX_HEAD {
                Err(Malformed::LongHead)
            } else {
                Ok(None)
            };
            match &mut self.expects {
                Expects::Head => {
                    let Some((length, head, expects)) = head(&rest[..rest.len().min(MAX_HEAD)])? else {
                        return more;
                    };
                    self.read += length;
                    self.expects = expects;
                    return Ok(Some(Piece::Head(head)));
                }
                Expects::Body(0) => {
                    self.expects = Expects::Head;
                    return Ok(Some(Piece::End));
                }
                Expects::Chunk(0) | Expects::ChunkSize | Expects::Trailer => {
                    let Some(end) = rest.iter().take(MAX_HEAD).position(|byte| *byte == b'\n') else {
                        return more;
                    };
                    self.expects = after_line(self.expects, &rest[..=end])?;
                    self.read += end + 1;
                }
                Expects::Body(left) | Expects::Chunk(left) => {
                    let data = &rest[..(*left).min(rest.len() as u64) as usize];
                    *left -= data.len() as u64;
                    self.read += data.len();
                    return Ok((!data.is_empty()).then_some(Piece::Data(data)));
                }
            }
        }
    }
}

fn after_line(expected: Expects, line: &[u8]) -> Result<Expects, Malformed> {
    match (expected, line, httparse::parse_chunk_size(line)) {
        (Expects::Chunk(_), b"\r\n", _) => Ok(Expects::ChunkSize),
        (Expects::Trailer, b"\r\n", _) => Ok(Expects::Body(0)),
        (Expects::Trailer, ..) | (Expects::ChunkSize, _, Ok(Status::Complete((_, 0)))) => Ok(Expects::Trailer),
        (Expects::ChunkSize, _, Ok(Status::Complete((_, size)))) => Ok(Expects::Chunk(size)),
        _ => Err(Malformed::Other("invalid chunk")),
    }
}

fn head(bytes: &[u8]) -> Result<Option<(usize, Head, Expects)>, Malformed> {
    match parse_head(bytes, &mut [httparse::EMPTY_HEADER; USUAL_FIELDS]) {
        // A field takes at least three bytes.
        Err(Malformed::LongHead) => parse_head(bytes, &mut alloc::vec![httparse::EMPTY_HEADER; bytes.len() / 3]),
        parsed => parsed,
    }
}

fn parse_head<'a>(
    bytes: &'a [u8],
    fields: &mut [httparse::Header<'a>],
) -> Result<Option<(usize, Head, Expects)>, Malformed> {
    let mut head = Head::default();
    let parsed = if bytes.starts_with(b"HTTP/") {
        let mut response = httparse::Response::new(fields);
        let parsed = response.parse(bytes);
        head.status = response.code.unwrap_or(0);
        parsed
    } else {
        let mut request = httparse::Request::new(fields);
        let parsed = request.parse(bytes);
        head.method = match request.method {
            Some("POST") => Method::Post,
            Some("HEAD") => Method::Head,
            Some("OPTIONS") => Method::Options,
            _ => Method::Other,
        };
        head.is_http_1_0 = request.version == Some(0);
        let target = request.path.unwrap_or("");
        let path = if target.starts_with('/') {
            target
        } else {
            split_url(target).1
        };
        head.path = super::text::canonical(path).into();
        parsed
    };
    let Status::Complete(length) = parsed? else {
        return Ok(None);
    };
    let values = |name: &'static str| {
        let found = fields.iter().filter(move |field| field.name.eq_ignore_ascii_case(name));
        found.map(|field| String::from_utf8_lossy(field.value))
    };
    let has =
        |name, word: &str| values(name).any(|list| list.split(',').any(|item| item.trim().eq_ignore_ascii_case(word)));
    let token = values("authorization").next().unwrap_or_default();
    head.token = token.trim_start_matches("Bearer ").into();
    head.requires_leader = has("grpc-metadata-hasleader", "true");
    head.closes = head.is_http_1_0 || has("connection", "close");
    head.expects_continue = !head.is_http_1_0 && has("expect", "100-continue");
    [head.host, head.origin, head.fetch_site] =
        ["host", "origin", "sec-fetch-site"].map(|name| values(name).next().map(String::from));
    let expects = body_framing(values("transfer-encoding"), values("content-length"))?;
    Ok(Some((length, head, expects)))
}

/// Decides where a body ends. Ambiguous framing is rejected, because another parser could read it differently (RFC
/// 9112, section 6.3).
fn body_framing<'a>(
    mut codings: impl Iterator<Item = Cow<'a, str>>,
    mut lengths: impl Iterator<Item = Cow<'a, str>>,
) -> Result<Expects, Malformed> {
    match (codings.next(), lengths.next()) {
        (None, None) => Ok(Expects::Body(0)),
        (Some(coding), None) if coding.eq_ignore_ascii_case("chunked") && codings.next().is_none() => {
            Ok(Expects::ChunkSize)
        }
        (Some(_), _) => Err(Malformed::Other(
            "Transfer-Encoding must be chunked, without Content-Length",
        )),
        (None, Some(length)) if lengths.any(|other| other != length) => {
            Err(Malformed::Other("Content-Length has different values"))
        }
        (None, Some(length)) => {
            let number = if length.starts_with('+') {
                None
            } else {
                length.parse().ok()
            };
            number
                .map(Expects::Body)
                .ok_or(Malformed::Other("Content-Length is not a number"))
        }
    }
}

/// Splits a URL, with or without a scheme, into its host with the port, and its path.
pub(crate) fn split_url(url: &str) -> (&str, &str) {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    let (authority, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    (authority.rsplit('@').next().unwrap_or(authority), path)
}

impl Head {
    /// Encodes a complete response to this request or, if `body` is `None`, the head of a streamed one.
    pub(crate) fn response(&self, status: u16, body: Option<&str>) -> Vec<u8> {
        let reason = if status == 200 { "OK" } else { "Refused" };
        let cors = if self.origin.is_some() { CORS } else { "" };
        let content_type = match &*self.path {
            "/livez" | "/readyz" | "/metrics" => "text/plain; charset=utf-8",
            _ => "application/json",
        };
        let framing = match body {
            None if self.is_http_1_0 => "Connection: close".into(),
            _ => framing(body.map(str::len)),
        };
        let body = match body {
            Some(body) if self.method != Method::Head => body,
            _ => "",
        };
        format!("HTTP/1.1 {status} {reason}\r\n{cors}Content-Type: {content_type}\r\n{framing}\r\n\r\n{body}").into()
    }

    /// Encodes one line of the streamed response to this request.
    pub(crate) fn response_line(&self, line: &str) -> Vec<u8> {
        if self.is_http_1_0 {
            format!("{line}\n").into()
        } else {
            chunk(line)
        }
    }

    /// Returns the bytes that end the streamed response to this request.
    pub(crate) fn response_end(&self) -> Vec<u8> {
        if self.is_http_1_0 {
            Vec::new()
        } else {
            b"0\r\n\r\n".into()
        }
    }
}

/// Encodes a complete request to the member at `url` or, if `body` is `None`, the head of a chunked one.
pub(crate) fn request(url: &str, path: &str, token: &str, body: Option<&[u8]>) -> Vec<u8> {
    let method = if path.starts_with("/v3/") { "POST" } else { "GET" };
    let (host, prefix) = split_url(url);
    let prefix = prefix.trim_end_matches('/');
    // Without `Accept`, etcd takes a request without a token to come from the Common Name of the gateway's certificate.
    let mut head = format!("{method} {prefix}{path} HTTP/1.1\r\nHost: {host}\r\nAccept: application/json\r\n");
    if !token.is_empty() {
        head += &format!("Authorization: {token}\r\n");
    }
    if body.is_none() {
        // Go's server responds before the request body ends only if the connection will not be reused.
        head += "Connection: close\r\nGrpc-Metadata-hasleader: true\r\n";
    }
    let framing = framing(body.map(<[u8]>::len));
    head += &format!("Content-Type: application/json\r\n{framing}\r\n\r\n");
    [head.as_bytes(), body.unwrap_or_default()].concat()
}

fn framing(length: Option<usize>) -> String {
    length.map_or("Transfer-Encoding: chunked".into(), |length| {
        format!("Content-Length: {length}")
    })
}

/// Encodes one line of a stream as a chunk.
pub(crate) fn chunk(line: &str) -> Vec<u8> {
    format!("{:x}\r\n{line}\n\r\n", line.len() + 1).into()
}

/// A body buffer that can split a stream into JSON objects, with or without newlines between them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Body {
    /// The bytes that do not form a complete object yet.
    pub(crate) bytes: Vec<u8>,
    depth: usize,
    in_string: bool,
    escaped: bool,
}

impl Body {
    /// Appends `data`, and returns the objects that it completes.
    pub(crate) fn objects(&mut self, data: &[u8]) -> Vec<Vec<u8>> {
        let mut objects = Vec::new();
        for &byte in data {
            self.bytes.push(byte);
            match byte {
                _ if self.escaped => self.escaped = false,
                b'"' => self.in_string = !self.in_string,
                _ if self.in_string => self.escaped = byte == b'\\',
                b'{' => self.depth += 1,
                b'}' if self.depth > 1 => self.depth -= 1,
                b'}' => objects.push(core::mem::take(self).bytes),
                _ => {}
            }
        }
        objects
    }
}
