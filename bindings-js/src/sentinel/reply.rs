//! Decodes replies that the wrapper encoded from JavaScript values.

use quorate::resp::{self, Value};

/// Decodes one value. The wrapper encodes all text as bulk strings, so a top-level string of one line, such as `PONG`,
/// is converted to a simple string.
pub(super) fn decode(bytes: &[u8]) -> Value {
    let mut decoder = resp::Decoder::default();
    decoder.feed(bytes);
    match decoder.poll().ok().flatten().map(|view| view.to_value()) {
        Some(Value::BulkString(text)) if !text.contains(&b'\n') => Value::SimpleString(text),
        Some(value) => value,
        None => Value::Null,
    }
}
