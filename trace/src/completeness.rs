//! Checks Leader Completeness: an entry that is committed in a term is in the log of every leader of a higher term.
//!
//! The property is about terms, not about time, so a commit also binds the leaders that come earlier in the trace. By
//! Log Matching, a leader that has the last committed entry has all of them, unless committed entries contradict each
//! other, which violates State Machine Safety. The last two are checked, since no log holds two entries at one index.

use crate::check::{Finding, Outcome};
use crate::event::Change;
use crate::replay::Replay;
use crate::report::ViolationKind;
use crate::trace::Trace;

/// An event that shows an entry to be committed.
#[derive(Clone, Copy)]
pub(crate) struct Commit {
    pub(crate) event: usize,
    pub(crate) index: i64,
    pub(crate) entry_term: i64,
    /// The node's term. The entry was committed in this term or an earlier one.
    pub(crate) term: i64,
    pub(crate) by_leader: bool,
}

/// Returns the outcome, and the commit that its violation is about.
pub(crate) fn check(trace: &Trace) -> (Outcome, Option<Commit>) {
    let commits = commits(trace);
    let (checks, mut found) = check_prefix(trace, &commits, trace.records.len());
    // Bisects for the shortest prefix with a violation.
    let (mut clean, mut violated) = (0, trace.records.len());
    while found.is_some() && clean + 1 < violated {
        let middle = clean.midpoint(violated);
        match check_prefix(trace, &commits, middle).1 {
            None => clean = middle,
            earlier => (violated, found) = (middle, earlier),
        }
    }
    let (first, commit) = found.unzip();
    (Outcome { checks, first }, commit)
}

/// Returns the commits whose entry and term are known, sorted so that the order of different nodes' events has no effect.
fn commits(trace: &Trace) -> Vec<Commit> {
    let (mut commits, mut replay) = (Vec::new(), Replay::new(trace));
    for (event, record) in trace.records.iter().enumerate() {
        let node = replay.step(record, event);
        if let Some(index) = record.change.committed_index()
            && let (Some(term), Some(entry)) = (node.term, node.log.get(index))
            // An entry of term 0 is a placeholder at the start of the log.
            && entry.term > 0
        {
            commits.push(Commit {
                event,
                index,
                entry_term: entry.term,
                term: term.max(entry.term),
                by_leader: node.elected.is_some() && matches!(record.change, Change::Commit { .. }),
            });
        }
    }
    commits.sort_by_key(|commit| (commit.term, commit.index, commit.entry_term));
    commits
}

/// Checks the first `len` events. Returns the number of checks and a violation.
fn check_prefix(trace: &Trace, commits: &[Commit], len: usize) -> (usize, Option<(Finding, Commit)>) {
    // Sorted by both term and index.
    let mut highest: Vec<Commit> = Vec::new();
    for commit in commits.iter().filter(|commit| commit.event < len) {
        if highest.last().is_none_or(|last| {
            commit.index > last.index || (commit.index == last.index && commit.entry_term != last.entry_term)
        }) {
            highest.push(*commit);
        }
    }
    let (mut checks, mut replay) = (0, Replay::new(trace));
    for (event, record) in trace.records.iter().enumerate().take(len) {
        let node = replay.step(record, event);
        // In a partial trace, a leader's log may be unknown until it appends.
        if let (Some(elected), Some(term)) = (node.elected, node.term)
            && (elected == event || matches!(record.change, Change::Append { .. }))
        {
            let earlier = &highest[..highest.partition_point(|commit| commit.term < term)];
            let is_present = |commit: &Commit| node.log.contains(commit.index, commit.entry_term);
            let mut last_two = earlier.iter().rev().take(2);
            checks += usize::from(earlier.last().and_then(is_present).is_some());
            if let Some(&commit) = last_two.find(|commit| is_present(commit) == Some(false)) {
                let mut events = vec![commit.event, elected, event];
                events.dedup();
                let finding = Finding {
                    term: Some(term),
                    index: Some(commit.index),
                    entry_term: Some(commit.entry_term),
                    ..Finding::new(ViolationKind::MissingEntry, events)
                };
                return (checks, Some((finding, commit)));
            }
        }
    }
    (checks, None)
}
