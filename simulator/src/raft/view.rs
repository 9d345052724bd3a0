//! The view of a Raft node.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::raft::{ConfState, Entry, EntryKind, HardState, Status};

use super::node::disk::Write;
use super::{RaftMachine, Replicated, describe_entry, role_name};
use crate::base::contents::EntryView;
use crate::base::sorted::sorted;

/// The state of a member of a Raft group. For a member that is down, it shows the contents of its disk.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct RaftView {
    /// The role: `follower`, `pre-candidate`, `candidate`, `leader`, or `down`.
    pub role: &'static str,
    /// The current term.
    pub term: u64,
    /// The node that it voted for in this term, or 0.
    pub vote: u64,
    /// The leader that it knows, or 0.
    pub lead: u64,
    /// The commit index.
    pub commit: u64,
    /// The index of the last applied entry.
    pub applied: u64,
    /// The index of the first entry in the log. Earlier entries are in the snapshot.
    pub first: u64,
    /// The index of the last entry in the log.
    pub last: u64,
    /// The index of the last durable entry.
    pub durable: u64,
    /// The index of the last entry that the snapshot covers.
    pub snapshot: u64,
    /// The entries in the log.
    pub log: Vec<EntryView>,
    /// The ticks since the node last heard from a leader. For a leader, the ticks since its last quorum check.
    pub election_elapsed: u64,
    /// The number of elapsed ticks at which the node starts an election.
    pub election_timeout: u64,
    /// The votes granted to or withheld from the node in this election, ordered by voter.
    pub votes: Vec<VoteView>,
    /// A leader's replication progress for each member.
    pub progress: Vec<ProgressView>,
    /// The target of a leadership transfer in progress, or 0.
    pub transferee: u64,
    /// The membership that the node knows.
    pub members: MembersView,
    /// The values in the state machine, by key.
    pub values: BTreeMap<String, String>,
    /// The disk writes in flight, oldest first.
    pub writes: Vec<WriteView>,
    /// The reason why the node is fenced and rejects all input, if it is.
    pub fenced: Option<String>,
}

/// A response to a candidate's vote request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct VoteView {
    /// The voter's node ID.
    pub voter: u64,
    /// Whether the vote was granted.
    pub granted: bool,
}

/// A leader's replication progress for one member.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct ProgressView {
    /// The member's node ID.
    pub peer: u64,
    /// The index of the last entry that the member is known to have.
    pub matched: u64,
    /// The index of the next entry to send to the member.
    pub next: u64,
    /// The replication state: `probe`, `replicate` or `snapshot`.
    pub state: String,
    /// The index of the snapshot in flight to the member, or 0.
    pub pending_snapshot: u64,
    /// Whether the leader has heard from the member since its last quorum check.
    pub recent_active: bool,
    /// Whether appends to the member are paused until it replies.
    pub paused: bool,
    /// The number of unacknowledged append messages.
    pub inflight: usize,
    /// Whether the member is a learner, which has no vote.
    pub learner: bool,
}

/// The membership of a Raft group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct MembersView {
    /// The voters. In a joint configuration, those of the incoming half.
    pub voters: Vec<u64>,
    /// The voters of the outgoing half. Empty unless the configuration is joint.
    pub outgoing: Vec<u64>,
    /// The learners, which receive the log but do not vote.
    pub learners: Vec<u64>,
    /// The voters of the outgoing half that become learners when the joint configuration ends.
    pub learners_next: Vec<u64>,
}

/// A disk write in flight.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct WriteView {
    /// The index of the first entry that is written, or 0.
    pub first: u64,
    /// The index of the last entry that is written, or 0.
    pub last: u64,
    /// The term that is written, or 0 if the hard state is unchanged.
    pub term: u64,
    /// The vote that is written with the term, or 0.
    pub vote: u64,
    /// The index of the snapshot that is written, or 0.
    pub snapshot: u64,
}

