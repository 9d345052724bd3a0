//! The commands between two surveys. They run one pipeline at a time, and the first failure cancels the rest.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::atomic::Preparation;
use super::census::Count;
use super::connections::{Peer, Pipeline};
use super::drain::{Drain, Stage};
use super::functions::{Listing, format_replied};
use super::obstacle::{Obstacle, is_error_with, require_success};
use super::planner::Planner;
use super::size::Estimate;
use super::status::Status;
use crate::resp::Value;

#[derive(Clone)]
pub(super) struct Task {
    pub(super) peer: Peer,
    pub(super) pipeline: Pipeline,
    pub(super) kind: Kind,
}

/// The use of a task's replies.
#[derive(Clone)]
pub(super) enum Kind {
    Command,
    /// Gives slots to a node. It must follow its survey at once.
    Claim,
    /// Tells a source its slots' new owner. It may have become a replica by then.
    Release,
    Atomic(Preparation),
    Count(Count),
    Drain(Box<Drain>, Stage),
    Functions(Listing),
    /// Tests whether this receiver reads the source's format.
    Format(Peer),
    Size(Estimate),
}

impl Task {
    pub(super) fn new(peer: &Peer, pipeline: Pipeline, kind: Kind) -> Self {
        let peer = peer.clone();
        Self { peer, pipeline, kind }
    }
}

impl Planner {
    pub(super) fn command(&mut self, node: &Status, words: &[&str]) {
        self.tasks
            .push_back(Task::new(&node.peer, Pipeline::of(words), Kind::Command));
    }

    /// Queues `CLUSTER SETSLOT slot rest...` for each slot. The server saves that without `fsync`, unlike `SAVECONFIG`.
    pub(super) fn set_slots(&mut self, node: &Status, slots: &[u16], rest: &[&str], kind: Kind) {
        // Valkey blocks in each `SETSLOT` until its replicas have it, and 9.1 can hang in a long pipeline of them.
        let is_blocking = node.number("valkey_version") > 0 && node.number("connected_slaves") > 0;
        let mut parts = slots.chunks(if is_blocking { 1 } else { usize::MAX }).peekable();
        while let Some(part) = parts.next() {
            let mut pipeline = Pipeline::default().for_slots("SETSLOT", part, rest);
            if parts.peek().is_none() {
                pipeline = pipeline.and(&["CLUSTER", "SAVECONFIG"]);
            }
            self.tasks.push_back(Task::new(&node.peer, pipeline, kind.clone()));
        }
    }

    /// Handles a task's replies. The tasks that follow from them run before the queued ones.
    pub(super) fn complete(&mut self, peer: &Peer, kind: Kind, replies: &[Value]) -> Result<(), Obstacle> {
        let next = match kind {
            Kind::Release if replies.iter().any(|reply| is_error_with(reply, "SETSLOT only with")) => Vec::new(),
            Kind::Atomic(step) => return self.prepared(peer, step, replies),
            Kind::Command | Kind::Claim | Kind::Release => {
                return require_success(&peer.address, replies);
            }
            Kind::Format(receiver) => format_replied(peer, &receiver, replies)?,
            Kind::Size(estimate) => estimate.replied(peer, replies)?,
            Kind::Count(count) => self.counted(peer, count, replies)?,
            Kind::Drain(drain, stage) => self.continue_drain(peer, *drain, stage, replies)?,
            Kind::Functions(listing) => self.functions_listed(peer, listing, replies)?,
        };
        next.into_iter().rev().for_each(|task| self.tasks.push_front(task));
        Ok(())
    }
}
