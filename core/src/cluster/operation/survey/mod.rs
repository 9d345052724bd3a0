//! Asks every node for its view, starting from the seeds.

pub(crate) mod findings;
pub(crate) mod health;
pub(crate) mod redundancy;
pub(crate) mod status;

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::connections::{Connections, Peer, Replies};
use super::obstacle::{Obstacle, Wait};
use super::survey::status::{Abilities, DEFAULT_NODE_TIMEOUT_MS, Status};
use super::{Cause, Goal};
use crate::cluster::{Address, ClusterNode, SLOTS};
use crate::hash::StateHasher;

const MAX_TIMEOUT_MS: u64 = 3_000;

/// Runs one survey after another.
#[derive(Clone, Default)]
pub(super) struct Surveyor {
    seeds: Vec<Address>,
    /// The addresses that the goal names.
    named: Vec<Address>,
    /// The members that last answered. They lead to the cluster while the seeds are down.
    known: Vec<(Address, ClusterNode)>,
    abilities: BTreeMap<Address, Abilities>,
    answers: BTreeMap<Address, Status>,
    failures: BTreeMap<Address, Obstacle>,
    timeout_ms: u64,
    is_brief: bool,
    pub(super) started: u64,
}

impl Surveyor {
    pub(super) fn new(seeds: Vec<Address>, goal: &Goal, timeout_ms: u64) -> Self {
        Self {
            seeds,
            named: goal.addresses(),
            is_brief: *goal == Goal::Check,
            timeout_ms: timeout_ms.min(MAX_TIMEOUT_MS),
            ..Self::default()
        }
    }

    /// Includes the addresses that have failed in the next survey. Until then, a dead node costs no further timeout.
    pub(super) fn retry_failures(&mut self) {
        self.failures = BTreeMap::new();
    }

    pub(super) fn record(&mut self, peer: Peer, replies: Replies) {
        let address = peer.address.clone();
        let asked = self.abilities.get(&address).copied().unwrap_or_default();
        match replies.and_then(|replies| Status::parse(peer, asked, &replies)) {
            // A node that was not asked for all that it has is asked again.
            Ok(status)
                if self.abilities.insert(address.clone(), status.abilities()).is_none()
                    && status.abilities().extend_query(self.is_brief) => {}
            Ok(status) => _ = self.answers.insert(address, status),
            Err(obstacle) => _ = self.failures.insert(address, obstacle),
        }
    }

    /// Queries the nodes that are still missing. Returns the survey if there are none.
    pub(super) fn advance(&mut self, connections: &mut Connections, now: u64) -> Option<Survey> {
        let (members, absent) = self.members();
        let given = self.seeds.iter().chain(&self.named).map(|address| (address, None));
        let known = self
            .known
            .iter()
            .map(|(address, node)| (address, node.hostname.as_ref()));
        let listed = absent
            .iter()
            .filter_map(|node| Some((node.address.as_ref()?, node.hostname.as_ref())));
        let mut missing = BTreeMap::new();
        for (address, hostname) in given.chain(known).chain(listed) {
            if !self.answers.contains_key(address) && !self.failures.contains_key(address) {
                missing.entry(address).or_insert(hostname);
            }
        }
        for (&address, hostname) in missing.iter() {
            let peer = connections.connect(address.clone(), hostname.cloned());
            let query = Status::query(self.abilities.get(address).copied().unwrap_or_default(), self.is_brief);
            connections.send(&peer, query, self.timeout_ms, now);
        }
        missing.is_empty().then(|| self.finish(&members, absent))
    }

