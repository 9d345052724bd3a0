//! The Raft of the simulator's old rules. No driver calls this.

use super::node::Node;

impl Node {
    /// Emits an [`ReadReady`](super::Output::ReadReady) for every response of a leader, even if the read has already ended, and lets a
    /// lease last as long as the leadership. The simulator's saved runs depend on both.
    #[doc(hidden)]
    pub fn use_legacy_reads(&mut self) {
        self.repeats_reads = true;
        self.raft.lease.is_unchecked = true;
    }

    /// Turns off the rules for progress that the simulator's saved runs predate.
    #[doc(hidden)]
    pub fn use_legacy_progress(&mut self) {
        self.raft.rules.is_legacy = true;
    }
}