impl<S: Replicated> RaftMachine<S> {
    pub(crate) fn view(&self) -> RaftView {
        match &self.node {
            Some(node) => {
                let status = node.status();
                let log = node.entries(status.first_index, status.last.index + 1);
                self.view_of(status, &log)
            }
            None => self.view_of_disk(),
        }
    }

    fn view_of(&self, status: Status, log: &[Entry]) -> RaftView {
        let HardState { term, vote, commit } = status.hard_state;
        let votes = sorted(status.votes);
        let progress = status.progress.iter().map(|(peer, progress)| ProgressView {
            peer: *peer,
            matched: progress.matched,
            next: progress.next,
            state: alloc::format!("{:?}", progress.state).to_ascii_lowercase(),
            pending_snapshot: progress.pending_snapshot,
            recent_active: progress.recent_active,
            paused: progress.is_paused(),
            inflight: progress.inflight(),
            learner: progress.is_learner,
        });
        RaftView {
            role: role_name(status.role),
            term,
            vote,
            lead: status.lead,
            commit,
            applied: self.applied,
            first: status.first_index,
            last: status.last.index,
            durable: status.log.stable_end.saturating_sub(1),
            snapshot: self.disk.snapshot_index(),
            log: log.iter().map(EntryView::of).collect(),
            election_elapsed: status.election_elapsed,
            election_timeout: status.election_timeout,
            votes: votes
                .into_iter()
                .map(|(voter, granted)| VoteView { voter, granted })
                .collect(),
            progress: progress.collect(),
            transferee: status.transferee,
            members: MembersView::of(&status.config.conf_state()),
            values: self.state.values(),
            writes: self.disk.writes().map(WriteView::of).collect(),
            fenced: status.fenced,
        }
    }

    fn view_of_disk(&self) -> RaftView {
        let stored = self.disk.stored();
        let HardState { term, vote, commit } = stored.hard_state;
        let snapshot = stored.snapshot.metadata.index;
        let last = stored.entries.last().map_or(snapshot, |entry| entry.index);
        RaftView {
            role: "down",
            term,
            vote,
            lead: 0,
            commit,
            applied: 0,
            first: stored.entries.first().map_or(snapshot + 1, |entry| entry.index),
            last,
            durable: last,
            snapshot,
            log: stored.entries.iter().map(EntryView::of).collect(),
            election_elapsed: 0,
            election_timeout: 0,
            votes: Vec::new(),
            progress: Vec::new(),
            transferee: 0,
            members: MembersView::of(&stored.snapshot.metadata.conf_state),
            values: BTreeMap::new(),
            writes: Vec::new(),
            fenced: None,
        }
    }
}

impl EntryView {
    pub(crate) fn of(entry: &Entry) -> Self {
        let text = describe_entry(entry);
        // A client's entry starts with its ID and serial number, as in `c1#2 x=1`.
        let command = match text.split_once(' ') {
            _ if entry.kind == EntryKind::Normal && entry.data.is_empty() => "",
            Some((request, command)) if entry.kind == EntryKind::Normal && request.contains('#') => command,
            _ => &text,
        };
        Self {
            index: entry.index,
            term: entry.term,
            kind: match entry.kind {
                EntryKind::Normal => "normal",
                _ => "conf-change",
            },
            command: command.into(),
            text,
        }
    }
}

impl MembersView {
    fn of(state: &ConfState) -> Self {
        let sorted = |ids: &[u64]| sorted(ids.to_vec());
        Self {
            voters: sorted(&state.voters),
            outgoing: sorted(&state.voters_outgoing),
            learners: sorted(&state.learners),
            learners_next: sorted(&state.learners_next),
        }
    }
}

impl WriteView {
    fn of(write: &Write) -> Self {
        let index = |entry: Option<&Entry>| entry.map_or(0, |entry| entry.index);
        Self {
            first: index(write.entries.first()),
            last: index(write.entries.last()),
            term: write.hard_state.map_or(0, |hard| hard.term),
            vote: write.hard_state.map_or(0, |hard| hard.vote),
            snapshot: write.snapshot.as_ref().map_or(0, |snapshot| snapshot.metadata.index),
        }
    }
}
