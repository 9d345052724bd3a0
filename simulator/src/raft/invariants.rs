//! The Raft invariants (figure 3.2 and chapters 4 and 6 of Ongaro's dissertation), checked after every event.
//!
//! The checker keeps the history of all nodes: leaders, votes, log entries and commits. It receives facts
//! incrementally, so that the cost of a check depends only on the changes.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use quorate::raft::{IdSet, Membership, Node, Role};

use super::{CATCH_UP_ENTRIES, Fact, Logged};
use crate::base::sentence::Message;
use crate::scene::invariant::{Found, Invariant, Violations};

/// The invariants of a Raft group.
pub(crate) const ALL: [Invariant; 10] = [
    Invariant::ElectionSafety,
    Invariant::LeaderAppendOnly,
    Invariant::LogMatching,
    Invariant::LeaderCompleteness,
    Invariant::StateMachineSafety,
    Invariant::CommitMonotone,
    Invariant::OneVote,
    Invariant::Linearizable,
    Invariant::ConfigurationSafety,
    Invariant::Fence,
];

/// The checker's copy of a node's log and role.
#[derive(Clone, Debug, Default)]
struct NodeShadow {
    up: bool,
    has_unpolled: bool,
    is_leader: bool,
    term: u64,
    commit: u64,
    start: (u64, u64),
    log: Vec<Logged>,
}

impl NodeShadow {
    fn last(&self) -> u64 {
        self.start.0 + self.log.len() as u64
    }

    fn term_at(&self, index: u64) -> Option<u64> {
        if index == self.start.0 {
            return Some(self.start.1);
        }
        self.at(index).map(|entry| entry.term)
    }

    fn at(&self, index: u64) -> Option<Logged> {
        let position = index.checked_sub(self.start.0 + 1)?;
        self.log.get(position as usize).copied()
    }
}

#[derive(Clone, Copy, Debug)]
struct Seen {
    entry: Logged,
    previous_term: u64,
    node: u64,
}

#[derive(Clone, Copy, Debug)]
struct Committed {
    entry: Logged,
    /// The term of the first node that was seen to commit the entry, which is the leader.
    in_term: u64,
    node: u64,
}

#[derive(Clone, Copy, Debug)]
struct Applied {
    entry: Logged,
    state: u64,
    node: u64,
}

/// The bootstrap entry at index 1 of every log.
const BOOTSTRAP_ENTRY: Logged = Logged { term: 1, content: 0 };

#[derive(Clone, Debug)]
pub(crate) struct Checker {
    nodes: Vec<NodeShadow>,
    leaders: BTreeMap<u64, u64>,
    votes: BTreeMap<(u64, u64), u64>,
    /// Every entry that was ever in a log, by index and term.
    entries: BTreeMap<(u64, u64), Seen>,
    /// The number of entries before the first of `committed` and `applied`. They are no longer compared.
    forgotten: u64,
    committed: Vec<Committed>,
    applied: Vec<Applied>,
    configs: BTreeMap<u64, (Membership, u64)>,
    violations: Violations,
}

impl Checker {
    pub(crate) fn new(nodes: u64) -> Self {
        Self {
            nodes: vec![NodeShadow::default(); nodes as usize],
            leaders: BTreeMap::new(),
            votes: BTreeMap::new(),
            entries: BTreeMap::new(),
            forgotten: 0,
            committed: vec![Committed {
                entry: BOOTSTRAP_ENTRY,
                in_term: BOOTSTRAP_ENTRY.term,
                node: 0,
            }],
            applied: vec![Applied {
                entry: BOOTSTRAP_ENTRY,
                state: crate::base::hash::hash(b""),
                node: 0,
            }],
            configs: BTreeMap::new(),
            violations: Violations::default(),
        }
    }

    pub(crate) fn violations(&self) -> &Violations {
        &self.violations
    }

    pub(crate) fn add_violation(&mut self, found: Found) {
        self.violations.add(found);
    }

    /// Drops the records of all but the latest applied entries.
    pub(crate) fn forget_old_entries(&mut self) {
        let known = self.committed.len().min(self.applied.len());
        let count = known.saturating_sub(CATCH_UP_ENTRIES as usize);
        self.committed.drain(..count);
        self.applied.drain(..count);
        self.forgotten += count as u64;
        while let Some(first) = self.entries.first_entry()
            && first.key().0 <= self.forgotten
        {
            first.remove();
        }
        for shadow in &mut self.nodes {
            let index = self.forgotten.min(shadow.commit);
            if let Some(entry) = shadow.at(index) {
                shadow.log.drain(..(index - shadow.start.0) as usize);
                shadow.start = (index, entry.term);
            }
        }
    }

