//! The input buffer (inbox) and output buffer (outbox) shared with JavaScript. Calls never nest, so one of each is
//! enough.

use std::cell::RefCell;

use wasm_bindgen::prelude::wasm_bindgen;

thread_local! {
    static INBOX: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static OUTBOX: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// The size in bytes up to which a buffer is always kept for the next call.
const MAX_RETAINED: usize = 1 << 20;

/// Reserves `len` bytes in the inbox, and returns the address to write them to.
#[wasm_bindgen]
pub fn inbox(len: usize) -> *mut u8 {
    INBOX.with_borrow_mut(|inbox| {
        if inbox.len() < len || inbox.len() > MAX_RETAINED && len <= MAX_RETAINED {
            // The old contents are no longer needed, so they are not copied.
            *inbox = vec![0; len.next_power_of_two().max(256)];
        }
        inbox.as_mut_ptr()
    })
}

/// Calls `reader` with the first `len` bytes of the inbox.
pub(crate) fn read<T>(len: usize, reader: impl FnOnce(&[u8]) -> T) -> T {
    INBOX.with_borrow(|inbox| reader(&inbox[..len.min(inbox.len())]))
}

/// Replaces the contents of the outbox.
pub(crate) fn set_outbox(bytes: Vec<u8>) {
    OUTBOX.replace(bytes);
}

/// Clears the outbox and lets `writer` fill it, reusing the allocation.
#[cfg(feature = "client")]
pub(crate) fn write<T>(writer: impl FnOnce(&mut Vec<u8>) -> T) -> T {
    OUTBOX.with_borrow_mut(|outbox| {
        if outbox.capacity() > MAX_RETAINED {
            *outbox = Vec::new();
        }
        outbox.clear();
        writer(outbox)
    })
}

/// Returns the address of the outbox.
#[wasm_bindgen]
pub fn outbox() -> *const u8 {
    OUTBOX.with_borrow(|outbox| outbox.as_ptr())
}

/// Returns the number of bytes in the outbox.
#[wasm_bindgen]
pub fn outbox_length() -> usize {
    OUTBOX.with_borrow(Vec::len)
}
