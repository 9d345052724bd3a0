//! The text that state hashes are computed from.
//!
//! The text is a sequence of tokens, each hashed with its length. Stored states and runs contain these hashes, so
//! neither a token nor a boundary between two may ever change. The text looks like `Debug` output, but nothing here
//! depends on `Debug` or on the compiler.

use core::fmt;

use super::{StateHasher, Unicode, escape};

/// A value with a fixed text. Structs and enums get it from [`pinned`](super::pinned).
pub(crate) trait Pinned {
    /// Appends the value's tokens.
    fn write(&self, text: &mut Text);

    /// Returns whether a field with this value is left out of its record, together with its name.
    fn is_omitted(&self) -> bool {
        false
    }
}

/// Hashes tokens as they are appended.
pub(crate) struct Text {
    hasher: StateHasher,
    unicode: Unicode,
}

impl Text {
    pub(super) fn new(unicode: Unicode) -> Self {
        Self {
            hasher: StateHasher::new(),
            unicode,
        }
    }

    /// Appends one token. An empty token counts too.
    pub(crate) fn token(&mut self, token: &str) {
        self.hasher.bytes(token.as_bytes());
    }

    /// Appends `Name { a: 1, b: 2 }`. `names` is `"Name a b"`.
    pub(crate) fn record(&mut self, names: &str, values: &[&dyn Pinned]) {
        let mut names = names.split_ascii_whitespace();
        self.token(names.next().unwrap_or_default());
        let mut separator = " { ";
        for (name, value) in names.zip(values).filter(|(_, value)| !value.is_omitted()) {
            self.token(separator);
            self.token(name);
            self.token(": ");
            value.write(self);
            separator = ", ";
        }
        self.token(" }");
    }

    /// Appends `Name(1, 2)`. A plain tuple has an empty name.
    pub(crate) fn tuple(&mut self, name: &str, values: &[&dyn Pinned]) {
        self.token(name);
        self.list("(", &mut values.iter().copied(), ")");
    }

    /// Appends comma-separated values between two brackets.
    pub(crate) fn list(&mut self, open: &str, values: &mut dyn Iterator<Item = &dyn Pinned>, close: &str) {
        self.token(open);
        for (index, value) in values.enumerate() {
            if index > 0 {
                self.token(", ");
            }
            value.write(self);
        }
        self.token(close);
    }

    /// Appends `{key: value, key: value}`.
    pub(crate) fn map(&mut self, entries: &mut dyn Iterator<Item = (&dyn Pinned, &dyn Pinned)>) {
        self.token("{");
        for (index, (key, value)) in entries.enumerate() {
            if index > 0 {
                self.token(", ");
            }
            key.write(self);
            self.token(": ");
            value.write(self);
        }
        self.token("}");
    }

    /// Appends a number's decimal digits as one token.
    pub(crate) fn decimal(&mut self, value: u64) {
        self.digits(value, 10, 0);
    }

    /// Appends a number's hexadecimal digits as one token, after one token for each zero that pads it to `width`.
    pub(crate) fn hex(&mut self, value: u64, width: usize) {
        self.digits(value, 16, width);
    }

    /// Appends a string in quotes, with escapes.
    pub(crate) fn string(&mut self, string: &str) {
        self.token("\"");
        escape::for_each_run(string, self.unicode, &mut |run| self.token(run));
        self.token("\"");
    }

    /// Appends bytes without quotes. Each run of printable ASCII and each escape is a token.
    pub(crate) fn escaped_bytes(&mut self, mut bytes: &[u8]) {
        let is_plain = |byte: u8| (b' '..=b'~').contains(&byte) && !b"\\'\"".contains(&byte);
        while !bytes.is_empty() {
            let (plain, rest) = bytes.split_at(bytes.iter().take_while(|&&byte| is_plain(byte)).count());
            self.hasher.bytes(plain);
            let Some((&byte, rest)) = rest.split_first() else { break };
            match byte {
                b'\t' => self.token("\\t"),
                b'\r' => self.token("\\r"),
                b'\n' => self.token("\\n"),
                b'\\' | b'\'' | b'"' => self.hasher.bytes(&[b'\\', byte]),
                _ => self.hasher.bytes(&[b'\\', b'x', digit(byte >> 4), digit(byte & 0xf)]),
            }
            bytes = rest;
        }
    }

    pub(super) fn finish(self) -> u64 {
        self.hasher.finish()
    }

    fn digits(&mut self, mut value: u64, radix: u64, width: usize) {
        // u64::MAX has 20 decimal digits.
        let mut digits = [0; 20];
        let mut start = digits.len();
        for slot in digits.iter_mut().rev() {
            *slot = digit((value % radix) as u8);
            value /= radix;
            start -= 1;
            if value == 0 {
                break;
            }
        }
        for _ in digits.len() - start..width {
            self.token("0");
        }
        self.hasher.bytes(&digits[start..]);
    }
}

/// Each `write_str` appends one token. Do not use `write!`: the compiler decides how it splits its output.
impl fmt::Write for Text {
    fn write_str(&mut self, token: &str) -> fmt::Result {
        self.token(token);
        Ok(())
    }
}

fn digit(value: u8) -> u8 {
    if value < 10 { b'0' + value } else { b'a' + value - 10 }
}
