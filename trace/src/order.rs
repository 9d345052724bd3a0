//! Merges the files of a trace into one plausible order. It decides which violation is first, never whether there is one.

use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap, HashMap, VecDeque};

use serde::Serialize;

use crate::event::{Change, Message, Record};

/// The source of the order in which a trace's events are numbered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Order {
    /// There is one file, whose lines keep their order.
    Lines,
    /// Every event has a time, by which the files were merged. No message arrives before it is sent.
    Times,
    /// The files were merged by terms and messages. The real order may have been different.
    Estimated,
}

/// Merges records, which are grouped by file. Each file keeps its own order.
pub(crate) fn merge(records: Vec<Record>) -> (Vec<Record>, Order) {
    if records.first().map(|record| record.file) == records.last().map(|record| record.file) {
        return (records, Order::Lines);
    }
    let has_times = records.iter().all(|record| record.time.is_some());
    let order = if has_times && !has_clock_skew(&records) {
        Order::Times
    } else {
        Order::Estimated
    };
    let mut merged = Vec::with_capacity(records.len());
    let mut merger = Merger::new(records, order);
    while let Some(record) = merger.pop(merged.len()) {
        merged.push(record);
    }
    (merged, order)
}

/// Returns whether some message is received earlier than it is first sent.
fn has_clock_skew(records: &[Record]) -> bool {
    let mut first_sends: HashMap<Message, usize> = HashMap::new();
    for (event, record) in records.iter().enumerate() {
        if let Change::Send(message) = record.change {
            first_sends.entry(message).or_insert(event);
        }
    }
    records.iter().any(|record| match record.change {
        Change::Receive(message) => first_sends
            .get(&message)
            .is_some_and(|send| record.time < records[*send].time),
        _ => false,
    })
}

/// The rank of a file's next record: its time or term, when the file last had its turn, and the file.
type Rank = (i64, usize, usize);

#[derive(Default)]
struct Sends {
    /// The number of sends that are not merged yet.
    remaining: usize,
    /// The number of merged sends without a merged receive.
    in_flight: usize,
    /// The files whose next record receives this message.
    waiting: Vec<Rank>,
}

#[derive(Default)]
struct Merger {
    /// Each file's remaining records, with their times or terms.
    files: Vec<VecDeque<(i64, Record)>>,
    sends: HashMap<Message, Sends>,
    ready: BinaryHeap<Reverse<Rank>>,
    blocked: BTreeSet<Rank>,
}

impl Merger {
    fn new(records: Vec<Record>, order: Order) -> Self {
        let mut merger = Self::default();
        for record in records {
            if let (Change::Send(message), Order::Estimated) = (record.change, order) {
                merger.sends.entry(message).or_default().remaining += 1;
            }
            merger.files.resize_with(record.file + 1, VecDeque::new);
            let file = &mut merger.files[record.file];
            let key = match (order, record.change) {
                (Order::Times, _) => sortable(record.time.unwrap_or_default()),
                (_, Change::State { term, .. }) => term,
                _ => file.back().map_or(0, |(term, _)| *term),
            };
            file.push_back((key, record));
        }
        (0..merger.files.len()).for_each(|file| merger.schedule(file, 0));
        merger
    }

    fn pop(&mut self, turn: usize) -> Option<Record> {
        // Duplicated messages can block every file. Then the earliest one continues.
        let (_, _, file) = self
            .ready
            .pop()
            .map(|rank| rank.0)
            .or_else(|| self.blocked.pop_first())?;
        let (_, record) = self.files[file].pop_front()?;
        if let Change::Send(message) | Change::Receive(message) = record.change
            && let Some(sends) = self.sends.get_mut(&message)
        {
            if matches!(record.change, Change::Send(_)) {
                sends.remaining -= 1;
                sends.in_flight += 1;
                let unblocked = sends.waiting.drain(..).filter(|rank| self.blocked.remove(rank));
                self.ready.extend(unblocked.map(Reverse));
            } else {
                sends.in_flight = sends.in_flight.saturating_sub(1);
            }
        }
        self.schedule(file, turn + 1);
        Some(record)
    }

    fn schedule(&mut self, file: usize, turn: usize) {
        let Some((key, record)) = self.files[file].front() else {
            return;
        };
        let rank = (*key, turn, file);
        if let Change::Receive(message) = record.change
            && let Some(sends) = self.sends.get_mut(&message)
            && sends.in_flight == 0
            && sends.remaining > 0
        {
            sends.waiting.push(rank);
            self.blocked.insert(rank);
        } else {
            self.ready.push(Reverse(rank));
        }
    }
}

/// Maps a time to an integer with the same order.
fn sortable(time: f64) -> i64 {
    let magnitude = time.abs().to_bits() as i64;
    if time < 0.0 { -magnitude } else { magnitude }
}
