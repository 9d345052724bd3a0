//! Byte views and the growable buffer.

use core::ffi::c_char;
use core::fmt;
use core::mem::MaybeUninit;

use crate::boundary;
use crate::error::quorate_status::{self, QUORATE_ERR_INVALID_ARGUMENT, QUORATE_ERR_NULL, QUORATE_OK};
use crate::handle::{Handle, handle, put};
use crate::lifecycle::lifecycle;

/// A view of bytes, not NUL-terminated. In an argument, `data` may be NULL if `len` is 0.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_bytes {
    /// The address of the first byte.
    pub data: *const u8,
    /// The number of bytes.
    pub len: usize,
}

impl quorate_bytes {
    /// Returns a view of `bytes`.
    #[inline]
    pub(crate) fn of(bytes: &[u8]) -> Self {
        Self {
            data: bytes.as_ptr(),
            len: bytes.len(),
        }
    }

    /// Returns whether the two views share a byte. Only addresses are compared; no memory is read.
    pub(crate) fn overlaps(self, other: Self) -> bool {
        let (start, other_start) = (self.data.addr(), other.data.addr());
        start < other_start.saturating_add(other.len) && other_start < start.saturating_add(self.len)
    }
}

/// Borrows `len` elements at `data`.
///
/// # Safety
/// `data` is NULL or points to `len` readable elements that are not modified during `'a`.
#[inline]
pub(crate) unsafe fn slice<'a, T>(data: *const T, len: usize) -> Result<&'a [T], quorate_status> {
    if len == 0 {
        return Ok(&[]);
    }
    if data.is_null() {
        return Err(QUORATE_ERR_NULL);
    }
    if !data.is_aligned() || len > isize::MAX as usize / size_of::<T>().max(1) {
        return Err(QUORATE_ERR_INVALID_ARGUMENT);
    }
    // SAFETY: `data` is non-null and aligned and `len` is in range (checked above); the caller guarantees the rest.
    Ok(unsafe { core::slice::from_raw_parts(data, len) })
}

/// Borrows the target of a required pointer argument.
///
/// # Safety
/// `value` is NULL or points to a readable `T` that is not modified during `'a`.
pub(crate) unsafe fn required<'a, T>(value: *const T) -> Result<&'a T, quorate_status> {
    if value.is_null() {
        return Err(QUORATE_ERR_NULL);
    }
    if !value.is_aligned() {
        return Err(QUORATE_ERR_INVALID_ARGUMENT);
    }
    // SAFETY: `value` is non-null and aligned (checked above), and the caller guarantees that it is readable.
    Ok(unsafe { &*value })
}

/// Converts each of the `len` structs at `data` with `read`.
///
/// # Safety
/// `data` is NULL or points to `len` readable elements, which meet any conditions of `read`.
pub(crate) unsafe fn each<T, U>(
    data: *const T,
    len: usize,
    read: impl FnMut(&T) -> Result<U, quorate_status>,
) -> Result<Vec<U>, quorate_status> {
    // SAFETY: the caller guarantees that `data` is NULL or has `len` readable elements.
    unsafe { slice(data, len) }?.iter().map(read).collect()
}

/// Borrows an output array of `len` elements at `data`.
///
/// # Safety
/// `data` is NULL or points to `len` writable elements that nothing else uses during `'a`. They may be uninitialised.
#[inline]
pub(crate) unsafe fn room<'a, T>(data: *mut T, len: usize) -> Result<&'a mut [MaybeUninit<T>], quorate_status> {
    // SAFETY: the caller guarantees that `data` is NULL or has `len` elements. The shared borrow ends here.
    unsafe { slice::<MaybeUninit<T>>(data.cast(), len) }?;
    if len == 0 {
        return Ok(&mut []);
    }
    // SAFETY: `slice` checked `data` and `len`, and the caller guarantees exclusive write access.
    Ok(unsafe { core::slice::from_raw_parts_mut(data.cast(), len) })
}

/// A caller's [`quorate_bytes`] whose pointer and length were checked, so that the core can read it without a copy.
#[repr(transparent)]
pub(crate) struct Checked(quorate_bytes);

impl AsRef<[u8]> for Checked {
    #[inline]
    fn as_ref(&self) -> &[u8] {
        if self.0.len == 0 {
            return &[];
        }
        // SAFETY: `checked` verified that `data` is non-null and `len` is in range; its caller guarantees the bytes.
        unsafe { core::slice::from_raw_parts(self.0.data, self.0.len) }
    }
}

