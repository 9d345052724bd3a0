//! The hash of a run, and the forms of values in it. They are the same on every platform.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

pub(crate) use quorate::hash::StateHasher as Hasher;

/// Writes an option as `Some(value)` or `None`. Run hashes must not depend on `Debug`, whose text may change.
pub(crate) fn optional(value: Option<impl fmt::Display>) -> String {
    value.map_or_else(|| "None".into(), |value| format!("Some({value})"))
}

/// Writes a string in quotes, for run hashes. Unlike `Debug`, it does not depend on the compiler's Unicode tables.
pub(crate) fn quoted(text: &str) -> String {
    let escaped = text.chars().map(|character| match character {
        '"' | '\\' | '\0'..='\x1f' | '\x7f'..='\u{9f}' => character.escape_debug().collect(),
        _ => String::from(character),
    });
    format!("\"{}\"", String::from_iter(escaped))
}

/// Writes strings as `["a", "b"]`, for run hashes.
pub(crate) fn quoted_list(strings: &[String]) -> String {
    let quoted: Vec<String> = strings.iter().map(|string| quoted(string)).collect();
    format!("[{}]", quoted.join(", "))
}

/// Returns the hash of `bytes`.
pub(crate) fn hash(bytes: &[u8]) -> u64 {
    let mut hasher = Hasher::new();
    hasher.bytes(bytes);
    hasher.finish()
}
