//! Measures keys exactly, without blocking their node for long.
//!
//! `MEMORY USAGE` extrapolates from a key's first elements, so it can miss a few huge ones. It takes time for each
//! element that it looks at. A first pass therefore looks at few, and a second at all those of the keys that may have
//! more.

use alloc::vec::Vec;

use crate::cluster::operation::connections::Pipeline;
use crate::cluster::operation::migration::migrate::Key;
use crate::resp::Value;

const SAMPLES: &[u8] = b"1000";

/// A smaller key has fewer elements than the first pass looks at.
const MAX_EXACT_BYTES: u64 = 16_000;

/// The size of the keys that one pipeline of the second pass walks, unless a single one is larger.
const BYTES_PER_PIPELINE: u64 = 32 << 20;

#[derive(Clone)]
pub(crate) struct Measurement {
    /// The keys, by slot. One that has gone, or may not be measured, keeps its assumed size.
    pub(crate) keys: Vec<Vec<Key>>,
    database: u32,
    /// Whether the node imports the keys' slots, and so needs `ASKING` before each command.
    is_importer: bool,
    /// The size above which a key is not walked.
    limit: u64,
    /// The positions of the keys that are left, and the number of the last ones that are in flight.
    pending: Vec<(usize, usize)>,
    in_flight: usize,
    is_first_pass: bool,
}

impl Measurement {
    /// `lists` are replies to `GETKEYSINSLOT`.
    pub(crate) fn new(lists: &[Value], average: u64, database: u32, is_importer: bool, limit: u64) -> Self {
        let key = |name: &Value| Key {
            name: name.as_bytes().unwrap_or_default().into(),
            size: average,
        };
        let keys = Vec::from_iter(lists.iter().map(|list| Vec::from_iter(list.items().iter().map(key))));
        let positions = keys.iter().enumerate();
        let pending = positions.flat_map(|(slot, keys)| (0..keys.len()).map(move |index| (slot, index)));
        Self {
            pending: pending.collect(),
            keys,
            database,
            is_importer,
            limit,
            in_flight: 0,
            is_first_pass: true,
        }
    }

    /// Returns the next commands, or `None` once all keys are measured.
    pub(crate) fn query(&mut self) -> Option<Pipeline> {
        let (mut query, mut bytes) = (Pipeline::in_database(self.database), 0_u64);
        self.in_flight = 0;
        for &(slot, index) in self.pending.iter().rev() {
            let key = &self.keys[slot][index];
            bytes = bytes.saturating_add(key.size);
            if !self.is_first_pass && self.in_flight > 0 && bytes > BYTES_PER_PIPELINE {
                break;
            }
            if self.is_importer {
                query = query.and(&["ASKING"]);
            }
            let samples = if self.is_first_pass { SAMPLES } else { b"0" };
            query = query.and_bytes(&["MEMORY", "USAGE"], &[&key.name, b"SAMPLES", samples]);
            self.in_flight += 1;
        }
        (self.in_flight > 0).then_some(query)
    }

    pub(crate) fn record(&mut self, replies: &[Value]) {
        let asked = self.pending.split_off(self.pending.len() - self.in_flight);
        let answers = replies.chunks(1 + usize::from(self.is_importer)).map(<[Value]>::last);
        for ((slot, index), answer) in asked.into_iter().rev().zip(answers) {
            let Some(Value::Integer(size)) = answer else { continue };
            let size = size.unsigned_abs();
            self.keys[slot][index].size = size;
            if self.is_first_pass && (MAX_EXACT_BYTES..=self.limit).contains(&size) {
                self.pending.push((slot, index));
            }
        }
        self.is_first_pass = false;
    }
}

/// Returns the first items whose sizes add up to at most `limit`. The very first is always among them.
pub(crate) fn fitting<T>(items: &[T], limit: u64, size: impl Fn(&T) -> u64) -> &[T] {
    let mut total = 0_u64;
    let fitting = items.iter().take_while(|item| {
        total = total.saturating_add(size(item));
        total <= limit
    });
    &items[..fitting.count().max(1).min(items.len())]
}
