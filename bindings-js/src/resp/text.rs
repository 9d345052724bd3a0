//! Classifies strings by encoding, so that JavaScript picks the right decoder on the first try.

use crate::ascii::is_ascii;

/// ASCII: one character per byte.
const ASCII: u8 = 0;
/// Valid UTF-8 that is not ASCII.
const UTF8: u8 = 1;
/// Invalid UTF-8, which stays bytes.
const BYTES: u8 = 2;

/// Returns the encoding class of `bytes`.
pub(super) fn classify(bytes: &[u8]) -> u8 {
    if is_ascii(bytes) {
        ASCII
    } else if std::str::from_utf8(bytes).is_ok() {
        UTF8
    } else {
        BYTES
    }
}
