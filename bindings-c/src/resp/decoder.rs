//! Decoding replies, for clients.

use core::ffi::c_char;
use std::sync::atomic::{AtomicU64, Ordering};

use quorate::resp::{Batch, Decoder, Error, Limits};
use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

use super::limits::quorate_resp_limits;
use super::tape::{quorate_resp_token, write_tokens};
use super::value::{quorate_resp_value, write_value};
use crate::boundary;
use crate::bytes::{quorate_bytes, slice, text};
use crate::error::*;
use crate::handle::{Handle, handle, put};
use crate::lifecycle::lifecycle;

/// An incremental decoder for RESP2 and RESP3 replies and pushes.
///
/// Feed it the bytes that were read, then poll until it returns QUORATE_NEED_MORE. Values, errors and offsets do not
/// depend on how the input is split. After an error, every poll returns that error until quorate_resp_decoder_reset.
pub struct quorate_resp_decoder {
    /// Identifies the last poll, across all decoders. Values and cursors carry it, so that stale ones are detected.
    generation: u64,
    inner: Decoder,
    /// The buffer that `reserve` returned, until the next change.
    tail: quorate_bytes,
}
handle!(quorate_resp_decoder, b"Qdecode\x01");
lifecycle!(quorate_resp_decoder: free);

/// The number of decoders created so far.
static DECODERS: AtomicU64 = AtomicU64::new(0);

impl quorate_resp_decoder {
    pub(super) fn new(limits: Limits) -> Self {
        Self {
            // Generations of different decoders are far apart, and unlike typical uninitialised memory.
            generation: scatter(DECODERS.fetch_add(1, Ordering::Relaxed)),
            inner: Decoder::new(limits),
            tail: quorate_bytes::of(&[]),
        }
    }

    #[inline]
    pub(super) fn generation(&self) -> u64 {
        self.generation
    }

    /// Returns the batch of the last poll.
    #[inline]
    pub(super) fn last(&self) -> Batch<'_> {
        self.inner.last()
    }

    /// Returns the decoder for modification, which makes all its values and cursors stale.
    #[inline]
    pub(super) fn change(&mut self) -> &mut Decoder {
        self.generation = self.generation.wrapping_add(1);
        self.tail = quorate_bytes::of(&[]);
        &mut self.inner
    }

    /// Resets the decoder, and makes one complete reply the result of its last poll.
    pub(super) fn hold(&mut self, reply: &[u8]) {
        let decoder = self.change();
        decoder.reset();
        decoder.feed(reply);
        // The reply is complete and well-formed: an encoder wrote it, or a decoder has already read it.
        let _ = decoder.poll();
    }

    /// Returns whether `bytes` overlap the last batch, the unread input or the reserved buffer, which feeding may move.
    fn owns(&self, bytes: quorate_bytes) -> bool {
        let input = [self.last().bytes(), self.inner.unread()].map(quorate_bytes::of);
        input.into_iter().any(|view| bytes.overlaps(view)) || bytes.overlaps(self.tail)
    }
}

/// Spreads consecutive numbers over the 64-bit range.
fn scatter(serial: u64) -> u64 {
    SplitMix64::seed_from_u64(serial).next_u64()
}

fn status_of(error: &Error) -> quorate_status {
    quorate_status::of_code(error.code())
}

/// Creates a decoder with a copy of `limits`, or with the default limits if that is NULL.
/// Free the decoder with quorate_resp_decoder_free. Returns NULL only after an internal panic.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_new(limits: *const quorate_resp_limits) -> *mut quorate_resp_decoder {
    boundary::guard(|| {
        // SAFETY: the header requires that `limits` is NULL or readable.
        let limits = unsafe { limits.as_ref() };
        quorate_resp_decoder::new(limits.map_or_else(Limits::default, |limits| limits.to_core())).open()
    })
}

/// Appends a copy of the `len` bytes at `data` to the input. Earlier values become stale.
///
/// If the decoder has stopped with an error, ignores the bytes and returns that error.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_feed(
    decoder: *mut quorate_resp_decoder,
    data: *const u8,
    len: usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get_mut(decoder) }?;
        if decoder.owns(quorate_bytes { data, len }) {
            return Err(QUORATE_ERR_INVALID_ARGUMENT);
        }
        // SAFETY: the header requires that `data` has `len` readable bytes.
        let bytes = unsafe { slice(data, len) }?;
        if let Some(error) = decoder.inner.error() {
            return Err(status_of(error));
        }
        decoder.change().feed(bytes);
        Ok(QUORATE_OK)
    })
}

