//! Plans a new cluster (`redis-cli --cluster create`).

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use super::{PlanningError, Step, refuse_duplicates};
use crate::cluster::SLOTS;
use crate::cluster::address::Address;
use crate::host::{is_ip, normalized};
use crate::random::Random;
use crate::sorted_map::SortedMap;

/// The default distance from a node's port to its bus port.
const BUS_PORT_OFFSET: u16 = 10_000;

/// The address at which the other nodes reach the first node of a new cluster. `CLUSTER MEET` takes an IP address and
/// connects to the bus port.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct Meeting {
    /// The first node's IP address. Required if its host is a name.
    pub ip: Option<String>,
    /// The first node's bus port: the number after `@` in its `CLUSTER NODES`. Required if the server sets
    /// `cluster-port`.
    pub bus_port: Option<u16>,
}

/// The assignment of roles and slots in a new cluster. Nodes are indices into the list that was planned for.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Creation {
    /// The node index of each primary, with its range of slots.
    pub primaries: Vec<(usize, RangeInclusive<u16>)>,
    /// The node index of each replica, with the node index of its primary.
    pub replicas: Vec<(usize, usize)>,
    /// The penalty for nodes of one shard that share a host. 0 is best. Each replica on its primary's host adds 10,000.
    pub affinity: u32,
}

/// Plans a cluster with `replicas` replicas per primary, as `redis-cli --cluster create` does. Primaries are picked
/// from the hosts in turn and get consecutive slot ranges. Where possible, the nodes of a shard are on different hosts.
///
/// If the first assignment does not achieve that, replicas are swapped at random, at most 500 times per node and never
/// for the worse. `seed` determines the swaps; `redis-cli` seeds with the time.
///
/// # Errors
/// [`PlanningError::TooFewPrimaries`], [`PlanningError::Twice`].
///
/// ```
/// use quorate::cluster::{Address, planning};
///
/// let nodes: Vec<Address> = (1..=6).map(|host| Address::new(format!("10.0.0.{host}"), 6379)).collect();
/// let creation = planning::create(&nodes, 1, 0)?;
/// assert_eq!(creation.primaries, [(0, 0..=5460), (1, 5461..=10922), (2, 10923..=16383)]);
/// assert_eq!(creation.replicas, [(4, 0), (5, 1), (3, 2)]);
/// # Ok::<(), planning::PlanningError>(())
/// ```
pub fn create(nodes: &[Address], replicas: usize, seed: u64) -> Result<Creation, PlanningError> {
    refuse_duplicates(nodes.iter().map(|node| (node, "")))?;
    let nodes: Vec<Address> = nodes
        .iter()
        .map(|node| Address::new(normalized(&node.host), node.port))
        .collect();
    let nodes = &nodes[..];
    let count = nodes.len() / replicas.saturating_add(1);
    if count < 3 {
        return Err(PlanningError::TooFewPrimaries {
            nodes: nodes.len(),
            replicas,
            primaries: count,
        });
    }
    let order = interleave(nodes);
    let (primaries, rest) = order.split_at(count);
    let mut creation = Creation {
        primaries: primaries.iter().copied().zip(slot_ranges(count)).collect(),
        replicas: assign(nodes, primaries, rest, replicas),
        affinity: 0,
    };
    improve(nodes, &mut creation, seed);
    Ok(creation)
}

impl Creation {
    /// Returns the steps that create the cluster, in a safe order: assign slots, set epochs, meet, wait for agreement,
    /// then attach the replicas. `nodes` must be the list that was planned for, and `names` their node IDs.
    ///
    /// Prefer [`try_steps`](Self::try_steps). If the first node's host is a name, these steps fail at once, before they
    /// change a server.
    pub fn steps(&self, nodes: &[Address], names: &[String]) -> Vec<Step> {
        self.plan(nodes, names, &Meeting::default())
    }