    /// Returns the addresses of the members that have answered, and their lines about all other members.
    fn members(&self) -> (Vec<Address>, Vec<ClusterNode>) {
        let mut by_id = BTreeMap::new();
        for status in self.answers.values() {
            by_id.entry(status.id()).or_insert(status);
        }
        let known = self.known.iter().filter_map(|(_, node)| by_id.get(&&*node.id).copied());
        let seeds = self.seeds.iter().filter_map(|seed| self.answers.get(seed));
        // A node that was removed or reset knows no slots.
        let first = known.chain(seeds).find(|status| !status.ranges.is_empty());
        let mut pending = Vec::from_iter(first);
        let (mut members, mut absent) = (BTreeMap::new(), Vec::new());
        while let Some(status) = pending.pop() {
            if members.insert(status.id(), status.address()).is_none() {
                for node in status.map.nodes() {
                    match by_id.get(&&*node.id) {
                        Some(answer) => pending.push(answer),
                        None => absent.push(node.clone()),
                    }
                }
            }
        }
        (members.into_values().cloned().collect(), absent)
    }

    fn finish(&mut self, members: &[Address], mut absent: Vec<ClusterNode>) -> Survey {
        let processes = Vec::from_iter(self.answers.iter().map(|(address, status)| Process {
            address: address.clone(),
            node_id: status.id().into(),
            run_id: status.info("run_id").into(),
        }));
        let nodes = Vec::from_iter(members.iter().filter_map(|address| self.answers.remove(address)));
        if !nodes.is_empty() {
            self.known = nodes
                .iter()
                .map(|node| (node.address().clone(), node.me.clone()))
                .collect();
        }
        let mut owners = alloc::vec![u16::MAX; usize::from(SLOTS)];
        for (node, index) in nodes.iter().zip(0..u16::MAX) {
            node.slots.iter().for_each(|slot| owners[usize::from(*slot)] = index);
        }
        // Keep the most hopeful line about each node.
        let rank = |node: &ClusterNode| (node.id.clone(), node.address.is_none(), node.health);
        absent.sort_by_key(rank);
        absent.dedup_by(|node, kept| node.id == kept.id);
        let rest = core::mem::take(&mut self.answers);
        let outsiders = rest
            .iter()
            .filter(|(_, status)| nodes.iter().all(|node| node.id() != status.id()));
        Survey {
            outsiders: outsiders.map(|(_, status)| status.clone()).collect(),
            failures: self.failures.clone(),
            nodes,
            absent,
            processes,
            owners,
        }
    }
}

/// The server that answered at an address.
struct Process {
    address: Address,
    node_id: String,
    run_id: String,
}

/// The views of all nodes, at about one time.
pub(super) struct Survey {
    /// The members that answered, in the order of their IDs.
    pub(super) nodes: Vec<Status>,
    /// The other members.
    pub(super) absent: Vec<ClusterNode>,
    /// The nodes that answered, and that no member knows.
    pub(super) outsiders: Vec<Status>,
    processes: Vec<Process>,
    failures: BTreeMap<Address, Obstacle>,
    /// For each slot, the index of a node that claims it.
    owners: Vec<u16>,
}

impl Survey {
    pub(super) fn primaries(&self) -> impl Iterator<Item = &Status> + Clone {
        self.nodes.iter().filter(|node| node.is_primary())
    }

    pub(super) fn node(&self, id: &str) -> Option<&Status> {
        self.nodes.get(self.nodes.binary_search_by_key(&id, Status::id).ok()?)
    }

    pub(super) fn absent_node(&self, id: &str) -> Option<&ClusterNode> {
        self.absent.iter().find(|node| node.id == id)
    }

    pub(super) fn replicas_of<'a>(&'a self, id: &'a str) -> impl Iterator<Item = &'a Status> + Clone {
        self.nodes
            .iter()
            .filter(move |node| !node.is_primary() && node.primary() == Some(id))
    }

    /// Returns a primary and its replicas.
    pub(super) fn shard<'a>(&'a self, primary: &'a Status) -> impl Iterator<Item = &'a Status> + Clone {
        [primary].into_iter().chain(self.replicas_of(primary.id()))
    }

