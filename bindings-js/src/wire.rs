//! Binary encodings for the per-command path: replies in RESP3, and length-prefixed bytes.

#[cfg(feature = "cluster")]
use quorate::resp::{Encoder, Protocol, Value};

/// Encodes a reply in RESP3.
#[cfg(feature = "cluster")]
pub(crate) fn encode_reply(reply: &Value) -> Vec<u8> {
    let mut encoder = Encoder::new(Protocol::Resp3);
    // A decoded value can always be encoded.
    let _ = encoder.value(reply);
    encoder.take()
}

/// Appends `data` after its length as a little-endian `u32`.
pub(crate) fn put_sized(data: &[u8], bytes: &mut Vec<u8>) {
    bytes.extend((data.len() as u32).to_le_bytes());
    bytes.extend(data);
}