/// Reserves at least `len` bytes to read into, which avoids the copy that feeding makes. `data` and `cap` receive the
/// buffer's address and size. Fill it, then call quorate_resp_decoder_commit. The buffer is valid until the next call
/// that changes the decoder. Earlier values become stale.
///
/// All `len` bytes are allocated, so request the size of one read, such as 16 KiB. Do not pass the result of
/// quorate_resp_decoder_needed without an upper bound, because the peer controls it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_reserve(
    decoder: *mut quorate_resp_decoder,
    len: usize,
    data: *mut *mut u8,
    cap: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get_mut(decoder) }?;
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

/// Appends the first `len` bytes of the reserved buffer to the input. Earlier values become stale.
///
/// Returns QUORATE_ERR_COMMIT_TOO_LONG if `len` exceeds the size from quorate_resp_decoder_reserve.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_commit(decoder: *mut quorate_resp_decoder, len: usize) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get_mut(decoder) }?;
        match decoder.change().commit(len) {
            Ok(()) => Ok(QUORATE_OK),
            Err(error) => Err(quorate_status::of_code(error.code())),
        }
    })
}

/// Writes the next reply or push to `value`. Its `kind` tells them apart. Earlier values become stale.
///
/// Returns QUORATE_NEED_MORE and leaves `value` unchanged if none is complete yet. Returns an error if the input is not
/// valid RESP or exceeds a limit, and repeats it until a reset. Replies that precede the error are returned first.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_poll(
    decoder: *mut quorate_resp_decoder,
    value: *mut quorate_resp_value,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get_mut(decoder) }?;
        if value.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        match decoder.change().poll() {
            Ok(Some(_)) => {}
            Ok(None) => return Ok(QUORATE_NEED_MORE),
            Err(error) => return Err(status_of(&error)),
        }
        // SAFETY: `value` is non-null (checked above), and the header requires that it is writable.
        write_value(decoder, 0, unsafe { &mut *value.cast() })?;
        Ok(QUORATE_OK)
    })
}

/// Writes up to `cap` complete replies and pushes to `values`, in order, and their number to `count`. They are all
/// valid at the same time, and earlier values become stale. Process them and call this again, until it returns
/// QUORATE_NEED_MORE, which sets `count` to 0.
///
/// Returns QUORATE_ERR_INVALID_ARGUMENT if `cap` is 0. Returns a decoding error only if no reply precedes it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_poll_all(
    decoder: *mut quorate_resp_decoder,
    values: *mut quorate_resp_value,
    cap: usize,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get_mut(decoder) }?;
        if values.is_null() || count.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        if cap == 0 {
            return Err(QUORATE_ERR_INVALID_ARGUMENT);
        }
        let replies = match decoder.change().poll_up_to(cap) {
            Ok(batch) => batch.len(),
            Err(error) => return Err(status_of(&error)),
        };
        let mut next = 0;
        for at in 0..replies.min(cap) {
            // SAFETY: `values` is non-null, the header requires that it has `cap` writable values, and `at < cap`.
            next = write_value(decoder, next, unsafe { &mut *values.add(at).cast() })?;
        }
        // SAFETY: the header requires that `count` is NULL or writable.
        unsafe { put(count, replies) }?;
        Ok(if replies == 0 { QUORATE_NEED_MORE } else { QUORATE_OK })
    })
}

/// {@core resp::Decoder::reset} This clears an error, and earlier values become stale.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_reset(decoder: *mut quorate_resp_decoder) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        unsafe { quorate_resp_decoder::get_mut(decoder) }?.change().reset();
        Ok(QUORATE_OK)
    })
}

/// {@core resp::Decoder::needed} The peer controls this number, so treat it as a hint.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_needed(decoder: *const quorate_resp_decoder) -> usize {
    // SAFETY: the header requires that `decoder` is NULL or a live handle.
    boundary::guard(|| unsafe { quorate_resp_decoder::get(decoder) }.map_or(0, |decoder| decoder.inner.needed()))
}

/// {@core resp::Decoder::buffered}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_buffered(decoder: *const quorate_resp_decoder) -> usize {
    // SAFETY: the header requires that `decoder` is NULL or a live handle.
    boundary::guard(|| unsafe { quorate_resp_decoder::get(decoder) }.map_or(0, |decoder| decoder.inner.buffered()))
}

/// Sets `out` to the bytes that were fed and not yet returned as replies. Use it to switch the connection to another
/// protocol. The view is valid until the next call that changes the decoder.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_unread(
    decoder: *const quorate_resp_decoder,
    out: *mut quorate_bytes,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let unread = quorate_bytes::of(unsafe { quorate_resp_decoder::get(decoder) }?.inner.unread());
        // SAFETY: the header requires that `out` is NULL or writable.
        unsafe { put(out, unread) }?;
        Ok(QUORATE_OK)
    })
}