    /// Returns whether a primary has a replica, also one that has not answered.
    pub(super) fn has_replica(&self, primary: &Status) -> bool {
        let is_own = |node: &ClusterNode| primary.primary_of(&node.id) == Some(primary.id());
        self.replicas_of(primary.id()).next().is_some() || self.absent.iter().any(is_own)
    }

    /// Returns each primary that has restarted without its keys, with the replica that has the most of them.
    pub(super) fn losses(&self) -> impl Iterator<Item = (&Status, &Status)> {
        self.voters().filter_map(|primary| {
            let holders = self
                .replicas_of(primary.id())
                .filter(|replica| replica.has_lost_writes(primary));
            Some((
                primary,
                holders.max_by_key(|replica| replica.number("slave_repl_offset"))?,
            ))
        })
    }

    /// Returns the primaries that have slots, and so a vote.
    pub(super) fn voters(&self) -> impl Iterator<Item = &Status> + Clone {
        self.primaries().filter(|node| !node.slots.is_empty())
    }

    /// Returns the members that have not answered, and that are listed with slots.
    pub(super) fn absent_voters(&self) -> impl Iterator<Item = &ClusterNode> {
        self.absent
            .iter()
            .filter(|node| !self.listed_slots(&node.id).is_empty())
    }

    /// Returns the slots that no answering node claims, and that one of them lists for the node `id`.
    pub(super) fn listed_slots(&self, id: &str) -> Vec<u16> {
        let mut slots = self.unowned();
        slots.retain(|slot| self.listed_owner(*slot).is_some_and(|node| node.id == id));
        slots
    }

    /// Returns the node that claims a slot itself.
    pub(super) fn owner(&self, slot: u16) -> Option<&Status> {
        self.nodes.get(usize::from(*self.owners.get(usize::from(slot))?))
    }

    /// Returns the node that a member lists as a slot's owner.
    pub(super) fn listed_owner(&self, slot: u16) -> Option<&ClusterNode> {
        self.nodes.iter().find_map(|node| node.map.node_for_slot(slot))
    }

    /// Returns the longest ranges of slots that one node claims, or that none claims.
    pub(super) fn ranges(&self) -> Vec<(core::ops::Range<u16>, Option<&Status>)> {
        let mut end = 0;
        let ranges = self.owners.chunk_by(|one, next| one == next).map(|run| {
            let start = end;
            end += run.len() as u16;
            (start..end, self.owner(start))
        });
        ranges.collect()
    }

    pub(super) fn unowned(&self) -> Vec<u16> {
        let unowned = self.ranges().into_iter().filter(|(_, owner)| owner.is_none());
        unowned.flat_map(|(slots, _)| slots).collect()
    }

    pub(super) fn open_slots(&self) -> impl Iterator<Item = u16> {
        self.primaries()
            .flat_map(|node| node.map.open_slots())
            .map(|open| open.slot)
    }

    /// Returns the node that answered at an address, whether or not it is a member.
    pub(super) fn at(&self, address: &Address) -> Result<&Status, Obstacle> {
        let id = self.process_at(address).map(|process| &*process.node_id);
        let found = self
            .nodes
            .iter()
            .chain(&self.outsiders)
            .find(|node| Some(node.id()) == id);
        found.ok_or_else(|| self.failure_at(address))
    }

    /// Like [`Self::at`], but fails if another process has that node's ID, as with a copied `nodes.conf`.
    pub(super) fn only_node_at(&self, address: &Address) -> Result<&Status, Obstacle> {
        let twin = self.process_at(address).and_then(|process| {
            let is_twin = |other: &&Process| other.node_id == process.node_id && other.run_id != process.run_id;
            self.processes.iter().find(is_twin)
        });
        if let Some(Process { address: twin, .. }) = twin {
            let reason = format!("has the same node ID as {twin}; run CLUSTER RESET HARD on the new node");
            return Err(Obstacle::invalid(address, reason));
        }
        self.at(address)
    }

