//! Lets a client learn of a promotion from the sentinel that leads the failover. That one names the new primary from its
//! `+promoted-slave` on, but publishes `+switch-master` only after it has reconfigured the other replicas.

use super::super::{Address, Millis};
use super::machine::Discovery;

pub(super) const PROMOTED: &str = "+promoted-slave";

/// Any sentinel may become the leader. So this many are listened to, for this long after a sign of a failed primary.
pub(super) const LISTENERS: usize = 5;
const EXPECT_MS: Millis = 5_000;

/// This is not saved, because only the client turns it on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Promotions {
    pub(super) is_on: bool,
    expected_until: Option<Millis>,
    /// Whether a sentinel has confirmed the subscription, which an ACL may forbid.
    pub(super) is_granted: bool,
}

impl Promotions {
    pub(super) fn expect(&mut self, now: Millis) {
        self.expected_until = self.is_on.then(|| now.saturating_add(EXPECT_MS));
    }

    pub(super) fn is_expected(&self, now: Millis) -> bool {
        self.is_granted && Some(now) < self.expected_until
    }
}

impl Discovery {
    #[cfg(feature = "client")]
    pub(crate) fn follow_promotions(&mut self) {
        self.promotions.is_on = true;
    }

    /// Returns for how long an answer about the primary stays good, because several sentinels would announce a change.
    #[cfg(feature = "client")]
    pub(crate) fn answer_lifetime_ms(&self) -> u16 {
        if self.listening.count_connected() > 1 { 3_000 } else { 0 }
    }

    /// Ends every wait for an older answer than `primary`, so that the next round starts at once.
    pub(super) fn restart_round(&mut self, primary: &Address) {
        if !self.probe_only(primary) {
            let round = self.rounds.current.take();
            self.close(round.map(|round| round.link));
            self.rounds.succeeded();
        }
    }
}
