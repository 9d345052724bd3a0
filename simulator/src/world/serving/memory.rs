//! Decides when a world with live guests gives up its recording, and when it forgets old requests.
//!
//! Forgetting changes snapshots and state hashes, so it starts only once no replay has to match the run.

use crate::scene::action::Action;
use crate::scene::action::guest::GuestAction;
use crate::world::World;

/// The load at which a world gives up its recording.
const MAX_RECORDED: Load = Load {
    actions: 150_000,
    requests: 100_000,
    bytes: 64 << 20,
};

/// The load after which such a world forgets again.
const FORGET_EVERY: Load = Load {
    actions: 2_000,
    requests: 2_000,
    bytes: 4 << 20,
};

/// The inputs that such a world keeps for a paused machine, apart from those of connections.
const MAX_BACKLOG: usize = 4_096;

/// An amount of input from guests.
#[derive(Clone, Copy, Default)]
pub(crate) struct Load {
    actions: u64,
    requests: u64,
    bytes: u64,
}

impl Load {
    fn exceeds(self, limit: Self) -> bool {
        self.actions > limit.actions || self.requests > limit.requests || self.bytes > limit.bytes
    }
}

impl World {
    pub(crate) fn guest_requests(&self) -> u64 {
        self.engine.guests.shared.requests
    }

    /// Call this after each action, with the number of requests that it contained.
    pub(crate) fn limit_memory(&mut self, requests: u64) {
        let is_live = self.engine.guests.shared.outputs.is_some();
        if !is_live {
            return;
        }
        let bytes = match self.actions().last().map(|done| &done.action) {
            Some(Action::Guest(_, GuestAction::Write(bytes))) => bytes.len() as u64,
            Some(Action::Guest(..)) => 0,
            _ => return,
        };
        self.load.actions += 1;
        self.load.requests += requests;
        self.load.bytes += bytes;
        if self
            .load
            .exceeds(if self.can_replay() { MAX_RECORDED } else { FORGET_EVERY })
        {
            self.load = Load::default();
            self.discard_recording();
            self.forget_requests();
            self.engine.limit_backlogs(MAX_BACKLOG);
        }
    }

    fn forget_requests(&mut self) {
        let (scene, shared) = (&mut self.engine.scene, &mut self.engine.guests.shared);
        scene.compact_logs();
        if shared.journal.should_forget() {
            shared.journal.forget(scene.servers(), shared.elapsed(self.engine.now));
            scene.retain_writes(&|write| shared.journal.needs(write));
        }
    }
}
