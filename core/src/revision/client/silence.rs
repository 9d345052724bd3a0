//! How long a watch may say nothing. A member that is cut off from the others keeps its watches open, and so does a network that forgot the
//! connection: what they would have told is looked up after a while.

use crate::hash::{Pinned, Text, serde_names};

/// After how many milliseconds of silence a client that waits looks for itself, if it was not told otherwise.
const PATIENCE_MS: u64 = 30_000;
/// The first wait after a watch was lost that had been made anew just before. Each is twice as long as the one before.
const FIRST_WAIT: u64 = 50;
const LONGEST_WAIT: u64 = 5_000;

/// When a client looks again that waits for something to happen.
#[serde_names("Silence patience_ms now look_at wait")]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Silence {
    patience_ms: Option<u64>,
    /// The latest time that it was told, for what comes without one.
    now: u64,
    look_at: u64,
    /// How long it was waited after the last loss; 0 while watches can be made.
    wait: u64,
}

/// Hashes leave it out: how long somebody has waited is no part of what it knows, and runs that were stored end with hashes without it.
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

    /// A watch is asked for.
    pub(super) fn begin(&mut self, now: u64) {
        self.now = now;
        self.look_at = now.saturating_add(self.patience_ms.unwrap_or(PATIENCE_MS));
    }

    /// The clock reads `now`. Whether it is time to look again.
    pub(super) fn is_over(&mut self, now: u64) -> bool {
        self.now = self.now.max(now);
        if self.look_at == 0 {
            // States of the first release do not say since when they wait.
            self.begin(now);
        }
        self.look_at <= now
    }

    /// The watch stands, at a member that has a leader.
    pub(super) fn stands(&mut self) {
        self.wait = 0;
    }

    /// The watch is lost. Whether to look at once: so it is the first time; later there is a wait before it.
    pub(super) fn is_lost(&mut self) -> bool {
        let is_first = self.wait == 0;
        self.wait = (self.wait * 2).clamp(FIRST_WAIT, LONGEST_WAIT);
        self.look_at = self.now.saturating_add(self.wait);
        is_first
    }

    /// Nothing is waited for any more.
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
