//! The hash that compares states across languages and platforms: 64-bit FNV-1a.
//!
//! It is portable and short, but no defence against an attacker.

mod escape;
mod impls;
mod text;
mod unicode;

pub(crate) use escape::for_each_run;
pub(crate) use quorate_macros::pinned;
#[cfg(any(feature = "resp", feature = "raft", feature = "revision"))]
pub(crate) use quorate_macros::serde_names;
pub(crate) use text::{Pinned, Text};
pub(crate) use unicode::Unicode;

/// Returns the hash of a machine's [`Pinned`] text.
pub(crate) fn of_text(machine: &dyn Pinned) -> u64 {
    of_text_in(machine, Unicode::V17)
}

/// Returns the hash like [`of_text`], but escapes strings by the tables of the given Unicode version.
pub(crate) fn of_text_in(machine: &dyn Pinned, unicode: Unicode) -> u64 {
    let mut text = Text::new(unicode);
    machine.write(&mut text);
    text.finish()
}

/// Hashes the fields of a state, in a fixed order, into 64 bits.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StateHasher(u64);

impl StateHasher {
    pub(crate) fn new() -> Self {
        Self(0xcbf2_9ce4_8422_2325)
    }

    /// Hashes bytes with a length prefix, so that the boundary between two fields is unambiguous.
    pub(crate) fn bytes(&mut self, bytes: &[u8]) {
        self.u64(bytes.len() as u64);
        self.raw(bytes);
    }

    pub(crate) fn u64(&mut self, value: u64) {
        self.raw(&value.to_le_bytes());
    }

    pub(crate) fn option(&mut self, value: Option<u64>) {
        self.u64(u64::from(value.is_some()));
        self.u64(value.unwrap_or(0));
    }

    pub(crate) fn finish(self) -> u64 {
        self.0
    }

    /// Hashes bytes without a length prefix. They must be self-delimiting.
    pub(crate) fn raw(&mut self, bytes: &[u8]) {
        for &byte in bytes {
            self.0 = (self.0 ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
        }
    }
}

#[cfg(test)]
mod tests;
