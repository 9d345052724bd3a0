//! Moves readers off replicas that have lost their primary, and back once a replica has synchronized.

use super::super::{Address, Millis};
use super::machine::{Discovery, Link};
use super::replies::Instance;
use super::{InvalidReason, NodeRole, ReadPreference, Stale};
use crate::hash::serde_names;

#[serde_names("Review due_at lacked_replica")]
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Review {
    /// While the primary is down, a reader returns to its stale replica after each review. So they are rare.
    due_at: Millis,
    /// Whether no replica was synchronized at some time since the last review. A reader that merely cannot reach the
    /// replicas stays with the primary.
    lacked_replica: bool,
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
        self.review.lacked_replica |= !has_replica;
        if !self.is_review_due() {
            return;
        }
        let can_return = has_replica && core::mem::take(&mut self.review.lacked_replica);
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
            self.review.due_at = self.now.saturating_add(self.config.check_every_ms.unwrap_or(0));
        }
    }
}