    fn process_at(&self, address: &Address) -> Option<&Process> {
        self.processes.iter().find(|process| process.address == *address)
    }

    pub(super) fn failure_at(&self, address: &Address) -> Obstacle {
        let replaced = || Obstacle::new(address, Cause::Unreachable("another node has its address".into()));
        self.failures.get(address).cloned().unwrap_or_else(replaced)
    }

    /// Returns the ID of the member that a goal names.
    pub(super) fn resolve(&self, name: &str) -> Result<&str, Obstacle> {
        let address = Address::parse(name);
        let answered = address.as_ref().and_then(|address| self.at(address).ok());
        let is_at = |node: &ClusterNode| {
            node.address
                .as_ref()
                .zip(address.as_ref())
                .is_some_and(|(listed, named)| {
                    listed == named || (listed.port == named.port && node.hostname.as_ref() == Some(&named.host))
                })
        };
        let mut members = self.nodes.iter().map(|node| &node.me).chain(&self.absent);
        let found = members.find(|node| match answered {
            Some(answered) => node.id == answered.id(),
            None => node.id.eq_ignore_ascii_case(name) || is_at(node),
        });
        let unknown = || Obstacle::from(Cause::UnknownNode(name.into())).waiting(Wait::Briefly);
        found.map(|node| &*node.id).ok_or_else(unknown)
    }

    /// Returns the member that a goal names, which must have answered.
    pub(super) fn answering(&self, name: &str) -> Result<&Status, Obstacle> {
        let id = self.resolve(name)?;
        self.node(id)
            .ok_or_else(|| match self.absent_node(id).and_then(|node| node.address.as_ref()) {
                Some(address) => self.failure_at(address),
                None => Cause::Unreachable(format!("node {id} has no address")).into(),
            })
    }

    /// Fails unless the seeds lead to exactly one cluster.
    pub(super) fn require_cluster(&self, seeds: &[Address]) -> Result<(), Obstacle> {
        let mut obstacles = seeds
            .iter()
            .filter_map(|seed| match (self.at(seed), self.nodes.first()) {
                (Err(failure), None) => Some(failure),
                (Ok(_), None) => Some(
                    Obstacle::invalid(seed, "knows no slots; pass a member of the cluster as the seed")
                        .waiting(Wait::UntilTimeout),
                ),
                (Ok(node), Some(member)) if self.is_foreign(node) => {
                    Some(Obstacle::invalid(seed, format!("is not in the cluster of {member}")))
                }
                (_, Some(_)) => None,
            });
        obstacles.next().map_or(Ok(()), Err)
    }

    /// Returns whether a node belongs to another cluster.
    pub(super) fn is_foreign(&self, node: &Status) -> bool {
        !node.ranges.is_empty() && node.map.nodes().iter().all(|known| self.node(&known.id).is_none())
    }

    /// Returns the line of a peer that reaches a node.
    pub(super) fn listing(&self, node: &Status) -> Option<&ClusterNode> {
        let mut lines = self.nodes.iter().filter_map(|viewer| viewer.view_of(node.id()));
        lines.find(|line| !line.myself && line.is_reached())
    }

    pub(super) fn node_timeout_ms(&self) -> u64 {
        let timeouts = self.nodes.iter().map(|node| node.node_timeout_ms);
        timeouts.min().unwrap_or(DEFAULT_NODE_TIMEOUT_MS)
    }

    /// Returns a hash of the primaries' own claims, open slots and epochs.
    pub(super) fn fingerprint(&self) -> u64 {
        let mut hasher = StateHasher::new();
        for (slots, owner) in self.ranges() {
            hasher.u64(slots.end.into());
            hasher.option(owner.map(|node| node.peer.link));
        }
        for node in self.primaries() {
            hasher.option(node.me.config_epoch);
            node.map
                .open_slots()
                .iter()
                .for_each(|open| hasher.u64(open.slot.into()));
        }
        hasher.finish()
    }
}
