//! The decoders' input buffer.

use alloc::vec::Vec;
use core::ops::Range;

use crate::resp::error::CommitError;

/// A growable buffer with a window of unconsumed bytes. Consuming only moves the window. The consumed prefix is
/// reclaimed when that moves no more bytes than it frees. So each byte moves at most once on average, and the part in
/// use stays small enough for the CPU cache.
#[derive(Clone, Debug, Default)]
pub(crate) struct Input {
    buffer: Vec<u8>,
    start: usize,
    end: usize,
    /// The absolute offset of the window's first byte.
    pub(crate) base: u64,
    /// The number of bytes of the tail that the caller may commit.
    reserved: usize,
    /// The high-water mark since the buffer was last empty, and how many times in a row it was low.
    used: usize,
    idle: u8,
}

/// A buffer no larger than this is always kept.
const KEEP: usize = 64 << 10;
/// The number of consecutive times that a buffer must be four times too large before it is freed.
const SHRINK_AFTER: u8 = 32;

impl Input {
    #[inline]
    pub(crate) fn window(&self) -> &[u8] {
        &self.buffer[self.start..self.end]
    }

    pub(crate) fn push(&mut self, bytes: &[u8]) {
        self.reserved = 0;
        self.make_room(bytes.len());
        let end = self.end + bytes.len();
        // Stale bytes after the window's end are overwritten first, and the rest is appended.
        let (over, append) = bytes.split_at(bytes.len().min(self.buffer.len() - self.end));
        self.buffer[self.end..self.end + over.len()].copy_from_slice(over);
        self.buffer.extend_from_slice(append);
        self.end = end;
    }

    pub(crate) fn tail(&mut self, len: usize) -> &mut [u8] {
        self.make_room(len);
        let end = self.end + len;
        if self.buffer.len() < end {
            self.buffer.resize(end, 0);
        }
        self.reserved = self.buffer.len() - self.end;
        &mut self.buffer[self.end..]
    }

    /// Commits `len` bytes that were written to the tail, and adds the first `taken` of them to the window.
    pub(crate) fn commit(&mut self, len: usize, taken: usize) -> Result<(), CommitError> {
        if len > self.reserved {
            return Err(CommitError {
                committed: len,
                reserved: self.reserved,
            });
        }
        self.reserved -= len;
        self.end += taken;
        Ok(())
    }

    #[inline]
    pub(crate) fn consume(&mut self, bytes: usize) {
        self.start += bytes;
        self.base += bytes as u64;
    }

    /// Consumes bytes, which stay readable until the next change.
    #[inline(always)]
    pub(crate) fn take(&mut self, bytes: usize) -> &[u8] {
        self.consume(bytes);
        &self.buffer[self.start - bytes..self.start]
    }

    /// Moves `parts` to the front of `range` in the window. Both the parts and the remaining bytes keep their order.
    pub(crate) fn bring_forward(&mut self, range: Range<usize>, parts: &[Range<usize>]) {
        let window = &mut self.buffer[self.start..self.end];
        let front: Vec<u8> = parts.iter().flat_map(|part| &window[part.clone()]).copied().collect();
        // Work backwards, so that no byte is overwritten before it is moved.
        let (mut from, mut to) = (range.end, range.end);
        for part in parts.iter().rev() {
            to -= from - part.end;
            window.copy_within(part.end..from, to);
            from = part.start;
        }
        window.copy_within(range.start..from, range.start + front.len());
        window[range.start..][..front.len()].copy_from_slice(&front);
    }

    /// Discards all input, but keeps the allocation.
    pub(crate) fn clear(&mut self) {
        self.start = 0;
        self.end = 0;
        self.reserved = 0;
    }

    fn make_room(&mut self, len: usize) {
        self.used = self.used.max(self.end);
        let live = self.end - self.start;
        if live == 0 {
            self.rewind(len);
        } else if self.start >= live {
            self.buffer.copy_within(self.start..self.end, 0);
            self.end -= self.start;
            self.start = 0;
        }
    }

    /// Moves an empty window back to the front, and frees a buffer that has been oversized for a while.
    fn rewind(&mut self, len: usize) {
        let capacity = self.buffer.capacity();
        let is_oversized = capacity > KEEP && self.used.max(len) < capacity / 4;
        self.idle = if is_oversized { self.idle + 1 } else { 0 };
        if self.idle >= SHRINK_AFTER {
            self.buffer = Vec::new();
            self.idle = 0;
        }
        self.start = 0;
        self.end = 0;
        self.used = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_window_holds_exactly_the_unconsumed_bytes() {
        let mut input = Input::default();
        let mut model: Vec<u8> = Vec::new();
        let mut next = 0u8;
        for step in 0..2_000usize {
            let piece: Vec<u8> = (0..step % 37).map(|i| next.wrapping_add(i as u8)).collect();
            next = next.wrapping_add(11);
            if step % 3 == 0 {
                input.tail(piece.len() + 5)[..piece.len()].copy_from_slice(&piece);
                input.commit(piece.len(), piece.len()).unwrap();
            } else {
                input.push(&piece);
            }
            model.extend(&piece);
            let gone = (step * 7 % 41).min(model.len());
            input.consume(gone);
            model.drain(..gone);
            assert_eq!(input.window(), model);
        }
    }

    #[test]
    fn bring_forward_moves_ranges_to_the_front_and_keeps_the_rest_in_order() {
        let mut input = Input::default();
        input.push(b"gone..a1bc23d456!!");
        input.consume(4);
        input.bring_forward(2..12, &[3..4, 6..8, 9..12]);
        assert_eq!(input.window(), b"..123456abcd!!");
    }

    #[test]
    fn a_large_buffer_is_dropped_once_it_was_idle_for_long() {
        let mut input = Input::default();
        input.push(&alloc::vec![0; 1 << 20]);
        input.consume(1 << 20);
        for _ in 0..=SHRINK_AFTER {
            assert!(input.buffer.capacity() >= 1 << 20);
            input.push(b"+OK\r\n");
            input.consume(5);
        }
        input.push(b"+OK\r\n");
        assert!(input.buffer.capacity() < KEEP);
    }

    #[test]
    fn no_more_is_committed_than_was_reserved() {
        let mut input = Input::default();
        let reserved = input.tail(3).len();
        let refused = CommitError {
            committed: reserved + 1,
            reserved,
        };
        assert_eq!(input.commit(reserved + 1, reserved + 1), Err(refused));
        input.commit(2, 2).unwrap();
        assert_eq!(input.window(), [0, 0]);
        input.push(b"x");
        assert_eq!(
            input.commit(1, 1),
            Err(CommitError {
                committed: 1,
                reserved: 0
            })
        );
    }
}
