//! Fetches a cluster's slot map, trying one node after another.

use alloc::collections::{BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use crate::client::connections::connection::earlier;
use crate::client::connections::pending_outputs::Outbox;
use crate::client::connections::transaction::error_text;
use crate::client::reports::error::Error;
use crate::client::reports::events::{Event, EventKind, Level};
use crate::client::settings::config::Config;
use crate::cluster::{Address, Change, NodeRole, SlotMap};
use crate::resp::View;

/// The ID of the slot map request, used instead of a router send ID.
pub(crate) const MAP_REQUEST: u64 = u64::MAX;

/// How long to wait for a node's slot map before also querying the next node, in milliseconds.
const MAP_TIMEOUT_MS: u64 = 1_000;

#[derive(Clone, Debug, Default)]
pub(crate) struct Topology {
    /// The nodes that have not been queried yet.
    candidates: VecDeque<Address>,
    /// When the next candidate is queried.
    deadline: Option<u64>,
    /// When the map is fetched again without a reason.
    refresh_at: Option<u64>,
    /// When the latest fetch ended, with or without a map.
    ended_at: u64,
    /// The connections that need a map to find their node.
    waiting: Vec<usize>,
    /// The latest map as a node gave it. The router's own also follows redirects.
    fetched: SlotMap,
    /// The latest refusal of a handshake or of `CLUSTER SLOTS`.
    pub(crate) refusal: Option<Error>,
}

pub(crate) fn addresses(map: &SlotMap) -> BTreeSet<Address> {
    map.nodes().iter().filter_map(|node| node.address.clone()).collect()
}

/// How a slot map differs from the previous one.
#[derive(Default)]
struct MapChange {
    moved_slots: usize,
    /// Each former primary, with the replica that has replaced it.
    failovers: BTreeSet<(Address, Address)>,
}

impl MapChange {
    /// Returns `None` for the first map, and if no slot, node or role has changed.
    fn between(old: &SlotMap, new: &SlotMap) -> Option<Self> {
        let mut found = None::<Self>;
        let changes = if old.nodes().is_empty() {
            Vec::new()
        } else {
            new.diff(old)
        };
        for change in changes {
            let found = found.get_or_insert_default();
            let Change::Slots { slots, .. } = change else { continue };
            found.moved_slots += slots.len();
            let owner = |map: &SlotMap| map.node_for_slot(*slots.start())?.address.clone();
            let was_replica = |address: &Address| role_of(old, address) == Some(NodeRole::Replica);
            found.failovers.extend(owner(old).zip(owner(new).filter(was_replica)));
        }
        found
    }
}

pub(crate) fn role_of(map: &SlotMap, address: &Address) -> Option<NodeRole> {
    Some(map.node(map.find_address(address)?)?.role)
}

impl Topology {
    pub(crate) fn next_tick_ms(&self) -> Option<u64> {
        earlier(self.deadline, self.refresh_at)
    }

    /// Returns whether a refresh has ended within the last second. If not, a command for every shard causes one.
    pub(crate) fn is_recent(&self, now: u64) -> bool {
        now.saturating_sub(self.ended_at) <= MAP_TIMEOUT_MS
    }

    pub(crate) fn is_node_overdue(&self, now: u64) -> bool {
        self.deadline.is_some_and(|deadline| deadline <= now)
    }

    /// Returns whether the periodic refresh is due, and schedules the next.
    pub(crate) fn take_due_refresh(&mut self, config: &Config, now: u64) -> bool {
        let due = self.refresh_at.as_mut().filter(|at| **at <= now);
        due.map(|at| *at = now.saturating_add(config.refresh_ms)).is_some()
    }

    pub(crate) fn begin(&mut self, candidates: Vec<Address>) {
        self.candidates = candidates.into();
    }

    /// Returns the next node to ask. Earlier ones may still answer.
    pub(crate) fn next_node(&mut self, config: &Config, now: u64) -> Option<Address> {
        let node = self.candidates.pop_front();
        let timeout = match self.candidates.is_empty() {
            true => config.connect_timeout_ms.max(MAP_TIMEOUT_MS),
            false => MAP_TIMEOUT_MS,
        };
        self.deadline = node.as_ref().map(|_| now.saturating_add(timeout));
        if node.is_none() {
            self.ended_at = now;
        }
        node
    }

    pub(crate) fn add_waiting(&mut self, index: usize) {
        self.waiting.push(index);
    }

    pub(crate) fn take_waiting(&mut self) -> Vec<usize> {
        core::mem::take(&mut self.waiting)
    }

    /// Handles a node's reply to `CLUSTER SLOTS`. A usable map ends the fetch.
    pub(crate) fn replied(&mut self, node: &Address, reply: View<'_>, config: &Config, now: u64) -> Option<SlotMap> {
        if let Some(message) = error_text(&reply) {
            let (address, message) = (node.clone(), String::from_utf8_lossy(message).into_owned());
            self.refusal = Some(Error::Refused { address, message });
        }
        let map = SlotMap::from_slots(reply, node)
            .ok()
            .filter(|map| !map.nodes().is_empty())?;
        self.candidates = VecDeque::new();
        self.deadline = None;
        self.refusal = None;
        self.ended_at = now;
        self.refresh_at = (config.refresh_ms > 0).then(|| now.saturating_add(config.refresh_ms));
        Some(map)
    }

    /// Reports how a map from `node` differs from the previous one. Returns the primaries that were failed over.
    pub(crate) fn compare(&mut self, map: &SlotMap, node: &Address, outbox: &mut Outbox) -> Vec<Address> {
        let Some(change) = MapChange::between(&core::mem::replace(&mut self.fetched, map.clone()), map) else {
            return Vec::new();
        };
        outbox.emit(|| Event::new(EventKind::MapChange, Level::Info, Some(node), None).with_count(change.moved_slots));
        change
            .failovers
            .iter()
            .for_each(|(from, to)| outbox.record_failover(from, to));
        change.failovers.into_iter().map(|(from, _)| from).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_topology_fetch_continues_after_an_error_and_ends_with_a_map() {
        let (mut topology, config, mut decoder) =
            (Topology::default(), Config::default(), crate::resp::Decoder::default());
        topology.begin(["a", "b", "c"].map(|host| Address::new(host, 1)).into());
        decoder.feed(b"-NOPERM\r\n*1\r\n*3\r\n:0\r\n:9\r\n*2\r\n+b\r\n:1\r\n");
        for is_refused in [true, false] {
            let node = topology.next_node(&config, 0).expect("a node");
            let map = topology.replied(&node, decoder.poll().expect("RESP").expect("a reply"), &config, 0);
            assert_eq!(
                [map.is_none(), topology.deadline.is_some(), topology.refusal.is_some()],
                [is_refused; 3]
            );
        }
    }
}
