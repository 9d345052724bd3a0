//! What the handles of machines have in common: a machine is told things and may refuse them, is asked, copied and saved.
//!
//! The functions of the header are written out where they are declared, for the generator reads them there; what they do stands here.

use core::ffi::c_char;
use core::fmt::Display;

use quorate::saved::Saved;

use crate::bytes::{quorate_buffer, slice, text};
use crate::error::*;
use crate::handle::{Handle, put};
use crate::text::{LastError, write_error};

/// A machine of the core, with what C was handed of it.
pub(crate) struct Machine<M, V> {
    pub(crate) inner: M,
    /// What the views point to that were handed out.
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

/// Implements [`MachineHandle`] for `struct $handle(Machine<$inner, $views>)`, recognised by a number of its own.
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

/// An error of the core: words, and a code that is the same in every language.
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

// ---- a machine's life

/// Makes a machine and hands it over. Why the core refuses is written to the `cap` bytes at `error`.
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
    // SAFETY: the caller's contract.
    let inner = make()?.map_err(|failed| unsafe { write_error(&failed, failed.code(), error, cap) })?;
    // SAFETY: the caller's contract.
    unsafe { put(handle, H::of(inner).open()) }?;
    Ok(QUORATE_OK)
}

/// A machine in the same state; NULL on misuse.
///
/// # Safety
/// As [`Handle::get`].
pub(crate) unsafe fn copy<H: MachineHandle<Inner: Clone>>(handle: *const H) -> *mut H {
    // SAFETY: the caller's contract.
    match unsafe { H::get(handle) } {
        Ok(handle) => H::of(handle.machine().inner.clone()).open(),
        Err(_) => core::ptr::null_mut(),
    }
}

/// Appends a machine's state to a buffer.
///
/// # Safety
/// As [`Handle::get`], for both.
pub(crate) unsafe fn save<H: MachineHandle<Inner: Saved>>(
    handle: *const H,
    buffer: *mut quorate_buffer,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller's contract, for both.
    let (handle, buffer) = unsafe { (H::get(handle)?, quorate_buffer::get_mut(buffer)?) };
    buffer.bytes.extend(handle.machine().inner.state());
    Ok(QUORATE_OK)
}

/// Makes a machine of its state.
///
/// # Safety
/// As [`make`] and [`slice`].
pub(crate) unsafe fn load<H: MachineHandle<Inner: Saved>>(
    (data, len): (*const u8, usize),
    handle: *mut *mut H,
    error: (*mut c_char, usize),
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller's contract, for both.
    unsafe { make(handle, error, || Ok(H::Inner::from_state(slice(data, len)?))) }
}

// ---- inputs

/// Tells the machine something that it may refuse.
///
/// # Safety
/// As [`Handle::get_mut`].
pub(crate) unsafe fn try_update<H: MachineHandle, E: Coded>(
    handle: *mut H,
    input: impl FnOnce(&mut H::Inner) -> Result<(), E>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller's contract.
    unsafe { call(handle, input) }.map(|()| QUORATE_OK)
}

/// The same for what has an answer, which is given.
///
/// # Safety
/// As [`Handle::get_mut`].
pub(crate) unsafe fn call<H: MachineHandle, T, E: Coded>(
    handle: *mut H,
    input: impl FnOnce(&mut H::Inner) -> Result<T, E>,
) -> Result<T, quorate_status> {
    // SAFETY: the caller's contract.
    let machine = unsafe { H::get_mut(handle) }?.machine_mut();
    input(&mut machine.inner).map_err(|error| machine.last_error.insert(LastError::new(&error, error.code())).status)
}

/// The same for a request, whose number is written to `request` unless that is NULL.
///
/// # Safety
/// As [`Handle::get_mut`]; `request` is NULL or writable.
pub(crate) unsafe fn submit<H: MachineHandle, E: Coded>(
    handle: *mut H,
    request: *mut u64,
    take: impl FnOnce(&mut H::Inner) -> Result<u64, E>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller's contract.
    let taken = unsafe { call(handle, take) }?;
    if !request.is_null() {
        // SAFETY: the caller's contract.
        unsafe { put(request, taken) }?;
    }
    Ok(QUORATE_OK)
}

