//! The queue of scheduled tasks, in a total order: by time, then by insertion.

use alloc::collections::BinaryHeap;
use alloc::collections::binary_heap::PeekMut;
use core::cmp::Ordering;
use core::fmt;

use crate::base::time::Time;

/// A scheduled task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Task {
    /// A machine's clock ticks.
    Tick { node: u64, incarnation: u64 },
    /// A message arrives, if it is still in flight and due at that time.
    Deliver { flight: u64 },
    /// A machine's oldest write becomes durable.
    Durable { node: u64, incarnation: u64 },
    /// A machine crashes, at a time chosen to hit a disk write.
    Crash { node: u64, incarnation: u64 },
    /// A machine restarts after such a crash, unless it was restarted since.
    Restart { node: u64, incarnation: u64 },
    /// A machine learns whether a large message arrived.
    Report { node: u64, peer: u64, ok: bool },
    /// A client's timer expires. Only its latest token counts.
    Wake { client: u64, token: u64 },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Entry {
    at: Time,
    number: u64,
    task: Task,
}

/// Reversed, so that the max-heap yields the earliest entry first.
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
    heap: BinaryHeap<Entry>,
}

impl Queue {
    pub(crate) fn push(&mut self, at: Time, task: Task) {
        let number = self.next;
        self.heap.push(Entry { at, number, task });
        self.next += 1;
    }

    pub(crate) fn next_time(&self) -> Option<Time> {
        self.heap.peek().map(|entry| entry.at)
    }

    /// Returns all tasks in order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (Time, Task)> {
        let entries = self.heap.clone().into_sorted_vec();
        entries.into_iter().rev().map(|entry| (entry.at, entry.task))
    }

    /// Removes and returns the earliest task, if it is due by `by`.
    pub(crate) fn pop_by(&mut self, by: Time) -> Option<(Time, Task)> {
        let first = self.heap.peek_mut().filter(|entry| entry.at <= by)?;
        let Entry { at, task, .. } = PeekMut::pop(first);
        Some((at, task))
    }
}

/// Lists the tasks in order, so that the text does not depend on the heap's layout.
impl fmt::Debug for Queue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}
