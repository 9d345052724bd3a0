//! The frames that carry one gRPC call between a driver's HTTP/2 library and a server.

use alloc::vec::Vec;

/// The names of the request headers that a server reads. A driver may leave out the others.
pub const METADATA: [&str; 4] = ["token", "authorization", "hasleader", "grpc-encoding"];

pub(crate) const HEAD: u8 = 1;
const DATA: u8 = 2;
const END: u8 = 3;
const FLUSH: u8 = 4;
const STATUS: u8 = 5;
/// The size of a frame's kind and length.
const PREFIX: usize = 5;

/// A part of a gRPC call. It is encoded as its kind in one byte, its payload's length in four, big-endian, and the
/// payload. Closing the call's connection cancels the call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Frame<'a> {
    /// Kind 1, the driver's first frame: the request's path, and then a line `name: value` for each header. A line feed
    /// precedes each line.
    Head(&'a str),
    /// Kind 2: a piece of the body of the request or the response, which consists of gRPC's length-prefixed messages.
    Data(&'a [u8]),
    /// Kind 3, from the driver: the request's body is complete.
    End,
    /// Kind 4, for flow control. The server sends it when it pauses a watch stream. The driver sends it back once the
    /// client's window has had room for all earlier data.
    Flush,
    /// Kind 5, the server's last frame: the trailers. The payload is the code in one byte, and then the message.
    Status {
        /// The value of `grpc-status`.
        code: u8,
        /// The value of `grpc-message`, which is already percent-encoded.
        message: &'a str,
    },
    /// A frame of an unknown kind, or with an invalid payload. It is encoded as kind 0.
    Invalid,
}

impl Frame<'_> {
    /// Appends the encoded frame to `bytes`. Data of 4 GiB or more takes several frames.
    pub fn encode(&self, bytes: &mut Vec<u8>) {
        let mut write = |kind, code: &[u8], payload: &[u8]| {
            bytes.push(kind);
            bytes.extend(((code.len() + payload.len()) as u32).to_be_bytes());
            bytes.extend_from_slice(code);
            bytes.extend_from_slice(payload);
        };
        match *self {
            Self::Head(text) => write(HEAD, &[], text.as_bytes()),
            Self::Data(data) => data.chunks(u32::MAX as usize).for_each(|part| write(DATA, &[], part)),
            Self::End => write(END, &[], &[]),
            Self::Flush => write(FLUSH, &[], &[]),
            Self::Status { code, message } => write(STATUS, &[code], message.as_bytes()),
            Self::Invalid => write(0, &[], &[]),
        }
    }
}

/// An incremental decoder of [`Frame`]s.
#[derive(Clone, Debug, Default)]
pub struct FrameDecoder(Splitter);

impl FrameDecoder {
    /// Appends input, which may be split at any point.
    pub fn feed(&mut self, bytes: &[u8]) {
        self.0.feed(bytes);
    }

    /// Returns the next complete frame, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Frame<'_>> {
        let frame = match self.0.next()? {
            (HEAD, text) => str::from_utf8(text).ok().map(Frame::Head),
            (DATA, data) => Some(Frame::Data(data)),
            (END, []) => Some(Frame::End),
            (FLUSH, []) => Some(Frame::Flush),
            (STATUS, &[code, ref text @ ..]) => {
                str::from_utf8(text).ok().map(|message| Frame::Status { code, message })
            }
            _ => None,
        };
        Some(frame.unwrap_or(Frame::Invalid))
    }

    /// Returns the length that the next frame announces, once its prefix has arrived.
    pub(crate) fn announced(&self) -> Option<usize> {
        self.0.announced()
    }
}

/// Splits bytes into records with a prefix of one byte and a length. Frames and gRPC's messages both have this form.
#[derive(Clone, Debug, Default)]
pub(crate) struct Splitter {
    bytes: Vec<u8>,
    read: usize,
}

impl Splitter {
    pub(crate) fn feed(&mut self, bytes: &[u8]) {
        if self.read >= self.bytes.len() - self.read {
            self.bytes.drain(..core::mem::take(&mut self.read));
        }
        self.bytes.extend_from_slice(bytes);
    }

    pub(crate) fn next(&mut self) -> Option<(u8, &[u8])> {
        let length = self.announced()?;
        let (&[first, ..], rest) = self.bytes[self.read..].split_first_chunk::<PREFIX>()?;
        let payload = rest.get(..length)?;
        self.read += PREFIX + length;
        Some((first, payload))
    }

    pub(crate) fn announced(&self) -> Option<usize> {
        let [_, length @ ..] = *self.bytes[self.read..].first_chunk::<PREFIX>()?;
        Some(u32::from_be_bytes(length) as usize)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.read == self.bytes.len()
    }
}
