//! Tracks when a server could last have heard of each other server, directly or indirectly.
//!
//! Servers gossip: one that hears of another through a third considers it healthy, even without direct messages. So
//! deciding whether a server is cut off from the majority must consider all paths.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::base::time::Time;

/// The time of the latest information from each machine, in machine order.
#[derive(Clone, Debug)]
pub(crate) struct LastHeard(Arc<Vec<Time>>);

impl LastHeard {
    pub(crate) fn new(machines: u64) -> Self {
        Self(Arc::new(alloc::vec![0; machines as usize]))
    }

    /// Records a message from a machine, and merges the sender's times.
    pub(crate) fn merge(&mut self, from: u64, theirs: &Self, now: Time) {
        let ours = Arc::make_mut(&mut self.0);
        for (our, their) in ours.iter_mut().zip(theirs.0.iter()) {
            *our = (*our).max(*their);
        }
        if let Some(time) = ours.get_mut((from as usize).wrapping_sub(1)) {
            *time = now;
        }
    }

    /// Returns the time of the latest information from a machine, or 0 if there is none.
    pub(crate) fn of(&self, node: u64) -> Time {
        self.0.get((node as usize).wrapping_sub(1)).copied().unwrap_or(0)
    }
}
