//! Pending requests, the state of their parts, and indexes of the waiting parts.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::scan::Page;
use crate::added::Added;
use crate::cluster::address::Address;
use crate::cluster::routing::plan::{self, Plan};
use crate::command::CommandTraits;
use crate::resp::Value;

/// The state of one part of a request.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) enum PartState {
    /// In flight.
    Sent,
    /// To be retried at this time.
    Waiting(u64),
    /// To be retried when a new map arrives.
    WaitingForMap,
    /// Complete, with the reply if there was one.
    #[cfg_attr(feature = "serde", serde(rename = "Over"))]
    Complete(Option<Value>),
}

#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Part {
    /// Indices into the command's arguments. A dropped part has none.
    pub(super) arguments: Vec<u32>,
    pub(super) slot: Option<u16>,
    /// The planned destination, which a part without keys is retried on.
    pub(super) node: Option<Address>,
    state: PartState,
    pub(super) redirects: u32,
    pub(super) retries: u32,
    pub(super) last: Option<Value>,
    /// The ID of its latest send.
    pub(super) send: Added<u64>,
}

impl Part {
    pub(super) fn new(arguments: Vec<u32>, slot: Option<u16>, node: Option<Address>) -> Self {
        Self {
            arguments,
            slot,
            node,
            state: PartState::Sent,
            redirects: 0,
            retries: 0,
            last: None,
            send: Added(0),
        }
    }

    /// Returns the ID of the part's send, if one is in flight.
    pub(super) fn in_flight(&self) -> Option<u64> {
        (self.state == PartState::Sent).then_some(self.send.0)
    }

    pub(super) fn is_complete(&self) -> bool {
        matches!(self.state, PartState::Complete(_))
    }
}

#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Request {
    /// The commands: one, or those of a transaction.
    pub(super) commands: Vec<Vec<Vec<u8>>>,
    pub(super) readonly: bool,
    /// The slot to route by, if it is fixed rather than derived from the keys.
    pub(super) slot: Option<u16>,
    /// `None` until the request is planned, which needs a map.
    pub(super) plan: Option<Plan>,
    pub(super) parts: Vec<Part>,
    /// The number of incomplete parts.
    pub(super) open: usize,
    /// The time at which the request expires.
    deadline: Added<Option<u64>>,
    /// Whether it is a cluster-wide `SCAN`, currently on the node that serves `slot`.
    pub(super) scan: Added<bool>,
    /// Whether it goes to a primary even if it only reads.
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) primary_only: Added<bool, 4>,
    /// The state of its scan, unless its cursor is unknown.
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) page: Added<Option<Box<Page>>, 6>,
}

impl Request {
    /// Returns the traits of its command, or of a transaction's `EXEC`.
    pub(super) fn traits(&self) -> CommandTraits {
        CommandTraits::of(self.commands.last().map_or(&[], Vec::as_slice))
    }

    pub(super) fn new(commands: Vec<Vec<Vec<u8>>>, readonly: bool, slot: Option<u16>) -> Self {
        Self {
            commands,
            readonly,
            slot,
            plan: None,
            parts: Vec::new(),
            open: 0,
            deadline: Added(None),
            scan: Added(false),
            primary_only: Added(false),
            page: Added(None),
        }
    }
}

/// The pending requests, with indexes that avoid scanning thousands of them.
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Requests {
    all: BTreeMap<u64, Request>,
    /// The parts that await a retry, as (time, request, part).
    waiting: BTreeSet<(u64, u64, usize)>,
    waiting_for_map: BTreeSet<(u64, usize)>,
    /// Requests without a plan.
    unplanned: BTreeSet<u64>,
    /// The requests with a deadline, as (time, request).
    deadlines: Added<BTreeSet<(u64, u64)>>,
}

impl Requests {
    pub(super) fn len(&self) -> usize {
        self.all.len()
    }

    pub(super) fn get(&self, id: u64) -> Option<&Request> {
        self.all.get(&id)
    }

    pub(super) fn iter_mut(&mut self) -> impl Iterator<Item = (&u64, &mut Request)> {
        self.all.iter_mut()
    }

    pub(super) fn part_mut(&mut self, id: u64, part: usize) -> Option<&mut Part> {
        self.all.get_mut(&id)?.parts.get_mut(part)
    }

    pub(super) fn set_readonly(&mut self, id: u64, readonly: bool) {
        if let Some(request) = self.all.get_mut(&id) {
            request.readonly = readonly;
        }
    }

    pub(super) fn take_page(&mut self, id: u64) -> Option<Box<Page>> {
        self.all.get_mut(&id)?.page.take()
    }

    pub(super) fn set_page(&mut self, id: u64, page: Box<Page>) {
        if let Some(request) = self.all.get_mut(&id) {
            *request.page = Some(page);
        }
    }

    /// Adds a request that has no plan yet.
    pub(super) fn insert(&mut self, id: u64, request: Request) {
        self.all.insert(id, request);
        self.unplanned.insert(id);
    }

    pub(super) fn planned(&mut self, id: u64, plan: Plan, parts: Vec<Part>) {
        if let Some(request) = self.all.get_mut(&id) {
            request.open = parts.len();
            (request.plan, request.parts) = (Some(plan), parts);
            self.unplanned.remove(&id);
        }
    }

