//! Opaque handles: boxes that C holds by pointer, each identified by a leading magic number.

use crate::error::quorate_status::{self, QUORATE_ERR_CLOSED, QUORATE_ERR_NULL, QUORATE_OK};

/// The allocation behind a handle. The magic number comes first, so that it can be read without knowing `T`.
#[repr(C)]
struct Tagged<T> {
    magic: u64,
    value: T,
}

/// A boxed value that C holds by an opaque pointer, which points to the enclosing [`Tagged`].
pub(crate) trait Handle: Sized {
    /// The magic number of live handles of this type. It is unique to the type.
    const MAGIC: u64;

    /// Boxes the value, and transfers its ownership to C.
    fn open(self) -> *mut Self {
        let tagged = Tagged {
            magic: Self::MAGIC,
            value: self,
        };
        Box::into_raw(Box::new(tagged)).cast()
    }

    /// Checks that `this` is a live handle of this type.
    ///
    /// # Safety
    /// `this` is NULL or points to at least eight readable bytes.
    #[inline]
    unsafe fn check(this: *const Self) -> Result<(), quorate_status> {
        let tagged = this.cast::<Tagged<Self>>();
        if tagged.is_null() {
            return Err(QUORATE_ERR_NULL);
        }
        // SAFETY: alignment is checked first, and the caller guarantees eight readable bytes. The read is volatile
        // because C may have freed the handle by mistake, and the compiler must not assume otherwise.
        if !tagged.is_aligned() || unsafe { tagged.cast::<u64>().read_volatile() } != Self::MAGIC {
            return Err(QUORATE_ERR_CLOSED);
        }
        Ok(())
    }

    /// Borrows the handle.
    ///
    /// # Safety
    /// `this` is NULL or points to at least eight readable bytes. If it is a live handle, no other thread uses it.
    #[inline]
    unsafe fn get<'a>(this: *const Self) -> Result<&'a Self, quorate_status> {
        // SAFETY: the caller guarantees that `this` is NULL or has eight readable bytes.
        unsafe { Self::check(this) }?;
        // SAFETY: the magic number matches, so `this` is a live box from `open`.
        Ok(unsafe { &(*this.cast::<Tagged<Self>>()).value })
    }

    /// Borrows the handle mutably.
    ///
    /// # Safety
    /// `this` is NULL or points to at least eight readable bytes. If it is a live handle, nothing else uses it.
    #[inline]
    unsafe fn get_mut<'a>(this: *mut Self) -> Result<&'a mut Self, quorate_status> {
        // SAFETY: the caller guarantees that `this` is NULL or has eight readable bytes.
        unsafe { Self::check(this) }?;
        // SAFETY: the magic number matches, so `this` is a live box from `open`; the caller has exclusive access.
        Ok(unsafe { &mut (*this.cast::<Tagged<Self>>()).value })
    }

    /// Frees the handle. Does nothing if `this` is NULL or not a live handle of this type.
    ///
    /// # Safety
    /// `this` is NULL or points to at least eight readable bytes. If it is a live handle, nothing else uses it.
    unsafe fn close(this: *mut Self) {
        // SAFETY: the caller guarantees that `this` is NULL or has eight readable bytes.
        if unsafe { Self::check(this) }.is_ok() {
            let tagged = this.cast::<Tagged<Self>>();
            // SAFETY: the handle is live, so it is writable. The write is volatile so that the compiler does not remove
            // it as a dead store before the deallocation.
            unsafe { tagged.cast::<u64>().write_volatile(!Self::MAGIC) };
            // SAFETY: the magic number matched, so the box came from `open` and was not freed yet.
            drop(unsafe { Box::from_raw(tagged) });
        }
    }
}

/// Implements [`Handle`] for a type, given eight unique bytes as its magic number.
macro_rules! handle {
    ($type:ty, $magic:expr) => {
        impl crate::handle::Handle for $type {
            const MAGIC: u64 = u64::from_le_bytes(*$magic);
        }
    };
}
pub(crate) use handle;

/// Writes `value` to an out-parameter.
///
/// # Safety
/// `out` is NULL or points to writable memory for a `T`.
#[inline]
pub(crate) unsafe fn put<T>(out: *mut T, value: T) -> Result<(), quorate_status> {
    if out.is_null() {
        return Err(QUORATE_ERR_NULL);
    }
    // SAFETY: the caller guarantees that `out` is writable. The old value may be uninitialised, so it is not dropped.
    unsafe { out.write(value) };
    Ok(())
}

/// Writes the address and the length of `found` to two out-parameters.
///
/// # Safety
/// `list` and `count` are NULL or writable.
pub(crate) unsafe fn put_list<T>(
    list: *mut *const T,
    count: *mut usize,
    found: &[T],
) -> Result<quorate_status, quorate_status> {
    if list.is_null() {
        return Err(QUORATE_ERR_NULL);
    }
    // SAFETY: the caller guarantees that `list` and `count` are NULL or writable.
    unsafe {
        put(count, found.len())?;
        put(list, found.as_ptr())?;
    }
    Ok(QUORATE_OK)
}
