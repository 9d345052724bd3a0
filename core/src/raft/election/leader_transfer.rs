//! Leadership transfer (§3.10 of the dissertation).

use crate::raft::error::Error;
use crate::raft::message::{Message, MessageKind, NONE, NodeId};
use crate::raft::node::state::Raft;
use crate::raft::trace::Trace;

impl Raft {
    /// Starts a leadership transfer to `message.from` (rule 32).
    pub(crate) fn handle_transfer(&mut self, message: &Message) {
        let (to, term) = (message.from, self.term);
        let Some(progress) = self.members.get(to) else {
            return;
        };
        if progress.is_learner {
            self.tracer.emit(|| Trace::TransferIgnored { to, learner: true });
            return;
        }
        let up_to_date = progress.matched == self.log.last_index();
        if self.transferee == to {
            self.tracer.emit(|| Trace::TransferAlreadyRunning { to, term });
            return;
        }
        let before = core::mem::replace(&mut self.transferee, NONE);
        if before != NONE {
            self.tracer.emit(|| Trace::TransferReplaced { from: before, term });
        }
        if to == self.id() {
            self.tracer.emit(|| Trace::TransferIgnored { to, learner: false });
            return;
        }
        self.tracer.emit(|| Trace::TransferStarted { to, term });
        // The transfer must complete within one election timeout from now.
        self.election_elapsed = 0;
        self.transferee = to;
        if up_to_date {
            self.send_timeout_now(to);
            self.tracer.emit(|| Trace::TimeoutNowSent { to, at_once: true });
        } else {
            self.send_append(to);
        }
    }

    pub(crate) fn send_timeout_now(&mut self, to: NodeId) {
        // Rule 40: the election that this starts overrides the members' promises, and the message may arrive at any
        // later time.
        self.lease.revoke();
        self.send(MessageKind::TimeoutNow, to);
    }

    /// Ends a transfer that has taken an election timeout (rule 32).
    pub(crate) fn abort_overdue_transfer(&mut self) {
        self.transferee = NONE;
    }

    /// Ends a transfer whose target a membership change has removed or demoted.
    pub(crate) fn abort_transfer_to_non_voter(&mut self) {
        if self.transferee != NONE && !self.members.config.is_voter(self.transferee) {
            self.transferee = NONE;
        }
    }

    /// Forwards a transfer request from a follower to the leader. `from` remains the transfer target.
    pub(crate) fn forward_transfer(&mut self, message: &Message) -> Result<(), Error> {
        let term = self.term;
        if self.lead == NONE {
            self.tracer.emit(|| Trace::TransferDropped { term });
            return Ok(());
        }
        self.forward(message);
        Ok(())
    }
}