    /// Returns an entry's offset in `committed` and `applied`, unless it is forgotten.
    fn offset_of(&self, index: u64) -> Option<usize> {
        index.checked_sub(self.forgotten + 1).map(|offset| offset as usize)
    }

    fn violate(&mut self, invariant: Invariant, nodes: &[u64], term: u64, index: u64, message: Message) {
        self.add_violation(Found::new(invariant, nodes, message).in_term(term).at_index(index));
    }

    /// Checks the effects of one event on one node.
    pub(crate) fn check(&mut self, id: u64, node: Option<&Node>, facts: &[Fact]) {
        let Some(position) = (id as usize)
            .checked_sub(1)
            .filter(|position| *position < self.nodes.len())
        else {
            return;
        };
        let is_leader = node.is_some_and(|node| node.soft_state().role == Role::Leader);
        for fact in facts {
            self.check_fact(id, position, is_leader, fact);
        }
        let Some(node) = node else {
            self.nodes[position].up = false;
            self.nodes[position].is_leader = false;
            return;
        };
        if self.nodes[position].has_unpolled {
            return;
        }
        let (hard, last) = (node.hard_state(), node.last());
        let shadow = &mut self.nodes[position];
        let before = core::mem::replace(&mut shadow.commit, hard.commit);
        let became_leader = is_leader && !(shadow.is_leader && shadow.term == hard.term);
        shadow.is_leader = is_leader;
        shadow.term = hard.term;
        let known_last = shadow.last();
        if hard.commit < before || hard.commit > last.index {
            let message = Message::new(
                "commit-moved",
                "node {} moved its commit index from {} to {}; its last index is {}",
                &[&id, &before, &hard.commit, &last.index],
            );
            self.violate(Invariant::CommitMonotone, &[id], hard.term, hard.commit, message);
        }
        if known_last != last.index {
            let message = Message::new(
                "log-length",
                "node {} has a log up to index {}, but wrote up to {}",
                &[&id, &last.index, &known_last],
            );
            self.violate(Invariant::Fence, &[id], hard.term, last.index, message);
        }
        if hard.commit > before {
            self.check_committed(id, position, hard.term, before + 1..=hard.commit);
        }
        if became_leader {
            self.check_leader(id, position, hard.term);
        }
    }

    fn check_fact(&mut self, id: u64, position: usize, is_leader: bool, fact: &Fact) {
        match fact {
            Fact::Started { start, log, vote } => {
                self.nodes[position] = NodeShadow {
                    up: true,
                    has_unpolled: false,
                    is_leader: false,
                    term: vote.term,
                    commit: vote.commit,
                    start: *start,
                    log: log.clone(),
                };
            }
            Fact::Logged { first, entries } => self.check_logged(id, position, is_leader, *first, entries),
            Fact::Restored { index, term } => {
                let shadow = &mut self.nodes[position];
                shadow.start = (*index, *term);
                shadow.log.clear();
            }
            Fact::Voted { term, vote } => self.check_vote(id, *term, *vote),
            Fact::Applied { index, entry, state } => self.check_applied(id, *index, *entry, *state),
            Fact::Loaded { index, state } => self.check_loaded(id, *index, *state),
            Fact::Configured { index, applied, config } => self.check_config(id, *index, *applied, config),
            Fact::StaleMembers { term } => {
                let message = Message::new(
                    "stale-members",
                    "node {} campaigns in term {} with two unapplied membership changes",
                    &[&id, &term],
                );
                self.violate(Invariant::ConfigurationSafety, &[id], *term, 0, message);
            }
            Fact::Unpolled(has_unpolled) => self.nodes[position].has_unpolled = *has_unpolled,
            Fact::Broken(text) => {
                let message = Message::new("node-fault", "node {}: {}", &[&id, &text]);
                self.violate(Invariant::Fence, &[id], 0, 0, message);
            }
        }
    }

