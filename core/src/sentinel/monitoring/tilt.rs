//! TILT mode: after a clock jump or a stall, timers are unreliable, so the sentinel takes no action for a while.

use alloc::borrow::ToOwned;

use crate::parts::part;
use crate::sentinel::machine::{Millis, NEVER, Sentinel};
use crate::sentinel::reports::events::EventKind;
use crate::sentinel::reports::trace::Trace;

part! {
    #[derive(Clone, Debug, PartialEq, Eq)]
    struct Tilt(TiltFields) {
        is_on: bool,
        /// The time of the last jump or stall. Each further one prolongs the mode.
        since: Millis,
        previous_tick: Millis,
    }
}

impl Tilt {
    pub(crate) fn new(now: Millis) -> Self {
        Self(TiltFields {
            is_on: false,
            since: NEVER,
            previous_tick: now,
        })
    }
}

impl Sentinel {
    /// Enters TILT mode if the clock went backwards or the process stalled (`sentinelCheckTiltCondition`).
    pub(crate) fn check_tilt(&mut self, now: Millis) {
        let delta = now.saturating_sub(self.tilt.previous_tick);
        self.tilt.edit().previous_tick = now;
        if delta >= 0 && delta <= self.config.timing.tilt_trigger {
            return;
        }
        self.tilt.edit().is_on = true;
        self.tilt.edit().since = now;
        // The cached due times are no longer valid.
        self.schedule.wake_all();
        self.event(EventKind::Tilt, None, "#tilt mode entered".to_owned());
        let until = now.saturating_add(self.config.timing.tilt_period);
        self.trace(|_| Trace::Tilted { until });
    }

    /// Leaves TILT mode once the clock has been steady for the whole period.
    pub(crate) fn leave_tilt_if_over(&mut self, now: Millis) {
        if !self.tilt.is_on || now.saturating_sub(self.tilt.since) < self.config.timing.tilt_period {
            return;
        }
        self.tilt.edit().is_on = false;
        self.event(EventKind::TiltOver, None, "#tilt mode exited".to_owned());
    }
}
