//! Normalizes text from editors and terminals. All parsers of files and of pasted server output split lines with this
//! module.
//!
//! ```
//! let text = "\u{feff}# the master's file\r\n\r\n  sentinel monitor m 10.0.0.1 6379 2\r\n";
//! let lines: Vec<_> = quorate::text::lines(text).collect();
//! assert_eq!(lines, [(3, "sentinel monitor m 10.0.0.1 6379 2")]);
//! ```

mod glob;

use alloc::borrow::Cow;

pub use glob::glob;

/// Returns the lines that are neither blank nor comments, with their 1-based numbers, trimmed by [`content`]. A line
/// ends with LF, CRLF or CR.
pub fn lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let all = text.lines().flat_map(|line| line.trim_end_matches('\r').split('\r'));
    (1..)
        .zip(all)
        .filter_map(|(number, line)| Some((number, content(line)?)))
}

/// Returns a line without surrounding whitespace, a byte-order mark, or the `txt:` prefix of a RESP3 verbatim string.
/// Returns `None` if the line is empty or a comment (`#`).
pub fn content(line: &str) -> Option<&str> {
    let line = line.trim_start_matches('\u{feff}');
    let line = line.strip_prefix("txt:").unwrap_or(line).trim();
    (!line.is_empty() && !line.starts_with('#')).then_some(line)
}

/// Decodes a file as UTF-8, or as UTF-16 if it starts with a UTF-16 byte-order mark, as output of PowerShell's `>`
/// does.
///
/// # Errors
/// [`NotText`] if the bytes are invalid in that encoding.
pub fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, NotText> {
    let unit = match bytes {
        [0xff, 0xfe, ..] => u16::from_le_bytes,
        [0xfe, 0xff, ..] => u16::from_be_bytes,
        _ => {
            let text = core::str::from_utf8(bytes).map(Cow::Borrowed);
            return text.map_err(|error| NotText::after(&bytes[..error.valid_up_to()]));
        }
    };
    let (pairs, rest) = bytes.as_chunks();
    let mut text = alloc::string::String::new();
    for character in char::decode_utf16(pairs.iter().copied().map(unit)) {
        text.push(character.map_err(|_| NotText::after(text.as_bytes()))?);
    }
    match rest {
        [] => Ok(text.into()),
        _ => Err(NotText::after(text.as_bytes())),
    }
}

/// The error of [`decode`] for bytes that are neither valid UTF-8 nor valid UTF-16.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: expected text in UTF-8 or UTF-16")]
#[non_exhaustive]
pub struct NotText {
    /// The 1-based number of the line with the first invalid byte.
    pub line: usize,
}

impl NotText {
    fn after(text: &[u8]) -> Self {
        let line = text.split(|byte| *byte == b'\n').count();
        Self { line }
    }
}

/// Parses an unsigned decimal number. Returns `None` unless `text` is all digits and the value fits in `T`.
#[cfg(feature = "resp")]
pub(crate) fn number<T: TryFrom<u64>>(text: &[u8]) -> Option<T> {
    if text.is_empty() || text.len() > 20 {
        return None;
    }
    let mut number = 0_u64;
    for &digit in text {
        if !digit.is_ascii_digit() {
            return None;
        }
        number = number.checked_mul(10)?.checked_add(u64::from(digit - b'0'))?;
    }
    T::try_from(number).ok()
}
