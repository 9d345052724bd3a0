//! The reads of a [`Node`](crate::raft::Node), from the request to their one `ReadReady` or `ReadLost`.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

use super::read_index::ReadState;
use crate::raft::message::{Data, NodeId};
use crate::raft::node::saved::saved;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct PendingReads {
    /// The reads that were sent to the leader, by context.
    forwarded: BTreeMap<Data, Forwarded>,
    /// The term and the ID of that leader.
    leader: Option<(u64, NodeId)>,
    /// The reads that wait for their index to be applied, sorted by it. Each has a number for the order of arrival.
    confirmed: VecDeque<(u64, ReadState)>,
    next_number: u64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Forwarded {
    /// The number of reads with this context.
    count: u64,
    ticks_left: u64,
}

impl PendingReads {
    /// Records a read that was sent to `leader`. It is lost unless it is answered within `ticks`.
    pub(crate) fn forward(&mut self, context: Data, leader: (u64, NodeId), ticks: u64) {
        let read = self.forwarded.entry(context).or_default();
        (read.count, read.ticks_left) = ((read.count + 1).min(u16::MAX.into()), ticks);
        self.leader = Some(leader);
    }

    /// Records the leader's answer. Returns false if it is a duplicate, or if the read was reported as lost.
    pub(crate) fn answer(&mut self, context: &[u8]) -> bool {
        match self.forwarded.get_mut(context) {
            None => return false,
            Some(read) if read.count > 1 => read.count -= 1,
            Some(_) => drop(self.forwarded.remove(context)),
        }
        self.leader.take_if(|_| self.forwarded.is_empty());
        true
    }

    /// Moves the forwarded reads to `lost` if their leader has been replaced.
    #[inline]
    pub(crate) fn check_leader(&mut self, leader: (u64, NodeId), lost: &mut Vec<Data>) {
        if self.leader.is_some_and(|asked| asked != leader) {
            self.expire(u64::MAX, lost);
        }
    }

    /// Moves the forwarded reads that time out with this tick to `lost`.
    #[inline]
    pub(crate) fn tick(&mut self, lost: &mut Vec<Data>) {
        if self.leader.is_some() {
            self.expire(1, lost);
        }
    }

    #[inline(never)]
    fn expire(&mut self, ticks: u64, lost: &mut Vec<Data>) {
        self.forwarded.retain(|context, read| {
            read.ticks_left = read.ticks_left.saturating_sub(ticks);
            if read.ticks_left == 0 {
                lost.extend((0..read.count).map(|_| context.clone()));
            }
            read.ticks_left > 0
        });
        self.leader.take_if(|_| self.forwarded.is_empty());
    }

    /// Holds a read until its index is applied.
    pub(crate) fn hold(&mut self, read: ReadState) {
        let position = self.confirmed.partition_point(|(_, other)| other.index <= read.index);
        self.confirmed.insert(position, (self.next_number, read));
        self.next_number = self.next_number.wrapping_add(1);
    }

    pub(crate) fn has_released(&self, applied: u64) -> bool {
        self.confirmed.front().is_some_and(|(_, read)| read.index <= applied)
    }

    /// Removes the reads whose index is applied, and returns them in their order of arrival.
    pub(crate) fn release(&mut self, applied: u64) -> impl DoubleEndedIterator<Item = ReadState> + use<> {
        let count = self.confirmed.partition_point(|(_, read)| read.index <= applied);
        let mut reads: Vec<_> = self.confirmed.drain(..count).collect();
        reads.sort_by_key(|(number, _)| *number);
        if self.confirmed.is_empty() {
            self.next_number = 0;
        }
        reads.into_iter().map(|(_, read)| read)
    }

    /// A loaded count must not make `expire` allocate without bound.
    pub(crate) fn is_valid(&self) -> bool {
        self.forwarded.values().all(|read| read.count <= u64::from(u16::MAX))
    }
}

saved!(struct PendingReads { forwarded, leader, confirmed, next_number });
saved!(struct Forwarded { count, ticks_left });
