//! The part of a node's log that a trace reveals.

use crate::event::Symbol;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Entry {
    pub(crate) term: i64,
    pub(crate) command: Option<Symbol>,
    /// The number of the event that revealed the entry. An event reveals at most one.
    pub(crate) event: usize,
}

impl Entry {
    /// Returns an entry of which only the term is known.
    pub(crate) fn of_term(term: i64, event: usize) -> Self {
        Self {
            term,
            command: None,
            event,
        }
    }
}

/// The known suffix of a log. Compacted entries stay, because they are still evidence.
#[derive(Clone, Debug, Default)]
pub(crate) struct Log {
    /// The index of `entries[0]`. It is `None` while even the log's end is unknown.
    first: Option<i64>,
    entries: Vec<Entry>,
    /// Whether the node may have lost some of `entries`, without saying so.
    may_be_shorter: bool,
    /// Whether entries may have been removed since the last restart. If the removal was not durable, a crash brings them
    /// back.
    may_revert: bool,
}

impl Log {
    /// Makes `entry` the last entry. After a gap, the earlier entries are unknown.
    pub(crate) fn append(&mut self, index: i64, entry: Entry) {
        self.truncate(index);
        if self.end() != Some(index) {
            self.forget_before(index);
        }
        self.entries.push(entry);
        self.may_be_shorter = false;
    }

    /// Removes the entries from `index` on.
    pub(crate) fn truncate(&mut self, index: i64) {
        self.may_revert |= self.end().is_none_or(|end| index < end);
        let first = self.first.map_or(index, |first| first.min(index));
        self.entries
            .truncate(usize::try_from(index - first).unwrap_or(usize::MAX));
        self.first = Some(first);
    }

    /// Notes that the node is in term 0. It has no entries then, unless it has restarted and not read its disk yet.
    pub(crate) fn start_empty(&mut self) {
        if self.first.is_none() && !self.may_be_shorter {
            self.first = Some(0);
        }
    }

    /// Applies a snapshot that ends with `last`. A log that lacks this entry is discarded (Figure 13).
    pub(crate) fn install(&mut self, index: i64, last: Entry) {
        match self.contains(index, last.term) {
            Some(true) => {}
            Some(false) => {
                self.forget_before(index);
                self.entries.push(last);
                (self.may_be_shorter, self.may_revert) = (false, true);
            }
            None => self.may_be_shorter = true,
        }
    }

    /// Keeps only the entries that the node is sure to have found on its disk, given the end of the log there.
    pub(crate) fn restart(&mut self, last_index: Option<i64>, last: Option<Entry>) {
        match (last_index, last) {
            // By Log Matching, an equal last entry vouches for the earlier ones.
            (Some(index), Some(last)) if self.contains(index, last.term) == Some(true) => self.truncate(index + 1),
            (Some(index), Some(last)) => {
                self.forget_before(index);
                self.entries.push(last);
            }
            (Some(index), None) if self.may_revert || self.end() <= Some(index) => self.forget_before(index + 1),
            (Some(index), None) => self.truncate(index + 1),
            (None, _) if self.may_revert => *self = Self::default(),
            (None, _) => {}
        }
        (self.may_be_shorter, self.may_revert) = (last_index.is_none(), false);
    }

    pub(crate) fn get(&self, index: i64) -> Option<Entry> {
        self.entries.get(usize::try_from(index - self.first?).ok()?).copied()
    }

    /// Returns whether the log has this entry, or `None` if the trace does not tell.
    pub(crate) fn contains(&self, index: i64, term: i64) -> Option<bool> {
        (index >= self.first?).then(|| self.get(index).is_some_and(|entry| entry.term == term))
    }

    /// Returns whether the log is sure to have an entry at `index` or after it.
    pub(crate) fn reaches(&self, index: i64) -> bool {
        !self.may_be_shorter && !self.entries.is_empty() && self.end() > Some(index)
    }

    /// Returns the term and index of the last entry, if the trace tells them. An empty log has the lowest.
    pub(crate) fn last(&self) -> Option<(i64, i64)> {
        match self.entries.last() {
            _ if self.may_be_shorter => None,
            Some(entry) if entry.term > 0 => Some((entry.term, self.end()? - 1)),
            Some(_) => Some((0, 0)),
            None => (self.first? == 0).then_some((0, 0)),
        }
    }

    /// Returns the index after the last entry.
    pub(crate) fn end(&self) -> Option<i64> {
        Some(self.first? + self.entries.len() as i64)
    }

    /// Makes the log end before `index`, with no known entry.
    fn forget_before(&mut self, index: i64) {
        self.entries.clear();
        self.first = Some(index);
    }
}
