//! TILT mode: after a clock jump or a stall, timers are unreliable, so the sentinel takes no action for a while.

use alloc::borrow::ToOwned;

use crate::sentinel::machine::{Millis, NEVER, Sentinel};
use crate::sentinel::reports::events::EventKind;
use crate::sentinel::reports::trace::Trace;

impl Sentinel {
    /// Enters TILT mode if the clock went backwards or the process stalled (`sentinelCheckTiltCondition`).
    pub(crate) fn check_tilt(&mut self, now: Millis) {
        let delta = now.saturating_sub(self.previous_time);
        self.previous_time = now;
        if delta >= 0 && delta <= self.config.timing.tilt_trigger {
            return;
        }
        self.tilt = true;
        self.tilt_start = now;
        // The cached due times are no longer valid.
        self.due.fill(NEVER);
        self.event(EventKind::Tilt, None, "#tilt mode entered".to_owned());
        let until = now.saturating_add(self.config.timing.tilt_period);
        self.trace(|_| Trace::Tilted { until });
    }

    pub(crate) fn leave_tilt(&mut self) {
        self.tilt = false;
        self.event(EventKind::TiltOver, None, "#tilt mode exited".to_owned());
    }
}
