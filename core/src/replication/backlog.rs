//! The replication backlog, from which reconnecting replicas catch up.

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::fmt;

/// The replication backlog: the most recent bytes of the stream, addressed by offset. The first byte of a history has
/// offset 1.
///
/// It grows as bytes arrive, up to its size. Redis 7 stores its backlog in blocks of 16 KiB or more and drops whole
/// blocks, so a real server may keep up to one block more.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Backlog {
    size: u64,
    /// The offset of the oldest byte, or of the next byte if the backlog is empty.
    first: u64,
    bytes: VecDeque<u8>,
    /// Stored states have a number here.
    #[cfg_attr(feature = "serde", serde(rename = "digest"))]
    unused: u64,
}

impl Backlog {
    /// Creates an empty backlog of at most `size` bytes, which starts after the byte at `offset`.
    pub fn new(size: u64, offset: u64) -> Self {
        Self {
            size,
            first: offset.saturating_add(1),
            bytes: VecDeque::new(),
            unused: 0,
        }
    }

    /// Appends `bytes`, and drops the oldest bytes that exceed the size.
    ///
    /// # Complexity
    /// Linear in `bytes`.
    pub fn push(&mut self, bytes: &[u8]) {
        self.bytes.extend(bytes);
        self.trim();
    }

    /// Sets the maximum size in bytes, and drops the oldest bytes that exceed it.
    pub fn resize(&mut self, size: u64) {
        self.size = size;
        self.trim();
    }

    fn trim(&mut self) {
        let surplus = (self.bytes.len() as u64).saturating_sub(self.size);
        // `surplus` is at most the length, so it fits in `usize`.
        self.bytes.drain(..surplus as usize);
        self.first = self.first.saturating_add(surplus);
    }

    /// Returns the maximum size, in bytes.
    pub fn size(&self) -> u64 {
        self.size
    }

    /// Returns the offset of the oldest byte, or of the next byte if the backlog is empty.
    pub fn first(&self) -> u64 {
        self.first
    }

    /// Returns the offset that the next appended byte will have.
    pub fn next(&self) -> u64 {
        self.first.saturating_add(self.bytes.len() as u64)
    }

    /// Returns the number of bytes in the backlog.
    pub fn len(&self) -> u64 {
        self.bytes.len() as u64
    }

    /// Returns whether the backlog is empty.
    pub fn is_empty(&self) -> bool {
        self.bytes.is_empty()
    }

    /// Returns the bytes from `offset` to the end, or `None` if `offset` is outside the backlog. At
    /// [`next`](Self::next) the result is an empty vector.
    pub fn from(&self, offset: u64) -> Option<Vec<u8>> {
        let skipped = offset
            .checked_sub(self.first)
            .filter(|&skipped| skipped <= self.len())?;
        Some(self.bytes.range(skipped as usize..).copied().collect())
    }
}

impl fmt::Debug for Backlog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Backlog({}..{} of {})", self.first, self.next(), self.size)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn the_first_byte_of_a_history_is_at_offset_1() {
        let mut backlog = Backlog::new(8, 0);
        assert_eq!((backlog.first(), backlog.next()), (1, 1));
        backlog.push(b"abc");
        assert_eq!((backlog.first(), backlog.next()), (1, 4));
        assert_eq!(backlog.from(2).unwrap(), b"bc");
        assert_eq!(backlog.from(4).unwrap(), b"");
        assert_eq!((backlog.from(0), backlog.from(5)), (None, None));
    }

    proptest! {
        /// Compares the retained bytes with a model that never drops any.
        #[test]
        fn keeps_the_most_recent_bytes(
            size in 0u64..20,
            start in 0u64..100,
            pieces in prop::collection::vec(prop::collection::vec(any::<u8>(), 0..30), 0..10),
        ) {
            let mut backlog = Backlog::new(size, start);
            let mut all = Vec::new();
            for piece in pieces {
                backlog.push(&piece);
                all.extend(piece);
            }
            let end = start + 1 + all.len() as u64;
            prop_assert_eq!(backlog.next(), end);
            prop_assert_eq!(backlog.len(), size.min(all.len() as u64));
            for offset in start..end + 2 {
                let kept = (offset >= end - backlog.len() && offset <= end)
                    .then(|| all[(offset - start - 1) as usize..].to_vec());
                prop_assert_eq!(backlog.from(offset), kept);
            }
        }
    }
}
