//! Looks for the classic mistakes that lead to a violation. A cause is a hint, and never changes the verdict.

use std::collections::HashMap;

use crate::check::Finding;
use crate::completeness::Commit;
use crate::event::{Change, Role, Symbol};
use crate::replay::{Node, Replay};
use crate::report::{CauseKind, ViolationKind};
use crate::rules::Breach;
use crate::steps::{following, vote_precedes_term};
use crate::trace::Trace;

/// A kind of mistake, and the numbers of the events that show it.
pub(crate) type Suspect = (CauseKind, Vec<usize>);

/// Returns a violation's likely cause. `commit` is the one that a leader lacks, if any.
///
/// A mistake about the violation's own entry or term comes first, if the stricter checks of the rules find that kind too.
pub(crate) fn find(trace: &Trace, finding: &Finding, commit: Option<Commit>, breaches: &[Breach]) -> Option<Suspect> {
    let first_breach = |accepts: &dyn Fn(CauseKind) -> bool| {
        let breach = breaches
            .iter()
            .find(|breach| accepts(breach.kind) && can_lead_to(breach.kind, finding.kind))?;
        let nearest = breaches
            .iter()
            .filter(|other| other.kind == breach.kind)
            .max_by_key(|other| nearness(other, finding))?;
        Some((nearest.kind, nearest.events.clone()))
    };
    let suspects = match (finding.kind, commit) {
        (ViolationKind::TwoLeaders, _) => [of_two_leaders(trace, finding), of_too_few_votes(trace, finding), None],
        (ViolationKind::MissingEntry, Some(commit)) => [
            of_stale_commit(trace, finding),
            of_missing_entry(trace, finding, commit),
            of_too_few_votes(trace, finding),
        ],
        _ => [of_stale_commit(trace, finding), None, None],
    };
    let is_confirmed = |(kind, _): &&Suspect| breaches.iter().any(|breach| breach.kind == *kind);
    of_any(trace, finding)
        // These two look like other mistakes afterwards.
        .or_else(|| first_breach(&|kind| matches!(kind, CauseKind::UnmatchedAppend | CauseKind::NoStepDown)))
        .or_else(|| suspects.iter().flatten().find(is_confirmed).cloned())
        .or_else(|| first_breach(&|_| true))
        .or_else(|| suspects.into_iter().flatten().next())
}

/// Ranks a breach: it is part of the violation, or in its term, or else the latest before it.
fn nearness(breach: &Breach, finding: &Finding) -> (bool, bool, Option<usize>) {
    let event = breach.events.last().copied();
    (
        event.is_some_and(|event| finding.events.contains(&event)),
        Some(breach.term) == finding.term,
        event.filter(|event| *event <= finding.at()),
    )
}

fn can_lead_to(cause: CauseKind, violation: ViolationKind) -> bool {
    use CauseKind as Kind;

    let elects_twice = matches!(cause, Kind::DoubleVote | Kind::NoStepDown | Kind::TooFewVotes);
    match violation {
        ViolationKind::TwoLeaders => elects_twice,
        ViolationKind::LogsDiffer => elects_twice || cause == Kind::UnmatchedAppend,
        // Removals and old terms' commits are often harmless, so they count only for the violation's own entry.
        ViolationKind::MissingEntry | ViolationKind::EntriesDiffer => {
            elects_twice
                || matches!(
                    cause,
                    Kind::UnmatchedAppend
                        | Kind::StaleAppend
                        | Kind::OutdatedVote
                        | Kind::MinorityCommit
                        | Kind::UncommittedApply
                )
        }
        _ => false,
    }
}

/// Finds a node whose term fell before the violation was complete. A test suite that prints all its runs into one file
/// looks like this, and then any other hint would mislead.
fn of_any(trace: &Trace, finding: &Finding) -> Option<Suspect> {
    // By stream: its term, the event that printed it, and whether a restart has followed.
    let mut latest: Vec<Option<(i64, usize, bool)>> = vec![None; trace.streams];
    let last = *finding.events.iter().max()?;
    for (event, record) in trace.records.iter().enumerate().take(last + 1) {
        let latest = &mut latest[record.stream];
        match (record.change, *latest) {
            // A crash may lose a term that the node has not acted on yet.
            (Change::State { term, .. }, Some((before, earlier, has_restarted)))
                if term < before && (term <= 0 || !has_restarted) =>
            {
                return Some((CauseKind::TermWentBack, vec![earlier, event]));
            }
            (Change::State { term, .. }, _) => *latest = Some((term, event, false)),
            (Change::Restart { .. }, Some((term, earlier, _))) => *latest = Some((term, earlier, true)),
            _ => {}
        }
    }
    None
}

