//! Preserves the order of commands that share a key in a cluster pipeline.
//!
//! Such commands share a connection, so only three things can reorder them:
//!
//! - A blocking command has its own connection, so it runs alone: later commands are held back. So does a command such
//!   as `FLUSHALL`, which concerns every key.
//! - A read may go to a replica. In these pipelines, reads go to primaries.
//! - A node may reject a command and accept a later one. If the later one is a read, it is repeated. If it is a write,
//!   the rest of the pipeline fails.
//!
//! With `strict_pipelines`, every command runs alone, which orders them across keys and nodes too.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::vec::Vec;
use core::ops::Range;

use crate::client::connections::command_queue::{PendingRequest, command_size};
use crate::client::connections::written_keys::WrittenKeys;
use crate::cluster::Router;
use crate::command::spans_shards;

/// The placeholder send ID of a delayed command that has not succeeded yet.
const UNFINISHED: u64 = u64::MAX;

#[derive(Clone, Debug)]
pub(crate) struct HeldBack {
    pub(crate) pending: PendingRequest,
    runs_alone: bool,
    pub(crate) argv: Vec<Vec<u8>>,
    size: usize,
}

#[derive(Clone, Debug)]
struct Pipeline {
    requests: Range<u64>,
    /// The number of its commands in the router, and whether that is a single command which runs alone.
    routed: usize,
    is_exclusive: bool,
    is_strict: bool,
    held_back: VecDeque<HeldBack>,
    /// For each key, the commands that were rejected or lost, and the sends in which they then succeeded.
    delayed: BTreeMap<Vec<u8>, BTreeMap<u64, u64>>,
    /// The commands that later ones no longer wait for.
    cancelled: BTreeSet<u64>,
    /// If it has a `WAIT`: the sockets that have answered its writes, each with their keys.
    written: Option<BTreeMap<u64, WrittenKeys>>,
}

impl Pipeline {
    /// Counts a command as routed if it can start now, and returns whether it can.
    fn start(&mut self, runs_alone: bool) -> bool {
        let can_start = self.routed == 0 || !(runs_alone || self.is_exclusive || self.is_strict);
        if can_start {
            self.routed += 1;
            self.is_exclusive = runs_alone;
        }
        can_start
    }
}

/// The pipelines with writes, by their first request.
#[derive(Clone, Debug, Default)]
pub(crate) struct Pipelines {
    all: BTreeMap<u64, Pipeline>,
    /// The first requests of those that hold commands back, and the number of those with delayed commands.
    holding_back: Vec<u64>,
    with_delays: usize,
    /// The first requests of those with a `WAIT` that have ended, and whose connections are still reserved.
    pub(crate) ended: Vec<u64>,
    /// The size of all held-back commands.
    pub(super) held_bytes: usize,
}

impl Pipelines {
    pub(crate) fn begin(&mut self, requests: Range<u64>, is_strict: bool, has_wait: bool) {
        let pipeline = Pipeline {
            requests: requests.clone(),
            routed: 0,
            is_exclusive: false,
            is_strict,
            held_back: VecDeque::new(),
            delayed: BTreeMap::new(),
            cancelled: BTreeSet::new(),
            written: has_wait.then(BTreeMap::new),
        };
        self.all.insert(requests.start, pipeline);
    }

    pub(super) fn count_held_back(&self) -> usize {
        self.all.values().map(|pipeline| pipeline.held_back.len()).sum()
    }

    /// Removes a pipeline. Returns its request IDs, and those of the commands that it held back.
    pub(crate) fn remove(&mut self, first: u64) -> Option<(Range<u64>, Vec<u64>)> {
        let pipeline = self.all.remove(&first)?;
        self.ended.extend(pipeline.written.is_some().then_some(first));
        self.holding_back.retain(|other| *other != first);
        self.with_delays -= usize::from(!pipeline.delayed.is_empty());
        self.held_bytes -= pipeline.held_back.iter().map(|held| held.size).sum::<usize>();
        let held_back = pipeline.held_back.iter().map(|held| held.pending.request);
        Some((pipeline.requests, held_back.collect()))
    }

    /// Returns the sockets that have answered the writes of a command's pipeline, if that has a `WAIT`.
    pub(crate) fn written(&mut self, pending: &PendingRequest) -> Option<&mut BTreeMap<u64, WrittenKeys>> {
        self.all.get_mut(&pending.waiting_pipeline()?)?.written.as_mut()
    }

