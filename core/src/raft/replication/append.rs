//! AppendEntries: sending entries, their acknowledgements and rejections, and a follower's side (§5.3 of the paper).

use alloc::vec::Vec;

use super::log::{Conflict, EntryId, encoded_sizes, payload_sizes, within_size};
use super::progress::ProgressState;
use crate::raft::broken_rules::BrokenRule;
use crate::raft::error::Error;
use crate::raft::message::{Entry, Message, MessageKind, NodeId};
use crate::raft::node::state::{Raft, Role};
use crate::raft::trace::Trace;

/// The most bytes of entries that a repeated probe carries. So few cost less than the round trip that they may save.
const REPEATED_PROBE_SIZE: u64 = 256;

impl Raft {
    // ---- the leader

    /// Sends each member its missing entries, or an empty append that carries the commit index.
    pub(crate) fn broadcast_append(&mut self) {
        if self.config.coalesce_appends {
            self.append_pending = true;
            return;
        }
        self.for_each_peer(|raft, peer| {
            raft.maybe_send_append(peer, true);
        });
    }

    pub(crate) fn send_append(&mut self, to: NodeId) {
        self.maybe_send_append(to, true);
    }

    /// Sends the entries and the commit index that are new since outputs were last drained, batched per member.
    pub(crate) fn flush_appends(&mut self) {
        if !core::mem::take(&mut self.append_pending) || self.role != Role::Leader {
            return;
        }
        self.for_each_peer(|raft, peer| {
            let committed = raft.log.committed;
            let has_new_commit = raft
                .members
                .get(peer)
                .is_some_and(|progress| progress.can_bump_commit(committed));
            let mut sent = raft.maybe_send_append(peer, has_new_commit);
            while sent {
                sent = raft.maybe_send_append(peer, false);
            }
        });
    }

    pub(crate) fn for_each_peer(&mut self, mut act: impl FnMut(&mut Self, NodeId)) {
        let mut position = 0;
        while let Some(peer) = self.members.id_at(position) {
            if peer != self.id() {
                act(self, peer);
            }
            position += 1;
        }
    }

    /// Sends a member its missing entries, as far as flow control allows. Returns whether a message was sent.
    pub(crate) fn maybe_send_append(&mut self, to: NodeId, if_empty: bool) -> bool {
        let max_size = self.config.max_size_per_msg;
        let Some(progress) = self.members.get(to) else {
            return false;
        };
        if progress.is_paused() {
            return false;
        }
        let previous = progress.next - 1;
        let Some(previous_term) = self.log.term(previous) else {
            return self.maybe_send_snapshot(to);
        };
        // Rule 17: empty appends pass a full in-flight window, so that a member recovers if all messages were lost.
        let throttled = progress.state == ProgressState::Replicate && progress.is_window_full();
        let entries = if throttled {
            Vec::new()
        } else {
            self.log.entries_from(previous + 1, max_size)
        };
        if entries.is_empty() && !if_empty {
            return false;
        }
        self.send_entries(
            to,
            EntryId {
                term: previous_term,
                index: previous,
            },
            entries,
        );
        true
    }

    #[inline]
    fn send_entries(&mut self, to: NodeId, previous: EntryId, entries: Vec<Entry>) {
        let commit = self.log.committed;
        if let Some(progress) = self.members.get_mut(to) {
            progress.sent_entries(entries.len(), payload_sizes(&entries));
            progress.sent_commit = commit;
        }
        let sent = self.send(MessageKind::App, to);
        sent.index = previous.index;
        sent.log_term = previous.term;
        sent.entries = entries;
        sent.commit = commit;
    }

    /// Rule 17: repeats the unanswered probe after `index`. The first may only be slow, so large entries are left out.
    pub(crate) fn repeat_probe(&mut self, to: NodeId, index: u64) {
        match self.log.term(index) {
            Some(term) => {
                let entries = self
                    .log
                    .entries_from(index + 1, REPEATED_PROBE_SIZE.min(self.config.max_size_per_msg));
                let is_small = encoded_sizes(&entries) <= REPEATED_PROBE_SIZE;
                self.send_entries(to, EntryId { term, index }, if is_small { entries } else { Vec::new() });
            }
            None => {
                // Only an unpaused member gets a snapshot or a fetch. It is paused again, so that fetched entries are left out.
                self.set_flow_paused(to, false);
                let is_sent = self.maybe_send_snapshot(to);
                self.set_flow_paused(to, !is_sent);
            }
        }
    }