    /// Adds a node to a broadcast, and returns the index of its part.
    pub(super) fn add_part(&mut self, id: u64, planned: &plan::Part, node: Address) -> Option<usize> {
        let request = self.all.get_mut(&id)?;
        request.plan.as_mut()?.parts.push(planned.clone());
        request
            .parts
            .push(Part::new(planned.arguments.clone(), None, Some(node)));
        request.open += 1;
        Some(request.parts.len() - 1)
    }

    /// Leaves a part out of a broadcast's result. The other parts keep their indexes.
    pub(super) fn drop_part(&mut self, id: u64, index: usize) {
        self.set(id, index, PartState::Complete(None));
        if let Some(request) = self.all.get_mut(&id)
            && let Some((plan, part)) = request.plan.as_mut().zip(request.parts.get_mut(index))
        {
            // Merging needs only the number of a broadcast's planned parts.
            plan.parts.pop();
            (part.node, part.arguments) = Default::default();
        }
    }

    pub(super) fn remove(&mut self, id: u64) -> Option<Request> {
        let request = self.all.remove(&id)?;
        self.unplanned.remove(&id);
        if let Some(at) = request.deadline.0 {
            self.deadlines.remove(&(at, id));
        }
        for (part, state) in request.parts.iter().enumerate() {
            self.forget(id, part, &state.state);
        }
        Some(request)
    }

    pub(super) fn set(&mut self, id: u64, part: usize, state: PartState) {
        let Some(entry) = self.part_mut(id, part) else { return };
        let before = core::mem::replace(&mut entry.state, PartState::Sent);
        self.forget(id, part, &before);
        match state {
            PartState::Waiting(at) => _ = self.waiting.insert((at, id, part)),
            PartState::WaitingForMap => _ = self.waiting_for_map.insert((id, part)),
            PartState::Sent | PartState::Complete(_) => {}
        }
        let count_complete = |state: &PartState| usize::from(matches!(state, PartState::Complete(_)));
        if let Some(request) = self.all.get_mut(&id)
            && let Some(entry) = request.parts.get_mut(part)
        {
            request.open = (request.open + count_complete(&before)).saturating_sub(count_complete(&state));
            entry.state = state;
        }
    }

    fn forget(&mut self, id: u64, part: usize, state: &PartState) {
        match *state {
            PartState::Waiting(at) => _ = self.waiting.remove(&(at, id, part)),
            PartState::WaitingForMap => _ = self.waiting_for_map.remove(&(id, part)),
            PartState::Sent | PartState::Complete(_) => {}
        }
    }

    /// Takes a request's replies in the order of its parts. Returns `None` until all parts are complete.
    pub(super) fn replies(&mut self, id: u64) -> Option<Vec<Option<Value>>> {
        let request = self.all.get_mut(&id).filter(|request| request.open == 0)?;
        let reply = |part: &mut Part| match &mut part.state {
            PartState::Complete(reply) => reply.take(),
            _ => None,
        };
        let parts = request.parts.iter_mut().filter(|part| !part.arguments.is_empty());
        Some(parts.map(reply).collect())
    }

    /// Returns the parts that are due for a retry, in request order.
    pub(super) fn due(&self, now: u64) -> Vec<(u64, usize)> {
        let due = self.waiting.range(..=(now, u64::MAX, usize::MAX));
        let mut due: Vec<(u64, usize)> = due.map(|&(_, id, part)| (id, part)).collect();
        due.sort();
        due
    }

    /// Returns the future retry time of the parts that have failed `retries` times, if any. Such parts share one time.
    pub(super) fn due_after(&self, retries: u32, now: u64) -> Option<u64> {
        let mut after = now;
        loop {
            let &(at, id, part) = self.waiting.range((after.checked_add(1)?, 0, 0)..).next()?;
            if self.get(id)?.parts.get(part)?.retries == retries {
                return Some(at);
            }
            after = at;
        }
    }

    /// Returns the time of the next retry or deadline.
    pub(super) fn next_due(&self) -> Option<u64> {
        let deadline = self.deadlines.first().map(|(at, _)| *at);
        self.waiting
            .first()
            .map(|(at, ..)| *at)
            .into_iter()
            .chain(deadline)
            .min()
    }

    /// Sets or replaces a request's deadline. Returns whether the request exists.
    pub(super) fn set_deadline(&mut self, id: u64, at: u64) -> bool {
        let Some(request) = self.all.get_mut(&id) else {
            return false;
        };
        if let Some(before) = request.deadline.replace(at) {
            self.deadlines.remove(&(before, id));
        }
        self.deadlines.insert((at, id));
        true
    }

    /// Returns the requests whose deadline has been reached.
    pub(super) fn expired(&self, now: u64) -> Vec<u64> {
        self.deadlines.range(..=(now, u64::MAX)).map(|(_, id)| *id).collect()
    }

    pub(super) fn waiting_for_map(&self) -> Vec<(u64, usize)> {
        self.waiting_for_map.iter().copied().collect()
    }

    pub(super) fn unplanned(&self) -> Vec<u64> {
        self.unplanned.iter().copied().collect()
    }
}
