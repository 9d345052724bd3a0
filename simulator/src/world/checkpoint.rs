//! Checkpoints of a world. Seeking backwards restores one and replays from there.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::Moment;
use crate::engine::Engine;

/// The minimum number of events between two checkpoints.
const MIN_INTERVAL: u64 = 128;

/// The number of events that cost twenty times as much as copying one part of a world. This keeps copying a small share
/// of the run time.
const EVENTS_PER_PART: u64 = 32;

/// How many times more often a watched world takes checkpoints, because its user is likely to seek backwards. This
/// costs a fifth of the run time.
const WATCHED_FACTOR: u64 = 4;

/// The maximum number of checkpoints.
const MAX_CHECKPOINTS: usize = 256;

/// The maximum size of all checkpoints but the first, in parts. One checkpoint may take a quarter of it.
const MAX_SIZE: u64 = 1 << 18;

/// The number of writes that lengthen the interval as much as one part. It is generous, to keep seeks quick:
/// `MAX_SIZE` already bounds the cost of copying them.
const WRITES_PER_PART: u64 = 16;

/// The size in parts of the data that one write leaves on all machines.
const WRITE_SIZE: u64 = 8;

#[derive(Clone)]
pub(crate) struct Checkpoints {
    /// The number of events between two checkpoints of a small world. It doubles whenever they are thinned out.
    min_interval: u64,
    events_per_part: u64,
    entries: Vec<Checkpoint>,
}

#[derive(Clone)]
struct Checkpoint {
    moment: Moment,
    /// Shared between branches.
    engine: Arc<Engine>,
    /// The number of recorded events at that moment.
    recorded: usize,
    /// Rough measures of the time that the copy took, and of its memory.
    parts: u64,
    size: u64,
}

impl Checkpoints {
    pub(crate) fn new(watched: bool) -> Self {
        Self {
            min_interval: MIN_INTERVAL,
            events_per_part: EVENTS_PER_PART / if watched { WATCHED_FACTOR } else { 1 },
            entries: Vec::new(),
        }
    }

    /// Returns whether a checkpoint is due. The interval grows with the world, so that copying stays a fixed share of
    /// the run time.
    pub(crate) fn is_due(&self, events: u64) -> bool {
        self.entries.last().is_none_or(|last| {
            events.saturating_sub(last.moment.events) >= self.min_interval.max(last.parts * self.events_per_part)
        })
    }

    pub(crate) fn stop(&mut self) {
        self.min_interval = u64::MAX;
    }

    /// Adds a checkpoint, after thinning out the others to make room. A world that has grown too large gets no more,
    /// and gives up the earlier ones as its data grows.
    pub(crate) fn push(&mut self, moment: Moment, engine: &Engine, recorded: usize, writes: u64) {
        let fixed = engine.scene.state_size();
        let (parts, size) = (fixed + writes / WRITES_PER_PART, fixed + writes * WRITE_SIZE);
        let is_too_large = size > MAX_SIZE / 4 && !self.entries.is_empty();
        let reserved = if is_too_large { size / 2 } else { size };
        let total = |entries: &[Checkpoint]| entries.iter().skip(1).map(|entry| entry.size).sum::<u64>() + reserved;
        while self.entries.len() >= MAX_CHECKPOINTS || (self.entries.len() > 1 && total(&self.entries) > MAX_SIZE) {
            let mut position = 0;
            self.entries.retain(|_| {
                position += 1;
                position % 2 == 1
            });
            self.min_interval = self.min_interval.saturating_mul(2);
        }
        if is_too_large {
            return;
        }
        self.entries.push(Checkpoint {
            moment,
            engine: Arc::new(engine.clone()),
            recorded,
            parts,
            size,
        });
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
