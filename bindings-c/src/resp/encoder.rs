//! Encoding replies and pushes, for servers, proxies and visualizers.

use core::ffi::c_char;

use quorate::resp::{EncodeError, Encoder, Protocol};

use super::decoder::quorate_resp_decoder;
use super::value::{quorate_resp_value, view_of};
use crate::boundary;
use crate::bytes::{quorate_buffer, quorate_bytes, slice};
use crate::error::*;
use crate::handle::{Handle, handle, put};
use crate::lifecycle::lifecycle;

/// An encoder for RESP2 or RESP3 replies and pushes. Its output is always well-formed.
///
/// In RESP2, values are downgraded as by redis-server: maps to arrays of keys and values; sets and pushes to arrays;
/// doubles, big numbers and verbatim strings to bulk strings; booleans to 1 and 0; nulls to `$-1`. Attributes are
/// omitted.
///
/// A call that fails writes nothing and leaves the encoder unchanged. Writing a value inside a streamed string returns
/// QUORATE_ERR_CHUNK_EXPECTED, and a header for more than INT64_MAX values returns QUORATE_ERR_TOO_MANY_ELEMENTS. Each
/// function lists its other errors.
pub struct quorate_resp_encoder {
    inner: Encoder,
}
handle!(quorate_resp_encoder, b"Qencode\x01");
lifecycle!(quorate_resp_encoder: free);

/// Calls `write` on the encoder, and converts its result to a status.
///
/// # Safety
/// `encoder` is NULL or a live handle.
unsafe fn call(
    encoder: *mut quorate_resp_encoder,
    write: impl FnOnce(&mut Encoder) -> Result<(), EncodeError>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `encoder` is NULL or a live handle.
    let encoder = unsafe { quorate_resp_encoder::get_mut(encoder) }?;
    match write(&mut encoder.inner) {
        Ok(()) => Ok(QUORATE_OK),
        Err(error) => Err(quorate_status::of_code(error.code())),
    }
}

/// Borrows bytes to encode. Rejects bytes that point into the encoder itself, because writing may reallocate it.
///
/// # Safety
/// `encoder` is NULL or a live handle, and `data` has `len` readable bytes that are not modified during `'a`.
unsafe fn input<'a>(
    encoder: *const quorate_resp_encoder,
    data: *const u8,
    len: usize,
) -> Result<&'a [u8], quorate_status> {
    // SAFETY: the caller guarantees that `encoder` is NULL or a live handle.
    let own = quorate_bytes::of(unsafe { quorate_resp_encoder::get(encoder) }?.inner.as_bytes());
    if own.overlaps(quorate_bytes { data, len }) {
        return Err(QUORATE_ERR_INVALID_ARGUMENT);
    }
    // SAFETY: the caller guarantees that `data` has `len` readable bytes.
    unsafe { slice(data, len) }
}

fn protocol_of(number: i32) -> Result<Protocol, quorate_status> {
    let number = u64::try_from(number).ok();
    number
        .and_then(Protocol::from_number)
        .ok_or(QUORATE_ERR_INVALID_ARGUMENT)
}

/// Creates an encoder for RESP version `protocol`. Free it with quorate_resp_encoder_free. Returns NULL unless
/// `protocol` is 2 or 3.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_resp_encoder_new(protocol: i32) -> *mut quorate_resp_encoder {
    boundary::guard(|| match protocol_of(protocol) {
        Ok(protocol) => quorate_resp_encoder {
            inner: Encoder::new(protocol),
        }
        .open(),
        Err(_) => core::ptr::null_mut(),
    })
}

/// Returns the RESP version that the encoder writes, 2 or 3.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_protocol(encoder: *const quorate_resp_encoder) -> u32 {
    boundary::guard(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        let encoder = unsafe { quorate_resp_encoder::get(encoder) };
        encoder.map_or(0, |encoder| u32::from(encoder.inner.protocol().number()))
    })
}