/// Finds a node that voted for both leaders of a term.
fn of_two_leaders(trace: &Trace, finding: &Finding) -> Option<Suspect> {
    let is_leader = |node| finding.events.iter().any(|&event| trace.records[event].node == node);
    let (mut votes, mut previous_votes) = (HashMap::new(), vec![None; trace.streams]);
    trace.records.iter().enumerate().find_map(|(event, record)| {
        let Change::State { term, role, voted_for, .. } = record.change else {
            return None;
        };
        // A program that prints each field's change shows a vote with the term before it, or after it.
        let is_left_over = std::mem::replace(&mut previous_votes[record.stream], voted_for) == voted_for && voted_for.is_some()
            && matches!(following(&trace.records, event).next(), Some(Change::State { term: next, .. }) if next == term);
        if is_left_over || vote_precedes_term(&trace.records, event) && role != Role::Leader {
            return None;
        }
        let own_vote = (role == Role::Candidate).then_some(record.node);
        let vote = voted_for
            .or(own_vote)
            .filter(|&vote| Some(term) == finding.term && is_leader(vote))?;
        let (first_vote, first_event) = *votes.entry(record.node).or_insert((vote, event));
        (first_vote != vote).then(|| (CauseKind::DoubleVote, vec![first_event, event]))
    })
}

/// Finds the reason why a leader lacks a committed entry.
fn of_missing_entry(trace: &Trace, finding: &Finding, commit: Commit) -> Option<Suspect> {
    if commit.by_leader && commit.entry_term < commit.term {
        return Some((CauseKind::OldTermCommit, vec![commit.event]));
    }
    let removals = removals(trace, commit, *finding.events.iter().max()?);
    let leader = trace.records[*finding.events.last()?].stream;
    let first = removals.values().min_by_key(|removal| removal.event);
    let (kind, event) = removals.get(&leader).or(first)?.cause?;
    Some((kind, vec![event]))
}

#[derive(Clone, Copy)]
struct Removal {
    event: usize,
    /// The mistake and the event that shows it, unless several mistakes look like this.
    cause: Option<(CauseKind, usize)>,
    /// The index and term of the first entry that was removed.
    index: i64,
    term: Option<i64>,
}

/// Returns, by stream, the events up to `last` that removed the committed entry for good and without a conflict.
fn removals(trace: &Trace, commit: Commit, last: usize) -> HashMap<usize, Removal> {
    let (mut removals, mut replay) = (HashMap::new(), Replay::new(trace));
    // By stream: the latest event that changed its log.
    let mut previous: Vec<Option<(Change, usize)>> = vec![None; trace.streams];
    for (event, record) in trace.records.iter().enumerate().take(last + 1) {
        let Node { log, elected, .. } = replay.node(record);
        if let Change::Append { index, .. }
        | Change::Truncate { index }
        | Change::Restart {
            last_index: Some(index),
            ..
        } = record.change
        {
            let index = index + i64::from(matches!(record.change, Change::Restart { .. }));
            if index <= commit.index && log.contains(commit.index, commit.entry_term) == Some(true) {
                let term = log.get(index).map(|entry| entry.term);
                let cause = match (record.change, previous[record.stream]) {
                    (Change::Restart { .. }, _) => Some((CauseKind::LostInRestart, event)),
                    // This restart did not say where the log ends. Only a leader is sure to append at the end.
                    (_, Some((Change::Restart { last_index: None, .. }, restart))) => {
                        elected.map(|_| (CauseKind::LostInRestart, restart))
                    }
                    (Change::Truncate { .. }, Some((Change::Snapshot { index: end, .. }, _))) if index <= end + 1 => {
                        Some((CauseKind::SnapshotTruncation, event))
                    }
                    (Change::Truncate { .. }, _) if matches!(following(&trace.records, event).next(), Some(Change::Append { term: new, .. }) if Some(new) != term) => {
                        None
                    }
                    _ => elected.is_none().then_some((CauseKind::Truncation, event)),
                };
                removals.insert(
                    record.stream,
                    Removal {
                        event,
                        cause,
                        index,
                        term,
                    },
                );
            }
        }
        if let Change::Append { .. } | Change::Truncate { .. } | Change::Snapshot { .. } | Change::Restart { .. } =
            record.change
        {
            previous[record.stream] = Some((record.change, event));
        }
        let node = replay.step(record, event);
        if let (Change::Append { index, term, .. }, Some(removal)) = (record.change, removals.get(&record.stream)) {
            let is_conflict = node.elected.is_none() && index == removal.index && Some(term) != removal.term;
            if is_conflict || (index, term) == (commit.index, commit.entry_term) {
                removals.remove(&record.stream);
            }
        }
    }
    removals
}