    /// Checks leader append-only and log matching. The latter follows by induction if each entry has the same content
    /// and the same previous term in every log.
    fn check_logged(&mut self, id: u64, position: usize, is_leader: bool, first: u64, entries: &[Logged]) {
        let shadow = &mut self.nodes[position];
        let (last, term) = (shadow.last(), shadow.term);
        shadow.log.truncate(first.saturating_sub(shadow.start.0 + 1) as usize);
        let mut previous_term = shadow.term_at(first.saturating_sub(1)).unwrap_or(0);
        shadow.log.extend_from_slice(entries);
        if is_leader && first <= last {
            let message = Message::new(
                "leader-overwrote",
                "leader {} overwrote its log from index {} to {}",
                &[&id, &first, &last],
            );
            self.violate(Invariant::LeaderAppendOnly, &[id], term, first, message);
        }
        for (entry, index) in entries.iter().zip(first..) {
            let seen = Seen {
                entry: *entry,
                previous_term,
                node: id,
            };
            let known = *self.entries.entry((index, entry.term)).or_insert(seen);
            if known.entry != *entry || known.previous_term != previous_term {
                let (key, template) = match known.entry != *entry {
                    true => (
                        "contents-differ",
                        "node {} has an entry of term {} at {}, but node {} had different contents",
                    ),
                    false => (
                        "previous-terms-differ",
                        "node {} has an entry of term {} at {}, but node {} had a different previous term",
                    ),
                };
                let message = Message::new(key, template, &[&id, &entry.term, &index, &known.node]);
                self.violate(Invariant::LogMatching, &[id, known.node], entry.term, index, message);
            }
            previous_term = entry.term;
        }
    }

    fn check_vote(&mut self, id: u64, term: u64, vote: u64) {
        if vote == 0 {
            return;
        }
        let first = *self.votes.entry((id, term)).or_insert(vote);
        if first != vote {
            let message = Message::new(
                "two-votes",
                "node {} voted for {} and for {} in term {}",
                &[&id, &first, &vote, &term],
            );
            self.violate(Invariant::OneVote, &[id, first, vote], term, 0, message);
        }
    }

    /// Checks election safety and leader completeness.
    fn check_leader(&mut self, id: u64, position: usize, term: u64) {
        if self.leaders.get(&term) == Some(&id) {
            let message = Message::new("elected-twice", "node {} was elected twice in term {}", &[&id, &term]);
            self.violate(Invariant::ElectionSafety, &[id], term, 0, message);
        }
        let first = *self.leaders.entry(term).or_insert(id);
        if first != id {
            let message = Message::new(
                "two-leaders",
                "nodes {} and {} were both elected in term {}",
                &[&first, &id, &term],
            );
            self.violate(Invariant::ElectionSafety, &[first, id], term, 0, message);
        }
        let shadow = &self.nodes[position];
        let missing = self
            .committed
            .iter()
            .zip(self.forgotten + 1..)
            .find(|(committed, index)| {
                *index > shadow.start.0 && committed.in_term < term && shadow.at(*index) != Some(committed.entry)
            });
        if let Some((committed, index)) = missing {
            let message = Message::new(
                "missing-entry",
                "node {} leads in term {} without entry {}, which node {} committed in term {}",
                &[&id, &term, &index, &committed.node, &committed.in_term],
            );
            let nodes = [id, committed.node];
            self.violate(Invariant::LeaderCompleteness, &nodes, term, index, message);
        }
    }

    fn check_committed(&mut self, id: u64, position: usize, term: u64, indices: RangeInclusive<u64>) {
        for index in indices {
            let (Some(entry), Some(offset)) = (self.nodes[position].at(index), self.offset_of(index)) else {
                continue;
            };
            match self.committed.get(offset) {
                None if self.committed.len() == offset => self.committed.push(Committed {
                    entry,
                    in_term: term,
                    node: id,
                }),
                Some(committed) if committed.entry != entry => {
                    let (node, theirs) = (committed.node, committed.entry.term);
                    let message = Message::new(
                        "commits-differ",
                        "node {} committed an entry of term {} at {}, node {} one of term {}",
                        &[&id, &entry.term, &index, &node, &theirs],
                    );
                    self.violate(Invariant::StateMachineSafety, &[id, node], entry.term, index, message);
                }
                _ => {}
            }
        }
    }

