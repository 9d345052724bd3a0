//! Gives up early while no member has ever answered. The address is then probably wrong, and a lock that waited for it
//! would look like a healthy standby.

use super::Members;
use crate::etcd::client::{ClusterClient, Error};

/// The time in milliseconds that members get to start listening, since they are often started together with the program.
const START_MS: u64 = 3_000;

impl Members {
    /// Returns the time until which operations without a deadline wait for the first answer.
    pub(super) fn first_contact_deadline(&self) -> Option<u64> {
        let search = self.search.filter(|_| !self.has_answered)?;
        Some(match self.all.iter().all(|member| member.is_unreachable) {
            true => search.deadline.min(search.started_at.saturating_add(START_MS)),
            false => search.deadline,
        })
    }
}

impl ClusterClient {
    /// Fails the waiting operations soon if every route's connection fails, or else after the timeout of a call.
    pub(super) fn check_first_contact(&mut self) {
        let Some(deadline) = self.members.first_contact_deadline() else {
            return;
        };
        if deadline <= self.now {
            self.fail_waiting_calls(&Error::Unreachable(self.describe_members()));
            self.stop_probing();
        }
    }
}
