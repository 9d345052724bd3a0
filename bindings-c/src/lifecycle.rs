//! The exported functions that free, copy and save a handle, and read its last error.
//!
//! cbindgen does not expand macros, so the header generator declares these functions from `lifecycle.h.in`, which has
//! their documentation. `tests/c/run.sh` checks that the header and the exports agree.

/// Exports `HANDLE_free` and the other listed functions: `lifecycle!(quorate_sentinel: free, clone);`.
///
/// `free` needs a [`Handle`](crate::handle::Handle), and the others a
/// [`MachineHandle`](crate::machine::MachineHandle).
macro_rules! lifecycle {
    ($handle:ident: $($function:ident),+) => {
        $(const _: () = {
            use crate::boundary;
            crate::lifecycle::lifecycle!(@$function $handle, concat!(stringify!($handle), "_", stringify!($function)));
        };)+
    };
    (@free $handle:ident, $name:expr) => {
        #[unsafe(export_name = $name)]
        unsafe extern "C" fn free(handle: *mut $handle) {
            // SAFETY: `handle` is NULL or a handle that no other thread uses, as the header requires.
            boundary::guard(|| unsafe { <$handle as crate::handle::Handle>::close(handle) });
        }
    };
    (@clone $handle:ident, $name:expr) => {
        #[unsafe(export_name = $name)]
        unsafe extern "C" fn clone(handle: *const $handle) -> *mut $handle {
            // SAFETY: `handle` is NULL or a handle that no other thread uses, as the header requires.
            boundary::guard(|| unsafe { crate::machine::copy(handle) })
        }
    };
    (@state $handle:ident, $name:expr) => {
        #[unsafe(export_name = $name)]
        unsafe extern "C" fn state(
            handle: *const $handle,
            buffer: *mut crate::bytes::quorate_buffer,
        ) -> crate::error::quorate_status {
            // SAFETY: each of the two is NULL or a handle that no other thread uses, as the header requires.
            boundary::status(|| unsafe { crate::machine::save(handle, buffer) })
        }
    };
    (@from_state $handle:ident, $name:expr) => {
        #[unsafe(export_name = $name)]
        unsafe extern "C" fn from_state(
            data: *const u8,
            len: usize,
            handle: *mut *mut $handle,
            error: *mut core::ffi::c_char,
            cap: usize,
        ) -> crate::error::quorate_status {
            // SAFETY: the header requires `len` readable bytes at `data`, and that `handle` and the `cap` bytes at
            // `error` are NULL or writable.
            boundary::status(|| unsafe { crate::machine::load((data, len), handle, (error, cap)) })
        }
    };
    (@state_hash $handle:ident, $name:expr) => {
        #[unsafe(export_name = $name)]
        unsafe extern "C" fn state_hash(handle: *const $handle) -> u64 {
            // SAFETY: `handle` is NULL or a handle that no other thread uses, as the header requires.
            boundary::guard(|| unsafe { crate::machine::query(handle, |machine| machine.state_hash()) })
        }
    };
    (@error_code $handle:ident, $name:expr) => {
        #[unsafe(export_name = $name)]
        unsafe extern "C" fn error_code(handle: *const $handle) -> crate::error::quorate_status {
            // SAFETY: `handle` is NULL or a handle that no other thread uses, as the header requires.
            boundary::status(|| unsafe { crate::machine::error_code(handle) })
        }
    };
    (@error $handle:ident, $name:expr) => {
        #[unsafe(export_name = $name)]
        unsafe extern "C" fn error(handle: *const $handle, buf: *mut core::ffi::c_char, cap: usize) -> usize {
            // SAFETY: `handle` is NULL or a handle that no other thread uses, and `buf` is NULL or has `cap` writable
            // bytes, as the header requires.
            boundary::guard(|| unsafe { crate::machine::error(handle, buf, cap) })
        }
    };
}
pub(crate) use lifecycle;
