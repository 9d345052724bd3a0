//! The hash that compares states across languages and platforms: 64-bit FNV-1a over fields in a fixed form.

use core::fmt;
use core::hash::Hasher;

use fnv::FnvHasher;

/// Hashes the fields of a state, in a fixed order, into 64 bits. It is no defence against an attacker.
#[derive(Default)]
pub struct StateHasher(FnvHasher);

impl StateHasher {
    pub fn new() -> Self {
        Self::default()
    }

    /// Hashes bytes with a length prefix, so that the boundary between two fields is unambiguous.
    pub fn bytes(&mut self, bytes: &[u8]) {
        self.u64(bytes.len() as u64);
        self.raw(bytes);
    }

    pub fn u64(&mut self, value: u64) {
        self.raw(&value.to_le_bytes());
    }

    pub fn option(&mut self, value: Option<u64>) {
        self.u64(u64::from(value.is_some()));
        self.u64(value.unwrap_or(0));
    }

    /// Hashes bytes without a length prefix. They must be self-delimiting.
    #[inline]
    pub fn raw(&mut self, bytes: &[u8]) {
        self.0.write(bytes);
    }

    pub fn finish(&self) -> u64 {
        self.0.finish()
    }
}

impl Clone for StateHasher {
    fn clone(&self) -> Self {
        Self(FnvHasher::with_key(self.finish()))
    }
}

impl fmt::Debug for StateHasher {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.finish())
    }
}

/// Hashes formatted text.
impl fmt::Write for StateHasher {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.raw(text.as_bytes());
        Ok(())
    }
}