/// Tells the machine something that it takes in any case.
///
/// # Safety
/// As [`Handle::get_mut`].
pub(crate) unsafe fn update<H: MachineHandle>(
    handle: *mut H,
    input: impl FnOnce(&mut H::Inner),
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller's contract.
    input(&mut unsafe { H::get_mut(handle) }?.machine_mut().inner);
    Ok(QUORATE_OK)
}

// ---- outputs and questions

/// Puts what the machine says to `out`; QUORATE_NOTHING, and `out` is left alone, if that is nothing.
///
/// # Safety
/// As [`Handle::get_mut`]; `out` is NULL or writable.
pub(crate) unsafe fn write_view<H: MachineHandle, T>(
    handle: *mut H,
    out: *mut T,
    say: impl FnOnce(&mut H::Inner, &mut H::Views) -> Option<T>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller's contract.
    let machine = unsafe { H::get_mut(handle) }?.machine_mut();
    if out.is_null() {
        return Err(QUORATE_ERR_NULL);
    }
    let Some(said) = say(&mut machine.inner, &mut machine.views) else {
        return Ok(QUORATE_NOTHING);
    };
    // SAFETY: the caller's contract.
    unsafe { put(out, said) }?;
    Ok(QUORATE_OK)
}

/// The same for what is only looked up, and needs no views.
///
/// # Safety
/// As [`Handle::get`]; `out` is NULL or writable.
pub(crate) unsafe fn write_answer<H: MachineHandle, T>(
    handle: *const H,
    out: *mut T,
    question: impl FnOnce(&H::Inner) -> Option<T>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller's contract.
    let handle = unsafe { H::get(handle) }?;
    if out.is_null() {
        return Err(QUORATE_ERR_NULL);
    }
    let Some(found) = question(&handle.machine().inner) else {
        return Ok(QUORATE_NOTHING);
    };
    // SAFETY: the caller's contract.
    unsafe { put(out, found) }?;
    Ok(QUORATE_OK)
}

/// Asks the machine what has an answer in any case; 0 or false on misuse.
///
/// # Safety
/// As [`Handle::get`].
pub(crate) unsafe fn query<H: MachineHandle, T: Default>(handle: *const H, question: impl FnOnce(&H::Inner) -> T) -> T {
    // SAFETY: the caller's contract.
    unsafe { H::get(handle) }.map_or_else(|_| T::default(), |handle| question(&handle.machine().inner))
}

/// The status of what was refused last.
///
/// # Safety
/// As [`Handle::get`].
pub(crate) unsafe fn error_code<H: MachineHandle>(handle: *const H) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller's contract.
    let machine = unsafe { H::get(handle) }?.machine();
    Ok(machine
        .last_error
        .as_ref()
        .map_or(QUORATE_OK, |last_error| last_error.status))
}

/// Writes why it was refused, and gives the length of the whole text.
///
/// # Safety
/// As [`Handle::get`] and [`text`].
pub(crate) unsafe fn error<H: MachineHandle>(handle: *const H, buf: *mut c_char, cap: usize) -> usize {
    // SAFETY: the caller's contract.
    let machine = unsafe { H::get(handle) }.map(MachineHandle::machine);
    match machine.ok().and_then(|machine| machine.last_error.as_ref()) {
        // SAFETY: the caller's contract.
        Some(last_error) => unsafe { text(last_error, buf, cap) },
        None => 0,
    }
}

/// Hands out a machine whose making cannot fail.
pub(crate) unsafe fn write_handle<H: MachineHandle>(
    handle: *mut *mut H,
    made: impl Into<H::Inner>,
) -> Result<quorate_status, quorate_status> {
    // SAFETY: the caller's contract. Nothing is made for a place that is none.
    unsafe {
        put(handle, core::ptr::null_mut())?;
        put(handle, H::of(made.into()).open())?;
    }
    Ok(QUORATE_OK)
}
