//! Detects nodes that stop replying. A connection to a dead host can stay open for 15 minutes, and a stopped server
//! still accepts writes to its socket. So the router applies its own timeout.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::{Flight, NO_REQUEST, Router, RouterOutput};
use crate::added::Added;
use crate::cluster::address::Address;
use crate::resp::write_command;

/// A check that runs more than this many milliseconds late means that the client stalled, not the nodes. Their replies
/// may be waiting, so the check is postponed by the same time.
const STALL_MS: u64 = 1_000;

/// Per-node state that is not in the map: liveness and reconnects.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename = "Nodes"))]
pub(super) struct Liveness {
    /// The time of each node's last reply.
    #[cfg_attr(feature = "serde", serde(rename = "heard"))]
    last_reply: BTreeMap<Address, u64>,
    /// The unresponsive nodes, each with the send ID of the `PING` that probes it.
    #[cfg_attr(feature = "serde", serde(rename = "silent"))]
    unresponsive: BTreeMap<Address, u64>,
    /// The nodes that were reconnected, each with the first send ID that uses a new connection.
    #[cfg_attr(feature = "serde", serde(rename = "renewed"))]
    reconnected: BTreeMap<Address, u64>,
    /// The time of the next timeout check.
    #[cfg_attr(feature = "serde", serde(rename = "look_at"))]
    next_check: Option<u64>,
}

impl Liveness {
    /// Records a reply from `node`.
    pub(super) fn record_reply(&mut self, node: &Address, now: u64) {
        match self.last_reply.get_mut(node) {
            Some(at) => *at = now,
            None => _ = self.last_reply.insert(node.clone(), now),
        }
        if !self.unresponsive.is_empty() {
            self.unresponsive.remove(node);
        }
    }

    /// Records the loss of a send. If it was the node's probe, the node no longer counts as unresponsive.
    pub(super) fn lost(&mut self, node: &Address, send: u64) {
        if self.unresponsive.get(node) == Some(&send) {
            self.unresponsive.remove(node);
        }
    }

    pub(super) fn is_unresponsive(&self, node: &Address) -> bool {
        !self.unresponsive.is_empty() && self.unresponsive.contains_key(node)
    }

    /// Records that a send's connection leads to a different server than its address now does. Returns whether to
    /// reconnect: not if the send predates the last reconnect. `next` is the next send ID.
    pub(super) fn record_reconnect(&mut self, node: &Address, send: u64, next: u64) -> bool {
        let is_new_connection = self.reconnected.get(node).is_none_or(|from| send >= *from);
        if is_new_connection {
            self.reconnected.insert(node.clone(), next);
        }
        is_new_connection
    }

    /// Schedules a timeout check no later than `at`.
    pub(super) fn schedule_check(&mut self, at: u64) {
        self.next_check = Some(self.next_check.map_or(at, |known| known.min(at)));
    }

    pub(super) fn next_check(&self) -> Option<u64> {
        self.next_check
    }
}

impl Router {
    /// Abandons the sends that were not answered in time.
    pub(super) fn check_timeouts(&mut self, now: u64) {
        let Some(at) = self.nodes.next_check.filter(|at| *at <= now) else {
            return;
        };
        let timeout = *self.answer_timeout_ms;
        self.nodes.next_check = (timeout > 0 && now - at > STALL_MS).then(|| now.saturating_add(STALL_MS));
        if timeout == 0 || self.nodes.next_check.is_some() {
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
        let mut pending: BTreeMap<&Address, (u64, Option<u64>)> = BTreeMap::new();
        let mut blocking = Vec::new();
        for (id, flight) in self.flights.iter().filter(|(_, flight)| !flight.abandoned.0) {
            let since = flight.sent_at.0;
            let waits = flight.waits.max_ms();
            if flight.waits.is_dedicated() {
                blocking.extend(waits.map(|waits| (*id, since.saturating_add(timeout).saturating_add(waits))));
                continue;
            }
            let last_reply = self.nodes.last_reply.get(&flight.node).copied().unwrap_or(0);
            let (_, longest) = pending.entry(&flight.node).or_insert((since.max(last_reply), Some(0)));
            *longest = longest.and_then(|longest| Some(longest.max(waits?)));
        }
        // Forget the last replies of idle nodes, and the reconnects that precede every send in flight.
        self.nodes.last_reply.retain(|node, _| pending.contains_key(node));
        let oldest = self.flights.keys().next().copied().unwrap_or(self.next);
        self.nodes.reconnected.retain(|_, from| oldest < *from);
        let pending = pending.into_iter().filter_map(|(node, (since, longest))| {
            Some((node.clone(), since.saturating_add(timeout).saturating_add(longest?)))
        });
        let (timed_out, responsive): (Vec<_>, Vec<_>) = pending.partition(|(_, until)| *until <= now);
        let (late, in_time): (Vec<_>, Vec<_>) = blocking.into_iter().partition(|(_, until)| *until <= now);
        let next = responsive.iter().map(|(_, until)| *until);
        self.nodes.next_check = next.chain(in_time.iter().map(|(_, until)| *until)).min();
        for (id, _) in late {
            self.time_out_send(id, now);
        }
        for (node, _) in timed_out {
            self.mark_unresponsive(node, now);
        }
    }

    fn mark_unresponsive(&mut self, node: Address, now: u64) {
        let is_late = |flight: &Flight| flight.node == node && !flight.abandoned.0 && !flight.waits.is_dedicated();
        let late = self.flights.iter().filter(|(_, flight)| is_late(flight));
        let late: Vec<u64> = late.map(|(id, _)| *id).collect();
        self.avoid(&node, now);
        self.request_map(now);
        // Mark the node before abandoning its sends, so that their retries see it as unresponsive.
        let probe = self.next;
        let is_member = self.map.find_address(&node).is_some();
        match is_member {
            true => _ = self.nodes.unresponsive.insert(node.clone(), probe),
            false => _ = self.nodes.unresponsive.remove(&node),
        }
        for id in late {
            self.time_out_send(id, now);
        }
        if is_member {
            self.next += 1;
            let mut bytes = Vec::new();
            write_command(&[b"PING"], &mut bytes);
            self.emit_send(probe, Flight::new(NO_REQUEST, 0, node, now), bytes, false);
        }
    }

    /// Stops waiting for a send. Its replies may still arrive, and are discarded.
    fn time_out_send(&mut self, id: u64, now: u64) {
        let Some(flight) = self.flights.get_mut(&id) else {
            return;
        };
        flight.abandoned = Added(true);
        let (request, part) = (flight.request, flight.part);
        self.outputs.push_back(RouterOutput::Close { id });
        self.unanswered(request, part, true, now);
    }

    /// Abandons the sends to unresponsive nodes whose slots now have another owner. They could otherwise wait forever.
    pub(super) fn leave_unresponsive_nodes(&mut self, now: u64) {
        if self.nodes.unresponsive.is_empty() {
            return;
        }
        let left = self.flights.iter().filter(|(_, flight)| {
            let part = self
                .requests
                .get(flight.request)
                .and_then(|request| request.parts.get(flight.part));
            let slot = part.and_then(|part| part.slot);
            let serves = slot.and_then(|slot| self.map.node_for_slot(slot)?.address.as_ref());
            !flight.abandoned.0
                && self.nodes.is_unresponsive(&flight.node)
                && serves.is_some_and(|node| *node != flight.node)
        });
        let left: Vec<u64> = left.map(|(id, _)| *id).collect();
        for id in left {
            self.time_out_send(id, now);
        }
    }
}
