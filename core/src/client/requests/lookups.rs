//! The calls that wait while a server is asked about a command that the table lacks or contradicts.
//!
//! Later calls wait behind them, so that all keep their order.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use crate::client::reports::error::Error;
use crate::command::{Learned, LearnedCommands, query_name};

/// For how long a server's word holds that it lacks a command. A module may be loaded, or the server upgraded.
const DENIAL_MS: u64 = 60_000;

/// The input through which a call was submitted.
#[derive(Clone, Debug)]
pub(crate) enum Way {
    Commands,
    Script,
    Transaction,
    Session(u64),
    SessionTransaction(u64),
    Keyed(Vec<u8>),
    Node(String),
}

#[derive(Clone, Debug)]
pub(crate) struct Call {
    pub(crate) way: Way,
    pub(crate) commands: Vec<Vec<Vec<u8>>>,
    /// The IDs that it takes, and those of them for which the caller awaits an outcome.
    pub(crate) ids: Range<u64>,
    pub(crate) awaited: BTreeSet<u64>,
    pub(crate) submitted_at: u64,
    pub(crate) timeout_ms: Option<u64>,
    pub(crate) deadline: u64,
    pub(crate) size: usize,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Lookups {
    pub(crate) learned: LearnedCommands,
    answered_at: u64,
    /// The names to ask for, and the queries in flight by request.
    pub(crate) wanted: BTreeSet<Vec<u8>>,
    pub(crate) queries: BTreeMap<u64, Vec<u8>>,
    /// Why the queries have failed, while the calls are submitted again.
    pub(crate) failure: Option<Error>,
    /// By their first ID, and by their deadline.
    calls: BTreeMap<u64, Call>,
    deadlines: BTreeSet<(u64, u64)>,
    pub(crate) bytes: usize,
}

impl Lookups {
    pub(crate) fn is_empty(&self) -> bool {
        self.calls.is_empty()
    }

    pub(crate) fn count_requests(&self) -> usize {
        self.calls.values().map(|call| call.awaited.len()).sum()
    }

    /// Returns whether a command that the table lacks has no answer yet, and notes that it is to be asked for.
    pub(crate) fn lacks<A: AsRef<[u8]>>(&mut self, argv: &[A], now: u64) -> bool {
        let is_recent = now.saturating_sub(self.answered_at) < DENIAL_MS;
        let is_lacking = self
            .learned
            .get(argv)
            .is_none_or(|it| !is_recent && !it.takes(argv.len()));
        if is_lacking && self.failure.is_none() {
            let name = query_name(argv);
            self.wanted
                .extend(self.queries.values().all(|other| *other != name).then_some(name));
        }
        is_lacking
    }

    pub(crate) fn answered(&mut self, name: Vec<u8>, learned: Learned, now: u64) {
        self.learned.insert(name, learned);
        self.answered_at = now;
    }

    pub(crate) fn push(&mut self, call: Call) {
        self.bytes += call.size;
        self.deadlines.insert((call.deadline, call.ids.start));
        self.calls.insert(call.ids.start, call);
    }

    /// Removes and returns the calls that `select` accepts, in their order.
    pub(crate) fn take(&mut self, select: impl Fn(&Call) -> bool) -> Vec<Call> {
        let ids = Vec::from_iter(
            self.calls
                .values()
                .filter(|call| select(call))
                .map(|call| call.ids.start),
        );
        ids.into_iter().filter_map(|id| self.remove(id)).collect()
    }

    fn remove(&mut self, id: u64) -> Option<Call> {
        let call = self.calls.remove(&id)?;
        self.deadlines.remove(&(call.deadline, id));
        self.bytes -= call.size;
        Some(call)
    }

    /// Cancels a request. Returns whether it was found.
    pub(crate) fn cancel(&mut self, request: u64) -> bool {
        let call = self.calls.range_mut(..=request).next_back();
        call.is_some_and(|(_, call)| call.awaited.remove(&request))
    }

    pub(crate) fn next_tick_ms(&self) -> Option<u64> {
        self.deadlines.first().map(|(at, _)| *at).filter(|at| *at < u64::MAX)
    }

    pub(crate) fn pop_expired(&mut self, now: u64) -> Option<Call> {
        self.remove(self.deadlines.first().filter(|(at, _)| *at <= now)?.1)
    }
}
