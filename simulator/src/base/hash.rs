//! 64-bit FNV-1a, as in the core's state hashes. It is the same on every platform, and not cryptographic.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Hasher(u64);

impl Hasher {
    pub(crate) fn new() -> Self {
        Self(0xcbf2_9ce4_8422_2325)
    }

    pub(crate) fn u64(&mut self, value: u64) {
        self.raw(&value.to_le_bytes());
    }

    /// Hashes the length first, so that the boundary between two fields affects the hash.
    pub(crate) fn bytes(&mut self, bytes: &[u8]) {
        self.u64(bytes.len() as u64);
        self.raw(bytes);
    }

    pub(crate) fn finish(self) -> u64 {
        self.0
    }

    fn raw(&mut self, bytes: &[u8]) {
        for &byte in bytes {
            self.0 = (self.0 ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
        }
    }
}

/// Hashes formatted text.
impl fmt::Write for Hasher {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.raw(text.as_bytes());
        Ok(())
    }
}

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
