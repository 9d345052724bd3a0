//! The code that all state machine handles share: inputs, errors, queries, cloning and saving.
//!
//! cbindgen needs each exported function written out, so those stay in their modules and call these helpers.

use core::ffi::c_char;
use core::fmt::Display;

use quorate::saved::Saved;

use crate::bytes::{quorate_buffer, slice, text};
use crate::error::*;
use crate::handle::{Handle, put};
use crate::text::{LastError, write_error};

/// A state machine of the core, with the data that its C handle adds.
pub(crate) struct Machine<M, V> {
    pub(crate) inner: M,
    /// The storage behind the views that were returned to C.
    pub(crate) views: V,
    last_error: Option<LastError>,
}

impl<M, V: Default> Machine<M, V> {
    pub(crate) fn new(inner: M) -> Self {
        Self {
            inner,
            views: V::default(),
            last_error: None,
        }
    }
}

/// A handle that holds a [`Machine`] and nothing else.
pub(crate) trait MachineHandle: Handle {
    type Inner;
    type Views: Default;

    fn of(inner: Self::Inner) -> Self;

    fn machine(&self) -> &Machine<Self::Inner, Self::Views>;

    fn machine_mut(&mut self) -> &mut Machine<Self::Inner, Self::Views>;
}

/// Implements [`MachineHandle`] for `struct $handle(Machine<$inner, $views>)`, with a unique magic number.
macro_rules! machine {
    ($handle:ident($inner:ty, $views:ty), $magic:expr) => {
        crate::handle::handle!($handle, $magic);

        impl crate::machine::MachineHandle for $handle {
            type Inner = $inner;
            type Views = $views;

            fn of(inner: $inner) -> Self {
                Self(crate::machine::Machine::new(inner))
            }

            fn machine(&self) -> &crate::machine::Machine<$inner, $views> {
                &self.0
            }

            fn machine_mut(&mut self) -> &mut crate::machine::Machine<$inner, $views> {
                &mut self.0
            }
        }
    };
}
pub(crate) use machine;

/// An error of the core: a message, and a code that is the same in every language.
pub(crate) trait Coded: Display {
    fn code(&self) -> &'static str;
}

macro_rules! coded {
    ($($error:ty),* $(,)?) => {
        $(impl crate::machine::Coded for $error {
            fn code(&self) -> &'static str {
                <$error>::code(self)
            }
        })*
    };
}
pub(crate) use coded;

coded!(quorate::saved::InvalidState);

#[cfg(feature = "sentinel")]
impl<E: Coded> Coded for quorate::resp::NotTaken<E> {
    fn code(&self) -> &'static str {
        match self {
            Self::Protocol(error) => error.code(),
            Self::Refused(error) => error.code(),
        }
    }
}

// ---- lifecycle

/// Creates a machine, and writes its handle to `handle`. If the core fails, its message is written to `error`.
///
/// # Safety
/// `handle` is NULL or writable; `error` is NULL or points to `cap` writable bytes.
pub(crate) unsafe fn make<H: MachineHandle, E: Coded>(
    handle: *mut *mut H,
    (error, cap): (*mut c_char, usize),
    make: impl FnOnce() -> Result<Result<H::Inner, E>, quorate_status>,
) -> Result<quorate_status, quorate_status> {
    if handle.is_null() {
        return Err(QUORATE_ERR_NULL);
    }
    // SAFETY: the caller guarantees that `error` is NULL or has `cap` writable bytes.
    let inner = make()?.map_err(|failed| unsafe { write_error(&failed, failed.code(), error, cap) })?;
    // SAFETY: the caller guarantees that `handle` is writable.
    unsafe { put(handle, H::of(inner).open()) }?;
    Ok(QUORATE_OK)
}

/// Returns a new handle with a clone of the machine, or NULL if `handle` is invalid.
///
/// # Safety
/// `handle` is NULL or a live handle.
pub(crate) unsafe fn copy<H: MachineHandle<Inner: Clone>>(handle: *const H) -> *mut H {
    // SAFETY: the caller guarantees that `handle` is NULL or a live handle.
    match unsafe { H::get(handle) } {
        Ok(handle) => H::of(handle.machine().inner.clone()).open(),
        Err(_) => core::ptr::null_mut(),
    }
}

