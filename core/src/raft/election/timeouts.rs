//! Ticks: the randomized election timeout, and the periodic work of a leader (§5.2 of the paper).

use crate::raft::error::Error;
use crate::raft::message::NONE;
use crate::raft::node::state::{Raft, Role};

impl Raft {
    /// Advances the logical clock by one tick.
    pub(crate) fn tick(&mut self) -> Result<(), Error> {
        self.election_elapsed += 1;
        self.tick_lease();
        if self.role == Role::Leader {
            return self.tick_leader();
        }
        self.tick_snapshot_request();
        if self.is_promotable() && self.election_elapsed >= self.election_timeout && !self.awaits_own_vote() {
            self.election_elapsed = 0;
            self.hup()
        } else {
            Ok(())
        }
    }

    pub(crate) fn tick_leader(&mut self) -> Result<(), Error> {
        if self.tick_disk() {
            self.give_way();
            return Ok(());
        }
        self.heartbeat_elapsed += 1;
        self.tick_snapshot_timers();
        if self.election_elapsed >= self.config.election_tick {
            self.election_elapsed = 0;
            if self.config.check_quorum {
                self.check_quorum();
            }
            // Rule 27: a removed leader takes no proposals, and its heartbeats would prevent an election.
            if self.role == Role::Leader && self.members.get(self.id()).is_none() {
                self.become_follower(self.term, NONE);
            }
            if self.role == Role::Leader {
                self.abort_overdue_transfer();
            }
        }
        // Rule 25: the proposal may have been refused during a transfer, and an idle group applies nothing more.
        if self.transferee == NONE {
            self.maybe_leave_joint(self.log.applied);
        }
        if self.role == Role::Leader && self.heartbeat_elapsed >= self.config.heartbeat_tick {
            self.heartbeat_elapsed = 0;
            self.broadcast_heartbeat();
        }
        Ok(())
    }

    /// Draws a new random election timeout, so that split votes are rare (§5.2).
    pub(crate) fn draw_election_timeout(&mut self) {
        let min_ticks = self.config.election_tick;
        self.election_timeout = min_ticks + self.random.below(min_ticks);
    }
}
