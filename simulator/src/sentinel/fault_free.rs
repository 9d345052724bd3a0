//! Detects false alarms: tracks whether a sentinel has had any reason to consider an instance down.

use alloc::collections::{BTreeMap, VecDeque};

use quorate::sentinel::{EventKind, LinkId};

use crate::base::time::{MILLISECOND, Time};

/// A longer gap between two ticks means that the process was paused.
const MAX_TICK_GAP: Time = 150 * MILLISECOND;

/// With a shorter `down-after`, the time until a new instance's first tick counts as silence.
const MIN_DOWN_AFTER: Time = 400 * MILLISECOND;

/// Exists from a sentinel's first start until its first fault: a slow or failed request, a pause, or a change of its
/// clock or settings. A slow disk of its own does not count as a fault.
#[derive(Clone, Debug)]
pub(super) struct FaultFree {
    /// The longest wait for a reply that cannot lead to `+sdown`.
    max_wait: Time,
    /// When the unanswered requests of each link were sent. Connecting counts as one.
    sent: BTreeMap<LinkId, VecDeque<Time>>,
    ticked: Time,
}

impl FaultFree {
    pub(super) fn new(down_after: Time, now: Time) -> Option<Self> {
        (down_after >= MIN_DOWN_AFTER).then(|| Self {
            max_wait: down_after / 4,
            sent: BTreeMap::new(),
            ticked: now,
        })
    }

    pub(super) fn sent(&mut self, link: LinkId, now: Time) {
        self.sent.entry(link).or_default().push_back(now);
    }

    /// Records a reply, and returns whether it came in time.
    pub(super) fn answered(&mut self, link: LinkId, now: Time) -> bool {
        let sent = self.sent.get_mut(&link).and_then(VecDeque::pop_front);
        sent.is_none_or(|sent| now - sent <= self.max_wait)
    }

    /// Records a tick, and returns whether it came in time and no reply is late.
    pub(super) fn ticked(&mut self, now: Time) -> bool {
        let gap = now - core::mem::replace(&mut self.ticked, now);
        let mut oldest = self.sent.values().filter_map(VecDeque::front);
        gap <= MAX_TICK_GAP && oldest.all(|sent| now - sent <= self.max_wait)
    }

    /// Returns whether an event belongs to an ordinary start.
    pub(super) fn expects(kind: EventKind) -> bool {
        matches!(kind, EventKind::Monitor | EventKind::Slave | EventKind::Sentinel)
    }
}
