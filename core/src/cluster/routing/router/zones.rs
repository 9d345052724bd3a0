//! Discovers the availability zones of nodes. Valkey reports them in slot maps since 9.1, and in `INFO` since 8.0.
//! Nodes whose zone is not in the map are queried with `INFO`.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::str;

use super::Router;
use crate::cluster::address::Address;
use crate::cluster::map::{Health, NodeRole, SlotMap};
use crate::cluster::routing::read::ReadPolicy;
use crate::resp::Value;

/// The zones that nodes reported. The zone is empty if a node has none or does not support zones.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Zones {
    #[cfg_attr(feature = "serde", serde(rename = "said"))]
    reported: BTreeMap<Address, String>,
}

impl Zones {
    /// Adds the reported zones to a map that lacks them.
    pub(super) fn fill(&mut self, map: &mut SlotMap) {
        self.reported.retain(|node, _| map.find_address(node).is_some());
        for (node, zone) in self.reported.iter().filter(|(_, zone)| !zone.is_empty()) {
            if let Some(node) = map.find_address(node).and_then(|index| map.node_mut(index)) {
                node.zone.get_or_insert_with(|| zone.clone());
            }
        }
    }
}

/// Returns the zone in a reply to `INFO server`, or `None` if it is another kind of reply.
fn zone_of(reply: &Value) -> Option<&str> {
    let (Value::BulkString(text) | Value::Verbatim { data: text, .. }) = reply else {
        return None;
    };
    let mut lines = str::from_utf8(text).ok()?.lines();
    let zone = lines.find_map(|line| line.strip_prefix("availability_zone:"));
    Some(zone.unwrap_or_default().trim())
}

impl Router {
    /// Queries the nodes whose zone is unknown, if the read policy uses zones.
    pub(super) fn query_zones(&mut self, now: u64) {
        let uses_zones = matches!(self.config.reads, ReadPolicy::Zone(_) | ReadPolicy::ZoneWithPrimary(_));
        if !self.learning.is_on || !uses_zones {
            return;
        }
        let nodes = self.map.nodes().iter();
        let unknown = nodes.filter(|node| node.zone.is_none() && node.health == Health::Online);
        let unknown = unknown.filter_map(|node| Some((node.address.clone()?, node.role == NodeRole::Replica)));
        let unknown = unknown.filter(|(node, _)| !self.zones.reported.contains_key(node) && !self.is_avoided(node));
        let unknown: Vec<(Address, bool)> = unknown.collect();
        for (node, is_replica) in unknown {
            self.query(node, &[b"INFO", b"server"], is_replica, now);
        }
    }

    /// Records the zone in a reply that no request waits for, if it is an `INFO` reply.
    pub(super) fn learn_zone(&mut self, node: &Address, reply: &Value) {
        if let Some(zone) = zone_of(reply) {
            self.zones.reported.insert(node.clone(), zone.to_string());
            self.zones.fill(&mut self.map);
        }
    }
}
