//! The idle timeout of a watch. A partitioned member keeps its watches open, and a dropped connection may go unnoticed,
//! so a waiting client falls back to a read after a while.

/// The default idle timeout in milliseconds, after which a waiting client reads the state itself.
const DEFAULT_TIMEOUT_MS: u64 = 30_000;
/// The first backoff in milliseconds when a watch fails repeatedly. It doubles with each failure.
const MIN_BACKOFF_MS: u64 = 50;
const MAX_BACKOFF_MS: u64 = 5_000;

/// The timer after which a client that waits on a watch reads the state again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename = "Silence"))]
pub(super) struct Watchdog {
    #[cfg_attr(feature = "serde", serde(rename = "patience_ms"))]
    timeout_ms: Option<u64>,
    /// The latest known time, for inputs that carry none.
    now: u64,
    #[cfg_attr(feature = "serde", serde(rename = "look_at"))]
    deadline: u64,
    /// The backoff after the last failure; 0 while watches can be created.
    #[cfg_attr(feature = "serde", serde(rename = "wait"))]
    backoff_ms: u64,
}

impl Watchdog {
    pub(super) fn set_timeout(&mut self, milliseconds: u64) {
        self.timeout_ms = Some(milliseconds);
    }

    /// Starts the timer when a watch is requested.
    pub(super) fn start(&mut self, now: u64) {
        self.now = now;
        self.deadline = now.saturating_add(self.timeout_ms.unwrap_or(DEFAULT_TIMEOUT_MS));
    }

    /// Advances the clock, and returns whether the timer has expired.
    pub(super) fn has_expired(&mut self, now: u64) -> bool {
        self.now = self.now.max(now);
        if self.deadline == 0 {
            // States saved by the first release have no deadline.
            self.start(now);
        }
        self.deadline <= now
    }

    /// Resets the backoff: the watch was created, on a member that has a leader.
    pub(super) fn reset_backoff(&mut self) {
        self.backoff_ms = 0;
    }

    /// Records that the watch broke. Returns whether to read immediately, which is only after the first failure; later
    /// ones back off.
    pub(super) fn record_failure(&mut self) -> bool {
        let is_first = self.backoff_ms == 0;
        self.backoff_ms = (self.backoff_ms * 2).clamp(MIN_BACKOFF_MS, MAX_BACKOFF_MS);
        self.deadline = self.now.saturating_add(self.backoff_ms);
        is_first
    }

    /// Stops the timer.
    pub(super) fn stop(&mut self) {
        *self = Self {
            timeout_ms: self.timeout_ms,
            ..Self::default()
        };
    }

    pub(super) fn next_tick_ms(&self) -> u64 {
        self.deadline
    }
}
