//! Reading decoded values. Each is a tagged struct, and a cursor iterates over the decoder's tape.

use core::ffi::c_char;
use core::mem::MaybeUninit;

use quorate::resp::{Kind, RawToken, View};

use super::decoder::quorate_resp_decoder;
use super::tape::{quorate_resp_kind, quorate_resp_token, write_tokens};
use crate::boundary;
use crate::bytes::{quorate_bytes, room, text};
use crate::error::*;
use crate::handle::{Handle, put};

/// A decoded RESP value: a reply, a push, or an element of one.
///
/// `kind` determines which fields are set; the others are 0, NULL or false. The struct may be copied, and is never
/// freed. It and the bytes at `data` are valid until the next call that changes its decoder (feed, reserve, commit,
/// poll, poll_all, reset or free). After that the value is stale, and functions reject it with QUORATE_ERR_STALE.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_resp_value {
    /// The value's RESP type. It is never QUORATE_RESP_END or QUORATE_RESP_ATTRIBUTE; read attributes with
    /// quorate_resp_attributes.
    pub kind: quorate_resp_kind,
    /// The format tag of a verbatim string, such as "txt", NUL-terminated.
    pub format: [c_char; 4],
    /// The bytes of a simple string, simple error, bulk string, big number, bulk error, verbatim string or chunk; NULL
    /// for other kinds. They are not NUL-terminated, may contain NUL, and need not be UTF-8.
    pub data: *const u8,
    /// The number of bytes at `data`.
    pub len: usize,
    /// The value of an integer.
    pub integer: i64,
    /// The value of a double.
    pub number: f64,
    /// The number of values that quorate_resp_children iterates over: the elements of an array, set or push, twice the
    /// pairs of a map, or the chunks of a streamed string.
    pub elements: usize,
    /// The number of the value's attributes, as key-value pairs. quorate_resp_attributes iterates over twice as many
    /// values.
    pub attributes: usize,
    /// The value of a boolean.
    pub boolean: bool,
    /// Whether this is a streamed aggregate or string, without a declared length.
    pub streamed: bool,
    /// Whether the value has an attribute header, even one without pairs.
    pub has_attributes: bool,
    /// Private: the decoder's index of the value's first attribute, or of the value if it has none.
    pub first: u32,
    /// Private: the decoder's index of the value.
    pub index: u32,
    /// Private: identifies the decoder and the poll that returned the value.
    pub generation: u64,
}

/// An iterator over the children or attributes of a value, for quorate_resp_next. Copy it to iterate over the same
/// values twice. All its fields are private.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_resp_cursor {
    /// Private: the decoder's index of the next value, or of that value's first attribute.
    pub next: u32,
    /// Private: the index after the current run of values.
    pub run_end: u32,
    /// Private: the index after the last run of values. Consecutive attribute headers have one run each.
    pub end: u32,
    /// Private: identifies the decoder and the poll that the cursor belongs to.
    pub generation: u64,
}

/// Returns the tape index after the token at `index` and all its descendants.
fn after(tape: &[RawToken], index: usize) -> Result<usize, quorate_status> {
    let token = tape.get(index).ok_or(QUORATE_ERR_STALE)?;
    let next = if token.kind().has_children() {
        token.end() as usize
    } else {
        index + 1
    };
    // This fails only for a forged index.
    if next > index { Ok(next) } else { Err(QUORATE_ERR_STALE) }
}

/// Returns the first value of the decoder's last poll.
pub(super) fn first_value(decoder: &quorate_resp_decoder) -> Result<quorate_resp_value, quorate_status> {
    let mut value = MaybeUninit::uninit();
    write_value(decoder, 0, &mut value)?;
    // SAFETY: `write_value` succeeded, so it initialised `value`.
    Ok(unsafe { value.assume_init() })
}

