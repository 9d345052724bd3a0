//! The client-side command encoder: arrays of bulk strings.

use alloc::vec::Vec;

use crate::resp::number::push_u64;

/// Appends one encoded command to `out`. If `args` is empty, it appends nothing, and no reply will come.
/// [`try_encode_command`] refuses that, and also takes text.
pub fn encode_command(args: &[&[u8]], out: &mut Vec<u8>) {
    write_command(args, out);
}

/// Appends a command that the caller knows not to be empty. It is for the core and the bindings.
#[doc(hidden)]
pub fn write_command(args: &[&[u8]], out: &mut Vec<u8>) {
    if args.is_empty() {
        return;
    }
    out.reserve(encoded_len(args));
    push_header(b'*', args.len(), out);
    push_args(args, out);
}

/// Appends one encoded command to `out`. Arguments may contain any bytes, and the first is the command name.
///
/// ```
/// let mut out = Vec::new();
/// quorate::resp::try_encode_command(&["SET", "key", "value"], &mut out)?;
/// assert_eq!(out, b"*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$5\r\nvalue\r\n");
/// # Ok::<(), quorate::resp::EmptyCommand>(())
/// ```
///
/// # Errors
/// [`EmptyCommand`] if `args` is empty. Nothing is appended then.
pub fn try_encode_command<T: AsRef<[u8]>>(args: &[T], out: &mut Vec<u8>) -> Result<(), EmptyCommand> {
    if args.is_empty() {
        return Err(EmptyCommand);
    }
    with_slices(args, |args| write_command(args, out));
    Ok(())
}

/// Calls `run` with the arguments as byte slices. Does not allocate for up to 8 arguments.
pub(crate) fn with_slices<A: AsRef<[u8]>, R>(args: &[A], run: impl FnOnce(&[&[u8]]) -> R) -> R {
    const FEW: usize = 8;
    let mut few: [&[u8]; FEW] = [&[]; FEW];
    match few.get_mut(..args.len()) {
        Some(few) => {
            few.iter_mut().zip(args).for_each(|(to, from)| *to = from.as_ref());
            run(few)
        }
        None => run(&args.iter().map(AsRef::as_ref).collect::<Vec<_>>()),
    }
}

/// The error for a command without any arguments. A server would skip it without a reply, so every later reply would be
/// matched to the wrong command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a command needs at least its name")]
pub struct EmptyCommand;

impl EmptyCommand {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        "invalid_argument"
    }
}

/// Appends several encoded commands to `out`, to be sent in one write. Commands without arguments are skipped.
pub fn encode_pipeline<'a>(commands: impl IntoIterator<Item = &'a [&'a [u8]]>, out: &mut Vec<u8>) {
    for command in commands {
        write_command(command, out);
    }
}

/// Returns a close upper bound on the encoded size of a command.
fn encoded_len(args: &[&[u8]]) -> usize {
    // `$`, CR LF twice, and the digits of a length below 10^8. For longer arguments the buffer grows again.
    const EACH: usize = 13;
    EACH + args.iter().map(|arg| EACH + arg.len()).sum::<usize>()
}

fn push_args(args: &[&[u8]], out: &mut Vec<u8>) {
    for arg in args {
        push_bulk(arg, out);
    }
}

#[inline]
pub(crate) fn push_bulk(bytes: &[u8], out: &mut Vec<u8>) {
    push_header(b'$', bytes.len(), out);
    out.extend_from_slice(bytes);
    out.extend_from_slice(b"\r\n");
}

/// Writes a type byte, a length and CR LF.
#[inline]
pub(crate) fn push_header(kind: u8, len: usize, out: &mut Vec<u8>) {
    // Most lengths have one or two digits, and one fixed-size write is faster than three variable-size ones.
    if len < 10 {
        out.extend_from_slice(&[kind, b'0' + len as u8, b'\r', b'\n']);
    } else if len < 100 {
        let (tens, ones) = (len as u8 / 10, len as u8 % 10);
        out.extend_from_slice(&[kind, b'0' + tens, b'0' + ones, b'\r', b'\n']);
    } else {
        out.push(kind);
        push_u64(out, len as u64);
        out.extend_from_slice(b"\r\n");
    }
}

/// The constant part of a command, encoded once: its header and its leading arguments.
///
/// ```
/// use quorate::resp::Prefix;
///
/// let set = Prefix::new(&[b"SET"], 2);
/// let mut out = Vec::new();
/// set.encode(&[b"key", b"value"], &mut out)?;
/// assert_eq!(out, b"*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$5\r\nvalue\r\n");
/// # Ok::<(), quorate::resp::PrefixError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prefix {
    bytes: Vec<u8>,
    more: usize,
}

impl Prefix {
    /// Creates the prefix for commands that start with the arguments `fixed`, followed by `more` others. If there are
    /// no arguments at all, it encodes nothing.
    pub fn new(fixed: &[&[u8]], more: usize) -> Self {
        let mut bytes = Vec::new();
        let count = fixed.len().saturating_add(more);
        if count > 0 {
            push_header(b'*', count, &mut bytes);
        }
        push_args(fixed, &mut bytes);
        Self { bytes, more }
    }

    /// Returns the number of arguments that [`encode`](Self::encode) expects.
    pub fn more(&self) -> usize {
        self.more
    }

    /// Appends the command made of the prefix and the arguments `rest` to `out`.
    ///
    /// # Errors
    /// [`PrefixError`] if `rest` does not have exactly [`more`](Self::more) arguments. Nothing is appended then.
    pub fn encode(&self, rest: &[&[u8]], out: &mut Vec<u8>) -> Result<(), PrefixError> {
        if rest.len() != self.more {
            return Err(PrefixError {
                expected: self.more,
                found: rest.len(),
            });
        }
        out.reserve(self.bytes.len() + encoded_len(rest));
        out.extend_from_slice(&self.bytes);
        push_args(rest, out);
        Ok(())
    }
}

/// The error for passing the wrong number of arguments to a [`Prefix`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the prefix takes {expected} more arguments, found {found}")]
pub struct PrefixError {
    /// The number of arguments that the prefix expects.
    pub expected: usize,
    /// The number of arguments that were passed.
    pub found: usize,
}

impl PrefixError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        "wrong_argument_count"
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::resp::{Decoder, Value};
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn commands_round_trip(
            args in prop::collection::vec(prop::collection::vec(any::<u8>(), 0..300), 1..8),
            fixed in 0usize..8,
        ) {
            let args: Vec<&[u8]> = args.iter().map(Vec::as_slice).collect();
            let mut out = Vec::new();
            write_command(&args, &mut out);
            let mut decoder = Decoder::default();
            decoder.feed(&out);
            let expected = Value::Array(args.iter().map(|&arg| Value::bulk(arg)).collect());
            prop_assert_eq!(decoder.poll().unwrap().unwrap().to_value(), expected);
            prop_assert_eq!(decoder.buffered(), 0);

            let (first, rest) = args.split_at(fixed.min(args.len()));
            let prefix = Prefix::new(first, rest.len());
            let mut by_prefix = Vec::new();
            prefix.encode(rest, &mut by_prefix).unwrap();
            prop_assert_eq!(by_prefix, out);
        }
    }

    #[test]
    fn a_prefix_rejects_the_wrong_argument_count() {
        let mut out = Vec::new();
        let refused = PrefixError { expected: 2, found: 1 };
        assert_eq!(Prefix::new(&[b"SET"], 2).encode(&[b"key"], &mut out), Err(refused));
        assert!(out.is_empty());
    }
}