/// {@core resp::Decoder::offset} Offsets count from the first byte fed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_offset(decoder: *const quorate_resp_decoder) -> u64 {
    // SAFETY: the header requires that `decoder` is NULL or a live handle.
    boundary::guard(|| unsafe { quorate_resp_decoder::get(decoder) }.map_or(0, |decoder| decoder.inner.offset()))
}

/// Returns a hash of the decoder's state, which is the same on every platform and in every language.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_state_hash(decoder: *const quorate_resp_decoder) -> u64 {
    // SAFETY: the header requires that `decoder` is NULL or a live handle.
    boundary::guard(|| unsafe { quorate_resp_decoder::get(decoder) }.map_or(0, |decoder| decoder.inner.state_hash()))
}

/// Returns the error that stopped the decoder, or QUORATE_OK if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_error_code(decoder: *const quorate_resp_decoder) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get(decoder) }?;
        Ok(decoder.inner.error().map_or(QUORATE_OK, status_of))
    })
}

/// Returns the stream offset of the invalid byte that stopped the decoder, or 0 if there is no error.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_error_offset(decoder: *const quorate_resp_decoder) -> u64 {
    boundary::guard(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get(decoder) };
        decoder
            .ok()
            .and_then(|decoder| decoder.inner.error())
            .map_or(0, |error| error.offset)
    })
}

/// Writes the message of the decoder's error to `buf`: at most `cap` bytes, NUL-terminated. An example is
/// `at byte 12: expected a digit, found "a"`.
///
/// Returns the length of the whole message without the NUL, as snprintf does; pass NULL and a `cap` of 0 to get the
/// size. Returns 0 and writes nothing if there is no error.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_error(
    decoder: *const quorate_resp_decoder,
    buf: *mut c_char,
    cap: usize,
) -> usize {
    // SAFETY: the header requires that `decoder` is NULL or a live handle, and `buf` is NULL or has `cap` writable
    // bytes.
    boundary::guard(|| unsafe { error_text(decoder, buf, cap, |error| error.to_string()) })
}

/// Writes a description of the input that was expected at the error's offset, such as `a digit`. `buf`, `cap` and the
/// result are as for quorate_resp_decoder_error.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_error_expected(
    decoder: *const quorate_resp_decoder,
    buf: *mut c_char,
    cap: usize,
) -> usize {
    // SAFETY: the header requires that `decoder` is NULL or a live handle, and `buf` is NULL or has `cap` writable
    // bytes.
    boundary::guard(|| unsafe { error_text(decoder, buf, cap, Error::expected) })
}

/// Writes the input that was found at the error's offset, quoted and escaped. `buf`, `cap` and the result are as for
/// quorate_resp_decoder_error.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_error_found(
    decoder: *const quorate_resp_decoder,
    buf: *mut c_char,
    cap: usize,
) -> usize {
    // SAFETY: the header requires that `decoder` is NULL or a live handle, and `buf` is NULL or has `cap` writable
    // bytes.
    boundary::guard(|| unsafe { error_text(decoder, buf, cap, Error::found) })
}

/// Writes `describe` of the decoder's error as snprintf would, and returns its full length, or 0 if there is no error.
///
/// # Safety
/// `decoder` is NULL or a live handle, and `buf` is NULL or has `cap` writable bytes.
unsafe fn error_text(
    decoder: *const quorate_resp_decoder,
    buf: *mut c_char,
    cap: usize,
    describe: impl FnOnce(&Error) -> String,
) -> usize {
    // SAFETY: the caller guarantees that `decoder` is NULL or a live handle.
    match unsafe { quorate_resp_decoder::get(decoder) }
        .ok()
        .and_then(|decoder| decoder.inner.error())
    {
        // SAFETY: the caller guarantees that `buf` is NULL or has `cap` writable bytes.
        Some(error) => unsafe { text(&describe(error), buf, cap) },
        None => 0,
    }
}

/// Writes up to `cap` tokens of the incomplete reply to `out`, as far as the last poll read it. `count` receives the
/// total number of tokens, even if that exceeds `cap`; pass NULL and a `cap` of 0 to get it. Takes time linear in the
/// number of tokens.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_decoder_tokens(
    decoder: *const quorate_resp_decoder,
    out: *mut quorate_resp_token,
    cap: usize,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `decoder` is NULL or a live handle.
        let decoder = unsafe { quorate_resp_decoder::get(decoder) }?;
        // SAFETY: the header requires that `out` is NULL or has `cap` writable tokens, and `count` is NULL or writable.
        unsafe { write_tokens(decoder.inner.tokens(), out, cap, count) }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generations_of_decoders_are_far_apart() {
        let mut all: Vec<u64> = (0..10_000).map(scatter).collect();
        all.sort_unstable();
        assert!(all.windows(2).all(|pair| pair[1] - pair[0] > 1_000_000));
        assert!(all[0] > 1_000_000);
    }
}
