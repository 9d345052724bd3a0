//! A stream: its entries, and the counters that describe its past.

use alloc::sync::Arc;

use quorate::resp::Value;
use serde::{Deserialize, Serialize};

use super::group::Group;
use super::id::Id;
use crate::redis::keyspace::Item;
use crate::redis::keyspace::collections::BTreeMap;
use crate::redis::keyspace::convert::{array, bulk};

/// The default of `stream-node-max-entries`.
pub(super) const NODE_ENTRIES: u8 = 100;

/// An entry's fields and values, alternating.
pub(super) type Fields = Arc<[Item]>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::redis::keyspace) struct Stream {
    pub(super) entries: BTreeMap<Id, Fields>,
    /// The blocks in which Redis would store the entries, by the last ID added to each, and with the number of entries
    /// ever added to it. Approximate trimming removes whole blocks.
    pub(super) nodes: BTreeMap<Id, u8>,
    pub(super) last_id: Id,
    /// The highest ID that `XDEL` removed.
    pub(super) max_deleted_id: Id,
    pub(super) entries_added: i64,
    pub(super) groups: BTreeMap<Item, Group>,
}

/// The entries that trimming keeps.
#[derive(Clone, Copy)]
pub(super) enum Threshold {
    MaxLen(usize),
    MinId(Id),
}

impl Stream {
    /// Adds an entry, whose ID must be above the last one.
    pub(super) fn append(&mut self, id: Id, fields: Fields) {
        let open = self.nodes.last().filter(|(_, added)| *added < NODE_ENTRIES);
        let added = open.copied().and_then(|(last, _)| self.nodes.remove(&last));
        self.nodes.insert(id, added.unwrap_or(0) + 1);
        self.entries.insert(id, fields);
        self.last_id = id;
        self.entries_added = self.entries_added.saturating_add(1);
    }

    pub(in crate::redis::keyspace) fn entry_count(&self) -> usize {
        self.entries.len()
    }

    pub(in crate::redis::keyspace) fn consumer_count(&self) -> usize {
        self.groups.iter().map(|(_, group)| group.consumers.len()).sum()
    }

    /// Deletes an entry. Returns whether it existed.
    pub(super) fn delete(&mut self, id: Id) -> bool {
        if self.entries.remove(&id).is_none() {
            return false;
        }
        self.max_deleted_id = self.max_deleted_id.max(id);
        let (Ok(node) | Err(node)) = self.nodes.search(&id);
        let start = node.checked_sub(1).map_or(0, |before| self.entries_through(before));
        if let Some(&(last, _)) = self.nodes.range(node..node + 1).next()
            && self.entries_through(node) == start
        {
            self.nodes.remove(&last);
        }
        true
    }

    /// Removes the nodes that lie wholly outside the threshold, as long as at most `limit` entries go. Returns the
    /// number of entries removed.
    pub(super) fn trim_nodes(&mut self, threshold: Threshold, limit: usize) -> usize {
        let mut removed = 0;
        while let Some(&(last, _)) = self.nodes.first() {
            let size = self.entries_through(0);
            let is_outside = match threshold {
                Threshold::MaxLen(_) => size <= self.excess(threshold) && self.excess(threshold) > 0,
                Threshold::MinId(id) => last < id,
            };
            if !is_outside || removed + size > limit {
                break;
            }
            self.nodes.remove(&last);
            removed += self.remove_first(size);
        }
        removed
    }

    /// Removes all entries outside the threshold. Returns their number.
    pub(super) fn trim_exactly(&mut self, threshold: Threshold) -> usize {
        self.trim_nodes(threshold, usize::MAX) + self.remove_first(self.excess(threshold))
    }

    /// Returns the ID of the first entry, or 0-0.
    pub(super) fn first_id(&self) -> Id {
        self.entries.first().map_or(Id::MIN, |(id, _)| *id)
    }

    /// Returns the ID of the last entry that still exists, or 0-0.
    pub(super) fn top_id(&self) -> Id {
        self.entries.last().map_or(Id::MIN, |(id, _)| *id)
    }

    pub(super) fn after(&self, id: Id) -> impl Iterator<Item = &(Id, Fields)> {
        self.entries
            .range(self.entries.partition_point(|(other, _)| *other <= id)..usize::MAX)
    }

    /// Returns whether `XDEL` left a gap at or after `id`.
    pub(super) fn has_gap_from(&self, id: Id) -> bool {
        !self.entries.is_empty() && self.max_deleted_id > Id::MIN && self.max_deleted_id >= id.max(self.first_id())
    }

    /// Returns how many entries were ever added up to `id`, if the counters tell.
    pub(super) fn added_through(&self, id: Id) -> Option<i64> {
        let is_last = id == self.last_id || (self.entries.is_empty() && id < self.last_id);
        if self.entries_added == 0 || is_last {
            return Some(self.entries_added);
        }
        let trimmed = self.entries_added.saturating_sub(self.entries.len() as i64);
        let is_known = id < self.last_id && id <= self.first_id() && !self.has_gap_from(Id::MIN);
        is_known.then(|| trimmed + i64::from(id == self.first_id()))
    }

    /// Returns the number of entries that a group has yet to read, if the counters tell.
    pub(super) fn lag(&self, group: &Group) -> Option<i64> {
        let counted = if self.entries_added > 0 && !self.has_gap_from(group.last_id) {
            group.entries_read
        } else {
            None
        };
        let read = counted.or_else(|| self.added_through(group.last_id))?;
        Some(self.entries_added.saturating_sub(read))
    }

    /// Returns the number of entries in the nodes up to the one with this rank.
    fn entries_through(&self, node: usize) -> usize {
        let last = self
            .nodes
            .range(node..node + 1)
            .next()
            .map_or(Id::MAX, |(last, _)| *last);
        self.entries.partition_point(|(id, _)| *id <= last)
    }

    fn excess(&self, threshold: Threshold) -> usize {
        match threshold {
            Threshold::MaxLen(len) => self.entries.len().saturating_sub(len),
            Threshold::MinId(min) => self.entries.partition_point(|(id, _)| *id < min),
        }
    }

    fn remove_first(&mut self, count: usize) -> usize {
        (0..count).filter_map(|_| self.entries.remove(&self.first_id())).count()
    }
}

pub(super) fn entry_reply((id, fields): &(Id, Fields)) -> Value {
    array([id.reply(), array(fields.iter().map(bulk))])
}

/// Returns roughly the bytes that an entry takes in a reply.
pub(super) fn reply_size(fields: &Fields) -> usize {
    fields.iter().map(|field| field.len() + 32).sum()
}