/// Writes the value that starts at tape index `first`, attributes included, and returns the index after it. The struct
/// is built in place, because moving it would cost more than decoding it.
#[inline(always)]
#[expect(clippy::wildcard_enum_match_arm, reason = "these kinds of value are handled alike")]
pub(super) fn write_value(
    decoder: &quorate_resp_decoder,
    first: usize,
    out: &mut MaybeUninit<quorate_resp_value>,
) -> Result<usize, quorate_status> {
    let batch = decoder.last();
    let (tape, bytes) = (batch.tape(), batch.bytes());
    let (mut index, mut attributes) = (first, 0);
    let mut token = tape.get(index).ok_or(QUORATE_ERR_STALE)?;
    while token.kind() == Kind::Attribute {
        attributes += token.elements() as usize / 2;
        index = after(tape, index)?;
        token = tape.get(index).ok_or(QUORATE_ERR_STALE)?;
    }
    let value = out.write(quorate_resp_value {
        kind: quorate_resp_kind::of(token.kind()),
        format: [0; 4],
        data: core::ptr::null(),
        len: 0,
        integer: 0,
        number: 0.0,
        elements: 0,
        attributes,
        boolean: false,
        streamed: token.streamed(),
        has_attributes: index != first,
        first: first as u32,
        index: index as u32,
        generation: decoder.generation(),
    });
    let mut next = index + 1;
    match token.kind() {
        Kind::Integer => value.integer = token.integer(),
        Kind::Double => value.number = token.double(),
        Kind::Boolean => value.boolean = token.boolean(),
        kind if kind.has_children() => {
            value.elements = token.elements() as usize;
            next = after(tape, index)?;
        }
        Kind::SimpleString
        | Kind::SimpleError
        | Kind::BulkString
        | Kind::BigNumber
        | Kind::BulkError
        | Kind::Verbatim
        | Kind::Chunk => {
            let position = token.position();
            let data = bytes
                .get(position..position + token.length())
                .ok_or(QUORATE_ERR_STALE)?;
            (value.data, value.len) = (data.as_ptr(), data.len());
            if token.kind() == Kind::Verbatim {
                // The token's position is after "fmt:".
                let format = bytes.get(position - 4..position - 1).ok_or(QUORATE_ERR_STALE)?;
                for (to, &from) in value.format.iter_mut().zip(format) {
                    *to = from as c_char;
                }
            }
        }
        _ => {}
    }
    Ok(next)
}

/// Returns a value's `first` and `index`, after checking them. Other fields are ignored, as C may have changed them.
///
/// # Safety
/// `value` is NULL or points to a readable `quorate_resp_value`.
unsafe fn checked_indexes(
    decoder: &quorate_resp_decoder,
    value: *const quorate_resp_value,
) -> Result<(usize, usize), quorate_status> {
    if value.is_null() {
        return Err(QUORATE_ERR_NULL);
    }
    // SAFETY: the caller guarantees that `value` is readable. Only integer fields are read, because `kind` and the
    // booleans may hold bits that are invalid in Rust.
    let (first, index, generation) = unsafe {
        (
            (&raw const (*value).first).read(),
            (&raw const (*value).index).read(),
            (&raw const (*value).generation).read(),
        )
    };
    let (first, index) = (first as usize, index as usize);
    if generation != decoder.generation() || index >= decoder.last().tape().len() || first > index {
        return Err(QUORATE_ERR_STALE);
    }
    Ok((first, index))
}

/// Returns the core's view of a value.
///
/// # Safety
/// `value` is NULL or points to a readable `quorate_resp_value`.
pub(crate) unsafe fn view_of<'a>(
    decoder: &'a quorate_resp_decoder,
    value: *const quorate_resp_value,
) -> Result<View<'a>, quorate_status> {
    // SAFETY: the caller guarantees that `value` is NULL or readable.
    let (first, _) = unsafe { checked_indexes(decoder, value) }?;
    decoder.last().view(first).ok_or(QUORATE_ERR_STALE)
}

/// Returns a value's `kind` as an integer, because C may have stored any number in it. Returns 0 for NULL.
///
/// # Safety
/// `value` is NULL or points to a readable `quorate_resp_value`.
unsafe fn kind_number(value: *const quorate_resp_value) -> i32 {
    if value.is_null() {
        return 0;
    }
    // SAFETY: the caller guarantees that `value` is readable, and a C enum has the size of an int.
    unsafe { (&raw const (*value).kind).cast::<i32>().read() }
}

/// Returns whether `value` is a RESP3 null, a null bulk string or a null array. Returns false if the pointer is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_is_null(value: *const quorate_resp_value) -> bool {
    boundary::guard(|| {
        // SAFETY: the header requires that `value` is NULL or readable.
        let kind = unsafe { kind_number(value) };
        [Kind::Null, Kind::NullBulk, Kind::NullArray]
            .iter()
            .any(|&null| null as i32 == kind)
    })
}

/// Returns whether `value` is a simple error or a bulk error. Returns false if the pointer is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_is_error(value: *const quorate_resp_value) -> bool {
    boundary::guard(|| {
        // SAFETY: the header requires that `value` is NULL or readable.
        let kind = unsafe { kind_number(value) };
        [Kind::SimpleError, Kind::BulkError]
            .iter()
            .any(|&error| error as i32 == kind)
    })
}

