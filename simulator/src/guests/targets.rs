//! Where the guests' requests went, so that a fault or an incident can aim at them.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::base::time::{MILLISECOND, SECOND, Time};

/// The unit of the faults' times. It is coarse, so that a seed gives the same faults although a program's speed varies.
pub(crate) const STEP: Time = 100 * MILLISECOND;
/// Faults begin within this time of the guests' start.
pub(crate) const WINDOW: Time = 20 * SECOND;

/// The reason for a guest's command, in the order of what its success proves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Purpose {
    #[default]
    Handshake,
    Other,
    Data,
    Write,
}

/// The destination of a guest's request.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Target {
    pub(crate) node: u64,
    pub(crate) slot: Option<u16>,
    pub(crate) purpose: Purpose,
    pub(crate) at: Time,
}

/// An incident starts a third into the program's work, or at most this long into it.
pub(crate) const MAX_DELAY: Time = 5 * SECOND;
/// A program that has this many requests left is expected to work again.
pub(crate) const MIN_REQUESTS_LEFT: usize = 10;
/// It hangs if it has not after this long. That is above the 60 seconds for which many clients wait for a reply.
pub(crate) const HANG: Time = 75 * SECOND;
const MAX_MOVED_SLOTS: usize = 8;

/// What the run without faults has shown about the program.
#[derive(Clone, Debug)]
pub(crate) struct Aim {
    /// The incident starts with this request, or with the first one this long into the work.
    pub(crate) request: u64,
    pub(crate) latest: Time,
    /// The master to hit in a cluster.
    pub(crate) master: Option<u64>,
    /// The requests from that one on.
    pub(crate) later: Arc<[Target]>,
}

impl Aim {
    /// Returns some of the slots that the program will use.
    pub(crate) fn slots(&self) -> Vec<u16> {
        let sample = self.later.iter().step_by(self.later.len() / MAX_MOVED_SLOTS + 1);
        let mut slots = Vec::new();
        for slot in sample.filter_map(|target| target.slot) {
            slots.extend((!slots.contains(&slot)).then_some(slot));
        }
        slots
    }

    /// Returns the program's kind of work. Reads prove little if it also writes.
    pub(crate) fn work(&self) -> Purpose {
        match self
            .later
            .iter()
            .filter(|target| target.purpose == Purpose::Write)
            .count()
        {
            _ if self.later.is_empty() => Purpose::Other,
            writes if writes >= self.later.len().min(2) => Purpose::Write,
            _ => Purpose::Data,
        }
    }
}
