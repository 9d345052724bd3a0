//! Finds a hash tag for a given slot.

use core::fmt;
use core::ops::Deref;

use super::{SLOTS, checksum};

/// Returns the shortest alphanumeric hash tag that hashes to `slot`. Of several, it returns the first in the order
/// `0-9A-Za-z`.
///
/// Put the tag in braces in a key to choose the key's slot, for example to spread work over all slots or to test each
/// node. The server keeps a table of such strings for the same purpose. No slot needs more than three characters. The
/// search takes at most 3,907 short steps.
///
/// # Errors
/// [`UnknownSlot`] if `slot` is not below [`SLOTS`].
///
/// ```
/// let tag = quorate::cluster::tag_for_slot(3443)?;
/// assert_eq!(quorate::cluster::key_slot(tag.as_bytes()), 3443);
/// # Ok::<(), quorate::cluster::UnknownSlot>(())
/// ```
pub fn tag_for_slot(slot: u16) -> Result<Tag, UnknownSlot> {
    if slot >= SLOTS {
        return Err(UnknownSlot(slot));
    }
    // All but the last character are tried in order; the last is found by solving for it.
    let no_prefix = core::iter::once(([0; 2], 0));
    let one = ALPHABET.iter().map(|&a| ([a, 0], 1));
    let two = ALPHABET
        .iter()
        .flat_map(|&a| ALPHABET.iter().map(move |&b| ([a, b], 2)));
    no_prefix
        .chain(one)
        .chain(two)
        .find_map(|(prefix, len)| {
            // The checksum is linear, so the slot is the xor of two checksums: that of the prefix followed by a zero
            // byte, and that of the last byte alone.
            let [a, b] = prefix;
            let last = byte_for(slot ^ checksum(&[[a, b, 0], [0, a, 0]][usize::from(len == 1)]))?;
            let mut bytes = [a, b, 0];
            bytes[len] = last;
            Some(Tag {
                bytes,
                len: len as u8 + 1,
            })
        })
        .ok_or(UnknownSlot(slot))
}

const ALPHABET: [u8; 62] = *b"0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

/// Returns the letter or digit whose checksum equals `crc` modulo [`SLOTS`], if there is one.
fn byte_for(crc: u16) -> Option<u8> {
    // The checksum of a byte is q ^ q << 5 ^ q << 12 with q = byte ^ byte >> 4. Its low eight bits determine q.
    let q = crc as u8;
    let q = q ^ q << 5;
    let byte = q ^ q >> 4;
    if byte.is_ascii_alphanumeric() && (checksum(&[byte]) ^ crc).is_multiple_of(SLOTS) {
        Some(byte)
    } else {
        None
    }
}

/// A hash tag of up to three letters and digits, returned by [`tag_for_slot`]. Derefs to `str`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Tag {
    bytes: [u8; 3],
    len: u8,
}

impl Deref for Tag {
    type Target = str;

    fn deref(&self) -> &str {
        // Always ASCII, so the default is never taken.
        core::str::from_utf8(&self.bytes[..usize::from(self.len)]).unwrap_or_default()
    }
}

impl AsRef<str> for Tag {
    fn as_ref(&self) -> &str {
        self
    }
}

impl fmt::Display for Tag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&**self, f)
    }
}

impl fmt::Debug for Tag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&**self, f)
    }
}

/// The error for a slot number of 16384 or more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("slots are numbered 0 to 16383, found {0}")]
pub struct UnknownSlot(
    /// The invalid slot number.
    pub u16,
);

impl UnknownSlot {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        "unknown_slot"
    }
}
