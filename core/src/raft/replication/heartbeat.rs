//! Heartbeats, which keep a leader in office and carry its commit index (§5.2 of the paper).

use crate::raft::broken_rules::BrokenRule;
use crate::raft::error::Error;
use crate::raft::message::{Message, MessageKind};
use crate::raft::node::state::Raft;
use crate::raft::replication::progress::ProgressState;

impl Raft {
    /// Sends heartbeats (§5.2). Each one's commit index is capped at the member's match index.
    pub(crate) fn broadcast_heartbeat(&mut self) {
        let context = self.heartbeat_context();
        self.for_each_peer(|raft, peer| {
            let commit = raft.members.matched(peer).min(raft.log.committed);
            let sent = raft.send(MessageKind::Heartbeat, peer);
            sent.commit = commit;
            sent.context = context.clone();
            if let Some(progress) = raft.members.get_mut(peer) {
                progress.sent_commit = commit;
            }
        });
    }

    pub(crate) fn handle_heartbeat_response(&mut self, message: &Message) {
        let from = message.from;
        let last = self.log.last_index();
        let Some(progress) = self.members.get_mut(from) else {
            return;
        };
        progress.recent_active = true;
        let is_probing = progress.state == ProgressState::Probe;
        if is_probing && progress.flow_paused && progress.next <= last {
            let previous = progress.next - 1;
            self.repeat_probe(from, previous);
        } else {
            progress.flow_paused = false;
            // Rule 17: send the missing entries, or an empty append if the in-flight window is full.
            if progress.matched < last || is_probing {
                self.send_append(from);
            }
        }
        self.handle_read_acknowledgement(message);
    }

    /// Handles a heartbeat. Its commit index must not exceed the last index that this node has acknowledged (rule 14).
    pub(crate) fn handle_heartbeat(&mut self, message: &mut Message) -> Result<(), Error> {
        if self.rules.broken(BrokenRule::CommitGoesBack) {
            self.log.committed = message.commit.min(self.log.last_index());
        }
        self.log
            .commit_to(message.commit)
            .map_err(|conflict| self.fence(conflict))?;
        if self.waits_for_requested_snapshot() {
            // The first request may have been lost, or have arrived before the leader had a snapshot (raft-rs).
            self.send_snapshot_request(message.from);
        }
        self.send(MessageKind::HeartbeatResp, message.from).context = core::mem::take(&mut message.context);
        Ok(())
    }
}
