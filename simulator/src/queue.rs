//! What is due, in a total order: by time, then by when it was put there.

use alloc::collections::BinaryHeap;
use alloc::collections::binary_heap::PeekMut;
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::fmt;

use crate::time::Time;

/// Something that will happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Due {
    /// A machine's clock ticks.
    Tick { node: u64, life: u64 },
    /// A message arrives, if it is still on its way and due then.
    Deliver { flight: u64 },
    /// A machine's oldest write is durable.
    Durable { node: u64, life: u64 },
    /// A machine crashes at a moment that its disk chose.
    Crash { node: u64, life: u64 },
    /// A machine restarts after such a crash, unless it was restarted since.
    Restart { node: u64, life: u64 },
    /// A machine learns whether a large message arrived.
    Report { node: u64, peer: u64, ok: bool },
    /// A client has waited long enough. Only its latest token counts.
    Wake { client: u64, token: u64 },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Entry {
    at: Time,
    number: u64,
    due: Due,
}

/// The greatest comes first out of a heap: what is due first.
impl Ord for Entry {
    fn cmp(&self, other: &Self) -> Ordering {
        (other.at, other.number).cmp(&(self.at, self.number))
    }
}

impl PartialOrd for Entry {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

#[derive(Clone, Default)]
pub(crate) struct Queue {
    next: u64,
    due: BinaryHeap<Entry>,
}

impl Queue {
    pub(crate) fn push(&mut self, at: Time, due: Due) {
        let number = self.next;
        self.due.push(Entry { at, number, due });
        self.next += 1;
    }

    pub(crate) fn next_time(&self) -> Option<Time> {
        self.due.peek().map(|entry| entry.at)
    }

    /// All that is due, in order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (Time, Due)> {
        let mut entries: Vec<Entry> = self.due.iter().copied().collect();
        entries.sort_unstable_by(|one, other| other.cmp(one));
        entries.into_iter().map(|entry| (entry.at, entry.due))
    }

    /// What is due first, if it is due by then.
    pub(crate) fn pop_by(&mut self, by: Time) -> Option<(Time, Due)> {
        let first = self.due.peek_mut().filter(|entry| entry.at <= by)?;
        let Entry { at, due, .. } = PeekMut::pop(first);
        Some((at, due))
    }
}

/// In order, and not as they lie.
impl fmt::Debug for Queue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}
