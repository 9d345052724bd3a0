//! Binary encodings for the per-command path: replies in RESP3, and length-prefixed bytes.

#[cfg(feature = "cluster")]
use quorate::resp::Value;
#[cfg(any(feature = "client", feature = "cluster"))]
use quorate::resp::{Encoder, Protocol};
#[cfg(feature = "client")]
use quorate::resp::{Kind, View};

/// Encodes a reply in RESP3.
#[cfg(feature = "cluster")]
pub(crate) fn encode_reply(reply: &Value) -> Vec<u8> {
    let mut encoder = Encoder::new(Protocol::Resp3);
    // A decoded value can always be encoded.
    let _ = encoder.value(reply);
    encoder.take()
}

/// Appends a reply in RESP3, directly from a decoder's buffer.
#[cfg(feature = "client")]
pub(crate) fn put_reply(reply: &View<'_>, bytes: &mut Vec<u8>) {
    let is_canonical = matches!(reply.kind(), Kind::SimpleString | Kind::BulkString | Kind::Integer);
    if is_canonical && !reply.has_attributes() {
        return bytes.extend_from_slice(reply.raw());
    }
    let mut encoder = Encoder::new(Protocol::Resp3);
    // A decoded value can always be encoded.
    _ = encoder.view(reply);
    bytes.extend_from_slice(encoder.as_bytes());
}

/// Appends `data` after its length as a little-endian `u32`.
pub(crate) fn put_sized(data: &[u8], bytes: &mut Vec<u8>) {
    bytes.extend((data.len() as u32).to_le_bytes());
    bytes.extend(data);
}