/// Appends a machine's saved state to a buffer.
///
/// # Safety
/// `handle` and `buffer` are NULL or live handles.
pub(crate) unsafe fn save<H: MachineHandle<Inner: Saved>>(
    handle: *const H,
    buffer: *mut quorate_buffer,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `handle` and `buffer` are NULL or live handles.
    let (handle, buffer) = unsafe { (H::get(handle)?, quorate_buffer::get_mut(buffer)?) };
    buffer.bytes.extend(handle.machine().inner.state());
    Ok(QUORATE_OK)
}

/// Restores a machine from a saved state.
///
/// # Safety
/// `data` has `len` readable bytes. `handle` and the buffer `error` are NULL or writable.
pub(crate) unsafe fn load<H: MachineHandle<Inner: Saved>>(
    (data, len): (*const u8, usize),
    handle: *mut *mut H,
    error: (*mut c_char, usize),
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees `len` readable bytes at `data`, and that `handle` and `error` are NULL or writable.
    unsafe { make(handle, error, || Ok(H::Inner::from_state(slice(data, len)?))) }
}

// ---- inputs

/// Passes an input that the machine may reject. A rejection is recorded as the handle's last error.
///
/// # Safety
/// `handle` is NULL or a live handle.
pub(crate) unsafe fn try_update<H: MachineHandle, E: Coded>(
    handle: *mut H,
    input: impl FnOnce(&mut H::Inner) -> Result<(), E>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `handle` is NULL or a live handle.
    unsafe { call(handle, input) }.map(|()| QUORATE_OK)
}

/// Like [`try_update`], but returns the input's result.
///
/// # Safety
/// `handle` is NULL or a live handle.
pub(crate) unsafe fn call<H: MachineHandle, T, E: Coded>(
    handle: *mut H,
    input: impl FnOnce(&mut H::Inner) -> Result<T, E>,
) -> Result<T, quorate_status> {
    // SAFETY: the caller guarantees that `handle` is NULL or a live handle.
    let machine = unsafe { H::get_mut(handle) }?.machine_mut();
    input(&mut machine.inner).map_err(|error| machine.last_error.insert(LastError::new(&error, error.code())).status)
}

/// Like [`try_update`], but writes the resulting request ID to `request`, unless that is NULL.
///
/// # Safety
/// `handle` is NULL or a live handle, and `request` is NULL or writable.
pub(crate) unsafe fn submit<H: MachineHandle, E: Coded>(
    handle: *mut H,
    request: *mut u64,
    input: impl FnOnce(&mut H::Inner) -> Result<u64, E>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `handle` is NULL or a live handle.
    let id = unsafe { call(handle, input) }?;
    if !request.is_null() {
        // SAFETY: the caller guarantees that `request` is NULL or writable.
        unsafe { put(request, id) }?;
    }
    Ok(QUORATE_OK)
}

/// Passes an input that cannot fail.
///
/// # Safety
/// `handle` is NULL or a live handle.
pub(crate) unsafe fn update<H: MachineHandle>(
    handle: *mut H,
    input: impl FnOnce(&mut H::Inner),
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `handle` is NULL or a live handle.
    input(&mut unsafe { H::get_mut(handle) }?.machine_mut().inner);
    Ok(QUORATE_OK)
}

// ---- outputs and queries

/// Returns the storage behind a machine's outputs.
///
/// # Safety
/// `handle` is NULL or a live handle, which is not used otherwise while the result is.
pub(crate) unsafe fn views<'a, H: MachineHandle + 'a>(handle: *mut H) -> Result<&'a mut H::Views, quorate_status> {
    // SAFETY: the caller guarantees that `handle` is NULL or a live handle.
    Ok(&mut unsafe { H::get_mut(handle) }?.machine_mut().views)
}

