//! CRC-16/XMODEM, the checksum that Redis Cluster hashes keys with.
//!
//! The polynomial is `x^16 + x^12 + x^5 + 1` (0x1021), with initial value 0, no reflection and no final xor. The
//! checksum of `"123456789"` is 0x31C3. Because the initial value and the final xor are zero, the checksum is linear:
//! that of `a ^ b` is the xor of those of `a` and `b`, and leading zero bytes do not change it. All kernels rely on
//! both facts: they pad the front of a message to whole words, and process the words separately.
//!
//! The CPU's features are detected once, to select a [`Kernel`].

mod portable;

pub(super) use portable::short;

/// Carry-less multiplication. This is the crate's only unsafe code: pointer loads, and calls that need a CPU feature.
#[cfg(all(target_arch = "x86_64", not(target_env = "sgx"), not(miri)))]
#[allow(unsafe_code)]
mod x86;

/// Returns the CRC-16 of `bytes`, in linear time.
///
/// ```
/// assert_eq!(quorate::cluster::crc16::checksum(b"123456789"), 0x31C3);
/// ```
#[inline]
pub fn checksum(bytes: &[u8]) -> u16 {
    Kernel::best().checksum(bytes)
}

/// Returns the CRC-16 of `bytes` at compile time. At run time, [`checksum`] is faster.
///
/// ```
/// const CHECK: u16 = quorate::cluster::crc16::checksum_const(b"123456789");
/// assert_eq!(CHECK, 0x31C3);
/// ```
pub const fn checksum_const(bytes: &[u8]) -> u16 {
    portable::checksum(bytes)
}

/// An implementation of the CRC-16. All kernels return the same results; they are public so that they can be compared.
///
/// A value exists only for a kernel that the running CPU can execute.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Kernel(Level);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Level {
    Portable,
    #[cfg(all(target_arch = "x86_64", not(target_env = "sgx"), not(miri)))]
    X86(x86::Level),
}

impl Kernel {
    /// Returns the fastest kernel for the running CPU.
    #[inline]
    pub fn best() -> Self {
        #[cfg(all(target_arch = "x86_64", not(target_env = "sgx"), not(miri)))]
        if let Some(level) = x86::best() {
            return Self(Level::X86(level));
        }
        Self(Level::Portable)
    }

    /// Returns every kernel that the running CPU supports, slowest first.
    pub fn available() -> impl Iterator<Item = Self> {
        let portable = core::iter::once(Self(Level::Portable));
        #[cfg(all(target_arch = "x86_64", not(target_env = "sgx"), not(miri)))]
        let portable = portable.chain(x86::available().map(|level| Self(Level::X86(level))));
        portable
    }

    /// Returns the kernel's name: `"portable"`, `"pclmulqdq"` or `"vpclmulqdq"`.
    pub fn name(self) -> &'static str {
        match self.0 {
            Level::Portable => "portable",
            #[cfg(all(target_arch = "x86_64", not(target_env = "sgx"), not(miri)))]
            Level::X86(level) => level.name(),
        }
    }

    /// Returns the CRC-16 of `bytes`, computed by this kernel.
    #[inline]
    pub fn checksum(self, bytes: &[u8]) -> u16 {
        match self.0 {
            Level::Portable => portable::checksum(bytes),
            #[cfg(all(target_arch = "x86_64", not(target_env = "sgx"), not(miri)))]
            Level::X86(level) => level.checksum(bytes),
        }
    }

    /// Returns the CRC-16 of the part of `key` that Redis Cluster hashes (see [`hash_tag`](super::hash_tag)), computed
    /// by this kernel.
    #[inline]
    pub fn key_checksum(self, key: &[u8]) -> u16 {
        match self.0 {
            Level::Portable => portable::key_checksum(key),
            #[cfg(all(target_arch = "x86_64", not(target_env = "sgx"), not(miri)))]
            Level::X86(level) => level.key_checksum(key),
        }
    }

    /// Writes the [`key_checksum`](Self::key_checksum) of `keys[i]` to `out[i]`. Stops at the end of the shorter slice.
    ///
    /// The loop runs inside the kernel, so that the CPU can overlap the work on consecutive keys.
    #[inline]
    pub fn key_checksums<K: AsRef<[u8]>>(self, keys: &[K], out: &mut [u16]) {
        match self.0 {
            Level::Portable => {
                for (key, out) in keys.iter().zip(out) {
                    *out = portable::key_checksum(key.as_ref());
                }
            }
            #[cfg(all(target_arch = "x86_64", not(target_env = "sgx"), not(miri)))]
            Level::X86(level) => level.key_checksums(keys, out),
        }
    }
}

#[cfg(test)]
mod tests;
