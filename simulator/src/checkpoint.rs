//! Checkpoints of a world. Seeking backwards restores one and replays from there.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::engine::Engine;
use crate::world::Moment;

/// The minimum number of events between two checkpoints.
const MIN_INTERVAL: u64 = 128;

/// The number of events that cost twenty times as much as copying one part of a world. This keeps copying a small share
/// of the run time.
const EVENTS_PER_PART: u64 = 32;

/// How many times more often a watched world takes checkpoints, because its user is likely to seek backwards. This
/// costs a fifth of the run time.
const WATCHED_FACTOR: u64 = 4;

/// The maximum number of checkpoints.
const MAX_CHECKPOINTS: u64 = 256;

/// The maximum number of parts in all checkpoints together.
const MAX_PARTS: u64 = 1 << 18;

#[derive(Clone)]
pub(crate) struct Checkpoints {
    interval: u64,
    /// The maximum number of checkpoints. Above it, every second one is dropped and the interval doubles.
    limit: usize,
    entries: Vec<Checkpoint>,
}

#[derive(Clone)]
struct Checkpoint {
    moment: Moment,
    /// Shared between branches.
    engine: Arc<Engine>,
    /// The number of recorded events at that moment.
    recorded: usize,
}

impl Checkpoints {
    /// Creates an empty list for a world whose state has about `parts` parts to copy.
    pub(crate) fn new(parts: u64, watched: bool) -> Self {
        let interval = parts * EVENTS_PER_PART / if watched { WATCHED_FACTOR } else { 1 };
        Self {
            interval: MIN_INTERVAL.max(interval),
            limit: (MAX_PARTS / parts.max(1)).clamp(8, MAX_CHECKPOINTS) as usize,
            entries: Vec::new(),
        }
    }

    /// Returns whether a checkpoint is due.
    pub(crate) fn is_due(&self, events: u64) -> bool {
        self.entries
            .last()
            .is_none_or(|last| events - last.moment.events.min(events) >= self.interval)
    }

    pub(crate) fn stop(&mut self) {
        self.interval = u64::MAX;
    }

    pub(crate) fn push(&mut self, moment: Moment, engine: Engine, recorded: usize) {
        self.entries.push(Checkpoint {
            moment,
            engine: Arc::new(engine),
            recorded,
        });
        if self.entries.len() > self.limit {
            let mut position = 0;
            self.entries.retain(|_| {
                position += 1;
                position % 2 == 1
            });
            self.interval *= 2;
        }
    }

    /// Returns the latest checkpoint whose moment satisfies `wanted`.
    pub(crate) fn latest(&self, wanted: impl Fn(&Moment) -> bool) -> Option<(Moment, &Engine, usize)> {
        let latest = self
            .entries
            .iter()
            .rev()
            .find(|checkpoint| wanted(&checkpoint.moment))?;
        Some((latest.moment, &latest.engine, latest.recorded))
    }

    /// Drops the checkpoints taken after `events` events, which belong to a discarded future.
    pub(crate) fn discard_after(&mut self, events: u64) {
        self.entries.retain(|checkpoint| checkpoint.moment.events <= events);
    }
}