    fn check_applied(&mut self, id: u64, index: u64, entry: Logged, state: u64) {
        let Some(offset) = self.offset_of(index) else {
            return;
        };
        let applied = Applied { entry, state, node: id };
        match self.applied.get(offset) {
            None if self.applied.len() == offset => self.applied.push(applied),
            None => {
                let message = Message::new(
                    "applied-early",
                    "node {} applied entry {} before any node applied its predecessor",
                    &[&id, &index],
                );
                self.violate(Invariant::StateMachineSafety, &[id], entry.term, index, message);
            }
            Some(first) if first.entry != entry || first.state != state => {
                let (node, theirs) = (first.node, first.entry.term);
                let message = Message::new(
                    "states-differ",
                    "node {} applied an entry of term {} at {}, node {} one of term {}, and their states differ",
                    &[&id, &entry.term, &index, &node, &theirs],
                );
                self.violate(Invariant::StateMachineSafety, &[id, node], entry.term, index, message);
            }
            Some(_) => {}
        }
    }

    fn check_loaded(&mut self, id: u64, index: u64, state: u64) {
        let Some(position) = self.offset_of(index) else {
            return;
        };
        let known = self.applied.get(position).map(|applied| (applied.state, applied.node));
        if known.is_none_or(|(known, _)| known != state) {
            let node = known.map_or(id, |(_, node)| node);
            let message = Message::new(
                "snapshot-differs",
                "node {} loaded a snapshot at {} that differs from the state after entry {}",
                &[&id, &index, &index],
            );
            self.violate(Invariant::StateMachineSafety, &[id, node], 0, index, message);
        }
    }

    /// Checks that nodes agree on each membership, and that the quorums of consecutive memberships intersect (§4.1 and
    /// §4.3 of the dissertation).
    fn check_config(&mut self, id: u64, index: u64, applied: bool, config: &Membership) {
        let before = self.configs.range(..=index).next_back();
        let Some((&at, (known, node))) = before else {
            self.configs.insert(index, (config.clone(), id));
            return;
        };
        let node = *node;
        if at == index || !applied {
            if known != config {
                let message = Message::new(
                    "members-differ",
                    "at {} node {} has the members {}, but node {} has {}",
                    &[&index, &id, &config, &node, &known],
                );
                self.violate(Invariant::ConfigurationSafety, &[id, node], 0, index, message);
            }
            return;
        }
        let disjoint = disjoint_quorums(known, config).map(|(first, second)| {
            Message::new(
                "disjoint-quorums",
                "from {} to {} at {}: the quorums {} and {} do not intersect",
                &[&known, &config, &index, &first, &second],
            )
        });
        self.configs.insert(index, (config.clone(), id));
        if let Some(message) = disjoint {
            self.violate(Invariant::ConfigurationSafety, &[id], 0, index, message);
        }
    }

    /// Writes the history that a later state could contradict, for the exhaustive search's state hash.
    pub(crate) fn describe(&self, into: &mut String) {
        use core::fmt::Write;
        for (term, node) in &self.leaders {
            let _ = write!(into, "{node}@{term} ");
        }
        for committed in &self.committed {
            let _ = write!(into, "{}:{} ", committed.entry.term, committed.entry.content);
        }
    }
}

/// Returns a quorum of each membership such that the two are disjoint, if such a pair exists.
fn disjoint_quorums(first: &Membership, second: &Membership) -> Option<(IdSet, IdSet)> {
    let voters = [first.voters(), second.voters()];
    let all: IdSet = voters.iter().flat_map(IdSet::as_slice).copied().collect();
    let all = all.as_slice();
    // Voters of the same majorities are interchangeable, so it is enough to try the lowest IDs of each such class.
    let states = [first.conf_state(), second.conf_state()];
    let class = |id: &u64| {
        states
            .each_ref()
            .map(|state| (state.voters.contains(id), state.voters_outgoing.contains(id)))
    };
    let mut subsets = vec![Vec::new()];
    for (position, id) in all.iter().enumerate() {
        let previous = all[..position].iter().rfind(|other| class(other) == class(id));
        for index in 0..subsets.len() {
            if previous.is_none_or(|previous| subsets[index].contains(previous)) {
                subsets.push([&subsets[index][..], &[*id]].concat());
            }
        }
    }
    subsets.iter().find_map(|subset| {
        let part = |inside: bool| -> IdSet { all.iter().filter(|id| subset.contains(id) == inside).copied().collect() };
        let (one, other) = (part(true), part(false));
        let quorum = |config: &Membership, ids: &IdSet| {
            config.vote_result(|id| Some(ids.contains(id))) == quorate::raft::quorum::VoteResult::Won
        };
        (quorum(first, &one) && quorum(second, &other)).then_some((one, other))
    })
}