/// Writes the result of `make_view` to `out`. If there is none, returns QUORATE_NOTHING and leaves `out` unchanged.
///
/// # Safety
/// `handle` is NULL or a live handle, and `out` is NULL or writable.
pub(crate) unsafe fn write_view<H: MachineHandle, T>(
    handle: *mut H,
    out: *mut T,
    make_view: impl FnOnce(&mut H::Inner, &mut H::Views) -> Option<T>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `handle` is NULL or a live handle.
    let machine = unsafe { H::get_mut(handle) }?.machine_mut();
    if out.is_null() {
        return Err(QUORATE_ERR_NULL);
    }
    let Some(view) = make_view(&mut machine.inner, &mut machine.views) else {
        return Ok(QUORATE_NOTHING);
    };
    // SAFETY: the caller guarantees that `out` is NULL or writable.
    unsafe { put(out, view) }?;
    Ok(QUORATE_OK)
}

/// Like [`write_view`], for a read-only query that needs no storage for views.
///
/// # Safety
/// `handle` is NULL or a live handle, and `out` is NULL or writable.
pub(crate) unsafe fn write_answer<H: MachineHandle, T>(
    handle: *const H,
    out: *mut T,
    question: impl FnOnce(&H::Inner) -> Option<T>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `handle` is NULL or a live handle.
    let handle = unsafe { H::get(handle) }?;
    if out.is_null() {
        return Err(QUORATE_ERR_NULL);
    }
    let Some(found) = question(&handle.machine().inner) else {
        return Ok(QUORATE_NOTHING);
    };
    // SAFETY: the caller guarantees that `out` is NULL or writable.
    unsafe { put(out, found) }?;
    Ok(QUORATE_OK)
}

/// Returns the result of a query that cannot fail, or 0 or false if `handle` is invalid.
///
/// # Safety
/// `handle` is NULL or a live handle.
pub(crate) unsafe fn query<H: MachineHandle, T: Default>(handle: *const H, question: impl FnOnce(&H::Inner) -> T) -> T {
    // SAFETY: the caller guarantees that `handle` is NULL or a live handle.
    unsafe { H::get(handle) }.map_or_else(|_| T::default(), |handle| question(&handle.machine().inner))
}

/// Returns the status of the last rejected input, or QUORATE_OK if there was none.
///
/// # Safety
/// `handle` is NULL or a live handle.
pub(crate) unsafe fn error_code<H: MachineHandle>(handle: *const H) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `handle` is NULL or a live handle.
    let machine = unsafe { H::get(handle) }?.machine();
    Ok(machine
        .last_error
        .as_ref()
        .map_or(QUORATE_OK, |last_error| last_error.status))
}

/// Writes the message for the last rejected input as snprintf would, and returns its full length.
///
/// # Safety
/// `handle` is NULL or a live handle, and `buf` is NULL or has `cap` writable bytes.
pub(crate) unsafe fn error<H: MachineHandle>(handle: *const H, buf: *mut c_char, cap: usize) -> usize {
    // SAFETY: the caller guarantees that `handle` is NULL or a live handle.
    let machine = unsafe { H::get(handle) }.map(MachineHandle::machine);
    match machine.ok().and_then(|machine| machine.last_error.as_ref()) {
        // SAFETY: the caller guarantees that `buf` is NULL or has `cap` writable bytes.
        Some(last_error) => unsafe { text(last_error, buf, cap) },
        None => 0,
    }
}

/// Writes a new handle for `inner` to `handle`.
///
/// # Safety
/// `handle` is NULL or writable.
pub(crate) unsafe fn write_handle<H: MachineHandle>(
    handle: *mut *mut H,
    inner: impl Into<H::Inner>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller guarantees that `handle` is NULL or writable. The first `put` rejects NULL before the handle
    // is allocated, so that it cannot leak.
    unsafe {
        put(handle, core::ptr::null_mut())?;
        put(handle, H::of(inner.into()).open())?;
    }
    Ok(QUORATE_OK)
}
