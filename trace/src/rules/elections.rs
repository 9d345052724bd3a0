//! The rules for terms, votes and elections.

use super::Step;
use crate::cause::Suspect;
use crate::event::{Change, Role, Symbol};
use crate::report::CauseKind;
use crate::steps;

/// Checks one stream.
#[derive(Clone, Default)]
pub(super) struct Checker {
    current: Promise,
    /// The part of it that the node has acted on, and so must have saved. A crash may lose the rest.
    saved: Promise,
    prints_candidacy: bool,
}

/// A term and the vote in it, each with the event that shows it.
#[derive(Clone, Copy, Default)]
struct Promise {
    term: Option<(i64, usize)>,
    vote: Option<(Symbol, usize)>,
}

impl Checker {
    pub(super) fn check(&mut self, step: &Step<'_>) -> Option<Suspect> {
        let Step { before, .. } = step;
        match step.record.change {
            Change::State {
                term,
                role,
                voted_for,
                shows_vote,
            } => {
                self.prints_candidacy |= role == Role::Candidate;
                return self
                    .check_term(step, term)
                    .or_else(|| shows_vote.then(|| self.check_vote(step, term, step.survey.vote(voted_for)))?)
                    .or_else(|| (role == Role::Leader).then(|| self.check_leader(step, term))?);
            }
            Change::Send(message) if self.current.vote.is_some_and(|(vote, _)| vote == message.to) => {
                self.saved = self.current;
            }
            Change::Apply { index, .. } => {
                // Writes are in order, and an entry is written before it is applied.
                if let Some(entry) = before.log.get(index).filter(|entry| Some(entry.term) == before.term)
                    && self.current.vote.is_none_or(|(_, event)| event < entry.event)
                {
                    self.saved = self.current;
                }
            }
            Change::Restart { .. } => self.current = self.saved,
            _ => {}
        }
        None
    }

    fn check_term(&mut self, step: &Step<'_>, term: i64) -> Option<Suspect> {
        let before = self.current.term;
        if before.is_none_or(|(old, _)| old != term) {
            self.current = Promise {
                term: Some((term, step.event)),
                vote: None,
            };
        }
        let (_, earlier) = before.filter(|(old, _)| *old > term)?;
        Some((CauseKind::TermWentBack, vec![earlier, step.event]))
    }

    fn check_vote(&mut self, step: &Step<'_>, term: i64, vote: Option<Symbol>) -> Option<Suspect> {
        let Step { before, event, .. } = *step;
        let is_running = before.term.is_some();
        // The vote may be left from the last term, or be meant for the next.
        if is_running
            && (vote == step.survey.vote(before.voted_for) && vote.is_some()
                || before.term == Some(term) && steps::vote_precedes_term(&step.trace.records, event))
        {
            return None;
        }
        match (self.current.vote, vote) {
            (Some((_, earlier)), None) => Some((CauseKind::ForgottenVote, vec![earlier, event])),
            (Some((first, earlier)), Some(vote)) => {
                (first != vote).then(|| (CauseKind::DoubleVote, vec![earlier, event]))
            }
            (None, Some(vote)) if is_running => {
                self.current.vote = Some((vote, event));
                let theirs = *step.survey.candidates.get(&(vote, term))?;
                let ours @ (_, last) = before.log.last()?;
                (theirs? < ours).then_some((CauseKind::OutdatedVote, vec![before.log.get(last)?.event, event]))
            }
            (None, _) => None,
        }
    }

    fn check_leader(&self, step: &Step<'_>, term: i64) -> Option<Suspect> {
        match step.before.elected {
            Some(_) if step.before.term == Some(term) => None,
            Some(elected) if self.prints_candidacy => Some((CauseKind::NoStepDown, vec![elected, step.event])),
            _ => step
                .survey
                .lacks_votes(step.record.node, term)
                .then(|| (CauseKind::TooFewVotes, vec![step.event])),
        }
    }
}
