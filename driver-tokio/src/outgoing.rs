//! The bytes that a connection has still to write.

use std::collections::VecDeque;
use std::io::IoSlice;
use std::sync::Arc;

/// The capacity that an empty buffer keeps, in bytes.
const KEPT_CAPACITY: usize = 64 << 10;

#[derive(Default)]
pub(crate) struct Outgoing {
    buffer: Vec<u8>,
    written: usize,
    /// Large arguments, each with the index in `buffer` that it precedes. They are not copied.
    arguments: VecDeque<(usize, Arc<[u8]>)>,
    /// The number of bytes of the first argument that have been written.
    argument_written: usize,
}

impl Outgoing {
    pub(crate) fn push(&mut self, bytes: &[u8]) {
        self.buffer.extend_from_slice(bytes);
    }

    pub(crate) fn push_argument(&mut self, argument: Arc<[u8]>) {
        self.arguments.push_back((self.buffer.len(), argument));
    }

    /// Returns whether nothing was pushed since [`clear`](Self::clear).
    pub(crate) fn is_unused(&self) -> bool {
        self.buffer.is_empty()
    }

    /// Returns the next bytes to write: those before the first argument, the argument, and those up to the second.
    pub(crate) fn slices(&self) -> [IoSlice<'_>; 3] {
        let position = |nth: usize| self.arguments.get(nth).map_or(self.buffer.len(), |(at, _)| *at);
        let argument = self.arguments.front().map_or(&[][..], |(_, argument)| argument);
        [
            &self.buffer[self.written..position(0)],
            &argument[self.argument_written..],
            &self.buffer[position(0)..position(1)],
        ]
        .map(IoSlice::new)
    }

    /// Marks the first `count` bytes of [`slices`](Self::slices) as written.
    pub(crate) fn advance(&mut self, mut count: usize) {
        if let Some((at, argument)) = self.arguments.front() {
            let of_argument = count.saturating_sub(at - self.written);
            let of_argument = of_argument.min(argument.len() - self.argument_written);
            self.argument_written += of_argument;
            count -= of_argument;
            if self.argument_written == argument.len() {
                self.arguments.pop_front();
                self.argument_written = 0;
            }
        }
        self.written += count;
    }

    /// Resets the buffer after everything has been written.
    pub(crate) fn clear(&mut self) {
        self.buffer.clear();
        self.buffer.shrink_to(KEPT_CAPACITY);
        self.written = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bytes_keep_their_order_for_any_size_of_writes() {
        for size in 1..20 {
            let mut outgoing = Outgoing::default();
            for (bytes, argument) in [("abc", "DEFG"), ("h", "IJ"), ("klm", "N")] {
                outgoing.push(bytes.as_bytes());
                outgoing.push_argument(argument.as_bytes().into());
            }
            outgoing.push(b"op");
            let mut written = Vec::new();
            loop {
                let slices = outgoing.slices();
                let next: Vec<u8> = slices.iter().flat_map(|slice| slice.to_vec()).take(size).collect();
                if next.is_empty() {
                    break;
                }
                outgoing.advance(next.len());
                written.extend(next);
            }
            assert_eq!(written, b"abcDEFGhIJklmNop");
        }
    }
}
