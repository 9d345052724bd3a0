//! The effects of one input to a machine or a client, which the engine carries out.

use alloc::vec::Vec;

use crate::base::event::What;
use crate::base::network::Address;
use crate::base::time::Time;
use crate::kinds::{Facts, Payload};

/// The effects of one input to a machine or a client.
#[derive(Clone, Debug, Default)]
pub(crate) struct Effects {
    /// Whether the world records events.
    pub(crate) watched: bool,
    /// Whether the world is replaying events that it has already recorded. They are then only counted.
    pub(crate) is_replay: bool,
    pub(crate) replayed: usize,
    pub(crate) sends: Vec<(Address, Payload)>,
    /// The number of disk writes that were started.
    pub(crate) writes: usize,
    /// Whether the machine is to crash in a moment, and restart quickly.
    pub(crate) crash_soon: bool,
    /// A wake-up that the client requests: its token and the delay.
    pub(crate) wake: Option<(u64, Time)>,
    /// The events to record.
    pub(crate) events: Vec<What>,
    pub(crate) facts: Facts,
}

impl Effects {
    pub(crate) fn clear(&mut self) {
        self.sends.clear();
        self.writes = 0;
        self.crash_soon = false;
        self.wake = None;
        self.events.clear();
        self.facts.clear();
    }

    /// Records an event, if the world is watched.
    pub(crate) fn record(&mut self, what: impl FnOnce() -> What) {
        match (self.watched, self.is_replay) {
            (false, _) => {}
            (true, true) => self.replayed += 1,
            (true, false) => self.events.push(what()),
        }
    }
}
