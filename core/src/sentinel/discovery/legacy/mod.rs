//! The discovery of the simulator's old rules. Nothing else uses it.

use super::machine::Discovery;

impl Discovery {
    /// Keeps every sentinel that was ever listed, in its place, so that the simulator's saved runs replay.
    #[doc(hidden)]
    pub fn use_legacy_rules(&mut self) {
        self.rounds.trust.keeps_all_sentinels = true;
    }
}