/// {@core resp::Encoder::set_protocol}
///
/// Returns QUORATE_ERR_INVALID_ARGUMENT unless `protocol` is 2 or 3, or QUORATE_ERR_INCOMPLETE inside a value.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_set_protocol(
    encoder: *mut quorate_resp_encoder,
    protocol: i32,
) -> quorate_status {
    boundary::status(|| {
        let protocol = protocol_of(protocol)?;
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.set_protocol(protocol)) }
    })
}

/// {@core resp::Encoder::is_complete}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_is_complete(encoder: *const quorate_resp_encoder) -> bool {
    // SAFETY: the header requires that `encoder` is NULL or a live handle.
    boundary::guard(|| unsafe { quorate_resp_encoder::get(encoder) }.is_ok_and(|encoder| encoder.inner.is_complete()))
}

/// Sets `out` to the bytes of the complete values that were not yet taken. The view excludes an incomplete value, and
/// is valid until the next call that changes the encoder.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_bytes(
    encoder: *const quorate_resp_encoder,
    out: *mut quorate_bytes,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        let encoder = unsafe { quorate_resp_encoder::get(encoder) }?;
        // SAFETY: the header requires that `out` is NULL or writable.
        unsafe { put(out, quorate_bytes::of(encoder.inner.as_bytes())) }?;
        Ok(QUORATE_OK)
    })
}

/// Moves the bytes of the complete values to the end of `buffer`, or discards them if `buffer` is NULL. An incomplete
/// value stays, and can still be finished.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_take(
    encoder: *mut quorate_resp_encoder,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        let encoder = unsafe { quorate_resp_encoder::get_mut(encoder) }?;
        if !buffer.is_null() {
            // SAFETY: the header requires that `buffer` is NULL or a live handle.
            let buffer = unsafe { quorate_buffer::get_mut(buffer) }?;
            buffer.bytes.extend_from_slice(encoder.inner.as_bytes());
        }
        drop(encoder.inner.take());
        Ok(QUORATE_OK)
    })
}

/// {@core resp::Encoder::clear}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_clear(encoder: *mut quorate_resp_encoder) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { quorate_resp_encoder::get_mut(encoder) }?.inner.clear();
        Ok(QUORATE_OK)
    })
}

/// {@core resp::Encoder::simple_string} Returns QUORATE_ERR_LINE_BREAK if it has a CR or LF.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_simple_string(
    encoder: *mut quorate_resp_encoder,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle, and `data` has `len` readable bytes.
        let bytes = unsafe { input(encoder, data, len) }?;
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.simple_string(bytes)) }
    })
}

/// {@core resp::Encoder::simple_error} Returns QUORATE_ERR_LINE_BREAK if it has a CR or LF.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_simple_error(
    encoder: *mut quorate_resp_encoder,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle, and `data` has `len` readable bytes.
        let bytes = unsafe { input(encoder, data, len) }?;
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.simple_error(bytes)) }
    })
}

/// {@core resp::Encoder::integer}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_integer(
    encoder: *mut quorate_resp_encoder,
    value: i64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.integer(value)) }
    })
}

/// {@core resp::Encoder::bulk_string}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_bulk_string(
    encoder: *mut quorate_resp_encoder,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle, and `data` has `len` readable bytes.
        let bytes = unsafe { input(encoder, data, len) }?;
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.bulk_string(bytes)) }
    })
}

/// {@core resp::Encoder::null}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_null(encoder: *mut quorate_resp_encoder) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.null()) }
    })
}

/// {@core resp::Encoder::null_array}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_null_array(encoder: *mut quorate_resp_encoder) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.null_array()) }
    })
}

/// {@core resp::Encoder::boolean}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_boolean(
    encoder: *mut quorate_resp_encoder,
    value: bool,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.boolean(value)) }
    })
}

/// {@core resp::Encoder::double}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_double(encoder: *mut quorate_resp_encoder, value: f64) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.double(value)) }
    })
}

/// {@core resp::Encoder::big_number} Returns QUORATE_ERR_INVALID_BIG_NUMBER for any other bytes.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_big_number(
    encoder: *mut quorate_resp_encoder,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle, and `data` has `len` readable bytes.
        let bytes = unsafe { input(encoder, data, len) }?;
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.big_number(bytes)) }
    })
}

