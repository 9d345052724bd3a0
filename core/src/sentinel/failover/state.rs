//! The state of one master's failover, and its transitions. The [module](crate::sentinel) has their diagram.

use crate::parts::part;
use crate::sentinel::machine::{Millis, NEVER};

/// The stage of a failover that this sentinel runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum FailoverState {
    /// No failover is in progress.
    #[default]
    None,
    /// Waiting for this sentinel to be elected leader.
    WaitStart,
    /// Selecting the replica to promote.
    SelectSlave,
    /// About to send `SLAVEOF NO ONE` to the selected replica.
    SendSlaveofNoone,
    /// Waiting for the selected replica to report the master role.
    WaitPromotion,
    /// Reconfiguring the other replicas to replicate from the new master.
    ReconfSlaves,
    /// Replacing the old master with the new one in the sentinel's configuration.
    UpdateConfig,
}

impl FailoverState {
    /// Returns the name of the state as shown by `SENTINEL MASTER`.
    pub fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::WaitStart => "wait_start",
            Self::SelectSlave => "select_slave",
            Self::SendSlaveofNoone => "send_slaveof_noone",
            Self::WaitPromotion => "wait_promotion",
            Self::ReconfSlaves => "reconf_slaves",
            Self::UpdateConfig => "update_config",
        }
    }
}

part! {
    /// The failover that this sentinel runs for a master, or ran last.
    #[derive(Clone, Debug, PartialEq, Eq)]
    struct Failover(FailoverFields) {
        /// `None` exactly while the master lacks the flag `FAILOVER_IN_PROGRESS`.
        state: FailoverState,
        /// The epoch in which this sentinel asked for votes. At most the current epoch.
        epoch: u64,
        state_since: Millis,
        /// The time of the last attempt, or of the last vote for another sentinel, plus a random delay. The next
        /// attempt waits for two failover timeouts after it.
        start: Millis,
        /// The `start` for which `Trace::FailoverHeldBack` was already emitted.
        traced_start: Millis,
        /// The replica with the flag `PROMOTED`. It is set from `SendSlaveofNoone` on.
        promoted: Option<usize>,
    }
}

impl Failover {
    pub(crate) fn new() -> Self {
        Self(FailoverFields {
            state: FailoverState::None,
            epoch: 0,
            state_since: NEVER,
            start: NEVER,
            traced_start: NEVER,
            promoted: None,
        })
    }

    pub(crate) fn begin(&mut self, epoch: u64, start: Millis, now: Millis) {
        self.edit().epoch = epoch;
        self.edit().start = start;
        self.enter(FailoverState::WaitStart, now);
    }

    pub(crate) fn enter(&mut self, state: FailoverState, now: Millis) {
        self.edit().state = state;
        self.edit().state_since = now;
    }

    pub(crate) fn select(&mut self, replica: usize, now: Millis) {
        self.edit().promoted = Some(replica);
        self.enter(FailoverState::SendSlaveofNoone, now);
    }

    /// Ends the attempt, and returns the replica that it had selected. The delay of the next attempt stays.
    pub(crate) fn abort(&mut self, now: Millis) -> Option<usize> {
        self.enter(FailoverState::None, now);
        self.edit().promoted.take()
    }

    /// Ends the failover without delaying the next one, after a switch of the master or a reset.
    pub(crate) fn reset(&mut self) {
        self.abort(NEVER);
        self.edit().start = NEVER;
    }

    /// Delays the next attempt, as if one had begun at `start`.
    pub(crate) fn postpone(&mut self, start: Millis) {
        self.edit().start = start;
    }

    /// Records that the current delay is traced. Returns false if it already was.
    pub(crate) fn mark_delay_traced(&mut self) -> bool {
        let start = self.start;
        core::mem::replace(&mut self.edit().traced_start, start) != start
    }
}
