//! RESP types, and tokens for protocol inspectors.

use core::ffi::c_char;

use quorate::resp::{Kind, Token};

use crate::boundary;
use crate::bytes::room;
use crate::error::*;
use crate::handle::put;

/// {@members resp::Kind} The RESP type of a value or a token. The numbers are stable and the same in every language.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_resp_kind {
    /// A type that this version of the header does not know.
    QUORATE_RESP_UNLISTED = 0,
    QUORATE_RESP_SIMPLE_STRING = 1,
    QUORATE_RESP_SIMPLE_ERROR = 2,
    QUORATE_RESP_INTEGER = 3,
    QUORATE_RESP_BULK_STRING = 4,
    QUORATE_RESP_NULL = 5,
    QUORATE_RESP_NULL_BULK = 6,
    QUORATE_RESP_NULL_ARRAY = 7,
    QUORATE_RESP_BOOLEAN = 8,
    QUORATE_RESP_DOUBLE = 9,
    QUORATE_RESP_BIG_NUMBER = 10,
    QUORATE_RESP_BULK_ERROR = 11,
    QUORATE_RESP_VERBATIM = 12,
    QUORATE_RESP_ARRAY = 13,
    QUORATE_RESP_MAP = 14,
    QUORATE_RESP_SET = 15,
    /// {@core} It appears only at the top level.
    QUORATE_RESP_PUSH = 16,
    /// {@core} Only tokens have this kind.
    QUORATE_RESP_ATTRIBUTE = 17,
    QUORATE_RESP_STREAMED_STRING = 18,
    /// {@core} That last chunk appears only as a token.
    QUORATE_RESP_CHUNK = 19,
    /// {@core} Only tokens have this kind.
    QUORATE_RESP_END = 20,
}

use quorate_resp_kind::*;

impl quorate_resp_kind {
    pub(super) fn of(kind: Kind) -> Self {
        match kind {
            Kind::SimpleString => QUORATE_RESP_SIMPLE_STRING,
            Kind::SimpleError => QUORATE_RESP_SIMPLE_ERROR,
            Kind::Integer => QUORATE_RESP_INTEGER,
            Kind::BulkString => QUORATE_RESP_BULK_STRING,
            Kind::Null => QUORATE_RESP_NULL,
            Kind::NullBulk => QUORATE_RESP_NULL_BULK,
            Kind::NullArray => QUORATE_RESP_NULL_ARRAY,
            Kind::Boolean => QUORATE_RESP_BOOLEAN,
            Kind::Double => QUORATE_RESP_DOUBLE,
            Kind::BigNumber => QUORATE_RESP_BIG_NUMBER,
            Kind::BulkError => QUORATE_RESP_BULK_ERROR,
            Kind::Verbatim => QUORATE_RESP_VERBATIM,
            Kind::Array => QUORATE_RESP_ARRAY,
            Kind::Map => QUORATE_RESP_MAP,
            Kind::Set => QUORATE_RESP_SET,
            Kind::Push => QUORATE_RESP_PUSH,
            Kind::Attribute => QUORATE_RESP_ATTRIBUTE,
            Kind::StreamedString => QUORATE_RESP_STREAMED_STRING,
            Kind::Chunk => QUORATE_RESP_CHUNK,
            Kind::End => QUORATE_RESP_END,
            _ => QUORATE_RESP_UNLISTED,
        }
    }

