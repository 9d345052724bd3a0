//! The subset of HTTP/1.1 that the gateway needs (RFC 9112): fixed-length and chunked bodies, parsed incrementally.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use httparse::Status;

/// The maximum size of an HTTP head in bytes, and its maximum number of header fields.
const MAX_HEAD: usize = 16 << 10;
const MAX_FIELDS: usize = 64;

/// The reason that input is not HTTP/1 that the gateway can parse.
#[derive(Debug, thiserror::Error)]
pub(super) enum Malformed {
    #[error("expected HTTP/1.1: this is the JSON gateway, not gRPC")]
    Version,
    #[error("the HTTP head, or a line of a chunked body, is longer than 16 KiB")]
    LongHead,
    #[error("the HTTP head has more than 64 header fields")]
    ManyFields,
    #[error("malformed HTTP: {0}")]
    Other(&'static str),
}

impl From<httparse::Error> for Malformed {
    fn from(error: httparse::Error) -> Self {
        match error {
            httparse::Error::Version | httparse::Error::Token => Self::Version,
            httparse::Error::TooManyHeaders => Self::ManyFields,
            httparse::Error::HeaderName | httparse::Error::HeaderValue => Self::Other("invalid header field"),
            httparse::Error::NewLine | httparse::Error::Status => Self::Other("invalid first line or line end"),
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Head {
    /// The path. This and the next three fields are for requests.
    pub(super) path: String,
    pub(super) is_post: bool,
    pub(super) token: String,
    pub(super) expects_continue: bool,
    /// The status code, for responses.
    pub(super) status: u16,
    /// Whether the connection closes after this message.
    pub(super) closes: bool,
}

pub(super) enum Piece<'a> {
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
pub(super) struct Reader {
    bytes: Vec<u8>,
    read: usize,
    expects: Expects,
}

impl Reader {
    pub(super) fn feed(&mut self, bytes: &[u8]) {
        if self.read >= self.unread() {
            self.bytes.drain(..core::mem::take(&mut self.read));
        }
        self.bytes.extend_from_slice(bytes);
    }

    pub(super) fn unread(&self) -> usize {
        self.bytes.len() - self.read
    }

    pub(super) fn next(&mut self) -> Result<Option<Piece<'_>>, Malformed> {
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
                    (self.read, self.expects) = (self.read + length, expects);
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
    let (mut fields, mut head) = ([httparse::EMPTY_HEADER; MAX_FIELDS], Head::default());
    let parsed = if bytes.starts_with(b"HTTP/") {
        let mut response = httparse::Response::new(&mut fields);
        let parsed = response.parse(bytes);
        head.status = response.code.unwrap_or(0);
        parsed
    } else {
        let mut request = httparse::Request::new(&mut fields);
        let parsed = request.parse(bytes);
        (head.is_post, head.closes) = (request.method == Some("POST"), request.version == Some(0));
        head.path = super::text::canonical(request.path.unwrap_or("")).into();
        parsed
    };
    let Status::Complete(length) = parsed? else {
        return Ok(None);
    };
    let field = |name: &str| {
        let found = fields.iter().find(|field| field.name.eq_ignore_ascii_case(name));
        found.map(|field| String::from_utf8_lossy(field.value))
    };
    head.token = field("authorization")
        .unwrap_or_default()
        .trim_start_matches("Bearer ")
        .into();
    head.closes |= field("connection").is_some_and(|value| value.eq_ignore_ascii_case("close"));
    head.expects_continue = field("expect").is_some();
    let expects = match (field("transfer-encoding"), field("content-length")) {
        (Some(coding), None) if coding.eq_ignore_ascii_case("chunked") => Expects::ChunkSize,
        (Some(_), _) => {
            return Err(Malformed::Other(
                "Transfer-Encoding must be chunked, without Content-Length",
            ));
        }
        (None, length) => {
            let length = length.map_or(Ok(0), |length| length.parse());
            Expects::Body(length.map_err(|_| Malformed::Other("Content-Length is not a number"))?)
        }
    };
    Ok(Some((length, head, expects)))
}

/// Encodes a complete response or, if `body` is `None`, the head of a chunked one.
pub(super) fn response(status: u16, body: Option<&str>) -> Vec<u8> {
    let reason = if status == 200 { "OK" } else { "Refused" };
    message(&format!("HTTP/1.1 {status} {reason}\r\n"), body.map(str::as_bytes))
}

/// Encodes a complete request or, if `body` is `None`, the head of a chunked one.
pub(super) fn request(path: &str, token: &str, body: Option<&[u8]>) -> Vec<u8> {
    let method = if path.starts_with("/v3/") { "POST" } else { "GET" };
    let mut head = format!("{method} {path} HTTP/1.1\r\nHost: localhost\r\n");
    if !token.is_empty() {
        head += &format!("Authorization: {token}\r\n");
    }
    if body.is_none() {
        // Go's server responds before the request body ends only if the connection will not be reused.
        head += "Connection: close\r\nGrpc-Metadata-hasleader: true\r\n";
    }
    message(&head, body)
}

fn message(head: &str, body: Option<&[u8]>) -> Vec<u8> {
    let framing = body.map_or("Transfer-Encoding: chunked".into(), |body| {
        format!("Content-Length: {}", body.len())
    });
    [
        format!("{head}Content-Type: application/json\r\n{framing}\r\n\r\n").as_bytes(),
        body.unwrap_or_default(),
    ]
    .concat()
}

/// Encodes one line of a stream as a chunk.
pub(super) fn chunk(line: &str) -> Vec<u8> {
    format!("{:x}\r\n{line}\n\r\n", line.len() + 1).into()
}

pub(super) const LAST_CHUNK: &[u8] = b"0\r\n\r\n";

/// A body buffer that can split a stream into JSON objects, with or without newlines between them.
#[derive(Clone, Debug, Default)]
pub(super) struct Body {
    /// The bytes that do not form a complete object yet.
    pub(super) bytes: Vec<u8>,
    depth: usize,
    in_string: bool,
    escaped: bool,
}

impl Body {
    /// Appends `data`, and returns the objects that it completes.
    pub(super) fn objects(&mut self, data: &[u8]) -> Vec<Vec<u8>> {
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