/// {@core resp::View::is_confirmation}
///
/// Returns false if `value` is NULL or stale.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_is_confirmation(
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
) -> bool {
    boundary::guard(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let Ok(decoder) = (unsafe { quorate_resp_decoder::get(decoder) }) else {
            return false;
        };
        // SAFETY: the header requires that `value` is NULL or readable.
        unsafe { view_of(decoder, value) }.is_ok_and(|push| push.is_confirmation())
    })
}

/// Initializes `cursor` to iterate over the children of `value` with quorate_resp_next. These are the elements of an
/// array, set or push, the alternating keys and values of a map, or the chunks of a streamed string. Takes constant
/// time.
///
/// Returns QUORATE_ERR_WRONG_KIND for other kinds, or QUORATE_ERR_STALE if the value is stale.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_children(
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
    cursor: *mut quorate_resp_cursor,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get(decoder) }?;
        // SAFETY: the header requires that `value` is NULL or readable.
        let (_, index) = unsafe { checked_indexes(decoder, value) }?;
        let batch = decoder.last();
        let token = batch.tape().get(index).ok_or(QUORATE_ERR_STALE)?;
        if !token.kind().has_children() {
            return Err(QUORATE_ERR_WRONG_KIND);
        }
        let end = after(batch.tape(), index)? as u32;
        let cursor_value = quorate_resp_cursor {
            next: index as u32 + 1,
            run_end: end,
            end,
            generation: decoder.generation(),
        };
        // SAFETY: the header requires that `cursor` is NULL or writable.
        unsafe { put(cursor, cursor_value) }?;
        Ok(QUORATE_OK)
    })
}

/// Initializes `cursor` to iterate over the attributes of `value`, as alternating keys and values. If there are none,
/// the first quorate_resp_next returns QUORATE_END. Takes constant time.
///
/// Returns QUORATE_ERR_STALE if the value is stale.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_attributes(
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
    cursor: *mut quorate_resp_cursor,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get(decoder) }?;
        // SAFETY: the header requires that `value` is NULL or readable.
        let (first, index) = unsafe { checked_indexes(decoder, value) }?;
        let cursor_value = quorate_resp_cursor {
            next: first as u32,
            run_end: first as u32,
            end: index as u32,
            generation: decoder.generation(),
        };
        // SAFETY: the header requires that `cursor` is NULL or writable.
        unsafe { put(cursor, cursor_value) }?;
        Ok(QUORATE_OK)
    })
}

/// Writes the next value of `cursor` to `value`, and advances the cursor. Takes constant time, apart from skipping the
/// value's attributes.
///
/// After the last value, returns QUORATE_END and leaves `value` unchanged. Returns QUORATE_ERR_STALE if the decoder has
/// changed since the cursor was initialized.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_next(
    decoder: *const quorate_resp_decoder,
    cursor: *mut quorate_resp_cursor,
    value: *mut quorate_resp_value,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get(decoder) }?;
        if cursor.is_null() || value.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        // SAFETY: `cursor` is non-null and writable, as the header requires. It has only integers, so any bits are
        // valid.
        let cursor = unsafe { &mut *cursor };
        if cursor.generation != decoder.generation() {
            return Err(QUORATE_ERR_STALE);
        }
        let batch = decoder.last();
        let tape = batch.tape();
        while cursor.next >= cursor.run_end {
            if cursor.next >= cursor.end {
                return Ok(QUORATE_END);
            }
            // The header of the next attribute lies between two runs.
            let header = cursor.next as usize;
            if tape.get(header).is_none_or(|token| token.kind() != Kind::Attribute) {
                return Err(QUORATE_ERR_STALE);
            }
            cursor.run_end = after(tape, header)? as u32;
            cursor.next += 1;
        }
        let token = tape.get(cursor.next as usize).ok_or(QUORATE_ERR_STALE)?;
        // A stream's end marker is not a value.
        if token.kind() == Kind::End || token.kind() == Kind::Chunk && token.length() == 0 {
            cursor.next = cursor.run_end;
            return Ok(QUORATE_END);
        }
        // SAFETY: `value` is non-null (checked above), and the header requires that it is writable.
        cursor.next = write_value(decoder, cursor.next as usize, unsafe { &mut *value.cast() })? as u32;
        Ok(QUORATE_OK)
    })
}

