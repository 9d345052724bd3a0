//! Recognizes ASCII, which JavaScript turns into strings fastest.

/// Like `<[u8]>::is_ascii`, but twice as fast on WebAssembly, which has 64-bit integers despite its 32-bit pointers.
pub(crate) fn is_ascii(bytes: &[u8]) -> bool {
    const HIGH: u64 = 0x8080_8080_8080_8080;
    let (blocks, rest) = bytes.as_chunks::<32>();
    blocks.iter().all(|block| {
        let (words, _) = block.as_chunks::<8>();
        words.iter().fold(0, |all, &word| all | u64::from_le_bytes(word)) & HIGH == 0
    }) && rest.is_ascii()
}
