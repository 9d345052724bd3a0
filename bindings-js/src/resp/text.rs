//! Classifies strings by encoding, so that JavaScript picks the right decoder on the first try.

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

/// Like `<[u8]>::is_ascii`, but twice as fast on WebAssembly, which has 64-bit integers despite its 32-bit pointers.
pub(super) fn is_ascii(bytes: &[u8]) -> bool {
    const HIGH: u64 = 0x8080_8080_8080_8080;
    let (blocks, rest) = bytes.as_chunks::<32>();
    blocks.iter().all(|block| {
        let (words, _) = block.as_chunks::<8>();
        words.iter().fold(0, |all, &word| all | u64::from_le_bytes(word)) & HIGH == 0
    }) && rest.is_ascii()
}
