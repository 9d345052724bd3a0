//! InstallSnapshot: sending a snapshot to a member that is too far behind, and restoring one (§7 of the paper).

use alloc::boxed::Box;

use crate::raft::broken_rules::BrokenRule;
use crate::raft::error::Error;
use crate::raft::membership::configuration::Members;
use crate::raft::message::{Message, MessageKind, NONE, NodeId, Snapshot};
use crate::raft::node::dispatch::{MESSAGE_LIMIT, OUT_OF_RANGE};
use crate::raft::node::saved::saved;
use crate::raft::node::state::{Raft, Role, Wait};
use crate::raft::replication::log::EntryId;
use crate::raft::replication::progress::ProgressState;
use crate::raft::trace::Trace;

/// The number of election timeouts after which an unreported snapshot counts as lost. The wait doubles with each
/// attempt.
const SNAPSHOT_TIMEOUT: u64 = 10;

/// The time that a leader has waited for the report on a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SnapshotTimer {
    peer: NodeId,
    elapsed: u64,
    timeout: u64,
}

saved!(struct SnapshotTimer { peer, elapsed, timeout });

impl Raft {
    /// Sends a snapshot, but only to a recently active member, because snapshots are expensive (rule 18).
    pub(crate) fn maybe_send_snapshot(&mut self, to: NodeId) -> bool {
        self.maybe_send_snapshot_from(to, 0)
    }

    /// Like [`maybe_send_snapshot`](Self::maybe_send_snapshot), but only if the snapshot's index is at least
    /// `min_index`.
    pub(crate) fn maybe_send_snapshot_from(&mut self, to: NodeId, min_index: u64) -> bool {
        let Some(progress) = self.members.get_mut(to) else {
            return false;
        };
        if !progress.recent_active {
            self.tracer.emit(|| Trace::SnapshotNotSentInactive { to });
            return false;
        }
        let snapshot = self
            .log
            .sendable_snapshot()
            .filter(|snapshot| snapshot.metadata.index >= min_index)
            // A member ignores a snapshot from before it joined, and would be sent it again and again.
            .filter(|snapshot| snapshot.metadata.conf_state.contains(to));
        let Some(snapshot) = snapshot else {
            self.tracer.emit(|| Trace::SnapshotUnavailable { to });
            if !self.fetches.contains(&to) {
                self.fetches.push_back(to);
            }
            return false;
        };
        let id = EntryId {
            term: snapshot.metadata.term,
            index: snapshot.metadata.index,
        };
        let (first_index, committed) = (self.log.first_index(), self.log.committed);
        self.tracer.emit(|| Trace::SnapshotSent {
            to,
            first_index,
            committed,
            snapshot: id,
            progress: progress.clone(),
        });
        progress.become_snapshot(id.index);
        self.tracer.emit(|| Trace::ReplicationPaused {
            to,
            progress: progress.clone(),
        });
        let snapshot = Some(Box::new(snapshot.clone()));
        if let Some(timer) = self.snapshot_timers.iter_mut().find(|timer| timer.peer == to) {
            timer.elapsed = 0;
        }
        self.send(MessageKind::Snap, to).snapshot = snapshot;
        true
    }

    /// Rule 18: a snapshot may be lost like any message, and its report with it.
    pub(crate) fn tick_snapshot_timers(&mut self) {
        let state_of = |members: &Members, peer| members.get(peer).map(|progress| progress.state);
        let is_behind = |timer: &SnapshotTimer| {
            state_of(&self.members, timer.peer).is_some_and(|state| state != ProgressState::Replicate)
        };
        self.snapshot_timers.retain(is_behind);
        self.for_each_peer(|raft, peer| {
            if state_of(&raft.members, peer) == Some(ProgressState::Snapshot) && raft.snapshot_timed_out(peer) {
                raft.handle_snapshot_status(&Message {
                    from: peer,
                    reject: true,
                    ..Message::new(MessageKind::SnapStatus)
                });
            }
        });
    }

    /// Counts a tick for a peer's snapshot. Returns whether it is overdue.
    fn snapshot_timed_out(&mut self, peer: NodeId) -> bool {
        let Some(timer) = self.snapshot_timers.iter_mut().find(|timer| timer.peer == peer) else {
            self.snapshot_timers.push(SnapshotTimer {
                peer,
                elapsed: 1,
                timeout: self.config.election_tick.saturating_mul(SNAPSHOT_TIMEOUT),
            });
            return false;
        };
        timer.elapsed = timer.elapsed.saturating_add(1);
        let timed_out = timer.elapsed >= timer.timeout && !self.rules.broken(BrokenRule::NeverResendSnapshot);
        if timed_out {
            timer.timeout = timer.timeout.saturating_mul(2);
        }
        timed_out
    }

