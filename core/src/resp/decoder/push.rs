//! Special pushes: those that reply to a command, and those that arrive in the middle of a reply.

use alloc::vec::Vec;
use core::ops::Range;

use super::tape::{Kind, RawToken, next_sibling, wire_end};

/// The kinds of push that reply to the command of the same name (`pubsub.c`, `addReplyPubsubSubscribed` and
/// `addReplyPubsubUnsubscribed`).
const CONFIRMATIONS: [&[u8]; 6] = [
    b"subscribe",
    b"unsubscribe",
    b"psubscribe",
    b"punsubscribe",
    b"ssubscribe",
    b"sunsubscribe",
];

/// Returns whether a push of this kind is the reply to a command.
pub(crate) fn is_confirmation(kind: &[u8]) -> bool {
    CONFIRMATIONS.contains(&kind)
}

/// Turns the nested, non-empty push at `index` into an array if it is really an element of its parent, and returns
/// whether it is. That is the case for a subscription confirmation in a transaction, where RESP2 has an array. All
/// other nested pushes come from servers before 7.2, which do not count them as elements (redis#12326).
pub(crate) fn becomes_element(tape: &mut [RawToken], index: usize, data: &[u8]) -> bool {
    let kind = tape.get(index + 1);
    let text = kind.filter(|kind| matches!(kind.kind(), Kind::BulkString | Kind::SimpleString));
    let text = text.and_then(|text| data.get(text.position()..text.position() + text.length()));
    let confirms = text.is_some_and(is_confirmation);
    if confirms {
        tape[index].set_kind(Kind::Array);
    }
    confirms
}

/// Returns the byte ranges of the pushes nested in the reply whose first token is at `first`. Adjacent ranges are
/// merged.
pub(crate) fn nested_pushes(tape: &[RawToken], first: usize, data: &[u8]) -> Vec<Range<usize>> {
    let mut nested_pushes: Vec<Range<usize>> = Vec::new();
    let mut index = first;
    while tape.get(index).is_some_and(|token| token.kind() == Kind::Attribute) {
        index = next_sibling(tape, index);
    }
    // The reply itself may be a push, after attributes that contain other pushes.
    let reply = index;
    index = first + 1;
    while let Some(token) = tape.get(index) {
        if token.kind() != Kind::Push || index == reply {
            index += 1;
            continue;
        }
        let end = next_sibling(tape, index);
        let piece = wire_end(&tape[index - 1], data)..wire_end(&tape[end - 1], data);
        match nested_pushes.last_mut() {
            Some(last) if last.end == piece.start => last.end = piece.end,
            _ => nested_pushes.push(piece),
        }
        index = end;
    }
    nested_pushes
}

/// The original stream offsets of bytes that were reordered, so that reported offsets match the wire.
#[derive(Clone, Debug, Default)]
pub(crate) struct Moved {
    /// The current and the original offset of each piece, sorted by the current one. Nothing after the last was moved.
    pieces: Vec<(u64, u64)>,
}

impl Moved {
    /// Records that `parts` were moved to the front of `range`. Both are relative to the stream offset `base`.
    pub(crate) fn bring_forward(&mut self, base: u64, range: Range<usize>, parts: &[Range<usize>]) {
        let mut at = range.start;
        let mut add = |piece: Range<usize>| {
            if !piece.is_empty() {
                self.pieces.push((base + at as u64, base + piece.start as u64));
                at += piece.len();
            }
        };
        parts.iter().cloned().for_each(&mut add);
        let mut start = range.start;
        for part in parts {
            add(start..part.start);
            start = part.end;
        }
        add(start..range.end);
        self.pieces.push((base + range.end as u64, base + range.end as u64));
    }

    pub(crate) fn is_any(&self) -> bool {
        !self.pieces.is_empty()
    }

    /// Discards the records once all moved bytes are before `offset`, and so consumed.
    #[inline]
    pub(crate) fn forget_before(&mut self, offset: u64) {
        if self.pieces.last().is_some_and(|(end, _)| *end <= offset) {
            self.pieces.clear();
        }
    }

    /// Returns the original offset of the byte that is now at `offset`.
    #[inline]
    pub(crate) fn origin(&self, offset: u64) -> u64 {
        let piece = self.pieces.partition_point(|(at, _)| *at <= offset).checked_sub(1);
        let piece = piece.and_then(|piece| self.pieces.get(piece));
        piece.map_or(offset, |(at, was)| was + (offset - at))
    }
}
