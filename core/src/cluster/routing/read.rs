//! Chooses the node of a shard that serves a read.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use crate::added::Added;
use crate::cluster::map::{ClusterNode, Health, Shard, SlotMap};
use crate::random::Random;

/// The policy for choosing which node of a shard serves a read. Reads from replicas may return stale data, and each
/// connection to a replica must send `READONLY` once.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum ReadPolicy {
    /// Read from the primary. A replica is only used if the shard has no primary with a known address.
    #[default]
    Primary,
    /// Read from the replicas in turn, or from the primary if there are none.
    RoundRobinReplicas,
    /// Read from the primary and the replicas in turn.
    RoundRobin,
    /// Read from a random replica, or from the primary if there are none.
    RandomReplica,
    /// Read from a random node, primary or replica.
    Random,
    /// Read from the node with the lowest measured latency. Unmeasured nodes come first, so that they get measured.
    LowestLatency,
    /// Read from the replicas in this availability zone in turn. Fall back to the other replicas, then to the primary.
    Zone(String),
    /// Read from the replicas in this availability zone in turn. Fall back to the primary if it is in the zone, then to
    /// the other replicas, then to the primary.
    ZoneWithPrimary(String),
}

/// Chooses nodes for reads according to a policy. It is deterministic: the same seed and calls give the same choices.
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ReadRouter {
    policy: ReadPolicy,
    random: Random,
    /// Each shard's round-robin counter. Keyed by the primary's ID or address, so that it survives a new map.
    turns: BTreeMap<String, u32>,
    /// Smoothed latencies in microseconds, by node ID or address.
    latencies: BTreeMap<String, u64>,
    /// The initial value of each round-robin counter.
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) first_turn: Added<u32, 4>,
}

impl ReadRouter {
    /// Creates a read router with the given policy. `seed` determines its random choices.
    pub fn new(policy: ReadPolicy, seed: u64) -> Self {
        Self {
            policy,
            random: Random::new(seed),
            turns: BTreeMap::new(),
            latencies: BTreeMap::new(),
            first_turn: Added(0),
        }
    }

    /// Returns the read policy.
    pub fn policy(&self) -> &ReadPolicy {
        &self.policy
    }

    /// Records a latency sample in microseconds for the node with this ID (or address, if it has no ID). The latency is
    /// a moving average in which the latest sample has weight 1/8, as in TCP.
    pub fn measured(&mut self, node: &str, microseconds: u64) {
        match self.latencies.get_mut(node) {
            Some(known) => *known = *known - *known / 8 + microseconds / 8,
            None => {
                self.latencies.insert(node.into(), microseconds);
            }
        }
    }

    /// Chooses the node of `shard` for the next read, and returns its index in `map`. Replicas that are not online are
    /// skipped unless there is no other node. Returns `None` if no node of the shard has a known address.
    pub fn choose(&mut self, map: &SlotMap, shard: &Shard) -> Option<u16> {
        let usable = |index: &u16| map.node(*index).is_some_and(|node| node.address.is_some());
        // Fast path for the most common policy: a command with 10,000 keys calls this thousands of times.
        if self.policy == ReadPolicy::Primary
            && let Some(primary) = shard.primary.filter(usable)
        {
            return Some(primary);
        }
        let healthy = |index: &u16| map.node(*index).is_some_and(|node| node.health <= Health::Online);
        let primary = shard.primary.filter(usable);
        if self.policy == ReadPolicy::Primary && primary.is_some() {
            return primary;
        }
        let all: Vec<u16> = shard.replicas.iter().copied().filter(usable).collect();
        let healthy: Vec<u16> = all.iter().copied().filter(healthy).collect();
        // Unhealthy replicas are only used if there is neither a healthy one nor a primary.
        let replicas = if healthy.is_empty() && primary.is_none() {
            all
        } else {
            healthy
        };
        let all_nodes = || {
            primary
                .into_iter()
                .chain(replicas.iter().copied())
                .collect::<Vec<u16>>()
        };
        let key = shard
            .primary
            .and_then(|index| map.node(index))
            .map(ClusterNode::name)
            .unwrap_or_default();
        match &self.policy {
            ReadPolicy::Primary => primary.or_else(|| replicas.first().copied()),
            ReadPolicy::RoundRobinReplicas => self.next_turn(key, &replicas).or(primary),
            ReadPolicy::RoundRobin => self.next_turn(key, &all_nodes()),
            ReadPolicy::RandomReplica => self.any(&replicas).or(primary),
            ReadPolicy::Random => self.any(&all_nodes()),
            ReadPolicy::LowestLatency => {
                let latency = |index: &u16| {
                    let name = map.node(*index).map(ClusterNode::name);
                    name.and_then(|name| self.latencies.get(&name)).copied().unwrap_or(0)
                };
                all_nodes().into_iter().min_by_key(latency)
            }
            ReadPolicy::Zone(zone) | ReadPolicy::ZoneWithPrimary(zone) => {
                let near = |index: &u16| map.node(*index).is_some_and(|node| node.zone.as_ref() == Some(zone));
                let with_primary = matches!(self.policy, ReadPolicy::ZoneWithPrimary(_));
                let near_primary = primary.filter(|index| with_primary && near(index));
                let (near, far): (Vec<u16>, Vec<u16>) = replicas.iter().copied().partition(near);
                let first = if near.is_empty() {
                    None
                } else {
                    self.next_turn(key.clone(), &near)
                };
                first.or(near_primary).or_else(|| self.next_turn(key, &far)).or(primary)
            }
        }
    }

    fn next_turn(&mut self, key: String, indices: &[u16]) -> Option<u16> {
        if indices.is_empty() {
            return None;
        }
        let turn = self.turns.entry(key).or_insert(*self.first_turn);
        let index = indices[*turn as usize % indices.len()];
        *turn = turn.wrapping_add(1);
        Some(index)
    }

    fn any(&mut self, indices: &[u16]) -> Option<u16> {
        if indices.is_empty() {
            return None;
        }
        indices.get(self.random.below(indices.len() as u64) as usize).copied()
    }
}
