//! A parsed trace.

use std::ops::Range;

use crate::error::Error;
use crate::event::{Event, Record, Symbol};
use crate::order::{self, Order};
use crate::parse::Parsed;
use crate::steps;
use crate::view::{self, Flight};

/// The events of one run of one Raft group, merged into a single order.
#[derive(Clone, Debug)]
pub struct Trace {
    /// Never empty. An event's number is its index here.
    pub(crate) records: Vec<Record>,
    pub(crate) files: Vec<String>,
    pub(crate) strings: Vec<String>,
    pub(crate) nodes: Vec<Symbol>,
    pub(crate) streams: usize,
    pub(crate) flights: Vec<Flight>,
    pub(crate) skipped_lines: usize,
    pub(crate) order: Order,
}

impl Trace {
    /// Parses files, each given as its name and its content. Lines without the key `"raft"` are skipped.
    ///
    /// # Errors
    /// Fails if a line with that key is invalid, if there are no events, or if a limit such as
    /// [`MAX_EVENTS`](crate::MAX_EVENTS) is exceeded. Bytes and events are counted before any line is parsed.
    pub fn parse(files: &[(&str, &[u8])]) -> Result<Self, Error> {
        let mut parsed = Parsed::of(files)?;
        let strings = parsed.take_strings();
        // Sorting by length first puts node 2 before node 10.
        parsed.nodes.sort_by_key(|&node| (strings[node].len(), &strings[node]));
        let (mut records, order) = order::merge(parsed.records);
        steps::link(&mut records, parsed.streams.len());
        steps::correct_deposed_leaders(&mut records, parsed.streams.len());
        Ok(Self {
            flights: view::flights(&records),
            records,
            files: files.iter().map(|(name, _)| (*name).to_owned()).collect(),
            strings,
            nodes: parsed.nodes,
            streams: parsed.streams.len(),
            skipped_lines: parsed.skipped_lines,
            order,
        })
    }

    /// Returns the events with these numbers, as far as they exist.
    pub fn events(&self, numbers: Range<usize>) -> Vec<Event> {
        let numbers = numbers.start..numbers.end.min(self.records.len());
        numbers.map(|number| self.event(number)).collect()
    }

    pub(crate) fn event(&self, number: usize) -> Event {
        let record = &self.records[number];
        Event {
            number,
            file: self.files[record.file].clone(),
            line: record.line,
            node: self.strings[record.node].clone(),
            kind: record.change.kind(),
            time: record.time,
            text: record.text.to_string(),
        }
    }
}
