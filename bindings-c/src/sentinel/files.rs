//! Functions for a sentinel's configuration file and scripts.

use core::ffi::c_char;

use quorate::resp::write_command;
use quorate::sentinel;

use super::config::read_lines;
use crate::boundary;
use crate::bytes::{checked, quorate_buffer, quorate_bytes};
use crate::error::*;
use crate::handle::Handle;
use crate::text::write_error;

/// Appends to `buffer` the configuration directives that a sentinel does not apply, such as `port` and `bind`. `lines`
/// has the `count` lines of the file. Each directive is encoded as a RESP command with its name in lower case, for a
/// quorate_resp_request_decoder to read.
///
/// Apply them, or warn the user that you do not. Refuse to start rather than ignore one that restricts access.
///
/// Returns QUORATE_ERR_INVALID_LINE for a line that is malformed or has an unsupported directive. Unless `error` is
/// NULL, the reason is then written to its `cap` bytes, NUL-terminated.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_driver_directives(
    lines: *const *const c_char,
    count: usize,
    buffer: *mut quorate_buffer,
    error: *mut c_char,
    cap: usize,
) -> quorate_status {
    // SAFETY: the header requires that `lines` has `count` C strings, `buffer` is NULL or a live handle, and `error` is
    // NULL or has `cap` writable bytes.
    boundary::status(|| unsafe {
        let directives = sentinel::driver_directives(&read_lines(lines, count)?);
        let directives = directives.map_err(|failed| write_error(&failed, failed.code(), error, cap))?;
        let bytes = &mut quorate_buffer::get_mut(buffer)?.bytes;
        for words in directives {
            write_command(&words.iter().map(String::as_bytes).collect::<Vec<_>>(), bytes);
        }
        Ok(QUORATE_OK)
    })
}

/// Merges the lines of a QUORATE_SENTINEL_OUTPUT_PERSIST into a configuration file, and appends the new text to
/// `buffer`. `file` has the file's current lines, and `persisted` those of the output.
///
/// Each setting replaces its old line, and new settings are appended. Comments and other directives are kept.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_rewrite_config(
    file: *const *const c_char,
    file_count: usize,
    persisted: *const *const c_char,
    persisted_count: usize,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    // SAFETY: the header requires that `file` has `file_count` C strings, `persisted` has `persisted_count` C strings,
    // and `buffer` is NULL or a live handle.
    boundary::status(|| unsafe {
        let lines = sentinel::rewrite_config(&read_lines(file, file_count)?, &read_lines(persisted, persisted_count)?);
        append(quorate_buffer::get_mut(buffer)?, lines, b'\n');
        Ok(QUORATE_OK)
    })
}

/// Appends to `buffer` the script paths that a `SENTINEL SET` command would set, each NUL-terminated. `args` has the
/// command's name and arguments. Report each missing script with quorate_sentinel_script_missing before you pass the
/// command to the sentinel.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_script_paths(
    args: *const quorate_bytes,
    count: usize,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    // SAFETY: the header requires that `args` has `count` readable views, and `buffer` is NULL or a live handle.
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
