//! The log of recorded events, and the reusable buffer for the effects of the current input.
//!
//! A world that seeks backwards keeps the events of its future. A replay produces the same events, so they are counted
//! instead of recorded again.

use alloc::vec::Vec;

use crate::base::event::{Event, What};
use crate::base::time::Time;
use crate::scene::effects::Effects;

/// The number of recorded events at which the older half is dropped.
const MAX_EVENTS: usize = 1_000_000;

/// The same for a world with more than `MANY_WRITES` writes, which needs the memory for its data.
const MAX_EVENTS_BESIDE_DATA: usize = 100_000;
const MANY_WRITES: u64 = 50_000;

/// The same for a world that cannot be replayed.
const MAX_EVENTS_WITHOUT_REPLAY: usize = 4_000;

#[derive(Clone)]
pub(crate) struct Recorder {
    enabled: bool,
    keeps_few: bool,
    /// The recorded events, including those after the current moment.
    events: Vec<Event>,
    /// The number of events before the first of `events`.
    dropped: usize,
    /// The number of `events` up to the current moment.
    kept: usize,
    pub(crate) effects: Effects,
}

impl Recorder {
    pub(crate) fn new(enabled: bool) -> Self {
        let effects = Effects {
            watched: enabled,
            ..Effects::default()
        };
        Self {
            enabled,
            keeps_few: false,
            events: Vec::new(),
            dropped: 0,
            kept: 0,
            effects,
        }
    }

    /// Returns the events up to the current moment.
    pub(crate) fn events(&self) -> &[Event] {
        &self.events[..self.kept]
    }

    /// Returns the number of events up to the current moment, including dropped ones.
    pub(crate) fn position(&self) -> usize {
        self.dropped + self.kept
    }

    pub(crate) fn dropped(&self) -> usize {
        self.dropped
    }

    /// Lowers the limit of `trim` for the rest of the run.
    pub(crate) fn keep_few(&mut self) {
        self.keeps_few = true;
    }

    /// Drops the oldest events, if there are too many.
    pub(crate) fn trim(&mut self, writes: u64) {
        let limit = if self.keeps_few {
            MAX_EVENTS_WITHOUT_REPLAY
        } else if writes > MANY_WRITES {
            MAX_EVENTS_BESIDE_DATA
        } else {
            MAX_EVENTS
        };
        if self.kept >= limit {
            let count = self.kept - limit / 2;
            self.events.drain(..count);
            self.events.shrink_to(limit.next_power_of_two());
            self.dropped += count;
            self.kept -= count;
        }
    }

    /// Returns whether new events are stored: recording is on, and this is not a replay.
    pub(crate) fn is_recording(&self) -> bool {
        self.enabled && self.kept == self.events.len()
    }

    /// Records an event. `number` is the count of events that the engine has processed.
    pub(crate) fn record(&mut self, number: u64, at: Time, what: impl FnOnce() -> What) {
        if !self.enabled {
            return;
        }
        if self.is_recording() {
            let what = what();
            self.events.push(Event { number, at, what });
        }
        self.seek(self.position() + 1);
    }

    /// Records the events that a machine or a client emitted while it handled an input.
    pub(crate) fn record_effects(&mut self, effects: &mut Effects, number: u64, at: Time) {
        for what in effects.events.drain(..) {
            self.record(number, at, || what);
        }
        self.seek(self.position() + core::mem::take(&mut effects.replayed));
    }

    /// Takes the effects buffer back for reuse.
    pub(crate) fn recycle(&mut self, mut effects: Effects) {
        effects.clear();
        self.effects = effects;
        self.seek(self.position());
    }

    /// Moves to the position of a checkpoint. If the events around it are not here, recording starts again from there.
    pub(crate) fn restore(&mut self, position: usize) {
        if !(self.dropped..=self.dropped + self.events.len()).contains(&position) {
            self.events = Vec::new();
            self.dropped = position;
        }
        self.seek(position);
    }

    /// Moves the current moment to just after the given number of recorded events.
    fn seek(&mut self, position: usize) {
        self.kept = (position - self.dropped).min(self.events.len());
        self.effects.is_replay = self.enabled && !self.is_recording();
    }

    /// Removes and returns the events after the current moment, because an action may change the future.
    pub(crate) fn take_future(&mut self) -> Vec<Event> {
        self.effects.is_replay = false;
        self.events.split_off(self.kept)
    }

    /// Undoes `take_future` after a rejected action: truncates the log to the given length and appends `future`.
    pub(crate) fn restore_future(&mut self, position: usize, future: Vec<Event>) {
        self.events.truncate(position - self.dropped);
        self.events.extend(future);
        self.seek(position);
    }
}