    fn name(self) -> &'static core::ffi::CStr {
        match self {
            QUORATE_RESP_UNLISTED => c"unlisted",
            QUORATE_RESP_SIMPLE_STRING => c"simple_string",
            QUORATE_RESP_SIMPLE_ERROR => c"simple_error",
            QUORATE_RESP_INTEGER => c"integer",
            QUORATE_RESP_BULK_STRING => c"bulk_string",
            QUORATE_RESP_NULL => c"null",
            QUORATE_RESP_NULL_BULK => c"null_bulk",
            QUORATE_RESP_NULL_ARRAY => c"null_array",
            QUORATE_RESP_BOOLEAN => c"boolean",
            QUORATE_RESP_DOUBLE => c"double",
            QUORATE_RESP_BIG_NUMBER => c"big_number",
            QUORATE_RESP_BULK_ERROR => c"bulk_error",
            QUORATE_RESP_VERBATIM => c"verbatim",
            QUORATE_RESP_ARRAY => c"array",
            QUORATE_RESP_MAP => c"map",
            QUORATE_RESP_SET => c"set",
            QUORATE_RESP_PUSH => c"push",
            QUORATE_RESP_ATTRIBUTE => c"attribute",
            QUORATE_RESP_STREAMED_STRING => c"streamed_string",
            QUORATE_RESP_CHUNK => c"chunk",
            QUORATE_RESP_END => c"end",
        }
    }

    const ALL: [Self; 20] = [
        QUORATE_RESP_SIMPLE_STRING,
        QUORATE_RESP_SIMPLE_ERROR,
        QUORATE_RESP_INTEGER,
        QUORATE_RESP_BULK_STRING,
        QUORATE_RESP_NULL,
        QUORATE_RESP_NULL_BULK,
        QUORATE_RESP_NULL_ARRAY,
        QUORATE_RESP_BOOLEAN,
        QUORATE_RESP_DOUBLE,
        QUORATE_RESP_BIG_NUMBER,
        QUORATE_RESP_BULK_ERROR,
        QUORATE_RESP_VERBATIM,
        QUORATE_RESP_ARRAY,
        QUORATE_RESP_MAP,
        QUORATE_RESP_SET,
        QUORATE_RESP_PUSH,
        QUORATE_RESP_ATTRIBUTE,
        QUORATE_RESP_STREAMED_STRING,
        QUORATE_RESP_CHUNK,
        QUORATE_RESP_END,
    ];
}

/// Returns the stable name of a quorate_resp_kind in snake case, such as "bulk_string". An unknown number gives
/// "unlisted". The string is static and never NULL.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_resp_kind_str(kind: i32) -> *const c_char {
    boundary::guard(|| {
        quorate_resp_kind::ALL
            .iter()
            .find(|&&known| known as i32 == kind)
            .unwrap_or(&QUORATE_RESP_UNLISTED)
            .name()
            .as_ptr()
    })
}

/// {@core resp::Token} It is an aggregate's header, a scalar value, a chunk or an end marker.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_resp_token {
    pub kind: quorate_resp_kind,
    pub streamed: bool,
    pub depth: u32,
    pub header: u32,
    /// {@core} Offsets count from the first byte fed to the decoder.
    pub offset: u64,
    pub length: u64,
    pub elements: u64,
    pub size: u64,
}

/// Writes at most `cap` tokens to `out`, and the total number to `count`.
///
/// # Safety
/// `out` is NULL or has `cap` writable tokens, and `count` is NULL or writable.
pub(super) unsafe fn write_tokens(
    tokens: impl Iterator<Item = Token>,
    out: *mut quorate_resp_token,
    cap: usize,
    count: *mut usize,
) -> Result<quorate_status, quorate_status> {
    if count.is_null() {
        return Err(QUORATE_ERR_NULL);
    }
    // SAFETY: the caller guarantees that `out` is NULL or has `cap` writable tokens.
    let mut slots = unsafe { room(out, cap) }?.iter_mut();
    let mut total = 0;
    for token in tokens {
        if let Some(slot) = slots.next() {
            slot.write(quorate_resp_token {
                kind: quorate_resp_kind::of(token.kind),
                streamed: token.streamed,
                depth: token.depth,
                header: token.header,
                offset: token.offset,
                length: token.length,
                elements: token.elements,
                size: token.size,
            });
        }
        total += 1;
    }
    // SAFETY: the caller guarantees that `count` is NULL or writable.
    unsafe { put(count, total) }?;
    Ok(QUORATE_OK)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_match_the_core() {
        for kind in [Kind::SimpleString, Kind::NullBulk, Kind::StreamedString, Kind::End] {
            let ours = quorate_resp_kind::of(kind);
            assert_eq!(ours as i32, i32::from(kind.number()));
            assert_eq!(ours.name().to_str(), Ok(kind.name()));
        }
    }
}
