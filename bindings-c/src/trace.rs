//! The checker for traces of any Raft implementation.

use core::ffi::c_char;

use quorate_trace::Trace;

use crate::boundary;
use crate::bytes::{each, quorate_buffer, quorate_bytes, slice};
use crate::error::quorate_status::{self, QUORATE_OK};
use crate::handle::{Handle, put};
use crate::json;
use crate::text::read;

/// A file of a Raft trace. docs/teaching/traces.md describes the format.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_trace_file {
    /// The name by which reports and errors refer to it: NUL-terminated UTF-8.
    pub name: *const c_char,
    /// Its content: UTF-8, or UTF-16 with a byte order mark.
    pub content: quorate_bytes,
}

/// Checks the `count` files of a trace for the five safety properties in Figure 3 of the Raft paper, and writes to `ok`
/// whether it found no violation. The files are only borrowed for the call.
///
/// Appends the report to `text` in English, and to `json` as a JSON object, both without a NUL. Either may be NULL.
/// It also has warnings about broken rules of Figure 2, which do not change `ok`.
///
/// Returns QUORATE_ERR_INVALID_TRACE, QUORATE_ERR_EMPTY_TRACE or QUORATE_ERR_TRACE_TOO_LARGE if the trace cannot be
/// read. Then `ok` is false, and `text` gets the reason, with the file and number of an invalid line.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_trace_check(
    files: *const quorate_trace_file,
    count: usize,
    ok: *mut bool,
    text: *mut quorate_buffer,
    json: *mut quorate_buffer,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `ok` is NULL or writable.
        unsafe { put(ok, false) }?;
        // SAFETY: the header requires that a name is NULL or NUL-terminated, and that the content is readable.
        let borrow =
            |file: &quorate_trace_file| unsafe { Ok((read(file.name)?, slice(file.content.data, file.content.len)?)) };
        // SAFETY: the header requires that `files` has `count` readable elements.
        let result = Trace::parse(&unsafe { each(files, count, borrow) }?).map(|trace| trace.check());
        // The files are no longer borrowed, so they may have been in one of the buffers.
        let report = match result {
            Ok(report) => report,
            Err(error) => {
                // SAFETY: the header requires that `text` is NULL or a live handle.
                unsafe { append(text, &error.to_string()) }?;
                return Err(quorate_status::of_code(error.code()));
            }
        };
        // SAFETY: the header requires that each buffer is NULL or a live handle, and that `ok` is writable.
        unsafe {
            append(text, &report.to_string())?;
            append(json, &json::text(&report))?;
            put(ok, report.ok)?;
        }
        Ok(QUORATE_OK)
    })
}

/// Appends `text` to a buffer, unless the buffer is NULL.
///
/// # Safety
/// `buffer` is NULL or a handle that nothing else uses during the call.
unsafe fn append(buffer: *mut quorate_buffer, text: &str) -> Result<(), quorate_status> {
    if !buffer.is_null() {
        // SAFETY: the caller guarantees that `buffer` is a handle that nothing else uses.
        unsafe { quorate_buffer::get_mut(buffer) }?
            .bytes
            .extend_from_slice(text.as_bytes());
    }
    Ok(())
}
