//! A tokio-util codec: `Framed::new(stream, Codec::default())` is a stream of replies and a sink of commands.

use std::io;
use std::vec::Vec;

use tokio_util::bytes::BytesMut;

use super::{Decoder, Error, Limits, Value, try_encode_command};

/// An I/O or protocol error from a [`Codec`].
#[derive(Debug, thiserror::Error)]
pub enum CodecError {
    /// The connection failed.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The input is not valid RESP, or exceeds a limit.
    #[error(transparent)]
    Protocol(#[from] Error),
}

impl From<CodecError> for io::Error {
    fn from(error: CodecError) -> Self {
        match error {
            CodecError::Io(error) => error,
            CodecError::Protocol(error) => Self::new(io::ErrorKind::InvalidData, error),
        }
    }
}

/// A tokio-util codec that decodes replies and pushes, and encodes commands.
///
/// ```
/// use quorate::command;
/// use quorate::resp::Codec;
/// use tokio_util::bytes::BytesMut;
/// use tokio_util::codec::{Decoder, Encoder};
///
/// let (mut codec, mut out) = (Codec::default(), BytesMut::new());
/// codec.encode(command!["GET", "greeting"], &mut out)?;
/// assert_eq!(out, "*2\r\n$3\r\nGET\r\n$8\r\ngreeting\r\n");
/// let reply = codec.decode(&mut "+hello\r\n".into())?.expect("a reply");
/// assert!(reply == "hello");
/// # Ok::<(), quorate::resp::CodecError>(())
/// ```
#[derive(Clone, Debug, Default)]
pub struct Codec(Decoder);

impl Codec {
    /// Creates a codec with the given limits on replies.
    pub fn new(limits: Limits) -> Self {
        Self(Decoder::new(limits))
    }
}

impl tokio_util::codec::Decoder for Codec {
    type Item = Value;
    type Error = CodecError;

    fn decode(&mut self, source: &mut BytesMut) -> Result<Option<Value>, CodecError> {
        // Consume all input, so that each byte is scanned once, however it was split.
        self.0.feed(source);
        source.clear();
        Ok(self.0.poll()?.map(|reply| reply.to_value()))
    }

    fn decode_eof(&mut self, source: &mut BytesMut) -> Result<Option<Value>, CodecError> {
        match self.decode(source)? {
            None if self.0.buffered() > 0 => Err(CodecError::Io(io::ErrorKind::UnexpectedEof.into())),
            reply => Ok(reply),
        }
    }
}

macro_rules! impl_encoder {
    ($(($($generic:tt)*) $command:ty),+) => {
        $(impl<A: AsRef<[u8]>, $($generic)*> tokio_util::codec::Encoder<$command> for Codec {
            type Error = CodecError;

            fn encode(&mut self, command: $command, out: &mut BytesMut) -> Result<(), CodecError> {
                let mut bytes = Vec::new();
                let written = try_encode_command(command.as_ref(), &mut bytes);
                written.map_err(|error| io::Error::new(io::ErrorKind::InvalidInput, error))?;
                out.extend_from_slice(&bytes);
                Ok(())
            }
        })+
    };
}

impl_encoder!(() Vec<A>, () &[A], (const N: usize) [A; N]);

#[cfg(test)]
mod tests {
    use tokio_util::codec::Decoder as _;

    use super::*;

    #[test]
    fn decodes_split_replies_and_rejects_invalid_input() {
        let mut codec = Codec::default();
        let mut source = BytesMut::from("*2\r\n:1\r\n");
        assert!(codec.decode(&mut source).expect("RESP").is_none());
        source.extend_from_slice(b"+a\r\n:2\r\nnonsense");
        let first = codec.decode(&mut source).expect("RESP").expect("a reply");
        assert_eq!(first.items().len(), 2);
        assert_eq!(codec.decode(&mut source).expect("RESP"), Some(Value::Integer(2)));
        let error = io::Error::from(codec.decode(&mut source).expect_err("nonsense"));
        assert_eq!(error.kind(), io::ErrorKind::InvalidData);
    }

    #[test]
    fn a_stream_that_ends_within_a_reply_is_an_error() {
        let mut codec = Codec::default();
        let mut source = BytesMut::from("+a\r\n");
        assert!(codec.decode_eof(&mut source).expect("RESP").is_some());
        assert!(codec.decode_eof(&mut source).expect("an end").is_none());
        source.extend_from_slice(b"*2\r\n:1\r\n");
        let error = io::Error::from(codec.decode_eof(&mut source).expect_err("half a reply"));
        assert_eq!(error.kind(), io::ErrorKind::UnexpectedEof);
    }
}
