//! Moves readers off replicas that have lost their primary, and back once a replica has synchronized.

use super::super::{Address, Millis};
use super::machine::{Discovery, Link};
use super::replies::Instance;
use super::{InvalidReason, NodeRole, ReadPreference, Stale};

const MAX_DOUBLINGS: u32 = 3;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Review {
    /// While the primary is down, a reader returns to its stale replica after each review. So they are rare.
    due_at: Millis,
    /// When readers on the primary next try the replicas, and how often they have in a row. Each attempt on an
    /// unreachable replica delays their reads, so the interval doubles.
    return_at: Millis,
    attempts: u32,
}

impl Discovery {
    pub(super) fn is_review_due(&self) -> bool {
        let is_reader = |link: &Link| matches!(link, Link::HandedOut { preference, .. } if preference.wants_replicas());
        self.now >= self.review.due_at && self.links.iter().any(|(_, link)| is_reader(link))
    }

    pub(super) fn review_readers(&mut self, primary: &Address, replicas: &[Instance]) {
        let replicas = replicas.iter().filter(|replica| !replica.address.same(primary));
        let is_usable =
            |replica: &Instance| replica.link_up && !replica.is_down && self.config.weight(&replica.address) > 0;
        let has_replica = replicas.clone().any(is_usable);
        if !self.is_review_due() {
            return;
        }
        let can_return = has_replica && self.now >= self.review.return_at;
        let must_leave = has_replica || self.config.stale == Stale::Never;
        let links = self.links.len();
        self.invalidate(InvalidReason::Refused, |address, role, preference| match role {
            NodeRole::Primary => can_return && preference == ReadPreference::ReplicaOrPrimary,
            NodeRole::Replica => {
                (must_leave || preference != ReadPreference::Replica)
                    && replicas
                        .clone()
                        .any(|replica| !replica.link_up && replica.address.same(address))
            }
        });
        if self.links.len() < links {
            let attempts = self.review.attempts.min(MAX_DOUBLINGS);
            let interval = self.config.check_every_ms.unwrap_or(0);
            self.review.due_at = self.now.saturating_add(interval);
            self.review.return_at = self.now.saturating_add(interval.saturating_mul(1 << attempts));
            self.review.attempts = attempts + 1;
        } else if can_return {
            self.review.attempts = 0;
        }
    }
}
