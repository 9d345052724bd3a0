//! Checks the rules in Figure 2 of the Raft paper, as far as a trace shows them.
//!
//! A rule counts as broken only if no order of the nodes' lines, and nothing before or after a file, could explain it.

mod elections;
mod logs;
mod survey;

use crate::event::Record;
use crate::replay::{Node, Replay};
use crate::report::{CauseKind, Gap};
use crate::trace::Trace;
use survey::Survey;

/// A place at which a rule is broken.
pub(crate) struct Breach {
    pub(crate) kind: CauseKind,
    pub(crate) events: Vec<usize>,
    /// The node's term. Unlike an event's number, it orders the events of different files reliably.
    pub(crate) term: i64,
}

/// Returns all breaches, earliest first, and what the trace lacks for a complete check.
pub(crate) fn check(trace: &Trace) -> (Vec<Breach>, Vec<Gap>) {
    let survey = Survey::new(trace);
    let mut checkers = vec![(elections::Checker::default(), logs::Checker::default()); trace.streams];
    let (mut breaches, mut replay) = (Vec::<Breach>::new(), Replay::new(trace));
    for (event, record) in trace.records.iter().enumerate() {
        let step = Step {
            trace,
            survey: &survey,
            event,
            record,
            before: replay.node(record),
        };
        let (elections, logs) = &mut checkers[record.stream];
        let found = [elections.check(&step), logs.check(&step)];
        let term = step.before.term.max(replay.step(record, event).term).unwrap_or(0);
        breaches.extend(
            found
                .into_iter()
                .flatten()
                .map(|(kind, events)| Breach { kind, events, term }),
        );
    }
    breaches.sort_by_key(|breach| breach.term);
    drop_consequences(&mut breaches, &survey);
    (breaches, survey.gaps)
}

/// An event to check.
struct Step<'a> {
    trace: &'a Trace,
    survey: &'a Survey,
    event: usize,
    record: &'a Record,
    /// The node's state before the event.
    before: &'a Node,
}

/// Most checks assume that a term has one leader, and that logs match. Otherwise they would blame correct code.
fn drop_consequences(breaches: &mut Vec<Breach>, survey: &Survey) {
    use CauseKind::{DoubleVote, ForgottenVote, LostInRestart, NoStepDown, TermWentBack, TooFewVotes, UnmatchedAppend};

    let has = |breaches: &[Breach], kind| breaches.iter().any(|breach| breach.kind == kind);
    if has(breaches, TermWentBack) {
        breaches.retain(|breach| matches!(breach.kind, TermWentBack | LostInRestart));
    }
    let unelected = breaches
        .iter()
        .find(|breach| breach.kind == NoStepDown)
        .map(|breach| breach.term);
    let first_doubtful_term = survey.first_shared_term.into_iter().chain(unelected).min();
    let is_independent = |kind| {
        matches!(
            kind,
            DoubleVote | ForgottenVote | NoStepDown | TermWentBack | TooFewVotes
        )
    };
    breaches.retain(|breach| is_independent(breach.kind) || first_doubtful_term.is_none_or(|term| breach.term < term));
    if has(breaches, UnmatchedAppend) {
        breaches.retain(|breach| !matches!(breach.kind, CauseKind::StaleCommit | CauseKind::Truncation));
    }
}
