//! gRPC's encoding of messages and of status texts (`PROTOCOL-HTTP2.md`).

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use percent_encoding::{AsciiSet, CONTROLS, percent_decode_str, utf8_percent_encode};

use super::schema::{self, Message};
use crate::etcd::api::InvalidMessage;

const ESCAPED: &AsciiSet = &CONTROLS.add(b'%');

/// Encodes a message with its length prefix, without compression.
pub(crate) fn encode(message: &dyn Message) -> Vec<u8> {
    let length = schema::length_of(message);
    let mut bytes = Vec::with_capacity(5 + length);
    bytes.push(0);
    bytes.extend((length as u32).to_be_bytes());
    schema::append(message, &mut bytes);
    bytes
}

/// Decodes a message without its length prefix.
pub(crate) fn decode<M: Message + Default>(bytes: &[u8]) -> Result<M, InvalidMessage> {
    let mut message = M::default();
    merge(&mut message, bytes)?;
    Ok(message)
}

fn merge(message: &mut dyn Message, bytes: &[u8]) -> Result<(), InvalidMessage> {
    schema::merge(message, bytes, 0)
        .map_err(|expected| InvalidMessage::of(&format_args!("failed to decode Protobuf message: expected {expected}")))
}

pub(crate) fn escape_status(message: &str) -> String {
    utf8_percent_encode(message, ESCAPED).to_string()
}

pub(crate) fn unescape_status(message: &str) -> String {
    String::from_utf8_lossy(&Vec::from_iter(percent_decode_str(message))).into()
}
