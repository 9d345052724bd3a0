//! Decoding requests, for servers.

use core::ffi::c_char;

use quorate::resp::{RequestDecoder, RequestLimits, split_inline};

use super::limits::quorate_resp_request_limits;
use crate::boundary;
use crate::bytes::{quorate_bytes, room, slice, text};
use crate::error::*;
use crate::handle::{Handle, handle, put};
use crate::lifecycle::lifecycle;

/// An incremental decoder for client requests. Like redis-server, it accepts arrays of bulk strings and inline commands
/// with quoting, and skips empty requests.
///
/// Feed it the bytes that were read, then poll until it returns QUORATE_NEED_MORE. After an error, every poll returns
/// that error until quorate_resp_request_decoder_reset.
pub struct quorate_resp_request_decoder {
    inner: RequestDecoder,
    /// The arguments of the last polled request, which C has a pointer to.
    args: Vec<quorate_bytes>,
    /// The buffer that `reserve` returned, until the next change.
    tail: quorate_bytes,
}
handle!(quorate_resp_request_decoder, b"Qreques\x01");
lifecycle!(quorate_resp_request_decoder: free);

/// A decoded request. Its arguments are valid until the next call that changes its decoder, and are never freed by the
/// caller.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_resp_request {
    /// The arguments, starting with the command name. They may contain any bytes, and are not NUL-terminated.
    pub args: *const quorate_bytes,
    /// The number of elements in `args`, at least 1.
    pub count: usize,
    /// The stream offset of the request's first byte, counted from the first byte fed to the decoder.
    pub offset: u64,
    /// Whether this was an inline request: a line of space-separated words.
    pub is_inline: bool,
}

impl quorate_resp_request_decoder {
    /// Returns the decoder for modification, which invalidates the last request and the reserved buffer.
    fn change(&mut self) -> &mut RequestDecoder {
        self.args.clear();
        self.tail = quorate_bytes::of(&[]);
        &mut self.inner
    }

    /// Returns whether `bytes` overlap the last request or the reserved buffer, which feeding may reallocate.
    fn owns(&self, bytes: quorate_bytes) -> bool {
        bytes.overlaps(self.tail) || self.args.iter().any(|&arg| bytes.overlaps(arg))
    }
}

/// Creates a request decoder with a copy of `limits`, or with the default limits if that is NULL.
/// Free the decoder with quorate_resp_request_decoder_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_new(
    limits: *const quorate_resp_request_limits,
) -> *mut quorate_resp_request_decoder {
    boundary::guard(|| {
        // SAFETY: the header requires that `limits` is NULL or readable.
        let limits = unsafe { limits.as_ref() };
        quorate_resp_request_decoder {
            inner: RequestDecoder::new(limits.map_or_else(RequestLimits::default, |limits| limits.to_core())),
            args: Vec::new(),
            tail: quorate_bytes::of(&[]),
        }
        .open()
    })
}

/// {@core resp::RequestDecoder::set_authenticated} An unauthenticated client may send at most 10 arguments of at most
/// 16,384 bytes each. This call invalidates the last polled request.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_set_authenticated(
    decoder: *mut quorate_resp_request_decoder,
    authenticated: bool,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        unsafe { quorate_resp_request_decoder::get_mut(decoder) }?
            .change()
            .set_authenticated(authenticated);
        Ok(QUORATE_OK)
    })
}

/// Appends a copy of the `len` bytes at `data` to the input.
///
/// If the decoder has stopped with an error, ignores the bytes and returns that error.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_feed(
    decoder: *mut quorate_resp_request_decoder,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_request_decoder::get_mut(decoder) }?;
        if decoder.owns(quorate_bytes { data, len }) {
            return Err(QUORATE_ERR_INVALID_ARGUMENT);
        }
        // SAFETY: the header requires that `data` has `len` readable bytes.
        let bytes = unsafe { slice(data, len) }?;
        if let Some(error) = decoder.inner.error() {
            return Err(quorate_status::of_code(error.code()));
        }
        decoder.change().feed(bytes);
        Ok(QUORATE_OK)
    })
}

/// Reserves at least `len` bytes to read into, which avoids the copy that feeding makes. `data` and `cap` receive the
/// buffer's address and size. Fill it, then call quorate_resp_request_decoder_commit. The buffer is valid until the
/// next call that changes the decoder.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_reserve(
    decoder: *mut quorate_resp_request_decoder,
    len: usize,
    data: *mut *mut u8,
    cap: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_request_decoder::get_mut(decoder) }?;
        if data.is_null() || cap.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        if len > isize::MAX as usize / 2 {
            return Err(QUORATE_ERR_INVALID_ARGUMENT);
        }
        let tail = decoder.change().reserve(len);
        // SAFETY: the header requires that `data` and `cap` are NULL or writable.
        unsafe {
            put(data, tail.as_mut_ptr())?;
            put(cap, tail.len())?;
        }
        decoder.tail = quorate_bytes::of(tail);
        Ok(QUORATE_OK)
    })
}

/// Appends the first `len` bytes of the reserved buffer to the input.
///
/// Returns QUORATE_ERR_COMMIT_TOO_LONG if `len` exceeds the size from quorate_resp_request_decoder_reserve.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_commit(
    decoder: *mut quorate_resp_request_decoder,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_request_decoder::get_mut(decoder) }?;
        match decoder.change().commit(len) {
            Ok(()) => Ok(QUORATE_OK),
            Err(error) => Err(quorate_status::of_code(error.code())),
        }
    })
}

