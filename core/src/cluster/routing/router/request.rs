//! Requests that are not over: what became of each part, and which of them wait for what.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use crate::added::Added;
use crate::cluster::address::Address;
use crate::cluster::routing::plan::Plan;
use crate::hash::pinned;
use crate::resp::Value;

/// What became of a part of a request.
#[pinned("Sent, Waiting, WaitingForMap, Over")]
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) enum PartState {
    /// It is on its way.
    Sent,
    /// It is sent when that time comes.
    Waiting(u64),
    /// It is sent when there is a new map.
    WaitingForMap,
    /// It is over.
    Over(Option<Value>),
}

#[pinned("Part arguments slot node state redirects retries last send")]
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Part {
    /// Which arguments, by place.
    pub(super) arguments: Vec<u32>,
    pub(super) slot: Option<u16>,
    /// Who was meant, of a part without keys.
    pub(super) node: Option<Address>,
    state: PartState,
    pub(super) redirects: u32,
    pub(super) retries: u32,
    pub(super) last: Option<Value>,
    /// The number of its latest send.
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

    /// The send that it waits for.
    pub(super) fn under_way(&self) -> Option<u64> {
        (self.state == PartState::Sent).then_some(self.send.0)
    }

    pub(super) fn is_over(&self) -> bool {
        matches!(self.state, PartState::Over(_))
    }
}

#[pinned("Request commands readonly slot plan parts open deadline scan primary_only")]
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Request {
    /// The commands: one, or those of a transaction.
    pub(super) commands: Vec<Vec<Vec<u8>>>,
    pub(super) readonly: bool,
    /// Where it goes if its caller says so, and not its keys.
    pub(super) slot: Option<u16>,
    /// `None` as long as there is no map.
    pub(super) plan: Option<Plan>,
    pub(super) parts: Vec<Part>,
    /// How many of them are not over.
    pub(super) open: usize,
    /// When it is given up.
    deadline: Added<Option<u64>>,
    /// Whether it is a `SCAN` of the whole cluster, which is at the node of `slot`.
    pub(super) scan: Added<bool>,
    /// Whether it goes to a primary even if it only reads.
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) primary_only: Added<bool, 4>,
}

impl Request {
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
        }
    }
}

/// The requests, and which parts wait for what, so that nothing has to be looked for among thousands.
#[pinned("Requests all waiting waiting_for_map unplanned deadlines")]
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Requests {
    all: BTreeMap<u64, Request>,
    /// Parts by the time at which they are sent again.
    waiting: BTreeSet<(u64, u64, usize)>,
    waiting_for_map: BTreeSet<(u64, usize)>,
    /// Requests without a plan.
    unplanned: BTreeSet<u64>,
    /// Requests by the time at which they are given up.
    deadlines: Added<BTreeSet<(u64, u64)>>,
}

impl Requests {
    pub(super) fn len(&self) -> usize {
        self.all.len()
    }

    pub(super) fn get(&self, id: u64) -> Option<&Request> {
        self.all.get(&id)
    }

    pub(super) fn part_mut(&mut self, id: u64, part: usize) -> Option<&mut Part> {
        self.all.get_mut(&id)?.parts.get_mut(part)
    }

    pub(super) fn set_readonly(&mut self, id: u64, readonly: bool) {
        if let Some(request) = self.all.get_mut(&id) {
            request.readonly = readonly;
        }
    }

    /// Takes a request that has no plan yet.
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
        let Some(place) = self.part_mut(id, part) else { return };
        let before = core::mem::replace(&mut place.state, PartState::Sent);
        self.forget(id, part, &before);
        match state {
            PartState::Waiting(at) => _ = self.waiting.insert((at, id, part)),
            PartState::WaitingForMap => _ = self.waiting_for_map.insert((id, part)),
            PartState::Sent | PartState::Over(_) => {}
        }
        let over = |state: &PartState| usize::from(matches!(state, PartState::Over(_)));
        if let Some(request) = self.all.get_mut(&id)
            && let Some(place) = request.parts.get_mut(part)
        {
            request.open = (request.open + over(&before)).saturating_sub(over(&state));
            place.state = state;
        }
    }

    fn forget(&mut self, id: u64, part: usize, state: &PartState) {
        match *state {
            PartState::Waiting(at) => _ = self.waiting.remove(&(at, id, part)),
            PartState::WaitingForMap => _ = self.waiting_for_map.remove(&(id, part)),
            PartState::Sent | PartState::Over(_) => {}
        }
    }

    /// The replies of a request whose parts are all over, in their order.
    pub(super) fn replies(&mut self, id: u64) -> Option<Vec<Option<Value>>> {
        let request = self.all.get_mut(&id).filter(|request| request.open == 0)?;
        let reply = |part: &mut Part| match &mut part.state {
            PartState::Over(reply) => reply.take(),
            _ => None,
        };
        Some(request.parts.iter_mut().map(reply).collect())
    }

    /// Those whose time has come, in the order of their requests.
    pub(super) fn due(&self, now: u64) -> Vec<(u64, usize)> {
        let due = self.waiting.range(..=(now, u64::MAX, usize::MAX));
        let mut due: Vec<(u64, usize)> = due.map(|&(_, id, part)| (id, part)).collect();
        due.sort_unstable();
        due
    }

    /// When the parts that have failed so often are sent again, if that is still to come. There is one such time for each number.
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

    /// When the next of them is due, or the next deadline.
    pub(super) fn next_due(&self) -> Option<u64> {
        let deadline = self.deadlines.first().map(|(at, _)| *at);
        self.waiting
            .first()
            .map(|(at, ..)| *at)
            .into_iter()
            .chain(deadline)
            .min()
    }

    /// Gives a request a deadline, in place of any that it had. Says whether there is such a request.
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

    /// Those whose deadline has come.
    pub(super) fn late(&self, now: u64) -> Vec<u64> {
        self.deadlines.range(..=(now, u64::MAX)).map(|(_, id)| *id).collect()
    }

    pub(super) fn waiting_for_map(&self) -> Vec<(u64, usize)> {
        self.waiting_for_map.iter().copied().collect()
    }

    pub(super) fn unplanned(&self) -> Vec<u64> {
        self.unplanned.iter().copied().collect()
    }
}
