//! The commands between two surveys. They run one pipeline at a time, and the first failure cancels the rest.
//! Any failure leads to a new survey, so recovery has no code of its own.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::connections::{Peer, Pipeline};
use super::migration::atomic::Preparation;
use super::migration::comparison::Counting;
use super::migration::drain::{Drain, Stage};
use super::migration::functions::Listing;
use super::obstacle::{Obstacle, is_error_with, require_success};
use super::planner::Planner;
use super::preflight::formats::Comparison;
use super::preflight::inventory::Tally;
use super::preflight::memory::Encodings;
use super::preflight::path::StreamSearch;
use super::repair::duplicates::{Duplicate, Step};
use super::repair::stray_keys::Count;
use super::survey::status::Status;
use crate::resp::Value;

#[derive(Clone)]
pub(super) struct Task {
    pub(super) peer: Peer,
    pub(super) pipeline: Pipeline,
    pub(super) kind: Kind,
    /// Whether it works on a large key, so that its reply may take all of `timeout_ms`.
    pub(super) is_patient: bool,
}

/// The use of a task's replies.
#[derive(Clone)]
pub(super) enum Kind {
    Command,
    /// Gives slots to a node. It must follow its survey at once.
    Claim,
    /// Tells a source its slots' new owner. It may have become a replica by then.
    Release,
    /// Makes a node forget a slot's owner. It may refuse the pause that follows.
    Forget,
    Atomic(Preparation),
    Batch(Counting),
    Count(Count),
    Drain(Box<Drain>, Stage),
    Duplicate(Box<Duplicate>, Step),
    Encodings(Encodings),
    Format(Comparison),
    Functions(Listing),
    /// Reads the limits that concern a receiver's largest key.
    Limits {
        largest: u64,
        has_replicas: bool,
    },
    Streams(StreamSearch),
    Tally(Box<Tally>),
}

impl Task {
    pub(super) fn new(peer: &Peer, pipeline: Pipeline, kind: Kind) -> Self {
        Self {
            peer: peer.clone(),
            pipeline,
            kind,
            is_patient: false,
        }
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
            Kind::Forget => return require_success(&peer.address, &replies[..replies.len().min(1)]),
            Kind::Batch(counting) => return self.batch_counted(peer, counting, replies),
            Kind::Streams(search) => self.streams_listed(peer, search, replies),
            Kind::Encodings(step) => self.encodings_read(peer, step, replies)?,
            Kind::Format(comparison) => comparison.replied(replies)?,
            Kind::Limits { largest, has_replicas } => {
                return self.limits_read(&peer.address, largest, has_replicas, replies);
            }
            Kind::Tally(tally) => self.tallied(peer, *tally, replies)?,
            Kind::Duplicate(duplicate, step) => self.copy_read(peer, *duplicate, step, replies)?,
            Kind::Count(count) => self.counted(peer, count, replies)?,
            Kind::Drain(drain, stage) => self.continue_drain(*drain, stage, replies)?,
            Kind::Functions(listing) => self.functions_listed(peer, listing, replies)?,
        };
        next.into_iter().rev().for_each(|task| self.tasks.push_front(task));
        Ok(())
    }
}