    /// Returns the [`steps`](Self::steps) after checking the input, for a first node that may have a host name or its
    /// own bus port.
    ///
    /// # Errors
    /// - [`PlanningError::InvalidNodes`]: a node or a node ID is missing, or `meeting` lacks a field that the first
    ///   node needs.
    /// - [`PlanningError::Twice`]: two nodes have the same address or ID.
    pub fn try_steps(
        &self,
        nodes: &[Address],
        names: &[String],
        meeting: &Meeting,
    ) -> Result<Vec<Step>, PlanningError> {
        let invalid = |reason: String| Err(PlanningError::InvalidNodes(reason));
        let name = |index: usize| names.get(index).map_or("", String::as_str);
        refuse_duplicates(nodes.iter().enumerate().map(|(index, node)| (node, name(index))))?;
        let planned = self.primaries.iter().map(|(index, _)| *index);
        let mut planned = planned.chain(self.replicas.iter().map(|(index, _)| *index));
        if let Some(index) = planned.find(|index| *index >= nodes.len()) {
            return invalid(format!(
                "the plan uses node {index}, but only {} nodes are given",
                nodes.len()
            ));
        }
        if let Some((_, index)) = self.replicas.iter().find(|(_, primary)| name(*primary).is_empty()) {
            return invalid(format!("the ID (CLUSTER MYID) of node {index} is missing"));
        }
        if let Some(first) = nodes.first() {
            let ip = meeting.ip.as_ref().unwrap_or(&first.host);
            if !is_ip(ip) {
                return invalid(format!(
                    "CLUSTER MEET needs an IP address: resolve {ip} and pass the result as ip"
                ));
            }
            if meeting
                .bus_port
                .or(first.port.checked_add(BUS_PORT_OFFSET))
                .unwrap_or(0)
                == 0
            {
                return invalid(format!("the bus port of {first} is unknown: pass its cluster-port"));
            }
        }
        Ok(self.plan(nodes, names, meeting))
    }

    fn plan(&self, nodes: &[Address], names: &[String], meeting: &Meeting) -> Vec<Step> {
        let mut steps = Vec::new();
        for (index, slots) in &self.primaries {
            let words: Vec<String> = slots.clone().map(|slot| slot.to_string()).collect();
            let words = ["CLUSTER", "ADDSLOTS"]
                .into_iter()
                .chain(words.iter().map(String::as_str));
            steps.extend(
                nodes
                    .get(*index)
                    .map(|node| Step::command(node, &words.collect::<Vec<_>>())),
            );
        }
        for (epoch, node) in nodes.iter().enumerate() {
            steps.push(Step::command(
                node,
                &["CLUSTER", "SET-CONFIG-EPOCH", &(epoch + 1).to_string()],
            ));
        }
        if let Some(first) = nodes.first() {
            let ip = meeting.ip.as_ref().unwrap_or(&first.host);
            let (port, bus_port) = (first.port.to_string(), meeting.bus_port.map(|port| port.to_string()));
            let words: Vec<&str> = ["CLUSTER", "MEET", ip, &port]
                .into_iter()
                .chain(bus_port.as_deref())
                .collect();
            let meet = nodes[1..].iter().map(|node| Step::command(node, &words));
            // Servers refuse a host name. That must happen while the plan can still be repeated.
            let at = if is_ip(ip) { steps.len() } else { 0 };
            steps.splice(at..at, meet);
        }
        steps.push(Step::AwaitAgreement {
            nodes: nodes.to_owned(),
        });
        for (replica, primary) in &self.replicas {
            if let (Some(node), Some(name)) = (nodes.get(*replica), names.get(*primary)) {
                steps.push(Step::command(node, &["CLUSTER", "REPLICATE", name]));
            }
        }
        steps.push(Step::AwaitAgreement {
            nodes: nodes.to_owned(),
        });
        steps
    }
}

/// Returns the node indices, taking one node from each host in turn. Hosts are in order of first appearance.
fn interleave(nodes: &[Address]) -> Vec<usize> {
    let mut hosts: Vec<(&str, Vec<usize>)> = Vec::new();
    for (index, node) in nodes.iter().enumerate() {
        match hosts.iter_mut().find(|(host, _)| *host == node.host) {
            Some((_, indices)) => indices.push(index),
            None => hosts.push((&node.host, alloc::vec![index])),
        }
    }
    let largest = hosts.iter().map(|(_, indices)| indices.len()).max().unwrap_or(0);
    (0..largest)
        .flat_map(|turn| hosts.iter().filter_map(move |(_, indices)| indices.get(turn).copied()))
        .collect()
}