/// Borrows an array of views and checks each, without a copy.
///
/// # Safety
/// `views` is NULL or points to `count` readable views, each NULL or readable. Nothing modifies them during `'a`.
#[inline]
pub(crate) unsafe fn checked<'a>(views: *const quorate_bytes, count: usize) -> Result<&'a [Checked], quorate_status> {
    // SAFETY: the caller guarantees that `views` is NULL or has `count` views, and `Checked` has their layout.
    let views = unsafe { slice(views.cast::<Checked>(), count) }?;
    for Checked(view) in views {
        if view.len > 0 && view.data.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        if view.len > isize::MAX as usize {
            return Err(QUORATE_ERR_INVALID_ARGUMENT);
        }
    }
    Ok(views)
}

/// A writer that works like snprintf: it truncates to the buffer, NUL-terminates, and counts the full length.
pub(crate) struct Text<'a> {
    buffer: &'a mut [MaybeUninit<u8>],
    length: usize,
}

impl<'a> Text<'a> {
    /// Creates a writer for the `cap` bytes at `buffer`, which may be NULL if `cap` is 0.
    ///
    /// # Safety
    /// `buffer` is NULL or points to `cap` writable bytes that nothing else uses during `'a`.
    pub(crate) unsafe fn new(buffer: *mut c_char, cap: usize) -> Result<Self, quorate_status> {
        Ok(Self {
            // SAFETY: the caller guarantees that `buffer` is NULL or has `cap` writable bytes.
            buffer: unsafe { room(buffer.cast(), cap.min(isize::MAX as usize)) }?,
            length: 0,
        })
    }

    /// Writes the NUL, and returns the full length without it.
    pub(crate) fn finish(self) -> usize {
        if let Some(last) = self.buffer.len().checked_sub(1) {
            self.buffer[self.length.min(last)].write(0);
        }
        self.length
    }
}

impl fmt::Write for Text<'_> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        let free = self.buffer.len().saturating_sub(1).saturating_sub(self.length);
        for (slot, &byte) in self
            .buffer
            .iter_mut()
            .skip(self.length)
            .zip(&text.as_bytes()[..free.min(text.len())])
        {
            slot.write(byte);
        }
        self.length += text.len();
        Ok(())
    }
}

/// Writes `value` as snprintf would, and returns its full length, or 0 if `buffer` is invalid.
///
/// # Safety
/// `buffer` is NULL or points to `cap` writable bytes.
pub(crate) unsafe fn text(value: &dyn fmt::Display, buffer: *mut c_char, cap: usize) -> usize {
    // SAFETY: the caller guarantees that `buffer` is NULL or has `cap` writable bytes.
    let Ok(mut out) = (unsafe { Text::new(buffer, cap) }) else {
        return 0;
    };
    // `Text` never fails. If formatting `value` does, the partial text is kept.
    let _ = fmt::Write::write_fmt(&mut out, format_args!("{value}"));
    out.finish()
}

/// A growable byte buffer that receives encoded commands, replies and saved states. Clear and reuse it to avoid
/// allocations.
pub struct quorate_buffer {
    pub(crate) bytes: Vec<u8>,
}
handle!(quorate_buffer, b"Qbuffer\x01");
lifecycle!(quorate_buffer: free);

impl quorate_buffer {
    /// Rejects arguments that point into the buffer itself, because appending may reallocate it.
    pub(crate) fn check(&self, args: &[Checked]) -> Result<(), quorate_status> {
        let own = quorate_bytes::of(&self.bytes);
        if args.iter().any(|arg| arg.0.overlaps(own)) {
            return Err(QUORATE_ERR_INVALID_ARGUMENT);
        }
        Ok(())
    }
}

/// Creates an empty buffer. Free it with quorate_buffer_free.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_buffer_new() -> *mut quorate_buffer {
    boundary::guard(|| quorate_buffer { bytes: Vec::new() }.open())
}

/// Writes a view of the buffer's contents to `out`. The view is valid until the next call that changes the buffer.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_buffer_bytes(
    buffer: *const quorate_buffer,
    out: *mut quorate_bytes,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `buffer` is NULL or a live handle.
        let buffer = unsafe { quorate_buffer::get(buffer) }?;
        // SAFETY: the header requires that `out` is NULL or writable.
        unsafe { put(out, quorate_bytes::of(&buffer.bytes)) }?;
        Ok(QUORATE_OK)
    })
}

/// Empties the buffer, but keeps its memory for reuse.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_buffer_clear(buffer: *mut quorate_buffer) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `buffer` is NULL or a live handle.
        unsafe { quorate_buffer::get_mut(buffer) }?.bytes.clear();
        Ok(QUORATE_OK)
    })
}