/// {@core resp::Encoder::bulk_error}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_bulk_error(
    encoder: *mut quorate_resp_encoder,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle, and `data` has `len` readable bytes.
        let bytes = unsafe { input(encoder, data, len) }?;
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.bulk_error(bytes)) }
    })
}

/// {@core resp::Encoder::verbatim} `format` points to the tag's three bytes.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_verbatim(
    encoder: *mut quorate_resp_encoder,
    format: *const c_char,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle, and `data` has `len` readable bytes.
        let bytes = unsafe { input(encoder, data, len) }?;
        // SAFETY: the header requires that `format` is NULL or has three readable bytes.
        let format = unsafe { slice(format.cast::<u8>(), 3) }?;
        let format = [format[0], format[1], format[2]];
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.verbatim(format, bytes)) }
    })
}

/// {@core resp::Encoder::array}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_array(encoder: *mut quorate_resp_encoder, count: u64) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.array(count)) }
    })
}

/// {@core resp::Encoder::map}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_map(encoder: *mut quorate_resp_encoder, pairs: u64) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.map(pairs)) }
    })
}

/// {@core resp::Encoder::set} They are not checked for duplicates.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_set(encoder: *mut quorate_resp_encoder, count: u64) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.set(count)) }
    })
}

/// {@core resp::Encoder::push} Returns QUORATE_ERR_NESTED_PUSH inside another value.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_push(encoder: *mut quorate_resp_encoder, count: u64) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.push(count)) }
    })
}

/// {@core resp::Encoder::attributes}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_attributes(
    encoder: *mut quorate_resp_encoder,
    pairs: u64,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.attributes(pairs)) }
    })
}

/// {@core resp::Encoder::stream_string} Returns QUORATE_ERR_NOT_IN_RESP2 in RESP2.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_stream_string(encoder: *mut quorate_resp_encoder) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.stream_string()) }
    })
}

/// {@core resp::Encoder::chunk}
///
/// Returns QUORATE_ERR_EMPTY_CHUNK if `len` is 0, which on the wire would end the string, or QUORATE_ERR_CHUNK_EXPECTED
/// outside a streamed string.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_chunk(
    encoder: *mut quorate_resp_encoder,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle, and `data` has `len` readable bytes.
        let bytes = unsafe { input(encoder, data, len) }?;
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.chunk(bytes)) }
    })
}

/// {@core resp::Encoder::end_string} Returns QUORATE_ERR_UNEXPECTED_END if none is open.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_end_string(encoder: *mut quorate_resp_encoder) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.end_string()) }
    })
}

/// {@core resp::Encoder::stream_array} Returns QUORATE_ERR_NOT_IN_RESP2 in RESP2.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_stream_array(encoder: *mut quorate_resp_encoder) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.stream_array()) }
    })
}

/// {@core resp::Encoder::stream_set} Returns QUORATE_ERR_NOT_IN_RESP2 in RESP2.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_stream_set(encoder: *mut quorate_resp_encoder) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.stream_set()) }
    })
}

/// {@core resp::Encoder::stream_map} Returns QUORATE_ERR_NOT_IN_RESP2 in RESP2.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_stream_map(encoder: *mut quorate_resp_encoder) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.stream_map()) }
    })
}

/// {@core resp::Encoder::end}
///
/// Returns QUORATE_ERR_UNEXPECTED_END if none is open, QUORATE_ERR_ODD_MAP after a key without a value, or
/// QUORATE_ERR_DANGLING_ATTRIBUTE after attributes without a value.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_end(encoder: *mut quorate_resp_encoder) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.end()) }
    })
}

/// {@core resp::Encoder::view} Its elements and attributes are included, and are downgraded in RESP2 like any others.
///
/// Returns QUORATE_ERR_STALE if the value is stale, or any error from writing one of its parts.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encoder_value(
    encoder: *mut quorate_resp_encoder,
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get(decoder) }?;
        // SAFETY: the header requires that `value` is NULL or readable.
        let view = unsafe { view_of(decoder, value) }?;
        // SAFETY: the header requires that `encoder` is NULL or a live handle.
        unsafe { call(encoder, |encoder| encoder.view(&view)) }
    })
}
