//! Whole replies that go into machines, and come out of them.

use quorate::resp::{Decoder, Encoder, Limits, Protocol, Value, View};

use super::decoder::quorate_resp_decoder;
use super::value::{first_value, quorate_resp_value, view_of};
use crate::boundary;
use crate::error::*;
use crate::handle::{Handle, put};

/// A reply that a machine hands out, or that quorate_resp_reply_keep made. What is in it is read like what any decoder gave out, with
/// `decoder` in the calls. Only what was kept is the caller's to free.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_resp_reply {
    /// What it is, with its bytes.
    pub value: quorate_resp_value,
    /// Whose it is: for quorate_resp_children, quorate_resp_value_text and the like.
    pub decoder: *const quorate_resp_decoder,
}

/// Keeps a value that `decoder` gave out: `reply` is a copy of it with all that is in it, and stays as it is, whatever becomes of the decoder.
/// It is read like any other value, with `reply->decoder` in the calls, and freed by quorate_resp_reply_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_reply_keep(
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
    reply: *mut quorate_resp_reply,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let bytes = unsafe { view_of(quorate_resp_decoder::get(decoder)?, value)? }.raw();
        let mut kept = quorate_resp_decoder::new(Limits::off());
        kept.hold(bytes);
        let value = first_value(&kept)?;
        let decoder = kept.open();
        // SAFETY: the caller's contract.
        if let Err(status) = unsafe { put(reply, quorate_resp_reply { value, decoder }) } {
            // SAFETY: made just now, and nobody else's.
            unsafe { quorate_resp_decoder::close(decoder) };
            return Err(status);
        }
        Ok(QUORATE_OK)
    })
}

/// Frees what quorate_resp_reply_keep made, and forgets it, so that doing so twice is harmless. NULL is ignored. A reply that a machine handed
/// out is the machine's: it is not to be freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_reply_free(reply: *mut quorate_resp_reply) {
    boundary::guard(|| {
        // SAFETY: NULL or readable and writable, as the header says it.
        if let Some(reply) = unsafe { reply.as_mut() } {
            let decoder = core::mem::replace(&mut reply.decoder, core::ptr::null());
            // SAFETY: the caller's contract.
            unsafe { quorate_resp_decoder::close(decoder.cast_mut()) };
        }
    });
}

/// Reads exactly one reply.
pub(crate) fn one_reply(bytes: &[u8]) -> Result<Value, quorate_status> {
    of_one_reply(bytes, |reply| reply.to_value())
}

/// Reads from exactly one reply, where it lies.
pub(crate) fn of_one_reply<T>(bytes: &[u8], read: impl FnOnce(View<'_>) -> T) -> Result<T, quorate_status> {
    let mut decoder = Decoder::default();
    decoder.feed(bytes);
    let found = match decoder.poll() {
        Ok(Some(view)) => read(view),
        Ok(None) => return Err(QUORATE_ERR_INVALID_ARGUMENT),
        Err(error) => return Err(quorate_status::of_code(error.code())),
    };
    if decoder.buffered() > 0 {
        return Err(QUORATE_ERR_INVALID_ARGUMENT);
    }
    Ok(found)
}

/// A value that a decoder gave out.
///
/// # Safety
/// As [`Handle::get`] and [`view_of`].
pub(crate) unsafe fn one_value(
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
) -> Result<Value, quorate_status> {
    // SAFETY: the caller's contract, for both.
    unsafe { Ok(view_of(quorate_resp_decoder::get(decoder)?, value)?.to_value()) }
}

/// Where the reply lies that was handed out last.
pub(crate) struct Kept(*mut quorate_resp_decoder);

impl Default for Kept {
    fn default() -> Self {
        // What is kept here was taken in already, by a decoder with limits.
        Self(quorate_resp_decoder::new(Limits::off()).open())
    }
}

impl Drop for Kept {
    fn drop(&mut self) {
        // SAFETY: made by `open`, and nobody else's to close.
        unsafe { quorate_resp_decoder::close(self.0) };
    }
}

impl Kept {
    /// Keeps a reply, in place of the one before. A push among values is refused, for no wire can carry it.
    pub(crate) fn keep(&mut self, value: &Value) -> Result<quorate_resp_reply, quorate_status> {
        let mut encoder = Encoder::new(Protocol::Resp3);
        let written = encoder.value(value);
        written.map_err(|error| quorate_status::of_code(error.code()))?;
        self.keep_raw(encoder.as_bytes())
    }

    /// The same for a reply as it came.
    pub(crate) fn keep_raw(&mut self, reply: &[u8]) -> Result<quorate_resp_reply, quorate_status> {
        // SAFETY: made by `open`. A caller who has freed it in spite of all gets an error.
        let decoder = unsafe { quorate_resp_decoder::get_mut(self.0) }?;
        decoder.hold(reply);
        let value = first_value(decoder)?;
        let decoder = self.0;
        Ok(quorate_resp_reply { value, decoder })
    }
}