/// Returns the slot range of each of `count` primaries. Uses single precision to match redis-cli, whose result differs
/// from exact rounding for 78 or more primaries.
fn slot_ranges(count: usize) -> Vec<RangeInclusive<u16>> {
    let each = f32::from(SLOTS) / count as f32;
    let (mut first, mut cursor) = (0_i64, 0_f32);
    let mut ranges = Vec::with_capacity(count);
    for index in 0..count {
        // `lround` rounds half away from zero. All values are positive here.
        let exact = f64::from(cursor + each - 1.0);
        let mut last = (exact + 0.5) as i64;
        if last > i64::from(SLOTS) || index == count - 1 {
            last = i64::from(SLOTS) - 1;
        }
        last = last.max(first);
        let clamp = |slot: i64| slot.clamp(0, i64::from(SLOTS) - 1) as u16;
        ranges.push(clamp(first)..=clamp(last));
        first = last + 1;
        cursor += each;
    }
    ranges
}

/// Assigns `replicas` replicas to each primary, from other hosts where possible. Leftover nodes are distributed one per
/// primary.
fn assign(nodes: &[Address], primaries: &[usize], rest: &[usize], replicas: usize) -> Vec<(usize, usize)> {
    // Rotate by one, so that a replica is less likely to get the primary on its own host.
    let mut remaining: Vec<usize> = rest.iter().skip(1).chain(rest.first()).copied().collect();
    let mut assigned = Vec::new();
    let mut wanted = replicas;
    loop {
        for &primary in primaries {
            for _ in 0..wanted {
                if remaining.is_empty() {
                    return assigned;
                }
                let other_host = remaining
                    .iter()
                    .position(|index| nodes[*index].host != nodes[primary].host);
                assigned.push((remaining.remove(other_host.unwrap_or(0)), primary));
            }
        }
        if remaining.is_empty() {
            return assigned;
        }
        wanted = 1;
    }
}

/// Returns the penalty for nodes of one shard on the same host (`clusterManagerGetAntiAffinityScore`). Also returns one
/// offending replica per shard and host, as an index into `creation.replicas`.
fn affinity(nodes: &[Address], creation: &Creation) -> (u32, Vec<usize>) {
    let mut groups: SortedMap<(&str, usize), (bool, u32, Option<usize>)> = SortedMap::new();
    for (primary, _) in &creation.primaries {
        groups.insert((&nodes[*primary].host, *primary), (true, 0, None));
    }
    for (index, (replica, primary)) in creation.replicas.iter().enumerate() {
        let group = groups.get_or_insert((&nodes[*replica].host, *primary), (false, 0, None));
        group.1 += 1;
        group.2.get_or_insert(index);
    }
    let (mut score, mut offenders) = (0, Vec::new());
    for &(with_primary, count, offender) in groups.values() {
        let bad = match with_primary {
            true => 10_000 * count,
            false if count >= 2 => count,
            false => 0,
        };
        if bad > 0 {
            score += bad;
            offenders.extend(offender);
        }
    }
    (score, offenders)
}

fn improve(nodes: &[Address], creation: &mut Creation, seed: u64) {
    let mut random = Random::new(seed);
    let (mut score, mut offenders) = affinity(nodes, creation);
    for _ in 0..500 * nodes.len() {
        let others = creation.replicas.len().saturating_sub(1);
        if score == 0 || others == 0 || offenders.is_empty() {
            break;
        }
        let first = offenders[random.below(offenders.len() as u64) as usize];
        let second = random.below(others as u64) as usize;
        let second = second + usize::from(second >= first);
        swap_primaries(creation, first, second);
        let (changed, now) = affinity(nodes, creation);
        match changed > score {
            true => swap_primaries(creation, first, second),
            false => (score, offenders) = (changed, now),
        }
    }
    creation.affinity = score;
}

fn swap_primaries(creation: &mut Creation, first: usize, second: usize) {
    let before = creation.replicas[first].1;
    creation.replicas[first].1 = creation.replicas[second].1;
    creation.replicas[second].1 = before;
}
