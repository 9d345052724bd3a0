//! Fetches a cluster's slot map, trying one node after another.

use alloc::collections::{BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use super::connection::State;
use super::error::Error;
use super::events::{Event, EventKind, Level};
use super::machine::Client;
use super::queue::{PendingRequest, RequestKind};
use super::replies::error_text;
use crate::cluster::{Address, Change, NodeRole, SlotMap};
use crate::resp::write_command;

/// The ID of the slot map request, used instead of a router send ID.
pub(super) const MAP_REQUEST: u64 = u64::MAX;

/// How long to wait for a node's slot map before also querying the next node, in milliseconds.
const MAP_TIMEOUT_MS: u64 = 1_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Topology {
    /// The nodes that have not been queried yet.
    candidates: VecDeque<Address>,
    /// When the next candidate is queried.
    pub(super) deadline: Option<u64>,
    /// When the map is fetched again without a reason.
    pub(super) refresh_at: Option<u64>,
    /// The connections that need a map to find their node.
    waiting: Vec<usize>,
    /// The latest refusal of a handshake or of `CLUSTER SLOTS`.
    pub(super) refusal: Option<Error>,
}

fn addresses(map: &SlotMap) -> BTreeSet<Address> {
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

fn role_of(map: &SlotMap, address: &Address) -> Option<NodeRole> {
    Some(map.node(map.find_address(address)?)?.role)
}

impl Client {
    pub(super) fn owner_of(&self, slot: u16) -> Option<Address> {
        self.map()?.node_for_slot(slot)?.address.clone()
    }

    /// Returns the address of some node. The choice varies with `failures` and with the random seed.
    pub(super) fn any_node(&self, failures: u32) -> Option<Address> {
        let nodes = self.map()?.nodes().iter();
        let known: Vec<&Address> = nodes.filter_map(|node| node.address.as_ref()).collect();
        let index = self
            .config
            .seed
            .wrapping_add(failures.into())
            .checked_rem(known.len() as u64)?;
        known.get(index as usize).map(|address| (*address).clone())
    }

    /// Makes the router request a new slot map. Call [`poll_router`](Self::poll_router) afterwards.
    pub(super) fn refresh_map(&mut self) {
        if let Some(cluster) = &mut self.cluster {
            cluster.routed.router_mut().refresh(self.now);
        }
    }

    pub(super) fn wait_for_map(&mut self, index: usize) {
        let Some(cluster) = &mut self.cluster else { return };
        self.connections[index].state = State::Resolving;
        cluster.topology.waiting.push(index);
        self.refresh_map();
        self.poll_router();
    }

    pub(super) fn no_map_error(&self) -> Error {
        let refusal = self
            .cluster
            .as_ref()
            .and_then(|cluster| cluster.topology.refusal.clone());
        refusal.unwrap_or_else(|| self.with_node_failure(Error::Unreachable(self.config.servers.first().clone())))
    }

    pub(super) fn fetch_map(&mut self, candidates: Vec<Address>) {
        let candidates = self.suspected_last(candidates);
        if let Some(cluster) = &mut self.cluster {
            cluster.topology.candidates = candidates.into();
            self.query_next_node();
        }
    }

    /// Requests the slot map from the next candidate. Earlier candidates may still answer.
    pub(super) fn query_next_node(&mut self) {
        let Some(cluster) = &mut self.cluster else { return };
        let topology = &mut cluster.topology;
        let Some(node) = topology.candidates.pop_front() else {
            topology.deadline = None;
            cluster.routed.router_mut().topology_failed(self.now);
            for index in core::mem::take(&mut topology.waiting) {
                self.connections[index].state = State::Disconnected { retry_at: self.now };
                self.fail_all(index, &self.no_map_error());
                self.session_skipped_command(index);
            }
            return;
        };
        let timeout = match topology.candidates.is_empty() {
            true => self.config.connect_timeout_ms.max(MAP_TIMEOUT_MS),
            false => MAP_TIMEOUT_MS,
        };
        topology.deadline = Some(self.now.saturating_add(timeout));
        let index = self.node_connection(node, false, false);
        let pending = PendingRequest {
            request: MAP_REQUEST,
            ..PendingRequest::internal(RequestKind::Command)
        };
        self.push(index, pending, |buffer| write_command(&[b"CLUSTER", b"SLOTS"], buffer));
    }

    /// Handles the decoder's last reply, which answers `CLUSTER SLOTS`.
    pub(super) fn map_replied(&mut self, index: usize) {
        let connection = &self.connections[index];
        let (Some(cluster), Some(reply)) = (&mut self.cluster, connection.socket.decoder.last().next()) else {
            return;
        };
        let topology = &mut cluster.topology;
        if let Some(message) = error_text(&reply) {
            topology.refusal = Some(Error::Refused {
                address: connection.address.clone(),
                message: String::from_utf8_lossy(message).into_owned(),
            });
        }
        let map = SlotMap::from_slots(reply, &connection.address).ok();
        let Some(map) = map.filter(|map| !map.nodes().is_empty()) else {
            return self.query_next_node();
        };
        let waiting = core::mem::take(topology).waiting;
        topology.refresh_at = (self.config.refresh_ms > 0).then(|| self.now.saturating_add(self.config.refresh_ms));
        let gone = &addresses(cluster.routed.router().map()) - &addresses(&map);
        let change = MapChange::between(&core::mem::replace(&mut cluster.fetched_map, map.clone()), &map);
        cluster.routed.router_mut().topology(map, self.now);
        self.answer_node_lists(index);
        if let Some(change) = change {
            self.record_map_change(index, &change);
            for replaced in self.indexes(|other| change.failovers.iter().any(|(from, _)| *from == other.address)) {
                self.limit_wait(replaced);
            }
        }
        for index in waiting {
            self.connections[index].state = State::Disconnected { retry_at: self.now };
            self.open(index);
        }
        gone.iter().for_each(|node| self.drain_node(node));
        // These connections held writes for an unresponsive node that is no longer a primary.
        for index in self.indexes(|other| other.is_retired && !self.is_primary(&other.address)) {
            self.close(index);
        }
    }

    fn record_map_change(&mut self, index: usize, change: &MapChange) {
        self.emit(|client| {
            let source = Some(&client.connections[index].address);
            Event::new(EventKind::MapChange, Level::Info, source, None).with_count(change.moved_slots)
        });
        for (from, to) in &change.failovers {
            self.record_failover(from, to);
        }
    }

    fn is_primary(&self, address: &Address) -> bool {
        self.map().and_then(|map| role_of(map, address)) == Some(NodeRole::Primary)
    }
}
