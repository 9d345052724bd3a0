//! The panic boundary, which keeps panics from unwinding into C.

use std::panic::{AssertUnwindSafe, catch_unwind};

use crate::error::quorate_status;

/// A return type of exported functions.
pub(crate) trait OnPanic {
    /// Returns the value that reports a panic to the caller.
    fn on_panic() -> Self;
}

impl OnPanic for quorate_status {
    fn on_panic() -> Self {
        quorate_status::QUORATE_ERR_PANIC
    }
}

impl OnPanic for i32 {
    fn on_panic() -> Self {
        quorate_status::QUORATE_ERR_PANIC as i32
    }
}

impl<T> OnPanic for *mut T {
    fn on_panic() -> Self {
        core::ptr::null_mut()
    }
}

impl<T> OnPanic for *const T {
    fn on_panic() -> Self {
        core::ptr::null()
    }
}

macro_rules! on_panic_default {
    ($($type:ty),*) => { $(impl OnPanic for $type { fn on_panic() -> Self { <$type>::default() } })* };
}
on_panic_default!((), bool, usize, u32, u64, i64);

/// Runs the body of an exported function, and converts a panic into the return type's failure value.
///
/// Handles are safe Rust values, so a panic can leave an inconsistent state but cannot corrupt memory. The header
/// allows such a handle only to be freed.
#[inline]
pub(crate) fn guard<T: OnPanic>(body: impl FnOnce() -> T) -> T {
    catch_unwind(AssertUnwindSafe(body)).unwrap_or_else(|_| T::on_panic())
}

/// Like [`guard`], for a body that returns errors with `?`.
#[inline]
pub(crate) fn status(body: impl FnOnce() -> Result<quorate_status, quorate_status>) -> quorate_status {
    guard(|| body().unwrap_or_else(|error| error))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panic_becomes_a_failure_value() {
        assert_eq!(
            guard::<quorate_status>(|| panic!("on purpose")),
            quorate_status::QUORATE_ERR_PANIC
        );
        assert_eq!(status(|| panic!("on purpose")), quorate_status::QUORATE_ERR_PANIC);
        assert_eq!(guard::<i32>(|| panic!("on purpose")), -2);
        assert_eq!(guard::<usize>(|| panic!("on purpose")), 0);
        assert!(guard::<*mut u8>(|| panic!("on purpose")).is_null());
        assert!(guard::<*const u8>(|| panic!("on purpose")).is_null());
    }
}
