//! The number of keys in a set, at each revision that has not been compacted.

use alloc::collections::VecDeque;

use super::slab::Slot;

#[derive(Clone, Debug, Default)]
pub(super) struct Tally {
    /// The current number of keys.
    pub(super) now: u32,
    /// The changes to the count, in revision order.
    steps: VecDeque<Step>,
}

/// The creation or deletion of a key.
#[derive(Clone, Copy, Debug)]
struct Step {
    revision: i64,
    key: Slot,
    /// The number of keys before this step.
    before: u32,
}

impl Tally {
    pub(super) fn at(&self, revision: i64) -> u32 {
        self.steps
            .get(self.up_to(revision))
            .map_or(self.now, |step| step.before)
    }

    /// Returns the number of steps at or before `revision`.
    fn up_to(&self, revision: i64) -> usize {
        match self.steps.back() {
            Some(last) if last.revision > revision => self.steps.partition_point(|step| step.revision <= revision),
            _ => self.steps.len(),
        }
    }

    pub(super) fn record(&mut self, revision: i64, key: Slot, change: i32) {
        let before = self.now;
        self.steps.push_back(Step { revision, key, before });
        self.now = before.wrapping_add_signed(change);
    }

    /// Drops the steps up to `revision`. Counts at earlier revisions are no longer available.
    pub(super) fn compact(&mut self, revision: i64) {
        if self.steps.front().is_some_and(|first| first.revision <= revision) {
            self.steps.drain(..self.up_to(revision));
            if self.steps.capacity() > 4 * self.steps.len() {
                self.steps.shrink_to(2 * self.steps.len());
            }
        }
    }

    /// Splits into the tallies of the keys that stay and of those for which `leaves` is true. `leaving` is the current
    /// number of the latter.
    pub(super) fn split(&self, leaving: u32, leaves: impl Fn(Slot) -> bool) -> [Self; 2] {
        let mut parts = [self.now - leaving, leaving].map(|now| Self { now, ..Self::default() });
        let mut after = self.now;
        for step in self.steps.iter().rev() {
            let part = &mut parts[usize::from(leaves(step.key))];
            let own_after = part.steps.front().map_or(part.now, |next| next.before);
            let before = own_after.wrapping_add(step.before).wrapping_sub(after);
            part.steps.push_front(Step { before, ..*step });
            after = step.before;
        }
        parts
    }
}
