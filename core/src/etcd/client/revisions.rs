//! The revisions that the cluster has confirmed. One that goes back shows a restore from backup.

/// What a client has seen of the cluster's revisions.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Revisions {
    /// The highest revision in an event or in a response that needed a quorum, since the cluster was last restored.
    current: i64,
    /// The highest one before that restore; 0 without one.
    lost: i64,
}

impl Revisions {
    pub(super) fn record(&mut self, revision: i64) {
        self.current = self.current.max(revision);
    }

    /// Call this when the cluster has gone back to `revision`.
    pub(super) fn go_back(&mut self, revision: i64) {
        self.lost = self.highest();
        self.current = revision;
    }

    pub(super) fn current(self) -> i64 {
        self.current
    }

    pub(super) fn lost(self) -> i64 {
        self.lost
    }

    /// Returns the highest revision ever. Any client may have been given it as a fencing token.
    pub(super) fn highest(self) -> i64 {
        self.current.max(self.lost)
    }
}
