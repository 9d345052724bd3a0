//! The rules for storing, committing and applying entries.

use super::Step;
use crate::cause::Suspect;
use crate::event::Change;
use crate::report::CauseKind;
use crate::steps::following;

/// Checks one stream.
#[derive(Clone, Default)]
pub(super) struct Checker {
    previous: Option<Change>,
    last_commit: usize,
    has_restarted: bool,
}

impl Checker {
    pub(super) fn check(&mut self, step: &Step<'_>) -> Option<Suspect> {
        let found = match step.record.change {
            Change::Append { index, term, .. } => check_append(step, index, term),
            Change::Truncate { index } => self.check_truncate(step, index),
            Change::Commit { index } => self.check_commit(step, index),
            Change::Apply { index, .. } => self.check_apply(step, index),
            Change::Restart { last_index, .. } => self.check_restart(step, last_index),
            _ => None,
        };
        self.previous = Some(step.record.change);
        found
    }

    /// An entry cannot conflict with the leader's log if it is of the leader's term, or comes back at once.
    fn check_truncate(&self, step: &Step<'_>, index: i64) -> Option<Suspect> {
        let Step { before, event, .. } = *step;
        let removed = before
            .log
            .get(index)
            .filter(|_| before.elected.is_none() && before.log.reaches(index))?;
        let new_term = match following(&step.trace.records, event).next() {
            Some(Change::Append { index: next, term, .. }) if next == index => Some(term),
            _ => None,
        };
        let comes_back = new_term == Some(removed.term);
        let kind = match self.previous {
            _ if new_term.is_some_and(|term| term < removed.term) => CauseKind::StaleAppend,
            Some(Change::Snapshot { .. }) => CauseKind::SnapshotTruncation,
            _ => CauseKind::Truncation,
        };
        (comes_back || Some(removed.term) == before.term).then(|| (kind, vec![removed.event, event]))
    }

    fn check_commit(&mut self, step: &Step<'_>, index: i64) -> Option<Suspect> {
        let Step {
            before, event, survey, ..
        } = *step;
        let earlier = std::mem::replace(&mut self.last_commit, event);
        if Some(index) <= before.commit_index {
            return (Some(index) < before.commit_index).then(|| (CauseKind::CommitWentBack, vec![earlier, event]));
        }
        let Some(entry) = before.log.get(index).filter(|entry| entry.term > 0) else {
            let (term, last) = before.log.last()?;
            let installs = matches!(
                following(&step.trace.records, event).next(),
                None | Some(Change::Snapshot { .. })
            );
            return (term > 0 && index > last && !installs)
                .then_some((CauseKind::CommitBeyondLog, vec![before.log.get(last)?.event, event]));
        };
        // After a restart, the first commit index may come from the disk.
        let is_from_leader = before.commit_index.is_some() || !self.has_restarted;
        let kind = match before.elected {
            None if is_from_leader && survey.stale_commits.contains(&event) => CauseKind::StaleCommit,
            None => return None,
            Some(_) if Some(entry.term) < before.term && !counts_up(step, index) => CauseKind::OldTermCommit,
            Some(_) if Some(entry.term) == before.term && survey.lacks_replicas(index, entry.term) => {
                CauseKind::MinorityCommit
            }
            Some(_) => return None,
        };
        Some((kind, vec![entry.event, event]))
    }

    /// A program may print `commit` after the applies that it allows.
    fn check_apply(&self, step: &Step<'_>, index: i64) -> Option<Suspect> {
        let committed = step.before.commit_index?.max(step.before.snapshot_index.unwrap_or(-1));
        let next = following(&step.trace.records, step.event).next()?;
        let is_unfinished = matches!(
            next,
            Change::Apply { .. } | Change::Commit { .. } | Change::Crash | Change::Restart { .. }
        );
        (index > committed && !is_unfinished).then(|| (CauseKind::UncommittedApply, vec![self.last_commit, step.event]))
    }

    /// A crash may lose the latest entries, but none that the node has applied.
    fn check_restart(&mut self, step: &Step<'_>, last_index: Option<i64>) -> Option<Suspect> {
        self.has_restarted = true;
        let lost = last_index?.max(step.before.snapshot_index.unwrap_or(-1)) + 1;
        let entry = step
            .before
            .log
            .get(lost)
            .filter(|_| Some(lost) <= step.before.last_applied)?;
        Some((CauseKind::LostInRestart, vec![entry.event, step.event]))
    }
}

fn check_append(step: &Step<'_>, index: i64, term: i64) -> Option<Suspect> {
    let log = step.before.elected.is_none().then_some(&step.before.log)?;
    if log.contains(index, term) == Some(true) && log.reaches(index + 1) {
        return Some((CauseKind::Truncation, vec![log.get(index + 1)?.event, step.event]));
    }
    if let Some(old) = log
        .get(index)
        .filter(|old| Some(old.term) == step.before.term && term < old.term && log.reaches(index))
    {
        return Some((CauseKind::StaleAppend, vec![old.event, step.event]));
    }
    let (ours, leaders) = (log.get(index - 1)?, *step.survey.previous_terms.get(&(index, term))?);
    (ours.term != leaders && ours.term > 0).then(|| (CauseKind::UnmatchedAppend, vec![ours.event, step.event]))
}

/// Returns whether a commit is one of several in a step, from a program that prints each index.
fn counts_up(step: &Step<'_>, index: i64) -> bool {
    let next = following(&step.trace.records, step.event).find(|change| !matches!(change, Change::Apply { .. }));
    step.before.commit_index.is_none_or(|before| before + 1 == index)
        && matches!(next, Some(Change::Commit { index: next }) if next == index + 1)
}
