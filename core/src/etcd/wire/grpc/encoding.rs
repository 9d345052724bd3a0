//! gRPC's encoding of messages and of status texts (`PROTOCOL-HTTP2.md`).

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use percent_encoding::{AsciiSet, CONTROLS, percent_decode_str, utf8_percent_encode};
use prost::Message;
use prost::bytes::Bytes;

use crate::etcd::api::InvalidMessage;

const ESCAPED: &AsciiSet = &CONTROLS.add(b'%');

/// Declares messages whose fields the whole crate may use.
macro_rules! declare {
    ($($(#[$meta:meta])* $name:ident { $(#[prost $form:tt] $field:ident: $type:ty,)* })+) => {$(
        $(#[$meta])*
        #[derive(prost::Message)]
        pub(crate) struct $name {
            $(#[prost $form] pub(crate) $field: $type,)*
        }
    )+};
}
pub(super) use declare;

/// Encodes a message with its length prefix, without compression.
pub(crate) fn encode(message: &impl Message) -> Vec<u8> {
    let length = message.encoded_len();
    let mut bytes = Vec::with_capacity(5 + length);
    bytes.push(0);
    bytes.extend((length as u32).to_be_bytes());
    message.encode_raw(&mut bytes);
    bytes
}

/// Decodes a message without its length prefix. prost refuses more than 100 levels of nesting.
pub(crate) fn decode<M: Message + Default>(bytes: &[u8]) -> Result<M, InvalidMessage> {
    // One copy of the whole lets prost slice each field, which it would otherwise copy twice.
    M::decode(Bytes::copy_from_slice(bytes)).map_err(|error| InvalidMessage::of(&error))
}

pub(crate) fn escape_status(message: &str) -> String {
    utf8_percent_encode(message, ESCAPED).to_string()
}

pub(crate) fn unescape_status(message: &str) -> String {
    String::from_utf8_lossy(&Vec::from_iter(percent_decode_str(message))).into()
}