/// Finds a follower that committed the violation's index while its entry there was not its leader's.
fn of_stale_commit(trace: &Trace, finding: &Finding) -> Option<Suspect> {
    let index = finding.index?;
    // By term: the term of its leader's entry at `index`.
    let mut leaders_entries = HashMap::new();
    // The event, the follower's term, and its entry's term.
    let mut commits = Vec::new();
    let mut replay = Replay::new(trace);
    for (event, record) in trace.records.iter().enumerate() {
        let was_committed = replay.node(record).commit_index >= Some(index);
        let node = replay.step(record, event);
        let (Some(term), Some(entry)) = (node.term, node.log.get(index)) else {
            continue;
        };
        if node.elected.is_some() {
            leaders_entries.insert(term, entry.term);
        } else if !was_committed && node.commit_index >= Some(index) && finding.events.contains(&event) {
            commits.push((event, term, entry.term));
        }
    }
    let is_stale = |term, entry_term| leaders_entries.get(&term).is_some_and(|own| *own != entry_term);
    let (event, ..) = commits.into_iter().find(|&(_, term, entry)| is_stale(term, entry))?;
    Some((CauseKind::StaleCommit, vec![event]))
}

/// Finds a leader among the violation's events that too many nodes are known not to have voted for.
fn of_too_few_votes(trace: &Trace, finding: &Finding) -> Option<Suspect> {
    // A node that prints nothing still counts if messages name it.
    let mut is_member = vec![false; trace.strings.len()];
    let mut has_votes = false;
    for record in &trace.records {
        is_member[record.node] = true;
        match record.change {
            Change::State { voted_for, .. } => has_votes |= voted_for.is_some_and(|vote| vote != record.node),
            Change::Send(message) => is_member[message.to] = true,
            Change::Receive(message) => is_member[message.from] = true,
            _ => {}
        }
    }
    let members = is_member.iter().filter(|is_member| **is_member).count();
    let lacks_majority = |&elected: &usize| non_voters(trace, elected) * 2 >= members;
    let elected = finding.events.iter().copied().find(lacks_majority)?;
    has_votes.then(|| (CauseKind::TooFewVotes, vec![elected]))
}

/// What a stream shows of its node's part in one election.
#[derive(Clone, Copy, Default)]
struct Voter {
    node: Symbol,
    /// Whether its lines start before the election's term.
    starts_before: bool,
    /// Whether its lines go on until its vote could no longer have counted.
    ends_after: bool,
    has_voted: bool,
}

/// Returns the number of nodes that are known not to have voted in an election, or 0 if the event is none.
fn non_voters(trace: &Trace, elected: usize) -> usize {
    let leader = &trace.records[elected];
    let Change::State {
        term: won,
        role: Role::Leader,
        ..
    } = leader.change
    else {
        return 0;
    };
    let mut voters = vec![Voter::default(); trace.streams];
    for (event, record) in trace.records.iter().enumerate() {
        let is_same_file = record.file == leader.file;
        if let Change::State { term, voted_for, .. } = record.change
            && !(is_same_file && event > elected)
        {
            let voter = &mut voters[record.stream];
            voter.node = record.node;
            voter.starts_before |= term < won;
            voter.ends_after |= is_same_file || term > won || (term == won && voted_for.is_some());
            voter.has_voted |= record.node == leader.node || (term == won && voted_for == Some(leader.node));
        }
    }
    voters.retain(|voter| voter.starts_before && voter.ends_after && !voter.has_voted);
    let is_counted = |node: &&Symbol| voters.iter().any(|voter| voter.node == **node);
    trace.nodes.iter().filter(is_counted).count()
}
