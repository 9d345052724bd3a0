//! Collects the facts about other nodes that the rules need, before any rule is checked.

use std::collections::{HashMap, HashSet};

use crate::event::{Change, Record, Role, Symbol};
use crate::replay::{Node, Replay};
use crate::report::Gap;
use crate::trace::Trace;

#[derive(Default)]
pub(super) struct Survey {
    pub(super) gaps: Vec<Gap>,
    /// The first term that has two leaders.
    pub(super) first_shared_term: Option<i64>,
    /// By candidate and term: the end of its log, if that is known.
    pub(super) candidates: HashMap<(Symbol, i64), Option<(i64, i64)>>,
    /// By index and term: the term of the entry before it, in the log of the leader that created it.
    pub(super) previous_terms: HashMap<(i64, i64), i64>,
    /// The `commit` events of followers whose leader lacks that entry.
    pub(super) stale_commits: HashSet<usize>,
    /// The symbol `0`, unless it names a node. Many programs print it for no vote.
    no_vote: Option<Symbol>,
    leaders: HashMap<i64, Symbol>,
    /// By stream.
    witnesses: Vec<Witness>,
}

/// What one stream shows of its node's part in elections and commits.
#[derive(Clone, Default)]
struct Witness {
    /// The first term and the highest.
    terms: Option<(i64, i64)>,
    /// Pairs of term and candidate.
    votes: HashSet<(i64, Symbol)>,
    /// By term: the highest index of an entry of that term that it may have stored.
    stored: HashMap<i64, i64>,
}

impl Survey {
    pub(super) fn new(trace: &Trace) -> Self {
        let mut survey = Self {
            no_vote: trace
                .strings
                .iter()
                .position(|name| name == "0")
                .filter(|zero| !trace.nodes.contains(zero)),
            witnesses: vec![Witness::default(); trace.streams],
            stale_commits: stale_commits(trace),
            ..Self::default()
        };
        let mut replay = Replay::new(trace);
        for (event, record) in trace.records.iter().enumerate() {
            survey.add(record, replay.step(record, event));
        }
        survey.gaps = survey.find_gaps(trace);
        survey
    }

    fn add(&mut self, record: &Record, node: &Node) {
        let vote = self.vote(node.voted_for);
        let witness = &mut self.witnesses[record.stream];
        match record.change {
            Change::State { term, role, .. } => {
                witness.terms = Some(
                    witness
                        .terms
                        .map_or((term, term), |(first, last)| (first, last.max(term))),
                );
                let own_vote = (role == Role::Leader).then_some(record.node);
                witness
                    .votes
                    .extend(vote.into_iter().chain(own_vote).map(|vote| (term, vote)));
                if role == Role::Candidate {
                    let last = self.candidates.entry((record.node, term)).or_insert(node.log.last());
                    *last = last.zip(node.log.last()).map(|(earlier, later)| earlier.max(later));
                }
                if role == Role::Leader && *self.leaders.entry(term).or_insert(record.node) != record.node {
                    self.first_shared_term = Some(self.first_shared_term.map_or(term, |first| first.min(term)));
                }
            }
            Change::Append { index, term, .. } | Change::Snapshot { index, term, .. } => {
                witness.store(index, term);
                if node.elected.is_some()
                    && let Some(previous) = node.log.get(index - 1)
                {
                    self.previous_terms.insert((index, term), previous.term);
                }
            }
            // It may have written an entry, and crashed before it printed that.
            Change::Restart { last_index, last_term } => {
                let term = last_term.or(witness.terms.map(|(_, last)| last));
                witness.store(last_index.unwrap_or(i64::MAX), term.unwrap_or(0));
            }
            _ => {}
        }
    }

