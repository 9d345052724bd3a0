//! The log of recorded events, and the reusable buffer for the effects of the current input.
//!
//! A world that seeks backwards keeps the events of its future. A replay produces the same events, so they are counted
//! instead of recorded again.

use alloc::vec::Vec;

use crate::event::{Event, What};
use crate::payload::Effects;
use crate::time::Time;

#[derive(Clone)]
pub(crate) struct Watch {
    on: bool,
    /// All recorded events, including those after the current moment.
    events: Vec<Event>,
    /// The number of recorded events up to the current moment.
    happened: usize,
    pub(crate) effects: Effects,
}

impl Watch {
    pub(crate) fn new(on: bool) -> Self {
        let effects = Effects {
            watched: on,
            ..Effects::default()
        };
        Self {
            on,
            events: Vec::new(),
            happened: 0,
            effects,
        }
    }

    /// Returns the events up to the current moment.
    pub(crate) fn events(&self) -> &[Event] {
        &self.events[..self.happened]
    }

    /// Returns whether new events are stored: recording is on, and this is not a replay.
    pub(crate) fn is_curious(&self) -> bool {
        self.on && self.happened == self.events.len()
    }

    /// Records an event. `number` is the count of events that the engine has processed.
    pub(crate) fn see(&mut self, number: u64, at: Time, what: impl FnOnce() -> What) {
        if !self.on {
            return;
        }
        if self.is_curious() {
            let what = what();
            self.events.push(Event { number, at, what });
        }
        self.go_to(self.happened + 1);
    }

    /// Records the events that a machine or a client emitted while it handled an input.
    pub(crate) fn take(&mut self, effects: &mut Effects, number: u64, at: Time) {
        for what in effects.seen.drain(..) {
            self.see(number, at, || what);
        }
        self.go_to(self.happened + core::mem::take(&mut effects.known));
    }

    /// Takes the effects buffer back for reuse.
    pub(crate) fn put_back(&mut self, mut effects: Effects) {
        effects.clear();
        self.effects = effects;
        self.go_to(self.happened);
    }

    /// Moves the current moment to just after the given number of recorded events.
    pub(crate) fn go_to(&mut self, happened: usize) {
        self.happened = happened.min(self.events.len());
        self.effects.is_known = self.on && !self.is_curious();
    }

    /// Removes and returns the events after the current moment, because an action may change the future.
    pub(crate) fn leave_future(&mut self) -> Vec<Event> {
        self.effects.is_known = false;
        self.events.split_off(self.happened)
    }

    /// Undoes `leave_future` after a rejected action: truncates the log to the given length and appends `future`.
    pub(crate) fn return_to_future(&mut self, happened: usize, future: Vec<Event>) {
        self.events.truncate(happened);
        self.events.extend(future);
        self.go_to(happened);
    }
}