    /// Returns whether no command can have overtaken another.
    pub(crate) fn is_in_order(&self) -> bool {
        self.with_delays == 0
    }

    /// Returns whether a command can go to the router now. Otherwise it is held back.
    pub(crate) fn admit<A: AsRef<[u8]>>(&mut self, pending: PendingRequest, argv: &[A]) -> bool {
        let Some(pipeline) = pending.pipeline().and_then(|first| self.all.get_mut(&first)) else {
            return true;
        };
        let runs_alone = pending.may_block || spans_shards(pending.name);
        if pipeline.held_back.is_empty() {
            if pipeline.start(runs_alone) {
                return true;
            }
            self.holding_back.push(pipeline.requests.start);
        }
        let size = command_size(argv);
        self.held_bytes += size;
        pipeline.held_back.push_back(HeldBack {
            size,
            pending,
            runs_alone,
            argv: argv.iter().map(|argument| argument.as_ref().to_vec()).collect(),
        });
        false
    }

    /// Removes and returns a held-back command that can start now.
    pub(crate) fn next(&mut self) -> Option<HeldBack> {
        let (position, held) = self.holding_back.iter().enumerate().find_map(|(position, first)| {
            let pipeline = self.all.get_mut(first)?;
            let next = pipeline.held_back.front()?;

            let held = pipeline
                .start(next.runs_alone)
                .then(|| pipeline.held_back.pop_front())??;
            Some((pipeline.held_back.is_empty().then_some(position), held))
        })?;
        if let Some(position) = position {
            self.holding_back.swap_remove(position);
        }
        self.held_bytes -= held.size;
        Some(held)
    }

    /// Cancels a held-back command. Returns whether it was found.
    pub(crate) fn cancel(&mut self, request: u64) -> bool {
        let Some((&first, pipeline)) = self.all.range_mut(..=request).next_back() else {
            return false;
        };
        let found = pipeline
            .held_back
            .binary_search_by_key(&request, |held| held.pending.request);
        let removed = found.ok().and_then(|index| pipeline.held_back.remove(index));
        let is_found = removed.map(|held| self.held_bytes -= held.size).is_some();
        if is_found && pipeline.held_back.is_empty() {
            self.holding_back.retain(|other| *other != first);
            if pipeline.routed == 0 {
                self.remove(first);
            }
        }
        is_found
    }

    /// Records that a command has left the router.
    pub(crate) fn finished(&mut self, pending: &PendingRequest) {
        let Some(first) = pending.pipeline() else { return };
        let Some(pipeline) = self.all.get_mut(&first) else {
            return;
        };
        pipeline.routed -= 1;
        if pipeline.routed == 0 && pipeline.held_back.is_empty() {
            self.remove(first);
        }
    }

    pub(crate) fn cancelled(&mut self, pending: &PendingRequest) {
        if let Some(pipeline) = pending.pipeline().and_then(|first| self.all.get_mut(&first)) {
            pipeline.cancelled.insert(pending.request);
        }
    }

    /// Records that a send was rejected or lost, so that later commands may overtake it.
    pub(crate) fn delayed(&mut self, pending: &PendingRequest, router: &Router, send: u64) {
        let Some(pipeline) = pending.pipeline().and_then(|first| self.all.get_mut(&first)) else {
            return;
        };
        for key in router.keys_of_send(send) {
            self.with_delays += usize::from(pipeline.delayed.is_empty());
            let commands = pipeline.delayed.entry(key.to_vec()).or_default();
            commands.insert(pending.request, UNFINISHED);
        }
    }

    /// Records that a send has run. Returns whether it overtook an earlier command with one of its keys.
    pub(super) fn succeeded(&mut self, pending: &PendingRequest, router: &Router, send: u64) -> bool {
        let Some(pipeline) = pending.pipeline().and_then(|first| self.all.get_mut(&first)) else {
            return false;
        };
        let mut has_overtaken = false;
        for key in router.keys_of_send(send) {
            let Some(commands) = pipeline.delayed.get_mut(key) else {
                continue;
            };
            while let Some((earlier, &earlier_send)) = commands.first_key_value()
                && *earlier < pending.request
            {
                if earlier_send > send && !pipeline.cancelled.contains(earlier) {
                    has_overtaken = true;
                    break;
                }
                // Later commands only need to be compared with this one.
                commands.pop_first();
            }
            commands.insert(pending.request, send);
        }
        has_overtaken
    }
}