/// Writes the next request to `request`.
///
/// Returns QUORATE_NEED_MORE and leaves `request` unchanged if none is complete yet. Returns an error if the input is
/// not a valid request or exceeds a limit, and repeats it until a reset.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_poll(
    decoder: *mut quorate_resp_request_decoder,
    request: *mut quorate_resp_request,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_request_decoder::get_mut(decoder) }?;
        if request.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        decoder.change();
        let (offset, is_inline) = match decoder.inner.poll() {
            Ok(Some(next)) => {
                decoder.args.extend(next.args().map(quorate_bytes::of));
                (next.offset(), next.is_inline())
            }
            Ok(None) => return Ok(QUORATE_NEED_MORE),
            Err(error) => return Err(quorate_status::of_code(error.code())),
        };
        let next = quorate_resp_request {
            args: decoder.args.as_ptr(),
            count: decoder.args.len(),
            offset,
            is_inline,
        };
        // SAFETY: the header requires that `request` is NULL or writable.
        unsafe { put(request, next) }?;
        Ok(QUORATE_OK)
    })
}

/// {@core resp::RequestDecoder::reset} This clears an error.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_reset(
    decoder: *mut quorate_resp_request_decoder,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        unsafe { quorate_resp_request_decoder::get_mut(decoder) }?
            .change()
            .reset();
        Ok(QUORATE_OK)
    })
}

/// {@core resp::RequestDecoder::needed} The client controls this number, so treat it as a hint.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_needed(decoder: *const quorate_resp_request_decoder) -> usize {
    boundary::guard(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_request_decoder::get(decoder) };
        decoder.map_or(0, |decoder| decoder.inner.needed())
    })
}

/// {@core resp::RequestDecoder::buffered}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_buffered(decoder: *const quorate_resp_request_decoder) -> usize {
    boundary::guard(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_request_decoder::get(decoder) };
        decoder.map_or(0, |decoder| decoder.inner.buffered())
    })
}

/// {@core resp::RequestDecoder::offset} Offsets count from the first byte fed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_offset(decoder: *const quorate_resp_request_decoder) -> u64 {
    boundary::guard(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_request_decoder::get(decoder) };
        decoder.map_or(0, |decoder| decoder.inner.offset())
    })
}

/// Returns a hash of the decoder's state, which is the same on every platform and in every language.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_state_hash(decoder: *const quorate_resp_request_decoder) -> u64 {
    boundary::guard(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_request_decoder::get(decoder) };
        decoder.map_or(0, |decoder| decoder.inner.state_hash())
    })
}

/// Returns the error that stopped the decoder, or QUORATE_OK if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_error_code(
    decoder: *const quorate_resp_request_decoder,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_request_decoder::get(decoder) }?;
        Ok(decoder
            .inner
            .error()
            .map_or(QUORATE_OK, |error| quorate_status::of_code(error.code())))
    })
}

/// Returns the stream offset of the invalid input that stopped the decoder, or 0 if there is no error.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_error_offset(
    decoder: *const quorate_resp_request_decoder,
) -> u64 {
    boundary::guard(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_request_decoder::get(decoder) };
        decoder
            .ok()
            .and_then(|decoder| decoder.inner.error())
            .map_or(0, |error| error.offset)
    })
}

/// Writes the message of the decoder's error to `buf`: at most `cap` bytes, NUL-terminated. It is the text of
/// redis-server, such as `Protocol error: expected '$', got 'x'`.
///
/// Returns the length of the whole message without the NUL, as snprintf does; pass NULL and a `cap` of 0 to get the
/// size. Returns 0 and writes nothing if there is no error.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_request_decoder_error(
    decoder: *const quorate_resp_request_decoder,
    buf: *mut c_char,
    cap: usize,
) -> usize {
    boundary::guard(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_request_decoder::get(decoder) };
        match decoder.ok().and_then(|decoder| decoder.inner.error()) {
            // SAFETY: the header requires that `buf` is NULL or has `cap` writable bytes.
            Some(error) => unsafe { text(error, buf, cap) },
            None => 0,
        }
    })
}

/// Splits the `len` bytes at `line` into words, by the quoting rules of inline commands. Double quotes allow the
/// escapes `\n`, `\r`, `\t`, `\b`, `\a` and `\xHH`, and single quotes allow `\'`.
///
/// The unquoted bytes are written to the `cap` bytes at `buf`, a view of each word to the `words_cap` elements at
/// `words`, and the number of words to `count`. A `cap` of `len` and a `words_cap` of `len / 2 + 1` always suffice.
///
/// Returns QUORATE_ERR_BUFFER_TOO_SMALL if either is too small, and then sets only `count`. Returns
/// QUORATE_ERR_UNBALANCED_QUOTES if a quote is not closed, or a closing quote is directly followed by text.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_split_inline(
    line: *const u8,
    len: usize,
    buf: *mut u8,
    cap: usize,
    words: *mut quorate_bytes,
    words_cap: usize,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `line` has `len` readable bytes.
        let line = unsafe { slice(line, len) }?;
        let split = split_inline(line).map_err(|error| quorate_status::of_code(error.code()))?;
        let total: usize = split.iter().map(Vec::len).sum();
        // SAFETY: the header requires that `count` is NULL or writable.
        unsafe { put(count, split.len()) }?;
        if total > cap || split.len() > words_cap {
            return Err(QUORATE_ERR_BUFFER_TOO_SMALL);
        }
        // SAFETY: the header requires `cap` writable bytes at `buf` and `words_cap` writable views at `words`, and the
        // lengths were checked against these above.
        let (mut bytes, views) = unsafe { (room(buf, total)?, room(words, split.len())?) };
        for (word, view) in split.iter().zip(views) {
            let (now, later) = bytes.split_at_mut(word.len());
            for (to, &from) in now.iter_mut().zip(word) {
                to.write(from);
            }
            view.write(quorate_bytes {
                data: now.as_ptr().cast(),
                len: word.len(),
            });
            bytes = later;
        }
        Ok(QUORATE_OK)
    })
}