    fn set_flow_paused(&mut self, to: NodeId, is_paused: bool) {
        if let Some(progress) = self.members.get_mut(to) {
            progress.flow_paused = is_paused;
        }
    }

    /// Handles the response to an append or a snapshot.
    pub(crate) fn handle_append_response(&mut self, message: &Message) {
        let from = message.from;
        let Some(progress) = self.members.get_mut(from) else {
            return;
        };
        progress.recent_active = true;
        if message.reject {
            self.handle_rejection(message);
            return;
        }
        // An unchanged match index still ends a probe, or a requested snapshot that covers no new entries.
        let agreed = progress.matched == message.index
            && match progress.state {
                // An answer under rule 6 has the index 0, and must not make the leader send its whole log.
                ProgressState::Probe => message.index + 1 == progress.next,
                ProgressState::Snapshot => message.index >= progress.pending_snapshot,
                ProgressState::Replicate => false,
            };
        if !progress.maybe_update(message.index) && !agreed {
            return;
        }
        match progress.state {
            ProgressState::Probe => progress.become_replicate(),
            ProgressState::Replicate => progress.inflights.free_to(message.index),
            // The member's log now reaches the window, so there is no need to wait for the snapshot.
            ProgressState::Snapshot if progress.matched + 1 >= self.log.first_index() => {
                self.tracer.emit(|| Trace::SnapshotRecovered {
                    peer: from,
                    progress: progress.clone(),
                });
                progress.become_probe();
                progress.become_replicate();
            }
            ProgressState::Snapshot => {}
        }
        let has_committed = message.index > self.log.committed && self.advance_commit();
        if !has_committed && from != self.id() {
            let committed = self.log.committed;
            if self
                .members
                .get(from)
                .is_some_and(|progress| progress.can_bump_commit(committed))
            {
                if self.config.coalesce_appends {
                    self.append_pending = true;
                } else {
                    self.send_append(from);
                }
            }
        }
        if from == self.id() {
            return;
        }
        // The acknowledgement may have made room for more than one message.
        if !(self.config.coalesce_appends && self.append_pending) {
            while self.maybe_send_append(from, false) {}
        }
        if from == self.transferee && self.members.matched(from) == self.log.last_index() {
            self.tracer.emit(|| Trace::TimeoutNowSent {
                to: from,
                at_once: false,
            });
            self.send_timeout_now(from);
        }
    }

    /// Rule 15: leader and follower search backwards for the matching entry, a term at a time.
    fn handle_rejection(&mut self, message: &Message) {
        let from = message.from;
        let hint = EntryId {
            term: message.log_term,
            index: message.reject_hint,
        };
        self.tracer.emit(|| Trace::RejectionReceived {
            from,
            index: message.index,
            hint,
        });
        if message.request_snapshot != 0 {
            return self.handle_snapshot_request(from, message.request_snapshot, hint);
        }
        let probe = if hint.term > 0 {
            self.log.find_conflict_by_term(hint.index, hint.term).index
        } else {
            hint.index
        };
        let Some(progress) = self.members.get_mut(from) else {
            return;
        };
        if progress.maybe_decrease(message.index, probe) {
            self.tracer.emit(|| Trace::ProgressDecreased {
                peer: from,
                progress: progress.clone(),
            });
            if progress.state == ProgressState::Replicate {
                progress.become_probe();
            }
            let acknowledged = progress.matched;
            // Rule 16: the rejection is stale, or the member has lost entries and would reject this probe without end.
            // Only the member can tell, so the probe says what it has acknowledged.
            if self.maybe_send_append(from, true)
                && message.index == acknowledged
                && let Some(probe) = self.messages.last_mut()
                && probe.kind == MessageKind::App
            {
                probe.reject_hint = acknowledged;
            }
        }
    }

    pub(crate) fn handle_unreachable(&mut self, message: &Message) {
        let from = message.from;
        if let Some(progress) = self.members.get_mut(from) {
            // The entries in flight are probably lost.
            if progress.state == ProgressState::Replicate {
                progress.become_probe();
            }
            self.tracer.emit(|| Trace::Unreachable {
                peer: from,
                progress: progress.clone(),
            });
        }
    }

