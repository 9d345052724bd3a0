//! Normalizes text from editors and terminals. All parsers of files and of pasted server output split lines with this
//! module.
//!
//! ```
//! let text = "\u{feff}# the master's file\r\n\r\n  sentinel monitor m 10.0.0.1 6379 2\r\n";
//! let lines: Vec<_> = quorate::text::lines(text).collect();
//! assert_eq!(lines, [(3, "sentinel monitor m 10.0.0.1 6379 2")]);
//! ```

mod encoding;
mod glob;

pub use encoding::{Encoding, NotText, UnknownEncoding, decode, decode_marked};
pub use glob::glob;

/// Returns the lines that are neither blank nor comments, with their 1-based numbers, trimmed by [`content`]. A line
/// ends with LF, CRLF or CR.
pub fn lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    all_lines(text).filter_map(|(number, line)| Some((number, content(line)?)))
}

fn all_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..).zip(text.lines().flat_map(|line| line.trim_end_matches('\r').split('\r')))
}

/// Returns a line without surrounding whitespace, a byte-order mark, or the `txt:` prefix of a RESP3 verbatim string.
/// Returns `None` if the line is empty or a comment (`#`).
pub fn content(line: &str) -> Option<&str> {
    let line = line.trim_start_matches('\u{feff}');
    let line = line.strip_prefix("txt:").unwrap_or(line).trim();
    (!line.is_empty() && !line.starts_with('#')).then_some(line)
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
