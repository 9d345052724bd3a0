//! Detects nodes that stop replying. A connection to a dead host can stay open for 15 minutes, and a stopped server
//! still accepts writes to its socket. So the router applies its own timeout.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::{Flight, NOBODY, Router, RouterOutput};
use crate::added::Added;
use crate::cluster::address::Address;
use crate::hash::pinned;
use crate::resp::encode_command;

/// A check that runs more than this many milliseconds late means that the client stalled, not the nodes. Their replies
/// may be waiting, so the check is postponed by the same time.
const OVERSLEPT: u64 = 1_000;

/// Per-node state that is not in the map: liveness and reconnects.
#[pinned("Nodes heard silent renewed look_at")]
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Nodes {
    /// The time of each node's last reply.
    heard: BTreeMap<Address, u64>,
    /// The unresponsive nodes, each with the send ID of the `PING` that probes it.
    silent: BTreeMap<Address, u64>,
    /// The nodes that were reconnected, each with the first send ID that uses a new connection.
    renewed: BTreeMap<Address, u64>,
    /// The time of the next timeout check.
    look_at: Option<u64>,
}

impl Nodes {
    /// Records a reply from `node`.
    pub(super) fn heard(&mut self, node: &Address, now: u64) {
        match self.heard.get_mut(node) {
            Some(at) => *at = now,
            None => _ = self.heard.insert(node.clone(), now),
        }
        if !self.silent.is_empty() {
            self.silent.remove(node);
        }
    }

    /// Records the loss of a send. If it was the node's probe, the node no longer counts as unresponsive.
    pub(super) fn lost(&mut self, node: &Address, send: u64) {
        if self.silent.get(node) == Some(&send) {
            self.silent.remove(node);
        }
    }

    pub(super) fn is_silent(&self, node: &Address) -> bool {
        !self.silent.is_empty() && self.silent.contains_key(node)
    }

    /// Records that a send's connection leads to a different server than its address now does. Returns whether to
    /// reconnect: not if the send predates the last reconnect. `next` is the next send ID.
    pub(super) fn renew(&mut self, node: &Address, send: u64, next: u64) -> bool {
        let is_news = self.renewed.get(node).is_none_or(|from| send >= *from);
        if is_news {
            self.renewed.insert(node.clone(), next);
        }
        is_news
    }

    /// Schedules a timeout check no later than `at`.
    pub(super) fn owes_until(&mut self, at: u64) {
        self.look_at = Some(self.look_at.map_or(at, |known| known.min(at)));
    }

    pub(super) fn look_at(&self) -> Option<u64> {
        self.look_at
    }
}

impl Router {
    /// Abandons the sends that were not answered in time.
    pub(super) fn look_for_silence(&mut self, now: u64) {
        let Some(at) = self.nodes.look_at.filter(|at| *at <= now) else {
            return;
        };
        let patience = *self.answer_timeout_ms;
        self.nodes.look_at = (patience > 0 && now - at > OVERSLEPT).then(|| now.saturating_add(OVERSLEPT));
        if patience == 0 || self.nodes.look_at.is_some() {
            return;
        }
        // A send that was not polled yet has not been written, so its timeout restarts.
        for output in &self.outputs {
            if let RouterOutput::Send { id, .. } = output
                && let Some(flight) = self.flights.get_mut(id)
            {
                flight.sent_at = Added(now);
            }
        }
        // Replies on a shared connection arrive in order, so any reply is a sign of life for all later sends.
        let mut owing: BTreeMap<&Address, (u64, Option<u64>)> = BTreeMap::new();
        let mut alone = Vec::new();
        for (id, flight) in self.flights.iter().filter(|(_, flight)| !flight.given_up.0) {
            let since = flight.sent_at.0;
            let waits = flight.waits.most();
            if flight.waits.is_alone() {
                alone.extend(waits.map(|waits| (*id, since.saturating_add(patience).saturating_add(waits))));
                continue;
            }
            let heard = self.nodes.heard.get(&flight.node).copied().unwrap_or(0);
            let (_, longest) = owing.entry(&flight.node).or_insert((since.max(heard), Some(0)));
            *longest = longest.and_then(|longest| Some(longest.max(waits?)));
        }
        // Forget the last replies of idle nodes, and the reconnects that precede every send in flight.
        self.nodes.heard.retain(|node, _| owing.contains_key(node));
        let oldest = self.flights.keys().next().copied().unwrap_or(self.next);
        self.nodes.renewed.retain(|_, from| oldest < *from);
        let owing = owing.into_iter().filter_map(|(node, (since, longest))| {
            Some((node.clone(), since.saturating_add(patience).saturating_add(longest?)))
        });
        let (hanging, well): (Vec<_>, Vec<_>) = owing.partition(|(_, until)| *until <= now);
        let (late, in_time): (Vec<_>, Vec<_>) = alone.into_iter().partition(|(_, until)| *until <= now);
        let next = well.iter().map(|(_, until)| *until);
        self.nodes.look_at = next.chain(in_time.iter().map(|(_, until)| *until)).min();
        for (id, _) in late {
            self.give_up(id, now);
        }
        for (node, _) in hanging {
            self.hangs(node, now);
        }
    }

    fn hangs(&mut self, node: Address, now: u64) {
        let is_late = |flight: &Flight| flight.node == node && !flight.given_up.0 && !flight.waits.is_alone();
        let late = self.flights.iter().filter(|(_, flight)| is_late(flight));
        let late: Vec<u64> = late.map(|(id, _)| *id).collect();
        self.avoid(&node, now);
        self.want_map(now);
        // Mark the node before abandoning its sends, so that their retries see it as unresponsive.
        let question = self.next;
        let is_member = self.map.find_address(&node).is_some();
        match is_member {
            true => _ = self.nodes.silent.insert(node.clone(), question),
            false => _ = self.nodes.silent.remove(&node),
        }
        for id in late {
            self.give_up(id, now);
        }
        if is_member {
            self.next += 1;
            let mut bytes = Vec::new();
            encode_command(&[b"PING"], &mut bytes);
            self.fly(question, Flight::new(NOBODY, 0, node, now), bytes, false);
        }
    }

    /// Stops waiting for a send. Its replies may still arrive, and are discarded.
    fn give_up(&mut self, id: u64, now: u64) {
        let Some(flight) = self.flights.get_mut(&id) else {
            return;
        };
        flight.given_up = Added(true);
        let (request, part) = (flight.request, flight.part);
        self.outputs.push_back(RouterOutput::Close { id });
        self.unanswered(request, part, true, now);
    }

    /// Abandons the sends to unresponsive nodes whose slots now have another owner. They could otherwise wait forever.
    pub(super) fn leave_hanging(&mut self, now: u64) {
        if self.nodes.silent.is_empty() {
            return;
        }
        let left = self.flights.iter().filter(|(_, flight)| {
            let part = self
                .requests
                .get(flight.request)
                .and_then(|request| request.parts.get(flight.part));
            let slot = part.and_then(|part| part.slot);
            let serves = slot.and_then(|slot| self.map.node_for_slot(slot)?.address.as_ref());
            !flight.given_up.0 && self.nodes.is_silent(&flight.node) && serves.is_some_and(|node| *node != flight.node)
        });
        let left: Vec<u64> = left.map(|(id, _)| *id).collect();
        for id in left {
            self.give_up(id, now);
        }
    }
}
