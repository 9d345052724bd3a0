//! Finds the events in a program's output.

use memchr::{memchr, memchr_iter, memmem, memrchr};
use serde_json::{Deserializer, Map, Value};

use crate::MAX_LINE_BYTES;

/// A JSON object that has the key `"raft"`, and its text.
pub(crate) type Object<'a> = (Map<String, Value>, &'a [u8]);

/// Copying from a web page may put this in place of each space.
const NO_BREAK_SPACE: &[u8] = "\u{a0}".as_bytes();

/// The key that marks an event, as it looks in the wrong encoding: UTF-16 read as UTF-8, and UTF-8 read as UTF-16, in
/// both byte orders and at both alignments. Two tools that append to one file can leave both encodings in it.
const MISREAD_MARKERS: [&str; 5] = [
    "\"\0r\0a\0f\0t\0\"",
    "\u{7222}\u{6661}\u{2274}",
    "\u{6172}\u{7466}\u{3a22}",
    "\u{2272}\u{6166}\u{7422}",
    "\u{7261}\u{6674}\u{223a}",
];

/// Why a line cannot be read.
pub(crate) enum Fault {
    /// An event has bytes that are invalid in the file's encoding, which decoding has replaced with NUL.
    NotText,
    Invalid(String),
}

/// Splits text into lines, which keep their line feed.
pub(crate) fn split(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    let mut start = 0;
    let ends = memchr_iter(b'\n', text).map(|end| end + 1).chain([text.len()]);
    ends.map(move |end| &text[std::mem::replace(&mut start, end)..end])
}

/// Searches for the key that marks an event.
pub(crate) struct Scanner(memmem::Finder<'static>);

impl Scanner {
    pub(crate) fn new() -> Self {
        Self(memmem::Finder::new(r#""raft""#))
    }

    /// Returns the offsets at which `"raft"` is a key with a string value.
    pub(crate) fn markers<'a>(&'a self, text: &'a [u8]) -> impl Iterator<Item = usize> {
        self.0.find_iter(text).filter(|offset| {
            let rest = text[offset + self.0.needle().len()..].trim_ascii_start();
            let value = rest.strip_prefix(b":");
            value.is_some_and(|value| starts_string(value.strip_prefix(NO_BREAK_SPACE).unwrap_or(value)))
        })
    }

    /// Returns the events of a line. There are several if threads printed at the same time.
    ///
    /// A file's first line may lack its start, and an unterminated line its end: a partial trace is cut anywhere.
    pub(crate) fn objects<'a>(&self, line: &'a [u8], number: usize) -> Result<Vec<Object<'a>>, Fault> {
        // The end of a file may be in the middle of a character.
        let line = line.strip_suffix(b"\0").unwrap_or(line);
        let (mut objects, mut rest) = (Vec::new(), line);
        let is_plain = line.is_ascii() && memchr(0, line).is_none();
        if !is_plain
            && MISREAD_MARKERS
                .iter()
                .any(|marker| memmem::find(line, marker.as_bytes()).is_some())
        {
            return Err(Fault::NotText);
        }
        while let Some(marker) = self.markers(rest).next() {
            if line.len() > MAX_LINE_BYTES {
                return Err(Fault::Invalid(format!(
                    "the line is longer than {MAX_LINE_BYTES} bytes"
                )));
            }
            // Parses every object that starts before the marker, so that the search for it is not repeated.
            let mut end = 0;
            while end <= marker {
                let mut braces = memchr_iter(b'{', &rest[end..marker]).map(|offset| end + offset);
                let Some(start) = braces.find(|start| starts_string(&rest[start + 1..])) else {
                    return match number {
                        1 => Ok(objects),
                        _ => Err(Fault::Invalid(
                            "invalid JSON: expected { before the key \"raft\"".to_owned(),
                        )),
                    };
                };
                let mut values = Deserializer::from_slice(&rest[start..]).into_iter::<Map<String, Value>>();
                let object = match values.next().transpose() {
                    Ok(object) => object.unwrap_or_default(),
                    Err(error) if error.is_eof() && !line.ends_with(b"\n") => return Ok(objects),
                    Err(error) => match self.restart_after(rest, marker) {
                        Some(restart) => {
                            end = restart;
                            break;
                        }
                        None if rest.get(start + error.column().saturating_sub(1)) == Some(&0) => {
                            return Err(Fault::NotText);
                        }
                        None => return Err(Fault::Invalid(describe(&error, line))),
                    },
                };
                end = start + values.byte_offset();
                if object.get("raft").is_some_and(Value::is_string) {
                    objects.push((object, &rest[start..end]));
                }
            }
            rest = &rest[end..];
        }
        Ok(objects)
    }

    /// Returns the start of a `restart` event that follows the event at `marker`. A process that is killed while it
    /// prints leaves half a line, which the next process continues.
    fn restart_after(&self, line: &[u8], marker: usize) -> Option<usize> {
        let next = marker + 1 + self.markers(&line[marker + 1..]).next()?;
        let start = marker + memrchr(b'{', &line[marker..next])?;
        let mut values = Deserializer::from_slice(&line[start..]).into_iter::<Map<String, Value>>();
        (values.next()?.ok()?.get("raft")? == "restart").then_some(start)
    }
}

fn starts_string(text: &[u8]) -> bool {
    text.trim_ascii_start().starts_with(b"\"")
}

/// Describes a syntax error without serde_json's line number, which counts from the start of the object.
fn describe(error: &serde_json::Error, line: &[u8]) -> String {
    let message = error.to_string();
    let hint = match memmem::find(line, NO_BREAK_SPACE) {
        Some(_) => "; the line has non-breaking spaces, which JSON does not allow between values",
        None => "",
    };
    format!(
        "invalid JSON: {}{hint}",
        message.split(" at line ").next().unwrap_or_default()
    )
}
