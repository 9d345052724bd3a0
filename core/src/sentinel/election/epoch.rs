//! The current epoch, which numbers the elections of all masters.

use crate::parts::part;

part! {
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct Epoch(EpochFields) {
        /// Never decreases, also across restarts.
        current: u64,
    }
}

impl Epoch {
    /// Adopts `epoch` if it is higher.
    pub(crate) fn raise_to(&mut self, epoch: u64) {
        self.edit().current = self.current.max(epoch);
    }

    /// Starts a new epoch, and returns it. It stops at the maximum, which a peer may have sent.
    pub(crate) fn advance(&mut self) -> u64 {
        self.raise_to(self.current.saturating_add(1));
        self.current
    }
}
