//! The lock around a machine that Python code shares between threads.

use std::cell::{Cell, UnsafeCell};
use std::ops::{Deref, DerefMut};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use pyo3::exceptions::PyRuntimeError;
use pyo3::prelude::*;

/// A mutex that detects reentrant calls. Other threads wait for it detached from the interpreter.
///
/// Uncontended, it costs a third of a `std::sync::Mutex`. That matters because every call takes it, and contention is
/// rare: a decoder belongs to one connection, and under the GIL another thread only finds it locked if the GIL was
/// released during a call. It also records its owner, so a nested call on the same thread (from a finalizer, a codec's
/// error handler or a signal handler) gets a `RuntimeError` instead of a deadlock.
pub(crate) struct Lock<T> {
    /// The thread that holds the lock, by [`this_thread`], or 0.
    owner: AtomicUsize,
    value: UnsafeCell<T>,
}

// SAFETY: the value is only accessible through a `Locked`, and at most one exists at a time.
unsafe impl<T: Send> Sync for Lock<T> {}

impl<T> Lock<T> {
    pub(crate) fn new(value: T) -> Self {
        Self {
            owner: AtomicUsize::new(0),
            value: UnsafeCell::new(value),
        }
    }

    /// Acquires the lock, waiting if another thread holds it.
    ///
    /// # Errors
    /// `RuntimeError` if this thread already holds it.
    #[inline(always)]
    pub(crate) fn lock(&self, py: Python<'_>) -> PyResult<Locked<'_, T>> {
        let this = this_thread();
        if let Err(owner) = try_take(&self.owner, this) {
            wait(py, &self.owner, this, owner)?;
        }
        Ok(Locked(self))
    }
}

#[inline(always)]
fn try_take(owner: &AtomicUsize, this: usize) -> Result<usize, usize> {
    owner.compare_exchange(0, this, Ordering::Acquire, Ordering::Relaxed)
}

#[cold]
fn wait(py: Python<'_>, owner: &AtomicUsize, this: usize, holder: usize) -> PyResult<()> {
    if holder == this {
        return Err(PyRuntimeError::new_err(
            "reentrant call: this object is already in use on this thread",
        ));
    }
    py.detach(|| {
        // The holder does no IO, so it finishes soon unless it is descheduled.
        let mut pause = Duration::from_micros(1);
        while try_take(owner, this).is_err() {
            thread::sleep(pause);
            pause = (pause * 2).min(Duration::from_millis(1));
        }
    });
    Ok(())
}

/// A guard that gives access to the value, and releases the lock when dropped.
pub(crate) struct Locked<'a, T>(&'a Lock<T>);

impl<T> Deref for Locked<'_, T> {
    type Target = T;

    #[inline(always)]
    fn deref(&self) -> &T {
        // SAFETY: this thread holds the lock, and this is its only guard.
        unsafe { &*self.0.value.get() }
    }
}

impl<T> DerefMut for Locked<'_, T> {
    #[inline(always)]
    fn deref_mut(&mut self) -> &mut T {
        // SAFETY: this thread holds the lock, and its only guard is borrowed exclusively.
        unsafe { &mut *self.0.value.get() }
    }
}

impl<T> Drop for Locked<'_, T> {
    #[inline(always)]
    fn drop(&mut self) {
        self.0.owner.store(0, Ordering::Release);
    }
}

/// Returns a nonzero number that is unique among running threads.
#[inline(always)]
fn this_thread() -> usize {
    thread_local! { static MARK: Cell<u8> = const { Cell::new(0) } }
    MARK.with(|mark| mark as *const Cell<u8> as usize)
}
