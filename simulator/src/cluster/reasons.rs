//! Turns a cluster node's traces into events that explain its decisions.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};

use quorate::cluster::bus::NodeId;
use quorate::cluster::node::Trace;

use crate::base::event::{Details, details};
use crate::redis::node_id::machine;

/// Returns the channel of a trace's event, if it is of a kind that helps to understand a run.
pub(super) fn channel(trace: &Trace) -> Option<&'static str> {
    Some(match trace {
        Trace::Suspected { .. } => "pfail",
        Trace::SuspicionCleared { .. } | Trace::FailureCleared { .. } => "well",
        Trace::Failed { .. } => "fail",
        Trace::ElectionScheduled { .. } => "plans",
        Trace::ElectionStarted { .. } => "asks",
        Trace::VoteGranted { .. } => "votes",
        Trace::VoteRefused { .. } => "refuses",
        Trace::ElectionWon { .. } => "wins",
        Trace::ConfigEpochChanged { .. } => "epoch",
        Trace::SlotsMoved { .. } => "slots",
        Trace::UpdateSent { .. } => "corrects",
        Trace::ReplicaOf { .. } => "follows",
        Trace::ManualFailoverStarted => "takes over",
        Trace::ManualFailoverTimedOut => "gives up",
        Trace::Migrated { .. } => "migrates",
        _ => return None,
    })
}

pub(super) fn text(trace: &Trace) -> String {
    match trace {
        Trace::Failed { node, by: Some(by), .. } => format!("{} says {}", label(node), label(by)),
        Trace::ElectionScheduled { delay_ms, rank, .. } => format!("in {delay_ms}ms, rank {rank}"),
        Trace::ElectionStarted { epoch, .. } => format!("epoch {epoch}"),
        Trace::VoteGranted { to, epoch } => format!("{} in epoch {epoch}", label(to)),
        Trace::VoteRefused { to, reason } => format!("{}: {}", label(to), reason.code()),
        Trace::ElectionWon { epoch, votes } => format!("epoch {epoch} by {votes} votes"),
        Trace::ConfigEpochChanged { epoch, .. } => epoch.to_string(),
        Trace::SlotsMoved { to, epoch, count } => format!("{count} to {} since {epoch}", label(to)),
        Trace::UpdateSent { to, about } => format!("{} about {}", label(to), label(about)),
        Trace::ManualFailoverStarted => "as ordered".into(),
        Trace::ManualFailoverTimedOut => "too late".into(),
        _ => peer(trace).map(label).unwrap_or_default(),
    }
}

pub(super) fn details_of(trace: &Trace) -> Box<Details> {
    let mut details = match *trace {
        Trace::Failed { ref by, .. } => details!(informant: by.as_ref().and_then(machine)),
        Trace::ElectionScheduled { delay_ms, rank, .. } => details!(delay_ms: delay_ms, rank: rank as u64),
        Trace::ElectionStarted { epoch, .. }
        | Trace::VoteGranted { epoch, .. }
        | Trace::ConfigEpochChanged { epoch, .. } => details!(term: epoch),
        Trace::VoteRefused { reason, .. } => details!(reason: String::from(reason.code())),
        Trace::ElectionWon { epoch, votes } => details!(term: epoch, count: votes as u64),
        Trace::UpdateSent { ref about, .. } => details!(target: machine(about)),
        Trace::SlotsMoved { epoch, count, .. } => details!(term: epoch, count: count as u64),
        _ => Box::default(),
    };
    details.peer = peer(trace).and_then(machine);
    details
}

/// Returns the other node that a trace is about.
fn peer(trace: &Trace) -> Option<&NodeId> {
    match trace {
        Trace::Suspected { node, .. }
        | Trace::SuspicionCleared { node }
        | Trace::FailureCleared { node }
        | Trace::Failed { node, .. }
        | Trace::ReplicaOf { node } => Some(node),
        Trace::VoteGranted { to, .. }
        | Trace::VoteRefused { to, .. }
        | Trace::SlotsMoved { to, .. }
        | Trace::UpdateSent { to, .. }
        | Trace::Migrated { to } => Some(to),
        _ => None,
    }
}

fn label(id: &NodeId) -> String {
    machine(id).map_or_else(|| "?".to_string(), |node| node.to_string())
}
