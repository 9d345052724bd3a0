//! Lets a client follow a failover through the sentinel that leads it.
//!
//! That one announces its election at least two of its ticks before it promotes a replica, so writes that are held from
//! then on are not lost. It names the new primary from its `+promoted-slave` on, but publishes `+switch-master` only
//! after it has reconfigured the other replicas.

use super::super::{Address, Millis};
use super::listen::CHANNELS;
use super::machine::Discovery;
use super::replies::{confirms, master_of_event};
use super::round::Round;
use crate::resp::Value;

pub(super) const PROMOTED: &str = "+promoted-slave";

pub(super) const ELECTED: &str = "+elected-leader";
/// The channels on which a leader announces that a failover begins, or will not happen.
pub(super) const STAGES: [&str; 3] = [
    ELECTED,
    "-failover-abort-no-good-slave",
    "-failover-abort-slave-timeout",
];
/// The longest that a failover counts as running, in case its leader has frozen. A promotion takes about a second.
const MAX_FAILOVER_MS: Millis = 10_000;
/// For how long a change of the primary is expected after a sign of its failure.
const EXPECT_MS: Millis = 5_000;
/// For how long a replica that has failed its readers is tried last.
const AVOID_MS: Millis = 5_000;
/// The time between two checks of the primary while no sentinel would announce a change.
const UNANNOUNCED_CHECK_MS: Millis = 1_000;
/// The time after which a further subscription is tried again, while the primary works.
pub(super) const SPARE_RETRY_MS: Millis = 10_000;

/// This is not saved, because only the client turns it on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Promotions {
    pub(super) is_on: bool,
    expected_until: Option<Millis>,
    /// Whether a sentinel has confirmed the subscription, which an ACL may forbid.
    pub(super) is_granted: bool,
    /// The same for `+switch-master`, once a sentinel has answered.
    hears_switches: Option<bool>,
    /// The primary that a failover is about to replace, and until when that counts as running.
    pub(super) failover: Option<(Address, Millis)>,
    /// The replica that has last failed its readers, and until when it is tried last.
    avoided: Option<(Address, Millis)>,
}

impl Promotions {
    pub(super) fn record_reply(&mut self, reply: &Value) {
        if self.is_on {
            self.is_granted |= confirms(reply, PROMOTED);
            let is_heard = confirms(reply, CHANNELS[0]);
            self.hears_switches = self
                .hears_switches
                .max((is_heard || reply.is_error()).then_some(is_heard));
        }
    }

    /// Returns the number of sentinels to listen to, if not the configured one.
    pub(super) fn listeners(&self) -> Option<usize> {
        (self.is_on && self.hears_switches != Some(false)).then_some(usize::MAX)
    }

    pub(super) fn is_avoided(&self, address: &Address, now: Millis) -> bool {
        self.avoided
            .as_ref()
            .is_some_and(|(avoided, until)| now < *until && avoided.same(address))
    }

    pub(super) fn check_every_ms(&self) -> Option<Millis> {
        (self.hears_switches == Some(false)).then_some(UNANNOUNCED_CHECK_MS)
    }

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

    /// Returns whether a sentinel is about to replace the known primary, which would lose further writes.
    #[cfg(feature = "client")]
    pub(crate) fn is_failing_over(&self) -> bool {
        let failing = self.promotions.failover.as_ref().zip(self.primary.as_ref());
        failing.is_some_and(|((failing, _), primary)| failing.same(primary))
    }

    /// Lets readers try the replica of a link last.
    #[cfg(feature = "client")]
    pub(crate) fn avoid(&mut self, link: super::super::LinkId, now: Millis) {
        let server = self.handed_out().find(|(other, ..)| *other == link);
        self.promotions.avoided = server.map(|(_, address, _)| (address.clone(), now.saturating_add(AVOID_MS)));
    }

    /// Handles a message on one of the [`STAGES`].
    pub(super) fn handle_stage(&mut self, channel: &str, payload: &[u8]) {
        match master_of_event(payload).filter(|(name, _)| *name == self.config.name) {
            Some((_, primary)) if channel == ELECTED => self.failover_began(primary),
            Some((_, primary)) => _ = self.promotions.failover.take_if(|(failing, _)| failing.same(&primary)),
            None => {}
        }
    }

    /// Call this when a sentinel says that it is about to replace `primary`.
    pub(super) fn failover_began(&mut self, primary: Address) {
        if self.promotions.is_on && self.primary.as_ref().is_none_or(|known| known.same(&primary)) {
            self.promotions.failover = Some((primary, self.now.saturating_add(MAX_FAILOVER_MS)));
        }
    }

    /// Returns for how long an answer about the primary stays good, because several sentinels would announce a change.
    pub(crate) fn answer_lifetime_ms(&self) -> u16 {
        if self.listening.count_connected() > 1 && self.promotions.is_expected(self.now) {
            3_000
        } else {
            0
        }
    }

    /// Ends every wait for an older answer than `primary`, so that the next round starts at once.
    pub(super) fn restart_round(&mut self, primary: &Address) {
        if !self.probe_only(primary) {
            let round = self.rounds.current.take();
            round.iter().flat_map(Round::open).for_each(|ask| self.close(ask.link));
            self.rounds.succeeded();
        }
    }
}
