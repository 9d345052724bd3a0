//! A map whose keys only increase, for messages and connections.

use alloc::collections::VecDeque;
use core::fmt;

/// A map that stores its values in key order. Most values have similar lifetimes, so a value's position nearly always
/// follows from its key, without a search.
#[derive(Clone)]
pub(crate) struct SequenceMap<T> {
    /// A removed value leaves a gap until the next compaction.
    entries: VecDeque<(u64, Option<T>)>,
    count: usize,
}

/// The number of gaps that never triggers a compaction.
const GAPS: usize = 32;

impl<T> SequenceMap<T> {
    pub(crate) fn new() -> Self {
        Self {
            entries: VecDeque::new(),
            count: 0,
        }
    }

    /// Adds a value. `number` must be greater than all earlier keys.
    pub(crate) fn push(&mut self, number: u64, value: T) {
        self.entries.push_back((number, Some(value)));
        self.count += 1;
    }

    pub(crate) fn get(&self, number: u64) -> Option<&T> {
        self.entries[self.position(number)?].1.as_ref()
    }

    pub(crate) fn get_mut(&mut self, number: u64) -> Option<&mut T> {
        let position = self.position(number)?;
        self.entries[position].1.as_mut()
    }

    pub(crate) fn take(&mut self, number: u64) -> Option<T> {
        let position = self.position(number)?;
        let taken = self.entries[position].1.take()?;
        self.count -= 1;
        while self.entries.front().is_some_and(|entry| entry.1.is_none()) {
            self.entries.pop_front();
        }
        if self.entries.len() > 2 * self.count + GAPS {
            self.entries.retain(|entry| entry.1.is_some());
        }
        Some(taken)
    }

    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = (u64, &T)> {
        let entries = self.entries.iter();
        entries.filter_map(|(number, value)| Some((*number, value.as_ref()?)))
    }

    fn position(&self, number: u64) -> Option<usize> {
        let distance = number.checked_sub(self.entries.front()?.0)?;
        let guess = usize::try_from(distance).unwrap_or(usize::MAX);
        if self.entries.get(guess).is_some_and(|entry| entry.0 == number) {
            return Some(guess);
        }
        self.entries.binary_search_by_key(&number, |entry| entry.0).ok()
    }
}

impl<T: fmt::Debug> fmt::Debug for SequenceMap<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::collections::BTreeMap;
    use alloc::vec::Vec;

    use crate::base::random::Random;

    #[test]
    fn behaves_like_a_map() {
        let (mut random, mut sequence, mut map) = (Random::new(1, 1), SequenceMap::new(), BTreeMap::new());
        let mut next = 0;
        for _ in 0..5_000 {
            if random.chance(520_000) {
                next += 1 + random.below(2);
                sequence.push(next, next * 7);
                map.insert(next, next * 7);
            } else {
                // Usually an old key, sometimes one that is absent.
                let number = map.keys().nth(random.below(3) as usize).copied();
                let number = number.unwrap_or(random.below(next + 2));
                assert_eq!(sequence.take(number), map.remove(&number));
            }
            let number = random.below(next + 2);
            assert_eq!(sequence.get(number), map.get(&number));
        }
        let all: Vec<_> = sequence.iter().map(|(number, value)| (number, *value)).collect();
        assert_eq!(all, map.into_iter().collect::<Vec<_>>());
        assert!(sequence.entries.len() <= 2 * sequence.count + GAPS);
    }
}
