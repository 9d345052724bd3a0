//! Functions for a sentinel's configuration file and scripts.

use core::ffi::c_char;

use quorate::resp::encode_command;
use quorate::sentinel;

use super::config::read_lines;
use crate::boundary;
use crate::bytes::{checked, quorate_buffer, quorate_bytes};
use crate::error::*;
use crate::handle::Handle;
use crate::text::write_error;

/// Appends to `buffer` the directives among `count` lines that a sentinel does not apply, such as `port` and `bind`. Each is encoded as a
/// command, with its name in lower case, for a quorate_resp_request_decoder to read.
///
/// Apply them, or tell the user that you do not. Refuse to start if you ignore one that restricts access.
///
/// QUORATE_ERR_INVALID_LINE; the reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_driver_directives(
    lines: *const *const c_char,
    count: usize,
    buffer: *mut quorate_buffer,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the pointers are NULL or valid for their lengths, as the header requires.
    boundary::status(|| unsafe {
        let directives = sentinel::driver_directives(&read_lines(lines, count)?);
        let directives = directives.map_err(|failed| write_error(&failed, failed.code(), error, cap))?;
        let bytes = &mut quorate_buffer::get_mut(buffer)?.bytes;
        for words in directives {
            encode_command(&words.iter().map(String::as_bytes).collect::<Vec<_>>(), bytes);
        }
        Ok(QUORATE_OK)
    })
}

/// Appends to `buffer` the text of a configuration file: its old lines, with those of a QUORATE_SENTINEL_OUTPUT_PERSIST in them.
/// Comments and other directives stay.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_rewrite_config(
    file: *const *const c_char,
    file_count: usize,
    persisted: *const *const c_char,
    persisted_count: usize,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    // SAFETY: the pointers are NULL or valid for their lengths, as the header requires.
    boundary::status(|| unsafe {
        let lines = sentinel::rewrite_config(&read_lines(file, file_count)?, &read_lines(persisted, persisted_count)?);
        append(quorate_buffer::get_mut(buffer)?, lines, b'\n');
        Ok(QUORATE_OK)
    })
}

/// Appends to `buffer` the paths that a command would set as scripts, each ended by NUL. Report each missing one with
/// quorate_sentinel_script_missing before you pass the command on.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_script_paths(
    args: *const quorate_bytes,
    count: usize,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    // SAFETY: the pointers are NULL or valid for their lengths, as the header requires.
    boundary::status(|| unsafe {
        let args: Vec<&[u8]> = checked(args, count)?.iter().map(AsRef::as_ref).collect();
        let paths = sentinel::script_paths(&args);
        append(quorate_buffer::get_mut(buffer)?, paths, 0);
        Ok(QUORATE_OK)
    })
}

fn append(buffer: &mut quorate_buffer, texts: Vec<String>, end: u8) {
    for text in texts {
        buffer.bytes.extend(text.bytes().chain([end]));
    }
}
