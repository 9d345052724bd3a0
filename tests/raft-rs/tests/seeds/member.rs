//! What the world asks of a member, whoever made it.

use quorate::raft::{ConfChangeV2, ConfState, Entry, EntryKind};

/// What a member wants done, or has done.
pub(crate) enum Event {
    Send {
        to: u64,
        bytes: Vec<u8>,
    },
    Applied(Item),
    /// The entry at `index`, which was applied before, was a change of membership: so it is now.
    Switched {
        index: u64,
        members: ConfState,
    },
    /// A snapshot took the place of everything up to there.
    Restored {
        index: u64,
        term: u64,
        members: ConfState,
    },
    ReadReady {
        context: u64,
        index: u64,
    },
}

/// An entry, in the numbers of one dialect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Item {
    pub(crate) index: u64,
    pub(crate) term: u64,
    pub(crate) kind: EntryKind,
    pub(crate) context: Vec<u8>,
    pub(crate) data: Vec<u8>,
}

impl Item {
    pub(crate) fn of(entry: &Entry) -> Self {
        let (kind, data) = entry.content();
        Self {
            index: entry.index,
            term: entry.term,
            kind,
            context: entry.context().to_vec(),
            data: data.to_vec(),
        }
    }
}

/// A change of membership that somebody proposes.
#[derive(Debug)]
pub(crate) struct Change {
    pub(crate) change: ConfChangeV2,
    /// How it is written: as a `ConfChange` or as a `ConfChangeV2`.
    pub(crate) kind: EntryKind,
    /// What stands beside it in the entry.
    pub(crate) context: Vec<u8>,
}

/// The same members, in order.
pub(crate) fn sorted(mut members: ConfState) -> ConfState {
    for ids in [
        &mut members.voters,
        &mut members.learners,
        &mut members.voters_outgoing,
        &mut members.learners_next,
    ] {
        ids.sort_unstable();
    }
    members
}

/// How a member stands.
#[derive(Clone, Copy, Debug)]
pub(crate) struct View {
    pub(crate) term: u64,
    pub(crate) leads: bool,
    pub(crate) commit: u64,
    pub(crate) last: u64,
}

/// What a group is made with.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Settings {
    /// The first voters are 1 to this. Whoever has another name starts from nothing.
    pub(crate) voters: u64,
    pub(crate) pre_vote: bool,
    pub(crate) check_quorum: bool,
    /// Ours coalesces appends, theirs merges them.
    pub(crate) coalesce: bool,
    /// The least that the two agree on, so that logs are sent in pieces.
    pub(crate) max_size_per_msg: u64,
    pub(crate) max_inflight_msgs: usize,
    /// Crashes lose the vote, which they must not.
    pub(crate) forgets_votes: bool,
}

pub(crate) trait Member {
    fn tick(&mut self);
    fn receive(&mut self, bytes: &[u8]);
    /// Says whether it was taken.
    fn propose(&mut self, data: &[u8], context: &[u8]) -> bool;
    /// Says whether it was taken: raft-rs' members cannot say that somebody is updated.
    fn propose_change(&mut self, change: &Change) -> bool;
    fn read(&mut self, context: u64);
    fn transfer(&mut self, to: u64);
    fn report_unreachable(&mut self, to: u64);
    fn report_snapshot(&mut self, to: u64, ok: bool);
    /// Does all that there is to do, but for what waits for [`sync`](Self::sync).
    fn work(&mut self) -> Vec<Event>;
    /// Everything that was written becomes durable.
    fn sync(&mut self);
    /// Takes a snapshot of what is applied, and drops the log before it. What was written is durable then.
    fn compact(&mut self);
    /// What was not durable is lost, and the member starts again: its state machine from the last snapshot, whose index and
    /// term are returned.
    fn crash(&mut self) -> (u64, u64);
    fn view(&self) -> View;
    /// Who is a member, as far as this one knows.
    fn members(&self) -> ConfState;
    /// The log, as far as it is kept.
    fn log(&self) -> Vec<Item>;
}
