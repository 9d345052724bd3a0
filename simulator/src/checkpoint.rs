//! Checkpoints of a world. Seeking backwards restores one and replays from there.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::engine::Engine;
use crate::world::Moment;

/// The minimum number of events between two checkpoints.
const INTERVAL: u64 = 128;

/// The number of events that cost twenty times as much as copying one part of a world. This keeps copying a small share
/// of the run time.
const EVENTS_A_PART: u64 = 32;

/// How many times more often a watched world takes checkpoints, because its user is likely to seek backwards. This
/// costs a fifth of the run time.
const WATCHED: u64 = 4;

/// The maximum number of checkpoints.
const MOST: u64 = 256;

/// The maximum number of parts in all checkpoints together.
const MOST_PARTS: u64 = 1 << 18;

#[derive(Clone)]
pub(crate) struct Checkpoints {
    interval: u64,
    /// The maximum number of checkpoints. Above it, every second one is dropped and the interval doubles.
    most: usize,
    kept: Vec<Checkpoint>,
}

#[derive(Clone)]
struct Checkpoint {
    moment: Moment,
    /// Shared between branches.
    engine: Arc<Engine>,
    /// The number of recorded events at that moment.
    seen: usize,
}

impl Checkpoints {
    /// Creates an empty list for a world whose state has about `parts` parts to copy.
    pub(crate) fn new(parts: u64, watched: bool) -> Self {
        let interval = parts * EVENTS_A_PART / if watched { WATCHED } else { 1 };
        Self {
            interval: INTERVAL.max(interval),
            most: (MOST_PARTS / parts.max(1)).clamp(8, MOST) as usize,
            kept: Vec::new(),
        }
    }

    /// Returns whether a checkpoint is due.
    pub(crate) fn wants(&self, events: u64) -> bool {
        self.kept
            .last()
            .is_none_or(|last| events - last.moment.events.min(events) >= self.interval)
    }

    pub(crate) fn stop(&mut self) {
        self.interval = u64::MAX;
    }

    pub(crate) fn keep(&mut self, moment: Moment, engine: Engine, seen: usize) {
        self.kept.push(Checkpoint {
            moment,
            engine: Arc::new(engine),
            seen,
        });
        if self.kept.len() > self.most {
            let mut place = 0;
            self.kept.retain(|_| {
                place += 1;
                place % 2 == 1
            });
            self.interval *= 2;
        }
    }

    /// Returns the latest checkpoint whose moment satisfies `wanted`.
    pub(crate) fn latest(&self, wanted: impl Fn(&Moment) -> bool) -> Option<(Moment, &Engine, usize)> {
        let latest = self.kept.iter().rev().find(|checkpoint| wanted(&checkpoint.moment))?;
        Some((latest.moment, &latest.engine, latest.seen))
    }

    /// Drops the checkpoints taken after `events` events, which belong to a discarded future.
    pub(crate) fn forget_after(&mut self, events: u64) {
        self.kept.retain(|checkpoint| checkpoint.moment.events <= events);
    }
}
