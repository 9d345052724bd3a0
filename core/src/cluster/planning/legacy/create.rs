//! The steps that create a cluster.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::step::Step;
use crate::cluster::address::Address;
use crate::cluster::planning::create::Creation;
use crate::cluster::planning::{PlanningError, refuse_duplicates};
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
