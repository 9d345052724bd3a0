//! Turns the core's traces into events that explain a node's decisions.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;

use quorate::raft::{MessageKind, Trace};

use crate::base::event::{Details, What, details};
use crate::scene::effects::Effects;

/// Records an event for a trace, if it is of a kind that helps to understand a run.
pub(super) fn explain(node: u64, trace: &Trace, effects: &mut Effects) {
    let channel = match trace {
        Trace::VoteCast { kind, .. } if *kind == MessageKind::PreVote => "would vote",
        Trace::VoteCast { .. } => "votes",
        Trace::VoteRefused { .. } => "refuses",
        Trace::VoteIgnoredInLease { .. } => "ignores",
        Trace::AppendRejected { .. } => "rejects",
        Trace::ConflictFound { .. } => "drops",
        Trace::QuorumLost => "steps down",
        Trace::DiskOverdue => "gives way",
        Trace::ConfChangeIgnored { .. } => "refuses members",
        _ => return,
    };
    effects.record(|| What::Told {
        node,
        channel,
        text: text(trace),
        details: details_of(trace),
    });
}

fn text(trace: &Trace) -> String {
    match trace {
        Trace::VoteCast { to, term, .. } => format!("{to} in term {term}"),
        Trace::VoteRefused { to, reason, .. } => format!("{to}: {}", reason.code()),
        Trace::VoteIgnoredInLease { from, .. } => format!("{from}: leader_heard"),
        Trace::AppendRejected { from, ours, theirs } if ours.term == 0 => {
            format!("{from}: term {} at {}, has nothing", theirs.term, theirs.index)
        }
        Trace::AppendRejected { from, ours, theirs } => {
            format!(
                "{from}: term {} at {}, has term {}",
                theirs.term, theirs.index, ours.term
            )
        }
        Trace::ConflictFound {
            index,
            existing_term,
            term,
        } => format!("{index}: term {existing_term}, not {term}"),
        _ => String::new(),
    }
}

fn details_of(trace: &Trace) -> Box<Details> {
    match *trace {
        Trace::VoteCast { to, term, .. } => details!(peer: to, term: term),
        Trace::VoteRefused { to, reason, .. } => details!(peer: to, reason: String::from(reason.code())),
        Trace::VoteIgnoredInLease { from, .. } => details!(peer: from),
        Trace::AppendRejected { from, ours, theirs } => {
            let own_term = (ours.term != 0).then_some(ours.term);
            details!(peer: from, index: theirs.index, term: theirs.term, own_term: own_term)
        }
        Trace::ConflictFound {
            index,
            existing_term,
            term,
        } => details!(index: index, term: term, own_term: existing_term),
        _ => Box::default(),
    }
}
