//! Turns a file's bytes into text, for the core's readers, the command, the trace checker and the Lab.

use alloc::string::String;
use core::str::FromStr;

use encoding_rs::DecoderResult;

/// The encoding of a file that has no byte order mark. The default is UTF-8.
///
/// It is parsed from a name of the WHATWG Encoding Standard, such as `gbk`, `windows-1252` or `utf-16le`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Encoding(&'static encoding_rs::Encoding);

impl Default for Encoding {
    fn default() -> Self {
        Self(encoding_rs::UTF_8)
    }
}

impl FromStr for Encoding {
    type Err = UnknownEncoding;

    fn from_str(name: &str) -> Result<Self, UnknownEncoding> {
        let encoding = encoding_rs::Encoding::for_label_no_replacement(name.as_bytes());
        encoding.map(Self).ok_or_else(|| UnknownEncoding(name.into()))
    }
}

impl core::fmt::Display for Encoding {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(self.0.name())
    }
}

/// A name is not that of an [`Encoding`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("expected an encoding such as utf-8, utf-16le, windows-1252, gbk or shift_jis, found {0:?}")]
pub struct UnknownEncoding(String);

/// The error of [`decode`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "line {line}: expected text in {encoding}{}; save the file as UTF-8",
    if *.is_marked { ", which the file's byte order mark names" } else { "" }
)]
#[non_exhaustive]
pub struct NotText {
    /// The 1-based number of the line with the first invalid byte.
    pub line: usize,
    /// The encoding that was expected.
    pub encoding: Encoding,
    /// Whether a byte order mark chose that encoding, so that naming another has no effect.
    pub is_marked: bool,
}

/// Decodes a file that must be text throughout. A byte order mark selects UTF-8 or UTF-16, and is dropped. Without one,
/// `encoding` applies: nothing is guessed.
///
/// ```
/// use quorate::text::{Encoding, decode};
///
/// assert_eq!(decode(b"caf\xe9", "windows-1252".parse()?)?, "café");
/// assert_eq!(decode(b"caf\xe9", Encoding::default()).map_err(|error| error.line), Err(1));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
///
/// # Errors
/// [`NotText`] for an invalid byte, or for NUL, which is how UTF-16 without a mark looks in other encodings.
pub fn decode(bytes: &[u8], encoding: Encoding) -> Result<String, NotText> {
    let text = decode_marked(bytes, encoding);
    let invalid = super::all_lines(&text).find(|(_, line)| line.contains('\0'));
    let Some((line, _)) = invalid else { return Ok(text) };
    let marked = encoding_rs::Encoding::for_bom(bytes).map(|(marked, _)| Encoding(marked));
    Err(NotText {
        line,
        encoding: marked.unwrap_or(encoding),
        is_marked: marked.is_some(),
    })
}

/// Decodes a file like [`decode`], but replaces each invalid sequence with NUL. Unlike U+FFFD, that is in no valid
/// script or JSON, so a reader can tell whether the damage is in a part that it needs.
pub fn decode_marked(mut bytes: &[u8], encoding: Encoding) -> String {
    /// Room for any one character, so that each round makes progress.
    const MIN_ROOM: usize = 8;
    let (mut decoder, mut text) = (encoding.0.new_decoder(), String::new());
    let mut buffer = "\0".repeat(bytes.len().min(1 << 16) + MIN_ROOM);
    loop {
        let (result, read, written) = decoder.decode_to_str_without_replacement(bytes, &mut buffer, true);
        text.push_str(&buffer[..written]);
        bytes = &bytes[read..];
        match result {
            DecoderResult::InputEmpty => return text,
            DecoderResult::Malformed(..) => text.push('\0'),
            DecoderResult::OutputFull => {}
        }
    }
}