    fn find_gaps(&self, trace: &Trace) -> Vec<Gap> {
        let any = |test: &dyn Fn(&Record) -> bool| trace.records.iter().any(test);
        let nodes: HashSet<Symbol> = trace.nodes.iter().copied().collect();
        let vote = |record: &Record| match record.change {
            Change::State { voted_for, .. } => self.vote(voted_for).filter(|vote| *vote != record.node),
            _ => None,
        };
        // The types of message that go to nodes. Others may go to clients.
        let peer_messages: HashSet<Symbol> = trace
            .records
            .iter()
            .filter_map(|record| match record.change {
                Change::Send(message) if nodes.contains(&message.to) => Some(message.name),
                _ => None,
            })
            .collect();
        let first_leader = self.leaders.keys().min();
        let shows_absent_node = |record: &Record| match record.change {
            Change::Append { term, .. } => {
                first_leader.is_some_and(|first| term > *first) && !self.leaders.contains_key(&term)
            }
            Change::Send(message) => !nodes.contains(&message.to) && peer_messages.contains(&message.name),
            _ => vote(record).is_some_and(|vote| !nodes.contains(&vote)),
        };
        let is_stored_by_follower = |record: &Record| matches!(record.change, Change::Append { term, .. } if self.leaders.get(&term) != Some(&record.node));
        let starts_late = |witness: &Witness| witness.terms.is_none_or(|(first, _)| first > 1);
        let gaps = [
            (Gap::NoLeader, self.leaders.is_empty()),
            (Gap::NoVotes, !any(&|record| vote(record).is_some())),
            (Gap::NoEntries, !any(&is_stored_by_follower)),
            (
                Gap::NoCommits,
                !any(&|record| matches!(record.change, Change::Commit { .. })),
            ),
            (Gap::MissingNodes, nodes.len() < 3 || any(&shows_absent_node)),
            (Gap::SplitNode, trace.streams > nodes.len()),
            (Gap::LateStart, self.witnesses.iter().any(starts_late)),
        ];
        gaps.into_iter()
            .filter_map(|(gap, is_there)| is_there.then_some(gap))
            .collect()
    }

    /// Returns the candidate that a value of `votedFor` names.
    pub(super) fn vote(&self, voted_for: Option<Symbol>) -> Option<Symbol> {
        voted_for.filter(|_| voted_for != self.no_vote)
    }

    /// Returns whether too many nodes are known not to have voted for a leader.
    pub(super) fn lacks_votes(&self, leader: Symbol, term: i64) -> bool {
        self.lacks_majority(Gap::NoVotes, term, |witness| witness.votes.contains(&(term, leader)))
    }

    /// Returns whether too many nodes are known not to have stored an entry in its term.
    pub(super) fn lacks_replicas(&self, index: i64, term: i64) -> bool {
        self.lacks_majority(Gap::NoEntries, term, |witness| {
            witness.stored.get(&term) >= Some(&index)
        })
    }

    /// Only a node whose lines span the whole term is known not to have taken part.
    fn lacks_majority(&self, blind_spot: Gap, term: i64, took_part: impl Fn(&Witness) -> bool) -> bool {
        let stayed_out = |witness: &&Witness| {
            witness.terms.is_some_and(|(first, last)| first < term && term < last) && !took_part(witness)
        };
        ![blind_spot, Gap::MissingNodes, Gap::SplitNode]
            .iter()
            .any(|gap| self.gaps.contains(gap))
            && 2 * self.witnesses.iter().filter(stayed_out).count() >= self.witnesses.len()
    }
}

impl Witness {
    fn store(&mut self, index: i64, term: i64) {
        let highest = self.stored.entry(term).or_insert(index);
        *highest = index.max(*highest);
    }
}

/// Compares the earlier terms' entries that followers commit with the log that their leader was elected with.
fn stale_commits(trace: &Trace) -> HashSet<usize> {
    // By the follower's term: the event, and the entry's index and term.
    let mut commits: HashMap<i64, Vec<(usize, i64, i64)>> = HashMap::new();
    let mut replay = Replay::new(trace);
    for (event, record) in trace.records.iter().enumerate() {
        let node = replay.step(record, event);
        if let (Change::Commit { index }, Some(term)) = (record.change, node.term)
            && let Some(entry) = node.log.get(index).filter(|entry| (1..term).contains(&entry.term))
        {
            commits.entry(term).or_default().push((event, index, entry.term));
        }
    }
    let (mut stale, mut replay) = (HashSet::new(), Replay::new(trace));
    for (event, record) in trace.records.iter().enumerate() {
        let node = replay.step(record, event);
        if node.elected == Some(event)
            && let Some(commits) = node.term.and_then(|term| commits.remove(&term))
        {
            let missing = commits
                .into_iter()
                .filter(|&(_, index, term)| node.log.contains(index, term) == Some(false));
            stale.extend(missing.map(|(commit, ..)| commit));
        }
    }
    stale
}
