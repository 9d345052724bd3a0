//! Plans a new cluster (`redis-cli --cluster create`).

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use super::{PlanningError, Step, placement, refuse_duplicates};
use crate::cluster::SLOTS;
use crate::cluster::address::Address;
use crate::host::is_ip;

/// The default distance from a node's port to its bus port.
const BUS_PORT_OFFSET: u16 = 10_000;

/// The address at which the other nodes reach the first node of a new cluster. `CLUSTER MEET` takes an IP address and
/// connects to the bus port.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, crate::de::Deserialize), serde(default))]
pub struct Meeting {
    /// The first node's IP address. Required if its host is a name.
    pub ip: Option<String>,
    /// The first node's bus port: the number after `@` in its `CLUSTER NODES`. Required if the server sets
    /// `cluster-port`.
    pub bus_port: Option<u16>,
}

/// The assignment of roles and slots in a new cluster. Nodes are indices into the list that was planned for.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, crate::de::Deserialize))]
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
    let count = nodes.len() / replicas.saturating_add(1);
    if count < 3 {
        return Err(PlanningError::TooFewPrimaries {
            nodes: nodes.len(),
            replicas,
            primaries: count,
        });
    }
    let hosts = placement::host_numbers(nodes);
    let order = placement::interleave(&hosts);
    let (primaries, rest) = order.split_at(count);
    let mut replicas = placement::assign(&hosts, primaries, rest, replicas);
    Ok(Creation {
        primaries: primaries.iter().copied().zip(slot_ranges(count)).collect(),
        affinity: placement::improve(&hosts, &mut replicas, seed),
        replicas,
    })
}

impl Creation {
    /// Returns the steps that create the cluster, in a safe order: assign slots, set epochs, meet, wait for agreement,
    /// then attach the replicas. `nodes` must be the list that was planned for, and `names` their node IDs.
    ///
    /// If the first node's host is a name, these steps fail at once, before they change a server.
    #[deprecated(note = "fails with host names; use `cluster::operation`")]
    pub fn steps(&self, nodes: &[Address], names: &[String]) -> Vec<Step> {
        self.plan(nodes, names, &Meeting::default())
    }

    /// Returns the steps that create the cluster: assign slots, set epochs, meet, wait for agreement, then attach the
    /// replicas. `nodes` must be the list that was planned for, and `names` their node IDs. `meeting` is for a first
    /// node that has a host name or its own bus port.
    ///
    /// # Errors
    /// - [`PlanningError::InvalidNodes`]: a node or a node ID is missing, or `meeting` lacks a field that the first
    ///   node needs.
    /// - [`PlanningError::Twice`]: two nodes have the same address or ID.
    #[deprecated(note = "checks no server, and cannot be resumed; use `cluster::operation`")]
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