/// Copies the bytes of a string, error or big number to the `cap` bytes at `buf`, and writes their number to `len`. The
/// chunks of a streamed string are joined. No NUL is appended.
///
/// If the bytes do not fit, sets `len`, copies nothing and returns QUORATE_ERR_BUFFER_TOO_SMALL; pass NULL and a `cap`
/// of 0 to get the size. Returns QUORATE_ERR_WRONG_KIND for other kinds, or QUORATE_ERR_STALE if the value is stale.
#[unsafe(no_mangle)]
#[expect(clippy::wildcard_enum_match_arm, reason = "these kinds of value are handled alike")]
pub unsafe extern "C" fn quorate_resp_value_copy(
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
    buf: *mut u8,
    cap: usize,
    len: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get(decoder) }?;
        // SAFETY: the header requires that `value` is NULL or readable.
        let (_, index) = unsafe { checked_indexes(decoder, value) }?;
        let batch = decoder.last();
        let tape = batch.tape();
        let parts = match tape.get(index).ok_or(QUORATE_ERR_STALE)?.kind() {
            Kind::StreamedString => tape.get(index + 1..after(tape, index)?).ok_or(QUORATE_ERR_STALE)?,
            Kind::SimpleString
            | Kind::SimpleError
            | Kind::BulkString
            | Kind::BigNumber
            | Kind::BulkError
            | Kind::Verbatim
            | Kind::Chunk => &tape[index..index + 1],
            _ => return Err(QUORATE_ERR_WRONG_KIND),
        };
        let total: usize = parts.iter().map(RawToken::length).sum();
        // SAFETY: the header requires that `len` is NULL or writable.
        unsafe { put(len, total) }?;
        if total > cap {
            return Err(QUORATE_ERR_BUFFER_TOO_SMALL);
        }
        // SAFETY: the header requires that `buf` is NULL or has `cap` writable bytes, and `total` is at most `cap`.
        let mut out: &mut [MaybeUninit<u8>] = unsafe { room(buf, total) }?;
        for part in parts {
            let data = batch.bytes().get(part.position()..part.position() + part.length());
            let (now, later) = out.split_at_mut(part.length());
            for (to, &from) in now.iter_mut().zip(data.ok_or(QUORATE_ERR_STALE)?) {
                to.write(from);
            }
            out = later;
        }
        Ok(QUORATE_OK)
    })
}

/// Formats `value` as readable text, such as `{"a": [1, null]}`, which is the same in every language. Writes at most
/// `cap` bytes to `buf`, NUL-terminated.
///
/// Returns the length of the whole text without the NUL, as snprintf does; pass NULL and a `cap` of 0 to get the size.
/// Returns 0 and writes nothing if the value is NULL or stale.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_value_text(
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
    buf: *mut c_char,
    cap: usize,
) -> usize {
    boundary::guard(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let Ok(decoder) = (unsafe { quorate_resp_decoder::get(decoder) }) else {
            return 0;
        };
        // SAFETY: the header requires that `value` is NULL or readable.
        match unsafe { view_of(decoder, value) } {
            // SAFETY: the header requires that `buf` is NULL or has `cap` writable bytes.
            Ok(view) => unsafe { text(&view, buf, cap) },
            Err(_) => 0,
        }
    })
}

/// Writes a view of the value's encoded bytes, including its attributes, to `bytes`. `offset` receives their position
/// in the stream, counted from the first byte fed to the decoder. Either pointer may be NULL. The view is valid as long
/// as the value.
///
/// Returns QUORATE_ERR_STALE if the value is stale.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_value_wire(
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
    bytes: *mut quorate_bytes,
    offset: *mut u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get(decoder) }?;
        // SAFETY: the header requires that `value` is NULL or readable.
        let view = unsafe { view_of(decoder, value) }?;
        if !bytes.is_null() {
            // SAFETY: the header requires that `bytes` is NULL or writable.
            unsafe { put(bytes, quorate_bytes::of(view.raw())) }?;
        }
        if !offset.is_null() {
            // SAFETY: the header requires that `offset` is NULL or writable.
            unsafe { put(offset, view.offset()) }?;
        }
        Ok(QUORATE_OK)
    })
}

/// Writes up to `cap` of the value's tokens to `out`, in wire order and including its attributes. `count` receives the
/// total number of tokens, even if that exceeds `cap`; pass NULL and a `cap` of 0 to get it. Takes time linear in the
/// number of tokens.
///
/// Returns QUORATE_ERR_STALE if the value is stale.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_value_tokens(
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
    out: *mut quorate_resp_token,
    cap: usize,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get(decoder) }?;
        // SAFETY: the header requires that `value` is NULL or readable.
        let view = unsafe { view_of(decoder, value) }?;
        // SAFETY: the header requires that `out` is NULL or has `cap` writable tokens, and `count` is NULL or writable.
        unsafe { write_tokens(view.tokens(), out, cap, count) }
    })
}
