//! Encoding commands, for clients.

use quorate::resp::{Prefix, encode_pipeline, write_command};

use crate::boundary;
use crate::bytes::{Checked, checked, each, quorate_buffer, quorate_bytes, slice};
use crate::error::*;
use crate::handle::{Handle, handle};
use crate::lifecycle::lifecycle;

/// One command of a pipeline or a transaction.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_resp_command {
    /// The arguments, starting with the command name.
    pub args: *const quorate_bytes,
    /// The number of elements in `args`.
    pub count: usize,
}

/// The leading arguments of a frequently sent command, encoded once.
pub struct quorate_resp_prefix {
    inner: Prefix,
}
handle!(quorate_resp_prefix, b"Qprefix\x01");
lifecycle!(quorate_resp_prefix: free);

/// The number of arguments that fit on the stack, which is enough for almost every command.
const STACK_ARGS: usize = 16;

/// Calls `run` with the arguments as slices. It allocates only if there are more than [`STACK_ARGS`].
fn with_args<R>(args: &[Checked], run: impl FnOnce(&[&[u8]]) -> R) -> R {
    if args.len() <= STACK_ARGS {
        let mut on_stack: [&[u8]; STACK_ARGS] = [&[]; STACK_ARGS];
        for (to, from) in on_stack.iter_mut().zip(args) {
            *to = from.as_ref();
        }
        run(&on_stack[..args.len()])
    } else {
        run(&args.iter().map(AsRef::as_ref).collect::<Vec<_>>())
    }
}

/// Borrows an array of commands in the form that the core takes.
///
/// # Safety
/// `commands` is NULL or points to `count` readable commands, whose `args` meet the conditions of [`checked`].
pub(crate) unsafe fn words<'a>(
    commands: *const quorate_resp_command,
    count: usize,
) -> Result<Vec<Vec<&'a [u8]>>, quorate_status> {
    // SAFETY: the caller guarantees that `commands`, their `args` and the bytes of those are NULL or readable.
    unsafe {
        each(commands, count, |command| {
            let words = checked(command.args, command.count)?;
            Ok(words.iter().map(Checked::as_ref).collect())
        })
    }
}

/// Rejects an empty command. A server would not reply to it, so later replies would be matched to the wrong commands.
fn non_empty(args: &[Checked]) -> Result<&[Checked], quorate_status> {
    match args {
        [] => Err(QUORATE_ERR_INVALID_ARGUMENT),
        args => Ok(args),
    }
}

/// Appends one encoded command to `buffer`, given as `count` arguments that start with its name.
///
/// Returns QUORATE_ERR_INVALID_ARGUMENT if `count` is 0, or if an argument points into `buffer`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encode_command(
    args: *const quorate_bytes,
    count: usize,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `args` has `count` readable views.
        let args = non_empty(unsafe { checked(args, count) }?)?;
        // SAFETY: the header requires that `buffer` is NULL or a live handle.
        let buffer = unsafe { quorate_buffer::get_mut(buffer) }?;
        buffer.check(args)?;
        with_args(args, |args| write_command(args, &mut buffer.bytes));
        Ok(QUORATE_OK)
    })
}

/// Appends `count` encoded commands to `buffer`. On an error, nothing is appended.
///
/// Returns QUORATE_ERR_INVALID_ARGUMENT if a command is empty, or if an argument points into `buffer`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_encode_pipeline(
    commands: *const quorate_resp_command,
    count: usize,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `commands` has `count` readable commands.
        let commands = unsafe { slice(commands, count) }?;
        // SAFETY: the header requires that `buffer` is NULL or a live handle.
        let buffer = unsafe { quorate_buffer::get_mut(buffer) }?;
        let mut args: Vec<&[u8]> = Vec::new();
        let mut ends = Vec::with_capacity(commands.len());
        for command in commands {
            // SAFETY: the header requires that `command.args` has `command.count` readable views.
            let words = non_empty(unsafe { checked(command.args, command.count) }?)?;
            buffer.check(words)?;
            args.extend(words.iter().map(AsRef::as_ref));
            ends.push(args.len());
        }
        let starts = core::iter::once(0).chain(ends.iter().copied());
        let commands = starts.zip(&ends).map(|(start, &end)| &args[start..end]);
        encode_pipeline(commands, &mut buffer.bytes);
        Ok(QUORATE_OK)
    })
}

/// Creates a prefix for commands that start with the `count` arguments at `fixed`, followed by `more` others. The
/// arguments are copied. Free the prefix with quorate_resp_prefix_free.
///
/// Returns NULL if `fixed` is invalid, or if `count` and `more` are both 0.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_prefix_new(
    fixed: *const quorate_bytes,
    count: usize,
    more: usize,
) -> *mut quorate_resp_prefix {
    boundary::guard(|| {
        // SAFETY: the header requires that `fixed` has `count` readable views.
        let Ok(fixed) = (unsafe { checked(fixed, count) }) else {
            return core::ptr::null_mut();
        };
        if fixed.is_empty() && more == 0 {
            return core::ptr::null_mut();
        }
        quorate_resp_prefix {
            inner: with_args(fixed, |fixed| Prefix::new(fixed, more)),
        }
        .open()
    })
}

/// Appends one encoded command to `buffer`: the prefix, followed by the `count` arguments at `rest`.
///
/// Returns QUORATE_ERR_WRONG_ARGUMENT_COUNT if `count` differs from the `more` that the prefix was created with.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_resp_prefix_encode(
    prefix: *const quorate_resp_prefix,
    rest: *const quorate_bytes,
    count: usize,
    buffer: *mut quorate_buffer,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `prefix` is NULL or a live handle.
        let prefix = unsafe { quorate_resp_prefix::get(prefix) }?;
        // SAFETY: the header requires that `rest` has `count` readable views.
        let rest = unsafe { checked(rest, count) }?;
        // SAFETY: the header requires that `buffer` is NULL or a live handle.
        let buffer = unsafe { quorate_buffer::get_mut(buffer) }?;
        buffer.check(rest)?;
        match with_args(rest, |rest| prefix.inner.encode(rest, &mut buffer.bytes)) {
            Ok(()) => Ok(QUORATE_OK),
            Err(error) => Err(quorate_status::of_code(error.code())),
        }
    })
}