    /// Validates and keeps the application's snapshot, for members that are too far behind.
    pub(crate) fn snapshot_taken(&mut self, snapshot: Snapshot) -> Result<(), Error> {
        let metadata = &snapshot.metadata;
        let index = metadata.index;
        let invalid = |reason| Err(Error::InvalidSnapshot { index, reason });
        if !self.log.wants_snapshot(index) {
            return Err(Error::UselessSnapshot(index));
        }
        // Before the window, or overtaken by a leader's snapshot, there is nothing to compare with.
        if let Some(term) = self.log.term(index) {
            if term != metadata.term {
                return invalid("its term must be that of its last entry; see term_at");
            }
            let is_current =
                !metadata.conf_state.voters.is_empty() && !self.log.has_conf_change(index, self.log.applying);
            if is_current
                && !Members::of(&metadata.conf_state).is_ok_and(|members| members.config == self.members.config)
            {
                return invalid("its conf_state must be the node's members as of its last entry");
            }
        }
        self.log.set_snapshot(snapshot);
        Ok(())
    }

    /// Handles the report that sending a snapshot succeeded or failed.
    pub(crate) fn handle_snapshot_status(&mut self, message: &Message) {
        let peer = message.from;
        let Some(progress) = self.members.get_mut(peer) else {
            return;
        };
        if progress.state != ProgressState::Snapshot {
            return;
        }
        let ok = !message.reject;
        if !ok {
            // The snapshot was not delivered, so probe from the match index.
            progress.pending_snapshot = 0;
        }
        progress.become_probe();
        self.tracer.emit(|| Trace::SnapshotReported {
            peer,
            ok,
            progress: progress.clone(),
        });
        // Pause appends until the member responds.
        progress.flow_paused = true;
    }

    /// Handles a snapshot from the leader.
    pub(crate) fn handle_snapshot(&mut self, message: &mut Message) -> Result<(), Error> {
        let Some(snapshot) = message.snapshot.take() else {
            return Err(Error::InvalidMessage(message.kind, "it has no snapshot"));
        };
        let id = EntryId {
            term: snapshot.metadata.term,
            index: snapshot.metadata.index,
        };
        if id.index >= MESSAGE_LIMIT || id.term >= MESSAGE_LIMIT {
            return Err(Error::InvalidMessage(message.kind, OUT_OF_RANGE));
        }
        let restored = self.restore(*snapshot)?;
        let committed = self.log.committed;
        self.tracer.emit(|| Trace::SnapshotHandled {
            committed,
            snapshot: id,
            restored,
        });
        let index = if restored { self.log.last_index() } else { committed };
        self.send(MessageKind::AppResp, message.from).index = index;
        Ok(())
    }

    /// Installs a snapshot if it is needed (rule 19). Returns whether it replaced the log.
    fn restore(&mut self, snapshot: Snapshot) -> Result<bool, Error> {
        let id = EntryId {
            term: snapshot.metadata.term,
            index: snapshot.metadata.index,
        };
        // A requested snapshot replaces the log even if it covers no new entries. It drops no acknowledged entry.
        let asked_for = self.request_snapshot != 0 && id.index >= self.log.last_index().max(1);
        if id.index <= self.log.committed && !asked_for {
            return Ok(false);
        }
        if self.role != Role::Follower {
            self.tracer.emit(|| Trace::SnapshotAsLeader);
            self.become_follower(self.term + 1, NONE);
            return Ok(false);
        }
        let state = &snapshot.metadata.conf_state;
        let me = self.id();
        if ![&state.voters, &state.learners, &state.voters_outgoing]
            .iter()
            .any(|ids| ids.contains(&me))
        {
            self.tracer.emit(|| Trace::SnapshotWithoutSelf { state: state.clone() });
            return Ok(false);
        }
        if self.log.matches(id) && !asked_for {
            let (committed, last) = (self.log.committed, self.log.last());
            self.tracer.emit(|| Trace::SnapshotFastForward {
                committed,
                last,
                snapshot: id,
            });
            self.log.commit_to(id.index).map_err(|conflict| self.fence(conflict))?;
            return Ok(false);
        }
        let mut members = Members::restore(self.members.window(), state, id.index).map_err(Error::Membership)?;
        for (member, progress) in members.iter_mut() {
            progress.commit_group = self.members.get(member).map_or(0, |known| known.commit_group);
        }
        self.request_snapshot = 0;
        self.wait = Wait::default();
        self.note_overtaken_entries();
        self.log.restore(snapshot, &mut self.tracer);
        self.switch_members(members);
        let (committed, last) = (self.log.committed, self.log.last());
        self.tracer.emit(|| Trace::SnapshotRestored {
            committed,
            last,
            snapshot: id,
        });
        Ok(true)
    }
}
