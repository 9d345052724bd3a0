//! Spreads the nodes of a new cluster's shards over hosts. `hosts` has a number for the host of each node, and a replica
//! is a pair of node indices: its own and its primary's.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::address::Address;
use crate::host::normalized;
use crate::random::Random;

/// The penalty for a replica on its primary's host. Replicas that only share a host with each other cost 1 each.
const BESIDE_PRIMARY: u32 = 10_000;
const SWAPS_PER_NODE: usize = 500;

/// Numbers the hosts in the order of their names, and returns the number of each node's host.
pub(super) fn host_numbers(nodes: &[Address]) -> Vec<usize> {
    let names: Vec<String> = nodes.iter().map(|node| normalized(&node.host)).collect();
    let mut numbers = BTreeMap::new();
    for name in &names {
        numbers.insert(name, 0);
    }
    for (rank, number) in numbers.values_mut().enumerate() {
        *number = rank;
    }
    names.iter().map(|name| numbers[name]).collect()
}

/// Returns the node indices, taking one node from each host in turn. Hosts are in order of first appearance.
pub(super) fn interleave(hosts: &[usize]) -> Vec<usize> {
    let mut by_host = alloc::vec![VecDeque::new(); hosts.len()];
    let mut turns = VecDeque::new();
    for (index, &host) in hosts.iter().enumerate() {
        if by_host[host].is_empty() {
            turns.push_back(host);
        }
        by_host[host].push_back(index);
    }
    let mut order = Vec::new();
    while let Some(host) = turns.pop_front() {
        if let Some(index) = by_host[host].pop_front() {
            order.push(index);
            turns.push_back(host);
        }
    }
    order
}

/// Assigns `replicas` replicas to each primary, from other hosts where possible. Leftover nodes are distributed one per
/// primary.
pub(super) fn assign(hosts: &[usize], primaries: &[usize], rest: &[usize], replicas: usize) -> Vec<(usize, usize)> {
    // Rotate by one, so that a replica is less likely to get the primary on its own host.
    let mut remaining: VecDeque<usize> = rest.iter().skip(1).chain(rest.first()).copied().collect();
    let wanted = primaries
        .iter()
        .flat_map(|primary| core::iter::repeat_n(primary, replicas));
    let take = |&primary: &usize| {
        let other_host = remaining.iter().position(|index| hosts[*index] != hosts[primary]);
        Some((remaining.remove(other_host.unwrap_or(0))?, primary))
    };
    wanted.chain(primaries.iter().cycle()).map_while(take).collect()
}

/// Swaps replicas at random, never for the worse (`clusterManagerOptimizeAntiAffinity`). Returns the final penalty.
pub(super) fn improve(hosts: &[usize], replicas: &mut [(usize, usize)], seed: u64) -> u32 {
    let mut random = Random::new(seed);
    let others = replicas.len().saturating_sub(1) as u64;
    let mut layout = Layout::new(hosts, replicas);
    for _ in 0..SWAPS_PER_NODE * hosts.len() {
        if others == 0 || layout.offenders.is_empty() {
            break;
        }
        let first = layout.offender(random.below(layout.offenders.len() as u64) as usize);
        let second = random.below(others) as usize;
        let second = second + usize::from(second >= first);
        let before = layout.penalty;
        layout.swap(first, second);
        if layout.penalty > before {
            layout.swap(first, second);
        }
    }
    u32::try_from(layout.penalty).unwrap_or(u32::MAX)
}

/// The nodes of one shard on one host: the host's number and the primary's index.
type Group = (usize, usize);

/// An assignment and its penalty (`clusterManagerGetAntiAffinityScore`), which a swap updates without a recount.
struct Layout<'a> {
    hosts: &'a [usize],
    replicas: &'a mut [(usize, usize)],
    /// For each primary, the indices into `replicas` of its own.
    shards: Vec<Vec<usize>>,
    /// The groups that have a penalty.
    offenders: BTreeMap<Group, u64>,
    penalty: u64,
}

impl<'a> Layout<'a> {
    fn new(hosts: &'a [usize], replicas: &'a mut [(usize, usize)]) -> Self {
        let mut layout = Self {
            hosts,
            replicas,
            shards: alloc::vec![Vec::new(); hosts.len()],
            offenders: BTreeMap::new(),
            penalty: 0,
        };
        for index in 0..layout.replicas.len() {
            layout.shards[layout.replicas[index].1].push(index);
            layout.rescore(layout.group_of(index));
        }
        layout
    }

    fn group_of(&self, index: usize) -> Group {
        let (node, primary) = self.replicas[index];
        (self.hosts[node], primary)
    }

    fn members(&self, group: Group) -> impl Iterator<Item = usize> {
        let shard = self.shards[group.1].iter().copied();
        shard.filter(move |index| self.group_of(*index) == group)
    }

    /// Returns the first replica of the offending group at `position`.
    fn offender(&self, position: usize) -> usize {
        let group = self.offenders.keys().nth(position);
        group.and_then(|group| self.members(*group).min()).unwrap_or(0)
    }

    fn rescore(&mut self, group: Group) {
        let penalty = match self.members(group).count() as u64 {
            count if self.hosts[group.1] == group.0 => count * u64::from(BESIDE_PRIMARY),
            1 => 0,
            count => count,
        };
        let old = match penalty {
            0 => self.offenders.remove(&group),
            _ => self.offenders.insert(group, penalty),
        };
        self.penalty = self.penalty + penalty - old.unwrap_or(0);
    }

    /// Exchanges the primaries of two replicas.
    fn swap(&mut self, first: usize, second: usize) {
        let (one, other) = (self.group_of(first), self.group_of(second));
        if one.1 == other.1 {
            return;
        }
        for (primary, old, new) in [(one.1, first, second), (other.1, second, first)] {
            self.shards[primary].retain(|index| *index != old);
            self.shards[primary].push(new);
            self.replicas[new].1 = primary;
        }
        for group in [one, other, (one.0, other.1), (other.0, one.1)] {
            self.rescore(group);
        }
    }
}
