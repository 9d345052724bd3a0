//! The idle timeout of a watch. A partitioned member keeps its watches open, and a dropped connection may go unnoticed,
//! so a waiting client falls back to a read after a while.

use crate::hash::{Pinned, Text, serde_names};

/// The default idle timeout in milliseconds, after which a waiting client reads the state itself.
const PATIENCE_MS: u64 = 30_000;
/// The first backoff in milliseconds when a watch fails repeatedly. It doubles with each failure.
const FIRST_WAIT: u64 = 50;
const LONGEST_WAIT: u64 = 5_000;

/// The timer after which a client that waits on a watch reads the state again.
#[serde_names("Silence patience_ms now look_at wait")]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Silence {
    patience_ms: Option<u64>,
    /// The latest known time, for inputs that carry none.
    now: u64,
    look_at: u64,
    /// The backoff after the last failure; 0 while watches can be created.
    wait: u64,
}

/// Omitted from state hashes: the timer is not protocol state, and the hashes of stored runs do not include it.
impl Pinned for Silence {
    fn write(&self, _: &mut Text) {}

    fn is_omitted(&self) -> bool {
        true
    }
}

impl Silence {
    pub(super) fn set_patience(&mut self, milliseconds: u64) {
        self.patience_ms = Some(milliseconds);
    }

    /// Starts the timer when a watch is requested.
    pub(super) fn begin(&mut self, now: u64) {
        self.now = now;
        self.look_at = now.saturating_add(self.patience_ms.unwrap_or(PATIENCE_MS));
    }

    /// Advances the clock, and returns whether the timer has expired.
    pub(super) fn is_over(&mut self, now: u64) -> bool {
        self.now = self.now.max(now);
        if self.look_at == 0 {
            // States saved by the first release have no deadline.
            self.begin(now);
        }
        self.look_at <= now
    }

    /// Resets the backoff: the watch was created, on a member that has a leader.
    pub(super) fn stands(&mut self) {
        self.wait = 0;
    }

    /// Records that the watch broke. Returns whether to read immediately, which is only after the first failure; later
    /// ones back off.
    pub(super) fn is_lost(&mut self) -> bool {
        let is_first = self.wait == 0;
        self.wait = (self.wait * 2).clamp(FIRST_WAIT, LONGEST_WAIT);
        self.look_at = self.now.saturating_add(self.wait);
        is_first
    }

    /// Stops the timer.
    pub(super) fn end(&mut self) {
        *self = Self {
            patience_ms: self.patience_ms,
            ..Self::default()
        };
    }

    pub(super) fn next_tick_ms(&self) -> u64 {
        self.look_at
    }
}