    /// Returns the range of compacted entries that a member needs: the index before the first, and the one after the
    /// last.
    pub(crate) fn missing(&self, to: NodeId) -> Option<(u64, u64)> {
        let previous = self.members.get(to)?.next - 1;
        (self.role == Role::Leader && self.log.term(previous).is_none()).then(|| (previous, self.log.first_index()))
    }

    /// Sends a member entries from before the window. The first must be the one at its `next - 1`, which supplies the
    /// previous term.
    pub(crate) fn entries_fetched(&mut self, to: NodeId, entries: Vec<Entry>) -> Result<(), Error> {
        let consecutive = entries
            .windows(2)
            .all(|pair| pair[0].index.checked_add(1) == Some(pair[1].index) && pair[0].term <= pair[1].term);
        if !consecutive {
            return Err(Error::InvalidMessage(
                MessageKind::App,
                "the entries are not consecutive",
            ));
        }
        let Some((previous, end)) = self.missing(to) else {
            return Ok(());
        };
        let (Some(first), Some(progress)) = (entries.first(), self.members.get(to)) else {
            return Ok(());
        };
        let is_repeated_probe = progress.state == ProgressState::Probe && progress.flow_paused;
        // The member's progress has changed since the fetch, or replication to it is paused.
        if first.index != previous || (progress.is_paused() && !is_repeated_probe) {
            return Ok(());
        }
        let previous = EntryId {
            term: first.term,
            index: previous,
        };
        // Entries within the window are sent from the log itself, which is authoritative.
        let outside = entries[1..].iter().take_while(|entry| entry.index < end);
        let entries = match is_repeated_probe || progress.is_window_full() {
            true => Vec::new(),
            false => within_size(outside, self.config.max_size_per_msg),
        };
        self.send_entries(to, previous, entries);
        Ok(())
    }

    // ---- the follower

    /// Handles an append from the leader.
    pub(crate) fn handle_append(&mut self, message: &mut Message) -> Result<(), Error> {
        let to = message.from;
        if self.waits_for_requested_snapshot() {
            return self.refuse_entries(to);
        }
        // Rule 13: a delayed append never changes committed entries.
        if message.index < self.log.committed {
            self.send(MessageKind::AppResp, to).index = self.log.committed;
            return Ok(());
        }
        let mut previous = EntryId {
            term: message.log_term,
            index: message.index,
        };
        if self.rules.broken(BrokenRule::AppendUnmatched) {
            previous.term = self.log.term(previous.index).unwrap_or(previous.term);
        }
        let consecutive = message
            .entries
            .iter()
            .zip(previous.index + 1..)
            .all(|(entry, index)| entry.index == index);
        if !consecutive {
            return Err(Error::InvalidMessage(message.kind, "its entries are not consecutive"));
        }
        let last = match self.log.maybe_append(
            previous,
            core::mem::take(&mut message.entries),
            message.commit,
            &mut self.tracer,
        ) {
            Ok(last) => last,
            Err(conflict) => return Err(self.fence(conflict)),
        };
        if let Some(last) = last {
            self.send(MessageKind::AppResp, to).index = last;
            return Ok(());
        }
        let ours = EntryId {
            term: self.log.term(previous.index).unwrap_or(0),
            index: previous.index,
        };
        // The leader's log conflicts with the snapshot. It would respond to a rejection with the same append, forever.
        if previous.index + 1 == self.log.first_index() && previous.index > 0 {
            return Err(Error::InvalidMessage(
                MessageKind::App,
                "it contradicts the snapshot; check that both members have the same group id and belong to one group",
            ));
        }
        // Rule 16: this node has acknowledged the entry that it lacks.
        let (index, committed) = (previous.index, self.log.committed);
        if message.reject_hint == index && index > committed {
            return Err(self.fence(Conflict { index, committed }));
        }
        self.tracer.emit(|| Trace::AppendRejected {
            from: to,
            ours,
            theirs: previous,
        });
        let hint = self
            .log
            .find_conflict_by_term(previous.index.min(self.log.last_index()), previous.term);
        let sent = self.send(MessageKind::AppResp, to);
        sent.index = previous.index;
        sent.reject = true;
        sent.reject_hint = hint.index;
        sent.log_term = hint.term;
        Ok(())
    }
}
